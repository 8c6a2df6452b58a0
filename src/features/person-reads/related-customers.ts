/** Customers outside a person who may have its data: they have paid or once held one of its sales, or have its vendor's number. */
import type { CallContext } from '../../core/customer-store.js';
import { customerHash } from '../../core/hash.js';
import { customer as customerAggregate } from '../../core/shop/customer.js';
import type { CustomerSearch } from '../../core/shop/possibly-related-customers.js';
import { RETRACTED_NAME } from '../../core/shop/profile/billing-names.js';
import { isByContact } from '../../core/shop/provisional-link-evidence.js';
import { NAMING_EVENTS } from '../../core/shop/sales/buyer-names.js';
import { derivedId } from '../../core/shop/sales/derived-ids.js';
import { saleNameOf } from '../../core/shop/sales/suppression-names.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { shortSha256 } from '../../lib/binary/sha256.js';
import { uuidBytes } from '../../lib/uuid/uuid.js';
import { type FeatureCalls, findAll, LINEARIZABLE, STREAM_EXISTS } from '../base/reserved-streams.js';
import { identity, namedSalesIndex } from '../identity/aggregates.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { EMAIL } from '../identity/identifiers.js';
import { IDENTITY_LIMITS } from '../identity/limits.js';
import { isKnown } from '../identity/person-graph.js';
import { candidatesForSale, entriesHeldBy, withCustomerEvents } from '../identity/sales-for-removal.js';
import type { IdentityServices } from '../identity/services.js';
import {
  identifierOf,
  numberedCustomers,
  numbersOf,
  vendorNumbersOf,
} from '../identity/vendor-number-lookup.js';

const SEARCHES_AT_ONCE_MAX = 16;

/** Records that a sale has named the customer, although another one holds it. A repeat adds nothing. */
export async function recordNamedSale(
  { streams }: IdentityServices,
  { customerId, sinceMs }: CustomerIdentity,
  sale: string,
  context: CallContext,
): Promise<void> {
  const events = [{ type: 'sale-named', data: { sale } }] as const;
  const appendId = uuidBytes(derivedId(shortSha256, `ringfold named sale\0${sinceMs}\0${sale}`))!;
  await streams.append(customerId, identity, { events, expected: STREAM_EXISTS, appendId }, context);
}

/**
 * Returns the sorted ids of the related customers.
 * @throws UNAVAILABLE while an index is unavailable
 */
export async function relatedCustomers(
  services: IdentityServices,
  person: readonly CustomerIdentity[],
  context: CallContext,
): Promise<string[]> {
  const search = new RelatedSearch(services, person, context);
  const buyers = await withCustomerEvents(services, person, context);
  for (const customer of new Set([...person.filter(isKnown), ...buyers])) await search.from(customer);
  return [...search.foundIds].sort();
}

/** The lookups that find customers by the email address or phone number in their profiles. */
export function profileSearch(
  calls: Pick<FeatureCalls, 'get' | 'find'>,
  context: CallContext,
): Pick<CustomerSearch, 'stateOf' | 'find'> {
  return {
    async stateOf(customerId) {
      const found = await calls.get({ customerId, aggregateType: 'customer', ...LINEARIZABLE }, context);
      return found.status === 'found' ? parseJsonBytes(found.state) : {};
    },
    async find({ kind: index, value }) {
      const customerIds: string[] = [];
      for await (const { customerId } of findAll(calls, index, { equals: value }, context))
        customerIds.push(customerId);
      return customerIds;
    },
  };
}

class RelatedSearch {
  readonly foundIds = new Set<string>();
  readonly #services: IdentityServices;
  readonly #ownIds: ReadonlySet<string>;
  readonly #context: CallContext;
  readonly #searches = new Semaphore(SEARCHES_AT_ONCE_MAX);
  /** Caches the results of `#salesOf`, by customer id. */
  readonly #sales = new Map<string, Promise<Set<string>>>();

  constructor(services: IdentityServices, person: readonly CustomerIdentity[], context: CallContext) {
    this.#services = services;
    this.#ownIds = new Set(person.map(({ customerId }) => customerId));
    this.#context = context;
  }

