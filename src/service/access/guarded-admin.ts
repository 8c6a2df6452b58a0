import type { AccessAdmin } from '../../core/access/access-admin.js';
import type { ClusterAdmin } from '../../core/cluster-admin.js';
import type { CallContext } from '../../core/customer-store.js';
import type { AccountGate } from './account-gate.js';
import type { GuardOptions } from './guarded-store.js';

/** Lets only operators through. */
export function guardedAdmin(admin: ClusterAdmin, { gate, readLog }: GuardOptions): ClusterAdmin {
  const checked = (context: CallContext) => ofOperator(context, gate);
  return {
    describeCluster: async (context) => admin.describeCluster(checked(context)),
    async describeNode(context, nodeId) {
      // A node that is joining knows no accounts, and holds nothing.
      const isEmpty = gate.recordIndex === undefined && nodeId === undefined;
      return await admin.describeNode(isEmpty ? context : checked(context), nodeId);
    },
    watchTopology: (context) => admin.watchTopology(checked(context)),
    watchMembers: (context) => admin.watchMembers(checked(context)),
    transferLeader: async (partition, nodeId, context) =>
      admin.transferLeader(partition, nodeId, checked(context)),
    drain: async (nodeId, context) => admin.drain(nodeId, checked(context)),
    undrain: async (nodeId, context) => admin.undrain(nodeId, checked(context)),
    upgrade: async (request, context) => admin.upgrade(request, checked(context)),
    splitPartition: async (request, context) => admin.splitPartition(request, checked(context)),
    movePartition: async (request, context) => admin.movePartition(request, checked(context)),
    backups: {
      begin: async (request, context) => admin.backups.begin(request, checked(context)),
      read(request, context) {
        checked(context);
        readLog?.add(context.principal, 'snapshot', { partition: request.partition });
        return admin.backups.read(request, context);
      },
      keep: async (moment, context) => admin.backups.keep(moment, checked(context)),
      end: async (moment, context) => admin.backups.end(moment, checked(context)),
    },
    recordBackup: async (request, context) => admin.recordBackup(request, checked(context)),
    snapshot(request, context) {
      checked(context);
      readLog?.add(context.principal, 'snapshot', { partition: request.partition });
      return admin.snapshot(request, context);
    },
  };
}

/** As `guardedAdmin`. */
export function guardedAccounts(accounts: AccessAdmin, gate: AccountGate): AccessAdmin {
  return {
    listAccounts: async (context) => accounts.listAccounts(ofOperator(context, gate)),
    changeAccess: async (change, context) => accounts.changeAccess(change, ofOperator(context, gate)),
  };
}

function ofOperator(context: CallContext, gate: AccountGate): CallContext {
  gate.callerOf(context.principal)?.needOperate();
  return context;
}
