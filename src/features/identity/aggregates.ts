/** The reserved streams that hold identifiers and links. docs/internals/decisions/0043-links-have-two-halves.md explains them. */

import { z } from 'zod';
import { customerHash } from '../../core/hash.js';
import { defineReserved } from '../../core/model/define-aggregate.js';
import { defineBuiltInIndex, reservedIndex } from '../../core/model/define-index.js';
import { CUSTOMER_STATE_LIMITS } from '../../core/shop/customer-state.js';
import { ORDER_TOMBSTONE, type OrderTombstone, withTombstone } from '../../core/shop/order-tombstone.js';
import type { CustomerKind, Identifier, Refusal } from '../../core/shop/people.js';
import { REFUSAL_REASONS } from '../../core/shop/refusal-reasons.js';
import { LIFTING, LIFTINGS_MAX, type Withdrawal } from '../../core/shop/suppression.js';
import { IDENTITY_LIMITS } from './limits.js';

const identifier = { kind: z.string(), value: z.string() };
const beginning = z.strictObject({
  kind: z.enum(['account', 'guest', 'anonymous']),
  sinceMs: z.number(),
  removedAtMs: z.number(),
  isIdentified: z.boolean(),
});
const linkHalf = z.strictObject({
  customerId: z.string(),
  isAnonymous: z.boolean(),
  atMs: z.number(),
  actor: z.string(),
  by: z.string(),
  evidence: z.string(),
});

const requestCause = { keyName: z.string(), kind: z.string(), topic: z.string() };
const vendorDeletion = z.strictObject({
  ...requestCause,
  requestId: z.string(),
  id: z.string(),
  name: z.string(),
});
const keptRequest = z.strictObject({ ...requestCause, removedAtMs: z.number() });

/** A `DeletedRecord` with its request, and with its name for `remainingRecords`. */
export type VendorDeletion = z.output<typeof vendorDeletion>;
export type KeptRequest = z.output<typeof keptRequest>;
export type Beginning = z.output<typeof beginning>;
/** One customer's side of a link. The link exists only while the other customer has its half too. */
export type LinkHalf = z.output<typeof linkHalf>;

export interface IdentityState {
  readonly kind: CustomerKind;
  /** When the customer was first seen. The oldest known customer gives a person its id. */
  readonly sinceMs: number;
  /** The customer began anew after a removal at this time. 0: it did not. */
  readonly removedAtMs: number;
  /** `identify` has named the customer, so it exists even without events. */
  readonly isIdentified: boolean;
  readonly identifiers: readonly (Identifier & { readonly claimId: string })[];
  readonly links: readonly LinkHalf[];
  /** Customers that were unlinked from this one. `identify` does not join them again. */
  readonly apart: readonly string[];
  /** With the reason `address-passed-on`, `untilMs` says when the customer gave the address up. */
  readonly refusals: readonly (Refusal & { readonly untilMs?: number | undefined })[];
}

const NO_IDENTITY: IdentityState = {
  kind: 'account',
  sinceMs: 0,
  removedAtMs: 0,
  isIdentified: false,
  identifiers: [],
  links: [],
  apart: [],
  refusals: [],
};

/** The aggregate that stores a customer's identifiers and its halves of links. */
export const identity = defineReserved({
  type: 'identity',
  stateVersion: 1,
  initial: NO_IDENTITY,
  events: {
    began: {
      schema: beginning,
      fold: (state, { data }) => ({
        ...state,
        ...(state.sinceMs === 0 && { kind: data.kind, sinceMs: data.sinceMs }),
        removedAtMs: Math.max(state.removedAtMs, data.removedAtMs),
        isIdentified: state.isIdentified || data.isIdentified,
      }),
    },
    /** The removal after which the customer began anew was undone. `removedAtMs` is the latest one that remains. */
    'removal-undone': {
      schema: z.strictObject({ removedAtMs: z.number() }),
      fold: (state, { data: { removedAtMs } }) => ({ ...state, removedAtMs }),
    },
    'identifier-added': {
      schema: z.strictObject({ ...identifier, claimId: z.string() }),
      fold: (state, { data }) => ({
        ...state,
        identifiers: [
          ...state.identifiers.filter((one) => one.kind !== data.kind || one.value !== data.value),
          data,
        ],
      }),
    },
    'identifier-released': {
      schema: z.strictObject({ claimId: z.string() }),
      fold: (state, { data }) => ({
        ...state,
        identifiers: state.identifiers.filter(({ claimId }) => claimId !== data.claimId),
      }),
    },
    linked: {
      schema: linkHalf,
      fold: (state, { data }) => ({
        ...state,
        links: [...without(state.links, data.customerId), data],
        apart: data.by === '' ? state.apart.filter((id) => id !== data.customerId) : state.apart,
      }),
    },
    unlinked: {
      schema: z.strictObject({ customerId: z.string(), evidence: z.string() }),
      fold: (state, { data: { customerId } }) => ({
        ...state,
        links: without(state.links, customerId),
        apart: [...state.apart.filter((id) => id !== customerId), customerId].slice(
          -IDENTITY_LIMITS.keptApartMax,
        ),
      }),
    },
    /** The link was never completed, lost a race, or led to a removed customer. */
    'link-dropped': {
      schema: z.strictObject({ customerId: z.string() }),
      fold: (state, { data }) => ({ ...state, links: without(state.links, data.customerId) }),
    },
    refused: {
      schema: z.strictObject({
        ...identifier,
        reason: z.enum(REFUSAL_REASONS),
        untilMs: z.number().optional(),
      }),
      fold: (state, { data }) => ({ ...state, refusals: [...state.refusals, data] }),
    },
    /** A visitor has come from an export, and its quiet time begins again. */
    'expiry-postponed': { schema: z.strictObject({}), fold: (state) => state },
    'deleted-by-vendor': { schema: vendorDeletion, fold: (state) => state },
    /**
     * A sale has named this customer as its buyer or payer, and another customer holds it. The holder's stream says
     * nothing of this customer, so neither person's export names the other.
     */
    'sale-named': { schema: z.strictObject({ sale: z.string() }), fold: (state) => state },
  },
});

