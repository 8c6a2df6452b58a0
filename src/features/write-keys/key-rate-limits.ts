import { LRUCache } from 'lru-cache';
import { RingfoldError } from '../../core/errors.js';
import type { Clock } from '../../ports/clock.js';
import { TRACKING_LIMITS } from './tracking-limits.js';
import type { StoredKey } from './write-keys-aggregate.js';

/** One token bucket for each key, which holds a second's messages. */
export class KeyRates {
  readonly #clock: Clock;
  readonly #buckets = new LRUCache<string, { credit: number; atMs: number }>({
    max: TRACKING_LIMITS.keysMax,
  });

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Charges the messages to the key. A request may overdraw the bucket, because otherwise a batch that is larger than
   * the rate would never pass.
   * @throws RESOURCE_EXHAUSTED
   */
  take({ digest, name, rate }: StoredKey, messageCount: number): void {
    const nowMs = this.#clock.monotonicMs();
    const before = this.#buckets.get(digest) ?? { credit: rate, atMs: nowMs };
    const credit = Math.min(rate, before.credit + ((nowMs - before.atMs) * rate) / 1000);
    if (credit < 1) {
      const message = `the write key '${name}' may send ${rate} messages per second to each node; send fewer, or create a key with a higher --rate`;
      const retryAfterMs = Math.ceil(((1 - credit) * 1000) / rate);
      throw new RingfoldError('RESOURCE_EXHAUSTED', message, { retryAfterMs, details: { rate } });
    }
    this.#buckets.set(digest, { credit: credit - messageCount, atMs: nowMs });
  }
}
