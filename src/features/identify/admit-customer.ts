/** The writes for an `Admission`. Every step can be repeated, so a retry finishes what a failure has left. */
import type { CallContext } from '../../core/customer-store.js';
import type { RemovalGuards } from '../../core/shop/guarded-write.js';
import type { IdentifyRequest } from '../../core/shop/people.js';
import { CONTACT_EVIDENCE } from '../../core/shop/provisional-link-evidence.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import { type Beginning, identity } from '../identity/aggregates.js';
import { areLinked, type CustomerIdentity, halfOf } from '../identity/customer-identities.js';
import type { Claimant } from '../identity/identifier-claims.js';
import { CUSTOMER_ID, EMAIL } from '../identity/identifiers.js';
import { IDENTITY_LIMITS } from '../identity/limits.js';
import { isJoined } from '../identity/links.js';
import { isKnown } from '../identity/person-graph.js';
import { retractContactsBefore } from '../identity/provisional-links.js';
import type { IdentityServices } from '../identity/services.js';
import { recordNamedSale } from '../person-reads/related-customers.js';
import type { UsableName } from './name-reads.js';
import { type Admission, type Choice, isAfter, isDevice, planName } from './plan-identify.js';
import type { Refusals } from './refused-identifiers.js';
import type { RemovalCheck } from './removal-check.js';
import type { SubjectLinks } from './subject-links.js';

/** What the writes of one attempt of `identify` share. */
export interface Attempt {
  readonly services: IdentityServices;
  readonly request: IdentifyRequest;
  readonly guards: RemovalGuards;
  readonly context: CallContext;
  readonly links: SubjectLinks;
  readonly refusals: Refusals;
  readonly removalCheck: RemovalCheck;
}

export interface Written {
  /** The customer as the attempt has read or created it. Later steps may have changed it. */
  readonly subject: CustomerIdentity;
  readonly isCreated: boolean;
  readonly usesContact?: boolean;
  /** A removal has kept one of the request's names from the subject. */
  readonly hasSkippedName?: boolean;
}

/**
 * Returns undefined if the guard has refused a write.
 * @param isIdOnly the request has no identifier, not even a refused one
 */
export async function admitCustomer(
  attempt: Attempt,
  plan: Admission<UsableName>,
  isIdOnly: boolean,
): Promise<Written | undefined> {
  const { services, request, context, links, refusals } = attempt;
  const { subject, isCreated } = await establish(attempt, plan);
  if (subject === undefined) return undefined;
  const attached = isKnown(subject) ? await attachAll(attempt, subject, plan, plan) : undefined;
  const { visitor } = plan;
  if (attached && visitor)
    await links.join(
      subject,
      visitor,
      visitor.identifiers[0] ?? { kind: CUSTOMER_ID, value: visitor.customerId },
    );
  if (isIdOnly && !request.isPassive) await services.claims.restore(subject, context);
  await refusals.store(subject);
  if (request.namedSale) await recordNamedSale(services, subject, request.namedSale, context);
  return { subject, isCreated: plan.isNew && isCreated, ...attached };
}

async function establish(attempt: Attempt, plan: Admission<UsableName>) {
  const { services, guards, context, removalCheck } = attempt;
  const { naming, found, removedAtMs, beginsAs: kind } = plan;
  if (found === undefined) return await holderOrNew(attempt, { ...naming, removedAtMs }, plan.others);
  if (kind === undefined) return { subject: found, isCreated: false };
  const sinceMs = plan.isNew ? services.clock.nowMs() : undefined;
  const beginning = { kind, removedAtMs, isIdentified: true, sinceMs };
  const subject = await services.identities.begin(found, beginning, guards, context);
  if (subject !== undefined && found.revision === undefined) removalCheck.recordBegun(found.customerId);
  return { subject, isCreated: true };
}

async function holderOrNew(attempt: Attempt, name: UsableName, others: readonly UsableName[] = []) {
  const holder = await name.lookup.holder();
  if (holder !== undefined) return { subject: holder, isCreated: false };
  const isImported = attempt.request.isImported && !isDevice(name);
  const imported = isImported ? await importedIdIfUnused(attempt, name, others) : undefined;
  const claimant = { ...newClaimant(attempt.services, name), ...imported };
  const subject = await take(attempt, name, claimant);
  const isCreated = subject.customerId === claimant.customerId;
  if (isCreated) attempt.removalCheck.recordBegun(subject.customerId);
  return { subject, isCreated };
}

/** Prefers the id of a free email address, because that is the identifier which most of a shop's files have. */
async function importedIdIfUnused(
  { services, context }: Attempt,
  name: UsableName,
  others: readonly UsableName[],
): Promise<{ customerId: string } | undefined> {
  const address = others.find(({ kind }) => kind === EMAIL);
  const isFree = address !== undefined && (await address.lookup.holder()) === undefined;
  const customerId = services.hiddenIds.importedCustomerId(isFree ? address : name);
  const status = await services.identities.statusOf(customerId, identity.type, context);
  return status === 'not_found' ? { customerId } : undefined;
}

export function newClaimant(
  services: IdentityServices,
  name: UsableName,
): Claimant & { beginning: Beginning } {
  const [prefix, kind] = isDevice(name) ? (['anon', 'anonymous'] as const) : (['cus', 'guest'] as const);
  const customerId = `${prefix}_${asBuffer(services.random.uuid()).toString('hex')}`;
  return { customerId, beginning: beginningOf(services, kind, name.removedAtMs) };
}