function without(links: readonly LinkHalf[], customerId: string): LinkHalf[] {
  return links.filter((link) => link.customerId !== customerId);
}

const claimed = z.strictObject({
  customerId: z.string(),
  /** The append id under which the customer's stream gets the identifier. */
  claimId: z.string(),
  /** Present if the claim creates the customer. */
  beginning: beginning.optional(),
  /** Set if the caller chose the new customer's id. A customer with that id may have been created and removed since. */
  isNamed: z.literal(true).optional(),
});

export type Claim = z.output<typeof claimed>;

/**
 * Records which customer an identifier belongs to. It is stored in a hidden customer derived from the identifier. The
 * stream has one event, and releasing the identifier removes the stream.
 */
export const claim = defineReserved({
  type: 'claim',
  stateVersion: 1,
  initial: { customerId: '', claimId: '' } as Claim,
  events: { claimed: { schema: claimed, fold: (_, { data }) => data } },
});

export interface Restriction {
  /** When the identifier's person was removed, or 0 if that never happened or was undone. */
  readonly removedAtMs: number;
  readonly isBlocked: boolean;
  /** The hidden customers in which its latest removals were recorded. A finished removal has no record. */
  readonly recordIds?: readonly string[];
  /** When each former holder gave this email address up. */
  readonly handoversMs?: readonly number[];
  /** For the name of an order: when its shop had trashed it. */
  readonly tombstones?: readonly OrderTombstone[];
  /** The earlier removals that were not undone, oldest first. */
  readonly earlierMs?: readonly number[];
  /** The times of the removals that were undone. */
  readonly liftedMs?: readonly number[];
  /** By purpose: the latest withdrawal. It applies to the next holder, unless it precedes a person's removal that stands. */
  readonly withdrawals?: TimesByPurpose;
  /** For an email address or a phone number: its latest opt-outs. */
  readonly optOuts?: TimesByPurpose;
}

type TimesByPurpose = Readonly<Record<string, number>>;

const withdrawal = z.strictObject({ purpose: z.string(), atMs: z.number() });
const RECORD_IDS_MAX = 8;
const { purposesMax } = CUSTOMER_STATE_LIMITS;

export const NO_RESTRICTION: Restriction = { removedAtMs: 0, isBlocked: false };

/**
 * Records whether an identifier is blocked, suppressed or opted out. It is stored in a hidden customer derived from the
 * identifier, and stays when the claim is removed.
 */
