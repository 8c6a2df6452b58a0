/**
 * The services of a node, on any engine. A call from a port passes a dispatcher (dispatch.ts), which checks its right,
 * meters it and routes it to its handler (handlers.ts). The services behind the handlers rely on that check. Work
 * within one partition belongs in src/partition, and work across partitions or nodes belongs here. Time and chance come
 * only from ports, so the simulator can run this code.
 */

import { setMaxListeners } from 'node:events';
import type { Calls } from '../api/calls.js';
import { PEER_CALLS } from '../api/peer-calls.js';
import type { AccessAdmin } from '../core/access/access-admin.js';
import type { ClusterRecord } from '../core/cluster/cluster-record.js';
import type { ModelDeclaration } from '../core/cluster/recorded-model.js';
import type { CustomerQueries } from '../core/customer-queries.js';
import type { ReadCustomer } from '../core/customer-reading.js';
import type { RingfoldError } from '../core/errors.js';
import { FEATURE_LEVEL } from '../core/feature-levels.js';
import { declarationOf } from '../core/model/declare-model.js';
import type { LoopGuard } from '../core/model/loop-guard.js';
import type { Model } from '../core/model/model.js';
import { summaryOf } from '../core/model/model-summary.js';
import { enforcedIndexesOf } from '../core/model/unique-keys.js';
import type { PartitionMap } from '../core/partition-map.js';
import { unprotectedText } from '../core/port-protection.js';
import { Semaphore } from '../lib/async/semaphore.js';
import { expiryText, isExpired, type TlsStatus } from '../lib/network/certificate-status.js';
import { ChunkPool } from '../lib/packed-cache/chunk-pool.js';
import { ReadAhead } from '../partition/consumers/read-ahead.js';
import { ErasureRounds } from '../partition/erasure/erasure-job.js';
import { type JobObserver, JobRunner } from '../partition/jobs.js';
import { LocalPartitions } from '../partition/local-partitions.js';
import type { Partition } from '../partition/partition.js';
import { FoldCache } from '../partition/read/fold-cache.js';
import { FilterMemory } from '../partition/rows/bloom-filter.js';
import { SCAN_STEPS_MAX } from '../partition/views/derive-step.js';
import { SlowViews } from '../partition/views/slow-views.js';
import { ViewProblems } from '../partition/views/view-problems.js';
import { ViewVersions } from '../partition/views/view-versions.js';
import { WritePacer } from '../partition/views/write-pacer.js';
import type { Clock } from '../ports/clock.js';
import type { Digest } from '../ports/digest.js';
import type { Engine, ServiceAddresses } from '../ports/engine.js';
import type { Logger } from '../ports/logger.js';
import type { Metrics } from '../ports/metrics.js';
import type { Random } from '../ports/random.js';
import { Ticker } from '../ports/ticker.js';
import { AccountGate } from './access/account-gate.js';
import { NodeAccounts } from './access/node-accounts.js';
import { NodeSessions } from './access/node-sessions.js';
import { AppendMeters } from './append-meters.js';
import { LocalMoments } from './backup/local-moments.js';
import { NodeBackups } from './backup/node-backups.js';
import { Consumers } from './consumers/consumers.js';
import { RuleReasons } from './consumers/rule-reasons.js';
import { Dispatcher, type Handlers, routedHandler, type Steps } from './dispatch.js';
import { ErasureReports } from './erasure/erasure-reports.js';
import { FailedFolds, RECHECK_INTERVAL_MS } from './folds/failed-folds.js';
import { LoopingFunctions } from './folds/looping-functions.js';
import { ModelAdmission } from './folds/model-admission.js';
import { replaceChanged } from './folds/replace-changed.js';
import { handlersOf, withoutReserved } from './handlers.js';
import { ModelReport } from './model-status.js';
import { NodeAdmin } from './node-admin.js';
import { NodeCustomerStore } from './node-customer-store.js';
import type { FeatureHost, FeatureSet, FeatureSettings, NodeFeatures } from './node-features.js';
import { BuildSurvey } from './queries/build-survey.js';
import { ClashCount } from './queries/clash-count.js';
import { ExpirySweepJob } from './queries/expiry-sweep-job.js';
import { KeyQueries } from './queries/key-queries.js';
import { KeyReservations } from './queries/key-reservations.js';
import { ViewStatus } from './queries/view-status.js';
import { type NodeNumbers, reportNode } from './report-metrics.js';
import { NodeRestores } from './restore/node-restores.js';
import { RestoreRouting } from './restore/restore-routing.js';
import { serveForwardedCalls } from './routing/forwarding.js';
import { LookupRuns } from './routing/lookup-runs.js';
import { ModelFailures } from './routing/model-failures.js';
import { ModelFallback } from './routing/model-fallback.js';
import { OwnerWatch } from './routing/owner-watch.js';
import { Refolds } from './routing/refolds.js';
import { routeUpdates } from './routing/route-updates.js';
import { routedExport } from './routing/routed-export.js';
import { Router } from './routing/router.js';
import { Routes } from './routing/routes.js';
import { StandIns } from './routing/stand-ins.js';
import { SlowRequests } from './slow-requests.js';
import { routedSubscribe } from './subscribe/routed-subscription.js';
import { NodeStateWatches } from './watches/state-watches.js';

