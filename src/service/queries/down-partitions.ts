import type { RingfoldError } from '../../core/errors.js';
import { type Clock, sleep } from '../../ports/clock.js';

const PROBE_INTERVAL_MS = 200;

/** The partitions that a search has waited for in vain. Later searches skip them until they answer a probe. */
export class DownPartitions {
  readonly #clock: Clock;
  readonly #stopping: AbortSignal;
  readonly #failures = new Map<number, RingfoldError>();

  constructor(clock: Clock, stopping: AbortSignal) {
    this.#clock = clock;
    this.#stopping = stopping;
  }

  /** Why each partition is taken to be down, by its number. */
  get failures(): ReadonlyMap<number, RingfoldError> {
    return this.#failures;
  }

  /** @param isBack asks the partition once. It must not reject. */
  add(partition: number, failure: RingfoldError, isBack: () => Promise<boolean>): void {
    if (this.#failures.has(partition)) return;
    this.#failures.set(partition, failure);
    void this.#probe(partition, isBack);
  }

  /** Probes do not depend on searches, or the first search after an outage would still skip the partition. */
  async #probe(partition: number, isBack: () => Promise<boolean>): Promise<void> {
    while (!this.#stopping.aborted && !(await isBack()))
      await sleep(this.#clock, PROBE_INTERVAL_MS, this.#stopping);
    this.#failures.delete(partition);
  }
}
