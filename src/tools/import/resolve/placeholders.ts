/** Records whose email address identifies nobody, such as `noemail@example.com`. */

import { canonicalJson } from '../../../lib/canonical-json.js';
import { derivedCustomerId } from '../../../sources/person.js';
import type { NumberedAppend } from '../imported-append.js';
import type { PersonRecord } from './person-record.js';
import { mainAppendOf } from './record-facts.js';

export function withoutEmail(appends: readonly NumberedAppend[]): NumberedAppend[] {
  return appends
    .filter(({ events }) => events[0]?.type !== 'email-changed')
    .map((append) => ({
      ...append,
      events: append.events.map((event) => {
        if (event.type !== 'registered') return event;
        const { email: _, ...data } = Object(event.data);
        return { ...event, data };
      }),
    }));
}

/** The customer of a record without any usable identifier. The next import derives the same id. */
export function unnamedCustomerId(record: PersonRecord): string {
  const { vendor, source, number } = record.person;
  if (number !== '') return derivedCustomerId(vendor, source, number);
  const { appendId, events, row } = mainAppendOf(record);
  const first = events[0];
  return derivedCustomerId(vendor, appendId, first?.occurredAt, row && canonicalJson(first?.data ?? null));
}
