import type { Founding } from '../../codec/rows.js';
import type { ClusterRecord } from '../../core/cluster/record.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { summaryOf } from '../../core/model/model-summary.js';
import { markOf } from '../../core/stream/history-marks.js';
import { assert } from '../../lib/assert.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import type { PartitionSplits } from '../../partition/partition.js';
import { SlotKeys } from '../../partition/rows/keys.js';
import { sleep } from '../../ports/clock.js';
import type { Catalog, Engine, ServiceAddresses } from '../../ports/engine.js';
import type { Membership } from '../../ports/membership.js';
import type { Metrics } from '../../ports/metrics.js';
import type { PeerTransport } from '../../ports/peer-transport.js';
import { Ticker } from '../../ports/ticker.js';
import { ClusterLevel } from './cluster/cluster-level.js';
import { ClusterMembership } from './cluster/cluster-membership.js';
import { ClusterProposals } from './cluster/cluster-proposals.js';
import { ClusterState } from './cluster/cluster-state.js';
import { ClusterWatch } from './cluster/cluster-watch.js';
import { foundCluster, identityAtStart } from './cluster/identity.js';
import { PartitionCommands } from './cluster/partition-commands.js';
import { PlacementInForce } from './cluster/placement-in-force.js';
import { RaftAdmin, statusOf } from './cluster/raft-admin.js';
import { RaftOwnership } from './cluster/raft-ownership.js';
import { RaftPeers } from './cluster/raft-peers.js';
import { Reconciler } from './cluster/reconciler.js';
import { SOFTWARE_QUESTION, softwareAnswer } from './cluster/software-levels.js';
import { TopologySpread } from './cluster/topology-spread.js';
import { BackgroundWriter } from './commit/background-writer.js';
import { type CommitMeter, commitMeter } from './commit/commit-meter.js';
import { GroupCommit } from './commit/group-commit.js';
import { StorageSupervisor } from './commit/storage-supervisor.js';
import { CLUSTER_GROUP, groupOf, partitionOf } from './groups.js';
import { PeerService } from './peer-service.js';
import type { NodeSelf, RaftParts, RaftSettings } from './raft-parts.js';
import { EraseSchedule } from './replica/erase-schedule.js';
import { GroupRuntime } from './replica/group-runtime.js';
import { OpeningReplicas } from './replica/opening-replicas.js';
import { PartitionMachine } from './replica/partition-machine.js';
import type { Replica } from './replica/replica.js';
import { SlotRegistry } from './replica/slot-registry.js';
import { type RaftNumbers, reportRaft } from './report-raft.js';
import { PartitionGrowth, pollIntervalMs } from './split/partition-growth.js';
import { COPY_QUESTION, PartitionSplitter } from './split/partition-splitter.js';

const ANTI_ENTROPY_INTERVAL_MS = 1000;
const WATCH_INTERVAL_MS = 500;
const ASK_MEMBERS_INTERVAL_MS = 2000;
const SPLIT_INTERVAL_MS = 200;
const HAND_OVER_POLL_MS = 10;

/** The engine that replicates each partition with Raft, into a local store on every node. */
export class RaftEngine implements Engine<LocalPartitions> {
  readonly nodeId: string;
  readonly catalog: Catalog;
  readonly ownership: RaftOwnership;
  readonly peers: RaftPeers;
  readonly storage: StorageSupervisor;
  readonly writes: BackgroundWriter;
  readonly admin: RaftAdmin;
  readonly groups: GroupRuntime;
  readonly placement: PlacementInForce;
  private readonly parts: RaftParts;
  private readonly settings: RaftSettings;
  private readonly groupCommit: GroupCommit;
  private readonly slots: SlotRegistry;
  private readonly opening: OpeningReplicas;
  private readonly eraseSchedule: EraseSchedule;
  private readonly transport: PeerTransport;
  private readonly membership: Membership;
  private readonly service: PeerService;
  private readonly spread: TopologySpread;
  private readonly reconciler: Reconciler;
  private readonly splitter: PartitionSplitter;
  private readonly seat: ClusterMembership;
  private readonly level: ClusterLevel;
  private readonly proposals: ClusterProposals;
  private readonly watch: ClusterWatch;
  private readonly tickers: readonly Ticker[];
  private readonly stopping = new AbortController();
  private readonly recordListeners = new Set<(record: ClusterRecord) => void>();
  /** Whether the node started with an empty data directory. */
  private readonly isNew: boolean;
  /** Empty until the node gossips. */
  private advertisedGossip = '';
  private localPartitions: LocalPartitions | undefined;
  private clusterState: ClusterState | undefined;
  private commitMeter: CommitMeter | undefined;

