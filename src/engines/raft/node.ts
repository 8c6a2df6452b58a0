import type { Founding } from '../../codec/rows.js';
import type { AccessAdmin } from '../../core/access/access-admin.js';
import type { BackupRestores } from '../../core/backup-restore.js';
import type { ClusterRecord } from '../../core/cluster/record.js';
import type { EventConsumers } from '../../core/consumers.js';
import type { CustomerQueries } from '../../core/customer-queries.js';
import type { CustomerStore } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVEL } from '../../core/feature-levels.js';
import type { PartitionMap } from '../../core/partition-map.js';
import type { Partition } from '../../partition/partition.js';
import type { FoldCache } from '../../partition/read/fold-cache.js';
import type { Metrics } from '../../ports/metrics.js';
import type { AccountGate } from '../../service/access/account-gate.js';
import { CLUSTER_GROUP, groupOf } from '../../service/partition-directory.js';
import type { NodeStateWatches } from '../../service/watches/state-watches.js';
import { identityAtStart } from './cluster/identity.js';
import type { NodeAdmin } from './cluster/node-admin.js';
import type { PlacementInForce } from './cluster/placement-in-force.js';
import type { NodeParts, NodeSettings, ServiceAddresses } from './node-parts.js';
import { NodeWiring } from './node-wiring.js';
import type { GroupRuntime } from './replica/group-runtime.js';

export type { NodeParts, NodeSettings } from './node-parts.js';

const HAND_OVER_POLL_MS = 10;

/** One node, from its opening to its end. */
export class RingfoldNode {
  readonly store: CustomerStore;
  /** Questions that concern all customers. */
  readonly queries: CustomerQueries;
  readonly consumers: EventConsumers;
  readonly restores: BackupRestores;
  readonly admin: NodeAdmin;
  readonly accounts: AccessAdmin;
  /** The members above check no rights: ports get them through the guards in `access`, which ask this. */
  readonly gate: AccountGate;
  readonly watches: NodeStateWatches;
  readonly foldCache: FoldCache;
  readonly groups: GroupRuntime;
  readonly placement: PlacementInForce;
  /** Resolves when the node belongs to a cluster and knows its record: from then on it answers callers. */
  readonly joined: Promise<void>;
  private readonly parts: NodeParts;
  private readonly settings: NodeSettings;
  private readonly wiring: NodeWiring;
  /** Whether the node started with an empty data directory. */
  private readonly isNew: boolean;
  private isStopping = false;

  /** @throws NODE_REMOVED, INVALID_MODEL, STORAGE_DAMAGED when the founding row is, STORAGE_FULL, STORAGE_FAILED */
  static async open(parts: NodeParts, settings: NodeSettings): Promise<RingfoldNode> {
    const wiring = new NodeWiring(parts, settings, await identityAtStart(parts, settings));
    try {
      await wiring.opening.begin();
      for (const partition of wiring.local.all()) await partition.checkTruncations();
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      wiring.stopping.abort();
      wiring.opening.close();
      wiring.groups.close(error);
      throw error;
    }
    return new RingfoldNode(parts, settings, wiring);
  }

  private constructor(parts: NodeParts, settings: NodeSettings, wiring: NodeWiring) {
    this.parts = parts;
    this.settings = settings;
    this.wiring = wiring;
    this.isNew = wiring.seat.clusterId === '';
    this.store = wiring.store;
    const confirmed = async (error: unknown) => Promise.reject(await wiring.level.confirmRefusal(error));
    this.queries = {
      find: (request, context) => wiring.queries.find(request, context).catch(confirmed),
      readProjection: (request, context) => wiring.queries.readProjection(request, context).catch(confirmed),
    };
    this.consumers = wiring.consumers;
    this.restores = wiring.restores;
    this.admin = wiring.admin;
    this.accounts = wiring.accounts;
    this.gate = wiring.gate;
    this.watches = wiring.watches;
    this.foldCache = wiring.foldCache;
    this.groups = wiring.groups;
    this.placement = wiring.placement;
    this.joined = wiring.joined;
  }

  // ---- what the node is

  get founding(): Founding {
    return this.wiring.seat.identity;
  }

  get nodeId(): string {
    return this.wiring.seat.identity.nodeId;
  }

  get map(): PartitionMap {
    return this.wiring.local.map;
  }

  /** Those that have a replica here, in order of their numbers. */
  get partitions(): readonly Partition[] {
    return this.wiring.local.all();
  }

  /** Undefined until the node has heard of its cluster. */
  get record(): ClusterRecord | undefined {
    return this.wiring.record;
  }

