import type { CallOptions } from '../../../../client/types.js';
import type { ImportStore } from '../../import-store.js';
import { readStoredFeed } from '../stored-feed.js';
import { type MoneyReport, reportOf } from './money-report.js';
import { isShop, STRIPE } from './sources.js';

/**
 * @limit import Stored payment ids that an import loads. Further payments are not recognised if they are stored under
 * another customer.
 */
const PAYMENT_IDS_MAX = 2_000_000;
const CUSTOMERS_PER_ID_MAX = 20;
/** A shorter reference may be a counter or a placeholder that unrelated customers share. */
const REFERENCE_LENGTH_MIN = 10;
const STRIPE_ID = /^(?:ch|pi|py)_/;

/** Finds the customers of stored payments by reference and order number. It reads the payments once, on first use. */
export class PaymentDirectory {
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #customerIds = new Map<string, string[]>();
  #reading: Promise<boolean> | undefined;

  constructor(store: ImportStore, callOptions: CallOptions) {
    this.#store = store;
    this.#callOptions = callOptions;
  }

  /** Resolves to false if some payments could not be loaded. */
  read(): Promise<boolean> {
    this.#reading ??= readStoredFeed(this.#store, this.#callOptions, ['payment-received'], (event) => {
      const report = reportOf(event.appendId, event);
      for (const key of report === undefined ? [] : storedKeysOf(report)) {
        const ids = this.#customerIds.get(key) ?? [];
        if (ids.length < CUSTOMERS_PER_ID_MAX) this.#customerIds.set(key, ids.concat(event.customerId));
      }
      return this.#customerIds.size < PAYMENT_IDS_MAX;
    });
    return this.#reading;
  }

  /** The customers who may have another report of this payment. Call `read` first. */
  customersOf(report: MoneyReport): string[] {
    const keys =
      report.source === STRIPE
        ? [report.id, ...referenceKeys(report, 'shop')]
        : [...referenceKeys(report, STRIPE), ...orderKeys(report)];
    return keys.flatMap((key) => this.#customerIds.get(key) ?? []);
  }
}

function storedKeysOf(report: MoneyReport): string[] {
  if (report.source === STRIPE) return [report.id, ...referenceKeys(report, STRIPE), ...orderKeys(report)];
  return isShop(report.source) ? referenceKeys(report, 'shop') : [];
}

function referenceKeys(report: MoneyReport, reporter: string): string[] {
  return uniqueReferencesOf(report).map((reference) => `${reporter} ${reference}`);
}

function orderKeys({ orderNumbers }: MoneyReport): string[] {
  return [...orderNumbers].map((number) => `order ${number}`);
}

/** The references that are unique enough to prove a match between two customers. */
export function uniqueReferencesOf({ references }: MoneyReport): string[] {
  return [...references].filter(
    (reference) => reference.length >= REFERENCE_LENGTH_MIN || STRIPE_ID.test(reference),
  );
}
