import { defaultScope } from '../../../core/shop/sales/claim.js';
import { factOf, isStating, type Line } from '../../../core/shop/sales/report.js';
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
  return record.map((customerId, events) => {
    const customer = record.customer(customerId, events);
    const origin = originOf(record, asOfMs);
    const stated = events.filter(({ type }) => isStating(type)).map((event) => lineOf(record, event));
    const denied = denialsOf(
      origin,
      stated[0]!,
      stated.map(({ type }) => type),
      shortSha256,
    );
    const sale: DeliveryWrite = {
      kind: 'sale',
      customer,
      report: { ...origin, lines: [...stated, ...denied] },
    };
    const contact = events.filter(({ type }) => !isStating(type)).map(({ data }) => data);
    if (contact.length === 0) return [sale];
    // The buyer gave the name and address with the order, so a later refund must not bring them back.
    const statement = { consents: [], asOfMs: Math.min(customer.occurredAtMs!, asOfMs) };
    return [sale, profileWrite(record, customer, Object.assign({}, ...contact), statement)];
  });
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
