import { setMaxListeners } from 'node:events';
import { encodeCursor } from '../../codec/checkpoint.js';
import { encodePeerRequest } from '../../codec/peer-request.js';
import type { Founding } from '../../codec/rows.js';
import { encodeSessionToken } from '../../codec/session-token.js';
import type { ClusterRecord } from '../../core/cluster/record.js';
import type { CustomerStore } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { isSameRange, type KeyRange } from '../../core/key-range.js';
import { type ModelSummary, summaryOf } from '../../core/model/model-summary.js';
import { markOf } from '../../core/stream/history-marks.js';
import { Semaphore } from '../../lib/semaphore.js';
import type { Partition, PartitionEnvironment } from '../../partition/partition.js';
import { FoldCache } from '../../partition/read/fold-cache.js';
import { ByteBoundedCache } from '../../partition/rows/byte-bounded-cache.js';
import { SlotKeys } from '../../partition/rows/keys.js';
import { SharedTimeSlice } from '../../partition/views/shared-time-slice.js';
import type { Membership } from '../../ports/membership.js';
import type { Metrics } from '../../ports/metrics.js';
import type { PeerTransport } from '../../ports/peer-transport.js';
import { AccountGate } from '../../service/access/account-gate.js';
import { NodeAccounts } from '../../service/access/node-accounts.js';
import { LocalMoments } from '../../service/backup/local-moments.js';
import { NodeBackups } from '../../service/backup/node-backups.js';
import { Consumers } from '../../service/consumers/consumers.js';
import { LocalPartitions } from '../../service/local-partitions.js';
import { NodeCustomerStore } from '../../service/node-customer-store.js';
import { CLUSTER_GROUP, groupOf, partitionOf } from '../../service/partition-directory.js';
import { ClashCount } from '../../service/queries/clash-count.js';
import { DeriveSchedule } from '../../service/queries/derive-schedule.js';
import { ExpirySweep } from '../../service/queries/expiry-sweep.js';
import { KEY_QUESTION, KeyQueries } from '../../service/queries/key-queries.js';
import { type NodeNumbers, reportNode } from '../../service/report-node.js';
import { NodeRestores } from '../../service/restore/node-restores.js';
import { RestoreRouting } from '../../service/restore/restore-routing.js';
import { CustomerCalls } from '../../service/routing/customer-calls.js';
import { OwnerWatch } from '../../service/routing/owner-watch.js';
import { RoutedCustomerStore } from '../../service/routing/routed-customer-store.js';
import { Routes } from '../../service/routing/routes.js';
import {
  RoutedSubscription,
  type RoutedSubscriptionOptions,
} from '../../service/subscribe/routed-subscription.js';
import { NodeStateWatches } from '../../service/watches/state-watches.js';
import { ClusterLevel } from './cluster/cluster-level.js';
import { ClusterMembership } from './cluster/cluster-membership.js';
import { ClusterProposals } from './cluster/cluster-proposals.js';
import { ClusterState } from './cluster/cluster-state.js';
import { ClusterWatch } from './cluster/cluster-watch.js';
import { foundCluster } from './cluster/identity.js';
import { NodeAdmin, statusOf } from './cluster/node-admin.js';
import { PartitionCommands } from './cluster/partition-commands.js';
import { PlacementInForce } from './cluster/placement-in-force.js';
import { Reconciler } from './cluster/reconciler.js';
import { TopologySpread } from './cluster/topology-spread.js';
import { BackgroundWriter } from './commit/background-writer.js';
import { type CommitMeter, commitMeter } from './commit/commit-meter.js';
import { GroupCommit } from './commit/group-commit.js';
import { StorageSupervisor } from './commit/storage-supervisor.js';
import { Ticker } from './commit/ticker.js';
import type { NodeParts, NodeSelf, NodeSettings } from './node-parts.js';
import { PeerService } from './peer-service.js';
import { EraseSchedule } from './replica/erase-schedule.js';
import { GroupRuntime } from './replica/group-runtime.js';
import { OpeningReplicas } from './replica/opening-replicas.js';
import { PartitionMachine } from './replica/partition-machine.js';
import type { Replica } from './replica/replica.js';
import { SlotRegistry } from './replica/slot-registry.js';
import { PartitionGrowth, pollIntervalMs } from './split/partition-growth.js';
import { PartitionSplitter } from './split/partition-splitter.js';