  /** The node is alone, and its cluster does not use all that this software can do. */
  get isUpgradeWaiting(): boolean {
    const members = this.record?.members.filter(({ status }) => status !== 'removed');
    return members?.length === 1 && this.wiring.featureLevel < FEATURE_LEVEL;
  }

  /** Where other nodes' frames and calls go. Only after `start`. */
  get peerAddress(): string {
    return this.wiring.peers.address;
  }

  get gossipAddress(): string {
    return this.wiring.membership.address;
  }

  /** Partitions that do not serve, and why. */
  get quarantined(): { partition: number; reason: string }[] {
    return this.partitions.flatMap(({ number, quarantine }) =>
      quarantine === undefined ? [] : [{ partition: number, reason: quarantine.message }],
    );
  }

  /**
   * Whether the node can do its work, and why not. Load balancers ask this before they send callers, and orchestrators
   * before they stop the next node: so a node that cannot count towards a majority yet is not ready.
   */
  get readiness(): { isReady: boolean; reasons: string[] } {
    const reasons = this.quarantined.map(({ partition, reason }) => `partition ${partition}: ${reason}`);
    if (this.isStopping) reasons.push('the node is stopping');
    if (this.record === undefined) reasons.push('the node does not belong to a cluster yet; it is joining');
    const { stoppedBy } = this.wiring.groupCommit;
    if (stoppedBy !== undefined) reasons.push(stoppedBy.message);
    const leaderless = this.wiring.leaderlessPartitions;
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
    return { isReady: reasons.length === 0, reasons };
  }

  /** A node that has lost its disk joins under a new id, while its old id still counts as a voter. */
  private votingPredecessors(): string[] {
    const members = this.record?.members ?? [];
    const own = members.find(({ nodeId }) => nodeId === this.nodeId);
    if (!this.isNew || own === undefined) return [];
    const groups = [CLUSTER_GROUP, ...this.map.inOrder.map(groupOf)];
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

  get proxiedRequests(): number {
    return this.wiring.proxiedRequests;
  }

  /** Counts from now on, and lets each scrape ask. */
  meter(metrics: Metrics): void {
    this.wiring.meter(metrics, () => this.readiness.isReady);
  }

  // ---- its life

  /** Before `start`. @throws DATA_DIRECTORY_IN_USE when another process runs with a copy of this node's data */
  refuseTwin(): Promise<void> {
    return this.wiring.seat.refuseTwin();
  }

  /** Takes its place among other nodes. @throws ADDRESS_IN_USE, INVALID_CONFIGURATION */
  async start(addresses: ServiceAddresses): Promise<void> {
    const { wiring } = this;
    const { peers, membership, seat } = wiring;
    await peers.start(wiring.service);
    seat.start(addresses);
    await membership.start();
    wiring.advertisedGossip = this.parts.advertised(membership.address);
    membership.follow(() => wiring.applyMembership());
    // Who is known already is no news to be told; without a record nothing else says where others are.
    wiring.applyMembership();
    membership.seek(this.settings.join);
    // Others find this node by what the record says of it.
    wiring.checkCluster();
    seat.askMembers();
    for (const ticker of wiring.tickers) ticker.start();
    wiring.spread.start();
    wiring.eraseSchedule.start();
    wiring.deriveSchedule.start();
    seat.joinIfNeeded();
  }

  /** Lets other nodes lead what this one leads, as far as they can: before it stops, so that nobody waits for elections. */
  async handOver(withinMs: number): Promise<void> {
    this.isStopping = true;
    const { clock } = this.parts;
    const endsAtMs = clock.monotonicMs() + withinMs;
    while (this.wiring.reconciler.handOver() > 0 && clock.monotonicMs() < endsAtMs) {
      await new Promise<void>((resolve) => void clock.schedule(HAND_OVER_POLL_MS, resolve));
    }
  }

  /** Finishes the batch under way, answers who waits for it, lets go of the store. Idempotent. */
  async close(): Promise<void> {
    const { wiring } = this;
    if (wiring.stopping.signal.aborted) return;
    wiring.stopping.abort();
    wiring.opening.close();
    wiring.seat.stop();
    wiring.localStore.close();
    wiring.consumers.close();
    wiring.spread.stop();
    for (const ticker of wiring.tickers) ticker.stop();
    await wiring.deriveSchedule.stop();
    await wiring.eraseSchedule.stop();
    await wiring.membership.close();
    await wiring.groups.snapshots.stop();
    await wiring.groupCommit.close();
    wiring.groups.close(new RingfoldError('UNAVAILABLE', 'the node has stopped'));
    await wiring.peers.close();
    await wiring.storage.close();
  }
}
