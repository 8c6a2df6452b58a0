import type { Person } from '../../../../client/people-types.js';
import type { CallOptions } from '../../../../client/types.js';
import { normalEmail, normalOrderId } from '../../../../core/model/normal-forms.js';
import { isRedacted } from '../../../../core/shop/profile/facts.js';
import { hasStandIn } from '../../../../core/shop/provisional-link-evidence.js';
import type { Buyer } from '../../../../core/shop/sales/order-holders.js';
import { paymentKeysOf, REFERENCING_EVENTS } from '../../../../core/shop/sales/payment-references.js';
import type { Report } from '../../../../core/shop/sales/report.js';
import { searchKeysOf } from '../../../../core/shop/sales/search-keys.js';
import { isKnownSource } from '../../../../core/shop/vendors.js';
import { mapInBatches } from '../../../../lib/async/batches.js';
import { type ImportStore, unlessRefused } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import { IndexLookup, isCommon } from '../../resolve/index-lookup.js';
import { readStoredFeed } from '../stored-feed.js';
import { saleEventOf } from './planned-ledger.js';

/**
 * Stored payment ids that an import loads if the cluster lacks the index `payment`. Past this limit, further payments
 * are not recognised if they are stored under another customer. The import warns with `payments-not-searched`.
 */
const PAYMENT_IDS_MAX = 2_000_000;
const PERSONS_AT_ONCE_MAX = 64;

export interface Candidate {
  readonly customerId: string;
  readonly aggregate: string;
  readonly isLinked: boolean;
  readonly buyer?: Buyer | undefined;
}

/** The customers who may hold a record's sale. The `buyer` fields are set only if the import may change a sale's buyer. */
export interface Holders {
  /** Describes the customer that the record names. */
  readonly buyer: Buyer | undefined;
  readonly candidates: readonly Candidate[];
  /** Whether further customers may have one of its ids. */
  readonly hasMore?: boolean;
}

interface Wanted {
  readonly customerId: string;
  readonly report: Report;
  readonly appends: readonly NumberedAppend[];
}

/** Finds the other customers who have the order number or the payment reference of a record. */
export class OtherHolders {
  /** Whether some stored payments could not be searched. */
  isIncomplete = false;
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #orders: IndexLookup;
  readonly #payments: IndexLookup;
  #allPayments: Promise<Map<string, readonly string[]>> | undefined;

  constructor(store: ImportStore, callOptions: CallOptions) {
    this.#store = store;
    this.#callOptions = callOptions;
    this.#orders = new IndexLookup(store, callOptions, 'order', normalOrderId);
    this.#payments = new IndexLookup(store, callOptions, 'payment', (key) => key);
  }

  /** Whether a model's own index `order` has failed, so that no further orders are searched. */
  get lacksOrders(): boolean {
    return this.#orders.refusal?.code === 'FOLD_FAILED';
  }

  /** Returns the candidates for each of the wanted records. */
  async of(wanted: readonly Wanted[], mayMove: boolean): Promise<Holders[]> {
    if (this.#orders.isEmpty && this.#payments.isEmpty)
      return wanted.map(() => ({ buyer: undefined, candidates: [] }));
    // An undated custom file may have millions of lines, and may number each customer's orders from one.
    const isPlain = ({ report }: Wanted) => report.asOfMs === undefined && !isKnownSource(report.source);
    const keys = wanted.map((one) =>
      isPlain(one) && this.#orders.isEmpty ? { orders: [], payments: [] } : searchKeysOf(one.report),
    );
    const byOrder = await this.#orders.find(keys.flatMap(({ orders }) => orders));
    const byPayment = await this.#findPayments(keys.flatMap(({ payments }) => payments));
    const byKey = keys.map(({ orders, payments }, at) => [
      ...orders
        .map((key) => byOrder.get(key) ?? [])
        .filter((ids) => !(isPlain(wanted[at]!) && isCommon(ids))),
      ...payments.map((key) => byPayment.get(key) ?? []),
    ]);
    const found = byKey.map((ids, at) =>
      [...new Set(ids.flat())].filter((id) => id !== wanted[at]!.customerId),
    );
    const persons = await this.#personsOf(
      wanted.flatMap(({ customerId }, at) =>
        found[at]!.length > 0 ? [customerId, ...(mayMove ? found[at]! : [])] : [],
      ),
    );
    return found.map((ids, at) => {
      const { customerId: ownId, appends } = wanted[at]!;
      const own = persons.get(ownId);
      return {
        buyer: mayMove ? buyerOf(ownId, own, appends[0]!.person) : undefined,
        hasMore: byKey[at]!.some(isCommon),
        candidates: ids.map((customerId) => ({
          customerId,
          aggregate: 'customer',
          isLinked: own?.customers.some((one) => one.customerId === customerId) ?? false,
          buyer: mayMove ? buyerOf(customerId, persons.get(customerId)) : undefined,
        })),
      };
    });
  }

