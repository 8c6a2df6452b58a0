/**
 * Writes a source's statement into an event's metadata, and reads it back. An event often holds only a difference, so
 * its metadata *quotes* the original statement. The fields of the metadata are:
 *
 * - `source`: the source.
 * - `correctedTo`: the statement, if the event holds only a difference.
 * - `reported`: see `REPORTED`. After a void it also has `orderTimes`, the times of the remaining orders.
 * - `paymentReference`, `orderReference` and `description`: the evidence for matches. On an order, `orderReference` has
 *   the shop's internal id, such as `id:9001`.
 * - `createdAtMs`: when the shop created its record of the order, if that differs from the time of placement, as after
 *   a migration. Either time can match another source's order.
 * - `deletedByMs`: when the shop's deletion of the order arrived.
 * - `site`: a hash of the site that has sent the order, for a WooCommerce key without `--shop`.
 * - `sumWithDispute` and `sumWithoutDispute`: the refunded sum in minor units, with and without a lost dispute that an
 *   import has added to it.
 * - `integrations` and `consent`: the destinations that a tracked message allows.
 * - `sameAs` and `separateFrom`: the payments that this one is the same as, or separate from. An undated import or
 *   `--on-overlap` has decided that.
 *
 * A field that the sums depend on must also be in the table of bookkeeping.ts.
 */
import { z } from 'zod';
import { CORRECTED_TO_FIELD } from '../../check-names.js';
import { storedChoices } from '../destination-choices.js';
import { isKnownSource, sourceOf } from '../vendors.js';
import { TRACKING_SOURCE } from '../write-keys.js';
import { isDerivedId } from './derived-ids.js';
import { defaultScope, type LedgerEntry } from './ledger-entry.js';
import { mentionsIn } from './payment-references.js';
import {
  entryKindOf,
  isMoney,
  isStating,
  type Line,
  type Metadata,
  type Report,
  type SaleEvent,
  STATING_EVENTS,
} from './report.js';
import { rawSaleData } from './sale-data.js';
import { moneyIn } from './sums.js';

export const REPORTED_FIELD = 'reported';

const scope = z.enum(['order', 'payment', 'single']);
const product = z.object({ skus: z.array(z.string()), quantity: z.number() });
/** The schema of the metadata field `reported`. Programs can write any metadata, so other forms are ignored. */
export const REPORTED = z.object({
  id: z.string(),
  /** The entrance, or `ledger` for an event that only repairs the sums of the entry `id`. */
  by: z.enum(['append', 'file', 'tracking', 'report', 'ledger']),
  shop: z.string().optional(),
  /** The internal id of a further order with the same number. */
  namesakeId: z.string().optional(),
  asOfMs: z.number().optional(),
  scope: scope.optional(),
  role: z.enum(['update', 'none']).optional(),
  move: z.enum(['in', 'out']).optional(),
  open: z.object({ major: z.number().optional(), products: z.array(product).optional() }).optional(),
  /** The report's other lines that need no event of their own. One without `minor` means "not paid", for example. */
  also: z
    .array(
      z.object({
        id: z.string(),
        type: z.enum(STATING_EVENTS),
        scope: scope.optional(),
        minor: z.int().optional(),
      }),
    )
    .optional(),
});

export interface StoredReport extends Report {
  /** Whether the metadata has the entry's id. Otherwise the append id serves as that id. */
  readonly isNamed: boolean;
  /** Whether the metadata holds the original statement, which may differ from the event's data. */
  readonly isQuoted: boolean;
  readonly isRepair: boolean;
}

export function storedReportOf(
  event: Omit<SaleEvent, 'customerId' | 'revision' | 'recordedAtMs'>,
): StoredReport {
  const { metadata, appendId } = event;
  const field = metadata[REPORTED_FIELD];
  const reported = field === undefined ? undefined : REPORTED.safeParse(field).data;
  const quote = quoteIn(metadata);
  const source = sourceOf(event);
  const isOfFile =
    event.isImported || (isDerivedId(appendId) && (quote !== undefined || isKnownSource(source)));
  const unnamed = source === TRACKING_SOURCE ? 'tracking' : isOfFile ? 'file' : 'append';
  const entrance = reported === undefined || reported.by === 'ledger' ? unnamed : reported.by;
  const line: Line = {
    id: reported?.id ?? appendId,
    type: (quote ?? event).type,
    data: (quote ?? event).data,
    metadata,
    occurredAtMs: event.isTimeGiven ? event.occurredAtMs : undefined,
    scope: reported?.scope,
    open: reported?.open,
    role: reported?.role,
  };
  const others = reported?.also?.map(({ id, type, scope, minor }) => ({
    ...relatedLineOf(line, id, type, minor),
    scope,
  }));
  return {
    entrance,
    source,
    shop: reported?.shop,
    namesakeId: reported?.namesakeId,
    asOfMs: reported?.asOfMs ?? (entrance === 'tracking' ? event.occurredAtMs : undefined),
    move: reported?.move,
    lines: others === undefined ? [line] : [line, ...others],
    isNamed: reported !== undefined,
    isQuoted: quote !== undefined,
    isRepair: reported?.by === 'ledger',
  };
}

