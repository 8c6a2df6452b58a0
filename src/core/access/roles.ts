import { SEGMENTS_AGGREGATE } from '../reserved-names.js';
import { ALL, NO_RIGHTS, type Rights } from './account.js';
import { CUSTOMER, eventRight } from './fine-grained-rights.js';

/** The events that the forms on a person's page in the console append. */
const SUPPORT_EVENTS = [
  'note-added',
  'tagged',
  'untagged',
  'name-changed',
  'email-changed',
  'phone-changed',
  'address-changed',
  'traits-changed',
  'consent-given',
  'consent-withdrawn',
  // Reporting a profile or a consent for a new user also appends this event.
  'registered',
];

/** Shorthands for `ringfold access grant`. An account stores the rights, so a change here affects no existing account. */
export const ROLES = {
  support: {
    ...NO_RIGHTS,
    // Support reads all aggregates, because an access report must have everything that is stored about a person.
    read: [ALL],
    append: SUPPORT_EVENTS.map((type) => eventRight(CUSTOMER, type)),
    links: true,
  },
  marketing: { ...NO_RIGHTS, read: [CUSTOMER, 'activity', SEGMENTS_AGGREGATE], segments: true },
  analyst: { ...NO_RIGHTS, read: [ALL], masked: true },
  app: { ...NO_RIGHTS, read: [ALL], append: [ALL], consumers: [ALL] },
} satisfies Record<string, Rights>;

export type Role = keyof typeof ROLES;
