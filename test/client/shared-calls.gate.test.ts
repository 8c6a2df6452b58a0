import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { connect, defineAggregate, type ReadOptions } from '../../src/client/index.js';
import type { CallContext } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { z } from '../../src/core/model/index.js';
import type { StartNodeOptions } from '../../src/embedded.js';
import { startGrpcServer } from '../../src/server/grpc/grpc-server.js';
import { MemoryBudget } from '../../src/server/memory-budget.js';
import { collect } from '../support/collect.js';
import { sampleOf } from '../support/exposition.js';
import { dispatcherOf } from '../support/fake-dispatcher.js';
import { grpcPairs } from '../support/grpc-pair.js';
import { grpcTap } from '../support/grpc-tap.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { ManualClock } from '../support/manual-clock.js';
import { silentLogger } from '../support/open-node.js';
import { startRealNode } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });
const files = defineAggregate({
  type: 'files',
  stateVersion: 1,
  initial: { texts: [] as string[] },
  events: {
    saved: {
      schema: z.object({ text: z.string() }),
      fold: ({ texts }, { data }) => ({ texts: [...texts, data.text] }),
    },
  },
});

async function start(options: StartNodeOptions = {}) {
  const node = await startRealNode({ partitions: 2, ...options });
  onTestFinished(() => node.stop());
  const tap = await grpcTap(node.address);
  const client = connect({ address: tap.address, discover: false });
  onTestFinished(() => client.close());
  await client.append('ana', ['a', 'b', 'c'].map(tagged));
  return { node, tap, client };
}

it('asks for segments, a member and the parts of a person without a gRPC call', async () => {
  const { tap, client } = await start();
  await client.segments.define('vip', { state: 'tags', contains: 'a' });
  await expect.poll(() => client.segments.get('vip')).toMatchObject({ status: 'live' });
  tap.take();
  expect(await client.segmentsOf('ana')).toEqual(['vip']);
  expect(await client.segmentsOf('nobody')).toEqual([]);
  expect(await client.segments.member('vip', 'ana')).toMatchObject({ personId: 'ana' });
  const include = { segments: true, orders: 1, aggregates: ['activity'] };
  expect(await client.person('ana', { include })).toMatchObject({ segments: ['vip'], orders: { count: 0 } });
  await expect(client.segments.member('vips', 'ana')).rejects.toThrow("no segment 'vips'");
  expect(tap.take()).toEqual([]);
});

it('makes a gRPC call only for a read that may have more than 100 events', async () => {
  const { node, tap, client } = await start();
  const { sessionToken } = await client.append('ana', tagged('d'));
  const cases: [ReadOptions, revisions: string, calls: string[]][] = [
    [{ fromRevision: 1, toRevision: 1 }, '1', []],
    [{ fromRevision: 2, toRevision: 101, sessionToken }, '23', []],
    [{ fromRevision: 2, toRevision: 102 }, '23', ['Read']],
    [{ toRevision: 1 }, '01', []],
    [{ limit: 100, consistency: 'eventual' }, '0123', []],
    [{ limit: 101 }, '0123', ['Read']],
    [{ fromRevision: 9, limit: 1 }, '', []],
    [{ fromRevision: 1 }, '123', ['Read']],
    [{ direction: 'backwards', fromRevision: 2 }, '210', []],
    [{ direction: 'backwards', toRevision: 2 }, '32', ['Read']],
  ];
  for (const [options, revisions, calls] of cases) {
    const reading = client.read('ana', options);
    const found = (await collect(reading)).map(({ revision }) => revision).join('');
    expect([options, found, reading.lastRevision, tap.take()]).toEqual([options, revisions, 3n, calls]);
  }
  const absent = client.read('nobody', { limit: 1 });
  expect([await collect(absent), absent.lastRevision, tap.take()]).toEqual([[], undefined, []]);

  const metrics = await (await fetch(`http://${node.metricsAddress}/metrics`)).text();
  expect(sampleOf(metrics, 'ringfold_reads_total', { result: 'complete' })).toBe(cases.length + 1);
  expect(sampleOf(metrics, 'ringfold_read_events_total')).toBe(
    cases.map(([, found]) => found).join('').length,
  );
});

it('makes a separate call for a large answer, and uses the stream again for the next one', async () => {
  const { tap, client } = await start({ aggregates: [files] });
  const texts = ['x', 'y', 'z'].map((letter) => letter.repeat(400_000));
  for (const text of texts) await client.for(files).append('ana', { type: 'saved', data: { text } });
  const read = async (limit: number) =>
    (await collect(client.for(files).read('ana', { limit }))).map(({ data }) => data.text);
  expect([await read(3), tap.take()]).toEqual([texts, ['Read']]);
  expect([await read(1), tap.take()]).toEqual([texts.slice(0, 1), []]);
  const person = await client.person('ana', { include: { aggregates: ['files'] } });
  expect(person?.aggregates?.files?.state).toEqual({ texts });
  expect(tap.take()).toEqual(['GetPersonOverview']);
});

it("reports a consumer's results on the stream, unless they are large", async () => {
  const { tap, client } = await start();
  await using _consumer = client.consume('copy', { from: 'beginning' }, ({ customerId, data }) => ({
    values: [{ customerId, name: Object(data).tag, value: 'x'.repeat(customerId === 'ana' ? 1 : 20_000) }],
  }));
  const reports = () => tap.take().filter((method) => method === 'FinishEvents');
  await expect.poll(() => client.values.get('ana', 'c')).toBeDefined();
  expect(reports()).toEqual([]);
  await client.append('ben', tagged('a'));
  await expect.poll(() => client.values.get('ben', 'a')).toBeDefined();
  expect(reports()).toEqual(['FinishEvents']);
});

