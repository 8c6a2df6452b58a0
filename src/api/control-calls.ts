import { ABSENT_IF_EMPTY, callCodec, checked, plain, v1 } from '../codec/plain.js';
import { changeAccessCodec, listAccountsCodec } from '../codec/wire/access.js';
import {
  checkPartition,
  drainCodec,
  movePartitionCodec,
  setReplicationFactorCodec,
  splitPartitionCodec,
  transferLeaderCodec,
} from '../codec/wire/admin-requests.js';
import { beginBackupCodec, openMomentCodec, readBackupCodec } from '../codec/wire/backup.js';
import {
  listMembersCodec,
  listPartitionsCodec,
  upgradeCodec,
  watchMembersCodec,
  watchTopologyCodec,
} from '../codec/wire/cluster-views.js';
import { describeNodeCodec } from '../codec/wire/node-view.js';
import { recordBackupCodec } from '../codec/wire/recorded-backup.js';
import type { SnapshotPiece, SnapshotRequest } from '../core/cluster-admin.js';
import { call, FOR_OPERATORS, type LoggedRead, table } from './call.js';
import { WRITE_KEY_CALLS } from './write-key-calls.js';

export const CLUSTER_ADMIN_SERVICE_NAME = 'ringfold.v1.ClusterAdmin';

const snapshotCodec = callCodec<SnapshotRequest, SnapshotPiece>(
  plain(v1.SnapshotRequest, {
    partition: checked(checkPartition),
    removalsOnly: ABSENT_IF_EMPTY,
    withSuppressions: ABSENT_IF_EMPTY,
  }),
  plain(v1.SnapshotResponse, { hasSuppressions: ABSENT_IF_EMPTY, hasOptOuts: ABSENT_IF_EMPTY }),
);

/** The calls of proto/ringfold/v1/cluster_admin.proto. call.ts explains the fields. */
export const CONTROL_CALLS = table(CLUSTER_ADMIN_SERVICE_NAME, {
  listMembers: call({ kind: 'command', isDiagnostic: true, codec: listMembersCodec, ...FOR_OPERATORS }),
  listPartitions: call({ kind: 'command', isDiagnostic: true, codec: listPartitionsCodec, ...FOR_OPERATORS }),
  describeNode: call({
    kind: 'command',
    isDiagnostic: true,
    codec: describeNodeCodec,
    ...FOR_OPERATORS,
    // A joining node describes itself without credentials, because it knows no accounts yet and holds no data.
    isExempt: ({ nodeId }, { isJoining }) => isJoining && nodeId === undefined,
    filter:
      (next, { logRead }) =>
      (request, context) => {
        if (request.withBusiest) logRead(context.principal, ['busiest', {}]);
        return next(request, context);
      },
  }),
  watchTopology: call({ kind: 'stream', isEndless: true, codec: watchTopologyCodec, ...FOR_OPERATORS }),
  watchMembers: call({ kind: 'stream', isEndless: true, codec: watchMembersCodec, ...FOR_OPERATORS }),
  transferLeader: call({ kind: 'command', codec: transferLeaderCodec, ...FOR_OPERATORS }),
  drain: call({ kind: 'command', codec: drainCodec, ...FOR_OPERATORS }),
  undrain: call({ kind: 'command', codec: drainCodec, ...FOR_OPERATORS }),
  upgrade: call({ kind: 'command', codec: upgradeCodec, ...FOR_OPERATORS }),
  splitPartition: call({ kind: 'command', codec: splitPartitionCodec, ...FOR_OPERATORS }),
  movePartition: call({ kind: 'command', codec: movePartitionCodec, ...FOR_OPERATORS }),
  setReplicationFactor: call({ kind: 'command', codec: setReplicationFactorCodec, ...FOR_OPERATORS }),
  snapshot: call({
    kind: 'stream',
    readsPartitions: true,
    codec: snapshotCodec,
    ...FOR_OPERATORS,
    logAs: partitionRead,
  }),
  beginBackup: call({ kind: 'command', readsPartitions: true, codec: beginBackupCodec, ...FOR_OPERATORS }),
  readBackup: call({ kind: 'stream', codec: readBackupCodec, ...FOR_OPERATORS, logAs: partitionRead }),
  keepBackup: call({ kind: 'command', codec: openMomentCodec, ...FOR_OPERATORS }),
  endBackup: call({ kind: 'command', codec: openMomentCodec, ...FOR_OPERATORS }),
  recordBackup: call({ kind: 'command', codec: recordBackupCodec, ...FOR_OPERATORS }),
  listAccounts: call({ kind: 'command', codec: listAccountsCodec, ...FOR_OPERATORS }),
  changeAccess: call({ kind: 'command', codec: changeAccessCodec, ...FOR_OPERATORS }),
  ...WRITE_KEY_CALLS,
});

function partitionRead({ partition }: { partition: number }): LoggedRead {
  return ['snapshot', { partition }];
}
