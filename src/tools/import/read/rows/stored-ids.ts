import { unicodeEmail } from '../../../../lib/network/email-spellings.js';
import type { StoredId } from '../../../../sources/record-events.js';
import { lruCache } from '../../lru-cache.js';

const REMEMBERED_MAX = 100_000;

/** Whether the store has a customer with this id, or had one. */
export type HasCustomer = (customerId: string, aggregate: string) => Promise<boolean>;

/** Interrupts the mapping of a record, which is synchronous, until the store has answered. */
class Unasked extends Error {
  readonly customerId: string;

  constructor(customerId: string) {
    super('the store was not asked for a customer id');
    this.customerId = customerId;
  }
}

/**
 * Lets a stored customer keep an id that is not in its normal form, or looks like a placeholder. Otherwise a second import
 * would store its records again, under another id. An ordinary id needs no call.
 */
export class StoredIds {
  readonly #hasCustomer: HasCustomer | undefined;
  readonly #aggregate: string;
  readonly #stored = new Set<string>();
  readonly #absent = lruCache<true>(REMEMBERED_MAX);
  #mayAsk = false;

  /** @param hasCustomer undefined in a dry run that reaches no node */
  constructor(hasCustomer: HasCustomer | undefined, aggregate: string) {
    this.#hasCustomer = hasCustomer;
    this.#aggregate = aggregate;
  }

  /** Outside `map`, it knows only the ids that `map` has met. */
  readonly choose: StoredId = (written, normal) => {
    const unicode = unicodeEmail(normal);
    if (written === normal && unicode === undefined) return normal;
    return [written, normal, unicode].find((id) => id && this.#isStored(id)) ?? normal;
  };

  /** Like `flatMap`. It calls `read` again for an item whose id the store must be asked for. */
  async map<Item, Result>(items: readonly Item[], read: (item: Item) => Result[]): Promise<Result[]> {
    const results: Result[] = [];
    this.#mayAsk = this.#hasCustomer !== undefined;
    for (let at = 0; at < items.length;) {
      try {
        for (const result of read(items[at]!)) results.push(result);
        at++;
      } catch (thrown) {
        if (!(thrown instanceof Unasked)) throw thrown;
        if (await this.#hasCustomer!(thrown.customerId, this.#aggregate)) this.#stored.add(thrown.customerId);
        else this.#absent.set(thrown.customerId, true);
      }
    }
    this.#mayAsk = false;
    return results;
  }

  #isStored(customerId: string): boolean {
    if (this.#stored.has(customerId)) return true;
    if (this.#mayAsk && !this.#absent.get(customerId)) throw new Unasked(customerId);
    return false;
  }
}
