import type { BackupRestores } from '../core/backup-restore.js';
import type { EventConsumers } from '../core/consumers.js';
import type { CustomerQueries } from '../core/customer-queries.js';
import type { CallContext, CustomerStore } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type { RouteUpdate } from '../core/routes.js';
import type { StateWatches } from '../core/state-watch.js';
import type { CallEnvironment } from './call-environment.js';

/** What the handlers of the customer store work with. */
export interface ServiceEnvironment extends CallEnvironment {
  store: CustomerStore;
  queries: CustomerQueries;
  consumers: EventConsumers;
  /** Default: they are refused. */
  restores?: BackupRestores;
  /** Who owns what, until the context's signal says to stop. */
  routes: (context: CallContext) => AsyncIterable<RouteUpdate>;
  /** For clients that keep states. Default: nothing is watched. */
  watches?: StateWatches;
}

const refuse = () =>
  Promise.reject(new RingfoldError('INVALID_ARGUMENT', 'this server does not answer for all customers'));
export const NO_QUERIES: CustomerQueries = { find: refuse, readProjection: refuse };
export const NO_RESTORES: BackupRestores = { restoreBackup: refuse, isFinished: () => false };
export const NO_CONSUMERS: EventConsumers = {
  ...{ takeEvents: refuse, finishEvents: refuse, listConsumers: refuse, changeConsumer: refuse },
};
