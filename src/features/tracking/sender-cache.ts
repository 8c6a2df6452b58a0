import { LRUCache } from 'lru-cache';
import type { Recipient } from '../../core/shop/guarded-write.js';
import { TRACKING_LIMITS } from '../write-keys/tracking-limits.js';

/** Roughly the memory of one entry, including the cache's bookkeeping and a customer id. */
const ENTRY_BYTES = 300;

interface KnownSender {
  readonly recipient: Recipient;
  /** A time before the call of `identify`. */
  readonly identifiedAtMs: number;
  /** An older message must be identified itself, because it may predate a removal. */
  readonly messageAtMsMin: number;
}

/**
 * Remembers whom recent messages belonged to, because `identify` costs several times as much as an append. A removal is
 * not noticed here: an append that relies on an entry must use its guard, and expect its stream to exist.
 */
export class SenderCache {
  readonly #byName = new LRUCache<string, KnownSender>({
    maxSize: TRACKING_LIMITS.sendersBytesMax,
    sizeCalculation: (_, name) => ENTRY_BYTES + 2 * name.length,
  });

  add(name: string, sender: KnownSender): void {
    this.#byName.set(name, sender);
  }

  recipientOf(name: string, messageAtMs: number, nowMs: number): Recipient | undefined {
    const sender = this.#byName.get(name);
    if (sender === undefined || nowMs - sender.identifiedAtMs >= TRACKING_LIMITS.senderMsMax)
      return undefined;
    return messageAtMs >= sender.messageAtMsMin ? sender.recipient : undefined;
  }

  delete(name: string): void {
    this.#byName.delete(name);
  }
}
