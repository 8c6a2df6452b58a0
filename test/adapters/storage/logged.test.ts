import { describe, expect, it, vi } from 'vitest';
import { KEY_SIZE_BYTES_MAX } from '../../../src/adapters/level/level-batch.js';
import { FLUSH_MARK_KEY } from '../../../src/adapters/logged-storage/flush.js';
import { readSegments } from '../../../src/adapters/logged-storage/replay.js';
import { salvageLog } from '../../../src/adapters/logged-storage/salvage-log.js';
import type { LoggedStorage } from '../../../src/adapters/logged-storage.js';
import { PackedRows } from '../../../src/lib/binary/packed-rows.js';
import { FileClearing } from '../../../src/partition/erasure/file-clearing.js';
import { ROW_KINDS } from '../../../src/partition/rows/row-kinds.js';
import type { LoggedEntry } from '../../../src/ports/entry-log.js';
import { SPARE_BYTES } from '../../../src/ports/log-files.js';
import type { Storage } from '../../../src/ports/storage.js';
import { LoggedDisk, textsOf } from '../../support/logged-disk.js';

const ROWS = { start: Buffer.from('a'), end: Buffer.from('z') };

function put(storage: Storage, key: string, value: string | undefined): Promise<void> {
  const batch = storage.batch();
  if (value === undefined) batch.delete(Buffer.from(key));
  else batch.put(Buffer.from(key), Buffer.from(value));
  return storage.commit(batch);
}

function append(storage: LoggedStorage, index: number, ...texts: string[]): Promise<void> {
  const batch = storage.batch();
  const entries = texts.map(
    (text, at): LoggedEntry => ({ index: index + at, term: 1, kind: 'command', payload: Buffer.from(text) }),
  );
  storage.append(batch, 1, index, entries);
  return storage.commit(batch);
}

function release(storage: LoggedStorage, index: number): Promise<void> {
  const batch = storage.batch();
  storage.release(batch, 1, index);
  return storage.commit(batch);
}

const payloadsOf = (entries: readonly LoggedEntry[] = []) =>
  entries.map(({ payload }) => Buffer.from(payload).toString());

const isInLog = (disk: LoggedDisk, text: string) => disk.log.image().some((file) => file.includes(text));

function flipByteOf(disk: LoggedDisk, text: string): void {
  const file = disk.log.image().find((one) => one.includes(text))!;
  file[file.indexOf(text)]! ^= 1;
}

/** A disk that lost power after these rows were written, one batch each. */
async function crashedWith(values: readonly string[], segmentSizeBytes = 10_000): Promise<LoggedDisk> {
  const disk = new LoggedDisk(1, segmentSizeBytes);
  const storage = await disk.open();
  disk.store.holdWrites();
  for (const [at, value] of values.entries()) await put(storage, `key-${at}`, value);
  await disk.powerLoss();
  return disk;
}

describe('before the log begins', () => {
  it('writes go to the store, and no file is made', async () => {
    const disk = new LoggedDisk(1, 1000);
    const { storage } = await disk.tryToOpen();
    await put(storage, 'ada', 'one');
    expect(storage.isInUse).toBe(false);
    expect(disk.store.getSync(Buffer.from('ada'))).toBeDefined();
    await storage.close();
    expect(disk.log.image().map(({ length }) => length)).toEqual([0, 0]);
  });

  it('a batch that was filled meanwhile is not lost', async () => {
    const disk = new LoggedDisk(1, 1000);
    const { storage } = await disk.tryToOpen();
    await Promise.all([storage.begin(), put(storage, 'ada', 'one')]);
    await put(storage, 'bob', 'two');
    await disk.powerLoss();
    expect(await textsOf((await disk.open()).scan(ROWS))).toEqual([
      ['ada', 'one'],
      ['bob', 'two'],
    ]);
  });
});

describe('the store', () => {
  it('gets rows at a close, and a mark of the kind that the table of rows names', async () => {
    const disk = new LoggedDisk(1, 1000);
    const storage = await disk.open();
    await put(storage, 'ada', 'one');
    expect(disk.store.getSync(Buffer.from('ada'))).toBeUndefined();
    await storage.close();
    expect(await textsOf((await disk.openStore()).scan(ROWS))).toEqual([['ada', 'one']]);
    expect(FLUSH_MARK_KEY[1]).toBe(ROW_KINDS.flushMark);
  });

  it('never gets a key that it would refuse, not even among packed rows', async () => {
    const batch = (await new LoggedDisk(1, 1000).open()).batch();
    const rows = new PackedRows();
    rows.delete(Buffer.alloc(KEY_SIZE_BYTES_MAX + 1, 'k'));
    rows.delete(Buffer.from('ada'));
    expect(() => rows.addTo(batch)).toThrow('a key has at most');
    expect(batch.rowCount).toBe(0);
  });

  it('holds writes back when it is a whole segment behind', async () => {
    const disk = new LoggedDisk(1, 100);
    const storage = await disk.open();
    disk.store.holdWrites();
    await put(storage, 'a', 'x'.repeat(100));
    await put(storage, 'b', 'x'.repeat(100));
    let isDone = false;
    const third = put(storage, 'c', 'x'.repeat(100)).then(() => (isDone = true));
    await new Promise(setImmediate);
    expect(isDone).toBe(false);
    await disk.store.releaseWrites();
    expect(await third).toBe(true);
  });

  it.each(['full', 'failed'] as const)('stops writes, but not reads, when a flush has %s', async (reason) => {
    const disk = new LoggedDisk(1, 100);
    const storage = await disk.open();
    await put(storage, 'a', 'x'.repeat(100));
    disk.store.failNextWrite(reason);
    await put(storage, 'b', 'two');
    await new Promise(setImmediate);
    expect(storage.state).toBe('stopped');
    await expect(put(storage, 'c', '')).rejects.toMatchObject({ code: `STORAGE_${reason.toUpperCase()}` });
    expect((await textsOf(storage.scan(ROWS))).map(([key]) => key)).toEqual(['a', 'b']);
    await storage.close();
    expect((await textsOf((await disk.open()).scan(ROWS))).map(([key]) => key)).toEqual(['a', 'b']);
  });
});

