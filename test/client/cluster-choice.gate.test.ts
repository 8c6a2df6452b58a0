import { describe, expect, it, onTestFinished } from 'vitest';
import { freeAddress } from '../../bench/free-ports.js';
import { type ConnectOptions, connect } from '../../src/client/index.js';
import type { RunningNode, StartNodeOptions } from '../../src/embedded.js';
import { startRealNode } from '../support/real-node.js';
import { waitUntil } from '../support/wait-until.js';
import { silentNode } from './silent-node.js';

const EVENT = { type: 'tagged', data: { tag: 'x' } } as const;

async function startNode(options: StartNodeOptions = {}): Promise<RunningNode> {
  const node = await startRealNode({ partitions: 1, ...options });
  onTestFinished(() => node.stop());
  return node;
}

function open(options: ConnectOptions) {
  const client = connect(options);
  onTestFinished(() => client.close());
  return client;
}

const statusAt = async ({ address }: RunningNode, id: string) => (await open({ address }).get(id)).status;

describe.each([true, false])('a client with discover: %s', (discover) => {
  it('takes the cluster of most of its addresses, and refuses a tie', async () => {
    const [stray, first] = await Promise.all([startNode(), startNode()]);
    const second = await startNode({ join: [first.gossipAddress!] });
    await statusAt(second, 'ana');

    const client = open({ addresses: [stray.address, first.address, second.address], discover });
    await Promise.all([client.append('ana', EVENT), client.identify({ email: 'bo@example.com' })]);
    expect(await statusAt(first, 'ana')).toBe('found');

    const tied = open({ addresses: [stray.address, first.address], discover });
    await expect(tied.append('ana', EVENT)).rejects.toMatchObject({
      code: 'INVALID_CONFIGURATION',
      message: expect.stringContaining(`${stray.clusterId} at ${stray.address}`),
    });
    expect(await statusAt(stray, 'ana')).toBe('not_found');
    expect(await open({ address: stray.address }).person({ email: 'bo@example.com' })).toBeUndefined();
  });

  it('does not wait long for addresses that hang or are down', async () => {
    const addresses = [await silentNode('tcp'), await freeAddress(), (await startNode()).address];
    await open({ addresses, discover }).append('ana', EVENT, { deadlineMs: 3_000 });
  });

  it('refuses an empty store at its address', async () => {
    const listen = await freeAddress();
    const original = await startNode({ listen });
    const client = open({ address: listen, discover });
    await client.append('ana', EVENT);
    await original.stop();

    const empty = await startNode({ listen });
    const failureOf = (call: Promise<unknown>) => call.then(() => expect.unreachable(), String);
    const brief = { deadlineMs: 200 };
    const bothClusters = new RegExp(`cluster ${empty.clusterId}, .* cluster ${original.clusterId}`);
    await waitUntil(async () => {
      const calls = [
        client.get('ana', brief),
        client.append('bo', EVENT, brief),
        client.identify({ email: 'bo@example.com' }, brief),
      ];
      return (await Promise.all(calls.map(failureOf))).every((failure) => bothClusters.test(failure));
    }, 'the calls name both clusters');
    expect(await statusAt(empty, 'bo')).toBe('not_found');
  });
});
