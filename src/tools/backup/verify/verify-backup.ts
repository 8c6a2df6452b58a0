/**
 * Verifies a backup without changing it, at three depths. Checksums show that its files are intact. The digests in the
 * manifest show that its chain adds up to the rows that the cluster had. `verify-restore.ts` shows that a node can
 * store those rows.
 */

import { decodeCheckpointsChunk } from '../../../codec/checkpoints-chunk.js';
import { outlineOfCommit } from '../../../codec/commit-outline.js';
import { decodeCustomerRecord, decodeTombstone } from '../../../codec/rows.js';
import { RingfoldError } from '../../../core/errors.js';
import { type BackupRow, compareRows } from '../../../partition/backup/backup-rows.js';
import { type Digests, differingKinds, RowDigest, sumDigests } from '../../../partition/backup/row-digest.js';
import { isNewSince } from '../../../partition/backup/select-backup-rows.js';
import { join } from '../files/files.js';
import { type Backup, type BackupPart, isScrubbed, ROW_FORMAT } from '../format/manifest.js';
import { readCheckpoints, readPart, readRows } from '../format/read-part.js';
import { damaged } from '../format/records.js';
import type { MergeOptions } from '../merge/merged-histories.js';
import { mergedRows } from '../merge/merged-rows.js';
import { unlessStopped } from '../removals/tombstones.js';

const COUNTED = ['events', 'values', 'removals'] as const;

const MISSED_SCRUB_ADVICE =
  '. If a scrub of its base has missed it, move it beside that base and restore it from there';

type Counts = Record<(typeof COUNTED)[number], number>;

export interface BackupContents extends Counts {
  sizeBytes: number;
}

/** Sums the counts in the manifest. */
export function contentsOf({ manifest }: Backup): BackupContents {
  const sum = (count: (part: BackupPart) => number) =>
    manifest.parts.reduce((total, part) => total + count(part), 0);
  return {
    events: sum(({ events }) => events),
    values: sum(({ values }) => values),
    removals: sum(({ removals }) => removals),
    sizeBytes: sum(({ sizeBytes }) => sizeBytes),
  };
}

/**
 * Reads a backup as a restore would, and counts what is in it.
 * @param onPart is called after each part
 * @throws STORAGE_DAMAGED, or INVALID_ARGUMENT when a file is missing
 */
export async function verifyBackup(
  backup: Backup,
  onPart: (done: number, count: number) => void,
): Promise<void> {
  const { format, parts } = backup.manifest;
  for (const [at, part] of parts.entries()) {
    const found = await (format === ROW_FORMAT ? countRows : countHistories)(backup, part);
    const wrong = COUNTED.find((name) => found[name] !== part[name]);
    if (wrong !== undefined)
      throw damaged(
        fileOf(backup, part),
        `has ${found[wrong]} ${wrong}, and the manifest says ${part[wrong]}`,
      );
    onPart(at + 1, parts.length);
  }
}

/** Checks that a chain of format 2 adds up to the rows that the cluster had at its last backup. @throws STORAGE_DAMAGED */
export async function verifyChainDigests(chain: readonly Backup[], signal: AbortSignal): Promise<void> {
  checkDigests(chain.at(-1)!, await digestsOf(chain, signal));
}

/** As `verifyChainDigests`, but returns false instead of throwing if the digests differ. */
export async function addsUp(chain: readonly Backup[], signal: AbortSignal): Promise<boolean> {
  return wrongKinds(chain.at(-1)!, await digestsOf(chain, signal)).length === 0;
}

/**
 * As `verifyChainDigests`, before a restore. If a scrub rewrote a base but missed this backup, its digests include rows
 * that are gone. It is still accepted if the customers that remain after the removals have all their events and values.
 * @returns a warning in that case
 */
