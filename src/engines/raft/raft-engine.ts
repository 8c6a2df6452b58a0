/**
 * The embedded engine. Each partition is a Raft group, and one more group keeps the cluster record. This module only
 * connects the parts: `consensus/` is the algorithm, `replica/` runs it for each group, `commit/` writes and sends for
 * all groups together, `cluster/` manages members and placement, and `health/` judges the disk and the links.
 *
 * Nothing is acknowledged or readable before a majority has it on disk. All groups of a node share one store and one
 * write loop, so one fsync serves them all.
 */

import type { Founding } from '../../codec/rows.js';
import type { ClusterRecord } from '../../core/cluster/cluster-record.js';
import type { ModelDeclaration } from '../../core/cluster/recorded-model.js';
import { RingfoldError } from '../../core/errors.js';
import { PREVIOUS_LEVEL } from '../../core/feature-levels.js';
import { summaryOf } from '../../core/model/model-summary.js';
import { assert } from '../../lib/assert.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import { SlotKeys, UNUSED_KEY } from '../../partition/rows/keys.js';
import { sleep } from '../../ports/clock.js';
import type { Engine, ServiceAddresses } from '../../ports/engine.js';
import type { Membership } from '../../ports/membership.js';
import type { Metrics } from '../../ports/metrics.js';
import { NodeHealth } from '../../ports/node-health.js';
import type { PeerTransport } from '../../ports/peer-transport.js';
import { Ticker } from '../../ports/ticker.js';
import { commitMeter } from '../engine-metrics.js';
import type { ClusterClock } from '../health/cluster-clock.js';
import { ClusterMembership } from './cluster/cluster-membership.js';
import { ClusterProposals } from './cluster/cluster-proposals.js';
import { ClusterState } from './cluster/cluster-state-machine.js';
import { CurrentPlacement } from './cluster/current-placement.js';
import { FoundingWait } from './cluster/founding-wait.js';
import { KnownCluster } from './cluster/known-cluster.js';
import { MemberHealthMonitor } from './cluster/member-health-monitor.js';
import { identityAtStart, readIdentity } from './cluster/node-identity.js';
import { OtherClusterGuard } from './cluster/other-cluster-guard.js';
import { PartitionCommands } from './cluster/partition-commands.js';
import { Reconciler } from './cluster/placement-reconciler.js';
import { RaftAdmin, statusOf } from './cluster/raft-admin.js';
import { RaftCatalog } from './cluster/raft-catalog.js';
import { RaftOwnership } from './cluster/raft-ownership.js';
import { RaftPeers } from './cluster/raft-peers.js';
import { RaftReadiness } from './cluster/raft-readiness.js';
import { StoreRaise } from './cluster/store-raise.js';
import { SOFTWARE_QUESTION, softwareAnswer } from './cluster/supported-levels.js';
import { BackgroundWriter } from './commit/background-writer.js';
import { GroupCommit } from './commit/group-commit.js';
import { OutgoingFrames } from './commit/outgoing-frames.js';
import { StorageSupervisor } from './commit/storage-supervisor.js';
import { CLUSTER_GROUP, partitionOf } from './group-ids.js';
import { HealthJudge } from './health/health-judge.js';
import { OldCopyGuard } from './old-copy/old-copy-guard.js';
import { PeerService } from './peer-service.js';
import type { NodeSelf, RaftParts, RaftSettings } from './raft-dependencies.js';
import { type RaftNumbers, reportRaft } from './raft-metrics.js';
import { EraseSchedule } from './replica/erase-schedule.js';
import { GroupRuntime } from './replica/group-runtime.js';
import { PartitionMachine } from './replica/partition-state-machine.js';
import type { Replica } from './replica/replica.js';
import { ReplicaOpener } from './replica/replica-opener.js';
import { SlotRegistry } from './replica/slot-registry.js';
import { AutomaticSplits, pollIntervalMs } from './split/automatic-splits.js';
import { COPY_QUESTION, PartitionSplitter } from './split/partition-splitter.js';

