import { isProvider } from '../../../core/shop/vendors.js';
import { accountOf, idBesideLocalNumber } from '../../../sources/person.js';
import type { StoredStream, StoredStreams } from '../compare/stored-streams.js';
import type { NumberedAppend } from '../imported-append.js';
import { isCustomerId } from './candidate-customers.js';
import { storedCustomer } from './known-customer.js';
import { idFromNumber, provesNumber } from './number-match.js';
import { idOf, type PersonRecord } from './person-record.js';

/**
 * A record without an email address has its number as its customer id. If that number is local on either side, the id
 * may be a stranger's already. This then replaces it in place with a derived one.
 */
export async function replaceLocalIds(
  window: readonly NumberedAppend[][],
  streams: StoredStreams,
): Promise<void> {
  const records = window.flatMap((appends) => {
    const { person, customerId } = appends[0]!;
    if (person?.number !== customerId || person.isIdChosen || !isCustomerId(customerId)) return [];
    const { vendor, source, isNumberLocal } = person;
    if (isProvider(vendor) && !isNumberLocal) return [];
    const derivedId = isNumberLocal
      ? idFromNumber({ person, appends })
      : idBesideLocalNumber(vendor, source, customerId);
    const derived = { customerId: derivedId, aggregate: 'customer' };
    return { person, appends, derived, numbered: { customerId, aggregate: 'customer' } };
  });
  if (records.length === 0) return;
  const stored = await streams.readIfAllowed(records.flatMap(({ derived, numbered }) => [derived, numbered]));
  // Without the right to read, another id could bring back a removed customer, or store a sale twice.
  if (stored === undefined) return;
  for (const record of records) {
    const { derived, numbered, appends } = record;
    if (stored.get(derived)!.status === 'not_found' && keepsId(record, stored.get(numbered)!)) continue;
    for (const append of appends) Object.assign(append, { customerId: derived.customerId });
  }
}

function keepsId(record: PersonRecord, stream: StoredStream): boolean {
  const { person } = record;
  if (stream.status === 'removed') return true;
  // A mapping of shop accounts gives opaque ids. The node makes those only for an identifier.
  if (stream.status === 'not_found')
    return !(person.isNumberLocal && accountOf({ ...person, isNumberLocal: false }));
  const local = stream.events.find(({ metadata }) => metadata.localNumber === person.number);
  if (local === undefined && !person.isNumberLocal) return true;
  const vendor = person.isNumberLocal ? person.vendor : String(local!.metadata.source);
  return provesNumber(storedCustomer(idOf(record), stream, vendor), record);
}
