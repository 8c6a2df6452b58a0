import { describe, expect, it } from 'vitest';
import { MemoryStore } from '../../../src/adapters/memory/memory-store.js';
import { decodeCheckpoint, encodeCheckpoint } from '../../../src/codec/checkpoint.js';
import type { SubscribedEvent, SubscribeRequest } from '../../../src/core/customer-store.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { seededPrng } from '../../support/seeds.js';
import { anAppend, anOrder, aSubscription, orderIdOf } from '../../support/store-requests.js';
import { ShortPagesStore } from './short-pages.js';

const SEEDS = 40;
/** Replaces one partition's part of a checkpoint, as a client does that stops in the middle of a response. */
function checkpointAfter(before: string, event: SubscribedEvent): string {
  const { clusterId, cursors } = decodeCheckpoint(before);
  return encodeCheckpoint({ clusterId, cursors: new Map([...cursors, [event.partition, event.cursor]]) });
}

/** Takes about `count` events from a checkpoint on, stopping in the middle of a step; fewer when it has caught up. */
async function take(node: RingfoldNode, checkpoint: string | undefined, count: number) {
  const start: SubscribeRequest['start'] =
    checkpoint === undefined ? { kind: 'beginning' } : { kind: 'checkpoint', checkpoint };
  const taken: SubscribedEvent[] = [];
  let at = checkpoint;
  let before = checkpoint;
  for await (const step of node.store.subscribe(aSubscription({ start }), anyCall)) {
    // Without a checkpoint before the first step there is nothing whose part could be replaced.
    before ??= encodeCheckpoint({ clusterId: node.clusterId, cursors: new Map() });
    for (const event of step.events) {
      taken.push(event);
      at = checkpointAfter(before, event);
      before = at;
      if (taken.length >= count) return { taken, checkpoint: at, caughtUp: false };
    }
    at = step.checkpoint;
    before = at;
    if (step.caughtUp) return { taken, checkpoint: at, caughtUp: true };
  }
  throw new Error('a subscription does not end by itself');
}

async function run(seed: number): Promise<void> {
  const random = seededPrng(seed);
  const store = seed % 2 === 0 ? new MemoryStore() : new ShortPagesStore();
  // A tail so short that subscribers fall out of it all the time.
  const settings = { partitions: 3, tailBytesPerPartition: random.pick([1, 2000, 100_000]) };
  let node = await openTestNode({ store, settings });
  const expected = new Map<string, string[]>();
  const seen = new Map<string, string[]>();
  let next = 0;
  const appendSome = async () => {
    const calls: Promise<unknown>[] = [];
    for (let i = random.below(31); i > 0; i--) {
      const customerId = `customer-${random.below(8)}`;
      const orderIds = Array.from({ length: random.between(1, 5) }, () => `${next++}`);
      expected.set(customerId, [...(expected.get(customerId) ?? []), ...orderIds]);
      const events = orderIds.map((id) => anOrder(id));
      calls.push(node.store.append(anAppend(customerId, events), anyCall));
    }
    await Promise.all(calls);
  };
  let checkpoint: string | undefined;
  const takeSome = async (count: number) => {
    const result = await take(node, checkpoint, count);
    for (const event of result.taken) {
      const { customerId } = event.event;
      seen.set(customerId, [...(seen.get(customerId) ?? []), orderIdOf(event)]);
    }
    checkpoint = result.checkpoint;
    return result.caughtUp;
  };
  for (let round = 0; round < 12; round++) {
    await appendSome();
    for (let takes = random.below(5); takes > 0; takes--) await takeSome(random.between(1, 26));
    if (random.below(4) === 0) {
      await node.close();
      node = await openTestNode({ store, settings });
    }
  }
  while (!(await takeSome(Number.POSITIVE_INFINITY)));
  expect(Object.fromEntries(seen), `seed ${seed}`).toEqual(Object.fromEntries(expected));
  await node.close();
}

describe('a subscriber that comes back with its checkpoint', () => {
  it('sees each event once and in order, wherever it stopped, across scans, the tail and restarts', async () => {
    for (let seed = 0; seed < SEEDS; seed++) await run(seed);
  });
});
