/** The order numbers and payment references in an event, and the keys under which the index `payment` has them. */
import { normalOrderId } from '../../model/normal-forms.js';
import { isProvider, sourceOf } from '../vendors.js';
import type { Metadata, NewSaleEvent } from './report.js';
import { textOf } from './sale-data.js';

const ORDER_IN_TEXT =
  /(?:^#|\b(?:order|bestellung|commande|pedido|ordine|bestelling)[\s_]*(?:no\b\.?|nr\b\.?|number|id\b)?[\s:]{0,3}#?)([a-z-]{0,20}\d[\w-]*)/gi;
/** Stripe's descriptions have at most 1,000 characters. */
const DESCRIPTION_LENGTH_MAX = 1000;
/** A shorter reference may be a counter or a placeholder that unrelated customers share. */
const REFERENCE_LENGTH_MIN = 10;
export const STRIPE_ID = /^(?:ch|pi|py)_/;
const INTERNAL_ID = 'id:';
/** Excel keeps six digits of a number that has twelve or more. */
const ROUNDED_ID = /^id:\d{6}0{6,}$/;
/**
 * References, or order numbers, that are read from one payment. Past this limit, the others match nothing, with the
 * warning `not-compared`. This limit and the next keep the keys of any event within what an index accepts.
 */
export const IDS_MAX = 100;
const KEY_LENGTH_MAX = 160;

/** Normalizes an order id for comparisons, because one source writes `#1001` and another `1001`. */
export function orderKey(orderId: string): string {
  const id = normalOrderId(orderId);
  return id.startsWith('#') ? id.slice(1) : id;
}

/** Like `orderKey`, but in lower case. Payments name their orders in descriptions that people type. */
export function orderNumber(orderId: string): string {
  return orderKey(orderId).toLowerCase();
}

/** The ids that a payment provider has given a payment. The event's own id comes first. */
export function referencesIn({ paymentReference }: Metadata): string[] {
  return (
    textOf(paymentReference)
      ?.match(/[^\s,+]+/g)
      ?.slice(0, IDS_MAX) ?? []
  );
}

/** Returns the order numbers in a payment's `orderReference` and description. */
export function mentionsIn({ orderReference, description }: Metadata): string[] {
  const named = textOf(orderReference);
  const matches = textOf(description)?.slice(0, DESCRIPTION_LENGTH_MAX).matchAll(ORDER_IN_TEXT) ?? [];
  const numbers = named === undefined ? [] : [orderNumber(named)];
  for (const [, number] of matches) if (numbers.length < IDS_MAX) numbers.push(orderNumber(number!));
  return numbers;
}

/** Formats a shop's internal order id as an `orderReference`. The prefix keeps it apart from order numbers. */
export function internalIdReference(id: string): string {
  return `${INTERNAL_ID}${id}`;
}

/** Adds the shop's internal id to an order's metadata. The webhook for a deleted order has only that id. */
export function withInternalId(metadata: Metadata | undefined, id: string | undefined): Metadata | undefined {
  return id === undefined ? metadata : { ...metadata, orderReference: internalIdReference(id) };
}

/** Returns the reference that `internalIdReference` has made, if the metadata has one. */
export function internalIdIn({ orderReference }: Metadata = {}): string | undefined {
  const reference = textOf(orderReference);
  return reference?.startsWith(INTERNAL_ID) ? reference : undefined;
}

/** Like `internalIdIn`, but ignores an id that a spreadsheet has rounded, because many orders share it. */
export function exactInternalIdIn(metadata: Metadata | undefined): string | undefined {
  const reference = internalIdIn(metadata);
  return reference === undefined || ROUNDED_ID.test(reference) ? undefined : reference;
}

/**
 * Returns the times by which an order can be matched. An order that was migrated into a shop has two: when the shop
 * created its record, and when it was placed. A source may give either.
 */
export function timesOf(atMs: number | undefined, { createdAtMs }: Metadata = {}): number[] {
  return [createdAtMs, atMs].filter((time): time is number => Number.isSafeInteger(time));
}

/** Whether a reference is distinctive enough to prove that two customers have the same payment. */
export function isUnique(reference: string): boolean {
  return reference.replace(/^refund:/, '').length >= REFERENCE_LENGTH_MIN || STRIPE_ID.test(reference);
}

/** The event types that `paymentKeysOf` reads. */
export const REFERENCING_EVENTS = [
  'order-placed',
  'order-reported',
  'payment-received',
  'payment-corrected',
  'payment-refunded',
] as const;

/** The keys of an event in the index `payment`. Raise the index's version when they change. */
export function paymentKeysOf(event: NewSaleEvent): string[] {
  const { metadata = {} } = event;
  const references = referencesIn(metadata);
  // Earlier releases stored Stripe's charges without their ids, so such a charge is indexed by its time.
  const isAnonymous = references.length === 0 && isProvider(sourceOf(event));
  return paymentKeys(references, mentionsIn(metadata), isAnonymous ? event.occurredAtMs : undefined);
}

export function paymentKeys(
  references: readonly string[],
  mentions: readonly string[],
  chargedAtMs: number | undefined,
): string[] {
  const keys = [
    ...references.filter(isUnique),
    ...mentions.map((number) => `order ${number}`),
    ...(chargedAtMs === undefined ? [] : [`time ${chargedAtMs}`]),
  ];
  return keys.map(indexKeyOf);
}

/** Shortens a text, and drops halves of surrogate pairs, so that an index accepts it. */
export function indexKeyOf(text: string): string {
  return text.slice(0, KEY_LENGTH_MAX).replace(/\p{Cs}/gu, '');
}

export function shares(one: readonly string[], other: readonly string[]): boolean {
  return one.some((text) => other.includes(text));
}
