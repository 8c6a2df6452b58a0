import { expect, it, onTestFinished } from 'vitest';
import { type Client, connect } from '../../src/client/index.js';
import { collect } from '../support/collect.js';
import { startRingfold } from '../support/ringfold-process.js';
import { TcpProxy } from '../support/tcp-proxy.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { WAIT_MS_MAX } from '../support/wait-until.js';

const noted = { type: 'note-added', data: { text: 'x' } };
const ids = Array.from({ length: 20 }, (_, at) => `quiet-${at}`);

const FIRST_CALLS: Record<string, (client: Client) => Promise<unknown>> = {
  'a lookup': (client) => client.get(ids[0]!),
  'an append': (client) => client.append(ids[0]!, noted),
  'reading events': (client) => collect(client.read(ids[0]!)),
  'a removal': (client) => client.remove(ids[0]!),
  'many calls at once': (client) =>
    Promise.all(ids.flatMap((id) => [client.get(id), client.append(id, noted)])),
};

it.each(Object.keys(FIRST_CALLS))(
  '%s succeeds in time although a balancer has forgotten the connection',
  async (name) => {
    const { address } = await startRingfold(await temporaryDirectory());
    const proxy = await TcpProxy.open(() => address);
    onTestFinished(() => proxy.close());
    await using client = connect({ address: proxy.address, discover: false, deadlineMs: 2_000 });
    await Promise.all(ids.map((id) => client.append(id, noted, { deadlineMs: WAIT_MS_MAX })));
    proxy.forget();
    await FIRST_CALLS[name]!(client);
    const found = await client.get(ids[1]!);
    // Once each, although it may have been sent twice.
    expect(found).toMatchObject({ status: 'found', revision: name === 'many calls at once' ? 1n : 0n });
  },
);
