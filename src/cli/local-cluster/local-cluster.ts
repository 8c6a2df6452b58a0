/**
 * Runs the nodes of `ringfold cluster`. Each is an ordinary `ringfold start` in a child process, with a directory and
 * ports that follow from its number (`node-plan.ts`). One node starts first, and the others join it. The children end
 * with this process: if it is killed, they see their stdin end, and stop.
 *
 * Only the first node starts without `--join` while there are others, so no later start can found a second cluster.
 */

import type { MemberView } from '../../client/admin-types.js';
import { RingfoldError } from '../../core/errors.js';
import { shortId } from '../../core/short-id.js';
import { EXIT } from '../../tools/terminal/exit-codes.js';
import type { ProgramParts } from '../program-dependencies.js';
import { endOf, lastErrorIn } from './last-logged-error.js';
import type { LaunchedNode, NodeAnnouncement, NodeEnd } from './launched-node.js';
import { hasStore, makeDirectory, markMember, markRemoved, memberIdOf } from './node-directory.js';
import {
  type ClusterPlanOptions,
  inStartOrder,
  NODES_MAX,
  type NodePlan,
  planAnother,
  plansToStart,
  startWords,
} from './node-plan.js';

export interface LocalClusterOptions extends ClusterPlanOptions {
  readonly parts: Pick<ProgramParts, 'launchNode' | 'areFree'>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Extra arguments of `ringfold start`, for every node. */
  readonly extra: readonly string[];
  /** Called when a node begins to serve, and when such a node exits. */
  readonly onChange: (node: LocalNode) => void;
}

/** The state of a node's latest process. */
export interface LocalNode {
  readonly plan: NodePlan;
  readonly pid: number;
  /** The arguments that would start it by hand. */
  readonly words: readonly string[];
  /** Undefined for a new node until it serves. */
  readonly nodeId?: string;
  /** Undefined until it serves. */
  readonly announced?: NodeAnnouncement;
  /** Undefined while it runs. */
  readonly end?: NodeEnd;
}

export interface StartingNode {
  /** Resolves when the node serves. Rejects with the node's error if it exits first, or CANCELLED if it was told to. */
  readonly served: Promise<LocalNode>;
}

export function nodeName({ nodeId }: { readonly nodeId?: string }): string {
  return nodeId === undefined ? 'a new node' : `node ${shortId(nodeId)}`;
}

/** Nodes on this machine, each in its own process. Await each of `kill`, `restart` and `add` before the next. */
export class LocalCluster {
  readonly #options: LocalClusterOptions;
  readonly #plans: readonly NodePlan[];
  readonly #launches = new Map<number, Promise<LaunchedNode>>();
  /** In the order of their latest launches. */
  readonly #states = new Map<number, LocalNode>();
  /** The last known gossip address of each node. */
  readonly #seeds = new Map<number, string>();
  readonly #removed = new Set<number>();
  readonly #killed = new WeakSet<LaunchedNode>();
  #phase: 'starting' | 'running' | 'stopping' = 'starting';

  /** @throws INVALID_ARGUMENT for an unusable address or directory */
  constructor(options: LocalClusterOptions) {
    this.#options = options;
    this.#plans = plansToStart(options);
  }

