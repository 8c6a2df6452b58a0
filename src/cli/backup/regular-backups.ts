import { readdir, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AdminClient } from '../../client/admin-types.js';
import { RingfoldError } from '../../core/errors.js';
import { momentText } from '../../lib/moment.js';
import { printable } from '../../lib/printable.js';
import { EXIT, type ExitCode } from '../exit-codes.js';
import type { Session } from '../session.js';
import { backUpOnce } from './back-up-once.js';
import type { ByteRate } from './byte-rate.js';
import { type Backup, MANIFEST_FILE } from './manifest.js';
import { readRepository } from './repository.js';

export interface RegularBackupOptions {
  session: Session;
  admin: AdminClient;
  /** Each backup is a directory in it, named by its time. */
  directory: string;
  everyMs: number;
  /** Undefined: all are kept. */
  keepMs: number | undefined;
  rate: ByteRate;
}

/** @limit command Backups that `backup --every` makes until it starts again with a full one. */
const CHAIN_LENGTH_MAX = 24;

/** A part of a running backup takes less. */
const UNFINISHED_MS_MIN = 24 * 60 * 60 * 1000;

/** Makes a backup in each interval until the command is stopped. One that fails is made again in the next interval. */
export async function backUpRegularly(options: RegularBackupOptions): Promise<ExitCode> {
  const { session, directory, everyMs, keepMs } = options;
  const { stopped, notes } = session;
  for (;;) {
    const backups = await regularBackupsIn(directory);
    const newest = backups.at(-1);
    const dueAtMs = newest === undefined ? 0 : Date.parse(newest.manifest.startedAt) + everyMs;
    await pause(Math.min(everyMs, dueAtMs - Date.now()), stopped);
    const startedAtMs = Date.now();
    try {
      await backUpNext(options, backups, startedAtMs);
      await deleteUnfinished(directory);
      if (keepMs !== undefined) await deleteOld(await regularBackupsIn(directory), Date.now() - keepMs);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      if (error.code === 'CANCELLED') throw error;
      await notes.line(`${momentText(startedAtMs)} no backup: ${printable(error.message)} (${error.code})`);
      await pause(startedAtMs + everyMs - Date.now(), stopped);
    }
    if (stopped.aborted) return EXIT.interrupted;
  }
}

/** Continues the newest one, unless it is time for a full one or the data has another history since. */
async function backUpNext(
  { session, admin, directory, rate }: RegularBackupOptions,
  backups: readonly Backup[],
  nowMs: number,
): Promise<void> {
  const into = join(directory, momentText(nowMs).replace(/:/g, '-'));
  const newest = backups.at(-1);
  const base =
    newest !== undefined && chainOf(newest, backups).length < CHAIN_LENGTH_MAX ? newest : undefined;
  try {
    await backUpOnce({ session, admin, directory: into, base, rate });
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (base === undefined || error.details.cannotContinue === undefined) throw error;
    await session.notes.line(printable(error.message));
    await backUpOnce({ session, admin, directory: into, base: undefined, rate });
  }
}

/** Other backups there are none of this command's business. */
async function regularBackupsIn(directory: string): Promise<Backup[]> {
  return (await readRepository(directory)).backups.filter((backup) => isTime(basename(backup.directory)));
}

function isTime(name: string): boolean {
  return /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}Z$/.test(name);
}

/** A backup and all that it needs. */
function chainOf(backup: Backup, backups: readonly Backup[]): Backup[] {
  const { since } = backup.manifest;
  const before = since && backups.find(({ manifest }) => manifest.id === since.id);
  return before === undefined ? [backup] : [backup, ...chainOf(before, backups)];
}

/** Deletes those from before a time that no later one needs, and never the newest. */
export async function deleteOld(backups: readonly Backup[], beforeMs: number): Promise<void> {
  const kept = backups.filter(
    ({ manifest }, at) => at === backups.length - 1 || Date.parse(manifest.startedAt) >= beforeMs,
  );
  const needed = new Set(kept.flatMap((backup) => chainOf(backup, backups)));
  for (const backup of backups) {
    if (needed.has(backup)) continue;
    // What is left if this breaks off is no backup any more.
    await rm(join(backup.directory, MANIFEST_FILE));
    await rm(backup.directory, { recursive: true });
  }
}

/** Of a process that was killed. Another one may be writing to what has just changed. */
async function deleteUnfinished(directory: string): Promise<void> {
  for (const name of (await readdir(directory)).filter(isTime)) {
    const path = join(directory, name);
    const { mtimeMs } = await stat(path);
    if (Date.now() - mtimeMs < UNFINISHED_MS_MIN || (await readdir(path)).includes(MANIFEST_FILE)) continue;
    await rm(path, { recursive: true });
  }
}

async function pause(durationMs: number, signal: AbortSignal): Promise<void> {
  if (durationMs <= 0) return;
  await sleep(durationMs, undefined, { signal }).catch((cause: unknown) => {
    throw new RingfoldError('CANCELLED', 'stopped while waiting for the next backup', { cause });
  });
}
