/** The sales that customers hold. A removal suppresses them, and names the others who have a part in them. */
import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import { type Identifier, REMOVED_RECORD } from '../../core/shop/people.js';
import { ledgerOf } from '../../core/shop/sales/ledger.js';
import type { LedgerEntry } from '../../core/shop/sales/ledger-entry.js';
import type { SaleEvent } from '../../core/shop/sales/report.js';
import { namesToSuppress, searchKeysOfSale } from '../../core/shop/sales/suppression-names.js';
import { shortSha256 } from '../../lib/binary/sha256.js';
import { type HolderSearch, searchSale } from '../base/find-customers-by-index.js';
import { LINEARIZABLE } from '../base/reserved-streams.js';
import { saleEventOf } from '../base/sale-event.js';
import type { CustomerIdentity } from './customer-identities.js';
import { normalized } from './identifiers.js';
import { IDENTITY_LIMITS } from './limits.js';
import type { IdentityServices } from './services.js';

/** Returns the ledger entries of a customer's latest sales, even if a sale has since moved to another customer. */
export async function entriesHeldBy(
  { streams, model, drops }: IdentityServices,
  customerId: string,
  context: CallContext,
): Promise<LedgerEntry[]> {
  if (!model.aggregates.some(({ type }) => type === CUSTOMER)) return [];
  const stream = { customerId, aggregateType: CUSTOMER, ...LINEARIZABLE };
  const latest = { ...stream, direction: 'backwards', limit: Number.POSITIVE_INFINITY } as const;
  const sales: SaleEvent[] = [];
  for await (const { events } of streams.calls.read(latest, context)) {
    if (sales.length >= IDENTITY_LIMITS.removedSaleEventsMax) {
      drops.record('removed-sales');
      break;
    }
    for (const event of events) {
      const sale = saleEventOf(event);
      if (sale !== undefined) sales.push(withoutItems(sale));
    }
  }
  return [...ledgerOf(sales.reverse(), shortSha256).index.all];
}

/** Returns the customers that can hold sales. */
export async function withCustomerEvents(
  { identities, model }: IdentityServices,
  person: readonly CustomerIdentity[],
  context: CallContext,
): Promise<CustomerIdentity[]> {
  if (!model.aggregates.some(({ type }) => type === CUSTOMER)) return [];
  const statuses = await Promise.all(
    person.map(({ customerId }) => identities.statusOf(customerId, CUSTOMER, context)),
  );
  return person.filter((_, at) => statuses[at] === 'found');
}

/** @param foreignIds entries that are another person's, although they could not move there */
export async function salesToSuppress(
  services: IdentityServices,
  customerId: string,
  foreignIds: ReadonlySet<string> | undefined,
  context: CallContext,
): Promise<Identifier[]> {
  const held = (await entriesHeldBy(services, customerId, context)).filter(
    ({ id, move }) => move !== 'out' && !foreignIds?.has(id),
  );
  return [...new Set(held.flatMap(namesToSuppress))].map(recordIdentifier);
}

/** Returns the customers who have had an order with the sale's number, or a payment with its id. */
export function candidatesForSale(
  { streams: { calls }, model }: IdentityServices,
  sale: string,
  context: CallContext,
): Promise<HolderSearch> {
  return searchSale({ calls, model }, searchKeysOfSale(sale), context);
}

/** Suppresses a sale that no customer holds, so that it is not stored later. Idempotent. */
export async function suppressSale(
  { hiddenIds, claims, clock }: IdentityServices,
  sale: string,
  context: CallContext,
): Promise<void> {
  await hiddenIds.loadOrCreate(context);
  const name = recordIdentifier(sale);
  if ((await claims.restrictionOf(name, context)).removedAtMs === 0)
    await claims.suppress(name, { atMs: clock.nowMs() }, context);
}

export function recordIdentifier(name: string): Identifier {
  return normalized({ kind: REMOVED_RECORD, value: name });
}

/** Drops a sale's items, which take most of its memory and are not needed to identify the sale. */
function withoutItems(sale: SaleEvent): SaleEvent {
  const { items: _, ...data } = Object(sale.data);
  return { ...sale, data };
}