/** Session tokens name a partition's log; a partition that starts anew gets another generation. */
const FIRST_GENERATION = 1;
const ANTI_ENTROPY_INTERVAL_MS = 1000;
const WATCH_INTERVAL_MS = 500;
const CONSUMERS_INTERVAL_MS = 200;
const ASK_MEMBERS_INTERVAL_MS = 2000;
const SPLIT_INTERVAL_MS = 200;

/**
 * The parts of a node, each told where it finds the others, and what news of one means for the rest. `RingfoldNode`
 * lets them live.
 */
export class NodeWiring {
  readonly store: CustomerStore;
  readonly admin: NodeAdmin;
  readonly gate: AccountGate;
  readonly accounts: NodeAccounts;
  readonly watches: NodeStateWatches;
  readonly foldCache: FoldCache;
  readonly groups: GroupRuntime;
  readonly placement: PlacementInForce;
  readonly storage: StorageSupervisor;
  readonly groupCommit: GroupCommit;
  readonly slots: SlotRegistry;
  readonly opening: OpeningReplicas;
  readonly local: LocalPartitions;
  readonly localStore: NodeCustomerStore;
  readonly eraseSchedule: EraseSchedule;
  readonly deriveSchedule: DeriveSchedule;
  /** Questions that concern all customers. */
  readonly queries: KeyQueries;
  readonly consumers: Consumers;
  readonly restores: NodeRestores;
  readonly peers: PeerTransport;
  readonly membership: Membership;
  readonly service: PeerService;
  readonly spread: TopologySpread;
  readonly reconciler: Reconciler;
  readonly splitter: PartitionSplitter;
  readonly seat: ClusterMembership;
  readonly level: ClusterLevel;
  readonly tickers: readonly Ticker[];
  /** Aborted once the node closes. */
  readonly stopping = new AbortController();
  private hasJoined: () => void = () => undefined;
  /** Resolves when the record is known. */
  readonly joined = new Promise<void>((resolve) => {
    this.hasJoined = resolve;
  });
  /** Empty until it gossips. */
  advertisedGossip = '';
  proxiedRequests = 0;
  private readonly parts: NodeParts;
  private readonly settings: NodeSettings;
  private readonly writer: BackgroundWriter;
  private readonly customerCache: PartitionEnvironment['customerCache'];
  private readonly proposals: ClusterProposals;
  private readonly watch: ClusterWatch;
  private readonly ownerWatch: OwnerWatch;
  private readonly routes: Routes;
  private readonly recordListeners = new Set<() => void>();
  /** As gossip says. */
  private failedNodes: ReadonlySet<string> = new Set();
  private clusterState: ClusterState | undefined;
  private isRestorationPending = false;
  private commitMeter: CommitMeter | undefined;

