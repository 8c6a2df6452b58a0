import type { CallOptions } from '../../../client/types.js';
import type { ImportStore } from '../import-store.js';
import type { NumberedAppend } from '../imported-append.js';

const amount = { amountMinor: 1, currency: 'EUR' };
const items = [{ sku: 'a', name: 'a', quantity: 1, price: amount }];
/** The events that not every model takes. `order-placed` stands for an order with items. */
const SAMPLES = {
  'order-placed': { orderId: 'a', itemCount: 1, total: amount, items },
  'order-itemized': { orderId: 'a', items },
  'order-corrected': { orderId: 'a', itemCount: 1, total: amount },
  'order-voided': { orderId: 'a', itemCount: 1, total: amount },
  'order-reported': { orderId: 'a' },
  'cancellation-corrected': { orderId: 'a', itemCount: 1, total: amount },
  'payment-corrected': { amount, reason: 'a' },
  'refund-corrected': { amount, reason: 'a' },
} as const;

/** Finds out which events the cluster accepts. A user's own model may have an event with other fields, so it checks samples. */
export class SupportedEvents {
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #answers = new Map<string, boolean>();
  #asking: Promise<boolean[]> | undefined;

  constructor(store: ImportStore, callOptions: CallOptions) {
    this.#store = store;
    this.#callOptions = callOptions;
  }

  /** Checks all samples, once per import. They borrow the customer and the append id of a real line. */
  async learn(append: NumberedAppend): Promise<void> {
    const samples = Object.entries(SAMPLES).map(([type, data]) => ({ type, data }));
    this.#asking ??= this.ask(samples.map((event) => ({ ...append, events: [event] })));
    for (const [at, answer] of (await this.#asking).entries()) this.#answers.set(samples[at]!.type, answer);
  }

  /** Call `learn` first. */
  has(type: string): boolean {
    return this.#answers.get(type) === true;
  }

  /** Returns for each append whether the model accepts its events. */
  async ask(appends: readonly NumberedAppend[]): Promise<boolean[]> {
    const checks = await this.#store.checkAppends(appends, this.#callOptions);
    return checks.map(
      (check) => check.status !== 'refused' || !['INVALID_EVENT', 'UNKNOWN_EVENT'].includes(check.error.code),
    );
  }
}
