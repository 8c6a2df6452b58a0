/** Reads a stored sale back as a report, so that `planSale` can finish it without its sender. */

import { isSameCharge } from './choose-payment-holder.js';
import { ENTRIES_PER_SALE_MAX } from './decision.js';
import type { Ledger } from './ledger.js';
import { countedBy, isAdHoc, isCharge, isManual, type LedgerEntry } from './ledger-entry.js';
import { placesOrder } from './match-orders.js';
import { moveOf, type Step } from './moves-between-customers.js';
import { routeReport } from './namesakes.js';
import { type Holder, isCopy } from './order-holders.js';
import type { Report } from './report.js';
import { entriesOf } from './report-draft.js';
import { isNothing } from './sums.js';

/** A customer has never had a sale, has had it until it moved away, or has it. */
export const POSSESSIONS = ['none', 'left', 'held'] as const;
export type Possession = (typeof POSSESSIONS)[number];

/** Returns the entry of a report's first line, under the id that it has or will have in the holder's stream. */
export function mainEntryAt({ customerId, ledger }: Omit<Holder, 'isLinked'>, given: Report): LedgerEntry {
  const { report } = routeReport({ customerId, ledger }, given);
  const [fresh] = entriesOf(report, { customerId, nowMs: 0 }) as [LedgerEntry];
  return { ...fresh, id: (ledger.find(customerId, report, fresh.line) ?? fresh).id };
}

/** Returns the entries in which the same source states the same order or charge, even if they have moved out. */
export function copiesIn(ledger: Ledger, main: LedgerEntry): LedgerEntry[] {
  return entriesAround(ledger, main).filter((entry) => isSameSale(entry, main));
}

export function possessionOf(ledger: Ledger, main: LedgerEntry): Possession {
  const copies = copiesIn(ledger, main);
  if (copies.length === 0) return 'none';
  return copies.every(({ move }) => move === 'out') ? 'left' : 'held';
}

/** Returns a customer's entries as they were before the sale was stored there. */
export function entriesBefore(
  entries: readonly LedgerEntry[],
  main: LedgerEntry,
  before: Possession,
): readonly LedgerEntry[] {
  if (before === 'held') return entries;
  if (before === 'none') return entries.filter((entry) => !isSameSale(entry, main));
  return entries.map((entry) => (isSameSale(entry, main) ? { ...entry, move: 'out' } : entry));
}

/** Whether a search can find other holders of the entry's sale: it is a source's order or a provider's charge. */
export function canHaveOtherHolders(entry: LedgerEntry): boolean {
  const isOrder = placesOrder(entry) && !isAdHoc(entry);
  return entry.move !== 'out' && (isOrder || isCharge(entry));
}

/**
 * Returns a source's stored statement as a report, with every reference that the source has given for the sale. The
 * report is for searching and planning. Never store it.
 */
export function statementOf(ledger: Ledger, entry: LedgerEntry): Report {
  const isPart = (one: LedgerEntry) =>
    isCharge(entry)
      ? isSameCharge(one, entry)
      : !isCharge(one) &&
        one.source === entry.source &&
        one.shop === entry.shop &&
        one.key === entry.key &&
        one.namesakeId === entry.namesakeId;
  const parts = entriesAround(ledger, entry).filter(isPart);
  // A refund follows its payment, which alone names the payer.
  const main = parts.find((one) => isCharge(one) && one.kind === 'payment' && one.move !== 'out') ?? entry;
  const paymentReference = [...new Set([main, ...parts].flatMap(({ references }) => references))].join(' ');
  const { report } = moveOf(main, main).moveIn;
  const lines = report.lines.map((line) => ({ ...line, metadata: { ...line.metadata, paymentReference } }));
  return { ...report, move: undefined, lines };
}

/** Whether appended corrections have taken back all sums of a sale. Moving it out would take them back again. */
export function isTakenBackByHand(ledger: Ledger, step: Step): boolean {
  const entries = entriesOfStep(ledger, step);
  const kinds = [...Map.groupBy(entries, ({ kind }) => kind).values()];
  return entries.some(isManual) && kinds.every((ofKind) => isNothing(countedBy(ofKind)));
}

/** Whether the stream has an event of the step's sale after this revision. */
export function hasChangedSince(ledger: Ledger, step: Step, revision: number): boolean {
  return entriesOfStep(ledger, step).some(({ events }) => (events.at(-1)?.revision ?? -1) > revision);
}

function entriesOfStep(ledger: Ledger, { customerId, report }: Step): LedgerEntry[] {
  return entriesAround(ledger, mainEntryAt({ customerId, ledger }, report));
}

function isSameSale(entry: LedgerEntry, main: LedgerEntry): boolean {
  return isCharge(main) ? isSameCharge(entry, main) : isCopy(entry, main);
}

function entriesAround({ index }: Ledger, entry: LedgerEntry): LedgerEntry[] {
  return index.around([entry], ENTRIES_PER_SALE_MAX) ?? [];
}
