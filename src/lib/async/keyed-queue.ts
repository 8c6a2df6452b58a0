/** Runs the tasks of each key one after the other, in the order of their arrival. */
export class KeyedQueue {
  readonly #lastTasks = new Map<string, Promise<unknown>>();

  /** Whether a task of this key runs or waits. */
  isBusy(key: string): boolean {
    return this.#lastTasks.has(key);
  }

  async run<Result>(key: string, task: () => Promise<Result>): Promise<Result> {
    const result = this.#lastTasks.get(key)?.then(task, task) ?? task();
    this.#lastTasks.set(key, result);
    try {
      return await result;
    } finally {
      if (this.#lastTasks.get(key) === result) this.#lastTasks.delete(key);
    }
  }
}
