/**
 * The metadata that the ledger reads for its sums, and the part of it that masked accounts see.
 *
 * The law: the ledger of masked events that are all `complete` gives the same sums as that of the stored events.
 * Programs can write any metadata, so a value is shown only in the form of an id, a time or an amount. If the ledger
 * would read a value of another form, it stays hidden and its event is `partial`.
 */
import { z } from 'zod';
import { CORRECTED_TO_FIELD } from '../../check-names.js';
import { customerHash } from '../../hash.js';
import { isShop, sourceOf } from '../vendors.js';
import { TRACKING_SOURCE } from '../write-keys.js';
import { SAME_AS, SEPARATE_FROM } from './ledger-entry.js';
import { mentionsIn, orderKey, referencesIn } from './payment-references.js';
import type { Metadata } from './report.js';
import { parseSaleData, textOf } from './sale-data.js';
import { quoteIn, REPORTED, REPORTED_FIELD } from './stored-report.js';

/**
 * The metadata field of a masked sale event that says whether it shows all that the ledger reads: `complete` or
 * `partial`.
 */
export const BOOKKEEPING_FIELD = 'bookkeeping';
export const PARTIAL = 'partial';

/** A sale event, and what the model's masks hide of it. */
export interface MaskedSale {
  readonly metadata: Metadata;
  readonly maskedData: unknown;
  /** Whether the masks hide the SKUs, quantities or prices of items. */
  readonly hidesProducts: boolean;
  /** Applies the mask of an event type to data. */
  mask(type: string, data: unknown): unknown;
}

/** Stands for a value that the ledger reads, but that may be personal. */
const WITHHELD = Symbol('withheld');

/** Returns what to show of a field. Undefined if the ledger ignores the value. */
type Show = (value: unknown, sale: MaskedSale) => unknown;

