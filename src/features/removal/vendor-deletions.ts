/**
 * What vendors have deleted of a customer. The customer's identity has the details, so a removal erases them. A
 * suppression keeps only the request itself, in case the removal is undone.
 */
import type { CallContext } from '../../core/customer-store.js';
import type { Identifier } from '../../core/shop/people.js';
import { placesOrder } from '../../core/shop/sales/match-orders.js';
import { internalIdIn } from '../../core/shop/sales/payment-references.js';
import { internalIdNameOf } from '../../core/shop/sales/suppression-names.js';
import { vendorOf } from '../../core/shop/vendors.js';
import { ANY } from '../base/reserved-streams.js';
import { identity, type KeptRequest, restriction, type VendorDeletion } from '../identity/aggregates.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { CUSTOMER_ID, DELETION_REQUEST } from '../identity/identifiers.js';
import { entriesHeldBy, suppressSale } from '../identity/sales-for-removal.js';
import type { IdentityServices } from '../identity/services.js';

export async function vendorDeletionsOf(
  { streams }: IdentityServices,
  customerId: string,
  context: CallContext,
): Promise<VendorDeletion[]> {
  const deletions: VendorDeletion[] = [];
  for await (const { type, data } of streams.events(customerId, identity, context))
    if (type === 'deleted-by-vendor') deletions.push(data);
  return deletions;
}

/** Keeps a deletion request with a suppressed name. A repeat adds nothing. */
export async function keepRequest(
  { streams, hiddenIds }: IdentityServices,
  name: Identifier,
  { keyName, kind, topic }: Omit<KeptRequest, 'removedAtMs'>,
  context: CallContext,
): Promise<void> {
  for (const hiddenId of hiddenIds.of(name)) {
    const removedAtMs = (await streams.get(hiddenId, restriction, context))?.state.removedAtMs;
    if (!removedAtMs) continue;
    for await (const { type, data } of streams.events(hiddenId, restriction, context))
      if (
        type === 'deletion-requested' &&
        data.removedAtMs === removedAtMs &&
        data.keyName === keyName &&
        data.topic === topic
      )
        return;
    const events = [{ type: 'deletion-requested', data: { keyName, kind, topic, removedAtMs } }] as const;
    await streams.append(hiddenId, restriction, { events, expected: ANY }, context);
  }
}

/** Keeps the open requests of a customer that is being removed, and the orders that its shop has deleted for good. */
export async function keepVendorDeletions(
  services: IdentityServices,
  { customerId, identifiers }: CustomerIdentity,
  context: CallContext,
): Promise<void> {
  const openIds = identifiers.filter(({ kind }) => kind === DELETION_REQUEST).map(({ value }) => value);
  for (const deletion of openIds.length === 0 ? [] : await vendorDeletionsOf(services, customerId, context))
    if (openIds.includes(deletion.requestId))
      await keepRequest(services, { kind: CUSTOMER_ID, value: customerId }, deletion, context);
  for (const { name, isDeleted } of await deletableOrdersOf(services, customerId, context))
    if (isDeleted) await suppressSale(services, name, context);
}

/** Returns a customer's orders from shops whose deletions are final. */
export async function deletableOrdersOf(
  services: IdentityServices,
  customerId: string,
  context: CallContext,
) {
  return (await entriesHeldBy(services, customerId, context)).flatMap((entry) => {
    const { source, shop, line, move } = entry;
    const reference = internalIdIn(line.metadata);
    const { webhooks } = vendorOf(source);
    if (
      !placesOrder(entry) ||
      move === 'out' ||
      reference === undefined ||
      !webhooks ||
      webhooks.restoresOrders
    )
      return [];
    const isDeleted = line.metadata?.deletedByMs !== undefined;
    return { origin: { source, shop }, reference, name: internalIdNameOf(entry, reference), isDeleted };
  });
}
