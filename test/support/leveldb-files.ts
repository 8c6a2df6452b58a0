import { createHash } from 'node:crypto';
import { copyFile, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { varint } from '../../src/adapters/leveldb/encodings.js';
import { LevelDbStore } from '../../src/adapters/leveldb/leveldb-store.js';
import { readBlock } from '../../src/adapters/leveldb/verify/block-format.js';
import { readLog } from '../../src/adapters/leveldb/verify/log-format.js';
import { LOG_BLOCK_SIZE_BYTES } from '../../src/adapters/leveldb/verify/log-fragment.js';
import { type LiveTable, ManifestReader, TAG } from '../../src/adapters/leveldb/verify/manifest.js';
import { dataBlockHandles } from '../../src/adapters/leveldb/verify/table-format.js';
import { Prng } from '../../src/lib/numbers/prng.js';
import { leveldbLog } from './leveldb-log-writer.js';
import { ALL_KEYS, drain, texts } from './rows.js';
import { temporaryDirectory } from './temporary-directory.js';

/** So small that few rows make many tables. */
export const SMALL_LEVELDB = { writeBufferSizeBytes: 64 * 1024, tableSizeBytesMax: 1024 * 1024 };

const DATA_FILE_NAME = /^\d+\.(?:ldb|log)$|^MANIFEST-|^CURRENT$/;
const PAGE_SIZE_BYTES = 4096;

/**
 * A closed store with tables on several levels and a write-ahead file that holds rows, the same for the same
 * seed.
 */
export async function filledLevelDb(seed: number, batches: number): Promise<string> {
  const directory = await temporaryDirectory();
  const random = Prng.seeded(seed);
  const store = new LevelDbStore({ directory, ...SMALL_LEVELDB });
  await store.open();
  for (let number = 0; number < batches; number++) {
    const batch = store.batch();
    for (let row = random.below(21); row >= 0; row--) {
      // Long alike keys, so that LevelDB packs index blocks, too.
      const key = Buffer.from(`customer/with/a/long/name/${random.below(5001)}`);
      if (random.chance(0.1)) batch.delete(key);
      else batch.put(key, Buffer.from(`{"value":"${random.float()}"}`.repeat(10)));
    }
    await batch.write();
  }
  await store.close();
  await removeLeftovers(directory);
  return directory;
}

/** A compaction that the close broke off leaves a table, or part of one, which belongs to nothing. */
async function removeLeftovers(directory: string): Promise<void> {
  const live = new Set((await liveTablesOf(directory)).map(({ number }) => number));
  for (const name of await readdir(directory)) {
    if (name.endsWith('.ldb') && !live.has(Number.parseInt(name, 10))) await rm(join(directory, name));
  }
}

/** Reads CURRENT again if a reopen has replaced the file meanwhile. */
async function withManifest<Result>(
  directory: string,
  read: (name: string) => Promise<Result>,
): Promise<Result> {
  const current = async () => (await readFile(join(directory, 'CURRENT'), 'utf8')).trim();
  const name = await current();
  try {
    return await read(name);
  } catch (thrown) {
    if ((await current()) === name) throw thrown;
    return await withManifest(directory, read);
  }
}

export function currentManifest(directory: string): Promise<{ name: string; sizeBytes: number }> {
  return withManifest(directory, async (name) => ({
    name,
    sizeBytes: (await stat(join(directory, name))).size,
  }));
}

export function liveTablesOf(directory: string): Promise<LiveTable[]> {
  return withManifest(directory, async (name) => {
    const reader = new ManifestReader(join(directory, name));
    await reader.readOn();
    return [...reader.live.tables.values()];
  });
}

/**
 * Lets the MANIFEST of a closed store grow as years of erasures did in earlier releases: tables with keys of 2 KB come
 * and go.
 */
export async function padManifest(directory: string, sizeBytes: number): Promise<void> {
  const path = join(directory, (await currentManifest(directory)).name);
  const records: Buffer[] = [];
  readLog(await readFile(path), (_, parts) => records.push(Buffer.concat(parts)));
  const key = [varint(2057), Buffer.alloc(2057, 1)];
  const added = Buffer.concat([Buffer.of(TAG.newFile, 6, 1, 100), ...key, ...key]);
  const deleted = Buffer.of(TAG.deletedFile, 6, 1);
  /** Ends a log with a compaction pointer that fills its last block, so that more blocks can follow. */
  const inWholeBlocks = (edits: Buffer[]) => {
    const room = LOG_BLOCK_SIZE_BYTES - (leveldbLog(edits).length % LOG_BLOCK_SIZE_BYTES);
    for (let keyBytes = room + LOG_BLOCK_SIZE_BYTES - 30; ; keyBytes++) {
      const pointer = [Buffer.of(TAG.compactPointer, 6), varint(keyBytes), Buffer.alloc(keyBytes, 1)];
      const log = leveldbLog([...edits, Buffer.concat(pointer)]);
      if (log.length % LOG_BLOCK_SIZE_BYTES === 0) return log;
    }
  };
  const padding = inWholeBlocks(Array.from({ length: 500 }, (_, at) => (at % 2 === 0 ? added : deleted)));
  await writeFile(path, [
    inWholeBlocks(records),
    ...Array(Math.ceil(sizeBytes / padding.length)).fill(padding),
  ]);
}

export async function copyOfDirectory(directory: string): Promise<string> {
  const copy = await temporaryDirectory();
  for (const name of await readdir(directory)) await copyFile(join(directory, name), join(copy, name));
  return copy;
}

/** SHA-256 over all rows, by an ordinary open of LevelDB, which changes the files. */
export async function rowsDigest(directory: string): Promise<string> {
  const store = new LevelDbStore({ directory, ...SMALL_LEVELDB });
  await store.open();
  const rows = await drain(store.scan(ALL_KEYS), 1000);
  await store.close();
  return createHash('sha256').update(texts(rows).join('\n')).digest('hex');
}

/** The files that hold data, by name. */
export async function dataFileNames(directory: string): Promise<string[]> {
  return (await readdir(directory)).filter((name) => DATA_FILE_NAME.test(name)).sort();
}

export async function fileNames(directory: string, pattern: RegExp): Promise<string[]> {
  return (await dataFileNames(directory)).filter((name) => pattern.test(name));
}

export interface Damage {
  file: string;
  kind: 'flipped bit' | 'page of zeros';
  position: number;
  /** Within the last record of a log: just so a power loss may leave a record that was never acknowledged. */
  looksTorn: boolean;
}

/** Flips a bit or zeros a page somewhere in the files that hold data. */
export async function damageSomewhere(
  directory: string,
  random: Prng,
  wanted?: Damage['kind'],
): Promise<Damage> {
  const names = await dataFileNames(directory);
  for (;;) {
    const file = random.pick(names);
    const content = await readFile(join(directory, file));
    // LevelDB's log is empty while all new rows wait for a flush.
    if (content.length === 0) continue;
    const before = Buffer.from(content);
    const kind = wanted ?? (random.chance(0.5) ? 'flipped bit' : 'page of zeros');
    const position = random.below(content.length);
    const pageStart = position - (position % PAGE_SIZE_BYTES);
    const pageEnd = Math.min(pageStart + PAGE_SIZE_BYTES, content.length);
    if (kind === 'flipped bit') content[position]! ^= 1 << random.below(8);
    else content.fill(0, pageStart, pageEnd);
    if (content.equals(before)) continue;
    await writeFile(join(directory, file), content);
    const looksTorn = kind === 'page of zeros' && pageStart >= lastRecordOffset(file, before);
    return { file, kind, position, looksTorn };
  }
}

/** Where the last record of a log begins; beyond all offsets for other files. */
function lastRecordOffset(file: string, content: Buffer): number {
  let last = Number.POSITIVE_INFINITY;
  if (!file.endsWith('.ldb') && file !== 'CURRENT') readLog(content, (offset) => (last = offset));
  return last;
}

/** The names of the files that hold one of the secrets. Tables are searched unpacked as well, with their keys joined. */
export async function filesHolding(directory: string, secrets: readonly string[]): Promise<string[]> {
  // Reading LOCK would drop the open store's lock.
  const names = (await readdir(directory)).filter((name) => name !== 'LOCK');
  const holding: string[] = [];
  for (const name of names) {
    // A compaction may have deleted it by now.
    const content = await readFile(join(directory, name)).catch(() => Buffer.alloc(0));
    const blocks = name.endsWith('.ldb') ? (dataBlockHandles(content) ?? []) : [];
    const rows = blocks.flatMap((handle) => readBlock(content, handle));
    const all = Buffer.concat([content, ...rows.flatMap(({ key, value }) => [key, value])]);
    if (secrets.some((secret) => all.includes(secret))) holding.push(name);
  }
  return holding;
}

/** The keys that end one table and begin another of the same level. LevelDB 1.20 can lose their newer versions. */
export async function splitKeysOf(directory: string): Promise<string[]> {
  const tables = (await liveTablesOf(directory)).filter(({ level }) => level > 0);
  const continues = (table: LiveTable) => (other: LiveTable) =>
    other !== table && other.level === table.level && Buffer.compare(other.keys.last, table.keys.first) === 0;
  return tables
    .filter((table) => tables.some(continues(table)))
    .map(({ keys }) => Buffer.from(keys.first).toString('latin1'));
}
