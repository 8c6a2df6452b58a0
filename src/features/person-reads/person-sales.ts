/** Reads the sales of a person's customers as one ledger. The events of its views are outlines. */
import type { RecordedEvent } from '../../core/customer-store.js';
import { orderKey } from '../../core/shop/sales/payment-references.js';
import { textOf } from '../../core/shop/sales/sale-data.js';
import { type SalesView, viewsOf } from '../../core/shop/sales/sales-view.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { TimeSlice } from '../../ports/time-slice.js';
import { LedgerLoader } from '../base/ledger-loader.js';
import type { MergedHistory } from './merged-history.js';

/** Visits each sale of a loaded ledger, and lets other calls run in between. */
export async function visitViews(
  { ledger }: LedgerLoader,
  slice: TimeSlice,
  onView: (view: SalesView) => void,
): Promise<void> {
  for (const view of viewsOf(ledger)) {
    onView(view);
    if (slice.isOver) await slice.next();
  }
}

/** Returns the ids of the orders that both these customers and others have, as these customers spell them. */
export async function sharedOrderIds(
  history: MergedHistory,
  customerIds: ReadonlySet<string>,
): Promise<string[]> {
  const isOwn = (customerId: string) => customerIds.has(customerId);
  const spellings = new Map<string, string>();
  const addSpelling = ({ type, customerId, data }: RecordedEvent) => {
    const id = type === 'order-placed' && isOwn(customerId) && textOf(Object(parseJsonBytes(data)).orderId);
    if (id) spellings.set(orderKey(id), id);
  };
  const shared: string[] = [];
  const addShared = ({ orders }: SalesView) => {
    const ofBoth = orders.filter(({ holderIds }) => holderIds.some(isOwn) && !holderIds.every(isOwn));
    shared.push(...new Set(ofBoth.flatMap(({ id }) => id ?? [])));
  };
  const loader = new LedgerLoader('outlines');
  await history.visit((event) => {
    addSpelling(event);
    loader.add([event]);
  });
  await visitViews(loader, history.slices, addShared);
  return shared.map((id) => spellings.get(orderKey(id)) ?? id);
}
