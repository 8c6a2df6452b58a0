import type { ScannedCustomer } from '../../core/scanned-customer.js';
import { identity } from './aggregates.js';
import { type CustomerIdentity, presumedKind } from './customer-identities.js';

/** Returns what `CustomerIdentities.read` would, if the scan shows that the customer has no stored link. */
export function scannedIdentity(customer: ScannedCustomer): CustomerIdentity | undefined {
  const { customerId } = customer;
  const folded = customer.folded(identity);
  if (folded === undefined || folded.state.links.length > 0) return undefined;
  const { state, revision } = folded;
  return {
    customerId,
    revision,
    ...state,
    kind: revision === undefined ? presumedKind(customerId) : state.kind,
  };
}
