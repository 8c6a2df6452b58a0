/**
 * Decides whether consents cover a person's addresses. docs/reference/segments.md states the rule.
 *
 * A consent covers the address in its own customer's profile. For a customer without one, it covers the addresses that
 * identify the customer.
 */

import { CUSTOMER } from '../../core/access/caller.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { isJsonObject, valueAt } from '../../core/model/json-value.js';
import { normalEmail } from '../../core/model/normal-forms.js';
import { hasDeletedEmail } from '../../core/shop/customer-profile.js';
import type { CustomerKind, Identifier, Link } from '../../core/shop/people.js';
import { type Contact, contactIn } from '../../core/shop/person-contact.js';
import { mergedAtMsOf } from '../../core/shop/profile/consent-order.js';
import type { StatedTimes } from '../../core/shop/profile/facts.js';
import { hasOnlyContact, hasStandIn, isProvisional } from '../../core/shop/provisional-link-evidence.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { Reading } from '../base/reading/reading.js';
import { isAddressId } from '../identity/identifiers.js';
import { isByBrowser } from '../identity/link-evidence.js';
import { type LeafPredicate, leavesOf, type Predicate } from './predicate.js';

interface LinkedCustomer {
  readonly customerId: string;
  readonly kind: CustomerKind;
  readonly identifiers: readonly Identifier[];
  /** The customer's own state, if it has one. */
  readonly state: unknown;
  /** The purposes in which one of its answers is a yes that counts for the person. */
  readonly countingPurposes: readonly string[];
  readonly times: StatedTimes;
}

interface LinkedPerson {
  readonly customers: readonly LinkedCustomer[];
  readonly links: readonly Link[];
}

export interface Withdrawals {
  /** When a customer last withdrew a consent. Minus infinity: never. */
  lastWithdrawalMs(customerId: string, purpose: string): number | Promise<number>;
}

type Channel = 'email' | 'phone';

/** For each channel, the consent purpose that is ignored if the list also rests on another one. */
const UNRELATED_PURPOSE = { email: 'sms-marketing', phone: 'email-marketing' };

export function isInForce(consent: unknown): boolean {
  return isJsonObject(consent) && consent.withdrawnAtMs === undefined;
}

export function namesConsent(predicate: Predicate): boolean {
  return leavesOf(predicate).some((leaf) => purposesOf(leaf).length > 0);
}

export function purposesNamed(predicate: Predicate): string[] {
  return [...new Set(leavesOf(predicate).flatMap(purposesOf))];
}

/** Returns the purposes that the predicate requires, or that it names and are in force in the person's state. */
export function purposesBehind(predicate: Predicate, state: unknown): string[] {
  return purposesNamed(predicate).filter(
    (purpose) => requires(predicate, purpose) || isInForce(valueAt(state, ['consents', purpose])),
  );
}

/**
 * Whether every member must have this consent. It is decided from the predicate alone, because the state may have a
 * withdrawal that the check of membership has not seen.
 */
function requires(predicate: Predicate, purpose: string): boolean {
  if (predicate.kind === 'all') return predicate.parts.some((part) => requires(part, purpose));
  return predicate.kind === 'consent' && predicate.path[1] === purpose;
}

function purposesOf(leaf: LeafPredicate): string[] {
  if (leaf.aggregate.type !== CUSTOMER || !hasBuiltInFields(leaf.aggregate)) return [];
  if ('path' in leaf) return leaf.path[0] === 'consents' ? leaf.path.slice(1, 2) : [];
  if (leaf.kind !== 'did' || leaf.type !== 'consent-given') return [];
  const { eq, in: others = [] } = leaf.where.find(({ path }) => path[0] === 'purpose')?.comparison ?? {};
  return [eq, ...others].filter((purpose) => typeof purpose === 'string');
}

/**
 * Returns the person's contact data, without an address that the consents do not cover. A linked customer's other
 * address never takes its place.
 * @param purposes at least one
 */
export async function consentedContact(
  person: Contact,
  linked: LinkedPerson,
  purposes: readonly string[],
  withdrawals: Withdrawals,
): Promise<Contact> {
  const givers: LinkedCustomer[][] = [];
  for (const purpose of purposes) givers.push(await giversOf(purpose, linked.customers, withdrawals));
  const covered = (channel: Channel) => {
    const address = person[channel];
    if (address === undefined) return undefined;
    const needed = givers.filter(
      (_, at) => givers.length === 1 || purposes[at] !== UNRELATED_PURPOSE[channel],
    );
    const isCovered = needed.every((some) => some.some((giver) => covers(giver, linked, channel, address)));
    return isCovered ? address : undefined;
  };
  return { name: person.name, email: covered('email'), phone: covered('phone') };
}

