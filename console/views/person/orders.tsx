import { useLayoutEffect, useState } from 'preact/hooks';
import { localMoneyText } from '../../../src/lib/numbers/money.js';
import { ask, type Order, type OrderPage, personPath } from '../../api.js';
import { counted, dayText, printable } from '../../format.js';
import { Card, Progress, Table } from '../../parts/page.js';
import { useResource } from '../../resource.js';
import { withQuery } from '../../route.js';
import type { LoadedPerson } from './load-person.js';

const ORDERS_AT_FIRST = 5;
const ORDERS_PER_STEP = 50;
const PAGE_ORDERS_MAX = 500;

export function useOrders(person: LoadedPerson) {
  const [count, setCount] = useState(ORDERS_AT_FIRST);
  const spend = Object.values(person.builtIn?.spend ?? {});
  const hasSales = person.isMerged && spend.length > 0;
  const load = async () => (hasSales ? await loadNewest(person.customerId, count) : null);
  const newest = useResource(String(count), { load });
  useLayoutEffect(newest.reload, [person]);
  const showOlder = () => newest.isCurrent && setCount(count + ORDERS_PER_STEP);
  return { newest, showOlder, spend };
}

async function loadNewest(customerId: string, count: number): Promise<OrderPage> {
  const read = (wanted: number, pageToken?: string) =>
    ask<OrderPage>(
      withQuery(`${personPath(customerId)}/orders`, { limit: Math.min(wanted, PAGE_ORDERS_MAX), pageToken }),
    );
  let all = await read(count);
  while (all.nextPageToken && all.orders.length < count) {
    const { orders, nextPageToken } = await read(count - all.orders.length, all.nextPageToken);
    all = { ...all, orders: [...all.orders, ...orders], nextPageToken };
  }
  return all;
}

export function Orders({ newest, showOlder, spend }: ReturnType<typeof useOrders>) {
  const { value: page, error } = newest;
  if (!page?.orders.length && error === undefined) return null;
  const sum = (amountMinor: number, { currency }: Order) =>
    amountMinor === 0 ? <span class="muted">–</span> : localMoneyText(amountMinor, currency);
  // The person's sums decide, so that older orders bring no new columns.
  const has = (name: 'paidMinor' | 'refundedMinor') => spend.some((sums) => sums[name] !== 0);
  return (
    <Card title="Orders" aside={page && <span class="muted">{counted(page.orderCount, 'order')}</span>}>
      <Progress of={newest} />
      {page?.isPartial && (
        <p class="notice warning">
          Retention has dropped events, so orders or parts of their sums may be missing.
        </p>
      )}
      {page && (
        <Table
          rows={page.orders}
          keyOf={(order) => String(page.orders.indexOf(order))}
          columns={{
            Order: (order) => <OrderName order={order} />,
            Placed: ({ placedAt }) => placedAt && dayText(placedAt),
            Total: (order) => sum(order.totalMinor, order),
            ...(has('paidMinor') && { Paid: (order: Order) => sum(order.paidMinor, order) }),
            ...(has('refundedMinor') && { Refunded: (order: Order) => sum(order.refundedMinor, order) }),
            'Net sales': ({ netSalesMinor, currency }) => (
              <strong>{localMoneyText(netSalesMinor, currency)}</strong>
            ),
            Sources: ({ sources }) => printable(sources.join(', ')),
          }}
        />
      )}
      {page?.nextPageToken && (
        <p class="none">
          <button type="button" aria-busy={!newest.isCurrent} onClick={showOlder}>
            Show older orders
          </button>
        </p>
      )}
    </Card>
  );
}

function OrderName({ order }: { order: Order }) {
  const { id, shop, cancelledAt, cancelledMinor, totalMinor, currency, isDoubtful } = order;
  return (
    <>
      <bdi>{printable(id)}</bdi> {shop && <bdi class="muted">{printable(shop)}</bdi>}{' '}
      {(cancelledAt !== undefined || cancelledMinor !== 0) && (
        <span class="badge">
          {cancelledMinor === totalMinor
            ? 'Cancelled'
            : `${localMoneyText(cancelledMinor, currency)} cancelled`}
        </span>
      )}{' '}
      {isDoubtful && (
        <span
          class="badge warning"
          title="A part of it may belong to another order with the same number, or still count for another customer"
        >
          Doubtful
        </span>
      )}
    </>
  );
}
