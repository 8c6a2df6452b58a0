/**
 * Merges a chain of backups into the rows that a restore stores. `merged-histories.ts` does the same for format 1.
 *
 * All inputs are in the order of customer hashes, so the merge streams them in one pass. A customer's newest row and
 * tombstone decide which earlier rows still count. Later removals and redactions are applied on the way, and the append
 * ids of removed events stay.
 */

import { decodeAppendRecord, encodeAppendRecord } from '../../../codec/rows.js';
import type { CustomerHistory } from '../../../core/customer-store.js';
import { hexText, latin1Text } from '../../../lib/binary/bytes.js';
import { type BackupRow, backupRow } from '../../../partition/backup/backup-rows.js';
import type { Backup } from '../format/manifest.js';
import { type HashWindow, readRows } from '../format/read-part.js';
import { headsWithout } from './apply-removals.js';
import {
  type CustomerHeads,
  decodeHeads,
  digestKey,
  encodeHeads,
  type HashHeads,
  NO_HEADS,
} from './customer-heads.js';
import { HashRowCursor, takeAppendIds } from './hash-row-cursor.js';
import { LeftOutCounts, type RestoredProjections } from './left-out-counts.js';
import {
  HashCursor,
  isWithin,
  type MergeOptions,
  partOf,
  valuesBackupAt,
  within,
} from './merged-histories.js';
import { type Generation, PointInTimeRows } from './point-in-time-rows.js';
import { redacting } from './redacted-rows.js';
import { TurnedBackCounts } from './turned-back-counts.js';

/** A page ends at about this many rows, or this size. */
const PAGE_ROWS = 1024;
const PAGE_BYTES = 256 * 1024;

export interface RowMergeOptions extends MergeOptions {
  /** Replaces the reading of a backup's files. It must return all rows of a hash, or none. */
  rowsOf?: (backup: Backup, window: HashWindow | undefined) => AsyncIterable<readonly BackupRow[]>;
  /** For a restore: tombstones then record what these projections have counted of the streams that are left out. */
  projections?: RestoredProjections;
}

/**
 * The rows that a chain of backups stands for, in the order of their hashes. Within a hash, the commits of a stream are in
 * their order. They follow the customer's row, unless there is an `untilMs`, or `projections` and a removal.
 */
export async function* mergedRows(options: RowMergeOptions): AsyncGenerator<readonly BackupRow[]> {
  const { chain, removals, window, untilMs, rowsOf = rowsInFiles } = options;
  if (chain.length === 1 && removals === undefined && untilMs === undefined)
    return yield* rowsOf(chain[0]!, window);
  const cursors = chain.map((backup) => new HashRowCursor(rowsOf(backup, window)));
  const later = removals && new HashCursor(within(window, removals));
  try {
    for (const cursor of cursors) await cursor.load();
    let [page, sizeBytes]: [BackupRow[], number] = [[], 0];
    for (;;) {
      const removedHash = (await later?.hash()) ?? Number.POSITIVE_INFINITY;
      const hash = Math.min(removedHash, ...cursors.map((cursor) => cursor.hash));
      if (hash === Number.POSITIVE_INFINITY) break;
      const removed: CustomerHistory[] = [];
      if (hash === removedHash) for await (const history of later!.restOf(hash)) removed.push(history);
      for await (const rows of rowsOfHash(hash, cursors, removed, options)) {
        for (const row of rows) {
          page.push(row);
          sizeBytes += row.value.length;
        }
        if (page.length < PAGE_ROWS && sizeBytes < PAGE_BYTES) continue;
        yield page;
        [page, sizeBytes] = [[], 0];
      }
    }
    if (page.length > 0) yield page;
  } finally {
    await Promise.all([...cursors.map((cursor) => cursor.close()), later?.close()]);
  }
}

async function* rowsInFiles(
  backup: Backup,
  window: HashWindow | undefined,
): AsyncGenerator<readonly BackupRow[]> {
  for (const part of backup.manifest.parts) {
    if (window !== undefined && (part.end <= window.first || part.start > window.last)) continue;
    for await (const rows of readRows(backup, part, window))
      yield window === undefined ? rows : rows.filter(({ hash }) => isWithin(window, hash));
  }
}

