/** Links that Ringfold has inferred from a contact or a device. They end when the own addresses disprove them. */

import { untilDecided } from '../../core/attempts.js';
import type { CallContext } from '../../core/customer-store.js';
import { isByContact, isProvisional } from '../../core/provisional-marks.js';
import { haveDifferentAddresses } from '../../core/shop/buyer-names.js';
import { IDENTITY_LIMITS } from './limits.js';
import { verdictOf } from './links.js';
import { areLinked, halfOf, type Member } from './members.js';
import { claimedAddresses } from './own-addresses.js';
import type { IdentityParts } from './parts.js';
import { haveRivalAccounts, isKnown, reachableFrom } from './person-graph.js';

export type Pair = readonly [Member, Member];

/** An interrupted confirmation leaves one mark, and the link then stays provisional until the retry. */
function areProvisionallyLinked(one: Member, other: Member): boolean {
  return (
    areLinked(one, other) &&
    (isProvisional(halfOf(one, other.customerId)!) || isProvisional(halfOf(other, one.customerId)!))
  );
}

export function provisionalLinksOf(person: readonly Member[]): Pair[] {
  if (!person.some(({ links }) => links.some(isProvisional))) return [];
  const later = new Map(person.filter(isKnown).map((member) => [member.customerId, member]));
  return [...later.values()].flatMap((one) => {
    later.delete(one.customerId);
    const partners = one.links.flatMap(({ customerId }) => later.get(customerId) ?? []);
    return partners.filter((other) => areProvisionallyLinked(one, other)).map((other): Pair => [one, other]);
  });
}

/** Returns `start`, and then the known customers that it reaches without a provisional link. */
export function sideOf(start: Member, person: readonly Member[]): Member[] {
  return reachableFrom(start, person.filter(isKnown), (one, other) => !areProvisionallyLinked(one, other));
}

/** Returns the provisional links whose sides have own addresses, and never had one in common. It stores nothing. */
export async function disprovedLinksOf(
  { ownAddresses }: IdentityParts,
  person: readonly Member[],
  context: CallContext,
): Promise<Pair[]> {
  const checks = provisionalLinksOf(person).map(async (pair) => {
    const [one, other] = [sideOf(pair[0], person), sideOf(pair[1], person)];
    // Most such links join an account without an address, and then no history is read.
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
  parts: IdentityParts,
  customerId: string,
  context: CallContext,
): Promise<void> {
  await endEach(parts, [customerId], ([person]) => disprovedLinksOf(parts, person!, context), context);
}

/**
 * Ends the provisional links that make a guard refuse a better link between two customers. In another order of arrival,
 * the guard would have refused them instead. Returns whether there were any.
 */
export function endLinksInTheWay(
  parts: IdentityParts,
  customerIds: readonly [string, string],
  by: string,
  context: CallContext,
): Promise<boolean> {
  return endEach(parts, customerIds, async ([one, other]) => linksInTheWay([one!, other!], by), context);
}

/** @param persons each begins with the customer to link */
function linksInTheWay(persons: readonly [Member[], Member[]], by: string): Pair[] {
  const grounds = { by, evidence: '' };
  const [one, other] = [sideOf(persons[0][0]!, persons[0]), sideOf(persons[1][0]!, persons[1])];
  if (verdictOf(one, other, grounds) !== undefined) return [];
  const isTooLarge = verdictOf(...persons, grounds) === 'too-many-customers';
  return persons.flatMap((person, at) => {
    const [own, strangers] = [at === 0 ? one : other, persons[1 - at]!];
    const bringsRival = (end: Member) =>
      !own.includes(end) && haveRivalAccounts(sideOf(end, person), strangers);
    return provisionalLinksOf(person).filter((pair) => isTooLarge || pair.some(bringsRival));
  });
}

/** Each ending changes the persons, so they are read again for the next. Returns whether a link has ended. */
async function endEach(
  parts: IdentityParts,
  customerIds: readonly string[],
  choose: (persons: Member[][]) => Promise<Pair[]>,
  context: CallContext,
): Promise<boolean> {
  const { members } = parts;
  const endOne = async () => {
    const persons = await Promise.all(
      customerIds.map(async (id) => members.walkKnown(await members.read(id, context), context)),
    );
    const [pair] = await choose(persons);
    if (pair === undefined) return false;
    const person = persons.find((one) => one.includes(pair[0]))!;
    return (await endLink(parts, pair, person, context)) || undefined;
  };
  let endedCount = 0;
  while (
    endedCount < IDENTITY_LIMITS.knownCustomersMax &&
    (await untilDecided('the person', context, endOne))
  )
    endedCount++;
  return endedCount > 0;
}

/** Unlike `unlink`, it lets later evidence link the two again. Returns false if a customer has changed. */
async function endLink(
  parts: IdentityParts,
  [one, other]: Pair,
  person: readonly Member[],
  context: CallContext,
): Promise<boolean> {
  const retractContacts = async () => {
    await retractContact(parts, sideOf(one, person), other, context);
    await retractContact(parts, sideOf(other, person), one, context);
  };
  // Retract before the link ends, because a retry finds the contacts only through it. Retract again afterwards, because
  // a concurrent sale may have added one.
  await retractContacts();
  if (!(await parts.links.end(one, other, context))) return false;
  await retractContacts();
  for (const { customerId } of [one, other]) await forgetIfErased(parts, customerId, context);
  return true;
}

/** Call it before a link ends or a customer is removed. Afterwards, no reader could recognise a contact in a profile. */
export async function retractContactOf(
  parts: IdentityParts,
  holder: Pick<Member, 'customerId' | 'identifiers' | 'links'>,
  context: CallContext,
): Promise<void> {
  for (const { customerId } of holder.links.filter(isByContact)) {
    const person = await parts.members.walkKnown(await parts.members.read(customerId, context), context);
    await retractContact(parts, sideOf(person[0]!, person), holder, context);
  }
}

/** Takes a former partner's address out of the profile of the side's first customer. */
async function retractContact(
  { ownAddresses }: IdentityParts,
  side: readonly Member[],
  partner: Pick<Member, 'customerId' | 'identifiers'>,
  context: CallContext,
): Promise<void> {
  const contacts = new Set(claimedAddresses(partner));
  if (contacts.size > 0) await ownAddresses.retract(side, contacts, context);
}

/** Removes a guest who has nothing but a previously erased address. Only the link had brought that address back. */
async function forgetIfErased(parts: IdentityParts, customerId: string, context: CallContext): Promise<void> {
  const { members, claims } = parts;
  const guest = await members.read(customerId, context);
  const isBare = guest.links.length === 0 && guest.identifiers.length === claimedAddresses(guest).length;
  if (guest.kind === 'guest' && guest.removedAtMs > 0 && isBare) await claims.takeBack(guest, context);
}
