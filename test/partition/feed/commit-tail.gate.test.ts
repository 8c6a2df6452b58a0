import { describe, expect, it } from 'vitest';
import { encodeCommit } from '../../../src/codec/rows.js';
import type { StreamRemoval } from '../../../src/core/customer-store.js';
import { customerHash } from '../../../src/core/hash.js';
import type { Cursor } from '../../../src/core/stream/cursor.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { Tail } from '../../../src/partition/feed/commit-tail.js';
import type { Feed } from '../../../src/partition/feed/feed.js';
import { customerAddress, SlotKeys } from '../../../src/partition/rows/keys.js';
import type { ByteRange, Row } from '../../../src/ports/storage.js';
import { feedOver } from '../../support/feed-over.js';
import { seededPrng } from '../../support/seeds.js';
import { anOrder } from '../../support/store-requests.js';

const TAIL_BYTES = 4096;

/** More than a feed passes in one step. */
const COMMITS = 40_000;

/** A partition that has forgotten its first ten commits, and whose store has nothing of them left to be scanned. */
class Source {
  readonly tail: Tail;
  readonly keys = new SlotKeys(1);
  appliedIndex = 10;
  onScan: () => void = () => undefined;
  readonly scan = () => {
    this.onScan();
    return { next: async () => [], close: async () => undefined };
  };

  constructor(tailSizeBytes = TAIL_BYTES) {
    this.tail = new Tail(tailSizeBytes, 10);
  }

  append(count: number, actor = ''): void {
    for (let i = 0; i < count; i++) {
      const index = ++this.appliedIndex;
      const event = { ...anOrder(`${index}`), version: 1, occurredAtMs: 0 };
      const row = encodeCommit({
        index,
        recordedAtMs: 0,
        appendId: NO_BYTES,
        actor,
        events: [event],
      });
      this.tail.append({ customerId: 'c', aggregateType: 'customer', firstRevision: index, index, row });
    }
  }

  /** From the beginning. */
  feed(): Feed {
    const filter = { aggregateTypes: new Set<string>(), eventTypes: new Set<string>() };
    return feedOver(this, filter, { fromIndex: 0, sentEvents: 0 });
  }
}

describe('a feed that has read the store', () => {
  it('goes on in the tail with what came meanwhile, however much, and holds that no longer than it needs', async () => {
    const source = new Source();
    const feed = source.feed();
    source.onScan = () => source.append(100);
    await feed.step();
    // It is held: without that the first of them would be gone.
    expect(source.tail.after(10, 1000)).toHaveLength(100);
    expect(feed.needsScan).toBe(false);
    expect((await feed.step()).events).toHaveLength(100);
    expect(feed.isBehind).toBe(false);
    source.append(1);
    expect(source.tail.after(10, 1000).length).toBeLessThan(TAIL_BYTES / 200);
    expect((await feed.step()).events).toHaveLength(1);
  });
});

describe('a tail of large commits', () => {
  const large = 'x'.repeat(100_000);

  it('copies only as many as are asked for by size', () => {
    const source = new Source(10_000_000);
    source.append(50, large);
    expect(source.tail.after(10, 1000, 250_000)).toHaveLength(3);
    expect(source.tail.after(10, 1000, 1)).toHaveLength(1);
  });

  it('is read to its end by a feed that wants none of the first ones', async () => {
    const source = new Source(10_000_000);
    source.append(50, large);
    const last = source.tail.after(59, 1)[0]!;
    source.tail.append({ ...last, aggregateType: 'cart', index: ++source.appliedIndex });
    const filter = { aggregateTypes: new Set(['cart']), eventTypes: new Set<string>() };
    const feed = feedOver(source, filter, { fromIndex: 10, sentEvents: 0 });
    let eventCount = 0;
    while (feed.isBehind) eventCount += (await feed.step()).events.length;
    expect(eventCount).toBe(1);
  });
});

