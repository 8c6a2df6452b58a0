import type { CallOptions } from '../../../../client/types.js';
import type { RingfoldError } from '../../../../core/errors.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import { question } from '../impossible-revision.js';

/** Whether the cluster can store an event, or what prevents it: the feature level or the model. */
export type Support = 'yes' | 'level' | 'model';

const amount = { amountMinor: 1, currency: 'EUR' };
const items = [{ sku: 'a', name: 'a', quantity: 1, price: amount }];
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

/** Finds out which events the cluster accepts, using appends that write nothing. */
export class ModelProbe {
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #answers = new Map<string, Support>();
  #asking: Promise<Support[]> | undefined;

  constructor(store: ImportStore, callOptions: CallOptions) {
    this.#store = store;
    this.#callOptions = callOptions;
  }

  /** Asks once per import, with the customer and id of `append`. The sample of `order-placed` has items. */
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

  /** @throws a retryable error, which says nothing about the events */
  async ask(appends: readonly NumberedAppend[]): Promise<Support[]> {
    const questions = appends.map((append) => question(append, append.appendId));
    const outcomes = await this.#store.appendMany(questions, this.#callOptions);
    return outcomes.map((outcome) => (outcome.ok ? 'yes' : supportIn(outcome.error)));
  }
}

function supportIn(error: RingfoldError): Support {
  if (error.retryable) throw error;
  if (error.details.neededFeatureLevel !== undefined) return 'level';
  return error.code === 'INVALID_EVENT' || error.code === 'UNKNOWN_EVENT' ? 'model' : 'yes';
}