export const restriction = defineReserved({
  type: 'rule',
  stateVersion: 1,
  initial: NO_RESTRICTION,
  events: {
    suppressed: {
      schema: z.strictObject({ atMs: z.number(), recordId: z.string().optional() }),
      fold: (state, { data: { atMs, recordId } }) => ({
        ...withRemovalsInForce(state, atMs),
        ...(recordId !== undefined && {
          recordIds: [...new Set([recordId, ...(state.recordIds ?? [])])].slice(0, RECORD_IDS_MAX),
        }),
      }),
    },
    /** An import may bring it from a store that lacks the other removals. */
    lifted: {
      schema: LIFTING,
      fold: (state, { data: { removedAtMs } }) =>
        withRemovalsInForce({
          ...state,
          liftedMs: [...new Set([...(state.liftedMs ?? []), removedAtMs])].slice(-LIFTINGS_MAX),
        }),
    },
    /** For a customer's id: the hidden customers of its suppressed names, and of the person's other known customers. */
    'scope-recorded': {
      schema: z.strictObject({
        atMs: z.number(),
        nameIds: z.array(z.string()),
        partnerIds: z.array(z.string()),
      }),
      fold: (state) => state,
    },
    /** A vendor's request to delete the removed person. It is listed again if the removal is undone. */
    'deletion-requested': { schema: keptRequest, fold: (state) => state },
    withdrawn: {
      schema: withdrawal,
      fold: (state, { data }) => ({ ...state, withdrawals: withLatest(state.withdrawals, data) }),
    },
    'opted-out': {
      schema: withdrawal,
      fold: (state, { data }) => ({ ...state, optOuts: withLatest(state.optOuts, data) }),
    },
    'passed-on': {
      schema: z.strictObject({ untilMs: z.number() }),
      fold: (state, { data }) => ({
        ...state,
        handoversMs: [...new Set([...(state.handoversMs ?? []), data.untilMs])].slice(
          -IDENTITY_LIMITS.handoversMax,
        ),
      }),
    },
    'order-gone': {
      schema: ORDER_TOMBSTONE,
      fold: (state, { data }) => ({ ...state, tombstones: withTombstone(state.tombstones ?? [], data) }),
    },
    blocked: { schema: z.strictObject(identifier), fold: (state) => ({ ...state, isBlocked: true }) },
    unblocked: { schema: z.strictObject({}), fold: (state) => ({ ...state, isBlocked: false }) },
  },
});

function withLatest(times: TimesByPurpose | undefined, { purpose, atMs }: Withdrawal): TimesByPurpose {
  const earlier = Object.entries(times ?? {});
  if (earlier.some(([other, otherAtMs]) => other === purpose && otherAtMs >= atMs)) return times!;
  const others = earlier.filter(([other]) => other !== purpose);
  return Object.fromEntries([...others.slice(1 - purposesMax), [purpose, atMs]]);
}

function withRemovalsInForce({ earlierMs = [], ...state }: Restriction, addedMs = 0): Restriction {
  const timesMs = [...new Set([...earlierMs, state.removedAtMs, addedMs])]
    .filter((atMs) => atMs > 0 && !state.liftedMs?.includes(atMs))
    .sort((one, other) => one - other);
  const removedAtMs = timesMs.pop() ?? 0;
  return { ...state, removedAtMs, ...(timesMs.length > 0 && { earlierMs: timesMs.slice(-LIFTINGS_MAX) }) };
}

/**
 * Lists what a person's removal deletes, so that a retry can finish it. It is stored in a hidden customer derived from
 * the person's id, and removed last.
 */
export const removal = defineReserved({
  type: 'removal',
  stateVersion: 1,
  initial: { customerId: '' },
  events: {
    listed: {
      schema: z.strictObject({
        /** The person's id. */
        customerId: z.string(),
        names: z.array(z.strictObject(identifier)),
        otherIds: z.array(z.string()),
      }),
      fold: (_, { data: { customerId } }) => ({ customerId }),
    },
  },
});

/** Finds the customers that were linked to a removed one, of which only the hash is left. */
export const linksIndex = reservedIndex(
  defineBuiltInIndex({
    name: 'links',
    version: 1,
    of: identity,
    eventKeys: (event) => (event.type === 'linked' ? [customerHash('', event.data.customerId)] : []),
    events: ['linked'],
  }),
);

/** Finds the customers that a sale names as buyer or payer, although it is stored under another customer. */
export const namedSalesIndex = reservedIndex(
  defineBuiltInIndex({
    name: 'named-sales',
    version: 1,
    of: identity,
    eventKeys: (event) => (event.type === 'sale-named' ? [customerHash('', event.data.sale)] : []),
    events: ['sale-named'],
  }),
);

/** Finds the customers that were refused an identifier. Junk and blocked identifiers belong to nobody. */
export const refusalsIndex = reservedIndex(
  defineBuiltInIndex({
    name: 'refusals',
    version: 2,
    of: identity,
    eventKeys: (event) =>
      event.type === 'refused' && !['junk', 'blocked'].includes(event.data.reason)
        ? [customerHash('', event.data.value)]
        : [],
    events: ['refused'],
  }),
);

/** The keys of the digests that name hidden customers. An import of another cluster's export adds that cluster's key. */
export const digestKeys = defineReserved({
  type: 'digest-keys',
  stateVersion: 1,
  initial: { keys: [] as readonly string[] },
  events: {
    'key-added': {
      schema: z.strictObject({ key: z.string() }),
      fold: ({ keys }, { data }) => ({ keys: [...new Set([...keys, data.key])] }),
    },
  },
});
