import { RingfoldError } from '../errors.js';
import { hashText } from '../key-range.js';
import { LIMITS } from '../limits.js';
import type { ClusterRecord, ReplicaMove } from './cluster-record.js';
import type { ClusterCommand } from './commands.js';

type Command<Kind extends ClusterCommand['kind']> = Extract<ClusterCommand, { readonly kind: Kind }>;

/** Reserves the new partition's number with an empty range, so that all nodes expect it. */
export function withSplitBegun(
  record: ClusterRecord,
  { partition, atHash }: Command<'begin_split'>,
  index: number,
): ClusterRecord | RingfoldError {
  const { partitions, splits } = record;
  const range = partitions[partition];
  if (range === undefined || range.start === range.end) return noPartition(record, partition);
  const underWay = splits.find((split) => split.partition === partition);
  if (underWay?.atHash === atHash) return record;
  if (underWay !== undefined)
    return refusal(`partition ${partition} is being split already, at hash ${hashText(underWay.atHash)}`);
  if (range.end - range.start === 1)
    return refusal(`partition ${partition} has a single hash, ${hashText(range.start)}: it cannot be split`);
  if (atHash <= range.start || atHash >= range.end) {
    const [start, first, last] = [range.start, range.start + 1, range.end - 1].map(hashText);
    return refusal(
      `partition ${partition} has the hashes from ${start} to ${last}: it can be split at ${first} to ${last}, not at ${hashText(atHash)}`,
    );
  }
  const child = partitions.length;
  if (child >= LIMITS.partitionCountMax) {
    return new RingfoldError(
      'RESOURCE_EXHAUSTED',
      `a cluster has at most ${LIMITS.partitionCountMax} partitions`,
    );
  }
  return {
    ...record,
    index,
    partitions: [...partitions, { start: atHash, end: atHash }],
    splits: [...splits, { partition, child, atHash }],
  };
}

export function withSplitFinished(
  record: ClusterRecord,
  { child }: Command<'finish_split'>,
  index: number,
): ClusterRecord | RingfoldError {
  const { partitions, splits } = record;
  const done = splits.find((split) => split.child === child);
  if (done === undefined) return partitions[child] === undefined ? noPartition(record, child) : record;
  const { partition, atHash } = done;
  const ranges = [...partitions];
  ranges[child] = { start: atHash, end: ranges[partition]!.end };
  ranges[partition] = { start: ranges[partition]!.start, end: atHash };
  return { ...record, index, partitions: ranges, splits: splits.filter((split) => split !== done) };
}

/**
 * Records an operator's move of a replica. If the replica was moved before, the two moves become one, from the node
 * that the placement chose to the new target.
 */
export function withReplicaMoved(
  record: ClusterRecord,
  { partition, fromNodeId, toNodeId }: Command<'move_replica'>,
  index: number,
): ClusterRecord | RingfoldError {
  if (record.partitions[partition] === undefined) return noPartition(record, partition);
  const target = record.members.find(({ nodeId }) => nodeId === toNodeId);
  if (target?.status !== 'active') return refusal(`node ${toNodeId} is no active node of the cluster`);
  const isThere = record.moves.some((move) => move.partition === partition && move.toNodeId === toNodeId);
  if (isThere || fromNodeId === toNodeId) return record;
  const before = record.moves.find((move) => move.partition === partition && move.toNodeId === fromNodeId);
  const moved: ReplicaMove = { partition, fromNodeId: before?.fromNodeId ?? fromNodeId, toNodeId };
  const others = record.moves.filter(
    (move) => move !== before && !(move.partition === partition && move.fromNodeId === moved.fromNodeId),
  );
  const isBack = moved.fromNodeId === moved.toNodeId;
  return { ...record, index, moves: isBack ? others : [...others, moved] };
}

function noPartition({ partitions }: ClusterRecord, partition: number): RingfoldError {
  return refusal(`there is no partition ${partition}; this cluster has 0 to ${partitions.length - 1}`);
}

function refusal(message: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', message);
}
