/** Finds what the limits of a state have kept out of it. A fold can neither refuse an event nor warn. */
import { isSame } from '../../../lib/json/json-equality.js';
import { fieldsOf } from '../../../lib/json/unchecked-fields.js';
import { ownField } from '../../model/label-maps.js';
import { type BoundedPart, CUSTOMER_STATE_LIMITS, type CustomerState } from '../customer-state.js';
import { withTraits } from './trait-limits.js';
import { DELETED_TRAITS_MAX } from './traits.js';

const { tagsMax, purposesMax, removedTagsMax } = CUSTOMER_STATE_LIMITS;

export const BOUNDED_PARTS = ['traits', 'tags', 'consents'] as const satisfies BoundedPart[];

/** By event type: the part in which the event needs room. A withdrawal needs none, because a missing purpose has no consent. */
export const GROWING_PARTS: ReadonlyMap<string, BoundedPart> = new Map([
  ['tagged', 'tags'],
  ['consent-given', 'consents'],
  ['traits-changed', 'traits'],
]);

interface WrittenEvent {
  readonly type: string;
  readonly data: unknown;
  readonly occurredAtMs?: number | undefined;
}

/** A tag, consent or trait that a write sets. */
export interface WrittenField {
  readonly part: BoundedPart;
  readonly name: string;
  readonly value: unknown;
  /** Infinite for an event without a time, which is never outdated. */
  readonly atMs: number;
}

/** Returns the fields that the events set and do not remove again. */
export function writtenFields(events: readonly WrittenEvent[]): WrittenField[] {
  const fields = new Map<string, WrittenField>();
  for (const { type, data, occurredAtMs: atMs = Number.POSITIVE_INFINITY } of events) {
    const set = (part: BoundedPart, name: unknown, value: unknown) =>
      fields.set(`${part}.${name}`, { part, name: String(name), value, atMs });
    const { tag, purpose, traits } = fieldsOf<{ tag: string; purpose: string; traits: object }>(data);
    if (type === 'tagged') set('tags', tag, true);
    if (type === 'untagged') set('tags', tag, null);
    if (type === 'consent-given') set('consents', purpose, true);
    if (type === 'traits-changed')
      for (const [name, value] of Object.entries(traits ?? {})) set('traits', name, value);
  }
  return [...fields.values()].filter(({ value }) => value !== null);
}

/** Whether the state after a write lacks one of its fields for want of room, and not because of a later fact. */
export function isLeftOut(state: CustomerState, field: WrittenField): boolean {
  const { part, name, atMs } = field;
  const { leftOut, untagged, traits } = state.changedAtMs;
  if (leftOut?.[part] === undefined || holds(state, field)) return false;
  const knownAtMs = ownField({ tags: untagged, traits, consents: {} }[part] ?? {}, name);
  return knownAtMs === undefined || atMs >= knownAtMs;
}

/** Whether the field is older than all removals that the state remembers, so that a forgotten one may be later. */
export function mayBeRestored(state: CustomerState, field: WrittenField): boolean {
  return field.part !== 'consents' && holds(state, field) && precedesRemovals(state, field);
}

/**
 * Returns the paths of the traits that a statement's events may restore. Its tags need no such check, because they are
 * decided from the person's events.
 */
export function maybeRestoredTraits(
  before: Partial<CustomerState> | undefined,
  events: readonly WrittenEvent[],
): string[] {
  const { changedAtMs, profile = {} } = before ?? {};
  const times = changedAtMs?.traits;
  if (changedAtMs === undefined || times === undefined) return [];
  return writtenFields(events)
    .filter(({ part, name }) => part === 'traits' && !Object.hasOwn(times, name))
    .filter((field) => precedesRemovals({ changedAtMs, profile }, field))
    .map(({ name }) => `traits.${name}`);
}

function precedesRemovals(
  state: Pick<CustomerState, 'changedAtMs' | 'profile'>,
  field: WrittenField,
): boolean {
  const { untagged = {}, traits = {} } = state.changedAtMs;
  const [removals, countMax] =
    field.part === 'tags'
      ? [Object.entries(untagged), removedTagsMax]
      : [
          Object.entries(traits).filter(([name]) => !Object.hasOwn(state.profile.traits ?? {}, name)),
          DELETED_TRAITS_MAX,
        ];
  return removals.length >= countMax && removals.every(([, removedAtMs]) => field.atMs < removedAtMs);
}

function holds({ tags, consents, profile }: CustomerState, { part, name, value }: WrittenField): boolean {
  if (part === 'tags') return tags.includes(name);
  if (part === 'consents') return Object.hasOwn(consents, name);
  return isSame(ownField(profile.traits ?? {}, name), value);
}

/** Returns the parts in which linked customers have more together than their person's state holds. */
export function overfullParts(
  profiles: readonly { readonly state: Partial<CustomerState> | undefined }[],
): BoundedPart[] {
  if (profiles.length < 2) return [];
  const states = profiles.flatMap(({ state }) => state ?? []);
  const tags = new Set(states.flatMap(({ tags }) => (Array.isArray(tags) ? tags : [])));
  const purposes = new Set(states.flatMap(({ consents }) => Object.keys(consents ?? {})));
  const traits = new Map(states.flatMap(({ profile }) => Object.entries(profile?.traits ?? {})));
  const isOverfull = {
    tags: tags.size > tagsMax,
    consents: purposes.size > purposesMax,
    traits: withTraits({}, [...traits]).size < traits.size,
  };
  return BOUNDED_PARTS.filter((part) => isOverfull[part]);
}