async function* rowsOfHash(
  hash: number,
  cursors: readonly HashRowCursor[],
  removed: readonly CustomerHistory[],
  { chain, untilMs, projections }: RowMergeOptions,
): AsyncGenerator<readonly BackupRow[]> {
  const holders = cursors.filter((cursor) => cursor.hash === hash);
  const headRows: BackupRow[][] = [];
  for (const cursor of cursors) headRows.push(cursor.hash === hash ? await cursor.takeHeads(hash) : []);

  const isUntouched = holders.length === 1 && removed.length === 0 && untilMs === undefined;
  // If only one backup has this hash, its rows need no merging. Values are the exception: a later backup without the
  // customer means that they are gone.
  if (isUntouched && !headRows.flat().some(({ kind }) => kind === 'value')) {
    yield headRows.flat();
    while (holders[0]!.hash === hash) yield await holders[0]!.takePage(hash);
    return;
  }

  const generations: Generation[] = [];
  for (const [at, rows] of headRows.entries()) {
    const heads = continued(generations.at(-1)?.heads ?? new Map(), decodeHeads(rows));
    generations.push({ heads, index: partOf(chain[at]!, hash).index });
  }
  const { heads: last, index } = generations.at(-1)!;
  const heads = headsWithout(last, removed, index);
  const until =
    untilMs === undefined
      ? undefined
      : new PointInTimeRows(heads, generations, valuesBackupAt(chain, untilMs), untilMs);
  const { rows, live } = encodeHeads(hash, heads);
  const leftOut = projections && new LeftOutCounts(hash, last, heads, projections);
  const counts = leftOut?.isEmpty ? undefined : leftOut;
  // Only a customer with a tombstone can have returned.
  const turnedBack =
    untilMs !== undefined &&
    projections !== undefined &&
    [...last.values()].some(({ tombstone }) => tombstone)
      ? new TurnedBackCounts(hash, generations[valuesBackupAt(chain, untilMs)]!, projections)
      : undefined;
  const areHeadsLast = until !== undefined || counts !== undefined;
  if (!areHeadsLast) yield rows;

  const isKept = (row: BackupRow) => until?.keeps(row) ?? live.isLive(row);
  const redacted = redacting(heads);
  const isCommit = (row: BackupRow | undefined) => row?.kind === 'commit';
  for (const cursor of holders)
    while (cursor.hash === hash && isCommit(cursor.next)) {
      const commits = await cursor.takePage(hash, isCommit);
      if (counts !== undefined) for (const row of commits) counts.read(row);
      yield redacted((turnedBack ? commits.map((row) => turnedBack.mend(row)) : commits).filter(isKept));
    }

  const removedAppends = removedAppendRows(hash, removed);
  // Take append ids with log index 0 only from the newest backup, because every backup repeats them.
  const isCurrent = (row: BackupRow, cursor: HashRowCursor) =>
    cursor === cursors.at(-1) || decodeAppendRecord(row.value).index > 0;
  while (holders.some((cursor) => cursor.hash === hash)) {
    const kept = (await takeAppendIds(holders, hash, isCurrent)).filter(isKept);
    if (removedAppends.size > 0) for (const { key } of kept) removedAppends.delete(latin1Text(key));
    yield redacted(kept);
  }
  const kept = until?.heads ?? heads;
  if (areHeadsLast) yield encodeHeads(hash, counts?.addTo(kept) ?? kept).rows;
  yield [...removedAppends.values()];
}

/**
 * Applies the customer rows and tombstones of an incremental backup to those of the backups before it. An incremental
 * part has a customer's row if anything of the customer has changed, or if it has values. So a customer that is missing
 * has no values any more, and a tombstone without the row means that nothing is left.
 */
function continued(before: HashHeads, changes: HashHeads): HashHeads {
  const heads = new Map<string, CustomerHeads>();
  for (const [digest, customer] of before) {
    const { record } = customer;
    heads.set(digest, { ...customer, record: record && { ...record, values: [] } });
  }
  for (const [digest, change] of changes) {
    const { key, tombstone, cuts, values } = before.get(digest) ?? NO_HEADS;
    heads.set(digest, {
      key: change.key ?? key,
      record: change.record,
      // A changed customer row always comes with its tombstone. So ignore an earlier tombstone: it is from a scrub that
      // missed this backup.
      tombstone: change.record === undefined ? (change.tombstone ?? tombstone) : change.tombstone,
      cuts: new Map([...cuts, ...change.cuts]),
      values: new Map([...values, ...change.values]),
    });
  }
  return heads;
}

/** The append ids that outlive later removals, by their keys. A late retry must not bring a removed customer back. */
function removedAppendRows(hash: number, removed: readonly CustomerHistory[]): Map<string, BackupRow> {
  const rows = new Map<string, BackupRow>();
  for (const { customerDigest, removedAppends } of removed) {
    for (const { appendId, firstRevision, lastRevision, requestDigest } of removedAppends) {
      const key = Buffer.concat([digestKey(hash, hexText(customerDigest)), appendId]);
      const value = encodeAppendRecord({ firstRevision, lastRevision, requestDigest, index: 0 });
      rows.set(latin1Text(key), backupRow('appendId', key, value));
    }
  }
  return rows;
}