const WATCH_INTERVAL_MS = 500;
const ASK_MEMBERS_INTERVAL_MS = 2000;
const SPLIT_INTERVAL_MS = 200;
const HAND_OVER_POLL_MS = 10;

/** The engine that replicates each partition with Raft, into a local store on every node. */
export class RaftEngine implements Engine<LocalPartitions> {
  readonly nodeId: string;
  readonly health: NodeHealth;
  readonly clock: ClusterClock;
  readonly callGate: OtherClusterGuard;
  readonly catalog: RaftCatalog;
  readonly ownership: RaftOwnership;
  readonly peers: RaftPeers;
  readonly storage: StorageSupervisor;
  readonly writes: BackgroundWriter;
  readonly admin: RaftAdmin;
  readonly groups: GroupRuntime;
  readonly placement: CurrentPlacement;
  private readonly parts: RaftParts;
  private readonly settings: RaftSettings;
  private readonly cluster: KnownCluster;
  private readonly groupCommit: GroupCommit;
  private readonly slots: SlotRegistry;
  private readonly opening: ReplicaOpener;
  private readonly eraseSchedule: EraseSchedule;
  private readonly transport: PeerTransport;
  private readonly membership: Membership;
  private readonly service: PeerService;
  private readonly reconciler: Reconciler;
  private readonly splitter: PartitionSplitter;
  private readonly growth: AutomaticSplits;
  private readonly member: ClusterMembership;
  private readonly raise: StoreRaise;
  private readonly watch: MemberHealthMonitor;
  private readonly tickers: readonly Ticker[];
  private readonly stopping = new AbortController();
  private readonly readiness: RaftReadiness;
  private readonly oldCopy: OldCopyGuard;
  private readonly foundingWait: FoundingWait;
  private localPartitions: LocalPartitions | undefined;

  /** @throws NODE_REMOVED, STORAGE_DAMAGED, STORAGE_FULL, STORAGE_FAILED */
  static async create(parts: RaftParts, settings: RaftSettings): Promise<RaftEngine> {
    const isNewStore = readIdentity(parts.storage) === undefined;
    return new RaftEngine(parts, settings, await identityAtStart(parts, settings), isNewStore);
  }

