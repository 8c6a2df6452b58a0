import { describe, expect, it } from 'vitest';
import { MemoryStore } from '../../../src/adapters/memory/memory-store.js';
import { customerDigest } from '../../../src/client/customer-digest.js';
import { decodeCheckpoint, encodeCheckpoint } from '../../../src/codec/checkpoint.js';
import type {
  SubscribedEvent,
  SubscribedRemoval,
  SubscribeRequest,
  SubscriptionStep,
} from '../../../src/core/customer-store.js';
import { customerModel, defineAggregate, z } from '../../../src/core/model/index.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import * as jobs from '../../support/job-rounds.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { seededPrng } from '../../support/seeds.js';
import { anAppend, anEvent, aRemove, aSubscription } from '../../support/store-requests.js';
import { ShortPagesStore } from './short-pages.js';

const SEEDS = 60;
const ROUNDS = 15;

const aggregates = ['cart', 'wishes'].map((type) =>
  defineAggregate({
    type,
    stateVersion: 1,
    initial: {},
    events: { filled: { schema: z.strictObject({}), fold: (state) => state } },
  }),
);
const model = customerModel.withAggregates(aggregates);
const STREAMS = ['customer', 'cart', 'wishes'];

/**
 * What a program would keep that copies all customers into a table of its own: the revisions of each stream. It knows
 * customers by their digests, since removals name them so.
 */
class Copy {
  readonly revisions = new Map<string, number[]>();
  private readonly gone = new Map<string, number>();

  take({ event }: SubscribedEvent): void {
    const key = `${customerDigest(event.customerId)} ${event.aggregateType}`;
    const known = this.revisions.get(key) ?? [];
    const last = Math.max(known.at(-1) ?? -1, this.gone.get(key) ?? -1);
    if (event.revision <= last) throw new Error(`${key}: revision ${event.revision} came after ${last}`);
    this.revisions.set(key, [...known, event.revision]);
  }

  remove({ removal }: SubscribedRemoval): void {
    const key = `${Buffer.from(removal.customerDigest).toString('hex')} ${removal.aggregateType}`;
    const known = this.revisions.get(key) ?? [];
    const gone = this.gone.get(key) ?? -1;
    if (removal.lastRevision <= gone) throw new Error(`${key}: told twice that ${gone} is gone`);
    if ((known.at(-1) ?? -1) > removal.lastRevision) throw new Error(`${key}: told of a removal too late`);
    this.gone.set(key, removal.lastRevision);
    this.revisions.delete(key);
  }
}

/** Takes about so many items from a checkpoint on, and stops wherever that is; fewer when it has caught up. */
async function follow(node: RingfoldNode, checkpoint: string | undefined, count: number, copy: Copy) {
  const start: SubscribeRequest['start'] =
    checkpoint === undefined ? { kind: 'beginning' } : { kind: 'checkpoint', checkpoint };
  let before = checkpoint ?? encodeCheckpoint({ clusterId: node.clusterId, cursors: new Map() });
  let left = count;
  for await (const step of node.store.subscribe(aSubscription({ start, removals: true }), anyCall)) {
    expect(step.tellsRemovals).toBe(true);
    for (const { apply, partition, cursor } of itemsOf(step, copy)) {
      apply();
      const { clusterId, cursors } = decodeCheckpoint(before);
      before = encodeCheckpoint({ clusterId, cursors: new Map([...cursors, [partition, cursor]]) });
      if (--left <= 0) return { checkpoint: before, caughtUp: false };
    }
    before = step.checkpoint;
    if (step.caughtUp) return { checkpoint: before, caughtUp: true };
  }
  throw new Error('a subscription does not end by itself');
}

function itemsOf({ removals = [], events }: SubscriptionStep, copy: Copy) {
  return [
    ...removals.map((item) => ({ ...item, apply: () => copy.remove(item) })),
    ...events.map((item) => ({ ...item, apply: () => copy.take(item) })),
  ];
}

async function run(seed: number): Promise<void> {
  const random = seededPrng(seed);
  const store = seed % 2 === 0 ? new MemoryStore() : new ShortPagesStore();
  const settings = { partitions: 2, tailBytesPerPartition: random.pick([1, 2000, 100_000]) };
  let node = await openTestNode({ store, settings, model });
  const copy = new Copy();
  const truth = new Map<string, number[]>();
  const change = async () => {
    const customerId = `customer-${random.below(6)}`;
    const aggregateType = random.pick(STREAMS);
    if (random.below(4) > 0) {
      const type = aggregateType === 'customer' ? 'closed' : 'filled';
      const events = Array.from({ length: random.between(1, 4) }, () => anEvent(type, {}));
      const done = await node.store.append(anAppend(customerId, events, { aggregateType }), anyCall);
      const key = `${customerDigest(customerId)} ${aggregateType}`;
      const revisions = events.map((_, at) => done.firstRevision + at);
      truth.set(key, [...(truth.get(key) ?? []), ...revisions]);
      return;
    }
    const isWhole = random.below(2) === 0;
    await node.store.remove(aRemove(customerId, isWhole ? {} : { aggregateType }), anyCall);
    for (const type of isWhole ? STREAMS : [aggregateType])
      truth.delete(`${customerDigest(customerId)} ${type}`);
  };
  let checkpoint: string | undefined;
  const takeSome = async (count: number) => {
    const result = await follow(node, checkpoint, count, copy);
    checkpoint = result.checkpoint;
    return result.caughtUp;
  };
  for (let round = 0; round < ROUNDS; round++) {
    for (let changes = random.below(12); changes > 0; changes--) await change();
    for (let takes = random.below(4); takes > 0; takes--) await takeSome(random.between(1, 12));
    if (random.below(5) === 0) for (const partition of node.partitions) await jobs.erase(partition);
    if (random.below(4) === 0) {
      await node.close();
      node = await openTestNode({ store, settings, model });
    }
  }
  while (!(await takeSome(Number.POSITIVE_INFINITY)));
  expect(Object.fromEntries(copy.revisions), `seed ${seed}`).toEqual(Object.fromEntries(truth));
  await node.close();
}

describe('a subscriber that is told of removals', () => {
  it('has what the store has, wherever it stopped, across scans, the tail, erasures and restarts', async () => {
    for (let seed = 0; seed < SEEDS; seed++) {
      await run(seed).catch((thrown) => {
        throw new Error(`seed ${seed}: ${thrown instanceof Error ? thrown.message : thrown}`, {
          cause: thrown,
        });
      });
    }
  });
});
