/**
 * A shop's deletion of an order names only its internal id, and may have no time. The stored order supplies the rest.
 *
 * The order is cancelled and not voided, so it keeps the date that stops its late webhooks. The arrival of
 * WooCommerce's deletion does not date a stored order: the shop delivers from a queue, so a quick restoration would be
 * older.
 */

import type { CallContext } from '../../core/customer-store.js';
import type { NodeReportResult } from '../../core/shop/reports.js';
import { latestOf, withReference } from '../../core/shop/sales/gone-orders.js';
import { isActive, type LedgerEntry } from '../../core/shop/sales/ledger-entry.js';
import { placesOrder } from '../../core/shop/sales/match-orders.js';
import { isActiveCopy } from '../../core/shop/sales/order-holders.js';
import { haveDifferentIds } from '../../core/shop/sales/order-identity.js';
import { internalIdIn, paymentKeys } from '../../core/shop/sales/payment-references.js';
import { best } from '../../core/shop/sales/rank.js';
import type { Report } from '../../core/shop/sales/report.js';
import { deletedOrderOf, reportOf } from '../../core/shop/sales/report-request.js';
import { hasTrash, mayBeOfSite, type Screening, tombstoneOf } from '../../core/shop/sales/screen-sale.js';
import { storedReportOf } from '../../core/shop/sales/stored-report.js';
import { internalIdNameOf, mainEntryOf, removedIdNameOf } from '../../core/shop/sales/suppression-names.js';
import { searchHolders, searchSale } from '../base/find-customers-by-index.js';
import { keepTombstone, screenReport } from '../identity/order-tombstones.js';
import { entriesHeldBy, suppressSale } from '../identity/sales-for-removal.js';
import type { SalesParts } from '../reports/dependencies.js';
import type { Reporter } from '../reports/reporter.js';
import { DELETED_AFTER_MS, type DeliveryWrite, RESTORED_AFTER_MS } from './vendors/delivery.js';

type Deletion = Extract<DeliveryWrite, { kind: 'deleted-order' }>;

const SECOND_MS = 1000;

const WARNINGS = {
  'order-unknown':
    "No stored order has the id of the deleted one. If it was stored without the shop's id, as by a report or an earlier release, it still counts: append an order-cancelled event.",
  'deletion-undated':
    'The order was restored, and this deletion has no time, so it may be a late copy of the first one. The order still counts. If it is in the trash again, import it with --as-of and --on-change correct.',
  'gone-order-unclear':
    'Orders of several unnamed shops have the id of the deleted one, so none was cancelled. Import the order with --as-of and --on-change correct.',
} as const;

/** An order, with the other ledger entries that its shop has stated for it. */
interface StoredOrder {
  readonly main: LedgerEntry;
  readonly others: readonly LedgerEntry[];
  /** Whether another order fits equally well. */
  readonly isAmbiguous?: boolean;
}

type Parts = SalesParts & { readonly reporter: Reporter };

/** @param onLoss is called if the order may still count */
export async function cancelDeletedOrder(
  parts: Parts,
  { origin, reference, site }: Deletion,
  onLoss: () => void,
  context: CallContext,
): Promise<NodeReportResult> {
  const keys = { orders: [], payments: paymentKeys([], [reference], undefined) };
  const hasId = (entry: LedgerEntry) =>
    (entry.internalId ?? internalIdIn(entry.line.metadata)) === reference && mayBeOfSite(entry, site);
  const find = async () =>
    storedOrderOf(parts, (await searchSale(parts, keys, context)).customerIds, origin, hasId, context);
  const found = await find();
  // The order may have moved to its new buyer since the search.
  const order = found?.main.move === 'out' ? await find() : found;
  if (order !== undefined && order.main.move !== 'out') {
    const result = await cancel(parts, order, context);
    if (result.warnings.some(({ code }) => code in WARNINGS)) onLoss();
    return result;
  }
  // The deletion is harmless if the order has gone with a removed buyer, or to one. A repeat is no new loss.
  const names = [removedIdNameOf(origin, reference), internalIdNameOf(origin, reference)];
  if (order === undefined && !(await parts.people.isRecordRemoved(names, context))) onLoss();
  // The webhooks that create the order may still arrive. A final deletion outdates them all, whatever their dates.
  const { services } = parts.people;
  const name = internalIdNameOf(origin, reference);
  const tombstone = { asOfMs: parts.clock.nowMs(), by: 'deletion', ...(site && { site }) } as const;
  if (isFinal(origin)) await suppressSale(services, name, context);
  else await keepTombstone(services, { names: [name], tombstone }, context);
  // One of them may have passed its check meanwhile.
  const late = await find();
  return late === undefined || late.main.move === 'out'
    ? unchanged('', 'order-unknown')
    : await cancel(parts, late, context);
}

/**
 * A restoration, or an update with the status `trash`, shows when an order was gone. That date then takes the place of the
 * arrival of its deletion. Returns whether the report must be screened again.
 */
