/** Rows of a replica that are not its partition's data: proto/ringfold/internal/storage.proto. */
import { RingfoldError } from '../core/errors.js';
import type { KeyRange } from '../core/key-range.js';
import type { Configuration, HardState, Position, ReplicaId } from '../core/raft/types.js';
import { asBuffer } from '../lib/binary/bytes.js';
import { ringfold } from './generated/messages.js';

const { EntryRow, EntryKind, HardStateRow, ConfigurationRow, ReplicaRow, SlotsRow } = ringfold.internal;

/** An entry with its payload as bytes: commands are the group's own, configurations are `encodeConfiguration`. */
export interface EncodedEntry extends Position {
  kind: 'command' | 'configuration' | 'empty';
  payload: Uint8Array;
}

const ENTRY_KINDS = {
  command: EntryKind.ENTRY_KIND_COMMAND,
  configuration: EntryKind.ENTRY_KIND_CONFIGURATION,
  empty: EntryKind.ENTRY_KIND_EMPTY,
} as const;

const MARK_BYTES = 6;

/** The payload of an empty entry that carries the mark of its term. */
export function encodeMark(mark: number): Uint8Array {
  const bytes = Buffer.alloc(MARK_BYTES);
  bytes.writeUIntBE(mark, 0, MARK_BYTES);
  return bytes;
}

/** @throws RangeError for invalid bytes */
export function decodeMark(bytes: Uint8Array): number {
  return asBuffer(bytes).readUIntBE(0, MARK_BYTES);
}

export function encodeEntryRow({ term, kind, payload }: Omit<EncodedEntry, 'index'>): Uint8Array {
  return EntryRow.encode({
    term,
    kind: entryKindNumber(kind, payload),
    payload: payload.length === 0 ? undefined : payload,
  }).finish();
}

/** @throws INTERNAL for a kind that this version does not know */
export function decodeEntryRow(index: number, value: Uint8Array): EncodedEntry {
  const { term, kind, payload } = EntryRow.decode(value);
  return { index, term, kind: entryKindOf(kind), payload };
}

export function entryKindOf(kind: number): EncodedEntry['kind'] {
  switch (kind) {
    case EntryKind.ENTRY_KIND_COMMAND:
      return 'command';
    case EntryKind.ENTRY_KIND_CONFIGURATION:
      return 'configuration';
    case EntryKind.ENTRY_KIND_EMPTY:
    case EntryKind.ENTRY_KIND_MARK:
      return 'empty';
    default:
      throw new RingfoldError(
        'INTERNAL',
        `a log has an entry of kind ${kind}, which this version of Ringfold does not know; upgrade this node's software`,
      );
  }
}

export function entryKindNumber(kind: EncodedEntry['kind'], payload: Uint8Array | undefined): number {
  const isMarked = kind === 'empty' && payload !== undefined && payload.length > 0;
  return isMarked ? EntryKind.ENTRY_KIND_MARK : ENTRY_KINDS[kind];
}

/** A replica's durable Raft state, and the start of its log. */
export interface ReplicaState {
  hardState: HardState;
  logStart: Position;
}

export function encodeReplicaState({ hardState, logStart }: ReplicaState): Uint8Array {
  return HardStateRow.encode({
    term: hardState.term,
    votedFor: hardState.votedFor,
    logStartIndex: logStart.index,
    logStartTerm: logStart.term,
  }).finish();
}

export function decodeReplicaState(value: Uint8Array): ReplicaState {
  const { term, votedFor, logStartIndex, logStartTerm } = HardStateRow.decode(value);
  return { hardState: { term, votedFor }, logStart: { index: logStartIndex, term: logStartTerm } };
}

/** Converts a configuration for the messages that embed one. */
export function configurationToMessage({ replicas, nextReplicaId }: Configuration) {
  return {
    replicas: replicas.map(({ id, nodeId, role }) => ({
      id,
      nodeId,
      isLearner: role === 'learner' ? true : undefined,
    })),
    nextReplicaId,
  };
}

