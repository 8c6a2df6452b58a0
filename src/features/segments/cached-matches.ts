import { checkedCache } from '../checked-cache.js';
import type { ReadMark, StreamGrowth } from '../stream-growth.js';
import { EventMatches, type FactEvent, type Matches, type OnMatches } from './event-matches.js';
import type { EventRule } from './rule.js';

/** @limit segments Cached matches of `did` conditions in long streams, per node. The least recently used are read again. */
const CACHE_BYTES_MAX = 16 * 1024 * 1024;
/** Roughly the memory of a term with a plain number. */
const TERM_BYTES = 120;

/** The matches among the revisions above `unreadRevision`, up to `lastRevision`. */
interface Entry extends ReadMark, Matches {
  readonly lastRevision: number;
  /** -1 if the window has no earlier events. */
  readonly unreadRevision: number;
}

export interface MatchedStream {
  readonly customerId: string;
  readonly growth: StreamGrowth;
  /** Later events are left out. */
  readonly lastRevision: number;
  /** Undefined if the stream cannot be checked. */
  version(): Promise<ReadMark['version']>;
  readBackwards(fromRevision: number, limit: number): AsyncIterable<readonly FactEvent[]>;
}

/** Remembers the times and amounts of the events that match a condition, so that each event is read once. */
export class CachedMatches {
  readonly #cache = checkedCache<Entry>(CACHE_BYTES_MAX, ({ terms }) =>
    terms.reduce((sum, { amount }) => sum + (typeof amount === 'number' ? 1 : 4) * TERM_BYTES, 0),
  );

  /** Visits a stream's matches, newest first. Returns whether `onMatches` had enough. */
  async visit(rule: EventRule, nowMs: number, stream: MatchedStream, onMatches: OnMatches): Promise<boolean> {
    const { growth, lastRevision } = stream;
    const key = keyOf(rule, stream.customerId);
    const version = await stream.version();
    let cached = this.#cache.get(key);
    if (
      cached &&
      !(version && fits(cached, nowMs, lastRevision) && (await growth.hasOnlyGrown(cached, version)))
    ) {
      this.#cache.delete(key);
      cached = undefined;
    }
    const firstRevision = cached?.firstRevision ?? (await growth.firstRevision());
    const all = new EventMatches(rule, nowMs);
    let unreadRevision = lastRevision;
    let isEnough = false;
    const take = (matches: Matches) => {
      all.include(matches);
      isEnough ||= onMatches(matches);
    };
    const readAbove = async (revision: number) => {
      if (isEnough || unreadRevision <= revision) return;
      for await (const events of stream.readBackwards(unreadRevision, unreadRevision - revision)) {
        take(new EventMatches(rule, nowMs).add(events));
        const oldest = events.at(-1);
        unreadRevision = oldest === undefined || all.endWith(oldest) ? -1 : oldest.revision - 1;
        if (isEnough || unreadRevision === -1) return;
      }
      unreadRevision = revision;
    };
    if (cached !== undefined) {
      await readAbove(cached.lastRevision);
      if (unreadRevision === Math.min(cached.lastRevision, lastRevision)) {
        take(new EventMatches(rule, nowMs).include(cached, lastRevision));
        unreadRevision = cached.unreadRevision;
      }
    }
    await readAbove(-1);
    const { terms, sinceMs, horizonMs } = all;
    // If the store has lost commits since `lastRevision` was read, other events will take their revisions.
    if (version !== undefined && version.revision >= lastRevision)
      this.#cache.set(key, {
        version,
        firstRevision,
        lastRevision,
        unreadRevision,
        terms,
        sinceMs,
        horizonMs,
      });
    return isEnough;
  }
}

/** A concurrent evaluation may have stored the entry, with a later time and later events. */
function fits({ sinceMs, horizonMs, unreadRevision }: Entry, nowMs: number, lastRevision: number): boolean {
  return sinceMs <= nowMs && nowMs < horizonMs && unreadRevision <= lastRevision;
}

/** Conditions that differ only in how they compare the total have the same matches. */
function keyOf({ aggregate, type, withinMs, where, sum, matcher }: EventRule, customerId: string): string {
  const filters = where.map((filter) => [filter.path, filter.comparison, filter.matcher.kind]);
  return JSON.stringify([customerId, aggregate.type, type, withinMs, filters, sum, matcher.kind]);
}
