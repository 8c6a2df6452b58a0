/** An import without `--identify` stores a vendor's number without claiming it. The account's first webhook makes up for that. */
import type { CallContext } from '../../core/customer-store.js';
import { accountNameOf } from '../../core/shop/imported-numbers.js';
import { WOOCOMMERCE } from '../../core/shop/sales/vendors.js';
import type { NodePeople } from '../identity/node-people.js';
import { customersOfNumber, numbersOf } from '../identity/numbered-customers.js';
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
  const { number, identifier, registeredAtMs } = account;
  const { parts } = people;
  await parts.hiddenIds.load(context);
  if (!isThorough && (await parts.claims.holder(identifier, context)) !== undefined) return;
  for (const customerId of await customersOfNumber(parts, number, context)) {
    const isSameAccount =
      number.vendor !== WOOCOMMERCE ||
      (await numbersOf(parts, customerId, context)).some(
        (stored) => accountNameOf(stored, stored.atMs) === accountNameOf(number, registeredAtMs),
      );
    if (!isSameAccount) continue;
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
