import type { Handler, Submitter } from '../api/call.js';
import { CALLS, type CallName, type Calls } from '../api/calls.js';
import { CONSUMER_CALLS } from '../api/consumer-calls.js';
import { PEOPLE_CALLS } from '../api/people-calls.js';
import { SEGMENT_CALLS } from '../api/segment-calls.js';
import { WRITE_KEY_CALLS } from '../api/write-key-calls.js';
import type { Empty } from '../codec/plain.js';
import type { AccessAdmin } from '../core/access/access-admin.js';
import type { BackupRestores } from '../core/backup-restore.js';
import type { ClusterAdmin } from '../core/cluster-admin.js';
import type { EventConsumers } from '../core/consumers.js';
import type { CustomerQueries } from '../core/customer-queries.js';
import { runningModel } from '../core/describe-model.js';
import { RingfoldError } from '../core/errors.js';
import type { Model } from '../core/model/model.js';
import { readableModel } from '../core/readable-model.js';
import {
  checkOrdinary,
  checkOrdinaryAppend,
  checkOrdinaryIndex,
  checkOrdinaryWrite,
} from '../core/reserved-names.js';
import type { WriteKeyAdmin } from '../core/write-keys.js';
import type { AccessReports } from '../features/access-report/access-reports.js';
import type { Directory } from '../features/directory/directory.js';
import { personOverview } from '../features/directory/person-overview.js';
import type { NodePeople } from '../features/identity/node-people.js';
import { withRemovalCleanup } from '../features/identity/removal-cleanup.js';
import { modelNames } from '../features/model-names.js';
import { withConsentChecks } from '../features/profiles/appended-consents.js';
import { redactWithCopies } from '../features/profiles/redact-copies.js';
import type { Reporter } from '../features/reports/reporter.js';
import type { SaleSettler } from '../features/reports/sale-settler.js';
import { settleBeforeRemoval } from '../features/reports/settle-before-removal.js';
import { InnerContext } from '../features/reserved-streams.js';
import type { NodeSegments } from '../features/segments/node-segments.js';
import { undoRemoval } from '../features/webhooks/deletions-after-restore.js';
import type { DeliveryParts } from '../features/webhooks/delivery-writer.js';
import type { LostWebhooks } from '../features/webhooks/lost-webhooks.js';
import type { Logger } from '../ports/logger.js';
import type { Handlers } from './dispatch.js';
import type { ErasureReports } from './erasure/erasure-reports.js';
import type { NodeCustomerStore } from './node-customer-store.js';

/** The parts of a node that answer calls. None of them checks rights. */
export interface Services {
  /** Its public methods are the handlers of the calls with their names. */
  readonly store: NodeCustomerStore;
  /** Streams that cover many partitions. They replace the store's methods, which serve only this node's partitions. */
  readonly streams: Pick<Calls, 'subscribe' | 'export' | 'watchRoutes'>;
  readonly model: Model;
  readonly startedAtMs: number;
  readonly queries: CustomerQueries;
  readonly consumers: EventConsumers;
  readonly people: NodePeople;
  readonly reporter: Reporter;
  readonly settler: SaleSettler;
  readonly listOrders: Calls['listOrders'];
  readonly segments: NodeSegments;
  readonly directory: Directory;
  readonly accessReports: AccessReports;
  readonly restores: BackupRestores;
  readonly erasure: Pick<ErasureReports, 'awaitErasure'>;
  readonly admin: ClusterAdmin;
  readonly accounts: AccessAdmin;
  readonly writeKeys: WriteKeyAdmin;
  readonly deliveryParts: DeliveryParts;
  readonly losses: LostWebhooks;
  readonly logger: Logger;
}

/** Returns the handler of every call. A call of the table that has no handler here does not compile. */
export function handlersOf({
  store,
  streams,
  model,
  startedAtMs,
  queries,
  consumers,
  people,
  reporter,
  settler,
  listOrders,
  segments,
  directory,
  accessReports,
  restores,
  erasure,
  admin,
  accounts,
  writeKeys,
  deliveryParts,
  losses,
  logger,
}: Services) {
  const redaction = {
    streams: people.services.streams,
    updates: people.services.updates,
    profiles: people.profiles.streams,
    model,
    clock: people.services.clock,
    redactOne: store.redact.bind(store),
  };
  return {
    ...methodsOf(store, CALLS),
    ...methodsOf(consumers, CONSUMER_CALLS),
    ...methodsOf(people, PEOPLE_CALLS),
    ...methodsOf(segments, SEGMENT_CALLS),
    ...methodsOf(writeKeys, WRITE_KEY_CALLS),
    ...streams,
    ...withConsentChecks(store, people.profiles, people.services.clock, logger),
    getReadableModel: async ({ withOutline, withNames }) => ({
      ...readableModel(model, undefined),
      ...(withOutline && { outline: runningModel(model, startedAtMs) }),
      ...(withNames && { names: modelNames(model) }),
    }),
    find: (request, context) => queries.find(request, context),
    readProjection: (request, context) => queries.readProjection(request, context),
    remove: withRemovalCleanup(store, people),
    redact: (request, context) => redactWithCopies(redaction, request, context),
    removePerson: (request, context) =>
      people.removePerson(request, context, settleBeforeRemoval(people.services, settler)),
    async restore(history, context) {
      const restored = await store.restore(history, context);
      const { customerId, settlesSales, undoesRemovalsSinceMs: sinceMs } = history;
      if (!settlesSales && sinceMs === undefined) return restored;
      const inner = new InnerContext(context);
      const undoneRemoval =
        sinceMs === undefined ? undefined : await undoRemoval(deliveryParts, customerId, sinceMs, inner);
      return {
        ...restored,
        ...(undoneRemoval && { undoneRemoval }),
        ...(settlesSales && { doubtfulSales: await settler.settleRestored(customerId, inner) }),
      };
    },
    getPerson: (request, context) => people.person(request, context),
    report: (request, context) => reporter.report(request, context),
    listOrders,
    listPersons: directory.listPersons,
    getPersonOverview: personOverview(people.services.readings, segments),
    search: directory.search,
    getAccessReport: accessReports,
    async getConsumerStates(request, context) {
      accessReports.checkConsumerStates();
      return await store.getConsumerStates(request, context);
    },
    restoreBackup: (step, context) => restores.restoreBackup(step, context),
    awaitErasure: (request, context) => erasure.awaitErasure(request, context),
    listAccounts: (_, context) => accounts.listAccounts(context),
    changeAccess: (change, context) => accounts.changeAccess(change, context),
    listDeletionRequests: (_, context) => deliveryParts.deletions.list(context),
    dismissWebhookLoss: ({ id }, context) => losses.dismiss(id, context).then(() => ({})),
    ...adminHandlers(admin),
  } satisfies Handlers;
}

