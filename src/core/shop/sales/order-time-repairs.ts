import { asCounted, countedAtMs, countedMs } from '../../event-time.js';
import {
  areSameTimes,
  NO_ORDERS,
  statedTimesOf,
  timesAfter,
  withOrderAt,
  withStatedTimes,
} from '../order-times.js';
import { placedEventsOf } from './balancing-events.js';
import type { EntryIndex } from './entry-index.js';
import type { LedgerEntry } from './ledger-entry.js';
import { salesOf } from './match-payments.js';
import { type NewSaleEvent, NOTE_EVENT, type SaleEvent } from './report.js';
import { repairMetadataOf } from './stored-report.js';

/** An `order-placed` that a decision is about to void, and the entry that gets the `order-voided`. */
export interface NewVoid {
  readonly placement: SaleEvent;
  readonly owner: LedgerEntry;
}

/**
 * Keeps the times of one stream's first and last order right when orders are voided. Only a void makes it look through
 * the ledger, so other reports cost nothing more.
 */
export class OrderTimeRepairs {
  readonly #index: EntryIndex;
  #folded = NO_ORDERS;
  /** The entries that have got a void or stated times since the times were last found right. */
  #unchecked: LedgerEntry[] = [];
  /** Most streams have none, and a node caches many ledgers. */
  #voided: Set<SaleEvent> | undefined;

  constructor(index: EntryIndex) {
    this.#index = index;
  }

  add(event: SaleEvent, entry: LedgerEntry): void {
    this.#folded = timesAfter(this.#folded, asCounted(event));
    if (event.type === 'order-voided' || statedTimesOf(event) !== undefined) this.#unchecked.push(entry);
  }

  /** Whether a stored void has left wrong times. */
  isNeeded(): boolean {
    this.#checkStored();
    return this.#unchecked.length > 0;
  }

  /** Returns the event to append after a decision's events, if the state's times would otherwise be wrong. */
  repairAfter(
    events: readonly NewSaleEvent[],
    voids: readonly NewVoid[],
    nowMs: number,
  ): NewSaleEvent | undefined {
    this.#checkStored();
    const owner = voids[0]?.owner ?? this.#unchecked.at(-1);
    if (owner === undefined) return undefined;
    let folded = this.#folded;
    let right = this.#remainingTimes(voids);
    for (const { type, occurredAtMs: statedAtMs = nowMs } of events) {
      const occurredAtMs = countedMs(statedAtMs, nowMs);
      folded = timesAfter(folded, { type, occurredAtMs, metadata: {} });
      if (type === 'order-placed') right = withOrderAt(right, occurredAtMs);
    }
    if (areSameTimes(folded, right)) return undefined;
    const { orderId } = owner;
    return {
      type: NOTE_EVENT,
      data: orderId === undefined ? {} : { orderId },
      metadata: withStatedTimes(repairMetadataOf(owner), right),
    };
  }

  #checkStored(): void {
    if (this.#unchecked.length === 0) return;
    this.#voided ??= new Set();
    for (const entry of new Set(this.#unchecked))
      for (const { entries } of salesOf(this.#index.around([entry])!).flatMap(({ orders }) => orders)) {
        const remaining = placedEventsOf(entries);
        for (const event of entries.flatMap(({ events }) => events))
          if (event.type === 'order-placed' && !remaining.includes(event)) this.#voided.add(event);
      }
    this.#unchecked = areSameTimes(this.#folded, this.#remainingTimes([])) ? [] : this.#unchecked.slice(-1);
  }

  #remainingTimes(voids: readonly NewVoid[]) {
    const isVoided = (event: SaleEvent) =>
      this.#voided?.has(event) || voids.some(({ placement }) => placement === event);
    let times = NO_ORDERS;
    for (const { events } of this.#index.all)
      for (const event of events)
        if (event.type === 'order-placed' && !isVoided(event)) times = withOrderAt(times, countedAtMs(event));
    return times;
  }
}
