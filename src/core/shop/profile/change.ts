/** Turns the changed fields of a profile into events, and into times for `$profile`. */
import { DELETED_EMAIL } from '../customer-profile.js';
import { type Fact, type StatedTimes, type StoredFact, timeKeyOf } from './facts.js';

export interface ProfileEvent {
  readonly type: string;
  readonly data: object;
  readonly occurredAtMs: number;
  /** If set, the event gets this metadata instead of the metadata that the write's other events share. */
  readonly metadata?: Readonly<Record<string, unknown>>;
}

/** What to write for one customer, atomically. */
export interface ProfileChange {
  readonly events: readonly ProfileEvent[];
  readonly times: StatedTimes;
}

/** Marks an event that repeats a stored value, so that the value wins when the state is folded. */
export const RESTATED = { restated: true } as const;

/** A field's value that must be appended, with the time that its event gets. */
export interface NewFact extends Fact {
  readonly eventAtMs: number;
  /** For a consent: the later time at which it counts among linked customers. See `consent-order.ts`. */
  readonly mergedAtMs?: number;
}

export function eventTypeOf({ kind, name, value }: Fact): string {
  if (kind === 'consents') return value ? 'consent-given' : 'consent-withdrawn';
  return kind === 'traits' ? 'traits-changed' : `${name}-changed`;
}

/** Returns the events that store these values. Traits with the same time share an event. */
export function eventsOf(facts: readonly NewFact[]): ProfileEvent[] {
  if (facts.length === 0) return [];
  const eventOf = (fact: NewFact, data: object) => ({
    type: eventTypeOf(fact),
    data,
    occurredAtMs: fact.eventAtMs,
    ...(fact.mergedAtMs !== undefined && { metadata: { ...RESTATED, mergedAtMs: fact.mergedAtMs } }),
  });
  const ofKind = (kind: Fact['kind']) => facts.filter((fact) => fact.kind === kind);
  const traits = [...Map.groupBy(ofKind('traits'), ({ eventAtMs }) => eventAtMs).values()];
  return [
    ...ofKind('contact').map((fact) =>
      eventOf(fact, { [fact.name]: fact.value ?? (fact.name === 'email' ? DELETED_EMAIL : null) }),
    ),
    ...traits.map((same) => eventOf(same[0]!, { traits: valuesOf(same) })),
    ...ofKind('consents').map((fact) =>
      eventOf(fact, { purpose: fact.name, ...(fact.evidence && { source: fact.evidence }) }),
    ),
  ];
}

export function valuesOf(facts: readonly Fact[]): Record<string, unknown> {
  return Object.fromEntries(facts.map(({ name, value }) => [name, value]));
}

export function timesOf(facts: readonly (NewFact | StoredFact)[]): StatedTimes {
  return Object.fromEntries(facts.map((fact) => [timeKeyOf(fact), [fact.eventAtMs, fact.statedAtMs]]));
}
