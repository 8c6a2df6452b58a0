/** Adds, replaces and removes the events with contact data that accompany a sale, to suit the customer that gets it. */
import type { NewEvent } from '../../../client/types.js';
import { customerEvents } from '../../../core/shop/customer-events.js';
import { UNDER_CONTACT } from '../../../core/shop/vendor-customer-numbers.js';
import { UNDATED_AT_MS } from '../../../core/undated-time.js';
import { asAccount } from '../../../sources/person.js';
import { AppendIds } from '../append-ids.js';
import type { NumberedAppend } from '../imported-append.js';
import { isListRow, type PersonRecord } from './person-record.js';

/** Stores the phone number of a new customer without an email address, so that the index finds it in any spelling. */
export function phoneAppends(record: PersonRecord): NumberedAppend[] {
  const { person, appends } = record;
  const data = { phone: person.writtenPhone };
  if (
    person.email !== '' ||
    person.contact !== undefined ||
    isListRow(record) ||
    !customerEvents.phoneChanged.safeParse(data).success
  )
    return [];
  const { occurredAt, metadata } = appends[0]!.events[0]!;
  return [appendOf(record, `phone-${data.phone}`, { type: 'phone-changed', data, occurredAt, metadata })];
}

/**
 * Rewrites a sale that has a contact address for its shop account. The account's own email address replaces the contact
 * address. If the account has none, the sale stores no address.
 * @param customerId default: the id that the file would give the sale without its contact address
 */
export function forAccount(appends: readonly NumberedAppend[], customerId?: string): NumberedAppend[] {
  const { customerId: fileId, person: written } = appends[0]!;
  // Ignore `--customer-id` if its column holds the contact address.
  const isIdChosen = written!.isIdChosen && (customerId !== undefined || fileId !== written!.contact);
  const person = { ...asAccount(written!), isIdChosen };
  const { ownEmail: email, source } = person;
  const id = customerId ?? (isIdChosen ? fileId : person.email || person.number);
  return appends.flatMap((given) => {
    const append = { ...given, customerId: id, person };
    const [event] = given.events;
    if (event?.type !== 'email-changed') return append;
    if (!email) return [];
    const appendId = new AppendIds(source).ofKey('customer', `email-${email}`);
    return { ...append, appendId, isRepeatInFile: false, events: [{ ...event, data: { email } }] };
  });
}

/**
 * Rewrites a sale for the customer with its contact address, who must get neither the buyer's name nor the buyer's
 * number.
 */
export function forContact(appends: readonly NumberedAppend[]): NumberedAppend[] {
  const person = { ...appends[0]!.person!, number: '', name: '', phone: '' };
  return appends
    .filter(({ events }) => events[0]?.type !== 'name-changed')
    .map((append) => ({
      ...append,
      person,
      events: append.events.map((event) => ({
        ...event,
        metadata: { ...event.metadata, [UNDER_CONTACT]: true },
      })),
    }));
}

/** Whether a ready mapping reads the record's email address without storing it, as for a payment. */
export function omitsEmail(record: PersonRecord): boolean {
  const { person, appends } = record;
  return (
    person.vendor !== undefined &&
    person.email !== '' &&
    !isListRow(record) &&
    !appends.some(({ events }) => events[0]?.type === 'email-changed')
  );
}

/**
 * Returns an append that gives the payer's email address to a customer without one. A receipt may go to somebody else,
 * so the event is undated, and any dated address overrides it.
 */
export function emailAppends(record: PersonRecord): NumberedAppend[] {
  const { email, vendor } = record.person;
  const data = { email };
  if (!omitsEmail(record) || !customerEvents.emailChanged.safeParse(data).success) return [];
  const event = {
    type: 'email-changed',
    data,
    occurredAt: new Date(UNDATED_AT_MS),
    metadata: { source: vendor },
  };
  return [appendOf(record, `payer-${email}`, event)];
}

function appendOf({ person, appends }: PersonRecord, key: string, event: NewEvent): NumberedAppend {
  return {
    ...appends[0]!,
    billedOn: undefined,
    appendId: new AppendIds(person.source).ofKey('customer', key),
    events: [event],
  };
}
