/** The cluster's record and the commands that change it ↔ bytes: proto/ringfold/internal/cluster.proto. */

import type { SignedOutSession } from '../core/access/session-record.js';
import type {
  ClusterRecord,
  Member,
  MemberStatus,
  PartitionSplit,
  ReplicaMove,
} from '../core/cluster/cluster-record.js';
import type { ClusterCommand, MemberProfile } from '../core/cluster/commands.js';
import { RingfoldError } from '../core/errors.js';
import { HASH_SPACE_SIZE } from '../core/hash.js';
import type { KeyRange } from '../core/key-range.js';
import { ringfold } from './generated/messages.js';
import { originFromMessage, originToMessage } from './origin.js';
import { Reader } from './protobuf-runtime.js';
import { declarationJson, recordedModelJson } from './recorded-model.js';
import { finishedRestoreFromMessage } from './restore-step.js';
import { accessChangeFromWire, accessChangeToWire, accountsFromWire, accountsToWire } from './wire/access.js';
import { recordedBackupFromWire } from './wire/recorded-backup.js';

const { ClusterCommand: CommandMessage, ClusterRecordRow, MemberStatus: StatusNumber } = ringfold.internal;

export function encodeClusterRecord(record: ClusterRecord): Uint8Array {
  return ClusterRecordRow.encode({
    clusterId: record.clusterId,
    index: record.index,
    featureLevel: record.featureLevel,
    replicationFactor: record.replicationFactor,
    partitionStarts: record.partitions.map((range) => range.start),
    partitionEnds: areInOrder(record.partitions) ? [] : record.partitions.map((range) => range.end),
    foundedPartitionCount:
      record.foundedPartitionCount === record.partitions.length ? undefined : record.foundedPartitionCount,
    splits: record.splits as PartitionSplit[],
    moves: record.moves as ReplicaMove[],
    ...accountsToWire(record.accounts),
    lastBackup: record.lastBackup,
    origins: record.origins?.map(originToMessage),
    recoveredFromIds: record.recoveredFromIds?.slice(),
    restore: record.restore,
    model: recordedModelJson.toWire(record.model),
    sessionKey: record.sessions?.key,
    signedOut: record.sessions?.signedOut.slice(),
    members: record.members.map((member) => ({
      profile: profileToMessage(member),
      status: NUMBER_OF_STATUS[member.status],
      joinedAtIndex: member.joinedAtIndex,
    })),
  }).finish();
}

/** @throws INTERNAL for a status that this version does not know, RangeError for invalid bytes */
export function decodeClusterRecord(bytes: Uint8Array): ClusterRecord {
  const message = ClusterRecordRow.decode(bytes);
  const starts = message.partitionStarts;
  return {
    clusterId: message.clusterId,
    index: message.index,
    featureLevel: message.featureLevel,
    replicationFactor: message.replicationFactor,
    partitions: starts.map((start, i) => ({
      start,
      end: message.partitionEnds[i] ?? starts[i + 1] ?? HASH_SPACE_SIZE,
    })),
    foundedPartitionCount: message.foundedPartitionCount || starts.length,
    splits: message.splits.map(({ partition, child, atHash }) => ({
      partition: partition ?? 0,
      child: child ?? 0,
      atHash: atHash ?? 0,
    })),
    moves: message.moves.map(moveFromMessage),
    members: message.members.map(memberFromMessage),
    accounts: accountsFromWire(message),
    ...(message.sessionKey !== '' && {
      sessions: { key: message.sessionKey, signedOut: message.signedOut.map(signedOutFromMessage) },
    }),
    ...(message.lastBackup && { lastBackup: recordedBackupFromWire(message.lastBackup) }),
    ...(message.origins.length > 0 && { origins: message.origins.map(originFromMessage) }),
    ...(message.recoveredFromIds.length > 0 && { recoveredFromIds: message.recoveredFromIds }),
    ...(message.model !== '' && { model: recordedModelJson.fromWire(message.model)! }),
    ...(message.restore != null && { restore: finishedRestoreFromMessage(message.restore) }),
  };
}

export function encodeClusterCommand(command: ClusterCommand): Uint8Array {
  return CommandMessage.encode(commandToMessage(command)).finish();
}

