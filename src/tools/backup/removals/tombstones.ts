import { decodeTombstone } from '../../../codec/rows.js';
import type { CustomerHistory } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { removedValueVersion, UNKNOWN_TYPE } from '../../../core/stream/records.js';
import type { BackupRow } from '../../../partition/backup/backup-rows.js';
import { type Backup, type BackupPart, HISTORY_FORMAT } from '../format/manifest.js';
import { readPart, readRows } from '../format/read-part.js';
import { digestOfRow } from '../merge/customer-heads.js';
import { optOutsOfRow } from './opt-outs.js';
import {
  compareCustomers,
  type RemovedCustomer,
  type RemovedCustomers,
  redactedEventOf,
  removedCustomersOf,
  union,
  withRemovals,
} from './removal.js';
import type { Kept, SpillStore } from './spill-store.js';
import { addSuppressions, suppressionOfRow } from './suppressions.js';

/** The removals, suppressions and opt-outs that a backup's own files have. @throws STORAGE_DAMAGED, INVALID_ARGUMENT */
export async function* removalsIn(backup: Backup, signal: AbortSignal): AsyncGenerator<RemovedCustomer> {
  for (const part of backup.manifest.parts) {
    const seenAtMs = Date.parse(part.takenAt);
    if (backup.manifest.format === HISTORY_FORMAT) {
      yield* removedCustomersOf(historiesIn(backup, part, signal), seenAtMs);
      continue;
    }
    yield* removalsInRows(unlessStopped(readRows(backup, part), signal), part);
  }
}

async function* removalsInRows(
  pages: AsyncIterable<readonly BackupRow[]>,
  part: BackupPart,
): AsyncGenerator<RemovedCustomer> {
  const ofHash: RemovedCustomer[] = [];
  for await (const rows of pages) {
    for (const row of rows) {
      if (ofHash.length > 0 && ofHash[0]!.hash !== row.hash) yield* ofHash.splice(0).sort(compareCustomers);
      if (row.kind === 'tombstone') ofHash.push(...removalsOfRow(row, part));
      const [suppression, optOuts] = [suppressionOfRow(row), optOutsOfRow(row)];
      if (suppression === undefined && optOuts === undefined) continue;
      const digest = digestOfRow(row);
      addSuppressions(ofHash, { hash: row.hash, digest, streams: [], values: [], suppression, optOuts });
    }
  }
  yield* ofHash.sort(compareCustomers);
}

/** The removals that the backups of a chain have. */
export async function removalsInChain(
  chain: readonly Backup[],
  spill: SpillStore,
  signal: AbortSignal,
): Promise<RemovedCustomers> {
  let all: Kept<RemovedCustomer> = await spill.keep([]);
  for (const backup of chain) {
    const before = all;
    all = await spill.keep(union(before, removalsIn(backup, signal)));
    before.drop();
  }
  return all;
}

/** Returns nothing for the tombstone of a stream that was only truncated. */
export function removalsOfRow(row: BackupRow, part: BackupPart): RemovedCustomer[] {
  const tombstone = decodeTombstone(row.value);
  const seenAtMs = Date.parse(part.takenAt);
  const named = tombstone.streams.filter(({ aggregateType }) => aggregateType !== UNKNOWN_TYPE);
  const streams = named.map(({ aggregateType, lastRevision, lastRecordedAtMs, audit }) => ({
    aggregate: aggregateType,
    lastRevision,
    lastRecordedAtMs,
    ...(audit && { audit }),
    removedAtMs: audit?.atMs ?? seenAtMs,
    seenAtMs,
  }));
  const lastVersion = removedValueVersion(tombstone);
  const isInherited = tombstone.customerRemovedIndex === part.restoredAtIndex;
  const values =
    lastVersion === 0
      ? []
      : [{ lastVersion, ...(isInherited && { isInherited }), removedAtMs: seenAtMs, seenAtMs }];
  const redactions = tombstone.redactions?.map((one) => redactedEventOf(one, seenAtMs));
  return withRemovals({ hash: row.hash, digest: digestOfRow(row) }, { streams, values, redactions });
}

export async function* historiesIn(
  backup: Backup,
  part: BackupPart,
  signal: AbortSignal,
): AsyncGenerator<CustomerHistory> {
  for await (const histories of unlessStopped(readPart(backup, part), signal)) yield* histories;
}

export async function* unlessStopped<Page>(
  pages: AsyncIterable<Page>,
  signal: AbortSignal,
): AsyncGenerator<Page> {
  for await (const page of pages) {
    checkNotStopped(signal);
    yield page;
  }
}

export function checkNotStopped(signal: AbortSignal): void {
  if (signal.aborted) throw new RingfoldError('CANCELLED', 'stopped while reading a backup');
}
