/**
 * In a person's state, the latest consent event of all customers wins. If the answers demand another winner, that
 * customer's event is restated at its own time, with a later `mergedAtMs` in its metadata. Only the merge of linked
 * customers reads that time, so a link changes no date in a customer's own state, and an unlink has nothing to undo.
 *
 * The time applies whenever the customer's own consent has the event's value. `$profile` has a copy for the writers.
 */
import { countedAtMs, mayFollow } from '../../event-time.js';
import type { FoldedEvent } from '../../model/aggregate.js';
import { isOutdated } from '../../model/is-outdated.js';
import { fieldOf } from '../../model/json-value.js';
import { type Fact, hashedKey, type StatedTimes } from './facts.js';

type ConsentValue = Pick<Fact, 'name' | 'value'>;

function keyOf({ name, value }: ConsentValue): string {
  return `${hashedKey(name)}${value ? '+' : '-'}`;
}

/** Minus infinity if the customer has not restated this value. */
export function mergedAtMsOf(times: StatedTimes, consent: ConsentValue): number {
  return times[keyOf(consent)]?.[1] ?? Number.NEGATIVE_INFINITY;
}

export function mergedTimes(consent: ConsentValue, mergedAtMs: number): StatedTimes {
  return { [keyOf(consent)]: [0, mergedAtMs] };
}

export type MovedTimes = Pick<FoldedEvent, 'occurredAtMs' | 'recordedAtMs'>;

/**
 * Returns the events that count at their `mergedAtMs`, because another customer's event would otherwise override them.
 * The withdrawals that such a consent overrides count as recorded then, or the fold would take it for a fast clock's.
 * @param events a person's consents and withdrawals, with each stream in its own order
 */
export function movedConsents<Event extends FoldedEvent>(events: readonly Event[]): [Event, MovedTimes][] {
  if (events.every(({ metadata }) => metadata.mergedAtMs === undefined)) return [];
  return [...Map.groupBy(events, ({ data }) => fieldOf(data, 'purpose')).values()].flatMap((ofPurpose) => {
    const standing = [...Map.groupBy(ofPurpose, ({ customerId }) => customerId).values()].map((own) => {
      const last = own.reduce((known, one) => (replaces(one, known) ? one : known));
      const restated = own.filter((one) => one.type === last.type && mergedMs(one) > ownMs(one));
      return restated.reduce((latest, one) => (mergedMs(one) > mergedMs(latest) ? one : latest), last);
    });
    const hasRival = (event: Event) =>
      standing.some((other) => other.type !== event.type && mergedMs(other) >= ownMs(event));
    const moved = standing.filter((event) => mergedMs(event) > ownMs(event) && hasRival(event));
    return ofPurpose.flatMap((event): [Event, MovedTimes][] => {
      const rivals = isGiven(event)
        ? []
        : moved.filter((one) => isGiven(one) && one.customerId !== event.customerId);
      if (rivals.length === 0 && !moved.includes(event)) return [];
      const occurredAtMs = moved.includes(event) ? mergedMs(event) : event.occurredAtMs;
      return [[event, { occurredAtMs, recordedAtMs: Math.max(event.recordedAtMs, ...rivals.map(mergedMs)) }]];
    });
  });
}

function isGiven({ type }: FoldedEvent): boolean {
  return type === 'consent-given';
}

function ownMs(event: FoldedEvent): number {
  return isGiven(event) ? countedAtMs(event) : event.occurredAtMs;
}

function mergedMs(event: FoldedEvent): number {
  return withMergedTime(ownMs(event), event.metadata);
}

/** Returns the time at which an event of this time counts among linked customers. */
export function withMergedTime(atMs: number, { mergedAtMs }: FoldedEvent['metadata']): number {
  return Number.isSafeInteger(mergedAtMs) ? Math.max(atMs, mergedAtMs as number) : atMs;
}

/** Whether the fold of one customer's stream takes the event in place of the known one. */
function replaces(event: FoldedEvent, known: FoldedEvent): boolean {
  const isTooClose =
    isGiven(known) && !isGiven(event) && mayFollow(event.occurredAtMs, ownMs(known), event.recordedAtMs);
  return isTooClose || !isOutdated(event, ownMs(known));
}
