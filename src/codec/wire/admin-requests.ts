import { checkReplicationFactor } from '../../core/cluster/check-command.js';
import { CLUSTER_LIMITS } from '../../core/cluster/commands.js';
import type { SplitRequest, SplitView } from '../../core/cluster-admin.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import { LIMITS } from '../../core/limits.js';
import { ABSENT_IF_EMPTY, callCodec, checked, EMPTY, plain, v1 } from '../plain.js';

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

const checkedNodeId = checked(checkNodeId);

/** Without an id, the node describes itself. */
export const DESCRIBE_NODE_REQUEST = plain(v1.DescribeNodeRequest, {
  withBusiest: ABSENT_IF_EMPTY,
  nodeId: (nodeId) => (nodeId === '' ? undefined : checkedNodeId(nodeId)),
});

export const transferLeaderCodec = callCodec(
  plain(v1.TransferLeaderRequest, { partition: checked(checkPartition), toNodeId: checkedNodeId }),
  EMPTY,
);

/** `Undrain` has the same fields. */
export const drainCodec = callCodec(plain(v1.DrainRequest, { nodeId: checkedNodeId }), EMPTY);

export const splitPartitionCodec = callCodec<SplitRequest, SplitView>(
  plain(v1.SplitPartitionRequest, {
    partition: checked(checkPartition),
    atHash(atHash) {
      if (atHash === null || atHash < HASH_SPACE_SIZE) return atHash ?? undefined;
      throw new RingfoldError(
        'INVALID_ARGUMENT',
        `hashes of customers are below 2^32, this one is ${atHash}`,
      );
    },
  }),
  plain(v1.SplitPartitionResponse),
);

export const movePartitionCodec = callCodec(
  plain(v1.MovePartitionRequest, {
    partition: checked(checkPartition),
    fromNodeId: checkedNodeId,
    toNodeId: checkedNodeId,
  }),
  EMPTY,
);

export const setReplicationFactorCodec = callCodec(
  plain(v1.SetReplicationFactorRequest, { replicationFactor: checked(checkReplicationFactor) }),
  EMPTY,
);