  async from(customer: CustomerIdentity): Promise<void> {
    const all = await this.#salesOf(customer.customerId);
    const sales = [...all].slice(-IDENTITY_LIMITS.searchedSalesMax);
    if (sales.length < all.size) this.#services.drops.record('related-sales');
    await Promise.all(sales.map((sale) => this.#searches.run(() => this.#bySale(sale))));
    if (!isKnown(customer)) return;
    await this.#byFormerContacts(customer);
    const numbers = [
      ...vendorNumbersOf(customer),
      ...(await numbersOf(this.#services, customer.customerId, this.#context)),
    ];
    for (const number of numbers.filter(
      (one) => identifierOf(one) !== undefined && Object(one).origin !== 'contact',
    ))
      for await (const { customerId } of numberedCustomers(this.#services, number, this.#context))
        if (!this.#ownIds.has(customerId)) this.foundIds.add(customerId);
  }

  /**
   * Finds guests that a contact once linked to the customer. If one has nothing else, it may be the person's second
   * address.
   */
  async #byFormerContacts({ customerId }: CustomerIdentity): Promise<void> {
    const { streams, identities } = this.#services;
    for await (const { type, data } of streams.events(customerId, identity, this.#context)) {
      if (type !== 'linked' || !isByContact(data) || this.#ownIds.has(data.customerId)) continue;
      const guest = await identities.read(data.customerId, this.#context);
      const isBare = guest.links.length === 0 && guest.identifiers.every(({ kind }) => kind === EMAIL);
      if (guest.revision === undefined || !isBare) continue;
      if ((await identities.presence({ ...guest, isIdentified: false }, this.#context)) !== 'found')
        this.foundIds.add(guest.customerId);
    }
  }

  async #bySale(sale: string): Promise<void> {
    const { streams } = this.#services;
    const candidateIds = new Set((await candidatesForSale(this.#services, sale, this.#context)).customerIds);
    const keys = { equals: customerHash('', sale) };
    for await (const { customerId } of findAll(streams.calls, namedSalesIndex.name, keys, this.#context))
      candidateIds.add(customerId);
    for (const id of candidateIds)
      if (
        !this.#ownIds.has(id) &&
        (await this.#salesOf(id)).has(sale) &&
        !(await this.#wasMistaken(id, sale))
      )
        this.foundIds.add(id);
  }

  /**
   * Whether the sale has left the customer, a billing name was retracted, and the remaining names are not the person's. A
   * customer without a name stays listed, because its email address may be the person's, with a typo.
   */
  async #wasMistaken(customerId: string, sale: string): Promise<boolean> {
    const entries = await entriesHeldBy(this.#services, customerId, this.#context);
    const copies = entries.filter((entry) => saleNameOf(entry) === sale);
    if (copies.length === 0 || copies.some(({ move }) => move !== 'out')) return false;
    const names = await this.#namesOf([customerId]);
    if (!names.delete(RETRACTED_NAME) || names.size === 0) return false;
    const own = [...(await this.#namesOf(this.#ownIds))];
    return own.length > 0 && !own.some((name) => names.has(name));
  }

  async #namesOf(customerIds: Iterable<string>): Promise<Set<string>> {
    const names = new Set<string>();
    for (const id of customerIds)
      for await (const { type, data } of this.#services.streams.events(
        id,
        customerAggregate,
        this.#context,
      )) {
        const name = NAMING_EVENTS.includes(type) ? Object(data).name : undefined;
        if (typeof name === 'string') names.add(name.toLowerCase());
      }
    return names;
  }

  /** Returns the sales that a customer holds, has held, or was named on. */
  #salesOf(customerId: string): Promise<Set<string>> {
    const read = async () => {
      const claims = await entriesHeldBy(this.#services, customerId, this.#context);
      const sales = new Set(claims.flatMap((claim) => saleNameOf(claim) ?? []));
      for await (const { type, data } of this.#services.streams.events(customerId, identity, this.#context))
        if (type === 'sale-named') sales.add(data.sale);
      return sales;
    };
    if (!this.#sales.has(customerId)) this.#sales.set(customerId, read());
    return this.#sales.get(customerId)!;
  }
}
