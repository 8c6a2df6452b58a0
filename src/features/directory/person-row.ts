import type { Calls } from '../../api/calls.js';
import { RingfoldError } from '../../core/errors.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import type { Person } from '../../core/shop/people.js';
import { contactIn } from '../../core/shop/person-contact.js';
import type { ListedPerson } from '../../core/shop/person-directory.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { momentText } from '../../lib/time/moment.js';
import type { Reading } from '../base/reading/reading.js';
import { netSalesInState } from './net-sales.js';

/**
 * A row's name, email address and phone number are truncated to this length, because a custom model may not limit them.
 */
const CONTACT_LENGTH_MAX = 320;

/**
 * Reads the person of a customer, as a row of the list. Returns undefined if the customer has no events any more. A person
 * whose state cannot be computed is still listed, so that somebody can open it.
 */
export async function readRow(
  calls: Calls,
  customerId: string,
  context: Reading,
): Promise<ListedPerson | undefined> {
  try {
    const person = await calls.getPerson(
      { who: customerId, aggregateType: 'customer', needsEvents: true },
      context,
    );
    return person.personId === '' ? undefined : rowOf(person);
  } catch (thrown) {
    const { code } = RingfoldError.from(thrown);
    if (code !== 'FOLD_FAILED' && code !== 'REQUEST_TOO_LARGE' && code !== 'MODEL_OUTDATED') throw thrown;
    return { id: customerId, customerIds: [customerId], unreadable: true };
  }
}

function rowOf(person: Person): ListedPerson {
  const { personId, customers } = person;
  // An aggregate that is not merged has a state for each customer.
  const stored = [person, ...customers].find(({ state }) => state.length > 0)?.state;
  const state = Object(stored && parseJsonBytes(stored));
  const { name, email, phone } = contactIn(state, customers);
  const row: ListedPerson = {
    id: personId,
    customerIds: customers.map(({ customerId }) => customerId),
    anonymous: customers.every(({ kind }) => kind === 'anonymous') || undefined,
    name: name?.slice(0, CONTACT_LENGTH_MAX),
    email: email?.slice(0, CONTACT_LENGTH_MAX),
    phone: phone?.slice(0, CONTACT_LENGTH_MAX),
  };
  if (stored === undefined || !hasBuiltInFields(person)) return row;
  return Object.assign(row, figuresInState(state), { traits: state.profile?.traits });
}

export function figuresInState({
  orders,
  spend,
}: CustomerState): Pick<ListedPerson, 'orders' | 'lastOrderAt' | 'spend'> {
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
