/** Which events a consumer, or one of its processes, asks for. */
export interface ConsumerFilter {
  /** At least one. */
  readonly aggregateTypes: readonly string[];
  /** Empty: all. */
  readonly eventTypes: readonly string[];
  /** Imported events are left out. */
  readonly skipsImported?: boolean;
}

/** The properties of an event that a filter looks at. */
export interface FilteredEvent {
  readonly aggregateType: string;
  readonly type: string;
  readonly isImported?: boolean;
}

export function accepts(filter: ConsumerFilter, { aggregateType, type, isImported }: FilteredEvent): boolean {
  const { aggregateTypes, eventTypes, skipsImported } = filter;
  return (
    aggregateTypes.includes(aggregateType) &&
    (eventTypes.length === 0 || eventTypes.includes(type)) &&
    !(skipsImported && isImported)
  );
}

/** The narrowest filter that accepts every event that one of the filters accepts. Needs at least one. */
export function joinFilters(filters: readonly ConsumerFilter[]): ConsumerFilter {
  const hasAllTypes = filters.some(({ eventTypes }) => eventTypes.length === 0);
  return {
    aggregateTypes: [...new Set(filters.flatMap(({ aggregateTypes }) => aggregateTypes))],
    eventTypes: hasAllTypes ? [] : [...new Set(filters.flatMap(({ eventTypes }) => eventTypes))],
    ...(filters.every(({ skipsImported }) => skipsImported) && { skipsImported: true }),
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
export function filterText({ aggregateTypes, eventTypes, skipsImported }: ConsumerFilter): string {
  const events = eventTypes.length === 0 ? 'all events' : `the events ${eventTypes.toSorted().join(', ')}`;
  return `${events} of ${aggregateTypes.toSorted().join(', ')}${skipsImported ? ' (unless imported)' : ''}`;
}
