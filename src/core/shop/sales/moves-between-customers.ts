/** Describes the move of an entry from one customer to another as two reports, one for each stream. */
import { CORRECTED_TO_FIELD } from '../../check-names.js';
import { ENTRIES_PER_SALE_MAX } from './decision.js';
import { isManual, type LedgerEntry, SAME_AS, SEPARATE_FROM } from './ledger-entry.js';
import type { Order } from './match-orders.js';
import { salesOf } from './match-payments.js';
import { type Holder, type Holding, isActiveCopy } from './order-holders.js';
import { itemsEventOf, itemsIn, orderValueOf } from './order-value.js';
import type { Line, Report } from './report.js';
import { entriesOf } from './report-draft.js';
import { rawSaleData } from './sale-data.js';
import { REPORTED_FIELD } from './stored-report.js';

/** One write: a report, and the customer whose stream gets it. */
export interface Step {
  readonly customerId: string;
  readonly report: Report;
}

/** The two writes that move one entry: `moveIn` adds it to the new holder, and `moveOut` takes it from the old one. */
export interface Move {
  readonly moveIn: Step;
  readonly moveOut: Step;
}

/** Returns the entries of one customer that move with the order. */
export function partsOfOrder(main: LedgerEntry, entries: readonly LedgerEntry[]): LedgerEntry[] {
  const copy = entries.find((entry) => isActiveCopy(entry, main));
  // The new holder may have another order with this number, so each part says which order it belongs to.
  return copy === undefined ? [] : partsOf(copy, orderOf(copy, entries)!, main.internalId);
}

export function partsOf(copy: LedgerEntry, order: Order, internalId = copy.internalId): LedgerEntry[] {
  const itemsEvent = itemsEventOf(orderValueOf(order));
  const data = { ...rawSaleData(copy.line.data), ...(itemsEvent && { items: itemsIn(itemsEvent) }) };
  // The order itself moves last. If the move is interrupted, the next report finds the remaining parts through it.
  const parts = order.entries.filter((entry) => entry !== copy && entry.move !== 'out' && !isManual(entry));
  return [...parts, { ...copy, line: { ...copy.line, data } }].map((entry) =>
    entry.source === copy.source && entry.scope === 'order' ? { ...entry, internalId } : entry,
  );
}

/** Whether a correction that was appended by hand stays behind when the order leaves. */
export function leavesCorrection(main: LedgerEntry, { entries }: Holding): boolean {
  const copy = entries.find((entry) => isActiveCopy(entry, main));
  return copy !== undefined && orderOf(copy, entries)!.entries.some(isManual);
}

/** Returns the steps that take the report's order from a customer, and give it to nobody. */
export function stepsOutOf(report: Report, holder: Omit<Holder, 'isLinked'>): Step[] {
  const fresh = entriesOf(report, { customerId: holder.customerId, nowMs: 0 });
  const entries = holder.ledger.index.around(fresh, ENTRIES_PER_SALE_MAX) ?? [];
  return partsOfOrder(fresh[0]!, entries).map((entry) => moveOf(entry, holder).moveOut);
}

export function moveOf(entry: LedgerEntry, to: Pick<Holder, 'customerId'>): Move {
  const { id, entrance, source, shop, asOfMs, scope, atMs, internalId, namesakeId } = entry;
  const metadata = { ...entry.line.metadata };
  for (const field of [CORRECTED_TO_FIELD, REPORTED_FIELD, SAME_AS, SEPARATE_FROM]) delete metadata[field];
  // Keep the recorded matches, because the matching entries may move to the same customer.
  if (entry.sameAs.length > 0) metadata[SAME_AS] = entry.sameAs;
  const line: Line = { ...entry.line, id, scope, metadata, occurredAtMs: atMs };
  const report = { entrance, source, shop, asOfMs, namesakeId };
  return {
    moveIn: { customerId: to.customerId, report: { ...report, internalId, move: 'in', lines: [line] } },
    moveOut: { customerId: entry.customerId, report: { ...report, move: 'out', lines: [line] } },
  };
}

export function orderOf(entry: LedgerEntry, entries: readonly LedgerEntry[]): Order | undefined {
  return salesOf(entries)
    .flatMap(({ orders }) => orders)
    .find((order) => order.entries.includes(entry));
}
