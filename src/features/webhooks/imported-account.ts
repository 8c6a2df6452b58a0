/** An import without `--identify` stores a vendor's number without claiming it. The account's first webhook makes up for that. */
import type { CallContext } from '../../core/customer-store.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { customer } from '../../core/shop/customer.js';
import { accountNameOf, isFiledWithOthers } from '../../core/shop/imported-numbers.js';
import { STRIPE, WOOCOMMERCE } from '../../core/shop/sales/vendors.js';
import type { NodePeople } from '../identity/node-people.js';
import { customersOfNumber, numbersOf } from '../identity/numbered-customers.js';
import type { IdentityParts } from '../identity/parts.js';
import type { DeliveredAccount } from './vendors/delivery.js';

/** Whether a removal has suppressed an account that only its number and day of registration name. */
export async function isAccountRemoved(
  people: NodePeople,
  { number, registeredAtMs }: DeliveredAccount,
  context: CallContext,
): Promise<boolean> {
  if (number.vendor !== WOOCOMMERCE) return false;
  return await people.isRecordRemoved([accountNameOf(number, registeredAtMs)], context);
}

/**
 * Gives the account's identifier to the customers that an import has stored under its number, or links them to its holder.
 * @param isThorough searches even if the identifier has a holder, as an earlier release may have made a second customer
 */
export async function claimImportedAccount(
  people: NodePeople,
  account: DeliveredAccount,
  isThorough: boolean,
  context: CallContext,
): Promise<void> {
  const { number, identifier } = account;
  const { parts } = people;
  await parts.hiddenIds.load(context);
  if (!isThorough && (await parts.claims.holder(identifier, context)) !== undefined) return;
  for (const customerId of await customersOfNumber(parts, number, context)) {
    if (!(await isSameAccount(parts, customerId, account, context))) continue;
    // The customer keeps the address that is its id only if it claims it before the profile changes.
    const address = { kind: 'email', value: customerId };
    const identifiers = (await parts.addresses.holderById(address, context))
      ? [identifier, address]
      : [identifier];
    await people.identify(
      { customerId, identifiers, isGuest: customerId === number.number, isPassive: true, isImported: true },
      context,
    );
  }
}

async function isSameAccount(
  parts: IdentityParts,
  customerId: string,
  { number, registeredAtMs }: DeliveredAccount,
  context: CallContext,
): Promise<boolean> {
  if (number.vendor === WOOCOMMERCE) {
    const stored = await numbersOf(parts, customerId, context);
    return stored.some((one) => accountNameOf(one, one.atMs) === accountNameOf(number, registeredAtMs));
  }
  if (number.vendor !== STRIPE) return true;
  const events = [];
  for await (const event of parts.streams.events(customerId, customer, context))
    events.push({ type: event.type, metadata: { customerNumber: metadataOf(event).customerNumber } });
  return !isFiledWithOthers(number.number, events);
}
