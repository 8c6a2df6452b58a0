import { withoutTokens } from '../../core/access/token-text.js';
import type { Identifier } from '../../core/shop/people.js';
import type { MessageNotice } from '../../core/shop/write-keys.js';
import { utf8Bytes, utf8Text } from '../../lib/binary/bytes.js';
import { shorten } from '../../lib/text/shorten.js';
import type { Clock } from '../../ports/clock.js';
import { mentionedNames } from './mentioned-identifiers.js';
import { TRACKING_LIMITS } from './tracking-limits.js';

type Cause<Reason extends string> = Pick<MessageNotice<Reason>, 'reason' | 'detail'>;

/**
 * The latest rejections or warnings of each key. They may hold personal data, so they never reach a file or the log. A
 * stored one would have no customer, so no removal would find it. Warnings have a list of their own, so that they
 * neither look like rejections nor push them out.
 */
export class RecentNotices<Reason extends string> {
  readonly #clock: Clock;
  /** By the key's digest, newest first. */
  readonly #byKey = new Map<string, (MessageNotice<Reason> & { names: readonly Identifier[] })[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(keyDigest: string, cause: Cause<Reason>, message: unknown, shown = message): void {
    this.#prepend(keyDigest, cause, shown, mentionedNames(message));
  }

  /**
   * Replaces an equal notice, so that its repeats do not push the others out.
   * @param names the notice is dropped when one of them is removed
   */
  addOnce(keyDigest: string, cause: Cause<Reason>, shown: unknown, names: readonly Identifier[] = []): void {
    const [detail, excerpt] = [kept(cause.detail), kept(textOf(shown))];
    const others = this.#byKey
      .get(keyDigest)
      ?.filter((one) => one.detail !== detail || one.excerpt !== excerpt);
    this.#byKey.set(keyDigest, others ?? []);
    this.#prepend(keyDigest, cause, shown, names);
  }

  #prepend(
    keyDigest: string,
    { reason, detail }: Cause<Reason>,
    shown: unknown,
    names: readonly Identifier[],
  ): void {
    const notice = {
      atMs: this.#clock.nowMs(),
      reason,
      detail: kept(detail),
      excerpt: kept(textOf(shown)),
      names,
    };
    const earlier = this.#byKey.get(keyDigest) ?? [];
    this.#byKey.set(keyDigest, [notice, ...earlier.slice(0, TRACKING_LIMITS.noticesMax - 1)]);
  }

  /**
   * Returns a key's notices, after dropping those of removed persons. Checking at this point also works on a node that
   * was cut off during the removal.
   */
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
    // The message is nested too deeply.
    return '';
  }
}
