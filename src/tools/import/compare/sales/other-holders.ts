import type { CallOptions } from '../../../../client/types.js';
import { RingfoldError } from '../../../../core/errors.js';
import { normalOrderId } from '../../../../core/model/normal-forms.js';
import { paymentKeysOf, REFERENCING_EVENTS } from '../../../../core/shop/sales/evidence.js';
import { searchKeysOf } from '../../../../core/shop/sales/placement.js';
import type { Report } from '../../../../core/shop/sales/report.js';
import { isKnownSource } from '../../../../core/shop/vendors.js';
import { WRITE_KEYS_STREAM } from '../../../../core/write-keys.js';
import { mapInBatches } from '../../../../lib/batches.js';
import type { ImportStore } from '../../import-store.js';
import { IndexLookup } from '../../resolve/index-lookup.js';
import { readStoredFeed } from '../stored-feed.js';
import { saleEventOf } from './planned-stream.js';

/**
 * @limit import Stored payment ids that an import loads if the cluster lacks the index `payment`. Further payments are not
 * recognised if they are stored under another customer.
 */
const PAYMENT_IDS_MAX = 2_000_000;
const CUSTOMERS_PER_ID_MAX = 20;
const PERSONS_AT_ONCE_MAX = 64;

export interface Candidate {
  readonly customerId: string;
  readonly aggregate: string;
  readonly isLinked: boolean;
}

interface Wanted {
  readonly customerId: string;
  readonly report: Report;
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
  #hasTracking: Promise<boolean> | undefined;

  constructor(store: ImportStore, callOptions: CallOptions) {
    this.#store = store;
    this.#callOptions = callOptions;
    this.#orders = new IndexLookup(store, callOptions, 'order', normalOrderId);
    this.#payments = new IndexLookup(store, callOptions, 'payment', (key) => key);
  }

  /** Returns the candidates for each of the wanted records. */
  async of(wanted: readonly Wanted[]): Promise<Candidate[][]> {
    if (this.#orders.isEmpty && this.#payments.isEmpty) return wanted.map(() => []);
    // An undated file of one's own may have millions of lines. Without tracking it is spared the search.
    const isSearched = ({ report }: Wanted) => report.asOfMs !== undefined || isKnownSource(report.source);
    if (!wanted.every(isSearched)) this.#hasTracking ??= this.#findWriteKeys();
    const hasTracking = await this.#hasTracking;
    const keys = wanted.map((one) =>
      hasTracking || isSearched(one) ? searchKeysOf(one.report) : { orders: [], payments: [] },
    );
    const byOrder = await this.#orders.find(keys.flatMap(({ orders }) => orders));
    const byPayment = await this.#findPayments(keys.flatMap(({ payments }) => payments));
    const found = keys.map(({ orders, payments }, at) => {
      const ids = [
        ...orders.flatMap((key) => byOrder.get(key) ?? []),
        ...payments.flatMap((key) => byPayment.get(key) ?? []),
      ];
      return [...new Set(ids)].filter((id) => id !== wanted[at]!.customerId);
    });
    const linked = await this.#linkedTo(
      wanted.flatMap(({ customerId }, at) => (found[at]!.length > 0 ? customerId : [])),
    );
    return found.map((ids, at) =>
      ids.map((customerId) => ({
        customerId,
        aggregate: 'customer',
        isLinked: linked.get(wanted[at]!.customerId)!.includes(customerId),
      })),
    );
  }

  async #findPayments(keys: readonly string[]): Promise<Map<string, readonly string[]>> {
    const found = await this.#payments.find(keys);
    if (this.#payments.refusal === undefined) return found;
    this.#allPayments ??= this.#readAllPayments();
    return await this.#allPayments;
  }

  /** A cluster that is not upgraded lacks the index, and so may a user's own model. */
  async #readAllPayments(): Promise<Map<string, readonly string[]>> {
    const customerIds = new Map<string, readonly string[]>();
    const types = REFERENCING_EVENTS.filter((type) => type.startsWith('payment-'));
    const isWhole = await readStoredFeed(this.#store, this.#callOptions, types, (event) => {
      for (const key of paymentKeysOf(saleEventOf(event))) {
        const ids = customerIds.get(key) ?? [];
        if (ids.length < CUSTOMERS_PER_ID_MAX && !ids.includes(event.customerId))
          customerIds.set(key, [...ids, event.customerId]);
      }
      return customerIds.size < PAYMENT_IDS_MAX;
    });
    this.isIncomplete = !isWhole;
    return customerIds;
  }

  async #findWriteKeys(): Promise<boolean> {
    const { customerId, aggregateType: aggregate } = WRITE_KEYS_STREAM;
    const [lookup] = await this.#store
      .getMany([customerId], { ...this.#callOptions, aggregate })
      .catch((thrown) => [{ status: 'failed', error: RingfoldError.from(thrown) }] as const);
    // An account may lack the right to know. An older node lacks the aggregate.
    return lookup?.status === 'failed'
      ? lookup.error.code !== 'UNKNOWN_AGGREGATE'
      : lookup?.status === 'found';
  }

  async #linkedTo(customerIds: readonly string[]): Promise<Map<string, string[]>> {
    const membersOf = async (id: string): Promise<[string, string[]]> => {
      const person = await this.#store.person(id, this.#callOptions).catch(unlessOlderNode);
      return [id, person?.customers.map(({ customerId }) => customerId) ?? []];
    };
    return new Map(await mapInBatches([...new Set(customerIds)], PERSONS_AT_ONCE_MAX, membersOf));
  }
}

/** A node of an older release lacks the call. */
export function unlessOlderNode(thrown: unknown): undefined {
  if (RingfoldError.from(thrown).code !== 'INVALID_CONFIGURATION') throw thrown;
}
