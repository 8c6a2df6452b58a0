import type {
  ClusterView,
  MemberEvent,
  MemberList,
  PartitionList,
  TopologyUpdate,
  UpgradeView,
} from '../../core/cluster-admin.js';
import { RingfoldError } from '../../core/errors.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { EMPTY, upgradeRequestFromWire, upgradeRequestToWire } from './admin-requests.js';
import { enumCoding } from './enum-coding.js';
import { memberFromWire, memberToWire } from './member.js';
import { partitionFromWire, partitionToWire } from './partition-table.js';
import { recordedBackupFromWire } from './recorded-backup.js';

const { Kind } = ringfold.v1.WatchMembersResponse;

const eventKinds = enumCoding<MemberEvent['kind']>('kind of member event', {
  joined: Kind.KIND_JOINED,
  left: Kind.KIND_LEFT,
  failed: Kind.KIND_FAILED,
  rejoined: Kind.KIND_REJOINED,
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
    ...{ clusterId, version, isComplete },
    members: update.members.map(memberToWire),
    partitions: update.partitions.map(partitionToWire),
  };
}

function topologyUpdateFromWire(message: ringfold.v1.WatchTopologyResponse): TopologyUpdate {
  const { clusterId, version, isComplete } = message;
  return {
    ...{ clusterId, version, isComplete },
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

/** Without what else is in there: a whole cluster view is a member list and a partition list too. */
function headingOf({ clusterId, nodeId, version, replicationFactor }: Heading): Heading {
  return { clusterId, nodeId, version, replicationFactor };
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
