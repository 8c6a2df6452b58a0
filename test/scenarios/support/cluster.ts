import { expect } from 'vitest';
import { votersOf } from '../../../src/core/cluster/placement.js';
import type { PartitionView, ReplicaStatus } from '../../../src/core/cluster-admin.js';
import { SimTime } from '../../sim/sim-clock.js';
import { MemoryGossip } from '../../support/memory-membership.js';
import { anyCall } from '../../support/open-node.js';
import { Network } from './network.js';
import { StoryNode, type StoryNodeOptions } from './story-node.js';

/** Virtual time after which a story stops waiting and fails. */
const PATIENCE_MS = 30_000;
const POLL_MS = 20;

/**
 * Whole nodes in one process, on a virtual clock. Time passes only inside `run`, `until`, `eventually` and `pass`, so
 * everything stands still between two lines of a story. A cluster holds no real resource and needs no closing.
 */
export class Cluster {
  readonly time = new SimTime();
  readonly network = new Network(this.time);
  readonly gossip = new MemoryGossip();
  readonly nodes: StoryNode[] = [];
  private readonly options: StoryNodeOptions;
  private isFounded = false;

  /** One partition with three replicas, unless the settings say otherwise. */
  constructor(options: StoryNodeOptions = {}) {
    this.options = options;
  }

  /** Starts nodes with these ids, and waits until the cluster has settled. */
  async start<const Ids extends readonly string[]>(...ids: Ids): Promise<{ [At in keyof Ids]: StoryNode }> {
    const nodes = ids.map((id) => this.add(id));
    for (const node of nodes) await this.run(node.start());
    await this.settle();
    return nodes as { [At in keyof Ids]: StoryNode };
  }

  /** Adds a node without starting it. The first one founds the cluster, and the others join. */
  add(id: string, own: StoryNodeOptions = {}): StoryNode {
    const join = this.nodes.length === 0 ? [] : ['anybody'];
    const settings = { partitions: 1, join, ...this.options.settings, ...own.settings };
    const node = new StoryNode(id, this, { ...this.options, ...own, settings });
    this.nodes.push(node);
    return node;
  }

  node(id: string | undefined): StoryNode {
    return this.nodes.find((node) => node.id === id) ?? expect.fail(`there is no node ${id}`);
  }

  // ---- time

  /** Lets time pass until the call has ended, and returns its result. */
  async run<Result>(call: Promise<Result> | Result, what = 'the call ends'): Promise<Result> {
    let hasEnded = false;
    const end = () => {
      hasEnded = true;
    };
    Promise.resolve(call).then(end, end);
    await this.until(what, () => hasEnded);
    return await call;
  }

  /** Stops right after the event that makes the condition true. Fails the story if none does. */
  async until(what: string, condition: () => boolean, withinMs = PATIENCE_MS): Promise<void> {
    // What the story's last line has started runs before any time passes.
    await new Promise((resolve) => setImmediate(resolve));
    await this.time.run(this.time.nowMs + withinMs, condition);
    if (!condition()) expect.fail(`waited in vain until ${what}`);
  }

  /** Like `until`, for a condition that makes calls or reads many rows. It is polled. */
  async eventually(
    what: string,
    condition: () => Promise<boolean> | boolean,
    withinMs = PATIENCE_MS,
  ): Promise<void> {
    const endMs = this.time.nowMs + withinMs;
    while (!(await this.run(condition(), what))) {
      if (this.time.nowMs >= endMs) expect.fail(`waited in vain until ${what}`);
      await this.pass(POLL_MS);
    }
  }

  /** Only to show that something does not happen, or where a duration is the subject. */
  async pass(durationMs: number): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve));
    await this.time.run(this.time.nowMs + durationMs);
  }

  // ---- what the nodes report

  /** Waits until all running nodes are members, and see each partition placed and led as it should be. */
  async settle(): Promise<void> {
    if (!this.isFounded) await this.handOverToPlacedLeaders();
    this.isFounded = true;
    await this.untilSettled({ isLedAsPlaced: true });
  }

  /** Returns a partition as a node sees it. */
  async partition(partition = 0, askedNode = this.running[0]!): Promise<PartitionView> {
    const { partitions } = await this.run(askedNode.node.admin.describeCluster());
    return partitions.find((one) => one.partition === partition) ?? expect.fail(`no partition ${partition}`);
  }

  /** Returns the nodes that should hold a partition. In a settled cluster the first one leads it. */
  async placement(partition = 0): Promise<StoryNode[]> {
    return (await this.partition(partition)).placement.map((id) => this.node(id));
  }

  private get running(): StoryNode[] {
    return this.nodes.filter(({ isRunning }) => isRunning);
  }

  /** The founder would first wait for `LEADERSHIP_SETTLE_MS`, and those heartbeats cost more than most stories. */
  private async handOverToPlacedLeaders(): Promise<void> {
    await this.untilSettled({ isLedAsPlaced: false });
    const { admin } = this.running[0]!.node;
    const { partitions } = await this.run(admin.describeCluster());
    for (const { partition, placement } of partitions)
      await this.run(admin.transferLeader(partition, this.firstRunning(placement)!, anyCall));
  }

  private firstRunning(ids: readonly string[]): string | undefined {
    return ids.find((id) => this.node(id).isRunning);
  }

  /** As `settle`. A node that has failed several times in a row gets no partitions back, so it does not lead as placed. */
  async untilSettled({ isLedAsPlaced }: { isLedAsPlaced: boolean }): Promise<void> {
    await this.eventually('the cluster has settled', async () => {
      for (const node of this.running) if (!(await this.isSettledOn(node, isLedAsPlaced))) return false;
      return true;
    });
  }

  private async isSettledOn(asked: StoryNode, isLedAsPlaced: boolean): Promise<boolean> {
    if (!asked.node.readiness.isReady) return false;
    const { members, partitions } = await asked.node.admin.describeCluster();
    if (!this.running.every(({ id }) => members.some(({ nodeId }) => nodeId === id))) return false;
    for (const { partition, placement, replicas, leaderNodeId } of partitions) {
      const { voters } = votersOf(placement);
      const isPlaced = ({ nodeId, role }: PartitionView['replicas'][number]) =>
        placement.includes(nodeId) && (role === 'voter') === voters.includes(nodeId);
      if (replicas.length !== placement.length || !replicas.every(isPlaced)) return false;
      if (!leaderNodeId || (isLedAsPlaced && leaderNodeId !== this.firstRunning(placement))) return false;
      const own = await replicaOn(asked, partition);
      if (own?.replicaId !== replicas.find(({ nodeId }) => nodeId === asked.id)?.replicaId) return false;
      if (own !== undefined && (own.role === 'quarantined' || own.appliedIndex === 0)) return false;
    }
    return true;
  }
}

/** Returns the status of a node's replica of a partition, if it has one. Use it inside `run` or `eventually`. */
export async function replicaOn({ node }: StoryNode, partition = 0): Promise<ReplicaStatus | undefined> {
  const { replicas } = await node.admin.describeNode(anyCall);
  return replicas.find((one) => one.partition === partition);
}