/** Returns the source's original statement from an event's metadata, if it is there. */
export function quoteIn(metadata: Metadata): Pick<Line, 'type' | 'data'> | undefined {
  const quotes = metadata[CORRECTED_TO_FIELD];
  return Array.isArray(quotes) && quotes.length === 1 && isStating(quotes[0]?.type) ? quotes[0] : undefined;
}

/**
 * Returns a line for a payment, refund or cancellation that belongs to `main`. Without an amount, it says that there is
 * none.
 */
export function relatedLineOf(main: Line, id: string, type: string, amountMinor?: number): Line {
  const { orderId, itemCount } = rawSaleData(main.data);
  const { source, paymentReference, deletedByMs } = main.metadata ?? {};
  const amount = { amountMinor: amountMinor ?? 0, currency: moneyIn(main.data)?.currency };
  const sums = isMoney(entryKindOf(type)!)
    ? { amount }
    : { ...(itemCount !== undefined && { itemCount }), total: amount };
  return {
    id,
    type,
    data: { ...(orderId !== undefined && { orderId }), ...sums },
    metadata: evidenceIn(
      entryKindOf(main.type) === 'order' ? { source, paymentReference, deletedByMs } : main.metadata,
    ),
    role: amountMinor === undefined ? 'none' : undefined,
  };
}

/** Returns the metadata without free text, so that a repeated statement does not bring a redacted value back. */
export function evidenceIn({
  source,
  paymentReference,
  orderReference,
  sumWithDispute,
  sumWithoutDispute,
  createdAtMs,
  deletedByMs,
  site,
}: Metadata = {}): Metadata {
  return withoutAbsent({
    source,
    paymentReference,
    orderReference,
    sumWithDispute,
    sumWithoutDispute,
    createdAtMs,
    deletedByMs,
    site,
  });
}

/** Returns the metadata that matches and sums need, and the sender's choice of destinations. */
export function impersonalMetadata(metadata: Metadata = {}): Metadata {
  const { description, productIds } = metadata;
  const mentions = mentionsIn({ description }).map((number) => `order ${number}`);
  return {
    ...evidenceIn(metadata),
    ...withoutAbsent({ productIds, description: mentions.join(', ') || undefined }),
    ...storedChoices(metadata),
  };
}

/**
 * Returns the metadata from which `storedReportOf` reads the entry's statement. It is empty if the event and its append
 * id say everything.
 */
export function reportMetadataOf(
  entry: LedgerEntry,
  isQuoted: boolean,
  embedded: readonly LedgerEntry[],
): Metadata {
  const { id, entrance, shop, namesakeId, asOfMs, move, line } = entry;
  const isTracked = entrance === 'tracking';
  const also = embedded.map((one) =>
    withoutAbsent({
      id: one.id,
      type: one.line.type,
      scope: unusualScope(one, entry),
      minor: one.line.role === 'none' ? undefined : one.amount?.amountMinor,
    }),
  );
  const details = withoutAbsent({
    shop,
    namesakeId,
    asOfMs: isTracked && !isQuoted ? undefined : asOfMs,
    scope: unusualScope(entry, entry),
    role: line.role,
    move: isTracked || move === 'out' ? move : undefined,
    open: line.open,
    also: also.length === 0 ? undefined : also,
  });
  // A move may be appended under an id other than the entry's, so the metadata must name the entry.
  const isNamed = Object.keys(details).length > 0 || move !== undefined;
  return {
    ...(isQuoted && { [CORRECTED_TO_FIELD]: [quoteOf(entry)] }),
    ...(isNamed && { [REPORTED_FIELD]: { id, by: entrance, ...details } }),
  };
}

/** Returns the metadata of an event that repairs an entry's sums. */
export function repairMetadataOf({ id, source, line }: LedgerEntry): Metadata {
  return {
    ...(source !== '' && { source }),
    ...storedChoices(line.metadata),
    [REPORTED_FIELD]: { id, by: 'ledger' },
  };
}

/**
 * Returns the statement to store in the metadata. Items are left out, because an event's data has them. Money that has
 * moved out gets the amount zero, which is how earlier releases recognise a move.
 */
function quoteOf({ line, move, kind, amount, asOfMs, events }: LedgerEntry): Pick<Line, 'type' | 'data'> {
  const { items: _, ...all } = rawSaleData(line.data);
  const { orderId, itemCount, total, method } = all;
  // When a dated statement is stored again, leave out its free text, which may have been redacted since.
  const isRestated = asOfMs !== undefined && events.length > 0;
  const data = isRestated ? withoutAbsent({ orderId, itemCount, total, amount: all.amount, method }) : all;
  const hasLeft = move === 'out' && isMoney(kind);
  return { type: line.type, data: hasLeft ? { ...data, amount: { ...amount, amountMinor: 0 } } : data };
}

function unusualScope({ scope, kind }: LedgerEntry, main: LedgerEntry) {
  return scope === defaultScope(main, kind) ? undefined : scope;
}

function withoutAbsent(fields: Metadata): Metadata {
  const given: Record<string, unknown> = {};
  for (const name in fields) if (fields[name] !== undefined) given[name] = fields[name];
  return given;
}
