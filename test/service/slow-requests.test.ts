import { expect, it, onTestFinished } from 'vitest';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import type { ErrorCode } from '../../src/core/errors.js';
import { createModel, customer } from '../../src/core/model/index.js';
import { RequestTrace, TracedFold } from '../../src/lib/async/request-trace.js';
import { SlowRequests } from '../../src/service/slow-requests.js';
import { ManualClock } from '../support/manual-clock.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { SlowLog, slowGame } from '../support/slow-log.js';
import { aGet, anAppend, anEvent, anOrder } from '../support/store-requests.js';

it('counts overlapping and unfinished steps once', () => {
  const trace = new RequestTrace({ monotonicMs: () => 100 }, undefined, 0);
  trace.begin('replicating', 1);
  trace.begin('reading', 10);
  trace.begin('reading', 15);
  trace.begin('folding', 20);
  trace.end('folding', 24);
  trace.end('reading', 30);
  trace.end('reading', 40);
  expect(trace.times()).toEqual({
    durationMs: 100,
    waitingMs: 1,
    readingMs: 26,
    foldingMs: 4,
    replicatingMs: 69,
  });
});

it('logs ten slow requests in ten seconds, and counts the rest', async () => {
  const [clock, log] = [new ManualClock(), new SlowLog()];
  const slow = new SlowRequests(clock, log, 50);
  const end = (tookMs: number, code?: ErrorCode) =>
    slow.ended('grpc', 'Get', new RequestTrace(clock, undefined, clock.monotonicMs() - tookMs), code);
  end(50);
  expect(log.requests).toEqual([]);
  for (let count = 0; count < 13; count++) end(51);
  expect(log.requests).toHaveLength(10);
  await clock.advance(10_000);
  end(51, 'FOLD_FAILED');
  end(51);
  const [first] = log.requests;
  expect(log.requests.slice(10)).toEqual([{ ...first, code: 'FOLD_FAILED', skipped: 3 }, first]);
});

it('separates reading from folding over several turns, and traces no cached lookup', async () => {
  let nowMs = 0;
  let foldCount = 0;
  class SlowStore extends MemoryStore {
    override getSync(...read: Parameters<MemoryStore['getSync']>) {
      nowMs++;
      return super.getSync(...read);
    }
  }
  const model = createModel([customer, slowGame(() => foldCount++)]);
  const store = new SlowStore();
  const game = { aggregateType: 'game' };
  const node = await openTestNode({ model, store });
  onTestFinished(() => node.close());
  const append = () => node.store.append(anAppend('ada', [anEvent('played', {})], game), anyCall);
  await Promise.all(Array.from({ length: 200 }, append));

  const trace = new RequestTrace({ monotonicMs: () => nowMs + foldCount * 1000 }, undefined);
  await node.store.get(aGet('ada', game), { ...anyCall, trace });
  const { readingMs, foldingMs } = trace.times();
  expect(foldCount).toBeGreaterThanOrEqual(200);
  expect(foldingMs).toBe(foldCount * 1000);
  expect(readingMs).toBeGreaterThan(0);
  nowMs += 5;
  expect(trace.times()).toMatchObject({ readingMs, foldingMs, replicatingMs: 0 });

  const why = new RequestTrace({ monotonicMs: () => foldCount }, undefined);
  await node.store.explain({ customerId: 'ada', ...game, path: [] }, { ...anyCall, trace: why });
  expect(why.times().foldingMs).toBeGreaterThanOrEqual(200);

  const untraced = {
    ...anyCall,
    get trace(): never {
      throw new Error('a cached lookup asked for its trace');
    },
  };
  expect(node.store.get(aGet('ada', game), untraced)).toMatchObject({ status: 'found' });
});

it('counts the wait for a majority as replicating', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3 });
  const owner = cluster.leaderOf(cluster.partitionOf('ada'))!;
  cluster.isolate(owner);
  const trace = new RequestTrace(cluster.clock, undefined);
  await expect(
    owner.node.store.append(anAppend('ada', [anOrder('1')]), { ...anyCall, trace }),
  ).rejects.toThrow();
  const { durationMs, replicatingMs } = trace.times();
  expect(replicatingMs).toBeGreaterThan(durationMs / 2);
});

it('logs forwarded calls on their owner, each with its own id', async () => {
  const model = createModel([customer, slowGame(() => undefined)]);
  await using cluster = await MemoryCluster.start({ nodes: 3, model, settings: { slowMs: -1 } });
  const partition = cluster.partitionOf('ada');
  const owner = cluster.leaderOf(partition)!;
  const { store } = cluster.nodes.find((node) => node !== owner)!.node;
  const log = new SlowLog();
  owner.logger.info = (fields, message) => log.info(fields, message);
  const withId = (id: string) => ({ ...anyCall, trace: new RequestTrace(cluster.clock, id) });
  const game = { aggregateType: 'game' };
  const played = anEvent('played', {});

  await store.append(anAppend('ada', [played, played], game), withId('a'));
  await Promise.all([store.get(aGet('ada', game), withId('b')), store.get(aGet('ada'), withId('c'))]);
  await store.append(anAppend('ada', [played], game), anyCall);
  await store.getPerson({ who: 'ada', ...game }, withId('d'));
  expect(log.requests).toEqual(
    expect.arrayContaining(
      [
        { requestId: 'a', call: 'Append', aggregate: 'game', foldedEvents: 0 },
        { requestId: 'b', call: 'Get', aggregate: 'game', foldedEvents: 2 },
        { requestId: 'c', call: 'Get', aggregate: 'customer', foldedEvents: 0 },
        { requestId: 'd', aggregate: 'game', foldedEvents: 1 },
      ].map((line) => expect.objectContaining({ ...line, port: 'peer', partition })),
    ),
  );
});

it('names the slowest fold, and counts the events of all folds', () => {
  let nowMs = 0;
  const trace = new RequestTrace({ monotonicMs: () => nowMs }, undefined);
  const [cart, game] = [new TracedFold('cart', 1), new TracedFold('game', 2)];
  for (const [fold, tookMs, eventCount] of [
    [cart, 4, 100],
    [game, 3, 1],
    [game, 3, 1],
    [cart, 1, 100],
  ] as const) {
    trace.beginFold(fold);
    nowMs += tookMs;
    trace.endFold(fold, eventCount);
  }
  expect(trace).toMatchObject({ foldedEvents: 202, slowestFold: { aggregate: 'game', partition: 2 } });
});