  /** The nodes launched so far, by number, without the removed ones. */
  get nodes(): readonly LocalNode[] {
    return [...this.#states.values()]
      .filter(({ plan }) => !this.#removed.has(plan.number))
      .toSorted((a, b) => a.plan.number - b.plan.number);
  }

  get living(): readonly LocalNode[] {
    return this.nodes.filter(({ end }) => end === undefined);
  }

  /** The oldest process comes first, because a node that has just started does not know all leaders yet. */
  get serving(): readonly NodeAnnouncement[] {
    return [...this.#states.values()].flatMap(({ announced, end }) => (announced && !end ? [announced] : []));
  }

  get isStarting(): boolean {
    return this.#phase === 'starting';
  }

  /**
   * After a failure, call `stop` for the nodes that did start.
   * @throws the error of a node that exited before it served, or UNAVAILABLE
   */
  async start(): Promise<void> {
    const waiting = inStartOrder(this.#plans);
    while (waiting.length > 0 && this.nodes.length === 0) await this.#startUnlessRemoved(waiting.shift()!);
    await Promise.all(waiting.map((plan) => this.#startUnlessRemoved(plan)));
    if (this.isStarting) this.#phase = 'running';
  }

  /** Asks all nodes to finish, and resolves when every process has ended. Call it once. */
  async stop(): Promise<void> {
    this.#phase = 'stopping';
    await Promise.allSettled(
      [...this.#launches.values()].map(async (launch) => {
        const launched = await launch;
        launched.stop();
        await launched.ended;
      }),
    );
  }

  /** Ends a living node as a crash would. */
  async kill({ plan }: LocalNode): Promise<void> {
    const launched = await this.#launches.get(plan.number)!;
    this.#killed.add(launched);
    launched.kill();
    await launched.ended;
  }

  /** Starts a node that has exited. */
  async restart(node: LocalNode): Promise<StartingNode> {
    // With port 0, two nodes that start together after an outage would know only each other's old addresses.
    for (const other of this.living)
      if (this.serving.length === 0) await (await this.#launches.get(other.plan.number))?.ready;
    return await this.#launch(node.plan);
  }

  /** @throws INVALID_ARGUMENT at the limit of nodes or ports, UNAVAILABLE if no node serves */
  async add(): Promise<StartingNode> {
    if (this.nodes.length >= NODES_MAX)
      throw new RingfoldError('INVALID_ARGUMENT', `a local cluster has at most ${NODES_MAX} nodes`);
    if (this.serving.length === 0)
      throw new RingfoldError('UNAVAILABLE', 'it needs a running node to join. Restart one first');
    const plan = await planAnother(this.#options, this.#options.parts.areFree);
    // The directory makes the next run start this node, also on PostgreSQL.
    await makeDirectory(plan.dataDirectory);
    const starting = await this.#launch(plan);
    starting.served.catch((thrown) => {
      // The node's own error would stop the next run too. A node that was killed stays, because it may have joined.
      const hasFailed = this.#states.get(plan.number)?.end?.exitCode;
      if (hasFailed && RingfoldError.from(thrown).code !== 'CANCELLED') this.#remove(plan);
    });
    return starting;
  }

  /** Records which nodes have joined, and which were removed. A node that is down cannot report its own removal. */
  recordMembers(members: readonly MemberView[]): void {
    for (const { plan, nodeId, end } of this.nodes) {
      const member = members.find((one) => one.nodeId === nodeId);
      if (member?.status === 'active') markMember(plan, member.nodeId);
      if (member?.status === 'removed' && end !== undefined) this.#remove(plan);
    }
  }

  #remove(plan: NodePlan): void {
    this.#removed.add(plan.number);
    this.#seeds.delete(plan.number);
    markRemoved(plan);
  }

  async #startUnlessRemoved(plan: NodePlan): Promise<void> {
    try {
      await (await this.#launch(plan)).served;
    } catch (thrown) {
      if (!this.#removed.has(plan.number)) throw thrown;
    }
  }

  async #launch(plan: NodePlan): Promise<StartingNode> {
    if (this.#phase === 'stopping') throw new RingfoldError('CANCELLED', 'the cluster is stopping');
    const { parts, environment, extra } = this.#options;
    const { number, logFile } = plan;
    const seeds = [...this.#seeds].flatMap(([other, address]) => (other === number ? [] : [address]));
    const words = startWords(plan, seeds, extra, environment);
    const logStart = endOf(logFile);
    const launch = parts.launchNode({ words, environment, logFile });
    this.#launches.set(number, launch);
    const launched = await launch;
    const nodeId = this.#states.get(number)?.nodeId ?? memberIdOf(plan);
    this.#states.delete(number);
    this.#states.set(number, { plan, words, nodeId, pid: launched.pid });
    void launched.ended.then((end) => {
      if (end.exitCode === EXIT.removed) this.#remove(plan);
      this.#update(plan, { end });
    });
    return { served: this.#untilServed(plan, launched, logStart) };
  }

  async #untilServed(plan: NodePlan, launched: LaunchedNode, logStart: number): Promise<LocalNode> {
    const announced = await launched.ready;
    if (announced !== undefined) {
      if (announced.database === undefined) this.#seeds.set(plan.number, announced.gossipAddress);
      return this.#update(plan, { announced, nodeId: announced.nodeId });
    }
    const { code, message } = lastErrorIn(plan.logFile, logStart) ?? {
      code: 'UNAVAILABLE',
      message: `it ended; ${plan.logFile} may say why`,
    };
    const elsewhere =
      code === 'ADDRESS_IN_USE' && this.isStarting ? '. To use free ports, add --listen 127.0.0.1:0' : '';
    const node = this.#states.get(plan.number)!;
    // The id is unknown if no earlier run has recorded it.
    const name =
      node.nodeId === undefined && hasStore(plan) ? `the node in ${plan.dataDirectory}` : nodeName(node);
    throw new RingfoldError(
      this.#phase === 'stopping' || this.#killed.has(launched) ? 'CANCELLED' : code,
      `${name} did not start: ${message}${elsewhere}`,
    );
  }

  #update({ number }: NodePlan, change: Partial<LocalNode>): LocalNode {
    const node = { ...this.#states.get(number)!, ...change };
    this.#states.set(number, node);
    if (node.announced !== undefined) this.#options.onChange(node);
    return node;
  }
}
