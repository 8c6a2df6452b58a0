import type { CallContext } from '../../core/customer-store.js';
import { placesOrder } from '../../core/shop/sales/match-orders.js';
import { entriesOf } from '../../core/shop/sales/report-draft.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { isKnown } from '../identity/person-graph.js';
import type { SettleSales } from '../identity/remove-person.js';
import { withCustomerEvents } from '../identity/sales-for-removal.js';
import type { IdentityServices } from '../identity/services.js';
import { identifierOf, numbersOf } from '../identity/vendor-number-lookup.js';
import { Marks } from './sale-marks.js';
import { type SaleSettler, voidTaskOf } from './sale-settler.js';

/** Settles a person's sales before the removal deletes their marks, and the copies that decide where they belong. */
export function settleBeforeRemoval(services: IdentityServices, settler: SaleSettler): SettleSales {
  const marks = new Marks(services);
  return async (person, context) => {
    if (marks.areKept)
      for (const customer of person.filter(isKnown))
        for (const hiddenId of await accountIdsOf(services, customer, context))
          await settler.finishMarks(hiddenId, context);
    const foreignIds = new Set<string>();
    for (const { customerId } of await withCustomerEvents(services, person, context)) {
      const blocked = await settler.settleSalesOf(customerId, {}, context);
      for (const step of blocked.flatMap(({ stepsOut }) => stepsOut)) {
        const entry = entriesOf(step.report, { customerId: step.customerId, nowMs: 0 })[0]!;
        if (person.some((one) => one.customerId === step.customerId)) foreignIds.add(entry.id);
        // The person's mark ends with the removal, so the former buyer needs one of its own.
        else if (marks.areKept && placesOrder(entry))
          await marks.add(step.customerId, marks.create(voidTaskOf(entry)), context);
      }
    }
    return foreignIds;
  };
}

/** Returns the hidden customers that would have the marks of the customer's accounts at vendors. */
async function accountIdsOf(
  services: IdentityServices,
  customer: CustomerIdentity,
  context: CallContext,
): Promise<string[]> {
  const imported = (await numbersOf(services, customer.customerId, context)).flatMap(
    (number) => identifierOf(number) ?? [],
  );
  return [...customer.identifiers, ...imported].flatMap((identifier) => services.hiddenIds.of(identifier));
}
