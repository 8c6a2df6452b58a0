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
import { RingfoldError } from '../../../core/errors.js';
import type { KeyRange } from '../../../core/key-range.js';
import type { ReplicaId } from '../../../core/raft/types.js';
import type { SplitEntry } from '../../../core/stream/log-entry.js';
import type { TermMark } from '../../../core/stream/term-marks.js';
import { replicaKey, SlotKeys } from '../../../partition/rows/keys.js';
import type { RowBatch, Storage } from '../../../ports/storage.js';
import { groupOf } from '../group-ids.js';
import type { Replica } from './replica.js';
import type { AnyLog } from './replicated-log.js';
import type { SlotRegistry } from './slot-registry.js';

/**
 * Returns the initial state of the group that the entry being applied splits off. Returns undefined unless every voter
 * has a copy of the part. All replicas reach the same result.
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

/** Whether the node has or had this replica of the new group, or a newer one. */
export function isOutdated(storage: Storage, child: number, replicaId: ReplicaId): boolean {
  const row = storage.getSync(replicaKey(groupOf(child)));
  if (row === undefined) return false;
  const place = decodeReplicaPlace(row);
  return place.replicaId >= replicaId || place.removedReplicaId >= replicaId;
}

/** The initial state of a replica of the new group, apart from its customers' rows. */
export interface SplitOffReplica {
  readonly replicaId: ReplicaId;
  readonly range: KeyRange;
  /** The index of the split entry. */
  readonly index: number;
  /** The position of its rows: the split entry, unless this replica has missed that. */
  readonly applied: AppliedPosition;
  readonly marks: readonly TermMark[];
}

/**
 * Handles a snapshot that takes a replica past a split for which it had a complete copy. The copy still becomes a
 * replica of the new group. It lags, but it votes, and the new group's leader sends it a snapshot.
 * @returns the new partition's number, or undefined if no split was missed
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
  // The replica has already applied the split without using this copy, so the copy only waits to be cleared.
  if (applied.index >= index) return undefined;
  const marks = log!.marks.all.filter(({ firstIndex }) => firstIndex <= applied.index);
  const range = { start: atHash, end: splitOff.rangeEnd };
  putSplitOff(batch, new SlotKeys(copy.slot), splitOff, { replicaId, range, index, applied, marks });
  return copy.child;
}

/**
 * Turns a copy into a replica of the new group, whose log continues from the split entry. The group starts in the next
 * term, and all its replicas are created with a vote for the same leader, so no other can lead that term.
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

/**
 * Finds the slots that may hold a split's copy, for each replica whose row that names the copy is damaged. These are
 * the later slots that no replica uses or names. The result is keyed by the damaged replica's slot.
 *
 * Call it while no replica runs, or it could include a copy that is just becoming a replica.
 */
export function findUnnamedCopies(
  storage: Storage,
  slots: SlotRegistry,
  replicaSlots: readonly number[],
): Map<number, number[]> {
  const named = new Set(replicaSlots);
  const damaged: number[] = [];
  for (const slot of replicaSlots) {
    try {
      const row = storage.getSync(new SlotKeys(slot).splitCopy());
      if (row !== undefined) named.add(decodeSplitCopy(row).slot);
    } catch (thrown) {
      // Give up after a failed read, because a copy that is still needed would seem unnamed.
      if (RingfoldError.from(thrown).code !== 'STORAGE_DAMAGED') return new Map();
      damaged.push(slot);
    }
  }
  return new Map(damaged.map((slot) => [slot, slots.allocatedAfter(slot).filter((one) => !named.has(one))]));
}

/** Whether the slot provably holds no replica's data. Every replica that has data has an applied index. */
export function holdsNoReplica(storage: Storage, slot: number): boolean {
  try {
    return storage.getSync(new SlotKeys(slot).applied()) === undefined;
  } catch {
    return false;
  }
}
