import type { Person } from '../../../sources/person.js';
import type { NumberedAppend } from '../imported-append.js';

/** The appends of one record of the file. */
export interface PersonRecord {
  readonly person: Person;
  readonly appends: NumberedAppend[];
}

/** The customer that gets a record. */
export interface Resolution {
  readonly customerId: string;
  /** The customer is not stored, and has its id from this record. */
  readonly isNew?: boolean;
  /** Other customers that are the same person, and are to be linked. */
  readonly doubleIds?: readonly string[];
  /** Somebody else has or had the record's email address, so it must link nobody. */
  readonly isAddressOfOther?: boolean;
  /** The customer's id is an address that it has never had, so it must not claim that address. */
  readonly hasForeignId?: boolean;
  /** The record's address is another customer's id only, so this customer needs to claim it. */
  readonly claimsAddress?: boolean;
  /** For a sale with a contact beside an account: which of the two the customer is. */
  readonly buyer?: 'account' | 'contact';
}
