/**
 * Runs the nodes of `ringfold cluster`. Each is an ordinary `ringfold start` in a child process, with a directory and
 * ports that follow from its number (`node-plan.ts`). One node starts first, and the others join it. The children end
 * with this process: if it is killed, they see their stdin end, and stop.
 */

import { RingfoldError } from '../../core/errors.js';
import type { LastError } from './last-logged-error.js';
import type { LaunchedNode, LaunchNode, NodeAnnouncement, NodeEnd } from './launched-node.js';
import { firstOf, type NodePlan, startWords } from './node-plan.js';

export interface LocalClusterOptions {
  readonly plans: readonly NodePlan[];
  readonly launch: LaunchNode;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Extra arguments of `ringfold start`, for every node. */
  readonly extra: readonly string[];
  readonly hasStore: (plan: NodePlan) => boolean;
  /** Returns the error that a node logged when it failed to start, if any. */
  readonly reasonOf: (plan: NodePlan) => LastError | undefined;
  readonly onChange: (node: LocalNode) => void;
}

/** The current state of a node. */
export interface LocalNode {
  readonly plan: NodePlan;
  readonly pid: number;
  /** The arguments that would start it by hand. */
  readonly words: readonly string[];
  /** Undefined until it serves. */
  readonly announced: NodeAnnouncement | undefined;
  /** Undefined while it runs. */
  readonly end: NodeEnd | undefined;
}

/** Nodes on this machine, each in its own process. A node that exits is not restarted. */
export class LocalCluster {
  private readonly options: LocalClusterOptions;
  private readonly processes = new Map<number, LaunchedNode>();
  private readonly states = new Map<number, LocalNode>();
  /** Numbers of the nodes that were asked to stop. A second signal would end them at once. */
  private readonly stopRequested = new Set<number>();
  private isStopping = false;

  constructor(options: LocalClusterOptions) {
    this.options = options;
  }

  /** The nodes launched so far, by number. */
  get nodes(): readonly LocalNode[] {
    return [...this.states.values()].toSorted((a, b) => a.plan.number - b.plan.number);
  }

  get living(): readonly LocalNode[] {
    return this.nodes.filter(({ end }) => end === undefined);
  }

  /**
   * After a failure, call `stop` for the nodes that did start.
   * @throws the error of a node that exited before it served, or UNAVAILABLE
   */
  async start(): Promise<void> {
    const { plans, hasStore } = this.options;
    const first = firstOf(plans, hasStore);
    const { gossipAddress, database } = await this.startNode(first, undefined);
    const join = database === undefined ? gossipAddress : undefined;
    const others = plans.filter((plan) => plan !== first && !this.isStopping);
    await Promise.all(others.map((plan) => this.startNode(plan, join)));
  }

  /** Asks all nodes to finish; resolves when every process has ended. */
  async stop(): Promise<void> {
    this.isStopping = true;
    for (const number of this.processes.keys()) this.requestStop(number);
    await Promise.all([...this.processes.values()].map(({ ended }) => ended));
  }

  private requestStop(number: number): void {
    if (this.stopRequested.has(number)) return;
    this.stopRequested.add(number);
    this.processes.get(number)?.stop();
  }

  private async startNode(plan: NodePlan, join: string | undefined): Promise<NodeAnnouncement> {
    const { launch, environment, extra, onChange } = this.options;
    const words = startWords(plan, join, extra, environment);
    const launched = await launch({ words, environment, logFile: plan.logFile });
    this.processes.set(plan.number, launched);
    // `stop` may have been called during the launch.
    if (this.isStopping) this.requestStop(plan.number);
    const set = (change: Partial<LocalNode>) => {
      const node = { ...this.states.get(plan.number)!, ...change };
      this.states.set(plan.number, node);
      if (node.announced !== undefined) onChange(node);
    };
    this.states.set(plan.number, { plan, words, pid: launched.pid, announced: undefined, end: undefined });
    void launched.ended.then((end) => set({ end }));
    const announced = await launched.ready;
    if (announced !== undefined) {
      set({ announced });
      return announced;
    }
    throw this.whyNotStarted(plan);
  }

  private whyNotStarted(plan: NodePlan): RingfoldError {
    const { code, message } = this.options.reasonOf(plan) ?? {
      code: 'UNAVAILABLE',
      message: `it ended; ${plan.logFile} may say why`,
    };
    const elsewhere = code === 'ADDRESS_IN_USE' ? '. To use free ports, add --listen 127.0.0.1:0' : '';
    return new RingfoldError(
      this.isStopping ? 'CANCELLED' : code,
      `node ${plan.number} did not start: ${message}${elsewhere}`,
    );
  }
}
