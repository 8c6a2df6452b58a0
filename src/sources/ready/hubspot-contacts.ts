import type { ReadyMapping } from './ready-mapping.js';
import { REGISTERED } from './registered-event.js';

/** The translations of `true` that spreadsheets write when they save a file. */
const TRUE = 'true wahr vrai verdadero verdadeiro vero waar sant sand sann tosi prawda pravda igaz'.split(
  ' ',
);
const YES = [...TRUE, 'yes', 'y', 'x', '1', 'ja', 'oui', 'si', 'sim', 'optedout', 'unsubscribed'];
const RECORD_ID = ['Record ID', 'Record ID - Contact', 'Contact ID', 'Datensatz-ID'];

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

/** Contacts as HubSpot exports them, and those of its CRM API. */
export const HUBSPOT_CONTACTS: ReadyMapping = {
  recognisedBy: [
    [...RECORD_ID, 'properties.createdate', 'properties.hs_object_id'],
    'email',
    ['firstName', 'properties.email'],
    ['createdAt', 'properties.email'],
  ],
  columns: {
    customerNumber: [...RECORD_ID, 'properties.hs_object_id', 'id'],
    email: ['Email', 'E-Mail', 'E-Mail-Adresse', 'properties.email'],
    firstName: ['First Name', 'Vorname', 'properties.firstname'],
    lastName: ['Last Name', 'Nachname', 'properties.lastname'],
    phone: [
      'Phone Number',
      'Mobile Phone Number',
      'Telefonnummer',
      'properties.phone',
      'properties.mobilephone',
    ],
    createdAt: ['Create Date', 'Created Date', 'Erstellungsdatum', 'properties.createdate'],
    street: ['Street Address', 'Street Address 1', 'Straße und Hausnummer', 'properties.address'],
    city: ['City', 'Ort', 'Stadt', 'properties.city'],
    region: ['State/Region', 'Bundesland/Region', 'properties.state'],
    country: ['Country/Region', 'Country', 'Land/Region', 'Land', 'properties.country'],
    zip: ['Postal Code', 'Postleitzahl', 'properties.zip'],
    stage: ['Lifecycle Stage', 'Lifecycle-Phase', 'properties.lifecyclestage'],
    unsubscribed: ['Unsubscribed from all email', 'properties.hs_email_optout'],
    optedOut: 'Opted out of email: Marketing Information',
  },
  customerId: ['email', 'customerNumber'],
  timeZone: 'UTC',
  consentWords: { unsubscribed: YES, optedOut: YES },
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