/** The settings of a node on any engine. src/config.ts has their meanings, defaults and ranges. */
export interface NodeSettings extends FeatureSettings {
  /** Default: no request is logged as slow. */
  slowMs?: number;
  foldCacheBytes: number;
  customerCacheBytes: number;
  appendBytesMax: number;
  tailBytesPerPartition: number;
  scanConcurrency: number;
  deriveIntervalMs: number;
  eraseWithinMs: number;
  acceptChange?: readonly string[];
  /** For `--watch`: a view that has changed without a new version is built again. */
  rebuildsViews?: boolean;
  /** The time between rounds of retention. Only tests set it. */
  truncationIntervalMs?: number;
  /** The most events in a step of a feed. The simulator sets it, because its events would never fill a step. */
  feedStepEventsMax?: number;
}

/** What a node needs besides its engine. */
export interface NodeParts {
  model: Model;
  /** Default: nothing stops a function of the model. */
  loopGuard?: LoopGuard | undefined;
  /** The machine's clock. The node's services get the engine's, which is built on it. */
  clock: Clock;
  random: Random;
  /** A secret 32-bit integer for the hash tables of the caches. Default: a fixed one, for tests. */
  cacheSeed?: number;
  digest: Digest;
  logger: Logger;
  softwareVersion: string;
  /** How the data ports that other machines can reach are protected. Absent when there are none. */
  publicPorts?: { hasTls: boolean; isOpenWithoutAccounts: boolean };
  /** Without accounts, the node serves other machines too. Default: only its own. */
  admitsOtherMachines?: boolean;
  /** As `AccountGateOptions.controlAddress`. */
  controlAddress?: string | undefined;
  /** Absent without TLS. */
  tls?: { readonly status: TlsStatus };
  jobObserver?: JobObserver;
  /** Called if the cluster refuses the model. The node serves nothing, and must be stopped. */
  onFatal?(error: RingfoldError): void;
}

const WATCH_INTERVAL_MS = 500;
const CONSUMERS_INTERVAL_MS = 200;

/** One node, on any engine: it puts the services together, and starts and stops them. */
export class RingfoldNode<Features extends NodeFeatures = NodeFeatures> {
  readonly engine: Engine<LocalPartitions>;
  readonly local: LocalPartitions;
  /** Every call of the table, routed to its owner, without checks of rights. */
  readonly store: Calls;
  /** As `store`, for features: these calls may also change reserved aggregates and hidden customers. */
  readonly ownCalls: FeatureHost['ownCalls'];
  /** Reads a customer at its owner. */
  readonly readCustomer: ReadCustomer;
  /** Queries across all customers. */
  readonly queries: CustomerQueries;
  readonly consumers: Consumers;
  readonly features: Features;
  readonly restores: NodeRestores;
  readonly admin: NodeAdmin;
  readonly accounts: AccessAdmin;
  readonly sessions: NodeSessions;
  /** The services above check no rights. A dispatcher with access control does, and it asks this gate. */
  readonly gate: AccountGate;
  readonly slowRequests: SlowRequests;
  readonly watches: NodeStateWatches;
  readonly foldCache: FoldCache;
  readonly admission: ModelAdmission;
  /** Resolves when the node belongs to a cluster and knows its record. From then on it answers callers. */
  readonly joined: Promise<void>;
  private readonly router: Router;
  private readonly fallback: ModelFallback;
  private readonly modelReport: ModelReport;
  private readonly handlers: Handlers;
  private readonly parts: NodeParts;
  private readonly localStore: NodeCustomerStore;
  private readonly jobs: JobRunner;
  private readonly tickers: readonly Ticker[];
  /** What the engine shows the cluster before the node becomes a member. */
  readonly #declaration: ModelDeclaration;
  readonly #appendMeters: AppendMeters;
  readonly #served = { reads: 0, writes: 0 };
  private readonly stopping = new AbortController();
  private isHandingOver = false;
  private isRestorationPending = false;

