import { RingfoldError } from '../../../core/errors.js';
import { type Backup, type BackupPart, ROW_FORMAT } from '../format/manifest.js';
import { readPart } from '../format/read-part.js';
import { valuesBackupAt } from '../merge/merged-histories.js';
import { CheckpointsRestore } from './restore-checkpoints.js';

/**
 * Refuses an `--until` that is later than the backup: the restore would silently lack the events in between.
 * @throws INVALID_ARGUMENT
 */
export function checkReaches(chain: readonly Backup[], untilMs: number): void {
  const reachMs = reachOf(chain);
  if (untilMs <= reachMs) return;
  throw refusal(
    chain,
    `--until ${timeText(untilMs)} is after the end of this backup, which reaches ${timeText(reachMs)}. Nothing was ` +
      'written. Name a newer backup, or leave out --until to restore all of this one',
  );
}

/**
 * Runs `checkReaches`, and also refuses an `--until` before the first event. Such a restore would store no events, and
 * the cluster would accept no second restore.
 * @throws INVALID_ARGUMENT
 */
export async function checkUntil(chain: readonly Backup[], untilMs: number): Promise<void> {
  checkReaches(chain, untilMs);
  let firstMs = Number.POSITIVE_INFINITY;
  for await (const recordedAtMs of earlyEventTimes(chain)) {
    if (recordedAtMs <= untilMs) return;
    firstMs = Math.min(firstMs, recordedAtMs);
  }
  if (firstMs === Number.POSITIVE_INFINITY) return;
  throw refusal(
    chain,
    `--until ${timeText(untilMs)} is before the first event of this backup, which reaches from ${timeText(firstMs)} ` +
      `to ${timeText(reachOf(chain))}. Nothing was written. Name a time between these two`,
  );
}

/**
 * Refuses to turn a backup's events back without its consumers. A transfer could keep its debit and lose its credit.
 * @throws INVALID_ARGUMENT
 */
export async function checkNoConsumerAhead(chain: readonly Backup[], untilMs: number): Promise<void> {
  if (chain.at(-1)!.manifest.format !== ROW_FORMAT) return;
  const { consumersAhead } = await CheckpointsRestore.prepare({ chain, untilMs });
  if (consumersAhead.length === 0) return;
  throw refusal(
    chain,
    `--until cannot turn back the consumers of this backup (${consumersAhead.join(', ')}). They get no event or timer a ` +
      'second time, so what they wrote after that time for an earlier event would be lost, such as the credit of a ' +
      'transfer. Nothing was written. Restore an earlier backup without --until, or add --accept-consumer-gaps',
  );
}

/** Returns notes on the data in this backup that `--until` cannot turn back exactly. Views have their own notes. */
export function untilNotes(chain: readonly Backup[], untilMs: number): string[] {
  const has = (count: (part: BackupPart) => number | undefined) =>
    chain.some(({ manifest }) => manifest.parts.some((part) => (count(part) ?? 0) > 0));
  const notes: string[] = [];
  if (has(({ values }) => values)) {
    const valuesMs = reachOf(chain.slice(0, valuesBackupAt(chain, untilMs) + 1));
    notes.push(
      `Values cannot be turned back. They are restored as they were in the backup of ${timeText(valuesMs)}, which is ` +
        `${valuesMs > untilMs ? 'after' : 'not after'} --until.`,
    );
  }
  if (has(({ digests }) => digests?.cut?.rows))
    notes.push(
      'A stream that retention has truncated ends where the backups have its events or a state, which can be before or ' +
        'after --until.',
    );
  if (has(({ removals }) => removals))
    notes.push(
      '--until does not undo removals: removed customers stay removed, even if you removed them after that time.',
    );
  return notes;
}

/** Returns the time up to which the chain has all events: that of the earliest part of its last backup. */
export function reachOf(chain: readonly Backup[]): number {
  return Math.min(...chain.at(-1)!.manifest.parts.map(({ takenAt }) => Date.parse(takenAt)));
}

/**
 * Yields event times whose minimum is the time of the chain's first event. A manifest of format 1 lacks that time, so
 * its parts are read.
 */
async function* earlyEventTimes(chain: readonly Backup[]): AsyncGenerator<number> {
  for (const backup of chain) {
    for (const part of backup.manifest.parts) {
      if (part.firstEventAt !== undefined) yield Date.parse(part.firstEventAt);
      if (backup.manifest.format === ROW_FORMAT) continue;
      for await (const histories of readPart(backup, part)) {
        let firstMs = Number.POSITIVE_INFINITY;
        for (const { events } of histories)
          for (const { recordedAtMs } of events) firstMs = Math.min(firstMs, recordedAtMs);
        yield firstMs;
      }
    }
  }
}

/** Formats a time with milliseconds, so that it can be pasted into `--until`. */
function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

function refusal(chain: readonly Backup[], message: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', message, { details: { backup: chain.at(-1)!.directory } });
}
