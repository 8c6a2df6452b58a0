import { describe, expect, it } from 'vitest';
import { decodeCursor, encodeCheckpoint, encodeCursor } from '../../src/codec/checkpoint.js';
import { decodeShortCheckpoint } from '../../src/codec/short-checkpoint.js';
import { customerHash } from '../../src/core/hash.js';
import { equalKeyRanges } from '../../src/core/key-range.js';
import { PartitionMap } from '../../src/core/partition-map.js';
import type { Cursor } from '../../src/core/stream/cursor.js';
import { OMITTED_MARK } from '../../src/core/stream/term-marks.js';
import { FeedIds } from '../../src/server/http/feed-ids.js';

const ID_LENGTH_MAX = 7 * 1024;
const noise = (at: number, below: number) => customerHash('', `partition ${at}`) % below;
const SCAN = {
  toIndex: 2 ** 40,
  last: { customerId: 'x'.repeat(256), aggregateType: 'y'.repeat(64), revision: 3 },
};

function roundTrip(count: number, cursorOf: (at: number, map: PartitionMap) => Partial<Cursor>) {
  const map = new PartitionMap(equalKeyRanges(count));
  const given = map.ranges.map((_, at) => ({
    fromIndex: 0,
    sentEvents: 0,
    mark: 2 ** 40 + at,
    ...cursorOf(at, map),
  }));
  const text = encodeCheckpoint({
    clusterId: 'c'.repeat(36),
    cursors: new Map(given.map(encodeCursor).entries()),
  });
  given[7] = { ...given[7]!, scan: SCAN };
  const id = new FeedIds(text).withinStep({ partition: 7, cursor: encodeCursor(given[7]) }, text);
  expect(id.length).toBeLessThan(ID_LENGTH_MAX);
  const { cursors } = decodeShortCheckpoint(id, map);
  const resumed = given.map((_, at) => decodeCursor(cursors.get(at)!));
  expect(resumed[7]).toMatchObject(given[7]);
  return { given, resumed, id, text };
}

const placesOf = (cursors: Cursor[]) => cursors.map(({ fromIndex, range }) => [fromIndex, range]);

describe('the id of a message in a feed of many partitions', () => {
  it.each([
    [512, 2 ** 30],
    [4096, 100],
  ])('is exact for %i partitions whose indexes differ by %i', (count, spread) => {
    const { given, resumed } = roundTrip(count, (at) => ({ fromIndex: 5_000_000 + noise(at, spread) }));
    expect(placesOf(resumed)).toEqual(placesOf(given));
    expect(resumed.filter(({ mark }) => mark !== OMITTED_MARK).length).toBeGreaterThan(4);
  });

  it('keeps the ranges of partitions that were split', () => {
    const { given, resumed, id } = roundTrip(1024, (at, map) => ({
      fromIndex: noise(at, 9000),
      range: map.ranges[at],
    }));
    expect(placesOf(resumed)).toEqual(placesOf(given));
    expect(() => decodeShortCheckpoint(id, new PartitionMap(equalKeyRanges(8)))).toThrow(/try again/);
  });

  it('goes back a little, and never ahead, when the exact places do not fit', () => {
    const { given, resumed } = roundTrip(4096, (at) => ({
      fromIndex: noise(at, 100_000),
      sentEvents: at % 3,
    }));
    const behind = given.map(({ fromIndex }, at) => fromIndex - resumed[at]!.fromIndex);
    expect(Math.min(...behind)).toBe(0);
    expect(Math.max(...behind)).toBeLessThan(4096);
  });

  it('is refused when a part of it is missing', () => {
    const { id } = roundTrip(512, () => ({}));
    for (const cut of [id.slice(1), id.slice(0, -1), id.split('.')[0]!])
      expect(() => decodeShortCheckpoint(cut, new PartitionMap([]))).toThrow(/not a checkpoint/);
  });
});
