import { type DeliveredRecord, plainEvent } from './delivered-record.js';
import type { Meaning } from './delivery.js';

/**
 * Reads a payload through the write key's own mapping.
 * @param number the vendor's id of the payload's customer. If the mapping chooses it, it leads to that customer's person.
 */
export function readMappedEvents(record: DeliveredRecord, number: string): Meaning {
  const { vendor } = record.source;
  const { aggregate } = record.chosen.mapping;
  return record.map((customerId, events) => {
    const person = {
      ...record.person(customerId),
      ...(customerId === number && { vendor, number, isIdChosen: false }),
    };
    const customer = record.customer(customerId, events, person);
    return events.map((event) => ({
      kind: 'event',
      customer,
      aggregate,
      appendId: record.idOf(event),
      event: plainEvent(event),
    }));
  });
}
