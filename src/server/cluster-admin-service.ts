import type {
  DescribeNodeRequest,
  Empty,
  NodeRequest,
  TransferLeaderRequest,
} from '../codec/wire/admin-requests.js';
import type { AccessAdmin, AccessChange } from '../core/access/access-admin.js';
import type { BeginBackupRequest, OpenMoment, ReadBackupRequest } from '../core/backup-admin.js';
import type {
  ClusterAdmin,
  MoveRequest,
  RecordBackupRequest,
  SnapshotRequest,
  SplitRequest,
  UpgradeRequest,
} from '../core/cluster-admin.js';
import type { CallContext } from '../core/customer-store.js';
import type { Admission } from './admission.js';
import type { CallEnvironment } from './call-environment.js';
import { serverStream } from './server-stream.js';
import { unary } from './unary.js';

const DONE: Empty = {};

/** The handlers of `CONTROL_CALLS`, each let in by `admission`. */
export function clusterAdminHandlers(
  admin: ClusterAdmin,
  accounts: AccessAdmin,
  admission: Admission,
  environment: CallEnvironment,
) {
  const admitted = <Request, Response>(work: (request: Request, context: CallContext) => Promise<Response>) =>
    unary(environment, (request: Request, context) =>
      admission.call(context, (bounded) => work(request, bounded)),
    );
  const watched = <Request, Item>(open: (context: CallContext, request: Request) => AsyncIterable<Item>) =>
    serverStream(environment, (request: Request, context) => admission.watch(() => open(context, request)));
  // One view serves both: each sends the part that it is named for.
  const cluster = admitted((_: Empty, context) => admin.describeCluster(context));
  return {
    listMembers: cluster,
    listPartitions: cluster,
    describeNode: admitted(({ nodeId }: DescribeNodeRequest, context) => admin.describeNode(context, nodeId)),
    watchTopology: watched((context, _: Empty) => admin.watchTopology(context)),
    watchMembers: watched((context, _: Empty) => admin.watchMembers(context)),
    transferLeader: admitted(async ({ partition, toNodeId }: TransferLeaderRequest, context) => {
      await admin.transferLeader(partition, toNodeId, context);
      return DONE;
    }),
    drain: admitted(async ({ nodeId }: NodeRequest, context) => {
      await admin.drain(nodeId, context);
      return DONE;
    }),
    undrain: admitted(async ({ nodeId }: NodeRequest, context) => {
      await admin.undrain(nodeId, context);
      return DONE;
    }),
    upgrade: admitted((request: UpgradeRequest, context) => admin.upgrade(request, context)),
    splitPartition: admitted((request: SplitRequest, context) => admin.splitPartition(request, context)),
    movePartition: admitted(async (request: MoveRequest, context) => {
      await admin.movePartition(request, context);
      return DONE;
    }),
    recordBackup: admitted(async (request: RecordBackupRequest, context) => {
      await admin.recordBackup(request, context);
      return DONE;
    }),
    listAccounts: admitted((_: Empty, context) => accounts.listAccounts(context)),
    changeAccess: admitted((change: AccessChange, context) => accounts.changeAccess(change, context)),
    beginBackup: admitted((request: BeginBackupRequest, context) => admin.backups.begin(request, context)),
    readBackup: watched((context, request: ReadBackupRequest) => admin.backups.read(request, context)),
    keepBackup: admitted(async (moment: OpenMoment, context) => {
      await admin.backups.keep(moment, context);
      return DONE;
    }),
    endBackup: admitted(async (moment: OpenMoment, context) => {
      await admin.backups.end(moment, context);
      return DONE;
    }),
    snapshot: watched((context, request: SnapshotRequest) => admin.snapshot(request, context)),
  };
}
