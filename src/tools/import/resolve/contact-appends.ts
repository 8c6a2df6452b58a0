/** Contact data that a sale names its customer by, but that none of its events would store. */
import type { NewEvent } from '../../../client/types.js';
import { customerEvents } from '../../../core/shop/customer-events.js';
import { UNDATED_AT_MS } from '../../../lib/undated.js';
import { AppendIds } from '../append-ids.js';
import type { NumberedAppend } from '../imported-append.js';
import type { PersonRecord } from './person-record.js';
import { isListRow } from './record-facts.js';

/** Stores the phone number of a new customer without an email address, so that the index finds it in any spelling. */
export function phoneAppends(record: PersonRecord): NumberedAppend[] {
  const { person, appends } = record;
  const data = { phone: person.writtenPhone };
  if (person.email !== '' || isListRow(record) || !customerEvents.phoneChanged.safeParse(data).success)
    return [];
  const { occurredAt, metadata } = appends[0]!.events[0]!;
  return [appendOf(record, `phone-${data.phone}`, { type: 'phone-changed', data, occurredAt, metadata })];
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

/** Stores the address of a customer without one. A receipt can go anywhere, so any other statement takes precedence. */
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
  return { ...appends[0]!, appendId: new AppendIds(person.source).ofKey('customer', key), events: [event] };
}
