import type { Submitter } from '../api/call.js';
import { CALLS, type Calls } from '../api/calls.js';
import { CONSUMER_CALLS } from '../api/consumer-calls.js';
import type { Empty } from '../codec/plain.js';
import type { AccessAdmin } from '../core/access/access-admin.js';
import { ALL } from '../core/access/account.js';
import type { BackupRestores } from '../core/backup-restore.js';
import { NO_MODEL, otherCodeIn } from '../core/cluster/recorded-model.js';
import type { ClusterAdmin } from '../core/cluster-admin.js';
import type { EventConsumers } from '../core/consumers.js';
import type { CustomerQueries } from '../core/customer-queries.js';
import { runningModel } from '../core/describe-model.js';
import { RingfoldError } from '../core/errors.js';
import { FEATURE_LEVELS } from '../core/feature-levels.js';
import { type ModelSchema, modelSchema } from '../core/model/json-schema.js';
import type { Model } from '../core/model/model.js';
import { modelCodeFingerprint } from '../core/model/state-code.js';
import { modelNames } from '../core/model-names.js';
import { readableModel } from '../core/readable-model.js';
import {
  checkOrdinary,
  checkOrdinaryAppend,
  checkOrdinaryIndex,
  checkOrdinaryWrite,
} from '../core/reserved-names.js';
import type { Engine } from '../ports/engine.js';
import type { Handlers } from './dispatch.js';
import type { ErasureReports } from './erasure/erasure-reports.js';
import type { NodeCustomerStore } from './node-customer-store.js';
import type { FeatureHandlers } from './node-features.js';
import type { BuildSurvey } from './queries/build-survey.js';
import { methodsOf } from './service-methods.js';

/** The parts of a node that answer calls. None of them checks rights. */
export interface Services {
  /** Its public methods are the handlers of the calls with their names. */
  readonly store: NodeCustomerStore;
  /** Streams that cover many partitions. They replace the store's methods, which serve only this node's partitions. */
  readonly streams: Pick<Calls, 'subscribe' | 'export' | 'watchRoutes'>;
  readonly model: Model;
  readonly builtInModel: Model;
  readonly startedAtMs: number;
  readonly catalog: Pick<Engine['catalog'], 'featureLevel' | 'record'>;
  readonly queries: CustomerQueries;
  readonly builds: Pick<BuildSurvey, 'cluster'>;
  readonly consumers: EventConsumers;
  readonly features: FeatureHandlers;
  readonly restores: BackupRestores;
  readonly erasure: Pick<ErasureReports, 'awaitErasure'>;
  readonly admin: ClusterAdmin;
  readonly accounts: AccessAdmin;
}

/** Returns the handler of every call. A call of the table that has no handler here does not compile. */
export function handlersOf({
  store,
  streams,
  model,
  builtInModel,
  startedAtMs,
  catalog,
  queries,
  builds,
  consumers,
  features,
  restores,
  erasure,
  admin,
  accounts,
}: Services) {
  // A large model takes most of a second to convert.
  const schemas = new Map<boolean, ModelSchema>();
  return {
    ...methodsOf(store, CALLS),
    ...methodsOf(consumers, CONSUMER_CALLS),
    ...streams,
    ...features,
    getReadableModel: async ({ withOutline, withNames, withBuilds, withSchema, isMasked = false }) => ({
      ...readableModel(model, undefined),
      ...(catalog.featureLevel >= FEATURE_LEVELS.anyAggregate && { otherAggregates: [ALL] }),
      otherCode: otherCodeIn(catalog.record?.model ?? NO_MODEL, modelCodeFingerprint(model.aggregates)),
      ...(withOutline && {
        outline: { ...runningModel(model, builtInModel, startedAtMs), recorded: catalog.record?.model },
      }),
      ...(withNames && { names: modelNames(model, builtInModel) }),
      ...(withSchema && {
        schema: schemas.getOrInsertComputed(isMasked, () => modelSchema(model, { isMasked })),
      }),
      ...(withBuilds && { builds: await builds.cluster() }),
    }),
    find: (request, context) => queries.find(request, context),
    readProjection: (request, context) => queries.readProjection(request, context),
    readTotals: (request, context) => queries.readTotals(request, context),
    restoreBackup: (step, context) => restores.restoreBackup(step, context),
    awaitErasure: (request, context) => erasure.awaitErasure(request, context),
    listAccounts: (_, context) => accounts.listAccounts(context),
    changeAccess: (change, context) => accounts.changeAccess(change, context),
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