/**
 * Adds the checks that keep callers from changing reserved aggregates and hidden customers, or searching reserved
 * indexes. A forwarded call has passed them on the node that admitted the caller.
 */
export function withoutReserved(handlers: ReturnType<typeof handlersOf>): Handlers {
  return {
    ...handlers,
    append: checked(handlers.append, checkOrdinaryAppend),
    async checkAppends(request, context) {
      try {
        for (const append of request.appends) checkOrdinaryAppend(append);
      } catch (thrown) {
        const refusal = { status: 'refused', error: RingfoldError.from(thrown) } as const;
        return { lastRevision: undefined, hasEvents: false, checks: request.appends.map(() => refusal) };
      }
      return await handlers.checkAppends(request, context);
    },
    find(request, context) {
      checkOrdinaryIndex(request.index);
      return handlers.find(request, context);
    },
    write: checked(handlers.write, checkOrdinaryWrite),
    redact(request, context) {
      checkOrdinary(request.customerId, request.aggregateType);
      return handlers.redact(request, context);
    },
    remove: checked(handlers.remove, ({ customerId, aggregateType }) =>
      checkOrdinary(customerId, aggregateType),
    ),
  };
}

function checked<Request, Response>(
  { submit }: Submitter<Request, Response>,
  check: (request: Request) => void,
): Submitter<Request, Response> {
  return {
    submit: (request, context, reply) => {
      check(request);
      submit(request, context, reply);
    },
  };
}

export function adminHandlers(admin: ClusterAdmin) {
  const done = (): Empty => ({});
  return {
    // One view serves both calls. Each codec sends only its part.
    listMembers: (_, context) => admin.describeCluster(context),
    listPartitions: (_, context) => admin.describeCluster(context),
    describeNode: ({ nodeId, withBusiest }, context) => admin.describeNode(context, nodeId, withBusiest),
    watchTopology: (_, context) => admin.watchTopology(context),
    watchMembers: (_, context) => admin.watchMembers(context),
    transferLeader: ({ partition, toNodeId }, context) =>
      admin.transferLeader(partition, toNodeId, context).then(done),
    drain: ({ nodeId }, context) => admin.drain(nodeId, context).then(done),
    undrain: ({ nodeId }, context) => admin.undrain(nodeId, context).then(done),
    upgrade: (request, context) => admin.upgrade(request, context),
    splitPartition: (request, context) => admin.splitPartition(request, context),
    movePartition: (request, context) => admin.movePartition(request, context).then(done),
    setReplicationFactor: ({ replicationFactor }, context) =>
      admin.setReplicationFactor(replicationFactor, context).then(done),
    snapshot: (request, context) => admin.snapshot(request, context),
    beginBackup: (request, context) => admin.backups.begin(request, context),
    readBackup: (request, context) => admin.backups.read(request, context),
    keepBackup: (moment, context) => admin.backups.keep(moment, context).then(done),
    endBackup: (moment, context) => admin.backups.end(moment, context).then(done),
    recordBackup: (request, context) => admin.recordBackup(request, context).then(done),
  } satisfies Partial<Handlers>;
}

/** Takes each member of a service that is named like one of the calls as that call's handler. */
function methodsOf<Service extends object, Name extends CallName>(
  service: Service,
  calls: Record<Name, unknown>,
) {
  const members = service as Record<string, Handler>;
  const methods = Object.keys(calls).flatMap((name) => {
    const member: unknown = members[name];
    const method: Handler = (request, context) => members[name]!(request, context);
    return member === undefined ? [] : [[name, typeof member === 'function' ? method : member]];
  });
  return Object.fromEntries(methods) as Pick<Service, keyof Service & Name>;
}