  constructor(parts: NodeParts, settings: NodeSettings, identity: Founding) {
    const { clock, logger, random } = parts;
    const model = summaryOf(parts.model);
    this.parts = parts;
    this.settings = settings;
    // Each subscription listens, which is no leak to be warned of.
    setMaxListeners(0, this.stopping.signal);
    this.gate = new AccountGate({ ownNodeId: identity.nodeId, clock, digest: parts.digest });
    this.foldCache = new FoldCache(settings.foldCacheBytes);
    this.customerCache = new ByteBoundedCache(settings.customerCacheBytes);
    this.storage = new StorageSupervisor(parts.storage, { ...parts, onReopened: () => this.resume() });
    this.groupCommit = new GroupCommit({
      storage: this.storage,
      clock,
      batchSizeBytesMax: settings.batchBytesMax,
      onFailure: (error) => this.storage.handleFailure(error),
      onCommit: (...batch) => this.commitMeter?.(...batch),
      flush: () => this.groups.frames.flush(),
    });
    this.writer = new BackgroundWriter({
      wake: () => this.groupCommit.wake(this.writer),
      stoppedBy: () => this.groupCommit.stoppedBy,
    });
    this.groupCommit.addBackground(this.writer);
    this.slots = new SlotRegistry(this.storage, this.writer);

    const self: NodeSelf = {
      nodeId: identity.nodeId,
      clusterId: () => this.seat.clusterId,
      zone: settings.zone,
    };
    this.peers = parts.peers(self);
    this.membership = parts.membership(self);
    this.level = new ClusterLevel({
      clock,
      peers: this.peers,
      leaderNodeId: () => this.routes.otherLeader(CLUSTER_GROUP),
      log: () => this.clusterState?.log,
      otherMembers: () => this.seat.otherMembers(),
    });
    this.local = new LocalPartitions({
      clusterId: self.clusterId,
      environment: this.environment(),
      mailboxRequestsMax: settings.mailboxRequestsMax,
      clock,
      logger,
      notOwner: (partition) => this.groups.notOwner(groupOf(partition)),
      onDamage: ({ number }, error) => this.groups.replicas.get(groupOf(number))?.log?.stop(error),
    });
    const seed = Buffer.from(random.uuid()).readUInt32BE();
    this.groups = new GroupRuntime({
      ...settings,
      isMember: () => this.seat.clusterId !== '',
      nodeId: identity.nodeId,
      clientAddressOf: (nodeId) =>
        this.record?.members.find((one) => one.nodeId === nodeId)?.addresses.client,
      storage: this.storage,
      writes: this.writer,
      groupCommit: this.groupCommit,
      slots: this.slots,
      peers: this.peers,
      clock,
      logger,
      seed,
      logTailBytesPerGroup: settings.logTailBytesPerPartition,
      machineOf: (group, slot) => this.machineOf(group, slot),
      onReplica: (group, replica) => this.applyReplica(group, replica),
      onChange: () => this.reconciler.markChanged(),
      onUpdate: (news) => this.spread.send(news),
      newMark: () => (this.featureLevel >= FEATURE_LEVELS.historyMarks ? markOf(random.uuid()) : undefined),
      hasMissedSplit: (group) => this.splitter.hasMissed(group),
      observer: parts.observer,
    });
    this.opening = new OpeningReplicas({
      replicas: this.groups.replicas,
      clock,
      isStoreStopped: () => this.groupCommit.stoppedBy !== undefined,
      onFatal: (error) => parts.onFatal(error),
    });
    this.localStore = new NodeCustomerStore({
      directory: this.local,
      clock,
      logger,
      model: parts.model,
      scans: new Semaphore(settings.scanConcurrency),
      appendBytesMax: settings.appendBytesMax,
    });
    this.watches = new NodeStateWatches({
      clock,
      partitionOf: (customerId) => this.local.ofCustomer(customerId),
    });
    this.queries = new KeyQueries({
      model: parts.model,
      clock,
      ownNodeId: identity.nodeId,
      featureLevel: () => this.featureLevel,
      directory: this.local,
      leaderOf: (partition) => this.groups.table.leaderNodeId(groupOf(partition)),
      hasOtherReplicas: (partition) => this.routes.hasOtherReplicas(this.local.map.ranges[partition]!.start),
      ask: (nodeId, request, context, hash) =>
        this.ownerWatch.answer(nodeId, hash, context, ({ principal, deadlineMs, signal }) =>
          this.peers.call(
            { nodeId },
            encodePeerRequest({ kind: 'customer_call', method: KEY_QUESTION, request, principal }),
            { deadlineMs, signal },
          ),
        ),
    });
    this.consumers = new Consumers({
      ...{ clock, logger },
      ownNodeId: identity.nodeId,
      nodeIds: () => [identity.nodeId, ...this.seat.otherMembers()],
      leaderIds: () =>
        this.local.map.inOrder.map((number) => this.groups.table.leaderNodeId(groupOf(number))),
      level: this.level,
      isMember: () => this.record !== undefined,
      hasAccounts: () => this.gate.accounts.length > 0,
      partitions: () => this.led(),
      store: () => this.store,
      ask: (nodeId, method, request, { principal, deadlineMs, signal }) =>
        this.peers.call(
          { nodeId },
          encodePeerRequest({ kind: 'customer_call', method, request, principal }),
          { deadlineMs, signal },
        ),
    });
    const remote = new CustomerCalls(this.peers, this.localStore, clock);
    this.routes = new Routes({
      ownNodeId: identity.nodeId,
      map: () => this.local.map,
      table: this.groups.table,
      replicaOf: (group) => this.groups.replicas.get(group),
      members: () => this.membership.members(),
      replicasWanted: (group) => this.placement.current[partitionOf(group)]?.length ?? 0,
    });
    this.ownerWatch = new OwnerWatch({
      clock,
      groupOf: (customer) => this.routes.groupOfCustomer(customer),
      leaderOf: (group) => this.groups.table.leaderNodeId(group),
      seemsFailed: (nodeId) => this.failedNodes.has(nodeId),
      lastHeardMs: (nodeId) => this.groups.lastHeardMs(nodeId),
    });
    this.groups.table.follow(() => {
      this.ownerWatch.poll();
      this.consumers.poll();
    });
    this.store = new RoutedCustomerStore({
      local: this.localStore,
      remote,
      ownerWatch: this.ownerWatch,
      ownerOf: (customer) => this.routes.ownerOf(customer),
      map: () => this.local.map,
      hasOtherReplicas: (customer) => this.routes.hasOtherReplicas(customer),
      subscribe: (request, context) =>
        new RoutedSubscription(request, context, this.subscriptionRoutes(remote)).steps(),
      hasMoved: async (customerId) => {
        const partition = this.local.ofCustomer(customerId);
        await partition?.splitting.opened;
        return this.local.ofCustomer(customerId) !== partition;
      },
      confirmRefusal: (error) => this.level.confirmRefusal(error),
      onProxied: () => {
        this.proxiedRequests++;
      },
    });
    this.proposals = new ClusterProposals({
      clock,
      peers: this.peers,
      log: () => this.clusterState?.log,
      record: () => this.record,
      leaderNodeId: () => this.routes.otherLeader(CLUSTER_GROUP),
    });
    this.accounts = new NodeAccounts({
      ...parts,
      gate: this.gate,
      proposals: this.proposals,
      level: this.level,
    });
    const restoreRouting = new RestoreRouting({
      directory: this.local,
      peers: this.peers,
      ownerOf: (hash) => this.routes.ownerOf(hash),
      watched: (...call) => this.ownerWatch.answer(...call),
    });
    this.restores = new NodeRestores({
      ...parts,
      ...{ routing: restoreRouting, level: this.level, proposals: this.proposals },
      map: () => this.local.map,
      finished: () => this.gate.restore,
      led: () => this.local.all().filter(({ number }) => this.leads(groupOf(number))),
    });
    const commands = new PartitionCommands({
      clock,
      groups: this.groups,
      proposals: this.proposals,
      level: this.level,
      map: () => this.local.map,
    });
    this.seat = new ClusterMembership({
      parts,
      settings,
      identity,
      model,
      writes: this.writer,
      peers: this.peers,
      membership: this.membership,
      proposals: this.proposals,
      record: () => this.record,
      found: (unfounded) => this.found(unfounded),
      onFounded: () => this.openFounded(),
    });
    this.placement = new PlacementInForce(() => this.record, parts.makeRing);
    const backups = this.backupCalls(identity.nodeId, model);
    this.service = new PeerService({
      backups,
      identity: (asker) => ({
        ...this.seat.identity,
        isBootstrapping: settings.bootstrap,
        askerIsRemoved: this.seat.hasRemoved(asker),
        gossipAddress: this.advertisedGossip,
        model,
      }),
      featureLevel: () => this.featureLevel,
      description: (context) => this.admin.describeNode(context),
      proposals: this.proposals,
      customerCalls: remote,
      queries: this.queries,
      consumers: this.consumers,
      restores: restoreRouting,
      checkPassedOn: (principal) => this.gate.checkPassedOn(principal),
      onFrame: (nodeId, frame) => this.groups.receive(nodeId, frame),
      onDisconnected: (nodeId) => this.groups.replicas.markGone(nodeId),
      splitCopyAnswer: (question) => this.splitter.answer(question),
      partitionSnapshot: (request, context) => this.admin.serveSnapshot(request, context),
      snapshotOf: (group) => this.groups.snapshots.send(group),
      transferLeader: (group, nodeId) => commands.transferLeader(group, nodeId),
    });
    this.spread = new TopologySpread({
      clock,
      intervalMs: ANTI_ENTROPY_INTERVAL_MS,
      ownUpdates: () => this.groups.ownUpdates(),
      peers: () => this.seat.otherMembers(),
      send: (nodeId, news) => this.groups.send(nodeId, news),
    });
    this.watch = new ClusterWatch({
      clock,
      logger,
      ownNodeId: identity.nodeId,
      replaceAfterMs: settings.replaceAfterMs,
      isLeading: () => this.leads(CLUSTER_GROUP),
      record: () => this.record,
      lastHeardMs: (nodeId) => this.lastHeardMs(nodeId),
      groups: () => this.routes.allUpdates(),
      propose: (command) => this.proposals.propose(command),
    });
    this.reconciler = new Reconciler({
      clock,
      logger,
      replicas: this.groups.replicas,
      wantedOf: (group) => this.placement.wantedOf(group),
      health: () => new Map(this.membership.members().map(({ nodeId, health }) => [nodeId, health])),
      isQuarantined: (group, replica) => this.groups.isQuarantined(group, replica),
      concurrentMovesMax: settings.concurrentMoves,
    });
    const clashes = new ClashCount({
      indexes: parts.model.indexes,
      clock,
      isCounting: () => !this.local.map.isEmpty && this.leads(groupOf(this.local.map.inOrder[0]!)),
      ranges: () => this.local.map.inOrder.map((number) => this.local.map.ranges[number]!),
      page: (...page) => this.queries.keysOf(...page),
    });
    this.admin = new NodeAdmin({
      nodeId: identity.nodeId,
      softwareVersion: parts.softwareVersion,
      model,
      clock,
      groups: this.groups,
      membership: this.membership,
      peers: this.peers,
      // A partition may have been split here, and the record is still to say so.
      record: () => this.record && { ...this.record, partitions: this.local.map.ranges },
      placement: () => this.placement.current,
      movesInProgress: () => this.reconciler.movesInProgress,
      derived: () => this.deriveSchedule.status(clashes.latest),
      consumers: () => this.consumers.progress,
      publicPorts: parts.publicPorts,
      countClashes: () => clashes.refresh(),
      propose: (command) => this.proposals.propose(command),
      requireLevel: (level, what) => this.level.require(level, what),
      awaitLevel: (level) => this.level.awaitSpread(level),
      transferLeaderHere: (group, nodeId) => commands.transferLeader(group, nodeId),
      split: (partition, atHash) => commands.split(partition, atHash),
      move: (partition, fromNodeId, toNodeId) => commands.move({ partition, fromNodeId, toNodeId }),
      backups,
      snapshotHere: (request) => this.local.partition(request.partition).snapshot(request),
      followRecord: (listener) => {
        this.recordListeners.add(listener);
        return () => this.recordListeners.delete(listener);
      },
      stopping: this.stopping.signal,
    });
    this.splitter = new PartitionSplitter({
      storage: this.storage,
      clock,
      logger,
      ownNodeId: identity.nodeId,
      record: () => this.record,
      partitions: () => this.local.all(),
      replicas: this.groups.replicas,
      slots: this.slots,
      writes: this.writer,
      peers: this.peers,
      bytesPerSecond: settings.snapshotBytesPerSecond,
      isFetchingSnapshot: (partition) => this.groups.snapshots.isFetching(groupOf(partition)),
      propose: (command) => this.proposals.propose(command),
      onSplit: (split) => {
        this.local.recordSplit(split);
        this.groups.table.touch();
      },
    });
    const growth = new PartitionGrowth({
      ...{ storage: this.storage, logger, splitSizeBytes: settings.splitSizeBytes },
      ...{ ownNodeId: identity.nodeId, membership: this.membership, table: this.groups.table },
      record: () => this.record,
      partitions: () => this.served(),
      leads: (partition) => this.leads(groupOf(partition)),
      wantedOf: (partition) => this.placement.wantedOf(groupOf(partition)),
      split: (partition) => commands.split(partition, undefined),
    });
    this.tickers = [
      new Ticker(clock, SPLIT_INTERVAL_MS, () => this.splitter.poll()),
      new Ticker(clock, pollIntervalMs(identity.nodeId), () => void growth.poll()),
      new Ticker(clock, this.groups.timing.tickMs, () => {
        this.groups.tick();
        this.reconciler.tick();
        this.deriveSchedule.tick();
      }),
      new Ticker(clock, WATCH_INTERVAL_MS, () => {
        this.checkCluster();
        this.dropOutdated();
        this.restores.openFinished();
        this.gate.tick();
      }),
      new Ticker(clock, CONSUMERS_INTERVAL_MS, () => this.consumers.poll()),
      new Ticker(clock, ASK_MEMBERS_INTERVAL_MS, () => this.seat.askMembers()),
    ];
    this.deriveSchedule = new DeriveSchedule({
      partitions: () => this.led(),
      isAllowed: () => this.featureLevel >= FEATURE_LEVELS.keepers,
      intervalMs: settings.deriveIntervalMs,
      sweep: new ExpirySweep({
        projections: parts.model.projections,
        partitions: () => this.led(),
        page: (...page) => this.queries.runsOf(...page),
        clock,
      }),
      clock,
      logger,
    });
    this.eraseSchedule = new EraseSchedule({
      partitions: () => this.local.all(),
      logOf: ({ number }) => this.groups.replicas.get(groupOf(number))?.log,
      snapshotsOf: ({ number }) => this.groups.snapshots.sentNow(groupOf(number)),
      writes: this.writer,
      clearSlots: (isStopped) => this.slots.clear(isStopped),
      clock,
      logger,
      withinMs: settings.eraseWithinMs,
    });
  }

