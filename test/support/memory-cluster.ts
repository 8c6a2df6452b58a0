import { makeHashringRing } from '../../src/adapters/hashring-ring.js';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { sha256Digest } from '../../src/adapters/sha256-digest.js';
import { votersOf } from '../../src/core/cluster/placement.js';
import type { RingfoldError } from '../../src/core/errors.js';
import { customerHash } from '../../src/core/hash.js';
import { customerModel, type Model } from '../../src/core/model/index.js';
import { groupOf } from '../../src/engines/raft/group-ids.js';
import { SNAPSHOT_KINDS } from '../../src/engines/raft/replica/snapshot-rows.js';
import type { Clock } from '../../src/ports/clock.js';
import type { KeyValueStore } from '../../src/ports/key-value-store.js';
import type { Storage } from '../../src/ports/storage.js';
import type { ShopNode } from '../../src/service/shop/shop.js';
import { MemoryGossip } from './memory-membership.js';
import { type MemoryPeerNetwork, memoryPeerNetwork } from './memory-peers.js';
import { testSettings } from './open-node.js';
import { openRaftNode, type RaftNodeParts, type RaftNodeSettings, raftOf } from './raft-node.js';
import { RecordingLogger } from './recording-logger.js';
import { RunningTime } from './running-time.js';
import { seededRandom } from './seeds.js';
import { StallableClock } from './stallable-clock.js';
import { openTestStorage } from './test-storage.js';
import { Waiter } from './wait-until.js';

const clusterSettings: RaftNodeSettings = {
  ...testSettings,
  heartbeatMs: 20,
  electionTimeoutMs: 100,
  concurrentMoves: 16,
};

interface OpenedNode {
  node: ShopNode;
  storage: Storage;
  logger: RecordingLogger;
  clock: StallableClock;
}

/** One node of a cluster in memory, over all runs of its process. */
export class MemoryNode {
  readonly cluster: MemoryCluster;
  readonly store: KeyValueStore;
  readonly logger: RecordingLogger;
  /** The clock of the current run of its process. */
  clock: StallableClock;
  readonly settings: Partial<RaftNodeSettings>;
  /** Why the cluster has refused the model of its current run. The test must stop it. */
  refusedBy: RingfoldError | undefined;
  node: ShopNode;
  /** The rows, below the node. */
  storage: Storage;
  isRunning = true;
  /** What it ended with by itself, when the cluster had removed it. */
  removedBy: RingfoldError | undefined;

  constructor(
    cluster: MemoryCluster,
    store: KeyValueStore,
    settings: Partial<RaftNodeSettings>,
    opened: OpenedNode,
  ) {
    this.cluster = cluster;
    this.logger = opened.logger;
    this.clock = opened.clock;
    this.store = store;
    this.settings = settings;
    this.node = opened.node;
    this.storage = opened.storage;
  }

  get id(): string {
    return this.node.nodeId;
  }
}

export interface MemoryClusterOptions {
  nodes: number;
  settings?: Partial<RaftNodeSettings>;
  model?: Model;
  makeStore?: () => KeyValueStore;
  /** The test uses files or sockets, so time must not run ahead of them. */
  hasRealIo?: boolean;
  /** Added to the wall clock, which begins with the year 2025. */
  skewMs?: number;
}

/**
 * Whole nodes in one process, with links, gossip and stores in memory. They run on the simulator's clock, which goes
 * on by itself, so a test awaits calls as a program does. Wait with `until` and `patiently`, never in real time.
 */
export class MemoryCluster implements AsyncDisposable {
  readonly clock: Clock;
  readonly until: Waiter['until'];
  readonly patiently: Waiter['patiently'];
  readonly network: MemoryPeerNetwork;
  readonly gossip = new MemoryGossip();
  readonly nodes: MemoryNode[] = [];
  /** What ended a node that should not have ended. */
  readonly fatal: RingfoldError[] = [];
  private readonly time: RunningTime;
  private readonly settings: Partial<RaftNodeSettings>;
  private readonly model: Model;
  private readonly makeStore: () => KeyValueStore;
  /** Nobody listens there: addresses only have to look like ones. */
  private lastPort = 20_000;
  /** What each node reports as the free space on its disk. */
  freeBytes = 2 ** 40;

  private constructor(options: MemoryClusterOptions) {
    this.time = new RunningTime(options.hasRealIo ?? false, options.skewMs);
    this.clock = this.time.clock;
    const waiter = Waiter.onSimulated(this.clock);
    this.until = waiter.until;
    this.patiently = waiter.patiently;
    this.network = memoryPeerNetwork({ clock: this.clock });
    this.settings = options.settings ?? {};
    this.model = options.model ?? customerModel;
    this.makeStore = options.makeStore ?? (() => new MemoryStore());
  }

