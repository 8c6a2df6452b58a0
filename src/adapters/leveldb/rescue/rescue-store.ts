/**
 * The first step of `ringfold recover`: it copies the intact blocks and records of a damaged LevelDB into a new
 * directory. The damaged store is never changed. The copy can be opened, but may lack rows or have outdated ones.
 * `engines/raft/recovery/` then decides which of them can be served.
 *
 * LevelDB's own repair cannot do this step alone, because it takes damaged records for good ones.
 */

import { link, mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { PRIVATE_DIRECTORY_MODE, writeDurably } from '../../../lib/system/directories.js';
import { NativeLevel } from '../native-level.js';
import { isMarkedRepaired, markRepaired } from '../repair/repair-mark.js';
import { dataFiles } from '../verify/file-names.js';
import { type Finding, isReadFailure } from '../verify/finding.js';
import type { LiveTable } from '../verify/manifest.js';
import { liveLogNames } from '../verify/verify-logs.js';
import { readLiveFiles, verifyLiveFiles } from '../verify-files.js';
import { writeManifest } from '../write-manifest.js';
import { rescueLog } from './rescue-log.js';
import { rescueTable } from './rescue-table.js';

export interface RescuedStore {
  /** What is damaged in the store. */
  findings: readonly Finding[];
  /** LevelDB's repair listed the tables, so `compact` must run before any lookup by key. */
  isRelisted: boolean;
}

/**
 * Builds a store that LevelDB can open from the intact parts of another. The source is only read, since opening it
 * would change its files. Anything in `to` is lost. Intact tables are linked, not copied, because LevelDB never writes
 * into a table.
 *
 * An intact MANIFEST keeps its list of tables. Otherwise LevelDB's repair lists all tables that it finds, including
 * leftovers, so deleted rows may return.
 */
export async function rescueStore(from: string, to: string): Promise<RescuedStore> {
  const read = await readLiveFiles(from);
  const findings = await verifyLiveFiles(from, read);
  const damaged = new Set(findings.map(({ file }) => file));
  await rm(to, { recursive: true, force: true });
  await mkdir(to, PRIVATE_DIRECTORY_MODE);
  const files = dataFiles(await readdir(from));
  const live = read === undefined || 'what' in read ? undefined : read;
  for (const name of live === undefined ? files.logs.values() : liveLogNames(files.logs, live)) {
    const log = await readOrUndefined(join(from, name));
    if (log !== undefined) await writeDurably(join(to, name), rescueLog(log));
  }
  const tables = new Map<number, LiveTable>();
  for (const [number, name] of files.tables) {
    const known = live?.tables.get(number);
    if (live !== undefined && known === undefined) continue;
    if (known !== undefined && !damaged.has(name)) {
      await linkOrCopy(join(from, name), join(to, name));
      tables.set(number, known);
      continue;
    }
    const table = await readOrUndefined(join(from, name));
    const rescued = table && rescueTable(table);
    if (rescued !== undefined) await writeDurably(join(to, name), rescued);
    if (rescued !== undefined && known !== undefined)
      tables.set(number, { ...known, sizeBytes: rescued.length });
  }
  if (live === undefined && files.tables.size + files.logs.size > 0) {
    await NativeLevel.relistTables(to);
    // The repair puts unusable files here. The original store still has all of them.
    await rm(join(to, 'lost'), { recursive: true, force: true });
    return { findings, isRelisted: true };
  }
  if (live !== undefined) {
    await writeManifest(to, { ...live, tables });
    if (await isMarkedRepaired(from)) await markRepaired(to);
  }
  return { findings, isRelisted: false };
}

/** Returns undefined for an unreadable file, so that the rescue continues without it. */
async function readOrUndefined(path: string): Promise<Buffer | undefined> {
  try {
    return await readFile(path);
  } catch (thrown) {
    if (isReadFailure(thrown)) return undefined;
    throw thrown;
  }
}

/** Makes a hard link, or a copy if that fails, because some file systems have no links. */
async function linkOrCopy(from: string, to: string): Promise<void> {
  await link(from, to).catch(async () => writeDurably(to, await readFile(from)));
}