export function beginningOf(
  { clock }: IdentityServices,
  kind: Beginning['kind'],
  removedAtMs = 0,
): Beginning {
  return { kind, sinceMs: Math.max(1, clock.nowMs()), removedAtMs, isIdentified: true };
}

function take(
  { services, context }: Attempt,
  name: UsableName,
  claimant: Claimant,
): Promise<CustomerIdentity> {
  return services.claims.take(name, name, claimant, context, name.lookup);
}

/** @param open the names that the subject has not got with its first entry */
export async function attachAll(
  attempt: Attempt,
  subject: CustomerIdentity,
  { naming, others, contact }: Choice<UsableName>,
  open: Pick<Choice<UsableName>, 'others' | 'contact'>,
): Promise<Pick<Written, 'usesContact' | 'hasSkippedName'>> {
  const address = [naming, ...others].find(({ kind }) => kind === EMAIL);
  if (address !== undefined) await settleAddress(attempt, subject, address);
  const names = open.others.filter((one) => !isDevice(one));
  const used: boolean[] = [];
  for (const name of names) used.push(await attach(attempt, subject, name, address));
  const usesContact = open.contact !== undefined && (await attachContact(attempt, subject, open.contact));
  // End disproved links first, because they decide whether a device already belongs to the subject's person.
  if (names.length > 0 || contact !== undefined) await attempt.links.endDisproved(subject);
  for (const device of open.others.filter(isDevice))
    used.push(await attach(attempt, subject, device, address));
  return { usesContact, hasSkippedName: used.includes(false) };
}

/**
 * If a customer has the request's email address as its id, gives it the claim or a link to the holder. This precedes
 * other links, so that the customer keeps the address after an unlink.
 */
async function settleAddress(
  { services, request, context, links }: Attempt,
  subject: CustomerIdentity,
  address: UsableName,
): Promise<void> {
  if (!isAfter(request, address.removedAtMs)) return;
  const pair = await services.addresses.settle(address, context, address.lookup);
  if (pair.length > 0) links.recordPair(subject, pair);
  else if (halfOf(subject, address.value) !== undefined) links.joinedIds.add(subject.customerId);
}

/**
 * Gives the contact to a separate guest and links that, so that the link can be ended if it proves wrong. Returns whether
 * the subject uses the contact.
 */
async function attachContact(
  attempt: Attempt,
  subject: CustomerIdentity,
  contact: UsableName,
): Promise<boolean> {
  const { services, request, context, links, refusals } = attempt;
  if (!isAfter(request, contact.removedAtMs) || (await links.hasOwnAddress(subject))) return false;
  await services.addresses.settle(contact, context, contact.lookup);
  const { subject: guest, isCreated } = await holderOrNew(attempt, contact);
  // Check the limit here, because the link's guard would read the whole person for each further account.
  const isFull =
    guest.links.filter(({ isAnonymous }) => !isAnonymous).length + 1 >= IDENTITY_LIMITS.knownCustomersMax;
  const outcome =
    isFull && halfOf(guest, subject.customerId) === undefined
      ? 'too-many-customers'
      : await links.link(subject, guest, EMAIL, CONTACT_EVIDENCE);
  if (outcome === 'linked' && !isCreated) links.linked.push(guest.customerId);
  // Accounts that stay apart despite a contact need no review.
  if (outcome === 'too-many-customers') refusals.add(contact, outcome);
  return isJoined(outcome);
}

/**
 * Gives a name to the subject, or links the subject to the name's holder. Returns false if a removal keeps the name away.
 * @param address the request's own email address
 */
async function attach(
  attempt: Attempt,
  subject: CustomerIdentity,
  name: UsableName,
  address: UsableName | undefined,
): Promise<boolean> {
  const { request, links, refusals } = attempt;
  if (!isAfter(request, name.removedAtMs)) return false;
  let holder = await name.lookup.holder();
  const plan = planName(request, subject, name, holder);
  // An address that the request attaches later counts already, because it may confirm a provisional link.
  const own = address === name || address?.removedAtMs === 0 ? address.value : undefined;
  if (plan === 'refuse') refusals.add(name, 'too-many-identifiers');
  if (plan === 'create-device') holder = (await holderOrNew(attempt, name)).subject;
  if (plan === 'claim') {
    if (name.kind === EMAIL) await retractContacts(attempt, subject, name, own);
    holder = await take(attempt, name, { customerId: subject.customerId });
    links.recordClaim(name);
  }
  if (holder !== undefined && holder.customerId !== subject.customerId) {
    if (isKnown(holder) && !areLinked(subject, holder))
      await retractContacts(attempt, subject, name, own, holder);
    await links.join(subject, holder, name);
  }
  return plan !== 'skip';
}

/** Precedes a write that may disprove a provisional link. It reads nothing if neither customer has a known partner. */
async function retractContacts(
  { services, context, links }: Attempt,
  subject: CustomerIdentity,
  name: UsableName,
  address: string | undefined,
  holder?: CustomerIdentity,
): Promise<void> {
  const hasPartner = [...subject.links, ...(holder?.links ?? [])].some(({ isAnonymous }) => !isAnonymous);
  if (!hasPartner && links.linked.length === 0) return;
  const link = holder && { customerId: holder.customerId, grounds: { by: name.kind, evidence: '' } };
  await retractContactsBefore(services, subject.customerId, { address, link }, context);
}
