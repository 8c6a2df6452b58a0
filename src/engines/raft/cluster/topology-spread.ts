import type { LeaderUpdate } from '../../../core/raft/frame.js';
import type { Clock } from '../../../ports/clock.js';

export interface TopologySpreadOptions {
  clock: Clock;
  intervalMs: number;
  /** What this node's leaders have to tell. */
  ownUpdates: () => readonly LeaderUpdate[];
  /** Members that may listen, this node not included. */
  peers: () => readonly string[];
  send: (nodeId: string, news: readonly LeaderUpdate[]) => void;
}

/**
 * Tells the others who leads what: changes at once and to all, and everything to half of them in each interval. A node
 * that has missed a change cannot pass requests on, so it must hear again within two intervals, however large the
 * cluster is. Each leader speaks for itself alone.
 */
export class TopologySpread {
  private readonly options: TopologySpreadOptions;
  private readonly changed = new Map<number, LeaderUpdate>();
  private cancel: (() => void) | undefined;
  private isScheduled = false;
  private turn = 0;

  constructor(options: TopologySpreadOptions) {
    this.options = options;
  }

  start(): void {
    const { clock, intervalMs } = this.options;
    this.cancel = clock.schedule(intervalMs, () => {
      this.sendHalf();
      this.start();
    });
  }

  stop(): void {
    this.cancel?.();
  }

  /** Something about a group that this node leads is new. */
  send(news: LeaderUpdate): void {
    this.changed.set(news.group, news);
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.options.clock.defer(() => {
      this.isScheduled = false;
      const all = [...this.changed.values()];
      this.changed.clear();
      for (const nodeId of this.options.peers()) this.options.send(nodeId, all);
    });
  }

  /** Everything, to one that may know nothing yet. */
  sendAllTo(nodeId: string): void {
    const news = this.options.ownUpdates();
    if (news.length > 0) this.options.send(nodeId, news);
  }

  private sendHalf(): void {
    const half = this.turn++ % 2;
    for (const [at, nodeId] of this.options.peers().entries()) if (at % 2 === half) this.sendAllTo(nodeId);
  }
}