describe('a failed write of the log', () => {
  it('shows nothing of its batch, and stops all later ones', async () => {
    const disk = new LoggedDisk(1, 1000);
    const storage = await disk.open();
    disk.log.failNextWrite('full');
    await expect(put(storage, 'ada', 'one')).rejects.toMatchObject({ code: 'STORAGE_FULL' });
    await expect(put(storage, 'bob', 'two')).rejects.toMatchObject({ code: 'STORAGE_FULL' });
    expect(await textsOf(storage.scan(ROWS))).toEqual([]);
  });
});

describe('entries', () => {
  it('outlive many segments until they are released, and never become rows', async () => {
    const disk = new LoggedDisk(1, 200);
    const storage = await disk.open();
    await append(storage, 1, 'first', 'second', 'third');
    await release(storage, 1);
    for (let count = 0; count < 20; count++) await put(storage, 'ada', 'x'.repeat(100));
    await disk.powerLoss();
    const reopened = await disk.open();
    expect(payloadsOf(reopened.entriesOf(1))).toEqual(['second', 'third']);
    const stored = await textsOf(reopened.scan({ start: Buffer.of(0), end: Buffer.of(0xff) }));
    expect(JSON.stringify(stored)).not.toContain('second');
  });

  it('are there after a restart although they are released, unless their slot is forgotten', async () => {
    const disk = new LoggedDisk(1, 10_000);
    let storage = await disk.open();
    await append(storage, 1, 'first', 'second');
    await release(storage, 2);
    await storage.close();
    storage = await disk.open();
    expect(payloadsOf(storage.entriesOf(1))).toEqual(['first', 'second']);
    await release(storage, Number.POSITIVE_INFINITY);
    await storage.close();
    expect((await disk.open()).entriesOf(1)).toEqual([]);
  });
});

describe('a compaction', () => {
  it('clears both segments of deleted rows and released entries, and keeps the other entries', async () => {
    const disk = new LoggedDisk(1, 400);
    const storage = await disk.open();
    for (let count = 0; count < 5; count++) await put(storage, 'ada', `${'x'.repeat(150)}secret`);
    await append(storage, 1, 'secret', 'kept');
    await release(storage, 1);
    await put(storage, 'ada', undefined);
    expect(disk.log.image().map((file) => file.includes('secret'))).toEqual([true, true]);
    await storage.compact(ROWS);
    expect(isInLog(disk, 'secret')).toBe(false);
    await disk.powerLoss();
    expect(payloadsOf((await disk.open()).entriesOf(1))).toEqual(['kept']);
  });

  it('of many ranges zeroes each segment once, although writes go on', async () => {
    const disk = new LoggedDisk(1, 400);
    const files = disk.log.files();
    const zero = vi.spyOn(files, 'zero');
    disk.log.files = () => files;
    const storage = await disk.open();
    for (let count = 0; count < 5; count++) await put(storage, 'ada', `${'x'.repeat(150)}secret`);
    await put(storage, 'ada', undefined);
    const compact: Storage['compact'] = async (range, skipsLog) => {
      await storage.compact(range, skipsLog);
      await put(storage, 'bob', 'y');
    };
    expect(await new FileClearing([ROWS, ROWS, ROWS]).goOn({ scansBegun: 0, scansEnded: 0, compact })).toBe(
      true,
    );
    expect(isInLog(disk, 'secret')).toBe(false);
    expect(zero).toHaveBeenCalledTimes(2);
  });

  it('clears what an earlier process left, while writes fill segment after segment', async () => {
    const disk = await crashedWith([`${'x'.repeat(900)}secret`], 200);
    const storage = await disk.open();
    await put(storage, 'key-0', undefined);
    let isDone = false;
    const compacting = storage.compact(ROWS).then(() => (isDone = true));
    while (!isDone) await put(storage, 'bob', 'y'.repeat(200));
    await compacting;
    expect(isInLog(disk, 'secret')).toBe(false);
  });
});

