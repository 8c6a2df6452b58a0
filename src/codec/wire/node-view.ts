import type { NodeView, ReplicaStatus } from '../../core/cluster-admin.js';
import { ringfold } from '../generated/messages.js';
import { ABSENT_IF_EMPTY, callCodec, each, optional, plain, v1 } from '../plain.js';
import { DESCRIBE_NODE_REQUEST } from './admin-requests.js';
import { enumCoding } from './enum-coding.js';
import { nodeBuildsCoding, viewKindOf } from './view-builds.js';

const { Role } = ringfold.v1.ReplicaStatus;

const roles = enumCoding<ReplicaStatus['role']>('role of a replica', {
  leader: Role.ROLE_LEADER,
  follower: Role.ROLE_FOLLOWER,
  candidate: Role.ROLE_CANDIDATE,
  learner: Role.ROLE_LEARNER,
  quarantined: Role.ROLE_QUARANTINED,
});

const REPLICA = plain(v1.ReplicaStatus, { role: roles, isBeingRestored: (isSet) => isSet || undefined });

const DERIVED = plain(v1.DerivedStatus, { kind: viewKindOf });

const CONSUMERS = each(
  plain(v1.ConsumerProgress, { neededOptions: ABSENT_IF_EMPTY, unserved: ABSENT_IF_EMPTY }),
);

export const describeNodeCodec = callCodec<{ nodeId?: string; withBusiest?: boolean }, NodeView>(
  DESCRIBE_NODE_REQUEST,
  plain(v1.DescribeNodeResponse, {
    replicas: each(REPLICA),
    derived: each(DERIVED),
    builds: optional(nodeBuildsCoding),
    portsLack: ABSENT_IF_EMPTY,
    consumers: {
      toWire: (all: NodeView['consumers']) => CONSUMERS.toWire(all ?? []),
      fromWire: (all) => (all.length === 0 ? undefined : CONSUMERS.fromWire(all)),
    },
    retentionHolds: ABSENT_IF_EMPTY,
    stalledJobs: ABSENT_IF_EMPTY,
    sicknesses: ABSENT_IF_EMPTY,
    unsteadyNodeIds: ABSENT_IF_EMPTY,
    rolledBackPartitions: ABSENT_IF_EMPTY,
    overgrownManifestBytes: ABSENT_IF_EMPTY,
    unreadyReasons: ABSENT_IF_EMPTY,
    unbuiltSegmentHashes: ABSENT_IF_EMPTY,
  }),
);
