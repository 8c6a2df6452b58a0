import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { batchesOf } from '../../lib/async/batches.js';
import { writeDurably } from '../../lib/system/directories.js';
import { logOf, varint } from './encodings.js';
import { isMarkedRepaired, markRepaired } from './repair/repair-mark.js';
import { fileNumberAfter } from './verify/file-names.js';
import { type LiveFiles, TAG } from './verify/manifest.js';
import { type CheckProgress, namesIn, readLiveFiles } from './verify-files.js';

/** LevelDB needs about four times this much memory to replay a MANIFEST of this size. */
const REPLAYED_SIZE_BYTES_MAX = 16 * 1024 * 1024;
const TABLES_PER_TURN = 250;

/**
 * Replaces a large MANIFEST with one that only lists the live files. No process may have the store open.
 *
 * When LevelDB opens, it keeps every table that MANIFEST has ever named in memory (`VersionSet::Builder`), and earlier
 * releases let that file grow to gigabytes. LevelDB deletes the old file. A damaged one is left for `verifyFiles`.
 */
export async function shrinkManifest(directory: string, onProgress?: CheckProgress): Promise<void> {
  const names = (await namesIn(directory)).filter((name) => name.startsWith('MANIFEST-'));
  const files = await Promise.all(names.map((name) => stat(join(directory, name))));
  if (files.every(({ size }) => size <= REPLAYED_SIZE_BYTES_MAX)) return;
  const live = await readLiveFiles(directory, onProgress);
  if (live === undefined || 'what' in live) return;
  const wasRepaired = await isMarkedRepaired(directory);
  await writeManifest(directory, live);
  if (wasRepaired) await markRepaired(directory);
}

/**
 * Writes a MANIFEST of one edit, and then makes it the current one. Its number is above that of every file in the
 * directory, and so are those of the files that LevelDB creates afterwards.
 */
export async function writeManifest(directory: string, live: LiveFiles): Promise<void> {
  const { logNumber, previousLogNumber, lastSequence, tables } = live;
  const number = Math.max(logNumber + 1, fileNumberAfter(await readdir(directory)));
  const withLength = (part: Uint8Array) => [varint(part.length), part];
  const numbers = { logNumber, previousLogNumber, nextFileNumber: number + 1, lastSequence };
  const edit = [
    varint(TAG.comparator),
    ...withLength(Buffer.from('leveldb.BytewiseComparator')),
    ...Object.entries(numbers).flatMap(([field, value]) => [
      varint(TAG[field as keyof typeof numbers]),
      varint(value),
    ]),
  ];
  for (const some of batchesOf([...tables.values()], TABLES_PER_TURN)) {
    const fields = some.flatMap((table) => [
      ...[TAG.newFile, table.level, table.number, table.sizeBytes].map(varint),
      ...withLength(table.internalKeys.first),
      ...withLength(table.internalKeys.last),
    ]);
    edit.push(Buffer.concat(fields));
    await nextTurn();
  }
  const name = `MANIFEST-${String(number).padStart(6, '0')}`;
  // LevelDB deletes a temporary file of this name if a crash leaves it. It would hold keys.
  const temporary = join(directory, `${number}.dbtmp`);
  await writeDurably(join(directory, name), logOf([Buffer.concat(edit)]), temporary);
  await writeDurably(join(directory, 'CURRENT'), `${name}\n`, temporary);
}
