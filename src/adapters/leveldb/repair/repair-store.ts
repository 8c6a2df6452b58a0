/**
 * Makes a store safe that an earlier release has written while it held snapshots (`native-level.ts`). The reasons are in
 * docs/internals/decisions/0097-no-snapshot-during-writes.md.
 *
 * LevelDB believes that a key has one table on each level, and that upper levels are newer. A row is endangered if an
 * older version lies in another table of the same level, and it is outdated already if one lies on a level above. Writing
 * the newest version again heals both: that write hides all others, and is merged with each of them on its way down.
 *
 * LevelDB moves tables and drops deletions as soon as it opens. So the repair works on the closed store. It only reads,
 * until it replaces one write-ahead file with a copy that has these rows at its end. An interrupted repair begins anew.
 */

import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { writeDurably } from '../../../lib/system/directories.js';
import { StoreError } from '../../../ports/key-value-store.js';
import { logOf, varint } from '../encodings.js';
import { ByteReader, FormatError } from '../verify/byte-reader.js';
import { dataFiles } from '../verify/file-names.js';
import { readLog } from '../verify/log-format.js';
import type { LiveFiles, LiveTable } from '../verify/manifest.js';
import { BATCH_HEADER_SIZE_BYTES, liveLogNames } from '../verify/verify-logs.js';
import { type CheckProgress, readLiveFiles } from '../verify-files.js';
import { isMarkedRepaired } from './repair-mark.js';
import { CHANGE_KIND, LevelCursor, type RowVersion, readVersions } from './row-versions.js';

export interface RepairListener {
  readonly onProgress: CheckProgress;
  /** Is called if lookups have returned an older version of some rows. */
  readonly onOutdatedRows: (rowCount: number) => void;
}

interface EndangeredRow {
  /** The newest value, or undefined for a deletion. */
  readonly value: Buffer | undefined;
  readonly isOutdated: boolean;
}

interface WriteAheadFile {
  readonly name: string;
  readonly batches: Buffer[];
}

/** Call it before LevelDB opens, on files that `verifyFiles` has passed. It leaves a damaged MANIFEST to LevelDB. */
export async function repairStore(directory: string, listener?: RepairListener): Promise<void> {
  if (await isMarkedRepaired(directory)) return;
  const live = await readLiveFiles(directory);
  if (live === undefined || 'what' in live) return;
  try {
    await repair(directory, live, listener);
  } catch (thrown) {
    throw thrown instanceof FormatError ? new StoreError('damaged', thrown.message, thrown) : thrown;
  }
}

async function repair(directory: string, live: LiveFiles, listener?: RepairListener): Promise<void> {
  const files = dataFiles(await readdir(directory));
  const tables = [...live.tables.values()];
  const totalBytes = tables.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  let readBytes = 0;
  const read = (table: LiveTable) => {
    const name = files.tables.get(table.number);
    if (name === undefined) throw new FormatError(`table ${table.number} is missing`);
    listener?.onProgress('rows', readBytes, totalBytes);
    readBytes += table.sizeBytes;
    return readVersions(join(directory, name), table);
  };
  const levels = Map.groupBy(tables, ({ level }) => level);
  const sorted = [...levels].filter(([level]) => level > 0);
  const rows = await findEndangeredRows(sorted.map(([, ofLevel]) => new LevelCursor(ofLevel, read)));
  if (rows.size === 0) return;

  // Level 0 and the write-ahead files are newer than all of that, so their rows have been written again already.
  for (const table of levels.get(0) ?? []) for (const { key } of await read(table)) rows.delete(key);
  const logs = await Promise.all(liveLogNames(files.logs, live).map((name) => readBatches(directory, name)));
  for (const batch of logs.flatMap(({ batches }) => batches))
    for (const key of keysOf(batch)) rows.delete(key);
  if (rows.size === 0) return;

  const outdatedCount = [...rows.values()].filter(({ isOutdated }) => isOutdated).length;
  if (outdatedCount > 0) listener?.onOutdatedRows(outdatedCount);
  await writeAgain(directory, live, logs, rows);
}

