import { describe, expect, it } from 'vitest';
import type { LoggedStorage } from '../../../src/adapters/logged-storage.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import type { LoggedEntry } from '../../../src/ports/entry-log.js';
import type { RowBatch } from '../../../src/ports/storage.js';
import { LoggedDisk, textsOf } from '../../support/logged-disk.js';
import { seededPrng } from '../../support/seeds.js';

const bytes = (text: string) => Buffer.from(text, 'latin1');
const EVERYTHING = { start: bytes('k'), end: bytes('l') };
const SLOTS = [1, 2, 3];

/** What the storage should hold, in plain maps. */
class Oracle {
  rows = new Map<string, string>();
  logs = SLOTS.map(() => ({ entries: [] as LoggedEntry[], releasedTo: 0 }));

  copy(): Oracle {
    const copy = new Oracle();
    copy.rows = new Map(this.rows);
    copy.logs = this.logs.map((log) => ({ ...log, entries: [...log.entries] }));
    return copy;
  }

  between(start: string, end: string): [string, string][] {
    return [...this.rows].filter(([key]) => key >= start && key < end).sort(([a], [b]) => (a < b ? -1 : 1));
  }
}

/** Keys share long prefixes, are prefixes of each other, and end in zeros. */
function keyOf(random: Prng, variety: number): string {
  const start = random.pick(['k', 'k\0', 'k\xff', 'kcommon-start-of-keys']);
  return start + random.below(variety).toString(3).replaceAll('2', '\0');
}

function fill(storage: LoggedStorage, batch: RowBatch, oracle: Oracle, random: Prng, rowsMax: number): void {
  const version = random.uint32().toString(36);
  // One row changes in every batch, and shows whether the batch has survived.
  const keys = Array.from({ length: random.below(rowsMax) }, () => keyOf(random, 5 * rowsMax));
  for (const key of [...keys, 'kversion']) {
    const value = key === 'kversion' ? version : version.repeat(random.pick([0, 1, 1, 1, 40]));
    const isDeleted = key !== 'kversion' && random.chance(0.3);
    if (isDeleted) batch.delete(bytes(key));
    else batch.put(bytes(key), bytes(value));
    if (isDeleted) oracle.rows.delete(key);
    else oracle.rows.set(key, value);
  }
  for (const [at, log] of oracle.logs.entries()) {
    if (random.chance(0.4)) {
      const firstIndex =
        1 + random.between(random.chance(0.3) ? log.releasedTo : log.entries.length, log.entries.length);
      const entries = Array.from({ length: random.below(4) }, (_, offset) => ({
        index: firstIndex + offset,
        term: random.below(2 ** 32),
        payload: bytes(version),
        kind: random.pick(['command', 'configuration', 'empty'] as const),
      }));
      storage.append(batch, SLOTS[at]!, firstIndex, entries);
      log.entries = [...log.entries.slice(0, firstIndex - 1), ...entries];
    }
    if (random.chance(0.2)) {
      log.releasedTo = random.between(log.releasedTo, log.entries.length);
      storage.release(batch, SLOTS[at]!, log.releasedTo);
    }
  }
}

async function expectSame(storage: LoggedStorage, oracle: Oracle): Promise<void> {
  expect(await textsOf(storage.scan(EVERYTHING))).toEqual(oracle.between('k', 'l'));
  for (const [at, { entries, releasedTo }] of oracle.logs.entries()) {
    const found = storage.entriesOf(SLOTS[at]!);
    expect(found.length).toBeGreaterThanOrEqual(entries.length - releasedTo);
    expect(found).toEqual(entries.slice(entries.length - found.length));
  }
}

describe('a storage with a write-ahead log', () => {
  it.each([1, 2, 3, 4, 5, 6])('keeps each acknowledged batch, and no half of one (seed %i)', async (seed) => {
    const random = seededPrng(seed);
    const disk = new LoggedDisk(seed, random.pick([600, 3000, 20_000]));
    let storage = await disk.open();
    let oracle = new Oracle();
    for (let step = 0; step < 300; step++) {
      if (random.chance(0.05)) storage.compact(EVERYTHING).catch(() => undefined);
      const next = oracle.copy();
      const batch = storage.batch();
      fill(storage, batch, next, random, 12);
      const isCrashing = random.chance(0.15);
      if (isCrashing && random.chance(0.7)) disk.log.holdWrites();
      const committed = storage.commit(batch).then(() => (oracle = next));
      if (!isCrashing) {
        await committed;
        continue;
      }
      committed.catch(() => undefined);
      for (let turns = random.below(40); turns > 0; turns--) await undefined;
      await disk.powerLoss();
      storage = await disk.open();
      const version = storage.getSync(bytes('kversion'));
      if (version !== undefined && Buffer.from(version).toString() === next.rows.get('kversion'))
        oracle = next;
      await expectSame(storage, oracle);
    }
    await storage.close();
    await expectSame(await disk.open(), oracle);
  });

  it.each([
    { seed: 1, rowsMax: 20, segmentSizeBytes: 4000 },
    { seed: 2, rowsMax: 20, segmentSizeBytes: 40_000 },
    { seed: 3, rowsMax: 400, segmentSizeBytes: 300_000 },
  ])(
    'answers lookups, and scans of the moment of their creation: %o',
    async ({ seed, rowsMax, segmentSizeBytes }) => {
      const random = seededPrng(seed);
      const storage = await new LoggedDisk(seed, segmentSizeBytes).open();
      const oracle = new Oracle();
      const commit = () => {
        const batch = storage.batch();
        fill(storage, batch, oracle, random, rowsMax);
        return storage.commit(batch);
      };
      for (let step = 0; step < 40; step++) {
        const [start, end] = [keyOf(random, 100), keyOf(random, 100)].sort() as [string, string];
        const options = { reverse: random.chance(0.5), limit: random.pick([undefined, 0, 1, 7]) };
        const scan = storage.scan({ start: bytes(start), end: bytes(end) }, options);
        const inRange = oracle.between(start, end);
        for (let count = random.pick([0, 1, 2, 14]); count > 0; count--) await commit();
        const key = keyOf(random, 5 * rowsMax);
        const value = storage.getSync(bytes(key));
        expect(value && Buffer.from(value).toString('latin1')).toBe(oracle.rows.get(key));
        expect(await textsOf(scan, random.pick([1, 3, 100]))).toEqual(
          (options.reverse ? inRange.reverse() : inRange).slice(0, options.limit),
        );
      }
      await expectSame(storage, oracle);
    },
  );

  // A table is reused only if it is well filled and no scan has found rows in it.
  it('gives the same answers from reused tables, also to a scan that outlives several segments', async () => {
    const random = seededPrng(4);
    const storage = await new LoggedDisk(4, 30_000).open();
    const oracle = new Oracle();
    for (let round = 0; round < 4; round++) {
      const [scan, expected] = [storage.scan(EVERYTHING), oracle.between('k', 'l')];
      for (let step = 0; step < 50; step++) {
        const batch = storage.batch();
        fill(storage, batch, oracle, random, 100);
        await storage.commit(batch);
        // This sorts the table, and leaves it fit for reuse.
        expect(await textsOf(storage.scan({ start: bytes('x'), end: bytes('y') }))).toEqual([]);
        const keys = Array.from({ length: 20 }, () => keyOf(random, 500));
        const values = keys.map((key) => storage.getSync(bytes(key)));
        expect(values.map((value) => value && Buffer.from(value).toString('latin1'))).toEqual(
          keys.map((key) => oracle.rows.get(key)),
        );
      }
      expect(await textsOf(scan)).toEqual(expected);
    }
  });
});