  private constructor(parts: RaftParts, settings: RaftSettings, identity: Founding, isNewStore: boolean) {
    const { clock, logger, random } = parts;
    const { nodeId } = identity;
    const cluster = new KnownCluster(identity);
    const self: NodeSelf = {
      nodeId,
      clusterId: () => cluster.clusterId,
      admitsPreviousRelease: (otherNodeId) => cluster.admitsPreviousRelease(otherNodeId),
      zone: settings.zone,
    };
    const peers = parts.peers(self);
    const membership = parts.membership(self);
    this.nodeId = nodeId;
    this.health = new NodeHealth(parts.logger);
    this.parts = parts;
    this.settings = settings;
    this.cluster = cluster;
    this.transport = peers;
    this.membership = membership;

    // The store and its write loop.
    const storage = new StorageSupervisor(parts.storage, { ...parts, onReopened: () => this.resume() });
    const frames = new OutgoingFrames({ clock, peers, diskReportFor: (to) => oldCopy.reportFor(to) });
    const groupCommit = new GroupCommit({
      storage,
      clock,
      frames,
      batchSizeBytesMax: settings.batchBytesMax,
    });
    const writes = new BackgroundWriter(groupCommit, clock);
    const slots = new SlotRegistry(storage, writes);
    const common = { clock, logger, cluster, peers, membership, storage, groupCommit, writes, slots };
    this.storage = storage;
    this.groupCommit = groupCommit;
    this.writes = writes;
    this.slots = slots;

    // The Raft groups.
    const seed = Buffer.from(random.uuid()).readUInt32BE();
    const placement = new CurrentPlacement(cluster, parts.makeRing);
    const oldCopy: OldCopyGuard = new OldCopyGuard({
      ...common,
      commits: groupCommit.totals,
      health: this.health,
      placement,
      replicas: () => groups.replicas,
      mark: seed,
    });
    const groups: GroupRuntime = new GroupRuntime({
      ...settings,
      ...common,
      frames,
      random,
      observer: parts.observer,
      seed,
      logTailBytesPerGroup: settings.logTailBytesPerPartition,
      machineOf: (group, slot) => this.machineOf(group, slot),
      onReplica: (group, replica) => this.applyReplica(group, replica),
      hasMissedSplit: (group) => this.splitter.hasMissed(group),
      isSick: () => this.health.isSick,
      oldReplicas: oldCopy,
      onFrame: (fromNodeId, { health, disks }) => {
        judge.recordFrame(fromNodeId, health);
        oldCopy.recordFrame(fromNodeId, disks);
      },
    });
    const judge = new HealthJudge({
      ...common,
      groups,
      health: this.health,
      processTag: seed,
      intervalMs: settings.healthIntervalMs,
      onChange: () => this.peers.refresh(),
    });
    this.clock = judge.clusterClock;
    const { replicas, snapshots } = groups;
    const opening = new ReplicaOpener({ replicas, oldReplicas: oldCopy, clock, onFatal: parts.onFatal });
    this.groups = groups;
    this.opening = opening;
    this.oldCopy = oldCopy;

    // The cluster.
    const ownership = new RaftOwnership({ nodeId, groups, judge, gossip: membership, placement });
    const proposals = new ClusterProposals(common);
    const catalog = new RaftCatalog({ ...common, proposals });
    const commands = new PartitionCommands({ clock, groups, proposals, ownership });
    const raise = new StoreRaise({ ...common, proposals, placement });
    // A node with `--previous-model` does not compare models with others, because they differ on purpose in a rollout.
    const model = parts.model.previous === undefined ? summaryOf(parts.model) : [];
    const member = new ClusterMembership({ ...common, parts, settings, model, opening, proposals, raise });
    const { replaceAfterMs, concurrentMoves, splitSizeBytes } = settings;
    this.foundingWait = new FoundingWait(cluster);
    const reconciler = new Reconciler({
      ...common,
      founding: this.foundingWait,
      groups,
      judge,
      placement,
      concurrentMovesMax: concurrentMoves,
    });
    this.placement = placement;
    this.ownership = ownership;
    this.catalog = catalog;
    this.member = member;
    this.raise = raise;
    this.reconciler = reconciler;
    this.watch = new MemberHealthMonitor({ ...common, groups, ownership, proposals, replaceAfterMs });
    this.readiness = new RaftReadiness({
      ...common,
      groups,
      judge,
      ownership,
      isNew: identity.clusterId === '',
    });
    this.admin = new RaftAdmin({
      nodeId,
      clock,
      commands,
      catalog,
      ownership,
      groups,
      placement,
      reconciler,
      judge,
      slots,
      oldCopy,
      hurryClearing: () => this.eraseSchedule.hurry(),
      storage,
      freeBytes: parts.freeBytes,
      recoveryCopies: parts.recoveryCopies,
      gossip: membership,
      transport: peers,
      stopping: this.stopping.signal,
    });

    // Splits.
    this.growth = new AutomaticSplits({ ...common, groups, placement, commands, splitSizeBytes });
    this.splitter = new PartitionSplitter({
      ...common,
      replicas,
      snapshots,
      proposals,
      ownership,
      partitions: () => this.partitions.all(),
      bytesPerSecond: settings.snapshotBytesPerSecond,
    });

    // Calls from other nodes.
    this.peers = new RaftPeers({ transport: peers, gossip: membership, cluster, member, groups, judge });
    this.peers.handle(SOFTWARE_QUESTION, () => softwareAnswer(cluster.agreedLevel));
    this.peers.handle(COPY_QUESTION, (question) => this.splitter.answer(question));
    this.peers.follow(() => reconciler.markChanged());
    const { introductions } = member;
    this.callGate = new OtherClusterGuard({
      ...common,
      founding: this.foundingWait,
      health: this.health,
      isNewStore,
      partitions: () => this.partitions.all(),
    });
    this.service = new PeerService({
      calls: this.peers,
      groups,
      proposals,
      commands,
      introductions,
      otherCluster: this.callGate,
    });

    this.tickers = [
      new Ticker(clock, SPLIT_INTERVAL_MS, () => this.splitter.poll()),
      new Ticker(
        clock,
        pollIntervalMs(identity.nodeId),
        () => void this.growth.poll(this.partitions.served()),
      ),
      new Ticker(clock, this.groups.timing.tickMs, () => {
        this.groups.tick();
        oldCopy.tick();
        judge.tick();
        this.foundingWait.poll(placement);
        this.reconciler.tick();
        this.readiness.poll();
        this.callGate.poll();
      }),
      new Ticker(clock, WATCH_INTERVAL_MS, () => {
        this.checkCluster();
        this.checkFiles();
      }),
      new Ticker(clock, ASK_MEMBERS_INTERVAL_MS, () => this.member.askMembers()),
    ];
    this.eraseSchedule = new EraseSchedule({
      groups: this.groups,
      slots: this.slots,
      writes: this.writes,
      clock,
      logger,
      withinMs: settings.eraseWithinMs,
    });
  }

