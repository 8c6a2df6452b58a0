import type { Address } from './customer-events.js';
import type { Traits } from './profile/traits.js';

/**
 * A customer's current state. It stays small however long the history is, because lookups return all of it and caches
 * hold it. Every field is always present. Times say when things occurred, in milliseconds since 1970.
 */
export interface CustomerState {
  readonly profile: Profile;
  /** The time of the latest registration. */
  readonly registeredAtMs: number | null;
  /** By purpose. A missing purpose has no consent. */
  readonly consents: Readonly<Record<string, Consent>>;
  readonly orders: Orders;
  /** By ISO 4217 currency code. */
  readonly spend: Readonly<Record<string, Spend>>;
  /** Loyalty points earned minus points spent. */
  readonly points: number;
  /** The current tags, in the order in which they were set. */
  readonly tags: readonly string[];
  readonly notes: { readonly count: number; readonly last: Note | null };
  readonly mergedInto: { readonly customerId: string; readonly atMs: number } | null;
  readonly closed: { readonly atMs: number; readonly reason?: string } | null;
  readonly changedAtMs: ChangeTimes;
}

export interface Profile {
  readonly name?: string;
  readonly email?: string;
  readonly phone?: string;
  readonly address?: Address;
  /** The fields that the user has named. Absent while there is none. */
  readonly traits?: Traits;
}

/** When each profile field and tag last changed. The folds use this to ignore older events that are imported later. */
export interface ChangeTimes {
  /** Absent if the field is unchanged since `registeredAtMs`. Also present for a field that was removed. */
  readonly name?: number;
  readonly email?: number;
  readonly phone?: number;
  readonly address?: number;
  /** Present while the name is only a billing name: the time of its sale. */
  readonly billingName?: number;
  /** By name, for the current traits and the latest deleted ones. */
  readonly traits?: Readonly<Record<string, number>>;
  /** For each of the customer's `tags`, in the same order: the times at which it was set. */
  readonly tags?: readonly (readonly number[])[];
  /** By tag: when it was last removed. */
  readonly untagged?: Readonly<Record<string, number>>;
  /** The time of the last event for which a part of the state had no room. */
  readonly leftOut?: Readonly<Partial<Record<BoundedPart, number>>>;
}

export type BoundedPart = 'tags' | 'traits' | 'consents';

/** A consent to one purpose. It is in force while `withdrawnAtMs` is absent. */
export interface Consent {
  /** Absent when only the withdrawal is known. */
  readonly givenAtMs?: number;
  readonly withdrawnAtMs?: number;
}

export interface Orders {
  /** All placed orders, including orders that were cancelled later. */
  readonly placed: number;
  readonly cancelled: number;
  readonly itemsPlaced: number;
  readonly itemsCancelled: number;
  readonly firstAtMs: number | null;
  readonly lastAtMs: number | null;
}

/**
 * Sums in the currency's minor unit, one for each kind of event. The order value is `placed - cancelled`, the revenue
 * is `paid - refunded`, and the difference between the two is the amount owed.
 */
export interface Spend {
  readonly placedMinor: number;
  readonly cancelledMinor: number;
  readonly paidMinor: number;
  readonly refundedMinor: number;
}

export interface Note {
  readonly text: string;
  readonly author?: string;
  readonly atMs: number;
}

/** Limits of the state. The events themselves are always stored in full. */
export const CUSTOMER_STATE_LIMITS = {
  /** Consents in one report. Past this limit, the error is `INVALID_ARGUMENT`. */
  consentsMax: 32,
  /**
   * @limit common Consent purposes of a person. A consent to a further one counts as not given, with the warning
   * `too-many-consents`.
   */
  purposesMax: 128,
  /**
   * Shopify allows 250, and an index takes 256 keys for a customer.
   * @limit common Tags of a person. A further tag is left out, with the warning `too-many-tags`. The earlier tags stay.
   */
  tagsMax: 256,
  /**
   * Removed tags whose times a state keeps. Past this limit, an older appended event can restore a tag, with the
   * warning `maybe-removed`.
   */
  removedTagsMax: 256,
  /** How many of the times at which a tag was set are kept. */
  tagTimesMax: 8,
  /** @limit shop Length of the last note in a state. It ends with an ellipsis. The event has the whole text. */
  noteTextLengthMax: 200,
} as const;

export const noCustomer: CustomerState = {
  profile: {},
  registeredAtMs: null,
  consents: {},
  orders: { placed: 0, cancelled: 0, itemsPlaced: 0, itemsCancelled: 0, firstAtMs: null, lastAtMs: null },
  spend: {},
  points: 0,
  tags: [],
  notes: { count: 0, last: null },
  mergedInto: null,
  closed: null,
  changedAtMs: {},
};

/**
 * Records that an event found no room, because a fold can neither refuse it nor warn. A full state keeps its values, so
 * that a new tag cannot push out `do-not-contact`.
 */
export function withLeftOut(state: CustomerState, part: BoundedPart, atMs: number): CustomerState {
  const leftOut = { ...state.changedAtMs.leftOut, [part]: atMs };
  return changed(state, { changedAtMs: { ...state.changedAtMs, leftOut } });
}

/**
 * Returns the state with some fields replaced. The fields are written out, because an object of fixed shape is built
 * ten times as fast as `{ ...state, … }`, and a lookup that misses the caches folds tens of events.
 */
export function changed(state: CustomerState, change: Partial<CustomerState>): CustomerState {
  return {
    profile: change.profile ?? state.profile,
    registeredAtMs: change.registeredAtMs ?? state.registeredAtMs,
    consents: change.consents ?? state.consents,
    orders: change.orders ?? state.orders,
    spend: change.spend ?? state.spend,
    points: change.points ?? state.points,
    tags: change.tags ?? state.tags,
    notes: change.notes ?? state.notes,
    mergedInto: change.mergedInto ?? state.mergedInto,
    // Null is a change here: the customer is open again.
    closed: change.closed === undefined ? state.closed : change.closed,
    changedAtMs: change.changedAtMs ?? state.changedAtMs,
  };
}
