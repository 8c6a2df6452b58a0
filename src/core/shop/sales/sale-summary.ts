import type { OrderItem } from '../customer-events.js';
import { ENTRIES_PER_SALE_MAX } from './decision.js';
import type { Ledger } from './ledger.js';
import { countedBy, isActive, isManual, type LedgerEntry } from './ledger-entry.js';
import { salesOf } from './match-payments.js';
import { itemsEventOf, itemsIn, orderValueOf } from './order-value.js';
import { quoteIn } from './stored-report.js';
import type { Sums } from './sums.js';

/** What an import needs to know about a stored entry's sale to judge a changed line. */
export interface SaleSummary {
  /** Whether the sale consists of undated lines from one source, and the entry's event is the unaltered line. */
  readonly isSingleSource: boolean;
  /** The current items of its order. */
  readonly items: readonly OrderItem[] | undefined;
  readonly cancelled: Sums;
  /** The order as the entry's own source has stated it. `payment` is from that source too. */
  readonly order: LedgerEntry | undefined;
  readonly payment: LedgerEntry | undefined;
}

export function summaryOf(entry: LedgerEntry, { index }: Ledger): SaleSummary {
  const sales = salesOf(index.around([entry], ENTRIES_PER_SALE_MAX) ?? [entry]);
  const sale = sales.find(({ entries }) => entries.includes(entry))!;
  const order = sale.orders.find(({ entries }) => entries.includes(entry));
  const entries = order?.entries ?? [];
  const isOwn = (one: LedgerEntry) => one.source === entry.source && one.entrance === entry.entrance;
  const isAsGiven = quoteIn(entry.events[0]?.metadata ?? {}) === undefined && entry.move === undefined;
  const itemsEvent = order && entry.kind === 'order' ? itemsEventOf(orderValueOf(order)) : undefined;
  const own = entries.filter((one) => isOwn(one) && isActive(one));
  return {
    isSingleSource:
      isAsGiven && sale.entries.every((one) => isManual(one) || (isOwn(one) && one.asOfMs === undefined)),
    items: itemsEvent && itemsIn(itemsEvent),
    cancelled: countedBy(entries.filter(({ kind }) => kind === 'cancellation')),
    order: own.find(({ kind }) => kind === 'order'),
    payment: own.find(({ kind }) => kind === 'payment'),
  };
}
