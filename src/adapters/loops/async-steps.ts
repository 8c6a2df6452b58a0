/**
 * Runs the code after an `await` or in a `then` as a step that a guard can stop. The engine would run it as a microtask,
 * and stopping that drops all other microtasks of the process. `lower-async.ts` makes model files call this.
 */

/** Runs one later step of a call. Returns STOPPED if the step has not ended, and the call has failed. */
export type StepRunner = <Result>(step: () => Result) => Result | typeof STOPPED;

export const STOPPED = Symbol('stopped');

/** The runner of the call that the running code belongs to. */
let current: StepRunner | undefined;

/** Runs `work`. The asynchronous functions that it starts continue through `runner`. */
export function withStepRunner<Result>(runner: StepRunner, work: () => Result): Result {
  const outer = current;
  current = runner;
  try {
    return work();
  } finally {
    current = outer;
  }
}

/** A stopped function never settles. A rejection could be caught and retried, or end the process if it is not. */
const never = () => new Promise<never>(() => undefined);

/** The state of a `for await`. Each round awaits the source, and runs the body in a plain loop over at most one item. */
class AwaitedLoop {
  isOpen = true;
  /** Set by `break`, `return` or an error in the body. */
  isLeft = false;
  source: AsyncGenerator<unknown> | undefined;

  async *open(items: AsyncIterable<unknown>): AsyncGenerator<unknown> {
    yield* items;
  }

  *round({ done, value }: IteratorResult<unknown>): Generator<unknown> {
    this.isOpen = false;
    if (done) return;
    this.isLeft = true;
    yield value;
    this.isLeft = false;
    this.isOpen = true;
  }
}

export const asyncSteps = {
  loop: () => new AwaitedLoop(),

  /** Runs the body of an `async` function, which yields where it awaited. */
  async drive(body: Generator<unknown, unknown, unknown>): Promise<unknown> {
    const runner = current;
    let step = body.next();
    while (!step.done) {
      let resume: () => typeof step;
      try {
        const value = await step.value;
        resume = () => body.next(value);
      } catch (thrown) {
        resume = () => body.throw(thrown);
      }
      const next = runner === undefined ? resume() : runner(resume);
      if (next === STOPPED) return never();
      step = next;
    }
    return step.value;
  },

  /** Wraps an argument of `then`, `catch` or `finally`. */
  bind(callback: unknown): unknown {
    const runner = current;
    if (runner === undefined || typeof callback !== 'function') return callback;
    return function (this: unknown, ...given: unknown[]) {
      const result = runner(() => callback.apply(this, given));
      return result === STOPPED ? never() : result;
    };
  },
};
