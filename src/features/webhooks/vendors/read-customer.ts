import { customerEvents } from '../../../core/shop/customer-events.js';
import type { ConsentSource } from '../../../core/shop/profile/consent-answers.js';
import type { ProfileStatement } from '../../../core/shop/profile/decide.js';
import { readProfile, type StatedProfile } from '../../../core/shop/profile/fields.js';
import { consentsOf } from '../../../core/shop/profile/lists/dated-row.js';
import { LIST_FIELD } from '../../../core/shop/profile/lists/list-row.js';
import { contactOf } from '../../../core/shop/profile/lists/profile-difference.js';
import { isPartOf, withEmptyParts } from '../../../core/shop/profile/partial-address.js';
import { STATED_TAGS_MAX, type StatedTags } from '../../../core/shop/profile/tags.js';
import { BadLine } from '../../../sources/bad-line.js';
import { listCellsOf } from '../../../sources/customer-list-cells.js';
import type { KeyedEvent } from '../../../sources/keyed-event.js';
import { recordEventsOf } from '../../../sources/record-events.js';
import { fieldWarning } from '../../profiles/warnings.js';
import type { DeliveredCustomer } from '../../reports/delivered-customer.js';
import { DeliveredRecord, plainEvent } from './delivered-record.js';
import type { DeliveryWrite, Meaning } from './delivery.js';
import { type Content, type Payload, textIn } from './envelope.js';

/** Reads a customer as a row of a dated list. Notes are no part of a statement, so only an import stores them. */
export function readCustomer(record: DeliveredRecord, asOfMs: number, content: Content): Meaning {
  return record.map((customerId, keyed) => {
    const events = keyed.map(plainEvent);
    const row = listCellsOf(record.cells, record.chosen.mapping);
    const registration = events.find(({ type }) => type === 'registered')!;
    const statement = {
      consents: consentsOf(events, row),
      consentSource: consentSourceOf(record, customerId),
      // Date a creation a millisecond earlier, so that a change in the same second wins. Vendors send whole seconds.
      asOfMs: content.isCreation ? asOfMs - 1 : asOfMs,
      registeredAtMs: registration.occurredAtMs,
    };
    // Stripe repeats an unchanged address for ever, so that dates from the registration.
    const isStale = content.previous !== undefined && !Object.hasOwn(content.previous, 'email');
    const customer = { ...record.customer(customerId, keyed), ...(!isStale && { asOfMs }) };
    const contact = contactOf(registration, row);
    const { previous, object } = content;
    const emptyEmail = row.lacksEmail && (previous === undefined || previous.email) ? 'none' : undefined;
    if (previous === undefined) {
      // A shop sends the whole address, so a part that it lacks is empty.
      if (contact.address) contact.address = withEmptyParts(contact.address);
      const write = profileWrite(record, customer, contact, { ...statement, emptyEmail });
      // Leave the tags alone unless the payload lists them all. Newer versions of Shopify's API omit `tags`.
      if (!row.hasAllTags || object.tags == null) return [write];
      // Write the tags separately, so that a rule that refuses a tag does not keep the contact data out.
      const tags = { ...tagsOf(record, 'all', customerId, keyed), sinceMs: statement.registeredAtMs };
      return [write, profileWrite(record, customer, {}, { consents: [], asOfMs: statement.asOfMs, tags })];
    }
    // Date unchanged fields at the registration, so that a payment provider's stale values do not replace what the shop
    // knows.
    const fields = Object.entries(contact);
    const old = Object.fromEntries(fields.filter(([field]) => !Object.hasOwn(previous, field)));
    const fresh = Object.fromEntries(fields.filter(([field]) => Object.hasOwn(previous, field)));
    const version = { source: record.source.vendor, account: textIn(object.id), atMs: statement.asOfMs };
    const oldAsOfMs = Math.min(registration.occurredAtMs ?? asOfMs, asOfMs);
    const repeat = profileWrite(record, customer, old, { ...statement, asOfMs: oldAsOfMs, version });
    if (Object.keys(fresh).length === 0 && !emptyEmail) return [repeat];
    // Date the change a millisecond later, so that it wins over records of the same second that only repeat the field.
    const change = { ...version, atMs: asOfMs + 1, previous: previousContactOf(record, object, previous) };
    // If the previous address had the missing parts, they were emptied.
    if (fresh.address && isPartOf(fresh.address, change.previous.address))
      fresh.address = withEmptyParts(fresh.address);
    return [
      repeat,
      profileWrite(record, customer, fresh, {
        ...statement,
        emptyEmail,
        asOfMs: change.atMs,
        version: change,
      }),
    ];
  });
}

