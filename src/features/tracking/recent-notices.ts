import type { Identifier } from '../../core/people.js';
import type { MessageNotice } from '../../core/write-keys.js';
import { utf8Bytes, utf8Text } from '../../lib/bytes.js';
import { shorten } from '../../lib/shorten.js';
import { withoutTokens } from '../../lib/token-text.js';
import type { Clock } from '../../ports/clock.js';
import { TRACKING_LIMITS } from './limits.js';
import { mentionedNames } from './mentioned-names.js';

/** The latest rejections or warnings of each key. They may hold personal data, so they never reach a file or the log. */
export class RecentNotices<Reason extends string> {
  readonly #clock: Clock;
  /** By the key's digest, newest first. */
  readonly #byKey = new Map<string, (MessageNotice<Reason> & { names: readonly Identifier[] })[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(keyDigest: string, { reason, detail }: { reason: Reason; detail: string }, message: unknown): void {
    const notice = {
      atMs: this.#clock.nowMs(),
      reason,
      detail: kept(detail),
      excerpt: kept(textOf(message)),
      names: mentionedNames(message),
    };
    const earlier = this.#byKey.get(keyDigest) ?? [];
    this.#byKey.set(keyDigest, [notice, ...earlier.slice(0, TRACKING_LIMITS.noticesMax - 1)]);
  }

  /** Drops the messages of removed persons first. That also works on a node that was cut off during the removal. */
  async of(
    keyDigest: string,
    wasRemoved: (name: Identifier) => Promise<boolean>,
  ): Promise<MessageNotice<Reason>[]> {
    const shown: MessageNotice<Reason>[] = [];
    for (const notice of this.#byKey.get(keyDigest) ?? []) {
      const { names, ...message } = notice;
      if (!(await Promise.all(names.map(wasRemoved))).includes(true)) shown.push(message);
      else this.#byKey.set(keyDigest, this.#byKey.get(keyDigest)?.filter((one) => one !== notice) ?? []);
    }
    return shown;
  }

  /** Drops the messages that have expired, and those of other keys than the given ones. */
  prune(keyDigests: ReadonlyMap<string, unknown>): void {
    const oldestMs = this.#clock.nowMs() - TRACKING_LIMITS.noticeMsMax;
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
