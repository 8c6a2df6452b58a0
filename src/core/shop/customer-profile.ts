import { fieldsOf } from '../../lib/json/unchecked-fields.js';
import type { FoldedEvent } from '../model/aggregate.js';
import { isOutdated } from '../model/is-outdated.js';
import type { Address, CustomerEventData } from './customer-events.js';
import {
  type ChangeTimes,
  type CustomerState,
  changed,
  type Profile,
  withLeftOut,
} from './customer-state.js';
import { isBillingName, withBillingName } from './profile/billing-names.js';
import { DELETED_TRAITS_MAX, isApplied, withTraits } from './profile/traits.js';

interface ProfileEvent extends FoldedEvent {
  /** Null removes a value. */
  readonly data: {
    readonly name?: string | undefined;
    readonly email?: string | undefined;
    readonly phone?: string | null | undefined;
    readonly address?: Address | null | undefined;
  };
}

/**
 * An event with this address deletes the stored one. It is not null, because programs rely on an address there. A new
 * event type would be missed by the indexes that list their events.
 */
export const DELETED_EMAIL = 'none@deleted.invalid';

/** Whether the customer had an email address, and has none now. A customer id or identifier must not stand in for it. */
export function hasDeletedEmail(state: unknown): boolean {
  const { profile, changedAtMs } = fieldsOf<CustomerState>(state);
  return (
    fieldsOf<Profile>(profile).email === undefined && fieldsOf<ChangeTimes>(changedAtMs).email !== undefined
  );
}

/** Folds the events that change only the profile. */
export function profileChanged(state: CustomerState, event: ProfileEvent): CustomerState {
  if (isBillingName(event)) return withBillingName(state, event.data.name!, event.occurredAtMs);
  return changed(state, profileAfter(state, event, state.registeredAtMs));
}

export function traitsChanged(
  state: CustomerState,
  event: FoldedEvent & { readonly data: CustomerEventData<'traitsChanged'> },
): CustomerState {
  const { traits: known, ...contact } = state.profile;
  const times = new Map(Object.entries(state.changedAtMs.traits ?? {}));
  const changes = Object.entries(event.data.traits).filter(([name]) => !isOutdated(event, times.get(name)));
  if (changes.length === 0) return state;
  const traits = withTraits(known, changes);
  const applied = changes.filter((change) => isApplied(traits, change));
  for (const [name] of applied) times.set(name, event.occurredAtMs);
  const deleted = [...times].filter(([name]) => !traits.has(name)).sort(([, one], [, other]) => other - one);
  for (const [name] of deleted.slice(DELETED_TRAITS_MAX)) times.delete(name);
  const next = changed(state, {
    profile: traits.size === 0 ? contact : { ...contact, traits: Object.fromEntries(traits) },
    changedAtMs: { ...state.changedAtMs, traits: Object.fromEntries(times) },
  });
  return applied.length < changes.length ? withLeftOut(next, 'traits', event.occurredAtMs) : next;
}

/** Registering again reopens a closed customer. */
export function registered(
  state: CustomerState,
  event: FoldedEvent & { readonly data: CustomerEventData<'registered'> },
): CustomerState {
  const isLatest = !isOutdated(event, state.registeredAtMs);
  const registeredAtMs = isLatest ? event.occurredAtMs : state.registeredAtMs;
  const { profile, changedAtMs } = profileAfter(state, event, registeredAtMs);
  const closed = isOutdated(event, state.closed?.atMs) ? state.closed : null;
  return changed(state, { profile, changedAtMs, registeredAtMs, closed });
}

export function registrationCorrected(state: CustomerState, event: FoldedEvent): CustomerState {
  const registeredAtMs = event.occurredAtMs;
  if (state.registeredAtMs === null || state.registeredAtMs <= registeredAtMs) return state;
  return changed(state, { ...profileAfter(state, { ...event, data: {} }, registeredAtMs), registeredAtMs });
}

export const CONTACT_FIELDS = ['name', 'email', 'phone', 'address'] as const satisfies (keyof Profile)[];

/**
 * Applies an event to the contact data. It handles each field separately, because an event may be older than one field
 * and newer than another.
 */
function profileAfter(
  { profile: known, changedAtMs, registeredAtMs: knownRegisteredAtMs }: CustomerState,
  event: ProfileEvent,
  registeredAtMs: number | null,
): Pick<CustomerState, 'profile' | 'changedAtMs'> {
  const profile: Record<string, unknown> = {};
  const times: Record<string, unknown> = {};
  for (const part of CONTACT_FIELDS) {
    const given = part === 'email' && event.data.email === DELETED_EMAIL ? null : event.data[part];
    const knownAtMs = changedAtMs[part] ?? (known[part] === undefined ? null : knownRegisteredAtMs);
    const isBilled = part === 'name' && changedAtMs.billingName !== undefined;
    const isNew = given !== undefined && (isBilled || !isOutdated(event, knownAtMs));
    if (isBilled && !isNew) times.billingName = changedAtMs.billingName;
    const value = isNew ? given : known[part];
    const atMs = isNew ? event.occurredAtMs : knownAtMs;
    const isThere = value !== undefined && value !== null;
    if (isThere) profile[part] = value;
    // To keep the state small, omit a field's time if it equals the time of registration, as most do.
    if (atMs !== null && !(isThere && atMs === registeredAtMs)) times[part] = atMs;
  }
  if (known.traits !== undefined) profile.traits = known.traits;
  const { traits, tags, untagged, leftOut } = changedAtMs;
  if (traits !== undefined) times.traits = traits;
  if (tags !== undefined) times.tags = tags;
  if (untagged !== undefined) times.untagged = untagged;
  if (leftOut !== undefined) times.leftOut = leftOut;
  return { profile, changedAtMs: times as ChangeTimes };
}