  /** Resolves when all partitions are where they belong. */
  static async start(options: MemoryClusterOptions): Promise<MemoryCluster> {
    const cluster = new MemoryCluster(options);
    try {
      for (let count = 0; count < options.nodes; count++) await cluster.add();
      await cluster.settled();
      return cluster;
    } catch (error) {
      await cluster.time.stop();
      throw error;
    }
  }

  /** Starts one more node: the first founds, the others join. */
  async add(
    settings: Partial<RaftNodeSettings> = {},
    peerAddress?: string,
    model?: Model,
  ): Promise<MemoryNode> {
    const store = this.makeStore();
    const own = { ...this.settings, ...settings };
    const opened = await this.open(store, own, new RecordingLogger(), peerAddress, model);
    const added = new MemoryNode(this, store, own, opened);
    this.nodes.push(added);
    await this.startUp(added);
    await this.until(
      () => added.node.record !== undefined || added.refusedBy !== undefined,
      'the new node has its cluster record',
    );
    return added;
  }

  /** Stops a node as an operator does. */
  async stop(member: MemoryNode): Promise<void> {
    member.isRunning = false;
    await member.node.close();
  }

  /** Ends a node without a word to the others: they see it fail. */
  async crash(member: MemoryNode): Promise<void> {
    this.gossip.kill(member.id);
    await this.stop(member);
  }

  async restart(member: MemoryNode, model?: Model, peerAddress?: string): Promise<void> {
    const opened = await this.open(member.store, member.settings, member.logger, peerAddress, model);
    member.node = opened.node;
    member.storage = opened.storage;
    member.clock = opened.clock;
    member.isRunning = true;
    member.refusedBy = undefined;
    await this.startUp(member);
  }

  /** Nothing goes between these nodes and the others, and both sides see each other fail. */
  isolate(...members: MemoryNode[]): void {
    for (const member of members) {
      for (const other of this.nodes) {
        if (members.includes(other)) continue;
        this.network.cut(member.id, other.id);
        this.network.cut(other.id, member.id);
      }
    }
  }

  get running(): MemoryNode[] {
    return this.nodes.filter(({ isRunning }) => isRunning);
  }

  /** The timers of all nodes. */
  get timerCount(): number {
    return this.time.timerCount;
  }

  byId(nodeId: string): MemoryNode {
    return this.nodes.find(({ id }) => id === nodeId)!;
  }

  partitionOf(customerId: string): number {
    return this.running[0]!.node.map.numberOf(customerHash('', customerId));
  }

  /** Who really leads: not what somebody has heard. */
  leaderOf(partition: number): MemoryNode | undefined {
    const leads = ({ node }: MemoryNode) => {
      const log = raftOf(node).groups.replicas.get(groupOf(partition))?.log;
      return log !== undefined && log.stopped === undefined && log.raft.role === 'leader';
    };
    const leaders = this.running.filter(leads);
    const termOf = ({ node }: MemoryNode) =>
      raftOf(node).groups.replicas.get(groupOf(partition))!.log!.raft.term;
    return leaders.sort((a, b) => termOf(b) - termOf(a))[0];
  }

  /** Nodes with a replica of the partition, as its leader's configuration says. */
  holdersOf(partition: number): string[] {
    const leader = this.leaderOf(partition);
    const raft = leader && raftOf(leader.node).groups.replicas.get(groupOf(partition))?.log?.raft;
    return (raft?.configuration.replicas ?? []).map(({ nodeId }) => nodeId);
  }

  /** All groups have a leader that all running nodes know, and the replicas that the placement wants. */
  async settled(): Promise<void> {
    await this.until(
      () => this.whyNotSettled() === undefined,
      () => `settling (${this.whyNotSettled()})`,
    );
  }

  whyNotSettled(): string | undefined {
    const { running } = this;
    const ids = running.map(({ id }) => id);
    const count = Math.max(...running.map(({ node }) => node.map.ranges.length));
    if (!(count > 0)) return 'nobody knows the partitions';
    for (const { node, id } of running) {
      const known = (node.record?.members ?? []).filter(({ status }) => status === 'active');
      const missing = ids.filter((one) => !known.some(({ nodeId }) => nodeId === one));
      if (missing.length > 0 && known.some(({ nodeId }) => nodeId === id))
        return `${id} does not know ${missing}`;
    }
    for (let partition = 0; partition < count; partition++) {
      const leader = this.leaderOf(partition);
      if (leader === undefined) return `partition ${partition} has no leader`;
      const { raft } = raftOf(leader.node).groups.replicas.get(groupOf(partition))!.log!;
      const wanted = votersOf(raftOf(leader.node).placement.current[partition] ?? []);
      for (const role of ['voter', 'learner'] as const) {
        const there = raft.configuration.replicas.filter((one) => one.role === role);
        const placed = there.map(({ nodeId }) => nodeId).sort();
        const should = [...(role === 'voter' ? wanted.voters : wanted.learners)].sort();
        if (placed.join() !== should.join())
          return `partition ${partition} has ${role}s on ${placed}, should have them on ${should}`;
      }
      for (const { node, id } of running) {
        const own = raftOf(node).groups.replicas.get(groupOf(partition))?.log?.raft;
        // A removed replica answers UNAVAILABLE until its removal is on disk.
        if (
          node.partitions.some(({ number }) => number === partition) &&
          !this.holdersOf(partition).includes(id)
        )
          return `${id} still has its removed replica of partition ${partition}`;
        if (own?.leader === 0) return `the replica of partition ${partition} on ${id} knows no leader`;
        if (raftOf(node).groups.table.leaderNodeId(groupOf(partition)) !== leader.id)
          return `${id} does not know that ${leader.id} leads partition ${partition}`;
      }
    }
    return undefined;
  }

