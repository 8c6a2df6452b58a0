import { defaultScope } from '../../../core/shop/sales/claim.js';
import { factOf, isStating, type Line, type Report } from '../../../core/shop/sales/report.js';
import { denialsOf, reportOf } from '../../../core/shop/sales/sale-report.js';
import { shortSha256 } from '../../../lib/sha256.js';
import { BadLine } from '../../../sources/bad-line.js';
import { areTooMany } from '../../../sources/item-limits.js';
import { type KeyedEvent, keyPart } from '../../../sources/keyed-event.js';
import { stripeMoneyIn } from '../../../sources/ready/stripe-payments.js';
import type { Remark } from '../../../sources/remark.js';
import { type DeliveredRecord, plainEvent } from './delivered-record.js';
import type { DeliveryWrite, Meaning } from './delivery.js';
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
    // The buyer gave the name and address with the order, so a later refund must not bring them back. Earlier releases
    // stored a contact with the order's time, and the account's own address must outrank it.
    const statedAtMs = Math.min(customer.occurredAtMs!, asOfMs) + (person.ownEmail ? 1 : 0);
    return [sale, profileWrite(record, customer, stated, { consents: [], asOfMs: statedAtMs })];
  };
  return record.map(writesOf, (events) => ({
    kind: 'erased-buyer',
    report: saleReportOf(record, events, asOfMs),
  }));
}

function saleReportOf(record: DeliveredRecord, events: readonly KeyedEvent[], asOfMs: number): Report {
  const origin = originOf(record, asOfMs);
  const stated = events.filter(({ type }) => isStating(type)).map((event) => lineOf(record, event));
  const denied = denialsOf(
    origin,
    stated[0]!,
    stated.map(({ type }) => type),
    shortSha256,
  );
  return { ...origin, lines: [...stated, ...denied] };
}

/** A lost dispute is a refund with an id of its own. The charge's `amount_refunded` never includes it. */
export function readDispute(record: DeliveredRecord, asOfMs: number): Meaning {
  const { cells } = record;
  if (cells.text('status') !== 'lost')
    return { kind: 'ignored', reason: 'left-out', message: 'only a lost dispute is stored' };
  const currency = cells.currency('amount', 'currency');
  if (currency === undefined) throw new BadLine('it has no amount');
  const paymentId = keyPart(cells, 'charge');
  const refund = {
    id: keyPart(cells, 'id'),
    ...stripeMoneyIn(cells, 'amount', currency)!,
    refundedAtMs: cells.date('createdSeconds')?.getTime(),
    paymentId,
  };
  const report = reportOf({ ...originOf(record, asOfMs), refund }, shortSha256);
  return { kind: 'writes', writes: [{ kind: 'refund', paymentId, report }], warnings: [] };
}

function originOf({ source: { vendor, shop } }: DeliveredRecord, asOfMs: number) {
  return { entrance: 'report', source: vendor, shop: shop || undefined, asOfMs } as const;
}

function lineOf(record: DeliveredRecord, event: KeyedEvent): Line {
  // An amount covers what it covers in the vendor's files. A report's default is the whole order.
  const scope = defaultScope({ entrance: 'file', source: record.source.vendor }, factOf(event.type)!);
  const line = { id: record.idOf(event), ...plainEvent(event), ...(scope !== 'order' && { scope }) };
  const { items, ...data } = Object(event.data);
  if (!areTooMany(items)) return line;
  record.cells.remark(TOO_MANY_ITEMS);
  return { ...line, data };
}
