import type { ProfileStatement } from '../../../core/shop/profile/decide.js';
import { readProfile } from '../../../core/shop/profile/fields.js';
import { consentsOf } from '../../../core/shop/profile/lists/dated-row.js';
import { contactOf } from '../../../core/shop/profile/lists/profile-difference.js';
import { withEmptyParts } from '../../../core/shop/profile/partial-address.js';
import { BadLine } from '../../../sources/bad-line.js';
import { listCellsOf } from '../../../sources/list-cells.js';
import { fieldWarning } from '../../profiles/warnings.js';
import { type DeliveredRecord, plainEvent } from './delivered-record.js';
import type { DeliveredCustomer, DeliveryWrite, Meaning } from './delivery.js';

/** Reads a customer as a row of a dated list. Tags and notes are no part of a statement, so only an import stores them. */
export function readCustomer(
  record: DeliveredRecord,
  asOfMs: number,
  nowMs: number,
  changed?: readonly string[],
): Meaning {
  return record.map((customerId, keyed) => {
    const events = keyed.map(plainEvent);
    const row = listCellsOf(record.cells, record.chosen.mapping);
    const registration = events.find(({ type }) => type === 'registered')!;
    const statement = {
      consents: consentsOf(events, row, nowMs),
      asOfMs,
      registeredAtMs: registration.occurredAtMs,
    };
    const customer = record.customer(customerId, keyed);
    const contact = contactOf(registration, row);
    if (changed === undefined) {
      // A shop sends the whole address, so a part that it lacks is empty.
      if (contact.address) contact.address = withEmptyParts(contact.address);
      return [profileWrite(record, customer, contact, statement)];
    }
    // A payment provider's stale or missing fields must not replace what the shop knows.
    const fresh = Object.entries(contact).filter(([field]) => changed.includes(field));
    const old = Object.entries(contact).filter(
      ([field, value]) => value !== null && !changed.includes(field),
    );
    const oldAsOfMs = Math.min(registration.occurredAtMs ?? asOfMs, asOfMs);
    return [
      profileWrite(record, customer, Object.fromEntries(old), { ...statement, asOfMs: oldAsOfMs }),
      ...(fresh.length > 0 ? [profileWrite(record, customer, Object.fromEntries(fresh), statement)] : []),
    ];
  });
}

/** A consent states only the phone number that it is given for, and does not bring a removed person back. */
export function readConsent(record: DeliveredRecord, asOfMs: number, nowMs: number): Meaning {
  return record.map((customerId, events) => {
    const consents = consentsOf(
      events.map(plainEvent),
      listCellsOf(record.cells, record.chosen.mapping),
      nowMs,
    );
    const customer = { ...record.customer(customerId, []), occurredAtMs: asOfMs };
    const optOutPhone = record.person(customerId).phone || undefined;
    const contact = optOutPhone && consents.some(({ isGiven }) => isGiven) ? { phone: optOutPhone } : {};
    return consents.length === 0
      ? []
      : [{ ...profileWrite(record, customer, contact, { consents, asOfMs }), optOutPhone }];
  });
}

export function readDeletion(record: DeliveredRecord): Meaning {
  const person = record.person('');
  const { number, email } = person;
  if (number === '' && email === '') throw new BadLine('it names no customer');
  // A family shares a phone number, so it must not suggest whom to remove.
  const customer = record.customer(number, [], { ...person, phone: '' });
  // A number that is unique only within a site may be the customer id of a stranger.
  return {
    kind: 'deletion',
    number,
    customer: record.accountKind ? { identifiers: customer.identifiers } : customer,
  };
}

/** Unusable contact data is left out, with a remark. */
export function profileWrite(
  { source, cells }: DeliveredRecord,
  customer: DeliveredCustomer,
  contact: Record<string, unknown>,
  rest: Omit<ProfileStatement, 'profile' | 'isDated'>,
): Extract<DeliveryWrite, { kind: 'profile' }> {
  const { profile, leftOut } = readProfile(contact);
  for (const { code, message } of fieldWarning('left-out', leftOut))
    cells.remark({ code, text: () => message });
  return { kind: 'profile', customer, source: source.vendor, statement: { ...rest, profile, isDated: true } };
}
