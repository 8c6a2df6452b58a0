import { WakeUp } from '../../lib/async/wake-up.js';
import type { PartitionScope } from '../partition-scope.js';

/**
 * A pause of a partition's outboxes. While it lasts, consumers start no write, and finished writes stay in their rows.
 */
export interface OutboxHold {
  /** False once it has expired or was released, or its scope has ended. */
  readonly isUnbroken: boolean;
  /** Resolves when the consumers have saved what they had handled when the hold began. */
  readonly positionsSaved: Promise<unknown>;
  /** Idempotent. */
  release(): void;
}

/**
 * A backup copies partitions at different moments. If a write left its row before its partition is copied, and reached
 * its target after that was copied, the backup would have it nowhere. So a backup holds all outboxes until every moment
 * is fixed. A hold lives in this replica's memory: the caller checks that no other replica has led meanwhile.
 */
export class OutboxHolds {
  private readonly ends = new Set<Promise<void>>();
  private readonly savers = new Set<() => Promise<void>>();

  /** Resolves when one of the holds has ended; undefined if there is none. */
  get released(): Promise<void> | undefined {
    return this.ends.values().next().value;
  }

  /** Calls `savePosition` when a hold begins; returns how to stop that. */
  onHold(savePosition: () => Promise<void>): () => void {
    this.savers.add(savePosition);
    return () => this.savers.delete(savePosition);
  }

  hold(scope: PartitionScope, durationMs: number): OutboxHold {
    const { ends } = this;
    const released = new WakeUp();
    const forget = () => void ends.delete(end);
    const end: Promise<void> = scope.sleep(durationMs, released).then(forget, forget);
    const release = () => {
      forget();
      released.ring();
    };
    ends.add(end);
    return {
      get isUnbroken() {
        return ends.has(end) && !scope.signal.aborted;
      },
      positionsSaved: Promise.all([...this.savers].map((save) => save())),
      release,
    };
  }
}
