/** A customer as a vendor's record names it. */
import type { Identifier, IdentifyRequest } from '../../core/shop/people.js';
import type { Contact } from '../../core/shop/shared-numbers.js';
import type { VendorNumber } from '../../core/shop/vendor-customer-numbers.js';

/** An account at the vendor, as an import stores it and as an identifier. */
export interface DeliveredAccount {
  readonly number: VendorNumber;
  readonly identifier: Identifier;
  /** The time of registration. It matters only for a vendor whose sites each number their customers from 1. */
  readonly registeredAtMs: number;
  /** What the record says about the account's owner. A billing name is left out, because it may be somebody else's. */
  readonly owner?: Contact;
}

export interface DeliveredCustomer extends IdentifyRequest {
  readonly account?: DeliveredAccount | undefined;
  /** For a buyer with only a phone number: the id under which earlier releases imported that number's orders. */
  readonly importedId?: string;
}
