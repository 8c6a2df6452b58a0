import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  decodeCheckpoint,
  decodeCursor,
  encodeCheckpoint,
  encodeCursor,
} from '../../src/codec/checkpoint.js';
import { decodeShortCheckpoint } from '../../src/codec/short-checkpoint.js';
import { type Origin, originsAfterRestore } from '../../src/core/cluster/restore-origins.js';
import { RingfoldError } from '../../src/core/errors.js';
import { customerHash, HASH_SPACE_SIZE } from '../../src/core/hash.js';
import { equalKeyRanges } from '../../src/core/key-range.js';
import { PartitionMap } from '../../src/core/partition-map.js';
import type { Cursor } from '../../src/core/stream/cursor.js';
import { PASSED_ALL } from '../../src/core/stream/inherited-cursor.js';
import { firstUnreadRevision } from '../../src/partition/consumers/stream-reads.js';
import type { PartitionScope } from '../../src/partition/partition-scope.js';
import { FeedIds } from '../../src/server/http/feed-ids.js';
import { inheritedCursors } from '../../src/service/subscribe/inherited-checkpoint.js';
import {
  beginningOf,
  type Cursors,
  checkBounds,
  dividedCursors,
} from '../../src/service/subscribe/subscription-start.js';
import { drain } from '../support/rows.js';
import { times } from '../support/thorough.js';
import { FakeRestoredCluster, KEYS, REMOVABLE } from './fake-restored-cluster.js';

class Subscriber {
  /** `customer aggregate revision`, with `removed` after it for a removal. */
  readonly received: string[] = [];
  private readonly wantsRemovals: boolean;
  private clusterId = 'c';
  private cursors = new Map<number, Uint8Array>();

  constructor(wantsRemovals: boolean) {
    this.wantsRemovals = wantsRemovals;
  }

  cursorIn(cluster: FakeRestoredCluster, partition: number): Cursor {
    if (this.clusterId !== cluster.clusterId) {
      const inherited = inheritedCursors({ clusterId: this.clusterId, cursors: this.cursors }, [], cluster);
      this.cursors = dividedCursors(inherited, cluster.map);
      this.clusterId = cluster.clusterId;
    }
    return decodeCursor(this.cursors.get(partition) ?? beginningOf(partition, cluster.map));
  }

  async read(cluster: FakeRestoredCluster, partition: number, countMax: number): Promise<void> {
    const feed = await cluster.feed(partition, this.cursorIn(cluster, partition), this.wantsRemovals);
    const end = this.received.length + countMax;
    while (feed.isBehind) {
      const { removals, events } = await feed.step();
      for (const item of [...removals, ...events]) {
        if (this.received.length === end) return;
        this.received.push(
          'event' in item
            ? `${item.event.customerId} ${item.event.aggregateType} ${item.event.revision}`
            : `${String(item.removal.customerDigest).trim()} ${REMOVABLE} ${item.removal.lastRevision} removed`,
        );
        this.cursors.set(partition, item.cursor);
      }
      this.cursors.set(partition, feed.encodedCursor);
    }
  }
}

/** A consumer asks this before it fires a timer. */
async function expectUnreadKnown(subscriber: Subscriber, cluster: FakeRestoredCluster): Promise<void> {
  const storage = await cluster.storage();
  const rows: Pick<PartitionScope, 'keys' | 'page'> = {
    keys: KEYS,
    page: (range, options) => drain(storage.scan(range, options)),
  };
  for (const [name, { first, end }] of cluster.streams) {
    const [customerId, aggregateType] = name.split(' ') as [string, string];
    const cursor = subscriber.cursorIn(cluster, cluster.map.numberOf(customerHash('', customerId)));
    const stream = { customerId, aggregateType, firstRevision: first, lastRevision: end - 1 };
    let unread = first;
    while (subscriber.received.includes(`${name} ${unread}`)) unread++;
    expect(await firstUnreadRevision(rows, stream, cursor)).toBe(unread);
  }
}

