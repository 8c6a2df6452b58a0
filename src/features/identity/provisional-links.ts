/**
 * Links that Ringfold has inferred from a contact or a device. They end when the own addresses disprove them. A device
 * can go from a guest to a stranger, and the buyer's own address often arrives later, so no single call can decide for
 * good.
 *
 * - A contact belongs to a separate guest, who is linked to the user. A link can end without losing the guest's data,
 *   but a claim on the address could not.
 * - The contact is stored in the user's profile without a date, and is redacted when the link ends. In the guest's
 *   profile, it would make every bookkeeper a listed person.
 * - `identify` and `link` check the links after their last write, so one of two racing calls sees the other. If a plain
 *   append has changed an address, readers treat the link as ended.
 */

import type { CallContext } from '../../core/customer-store.js';
import { untilDecided } from '../../core/retry-budget.js';
import { haveDifferentAddresses } from '../../core/shop/buyer-emails.js';
import type { Identifier } from '../../core/shop/people.js';
import { isByContact, isProvisional } from '../../core/shop/provisional-link-evidence.js';
import { areLinked, type CustomerIdentity, halfOf } from './customer-identities.js';
import { EMAIL } from './identifiers.js';
import { IDENTITY_LIMITS } from './limits.js';
import { type Grounds, obstacleTo } from './links.js';
import { claimedAddresses } from './own-email-addresses.js';
import { haveRivalAccounts, isKnown, reachableFrom } from './person-graph.js';
import type { IdentityServices } from './services.js';

export type Pair = readonly [CustomerIdentity, CustomerIdentity];

/**
 * Whether the two are linked and either half is provisional. A link whose confirmation was interrupted thus stays
 * provisional until the retry.
 */
function areProvisionallyLinked(one: CustomerIdentity, other: CustomerIdentity): boolean {
  return (
    areLinked(one, other) &&
    (isProvisional(halfOf(one, other.customerId)!) || isProvisional(halfOf(other, one.customerId)!))
  );
}

export function provisionalLinksOf(person: readonly CustomerIdentity[]): Pair[] {
  if (!person.some(({ links }) => links.some(isProvisional))) return [];
  const later = new Map(person.filter(isKnown).map((customer) => [customer.customerId, customer]));
  return [...later.values()].flatMap((one) => {
    later.delete(one.customerId);
    const partners = one.links.flatMap(({ customerId }) => later.get(customerId) ?? []);
    return partners.filter((other) => areProvisionallyLinked(one, other)).map((other): Pair => [one, other]);
  });
}

/** Returns `start`, and then the known customers that it reaches without a provisional link. */
export function sideOf(start: CustomerIdentity, person: readonly CustomerIdentity[]): CustomerIdentity[] {
  return reachableFrom(start, person.filter(isKnown), (one, other) => !areProvisionallyLinked(one, other));
}

/** Returns the provisional links whose sides have own addresses, and never had one in common. It stores nothing. */
export async function disprovedLinksOf(
  { ownAddresses }: IdentityServices,
  person: readonly CustomerIdentity[],
  context: CallContext,
): Promise<Pair[]> {
  const checks = provisionalLinksOf(person).map(async (pair) => {
    const [one, other] = [sideOf(pair[0], person), sideOf(pair[1], person)];
    // Do the cheap check first. Most provisional links join an account without an address, and need no history.
    if (!(await ownAddresses.existFor(one, context)) || !(await ownAddresses.existFor(other, context)))
      return [];
    const addresses = await Promise.all([
      ownAddresses.everOf(one, context),
      ownAddresses.everOf(other, context),
    ]);
    return haveDifferentAddresses(...addresses) ? [pair] : [];
  });
  return (await Promise.all(checks)).flat();
}

/** Ends the disproved links of a customer's person. Returns once a reading shows none. */
export async function endDisprovedLinks(
  services: IdentityServices,
  customerId: string,
  context: CallContext,
): Promise<void> {
  await endEach(services, [customerId], ([person]) => disprovedLinksOf(services, person!, context), context);
}

