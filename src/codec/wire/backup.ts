import type {
  BackupItem,
  BackupMoment,
  BeginBackupRequest,
  ReadBackupRequest,
} from '../../core/backup-admin.js';
import { decodeOrigin, encodeOrigin } from '../origin.js';
import { callCodec, checked, EMPTY, each, plain, reshaped, v1 } from '../plain.js';
import { recordedModelJson } from '../recorded-model.js';
import { accountsFromWire, accountsToWire } from './access.js';
import { checkPartition } from './admin-requests.js';

export const beginBackupCodec = callCodec<BeginBackupRequest, BackupMoment>(
  plain(v1.BeginBackupRequest),
  plain(v1.BeginBackupResponse, {
    accounts: {
      toWire: (accounts: BackupMoment['accounts']) => accountsToWire(accounts).accounts,
      fromWire: (accounts) => accountsFromWire({ accounts }),
    },
    origins: each({ toWire: encodeOrigin, fromWire: decodeOrigin }),
    recordedModel: recordedModelJson,
  }),
);

export const readBackupCodec = callCodec<ReadBackupRequest, BackupItem>(
  plain(v1.ReadBackupRequest, { partition: checked(checkPartition) }),
  reshaped(plain(v1.ReadBackupResponse), backupItemToWire, backupItemFromWire),
);

function backupItemToWire(item: BackupItem): v1.ReadBackupResponse {
  if (item.kind === 'rows') return { chunk: item };
  if (item.kind === 'keepers') return { keepers: item.record };
  const digests = Object.entries(item.digests).map(([kind, digest]) => ({ kind, ...digest }));
  return { summary: { ...item, digests } };
}

function backupItemFromWire({ chunk, keepers, summary }: v1.ReadBackupResponse): BackupItem {
  if (summary !== undefined) {
    const digests = Object.fromEntries(summary.digests.map(({ kind, ...digest }) => [kind, digest]));
    return { kind: 'summary', ...summary, digests, firstEventAtMs: summary.firstEventAtMs };
  }
  if (chunk !== undefined) return { kind: 'rows', ...chunk };
  if (keepers !== undefined) return { kind: 'keepers', record: keepers };
  throw new RangeError('the node sent a part of a backup that this version of Ringfold does not know');
}

/** For `KeepBackup` and `EndBackup`. */
export const openMomentCodec = callCodec(plain(v1.OpenMoment), EMPTY);