  /** @throws as `Engine.open` */
  static async open<Features extends NodeFeatures>(
    engine: Engine<LocalPartitions>,
    featureSet: FeatureSet<Features>,
    parts: NodeParts,
    settings: NodeSettings,
  ): Promise<RingfoldNode<Features>> {
    const node = new RingfoldNode(engine, featureSet, parts, settings);
    await engine.open(node.local);
    return node;
  }

  private constructor(
    engine: Engine<LocalPartitions>,
    featureSet: FeatureSet<Features>,
    given: NodeParts,
    settings: NodeSettings,
  ) {
    const failedFolds = new FailedFolds(this, engine.clock, given.logger);
    const looping = new LoopingFunctions(engine.clock, given.logger);
    const userModel = looping.guard(given.model, given.loopGuard);
    const parts = {
      ...given,
      clock: engine.clock,
      model: featureSet.modelFor(failedFolds.watch(userModel)),
    };
    const { nodeId, catalog, ownership, peers } = engine;
    const { clock, logger, random, digest } = parts;
    const model = summaryOf(parts.model);
    const stopping = this.stopping.signal;
    // Turn off Node's warning of a listener leak, because every subscription listens to this signal.
    setMaxListeners(0, stopping);
    this.engine = engine;
    this.parts = parts;

    this.gate = new AccountGate({
      ownNodeId: nodeId,
      clock,
      digest,
      health: engine.health,
      admitsOtherMachines: parts.admitsOtherMachines,
      controlAddress: parts.controlAddress,
    });
    this.accounts = new NodeAccounts({ ...parts, gate: this.gate, catalog });
    this.sessions = new NodeSessions({ ...parts, gate: this.gate, catalog });
    peers.checkCallers((principal) => this.gate.checkPassedOn(principal));
    this.joined = new Promise((resolve) => {
      catalog.follow((record) => {
        this.gate.learn(record);
        if (this.gate.recordIndex !== undefined) resolve();
      });
    });

    const declaration = declarationOf(given.model, settings.acceptChange);
    const { rebuildsViews } = settings;
    this.#declaration = rebuildsViews ? { ...declaration, definitions: [] } : declaration;
    const admission = new ModelAdmission({
      engine,
      declaration,
      logger,
      stopping,
      replaceChanged: rebuildsViews ? (record) => replaceChanged(record, declaration, local) : undefined,
      onRefused: (error) => parts.onFatal?.(error),
    });
    this.admission = admission;

    const { cacheSeed = 0 } = parts;
    this.foldCache = new FoldCache(settings.foldCacheBytes, cacheSeed);
    this.jobs = new JobRunner(clock, logger, parts.jobObserver);
    const viewProblems = new ViewProblems(logger);
    const viewVersions = new ViewVersions(parts.model, () => catalog.featureLevel);
    const ownerWatch = new OwnerWatch(engine, clock);
    const uniqueIndexes = enforcedIndexesOf(parts.model);
    const keyReserver = new KeyReservations({
      uniqueIndexes,
      model: parts.model,
      clock,
      engine,
      ownerWatch,
      partitions: { partition: (number) => local.partition(number) },
    });
    const local: LocalPartitions = new LocalPartitions(
      engine,
      {
        model: parts.model,
        clock,
        random,
        digest,
        gate: this.gate,
        jobs: this.jobs,
        erasureRounds: new ErasureRounds(clock, settings.eraseWithinMs),
        truncationIntervalMs: settings.truncationIntervalMs,
        foldCache: this.foldCache,
        readAhead: new ReadAhead(),
        customerCache: new ChunkPool(settings.customerCacheBytes, cacheSeed),
        filterMemory: new FilterMemory(),
        served: this.#served,
        tailSizeBytesMax: settings.tailBytesPerPartition,
        feedStepEventsMax: settings.feedStepEventsMax,
        scanSteps: new Semaphore(SCAN_STEPS_MAX),
        deriveIntervalMs: settings.deriveIntervalMs,
        viewProblems,
        viewVersions,
        uniqueIndexes,
        keyReserver,
        featureLevel: () => catalog.featureLevel,
        catalog,
        admission,
        slowViews: new SlowViews(clock),
        writePacer: new WritePacer(clock),
        finishedRestoreId: () => this.gate.restore?.restoreId,
        onRestoration: () => this.handleRestoration(),
      },
      logger,
    );
    this.local = local;
    this.watches = new NodeStateWatches({ clock, partitions: local });

    // ---- calls on one customer

    this.localStore = new NodeCustomerStore({
      directory: local,
      clock,
      logger,
      model: parts.model,
      scans: new Semaphore(settings.scanConcurrency),
      appendBytesMax: settings.appendBytesMax,
    });
    const routes = new Routes(engine);
    this.router = new Router(engine, local, ownerWatch, new LookupRuns(engine.peers, ownerWatch, clock));
    const standIns = new StandIns(peers, clock);
    const refolds = new Refolds({
      peers,
      router: this.router,
      local: this.localStore,
      model: parts.model,
      clock,
    });
    const failures = new ModelFailures(clock);
    this.fallback = new ModelFallback({ model: parts.model, refolds, standIns, failures });

    // ---- views and consumers

    const { builtInModel } = featureSet;
    const builds = new BuildSurvey({
      model: parts.model,
      builtInModel,
      viewVersions,
      clock,
      engine,
      partitions: local,
      jobs: this.jobs,
    });
    const queries = new KeyQueries({
      admission,
      builds,
      viewVersions,
      viewProblems,
      engine,
      partitions: local,
      ownerWatch,
      model: parts.model,
      clock,
      stopping,
    });
    this.queries = queries;
    local.addJob(new ExpirySweepJob(parts.model, clock, local, queries));
    void builds.retireReplacedViews(stopping);
    const clashes = new ClashCount({ indexes: parts.model.indexes, ownership, queries, clock });
    this.consumers = new Consumers({
      admission,
      engine,
      partitions: local,
      store: { write: (request, context) => this.store.write(request, context) },
      reasons: new RuleReasons({
        clock,
        model: parts.model,
        store: { get: (request, context) => this.store.get(request, context) },
        stages: this.localStore,
      }),
      gate: this.gate,
      model: parts.model,
      clock,
    });

    // ---- features

    const readCustomer = this.localStore.readCustomer.bind(this.localStore);
    const readAtOwner = routedHandler(PEER_CALLS.readCustomer, readCustomer, this.router);
    this.readCustomer = this.fallback.ownStatesOf(readAtOwner);
    const featureParts = {
      ...parts,
      userModel,
      localStore: this.localStore,
      queries,
      ownerWatch,
    };
    const features = featureSet.create(this, featureParts, settings);
    this.features = features;

    // ---- the operator's calls

    const routing = new RestoreRouting({
      callGate: engine.callGate,
      directory: local,
      peers,
      routes,
      ownerWatch,
    });
    this.restores = new NodeRestores({
      ...parts,
      engine,
      routing,
      partitions: local,
      gate: this.gate,
      builds,
      viewVersions,
      declaration,
    });
    const moments = new LocalMoments({ engine, partitions: local, clock, stopping });
    this.modelReport = new ModelReport(given.model, builtInModel, failures, features, {
      failed: failedFolds,
      looping,
    });
    this.admin = new NodeAdmin({
      engine,
      model,
      modelReport: this.modelReport,
      features,
      clock,
      stopping,
      partitions: local,
      backups: new NodeBackups({ engine, moments, model, clock, random }),
      views: new ViewStatus({
        model: parts.model,
        clock,
        partitions: local,
        problems: viewProblems,
        viewVersions,
        clashes,
      }),
      builds,
      consumers: this.consumers,
      jobs: this.jobs,
      unreadyReasons: () => this.readiness.reasons,
      softwareVersion: parts.softwareVersion,
      publicPorts: parts.publicPorts,
      tls: parts.tls,
    });

    // ---- dispatch

    const ownHandlers = handlersOf({
      store: this.localStore,
      streams: {
        subscribe: routedSubscribe(peers, {
          engine,
          directory: local,
          local: this.localStore,
          clock,
          stopping,
        }),
        export: routedExport(engine, this.router, this.localStore),
        watchRoutes: (_, context) => routeUpdates(this.admin.watchTopology(context), clock, engine),
      },
      model: parts.model,
      builtInModel,
      startedAtMs: clock.nowMs(),
      catalog: engine.catalog,
      queries: this.queries,
      builds,
      consumers: this.consumers,
      features: features.handlers,
      restores: this.restores,
      erasure: new ErasureReports({ engine, partitions: local, moments, clock, stopping }),
      admin: this.admin,
      accounts: this.accounts,
    });
    this.handlers = withoutReserved(ownHandlers);
    const unrouted = new Dispatcher(ownHandlers, {
      access: undefined,
      meters: undefined,
      catalog,
      clock: engine.clock,
      admission,
      router: { route: (_, local) => this.router.gated(local), routeStream: (_, local) => local },
    });
    const { slowMs = Number.POSITIVE_INFINITY } = settings;
    this.slowRequests = new SlowRequests(clock, logger, slowMs, { model: parts.model, routes });
    serveForwardedCalls(
      peers,
      { ...unrouted.calls, readCustomer: this.fallback.namingCode(readCustomer) },
      clock,
      this.slowRequests,
    );
    this.#appendMeters = new AppendMeters(clock);
    const routed = new Dispatcher(ownHandlers, {
      access: undefined,
      meters: undefined,
      appendMeters: this.#appendMeters,
      catalog,
      clock: engine.clock,
      admission,
      router: this.router,
      fallback: this.fallback,
    });
    this.ownCalls = {
      ...routed.calls,
      findReachable: (request, context) => queries.findReachable(request, context),
    };
    standIns.serve(this.ownCalls, parts.model);
    this.store = this.dispatcher({ access: undefined, meters: undefined }).calls;

    this.tickers = [
      new Ticker(clock, WATCH_INTERVAL_MS, () => {
        this.restores.openFinished();
        this.gate.tick();
        features.poll();
      }),
      new Ticker(clock, RECHECK_INTERVAL_MS, () => void failedFolds.refresh()),
      new Ticker(clock, CONSUMERS_INTERVAL_MS, () => this.consumers.poll()),
    ];
  }

