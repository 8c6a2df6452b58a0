import type { Identifier } from '../../core/people.js';
import type { RejectedMessage, RejectionReason } from '../../core/write-keys.js';
import { utf8Bytes, utf8Text } from '../../lib/bytes.js';
import { shorten } from '../../lib/shorten.js';
import { withoutTokens } from '../../lib/token-text.js';
import type { Clock } from '../../ports/clock.js';
import { TRACKING_LIMITS } from './limits.js';
import { mentionedNames } from './mentioned-names.js';

/** Thrown for a message that no retry can store. It is not an Error, because a stack trace costs more than a message. */
export class Rejection {
  readonly reason: RejectionReason;
  readonly detail: string;

  constructor(reason: RejectionReason, detail: string) {
    this.reason = reason;
    this.detail = detail;
  }
}

/** The latest rejected messages of each key. They may hold personal data, so they never reach a file or the log. */
export class RejectedMessages {
  readonly #clock: Clock;
  /** By the key's digest, newest first. */
  readonly #byKey = new Map<string, (RejectedMessage & { names: readonly Identifier[] })[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(keyDigest: string, { reason, detail }: Rejection, message: unknown): void {
    const rejected = {
      atMs: this.#clock.nowMs(),
      reason,
      detail: kept(detail),
      excerpt: kept(textOf(message)),
      names: mentionedNames(message),
    };
    const earlier = this.#byKey.get(keyDigest) ?? [];
    this.#byKey.set(keyDigest, [rejected, ...earlier.slice(0, TRACKING_LIMITS.rejectedMessagesMax - 1)]);
  }

  /** Drops the messages of removed persons first. That also works on a node that was cut off during the removal. */
  async of(
    keyDigest: string,
    wasRemoved: (name: Identifier) => Promise<boolean>,
  ): Promise<RejectedMessage[]> {
    const shown: RejectedMessage[] = [];
    for (const rejected of this.#byKey.get(keyDigest) ?? []) {
      const { names, ...message } = rejected;
      if (!(await Promise.all(names.map(wasRemoved))).includes(true)) shown.push(message);
      else this.#byKey.set(keyDigest, this.#byKey.get(keyDigest)?.filter((one) => one !== rejected) ?? []);
    }
    return shown;
  }

  /** Drops the messages that have expired, and those of other keys than the given ones. */
  prune(keyDigests: ReadonlyMap<string, unknown>): void {
    const oldestMs = this.#clock.nowMs() - TRACKING_LIMITS.rejectedMsMax;
    for (const [digest, messages] of this.#byKey) {
      const recent = messages.filter(({ atMs }) => atMs > oldestMs);
      if (keyDigests.has(digest)) this.#byKey.set(digest, recent);
      else this.#byKey.delete(digest);
    }
  }
}

/** Returns a copy, because a slice would keep the whole text in memory. */
function kept(text: string): string {
  return utf8Text(utf8Bytes(shorten(withoutTokens(text), TRACKING_LIMITS.excerptLengthMax)));
}

function textOf(message: unknown): string {
  try {
    return JSON.stringify(message);
  } catch {
    // It is nested too deeply.
    return '';
  }
}
