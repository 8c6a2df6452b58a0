import { LRUCache } from 'lru-cache';
import type { Answer } from './receiver.js';

/** Failing messages whose refusals `ringfold forward` counts. Past this limit, the oldest count starts again. */
const COUNTED_MESSAGES_MAX = 100_000;

/** Counts the failures for which a message is to blame, so that an outage parks nothing. Each process keeps its own counts. */
export class RefusalCounts {
  readonly #counts = new LRUCache<string, { refusals: number; acceptedCount: number }>({
    max: COUNTED_MESSAGES_MAX,
  });

  /**
   * Records a failure, and returns the message's refusals so far. Any failure counts as a refusal if the receiver has
   * accepted other messages since the last attempt.
   * @param acceptedCount all messages that the receiver has accepted
   */
  add(key: string, kind: Answer['kind'], acceptedCount: number): number {
    const last = this.#counts.get(key) ?? { refusals: 0, acceptedCount };
    const refusals = last.refusals + Number(kind === 'refused' || acceptedCount > last.acceptedCount);
    this.#counts.set(key, { refusals, acceptedCount });
    return refusals;
  }

  delete(key: string): void {
    this.#counts.delete(key);
  }
}