  /** Returns an entrance to all of the node's calls, with the given checks and metrics. */
  dispatcher(steps: Pick<Steps, 'access' | 'meters'>): Dispatcher {
    return new Dispatcher(this.handlers, {
      ...steps,
      appendMeters: this.#appendMeters,
      catalog: this.engine.catalog,
      clock: this.engine.clock,
      admission: this.admission,
      router: this.router,
      fallback: this.fallback,
    });
  }

  // ---- state

  get proxiedRequests(): number {
    return this.router.forwardedCount;
  }

  get nodeId(): string {
    return this.engine.nodeId;
  }

  /** Empty while the node belongs to no cluster. */
  get clusterId(): string {
    return this.engine.catalog.clusterId;
  }

  get map(): PartitionMap {
    return this.engine.ownership.map;
  }

  /** The partitions with a copy here, in order of their numbers. */
  get partitions(): readonly Partition[] {
    return this.local.all();
  }

  /** Undefined until the node has heard of its cluster. */
  get record(): ClusterRecord | undefined {
    return this.engine.catalog.record;
  }

  /** Whether the node is alone, and its cluster's feature level is below this software's. */
  get isUpgradeWaiting(): boolean {
    const members = this.record?.members.filter(({ status }) => status !== 'removed');
    return members?.length === 1 && this.engine.catalog.featureLevel < FEATURE_LEVEL;
  }