describe('a feed with inherited cursors', () => {
  const customers = fc.constantFrom('ana', 'ben', 'cem', 'dee', 'eva', 'fay');
  const write = fc.record({
    write: customers,
    types: fc.shuffledSubarray([REMOVABLE, 'activity'], { minLength: 1 }),
    count: fc.integer({ min: 1, max: 3 }),
  });
  const read = fc.record({ read: fc.nat(11), count: fc.nat(6) });
  const generation = fc.record({
    partitions: fc.integer({ min: 1, max: 4 }),
    tailBytes: fc.constantFrom(0, 700, 1e6),
    ledger: fc.array(customers, { maxLength: 1 }),
    steps: fc.array(fc.oneof(write, write, read, read, fc.record({ remove: customers })), {
      maxLength: 25,
      size: 'max',
    }),
  });

  it('sends each event and removal once and in order, over several restores', async () => {
    const generations = fc.array(generation, { minLength: 2, maxLength: 4 });
    const property = fc.property(generations, fc.boolean(), async (all, wantsRemovals) => {
      const subscriber = new Subscriber(wantsRemovals);
      let cluster: FakeRestoredCluster | undefined;
      for (const { partitions, tailBytes, ledger, steps } of all) {
        cluster = new FakeRestoredCluster(partitions, tailBytes, cluster);
        for (const customerId of ledger) cluster.remove(customerId, true);
        for (const step of steps) {
          if ('write' in step) cluster.write(step.write, step.types, step.count);
          else if ('remove' in step) cluster.remove(step.remove);
          else await subscriber.read(cluster, step.read % partitions, step.count);
        }
      }
      await expectUnreadKnown(subscriber, cluster!);
      for (const number of cluster!.map.inOrder) await subscriber.read(cluster!, number, 1000);

      const { received } = subscriber;
      expect(received).toEqual([...new Set(received)]);
      for (const [name, { first, end }] of cluster!.streams) {
        const removal = wantsRemovals && first > 0 ? [`${name} ${first - 1} removed`] : [];
        const left = [...removal, ...Array.from({ length: end - first }, (_, at) => `${name} ${first + at}`)];
        const own = received.filter((item) => item.startsWith(name));
        expect(own.slice(own.length - left.length)).toEqual(left);
      }
    });
    await fc.assert(property, { numRuns: times(300, 20_000) });
  });
});

const MARKS = [1, 40, 80].map((firstIndex) => ({ firstIndex, mark: 1000 + firstIndex }));

/** Each partition of the cluster `old` ended at index 100. */
function restored(from: number, into: number, changes: Partial<Origin> = {}, marks = MARKS) {
  const parts = equalKeyRanges(from).map((range, partition) => ({
    ...range,
    partition,
    index: 100,
    restoredAtIndex: 0,
    marks,
  }));
  const times = { takenAtMs: Date.UTC(2026, 4, 1), restoredAtMs: 0 };
  const origin = { clusterId: 'old', foundedPartitionCount: from, indexBase: 0, parts, ...times, ...changes };
  return {
    clusterId: 'new',
    map: new PartitionMap(equalKeyRanges(into)),
    origins: originsAfterRestore(origin),
  };
}

function checkpointOf(cursors: readonly (Partial<Cursor> | undefined)[]) {
  const encoded = cursors.flatMap((cursor, number): [number, Uint8Array][] =>
    cursor === undefined ? [] : [[number, encodeCursor({ fromIndex: 0, sentEvents: 0, ...cursor })]],
  );
  return { clusterId: 'old', cursors: new Map(encoded) };
}

function inheritedIndexes(cursors: Cursors): number[] {
  return [...cursors.values()].flatMap((one) => decodeCursor(one).inherited?.map((c) => c.fromIndex) ?? []);
}

function refusalOf(...call: Parameters<typeof inheritedCursors>) {
  try {
    inheritedCursors(...call);
  } catch (thrown) {
    const { code, message, details } = RingfoldError.from(thrown);
    expect(code).toBe('INVALID_CHECKPOINT');
    const offered =
      details.checkpoint && inheritedIndexes(decodeCheckpoint(String(details.checkpoint)).cursors);
    return { message, details, offered };
  }
  throw new Error('the checkpoint was accepted');
}

