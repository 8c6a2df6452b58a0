import type { CallOptions, NewEvent } from '../../../../client/types.js';
import { differenceOf } from '../../compare/event-difference.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import { looksOdd, mendedData } from './mend-values.js';

/**
 * Mends the values of built-in customer events, but only if the node refuses them: a user's own model may accept the
 * file's values as they are. The node is asked once per event type.
 */
export class ValueMender {
  readonly #client: ImportStore;
  readonly #callOptions: CallOptions;
  /** By event type: whether the node refuses the unmended data. */
  readonly #isRefused = new Map<string, boolean>();

  constructor(client: ImportStore, callOptions: CallOptions) {
    this.#client = client;
    this.#callOptions = callOptions;
  }

  /** Replaces the events of appends that need it. */
  async mend(batch: readonly NumberedAppend[]): Promise<void> {
    for (const append of batch) {
      if (append.aggregate !== 'customer' || append.exportedRevision !== undefined) continue;
      if (!append.events.some(({ data }) => looksOdd(data))) continue;
      const events: NewEvent[] = [];
      for (const event of append.events) {
        const data = mendedData(event.type, event.data);
        const isMended = data !== undefined && (await this.#refuses(append, event));
        events.push(isMended ? { ...event, data } : event);
      }
      append.mending = differenceOf(append.events, events);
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