/** Ends the links that rest on an address as a contact. Call it before the release, while the address finds its holder. */
export async function endContactLinks(
  services: IdentityServices,
  address: Identifier,
  context: CallContext,
): Promise<void> {
  const holder = address.kind === EMAIL ? await services.addresses.holder(address, context) : undefined;
  if (!holder?.links.some(isByContact)) return;
  const restingLinks = async ([person]: CustomerIdentity[][]) => {
    const resting: Pair[] = [];
    for (const [one, other] of provisionalLinksOf(person!)) {
      if (one !== person![0] || !isByContact(halfOf(one, other.customerId)!)) continue;
      // A link does not record its address, but the profile shows if another of the holder's addresses stands in.
      const standIn = (await services.ownAddresses.inProfile(other.customerId, context))?.address ?? '';
      if (standIn === address.value || !claimedAddresses(one).includes(standIn)) resting.push([one, other]);
    }
    return resting;
  };
  await endEach(services, [holder.customerId], restingLinks, context);
}

/** What a customer is about to get: an own address, a link that is not provisional, or both. */
export interface ComingEvidence {
  readonly address?: string | undefined;
  readonly link?: { readonly customerId: string; readonly grounds: Grounds } | undefined;
}

/**
 * Retracts the contacts of the links that the evidence will disprove. Call it before the evidence is stored: readers treat
 * those links as ended from then on, so a crash would leave a stranger's address in the profile.
 */
export async function retractContactsBefore(
  services: IdentityServices,
  customerId: string,
  { address, link }: ComingEvidence,
  context: CallContext,
): Promise<void> {
  const { identities, ownAddresses } = services;
  const persons = await Promise.all(
    [customerId, ...(link ? [link.customerId] : [])].map(async (id) =>
      identities.walkKnown(await identities.read(id, context), context),
    ),
  );
  if (persons.every((person) => provisionalLinksOf(person).length === 0)) return;
  const sides = persons.map((person) => sideOf(person[0]!, person));
  // A link by phone or by hand ends no provisional link that is in its way, so the whole persons must allow it.
  const [one, other] = link?.grounds.by === 'phone' || link?.grounds.by === '' ? persons : sides;
  if (link && obstacleTo(one!, other!, link.grounds) !== undefined) sides.pop();
  const joined = sides.flat();
  const own = new Set([...(await ownAddresses.everOf(joined, context)), ...(address ? [address] : [])]);
  for (const [at, side] of sides.entries()) {
    const person = persons[at]!;
    for (const pair of provisionalLinksOf(person)) {
      const [near, far] = side.includes(pair[0]) ? pair : [pair[1], pair[0]];
      if (!side.includes(near)) continue;
      if (haveDifferentAddresses(own, await ownAddresses.everOf(sideOf(far, person), context)))
        await retractContact(services, sideOf(near, person), far, context, [...own][0]);
    }
  }
}

/**
 * Ends the provisional links that make a guard refuse a better link between two customers. In another order of arrival,
 * the guard would have refused them instead. Returns whether there were any.
 */
export function endLinksInTheWay(
  services: IdentityServices,
  customerIds: readonly [string, string],
  by: string,
  context: CallContext,
): Promise<boolean> {
  return endEach(services, customerIds, async ([one, other]) => linksInTheWay([one!, other!], by), context);
}

/** @param persons each begins with the customer to link */
function linksInTheWay(persons: readonly [CustomerIdentity[], CustomerIdentity[]], by: string): Pair[] {
  const grounds = { by, evidence: '' };
  const [one, other] = [sideOf(persons[0][0]!, persons[0]), sideOf(persons[1][0]!, persons[1])];
  if (obstacleTo(one, other, grounds) !== undefined) return [];
  const isTooLarge = obstacleTo(...persons, grounds) === 'too-many-customers';
  return persons.flatMap((person, at) => {
    const [own, strangers] = [at === 0 ? one : other, persons[1 - at]!];
    const bringsRival = (end: CustomerIdentity) =>
      !own.includes(end) && haveRivalAccounts(sideOf(end, person), strangers);
    return provisionalLinksOf(person).filter((pair) => isTooLarge || pair.some(bringsRival));
  });
}

