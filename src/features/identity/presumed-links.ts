/**
 * One customer may have claimed an email address that is another's id, for example before an import. The next `identify`
 * with that address links them. Until then, readers presume the link, so that an export or a removal covers both. Likewise
 * they presume the end of a provisional link that a plain append has disproved.
 */

import type { CallContext } from '../../core/customer-store.js';
import { normalEmail } from '../../core/model/normal-forms.js';
import type { CustomerIdentity } from './customer-identities.js';
import { SAME_ADDRESS } from './email-customer-ids.js';
import { EMAIL, emailIdentifier, isAddressId } from './identifiers.js';
import { obstacleTo } from './links.js';
import { isKnown, reachableFrom } from './person-graph.js';
import { disprovedLinksOf, endDisprovedLinks, type Pair, provisionalLinksOf } from './provisional-links.js';
import type { IdentityServices } from './services.js';

export interface PresumedPerson {
  /** The person's customers, whose `links` include the presumed ones. */
  readonly customers: CustomerIdentity[];
  /** The address behind each presumed link, spelled as the id of the customer at one end. */
  readonly addresses: readonly string[];
  /** The provisional links that are presumed to have ended. */
  readonly disproved: readonly Pair[];
}

export function isAsStored({ addresses, disproved }: PresumedPerson): boolean {
  return addresses.length + disproved.length === 0;
}

/**
 * Adds the customers behind presumed links. It stores nothing.
 * @param walked as `CustomerIdentities.walk` returns them
 */
export async function withPresumedLinks(
  services: IdentityServices,
  walked: CustomerIdentity[],
  context: CallContext,
): Promise<PresumedPerson> {
  const disproved = await disprovedLinksOf(services, walked, context);
  const stored = disproved.length === 0 ? walked : withoutLinks(walked, disproved);
  const person = new Map(stored.map((customer) => [customer.customerId, customer]));
  const addresses: string[] = [];
  const groups = [stored];
  for (const group of groups) {
    for (const [ownId, address] of unmatchedAddresses(group)) {
      const other = await counterpart(services, ownId, address, context);
      if (other === undefined || person.has(other.customerId)) continue;
      const others = await services.identities.walk(other, context);
      if (!mayJoin(group, others)) continue;
      // If two presumed links conflict, presume none. Choosing one would make the person depend on which customer was
      // asked for.
      if (!mayJoin([...person.values()], others)) return { customers: stored, addresses: [], disproved };
      for (const customer of others) person.set(customer.customerId, customer);
      for (const customer of await asLinked(services, [person.get(ownId)!, other], context))
        person.set(customer.customerId, customer);
      groups.push(others);
      addresses.push(isAddressId(ownId) && normalEmail(ownId) === address ? ownId : other.customerId);
    }
  }
  return { customers: [...person.values()], addresses, disproved };
}

/**
 * Returns false only if presumed links certainly change nothing. Otherwise use `withPresumedLinks` in a reading, which
 * sees both ends of a link at one moment, and reports a failure. It makes calls only for a person with an email address.
 */
export function mayHavePresumedLinks(
  services: IdentityServices,
  person: readonly CustomerIdentity[],
  context: CallContext,
): boolean | Promise<boolean> {
  if (provisionalLinksOf(person).length > 0) return true;
  const addresses = unmatchedAddresses(person);
  const findCounterpart = async () => {
    for (const [ownId, address] of addresses)
      if (await counterpart(services, ownId, address, context)) return true;
    return false;
  };
  return addresses.length > 0 && findCounterpart().catch(() => true);
}

/** Returns the customers that are still connected to the first one once these links are left out. */
function withoutLinks(person: readonly CustomerIdentity[], pairs: readonly Pair[]): CustomerIdentity[] {
  const customers = person.map((customer) => {
    const partnerIds = pairs
      .filter((pair) => pair.includes(customer))
      .flatMap((pair) => pair.map(({ customerId }) => customerId));
    return {
      ...customer,
      links: customer.links.filter(({ customerId }) => !partnerIds.includes(customerId)),
    };
  });
  return reachableFrom(customers[0]!, customers, () => true);
}