  // ---- state

  get founding(): Founding {
    return this.cluster.identity;
  }

  /** Where other nodes send frames and calls. Available after `start`. */
  get peerAddress(): string {
    return this.transport.address;
  }

  get gossipAddress(): string {
    return this.membership.address;
  }

  get unreadyReasons(): string[] {
    return this.readiness.unreadyReasons.concat(this.foundingWait.reason() ?? []);
  }

  get isPartlyReady(): boolean {
    return (
      this.readiness.isPartlyReady &&
      this.foundingWait.reason() === undefined &&
      this.health.messageOf('other_cluster') === undefined &&
      this.health.messageOf('old_copy') === undefined &&
      this.partitions.all().every(({ quarantine }) => quarantine === undefined)
    );
  }

  private get partitions(): LocalPartitions {
    assert(this.localPartitions !== undefined, 'the engine is opened before it is used');
    return this.localPartitions;
  }

  meter(metrics: Metrics): void {
    this.groupCommit.meter = commitMeter(metrics);
    metrics.onScrape((report) => reportRaft(report, this.numbers()));
  }

  private numbers(): RaftNumbers {
    const { groups } = this;
    const clusterReplica = groups.replicas.get(CLUSTER_GROUP);
    return {
      leaderlessPartitions: this.cluster.record && this.readiness.leaderlessPartitions,
      isStoreStopped: this.groupCommit.stoppedBy !== undefined,
      storeFreeBytes: this.parts.freeBytes?.(),
      mailboxes: [...groups.replicas.all()].map(({ log }) => log?.waitingCount ?? 0),
      replicas: this.admin.localCopies(),
      clusterReplica: clusterReplica && statusOf(clusterReplica),
      movesInProgress: this.reconciler.movesInProgress,
      rolledBackPartitionCount: this.oldCopy.rolledBackPartitions.length,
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
      await this.raise.checkMembers();
      await this.parts.keepOlderSoftwareOut?.(PREVIOUS_LEVEL);
      this.oldCopy.open();
      await this.opening.begin();
      this.oldCopy.tick();
      for (const partition of partitions.all()) await partition.checkTruncations();
      if (this.settings.bootstrap)
        await this.foundingWait.begin(this.settings.join, this.parts.resolve, this.callGate);
      // Only a node that is set up for a cluster pays for the wait.
      if (this.transport.isAuthenticated) await this.callGate.holdFirstCalls();
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      this.stopping.abort();
      this.opening.close();
      this.groups.close(error);
      await this.transport.close();
      throw error;
    }
  }

