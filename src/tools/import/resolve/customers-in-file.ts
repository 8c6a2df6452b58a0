import { lruCache } from '../lru-cache.js';
import { type KnownCustomer, united } from './known-customer.js';
import { phoneEnding } from './phone-numbers.js';

const REMEMBERED_MAX = 200_000;
/** A phone number that more customers share is probably the shop's own, and identifies nobody. */
const CUSTOMERS_PER_PHONE_MAX = 20;

/** What earlier records of the file have said about their customers. The store may not show it yet. */
export class CustomersInFile {
  readonly #byId = lruCache<KnownCustomer>(REMEMBERED_MAX);
  readonly #idsByNumber = lruCache<string>(REMEMBERED_MAX);
  readonly #idsByOrder = lruCache<string>(REMEMBERED_MAX);
  /** Maps the last digits of a phone number to the customers that have it. */
  readonly #idsByPhone = lruCache<readonly string[]>(REMEMBERED_MAX);

  /** @param orderKey empty unless the record is an order */
  add(customer: KnownCustomer, orderKey: string): void {
    const { customerId, numbers, phones } = customer;
    const earlier = this.#byId.get(customerId);
    this.#byId.set(customerId, earlier === undefined ? customer : united(earlier, customer));
    if (orderKey !== '' && !this.#idsByOrder.has(orderKey)) this.#idsByOrder.set(orderKey, customerId);
    for (const number of numbers)
      if (!this.#idsByNumber.has(number)) this.#idsByNumber.set(number, customerId);
    for (const ending of phones.map(phoneEnding)) {
      const ids = this.#idsByPhone.get(ending) ?? [];
      if (!ids.includes(customerId) && ids.length < CUSTOMERS_PER_PHONE_MAX)
        this.#idsByPhone.set(ending, [...ids, customerId]);
    }
  }

  /** Returns the customer with this id, combining its stored data with the data from earlier records. */
  withId(customerId: string, stored?: KnownCustomer): KnownCustomer | undefined {
    const inFile = this.#byId.get(customerId);
    return stored && inFile ? united(stored, inFile) : (stored ?? inFile);
  }

  withNumber(number: string): KnownCustomer | undefined {
    return this.#byId.get(this.#idsByNumber.get(number) ?? '');
  }

  withOrder(orderKey: string): KnownCustomer | undefined {
    return this.#byId.get(this.#idsByOrder.get(orderKey) ?? '');
  }

  /** Returns the given stored customers, and the file's customers whose numbers have the same ending. */
  withPhone(phone: string, stored: readonly KnownCustomer[]): KnownCustomer[] {
    const byId = new Map(stored.map((customer) => [customer.customerId, customer]));
    const ids = new Set([...byId.keys(), ...(this.#idsByPhone.get(phoneEnding(phone)) ?? [])]);
    return [...ids].flatMap((id) => this.withId(id, byId.get(id)) ?? []);
  }
}