describe('damage', () => {
  it('to a record that others follow is refused', async () => {
    const disk = await crashedWith(['first', 'second', 'third']);
    flipByteOf(disk, 'second');
    expect((await disk.tryToOpen()).suspicion).toMatch(/record 3 of the write-ahead log is damaged/);
  });

  it('to the last record of a segment is refused once the next one has begun', async () => {
    const disk = await crashedWith(['first', 'second', 'x'.repeat(200)], 200);
    flipByteOf(disk, 'second');
    expect((await disk.tryToOpen()).suspicion).toMatch(/record 3 .* is damaged/);
  });

  it('to the first record of the newest segment is refused', async () => {
    const disk = await crashedWith(['first', 'x'.repeat(200)], 200);
    disk.log.image()[0][0]! ^= 1;
    expect((await disk.tryToOpen()).suspicion).toMatch(/record 3 .* is damaged/);
  });

  it('includes a file that is truncated anywhere before its spare bytes', async () => {
    const disk = await crashedWith(['first', 'second', 'last']);
    const [even, odd] = disk.log.image();
    const end = odd.indexOf('last') + 'last'.length;
    for (let sizeBytes = 0; sizeBytes < end + SPARE_BYTES; sizeBytes++) {
      disk.log.restore([even, odd.subarray(0, sizeBytes)]);
      expect((await disk.tryToOpen()).suspicion, `${sizeBytes} bytes`).toMatch(/truncated|missing/);
    }
    disk.log.restore([even, odd.subarray(0, end + SPARE_BYTES)]);
    expect(await textsOf((await disk.open()).scan(ROWS))).toHaveLength(3);
  });

  it('includes a newest file that is truncated within its first record', async () => {
    const disk = await crashedWith(['first', `${'x'.repeat(200)}last`], 200);
    const [even, odd] = disk.log.image();
    for (let sizeBytes = 1; sizeBytes < even.indexOf('last'); sizeBytes++) {
      disk.log.restore([even.subarray(0, sizeBytes), odd]);
      expect((await disk.tryToOpen()).suspicion, `${sizeBytes} bytes`).toMatch(/segment 0 .* is truncated/);
    }
  });

  it('includes missing files, and a store that has lost its mark', async () => {
    const disk = await crashedWith(['first']);
    const image = disk.log.image();
    disk.log.restore([Buffer.alloc(0), Buffer.alloc(0)]);
    expect((await disk.tryToOpen()).suspicion).toMatch(/generation 1 .* is missing/);
    const other = new LoggedDisk(2, 1000);
    other.log.restore(image);
    expect((await other.tryToOpen()).suspicion).toMatch(/lost the row/);
  });
});

describe('salvaging', () => {
  it('keeps the batches around a damaged one, and leaves a store without a log', async () => {
    const disk = await crashedWith(['first', 'second', 'third']);
    flipByteOf(disk, 'second');
    const store = await disk.openStore();
    const salvaged = await salvageLog(await readSegments(disk.log.files()), store);
    expect(salvaged).toMatchObject({ damage: expect.stringContaining('record 3'), lostBatchCount: 1 });
    expect((await textsOf(store.scan(ROWS))).map(([, value]) => value)).toEqual(['first', 'third']);
    expect(store.getSync(FLUSH_MARK_KEY)).toBeUndefined();
  });

  it('returns the unreleased entries of an intact log', async () => {
    const disk = new LoggedDisk(1, 1000);
    const storage = await disk.open();
    await append(storage, 1, 'first', 'second');
    await release(storage, 1);
    await disk.powerLoss();
    const salvaged = await salvageLog(await readSegments(disk.log.files()), await disk.openStore());
    expect([salvaged.damage, payloadsOf(salvaged.entries.get(1))]).toEqual([undefined, ['second']]);
  });
});

describe('a bulk load', () => {
  const rowOf = (key: string) => ({ key: Buffer.from(key), value: Buffer.from(`loaded-${key}`) });

  it('is durable without the log, also beside commits that are flushed', async () => {
    const disk = new LoggedDisk(1, 100);
    const storage = await disk.open();
    const keys = Array.from({ length: 20 }, (_, at) => `key-${at}`);
    for (const key of keys)
      await Promise.all([
        storage.bulkLoad!.write([rowOf(key)]),
        put(storage, `other-${key}`, 'x'.repeat(100)),
      ]);
    expect(isInLog(disk, 'loaded')).toBe(false);
    await disk.powerLoss();
    expect(await textsOf((await disk.open()).scan(ROWS))).toHaveLength(2 * keys.length);
  });

  it('is missed at the next open if the store loses it with its newest batches', async () => {
    const disk = new LoggedDisk(1, 10_000);
    const storage = await disk.open();
    const markBefore = Buffer.from(disk.store.getSync(FLUSH_MARK_KEY)!);
    await storage.bulkLoad!.write([rowOf('ada')]);
    await storage.bulkLoad!.finish();
    await put(storage, 'switch', 'on');
    await disk.powerLoss();
    await disk.store.open();
    const loss = disk.store.batch();
    loss.delete(Buffer.from('ada'));
    loss.put(FLUSH_MARK_KEY, markBefore);
    await loss.write();
    expect((await disk.tryToOpen()).suspicion).toMatch(/write-ahead log/);
  });
});
