/**
 * A provisional link is recognised by these texts in its `evidence`, so they must never change.
 * docs/reference/people.md has the rules.
 */

import { fieldsOf } from '../../lib/json/unchecked-fields.js';
import { UNDATED_AT_MS } from '../undated-time.js';
import type { ChangeTimes, CustomerState } from './customer-state.js';
import type { Link, PersonCustomer } from './people.js';

export const CONTACT_EVIDENCE = 'a sale has named the contact';
export const DEVICE_EVIDENCE = 'both have used the device';

type Grounds = Partial<Pick<Link, 'by' | 'evidence'>>;

/**
 * Whether a link rests only on a sale's contact or a shared device. Ringfold infers such links between known customers,
 * and ends them if the customers' own email addresses differ.
 */
export function isProvisional(grounds: Grounds): boolean {
  return isByContact(grounds) || (grounds.by === 'anonymous' && grounds.evidence === DEVICE_EVIDENCE);
}

/**
 * Whether a customer has no email address of its own, but is linked by a sale's contact. An undated address in its
 * profile is then only a contact.
 * @param links the customer's own
 */
export function hasOnlyContact(
  { customerId, identifiers }: Pick<PersonCustomer, 'customerId' | 'identifiers'>,
  links: readonly Grounds[],
): boolean {
  const hasAddress = customerId.includes('@') || identifiers.some(({ kind }) => kind === 'email');
  return !hasAddress && links.some(isByContact);
}

export function isByContact({ by, evidence }: Grounds): boolean {
  return by === 'email' && evidence === CONTACT_EVIDENCE;
}

/** Whether the profile's email address is undated, so that it only filled a gap. It may then be a sale's contact. */
export function hasStandIn(customerState: unknown): boolean {
  return fieldsOf<ChangeTimes>(fieldsOf<CustomerState>(customerState).changedAtMs).email === UNDATED_AT_MS;
}