  private backupCalls(ownNodeId: string, model: ModelSummary): NodeBackups {
    const { clock, random } = this.parts;
    const moments = new LocalMoments({
      ...{ ownNodeId, clock, storage: this.storage, writes: this.writer },
      partition: (number) => this.local.partition(number),
      leadingLog: (number) => {
        // A log that a full disk has stopped still answers reads, if it has no other voter.
        const log = this.groups.replicas.get(groupOf(number))?.log;
        return log?.raft.role === 'leader' ? log : undefined;
      },
      stopping: this.stopping.signal,
    });
    return new NodeBackups({
      ...{ ownNodeId, clock, random, moments, model, peers: this.peers },
      record: () => this.record,
      map: () => this.local.map,
      leaderOf: (number) => this.groups.table.leaderNodeId(groupOf(number)),
      requireLevel: (level, what) => this.level.require(level, what),
    });
  }

  /** Where this node leads. */
  private dropOutdated(): void {
    for (const partition of this.led()) {
      partition.expire().catch((thrown: unknown) => {
        const { code, message } = RingfoldError.from(thrown);
        const { logger } = this.parts;
        logger.debug({ partition: partition.number, code }, `values could not be expired yet: ${message}`);
      });
      partition.retain().catch((thrown: unknown) => {
        const { code, message, retryable } = RingfoldError.from(thrown);
        const { logger } = this.parts;
        const level = retryable ? 'debug' : 'warn';
        logger[level]({ partition: partition.number, code }, `a stream could not be cut: ${message}`);
      });
    }
  }

