/** Finds the places where a person may be two people. `ringfold identifiers review` says what to do about each. */
import type { CallContext } from '../../core/customer-store.js';
import { isTakenAfter, isUsedAfter } from '../../core/shop/address-periods.js';
import { haveDifferentAddresses } from '../../core/shop/buyer-emails.js';
import type { ListedRefusal } from '../../core/shop/people.js';
import { earlierAddressKey } from '../../core/shop/profile/earlier-addresses.js';
import { hasUniqueNumbers, vendorOf, vendorOfKind } from '../../core/shop/vendors.js';
import { addressHistories } from '../identity/address-history.js';
import { areLinked, type CustomerIdentity, halfOf } from '../identity/customer-identities.js';
import { CUSTOMER_ID, EMAIL, isAccountKind } from '../identity/identifiers.js';
import { isByAlias, isStated } from '../identity/link-evidence.js';
import { claimedAddresses } from '../identity/own-email-addresses.js';
import { inOrder, isKnown, linksOf, pathBetween, reachableFrom } from '../identity/person-graph.js';
import { provisionalLinksOf, sideOf } from '../identity/provisional-links.js';
import type { IdentityServices } from '../identity/services.js';
import { statedTimes } from '../identity/stated-times.js';
import { numbersOf } from '../identity/vendor-number-lookup.js';

/** In an entry about a link, `customerId` and `holderId` may be two people, and unlinking `customerId` from `value` parts them. */
export async function doubtfulLinks(
  services: IdentityServices,
  person: readonly CustomerIdentity[],
  context: CallContext,
): Promise<ListedRefusal[]> {
  const known = inOrder(person.filter(isKnown));
  return [
    ...(await differentAddresses(services, known, context)),
    ...(await sharedContacts(services, known, context)),
    ...(await reusedAddresses(services, known, context)),
  ];
}

/** As the entries `different-addresses`, but the link that a caller has just made between `pair` settles none. */
export function linkedStrangers(
  services: IdentityServices,
  person: readonly CustomerIdentity[],
  pair: readonly string[],
  context: CallContext,
): Promise<ListedRefusal[]> {
  const isNamed = (group: readonly CustomerIdentity[]) =>
    group.some(({ customerId }) => pair.includes(customerId));
  return differentAddresses(
    services,
    inOrder(person.filter(isKnown)),
    context,
    (one, other) => isVouchedFor(one, other) && !(isNamed(one) && isNamed(other)),
  );
}

/**
 * Lists the uses of an address that are dated after a customer gave it up, but have arrived before that was known. An entry
 * of the kind `email` has no link to end: the address's holder has got the data.
 */
export async function reusedAddresses(
  services: IdentityServices,
  known: readonly CustomerIdentity[],
  context: CallContext,
): Promise<ListedRefusal[]> {
  const isRefused = known.some(({ refusals }) => refusals.length > 0);
  if (!isRefused && new Set(known.flatMap(claimedAddresses)).size < 2) return [];
  const histories = await addressHistories(services, known, context);
  const presentAt = (at: number) => histories[at]!.periods.at(-1)?.address;
  return known.flatMap((former, formerAt) => {
    const ended = histories[formerAt]!.periods.filter(({ end }) => end !== undefined);
    return known.flatMap((other, at): ListedRefusal | [] => {
      if (isVouchedFor([other], [former])) return [];
      if (
        presentAt(at) !== presentAt(formerAt) &&
        ended.some((period) => isTakenAfter(period, histories[at]!))
      ) {
        const [, partnerId] = pathBetween(linksOf(known), other.customerId, former.customerId);
        return entryOf('address-reused', other, partnerId!, former);
      }
      const period = ended.find(
        (one) =>
          other.identifiers.some(({ value }) => value === one.address) && isUsedAfter(one, histories[at]!),
      );
      if (period === undefined) return [];
      return {
        kind: EMAIL,
        value: period.address,
        reason: 'address-reused',
        customerId: other.customerId,
        holderId: former.customerId,
        atMs: period.end!.recordedAtMs,
      };
    });
  });
}

/** Whether the person was refused a former address of its own, because the address's next owner arrived first. */
export async function isOvertakenAtAddress(
  services: IdentityServices,
  known: readonly CustomerIdentity[],
  context: CallContext,
): Promise<boolean> {
  const refused = known
    .flatMap(({ refusals }) => refusals)
    .filter(({ kind, reason }) => kind === EMAIL && reason === 'shared-identifier');
  if (refused.length === 0) return false;
  const periods = (await addressHistories(services, known, context)).flatMap((history) => history.periods);
  for (const period of periods.filter(({ end }) => end !== undefined)) {
    const address = refused.find(({ value }) => value === period.address);
    const holder = address && (await services.claims.holder(address, context));
    const holders = holder ? await services.identities.walkKnown(holder, context) : [];
    if ((await addressHistories(services, holders, context)).some((one) => isTakenAfter(period, one)))
      return true;
  }
  return false;
}

function hasPayerId({ identifiers }: CustomerIdentity): boolean {
  return identifiers.some(({ kind }) => vendorOfKind(kind).numbers === 'payer');
}

function isAccount(customer: CustomerIdentity): boolean {
  return (
    customer.kind === 'account' ||
    hasPayerId(customer) ||
    customer.identifiers.some(({ kind }) => isAccountKind(kind))
  );
}

/** Whether the customer is linked by a vendor's customer number that only imported sales have stored under it. */
async function isFoundBySales(
  services: IdentityServices,
  { customerId, links }: CustomerIdentity,
  context: CallContext,
): Promise<boolean> {
  if (!links.some(({ by }) => hasUniqueNumbers(vendorOfKind(by)))) return false;
  const numbers = await numbersOf(services, customerId, context);
  return numbers.length > 0 && numbers.every(({ origin }) => origin !== 'list');
}

