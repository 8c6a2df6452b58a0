import { WITHDRAWAL_EVENT } from './reserved-names.js';

/** Which events a consumer, or one of its processes, asks for. */
export interface ConsumerFilter {
  /** At least one. */
  readonly aggregateTypes: readonly string[];
  /** Empty: all. */
  readonly eventTypes: readonly string[];
  /** Imported events are left out. */
  readonly skipsImported?: boolean;
  /** Imported withdrawals of a consent are not. A forwarder sets it, because its receiver must hear of every opt-out. */
  readonly keepsWithdrawals?: boolean;
}

/** All that a consumer's processes have asked for. Its own fields are the union, which may accept more. */
export interface ClaimedFilter extends ConsumerFilter {
  /** The different filters of the processes. Absent if there is only one. */
  readonly claims?: readonly ConsumerFilter[];
}

/** Different filters that a consumer remembers. Past this limit, the oldest are joined, so more events may wait. */
const CLAIMS_MAX = 16;

/** The properties of an event that a filter looks at. */
export interface FilteredEvent {
  readonly aggregateType: string;
  readonly type: string;
  readonly isImported?: boolean;
}

export function accepts(filter: ConsumerFilter, { aggregateType, type, isImported }: FilteredEvent): boolean {
  const { aggregateTypes, eventTypes, skipsImported, keepsWithdrawals } = filter;
  return (
    aggregateTypes.includes(aggregateType) &&
    (eventTypes.length === 0 || eventTypes.includes(type)) &&
    (!skipsImported || !isImported || (keepsWithdrawals === true && type === WITHDRAWAL_EVENT))
  );
}

/** The narrowest filter that accepts every event that one of the filters accepts. Needs at least one. */
export function joinFilters(filters: readonly ConsumerFilter[]): ConsumerFilter {
  const hasAllTypes = filters.some(({ eventTypes }) => eventTypes.length === 0);
  return {
    aggregateTypes: [...new Set(filters.flatMap(({ aggregateTypes }) => aggregateTypes))],
    eventTypes: hasAllTypes ? [] : [...new Set(filters.flatMap(({ eventTypes }) => eventTypes))],
    ...(filters.every(({ skipsImported }) => skipsImported) && {
      skipsImported: true,
      ...(filters.some(({ keepsWithdrawals }) => keepsWithdrawals) && { keepsWithdrawals: true }),
    }),
  };
}

/** Whether `wide` accepts every event that `narrow` accepts. */
export function covers(wide: ConsumerFilter, narrow: ConsumerFilter): boolean {
  return areAlike(wide, joinFilters([wide, narrow]));
}

export function areAlike(one: ConsumerFilter, other: ConsumerFilter): boolean {
  return one === other || filterText(one) === filterText(other);
}

/** Describes a filter for messages. Filters that accept the same events have the same text. */
export function filterText({
  aggregateTypes,
  eventTypes,
  skipsImported,
  keepsWithdrawals,
}: ConsumerFilter): string {
  const unless = keepsWithdrawals ? ' (of imported ones, only withdrawals)' : ' (unless imported)';
  const events = eventTypes.length === 0 ? 'all events' : `the events ${eventTypes.toSorted().join(', ')}`;
  return `${events} of ${aggregateTypes.toSorted().join(', ')}${skipsImported ? unless : ''}`;
}

export function claimsOf(filter: ClaimedFilter): readonly ConsumerFilter[] {
  return filter.claims ?? [filter];
}

/** Like `joinFilters`, but it also keeps each filter that no other one covers. */
export function joinClaims(filters: readonly ClaimedFilter[]): ClaimedFilter {
  let claims: ConsumerFilter[] = [];
  for (const claim of filters.flatMap(claimsOf)) {
    if (claims.some((known) => covers(known, claim))) continue;
    claims = [...claims.filter((known) => !covers(claim, known)), joinFilters([claim])];
    if (claims.length > CLAIMS_MAX) claims.unshift(joinFilters(claims.splice(0, 2)));
  }
  return { ...joinFilters(claims), ...(claims.length > 1 && { claims }) };
}

export function haveSameClaims(one: ClaimedFilter, other: ClaimedFilter): boolean {
  const textOf = (filter: ClaimedFilter) => claimsOf(filter).map(filterText).sort().join('\n');
  return one === other || textOf(one) === textOf(other);
}

/** Describes the events that the consumer has claimed, and that none of the running filters accepts. */
export function unservedEvents(filter: ClaimedFilter, running: readonly ConsumerFilter[]): string[] {
  const texts = new Set<string>();
  for (const { aggregateTypes, eventTypes, skipsImported, keepsWithdrawals } of claimsOf(filter))
    for (const aggregateType of aggregateTypes) {
      const readers = running.filter((one) => one.aggregateTypes.includes(aggregateType));
      // No event has the empty type, so only a filter for all types accepts it.
      for (const type of eventTypes.length > 0 ? eventTypes : ['']) {
        const isServed = (isImported: boolean) =>
          readers.some((one) => accepts(one, { aggregateType, type, isImported }));
        const events = `${type && `${type} `}events of ${aggregateType}`;
        if (!isServed(false)) texts.add(type === '' && readers.length > 0 ? `other ${events}` : events);
        else if (!skipsImported && !isServed(true)) texts.add(`imported ${events}`);
        else if (keepsWithdrawals && readers.every((one) => one.skipsImported && !one.keepsWithdrawals))
          texts.add('imported withdrawals');
      }
    }
  return [...texts];
}
