import { type ConsumerFilter, covers, filterText, joinFilters } from '../../core/consumer-filter.js';
import {
  type Demand,
  type Interest,
  NO_DEMAND,
  type ProcessFilter,
} from '../../partition/consumers/process-filters.js';
import type { Clock } from '../../ports/clock.js';

/**
 * Time that an event waits for a process whose filter matches it. Past this limit, the filters of the running processes
 * take effect, the event is skipped, and the node logs a warning.
 */
const SETTLE_MS = 5_000;

/** Counts the processes of a consumer by their filters. */
export class ProcessFilters {
  /** What the running processes ask for. Every change makes a new object. */
  demand: Demand = NO_DEMAND;
  private readonly clock: Clock;
  private readonly byText = new Map<string, { filter: ProcessFilter; processes: number }>();
  private changedAtMs = 0;
  /** The joint filter of the processes that have left since the demand last settled. */
  #departed: ConsumerFilter | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  has(filter: Interest): boolean {
    return this.byText.has(keyOf(filter));
  }

  add(filter: ProcessFilter): void {
    const known = this.byText.get(keyOf(filter));
    if (known !== undefined) return void known.processes++;
    this.byText.set(keyOf(filter), { filter, processes: 1 });
    this.unsettle();
  }

  remove(filter: Interest): void {
    const known = this.byText.get(keyOf(filter))!;
    if (--known.processes > 0) return;
    this.byText.delete(keyOf(filter));
    this.#departed = joinFilters([filter, this.#departed ?? filter]);
    this.unsettle();
  }

  /**
   * Marks the demand as settled once the filters have not changed for `SETTLE_MS`. Call it often.
   * @returns both filters as texts, if the running processes ask for less than the departed ones did
   */
  poll(): { before: string; now: string } | undefined {
    const { filters, isSettled } = this.demand;
    if (isSettled || filters.length === 0 || this.clock.monotonicMs() - this.changedAtMs < SETTLE_MS)
      return undefined;
    this.demand = { filters, isSettled: true };
    const [before, now] = [this.#departed, joinFilters(filters)];
    this.#departed = undefined;
    return before && !covers(now, before) ? { before: filterText(before), now: filterText(now) } : undefined;
  }

  private unsettle(): void {
    this.changedAtMs = this.clock.monotonicMs();
    this.demand = { filters: [...this.byText.values()].map(({ filter }) => filter), isSettled: false };
  }
}

function keyOf(interest: Interest): string {
  return `${filterText(interest)}/${interest.refusalMode}`;
}