/**
 * Returns the customers whose consent is in force. A withdrawal applies to the whole person, so it also ends the
 * earlier consents of linked customers.
 */
async function giversOf(
  purpose: string,
  customers: readonly LinkedCustomer[],
  withdrawals: Withdrawals,
): Promise<LinkedCustomer[]> {
  const consentOf = ({ state }: LinkedCustomer) => valueAt(state, ['consents', purpose]);
  const timeMs = (customer: LinkedCustomer, field: string) =>
    Number(valueAt(consentOf(customer), [field]) ?? Number.NEGATIVE_INFINITY);
  const givers = customers.filter(
    (one) => one.countingPurposes.includes(purpose) && isInForce(consentOf(one)),
  );
  const givenMs = (one: LinkedCustomer) =>
    Math.max(timeMs(one, 'givenAtMs'), mergedAtMsOf(one.times, { name: purpose, value: true }));
  const firstGivenMs = Math.min(...givers.map(givenMs));
  let withdrawnAtMs = Math.max(...customers.map((one) => timeMs(one, 'withdrawnAtMs')));
  // Search the events too, because a state forgets a withdrawal when its customer consents again.
  for (const later of givers.filter((one) => givenMs(one) > firstGivenMs))
    withdrawnAtMs = Math.max(withdrawnAtMs, await withdrawals.lastWithdrawalMs(later.customerId, purpose));
  return givers.filter((one) => givenMs(one) >= withdrawnAtMs);
}

export function lastWithdrawalMs(customerId: string, purpose: string, reading: Reading): Promise<number> {
  const how = { key: JSON.stringify(['withdrawal', customerId, purpose]), bytesOf: () => 0 };
  return reading.derive(how, async (part) => {
    let lastMs = Number.NEGATIVE_INFINITY;
    for await (const { events } of part.events({ customerId, aggregateType: CUSTOMER }))
      lastMs = Math.max(lastMs, lastWithdrawalIn(events, purpose));
    return lastMs;
  });
}

export function lastWithdrawalIn(events: readonly RecordedEvent[], purpose: string): number {
  let lastMs = Number.NEGATIVE_INFINITY;
  for (const { type, data, occurredAtMs } of events)
    if (type === 'consent-withdrawn' && Object(parseJsonBytes(data)).purpose === purpose)
      lastMs = Math.max(lastMs, occurredAtMs);
  return lastMs;
}

function heldBy({ customerId, identifiers }: LinkedCustomer, channel: Channel): string[] {
  const values = identifiers.filter(({ kind }) => kind === channel).map(({ value }) => value);
  return channel === 'email' && isAddressId(customerId)
    ? [...new Set([normalEmail(customerId), ...values])]
    : values;
}

function joins(link: Link, { customerId }: LinkedCustomer): boolean {
  return link.customerId === customerId || link.otherId === customerId;
}

/**
 * Returns the addresses that the customer holds, or else those by which it was linked to their holders. A link records
 * only the kind of address, so a holder with several is skipped.
 */
function presentedBy(giver: LinkedCustomer, { customers, links }: LinkedPerson, channel: Channel): string[] {
  const held = heldBy(giver, channel);
  if (held.length > 0) return held;
  return links
    .filter((link) => link.by === channel && !isProvisional(link) && joins(link, giver))
    .map((link) => customers.filter((one) => joins(link, one)).flatMap((one) => heldBy(one, channel)))
    .flatMap((addresses) => (addresses.length === 1 ? addresses : []));
}

/**
 * Whether the address in the customer's profile is only a sale's contact. The owner of that address has not consented.
 */
function isContactOf(giver: LinkedCustomer, { links }: LinkedPerson): boolean {
  const ownLinks = links.filter((link) => joins(link, giver));
  return hasStandIn(giver.state) && hasOnlyContact(giver, ownLinks);
}

function covers(giver: LinkedCustomer, linked: LinkedPerson, channel: Channel, address: string): boolean {
  if (giver.kind === 'anonymous' && linked.links.some((link) => joins(link, giver) && isByBrowser(link)))
    return false;
  if (channel === 'email' && isContactOf(giver, linked)) return false;
  const keyOf = (text: string) => (channel === 'email' ? normalEmail(text) : text.replace(/[ ()./-]/g, ''));
  const own = contactIn(giver.state)[channel];
  if (own !== undefined) return keyOf(own) === keyOf(address);
  if (channel === 'email' && hasDeletedEmail(giver.state)) return false;
  return [giver.customerId, ...presentedBy(giver, linked, channel)].map(keyOf).includes(keyOf(address));
}
