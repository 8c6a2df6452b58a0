/** LevelDB 1.20 can bring old rows back if a snapshot is open during writes (src/adapters/leveldb/native-level.ts). */
import { setImmediate } from 'node:timers/promises';
import { ClassicLevel } from 'classic-level';
import { expect, onTestFinished, test, vi } from 'vitest';
import { WriteGate } from '../../../src/adapters/level/write-gate.js';
import { LevelDbInstance } from '../../../src/adapters/leveldb/leveldb-instance.js';
import { settingsOf } from '../../../src/adapters/leveldb/leveldb-options.js';
import { LevelDbStore } from '../../../src/adapters/leveldb/leveldb-store.js';
import { NativeLevel } from '../../../src/adapters/leveldb/native-level.js';
import { Prng } from '../../../src/lib/numbers/prng.js';
import { liveTablesOf, SMALL_LEVELDB, splitKeysOf } from '../../support/leveldb-files.js';
import { ALL_KEYS, bytes, drain } from '../../support/rows.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const KEYS = Array.from({ length: 40 }, (_, at) => `row-${String(at).padStart(2, '0')}`);
const DELETED = KEYS.filter((_, at) => at % 2 === 0);
const ROUND_COUNT = 9;
/** Reading these keeps a thread busy for longer than a write or a compaction takes. */
const MANY_KEYS: Uint8Array[] = Array(100_000).fill(bytes('row-00-absent'));

/** The calls that LevelDB alone and the store have in common. */
interface Rows {
  /** Without a value, it deletes. */
  write(keys: readonly string[], value?: Uint8Array): Promise<void>;
  compact(from: string, to: string): Promise<void>;
}

/** A value begins with its round, and cannot be compressed. */
function rowOf(round: number): Buffer {
  return Buffer.concat([Buffer.of(round), Prng.seeded(round).bytes(30_000)]);
}

async function overwriteAndDelete(rows: Rows): Promise<void> {
  for (let round = 1; round <= ROUND_COUNT; round++) await rows.write(KEYS, rowOf(round));
  await rows.write(DELETED);
  await rows.compact('a', 'z');
}

/** A new row between two others makes LevelDB rewrite one table without its neighbours. */
async function rewriteSingleTables(rows: Rows): Promise<void> {
  for (const key of DELETED) {
    await rows.write([`${key}-new`], rowOf(0));
    await rows.compact(`${key}-new`, `${key}-nex`);
  }
}

async function filledStore(): Promise<Rows & { store: LevelDbStore; directory: string }> {
  const directory = await temporaryDirectory();
  const store = new LevelDbStore({ directory, ...SMALL_LEVELDB });
  await store.open();
  onTestFinished(() => store.close());
  const write: Rows['write'] = (keys, value) => {
    const batch = store.batch();
    for (const key of keys) {
      if (value === undefined) batch.delete(bytes(key));
      else batch.put(bytes(key), value);
    }
    return batch.write();
  };
  await write(KEYS, rowOf(0));
  return {
    store,
    directory,
    write,
    compact: (from, to) => store.compact({ start: bytes(from), end: bytes(to) }),
  };
}

test('classic-level alone brings deleted rows back, so the store still has to release its snapshots', async () => {
  const directory = await temporaryDirectory();
  const options = { writeBufferSize: 64 * 1024, maxFileSize: SMALL_LEVELDB.tableSizeBytesMax };
  const database = new ClassicLevel<string, Uint8Array>(directory, { valueEncoding: 'view', ...options });
  onTestFinished(() => database.close());
  const rows: Rows = {
    write: (keys, value) =>
      database.batch(keys.map((key) => (value ? { type: 'put', key, value } : { type: 'del', key }))),
    compact: (from, to) => database.compactRange(from, to),
  };
  await rows.write(KEYS, rowOf(0));
  const iterator = database.iterator();
  await overwriteAndDelete(rows);
  await iterator.close();
  expect(await splitKeysOf(directory)).not.toEqual([]);
  await rewriteSingleTables(rows);
  expect(DELETED.filter((key) => database.getSync(key) !== undefined)).not.toEqual([]);
});

test('rows that change during a scan stay changed, and the scan has the rows of its moment', async () => {
  const rows = await filledStore();
  const scan = rows.store.scan(ALL_KEYS);
  const [first] = await scan.next(1);
  await overwriteAndDelete(rows);
  expect(await splitKeysOf(rows.directory)).toEqual([]);
  const scanned = [first!, ...(await drain(scan, 1000))];
  expect(scanned.map(({ value }) => value[0])).toEqual(KEYS.map(() => 0));
  await rewriteSingleTables(rows);
  expect(KEYS.map((key) => rows.store.getSync(bytes(key))?.[0])).toEqual(
    KEYS.map((key) => (DELETED.includes(key) ? undefined : ROUND_COUNT)),
  );
});

test('no write overtakes a preload, which holds a snapshot', async () => {
  const { store, write } = await filledStore();
  const ended: string[] = [];
  await Promise.all([
    store.preload(MANY_KEYS).then(() => ended.push('preload')),
    write(['other'], Buffer.of(1)).then(() => ended.push('write')),
  ]);
  expect(ended).toEqual(['preload', 'write']);
});

test('a preload that begins during a manual compaction keeps no old version of a row', async () => {
  const directory = await temporaryDirectory();
  const level = await NativeLevel.open(directory, { maxFileSize: SMALL_LEVELDB.tableSizeBytesMax });
  onTestFinished(() => level.close());
  const write = (round: number) =>
    KEYS.reduce((batch, key) => batch.put(bytes(key), rowOf(round)), level.batch()).write();
  const sizeAfter = async (compaction: Promise<void>) => {
    await compaction;
    return (await liveTablesOf(directory)).reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  };
  await write(0);
  const sizeOfOneRound = await sizeAfter(level.compactRange(ALL_KEYS));
  // The compaction waits for the first preload. The second begins before the write, and outlasts the compaction.
  const first = level.preload(MANY_KEYS);
  const compaction = level.compactRange(ALL_KEYS);
  const second = level.preload([...MANY_KEYS, ...MANY_KEYS, ...MANY_KEYS]);
  await write(1);
  expect(await sizeAfter(compaction)).toBeLessThan(1.1 * sizeOfOneRound);
  await Promise.all([first, second]);
});

test('a flush that writes keep dropping is not reported as a full disk', async () => {
  const gate = new WriteGate();
  const settings = settingsOf({ directory: await temporaryDirectory() });
  const { level, compactions } = await LevelDbInstance.open(settings, gate);
  onTestFinished(() => level.close());
  // LevelDB drops a flush if a write is waiting for room, which takes many seconds of writing to bring about. So drop
  // it whenever a write can get through.
  const flush = level.compactRange.bind(level);
  vi.spyOn(level, 'compactRange').mockImplementation(async (range) => {
    const isWritten = await Promise.race([gate.run(async () => {}).then(() => true), setImmediate(false)]);
    if (!isWritten) await flush(range);
  });
  await expect(compactions.compact([])).resolves.toBeUndefined();
});
