import type { RecordedBackup } from '../../core/cluster/record.js';
import type { RecordBackupRequest } from '../../core/cluster-admin.js';
import type { ringfold } from '../generated/messages.js';

export function recordedBackupFromWire(
  message: ringfold.v1.IRecordedBackup | null | undefined,
): RecordedBackup {
  return { id: message?.id ?? '', location: message?.location ?? '', takenAtMs: message?.takenAtMs ?? 0 };
}

export function recordBackupRequestFromWire(message: ringfold.v1.RecordBackupRequest): RecordBackupRequest {
  return { clusterId: message.clusterId, backup: recordedBackupFromWire(message.backup) };
}

export function recordBackupRequestToWire(request: RecordBackupRequest): ringfold.v1.IRecordBackupRequest {
  return request;
}
