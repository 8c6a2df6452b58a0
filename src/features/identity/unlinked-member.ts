import type { ScannedCustomer } from '../../core/scanned-customer.js';
import { identity } from './aggregates.js';
import { type Member, presumedKind } from './members.js';

/** Returns what `Members.read` would, if the scan shows that the customer has no stored link. */
export function unlinkedMember(customer: ScannedCustomer): Member | undefined {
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
