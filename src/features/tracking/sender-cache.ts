import { LRUCache } from 'lru-cache';
import type { Recipient } from '../../core/guarded-write.js';
import { TRACKING_LIMITS } from './limits.js';

/** Roughly the memory of one entry, including the cache's bookkeeping and a customer id. */
const ENTRY_BYTES = 300;

/**
 * Remembers whom recent messages belonged to, because `identify` costs several times as much as an append. A removal is
 * not noticed here: an append that relies on an entry must use its guard, and expect its stream to exist.
 */
export class SenderCache {
  readonly #byName = new LRUCache<string, { recipient: Recipient; atMs: number }>({
    maxSize: TRACKING_LIMITS.sendersBytesMax,
    sizeCalculation: (_, name) => ENTRY_BYTES + 2 * name.length,
  });

  /** @param atMs a time before the call of `identify` */
  add(name: string, recipient: Recipient, atMs: number): void {
    this.#byName.set(name, { recipient, atMs });
  }

  /**
   * Returns the sender's cached customer. A message older than the entry gets none, because it may predate a removal.
   */
  recipientOf(name: string, messageAtMs: number, nowMs: number): Recipient | undefined {
    const sender = this.#byName.get(name);
    if (sender === undefined || nowMs - sender.atMs >= TRACKING_LIMITS.senderMsMax) return undefined;
    return messageAtMs >= sender.atMs ? sender.recipient : undefined;
  }

  delete(name: string): void {
    this.#byName.delete(name);
  }
}