describe('a checkpoint from before a restore', () => {
  const behind = { fromIndex: 50, mark: 1040 };

  it.each([
    ['newerThanBackup', { fromIndex: 101, mark: 1080 }, PASSED_ALL],
    ['newerThanBackup', { fromIndex: 100, sentEvents: 1, mark: 7 }, PASSED_ALL],
    ['newerThanBackup', { fromIndex: 90, scan: { toIndex: 120 }, mark: 1080 }, 90],
    ['otherHistory', { fromIndex: 90, mark: 1040 }, 79],
    ['otherHistory', { fromIndex: 90, mark: 7 }, 90],
  ])('is refused as %s at %j, with one that repeats nothing', (reason, cursor, index) => {
    const { message, details, offered } = refusalOf(checkpointOf([behind, cursor]), [], restored(2, 3));
    expect([details.reason, offered]).toEqual([reason, [50, index]]);
    expect(message).toContain(details.checkpoint);
  });

  it('is refused after a restore up to a time, since it may have seen later events', () => {
    const { details, offered } = refusalOf(checkpointOf([behind]), [], restored(1, 3, { untilMs: 5 }));
    expect([details.reason, offered]).toEqual(['restoredUntil', [50]]);
  });

  it('needs no mark if it is older than the first one', () => {
    const cluster = restored(1, 2, {}, MARKS.slice(1));
    expect(inheritedIndexes(inheritedCursors(checkpointOf([{ fromIndex: 39 }]), [], cluster))).toEqual([39]);
    expect(refusalOf(checkpointOf([{ fromIndex: 40 }]), [], cluster).offered).toEqual([39]);
  });

  it('is refused if its mark is forgotten', () => {
    const marks = Array.from({ length: 10 }, (_, at) => ({ firstIndex: 1 + 10 * at, mark: 1 + at }));
    const refusal = refusalOf(checkpointOf([{ fromIndex: 25, mark: 3 }]), [], restored(1024, 1, {}, marks));
    expect([refusal.details.reason, refusal.offered]).toEqual(['tooOld', [25]]);
  });

  it.each([
    [64, undefined],
    [512, true],
  ])('of %i partitions is refused with one that fits into an error', (count, skipsEvents) => {
    const cursors = Array.from({ length: count }, (_, at) => ({ fromIndex: 95 + (at % 7), mark: 1080 }));
    const { details } = refusalOf(checkpointOf(cursors), [], restored(count, 3));
    expect(details.skipsEvents).toBe(skipsEvents);
    expect(JSON.stringify(details).length).toBeLessThan(1600);
  });

  it('is refused if it has more positions than a cluster gives out', () => {
    const everything = { ...behind, sentEvents: 0, range: { start: 0, end: HASH_SPACE_SIZE } };
    expect(refusalOf(checkpointOf(Array(20).fill(everything)), [], restored(512, 1)).details).toEqual({});
    const { cursors } = checkpointOf([{ inherited: Array(100).fill(everything) }]);
    expect(() => checkBounds(cursors)).toThrow('not a checkpoint');
  });

  it('may be from before a split', () => {
    const cluster = restored(2, 3, { foundedPartitionCount: 1 });
    const [cursor] = inheritedCursors(checkpointOf([behind]), [0, 1, 2], cluster).values();
    expect(decodeCursor(cursor!).inherited).toMatchObject([{ range: { start: 0, end: HASH_SPACE_SIZE } }]);
  });

  it('of some partitions is refused where their numbers name other customers', () => {
    const checkpoint = checkpointOf([undefined, behind]);
    expect(inheritedIndexes(inheritedCursors(checkpoint, [1], restored(2, 2)))).toEqual([50]);
    expect(refusalOf(checkpoint, [1], restored(2, 4)).message).toContain('instead: 2, 3');
    expect(inheritedIndexes(inheritedCursors(checkpoint, [2, 3], restored(2, 4)))).toEqual([50]);
    expect(refusalOf(checkpoint, [1], restored(2, 3)).message).toContain('with 2 partitions');
  });
});

describe('a short checkpoint', () => {
  const spread = (count: number) =>
    checkpointOf(
      Array.from({ length: count }, (_, at) => ({
        fromIndex: 80 + (customerHash('', `${at}`) % 21),
        mark: 1080,
      })),
    );

  it.each([
    [1024, 1],
    [300, 400],
  ])('keeps what %i partitions have left to %i', (from, into) => {
    const cluster = restored(from, into);
    const cursors = dividedCursors(inheritedCursors(spread(from), [], cluster), cluster.map);
    const text = encodeCheckpoint({ clusterId: 'new', cursors });
    const cursor = encodeCursor({ ...decodeCursor(cursors.get(0)!), scan: { toIndex: 9 } });
    const id = new FeedIds(text).withinStep({ partition: 0, cursor }, text);
    expect(id).toMatch(/^.{1,7000}$/);
    const resumed = decodeShortCheckpoint(id, cluster.map).cursors;
    for (const [number, encoded] of cursors)
      expect(decodeCursor(resumed.get(number)!).inherited).toEqual(decodeCursor(encoded).inherited);
  });

  it('of the old cluster is read with the old partitions', () => {
    const cluster = restored(512, 2, { foundedPartitionCount: 1 });
    const ranges = equalKeyRanges(512);
    const cursors = [...spread(512).cursors].map(([at, one]) => ({
      ...decodeCursor(one),
      range: ranges[at]!,
    }));
    const id = new FeedIds().afterStep(encodeCheckpoint(checkpointOf(cursors)));
    expect(id).toContain('.');
    expect(inheritedCursors(decodeShortCheckpoint(id, cluster.map, cluster.origins), [], cluster)).toEqual(
      inheritedCursors(checkpointOf(cursors), [], cluster),
    );
  });
});
