import type { JobName, JobObserver } from '../../src/partition/jobs.js';
import type { ScopeOperation } from '../../src/partition/partition-scope.js';
import type { Clock } from '../../src/ports/clock.js';
import { waitUntil } from './wait-until.js';

/** The job's sleeps before and after a sweep, for a quiet time of four days or more. */
const BEFORE_MS = 600_000;
const AFTER_MS = 86_400_000 - BEFORE_MS;

/** Runs the sweeps for visitors on demand. Give a node with one partition this observer and its `clock`. */
export class VisitorSweeps implements JobObserver {
  readonly clock: Clock;
  /** What the job has done so far. */
  readonly operations: ScopeOperation[] = [];
  #begin: (() => void) | undefined;
  #onProposal: (() => Promise<void>) | undefined;

  constructor(clock: Clock) {
    this.clock = {
      ...clock,
      schedule: (delayMs, callback) => {
        if (delayMs !== BEFORE_MS) return clock.schedule(delayMs === AFTER_MS ? 1 : delayMs, callback);
        this.#begin = callback;
        return () => undefined;
      },
    };
  }

  observe(job: JobName, _: number, operation: ScopeOperation): Promise<void> | undefined {
    if (job !== 'visitors') return undefined;
    this.operations.push(operation);
    return operation === 'propose' ? this.#onProposal?.() : undefined;
  }

  async run(count: number): Promise<void> {
    await this.#untilIdle();
    for (let done = 0; done < count; done++) {
      const begin = this.#begin!;
      this.#begin = undefined;
      begin();
      await this.#untilIdle();
    }
  }

  /** Runs a sweep up to its first removal. The returned function finishes the sweep. */
  holdRemoval(): Promise<() => Promise<void>> {
    return new Promise((onHeld, reject) => {
      const sweep = this.run(1).catch(reject);
      this.#onProposal = () =>
        new Promise((release) => {
          this.#onProposal = undefined;
          onHeld(() => {
            release();
            return sweep;
          });
        });
    });
  }

  /**
   * Like `holdRemoval`, but also waits for the other removals of the first group. It watches the job, because lookups in
   * a loop would keep those removals from starting within their deadline on a busy machine.
   */
  async holdOneRemovalOf(groupSize: number): Promise<() => Promise<void>> {
    const from = this.operations.length;
    const release = await this.holdRemoval();
    // A proposal is observed when it begins and when it ends.
    const observed = () => this.operations.slice(from).filter((operation) => operation === 'propose').length;
    await waitUntil(() => observed() >= 2 * groupSize - 1, 'the other removals have ended');
    return release;
  }

  #untilIdle(): Promise<unknown> {
    return waitUntil(() => this.#begin !== undefined, 'the sweep has ended');
  }
}
