/**
 * Earlier releases took local numbers for a vendor's, and so stored the rows of two people for one customer. The import
 * does not split such a customer: it may be one person after all, and nothing says whose its later events are.
 */
import { consentEvents } from '../../../../core/shop/profile/lists/consent-difference.js';
import {
  fieldOf,
  GIVEN,
  isAboutProfile,
  latestEventOf,
  listDateOf,
  WITHDRAWN,
} from '../../../../core/shop/profile/lists/list-history.js';
import type { RowEvent, StoredEvent } from '../../../../core/shop/profile/lists/list-row.js';
import type { ComparedRow } from '../../../../core/shop/profile/lists/row-difference.js';
import { areConnected, type Contact, contactIn, NOBODY } from '../../../../core/shop/shared-numbers.js';
import { counted } from '../../../../lib/text/printable.js';
import type { Remark } from '../../../../sources/remark.js';

/**
 * Customers that the warning `mixed-lists` names. Past this limit, the next import names more, once these are
 * separated.
 */
const NAMED_CUSTOMERS_MAX = 1000;

/** Whether the customer has a row with this row's local number that no chain of common values connects to it. */
export function hasRowOfStranger({ events, row, history }: ComparedRow): boolean {
  if (row.metadata.localNumber === undefined) return false;
  const stated = contactIn(events.filter(isAboutProfile), NOBODY);
  if (stated.name === '') return false;
  const others = new Set(versionsIn(history.own));
  const same = [stated];
  for (const contact of same)
    for (const other of others)
      if (areConnected(contact, other, String(row.metadata.localNumber)) && others.delete(other))
        same.push(other);
  return [...others].some(({ name, isAsVendor }) => name !== '' && isAsVendor);
}

/** Returns withdrawals of the consents that the stranger's row may have given, and that this row does not answer. */
export function doubtfulConsents({ events, row, history }: ComparedRow): RowEvent[] {
  return history.own.flatMap((event) => {
    if (event.type !== GIVEN) return [];
    const purpose = String(fieldOf(event, 'purpose'));
    const refusal = row.refusals.get(purpose);
    // An undated row withdraws the consent by itself. A dated no may be older than the stranger's yes.
    const isAnswered =
      (refusal !== undefined && row.list.asOfMs === undefined) ||
      events.some((other) => fieldOf(other, 'purpose') === purpose);
    const isInForce = latestEventOf(consentEvents(history.events, purpose)) === event;
    return isInForce && !isAnswered ? { type: WITHDRAWN, data: { purpose } } : [];
  });
}

/** The warning about mixed customers. It collects their ids, so imports cannot share one. */
export class MixedCustomers implements Remark {
  readonly code = 'mixed-lists';
  readonly #customerIds = new Set<string>();

  add(customerId: string): void {
    if (this.#customerIds.size < NAMED_CUSTOMERS_MAX) this.#customerIds.add(customerId);
  }

  text(count: number): string {
    return (
      `The customer of ${counted(count, 'row')} also has a row with another name and address. An earlier version may have ` +
      'joined two people by their number in two lists, so the consents from those lists that this file does not confirm ' +
      'are withdrawn. To separate the people, save what `ringfold events ID` shows of other sources, ' +
      'run `ringfold remove ID --alone`, and import all their files with --on-removed restore. The withdrawals may then ' +
      'bind both people, so report a consent that still holds with the current time as `at`. ' +
      `The customers: ${[...this.#customerIds].join(', ')}.`
    );
  }
}

/** Returns the row as each import has left it, and whether that import stored its number as the vendor's. */
function versionsIn(own: readonly StoredEvent[]): (Contact & { isAsVendor: boolean })[] {
  let last = NOBODY;
  let lastDateMs: number | undefined;
  return [...Map.groupBy(own.filter(isAboutProfile), ({ appendId }) => appendId).values()].map((events) => {
    const first = events[0]!;
    const dateMs = listDateOf(first);
    // If two lists have one date, each field keeps the greater value. So a missing event shows no common value.
    const earlier = dateMs !== undefined && dateMs === lastDateMs ? NOBODY : last;
    const version = contactIn(events, earlier);
    // A list without a column for phone numbers leaves the stored number, so it connects only rows without an address.
    last = { ...version, phone: version.email === '' ? version.phone : '' };
    lastDateMs = dateMs;
    return { ...last, isAsVendor: first.metadata.customerNumber !== undefined };
  });
}