it.each([0, 30_000])(
  'a feed finds the wanted events of one customer among those of many others, after index %s',
  async (fromIndex) => {
    const random = seededPrng(7);
    const keys = new SlotKeys(1);
    const rows: Row[] = [];
    const wanted: string[] = [];
    const revisions = new Map<string, number>();
    for (let index = 1; index <= COMMITS; index++) {
      const customerId = `c${random.below(40)}`;
      const firstRevision = revisions.get(customerId) ?? 0;
      const types = Array.from({ length: 1 + random.below(3) }, () =>
        customerId === 'c0' && random.chance(0.05) ? 'rare' : 'usual',
      );
      revisions.set(customerId, firstRevision + types.length);
      const events = types.map((type) => ({ ...anOrder('1'), type, version: 1, occurredAtMs: 0 }));
      const value = encodeCommit({ index, recordedAtMs: 0, appendId: NO_BYTES, actor: '', events });
      const address = customerAddress('', customerId, customerHash('', customerId));
      rows.push({ key: keys.commit(address, 'customer', firstRevision), value });
      for (const [at, type] of types.entries())
        if (type === 'rare' && index > fromIndex) wanted.push(`${customerId} ${firstRevision + at}`);
    }
    rows.sort((a, b) => Buffer.compare(a.key, b.key));
    const scan = ({ start, end }: ByteRange, { reverse = false } = {}) => {
      const within = rows.filter(
        ({ key }) => Buffer.compare(start, key) <= 0 && Buffer.compare(key, end) < 0,
      );
      if (reverse) within.reverse();
      return { next: async (rowsMax: number) => within.splice(0, rowsMax), close: async () => undefined };
    };
    const source = { keys, scan, appliedIndex: COMMITS, tail: new Tail(TAIL_BYTES, COMMITS) };
    const filter = { aggregateTypes: new Set<string>(), eventTypes: new Set(['rare']) };
    const found: string[] = [];
    let cursor: Cursor = { fromIndex, sentEvents: 0 };
    // As after a restart before each step.
    for (let steps = 0; steps < 100; steps++) {
      const feed = feedOver(source, filter, cursor);
      if (!feed.isBehind) break;
      const { events } = await feed.step();
      found.push(...events.map(({ event }) => `${event.customerId} ${event.revision}`));
      cursor = feed.cursor;
    }
    expect(found.toSorted()).toEqual(wanted.toSorted());
    expect(found.length).toBeGreaterThan(0);
  },
);

describe('the removals in a tail', () => {
  const removalOf = (customerId: string, aggregateType: string, lastRevision: number): StreamRemoval => ({
    customerId,
    aggregateType,
    lastRevision,
    customerHash: 1,
    customerDigest: Buffer.from('d'),
    lastRecordedAtMs: 0,
  });

  it('stand in for the events and for earlier removals of their streams', () => {
    const { tail } = new Source();
    tail.append({ customerId: 'ada', aggregateType: 'cart', firstRevision: 0, index: 11, row: NO_BYTES });
    tail.append({ customerId: 'bob', aggregateType: 'cart', firstRevision: 0, index: 12, row: NO_BYTES });
    tail.remove({ index: 13, removals: [removalOf('ada', 'cart', 0), removalOf('ada', 'customer', 4)] });
    tail.remove({ index: 14, removals: [removalOf('ada', 'cart', 1)] });
    expect(tail.after(10, 10)).toEqual([
      expect.objectContaining({ customerId: 'bob', index: 12 }),
      { index: 13, removals: [removalOf('ada', 'customer', 4)] },
      { index: 14, removals: [removalOf('ada', 'cart', 1)] },
    ]);
  });

  it('free the room of the events that they remove', () => {
    const source = new Source();
    source.append(10);
    source.tail.remove({ index: ++source.appliedIndex, removals: [removalOf('c', 'customer', 20)] });
    source.append(10);
    expect(source.tail.countAfter(10)).toBe(11);
  });

  it('forget who was removed once that is cleared from disk', () => {
    const { tail } = new Source();
    tail.remove({ index: 11, removals: [removalOf('ada@example.com', 'customer', 0)] });
    tail.forgetRemovedCustomers();
    expect(tail.after(10, 10)).toEqual([{ index: 11, removals: [removalOf('', 'customer', 0)] }]);
  });
});

describe('the tail of a partition with keepers', () => {
  it('has what the slowest one has not passed', () => {
    const source = new Source();
    source.tail.keepAfter([50, 20]);
    source.append(100);
    expect(source.tail.startIndex).toBe(20);
    source.tail.keepAfter([50, 60]);
    expect(source.tail.startIndex).toBe(50);
  });

  it('has its usual size again when one has fallen too far behind', () => {
    const [source, without] = [new Source(), new Source()];
    source.tail.keepAfter([20]);
    source.append(1000);
    without.append(1000);
    expect(source.tail.startIndex).toBe(without.tail.startIndex);
  });
});
