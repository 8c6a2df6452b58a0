import { decodeCommit, encodeCommit } from '../../codec/rows.js';
import { type Redaction, redactedEvent } from '../../core/redaction.js';

/** Applies redactions to the value of a commit row. Returns the same bytes if no redaction concerns its events. */
export function redactedCommit(
  row: Uint8Array,
  { aggregateType, firstRevision }: { aggregateType: string; firstRevision: number },
  redactions: readonly Redaction[],
): Uint8Array {
  const commit = decodeCommit(row);
  const { appendId } = commit;
  const events = commit.events.map((event, at) =>
    redactedEvent(event, { aggregateType, revision: firstRevision + at, appendId }, redactions),
  );
  return events.every((event, at) => event === commit.events[at]) ? row : encodeCommit({ ...commit, events });
}
