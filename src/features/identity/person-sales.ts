import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { orderKey, textOf } from '../../core/shop/sales/evidence.js';
import { Ledger } from '../../core/shop/sales/ledger.js';
import { itemsIn } from '../../core/shop/sales/order-value.js';
import type { SaleEvent } from '../../core/shop/sales/report.js';
import { type SalesView, viewsOf, type WantedSales } from '../../core/shop/sales/sales-view.js';
import { LEDGER_BYTES_MAX } from '../../lib/heap-share.js';
import { shortSha256 } from '../../lib/sha256.js';
import { saleEventOf } from '../sale-event.js';
import type { MergedHistory } from './merged-history.js';
import { saleOutline } from './sale-outline.js';

/** Roughly the memory that a ledger of outlines takes. */
const LEDGER_BYTES = { event: 975, item: 125, metadataByte: 3 };

/**
 * Visits the sales of a history, and lets other calls run in between. The events of a view are outlines.
 * @param onEvent gets every event first, which saves a second reading
 * @throws REQUEST_TOO_LARGE
 */
export async function visitSales(
  history: MergedHistory,
  onView: (view: SalesView) => void,
  onEvent?: (event: RecordedEvent, sale: SaleEvent | undefined) => void,
  wanted?: WantedSales,
): Promise<void> {
  const ledger = new Ledger(shortSha256);
  let memoryBytes = 0;
  let outline: SaleEvent | undefined;
  await history.visit((event) => {
    const sale = saleEventOf(event);
    onEvent?.(event, sale);
    if (sale === undefined) return;
    outline = saleOutline(sale, outline);
    memoryBytes +=
      LEDGER_BYTES.event +
      (itemsIn(outline)?.length ?? 0) * LEDGER_BYTES.item +
      event.metadata.length * LEDGER_BYTES.metadataByte;
    if (memoryBytes > LEDGER_BYTES_MAX) {
      const message = `the person's orders and payments need more than ${LEDGER_BYTES_MAX} bytes of memory: give the node more`;
      throw new RingfoldError('REQUEST_TOO_LARGE', message);
    }
    ledger.add(outline);
  });
  for (const view of viewsOf(ledger, wanted)) {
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
