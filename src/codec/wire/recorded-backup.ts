import type { RecordedBackup } from '../../core/cluster/record.js';
import type { RecordBackupRequest } from '../../core/cluster-admin.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { EMPTY } from './admin-requests.js';

export function recordedBackupFromWire(
  message: ringfold.v1.IRecordedBackup | null | undefined,
): RecordedBackup {
  const otherClusterIds = message?.otherClusterIds ?? [];
  return {
    id: message?.id ?? '',
    location: message?.location ?? '',
    takenAtMs: message?.takenAtMs ?? 0,
    ...(otherClusterIds.length > 0 && { otherClusterIds }),
  };
}

function recordBackupRequestFromWire(message: ringfold.v1.RecordBackupRequest): RecordBackupRequest {
  return { clusterId: message.clusterId, backup: recordedBackupFromWire(message.backup) };
}

function recordBackupRequestToWire(request: RecordBackupRequest): ringfold.v1.IRecordBackupRequest {
  return request;
}

export const recordBackupCodec = {
  request: coding(ringfold.v1.RecordBackupRequest, recordBackupRequestToWire, recordBackupRequestFromWire),
  response: EMPTY,
};
