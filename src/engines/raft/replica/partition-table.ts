import type { LeaderUpdate } from '../../../core/raft/frame.js';
import { CLUSTER_GROUP } from '../group-ids.js';

/**
 * The leader of each group, as learned from local replicas and from leaders' announcements. It can be stale but
 * corrects itself, because a node that is asked and does not lead says so.
 */
export class PartitionTable {
  private readonly rows = new Map<number, LeaderUpdate>();
  private readonly listeners = new Set<(group: number) => void>();
  /** Grows with every change. */
  version = 0;

  get(group: number): LeaderUpdate | undefined {
    return this.rows.get(group);
  }

  leaderNodeId(group: number): string | undefined {
    return this.rows.get(group)?.leaderNodeId || undefined;
  }

  /** Stores the update unless it is outdated. Returns whether it was stored. */
  update(update: LeaderUpdate): boolean {
    const known = this.rows.get(update.group);
    if (known !== undefined && !isNewer(update, known)) return false;
    this.rows.set(update.group, update);
    this.version++;
    for (const listener of this.listeners) listener(update.group);
    return true;
  }

  /** Signals a change of something that clients receive with the table, such as the partition map. */
  touch(): void {
    this.version++;
    for (const listener of this.listeners) listener(CLUSTER_GROUP);
  }

  /** Calls `listener` with each group whose row changes. Returns a function that unsubscribes. */
  follow(listener: (group: number) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
}

function isNewer(update: LeaderUpdate, known: LeaderUpdate): boolean {
  if (update.term !== known.term) return update.term > known.term;
  if (update.configurationIndex !== known.configurationIndex) {
    return update.configurationIndex > known.configurationIndex;
  }
  return known.leaderNodeId === '' && update.leaderNodeId !== '';
}