export async function dateDeletion(
  { people }: Parts,
  report: Report,
  { tombstone }: Screening,
  context: CallContext,
): Promise<boolean> {
  const { source, shop, asOfMs = 0 } = report;
  if (tombstone?.by !== 'deletion' || ![DELETED_AFTER_MS, RESTORED_AFTER_MS].includes(asOfMs % SECOND_MS))
    return false;
  const { orderId, line, atMs } = mainEntryOf(report);
  const order = { orderId: orderId!, reference: internalIdIn(line.metadata), placedAtMs: atMs };
  await keepTombstone(people.services, tombstoneOf({ source, shop, asOfMs: asOfMs - 1, ...order }), context);
  return true;
}

/** A late webhook shows which order a deletion meant. Cancels that order, if it is stored without its id. */
export async function cancelIfDeleted(parts: Parts, report: Report, context: CallContext): Promise<void> {
  const { keptOutAs, tombstone } = await screenReport(parts.people.services, report, context);
  if (keptOutAs !== 'deleted' && tombstone?.by !== 'deletion') return;
  const fresh = mainEntryOf(report);
  const isDeleted = (entry: LedgerEntry) =>
    isActiveCopy(entry, fresh) &&
    !haveDifferentIds(entry, fresh) &&
    (tombstone === undefined || dateOf(entry) <= tombstone.asOfMs);
  const { customerIds } = await searchHolders(parts, report, context);
  const order = await storedOrderOf(parts, customerIds, report, isDeleted, context);
  if (order !== undefined && order.main.move !== 'out') await cancel(parts, order, context);
}

/** An entry from an undated file counts as of its import, because it may be that recent. */
function dateOf({ asOfMs, changed }: LedgerEntry): number {
  return asOfMs ?? changed.recordedAtMs;
}

async function cancel(parts: Parts, order: StoredOrder, context: CallContext): Promise<NodeReportResult> {
  const { main, others } = order;
  const { customerId, source, shop } = main;
  if (order.isAmbiguous) return unchanged('', 'gone-order-unclear');
  const kinds = others.filter(isActive).map(({ kind }) => kind);
  if (kinds.length === 1 && kinds[0] === 'cancellation') return unchanged(customerId);
  if (!isFinal(main) && wasJustRestored(order)) return unchanged(customerId, 'deletion-undated');
  const nowMs = parts.clock.nowMs();
  const dates = [main, ...others].map(dateOf);
  const asOfMs = Math.max(Math.max(...dates) + DELETED_AFTER_MS, isFinal(main) ? nowMs : 0);
  const report = reportOf({ source, shop, asOfMs, order: deletedOrderOf(main, nowMs) }, parts.digest);
  const lines = report.lines.map((line) => ({ ...line, metadata: { deletedByMs: nowMs } }));
  const customer = { customerId, identifiers: [], isPassive: true };
  const routed = withReference({ ...report, lines }, main.internalId);
  return await parts.reporter.reportSale(
    routed,
    customer,
    { keepsAddress: false, isDeletion: true },
    context,
  );
}

function isFinal({ source }: Deletion['origin']): boolean {
  return !hasTrash(source);
}

/** Returns the latest copy of an order. A copy that has moved to another buyer is returned only if no other exists. */
async function storedOrderOf(
  parts: SalesParts,
  customerIds: readonly string[],
  { source, shop }: Deletion['origin'],
  isWanted: (main: LedgerEntry) => boolean,
  context: CallContext,
): Promise<StoredOrder | undefined> {
  const found: StoredOrder[] = [];
  for (const customerId of new Set(customerIds)) {
    const entries = (await entriesHeldBy(parts.people.services, customerId, context)).filter(
      (entry) => entry.source === source && entry.shop === shop,
    );
    const held = entries.filter(({ move }) => move !== 'out');
    const main = latestOf(entries.filter((entry) => placesOrder(entry) && isWanted(entry)));
    if (main === undefined) continue;
    const isPart = (entry: LedgerEntry) =>
      entry !== main && entry.key === main.key && entry.namesakeId === main.namesakeId;
    found.push({ main, others: held.filter(isPart) });
  }
  const hasSite = ({ line }: LedgerEntry) => line.metadata?.site !== undefined;
  const current = found.filter(({ main }) => main.move !== 'out');
  const order = best(current, ({ main }) => [Number(hasSite(main)), main.asOfMs ?? 0]);
  if (order === undefined) return found[0];
  const copies = current.filter(({ main }) => main === order.main || isActiveCopy(main, order.main));
  const isAmbiguous = shop === undefined && !hasSite(order.main) && copies.length < current.length;
  return { ...best(copies, ({ main }) => [main.asOfMs ?? 0])!, isAmbiguous };
}

/** Whether the latest report of the order has restored or reopened it. */
function wasJustRestored({ main: { asOfMs = 0 }, others }: StoredOrder): boolean {
  const last = others.find(({ kind }) => kind === 'cancellation')?.events.at(-1);
  const reopenedAtMs = Object(last?.data).reopened === true ? storedReportOf(last!).asOfMs : undefined;
  return asOfMs % SECOND_MS === RESTORED_AFTER_MS || asOfMs - reopenedAtMs! < SECOND_MS;
}

function unchanged(customerId: string, code?: keyof typeof WARNINGS): NodeReportResult {
  const warnings = code === undefined ? [] : [{ code, message: WARNINGS[code] }];
  return { status: 'unchanged', customerId, events: [], warnings };
}
