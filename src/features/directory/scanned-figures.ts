import type { CallContext } from '../../core/customer-store.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import type { ScannedCustomer } from '../../core/scanned-customer.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { headOf } from '../../core/stream/records.js';
import { withPresumedLinks } from '../identity/presumed-links.js';
import { scannedIdentity } from '../identity/scanned-identity.js';
import type { IdentityServices } from '../identity/services.js';
import { lacksNetSales } from './net-sales.js';
import { figuresInState } from './person-row.js';
import { type Figures, figuresOf } from './sort-order.js';

/** Returns the figures of a customer that is a whole person. Undefined if its row must be read with `readRow`. */
export async function scannedFigures(
  parts: IdentityServices,
  customer: ScannedCustomer,
  context: CallContext,
): Promise<Figures | undefined> {
  const { aggregates } = parts.model;
  const aggregate = aggregates.find(({ type }) => type === 'customer');
  const identity = scannedIdentity(customer);
  if (!aggregate || !identity || !aggregates.some(({ type }) => headOf(customer, type))) return undefined;
  const folded = customer.folded(aggregate);
  if (folded === undefined) return undefined;
  const hasFigures = folded.revision !== undefined && hasBuiltInFields(aggregate);
  const id = customer.customerId;
  const row = { id, customerIds: [id], ...(hasFigures && figuresInState(folded.state as CustomerState)) };
  if (lacksNetSales(row)) return undefined;
  // This makes calls only for a customer with an email address as its id or identifier.
  const person = await withPresumedLinks(parts, [identity], context).catch(() => undefined);
  return person?.customers.length === 1 ? figuresOf(row) : undefined;
}