  /** @throws NODE_REMOVED, STORAGE_DAMAGED when the founding row is, STORAGE_FULL, STORAGE_FAILED */
  static async create(parts: RaftParts, settings: RaftSettings): Promise<RaftEngine> {
    return new RaftEngine(parts, settings, await identityAtStart(parts, settings));
  }

  private constructor(parts: RaftParts, settings: RaftSettings, identity: Founding) {
    const { clock, logger, random } = parts;
    const { nodeId } = identity;
    const model = summaryOf(parts.model);
    this.nodeId = nodeId;
    this.isNew = identity.clusterId === '';
    this.parts = parts;
    this.settings = settings;
    this.storage = new StorageSupervisor(parts.storage, { ...parts, onReopened: () => this.resume() });
    this.groupCommit = new GroupCommit({
      storage: this.storage,
      clock,
      batchSizeBytesMax: settings.batchBytesMax,
      onFailure: (error) => this.storage.handleFailure(error),
      onCommit: (...batch) => this.commitMeter?.(...batch),
      flush: () => this.groups.frames.flush(),
    });
    this.writes = new BackgroundWriter({
      wake: () => this.groupCommit.wake(this.writes),
      stoppedBy: () => this.groupCommit.stoppedBy,
    });
    this.groupCommit.addBackground(this.writes);
    this.slots = new SlotRegistry(this.storage, this.writes);

    const self: NodeSelf = {
      nodeId: identity.nodeId,
      clusterId: () => this.seat.clusterId,
      zone: settings.zone,
    };
    this.transport = parts.peers(self);
    this.membership = parts.membership(self);
    this.level = new ClusterLevel({
      clock,
      peers: this.transport,
      leaderNodeId: () => this.otherClusterLeader(),
      log: () => this.clusterState?.log,
      otherMembers: () => this.seat.otherMembers(),
    });
    const seed = Buffer.from(random.uuid()).readUInt32BE();
    this.groups = new GroupRuntime({
      ...settings,
      isMember: () => this.seat.clusterId !== '',
      nodeId: identity.nodeId,
      clientAddressOf: (nodeId) =>
        this.record?.members.find((one) => one.nodeId === nodeId)?.addresses.client,
      storage: this.storage,
      writes: this.writes,
      groupCommit: this.groupCommit,
      slots: this.slots,
      peers: this.transport,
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
    this.placement = new PlacementInForce(() => this.record, parts.makeRing);
    this.ownership = new RaftOwnership({
      nodeId,
      groups: this.groups,
      gossip: this.membership,
      placement: this.placement,
    });
    this.proposals = new ClusterProposals({
      clock,
      peers: this.transport,
      log: () => this.clusterState?.log,
      record: () => this.record,
      leaderNodeId: () => this.otherClusterLeader(),
    });
    const commands = new PartitionCommands({
      clock,
      groups: this.groups,
      proposals: this.proposals,
      level: this.level,
      map: () => this.ownership.map,
    });
    this.seat = new ClusterMembership({
      parts,
      settings,
      identity,
      model,
      writes: this.writes,
      peers: this.transport,
      membership: this.membership,
      proposals: this.proposals,
      record: () => this.record,
      found: (unfounded) => this.found(unfounded),
      onFounded: () => this.openFounded(),
    });
    this.peers = new RaftPeers({
      transport: this.transport,
      gossip: this.membership,
      member: this.seat,
      groups: this.groups,
    });
    this.peers.handle(SOFTWARE_QUESTION, () => softwareAnswer(this.featureLevel));
    this.peers.handle(COPY_QUESTION, (question) => this.splitter.answer(question));
    const engine = this;
    this.catalog = {
      get clusterId() {
        return engine.seat.clusterId;
      },
      get record() {
        return engine.record;
      },
      get featureLevel() {
        return engine.level.known;
      },
      follow: (listener) => {
        this.recordListeners.add(listener);
        return () => this.recordListeners.delete(listener);
      },
      propose: (command) => this.proposals.agreeOn(command),
      requireLevel: (level, what) => this.level.require(level, what),
      confirmRefusal: (error) => this.level.confirmRefusal(error),
    };
    this.service = new PeerService({
      ...{ calls: this.peers, groups: this.groups, proposals: this.proposals, commands },
      identity: (asker) => ({
        ...this.seat.identity,
        isBootstrapping: settings.bootstrap,
        askerIsRemoved: this.seat.hasRemoved(asker),
        gossipAddress: this.advertisedGossip,
        model,
      }),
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
      groups: () =>
        Array.from({ length: this.ownership.map.ranges.length + 1 }, (_, group) =>
          this.groups.table.get(group),
        ),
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
    this.peers.follow(() => this.reconciler.markChanged());
    this.admin = new RaftAdmin({
      ...{ nodeId, clock, commands, catalog: this.catalog, ownership: this.ownership },
      ...{ groups: this.groups, gossip: this.membership, transport: this.transport },
      ...{ placement: this.placement, reconciler: this.reconciler, level: this.level },
      stopping: this.stopping.signal,
    });
    this.splitter = new PartitionSplitter({
      storage: this.storage,
      clock,
      logger,
      ownNodeId: identity.nodeId,
      record: () => this.record,
      partitions: () => this.partitions.all(),
      replicas: this.groups.replicas,
      slots: this.slots,
      writes: this.writes,
      peers: this.transport,
      bytesPerSecond: settings.snapshotBytesPerSecond,
      isFetchingSnapshot: (partition) => this.groups.snapshots.isFetching(groupOf(partition)),
      propose: (command) => this.proposals.propose(command),
      onSplit: (split) => {
        this.ownership.recordSplit(split);
        this.groups.table.touch();
      },
    });
    const growth = new PartitionGrowth({
      ...{ storage: this.storage, logger, splitSizeBytes: settings.splitSizeBytes },
      ...{ ownNodeId: identity.nodeId, membership: this.membership, table: this.groups.table },
      record: () => this.record,
      partitions: () => this.partitions.served(),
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
      }),
      new Ticker(clock, WATCH_INTERVAL_MS, () => this.checkCluster()),
      new Ticker(clock, ASK_MEMBERS_INTERVAL_MS, () => this.seat.askMembers()),
    ];
    this.eraseSchedule = new EraseSchedule({
      partitions: () => this.partitions.all(),
      logOf: ({ number }) => this.groups.replicas.get(groupOf(number))?.log,
      snapshotsOf: ({ number }) => this.groups.snapshots.sentNow(groupOf(number)),
      writes: this.writes,
      clearSlots: (isStopped) => this.slots.clear(isStopped),
      clock,
      logger,
      withinMs: settings.eraseWithinMs,
    });
  }

  // ---- state

  get founding(): Founding {
    return this.seat.identity;
  }

  /** Where other nodes send frames and calls. Only after `start`. */
  get peerAddress(): string {
    return this.transport.address;
  }

  get gossipAddress(): string {
    return this.membership.address;
  }

  /** A node that cannot count towards a majority yet is not ready: an orchestrator must not stop the next one. */
  get unreadyReasons(): string[] {
    const reasons: string[] = [];
    const { stoppedBy } = this.groupCommit;
    if (stoppedBy !== undefined) reasons.push(stoppedBy.message);
    const leaderless = this.leaderlessPartitions;
    if (leaderless > 0) reasons.push(`partitions without a known leader: ${leaderless}`);
    const behind = [...this.groups.replicas.all()].filter(
      ({ activeLog }) => activeLog?.raft.isVoter && activeLog.raft.needsSnapshot,
    );
    if (behind.length > 0) reasons.push(`replicas that are still catching up: ${behind.length}`);
    for (const nodeId of this.votingPredecessors())
      reasons.push(
        `node ${nodeId} had this address before, and its replicas are not rebuilt yet. ` +
          `If its data is lost, run \`ringfold drain ${nodeId}\``,
      );
    return reasons;
  }

  /** A node that has lost its disk joins under a new id, while its old id still counts as a voter. */
  private votingPredecessors(): string[] {
    const members = this.record?.members ?? [];
    const own = members.find(({ nodeId }) => nodeId === this.nodeId);
    if (!this.isNew || own === undefined) return [];
    const groups = [CLUSTER_GROUP, ...this.ownership.map.inOrder.map(groupOf)];
    const isVoter = (nodeId: string) =>
      groups.some((group) =>
        this.groups.table
          .get(group)
          ?.configuration.replicas.some((replica) => replica.nodeId === nodeId && replica.role === 'voter'),
      );
    return members
      .filter((member) => member !== own && member.addresses.peer === own.addresses.peer)
      .map(({ nodeId }) => nodeId)
      .filter(isVoter);
  }

  private get partitions(): LocalPartitions {
    assert(this.localPartitions !== undefined, 'the engine is opened before it is used');
    return this.localPartitions;
  }

  private get record(): ClusterRecord | undefined {
    return this.clusterState?.record;
  }

  private get featureLevel(): number {
    return this.level.known;
  }

  private get leaderlessPartitions(): number {
    return this.ownership.map.inOrder.filter((partition) => !this.groups.hasLeader(groupOf(partition)))
      .length;
  }

  meter(metrics: Metrics): void {
    this.commitMeter = commitMeter(metrics);
    metrics.onScrape((report) => reportRaft(report, this.numbers()));
  }

  private numbers(): RaftNumbers {
    const { groups } = this;
    const clusterReplica = groups.replicas.get(CLUSTER_GROUP);
    return {
      leaderlessPartitions: this.record && this.leaderlessPartitions,
      isStoreStopped: this.groupCommit.stoppedBy !== undefined,
      storeFreeBytes: this.parts.freeBytes?.(),
      mailboxes: [...groups.replicas.all()].map(({ log }) => log?.waitingCount ?? 0),
      replicas: this.admin.localCopies(),
      clusterReplica: clusterReplica && statusOf(clusterReplica),
      movesInProgress: this.reconciler.movesInProgress,
      raft: groups,
      snapshots: groups.snapshots,
      peers: this.transport.traffic,
      gossipMembers: this.membership.members(),
      gossipDatagrams: this.membership.traffic,
    };
  }

  // ---- life cycle

  async open(partitions: LocalPartitions): Promise<void> {
    this.localPartitions = partitions;
    try {
      await this.opening.begin();
      for (const partition of partitions.all()) await partition.checkTruncations();
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      this.stopping.abort();
      this.opening.close();
      this.groups.close(error);
      throw error;
    }
  }

  /** Before `start`. @throws DATA_DIRECTORY_IN_USE when another process runs with a copy of this node's data */
  refuseTwin(): Promise<void> {
    return this.seat.refuseTwin();
  }

  async start(addresses: ServiceAddresses): Promise<void> {
    const { transport, membership, seat } = this;
    await transport.start(this.service);
    seat.start(addresses);
    await membership.start();
    this.advertisedGossip = this.parts.advertised(membership.address);
    membership.follow(() => this.peers.refresh());
    // Who is known already is no news to be told; without a record nothing else says where others are.
    this.peers.refresh();
    membership.seek(this.settings.join);
    // Others find this node by what the record says of it.
    this.checkCluster();
    seat.askMembers();
    for (const ticker of this.tickers) ticker.start();
    this.spread.start();
    this.eraseSchedule.start();
    seat.joinIfNeeded();
  }

  async handOver(withinMs: number): Promise<void> {
    const { clock } = this.parts;
    const endsAtMs = clock.monotonicMs() + withinMs;
    while (this.reconciler.handOver() > 0 && clock.monotonicMs() < endsAtMs) {
      await sleep(clock, HAND_OVER_POLL_MS);
    }
  }

  async close(): Promise<void> {
    if (this.stopping.signal.aborted) return;
    this.stopping.abort();
    this.opening.close();
    this.seat.stop();
    this.spread.stop();
    for (const ticker of this.tickers) ticker.stop();
    await this.eraseSchedule.stop();
    await this.membership.close();
    await this.groups.snapshots.stop();
    await this.groupCommit.close();
    this.groups.close(new RingfoldError('UNAVAILABLE', 'the node has stopped'));
    await this.transport.close();
    await this.storage.close();
  }

  /** The store was opened anew after a failure: what memory says of it is void. */
  private resume(): void {
    if (this.stopping.signal.aborted) return;
    this.partitions.clearCaches();
    this.slots.reload();
    this.groupCommit.resume();
    this.opening.beginAnew();
  }

  // ---- replicas

  private machineOf(group: number, slot: number): PartitionMachine | ClusterState | undefined {
    if (group === CLUSTER_GROUP)
      return new ClusterState(this.storage, new SlotKeys(slot), (record) => this.applyRecord(record));
    if (this.ownership.map.isEmpty) return undefined;
    const splits: PartitionSplits = {
      splitOffAt: (...split) => this.splitter.splitOffAt(...split),
      putReplica: (...split) => this.splitter.putReplica(...split),
      open: (partition, child) => this.splitter.open(partition, child),
    };
    const stopLog = (error: RingfoldError) => this.groups.replicas.get(group)?.log?.stop(error);
    const partition = this.partitions.create(partitionOf(group), slot, splits, stopLog);
    return new PartitionMachine(partition, this.settings.mailboxRequestsMax);
  }

  private applyReplica(group: number, replica: Replica | undefined): void {
    const subject = replica?.subject;
    if (group === CLUSTER_GROUP) {
      this.clusterState = subject instanceof ClusterState ? subject : undefined;
      if (this.record !== undefined) this.applyRecord(this.record);
    } else {
      this.partitions.set(
        partitionOf(group),
        subject instanceof PartitionMachine ? subject.partition : undefined,
      );
    }
  }

  private leads(group: number): boolean {
    return this.groups.replicas.get(group)?.isLeader === true;
  }

  // ---- the cluster

  private applyRecord(record: ClusterRecord): void {
    const isFirst = this.ownership.map.isEmpty;
    this.level.learn(record);
    this.ownership.learn(record);
    this.peers.refresh();
    for (const listener of this.recordListeners) listener(record);
    if (isFirst) this.opening.goOn();
    for (const nodeId of this.seat.otherMembers()) this.spread.sendAllTo(nodeId);
    this.seat.applyRecord(record);
  }

  private otherClusterLeader(): string | undefined {
    const leader = this.groups.table.leaderNodeId(CLUSTER_GROUP);
    return leader === this.nodeId ? undefined : leader;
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

  private checkCluster(): void {
    this.seat.keepRecordTrue();
    this.seat.keepOlderSoftwareOut();
    this.watch.poll();
  }

  private lastHeardMs(nodeId: string): number | undefined {
    const gossiped = this.membership.members().some((one) => one.nodeId === nodeId && one.health === 'alive');
    return gossiped ? this.parts.clock.monotonicMs() : this.groups.lastHeardMs(nodeId);
  }
}
