import { ChurningMap } from '../collections/churning-map.js';
import { Semaphore } from './semaphore.js';
import type { CallerWatch } from './waiting-line.js';

/** Runs the tasks of each key one after the other, in the order of their arrival. */
export class KeyedQueue {
  readonly #locks = new ChurningMap<string, Semaphore>();

  /** Whether a task of this key runs or waits. */
  isBusy(key: string): boolean {
    return this.#locks.size > 0 && this.#locks.has(key);
  }

  /** As `Semaphore.run`. */
  async run<Result>(key: string, task: () => Promise<Result>, watch?: CallerWatch): Promise<Result> {
    const lock = this.#locks.get(key) ?? new Semaphore(1);
    this.#locks.set(key, lock);
    try {
      return await lock.run(task, watch);
    } finally {
      if (lock.isIdle && this.#locks.get(key) === lock) this.#locks.delete(key);
    }
  }
}
