/** A provisional link's evidence marks it, so these texts must never change. docs/reference/people.md has the rules. */

import type { Link, PersonCustomer } from './people.js';
import { UNDATED_AT_MS } from './undated-time.js';

export const CONTACT_EVIDENCE = 'a sale has named the contact';
export const DEVICE_EVIDENCE = 'both have used the device';

type Grounds = Partial<Pick<Link, 'by' | 'evidence'>>;

/** Ringfold has inferred such a link between two known customers, and ends it if their own addresses differ. */
export function isProvisional(grounds: Grounds): boolean {
  return isByContact(grounds) || (grounds.by === 'anonymous' && grounds.evidence === DEVICE_EVIDENCE);
}

/** Whether an undated address in the customer's profile is somebody's contact. @param links the customer's own */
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

/** Whether the profile's address has only completed a profile without one. It may then be a contact. */
export function hasStandIn(customerState: unknown): boolean {
  return Object(customerState).changedAtMs?.email === UNDATED_AT_MS;
}
