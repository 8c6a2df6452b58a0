import type { CallOptions } from '../../../client/types.js';
import type { RingfoldError } from '../../../core/errors.js';
import type { ImportStore } from '../import-store.js';
import type { NumberedAppend } from '../imported-append.js';

/** Whether the cluster can store an event, or what prevents it: the feature level or the model. */
export type Support = 'yes' | 'level' | 'model';

const amount = { amountMinor: 1, currency: 'EUR' };
const items = [{ sku: 'a', name: 'a', quantity: 1, price: amount }];
/** The events that not every cluster takes. `order-placed` stands for an order with items. */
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
  readonly #answers = new Map<string, Support>();
  #asking: Promise<Support[]> | undefined;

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
  supportOf(type: string): Support {
    return this.#answers.get(type)!;
  }

  has(type: string): boolean {
    return this.supportOf(type) === 'yes';
  }

  async ask(appends: readonly NumberedAppend[]): Promise<Support[]> {
    const checks = await this.#store.checkAppends(appends, this.#callOptions);
    return checks.map((check) => (check.status === 'refused' ? supportIn(check.error) : 'yes'));
  }
}

function supportIn(error: RingfoldError): Support {
  if (error.details.neededFeatureLevel !== undefined) return 'level';
  return error.code === 'INVALID_EVENT' || error.code === 'UNKNOWN_EVENT' ? 'model' : 'yes';
}
