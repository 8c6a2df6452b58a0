/** Remembers the times and amounts of the events that match a condition, so that each event is read once. */
import type { Derivation, Reading } from '../base/reading/reading.js';
import { EventMatches, type FactEvent, type Matches, type OnMatches } from './event-matches.js';
import type { EventPredicate } from './predicate.js';

/** Roughly the memory of a term with a plain number. */
const TERM_BYTES = 120;

/** The matches among the revisions above `unreadRevision`, up to `lastRevision`. */
interface Entry extends Matches {
  readonly lastRevision: number;
  /** The newest revision that has not been read yet, or -1 if the window has no earlier events. */
  readonly unreadRevision: number;
}

export interface MatchedStream {
  readonly customerId: string;
  /** The last revision to search for matches. */
  readonly lastRevision: number;
  readBackwards(fromRevision: number, limit: number): AsyncIterable<readonly FactEvent[]>;
}

/** Visits a stream's matches, newest first. Returns whether `onMatches` had enough. */
export async function visitCachedMatches(
  predicate: EventPredicate,
  nowMs: number,
  stream: MatchedStream,
  reading: Reading,
  onMatches: OnMatches,
): Promise<boolean> {
  const { customerId, lastRevision } = stream;
  const how: Derivation<Entry> = {
    key: keyOf(predicate, customerId),
    fits: (entry) => fits(entry, nowMs, lastRevision),
    bytesOf: ({ terms }) =>
      terms.reduce((sum, { amount }) => sum + (typeof amount === 'number' ? 1 : 4) * TERM_BYTES, 0),
  };
  const part = reading.part();
  await part.head(customerId, predicate.aggregate.type);
  const cached = await part.related(how);
  const all = new EventMatches(predicate, nowMs);
  let unreadRevision = lastRevision;
  let isEnough = false;
  const take = (matches: Matches) => {
    all.include(matches);
    isEnough ||= onMatches(matches);
  };
  const readAbove = async (revision: number) => {
    if (isEnough || unreadRevision <= revision) return;
    for await (const events of stream.readBackwards(unreadRevision, unreadRevision - revision)) {
      take(new EventMatches(predicate, nowMs).add(events));
      const oldest = events.at(-1);
      unreadRevision = oldest === undefined || all.endWith(oldest) ? -1 : oldest.revision - 1;
      if (isEnough || unreadRevision === -1) return;
    }
    unreadRevision = revision;
  };
  if (cached !== undefined) {
    await readAbove(cached.lastRevision);
    if (unreadRevision === Math.min(cached.lastRevision, lastRevision)) {
      take(new EventMatches(predicate, nowMs).include(cached, lastRevision));
      unreadRevision = cached.unreadRevision;
    }
  }
  await readAbove(-1);
  const { terms, sinceMs, horizonMs } = all;
  part.keep(how, { lastRevision, unreadRevision, terms, sinceMs, horizonMs });
  return isEnough;
}

/**
 * Whether a cached entry is usable at this time and revision. A concurrent evaluation may have stored the entry, with a
 * later time and later events.
 */
function fits({ sinceMs, horizonMs, unreadRevision }: Entry, nowMs: number, lastRevision: number): boolean {
  return sinceMs <= nowMs && nowMs < horizonMs && unreadRevision <= lastRevision;
}

/**
 * Returns the cache key. It omits how the total is compared, so conditions that differ only in that share their
 * matches.
 */
function keyOf(
  { aggregate, type, withinMs, where, sum, matcher }: EventPredicate,
  customerId: string,
): string {
  const filters = where.map((filter) => [filter.path, filter.comparison, filter.matcher.kind]);
  return JSON.stringify(['matches', customerId, aggregate.type, type, withinMs, filters, sum, matcher.kind]);
}
