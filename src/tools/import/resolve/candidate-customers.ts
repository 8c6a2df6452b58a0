import type { CallOptions, Client } from '../../../client/types.js';
import { LIMITS } from '../../../core/limits.js';
import { normalEmail, normalOrderId } from '../../../core/model/normal-forms.js';
import { fieldOf } from '../../../core/shop/profile/lists/list-history.js';
import { hasOnlyPhone } from '../../../sources/person.js';
import type { StoredStreams } from '../compare/stored-streams.js';
import type { Remarks } from '../report/remarks.js';
import { type CustomerNumbers, isNamedByNumber, readCustomerNumbers } from './customer-numbers.js';
import { COMMON_ID, IndexLookup, isCommon } from './index-lookup.js';
import { type KnownCustomer, storedCustomer } from './known-customer.js';
import { NOT_CHECKED } from './match-remarks.js';
import { localBuyerId, provesNumber } from './number-match.js';
import { idOf, orderOf, type PersonRecord, type Resolution } from './person-record.js';
import { phoneEnding } from './phone-numbers.js';

/** The stored customers that a record may belong to. */
export interface Evidence {
  /** The customer with the record's own id. */
  readonly own: KnownCustomer | 'removed' | undefined;
  /** Other customers who have an order with the same number. */
  readonly byOrder: readonly KnownCustomer[];
  readonly byNumber: KnownCustomer | undefined;
  /** Other customers that have the same customer number as `own`. */
  readonly duplicates: readonly KnownCustomer[];
  readonly byEmail: readonly KnownCustomer[];
  readonly byPhone: readonly KnownCustomer[];
}

/** A record together with its candidates and the customer that was chosen for it. */
export interface ResolvedRecord<Item extends PersonRecord = PersonRecord> {
  readonly record: Item;
  readonly evidence: Evidence;
  readonly resolution: Resolution;
}

export function customersIn({
  own,
  byNumber,
  byOrder,
  duplicates,
  byEmail,
  byPhone,
}: Evidence): KnownCustomer[] {
  return [own, byNumber, ...byOrder, ...duplicates, ...byEmail, ...byPhone].filter(
    (one) => typeof one === 'object',
  );
}

/** Looks up what the store knows about the persons of many records at once. */
export class EvidenceFinder {
  /** Whether a lookup was incomplete, because the import lacks a right or has reached a limit. */
  readonly #client: Pick<Client, 'find' | 'subscribe'>;
  readonly #callOptions: CallOptions;
  readonly #streams: StoredStreams;
  readonly #remarks: Remarks;
  readonly #orders: IndexLookup;
  readonly #emails: IndexLookup;
  readonly #phones: IndexLookup;
  #numbers: CustomerNumbers | undefined;

  constructor(
    client: Pick<Client, 'find' | 'subscribe'>,
    callOptions: CallOptions,
    streams: StoredStreams,
    remarks: Remarks,
  ) {
    this.#client = client;
    this.#callOptions = callOptions;
    this.#streams = streams;
    this.#remarks = remarks;
    this.#orders = new IndexLookup(client, callOptions, 'order', normalOrderId);
    this.#emails = new IndexLookup(client, callOptions, 'email', normalEmail);
    this.#phones = new IndexLookup(client, callOptions, 'phone', phoneEnding);
  }

  get hasPhoneIndex(): boolean {
    return this.#phones.refusal === undefined;
  }

  get hasEmailIndex(): boolean {
    return this.#emails.refusal === undefined;
  }

  async find(records: readonly PersonRecord[]): Promise<Evidence[]> {
    const { vendor } = records[0]!.person;
    const customers = new Map<string, KnownCustomer | 'removed' | undefined>();
    const found = (id: string | undefined) => {
      const customer = id === undefined ? undefined : customers.get(id);
      return customer === undefined || customer === 'removed' ? [] : [customer];
    };
    await this.#load(records.map(idOf), vendor, customers);
    const wanted = records.map((record) => keysToLookUp(record, found(idOf(record))[0]));
    const dependsOnPhone = records.some(
      ({ person, appends }, at) =>
        wanted[at]!.phone !== '' && (person.email === '' || appends[0]!.row !== undefined),
    );
    const [orders, emails, phones] = await Promise.all([
      this.#orders.find(wanted.map(({ order }) => order)),
      this.#emails.find(wanted.map(({ email }) => email)),
      this.#phones.find(
        wanted.map(({ phone }) => phone),
        dependsOnPhone,
      ),
    ]);
    if (wanted.some(({ number, ownNumber }) => number !== '' || ownNumber !== ''))
      this.#numbers ??= await readCustomerNumbers(this.#client, this.#callOptions, records[0]!.person);