  /** Undefined until the node has heard of its cluster. */
  get record(): ClusterRecord | undefined {
    return this.clusterState?.record;
  }

  get featureLevel(): number {
    return this.level.known;
  }

  get leaderlessPartitions(): number {
    return this.local.map.inOrder.filter((partition) => !this.groups.hasLeader(groupOf(partition))).length;
  }

  /** Counts from now on, and lets each scrape ask. */
  meter(metrics: Metrics, isReady: () => boolean): void {
    this.commitMeter = commitMeter(metrics);
    metrics.onScrape((report) => reportNode(report, this.numbers(isReady())));
  }

  private numbers(isReady: boolean): NodeNumbers {
    const { groups, parts, seat, record } = this;
    const replicas = [...groups.replicas.all()];
    const clusterReplica = groups.replicas.get(CLUSTER_GROUP);
    return {
      node: {
        nodeId: seat.identity.nodeId,
        clusterId: seat.clusterId,
        softwareVersion: parts.softwareVersion,
      },
      isReady,
      cluster: record && {
        members: record.members,
        partitions: this.local.map.inOrder.length,
        leaderlessPartitions: this.leaderlessPartitions,
      },
      consumers: this.consumers.progress,
      isStoreStopped: this.groupCommit.stoppedBy !== undefined,
      storeFreeBytes: parts.freeBytes?.(),
      backupAgeMs: this.admin.lastBackup?.ageMs,
      mailboxes: replicas.map(({ log }) => log?.waitingCount ?? 0),
      intake: this.localStore.intakeNumbers,
      waitingAppendBytes: this.localStore.waitingAppendBytes,
      foldCache: this.foldCache,
      replicas: replicas.filter(({ group }) => group !== CLUSTER_GROUP).map(statusOf),
      clusterReplica: clusterReplica && statusOf(clusterReplica),
      movesInProgress: this.reconciler.movesInProgress,
      raft: groups,
      snapshots: groups.snapshots,
      peers: this.peers.traffic,
      gossipMembers: this.membership.members(),
      gossipDatagrams: this.membership.traffic,
      proxiedRequests: this.proxiedRequests,
      watches: this.watches,
    };
  }

