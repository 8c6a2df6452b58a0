import type { RecordedEvent } from '../../core/customer-store.js';
import type { EventReference } from '../../core/shop/segments.js';
import { utf8Text } from '../../lib/binary/bytes.js';
import { addDecimals, type Decimal, nearestNumber, negated } from '../../lib/numbers/decimal.js';
import { cannotMatch, matchingPart, NO_MATCH, valuesAt } from './comparison.js';
import { SEGMENT_LIMITS } from './limits.js';
import type { EventPredicate } from './predicate.js';
import { numberIn } from './value-coercion.js';
import { NEVER, type Term, upcoming } from './verdict-expiry.js';

export type FactEvent = EventReference & Pick<RecordedEvent, 'recordedAtMs' | 'data'>;

interface EventTerm extends Term {
  readonly revision: number;
}

/** What some events add to a count or sum. The terms give the total at any time from `sinceMs` until `horizonMs`. */
export interface Matches {
  readonly terms: readonly EventTerm[];
  readonly sinceMs: number;
  readonly horizonMs: number;
}

/** Returns true if it needs no further matches. */
export type OnMatches = (matches: Matches) => boolean;

/** Adds up a condition's matches, batch by batch, and says when further ones cannot change the result. */
export class MatchTally {
  readonly all: EventMatches;
  /** Empty unless the verdict is explained. */
  latestEvents: readonly EventReference[] = [];
  readonly #predicate: EventPredicate;
  readonly #nowMs: number;
  readonly #isExplained: boolean;
  #count = 0;

  constructor(predicate: EventPredicate, nowMs: number, isExplained = false) {
    this.all = new EventMatches(predicate, nowMs);
    this.#predicate = predicate;
    this.#nowMs = nowMs;
    this.#isExplained = isExplained;
  }

  /** Returns true if it needs no further events. */
  add(events: readonly FactEvent[]): boolean {
    const found: FactEvent[] = [];
    const matches = new EventMatches(this.#predicate, this.#nowMs).add(events, found);
    if (this.#isExplained && found.length > 0) this.latestEvents = latest([...this.latestEvents, ...found]);
    return this.include(matches);
  }

  /** As `add`, for the matches of events that are not read again. */
  include(matches: Matches): boolean {
    const { sum, matcher } = this.#predicate;
    this.all.include(matches);
    const isLowerBound =
      sum === undefined && matcher.clauses.every(({ operator }) => operator.startsWith('gt'));
    if (this.#isExplained || !isLowerBound) return false;
    for (const { amount } of matches.terms) this.#count += nearestNumber(amount);
    return matcher.holds([this.#count], this.#nowMs);
  }
}

/** Returns the events that an explanation lists. */
export function latest(events: readonly EventReference[]): readonly EventReference[] {
  return events
    .toSorted((one, other) => other.occurredAtMs - one.occurredAtMs || other.revision - one.revision)
    .slice(0, SEGMENT_LIMITS.listedEventsMax)
    .map(({ customerId, aggregateType, revision, type, occurredAtMs }) => ({
      customerId,
      aggregateType,
      revision,
      type,
      occurredAtMs,
    }));
}

/** Collects the terms that have not ended. With a relative time in `where`, an event can begin and cease to match. */
export class EventMatches implements Matches {
  readonly terms: EventTerm[] = [];
  sinceMs = Number.NEGATIVE_INFINITY;
  horizonMs = NEVER;
  readonly #predicate: EventPredicate;
  readonly #nowMs: number;

  constructor(predicate: EventPredicate, nowMs: number) {
    this.#predicate = predicate;
    this.#nowMs = nowMs;
  }

  /** @param matching receives the events that match now */
  add(events: readonly FactEvent[], matching?: FactEvent[]): this {
    for (const event of events)
      if (event.type === this.#predicate.type && this.#addOne(event)) matching?.push(event);
    return this;
  }

  include({ terms, sinceMs, horizonMs }: Matches, revisionMax = Number.POSITIVE_INFINITY): this {
    this.sinceMs = Math.max(this.sinceMs, sinceMs);
    this.horizonMs = Math.min(this.horizonMs, horizonMs);
    for (const term of terms)
      if (term.revision <= revisionMax && !this.#pass(term.untilMs)) this.terms.push(term);
    return this;
  }

  /** Returns true if this event has left the window, so that the stream's earlier events need not be read. */
  endWith({ recordedAtMs }: FactEvent): boolean {
    return this.#pass(recordedAtMs + this.#predicate.withinMs);
  }

  /** Returns whether `timeMs` has passed. If so, the terms are valid only from then on. */
  #pass(timeMs: number): boolean {
    if (timeMs > this.#nowMs) return false;
    this.sinceMs = Math.max(this.sinceMs, timeMs);
    return true;
  }

  #addOne(event: FactEvent): boolean {
    const { where, sum, withinMs } = this.#predicate;
    const { revision } = event;
    // An event that claims a future time counts from its recording. So a read can stop at the window's start.
    const atMs = Math.min(event.occurredAtMs, event.recordedAtMs);
    const endMs = atMs + withinMs;
    if (this.#pass(endMs)) return false;
    let data: unknown;
    if (where.length > 0 || sum !== undefined) {
      const json = utf8Text(event.data);
      if (cannotMatch(json, where)) return false;
      data = JSON.parse(json);
    }
    const timesMs = this.#crossingsOf(data, endMs);
    const present = this.#amountAt(data, this.#nowMs);
    if (present !== undefined) this.terms.push({ revision, untilMs: timesMs[0] ?? endMs, amount: present });
    for (const [at, fromMs] of timesMs.entries()) {
      const amount = this.#amountAt(data, fromMs);
      if (amount === undefined) continue;
      this.terms.push(
        { revision, untilMs: timesMs[at + 1] ?? endMs, amount },
        { revision, untilMs: fromMs, amount: negated(amount) },
      );
    }
    return present !== undefined;
  }

  #crossingsOf(data: unknown, endMs: number): readonly number[] {
    const { where } = this.#predicate;
    if (!where.some(({ matcher }) => matcher.dependsOnNow)) return [];
    const all = where.flatMap(({ path, matcher }) => matcher.crossings(valuesAt(data, path)));
    for (const timeMs of all) this.#pass(timeMs);
    const { timesMs, horizonMs } = upcoming(all, this.#nowMs, Math.min(endMs, this.horizonMs));
    this.horizonMs = Math.min(this.horizonMs, horizonMs);
    return timesMs;
  }

  /** Undefined if the data does not match at that time. */
  #amountAt(data: unknown, timeMs: number): Decimal | undefined {
    const { where, sum } = this.#predicate;
    const part = matchingPart(data, where, timeMs);
    if (part === NO_MATCH) return undefined;
    if (sum === undefined) return 1;
    return valuesAt(part, sum)
      .flat()
      .map((value) => numberIn(value) ?? 0)
      .reduce(addDecimals, 0);
  }
}
