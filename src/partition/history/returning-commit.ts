import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import { hasSharedTotals } from '../../core/stream/checkpoints-chunk.js';
import { type CountedEvents, countedEventsOf, isWithin } from '../../core/stream/counted-revisions.js';
import type { RestoredCommit } from '../../core/stream/log-entry.js';
import type { Tombstone } from '../../core/stream/records.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { CustomerAddress } from '../rows/keys.js';

export interface EarlierCounts {
  readonly countedBy: CountedEvents[];
  /** The names of the projections that may count the commit twice, because its removal has recorded nothing. */
  readonly doubtfulProjections: string[];
}

/** Finds out which projections had counted a commit before it was removed here. */
export function earlierCountsOf(
  { aggregateType, commit, earlierAppendIds = [] }: RestoredCommit,
  address: CustomerAddress,
  rows: CustomerRows,
  tombstone: Tombstone | undefined,
  checkpoints: readonly CheckpointRecord[],
): EarlierCounts {
  const firstRevisions = earlierAppendIds.flatMap((appendId) => {
    const record = rows.latestAppend(rows.appendKey(address, appendId));
    // Index 0 marks an append whose events this cluster never had.
    return record === undefined || record.index === 0 ? [] : record.firstRevision;
  });
  const stream = tombstone?.counted?.find((one) => one.aggregateType === aggregateType);
  const projections = checkpoints.filter(
    (one) => hasSharedTotals(one) && one.aggregateType === aggregateType,
  );
  const eventCount = commit.events.length;
  const countedBy = countedEventsOf(stream, projections, firstRevisions, eventCount);
  const isKnown = firstRevisions.every((revision) => isWithin(stream, revision));
  const doubtful = projections.filter(
    ({ id }) => !isKnown && !countedBy.some((one) => one.id === id && one.eventCount === eventCount),
  );
  return { countedBy, doubtfulProjections: doubtful.map(({ id }) => id.split('/')[1]!) };
}
