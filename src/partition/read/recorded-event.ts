import { isActor } from '../../core/access/actor.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { RESTORED_BUILD } from '../../core/stream/counted-revisions.js';
import type { Commit, CommitOrigin } from '../../core/stream/records.js';

/** A commit with the stream and revision that its key gives. */
export interface PlacedCommit {
  customerId: string;
  aggregateType: string;
  firstRevision: number;
  commit: Commit;
}

/** One event of a commit, complete with its stream, revision and times. */
export function recordedEvent(placed: PlacedCommit, at: number): RecordedEvent {
  const { customerId, aggregateType, firstRevision, commit } = placed;
  const { recordedAtMs, appendId } = commit;
  // Fields are copied one by one, because spreads are a main cost of reading many events.
  const { type, version, data, metadata, occurredAtMs, isTimeGiven } = commit.events[at]!;
  const revision = firstRevision + at;
  const event: RecordedEvent = {
    customerId,
    aggregateType,
    revision,
    type,
    version,
    data,
    metadata,
    occurredAtMs,
    recordedAtMs,
    appendId,
    isTimeGiven,
  };
  if (isActor(commit.actor)) event.actor = commit.actor;
  if (commit.isImported) event.isImported = true;
  if (commit.origin !== undefined)
    event.origin = originAt(commit.origin, at, commit.originIndex !== undefined);
  return event;
}

/** @param isOfBackup the restore of a whole backup has written the commit, so its numbers of checkpoints are void */
function originAt({ appendId, firstRevision, countedBy }: CommitOrigin, at: number, isOfBackup: boolean) {
  return {
    appendId,
    revision: firstRevision + at,
    countedBy: countedBy
      .filter(({ eventCount }) => at < eventCount)
      .map(({ id, number }) => ({ id, number: isOfBackup ? RESTORED_BUILD : number })),
  };
}
