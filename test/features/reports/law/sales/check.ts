/** Compares what each reader says with the oracle, and adds the differences to the trials' faults. */
import type { CustomerState } from '../../../../../src/core/model/index.js';
import type { TrackedShop } from '../../../../support/tracked-shop.js';
import { sqlAt } from '../../../../tools/sql.js';
import { comparer, membersOf } from '../readers.js';
import type { Trial } from '../trial.js';
import { CURRENCIES, type History, sum } from './history.js';
import { type OrderSums, rightSumsOf } from './oracle.js';
import { unlinkedIdsOf } from './other-names.js';
import type { Statement } from './statements.js';

export interface SalesTrial extends Trial {
  readonly history: History;
  readonly statements: readonly Statement[];
}

const SEGMENT = 'good-customers';
const SEGMENT_MINOR_MIN = 3000;
const COLUMNS = [
  'currency',
  'itemCount',
  'totalMinor',
  'cancelledMinor',
  'paidMinor',
  'refundedMinor',
  'netSalesMinor',
] as const;

export async function defineSegments({ client }: TrackedShop): Promise<void> {
  await client.segments.define(SEGMENT, {
    any: CURRENCIES.map((netSales) => ({ netSales, gte: SEGMENT_MINOR_MIN })),
  });
}

/** One customer id for each person. Those who have only paid for others, or had a copy, must be left with nothing. */
export function personsOf({ buyers, orders }: History): string[] {
  const payers = orders.flatMap(({ charges, buyer }) =>
    charges.map(({ email }) => email).filter((email) => !buyer.emails.includes(email)),
  );
  return [
    ...buyers.map(({ emails }) => emails[0]!),
    ...new Set([...payers, ...orders.flatMap(unlinkedIdsOf)]),
  ];
}

export async function check(shop: TrackedShop, trials: readonly SalesTrial[]): Promise<void> {
  const { client } = shop;
  const members = new Set((await membersOf(shop, SEGMENT)).map(({ personId }) => personId));
  const rows = await sqlAt(shop.node.address).rows(`
    select person_id, 'orders', concat_ws(' ', ltrim(order_id, '#'), currency, item_count, total_minor,
      cancelled_minor, paid_minor, refunded_minor, net_sales_minor) from orders
    union all select person_id, 'order_items', concat_ws(' ', ltrim(order_id, '#'), quantity::int, sku) from order_items
    union all select person_id, 'payments', concat_ws(' ', currency, sum(amount_minor)) from payments
      group by person_id, currency having sum(amount_minor) <> 0`);
  for (const { history, statements, faults } of trials) {
    for (const id of personsOf(history)) {
      const right = history.orders
        .filter(({ buyer }) => buyer.emails[0] === id)
        .map((order) => rightSumsOf(order, statements));
      const compare = comparer(id, faults);
      const identified = await client.person<CustomerState>({ email: id });
      // A guest whom only webhooks and files have named has an id of Ringfold's.
      const named = await client.person<CustomerState>(id);
      // An order under a buyer's second address makes the first a former one, which may pass to a new, empty guest.
      const hasTwo = history.buyers.some(({ emails }) => emails[0] === id && emails.length > 1);
      const ofAddress = hasTwo && named?.id !== identified?.id ? [] : right;
      if (identified) compare('person by address', foundState(identified.state), rightState(ofAddress));
      const person = named ?? identified;
      const customerId = named ? id : (person?.id ?? id);
      compare('person', foundState(person?.state), rightState(right));
      if (person?.state === undefined) continue;

      const lines = right.map((order) => lineOf(order.number, order)).sort();
      compare(
        'orders',
        (await client.orders(customerId)).map((order) => lineOf(order.id, order)).sort(),
        lines,
      );

      const netSales = CURRENCIES.map((currency) => sumIn(right, currency, 'netSalesMinor'));
      const why = await client.segments.why(SEGMENT, customerId);
      compare(
        'net sales in the segment',
        why?.reason.parts.map(({ value }) => value),
        netSales,
      );
      compare('membership', members.has(person.id), Math.max(...netSales) >= SEGMENT_MINOR_MIN);

      const table = (name: string) =>
        rows
          .filter((row) => row[0] === person.id && row[1] === name)
          .map((row) => row[2])
          .sort();
      compare('SQL orders', table('orders'), lines);
      // A tracked order may first be matched with another shop's, which then lacks its items until its next report.
      const sharesNumber = new Set(right.map(({ number }) => number)).size < right.length;
      if (!sharesNumber || !statements.some(({ kind }) => kind === 'Order Completed'))
        compare(
          'SQL order_items',
          table('order_items'),
          right.flatMap(({ number, items }) => items.map((item) => `${number} ${item}`)).sort(),
        );
      compare('SQL payments', table('payments'), rightPayments(right));
    }
  }
}

function lineOf(id: string, order: Record<(typeof COLUMNS)[number], unknown>): string {
  return [id.replace('#', ''), ...COLUMNS.map((column) => order[column])].join(' ');
}

function sumIn(
  orders: readonly OrderSums[],
  currency: string,
  field: keyof OrderSums & `${string}Minor`,
): number {
  return sum(orders.filter((order) => order.currency === currency).map((order) => order[field]));
}

function foundState(state: CustomerState | undefined) {
  const { placed = 0, cancelled = 0, itemsPlaced = 0, itemsCancelled = 0 } = state?.orders ?? {};
  const spend = Object.entries(state?.spend ?? {}).filter(([, sums]) => Object.values(sums).some(Boolean));
  return { placed, cancelled, itemsPlaced, itemsCancelled, spend: Object.fromEntries(spend) };
}

function rightState(orders: readonly OrderSums[]): ReturnType<typeof foundState> {
  const cancelled = orders.filter(({ cancelledMinor }) => cancelledMinor > 0);
  const spendIn = (currency: string) => ({
    placedMinor: sumIn(orders, currency, 'totalMinor'),
    cancelledMinor: sumIn(orders, currency, 'cancelledMinor'),
    paidMinor: sumIn(orders, currency, 'paidMinor'),
    refundedMinor: sumIn(orders, currency, 'refundedMinor'),
  });
  return {
    placed: orders.length,
    cancelled: cancelled.length,
    itemsPlaced: sum(orders.map(({ itemCount }) => itemCount)),
    itemsCancelled: sum(cancelled.map(({ itemCount }) => itemCount)),
    spend: Object.fromEntries(orders.map(({ currency }) => [currency, spendIn(currency)])),
  };
}

function rightPayments(orders: readonly OrderSums[]): string[] {
  return CURRENCIES.flatMap((currency) => {
    const keptMinor = sumIn(orders, currency, 'paidMinor') - sumIn(orders, currency, 'refundedMinor');
    return keptMinor === 0 ? [] : `${currency} ${keptMinor}`;
  });
}
