/** What follows from a person's customers and their links. */
import type { Link, Person, RefusalReason } from '../../core/shop/people.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { areLinked, type CustomerIdentity, halfOf } from './customer-identities.js';
import { CUSTOMER_ID, EMAIL, isAccountKind, PHONE } from './identifiers.js';
import { IDENTITY_LIMITS } from './limits.js';

export function isKnown({ kind }: Pick<CustomerIdentity, 'kind'>): boolean {
  return kind !== 'anonymous';
}

/** Sorts a person's customers: known before anonymous, and then oldest first. The first gives the person its id. */
export function inOrder(customers: readonly CustomerIdentity[]): CustomerIdentity[] {
  return customers.toSorted(
    (one, other) =>
      Number(isKnown(other)) - Number(isKnown(one)) ||
      one.sinceMs - other.sinceMs ||
      (one.customerId < other.customerId ? -1 : 1),
  );
}

/** A person without any state. */
export type PersonOutline = Omit<Person, 'state' | 'stateVersion'>;

/** @param customers as `inOrder` sorts them */
export function outlineOf(customers: readonly CustomerIdentity[]): PersonOutline {
  const outlines = customers.map(({ customerId, kind, identifiers }) => ({
    customerId,
    kind,
    identifiers: identifiers.map(({ kind, value }) => ({ kind, value })),
    state: NO_BYTES,
  }));
  const links = customers.length === 1 ? [] : linksOf(customers);
  const conflicts = customers.length === 1 ? [] : conflictsOf(customers, links);
  return { personId: customers[0]!.customerId, customers: outlines, links, conflicts };
}

/** Lists each link once, with the details from whichever of its two customers comes first in the list. */
export function linksOf(customers: readonly CustomerIdentity[]): Link[] {
  const later = new Map(customers.map((customer) => [customer.customerId, customer]));
  return customers.flatMap(({ customerId, links }) => {
    later.delete(customerId);
    return links.flatMap(({ customerId: otherId, actor, atMs, by, evidence }) => {
      const other = later.get(otherId);
      return other && halfOf(other, customerId) ? { customerId, otherId, actor, atMs, by, evidence } : [];
    });
  });
}

/** The shortest chain of links from one customer to another, both included. Empty if there is none. */
export function pathBetween(links: readonly Link[], fromId: string, toId: string): string[] {
  const paths = new Map([[fromId, [fromId]]]);
  for (const [id, path] of paths) {
    if (id === toId) return path;
    for (const { customerId, otherId } of links) {
      const next = customerId === id ? otherId : otherId === id ? customerId : id;
      if (!paths.has(next)) paths.set(next, [...path, next]);
    }
  }
  return [];
}

/**
 * Returns the customers that a chain of pairs joins to `start`, which comes first.
 * @param candidatesOf returns a customer's possible partners. Default: its linked customers.
 */
export function reachableFrom(
  start: CustomerIdentity,
  customers: readonly CustomerIdentity[],
  joins: (one: CustomerIdentity, other: CustomerIdentity) => boolean,
  candidatesOf?: (customer: CustomerIdentity) => readonly CustomerIdentity[],
): CustomerIdentity[] {
  const byId = new Map(customers.map((customer) => [customer.customerId, customer]));
  const linkedTo = (customer: CustomerIdentity) =>
    customer.links
      .flatMap(({ customerId }) => byId.get(customerId) ?? [])
      .filter((other) => areLinked(customer, other));
  const reached = new Set([start]);
  for (const customer of reached)
    for (const other of (candidatesOf ?? linkedTo)(customer))
      if (!reached.has(other) && joins(customer, other)) reached.add(other);
  return [...reached];
}

/** @param known the known customers of a person, whose halves name its anonymous ones */
function anonymousCount(known: readonly CustomerIdentity[]): number {
  return known.reduce((sum, { links }) => sum + links.filter(({ isAnonymous }) => isAnonymous).length, 0);
}

/** The limit that joining two persons would pass. Each is given as `CustomerIdentities.walkKnown` returns it. */
export function passedLimit(
  one: readonly CustomerIdentity[],
  other: readonly CustomerIdentity[],
): RefusalReason | undefined {
  const all = [...one, ...other];
  const known = all.filter(isKnown);
  if (other.some(isKnown) && known.length > IDENTITY_LIMITS.knownCustomersMax) return 'too-many-customers';
  const anonymous = anonymousCount(known) + all.length - known.length;
  return anonymous > IDENTITY_LIMITS.anonymousCustomersMax ? 'too-many-devices' : undefined;
}