  /**
   * Searches again, and returns the records whose candidates are all the customers with their order number. `of` answers
   * from a copy of the index, which lacks the orders that have moved since the import began.
   */
  async withAllHolders<Part extends Holders & Pick<Wanted, 'appends'> & { record: Pick<Wanted, 'report'> }>(
    parts: readonly Part[],
  ): Promise<Part[]> {
    const orders = new IndexLookup(this.#store, this.#callOptions, 'order', normalOrderId);
    const keys = parts.map(({ record }) => searchKeysOf(record.report).orders);
    const found = await orders.find(keys.flat());
    if (orders.refusal !== undefined) return [];
    return parts.filter(({ appends, candidates }, at) => {
      const knownIds = [appends[0]!, ...candidates].map(({ customerId }) => customerId);
      return keys[at]!.map((key) => found.get(key) ?? []).every(
        (ids) => !isCommon(ids) && ids.every((id) => knownIds.includes(id)),
      );
    });
  }

  /** Returns the customers whose person has a redacted name. */
  async withRedactedName(customerIds: readonly string[]): Promise<Set<string>> {
    // A fold that fails must not stop the import of sales.
    const persons = await this.#personsOf(customerIds).catch(unlessRefused);
    return new Set(
      customerIds.filter((id) =>
        isRedacted({ value: Object(persons?.get(id)?.state).profile?.name ?? null }),
      ),
    );
  }

  async #findPayments(keys: readonly string[]): Promise<Map<string, readonly string[]>> {
    const found = await this.#payments.find(keys);
    if (this.#payments.refusal === undefined) return found;
    this.#allPayments ??= this.#readAllPayments();
    return await this.#allPayments;
  }

  /** Builds the index `payment` in memory from all stored payments, for a cluster or a custom model that lacks it. */
  async #readAllPayments(): Promise<Map<string, readonly string[]>> {
    const customerIds = new Map<string, readonly string[]>();
    const types = REFERENCING_EVENTS.filter((type) => type.startsWith('payment-'));
    const isWhole = await readStoredFeed(this.#store, this.#callOptions, types, (event) => {
      for (const key of paymentKeysOf(saleEventOf(event))) {
        const ids = customerIds.get(key) ?? [];
        if (!isCommon(ids) && !ids.includes(event.customerId))
          customerIds.set(key, [...ids, event.customerId]);
      }
      return customerIds.size < PAYMENT_IDS_MAX;
    });
    this.isIncomplete = !isWhole;
    return customerIds;
  }

  async #personsOf(customerIds: readonly string[]): Promise<Map<string, Person | undefined>> {
    const read = async (id: string) => [id, await this.#store.person(id, this.#callOptions)] as const;
    return new Map(await mapInBatches([...new Set(customerIds)], PERSONS_AT_ONCE_MAX, read));
  }
}

/**
 * Collects the details that tell a buyer from others.
 * @param named what the record says about the customer, who may not be stored yet
 */
function buyerOf(customerId: string, stored: Person | undefined, named?: NumberedAppend['person']): Buyer {
  const { customers = [], state } = stored ?? {};
  const claimed = customers.flatMap(({ identifiers }) => identifiers.filter(({ kind }) => kind === 'email'));
  const addresses = [
    ...claimed.map(({ value }) => value),
    hasStandIn(state) ? undefined : Object(state).profile?.email,
    named?.contact === undefined ? named?.email : named.ownEmail,
  ];
  return {
    addresses: new Set(
      addresses.flatMap((address) => (typeof address === 'string' && address ? normalEmail(address) : [])),
    ),
    hasCallerId: named?.isIdChosen
      ? !customerId.includes('@')
      : customers.some(({ kind }) => kind === 'account'),
  };
}