/** @throws CUSTOMER_REMOVED */
export async function storePresumedLinks(
  services: IdentityServices,
  { addresses, disproved }: PresumedPerson,
  context: CallContext,
): Promise<void> {
  for (const [{ customerId }] of disproved) await endDisprovedLinks(services, customerId, context);
  for (const value of addresses) await services.addresses.settle(emailIdentifier(value), context);
}

/** As `storePresumedLinks`, for the link between two customers. */
export async function storePresumedLinkOf(
  services: IdentityServices,
  pair: readonly CustomerIdentity[],
  context: CallContext,
): Promise<void> {
  await services.hiddenIds.load(context);
  for (const identifier of pair.flatMap(({ identifiers }) => identifiers))
    if (pair.some(({ customerId }) => normalEmail(customerId) === identifier.value))
      await services.addresses.settle(identifier, context);
}

/** Whether the result of `withPresumedLinks` depends on the keys of `HiddenIds`. */
export function hasUnmatchedAddress(group: readonly CustomerIdentity[]): boolean {
  return unmatchedAddresses(group).length > 0;
}

/** Returns the addresses that the customers have either as an id or as a claim, but not as both. */
function unmatchedAddresses(
  group: readonly CustomerIdentity[],
): (readonly [customerId: string, address: string])[] {
  const ids = new Map<string, string>();
  for (const { customerId } of group)
    if (isAddressId(customerId)) ids.set(normalEmail(customerId), customerId);
  const claimed = group.flatMap(({ customerId, identifiers }) =>
    identifiers.filter(({ kind }) => kind === EMAIL).map(({ value }) => [customerId, value] as const),
  );
  const onlyClaimed = claimed.filter(([, address]) => !ids.has(address));
  for (const [, address] of claimed) ids.delete(address);
  return [...onlyClaimed, ...[...ids].map(([address, id]) => [id, address] as const)];
}

/**
 * Returns the other end of a presumed link: the address's claimant if `ownId` is the address, or else the customer with
 * that id.
 */
async function counterpart(
  { hiddenIds, claims, addresses }: IdentityServices,
  ownId: string,
  value: string,
  context: CallContext,
): Promise<CustomerIdentity | undefined> {
  if (!(await hiddenIds.load(context))) return undefined;
  const isOwnId = isAddressId(ownId) && normalEmail(ownId) === value;
  const address = emailIdentifier(isOwnId ? ownId : value);
  // Most addresses have no counterpart, so each branch looks for it first.
  if (isOwnId) {
    const claimant = await claims.holder(address, context);
    return claimant && (await addresses.holderById(address, context)) && claimant;
  }
  const named = await addresses.holderById(address, context);
  return named && (await claims.holder(address, context))?.customerId === ownId ? named : undefined;
}

function mayJoin(one: readonly CustomerIdentity[], other: readonly CustomerIdentity[]): boolean {
  return obstacleTo(one.filter(isKnown), other.filter(isKnown), SAME_ADDRESS) === undefined;
}

/**
 * Adds the halves of a presumed link. It uses the ages that storing the link would record, so the person's id stays the
 * same.
 */
async function asLinked(
  { identities }: IdentityServices,
  pair: readonly [CustomerIdentity, CustomerIdentity],
  context: CallContext,
): Promise<CustomerIdentity[]> {
  const timesMs = await Promise.all(
    pair.map(({ customerId, sinceMs }) => sinceMs || identities.firstSeenMs(customerId, context)),
  );
  const half = { by: EMAIL, evidence: '', actor: '', isAnonymous: false, atMs: Math.max(...timesMs) };
  return pair.map((customer, at) => {
    const { customerId } = pair[1 - at]!;
    const links = customer.links.filter((link) => link.customerId !== customerId);
    return { ...customer, sinceMs: timesMs[at]!, links: [...links, { ...half, customerId }] };
  });
}
