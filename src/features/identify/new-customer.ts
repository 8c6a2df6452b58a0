/**
 * The writes for a `Creation`. Their order is that of any claim and any link:
 * docs/internals/decisions/0043-links-have-two-halves.md.
 *
 * A new customer's first entry holds its first identifier and its half of one link. The claims come before that entry,
 * and the partner's half after it. The entry expects a customer without events. If it is refused, `identify` continues
 * with separate writes.
 */
import type { Identifier } from '../../core/shop/people.js';
import { CONTACT_EVIDENCE } from '../../core/shop/provisional-link-evidence.js';
import { NEVER_REMOVED } from '../../core/stream/removal-guard.js';
import { unchanged } from '../base/reserved-streams.js';
import { type Beginning, identity, type LinkHalf } from '../identity/aggregates.js';
import type { StoredClaim } from '../identity/claim-lookup.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { type Claimant, completionOf, unlessTooLate } from '../identity/identifier-claims.js';
import { ANONYMOUS, CUSTOMER_ID, EMAIL, withNormalEmails } from '../identity/identifiers.js';
import { isFreeDevice, type LinkRecord } from '../identity/links.js';
import { type Attempt, attachAll, beginningOf, newClaimant, type Written } from './admit-customer.js';
import type { UsableName } from './name-reads.js';
import type { Creation } from './plan-identify.js';

/** A claim that this call has written but not completed. Completing it creates its customer. */
interface Stake {
  readonly identifier: Identifier;
  readonly claim: StoredClaim;
}

/**
 * The customer to which a new customer's first entry links it: an existing device, or one that a pending claim creates.
 */
type Partner = { readonly name: UsableName; readonly customerId: string } & (
  | { readonly device: CustomerIdentity; readonly stake?: undefined }
  | { readonly stake: Stake }
);

interface FirstEntry {
  readonly customerId: string;
  readonly beginning: Beginning;
  readonly stake: Stake | undefined;
  readonly links: readonly LinkHalf[];
}

/** Another caller has begun the customer first. With `isCreated`, it did so by completing this attempt's claim. */
export interface LostRace {
  readonly subject?: undefined;
  readonly isCreated: boolean;
}

export async function createCustomer(
  attempt: Attempt,
  plan: Creation<UsableName>,
): Promise<Written | LostRace> {
  const { services, request, context, links, removalCheck } = attempt;
  const { naming, claimed, contact } = plan;
  const isNamed = naming.kind === CUSTOMER_ID;
  const claimant = isNamed
    ? {
        customerId: naming.value,
        beginning: beginningOf(services, request.isGuest ? 'guest' : 'account'),
        isNamed,
      }
    : newClaimant(services, naming);
  const { customerId, beginning } = claimant;
  const steps = [
    claimed && stakeClaim(attempt, claimed, claimant),
    plan.partner && partnerOf(attempt, plan.partner),
  ] as const;
  // Wait for both even if one fails, because the check for a removal must follow every claim.
  await Promise.allSettled(steps);
  const [stake, partner] = await Promise.all(steps);
  if (claimed !== undefined && stake === undefined) {
    await finish(attempt, partner?.stake);
    return { isCreated: false };
  }
  const isContact = partner !== undefined && partner.name === contact;
  const grounds = isContact
    ? { by: EMAIL, evidence: CONTACT_EVIDENCE }
    : { by: ANONYMOUS, evidence: links.markOf({ links: [] }) };
  const record = services.links.recordOf(grounds, context);
  const halves = partner ? [{ customerId: partner.customerId, isAnonymous: !isContact, ...record }] : [];
  const subject = await appendFirstEntry(attempt, { customerId, beginning, stake, links: halves });
  if (subject === undefined) {
    // Finish the pending claims now. If the attempt ends early, `Claims.takeBack` can remove only finished ones.
    const holder = await finish(attempt, stake);
    await finish(attempt, partner?.stake);
    if (holder !== undefined) links.recordClaim(claimed!);
    return { isCreated: !isNamed && holder !== undefined };
  }
  if (claimed === undefined) removalCheck.recordBegun(customerId);
  else claimed.lookup.record(subject);
  links.recordCreation(subject);
  if (partner === undefined) return await attachRest(attempt, subject, plan);
  if (await completeLink(attempt, subject, partner, record)) {
    if (!isContact) links.linked.push(partner.customerId);
    return await attachRest(attempt, subject, plan, partner.name);
  }
  await links.withdraw(subject, partner.customerId);
  await finish(attempt, partner.stake);
  return await attachRest(attempt, { ...subject, links: [] }, plan);
}

