/**
 * Decides which email address of a record identifies its buyer. docs/reference/people.md has the rules.
 *
 * The customer id identifies the buyer. A sale can carry somebody else's address, such as a friend's on a gift or a
 * bookkeeper's on a receipt. If that were taken for the buyer's own, the wrong person would be mailed or erased. So if
 * the buyer is a user, an address that is only on the sale is a *contact*. Ignoring contacts would separate a payer
 * without an address from that payer's own orders.
 */
import { normalEmail } from '../model/normal-forms.js';
import { isJunkEmail } from './email-address.js';

/** How a record names its buyer. An email address that the record lacks is empty or undefined. */
export interface WrittenNames {
  /** Whether the record has the application's customer id, or a vendor's customer number. */
  readonly hasAccount: boolean;
  /** The address that the record gives for the account or guest itself. */
  readonly ownAddress?: string | undefined;
  /** An address that is only written on the sale, such as that of a receipt. */
  readonly contact?: string | undefined;
}

/** The email address to use for a buyer. At most one of the two fields is not empty. */
export interface BuyerNames {
  /** An address that identifies the buyer, and belongs in the profile. */
  readonly address: string;
  /** An address from the sale, which is used for the account only while the account has none of its own. */
  readonly contact: string;
}

export function buyerNames({ hasAccount, ownAddress = '', contact = '' }: WrittenNames): BuyerNames {
  const isOwnUsable = ownAddress !== '' && !isJunkEmail(normalEmail(ownAddress));
  if (isOwnUsable || contact === '') return { address: ownAddress, contact: '' };
  return hasAccount ? { address: '', contact } : { address: contact, contact: '' };
}

/** Whether two buyers both have email addresses, and have never had one in common. They then count as different people. */
export function haveDifferentAddresses(one: ReadonlySet<string>, other: ReadonlySet<string>): boolean {
  return one.size > 0 && other.size > 0 && ![...one].some((address) => other.has(address));
}
