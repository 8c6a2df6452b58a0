import type { LeaderUpdate } from '../../../core/raft/frame.js';
import type { Cancel, Clock } from '../../../ports/clock.js';
import type { KnownCluster } from '../cluster/known-cluster.js';
import type { OutgoingFrames } from '../commit/outgoing-frames.js';
import type { Replica } from './replica.js';

export interface LeaderAnnouncementsOptions {
  clock: Clock;
  cluster: Pick<KnownCluster, 'otherNodeIds'>;
  frames: Pick<OutgoingFrames, 'leaders'>;
  replicas: ReadonlyMap<number, Pick<Replica, 'leaderUpdate'>>;
}

const ANTI_ENTROPY_INTERVAL_MS = 1000;

/**
 * Announces the groups that this node leads. A change goes to all members at once, and the full list goes to half of them in
 * each interval. A node that missed a change cannot forward requests, so it must hear again within two intervals, however
 * large the cluster is.
 */
export class LeaderAnnouncements {
  private readonly options: LeaderAnnouncementsOptions;
  private readonly changed = new Map<number, LeaderUpdate>();
  private cancel: Cancel | undefined;
  private isScheduled = false;
  private intervals = 0;

  constructor(options: LeaderAnnouncementsOptions) {
    this.options = options;
  }

  start(): void {
    this.cancel = this.options.clock.schedule(ANTI_ENTROPY_INTERVAL_MS, () => {
      this.sendHalf();
      this.start();
    });
  }

  stop(): void {
    this.cancel?.();
  }

  /** Sends a change to all members, together with the other changes of this event loop turn. */
  send(update: LeaderUpdate): void {
    const { clock, cluster, frames } = this.options;
    this.changed.set(update.group, update);
    if (this.isScheduled) return;
    this.isScheduled = true;
    clock.defer(() => {
      this.isScheduled = false;
      const all = [...this.changed.values()];
      this.changed.clear();
      for (const nodeId of cluster.otherNodeIds()) frames.leaders(nodeId, all);
    });
  }

  /** Sends the full list to a node that may know nothing yet. */
  sendAllTo(nodeId: string): void {
    const { replicas, frames } = this.options;
    const updates = [...replicas.values()].flatMap(({ leaderUpdate }) => leaderUpdate ?? []);
    if (updates.length > 0) frames.leaders(nodeId, updates);
  }

  private sendHalf(): void {
    const half = this.intervals++ % 2;
    for (const [at, nodeId] of this.options.cluster.otherNodeIds().entries())
      if (at % 2 === half) this.sendAllTo(nodeId);
  }
}
