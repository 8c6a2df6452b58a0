/** What the email addresses in a record prove. Every entrance asks here: docs/reference/people.md has the rules. */
import { isJunkEmail } from '../email-address.js';
import { normalEmail } from '../model/normal-forms.js';

/** An address is empty if the record has none. */
export interface WrittenNames {
  /** The record has a caller's customer id, or a vendor's customer number. */
  readonly hasAccount: boolean;
  /** The address that the record gives for the account or guest itself. */
  readonly ownAddress?: string | undefined;
  /** An address that is only written on the sale, such as that of a receipt. */
  readonly contact?: string | undefined;
}

/** At most one of the two is set. */
export interface BuyerNames {
  /** It identifies the buyer, and belongs in the profile. */
  readonly address: string;
  /** It stands in for the account's address, unless the store knows one. */
  readonly contact: string;
}

export function buyerNames({ hasAccount, ownAddress = '', contact = '' }: WrittenNames): BuyerNames {
  const isOwnUsable = ownAddress !== '' && !isJunkEmail(normalEmail(ownAddress));
  if (isOwnUsable || contact === '') return { address: ownAddress, contact: '' };
  return hasAccount ? { address: '', contact } : { address: contact, contact: '' };
}

/** Whether two sides are different people, given all own addresses that each has ever had. */
export function haveDifferentAddresses(one: ReadonlySet<string>, other: ReadonlySet<string>): boolean {
  return one.size > 0 && other.size > 0 && ![...one].some((address) => other.has(address));
}
