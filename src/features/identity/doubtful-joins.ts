/** Finds the places where a person may be two people. docs/reference/people.md says what to do about each. */
import type { CallContext } from '../../core/customer-store.js';
import type { ListedRefusal } from '../../core/people.js';
import { haveDifferentAddresses } from '../../core/shop/buyer-names.js';
import { hasUniqueNumbers, vendorOf, vendorOfKind } from '../../core/shop/vendors.js';
import { CUSTOMER_ID, EMAIL, isAccountKind } from './identifiers.js';
import { isByAlias, isStated } from './link-marks.js';
import { areLinked, halfOf, type Member } from './members.js';
import { numbersOf } from './numbered-customers.js';
import { claimedAddresses } from './own-addresses.js';
import type { IdentityParts } from './parts.js';
import { inOrder, isKnown, linksOf, pathBetween, reachableFrom } from './person-graph.js';
import { provisionalLinksOf, sideOf } from './provisional-links.js';

/** In each entry, `customerId` and `holderId` may be two people, and unlinking `customerId` from `value` parts them. */
export async function doubtfulJoins(
  parts: IdentityParts,
  person: readonly Member[],
  context: CallContext,
): Promise<ListedRefusal[]> {
  const known = inOrder(person.filter(isKnown));
  return [
    ...(await differentAddresses(parts, known, context)),
    ...(await sharedContacts(parts, known, context)),
  ];
}

function hasPayerId({ identifiers }: Member): boolean {
  return identifiers.some(({ kind }) => vendorOfKind(kind).numbers === 'payer');
}

function isAccount(member: Member): boolean {
  return (
    member.kind === 'account' ||
    hasPayerId(member) ||
    member.identifiers.some(({ kind }) => isAccountKind(kind))
  );
}

/** Whether the customer is linked by a vendor's customer number that only imported sales have stored under it. */
async function isFoundBySales(
  parts: IdentityParts,
  { customerId, links }: Member,
  context: CallContext,
): Promise<boolean> {
  if (!links.some(({ by }) => hasUniqueNumbers(vendorOfKind(by)))) return false;
  const numbers = await numbersOf(parts, customerId, context);
  return numbers.length > 0 && numbers.every(({ origin }) => origin !== 'list');
}

async function differentAddresses(
  parts: IdentityParts,
  known: readonly Member[],
  context: CallContext,
): Promise<ListedRefusal[]> {
  const accounts: Member[] = [];
  for (const member of known)
    if (isAccount(member) || (await isFoundBySales(parts, member, context))) accounts.push(member);
  if (accounts.length < 2) return [];
  const addresses = new Map<Member, Set<string>>();
  for (const member of known) addresses.set(member, await addressesOf(parts, member, known, context));
  const addressed = known.filter((member) => addresses.get(member)!.size > 0);
  const agree = (one: Member, other: Member) =>
    !haveDifferentAddresses(addresses.get(one)!, addresses.get(other)!);
  const groups: Member[][] = [];
  for (const account of addressed.filter((member) => accounts.includes(member)))
    if (!groups.flat().includes(account))
      groups.push(reachableFrom(account, addressed, agree, () => addressed));
  return groups.flatMap((group, at) => {
    const rival = groups.slice(0, at).find((earlier) => !isVouchedFor(group, earlier));
    if (rival === undefined) return [];
    const path = pathBetween(linksOf(known), group[0]!.customerId, rival[0]!.customerId);
    const byId = new Map(group.map((member) => [member.customerId, member]));
    const exit = path.findIndex((id) => !byId.has(id));
    return entryOf('different-addresses', byId.get(path[exit - 1]!)!, path[exit]!, rival[0]!);
  });
}

/** Earlier releases gave a Stripe customer the addresses of its receipts too, so only its profile shows which are its own. */
async function addressesOf(
  { ownAddresses }: IdentityParts,
  member: Member,
  known: readonly Member[],
  context: CallContext,
): Promise<Set<string>> {
  const stated = await ownAddresses.statedBy(member.customerId, context);
  if (hasPayerId(member)) return new Set(stated);
  const own = [...stated, ...claimedAddresses(member)];
  if (own.length > 0) return new Set(own);
  // An account that presents an address which has a holder gets only a link.
  const holders = sideOf(member, known).filter((other) => halfOf(member, other.customerId)?.by === EMAIL);
  return new Set(holders.flatMap(claimedAddresses));
}

/** Whether a caller has linked the two groups directly. An alias has an entry of its own. */
function isVouchedFor(one: readonly Member[], other: readonly Member[]): boolean {
  return one.some((member) =>
    other.some((partner) => {
      const half = areLinked(member, partner) ? halfOf(member, partner.customerId) : undefined;
      return half !== undefined && (isStated(half) || isByAlias(half));
    }),
  );
}

/** Lists the doubtful links by a shared contact. One account with one guest is the normal case, and is not listed. */
async function sharedContacts(
  parts: IdentityParts,
  known: readonly Member[],
  context: CallContext,
): Promise<ListedRefusal[]> {
  const pairs = provisionalLinksOf(known);
  if (pairs.length === 0) return [];
  const sides: Member[][] = [];
  for (const member of known) if (!sides.flat().includes(member)) sides.push(sideOf(member, known));
  const accounts: Member[] = [];
  const guests: Member[] = [];
  for (const side of sides) {
    const account = side.find(isAccount);
    if (account !== undefined) accounts.push(account);
    // An import without `--identify` leaves a shop's account without an identifier.
    else if (await hasImportedNumber(parts, side[0]!, context)) accounts.push(side[0]!);
    else if ((await parts.members.presence({ ...side[0]!, isIdentified: false }, context)) === 'found')
      guests.push(side[0]!);
  }
  const rivals = accounts.length < 2 ? guests : accounts;
  if (rivals.length < 2) return [];
  return pairs.flatMap((pair) => {
    const isRival = (end: Member) => sideOf(end, known).some((member) => rivals.includes(member));
    const [near, far] = isRival(pair[1]) ? [pair[1], pair[0]] : pair;
    const own = sideOf(near, known);
    const rival = rivals.find((member) => !own.includes(member))!;
    return own.includes(pair[0]) && own.includes(pair[1])
      ? []
      : entryOf('shared-contact', near, far.customerId, rival);
  });
}

async function hasImportedNumber(
  parts: IdentityParts,
  { customerId }: Member,
  context: CallContext,
): Promise<boolean> {
  return (await numbersOf(parts, customerId, context)).some(
    ({ vendor, origin }) =>
      origin === 'list' || (vendorOf(vendor).numbers === 'account' && origin === 'sale'),
  );
}

function entryOf(
  reason: ListedRefusal['reason'],
  member: Member,
  partnerId: string,
  rival: Member,
): ListedRefusal {
  return {
    kind: CUSTOMER_ID,
    value: partnerId,
    reason,
    customerId: member.customerId,
    holderId: rival.customerId,
    atMs: halfOf(member, partnerId)!.atMs,
  };
}
