import type { RecordedEvent } from '../../core/customer-store.js';
import { orderKey, textOf } from '../../core/shop/sales/evidence.js';
import { Ledger } from '../../core/shop/sales/ledger.js';
import type { SaleEvent } from '../../core/shop/sales/report.js';
import { type SalesView, viewsOf } from '../../core/shop/sales/sales-view.js';
import { shortSha256 } from '../../lib/sha256.js';
import { saleEventOf } from '../sale-event.js';
import type { MergedHistory } from './merged-history.js';
import { saleOutline } from './sale-outline.js';

/**
 * Visits the sales of a history, and lets other calls run in between. The events of a view are outlines.
 * @param onEvent gets every event first, which saves a second reading
 */
export async function visitSales(
  history: MergedHistory,
  onView: (view: SalesView) => void,
  onEvent?: (event: RecordedEvent, sale: SaleEvent | undefined) => void,
): Promise<void> {
  const ledger = new Ledger(shortSha256);
  await history.visit((event) => {
    const sale = saleEventOf(event);
    onEvent?.(event, sale);
    if (sale !== undefined) ledger.add(saleOutline(sale));
  });
  for (const view of viewsOf(ledger)) {
    onView(view);
    if (history.slices.isOver) await history.slices.next();
  }
}

/** Returns the ids of the orders that both these customers and others have, as these customers spell them. */
export async function sharedOrderIds(
  history: MergedHistory,
  customerIds: ReadonlySet<string>,
): Promise<string[]> {
  const isOwn = (customerId: string) => customerIds.has(customerId);
  const spellings = new Map<string, string>();
  const addSpelling = ({ type, customerId }: RecordedEvent, sale: SaleEvent | undefined) => {
    const id = type === 'order-placed' && isOwn(customerId) && textOf(Object(sale?.data).orderId);
    if (id) spellings.set(orderKey(id), id);
  };
  const shared: string[] = [];
  const addShared = ({ orders }: SalesView) => {
    const ofBoth = orders.filter(({ holderIds }) => holderIds.some(isOwn) && !holderIds.every(isOwn));
    shared.push(...new Set(ofBoth.flatMap(({ id }) => id ?? [])));
  };
  await visitSales(history, addShared, addSpelling);
  return shared.map((id) => spellings.get(orderKey(id)) ?? id);
}