  /** The store was opened anew after a failure: what memory says of it is void. */
  private resume(): void {
    if (this.stopping.signal.aborted) return;
    this.clearCaches();
    this.slots.reload();
    this.groupCommit.resume();
    this.opening.beginAnew();
  }

  private clearCaches(): void {
    this.foldCache.clear();
    this.customerCache.clear();
  }

  // ---- replicas

  private environment(): Omit<PartitionEnvironment, 'onDamage'> {
    const { model, clock, random, digest } = this.parts;
    return {
      storage: this.storage,
      model,
      clock,
      random,
      digest,
      writes: this.writer,
      foldCache: this.foldCache,
      customerCache: this.customerCache,
      tailSizeBytesMax: this.settings.tailBytesPerPartition,
      sessionToken: (range, { index, mark }) =>
        encodeSessionToken({
          clusterId: this.seat.clusterId,
          partition: this.local.map.foundedNumberOf(range.start),
          generation: FIRST_GENERATION,
          index,
          mark,
          range: this.isAsFounded(range) ? undefined : range,
        }),
      encodeCursor,
      featureLevel: () => this.featureLevel,
      turns: new SharedTimeSlice(clock),
      splits: {
        splitOffAt: (...split) => this.splitter.splitOffAt(...split),
        putReplica: (...split) => this.splitter.putReplica(...split),
        open: (partition, child) => this.splitter.open(partition, child),
      },
      finishedRestoreId: () => this.gate.restore?.restoreId,
      onRestoration: () => this.handleRestoration(),
      onViewProblem: (definition, error) => this.deriveSchedule.recordFailure(definition, error),
    };
  }