  /** Call it before `start`. @throws DATA_DIRECTORY_IN_USE when another process runs with a copy of this node's data */
  refuseDuplicateNode(): Promise<void> {
    return this.member.refuseDuplicateNode();
  }

  async start(addresses: ServiceAddresses, model: ModelDeclaration): Promise<void> {
    const { transport, membership, member } = this;
    await transport.start(this.service);
    this.callGate.start();
    member.start(addresses);
    await membership.start();
    member.introductions.gossipAddress = this.parts.advertised(membership.address);
    membership.follow(() => this.peers.refresh());
    // Refresh once now: gossip reports only changes, and without a record it is the only source of the peers'
    // addresses.
    this.peers.refresh();
    membership.seek(this.settings.join);
    // Update this node's addresses in the record at once, because other nodes find it by them.
    this.checkCluster();
    member.askMembers();
    // An upgrade follows a restart, and checks the nodes' room against these sizes.
    void this.growth.poll(this.partitions.served(), false);
    for (const ticker of this.tickers) ticker.start();
    this.groups.spread.start();
    this.eraseSchedule.start();
    member.joinIfNeeded(model);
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
    this.member.stop();
    this.callGate.releaseCalls();
    this.groups.spread.stop();
    for (const ticker of this.tickers) ticker.stop();
    await this.eraseSchedule.stop();
    await this.membership.close();
    await this.groups.snapshots.stop();
    this.oldCopy.close();
    await this.groupCommit.close();
    this.groups.close(new RingfoldError('UNAVAILABLE', 'the node has stopped'));
    this.clock.close();
    await this.transport.close();
    await this.storage.close();
  }

  /** Discards all cached state after the store was reopened, because a failed batch may have been lost. */
  private resume(): void {
    if (this.stopping.signal.aborted) return;
    this.partitions.clearCaches();
    this.slots.reload();
    this.groupCommit.resume();
    this.oldCopy.tick();
    this.opening.reopenAll();
  }

  /** Lets an idle node notice that its files are gone. A write then fails too, and the group commit handles that. */
  private checkFiles(): void {
    try {
      this.parts.checkFiles?.();
    } catch {
      this.writes.write((batch) => batch.delete(UNUSED_KEY)).catch(() => undefined);
    }
  }

  // ---- replicas

  private machineOf(group: number, slot: number): PartitionMachine | ClusterState | undefined {
    if (group === CLUSTER_GROUP)
      return new ClusterState(this.storage, new SlotKeys(slot), (record) => this.applyRecord(record));
    if (this.ownership.map.isEmpty) return undefined;
    const stopLog = (error: RingfoldError) => this.groups.replicas.get(group)?.log?.stop(error);
    const partition = this.partitions.create(
      partitionOf(group),
      slot,
      this.splitter,
      this.eraseSchedule,
      stopLog,
    );
    return new PartitionMachine(partition, this.settings.mailboxRequestsMax);
  }

  private applyReplica(group: number, replica: Replica | undefined): void {
    const state = replica?.state;
    if (group === CLUSTER_GROUP) {
      this.cluster.replica = state instanceof ClusterState ? state : undefined;
      if (this.cluster.record !== undefined) this.applyRecord(this.cluster.record);
    } else {
      this.partitions.set(
        partitionOf(group),
        state instanceof PartitionMachine ? state.partition : undefined,
      );
    }
  }

  // ---- the cluster

  private applyRecord(record: ClusterRecord): void {
    const isFirst = this.ownership.map.isEmpty;
    this.cluster.learn(record);
    this.ownership.learn(record);
    this.peers.refresh();
    this.catalog.publish(record);
    if (isFirst) this.opening.openNew();
    for (const nodeId of this.cluster.otherNodeIds()) this.groups.spread.sendAllTo(nodeId);
    this.member.applyRecord(record);
    this.clock.tick(0);
  }

  private checkCluster(): void {
    this.member.keepRecordTrue();
    this.member.keepOlderSoftwareOut();
    this.raise.poll();
    this.watch.poll();
  }
}
