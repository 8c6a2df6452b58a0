/**
 * Verifies LevelDB's files without LevelDB. The modules in `verify/` parse its formats: MANIFEST, tables and
 * write-ahead files. They only read. An unknown field counts as damage, so a change of LevelDB's format is noticed.
 *
 * A write that a crash has torn was never acknowledged, and is not damage. Damage that looks exactly like such a write
 * goes unnoticed (`verify/torn-tail.ts`). Everything else that fails a checksum or is missing becomes a finding, with
 * the range of keys that it may affect. Missing write-ahead files at the end go unnoticed too.
 *
 * A node does not start with a finding, not even without the damaged partitions. LevelDB merges tables as soon as it
 * opens, and would either abort or copy the damage into new tables with valid checksums.
 */

import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { FormatError } from './verify/byte-reader.js';
import { dataFiles, manifestName } from './verify/file-names.js';
import { type Finding, findingOnAnyRow, isReadFailure } from './verify/finding.js';
import { type LiveFiles, ManifestReader } from './verify/manifest.js';
import { verifyLogs } from './verify/verify-logs.js';
import { verifyTables } from './verify/verify-tables.js';

export type { Finding, KeySpan } from './verify/finding.js';

/** Is called after each record or file that was checked. */
export type CheckProgress = (
  part: 'MANIFEST' | 'tables' | 'rows',
  checkedBytes: number,
  totalBytes: number,
) => void;

/**
 * Checks all of LevelDB's files in a directory that no store has open. LevelDB itself checks no block when it reads,
 * and silently drops damaged records of its write-ahead files. A checksum in each row detects a changed row, but not a
 * missing one.
 *
 * Returns no findings for an intact store, for a directory without a store, or for a last record that a crash has torn.
 * Rejects if the directory or CURRENT cannot be read. Other unreadable files are findings.
 */
export async function verifyFiles(directory: string, onProgress?: CheckProgress): Promise<Finding[]> {
  return await verifyLiveFiles(directory, await readLiveFiles(directory, onProgress), onProgress);
}

/** Does the rest of `verifyFiles` for a caller that has the result of `readLiveFiles`. */
export async function verifyLiveFiles(
  directory: string,
  live: LiveFiles | Finding | undefined,
  onProgress?: CheckProgress,
): Promise<Finding[]> {
  if (live === undefined) return [];
  if ('what' in live) return [live];
  const files = dataFiles(await readdir(directory));
  return [
    ...(await verifyLogs(directory, files.logs, live)),
    ...(await verifyTables(directory, files.tables, live, (done, all) => onProgress?.('tables', done, all))),
  ];
}

/** Returns the files that MANIFEST lists, a finding if CURRENT or MANIFEST is damaged, or undefined without a store. */
export async function readLiveFiles(
  directory: string,
  onProgress?: CheckProgress,
): Promise<LiveFiles | Finding | undefined> {
  const names = await namesIn(directory);
  if (!names.includes('CURRENT')) {
    const { tables, logs } = dataFiles(names);
    const orphan = [...tables.values(), ...logs.values()][0];
    return orphan === undefined
      ? undefined
      : findingOnAnyRow('CURRENT', `it is missing, but there are files such as ${orphan}`);
  }
  const manifest = manifestName(await readFile(join(directory, 'CURRENT'), 'latin1'));
  if (manifest === undefined) return findingOnAnyRow('CURRENT', 'it names no MANIFEST');
  if (!names.includes(manifest)) return findingOnAnyRow(manifest, 'CURRENT names it, but it is missing');
  try {
    const path = join(directory, manifest);
    const { size } = await stat(path);
    const reader: ManifestReader = new ManifestReader(path, () =>
      onProgress?.('MANIFEST', reader.readToBytes, size),
    );
    const end = await reader.readOn();
    if (end.kind === 'damaged') return findingOnAnyRow(manifest, end.problem.what, end.problem.offset);
    return reader.readToBytes === 0 ? findingOnAnyRow(manifest, 'it holds nothing') : reader.live;
  } catch (thrown) {
    if (thrown instanceof FormatError || isReadFailure(thrown))
      return findingOnAnyRow(manifest, thrown.message);
    throw thrown;
  }
}

/** Returns no names for a directory that does not exist. */
export async function namesIn(directory: string): Promise<string[]> {
  try {
    return await readdir(directory);
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw thrown;
  }
}
