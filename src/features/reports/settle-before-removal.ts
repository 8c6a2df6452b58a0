import type { CallContext } from '../../core/customer-store.js';
import { HIDDEN_ID_PREFIX } from '../../core/reserved-names.js';
import { placesOrder } from '../../core/shop/sales/match-orders.js';
import type { Step } from '../../core/shop/sales/moves-between-customers.js';
import { entriesOf } from '../../core/shop/sales/report-draft.js';
import { waitingForIndexes } from '../base/patient-calls.js';
import { findAll } from '../base/reserved-streams.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { isKnown } from '../identity/person-graph.js';
import { type Mark, Marks, marksIndex, type TaskOf } from '../identity/sale-marks.js';
import { withCustomerEvents } from '../identity/sales-for-removal.js';
import type { IdentityServices } from '../identity/services.js';
import { identifierOf, numbersOf } from '../identity/vendor-number-lookup.js';
import type { SettleSales } from '../removal/remove-person.js';
import { type SaleSettler, voidTaskOf } from './sale-settler.js';

/** Settles a person's sales before the removal deletes their marks, and the copies that decide where they belong. */
export function settleBeforeRemoval(services: IdentityServices, settler: SaleSettler): SettleSales {
  const marks = new Marks(services);
  return async (person, context) => {
    for (const customer of person.filter(isKnown))
      for (const hiddenId of await accountIdsOf(services, customer, context))
        await settler.finishMarks(hiddenId, context);
    const removedIds = person.map(({ customerId }) => customerId);
    const foreignIds: string[][] = [];
    for (const { customerId } of await withCustomerEvents(services, person, context))
      foreignIds.push(await settleRemoved({ settler, marks }, customerId, removedIds, context));
    return new Set(foreignIds.flat());
  };
}

/**
 * Settles the sales of one of the customers that are about to be removed. Returns the ids of its entries that belong to
 * others, but cannot move.
 */
export async function settleRemoved(
  { settler, marks }: { settler: SaleSettler; marks: Marks },
  customerId: string,
  removedIds: readonly string[],
  context: CallContext,
): Promise<string[]> {
  const isRemoved = (step: Step) => removedIds.includes(step.customerId);
  const blocked = await settler.settleSalesOf(customerId, {}, context);
  for (const sale of blocked)
    await settler.handOver(sale, sale.stepsIn?.filter((step) => !isRemoved(step)) ?? [], context);
  const foreignIds: string[] = [];
  for (const step of blocked.flatMap(({ stepsOut }) => stepsOut)) {
    const entry = entriesOf(step.report, { customerId: step.customerId, nowMs: 0 })[0]!;
    if (isRemoved(step)) foreignIds.push(entry.id);
    else if (placesOrder(entry)) await markFormerBuyer(marks, step.customerId, voidTaskOf(entry), context);
  }
  return foreignIds;
}

/**
 * The removed customer's mark ends, so the former buyer needs one of its own. A person's removal gets here twice, because
 * it ends with the removal of each customer.
 */
async function markFormerBuyer(
  marks: Marks,
  customerId: string,
  wanted: TaskOf<'void'>,
  context: CallContext,
) {
  const isWanted = ({ task }: Mark) =>
    task.kind === 'void' &&
    task.entryId === wanted.entryId &&
    task.source === wanted.source &&
    task.asOfMs === wanted.asOfMs;
  if (!(await marks.openAt(customerId, context)).some(isWanted))
    await marks.add(customerId, marks.create(wanted), context);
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
