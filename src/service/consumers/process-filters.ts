import { filterText } from '../../core/consumer-filter.js';
import {
  type Demand,
  type Interest,
  NO_DEMAND,
  type ProcessFilter,
} from '../../partition/consumers/process-filters.js';
import type { Clock } from '../../ports/clock.js';

/**
 * @limit consumer Time that an event waits for a process whose filter matches it. The filters of the running processes
 * take effect, and the event is skipped.
 */
const SETTLE_MS = 5_000;

/** Counts the processes of a consumer by their filters. */
export class ProcessFilters {
  /** What the running processes ask for. Every change makes a new object. */
  demand: Demand = NO_DEMAND;
  private readonly clock: Clock;
  private readonly byText = new Map<string, { filter: ProcessFilter; processes: number }>();
  private changedAtMs = 0;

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
    this.unsettle();
  }

  /** Marks the demand as settled once the filters have not changed for `SETTLE_MS`. Call it often. */
  poll(): void {
    const { filters, isSettled } = this.demand;
    if (isSettled || filters.length === 0 || this.clock.monotonicMs() - this.changedAtMs < SETTLE_MS) return;
    this.demand = { filters, isSettled: true };
  }

  private unsettle(): void {
    this.changedAtMs = this.clock.monotonicMs();
    this.demand = { filters: [...this.byText.values()].map(({ filter }) => filter), isSettled: false };
  }
}

function keyOf(interest: Interest): string {
  return `${filterText(interest)}/${interest.refusalMode}`;
}