/** Merges the levels, and compares the versions of each key. */
async function findEndangeredRows(cursors: readonly LevelCursor[]): Promise<Map<string, EndangeredRow>> {
  const rows = new Map<string, EndangeredRow>();
  for (const cursor of cursors) await cursor.nextTable();
  for (let key = lowestKeyOf(cursors); key !== undefined; key = lowestKeyOf(cursors)) {
    const versions: RowVersion[] = [];
    for (const cursor of cursors) {
      while (cursor.version?.key === key) {
        versions.push(cursor.version);
        if (!cursor.next()) await cursor.nextTable();
      }
    }
    if (versions.length === 1) continue;
    const { table, value } = versions.reduce((one, other) => (other.sequence > one.sequence ? other : one));
    const rivals = versions.filter((older) => older.table !== table && older.table.level <= table.level);
    const isOutdated = rivals.some((older) => older.table.level < table.level);
    // Copy the value, because a view would keep its whole table in memory.
    if (rivals.length > 0) rows.set(key, { value: value && Buffer.from(value), isOutdated });
  }
  return rows;
}

function lowestKeyOf(cursors: readonly LevelCursor[]): string | undefined {
  let lowest: string | undefined;
  for (const { version } of cursors)
    if (version !== undefined && (lowest === undefined || version.key < lowest)) lowest = version.key;
  return lowest;
}

/** Leaves out a torn record at the end, which was never acknowledged. */
async function readBatches(directory: string, name: string): Promise<WriteAheadFile> {
  const batches: Buffer[] = [];
  const end = readLog(await readFile(join(directory, name)), (_, chunks) =>
    batches.push(Buffer.concat(chunks)),
  );
  if (end.kind === 'damaged') throw new FormatError(`${name}: ${end.problem.what}`);
  return { name, batches };
}

function* keysOf(batch: Buffer): Generator<string> {
  const reader = new ByteReader(batch.subarray(BATCH_HEADER_SIZE_BYTES));
  while (!reader.atEnd) {
    const kind = reader.varint();
    yield reader.lengthPrefixed().toString('latin1');
    if (kind === CHANGE_KIND.value) reader.lengthPrefixed();
  }
}

/** Adds a batch for each row after the store's last batch, and numbers them on from there. */
async function writeAgain(
  directory: string,
  live: LiveFiles,
  logs: readonly WriteAheadFile[],
  rows: ReadonlyMap<string, EndangeredRow>,
): Promise<void> {
  const { name, batches } = logs.findLast((log) => log.batches.length > 0) ?? {
    name: `${String(live.logNumber).padStart(6, '0')}.log`,
    batches: [],
  };
  const last = batches.at(-1);
  const sequence = last ? last.readUIntLE(0, 6) + last.readUInt32LE(8) : live.lastSequence + 1;
  const added = [...rows].map(([key, { value }], at) => batchOf(sequence + at, key, value));
  // LevelDB deletes a temporary file of this name if a crash leaves it.
  const temporary = join(directory, name.replace(/log$/, 'dbtmp'));
  try {
    await writeDurably(join(directory, name), logOf([...batches, ...added]), temporary);
  } finally {
    await rm(temporary, { force: true });
  }
}

/** Encodes one change as LevelDB's db/write_batch.cc does. */
function batchOf(sequence: number, key: string, value: Buffer | undefined): Buffer {
  const header = Buffer.alloc(BATCH_HEADER_SIZE_BYTES);
  header.writeUIntLE(sequence, 0, 6);
  header.writeUInt32LE(1, 8);
  const kind = Buffer.of(value === undefined ? CHANGE_KIND.deletion : CHANGE_KIND.value);
  const parts = [Buffer.from(key, 'latin1'), ...(value === undefined ? [] : [value])];
  return Buffer.concat([header, kind, ...parts.flatMap((part) => [varint(part.length), part])]);
}