  /** Partitions that do not serve, and why. */
  get quarantined(): { partition: number; reason: string }[] {
    return this.partitions.flatMap(({ number, quarantine }) =>
      quarantine === undefined ? [] : [{ partition: number, reason: quarantine.message }],
    );
  }

  /** Load balancers check this before they send callers, and orchestrators before they stop the next node. */
  get readiness(): { isReady: boolean; isPartlyReady: boolean; reasons: string[] } {
    const reasons = this.quarantined.map(({ partition, reason }) => `partition ${partition}: ${reason}`);
    if (this.isHandingOver) reasons.push('the node is stopping');
    if (this.record === undefined) reasons.push('the node does not belong to a cluster yet; it is joining');
    if (!this.admission.isOpen) reasons.push('the cluster has not admitted the model of this node');
    reasons.push(...this.engine.health.sicknesses.map(({ message }) => message));
    reasons.push(...this.engine.unreadyReasons);
    // With an expired certificate nobody can connect, so the node is not ready.
    const expired = this.parts.tls?.status.certificates.filter(isExpired) ?? [];
    reasons.push(...expired.map(expiryText));
    const isReachable = !this.isHandingOver && this.admission.isOpen && expired.length === 0;
    const isPartlyReady = isReachable && this.record !== undefined && this.engine.isPartlyReady;
    return { isReady: reasons.length === 0, isPartlyReady, reasons };
  }

