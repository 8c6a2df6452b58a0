import { filterText } from '../../core/consumer-filter.js';
import {
  type Demand,
  type Interest,
  NO_DEMAND,
  type ProcessFilter,
} from '../../partition/consumers/process-filters.js';

/** Counts the processes of a consumer by their filters. */
export class ProcessFilters {
  /** What the running processes ask for. Every change makes a new object. */
  demand: Demand = NO_DEMAND;
  readonly #byText = new Map<string, { filter: ProcessFilter; processes: number }>();

  has(filter: Interest): boolean {
    return this.#byText.has(keyOf(filter));
  }

  add(filter: ProcessFilter): void {
    const known = this.#byText.get(keyOf(filter));
    if (known !== undefined) return void known.processes++;
    this.#byText.set(keyOf(filter), { filter, processes: 1 });
    this.#updateDemand();
  }

  remove(filter: Interest): void {
    const known = this.#byText.get(keyOf(filter))!;
    if (--known.processes > 0) return;
    this.#byText.delete(keyOf(filter));
    this.#updateDemand();
  }

  #updateDemand(): void {
    this.demand = { filters: [...this.#byText.values()].map(({ filter }) => filter) };
  }
}

function keyOf(interest: Interest): string {
  return `${filterText(interest)}/${interest.refusalMode}`;
}
