/** How a follower handles the messages of its leader. */

import type { Entry, Message, Position, ReplicaId } from '../../../core/raft/types.js';
import { assert } from '../../../lib/assert.js';
import type { ReplicaState } from './replica-state.js';

type MessageOf<Payload, Kind> = Extract<Message<Payload>, { kind: Kind }>;

/** Handles AppendEntries (§3.5, figure 2). */
export function takeAppend<Payload>(
  state: ReplicaState<Payload>,
  { from, previous, entries, commit, replicated }: MessageOf<Payload, 'append_request'>,
): void {
  // Committed entries match in both logs, even if this log has compacted them.
  const isCommitted = previous.index < state.commit;
  if (!isCommitted && !state.log.has(previous)) {
    reject(state, from, previous);
    return;
  }
  for (const entry of entries) takeEntry(state, entry);
  const lastIndex = Math.max(previous.index + entries.length, state.commit);
  state.commitTo(Math.min(commit, lastIndex));
  state.replicated = replicated ?? 0;
  state.outbox.acknowledge(from, lastIndex, state.log.durableIndex);
}

/** Appends a missing entry, after truncating any entries that conflict with it. */
function takeEntry<Payload>(state: ReplicaState<Payload>, entry: Entry<Payload>): void {
  if (entry.index <= state.commit || state.log.has(entry)) return;
  if (entry.index <= state.log.lastIndex) state.truncate(entry.index);
  state.append(entry);
}

function reject<Payload>(state: ReplicaState<Payload>, to: ReplicaId, previous: Position): void {
  const { id, term, outbox } = state;
  const hint = agreementHint(state, previous);
  const rejectedIndex = previous.index;
  outbox.send({ kind: 'append_response', from: id, to, term, isRejected: true, rejectedIndex, hint });
}

/**
 * Returns the last position of this log that can match the leader's. It skips entries newer than the term of
 * `previous`, so one response skips a whole term. Committed entries always match.
 */
function agreementHint<Payload>({ log, commit }: ReplicaState<Payload>, previous: Position): Position {
  const upToIndex = Math.min(previous.index, log.lastIndex);
  const index = Math.max(log.lastIndexUpTo(upToIndex, previous.term), commit);
  return { index, term: log.termAt(index)! };
}

export function takeHeartbeat<Payload>(
  state: ReplicaState<Payload>,
  { from, commit }: MessageOf<Payload, 'heartbeat'>,
): void {
  state.commitTo(commit);
  const { id, term, outbox } = state;
  outbox.send({ kind: 'heartbeat_response', from: id, to: from, term });
}

/** Returns true if the replica needs the snapshot. Otherwise it acknowledges the entries that it already has. */
export function takeOffer<Payload>(
  state: ReplicaState<Payload>,
  { from, position }: MessageOf<Payload, 'snapshot_offer'>,
): boolean {
  if (wantsSnapshot(state, position)) return true;
  if (state.log.has(position)) state.commitTo(position.index);
  state.outbox.acknowledge(from, state.commit, state.log.durableIndex);
  return false;
}

/**
 * Whether a snapshot up to `position` is needed. It is not if the log durably has that position: the snapshot would
 * discard entries that may have been acknowledged.
 */
export function wantsSnapshot<Payload>({ log, commit }: ReplicaState<Payload>, position: Position): boolean {
  return position.index > commit && !(position.index <= log.durableIndex && log.has(position));
}

export function assertRestorable<Payload>(state: ReplicaState<Payload>, position: Position): void {
  const { log } = state;
  assert(position.index > state.applied, 'a snapshot is newer than what it replaces');
  assert(
    !(position.index <= log.durableIndex && log.has(position)),
    'a snapshot does not replace entries that may have been acknowledged',
  );
}
