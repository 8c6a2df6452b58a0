/**
 * Files write values in many ways, such as `usd` for `USD`. This directory repairs a value if its meaning is certain,
 * and leaves out an unusable optional field of a mapped record. It changes an event only if the node refuses it or an
 * earlier one of its type, because a user's own model may accept the value as it is. Append ids are derived before
 * that, so a repair does not change them.
 */
import type { CallOptions, NewEvent } from '../../../../client/types.js';
import { differenceOf } from '../../compare/event-difference.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import { looksOdd, repairedData } from './repair-values.js';

/** Repairs the values of built-in customer events. It asks the node once for each event type. */
export class ValueRepairer {
  readonly #client: ImportStore;
  readonly #callOptions: CallOptions;
  /** By event type: whether the node refuses the unmended data. */
  readonly #isRefused = new Map<string, boolean>();

  constructor(client: ImportStore, callOptions: CallOptions) {
    this.#client = client;
    this.#callOptions = callOptions;
  }

  /** Replaces the events of appends that need it. */
  async repair(batch: readonly NumberedAppend[]): Promise<void> {
    for (const append of batch) {
      if (append.aggregate !== 'customer' || append.exportedRevision !== undefined) continue;
      if (!append.events.some(({ data }) => looksOdd(data))) continue;
      const events: NewEvent[] = [];
      for (const event of append.events) {
        const data = repairedData(event.type, event.data);
        const isRepaired = data !== undefined && (await this.#refuses(append, event));
        events.push(isRepaired ? { ...event, data } : event);
      }
      append.repair = differenceOf(append.events, events);
      append.events = events;
    }
  }

  async #refuses(append: NumberedAppend, event: NewEvent): Promise<boolean> {
    let isRefused = this.#isRefused.get(event.type);
    if (isRefused === undefined) {
      const [check] = await this.#client.checkAppends([{ ...append, events: [event] }], this.#callOptions);
      isRefused = check?.status === 'refused' && check.error.code === 'INVALID_EVENT';
      this.#isRefused.set(event.type, isRefused);
    }
    return isRefused;
  }
}