  /** Counts from now on, and reports the node's state at each scrape. */
  meter(metrics: Metrics): void {
    metrics.onScrape((report) => reportNode(report, this.numbers()));
    metrics.onScrape((report) => this.features.scrape(report));
    this.engine.meter(metrics);
    this.#appendMeters.start(metrics, this.parts.model);
  }

  private numbers(): NodeNumbers {
    const { nodeId, clusterId, record } = this;
    return {
      node: { nodeId, clusterId, softwareVersion: this.parts.softwareVersion },
      isReady: this.readiness.isReady,
      health: this.engine.health,
      unsteadyNodeIds: this.engine.admin.unsteadyNodeIds ?? [],
      cluster: record && { members: this.engine.admin.members(), partitions: this.map.inOrder.length },
      consumers: this.consumers.progress,
      retentionHolds: this.local.retentionHolds,
      tls: this.parts.tls?.status,
      backupAgeMs: this.admin.lastBackup?.ageMs,
      erasure: this.local.erasureStatus,
      intake: this.localStore.intakeNumbers,
      waitingAppendBytes: this.localStore.waitingAppendBytes,
      foldCache: this.foldCache,
      served: this.#served,
      proxiedRequests: this.proxiedRequests,
      clockAheadMs: this.engine.clock.offset.aheadMs,
      watches: this.watches,
      model: this.modelReport,
    };
  }

  // ---- life cycle

  /** Joins the other nodes and starts background work. @throws ADDRESS_IN_USE, INVALID_CONFIGURATION */
  async start(addresses: ServiceAddresses): Promise<void> {
    for (const warning of this.modelReport.warnings) this.parts.logger.warn({}, warning);
    await this.engine.start(addresses, this.#declaration);
    this.engine.clock.afterStart(() => {
      if (this.stopping.signal.aborted) return;
      for (const ticker of this.tickers) ticker.start();
      this.admission.whenAdmitted(() => this.jobs.start());
    });
    this.admission.start();
    // Warn of unprotected ports after joining, because only the cluster's record says whether there are accounts.
    void this.joined.then(() => {
      for (const lack of this.admin.exposure().portsLack ?? [])
        this.parts.logger.warn({}, unprotectedText('this node', lack));
      const notice = this.parts.publicPorts && this.gate.closedNotice;
      if (notice) this.parts.logger.info({}, notice);
    });
  }

  /**
   * Hands the node's partitions to other nodes. Call before `close`, so that nobody waits for a failover. The node is
   * not ready from now on.
   */
  handOver(withinMs: number): Promise<void> {
    this.isHandingOver = true;
    return this.engine.handOver(withinMs);
  }

  /** Ends background work, then closes the engine. Idempotent. */
  async close(): Promise<void> {
    if (this.stopping.signal.aborted) return;
    this.stopping.abort();
    this.features.close();
    this.localStore.close();
    this.consumers.close();
    for (const ticker of this.tickers) ticker.stop();
    await this.jobs.stop();
    await this.engine.close();
  }

  /** A restore closes and opens all partitions at about the same time, so consumers are polled once for all of them. */
  private handleRestoration(): void {
    if (this.isRestorationPending) return;
    this.isRestorationPending = true;
    this.parts.clock.defer(() => {
      this.isRestorationPending = false;
      this.consumers.poll();
    });
  }
}
