import type { KeyRange } from '../../core/key-range.js';
import type { Clock } from '../../ports/clock.js';

/** While it lasts, the partition's consumers start no write, and keep every finished one in its row. */
export interface OutboxHold {
  /** False once it has expired or was released, and when the partition was split or replaced. */
  readonly isUnbroken: boolean;
  /** Resolves when the consumers have saved what they had handled when the hold began. */
  readonly positionsSaved: Promise<unknown>;
  /** Idempotent. */
  release(): void;
}

export interface OutboxHoldsOptions {
  clock: Pick<Clock, 'schedule'>;
  range: () => KeyRange;
  isRetired: () => boolean;
}

/**
 * A backup copies partitions at different moments. If a write left its row before its partition is copied, and reached
 * its target after that was copied, the backup would have it nowhere. So a backup holds all outboxes until every moment
 * is fixed. A hold lives in this replica's memory: the caller checks that no other replica has led meanwhile.
 */
export class OutboxHolds {
  private readonly options: OutboxHoldsOptions;
  private readonly ends = new Set<Promise<void>>();
  private readonly savers = new Set<() => Promise<void>>();

  constructor(options: OutboxHoldsOptions) {
    this.options = options;
  }

  /** Resolves when one of the holds has ended; undefined if there is none. */
  get released(): Promise<void> | undefined {
    return this.ends.values().next().value;
  }

  /** Calls `savePosition` when a hold begins; returns how to stop that. */
  onHold(savePosition: () => Promise<void>): () => void {
    this.savers.add(savePosition);
    return () => this.savers.delete(savePosition);
  }

  hold(durationMs: number): OutboxHold {
    const { ends, options } = this;
    const range = options.range();
    let notify = () => {};
    const end = new Promise<void>((resolve) => {
      notify = resolve;
    });
    const release = () => {
      cancel();
      ends.delete(end);
      notify();
    };
    const cancel = options.clock.schedule(durationMs, release);
    ends.add(end);
    return {
      get isUnbroken() {
        return ends.has(end) && options.range() === range && !options.isRetired();
      },
      positionsSaved: Promise.all([...this.savers].map((save) => save())),
      release,
    };
  }
}
