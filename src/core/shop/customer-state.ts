import type { ChangeTimes, CustomerState } from './customer-state-schema.js';

export type * from './customer-state-schema.js';

export type BoundedPart = keyof NonNullable<ChangeTimes['leftOut']>;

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
