import type { MemberStatus } from '../../core/cluster/cluster-record.js';
import type { MemberEvent, MemberHealth, MemberList, PartitionView } from '../../core/cluster-admin.js';
import type { ReplicaRole } from '../../core/raft/types.js';
import { ringfold } from '../generated/messages.js';
import { ABSENT_IF_EMPTY, callCodec, EMPTY, each, orEmpty, plain, required, reshaped, v1 } from '../plain.js';
import { enumCoding } from './enum-coding.js';
import { recordedBackupFromWire } from './recorded-backup.js';

const { Kind } = ringfold.v1.WatchMembersResponse;

const eventKinds = enumCoding<MemberEvent['kind']>('kind of member event', {
  joined: Kind.KIND_JOINED,
  left: Kind.KIND_LEFT,
  failed: Kind.KIND_FAILED,
  rejoined: Kind.KIND_REJOINED,
});

const statuses = enumCoding<MemberStatus>('member status', {
  active: ringfold.v1.MemberStatus.MEMBER_STATUS_ACTIVE,
  draining: ringfold.v1.MemberStatus.MEMBER_STATUS_DRAINING,
  dead: ringfold.v1.MemberStatus.MEMBER_STATUS_DEAD,
  removed: ringfold.v1.MemberStatus.MEMBER_STATUS_REMOVED,
});

const healths = enumCoding<MemberHealth>('member health', {
  unknown: ringfold.v1.MemberHealth.MEMBER_HEALTH_UNKNOWN,
  alive: ringfold.v1.MemberHealth.MEMBER_HEALTH_ALIVE,
  suspect: ringfold.v1.MemberHealth.MEMBER_HEALTH_SUSPECT,
  failed: ringfold.v1.MemberHealth.MEMBER_HEALTH_FAILED,
  left: ringfold.v1.MemberHealth.MEMBER_HEALTH_LEFT,
});

const roles = enumCoding<ReplicaRole>('replica role', {
  voter: ringfold.v1.ReplicaRole.REPLICA_ROLE_VOTER,
  learner: ringfold.v1.ReplicaRole.REPLICA_ROLE_LEARNER,
});

const MEMBER = plain(v1.Member, {
  addresses: orEmpty(plain(v1.MemberAddresses)),
  status: statuses,
  health: healths,
});

/** The public type has the property `leaderNodeId` even if no leader is known. */
const PARTITION = reshaped(
  plain(v1.Partition, { replicas: each(plain(v1.PartitionReplica, { role: roles })) }),
  (view: PartitionView) => view,
  (partition) => ({ ...partition, leaderNodeId: partition.leaderNodeId }),
);

export const listMembersCodec = callCodec(
  EMPTY,
  reshaped(
    plain(v1.ListMembersResponse, {
      members: each(MEMBER),
      lastBackup: (backup) => (backup === null ? undefined : recordedBackupFromWire(backup)),
    }),
    (list: MemberList) => ({ ...list, lastBackupAgeMs: list.lastBackup?.ageMs }),
    ({ lastBackup, lastBackupAgeMs: ageMs, ...list }) => ({
      ...list,
      ...(lastBackup && { lastBackup: { ...lastBackup, ageMs } }),
    }),
  ),
);

export const listPartitionsCodec = callCodec(
  EMPTY,
  plain(v1.ListPartitionsResponse, { partitions: each(PARTITION) }),
);

export const watchTopologyCodec = callCodec(
  EMPTY,
  plain(v1.WatchTopologyResponse, { members: each(MEMBER), partitions: each(PARTITION) }),
);

export const watchMembersCodec = callCodec(
  EMPTY,
  plain(v1.WatchMembersResponse, {
    member: required(MEMBER, 'the node told of a member without saying which'),
    kind: eventKinds,
  }),
);

export const upgradeCodec = callCodec(
  plain(v1.UpgradeRequest),
  plain(v1.UpgradeResponse, { inTheWay: each(MEMBER), shares: ABSENT_IF_EMPTY }),
);
