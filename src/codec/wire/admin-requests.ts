import { CLUSTER_LIMITS } from '../../core/cluster/commands.js';
import type { MoveRequest, SplitRequest, SplitView, UpgradeRequest } from '../../core/cluster-admin.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import { LIMITS } from '../../core/limits.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';

/** A node by its id, for Drain and Undrain. */
export interface NodeRequest {
  nodeId: string;
}

/** Without an id, the node describes itself. */
export interface DescribeNodeRequest {
  nodeId?: string;
}

export interface TransferLeaderRequest {
  partition: number;
  toNodeId: string;
}

/** A message without fields. It is an object, because grpc-js takes undefined for no message. */
export type Empty = Readonly<Record<string, never>>;

export const EMPTY = coding(
  ringfold.v1.DrainResponse,
  (_: Empty) => ({}),
  (): Empty => ({}),
);

/** @throws INVALID_ARGUMENT */
function nodeRequestFromWire({ nodeId }: ringfold.v1.DrainRequest): NodeRequest {
  checkNodeId(nodeId);
  return { nodeId };
}

function nodeRequestToWire({ nodeId }: NodeRequest): ringfold.v1.IDrainRequest {
  return { nodeId };
}

/** @throws INVALID_ARGUMENT */
export function describeNodeRequestFromWire({
  nodeId,
}: ringfold.v1.DescribeNodeRequest): DescribeNodeRequest {
  if (nodeId === '') return {};
  checkNodeId(nodeId);
  return { nodeId };
}

export function describeNodeRequestToWire({ nodeId }: DescribeNodeRequest): ringfold.v1.IDescribeNodeRequest {
  return { nodeId };
}

/** @throws INVALID_ARGUMENT */
function transferLeaderRequestFromWire(message: ringfold.v1.TransferLeaderRequest): TransferLeaderRequest {
  const { partition, toNodeId } = message;
  checkPartition(partition);
  checkNodeId(toNodeId);
  return { partition, toNodeId };
}

function transferLeaderRequestToWire(request: TransferLeaderRequest): ringfold.v1.ITransferLeaderRequest {
  const { partition, toNodeId } = request;
  return { partition, toNodeId };
}

export function upgradeRequestFromWire({ checkOnly }: ringfold.v1.UpgradeRequest): UpgradeRequest {
  return { checkOnly };
}

export function upgradeRequestToWire({ checkOnly }: UpgradeRequest): ringfold.v1.IUpgradeRequest {
  return { checkOnly };
}

/** @throws INVALID_ARGUMENT */
function splitRequestFromWire({ partition, atHash }: ringfold.v1.SplitPartitionRequest): SplitRequest {
  checkPartition(partition);
  if (atHash == null) return { partition };
  if (atHash < HASH_SPACE_SIZE) return { partition, atHash };
  throw new RingfoldError('INVALID_ARGUMENT', `hashes of customers are below 2^32, this one is ${atHash}`);
}

function splitRequestToWire(request: SplitRequest): ringfold.v1.ISplitPartitionRequest {
  return request;
}

function splitViewFromWire({ child, atHash }: ringfold.v1.SplitPartitionResponse): SplitView {
  return { child, atHash };
}

function splitViewToWire(view: SplitView): ringfold.v1.ISplitPartitionResponse {
  return view;
}

/** @throws INVALID_ARGUMENT */
function moveRequestFromWire(message: ringfold.v1.MovePartitionRequest): MoveRequest {
  const { partition, fromNodeId, toNodeId } = message;
  checkPartition(partition);
  checkNodeId(fromNodeId);
  checkNodeId(toNodeId);
  return { partition, fromNodeId, toNodeId };
}

function moveRequestToWire(request: MoveRequest): ringfold.v1.IMovePartitionRequest {
  return request;
}

/** Checks only the range. The node checks that the partition exists. @throws INVALID_ARGUMENT */
export function checkPartition(partition: number): void {
  if (partition >= LIMITS.partitionCountMax) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `partitions have numbers below ${LIMITS.partitionCountMax}, this one is ${partition}`,
    );
  }
}

/** Checks only the size. The cluster checks that the node exists. @throws INVALID_ARGUMENT */
function checkNodeId(nodeId: string): void {
  const sizeBytes = Buffer.byteLength(nodeId);
  if (sizeBytes > 0 && sizeBytes <= CLUSTER_LIMITS.nodeIdBytesMax) return;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `a node id has 1 to ${CLUSTER_LIMITS.nodeIdBytesMax} bytes in UTF-8, this one has ${sizeBytes}`,
  );
}

export const transferLeaderCodec = {
  request: coding(
    ringfold.v1.TransferLeaderRequest,
    transferLeaderRequestToWire,
    transferLeaderRequestFromWire,
  ),
  response: EMPTY,
};

/** `Undrain` has the same fields. */
export const drainCodec = {
  request: coding(ringfold.v1.DrainRequest, nodeRequestToWire, nodeRequestFromWire),
  response: EMPTY,
};

export const splitPartitionCodec = {
  request: coding(ringfold.v1.SplitPartitionRequest, splitRequestToWire, splitRequestFromWire),
  response: coding(ringfold.v1.SplitPartitionResponse, splitViewToWire, splitViewFromWire),
};

export const movePartitionCodec = {
  request: coding(ringfold.v1.MovePartitionRequest, moveRequestToWire, moveRequestFromWire),
  response: EMPTY,
};
