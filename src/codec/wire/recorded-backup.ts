import type { RecordedBackup } from '../../core/cluster/cluster-record.js';
import type { ringfold } from '../generated/messages.js';
import { callCodec, EMPTY, plain, v1 } from '../plain.js';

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

export const recordBackupCodec = callCodec(
  plain(v1.RecordBackupRequest, { backup: recordedBackupFromWire }),
  EMPTY,
);
