/**
 * In a person's state, the latest consent event of all customers wins. If the answers demand another winner, that
 * customer's event is restated at its own time, with a later `mergedAtMs` in its metadata. Only the merge of linked
 * customers reads that time, so a link changes no date in a customer's own state, and an unlink has nothing to undo.
 *
 * The time applies whenever the customer's own consent has the event's value. `$profile` has a copy for the writers.
 */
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

/**
 * Returns the events that count at their `mergedAtMs`, because another customer's event would otherwise override them.
 * @param events a person's consents and withdrawals, with each stream in its own order
 */
export function movedConsents<Event extends FoldedEvent>(events: readonly Event[]): [Event, number][] {
  if (events.every(({ metadata }) => metadata.mergedAtMs === undefined)) return [];
  const timeOf = ({ metadata: { mergedAtMs }, occurredAtMs }: Event) =>
    Number.isSafeInteger(mergedAtMs) ? Math.max(mergedAtMs as number, occurredAtMs) : occurredAtMs;
  return [...Map.groupBy(events, ({ data }) => fieldOf(data, 'purpose')).values()].flatMap((ofPurpose) => {
    const standing = [...Map.groupBy(ofPurpose, ({ customerId }) => customerId).values()].map((own) => {
      const last = own.reduce((known, one) => (isOutdated(one, known.occurredAtMs) ? known : one));
      const restated = own.filter((one) => one.type === last.type && timeOf(one) > one.occurredAtMs);
      return restated.reduce((latest, one) => (timeOf(one) > timeOf(latest) ? one : latest), last);
    });
    const hasRival = (event: Event) =>
      standing.some((other) => other.type !== event.type && timeOf(other) >= event.occurredAtMs);
    return standing
      .filter((event) => timeOf(event) > event.occurredAtMs && hasRival(event))
      .map((event): [Event, number] => [event, timeOf(event)]);
  });
}
