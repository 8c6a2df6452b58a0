import { expect, it } from 'vitest';
import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import { ledgerOf } from '../../../src/core/shop/sales/ledger.js';
import type { Metadata, SaleEvent } from '../../../src/core/shop/sales/report.js';
import { viewsOf } from '../../../src/core/shop/sales/sales-view.js';
import { saleOutline } from '../../../src/features/base/sale-outline.js';

type Stored = [customerId: string, type: string, data: object, atMs: number, metadata: Metadata];

const day = (number: number) => Date.UTC(2025, 0, number);
const euros = (amountMinor: number) => ({ amountMinor, currency: 'EUR' });
const order = (minor: number) => ({ orderId: '1', itemCount: 1, total: euros(minor) });
const reported = (source: string, id: string, asOfDay: number, more = {}) => ({
  source,
  reported: { id, by: 'report', asOfMs: day(asOfDay), ...more },
});

/** Returns the net sales of each order of a person, from the whole events and from their outlines. */
function netSalesOf(...stored: Stored[]) {
  const events = stored.map(
    ([customerId, type, data, occurredAtMs, metadata], revision): SaleEvent => ({
      customerId,
      type,
      data,
      occurredAtMs,
      metadata,
      revision,
      appendId: String(revision),
      isTimeGiven: true,
      recordedAtMs: day(100),
    }),
  );
  const netOf = (some: SaleEvent[]) =>
    [...viewsOf(ledgerOf(some, sha256Digest))].flatMap(({ orders }) =>
      orders.map((one) => one.netSalesMinor),
    );
  return { whole: netOf(events), outlines: netOf(events.map((event) => saleOutline(event))) };
}

it("matches a migrated order with a linked customer's copy by its time of creation", () => {
  const net = netSalesOf(
    ['ana', 'order-placed', order(50), day(1), { ...reported('shopify', 'a', 40), createdAtMs: day(30) }],
    ['guest', 'order-placed', order(45), day(30), reported('app', 'b', 30)],
  );
  expect(net).toEqual({ whole: [50], outlines: [50] });
});

it('keeps the refund of a charge whose dispute was won, if linked customers share the order', () => {
  const ofLostDispute = {
    ...reported('stripe', 'sum', 5, { by: 'file' }),
    paymentReference: 'ch_1',
    orderReference: '1',
    sumWithDispute: 100,
    sumWithoutDispute: 30,
  };
  const ofWonDispute = {
    ...reported('stripe', 'won', 9, { role: 'none', scope: 'single' }),
    paymentReference: 'refund:dp_1 ch_1',
    correctedTo: [{ type: 'payment-refunded', data: { amount: euros(100) } }],
  };
  const net = netSalesOf(
    ['guest', 'order-placed', order(100), day(1), reported('app', 'b', 1)],
    ['ana', 'order-placed', order(100), day(1), reported('shopify', 'a', 1)],
    ['ana', 'payment-refunded', { amount: euros(100) }, day(3), ofLostDispute],
    ['ana', 'refund-corrected', { amount: euros(-70) }, day(3), ofWonDispute],
  );
  expect(net).toEqual({ whole: [70], outlines: [70] });
});
