/** What `identify` must know about a record. */
import { normalEmail } from '../../../core/model/normal-forms.js';
import { UNDATED_AT_MS } from '../../../lib/undated.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Person } from './person.js';

const EMAIL = /^[^\s@]+@[^\s@]+$/;
/** A phone number that became the customer id of an order without an email address. Customer numbers have only digits. */
export const PHONE_ID = /^[+(0][\d ()./-]+$/;
/** The form of the ids that `identify` makes for known customers. */
const OPAQUE_ID = /^cus_[0-9a-f]{32}$/;

export interface Occurrence {
  readonly atMs: number;
  /** The record is neither an order nor a registration, so it does not let a removed person begin anew. */
  readonly isPassive: boolean;
}

/** A later refund does not make an old order new, so the order's time counts for the whole record. */
export function occurrenceOf(appends: readonly NumberedAppend[]): Occurrence {
  const events = appends.flatMap((append) => append.events);
  const beginnings = events.filter(({ type }) => type === 'order-placed' || type === 'registered');
  const times = (beginnings.length > 0 ? beginnings : events).map(({ occurredAt }) =>
    occurredAt === undefined ? UNDATED_AT_MS : new Date(occurredAt).getTime(),
  );
  const atMs = times.reduce((one, other) => Math.min(one, other), times[0] ?? UNDATED_AT_MS);
  return { atMs: Math.max(atMs, UNDATED_AT_MS), isPassive: beginnings.length === 0 };
}

/** Without a ready mapping, only the customer id and the profile events say who the person is. */
export function personOf(appends: readonly NumberedAppend[], source: string): Person {
  const { person, customerId } = appends[0]!;
  if (person?.vendor !== undefined) return person;
  const inProfile = appends
    .flatMap(({ aggregate, events }) => (aggregate === 'customer' ? events : []))
    .filter(({ type }) => type === 'registered' || type === 'email-changed')
    .map(({ data }) => Object(data).email);
  const email = [customerId, ...inProfile].find((text) => typeof text === 'string' && isEmail(text));
  return {
    email: normalEmail(email ?? ''),
    phone: '',
    writtenPhone: '',
    name: '',
    number: '',
    vendor: undefined,
    source,
    isIdChosen: true,
  };
}

export function isEmail(text: string): boolean {
  return EMAIL.test(text);
}

/** Whether the id stands for an email address, rather than for an account. */
export function standsForAddress(customerId: string): boolean {
  return customerId.includes('@') || OPAQUE_ID.test(customerId);
}

/** Whether an import has made the id from an address, a phone number or a shop's number. Other ids are accounts. */
export function isGuestId(customerId: string, { number, isIdChosen }: Person): boolean {
  return (
    standsForAddress(customerId) || (!isIdChosen && (customerId === number || PHONE_ID.test(customerId)))
  );
}