  private isAsFounded(range: KeyRange): boolean {
    const { map } = this.local;
    return isSameRange(range, map.foundedRange(map.foundedNumberOf(range.start)));
  }

  private machineOf(group: number, slot: number): PartitionMachine | ClusterState | undefined {
    if (group !== CLUSTER_GROUP) return this.local.machineOf(group, slot);
    return new ClusterState(this.storage, new SlotKeys(slot), (record) => this.applyRecord(record));
  }

  private applyReplica(group: number, replica: Replica | undefined): void {
    const subject = replica?.subject;
    if (group === CLUSTER_GROUP) {
      this.clusterState = subject instanceof ClusterState ? subject : undefined;
      if (this.record !== undefined) this.applyRecord(this.record);
    } else {
      this.local.set(partitionOf(group), subject instanceof PartitionMachine ? subject.partition : undefined);
    }
  }

  /** A restore closes and opens all partitions at about the same time, so consumers are looked after once for many. */
  private handleRestoration(): void {
    if (this.isRestorationPending) return;
    this.isRestorationPending = true;
    this.parts.clock.defer(() => {
      this.isRestorationPending = false;
      this.consumers.poll();
    });
  }

  /** The partitions with a replica here, unless a restore has closed them. */
  private served(): Partition[] {
    return this.local.all().filter(({ restoration }) => !restoration.isClosed);
  }