export function configurationFromMessage(message: ringfold.internal.IConfigurationRow): Configuration {
  const replicas = (message.replicas ?? []).map(({ id, nodeId, isLearner }) => ({
    id: id ?? 0,
    nodeId: nodeId ?? '',
    role: isLearner ? ('learner' as const) : ('voter' as const),
  }));
  return { replicas, nextReplicaId: message.nextReplicaId ?? 0 };
}

export function encodeConfiguration(configuration: Configuration): Uint8Array {
  return ConfigurationRow.encode(configurationToMessage(configuration)).finish();
}

export function decodeConfiguration(value: Uint8Array): Configuration {
  return configurationFromMessage(ConfigurationRow.decode(value));
}

/** The replica of a group that this node has. */
export interface ReplicaPlace {
  /** 0 if the node no longer has a replica. */
  slot: number;
  replicaId: number;
  /** Replicas up to this id are gone for good. */
  removedReplicaId: number;
}

export function encodeReplicaPlace(place: ReplicaPlace): Uint8Array {
  return ReplicaRow.encode(place).finish();
}

export function decodeReplicaPlace(value: Uint8Array): ReplicaPlace {
  const { slot, replicaId, removedReplicaId } = ReplicaRow.decode(value);
  return { slot, replicaId, removedReplicaId };
}

/** The allocation of slots, which hold the rows of replicas. */
export interface Slots {
  nextSlot: number;
  /** Slots whose rows are still to be deleted. */
  discardedSlots: readonly number[];
}

export function encodeSlots({ nextSlot, discardedSlots }: Slots): Uint8Array {
  return SlotsRow.encode({ nextSlot, discardedSlots: [...discardedSlots] }).finish();
}

export function decodeSlots(value: Uint8Array): Slots {
  const { nextSlot, discardedSlots } = SlotsRow.decode(value);
  return { nextSlot, discardedSlots };
}

/** A partition's range of hashes, since the log entry with this index. */
export interface RangeRow extends KeyRange {
  index: number;
  /** The partition that this entry split off. */
  splitOff?: SplitOff;
}

/** The initial state of a new partition's group, which starts after the split entry in its parent's log. */
export interface SplitOff {
  /** The new partition's number. */
  child: number;
  /** The term of the split entry. */
  term: number;
  /** The replica that all replicas count as having voted for in the next term. */
  leader: ReplicaId;
  configuration: Configuration;
  /** The end of the new partition's range. */
  rangeEnd: number;
}

export function encodeRange({ start, end, index, splitOff }: RangeRow): Uint8Array {
  const encodedSplit = splitOff && {
    ...splitOff,
    configuration: configurationToMessage(splitOff.configuration),
  };
  return ringfold.internal.RangeRow.encode({ start, end, index, splitOff: encodedSplit }).finish();
}

export function decodeRange(value: Uint8Array): RangeRow {
  const { start, end, index, splitOff } = ringfold.internal.RangeRow.decode(value);
  if (splitOff == null) return { start, end, index };
  const { child, term, leader, configuration, rangeEnd } = splitOff;
  return {
    start,
    end,
    index,
    splitOff: {
      child: child ?? 0,
      term: term ?? 0,
      leader: leader ?? 0,
      rangeEnd: rangeEnd ?? 0,
      configuration: configurationFromMessage(configuration ?? {}),
    },
  };
}

/** The location of the copied rows that are about to be split off. */
export interface SplitCopyRow {
  child: number;
  atHash: number;
  slot: number;
}

export function encodeSplitCopy(copy: SplitCopyRow): Uint8Array {
  return ringfold.internal.SplitCopyRow.encode(copy).finish();
}

export function decodeSplitCopy(value: Uint8Array): SplitCopyRow {
  const { child, atHash, slot } = ringfold.internal.SplitCopyRow.decode(value);
  return { child, atHash, slot };
}