export async function verifyRemainingRows(
  { chain, removals }: Pick<MergeOptions, 'chain' | 'removals'>,
  signal: AbortSignal,
): Promise<string[]> {
  const [last, found] = [chain.at(-1)!, await digestsOf(chain, signal)];
  const mayHaveMissedScrub = chain.slice(0, -1).some(isScrubbed) && wrongKinds(last, found).length > 0;
  if (mayHaveMissedScrub && (await isWhole(unlessStopped(mergedRows({ chain, removals }), signal))))
    return [
      `Warning: ${last.directory} had data that a scrub has erased from the backups that it continues. That data is ` +
        'restored as removed, even if the scrub was for another cluster.',
    ];
  checkDigests(last, found, mayHaveMissedScrub ? MISSED_SCRUB_ADVICE : '');
  return [];
}

async function digestsOf(chain: readonly Backup[], signal: AbortSignal): Promise<Digests> {
  const digest = new RowDigest();
  for await (const rows of unlessStopped(mergedRows({ chain }), signal))
    for (const row of rows) digest.add(row);
  return digest.value;
}

/** Whether there are as many events and values as the customers' rows name. */
async function isWhole(pages: AsyncIterable<readonly BackupRow[]>): Promise<boolean> {
  let missing = 0;
  for await (const rows of pages) {
    for (const { kind, value } of rows) {
      if (kind === 'commit') missing -= outlineOfCommit(value).eventCount;
      if (kind === 'value') missing--;
      if (kind !== 'customer') continue;
      const { streams, values } = decodeCustomerRecord(value);
      missing += streams.reduce(
        (sum, head) => sum + head.lastRevision - head.firstRevision + 1,
        values.length,
      );
    }
  }
  return missing === 0;
}

function wrongKinds({ manifest }: Backup, found: Digests): string[] {
  return differingKinds(sumDigests(manifest.parts.map(({ digests = {} }) => digests)), found);
}

/** Compares rows with the digests that the nodes took at the time of the backup. @throws STORAGE_DAMAGED */
export function checkDigests(backup: Backup, found: Digests, consequence = ''): void {
  const kinds = wrongKinds(backup, found);
  if (kinds.length > 0)
    throw damaged(
      backup.directory,
      `does not add up to what its manifest describes (rows of kind ${kinds.join(', ')})${consequence}`,
    );
}

async function countHistories(backup: Backup, part: BackupPart): Promise<Counts> {
  const found = { events: 0, values: 0, removals: 0 };
  for await (const histories of readPart(backup, part)) {
    for (const { events, values = [], removals } of histories) {
      found.events += events.length;
      found.values += values.length;
      found.removals += removals.length;
    }
  }
  return found;
}

/**
 * Counts a part's events, values and removals. Also checks the order and the range of the rows, and reads the views and
 * consumers.
 */
async function countRows(backup: Backup, part: BackupPart): Promise<Counts> {
  const found = { events: 0, values: 0, removals: 0 };
  const file = fileOf(backup, part);
  let last: BackupRow | undefined;
  try {
    for await (const rows of readRows(backup, part)) {
      for (const row of rows) {
        if (
          row.hash < part.start ||
          row.hash >= part.end ||
          (last !== undefined && compareRows(last, row) >= 0)
        )
          throw damaged(file, 'has a row in the wrong place');
        countRow(found, row, part.sinceIndex);
        last = row;
      }
    }
    for await (const record of readCheckpoints(backup, part)) decodeCheckpointsChunk(record);
  } catch (thrown) {
    throw thrown instanceof RingfoldError ? thrown : damaged(file, 'has a row that cannot be decoded');
  }
  return found;
}

/** Adds a row of a part to the numbers that the manifest has for the part. */
export function countRow(counts: Counts, { kind, value }: BackupRow, sinceIndex = -1): void {
  if (kind === 'commit') counts.events += outlineOfCommit(value).eventCount;
  // Count values from the customer's row, because an incremental part has no row for an unchanged value.
  if (kind === 'customer') counts.values += decodeCustomerRecord(value).values.length;
  if (kind !== 'tombstone') return;
  const tombstone = decodeTombstone(value);
  if (isNewSince(tombstone, sinceIndex)) counts.removals += tombstone.streams.length;
}

function fileOf({ directory }: Backup, { file }: BackupPart): string {
  return join(directory, file);
}
