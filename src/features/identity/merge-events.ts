/** How the streams of a person's customers become one history. docs/reference/people.md states the rules. */
import type { Aggregate, FoldedEvent } from '../../core/model/aggregate.js';
import { findCopies } from '../../core/order-copies.js';
import { UNDATED_AT_MS } from '../../lib/undated.js';

interface Occurrence {
  readonly customerId: string;
  readonly occurredAtMs: number;
}

/** A stream that retains only its latest events has no history to merge. */
export function isMerged({ type, merge, retain }: Aggregate): boolean {
  return retain === undefined && (merge === true || type === 'customer' || type === 'activity');
}

/** Merges streams by time, with ties by customer id. Each stream keeps its own order. */
export function mergeStreams<Event extends Occurrence>(
  streams: readonly (readonly Event[])[],
): readonly Event[] {
  if (streams.length <= 1) return streams[0] ?? [];
  const middle = streams.length >>> 1;
  const [left, right] = [mergeStreams(streams.slice(0, middle)), mergeStreams(streams.slice(middle))];
  const merged: Event[] = [];
  let [atLeft, atRight] = [0, 0];
  while (atLeft < left.length && atRight < right.length)
    merged.push(isBefore(right[atRight]!, left[atLeft]!) ? right[atRight++]! : left[atLeft++]!);
  return merged.concat(left.slice(atLeft), right.slice(atRight));
}

function isBefore(one: Occurrence, other: Occurrence): boolean {
  return one.occurredAtMs === other.occurredAtMs
    ? one.customerId < other.customerId
    : one.occurredAtMs < other.occurredAtMs;
}

/** An event, with the mark that folds do not see. */
export interface MergedEvent extends FoldedEvent {
  readonly isImported?: boolean | undefined;
}

/**
 * A fold takes an event without a given time for the newest fact. That holds within its stream only: behind a later event
 * of another customer, its time must count.
 */
export function withComparableTimes<Event extends MergedEvent>(events: readonly Event[]): Event[] {
  let latest: Event | undefined;
  let latestOfOthersMs = Number.NEGATIVE_INFINITY;
  return events.map((event) => {
    const { customerId, occurredAtMs } = event;
    const isSameCustomer = latest === undefined || latest.customerId === customerId;
    const othersMs = isSameCustomer ? latestOfOthersMs : latest!.occurredAtMs;
    if (!isSameCustomer) latestOfOthersMs = Math.max(latestOfOthersMs, Math.min(occurredAtMs, othersMs));
    if (latest === undefined || occurredAtMs > latest.occurredAtMs) latest = event;
    return occurredAtMs < othersMs && !event.isTimeGiven ? { ...event, isTimeGiven: true } : event;
  });
}

export interface CustomerRules {
  readonly customerIds: ReadonlySet<string>;
  /** All known customers are closed. */
  readonly isClosed: boolean;
}

/** Returns the events of the aggregate `customer` that count for the person. */
export function countedEvents<Event extends MergedEvent>(
  events: readonly Event[],
  rules: CustomerRules,
): Event[] {
  const { surplus } = findCopies(events);
  const withdrawers = new Map<unknown, Set<string>>();
  for (const { type, data, customerId } of events) {
    if (type !== 'consent-withdrawn') continue;
    const { purpose } = Object(data);
    withdrawers.set(purpose, (withdrawers.get(purpose) ?? new Set<string>()).add(customerId));
  }
  const counts = (event: Event) => {
    const { type, data, customerId } = event;
    if (type === 'closed') return rules.isClosed;
    if (type === 'merged-into') return !rules.customerIds.has(Object(data).customerId);
    if (type !== 'consent-given' || !isUndatedImport(event)) return !surplus.has(event);
    return [...(withdrawers.get(Object(data).purpose) ?? [])].every((id) => id === customerId);
  };
  return events.filter(counts);
}

/** An import gives a changed row of a list its own time, which says nothing about when the consent was given. */
function isUndatedImport({ isImported, isTimeGiven, occurredAtMs, metadata }: MergedEvent): boolean {
  return (
    occurredAtMs === UNDATED_AT_MS || (!isTimeGiven && (isImported === true || metadata.list !== undefined))
  );
}
