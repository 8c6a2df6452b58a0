/** A shop's deletion of an order names only its internal id, and may have no time. The stored order supplies the rest. */
import type { CallContext } from '../../core/customer-store.js';
import type { NodeReportResult } from '../../core/reports.js';
import { isActive, type LedgerEntry } from '../../core/shop/sales/ledger-entry.js';
import { placesOrder } from '../../core/shop/sales/match-orders.js';
import { isActiveCopy } from '../../core/shop/sales/order-holders.js';
import { internalIdIn, paymentKeys } from '../../core/shop/sales/payment-references.js';
import { best } from '../../core/shop/sales/rank.js';
import type { Report } from '../../core/shop/sales/report.js';
import { entriesOf } from '../../core/shop/sales/report-draft.js';
import { deletedOrderOf, reportOf } from '../../core/shop/sales/report-request.js';
import { storedReportOf } from '../../core/shop/sales/stored-report.js';
import { internalIdNameOf, removedIdNameOf } from '../../core/shop/sales/suppression-names.js';
import { vendorOf } from '../../core/shop/vendors.js';
import { searchHolders, searchSale } from '../find-customers-by-index.js';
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
} as const;

/** An order, with the other ledger entries that its shop has stated for it. */
interface StoredOrder {
  readonly main: LedgerEntry;
  readonly others: readonly LedgerEntry[];
}

type Parts = SalesParts & { readonly reporter: Reporter };

/** @param onLoss is called if the order may still count */
export async function cancelDeletedOrder(
  parts: Parts,
  { origin, reference }: Deletion,
  onLoss: () => void,
  context: CallContext,
): Promise<NodeReportResult> {
  const keys = { orders: [], payments: paymentKeys([], [reference], undefined) };
  const hasId = ({ line }: LedgerEntry) => internalIdIn(line.metadata) === reference;
  const find = async () =>
    storedOrderOf(parts, (await searchSale(parts, keys, context)).customerIds, origin, hasId, context);
  const found = await find();
  // The order may have moved to its new buyer since the search.
  const order = found?.main.move === 'out' ? await find() : found;
  if (order !== undefined && order.main.move !== 'out') {
    const result = await cancel(parts, order, context);
    if (result.warnings.some(({ code }) => code === 'deletion-undated')) onLoss();
    return result;
  }
  // The deletion is harmless if the order has gone with a removed buyer, or to one. A repeat is no new loss.
  const names = [removedIdNameOf(origin, reference), internalIdNameOf(origin, reference)];
  if (order === undefined && !(await parts.people.isRecordRemoved(names, context))) onLoss();
  // Suppress the unknown order if the deletion is final, because the webhooks that create it may still arrive.
  if (isFinal(origin))
    await suppressSale(parts.people.services, internalIdNameOf(origin, reference), context);
  return unchanged('', 'order-unknown');
}

/** A late webhook shows which order a deletion meant. Cancels that order, if it is stored without its id. */
export async function cancelIfDeleted(parts: Parts, report: Report, context: CallContext): Promise<void> {
  const reference = internalIdIn(report.lines[0]!.metadata);
  if (
    reference === undefined ||
    !(await parts.people.isRecordRemoved([internalIdNameOf(report, reference)], context))
  )
    return;
  const [fresh] = entriesOf(report, { customerId: '', nowMs: 0 });
  const { customerIds } = await searchHolders(parts, report, context);
  const order = await storedOrderOf(
    parts,
    customerIds,
    report,
    (entry) => isActiveCopy(entry, fresh!),
    context,
  );
  if (order !== undefined && order.main.move !== 'out') await cancel(parts, order, context);
}

async function cancel(parts: Parts, order: StoredOrder, context: CallContext): Promise<NodeReportResult> {
  const { main, others } = order;
  const { customerId, source, shop } = main;
  const kinds = others.filter(isActive).map(({ kind }) => kind);
  if (kinds.length === 1 && kinds[0] === 'cancellation') return unchanged(customerId);
  if (!isFinal(main) && wasJustRestored(order)) return unchanged(customerId, 'deletion-undated');
  const nowMs = parts.clock.nowMs();
  // An entry from an undated file counts as of its import, because it may be that recent.
  const dates = [main, ...others].map(({ asOfMs, changed }) => asOfMs ?? changed.recordedAtMs);
  const asOfMs = Math.max(Math.max(...dates) + DELETED_AFTER_MS, isFinal(main) ? nowMs : 0);
  const report = reportOf({ source, shop, asOfMs, order: deletedOrderOf(main, nowMs) }, parts.digest);
  const lines = report.lines.map((line) => ({ ...line, metadata: { deletedByMs: nowMs } }));
  const customer = { customerId, identifiers: [], isPassive: true };
  return await parts.reporter.reportSale({ ...report, lines }, customer, { keepsAddress: false }, context);
}

function isFinal({ source }: Deletion['origin']): boolean {
  return !vendorOf(source).webhooks!.restoresOrders;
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
    const main = [...held, ...entries].find((entry) => placesOrder(entry) && isWanted(entry));
    if (main) found.push({ main, others: held.filter((entry) => entry !== main && entry.key === main.key) });
  }
  return best(found, ({ main }) => [Number(main.move !== 'out'), main.asOfMs ?? 0]);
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
