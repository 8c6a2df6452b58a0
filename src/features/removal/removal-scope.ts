/** What a removal keeps so that it can be undone. A backup lacks the names and withdrawals that came after it. */
import type { CallContext } from '../../core/customer-store.js';
import { customer as customerAggregate } from '../../core/shop/customer.js';
import type { Identifier } from '../../core/shop/people.js';
import { latestWithdrawals, type Withdrawal } from '../../core/shop/suppression.js';
import { ANY } from '../base/reserved-streams.js';
import { restriction } from '../identity/aggregates.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { CUSTOMER_ID, isSameIdentifier } from '../identity/identifiers.js';
import { isKnown } from '../identity/person-graph.js';
import { withCustomerEvents } from '../identity/sales-for-removal.js';
import type { IdentityServices } from '../identity/services.js';

const IDS_PER_EVENT = 500;

/**
 * Records, as digests, which suppressed names were this customer's. It leaves out the identifiers of the person's other
 * customers: one of them may be somebody else, who must stay removed.
 */
export async function recordScope(
  { hiddenIds, streams }: IdentityServices,
  customerId: string,
  {
    person,
    names,
    atMs,
  }: { person: readonly CustomerIdentity[]; names: readonly Identifier[]; atMs: number },
  context: CallContext,
): Promise<void> {
  const hiddenIdOf = (value: string) => hiddenIds.of({ kind: CUSTOMER_ID, value })[0]!;
  const others = person.filter((one) => one.customerId !== customerId && isKnown(one));
  const foreign = others.flatMap(({ identifiers }) => identifiers);
  const ids = names
    .filter((name) => !foreign.some((one) => isSameIdentifier(one, name)))
    .map((name) => hiddenIds.toRestrict(name));
  const partnerIds = others.map((one) => hiddenIdOf(one.customerId));
  while (ids.length > 0) {
    const data = { atMs, nameIds: ids.splice(0, IDS_PER_EVENT), partnerIds: partnerIds.splice(0) };
    const change = { events: [{ type: 'scope-recorded', data }], expected: ANY } as const;
    await streams.append(hiddenIdOf(customerId), restriction, change, context);
  }
}

/** Returns the customers' latest withdrawals. It reads events, so that a model that cannot fold them stops no removal. */
export async function storedWithdrawals(
  services: IdentityServices,
  customers: readonly CustomerIdentity[],
  context: CallContext,
): Promise<Withdrawal[]> {
  let withdrawals: Withdrawal[] = [];
  for (const { customerId } of await withCustomerEvents(services, customers, context))
    for await (const event of services.streams.events(customerId, customerAggregate, context)) {
      if (event.type !== 'consent-withdrawn') continue;
      const { purpose } = Object(event.data);
      if (typeof purpose === 'string')
        withdrawals = latestWithdrawals([...withdrawals, { purpose, atMs: event.occurredAtMs }]);
    }
  return withdrawals;
}