/** @param linked the name of the partner that the new customer is linked to */
async function attachRest(
  attempt: Attempt,
  subject: CustomerIdentity,
  plan: Creation<UsableName>,
  linked?: UsableName,
): Promise<Written> {
  const { links, refusals, removalCheck } = attempt;
  const others = plan.others.filter((one) => one !== plan.claimed && one !== linked);
  const hasContact = linked !== undefined && linked === plan.contact;
  // Only the strongest name needs the final check for a removal. The other names were claimed under a guard, and a new
  // device was linked from the start, so a removal of this customer has suppressed this name too.
  if (others.length === 0) removalCheck.omit(plan.others);
  if (hasContact && others.length + refusals.all.length === 0) {
    removalCheck.start();
    await links.endDisproved(subject, { isNewBuyer: true });
    return { subject, isCreated: true, usesContact: true };
  }
  const attached = await attachAll(attempt, subject, plan, {
    others,
    contact: hasContact ? undefined : plan.contact,
  });
  await refusals.store(subject);
  return { subject, isCreated: true, ...attached, usesContact: hasContact || attached.usesContact };
}

/** Whether a name has neither a claim nor a holder. */
export async function isFree({ services, context }: Attempt, name: UsableName): Promise<boolean> {
  const { lookup } = name;
  return !(await lookup.claim()) && !(await services.addresses.holder(name, context, lookup));
}

/** Makes the first write of a claim that begins its customer. Returns undefined if the name is no longer free. */
async function stakeClaim(
  { services, context, removalCheck }: Attempt,
  name: UsableName,
  claimant: Claimant,
): Promise<Stake | undefined> {
  name.lookup.invalidate();
  const claim = await services.claims.stake(name.lookup, name, claimant, context);
  if (claim !== undefined) removalCheck.recordBegun(claimant.customerId);
  return claim && { identifier: name.lookup.claimedAs, claim };
}

async function finish({ services, context }: Attempt, stake: Stake | undefined) {
  return stake && (await services.claims.finish(stake.identifier, stake.claim, context));
}

/** Returns the name's customer, if no guard can refuse its link to a new customer. */
async function partnerOf(attempt: Attempt, name: UsableName): Promise<Partner | undefined> {
  const device = await name.lookup.holder();
  if (device !== undefined)
    return isFreeDevice(device) ? { name, customerId: device.customerId, device } : undefined;
  if (!(await isFree(attempt, name))) return undefined;
  const stake = await stakeClaim(attempt, name, newClaimant(attempt.services, name));
  return stake && { name, customerId: stake.claim.state.customerId, stake };
}

/** Gives the partner its half. Returns false if another caller has changed or begun the partner. */
async function completeLink(
  attempt: Attempt,
  subject: CustomerIdentity,
  partner: Partner,
  record: LinkRecord,
): Promise<boolean> {
  if (partner.stake !== undefined) {
    const { customerId, stake } = partner;
    const links = [{ customerId: subject.customerId, isAnonymous: false, ...record }];
    const beginning = stake.claim.state.beginning!;
    return (await appendFirstEntry(attempt, { customerId, beginning, stake, links })) !== undefined;
  }
  const link = await attempt.services.links.completeAt(partner.device, subject, record, attempt.context);
  if (link === undefined) partner.name.lookup.invalidate();
  else attempt.links.recordDeviceLink(subject, link);
  return link !== undefined;
}

/**
 * Begins an identity, completes a claim and adds halves of links, all in one entry. Returns undefined if the customer has
 * events or was ever removed, or if another caller has completed the claim.
 */
async function appendFirstEntry(
  { services: { streams, model }, context }: Attempt,
  { customerId, beginning, stake, links }: FirstEntry,
): Promise<CustomerIdentity | undefined> {
  const completion = stake && completionOf(stake.identifier, stake.claim.state);
  const events = [
    ...(completion?.events ?? [{ type: 'began', data: beginning } as const]),
    ...links.map((data) => ({ type: 'linked', data }) as const),
  ];
  const expected = unchanged(undefined);
  const guards = model.aggregates.map(({ type }) => ({ aggregateType: type, expected }));
  const change = { ...completion, events, expected, guards, notRemovedAfter: NEVER_REMOVED };
  const revision = await streams.append(customerId, identity, change, context).catch(unlessTooLate);
  // Another caller may have appended the same events to an identity that had begun.
  if (revision !== events.length - 1) return undefined;
  const identifiers = withNormalEmails(
    events.flatMap(({ type, data }) => (type === 'identifier-added' ? [data] : [])),
  );
  return { ...identity.initial, ...beginning, identifiers, links, customerId, revision };
}
