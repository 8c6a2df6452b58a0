import type {
  BackupItem,
  BackupMoment,
  BeginBackupRequest,
  OpenMoment,
  OpenPart,
  PartSummary,
  ReadBackupRequest,
} from '../../core/backup-admin.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { decodeOrigin, encodeOrigin } from '../origin.js';
import { accountsFromWire, accountsToWire } from './access.js';
import { checkPartition, EMPTY } from './admin-requests.js';
import { modelSummaryFromWire, modelSummaryToWire } from './model-summary.js';

function beginBackupRequestToWire(request: BeginBackupRequest): ringfold.v1.IBeginBackupRequest {
  return request;
}

function beginBackupRequestFromWire(message: ringfold.v1.BeginBackupRequest): BeginBackupRequest {
  const { clusterId, fromHash, digestsOnly } = message;
  return { clusterId, fromHash, digestsOnly };
}

function backupMomentToWire(moment: BackupMoment): ringfold.v1.IBeginBackupResponse {
  return {
    ...moment,
    accounts: accountsToWire(moment.accounts).accounts,
    model: modelSummaryToWire(moment.model),
    origins: moment.origins.map(encodeOrigin),
    parts: [...moment.parts],
  };
}

function backupMomentFromWire(message: ringfold.v1.BeginBackupResponse): BackupMoment {
  return {
    momentId: message.momentId,
    foundedPartitionCount: message.foundedPartitionCount,
    model: modelSummaryFromWire(message.model as ringfold.v1.AggregateModel[]),
    accounts: accountsFromWire(message),
    origins: message.origins.map(decodeOrigin),
    parts: message.parts.map(openPartFromWire),
  };
}

export function openPartFromWire(message: ringfold.v1.BeginBackupResponse.IPart): OpenPart {
  const { partition, nodeId, start, end, index, mark, takenAtMs, hasConsumers } =
    message as ringfold.v1.BeginBackupResponse.Part;
  return { partition, nodeId, start, end, index, mark, takenAtMs, hasConsumers };
}

function readBackupRequestToWire(request: ReadBackupRequest): ringfold.v1.IReadBackupRequest {
  return request;
}

/** @throws INVALID_ARGUMENT */
function readBackupRequestFromWire(message: ringfold.v1.ReadBackupRequest): ReadBackupRequest {
  const { clusterId, momentId, partition, nodeId, since } = message;
  checkPartition(partition);
  return {
    clusterId,
    momentId,
    partition,
    nodeId,
    ...(since != null && { since: { index: since.index ?? 0, mark: since.mark ?? 0 } }),
  };
}

function backupItemToWire(item: BackupItem): ringfold.v1.IReadBackupResponse {
  if (item.kind === 'rows') return { chunk: item };
  if (item.kind === 'keepers') return { keepers: item.record };
  const digests = Object.entries(item.digests).map(([kind, digest]) => ({ kind, ...digest }));
  return { summary: { ...item, marks: [...item.marks], digests } };
}

function backupItemFromWire({ chunk, keepers, summary }: ringfold.v1.ReadBackupResponse): BackupItem {
  if (summary != null) return summaryFromWire(summary as ringfold.v1.ReadBackupResponse.Summary);
  if (chunk != null) {
    const { rows, firstHash, lastHash, events, values, removals } =
      chunk as ringfold.v1.ReadBackupResponse.Chunk;
    return { kind: 'rows', rows, firstHash, lastHash, events, values, removals };
  }
  if (keepers != null) return { kind: 'keepers', record: keepers };
  throw new RangeError('the node sent a part of a backup that this version of Ringfold does not know');
}

function summaryFromWire(message: ringfold.v1.ReadBackupResponse.Summary): PartSummary {
  const { restoredAtIndex, indexBase, versionsUntil, firstEventAtMs } = message;
  const digests = message.digests.map(({ kind, rows, checksum }) => [kind, { rows, checksum }]);
  return {
    kind: 'summary',
    marks: message.marks.map(({ firstIndex, mark }) => ({ firstIndex: firstIndex ?? 0, mark: mark ?? 0 })),
    restoredAtIndex,
    indexBase,
    versionsUntil,
    digests: Object.fromEntries(digests),
    firstEventAtMs: firstEventAtMs ?? undefined,
  };
}

function openMomentToWire({ momentId, nodeIds }: OpenMoment): ringfold.v1.IOpenMoment {
  return { momentId, nodeIds: [...nodeIds] };
}

function openMomentFromWire({ momentId, nodeIds }: ringfold.v1.OpenMoment): OpenMoment {
  return { momentId, nodeIds };
}

export const beginBackupCodec = {
  request: coding(ringfold.v1.BeginBackupRequest, beginBackupRequestToWire, beginBackupRequestFromWire),
  response: coding(ringfold.v1.BeginBackupResponse, backupMomentToWire, backupMomentFromWire),
};

export const readBackupCodec = {
  request: coding(ringfold.v1.ReadBackupRequest, readBackupRequestToWire, readBackupRequestFromWire),
  response: coding(ringfold.v1.ReadBackupResponse, backupItemToWire, backupItemFromWire),
};

/** For `KeepBackup` and `EndBackup`. */
export const openMomentCodec = {
  request: coding(ringfold.v1.OpenMoment, openMomentToWire, openMomentFromWire),
  response: EMPTY,
};
