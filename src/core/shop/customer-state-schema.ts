/** The shape of the built-in customer's state. Its TypeScript types and its JSON Schema both come from here. */
import { z } from 'zod';
import { addressParts } from './customer-events.js';
import { traitValue } from './profile/traits.js';

const fields = <Shape extends z.ZodRawShape>(shape: Shape) => z.object(shape).readonly();
const byName = <Value extends z.ZodType>(value: Value) => z.record(z.string(), value).readonly();
const listOf = <Item extends z.ZodType>(item: Item) => z.array(item).readonly();
const int = z.int();
const optionalInt = int.exactOptional();
const optionalText = z.string().exactOptional();

const profile = fields({
  name: optionalText,
  email: optionalText,
  phone: optionalText,
  address: addressParts.exactOptional(),
  /** The fields that the user has named. Absent while there is none. */
  traits: byName(traitValue).exactOptional(),
});

const changeTimes = fields({
  /** Absent if the field is unchanged since `registeredAtMs`. Also present for a field that was removed. */
  name: optionalInt,
  email: optionalInt,
  phone: optionalInt,
  address: optionalInt,
  /** Present while the name is only a billing name: the time of its sale. */
  billingName: optionalInt,
  /** By name, for the current traits and the latest deleted ones. */
  traits: byName(int).exactOptional(),
  /** For each of the customer's `tags`, in the same order: the times at which it was set. */
  tags: listOf(listOf(int)).exactOptional(),
  /** By tag: when it was last removed. */
  untagged: byName(int).exactOptional(),
  /** The time of the last event for which a part of the state had no room. */
  leftOut: fields({ tags: optionalInt, traits: optionalInt, consents: optionalInt }).exactOptional(),
});

const consent = fields({
  /** Absent when only the withdrawal is known. */
  givenAtMs: optionalInt,
  withdrawnAtMs: optionalInt,
});

const orders = fields({
  /** All placed orders, including orders that were cancelled later. */
  placed: int,
  cancelled: int,
  itemsPlaced: int,
  itemsCancelled: int,
  firstAtMs: int.nullable(),
  lastAtMs: int.nullable(),
});

const spend = fields({ placedMinor: int, cancelledMinor: int, paidMinor: int, refundedMinor: int });

const note = fields({ text: z.string(), author: optionalText, atMs: int });

export const customerState = fields({
  profile,
  /** The time of the latest registration. */
  registeredAtMs: int.nullable(),
  /** By purpose. A missing purpose has no consent. */
  consents: byName(consent),
  orders,
  /** By ISO 4217 currency code. */
  spend: byName(spend),
  /** Loyalty points earned minus points spent. */
  points: int,
  /** The current tags, in the order in which they were set. */
  tags: listOf(z.string()),
  notes: fields({ count: int, last: note.nullable() }),
  mergedInto: fields({ customerId: z.string(), atMs: int }).nullable(),
  closed: fields({ atMs: int, reason: optionalText }).nullable(),
  changedAtMs: changeTimes,
});

/**
 * A customer's current state. It stays small however long the history is, because lookups return all of it and caches
 * hold it. Every field is always present. Times say when things occurred, in milliseconds since 1970.
 */
export interface CustomerState extends z.output<typeof customerState> {}

export interface Profile extends z.output<typeof profile> {}

/** When each profile field and tag last changed. The folds use this to ignore older events that are imported later. */
export interface ChangeTimes extends z.output<typeof changeTimes> {}

/** A consent to one purpose. It is in force while `withdrawnAtMs` is absent. */
export interface Consent extends z.output<typeof consent> {}

export interface Orders extends z.output<typeof orders> {}

/**
 * Sums in the currency's minor unit, one for each kind of event. The order value is `placed - cancelled`, the revenue
 * is `paid - refunded`, and the difference between the two is the amount owed.
 */
export interface Spend extends z.output<typeof spend> {}

export interface Note extends z.output<typeof note> {}
