import type { Calls } from '../../api/calls.js';
import type { CallContext } from '../../core/customer-store.js';
import type { ListedPerson } from '../../core/directory.js';
import { RingfoldError } from '../../core/errors.js';
import { isBuiltIn } from '../../core/model/built-in-versions.js';
import type { Person } from '../../core/people.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { NO_BYTES, parseJsonBytes } from '../../lib/bytes.js';
import { momentText } from '../../lib/moment.js';
import { netSalesInState } from './net-sales.js';
import { type CallerParts, hasPersons } from './parts.js';

/** A model's own customer may have any amount of text in these fields. */
const CONTACT_LENGTH_MAX = 320;

/**
 * Reads the person of a customer, as a row of the list. Returns undefined if the customer has no events any more. A person
 * whose state cannot be computed is still listed, so that somebody can open it.
 */
export async function readRow(
  { calls, catalog }: Pick<CallerParts, 'calls' | 'catalog'>,
  customerId: string,
  context: CallContext,
): Promise<ListedPerson | undefined> {
  try {
    const person = hasPersons(catalog)
      ? await calls.getPerson({ who: customerId, aggregateType: 'customer' }, context)
      : await readAlone(calls, customerId, context);
    return person.personId === '' ? undefined : rowOf(person);
  } catch (thrown) {
    const { code } = RingfoldError.from(thrown);
    if (code !== 'FOLD_FAILED' && code !== 'REQUEST_TOO_LARGE' && code !== 'MODEL_OUTDATED') throw thrown;
    return { id: customerId, customerIds: [customerId], unreadable: true };
  }
}

type ReadPerson = Pick<Person, 'personId' | 'customers' | 'state' | 'stateVersion'>;

/** Reads a customer as a person of its own, in a cluster that has no persons yet. */
async function readAlone(
  calls: Pick<Calls, 'get'>,
  customerId: string,
  context: CallContext,
): Promise<ReadPerson> {
  const found = await calls.get(
    { customerId, aggregateType: 'customer', consistency: 'linearizable', sessionToken: '' },
    context,
  );
  return {
    personId: found.status === 'removed' ? '' : customerId,
    customers: [{ customerId, kind: 'account', identifiers: [], state: NO_BYTES }],
    state: found.status === 'found' ? found.state : NO_BYTES,
    stateVersion: found.status === 'found' ? found.stateVersion : 0,
  };
}

function rowOf(person: ReadPerson): ListedPerson {
  const { personId, customers } = person;
  // An aggregate that is not merged has a state for each customer.
  const stored = [person, ...customers].find(({ state }) => state.length > 0)?.state;
  const state = Object(stored && parseJsonBytes(stored));
  const identifiers = customers.flatMap((customer) => customer.identifiers);
  const contact = (field: string) => {
    const text =
      Object(state.profile)[field] ?? state[field] ?? identifiers.find(({ kind }) => kind === field)?.value;
    return typeof text === 'string' && text !== '' ? text.slice(0, CONTACT_LENGTH_MAX) : undefined;
  };
  const row: ListedPerson = {
    id: personId,
    customerIds: customers.map(({ customerId }) => customerId),
    anonymous: customers.every(({ kind }) => kind === 'anonymous') || undefined,
    name: contact('name'),
    email: contact('email'),
    phone: contact('phone'),
  };
  return stored !== undefined && isBuiltIn(person) ? Object.assign(row, figuresOf(state)) : row;
}

function figuresOf({ orders, spend }: CustomerState): Pick<ListedPerson, 'orders' | 'lastOrderAt' | 'spend'> {
  return {
    orders: orders.placed,
    lastOrderAt: orders.lastAtMs === null ? undefined : momentText(orders.lastAtMs),
    spend: Object.entries(spend).map(([currency, sums]) => ({
      currency,
      orderedMinor: sums.placedMinor - sums.cancelledMinor,
      paidMinor: sums.paidMinor - sums.refundedMinor,
      netSalesMinor: netSalesInState(sums),
    })),
  };
}
