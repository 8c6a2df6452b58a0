import type { RecordedEvent } from '../../../client/types.js';
import { normalPhone } from '../../../core/model/normal-forms.js';
import { plainWord } from '../../../sources/words.js';
import { fieldOf, isAboutProfile } from '../compare/lists/list-history.js';
import type { Person } from './person.js';
import { mayBeSamePhone } from './phone-numbers.js';

/** A customer that a record may belong to: a stored one, or one from an earlier record of the file. */
export interface KnownCustomer {
  readonly customerId: string;
  /** All names that the customer has had. */
  readonly names: readonly string[];
  readonly hasEmail: boolean;
  /** All phone numbers that the customer has had, in normal form. */
  readonly phones: readonly string[];
  /** The customer's numbers at the vendor of the file. */
  readonly numbers: readonly string[];
  readonly mergedInto?: unknown;
  /** The ids of its stored orders. */
  readonly orderIds?: ReadonlySet<unknown>;
  /** Empty unless the customer is stored. */
  readonly events: readonly RecordedEvent[];
}

export function storedCustomer(
  customerId: string,
  events: readonly RecordedEvent[],
  vendor: string | undefined,
): KnownCustomer {
  const profile = events.filter(isAboutProfile);
  const numbers = events.map(({ metadata }) =>
    metadata.source === vendor ? metadata.customerNumber : undefined,
  );
  const merge = events.findLast(({ type }) => type === 'merged-into');
  return {
    customerId,
    names: texts(profile.map((event) => fieldOf(event, 'name'))),
    hasEmail: customerId.includes('@') || profile.some((event) => fieldOf(event, 'email') !== undefined),
    // Older versions stored the phone number of an order only as the customer id.
    phones: texts([
      ...profile.map((event) => fieldOf(event, 'phone')),
      customerId.includes('@') ? '' : customerId,
    ]).map(normalPhone),
    numbers: texts(numbers),
    mergedInto: merge && fieldOf(merge, 'customerId'),
    orderIds: new Set(
      events.filter(({ type }) => type === 'order-placed').map((event) => fieldOf(event, 'orderId')),
    ),
    events,
  };
}

export function customerOfFile(customerId: string, { name, email, phone, number }: Person): KnownCustomer {
  return {
    customerId,
    names: texts([name]),
    hasEmail: email !== '',
    phones: texts([phone]),
    numbers: texts([number]),
    events: [],
  };
}

/** Whether the customer has had this name. `W. Claes` and `Claes, Wim` are both Wim Claes. */
export function hasName({ names }: KnownCustomer, { name }: Person): boolean {
  const words = wordsOf(name);
  const isWithin = (some: string[], all: string[]) =>
    some.length > 0 && some.every((word) => all.some((other) => isSameWord(word, other)));
  return names.map(wordsOf).some((others) => isWithin(words, others) || isWithin(others, words));
}

/** Like `hasName`, but also true if either name is missing. */
export function mayHaveName(customer: KnownCustomer, person: Person): boolean {
  return person.name === '' || customer.names.length === 0 || hasName(customer, person);
}

/** Without its country code, a number may be that of a stranger abroad. The name must then agree. */
export function hasPhone(customer: KnownCustomer, person: Person): boolean {
  const isLike = (phone: string) => mayBeSamePhone(phone, person.phone);
  return (
    customer.phones.includes(person.phone) || (customer.phones.some(isLike) && hasName(customer, person))
  );
}

function isSameWord(one: string, other: string): boolean {
  return one === other || (Math.min(one.length, other.length) === 1 && one[0] === other[0]);
}

function wordsOf(name: string): string[] {
  return name
    .split(/[\s,.-]+/)
    .map(plainWord)
    .filter(Boolean);
}

function texts(values: readonly unknown[]): string[] {
  return [...new Set(values.filter((value): value is string => typeof value === 'string' && value !== ''))];
}
