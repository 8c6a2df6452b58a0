import type { AccessAdmin } from '../../core/access/access-admin.js';
import type { Gate } from '../../core/access/gate.js';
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
    admin: guardedAdmin(services.admin, options),
    accounts: guardedAccounts(services.accounts, options.gate),
  };
}