/**
 * Ends the links that `choose` selects, one at a time, and reads the persons again after each. Returns whether a link
 * has ended.
 */
async function endEach(
  services: IdentityServices,
  customerIds: readonly string[],
  choose: (persons: CustomerIdentity[][]) => Promise<Pair[]>,
  context: CallContext,
): Promise<boolean> {
  const { identities } = services;
  const endOne = async () => {
    const persons = await Promise.all(
      customerIds.map(async (id) => identities.walkKnown(await identities.read(id, context), context)),
    );
    const [pair] = await choose(persons);
    if (pair === undefined) return false;
    const person = persons.find((one) => one.includes(pair[0]))!;
    return (await endLink(services, pair, person, context)) || undefined;
  };
  let endedCount = 0;
  while (
    endedCount < IDENTITY_LIMITS.knownCustomersMax &&
    (await untilDecided('the person', context, endOne))
  )
    endedCount++;
  return endedCount > 0;
}

/**
 * Ends a provisional link. Unlike `unlink`, it lets later evidence link the two again. Returns false if a customer has
 * changed.
 */
async function endLink(
  services: IdentityServices,
  [one, other]: Pair,
  person: readonly CustomerIdentity[],
  context: CallContext,
): Promise<boolean> {
  const separateProfiles = async () => {
    await retractContact(services, sideOf(one, person), other, context);
    await retractContact(services, sideOf(other, person), one, context);
    for (const { customerId } of [one, other]) await services.reconcile(customerId, context);
  };
  // Do it before the link ends, because a retry finds the other side only through it. Do it again afterwards, because
  // a concurrent sale may have added a contact, and because readers follow a link that is not disproved until it ends.
  await separateProfiles();
  if (!(await services.links.end(one, other, context))) return false;
  await separateProfiles();
  for (const { customerId } of [one, other]) await forgetIfErased(services, customerId, context);
  return true;
}

/**
 * Takes the holder's addresses out of the profiles that use them as a contact. `holder` must be as it was before the
 * unlink or removal, because only its links lead to those profiles.
 */
export async function retractContactOf(
  services: IdentityServices,
  holder: Pick<CustomerIdentity, 'customerId' | 'identifiers' | 'links'>,
  context: CallContext,
): Promise<void> {
  for (const { customerId } of holder.links.filter(isByContact)) {
    const person = await services.identities.walkKnown(
      await services.identities.read(customerId, context),
      context,
    );
    await retractContact(services, sideOf(person[0]!, person), holder, context);
  }
}

/** Takes a former partner's address out of the profile of the side's first customer. */
async function retractContact(
  { ownAddresses }: IdentityServices,
  side: readonly CustomerIdentity[],
  partner: Pick<CustomerIdentity, 'customerId' | 'identifiers'>,
  context: CallContext,
  comingAddress?: string,
): Promise<void> {
  const contacts = new Set(claimedAddresses(partner));
  if (contacts.size > 0) await ownAddresses.retract(side, contacts, context, comingAddress);
}

/** Removes a guest who has nothing but a previously erased address. Only the link had brought that address back. */
async function forgetIfErased(
  services: IdentityServices,
  customerId: string,
  context: CallContext,
): Promise<void> {
  const { identities, claims } = services;
  const guest = await identities.read(customerId, context);
  const isBare = guest.links.length === 0 && guest.identifiers.length === claimedAddresses(guest).length;
  if (guest.kind === 'guest' && guest.removedAtMs > 0 && isBare) await claims.takeBack(guest, context);
}