/** @throws INTERNAL for a kind that this version does not know, RangeError for invalid bytes */
export function decodeClusterCommand(bytes: Uint8Array): ClusterCommand {
  const message = CommandMessage.decode(bytes);
  const command = commandFromMessage(message);
  if (command !== undefined) return command;
  const kind = bytes.length === 0 ? 'none' : `number ${Reader.create(bytes).uint32() >>> 3}`;
  throw tooOldFor(`a command of the cluster's log is of a kind (${kind})`);
}

function commandToMessage(command: ClusterCommand): ringfold.internal.IClusterCommand {
  switch (command.kind) {
    case 'found': {
      const { clusterId, partitionCount, replicationFactor, featureLevel } = command;
      const member = profileToMessage(command.member);
      return { found: { clusterId, partitionCount, replicationFactor, featureLevel, member } };
    }
    case 'join':
      return { join: { ...profileToMessage(command.member), model: declarationJson.toWire(command.model) } };
    case 'update_member':
      return { updateMember: profileToMessage(command.member) };
    case 'drain':
      return { drain: command.nodeId };
    case 'undrain':
      return { undrain: command.nodeId };
    case 'mark_dead':
      return { markDead: command.nodeId };
    case 'mark_alive':
      return { markAlive: command.nodeId };
    case 'remove':
      return { remove: command.nodeId };
    case 'set_replication_factor':
      return { setReplicationFactor: command.replicationFactor };
    case 'raise_feature_level':
      return { raiseFeatureLevel: command.featureLevel };
    case 'begin_split':
      return { beginSplit: { partition: command.partition, atHash: command.atHash } };
    case 'finish_split':
      return { finishSplit: command.child };
    case 'finish_restore': {
      const { restoreId, atMs, accounts } = command;
      const origins = command.origins.map(originToMessage);
      const model = recordedModelJson.toWire(command.model);
      return { finishRestore: { restoreId, atMs, origins, model, ...accountsToWire(accounts) } };
    }
    case 'change_access':
      return { changeAccess: { ...command, change: accessChangeToWire(command.change) } };
    case 'set_session_key':
      return { setSessionKey: command.key };
    case 'sign_out':
      return { signOut: { session: command, atMs: command.atMs } };
    case 'record_backup':
      return { recordBackup: command.backup };
    case 'record_folds':
      return { recordFolds: {} };
    case 'declare_model':
      return { declareModel: { nodeId: command.nodeId, model: declarationJson.toWire(command.model) } };
    case 'move_replica': {
      const { partition, fromNodeId, toNodeId } = command;
      return { moveReplica: { partition, fromNodeId, toNodeId } };
    }
  }
}

function commandFromMessage(message: ringfold.internal.ClusterCommand): ClusterCommand | undefined {
  switch (message.kind) {
    case 'found':
      return foundFromMessage(message.found ?? {});
    case 'join': {
      const model = declarationJson.fromWire(message.join?.model);
      return { kind: 'join', member: profileFromMessage(message.join), ...(model && { model }) };
    }
    case 'updateMember':
      return { kind: 'update_member', member: profileFromMessage(message.updateMember) };
    case 'drain':
      return { kind: 'drain', nodeId: message.drain ?? '' };
    case 'undrain':
      return { kind: 'undrain', nodeId: message.undrain ?? '' };
    case 'markDead':
      return { kind: 'mark_dead', nodeId: message.markDead ?? '' };
    case 'markAlive':
      return { kind: 'mark_alive', nodeId: message.markAlive ?? '' };
    case 'remove':
      return { kind: 'remove', nodeId: message.remove ?? '' };
    case 'setReplicationFactor':
      return { kind: 'set_replication_factor', replicationFactor: message.setReplicationFactor ?? 0 };
    case 'raiseFeatureLevel':
      return { kind: 'raise_feature_level', featureLevel: message.raiseFeatureLevel ?? 0 };
    case 'beginSplit': {
      const { partition, atHash } = message.beginSplit ?? {};
      return { kind: 'begin_split', partition: partition ?? 0, atHash: atHash ?? 0 };
    }
    case 'finishSplit':
      return { kind: 'finish_split', child: message.finishSplit ?? 0 };
    case 'moveReplica':
      return { kind: 'move_replica', ...moveFromMessage(message.moveReplica ?? {}) };
    case 'finishRestore': {
      const { restoreId, atMs, accounts, origins } = message.finishRestore ?? {};
      const model = recordedModelJson.fromWire(message.finishRestore?.model);
      return {
        kind: 'finish_restore',
        restoreId: restoreId ?? '',
        atMs: atMs ?? 0,
        accounts: accountsFromWire({ accounts }),
        origins: (origins ?? []).map(originFromMessage),
        ...(model && { model }),
      };
    }
    case 'setSessionKey':
      return { kind: 'set_session_key', key: message.setSessionKey ?? '' };
    case 'signOut': {
      const { session, atMs } = message.signOut ?? {};
      return { kind: 'sign_out', ...signedOutFromMessage(session ?? {}), atMs: atMs ?? 0 };
    }
    case 'recordBackup':
      return { kind: 'record_backup', backup: recordedBackupFromWire(message.recordBackup) };
    case 'recordFolds':
      return { kind: 'record_folds' };
    case 'declareModel': {
      const { nodeId, model } = message.declareModel ?? {};
      return { kind: 'declare_model', nodeId: nodeId ?? '', model: declarationJson.fromWire(model)! };
    }
    case 'changeAccess': {
      const { change, by, atMs } = message.changeAccess ?? {};
      return {
        kind: 'change_access',
        change: accessChangeFromWire(change ?? {}),
        by: by ?? '',
        atMs: atMs ?? 0,
      };
    }
    default:
      return undefined;
  }
}