/** An id is one word. That rules out sentences, full names, and postal and email addresses. */
const id = z.string().regex(/^(?:[\w#.:/=|-]{0,256}|\[redacted\])$/);
/** The names of shops and products may have spaces. */
const label = z.string().regex(/^[^@]{0,256}$/);
/** Several references must each look generated. That rules out words, and the groups of a phone or account number. */
const GENERATED_ID = /_|^(?=.*\d).{5}|^.{20}/;

const SHOWN_REPORTED = z.looseObject({
  id,
  shop: label.optional(),
  namesakeId: id.optional(),
  open: z.looseObject({ products: z.array(z.looseObject({ skus: z.array(label) })).optional() }).optional(),
  also: z.array(z.looseObject({ id })).optional(),
});
const money = z.object({ amountMinor: z.number(), currency: z.string().regex(/^[A-Z]{3}$/) }).optional();
/** No schema has checked a quote, so this drops the fields that the ledger does not read. */
const QUOTED_DATA = z.object({
  orderId: z.union([z.string(), z.number()]).optional(),
  itemCount: z.number().optional(),
  total: money,
  amount: money,
  method: id.optional(),
  reopened: z.boolean().optional(),
  items: z
    .array(z.object({ sku: label.optional(), quantity: z.number().optional(), price: money }))
    .optional(),
});

const FIELDS: Readonly<Record<string, Show>> = {
  source: showSource,
  paymentReference: showReferences,
  orderReference: (value, sale) => (textOf(value) === undefined ? undefined : showOrderId(value, sale)),
  description: showMentions,
  sumWithDispute: showNumber,
  sumWithoutDispute: showNumber,
  createdAtMs: (value) => (typeof value === 'number' ? value : undefined),
  deletedByMs: showNumber,
  site: (value, { metadata }) => (isShop(sourceOf({ metadata })) ? checked(id, value) : undefined),
  productIds: showProductIds,
  [SAME_AS]: showEntryIds,
  [SEPARATE_FROM]: showEntryIds,
  [REPORTED_FIELD]: showReported,
  [CORRECTED_TO_FIELD]: showQuote,
};

/** A node computes a person's sums from these fields alone, so the ledger cannot come to rely on another one. */
export const LEDGER_METADATA_FIELDS: readonly string[] = Object.keys(FIELDS);

/** Returns the metadata that a masked account sees of a sale event. */
export function visibleBookkeeping(sale: MaskedSale): Metadata {
  const visible: Record<string, unknown> = { [BOOKKEEPING_FIELD]: 'complete' };
  for (const field of LEDGER_METADATA_FIELDS) {
    const value = sale.metadata[field];
    const shown = value === undefined ? undefined : FIELDS[field]!(value, sale);
    if (shown === WITHHELD) visible[BOOKKEEPING_FIELD] = PARTIAL;
    else if (shown !== undefined) visible[field] = shown;
  }
  return visible;
}

function checked(schema: z.ZodType, value: unknown): unknown {
  return schema.safeParse(value).success ? value : WITHHELD;
}

function isId(text: string | undefined): boolean {
  return id.safeParse(text).success;
}

/** The ledger only compares the sources that it does not know, so a digest can stand for a name such as `web shop`. */
function showSource(value: unknown): unknown {
  if (typeof value !== 'string') return undefined;
  if (isId(value)) return value;
  return label.safeParse(value).success ? `digest:${customerHash('', value).toString(16)}` : WITHHELD;
}

function showNumber(value: unknown): unknown {
  return typeof value === 'number' ? value : WITHHELD;
}

function showReferences(paymentReference: unknown): unknown {
  const references = referencesIn({ paymentReference });
  if (references.length === 0) return undefined;
  // A reported refund has its own id and that of its payment.
  const isOneId = references.length <= (references[0]!.startsWith('refund:') ? 2 : 1);
  const areIds = references.every((one) => isId(one) && (isOneId || GENERATED_ID.test(one)));
  const isPhoneNumber = /^[+(]/.test(textOf(paymentReference)!);
  return areIds && !isPhoneNumber ? references.join(' ') : WITHHELD;
}

/** An order id may have any form if the event's data shows it anyway. */
function showOrderId(value: unknown, { maskedData }: MaskedSale): unknown {
  const key = orderKey(textOf(value) ?? '');
  const { orderId } = parseSaleData(maskedData);
  return isId(key) || (orderId !== undefined && orderKey(orderId) === key) ? value : WITHHELD;
}

/** Replaces a description with the order numbers in it. The start of an email address can pass for such a number. */
function showMentions(description: unknown): unknown {
  const numbers = mentionsIn({ description });
  if (numbers.length === 0) return undefined;
  const shown = numbers.map((number) => `order #${number}`).join(', ');
  const words = textOf(description)!.split(/\s/);
  const withoutAddresses = words.map((word) => (word.includes('@') ? '@' : word)).join(' ');
  const hasNumbers = (text: string) => mentionsIn({ description: text }).join() === numbers.join();
  return hasNumbers(shown) && hasNumbers(withoutAddresses) ? shown : WITHHELD;
}

function showProductIds(value: unknown, { metadata, hidesProducts }: MaskedSale): unknown {
  // Only a refund of products needs them, and `showReported` withholds that too.
  if (hidesProducts || !Array.isArray(value)) return undefined;
  const pairs = value.filter(Array.isArray);
  if (pairs.length === 0) return undefined;
  return metadata.source === TRACKING_SOURCE ? checked(z.array(z.array(label)), pairs) : WITHHELD;
}

function showEntryIds(value: unknown): unknown {
  if (!Array.isArray(value)) return undefined;
  const ids = value.filter((one) => typeof one === 'string');
  return ids.every(isId) ? ids : WITHHELD;
}

function showReported(value: unknown, { hidesProducts }: MaskedSale): unknown {
  const reported = REPORTED.safeParse(value).data;
  if (reported === undefined) return undefined;
  return hidesProducts && reported.open?.products?.length ? WITHHELD : checked(SHOWN_REPORTED, reported);
}

function showQuote(_: unknown, sale: MaskedSale): unknown {
  const quote = quoteIn(sale.metadata);
  if (quote === undefined) return undefined;
  const { data } = QUOTED_DATA.safeParse(sale.mask(quote.type, quote.data));
  if (data === undefined || showOrderId(data.orderId, sale) === WITHHELD) return WITHHELD;
  return [{ type: quote.type, data }];
}
