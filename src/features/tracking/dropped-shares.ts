import { LRUCache } from 'lru-cache';
import type { Clock } from '../../ports/clock.js';
import { TRACKING_LIMITS } from '../write-keys/tracking-limits.js';
import type { StoredKey } from '../write-keys/write-keys-aggregate.js';

/** Fewer messages than this say nothing about a key. */
const MESSAGES_MIN = 20;
/** The counts are scaled down to this many messages, so that they follow a change, such as a new proxy. */
const MESSAGES_MAX = 200;
const DROPPED_SHARE_MAX = 0.95;
const WARNING_INTERVAL_MS = 10 * 60_000;

interface Counts {
  readonly messages: number;
  readonly dropped: number;
  readonly warnedAtMs: number;
}

const NO_COUNTS: Counts = { messages: 0, dropped: 0, warnedAtMs: Number.NEGATIVE_INFINITY };

/** Notices a key that drops nearly all of its recent messages as those of crawlers. */
export class DroppedShares {
  readonly #clock: Clock;
  readonly #byKey = new LRUCache<string, Counts>({ max: TRACKING_LIMITS.keysMax });

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Counts the messages of a request. Returns whether the key is due for a warning. */
  record({ digest }: StoredKey, messageCount: number, droppedCount: number): boolean {
    const before = this.#byKey.get(digest) ?? NO_COUNTS;
    const messages = before.messages + messageCount;
    const dropped = before.dropped + droppedCount;
    const nowMs = this.#clock.monotonicMs();
    const isDue =
      droppedCount > 0 &&
      messages >= MESSAGES_MIN &&
      dropped >= DROPPED_SHARE_MAX * messages &&
      nowMs - before.warnedAtMs >= WARNING_INTERVAL_MS;
    const scale = Math.min(1, MESSAGES_MAX / messages);
    this.#byKey.set(digest, {
      messages: messages * scale,
      dropped: dropped * scale,
      warnedAtMs: isDue ? nowMs : before.warnedAtMs,
    });
    return isDue;
  }
}
