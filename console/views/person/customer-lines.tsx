/** Tells linked customers apart, by what each of them has on its own. */
import { useLayoutEffect } from 'preact/hooks';
import { ask, type EventPage, type Person, streamPath } from '../../api.js';
import { addressText } from '../../event-words.js';
import { counted, printable, profileText, valueAt } from '../../format.js';
import { useResource } from '../../resource.js';
import { may, useSession } from '../../session.js';
import { loadOwnState } from './load-person.js';

/** Each costs a request. A list only counts the others. */
const LISTED_CUSTOMERS_MAX = 10;

export type LinkedCustomer = Person['customers'][number];

/** The name, addresses and orders of one customer. It loads them again when it gets another object. */
export function OwnDetails({ customer }: { customer: LinkedCustomer }) {
  const { customerId, kind, identifiers } = customer;
  const mayRead = may(useSession(), 'read', 'customer');
  const load = async () => (mayRead ? await loadStateIfAny(customerId) : undefined);
  const { value: state, error, reload } = useResource(customerId, { load });
  useLayoutEffect(reload, [customer]);
  const orders = valueAt(state, 'orders', 'placed');
  const texts = new Set([
    ...['name', 'email', 'phone'].map((name) => profileText(state, name)),
    ...(kind === 'anonymous' ? [] : identifiers.map(({ value }) => printable(value))),
    addressText(valueAt(state, 'profile', 'address')),
    typeof orders === 'number' && counted(orders, 'order'),
    error && 'Its details cannot be loaded',
  ]);
  return <small class="own-details">{[...texts].filter(Boolean).join(' · ')}</small>;
}

/** For a dialog that says what a change does to which customers. */
export function CustomerGroup({ title, customers }: { title: string; customers: readonly LinkedCustomer[] }) {
  return (
    <section class="customer-group" aria-label={title}>
      <h3>{title}</h3>
      <ul class="lines">
        {customers.slice(0, LISTED_CUSTOMERS_MAX).map((customer) => (
          <li key={customer.customerId}>
            <div>
              <strong>{printable(customer.customerId)}</strong>
              <OwnDetails customer={customer} />
            </div>
          </li>
        ))}
        {customers.length > LISTED_CUSTOMERS_MAX && (
          <li>and {customers.length - LISTED_CUSTOMERS_MAX} more</li>
        )}
      </ul>
    </section>
  );
}

/** A device usually has no such stream. Asking for its state would count as an error in the node's metrics. */
async function loadStateIfAny(customerId: string): Promise<unknown> {
  const page = await ask<EventPage>(
    streamPath({ customerId, aggregate: 'customer' }, '/events', { limit: 1 }),
  );
  return page.lastRevision === undefined ? undefined : await loadOwnState(customerId);
}