it('masks a short read, and logs each read once', async () => {
  const readLog = join(await temporaryDirectory(), 'reads.jsonl');
  const { root, clientWith, grant, stop } = await startGuardedNode({ readLog });
  onTestFinished(stop);
  await root.append('ana', { type: 'registered', data: { name: 'Ana', email: 'ana@example.com' } });
  const analyst = clientWith(await grant('analyst', { read: ['*'], masked: true }));
  const events = await collect(analyst.read('ana', { limit: 1 }));
  expect(events).toEqual(await collect(analyst.read('ana')));
  expect(JSON.stringify(events)).not.toContain('ana@example.com');
  await analyst.segmentsOf('ana');
  await stop();
  const lines = (await readFile(readLog, 'utf8')).trim().split('\n');
  expect(lines.map((line) => JSON.parse(line))).toMatchObject(
    ['read', 'read', 'segmentsOf'].map((call) => ({ account: 'analyst', call, customerId: 'ana' })),
  );
});

describe('a short read', () => {
  const pairs = grpcPairs();

  async function open() {
    const pair = await pairs.open();
    await pair.client.append('ana', tagged('a'));
    const contexts: CallContext[] = [];
    const onRead = (run: (context: CallContext) => void | Promise<void>) => {
      pair.store.before = (method, _, context) => {
        if (method !== 'read') return;
        contexts.push(context);
        return run(context);
      };
    };
    return { ...pair, contexts, onRead };
  }
  const untilCancelled = ({ signal }: CallContext) =>
    new Promise<void>((resolve) => signal!.addEventListener('abort', () => resolve()));

  it('sends nothing before the first event is asked for', async () => {
    const { client, contexts, onRead } = await open();
    onRead(() => undefined);
    const reading = client.read('ana', { limit: 1 });
    await client.get('ana');
    expect(contexts).toHaveLength(0);
    expect(await collect(reading)).toHaveLength(1);
  });

  it('is repeated after a transient error, and fails with the details of a final one', async () => {
    const { client, contexts, onRead } = await open();
    const details = { reason: 'retention' };
    onRead(() => {
      throw new RingfoldError(contexts.length === 1 ? 'UNAVAILABLE' : 'INVALID_ARGUMENT', 'no', { details });
    });
    const failure = { code: 'INVALID_ARGUMENT', details };
    await expect(collect(client.read('ana', { limit: 1 }))).rejects.toMatchObject(failure);
    expect(contexts).toHaveLength(2);
  });

  it('delivers the events before a failure', async () => {
    const { client, store } = await open();
    const read = store.read.bind(store);
    store.read = async function* (request, context) {
      yield* read(request, context);
      throw new RingfoldError('STORAGE_DAMAGED', 'revision 1 is missing');
    };
    const events = client.read('ana', { limit: 2 })[Symbol.asyncIterator]();
    expect(await events.next()).toMatchObject({ value: { revision: 0n } });
    await expect(events.next()).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
  });

  it('ends at the node when it is cancelled', async () => {
    const { client, store, contexts, onRead } = await open();
    const controller = new AbortController();
    onRead((context) => {
      controller.abort();
      return untilCancelled(context);
    });
    const reading = client.read('ana', { limit: 1, signal: controller.signal });
    await expect(collect(reading)).rejects.toMatchObject({ code: 'CANCELLED' });
    await expect.poll(() => [contexts.length, store.openStreams]).toEqual([1, 0]);
  });

  it.each([
    ['its own deadline', { deadlineMs: 50 }, 60_000, 'DEADLINE_EXCEEDED'],
    ["the client's patience", {}, 50, 'UNAVAILABLE'],
  ])('waits no longer than %s', async (_, options, deadlineMs, code) => {
    const { server, onRead } = await open();
    onRead(untilCancelled);
    await using client = connect({ address: server.address, deadlineMs });
    await expect(collect(client.read('ana', { limit: 1, ...options }))).rejects.toMatchObject({ code });
  });
});

it('makes calls wait for memory, and does not run those that were cancelled meanwhile', async () => {
  const started: string[] = [];
  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const dispatcher = dispatcherOf({
    get: () => ({ status: 'not_found', sessionToken: '' }),
    async getPersonSegments({ customerId }: { customerId: string }) {
      started.push(customerId);
      await released;
      return { names: [], staleSegments: [], hasStaleDefinitions: false };
    },
  });
  // Reservations expire by the budget's clock, and this one stands still.
  const clock = Object.assign(new ManualClock(), { defer: systemClock.defer });
  const budget = new MemoryBudget(clock, silentLogger);
  const options = { listen: '127.0.0.1:0', logger: silentLogger, clock: systemClock };
  const server = await startGrpcServer({ ...options, dispatcher, budget });
  onTestFinished(() => server.close(0));
  await using client = connect(server.address);
  const controller = new AbortController();
  const first = Array.from({ length: 100 }, () => client.segmentsOf('first'));
  const cancelled = client.segmentsOf('cancelled', { signal: controller.signal });
  await client.get('ana');
  expect(started).toHaveLength(32);
  controller.abort();
  await expect(cancelled).rejects.toMatchObject({ code: 'CANCELLED' });
  await client.get('ana');
  release();
  await Promise.all([...first, client.segmentsOf('last')]);
  expect(started).toEqual([...first.map(() => 'first'), 'last']);
});
