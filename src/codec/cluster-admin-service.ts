import { ringfold } from './generated/messages.js';
import { coding, methodsOf } from './method.js';
import * as access from './wire/access.js';
import * as requests from './wire/admin-requests.js';
import * as backups from './wire/backup.js';
import * as views from './wire/cluster-views.js';
import { nodeViewFromWire, nodeViewToWire } from './wire/node-view.js';
import { recordBackupRequestFromWire, recordBackupRequestToWire } from './wire/recorded-backup.js';
import * as snapshots from './wire/snapshot.js';

const v1 = ringfold.v1;

export const CLUSTER_ADMIN_SERVICE_NAME = 'ringfold.v1.ClusterAdmin';

const empty = coding(v1.DrainResponse, requests.emptyToWire, requests.emptyFromWire);
const node = coding(v1.DrainRequest, requests.nodeRequestToWire, requests.nodeRequestFromWire);
const describeNode = coding(
  v1.DescribeNodeRequest,
  requests.describeNodeRequestToWire,
  requests.describeNodeRequestFromWire,
);
const transferLeader = coding(
  v1.TransferLeaderRequest,
  requests.transferLeaderRequestToWire,
  requests.transferLeaderRequestFromWire,
);
const memberList = coding(v1.ListMembersResponse, views.memberListToWire, views.memberListFromWire);
const partitionList = coding(
  v1.ListPartitionsResponse,
  views.partitionListToWire,
  views.partitionListFromWire,
);
const nodeView = coding(v1.DescribeNodeResponse, nodeViewToWire, nodeViewFromWire);
const topologyUpdate = coding(
  v1.WatchTopologyResponse,
  views.topologyUpdateToWire,
  views.topologyUpdateFromWire,
);
const upgradeRequest = coding(
  v1.UpgradeRequest,
  requests.upgradeRequestToWire,
  requests.upgradeRequestFromWire,
);
const upgradeView = coding(v1.UpgradeResponse, views.upgradeViewToWire, views.upgradeViewFromWire);
const splitRequest = coding(
  v1.SplitPartitionRequest,
  requests.splitRequestToWire,
  requests.splitRequestFromWire,
);
const splitView = coding(v1.SplitPartitionResponse, requests.splitViewToWire, requests.splitViewFromWire);
const moveRequest = coding(v1.MovePartitionRequest, requests.moveRequestToWire, requests.moveRequestFromWire);
const backupRecord = coding(v1.RecordBackupRequest, recordBackupRequestToWire, recordBackupRequestFromWire);
const snapshotRequest = coding(
  v1.SnapshotRequest,
  snapshots.snapshotRequestToWire,
  snapshots.snapshotRequestFromWire,
);
const snapshotPiece = coding(
  v1.SnapshotResponse,
  snapshots.snapshotPieceToWire,
  snapshots.snapshotPieceFromWire,
);
const beginBackup = coding(
  v1.BeginBackupRequest,
  backups.beginBackupRequestToWire,
  backups.beginBackupRequestFromWire,
);
const backupMoment = coding(v1.BeginBackupResponse, backups.backupMomentToWire, backups.backupMomentFromWire);
const readBackup = coding(
  v1.ReadBackupRequest,
  backups.readBackupRequestToWire,
  backups.readBackupRequestFromWire,
);
const backupItem = coding(v1.ReadBackupResponse, backups.backupItemToWire, backups.backupItemFromWire);
const openMoment = coding(v1.OpenMoment, backups.openMomentToWire, backups.openMomentFromWire);
const memberEvent = coding(v1.WatchMembersResponse, views.memberEventToWire, views.memberEventFromWire);
const accessChange = coding(v1.ChangeAccessRequest, access.accessChangeToWire, access.accessChangeFromWire);
const accountList = coding(v1.AccountList, access.accountsToWire, access.accountsFromWire);

const { unary, serverStream } = methodsOf(CLUSTER_ADMIN_SERVICE_NAME);

/** The service of proto/ringfold/v1/cluster_admin.proto, in the manner of service.ts. A test holds it against the .proto. */
export const CLUSTER_ADMIN_SERVICE = {
  listMembers: unary('ListMembers', empty, memberList),
  listPartitions: unary('ListPartitions', empty, partitionList),
  describeNode: unary('DescribeNode', describeNode, nodeView),
  watchTopology: serverStream('WatchTopology', empty, topologyUpdate),
  watchMembers: serverStream('WatchMembers', empty, memberEvent),
  transferLeader: unary('TransferLeader', transferLeader, empty),
  drain: unary('Drain', node, empty),
  undrain: unary('Undrain', node, empty),
  upgrade: unary('Upgrade', upgradeRequest, upgradeView),
  splitPartition: unary('SplitPartition', splitRequest, splitView),
  movePartition: unary('MovePartition', moveRequest, empty),
  snapshot: serverStream('Snapshot', snapshotRequest, snapshotPiece),
  beginBackup: unary('BeginBackup', beginBackup, backupMoment),
  readBackup: serverStream('ReadBackup', readBackup, backupItem),
  keepBackup: unary('KeepBackup', openMoment, empty),
  endBackup: unary('EndBackup', openMoment, empty),
  recordBackup: unary('RecordBackup', backupRecord, empty),
  listAccounts: unary('ListAccounts', empty, accountList),
  changeAccess: unary('ChangeAccess', accessChange, accountList),
};
