import type { AccessAdmin } from '../../core/access/access-admin.js';
import type { Gate } from '../../core/access/gate.js';
import type { BackupRestores } from '../../core/backup-restore.js';
import type { ClusterAdmin } from '../../core/cluster-admin.js';
import type { EventConsumers } from '../../core/consumers.js';
import type { CustomerQueries } from '../../core/customer-queries.js';
import type { CustomerStore } from '../../core/customer-store.js';
import { guardedAccounts, guardedAdmin } from './guarded-admin.js';
import { guardedConsumers } from './guarded-consumers.js';
import { type GuardOptions, guardedQueries, guardedStore } from './guarded-store.js';

export interface Services {
  store: CustomerStore;
  queries: CustomerQueries;
  consumers: EventConsumers;
  restores: BackupRestores;
  admin: ClusterAdmin;
  accounts: AccessAdmin;
}

/** What ports serve: the node's services behind the checks of rights, and the gate that names their callers. */
export function guardedServices(services: Services, options: GuardOptions): Services & { gate: Gate } {
  return {
    gate: options.gate,
    store: guardedStore(services.store, options),
    queries: guardedQueries(services.queries, options),
    consumers: guardedConsumers(services.consumers, options),
    restores: guardedRestores(services.restores, options),
    admin: guardedAdmin(services.admin, options),
    accounts: guardedAccounts(services.accounts, options.gate),
  };
}

function guardedRestores(restores: BackupRestores, { gate }: GuardOptions): BackupRestores {
  return {
    isFinished: (restoreId) => restores.isFinished(restoreId),
    async restoreBackup(step, context) {
      // A finished restore only reports that it is finished, and its accounts may have locked its caller out.
      if (!restores.isFinished(step.restoreId)) gate.callerOf(context.principal)?.needOperate();
      return await restores.restoreBackup(step, context);
    },
  };
}