async function differentAddresses(
  services: IdentityServices,
  known: readonly CustomerIdentity[],
  context: CallContext,
  isSettled = isVouchedFor,
): Promise<ListedRefusal[]> {
  const accounts: CustomerIdentity[] = [];
  for (const customer of known)
    if (isAccount(customer) || (await isFoundBySales(services, customer, context))) accounts.push(customer);
  if (accounts.length < 2) return [];
  const addresses = new Map<CustomerIdentity, Set<string>>();
  for (const customer of known)
    addresses.set(customer, await addressesOf(services, customer, known, context));
  const addressed = known.filter((customer) => addresses.get(customer)!.size > 0);
  const agree = (one: CustomerIdentity, other: CustomerIdentity) =>
    !haveDifferentAddresses(addresses.get(one)!, addresses.get(other)!);
  const groups: CustomerIdentity[][] = [];
  for (const account of addressed.filter((customer) => accounts.includes(customer)))
    if (!groups.flat().includes(account))
      groups.push(reachableFrom(account, addressed, agree, () => addressed));
  return groups.flatMap((group, at) => {
    const rival = groups.slice(0, at).find((earlier) => !isSettled(group, earlier));
    if (rival === undefined) return [];
    const path = pathBetween(linksOf(known), group[0]!.customerId, rival[0]!.customerId);
    const byId = new Map(group.map((customer) => [customer.customerId, customer]));
    const exit = path.findIndex((id) => !byId.has(id));
    return entryOf('different-addresses', byId.get(path[exit - 1]!)!, path[exit]!, rival[0]!);
  });
}

/**
 * Returns the customer's own email addresses. Earlier releases gave a Stripe customer the addresses of its receipts
 * too, so only its profile shows which are its own.
 */
async function addressesOf(
  { ownAddresses, streams }: IdentityServices,
  customer: CustomerIdentity,
  known: readonly CustomerIdentity[],
  context: CallContext,
): Promise<Set<string>> {
  // A former address that has arrived late is in no event, so only `$profile` shows that the customer had it.
  const times = (await streams.get(customer.customerId, statedTimes, context))?.state ?? {};
  const stated = [
    ...(await ownAddresses.statedBy(customer.customerId, context)),
    ...known.flatMap(claimedAddresses).filter((address) => earlierAddressKey(address) in times),
  ];
  if (hasPayerId(customer)) return new Set(stated);
  const own = [...stated, ...claimedAddresses(customer)];
  if (own.length > 0) return new Set(own);
  // Fall back on the addresses of customers linked by email. An account whose address already had a holder got only a
  // link, and no identifier.
  const holders = sideOf(customer, known).filter((other) => halfOf(customer, other.customerId)?.by === EMAIL);
  return new Set(holders.flatMap(claimedAddresses));
}

/** Whether a caller has linked the two groups directly. An alias has an entry of its own. */
function isVouchedFor(one: readonly CustomerIdentity[], other: readonly CustomerIdentity[]): boolean {
  return one.some((customer) =>
    other.some((partner) => {
      const half = areLinked(customer, partner) ? halfOf(customer, partner.customerId) : undefined;
      return half !== undefined && (isStated(half) || isByAlias(half));
    }),
  );
}

/** Lists the doubtful links by a shared contact. One account with one guest is the normal case, and is not listed. */
async function sharedContacts(
  services: IdentityServices,
  known: readonly CustomerIdentity[],
  context: CallContext,
): Promise<ListedRefusal[]> {
  const pairs = provisionalLinksOf(known);
  if (pairs.length === 0) return [];
  const sides: CustomerIdentity[][] = [];
  for (const customer of known) if (!sides.flat().includes(customer)) sides.push(sideOf(customer, known));
  const accounts: CustomerIdentity[] = [];
  const guests: CustomerIdentity[] = [];
  for (const side of sides) {
    const account = side.find(isAccount);
    if (account !== undefined) accounts.push(account);
    // An earlier release's import may have left a shop's account without an identifier.
    else if (await hasImportedNumber(services, side[0]!, context)) accounts.push(side[0]!);
    else if ((await services.identities.presence({ ...side[0]!, isIdentified: false }, context)) === 'found')
      guests.push(side[0]!);
  }
  const rivals = accounts.length < 2 ? guests : accounts;
  if (rivals.length < 2) return [];
  return pairs.flatMap((pair) => {
    const isRival = (end: CustomerIdentity) =>
      sideOf(end, known).some((customer) => rivals.includes(customer));
    const [near, far] = isRival(pair[1]) ? [pair[1], pair[0]] : pair;
    const own = sideOf(near, known);
    const rival = rivals.find((customer) => !own.includes(customer))!;
    return own.includes(pair[0]) && own.includes(pair[1])
      ? []
      : entryOf('shared-contact', near, far.customerId, rival);
  });
}

async function hasImportedNumber(
  services: IdentityServices,
  { customerId }: CustomerIdentity,
  context: CallContext,
): Promise<boolean> {
  return (await numbersOf(services, customerId, context)).some(
    ({ vendor, origin }) =>
      origin === 'list' || (vendorOf(vendor).numbers === 'account' && origin === 'sale'),
  );
}

function entryOf(
  reason: ListedRefusal['reason'],
  customer: CustomerIdentity,
  partnerId: string,
  rival: CustomerIdentity,
): ListedRefusal {
  return {
    kind: CUSTOMER_ID,
    value: partnerId,
    reason,
    customerId: customer.customerId,
    holderId: rival.customerId,
    atMs: halfOf(customer, partnerId)!.atMs,
  };
}
