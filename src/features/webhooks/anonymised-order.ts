/** A shop erases a buyer by anonymising their orders. Only the stored order shows who the buyer was. */
import type { CallContext } from '../../core/customer-store.js';
import type { LedgerEntry } from '../../core/shop/sales/ledger-entry.js';
import { paymentKeys } from '../../core/shop/sales/payment-references.js';
import type { Report } from '../../core/shop/sales/report.js';
import { spellingsOf } from '../../core/shop/sales/search-keys.js';
import {
  hasOwnId,
  identifiedNameOf,
  mainEntryOf,
  mayBeAnonymised,
  removedIdNamesOf,
  saleNameOf,
} from '../../core/shop/sales/suppression-names.js';
import { searchSale } from '../base/find-customers-by-index.js';
import type { KeptRequest } from '../identity/aggregates.js';
import { entriesHeldBy, recordIdentifier, suppressSale } from '../identity/sales-for-removal.js';
import type { IdentityServices } from '../identity/services.js';
import { keepRequest } from '../removal/vendor-deletions.js';
import type { SalesParts } from '../reports/dependencies.js';
import type { SaleSettler } from '../reports/sale-settler.js';

/**
 * Returns the order's entry at each of its holders. Finishes its move first, so that a former buyer is not among them.
 * @throws UNAVAILABLE while an index is unavailable
 */
export async function findAnonymisedOrder(
  parts: SalesParts & { readonly settler: SaleSettler },
  report: Report,
  context: CallContext,
): Promise<{ orders: LedgerEntry[]; lacksIndex: boolean }> {
  const main = mainEntryOf(report);
  const isWanted = (entry: LedgerEntry) => mayBeAnonymised(entry, main);
  const idKeys = paymentKeys([], main.internalId === undefined ? [] : [main.internalId], undefined);
  const find = async () => {
    // The searches are separate, because only the index `order` is required.
    const [byNumber, byId] = await Promise.all([
      searchSale(parts, { orders: spellingsOf(main.key!), payments: [] }, context),
      searchSale(parts, { orders: [], payments: idKeys }, context),
    ]);
    const orders: LedgerEntry[] = [];
    for (const customerId of new Set([...byNumber.customerIds, ...byId.customerIds])) {
      const entries = await entriesHeldBy(parts.people.services, customerId, context);
      const order = entries.find((entry) => entry.move !== 'out' && isWanted(entry));
      if (order !== undefined) orders.push(order);
    }
    return { orders, lacksIndex: byNumber.lacksIndex };
  };
  const formerIds = new Set<string>();
  for (const order of (await find()).orders)
    for (const { entry, stepsOut } of await parts.settler.settleSalesOf(
      order.customerId,
      { isWanted },
      context,
    ))
      if (isWanted(entry)) for (const { customerId } of stepsOut) formerIds.add(customerId);
  const { orders, lacksIndex } = await find();
  return { orders: orders.filter(({ customerId }) => !formerIds.has(customerId)), lacksIndex };
}

/** Keeps out the late webhooks of an order that no customer holds. Idempotent. */
export async function suppressAnonymisedOrder(
  services: IdentityServices,
  report: Report,
  request: Omit<KeptRequest, 'removedAtMs'>,
  context: CallContext,
): Promise<void> {
  await services.hiddenIds.loadOrCreate(context);
  const main = mainEntryOf(report);
  const sale = saleNameOf(main)!;
  const { removedAtMs } = await services.claims.restrictionOf(recordIdentifier(sale), context);
  for (const name of [sale, ...removedIdNamesOf(main)]) {
    await suppressSale(services, name, context);
    await keepRequest(services, recordIdentifier(name), request, context);
  }
  // This lets the order's namesakes in. If the name was suppressed before, one of them may be a removed person's.
  if (removedAtMs === 0 && hasOwnId(main)) await suppressSale(services, identifiedNameOf(sale), context);
}
