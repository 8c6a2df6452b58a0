/**
 * The ids of an order's entries derive from its number. A *namesake* is a further order of one shop with that number in the
 * same stream. Its ids also derive from its internal id, so writers route each report to the entries of its own order.
 */
import { isShop } from '../vendors.js';
import type { Ledger } from './ledger.js';
import { isActive, type LedgerEntry, timeApartMs } from './ledger-entry.js';
import { placesOrder } from './match-orders.js';
import { orderOf } from './moves-between-customers.js';
import { type Holder, type Holding, isCopy } from './order-holders.js';
import {
  areDistinctById,
  hasHadId,
  haveDifferentIds,
  isDeleted,
  replacedOf,
  TIME_TOLERANCE_MS,
} from './order-identity.js';
import { orderKey } from './payment-references.js';
import { entryKindOf, type Line, type Report, STATING_EVENTS } from './report.js';
import { entriesOf } from './report-draft.js';
import { entryId } from './report-request.js';
import { parseSaleData } from './sale-data.js';
import type { WarningCode } from './warnings.js';

export interface Routing {
  /** The report with the ids that its entries have in the stream. */
  readonly report: Report;
  readonly warning?: WarningCode | undefined;
}

interface RoutingOptions {
  /** Whether the record is cancelled, if the report may lack some of its lines. */
  readonly isCancelled?: boolean;
}

export function routeReport(
  { customerId, ledger }: Omit<Holder, 'isLinked'>,
  report: Report,
  { isCancelled = report.lines.some(cancels) }: RoutingOptions = {},
): Routing {
  if (!isShop(report.source) || report.move === 'out') return { report };
  const [main] = entriesOf({ ...report, lines: report.lines.slice(0, 1) }, { customerId, nowMs: 0 }) as [
    LedgerEntry,
  ];
  if (main.scope !== 'order' || main.numbers.length === 0) return { report };
  const named = ledger.index.withNumber(main.numbers[0]!).filter((entry) => hasNumberOf(entry, main));
  const { namesakeId, warning } = chooseEntries(main, named, isCancelled);
  if (namesakeId === report.namesakeId) return { report, warning };
  const routed = { ...report, namesakeId };
  const lines = report.lines.map((line) => ({ ...line, id: routedId(ledger, routed, line) }));
  return { report: { ...routed, lines }, warning };
}

/** Returns the id of a line of a report that `routeReport` has returned. */
export function routedId(
  { sha256 }: Ledger,
  { shop, namesakeId }: Report,
  { type, data }: Pick<Line, 'type' | 'data'>,
): string {
  const orderId = parseSaleData(data).orderId!;
  const name = namesakeId === undefined ? orderId : `${orderKey(orderId)}\0${namesakeId}`;
  return entryId(sha256, shop, entryKindOf(type)!, name);
}

/** @param named the stream's entries of the same shop and number */
function chooseEntries(
  main: LedgerEntry,
  named: readonly LedgerEntry[],
  isCancelled: boolean,
): Pick<Report, 'namesakeId'> & Pick<Routing, 'warning'> {
  const { internalId } = main;
  const placings = named.filter(placesOrder);
  const own = placings.find(internalId === undefined ? exists : (one) => one.internalId === internalId);
  const others = placings.filter((one) => haveDifferentIds(one, main));
  if (own !== undefined || others.length === 0) return { namesakeId: own?.namesakeId };

  // An order that is cancelled and entered again must not pass its cancellation on.
  const isFirstCancelled = named.some((one) => cancels(one.line) && one.namesakeId === undefined);
  const same = others.find((one) => main.move === undefined && !areDistinctById(one, main));
  const replaced = same && replacedOf(same, main);
  if (same !== undefined && (replaced === undefined || isCancelled === isFirstCancelled))
    return { warning: replaced && 'maybe-replaced' };

  if (others.some((one) => hasHadId(one, internalId))) return { namesakeId: internalId, warning: 'mended' };
  const mayBeReplaced = (one: LedgerEntry) =>
    exists(one) && one.entrance === 'file' && timeApartMs(one, main) <= TIME_TOLERANCE_MS;
  const warns = main.move === undefined && (main.entrance === 'file' || others.some(mayBeReplaced));
  return { namesakeId: internalId, warning: warns ? 'same-number' : undefined };
}

/**
 * Finds the orders that a report without an internal id may mean. A deleted order yields to one that exists.
 * @returns the holdings without the orders that yield, or undefined if the report matches several orders
 */
export function unlessAmbiguous(
  main: LedgerEntry,
  holdings: readonly Holding[],
): readonly Holding[] | undefined {
  if (main.internalId !== undefined || main.scope !== 'order') return holdings;
  const matches = holdings.flatMap(({ entries, isLinked }) =>
    entries.filter(
      (entry) =>
        entry.internalId !== undefined &&
        (isShop(main.source)
          ? (isLinked && hasNumberOf(entry, main)) || isCopy(entry, main)
          : isLinked && entry.key === main.key),
    ),
  );
  const existing = matches.filter(exists);
  const areSeveral = existing.some((one) =>
    existing.some((other) => one.shop === other.shop && areDistinctById(one, other)),
  );
  if (areSeveral && (isShop(main.source) || fitsSeveral(main, existing))) return undefined;
  const yields = (entry: LedgerEntry) => matches.includes(entry) && isDeleted(entry) && existing.length > 0;
  return holdings.map((one) => ({ ...one, entries: one.entries.filter((entry) => !yields(entry)) }));
}

/** Another source's order is matched by its time and total, which may single one out. */
function fitsSeveral(main: LedgerEntry, placings: readonly LedgerEntry[]): boolean {
  const order = orderOf(main, [...placings, main])!;
  return order.isDoubtful && order.placings.length > 1;
}

/** Earlier releases stored the shop only in the entry's id. */
function hasNumberOf(stored: LedgerEntry, { source, shop, key, id }: LedgerEntry): boolean {
  const isOfShop = stored.source === source && (stored.shop === shop || stored.id === id);
  return isOfShop && stored.key === key && stored.scope === 'order';
}

function exists(entry: LedgerEntry): boolean {
  return isActive(entry) && !isDeleted(entry);
}

function cancels({ type, role }: Line): boolean {
  return type === STATING_EVENTS.cancellation && role !== 'none';
}
