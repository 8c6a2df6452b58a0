import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { writingModel } from '../../core/model/rollout.js';
import { customer } from '../../core/shop/customer.js';
import { RETRACTED_NAME } from '../../core/shop/profile/billing-names.js';
import { type NamedHolder, namesToRetract } from '../../core/shop/sales/buyer-names.js';
import type { SalesParts } from './dependencies.js';

/** Whether every node's fold knows billing names. If not, the name on a sale is stated like any other. */
export function keepsBillingNames({ model, catalog }: SalesParts): boolean {
  const aggregate = writingModel(model).aggregates.find(({ type }) => type === CUSTOMER);
  return catalog.featureLevel >= FEATURE_LEVELS.billingNames && !!aggregate && hasBuiltInFields(aggregate);
}

/** Redacts the names that `namesToRetract` finds. */
export async function retractNames(
  parts: SalesParts,
  holder: NamedHolder,
  context: CallContext,
  leavingId?: string,
): Promise<void> {
  if (!keepsBillingNames(parts)) return;
  const { streams } = parts.people.services;
  try {
    for (const { revision } of namesToRetract(holder, leavingId))
      await streams.redact(holder.customerId, customer, revision, 'name', context, RETRACTED_NAME);
  } catch (thrown) {
    if (RingfoldError.from(thrown).code !== 'CUSTOMER_REMOVED') throw thrown;
  }
}
