import type { ReadyMapping } from './ready-mapping.js';
import { REGISTERED } from './registered.js';

const metadata = {
  source: { value: 'hubspot' },
  customerNumber: { column: 'customerNumber', as: 'code' },
} as const;

const YES = ['true', 'yes', 'Opted Out'];

type Event = ReadyMapping['events'][number];

/** HubSpot exports opt-outs. The absence of an opt-out is not a consent. */
function optOut(column: string, more: NonNullable<Event['when']>): Event {
  return {
    type: 'consent-withdrawn',
    key: 'withdrawal-email',
    when: [{ column, is: YES }, ...more],
    data: { purpose: { value: 'email-marketing' } },
  };
}

/** Contacts as HubSpot exports them. */
export const HUBSPOT_CONTACTS: ReadyMapping = {
  recognisedBy: ['customerNumber', 'email', 'firstName', 'createdAt'],
  columns: {
    customerNumber: ['Record ID', 'Record ID - Contact', 'Contact ID', 'Datensatz-ID'],
    email: ['Email', 'E-Mail', 'E-Mail-Adresse'],
    firstName: ['First Name', 'Vorname'],
    lastName: ['Last Name', 'Nachname'],
    phone: ['Phone Number', 'Mobile Phone Number', 'Telefonnummer'],
    createdAt: ['Create Date', 'Created Date', 'Erstellungsdatum'],
    street: ['Street Address', 'Street Address 1', 'Straße und Hausnummer'],
    city: ['City', 'Ort', 'Stadt'],
    region: ['State/Region', 'Bundesland/Region'],
    country: ['Country/Region', 'Country', 'Land/Region', 'Land'],
    zip: ['Postal Code', 'Postleitzahl'],
    stage: ['Lifecycle Stage', 'Lifecycle-Phase'],
    unsubscribed: 'Unsubscribed from all email',
    optedOut: 'Opted out of email: Marketing Information',
  },
  customerId: ['email', 'customerNumber'],
  timeZone: 'UTC',
  metadata,
  events: [
    REGISTERED,
    optOut('unsubscribed', []),
    optOut('optedOut', [{ column: 'unsubscribed', isNot: YES }]),
    {
      type: 'tagged',
      key: 'tag-{stage}',
      when: [{ column: 'stage', given: true }],
      data: { tag: 'stage' },
    },
  ],
};
