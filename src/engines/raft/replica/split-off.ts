import {
  decodeRange,
  decodeReplicaPlace,
  decodeSplitCopy,
  encodeConfiguration,
  encodeMark,
  encodeRange,
  encodeReplicaPlace,
  encodeReplicaState,
  type SplitOff,
} from '../../../codec/replica-rows.js';
import { type AppliedPosition, decodeApplied, encodeApplied } from '../../../codec/rows.js';
import type { KeyRange } from '../../../core/key-range.js';
import type { ReplicaId } from '../../../core/raft/types.js';
import type { HistoryMark } from '../../../core/stream/history-marks.js';
import type { SplitEntry } from '../../../core/stream/log-entry.js';
import { replicaKey, SlotKeys } from '../../../partition/rows/keys.js';
import type { RowBatch, Storage } from '../../../ports/storage.js';
import { groupOf } from '../groups.js';
import type { Replica } from './replica.js';
import type { AnyLog } from './replicated-log.js';

/**
 * How the new partition's group begins, if the entry that is being applied splits it off: undefined unless all who vote there
 * have a copy of the part. Every replica says the same.
 */
export function splitOffAt(
  log: AnyLog,
  { child, ready, leader }: SplitEntry,
  rangeEnd: number,
): SplitOff | undefined {
  const { term, configuration } = log.place;
  const replicas = configuration.replicas.filter(({ role }) => role === 'voter');
  if (!replicas.every(({ id }) => ready.includes(id))) return undefined;
  return { child, term, leader, rangeEnd, configuration: { ...configuration, replicas } };
}

/** The node has or had this replica of the new group already, or a newer one. */
export function isOutdated(storage: Storage, child: number, replicaId: ReplicaId): boolean {
  const row = storage.getSync(replicaKey(groupOf(child)));
  if (row === undefined) return false;
  const place = decodeReplicaPlace(row);
  return place.replicaId >= replicaId || place.removedReplicaId >= replicaId;
}

/** What a replica of the new group begins with, besides its customers' rows. */
export interface SplitOffReplica {
  readonly replicaId: ReplicaId;
  readonly range: KeyRange;
  /** Of the entry that has split the partition. */
  readonly index: number;
  /** How far the rows go: to that entry, unless this replica has missed it. */
  readonly applied: AppliedPosition;
  readonly marks: readonly HistoryMark[];
}

/**
 * A snapshot from after a split takes the place of a replica that had not come to it, and had its copy of the part ready. That
 * becomes a replica of the new group all the same, which is behind: it votes, and the group's leader sends it a snapshot.
 * @returns the new partition's number; undefined when no split was missed
 */
export function putMissedSplit(
  batch: RowBatch,
  storage: Storage,
  { slot, replicaId, log }: Replica,
  keys: SlotKeys,
): number | undefined {
  const before = new SlotKeys(slot);
  const [rangeRow, copyRow] = [storage.getSync(keys.rangeRow()), storage.getSync(before.splitCopy())];
  if (rangeRow === undefined || copyRow === undefined) return undefined;
  const { index, end: atHash, splitOff } = decodeRange(rangeRow);
  const copy = decodeSplitCopy(copyRow);
  const isVoter = splitOff?.configuration.replicas.some(({ id }) => id === replicaId) === true;
  if (splitOff?.child !== copy.child || !isVoter) return undefined;
  if (isOutdated(storage, copy.child, replicaId)) return undefined;
  const appliedRow = storage.getSync(before.applied());
  if (appliedRow === undefined) return undefined;
  const applied = decodeApplied(appliedRow);
  // It has passed the split without its copy, which is only waiting to be cleared. Later indexes are not the new group's.
  if (applied.index >= index) return undefined;
  const marks = log!.marks.all.filter(({ firstIndex }) => firstIndex <= applied.index);
  const range = { start: atHash, end: splitOff.rangeEnd };
  putSplitOff(batch, new SlotKeys(copy.slot), splitOff, { replicaId, range, index, applied, marks });
  return copy.child;
}

/**
 * Makes a replica of the new group of a copy. The group's log goes on from the entry that has split it off. Its first term is
 * the next one, and all its replicas are made with their vote for the same one in it, so nobody else can lead then.
 */
export function putSplitOff(
  batch: RowBatch,
  keys: SlotKeys,
  { child, term, leader, configuration }: SplitOff,
  { replicaId, range, index, applied, marks }: SplitOffReplica,
): void {
  const hardState = { term: term + 1, votedFor: leader };
  batch.put(keys.replicaState(), encodeReplicaState({ hardState, logStart: applied }));
  batch.put(keys.applied(), encodeApplied(applied));
  batch.put(keys.configuration(), encodeConfiguration(configuration));
  batch.put(keys.rangeRow(), encodeRange({ ...range, index }));
  for (const { firstIndex, mark } of marks) batch.put(keys.mark(firstIndex), encodeMark(mark));
  const place = { slot: keys.slot, replicaId, removedReplicaId: 0 };
  batch.put(replicaKey(groupOf(child)), encodeReplicaPlace(place));
}
