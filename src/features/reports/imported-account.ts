/** Earlier releases imported a vendor's number without claiming it. The account's first webhook makes up for that. */
import type { CallContext } from '../../core/customer-store.js';
import type { RingfoldError } from '../../core/errors.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { customer } from '../../core/shop/customer.js';
import type { IdentifyRequest } from '../../core/shop/people.js';
import { accountNameOf, isFiledWithOthers } from '../../core/shop/vendor-customer-numbers.js';
import { vendorOf } from '../../core/shop/vendors.js';
import { claim } from '../identity/aggregates.js';
import { EMAIL } from '../identity/identifiers.js';
import { sideOf } from '../identity/provisional-links.js';
import { Marks, type TaskOf } from '../identity/sale-marks.js';
import type { IdentityServices } from '../identity/services.js';
import { customersOfNumber, numbersOf } from '../identity/vendor-number-lookup.js';
import type { NodePeople } from '../people/node-people.js';
import type { DeliveredAccount, DeliveredCustomer } from './delivered-customer.js';

const DAY_MS = 86_400_000;
/** A webhook that has marked a number has claimed it within this time, or has failed. */
const CLAIM_WAIT_MS = 60_000;

interface Claimant {
  readonly account: DeliveredAccount;
  /** The account's own email addresses. */
  readonly emails: readonly string[];
  /** Identifies the account. Undefined if it has a customer already. */
  readonly named?: IdentifyRequest;
}

/** Whether a removal has suppressed an account that only its number and day of registration name. */
export async function isAccountRemoved(
  people: NodePeople,
  { number, registeredAtMs }: DeliveredAccount,
  context: CallContext,
): Promise<boolean> {
  if (vendorOf(number.vendor).numbers !== 'site') return false;
  return await people.isRecordRemoved([accountNameOf(number, registeredAtMs)], context);
}

/**
 * Gives the account's identifier to the customers that an import has stored under its number, or links them to its holder.
 * If a partition is down, it marks the number and returns that partition's failure. The cluster then repeats the search.
 * @param isThorough searches even if the identifier has a holder, as an earlier release may have made a second customer
 */
export async function claimImportedAccount(
  people: NodePeople,
  { account, ...named }: DeliveredCustomer,
  isThorough: boolean,
  context: CallContext,
): Promise<RingfoldError | undefined> {
  const { services } = people;
  if (account === undefined) return undefined;
  const { number, identifier } = account;
  await services.hiddenIds.load(context);
  if (!isThorough && (await services.claims.holder(identifier, context)) !== undefined) return undefined;
  const marks = new Marks(services);
  const { customerIds, missing } = await customersOfNumber(services, number, context, 'reachable');
  // Mark the number before it is claimed, because no later webhook searches for a number that has a holder.
  if (missing !== undefined) {
    await services.hiddenIds.loadOrCreate(context);
    await marks.add(services.hiddenIds.of(identifier)[0]!, marks.create(taskOf(account)), context);
  }
  const emails = named.identifiers.filter(({ kind }) => kind === EMAIL).map(({ value }) => value);
  await claimFor(people, customerIds, { account, emails, named }, context);
  return missing;
}

/**
 * Repeats `claimImportedAccount` for a marked number. Returns false if the webhook may still be about to claim it.
 * @param hiddenId the hidden customer of the number
 */
export async function finishAccountClaim(
  people: NodePeople,
  hiddenId: string,
  { vendor, shop, registeredAtMs }: TaskOf<'account'>,
  markedAtMs: number,
  context: CallContext,
): Promise<boolean> {
  const { services } = people;
  const { streams, identities, ownAddresses, clock } = services;
  const claimed = (await streams.get(hiddenId, claim, context))?.state;
  const holder = claimed && (await identities.read(claimed.customerId, context));
  const held = holder?.identifiers.find(({ claimId }) => claimId === claimed!.claimId);
  if (held === undefined) return clock.nowMs() - markedAtMs > CLAIM_WAIT_MS;
  const { kind, value } = held;
  const account = { number: { vendor, shop, number: value }, identifier: { kind, value }, registeredAtMs };
  const { customerIds } = await customersOfNumber(services, account.number, context);
  if (customerIds.length === 0) return true;
  // Leave out provisional links, because they lead to the addresses on receipts.
  const side = sideOf(holder!, await identities.walkKnown(holder!, context));
  const emails = [...(await ownAddresses.everOf(side, context))];
  await claimFor(people, customerIds, { account, emails }, context);
  return true;
}

/** The mark outlasts the person's removal, so it has only the day of registration, and only if that is needed. */
function taskOf({ number: { vendor, shop }, registeredAtMs }: DeliveredAccount): TaskOf<'account'> {
  const day = vendorOf(vendor).numbers === 'site' ? Math.floor(registeredAtMs / DAY_MS) : 0;
  return { kind: 'account', vendor, shop, registeredAtMs: day * DAY_MS };
}

async function claimFor(
  people: NodePeople,
  customerIds: readonly string[],
  { account, emails, named }: Claimant,
  context: CallContext,
): Promise<void> {
  const { services } = people;
  const { number, identifier } = account;
  for (const customerId of customerIds) {
    const proof = await proofFor(services, customerId, account, emails, context);
    if (proof === 'none') continue;
    // The account gets a customer of its own first, so that the review lists the link, and `unlink` can part the two.
    if (proof === 'weak' && named && (await people.identify(named, context)).status === 'suppressed') return;
    // The customer keeps the address that is its id only if it claims it before the profile changes.
    const address = { kind: EMAIL, value: customerId };
    const identifiers = (await services.addresses.holderById(address, context))
      ? [identifier, address]
      : [identifier];
    await people.identify(
      { customerId, identifiers, isGuest: customerId === number.number, isPassive: true, isImported: true },
      context,
    );
  }
}

/**
 * Rates the evidence that an imported customer is this account. Sales under another address are weak evidence, because
 * it may be either a former address or somebody else's.
 */
async function proofFor(
  parts: IdentityServices,
  customerId: string,
  { number, registeredAtMs }: DeliveredAccount,
  emails: readonly string[],
  context: CallContext,
): Promise<'none' | 'weak' | 'strong'> {
  const stored = (await numbersOf(parts, customerId, context)).filter((one) => one.number === number.number);
  if (vendorOf(number.vendor).numbers === 'site')
    return stored.some((one) => accountNameOf(one, one.atMs) === accountNameOf(number, registeredAtMs))
      ? 'strong'
      : 'none';
  if (stored.some(({ origin }) => origin === 'list')) return 'strong';
  const addresses = await parts.ownAddresses.everOf(
    [await parts.identities.read(customerId, context)],
    context,
  );
  if (emails.some((email) => addresses.size === 0 || addresses.has(email))) return 'strong';
  const events = [];
  for await (const event of parts.streams.events(customerId, customer, context)) {
    const { source, customerNumber } = metadataOf(event);
    events.push({ type: event.type, metadata: { source, customerNumber } });
  }
  if (isFiledWithOthers(number, events)) return 'none';
  return addresses.size === 0 ? 'strong' : 'weak';
}