  /** Every replica of every partition has applied what its leader has, and holds the same rows. */
  async whyReplicasDiffer(): Promise<string | undefined> {
    const count = this.running[0]!.node.map.ranges.length;
    for (let partition = 0; partition < count; partition++) {
      const leader = this.leaderOf(partition);
      if (leader === undefined) return `partition ${partition} has no leader`;
      // What it has answered for may not be in its rows yet.
      const { raft } = raftOf(leader.node).groups.replicas.get(groupOf(partition))!.log!;
      if (raft.applied < raft.lastIndex)
        return `the leader of partition ${partition} has still to apply some`;
      const expected = await this.replicatedRows(leader, groupOf(partition));
      for (const nodeId of this.holdersOf(partition)) {
        const rows = await this.replicatedRows(this.byId(nodeId), groupOf(partition));
        if (rows !== expected) return `partition ${partition} differs on ${nodeId} from ${leader.id}`;
      }
    }
    return undefined;
  }

  async replicasAgree(): Promise<void> {
    let why: string | undefined;
    const agree = async () => {
      why = await this.whyReplicasDiffer();
      return why === undefined;
    };
    await this.until(agree, () => `the agreement of replicas (${why})`);
  }

  /** What a group's replica on the node holds that is replicated, without its slot. Empty: it has none. */
  async replicatedRows(member: MemoryNode, group: number): Promise<string> {
    const replica = raftOf(member.node).groups.replicas.get(group);
    if (replica === undefined) return '';
    const rows: string[] = [];
    for (const kind of SNAPSHOT_KINDS) {
      const scan = member.storage.scan(replica.keys.all(kind));
      for (;;) {
        const page = await scan.next(1000);
        if (page.length === 0) break;
        for (const { key, value } of page)
          rows.push(
            `${kind} ${Buffer.from(key.subarray(6)).toString('hex')} ${Buffer.from(value).toString('hex')}`,
          );
      }
      await scan.close();
    }
    return rows.join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.network.heal();
    this.fatal.push(...this.running.flatMap(({ refusedBy }) => refusedBy ?? []));
    await Promise.all(this.running.map((member) => this.stop(member))).finally(() => this.time.stop());
    if (this.fatal.length > 0) throw new AggregateError(this.fatal, 'a node could not go on');
  }

  private async startUp({ node }: MemoryNode): Promise<void> {
    const port = ++this.lastPort;
    await node.start({ client: `127.0.0.1:${port}`, control: `127.0.0.1:${port + 10_000}` });
  }

  private async open(
    store: KeyValueStore,
    own: Partial<RaftNodeSettings>,
    logger: RecordingLogger,
    peerAddress?: string,
    model = this.model,
  ) {
    const openStorage = () => openTestStorage(store);
    const storage = await openStorage();
    const clock = new StallableClock(this.clock);
    const join = this.nodes.length > 0 ? ['anybody'] : [];
    const parts: RaftNodeParts = {
      storage,
      reopen: openStorage,
      hasRoom: async () => true,
      freeBytes: () => this.freeBytes,
      model,
      clock,
      random: seededRandom,
      digest: sha256Digest,
      softwareVersion: 'test',
      logger,
      peers: ({ nodeId }) => this.network.transport(nodeId, peerAddress),
      membership: ({ nodeId }) => this.gossip.membership(nodeId),
      advertised: (address) => address,
      resolve: async (address) => address,
      makeRing: makeHashringRing,
      onFatal: (error) => {
        if (error.code === 'NODE_REMOVED') void this.endRemoved(error);
        else if (!error.message.includes('--accept-change')) this.fatal.push(error);
        else this.nodes.find((member) => member.store === store)!.refusedBy = error;
      },
    };
    const node = await openRaftNode(parts, { ...clusterSettings, join, ...own });
    return { node, storage, logger, clock };
  }

  /** As its process does. */
  private async endRemoved(error: RingfoldError): Promise<void> {
    const member = this.byId(String(error.details.nodeId));
    member.removedBy = error;
    await this.stop(member);
  }
}
