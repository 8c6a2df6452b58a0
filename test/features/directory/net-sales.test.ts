import { expect, it, vi } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import type { OrdersPage } from '../../../src/core/shop/reports.js';
import { netSalesInState, withNetSales } from '../../../src/features/directory/net-sales.js';

const PAGE: OrdersPage = {
  personId: 'ana',
  orders: [],
  orderCount: 1,
  netSales: [{ currency: 'EUR', amountMinor: 480 }],
  copies: [],
  isPartial: false,
  nextPageToken: '',
};

async function netSalesOf(
  cancelledMinor: number,
  refundedMinor: number,
  listOrders: () => Promise<OrdersPage>,
) {
  const netSalesMinor = netSalesInState({ placedMinor: 500, cancelledMinor, paidMinor: 0, refundedMinor });
  const spend = [
    { currency: 'EUR', orderedMinor: 500 - cancelledMinor, paidMinor: -refundedMinor, netSalesMinor },
  ];
  const row = await withNetSales({ id: 'ana', customerIds: ['ana'], spend }, listOrders);
  return row.spend![0]!.netSalesMinor;
}

it('reads the orders only after a refund or a negative cancellation', async () => {
  const listOrders = vi.fn(async () => PAGE);
  expect(await netSalesOf(100, 0, listOrders)).toBe(400);
  expect(listOrders).not.toHaveBeenCalled();
  expect(await netSalesOf(0, 20, listOrders)).toBe(480);
  expect(await netSalesOf(-5, 0, listOrders)).toBe(480);
});

it.each<[string, () => Promise<OrdersPage>]>([
  ['a failure', () => Promise.reject(new RingfoldError('REQUEST_TOO_LARGE', 'too many orders'))],
  ['a truncation', async () => ({ ...PAGE, isPartial: true })],
  ['a removal', async () => ({ ...PAGE, personId: '', netSales: [] })],
])('leaves net sales absent after %s', async (_, listOrders) => {
  expect(await netSalesOf(0, 20, listOrders)).toBeUndefined();
});
