import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { customer } from '../../core/shop/customer.js';
import { RETRACTED_NAME } from '../../core/shop/profile/billing-names.js';
import { type NamedHolder, namesToRetract } from '../../core/shop/sales/buyer-names.js';
import { writesBuiltInCustomer } from '../base/read-built-in-customer.js';
import type { SalesParts } from './dependencies.js';

/** Redacts the names that `namesToRetract` finds. */
export async function retractNames(
  parts: SalesParts,
  holder: NamedHolder,
  context: CallContext,
  leavingId?: string,
): Promise<void> {
  if (!writesBuiltInCustomer(parts.model)) return;
  const { streams } = parts.people.services;
  try {
    for (const { revision } of namesToRetract(holder, leavingId))
      await streams.redact(holder.customerId, customer, revision, 'name', context, RETRACTED_NAME);
  } catch (thrown) {
    if (RingfoldError.from(thrown).code !== 'CUSTOMER_REMOVED') throw thrown;
  }
}
