import type { MemberStatus } from '../../core/cluster/record.js';
import type {
  ClusterView,
  MemberEvent,
  MemberHealth,
  MemberList,
  MemberView,
  PartitionList,
  PartitionView,
  ReplicaView,
  TopologyUpdate,
  UpgradeView,
} from '../../core/cluster-admin.js';
import { RingfoldError } from '../../core/errors.js';
import type { ReplicaRole } from '../../core/raft/types.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { EMPTY, upgradeRequestFromWire, upgradeRequestToWire } from './admin-requests.js';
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

type Heading = Omit<ClusterView, 'members' | 'partitions' | 'featureLevel' | 'lastBackup'>;

function memberListToWire(list: MemberList): ringfold.v1.IListMembersResponse {
  const { featureLevel, members, lastBackup } = list;
  const backup = { lastBackup, lastBackupAgeMs: lastBackup?.ageMs };
  return { ...headingOf(list), featureLevel, members: members.map(memberToWire), ...backup };
}

function memberListFromWire(message: ringfold.v1.ListMembersResponse): MemberList {
  const { featureLevel, members, lastBackup, lastBackupAgeMs: ageMs } = message;
  const backup = lastBackup && { lastBackup: { ...recordedBackupFromWire(lastBackup), ageMs } };
  return { ...headingOf(message), featureLevel, members: members.map(memberFromWire), ...backup };
}

function partitionListToWire(list: PartitionList): ringfold.v1.IListPartitionsResponse {
  return { ...headingOf(list), partitions: list.partitions.map(partitionToWire) };
}

function partitionListFromWire(message: ringfold.v1.ListPartitionsResponse): PartitionList {
  return { ...headingOf(message), partitions: message.partitions.map(partitionFromWire) };
}

function topologyUpdateToWire(update: TopologyUpdate): ringfold.v1.IWatchTopologyResponse {
  const { clusterId, version, isComplete } = update;
  return {
    clusterId,
    version,
    isComplete,
    members: update.members.map(memberToWire),
    partitions: update.partitions.map(partitionToWire),
  };
}

function topologyUpdateFromWire(message: ringfold.v1.WatchTopologyResponse): TopologyUpdate {
  const { clusterId, version, isComplete } = message;
  return {
    clusterId,
    version,
    isComplete,
    members: message.members.map(memberFromWire),
    partitions: message.partitions.map(partitionFromWire),
  };
}

function memberEventToWire(event: MemberEvent): ringfold.v1.IWatchMembersResponse {
  return { kind: eventKinds.toWire(event.kind), member: memberToWire(event.member) };
}

/** @throws INTERNAL for an event of a newer protocol */
function memberEventFromWire(message: ringfold.v1.WatchMembersResponse): MemberEvent {
  const { kind, member } = message;
  if (member == null) throw new RingfoldError('INTERNAL', 'the node told of a member without saying which');
  return { kind: eventKinds.fromWire(kind), member: memberFromWire(member) };
}

function upgradeViewToWire(view: UpgradeView): ringfold.v1.IUpgradeResponse {
  const { featureLevel, featureLevelMax, inTheWay } = view;
  return { featureLevel, featureLevelMax, inTheWay: inTheWay.map(memberToWire) };
}

function upgradeViewFromWire(message: ringfold.v1.UpgradeResponse): UpgradeView {
  const { featureLevel, featureLevelMax, inTheWay } = message;
  return { featureLevel, featureLevelMax, inTheWay: inTheWay.map(memberFromWire) };
}

/** Picks only these fields, because the argument may be a whole cluster view. */
function headingOf({ clusterId, nodeId, version, replicationFactor }: Heading): Heading {
  return { clusterId, nodeId, version, replicationFactor };
}

function memberToWire(member: MemberView): ringfold.v1.IMember {
  const { nodeId, addresses, zone, leaders, replicas, featureLevelMax } = member;
  const { client, control, peer } = addresses;
  return {
    nodeId,
    zone,
    leaders,
    replicas,
    featureLevelMax,
    addresses: { client, control, peer },
    status: statuses.toWire(member.status),
    health: healths.toWire(member.health),
  };
}

/** @throws INTERNAL for a status or a health of a newer protocol */
function memberFromWire(message: ringfold.v1.Member): MemberView {
  const { nodeId, zone, leaders, replicas, featureLevelMax } = message;
  const { client = '', control = '', peer = '' } = message.addresses ?? {};
  return {
    nodeId,
    zone,
    leaders,
    replicas,
    featureLevelMax,
    addresses: { client, control, peer },
    status: statuses.fromWire(message.status),
    health: healths.fromWire(message.health),
  };
}

function partitionToWire(view: PartitionView): ringfold.v1.IPartition {
  const { partition, start, end, leaderNodeId, term, configurationIndex } = view;
  return {
    partition,
    start,
    end,
    leaderNodeId,
    term,
    configurationIndex,
    replicas: view.replicas.map(replicaToWire),
    placement: [...view.placement],
  };
}

/** @throws INTERNAL for a role of a newer protocol */
function partitionFromWire(message: ringfold.v1.Partition): PartitionView {
  const { partition, start, end, leaderNodeId, term, configurationIndex, placement } = message;
  return {
    partition,
    start,
    end,
    term,
    configurationIndex,
    placement,
    leaderNodeId: leaderNodeId ?? undefined,
    replicas: message.replicas.map(replicaFromWire),
  };
}

function replicaToWire({ nodeId, replicaId, role }: ReplicaView): ringfold.v1.IPartitionReplica {
  return { nodeId, replicaId, role: roles.toWire(role) };
}

function replicaFromWire({ nodeId, replicaId, role }: ringfold.v1.PartitionReplica): ReplicaView {
  return { nodeId, replicaId, role: roles.fromWire(role) };
}

export const listMembersCodec = {
  request: EMPTY,
  response: coding(ringfold.v1.ListMembersResponse, memberListToWire, memberListFromWire),
};

export const listPartitionsCodec = {
  request: EMPTY,
  response: coding(ringfold.v1.ListPartitionsResponse, partitionListToWire, partitionListFromWire),
};

export const watchTopologyCodec = {
  request: EMPTY,
  response: coding(ringfold.v1.WatchTopologyResponse, topologyUpdateToWire, topologyUpdateFromWire),
};

export const watchMembersCodec = {
  request: EMPTY,
  response: coding(ringfold.v1.WatchMembersResponse, memberEventToWire, memberEventFromWire),
};

export const upgradeCodec = {
  request: coding(ringfold.v1.UpgradeRequest, upgradeRequestToWire, upgradeRequestFromWire),
  response: coding(ringfold.v1.UpgradeResponse, upgradeViewToWire, upgradeViewFromWire),
};
