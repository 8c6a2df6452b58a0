import type { FoldedEvent } from '../model/aggregate.js';
import { isOutdated } from '../model/is-outdated.js';
import type { Address, CustomerEventData } from './customer-events.js';
import { type ChangeTimes, type CustomerState, changed, type Profile } from './customer-state.js';

interface ProfileEvent extends FoldedEvent {
  /** Null removes a value. */
  readonly data: {
    readonly name?: string | undefined;
    readonly email?: string | undefined;
    readonly phone?: string | null | undefined;
    readonly address?: Address | null | undefined;
  };
}

/** Folds the events that change only the profile. */
export function profileChanged(state: CustomerState, event: ProfileEvent): CustomerState {
  return changed(state, profileAfter(state, event, state.registeredAtMs));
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

const PARTS = ['name', 'email', 'phone', 'address'] as const satisfies (keyof Profile)[];

/** Handles each field separately, because an event may be older than one field and newer than another. */
function profileAfter(
  { profile: known, changedAtMs, registeredAtMs: knownRegisteredAtMs }: CustomerState,
  event: ProfileEvent,
  registeredAtMs: number | null,
): Pick<CustomerState, 'profile' | 'changedAtMs'> {
  const profile: Record<string, unknown> = {};
  const times: Record<string, unknown> = {};
  for (const part of PARTS) {
    const given = event.data[part];
    const knownAtMs = changedAtMs[part] ?? (known[part] === undefined ? null : knownRegisteredAtMs);
    const isNew = given !== undefined && !isOutdated(event, knownAtMs);
    const value = isNew ? given : known[part];
    const atMs = isNew ? event.occurredAtMs : knownAtMs;
    const isThere = value !== undefined && value !== null;
    if (isThere) profile[part] = value;
    // Most parts never change after the registration, whose time the state has anyway.
    if (atMs !== null && !(isThere && atMs === registeredAtMs)) times[part] = atMs;
  }
  const { tags, untagged } = changedAtMs;
  if (tags !== undefined) times.tags = tags;
  if (untagged !== undefined) times.untagged = untagged;
  return { profile, changedAtMs: times as ChangeTimes };
}