function signedOutFromMessage({ id, expiresAtMs }: ringfold.internal.ISignedOutSession): SignedOutSession {
  return { id: id ?? '', expiresAtMs: expiresAtMs ?? 0 };
}

function moveFromMessage({ partition, fromNodeId, toNodeId }: ringfold.internal.IReplicaMove): ReplicaMove {
  return { partition: partition ?? 0, fromNodeId: fromNodeId ?? '', toNodeId: toNodeId ?? '' };
}

/** Whether each range begins where the previous one ends, which holds until the first split. */
function areInOrder(ranges: readonly KeyRange[]): boolean {
  return ranges.every(({ end }, i) => end === (ranges[i + 1]?.start ?? HASH_SPACE_SIZE));
}

function foundFromMessage(found: ringfold.internal.ClusterCommand.IFound): ClusterCommand {
  return {
    kind: 'found',
    clusterId: found.clusterId ?? '',
    partitionCount: found.partitionCount ?? 0,
    replicationFactor: found.replicationFactor ?? 0,
    featureLevel: found.featureLevel ?? 0,
    member: profileFromMessage(found.member),
  };
}

function profileToMessage(profile: MemberProfile): ringfold.internal.IMemberProfile {
  const { nodeId, addresses, zone, featureLevelMax } = profile;
  return { nodeId, addresses, zone: zone || undefined, featureLevelMax };
}

function profileFromMessage(message: ringfold.internal.IMemberProfile | null | undefined): MemberProfile {
  const { client, control, peer } = message?.addresses ?? {};
  return {
    nodeId: message?.nodeId ?? '',
    addresses: { client: client ?? '', control: control ?? '', peer: peer ?? '' },
    zone: message?.zone ?? '',
    featureLevelMax: message?.featureLevelMax ?? 0,
  };
}

function memberFromMessage(message: ringfold.internal.ClusterRecordRow.IMember): Member {
  const status = STATUS_OF_NUMBER.get(message.status ?? StatusNumber.MEMBER_STATUS_UNSPECIFIED);
  if (status === undefined)
    throw tooOldFor(`a member of the cluster has a status (number ${message.status})`);
  return { ...profileFromMessage(message.profile), status, joinedAtIndex: message.joinedAtIndex ?? 0 };
}

const NUMBER_OF_STATUS: Record<MemberStatus, number> = {
  active: StatusNumber.MEMBER_STATUS_ACTIVE,
  draining: StatusNumber.MEMBER_STATUS_DRAINING,
  dead: StatusNumber.MEMBER_STATUS_DEAD,
  removed: StatusNumber.MEMBER_STATUS_REMOVED,
};

const STATUS_OF_NUMBER = new Map(
  Object.entries(NUMBER_OF_STATUS).map(([status, number]) => [number, status as MemberStatus]),
);

function tooOldFor(what: string): RingfoldError {
  return new RingfoldError(
    'INTERNAL',
    `${what} that this version of Ringfold does not know; upgrade this node's software`,
  );
}