/**
 * Returns the contact data from before the change. `previous` has only the changed parts of an address. Unreadable data
 * gives an empty result, so that the new values are still stored.
 */
function previousContactOf(
  { source, chosen }: DeliveredRecord,
  object: Payload,
  previous: Payload,
): StatedProfile {
  const address = previous.address && { ...Object(object.address), ...Object(previous.address) };
  try {
    const { cells } = new DeliveredRecord(source, { ...object, ...previous, address }, chosen);
    const { events } = recordEventsOf({ record: cells, perOf: () => 'row' }, chosen);
    const { profile } = readProfile(Object(events.find(({ type }) => type === 'registered')?.data));
    return profile.address ? { ...profile, address: withEmptyParts(profile.address) } : profile;
  } catch (thrown) {
    if (thrown instanceof BadLine) return {};
    throw thrown;
  }
}

/**
 * Reads a webhook about added or removed tags. The record has only the customer's number and the tags that have
 * changed. It does not bring a removed person back.
 */
export function readTagChange(record: DeliveredRecord, asOfMs: number, { kind }: Content): Meaning {
  if (record.person('').number === '') throw new BadLine('it names no customer');
  return record.map((customerId, keyed) => {
    const tags = tagsOf(record, kind === 'tags-added' ? 'added' : 'removed', customerId, keyed);
    // Name the customer by identifier only. Using the number as a customer id could create a second customer.
    const { identifiers, account } = record.customer(customerId, []);
    const customer = { identifiers, account, occurredAtMs: asOfMs, isPassive: true };
    return tags.names.length === 0
      ? []
      : [profileWrite(record, customer, {}, { consents: [], asOfMs, tags })];
  });
}

/**
 * Returns the record's tags, under the same list name that an import of the shop's customers uses. Unusable tags are
 * left out, with a remark.
 */
function tagsOf(
  record: DeliveredRecord,
  kind: StatedTags['kind'],
  customerId: string,
  events: readonly KeyedEvent[],
): StatedTags {
  const { source, chosen, cells } = record;
  const given = events.filter(({ type }) => type === 'tagged');
  const names = given
    .flatMap(({ data }) => customerEvents.tagged.safeParse(data).data?.tag ?? [])
    .slice(0, STATED_TAGS_MAX);
  const cause = given.length > STATED_TAGS_MAX ? 'too-many-tags' : 'left-out';
  for (const { code, message } of fieldWarning(cause, names.length < given.length ? ['tags'] : []))
    cells.remark({ code, text: () => message });
  const list = { name: chosen.name, ...(source.shop !== '' && { source: source.shop }) };
  return {
    // A tag beyond the limit is still set at the shop, so it must not be removed here.
    kind: kind === 'all' && given.length > STATED_TAGS_MAX ? 'some' : kind,
    names,
    metadata: { source: source.vendor, customerNumber: record.person(customerId).number, [LIST_FIELD]: list },
  };
}

/** A consent states only the phone number that it is given for, and does not bring a removed person back. */
export function readConsent(record: DeliveredRecord, asOfMs: number): Meaning {
  return record.map((customerId, events) => {
    const consents = consentsOf(events.map(plainEvent), listCellsOf(record.cells, record.chosen.mapping));
    const customer = { ...record.customer(customerId, []), occurredAtMs: asOfMs };
    const optOutPhone = record.person(customerId).phone || undefined;
    const contact = optOutPhone && consents.some(({ isGiven }) => isGiven) ? { phone: optOutPhone } : {};
    const statement = { consents, consentSource: consentSourceOf(record, customerId), asOfMs };
    return consents.length === 0
      ? []
      : [{ ...profileWrite(record, customer, contact, statement), optOutPhone }];
  });
}

function consentSourceOf(record: DeliveredRecord, customerId: string): ConsentSource {
  const { vendor, shop } = record.source;
  return { name: vendor, shop, account: record.person(customerId).number };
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

/** Builds the write for a profile statement. Unusable contact data is left out, with a remark. */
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