    const candidates = wanted.map(({ order, email, phone, number, ownNumber }, at) => {
      const record = records[at]!;
      const others = (ids: readonly (string | undefined)[] = []) =>
        [...new Set(ids)].filter((id): id is string => id !== undefined && id !== idOf(record));
      // Colleagues share a phone number, which matters only if the record has no address.
      const byContact = record.person.email === '' ? phones.get(phone) : emails.get(email);
      if (isCommon(orders.get(order)) || isCommon(byContact))
        this.#remarks.add(COMMON_ID, record.appends[0]!);
      // Older versions stored the phone number of an order only as the customer id.
      const phoneIds = phone === '' ? [] : [...(phones.get(phone) ?? []), phone, record.person.writtenPhone];
      return {
        order: others(orders.get(order)),
        email: others(emails.get(email)),
        phone: others(phoneIds),
        number: others([this.#numbers?.customerIds.get(number) ?? number]),
        local: others([
          ...(this.#numbers?.local.get(number) ?? []),
          // The feed's numbers leave out customers who have only orders without an address.
          number !== '' && record.person.isNumberLocal ? localBuyerId(record.person) : undefined,
        ]),
        duplicates: others([
          this.#numbers?.customerIds.get(ownNumber),
          this.#numbers?.duplicates.get(ownNumber),
        ]),
      };
    });
    await this.#load(
      candidates.flatMap((ids) => Object.values(ids).flat()),
      vendor,
      customers,
    );
    if (this.#numbers?.isComplete === false) this.#remarks.add(NOT_CHECKED, records[0]!.appends[0]!);
    return candidates.map(({ order, email, phone, number, local, duplicates }, at) => ({
      own: customers.get(idOf(records[at]!)),
      byOrder: order.flatMap(found),
      byNumber: bestByNumber(records[at]!, [
        ...number
          .flatMap(found)
          .filter(
            (customer) =>
              this.#numbers?.customerIds.has(wanted[at]!.number) ||
              isNamedByNumber(customer, records[at]!.person),
          ),
        ...local.flatMap(found),
      ]),
      duplicates: duplicates.flatMap(found),
      // Skip a profile that has only borrowed a sale's contact address, which may belong to somebody else.
      byEmail: email.flatMap(found).filter(({ hasStandIn }) => !hasStandIn),
      byPhone: phone.flatMap(found),
    }));
  }

  async #load(
    customerIds: readonly string[],
    vendor: string | undefined,
    customers: Map<string, KnownCustomer | 'removed' | undefined>,
  ): Promise<void> {
    const ids = [...new Set(customerIds)].filter((id) => !customers.has(id) && isCustomerId(id));
    const streams = await this.#streams.read(
      ids.map((customerId) => ({ customerId, aggregate: 'customer' })),
    );
    for (const [{ customerId }, stream] of streams) {
      const { status } = stream;
      const customer = status === 'found' ? storedCustomer(customerId, stream, vendor) : undefined;
      customers.set(customerId, status === 'removed' ? status : customer);
    }
  }
}

function bestByNumber(record: PersonRecord, customers: readonly KnownCustomer[]): KnownCustomer | undefined {
  return customers.find((customer) => provesNumber(customer, record)) ?? customers[0];
}

/** Reads customers by id, including ones without events. */
export async function readCustomers(
  streams: StoredStreams,
  customerIds: readonly string[],
  vendor: string | undefined,
): Promise<Map<string, KnownCustomer>> {
  const ids = [...new Set(customerIds)].filter(isCustomerId);
  const read = await streams.read(ids.map((customerId) => ({ customerId, aggregate: 'customer' })));
  return new Map(
    [...read].map(([{ customerId }, stream]) => [customerId, storedCustomer(customerId, stream, vendor)]),
  );
}

/** Whether the text is a valid customer id. An invalid one is not looked up; the node refuses its line later. */
export function isCustomerId(text: string): boolean {
  return text !== '' && Buffer.byteLength(text) <= LIMITS.customerIdBytesMax && !/\p{Cc}/u.test(text);
}

/**
 * Returns the keys to look up for a record. A key is empty if the customer with the record's id makes its lookup
 * unnecessary.
 */
function keysToLookUp(record: PersonRecord, own: KnownCustomer | undefined) {
  const { email, phone, number } = record.person;
  const order = orderOf(record);
  const orderId = order && fieldOf(order.events[0]!, 'orderId');
  const hasOrder = own?.orderIds?.has(orderId);
  // Events without the `imported` mark may come from an old release, which could store one person under two ids.
  const mayBeDuplicate = own?.events[0] !== undefined && !own.events[0].imported;
  const key = (text: unknown) => (typeof text === 'string' && isCustomerId(text) ? text : '');
  return {
    order: hasOrder && !mayBeDuplicate ? '' : key(orderId),
    email: own?.email === email ? '' : key(email),
    phone:
      own === undefined || mayBeDuplicate || (hasOnlyPhone(record.person) && !hasOrder) ? key(phone) : '',
    number: own?.numbers.includes(number) ? '' : number,
    ownNumber: mayBeDuplicate && own.numbers.includes(number) ? number : '',
  };
}
