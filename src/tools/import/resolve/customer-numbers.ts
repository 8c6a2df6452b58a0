import type { CallOptions, Client, RecordedEvent } from '../../../client/types.js';
import { fieldOf } from '../../../core/shop/profile/lists/list-history.js';
import { LIST_FIELD } from '../../../core/shop/profile/lists/list-row.js';
import { holderNumberIn } from '../../../core/shop/vendor-customer-numbers.js';
import { isProvider } from '../../../core/shop/vendors.js';
import type { Person } from '../../../sources/person.js';
import { AppendIds } from '../append-ids.js';
import { readStoredFeed } from '../compare/stored-feed.js';
import type { KnownCustomer } from './known-customer.js';

/**
 * Stored customer numbers per shop that an import loads. Past this limit, the remaining customers are not recognised by
 * their number after a change of email address. The import warns with `people-not-checked`.
 */
const NUMBERS_MAX = 2_000_000;
/**
 * Stored customers with one local number that an import compares. Past this limit, the others are not recognised by
 * their number after a change of email address. The import warns with `people-not-checked`.
 */
const CUSTOMERS_PER_LOCAL_NUMBER_MAX = 8;

/** The stored customers by their number in the shop. No index has these numbers, so they are read from the feed. */
export interface CustomerNumbers {
  readonly customerIds: ReadonlyMap<string, string>;
  /** A second customer with the same number. Earlier versions created one when the email address changed. */
  readonly duplicates: ReadonlyMap<string, string>;
  /** The customers by local number. Each list may have another person under it. */
  readonly local: ReadonlyMap<string, readonly string[]>;
  /** False if there are too many numbers. */
  readonly isComplete: boolean;
}

export async function readCustomerNumbers(
  client: Pick<Client, 'subscribe'>,
  callOptions: CallOptions,
  { vendor, source }: Person,
): Promise<CustomerNumbers> {
  const customerIds = new Map<string, string>();
  const duplicates = new Map<string, string>();
  const local = new Map<string, readonly string[]>();
  let isCrowded = false;
  const hasRoom = () => customerIds.size + local.size <= NUMBERS_MAX;
  const ids = new AppendIds(source);
  // Stripe's payments write no `email-changed`, so their customer numbers are read from the payments themselves.
  const eventTypes = ['registered', isProvider(vendor) ? 'payment-received' : 'email-changed'];
  const isComplete = await readStoredFeed(client, callOptions, eventTypes, (event) => {
    const { metadata, customerId, type } = event;
    const number = holderNumberIn(metadata);
    if (typeof number !== 'string' || metadata.source !== vendor || !isOfSource(event, ids)) return true;
    if (metadata.localNumber !== undefined) {
      const known = local.get(number) ?? [];
      if (known.includes(customerId)) return true;
      if (known.length < CUSTOMERS_PER_LOCAL_NUMBER_MAX) local.set(number, known.concat(customerId));
      else isCrowded = true;
      return hasRoom();
    }
    const other = customerIds.get(number) ?? customerId;
    if (other !== customerId) duplicates.set(number, type === 'registered' ? other : customerId);
    // Prefer a customer list, because an order may be billed to somebody else.
    if (type === 'registered' || !customerIds.has(number)) customerIds.set(number, customerId);
    return hasRoom();
  });
  return { customerIds, duplicates, local, isComplete: isComplete && !isCrowded };
}

/** Whether this customer was created by orders without an email address, with the person's number as its id. */
export function isNamedByNumber({ customerId, events }: KnownCustomer, { vendor, source }: Person): boolean {
  const ids = new AppendIds(source);
  return events.some(
    (event) =>
      event.type === 'order-placed' &&
      event.metadata.source === vendor &&
      (event.metadata.customerNumber ?? event.metadata.localNumber) === customerId &&
      event.appendId === ids.ofKey('customer', `order-${fieldOf(event, 'orderId')}`),
  );
}

/**
 * Whether an event was imported with the same `--source`, as its metadata or append id shows. This matters because two
 * shops may use the same customer numbers.
 */
function isOfSource(event: RecordedEvent, ids: AppendIds): boolean {
  const { type, metadata, appendId } = event;
  if (LIST_FIELD in metadata) return (Object(metadata[LIST_FIELD]).source ?? '') === ids.source;
  // Stripe's numbers are unique among all of its accounts.
  if (type === 'payment-received') return true;
  return (
    appendId ===
    ids.ofKey('customer', type === 'registered' ? 'customer' : `email-${fieldOf(event, 'email')}`)
  );
}