/** Whether both have an account in the same system, which then knows them as two people. */
export function haveRivalAccounts(
  one: readonly CustomerIdentity[],
  other: readonly CustomerIdentity[],
): boolean {
  const kinds = new Set(one.flatMap(accountKindsOf));
  return other.flatMap(accountKindsOf).some((kind) => kinds.has(kind));
}

function accountKindsOf({ kind, identifiers }: CustomerIdentity): string[] {
  const kinds = identifiers.map((identifier) => identifier.kind).filter(isAccountKind);
  return kind === 'account' ? [CUSTOMER_ID, ...kinds] : kinds;
}

/**
 * Whether a shared phone number may link two persons. A family shares its phone number. So a number joins a person with
 * an email address only to a guest who has nothing else, and not to an account, whose own address may arrive later.
 */
export function mayJoinByPhone(
  one: readonly CustomerIdentity[],
  other: readonly CustomerIdentity[],
): boolean {
  return ![...one, ...other].some(hasAddress) || one.every(isOnlyPhone) || other.every(isOnlyPhone);
}

function hasAddress({ customerId, identifiers }: CustomerIdentity): boolean {
  return customerId.includes('@') || identifiers.some(({ kind }) => kind === EMAIL);
}

function isOnlyPhone(customer: CustomerIdentity): boolean {
  return (
    customer.kind !== 'account' &&
    !hasAddress(customer) &&
    customer.identifiers.every(({ kind }) => kind === PHONE)
  );
}

/** Whether somebody has unlinked a customer of one person from a customer of the other. */
export function areKeptApart(one: readonly CustomerIdentity[], other: readonly CustomerIdentity[]): boolean {
  const isApart = (from: readonly CustomerIdentity[], to: readonly CustomerIdentity[]) => {
    const unlinked = new Set(from.flatMap(({ apart }) => apart));
    const devices = to.flatMap(({ links }) => links.filter(({ isAnonymous }) => isAnonymous));
    return [...to, ...devices].some(({ customerId }) => unlinked.has(customerId));
  };
  return isApart(one, other) || isApart(other, one);
}

/** Describes each rule that the person breaks because concurrent links slipped past the guards. */
export function conflictsOf(customers: readonly CustomerIdentity[], links: readonly Link[]): string[] {
  const { knownCustomersMax, anonymousCustomersMax } = IDENTITY_LIMITS;
  const known = customers.filter(isKnown);
  const conflicts: string[] = [];
  if (known.length > knownCustomersMax)
    conflicts.push(`it has ${known.length} known customers, more than ${knownCustomersMax}: unlink some`);
  if (customers.length - known.length > anonymousCustomersMax)
    conflicts.push(`it has more than ${anonymousCustomersMax} anonymous customers: unlink some`);
  const accounts = known.filter(({ kind }) => kind === 'account');
  if (accounts.length < 2) return conflicts;
  const byIdentifiers = groupsOf(links.filter(({ by }) => by !== ''));
  const byHand = groupsOf(links.filter(({ by }) => by === ''));
  const firstOfGroup = new Map<string, string>();
  for (const { customerId } of accounts) {
    const first = firstOfGroup.get(byIdentifiers(customerId));
    if (first === undefined) firstOfGroup.set(byIdentifiers(customerId), customerId);
    else if (byHand(first) !== byHand(customerId))
      conflicts.push(
        `only shared identifiers join the users ${JSON.stringify(first)} and ${JSON.stringify(customerId)}: ` +
          'link them if they are one person, or unlink the customers between them',
      );
  }
  return conflicts;
}

/** Returns a function that gives all customers that the links connect the same name. */
export function groupsOf(links: readonly Link[]): (customerId: string) => string {
  const parents = new Map<string, string>();
  const rootOf = (id: string): string => (parents.has(id) ? rootOf(parents.get(id)!) : id);
  for (const { customerId, otherId } of links)
    if (rootOf(customerId) !== rootOf(otherId)) parents.set(rootOf(otherId), rootOf(customerId));
  return rootOf;
}
