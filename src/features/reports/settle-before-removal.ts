import type { CallContext } from '../../core/customer-store.js';
import { HIDDEN_ID_PREFIX } from '../../core/reserved-names.js';
import { placesOrder } from '../../core/shop/sales/match-orders.js';
import type { Step } from '../../core/shop/sales/moves-between-customers.js';
import { entriesOf } from '../../core/shop/sales/report-draft.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { isKnown } from '../identity/person-graph.js';
import type { SettleSales } from '../identity/remove-person.js';
import { withCustomerEvents } from '../identity/sales-for-removal.js';
import type { IdentityServices } from '../identity/services.js';
import { identifierOf, numbersOf } from '../identity/vendor-number-lookup.js';
import { findAll } from '../reserved-streams.js';
import { waitingForIndexes } from '../wait-for-index.js';
import { Marks, marksIndex } from './sale-marks.js';
import { type SaleSettler, voidTaskOf } from './sale-settler.js';

/** Settles a person's sales before the removal deletes their marks, and the copies that decide where they belong. */
export function settleBeforeRemoval(services: IdentityServices, settler: SaleSettler): SettleSales {
  const marks = new Marks(services);
  return async (person, context) => {
    if (marks.areKept)
      for (const customer of person.filter(isKnown))
        for (const hiddenId of await accountIdsOf(services, customer, context))
          await settler.finishMarks(hiddenId, context);
    const isOfPerson = ({ customerId }: Step) => person.some((one) => one.customerId === customerId);
    const foreignIds = new Set<string>();
    for (const { customerId } of await withCustomerEvents(services, person, context)) {
      const blocked = await settler.settleSalesOf(customerId, {}, context);
      for (const sale of blocked)
        await settler.handOver(sale, sale.stepsIn?.filter((step) => !isOfPerson(step)) ?? [], context);
      for (const step of blocked.flatMap(({ stepsOut }) => stepsOut)) {
        const entry = entriesOf(step.report, { customerId: step.customerId, nowMs: 0 })[0]!;
        if (isOfPerson(step)) foreignIds.add(entry.id);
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
  const imported = (await numbersOf(services, customer.customerId, context)).map(identifierOf);
  const ids = [...customer.identifiers, ...imported].flatMap((identifier) =>
    identifier ? services.hiddenIds.of(identifier) : [],
  );
  // A file does not say which site a number comes from, so any marked account may be this one.
  if (imported.includes(undefined)) {
    const calls = waitingForIndexes(services.streams.calls, services.clock);
    for await (const { customerId } of findAll(calls, marksIndex.name, {}, context))
      if (customerId.startsWith(HIDDEN_ID_PREFIX)) ids.push(customerId);
  }
  return ids;
}
