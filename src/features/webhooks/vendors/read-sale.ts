import { defaultScope } from '../../../core/shop/sales/ledger-entry.js';
import { internalIdReference, withInternalId } from '../../../core/shop/sales/payment-references.js';
import { entryKindOf, isStating, type Line, type Report } from '../../../core/shop/sales/report.js';
import { denialsOf, reportOf, reversalOf } from '../../../core/shop/sales/report-request.js';
import { moneyIn } from '../../../core/shop/sales/sums.js';
import { shortSha256 } from '../../../lib/binary/sha256.js';
import { BadLine } from '../../../sources/bad-line.js';
import { areTooMany } from '../../../sources/item-limits.js';
import { type KeyedEvent, keyPart, undeniedTypesOf } from '../../../sources/keyed-event.js';
import { accountOf } from '../../../sources/person.js';
import { PREVENTION_UNCLEAR, preventionOutcomeOf } from '../../../sources/ready/stripe-disputes.js';
import { stripeMoneyIn } from '../../../sources/ready/stripe-payments.js';
import type { Remark } from '../../../sources/remark.js';
import { type DeliveredRecord, plainEvent } from './delivered-record.js';
import type { DeliveryWrite, Meaning } from './delivery.js';
import type { Content } from './envelope.js';
import { profileWrite } from './read-customer.js';

const TOO_MANY_ITEMS: Remark = {
  code: 'too-many-items',
  text: () => 'The order has too many items, and was stored without them. Its sums are not affected.',
};

/** Reads an order or a charge, with all of its refunds so far. */
export function readSale(record: DeliveredRecord, asOfMs: number): Meaning {
  const writesOf = (customerId: string, events: readonly KeyedEvent[]) => {
    const person = record.person(customerId);
    const customer = record.customer(customerId, events, person);
    const sale: DeliveryWrite = { kind: 'sale', customer, report: saleReportOf(record, events, asOfMs) };
    const { email, ...fields } = Object.assign(
      {},
      ...events.filter(({ type }) => !isStating(type)).map(({ data }) => data),
    );
    const ownEmail = person.contact === undefined ? email : person.ownEmail;
    const stated = { ...fields, ...(ownEmail && { email: ownEmail }) };
    if (Object.keys(stated).length === 0) return [sale];
    // Date the buyer's details at the order, so that a later refund does not bring old ones back. An account's own
    // address gets one more millisecond, to outrank a contact that earlier releases stored with the order's time.
    const statedAtMs = Math.min(customer.occurredAtMs!, asOfMs) + (person.ownEmail ? 1 : 0);
    const times = {
      asOfMs: statedAtMs,
      ...(accountOf(person) && asOfMs > statedAtMs && { emailAsOfMs: asOfMs }),
    };
    return [sale, profileWrite(record, customer, stated, { consents: [], ...times })];
  };
  return record.map(writesOf, (events) => ({
    kind: 'erased-buyer',
    report: saleReportOf(record, events, asOfMs),
  }));
}

/** Takes the name out of the profile that `readSale` has returned, and gives it to the sale. */
export function withNameOnSale(writes: readonly DeliveryWrite[]): readonly DeliveryWrite[] {
  const [sale, buyer] = writes;
  if (sale?.kind !== 'sale' || buyer?.kind !== 'profile') return writes;
  const { name, ...profile } = buyer.statement.profile;
  if (name === undefined) return writes;
  const billingName = { name, atMs: Math.min(sale.customer.occurredAtMs!, buyer.statement.asOfMs) };
  return [
    { ...sale, billingName },
    { ...buyer, statement: { ...buyer.statement, profile } },
  ];
}

function saleReportOf(record: DeliveredRecord, events: readonly KeyedEvent[], asOfMs: number): Report {
  const origin = originOf(record, asOfMs);
  const stated = events.filter(({ type }) => isStating(type)).map((event) => lineOf(record, event));
  const denied = denialsOf(origin, stated[0]!, undeniedTypesOf(events), shortSha256);
  return { ...origin, lines: [...stated, ...denied] };
}

/** A lost dispute is a refund with an id of its own. The charge's `amount_refunded` never includes it. */
export function readDispute(record: DeliveredRecord, asOfMs: number, { object }: Content): Meaning {
  const status = preventionOutcomeOf(object) ?? record.cells.text('status');
  if (status === 'prevented')
    return {
      kind: 'writes',
      writes: [],
      warnings: [{ code: PREVENTION_UNCLEAR.code, message: PREVENTION_UNCLEAR.text(1) }],
    };
  if (status === 'lost') return refundMeaning(record, asOfMs, reportOf);
  return status === 'won'
    ? refundMeaning(record, asOfMs, reversalOf)
    : { kind: 'ignored', reason: 'left-out', message: 'only a dispute that is lost or won is stored' };
}

/**
 * Reads a refund only if it has failed. The charge's own webhooks carry the sum of its refunds, but none is sent after
 * a failure.
 */
export function readRefund(record: DeliveredRecord, asOfMs: number, { previous }: Content): Meaning {
  // A later change of a failed refund does not have the time of the failure.
  const hasFailed =
    ['failed', 'canceled'].includes(record.cells.text('status')) && (!previous || 'status' in previous);
  return hasFailed && record.cells.text('charge') !== ''
    ? refundMeaning(record, asOfMs, reversalOf)
    : { kind: 'ignored', reason: 'left-out', message: "only a refund's failure is stored" };
}

function refundMeaning(record: DeliveredRecord, asOfMs: number, toReport: typeof reversalOf): Meaning {
  const { cells } = record;
  const currency = cells.currency('amount', 'currency');
  if (currency === undefined) throw new BadLine('it has no amount');
  const paymentId = keyPart(cells, 'charge');
  const refund = {
    id: keyPart(cells, 'id'),
    ...stripeMoneyIn(cells, 'amount', currency)!,
    refundedAtMs: cells.date('createdSeconds')?.getTime(),
    paymentId,
  };
  if (refund.amountMinor <= 0) throw new BadLine('its amount is not above zero');
  const report = toReport({ ...originOf(record, asOfMs), refund }, shortSha256);
  return { kind: 'writes', writes: [{ kind: 'refund', paymentId, report }], warnings: [] };
}

export function readDeletedOrder({
  source: { vendor, shop },
  cells,
  siteId: site,
}: DeliveredRecord): Meaning {
  const origin = { source: vendor, shop: shop || undefined };
  const reference = internalIdReference(keyPart(cells, 'id'));
  return { kind: 'writes', writes: [{ kind: 'deleted-order', origin, reference, site }], warnings: [] };
}

function originOf({ source: { vendor, shop } }: DeliveredRecord, asOfMs: number) {
  return { entrance: 'report', source: vendor, shop: shop || undefined, asOfMs } as const;
}

function lineOf(record: DeliveredRecord, event: KeyedEvent): Line {
  // Use the same scope as an import of the vendor's files. A report's default scope would be the whole order.
  const scope = defaultScope({ entrance: 'file', source: record.source.vendor }, entryKindOf(event.type)!);
  const line = {
    id: record.idOf(event),
    ...plainEvent(event),
    metadata: withInternalId(
      event.internalId && record.siteId ? { ...event.metadata, site: record.siteId } : event.metadata,
      event.internalId,
    ),
    misreading: event.misreading,
    misreadMinor: moneyIn(event.formerData?.())?.amountMinor,
    ...(scope !== 'order' && { scope }),
  };
  const { items, ...data } = Object(event.data);
  if (!areTooMany(items)) return line;
  record.cells.remark(TOO_MANY_ITEMS);
  return { ...line, data };
}
