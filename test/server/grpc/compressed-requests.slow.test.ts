import { randomBytes } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { Client, compressionAlgorithms, credentials, Metadata } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { ringfold } from '../../../src/codec/generated/messages.js';
import { startGrpcServer } from '../../../src/server/grpc/grpc-server.js';
import { InflationQueue } from '../../../src/server/grpc/inflation.js';
import { CALLER_BYTES_MAX, MemoryBudget } from '../../../src/server/memory-budget.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { silentLogger } from '../../support/open-node.js';
import { anEvent } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';
import { framed, rawConnection } from '../hoarders.js';

const MIB = 2 ** 20;
const GZIP = { 'grpc-encoding': 'gzip' };
const { AppendRequest, ExchangeRequest } = ringfold.v1;

let guarded: GuardedNode;
beforeAll(async () => {
  guarded = await startGuardedNode();
});
afterAll(() => guarded.stop());

it.each([
  ['gzip', 6000],
  ['deflate', 6000],
  ['gzip', 60_000],
] as const)(
  'stores 64 appends at once from a stock client with %s, of %i bytes each',
  async (name, sizeBytes) => {
    const client = new Client(guarded.node.address, credentials.createInsecure(), {
      'grpc.default_compression_algorithm': compressionAlgorithms[name],
    });
    onTestFinished(() => client.close());
    const metadata = Metadata.fromHttp2Headers({ authorization: `Bearer ${guarded.rootToken}` });
    const customerId = `${name}-${sizeBytes}`;
    const append = () =>
      new Promise((resolve) => {
        const events = [anEvent('noted', { text: randomBytes(sizeBytes / 2).toString('hex') })];
        const request = AppendRequest.encode({ customerId, aggregateType: 'activity', events }).finish();
        const path = '/ringfold.v1.CustomerStore/Append';
        client.makeUnaryRequest(
          path,
          () => Buffer.from(request),
          String,
          {},
          metadata,
          (error) => resolve(error?.message),
        );
      });
    expect((await Promise.all(Array.from({ length: 64 }, append))).filter(Boolean)).toEqual([]);
    expect(await guarded.root.get(customerId, { aggregate: 'activity' })).toMatchObject({ revision: 63n });
  },
);

it('inflates no large message for an unknown caller', async () => {
  const call = rawConnection(guarded.node.address).call('Append', gzipSync(Buffer.alloc(5 * MIB)), GZIP);
  expect(await call.finish()).toBe('UNAUTHENTICATED');
});

async function startMetered() {
  const common = { clock: systemClock, logger: silentLogger };
  const budget = new MemoryBudget(common.clock, common.logger);
  const server = await startGrpcServer({
    ...common,
    budget,
    dispatcher: dispatcherOf({}),
    listen: '127.0.0.1:0',
  });
  onTestFinished(() => server.close(0));
  return { usage: budget.usage, connection: rawConnection(server.address) };
}

it('charges unfinished requests their inflated size', async () => {
  const { usage, connection } = await startMetered();
  const message = framed(gzipSync(Buffer.alloc(3 * MIB)), true);
  const calls = Array.from({ length: 40 }, () => connection.open('Append', GZIP));
  for (const { stream } of calls) stream.write(message);
  expect(await calls.at(-1)!.finish()).toBe('RESOURCE_EXHAUSTED');
  expect(usage.heldBytes).toBeGreaterThan(CALLER_BYTES_MAX / 4);
  expect(usage.heldBytes).toBeLessThan(CALLER_BYTES_MAX / 2);
  for (const { stream } of calls) stream.destroy();
  await waitUntil(() => usage.heldBytes === 0, 'all memory is free');
});

it('frees the compressed messages of a stream that stays open', async () => {
  const { usage, connection } = await startMetered();
  const { stream } = connection.open('Exchange', GZIP);
  let answers = '';
  stream.on('data', (chunk) => {
    answers += chunk;
  });
  const messages = [10, 50_000, 10_000].flatMap((length, at) => {
    const request = (id: number) =>
      ExchangeRequest.encode({
        calls: [{ id, get: { customerId: 'a' } }],
        cancelled: Array(length).fill(99),
      }).finish();
    return [framed(request(at + 1)), framed(gzipSync(request(at + 11)), true)];
  });
  stream.resume().write(Buffer.concat(messages));
  await waitUntil(() => answers.match(/no handler/g)?.length === 6, 'all calls are answered');
  await waitUntil(() => usage.heldBytes < 100, 'all memory is free');
});

it('inflates two messages at a time, lets connections take turns, and skips cancelled calls', async () => {
  const budget = new MemoryBudget(systemClock, silentLogger);
  const [busy, other] = [1, 2].map(() => budget.connect({ movedBytes: () => 0, close: () => undefined }));
  const queue = new InflationQueue();
  const started: string[] = [];
  const cancels = [...'abcde'].map((name) => queue.add(busy!, async () => void started.push(name)));
  queue.add(other!, async () => void started.push('X'));
  cancels[3]!();
  expect(started.join('')).toBe('ab');
  await expect.poll(() => started.join('')).toBe('abcXe');
});
