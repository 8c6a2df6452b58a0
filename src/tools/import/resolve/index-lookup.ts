import type { CallOptions, Client } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { mapInBatches } from '../../../lib/async/batches.js';
import { emailSpellings } from '../../../lib/network/email-spellings.js';
import type { Remark } from '../../../sources/remark.js';

/** Reading this many entries in pages costs about as much as looking up one key. */
const ENTRIES_PER_KEY = 50;
const ENTRIES_MAX = 500_000;
const LOOKUPS_AT_ONCE_MAX = 64;
/**
 * Stored customers with one order number, payment id, email address or phone number. Past this limit, only some are
 * compared with a record, and the import warns with `common-id`.
 */
const CUSTOMERS_PER_KEY_MAX = 20;

export const COMMON_ID: Remark = {
  code: 'common-id',
  text: () =>
    `More than ${CUSTOMERS_PER_KEY_MAX} stored customers share a record's order number, payment id, email address or phone ` +
    'number, so only some were compared. A sale or a person may count twice. Use the same customer ids in all sources.',
};

/** Whether the customers that were found for a key may be only a part of those who have it. */
export function isCommon(customerIds: readonly string[] = []): boolean {
  return customerIds.length > CUSTOMERS_PER_KEY_MAX;
}

/**
 * Finds the customers for many keys of an index. It also scans the index, in proportion to the number of keys
 * requested. A small file thus costs little on a large store, and a large file needs no call per row.
 */
export class IndexLookup {
  /** Why the index cannot be read: the model lacks it, or the account lacks the right. */
  refusal: RingfoldError | undefined;
  readonly #client: Pick<Client, 'find'>;
  readonly #callOptions: CallOptions;
  readonly #index: string;
  readonly #normalize: (text: string) => string;
  readonly #entries = new Map<string, string[]>();
  #entryCount = 0;
  #pageToken: string | undefined;
  #isComplete = false;

  constructor(
    client: Pick<Client, 'find'>,
    callOptions: CallOptions,
    index: string,
    normalize: (text: string) => string,
  ) {
    this.#client = client;
    this.#callOptions = callOptions;
    this.#index = index;
    this.#normalize = normalize;
  }

  /** Whether the index is known to have had no entries. */
  get isEmpty(): boolean {
    return this.#isComplete && this.#entryCount === 0;
  }

  /**
   * Returns the customer ids for each key. Customers that the running import has written may be missing.
   * @param readsAll whether to scan the whole index. Only a scan finds the keys that are equal after `normalize`.
   */
  async find(keys: readonly string[], readsAll = false): Promise<Map<string, readonly string[]>> {
    const found = new Map<string, readonly string[]>();
    const wanted = [...new Set(keys)].filter((key) => key !== '');
    if (wanted.length === 0 || this.refusal !== undefined) return found;
    try {
      await this.#readOn(readsAll ? ENTRIES_MAX : wanted.length * ENTRIES_PER_KEY);
      await mapInBatches(wanted, LOOKUPS_AT_ONCE_MAX, async (key) => found.set(key, await this.#lookUp(key)));
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // Nodes take sales without a model's own index of this name, so its failure must not stop an import either.
      const isSpared = error.code === 'FOLD_FAILED' && ['order', 'payment'].includes(this.#index);
      if (error.code !== 'PERMISSION_DENIED' && error.code !== 'INVALID_ARGUMENT' && !isSpared) throw error;
      this.refusal = error;
    }
    return found;
  }

  async #readOn(limit: number): Promise<void> {
    if (this.#isComplete || this.#entryCount >= ENTRIES_MAX) return;
    const pages = this.#client.find(
      this.#index,
      {},
      { ...this.#callOptions, limit, pageToken: this.#pageToken },
    );
    for await (const { key, customerId } of pages) {
      const normal = this.#normalize(String(key));
      const customerIds = this.#entries.get(normal) ?? [];
      if (!isCommon(customerIds)) this.#entries.set(normal, [...customerIds, customerId]);
      this.#entryCount++;
    }
    this.#pageToken = pages.nextPageToken;
    this.#isComplete = this.#pageToken === undefined;
  }

  async #lookUp(key: string): Promise<readonly string[]> {
    if (this.#isComplete) return this.#entries.get(this.#normalize(key)) ?? [];
    const options = { ...this.#callOptions, limit: CUSTOMERS_PER_KEY_MAX + 1 };
    const customerIds = new Set<string>();
    // A model's own index `email` may give each spelling of an address a key of its own.
    for (const one of this.#index === 'email' ? emailSpellings(key) : [key])
      for await (const { customerId } of this.#client.find(this.#index, one, options))
        customerIds.add(customerId);
    return [...customerIds];
  }
}