  /** The partitions whose background work this node does. */
  private led(): Partition[] {
    return this.served().filter(({ number }) => this.leads(groupOf(number)));
  }

  private leads(group: number): boolean {
    return this.groups.replicas.get(group)?.isLeader === true;
  }

  // ---- the cluster

  private applyRecord(record: ClusterRecord): void {
    const isFirst = this.local.map.isEmpty;
    this.level.learn(record);
    this.local.learn(record);
    this.applyMembership();
    this.gate.learn(record);
    if (this.gate.recordIndex !== undefined) this.hasJoined();
    if (isFirst) this.opening.goOn();
    for (const nodeId of this.seat.otherMembers()) this.spread.sendAllTo(nodeId);
    for (const listener of this.recordListeners) listener();
    this.seat.applyRecord(record);
  }

  applyMembership(): void {
    const members = this.membership.members();
    this.peers.setPeers(this.seat.peerAddresses());
    const failed = members.filter(({ health }) => health === 'failed');
    this.failedNodes = new Set(failed.map(({ nodeId }) => nodeId));
    this.reconciler.markChanged();
    this.ownerWatch.poll();
  }

  /** Not while a batch is under way: these rows are written past the loop, once in a node's life. */
  private async found(unfounded: Founding): Promise<Founding> {
    const { parts, settings, storage } = this;
    const options = { ...parts, ...settings, storage, partitionCount: settings.partitions };
    return await foundCluster(options, unfounded);
  }

  private async openFounded(): Promise<void> {
    this.slots.reload();
    await this.opening.begin();
  }

  checkCluster(): void {
    this.seat.keepRecordTrue();
    this.seat.keepOlderSoftwareOut();
    this.watch.poll();
  }

  private lastHeardMs(nodeId: string): number | undefined {
    const gossiped = this.membership.members().some((one) => one.nodeId === nodeId && one.health === 'alive');
    return gossiped ? this.parts.clock.monotonicMs() : this.groups.lastHeardMs(nodeId);
  }

  private subscriptionRoutes(remote: CustomerCalls): RoutedSubscriptionOptions {
    return {
      clock: this.parts.clock,
      ownNodeId: this.seat.identity.nodeId,
      clusterId: () => this.seat.clusterId,
      origins: () => this.record?.origins ?? [],
      map: () => this.local.map,
      partition: (number) => this.local.partition(number),
      leaderOf: (number) => this.groups.table.leaderNodeId(groupOf(number)),
      serversOf: (number) => this.routes.serversOf(groupOf(number)),
      followLeaders: (listener) => this.groups.table.follow(listener),
      local: (request, context) => this.localStore.subscribe(request, context),
      remote,
      stopping: this.stopping.signal,
    };
  }
}
