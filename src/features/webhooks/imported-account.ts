/** An import without `--identify` stores a vendor's number without claiming it. The account's first webhook makes up for that. */
import type { CallContext } from '../../core/customer-store.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { customer } from '../../core/shop/customer.js';
import { accountNameOf, isFiledWithOthers } from '../../core/shop/vendor-customer-numbers.js';
import { vendorOf } from '../../core/shop/vendors.js';
import { EMAIL } from '../identity/identifiers.js';
import type { NodePeople } from '../identity/node-people.js';
import type { IdentityServices } from '../identity/services.js';
import { customersOfNumber, numbersOf } from '../identity/vendor-number-lookup.js';
import type { DeliveredAccount, DeliveredCustomer } from './vendors/delivery.js';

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
 * @param isThorough searches even if the identifier has a holder, as an earlier release may have made a second customer
 */
export async function claimImportedAccount(
  people: NodePeople,
  { account, ...named }: DeliveredCustomer,
  isThorough: boolean,
  context: CallContext,
): Promise<void> {
  const { services } = people;
  if (account === undefined) return;
  const { number, identifier } = account;
  await services.hiddenIds.load(context);
  if (!isThorough && (await services.claims.holder(identifier, context)) !== undefined) return;
  const email = named.identifiers.find(({ kind }) => kind === EMAIL)?.value;
  for (const customerId of await customersOfNumber(services, number, context)) {
    const proof = await proofFor(services, customerId, account, email, context);
    if (proof === 'none') continue;
    // The account gets a customer of its own first, so that the review lists the link, and `unlink` can part the two.
    if (proof === 'weak' && (await people.identify(named, context)).status === 'suppressed') return;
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
  email: string | undefined,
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
  if (email !== undefined && (addresses.size === 0 || addresses.has(email))) return 'strong';
  const events = [];
  for await (const event of parts.streams.events(customerId, customer, context)) {
    const { source, customerNumber } = metadataOf(event);
    events.push({ type: event.type, metadata: { source, customerNumber } });
  }
  if (isFiledWithOthers(number, events)) return 'none';
  return addresses.size === 0 ? 'strong' : 'weak';
}
