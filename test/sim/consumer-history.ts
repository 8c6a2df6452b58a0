import type { LogEntry } from '../../src/core/stream/log-entry.js';
import { groupOf } from '../../src/engines/raft/group-ids.js';
import { consumerOf } from '../../src/partition/consumers/consumer-checkpoints.js';

/** An event that a handler has succeeded for, or a timer that was called. */
export type Turn =
  | { readonly key: string; readonly revision: number; readonly recordedAtMs: number }
  | { readonly key: string; readonly timer: string; readonly dueAtMs: number };

/** What consumers were told, and what is to come of it. */
export class ConsumerHistory {
  /** Those that clients append to. */
  readonly keys: readonly string[];
  readonly deliveries: { readonly key: string; readonly revision: number; readonly count: number }[] = [];
  /** In the order in which they happened. */
  readonly turns: Turn[] = [];
  /** Groups whose log has the consumer. */
  private readonly begunIn = new Set<number>();
  private readonly firstRevisions = new Map<string, number>();

  constructor(keys: readonly string[]) {
    this.keys = keys;
  }

  tookEffect(group: number, entry: LogEntry): void {
    if (entry.kind === 'set' && entry.keepers.some(consumerOf)) this.begunIn.add(group);
    if (entry.kind === 'split' && this.begunIn.has(group)) this.begunIn.add(groupOf(entry.child));
    if (entry.kind === 'cut' && !this.begunIn.has(group))
      this.firstRevisions.set(
        entry.customerId,
        Math.max(entry.firstRevision, this.firstRevisionOf(entry.customerId)),
      );
  }

  /** Earlier events were cut off before the consumer began in their partition. */
  firstRevisionOf(key: string): number {
    return this.firstRevisions.get(key) ?? 0;
  }

  /** @param count what the consumer has kept: how many events it has copied */
  told(key: string, revision: number, count: number): void {
    this.deliveries.push({ key, revision, count });
  }
}

export function copyKeyOf(key: string): string {
  return `copy-${key}`;
}

export function timerKeyOf(key: string): string {
  return `timer-${key}`;
}

/** Of the others nothing is kept. */
export function isWithCopy(revision: number): boolean {
  return revision % 3 !== 2;
}

export function isWithTimer(revision: number): boolean {
  return revision % 3 === 1;
}
