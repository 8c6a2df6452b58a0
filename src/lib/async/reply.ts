/** Answers without promises, for paths where a promise would cost more than the work that it waits for. */

/** Takes one answer. Exactly one method is called, once, and possibly before the call that got the reply has returned. */
export interface Reply<Result> {
  resolve(result: Result): void;
  reject(error: unknown): void;
}

/** Passes on a result, which may be a promise. */
export function relay<Result>(result: Result | Promise<Result>, reply: Reply<Result>): void {
  if (!(result instanceof Promise)) {
    reply.resolve(result);
    return;
  }
  result.then(
    (value) => reply.resolve(value),
    (error) => reply.reject(error),
  );
}

/** Returns the answer as a promise, which also rejects if `start` throws. */
export function promised<Result>(start: (reply: Reply<Result>) => void): Promise<Result> {
  return new Promise((resolve, reject) => start({ resolve, reject }));
}

/** A reply for a caller that takes either a result or a promise. An answer that comes at once needs no promise. */
export class ReturnedReply<Result> implements Reply<Result> {
  private state: 'open' | 'resolved' | 'rejected' = 'open';
  private answer: unknown;
  private later: Reply<Result> | undefined;

  resolve(result: Result): void {
    this.state = 'resolved';
    this.answer = result;
    this.later?.resolve(result);
  }

  reject(error: unknown): void {
    this.state = 'rejected';
    this.answer = error;
    this.later?.reject(error);
  }

  /**
   * Returns the result, or a promise if there is none yet. Call it once, after the call has started. @throws the call's
   * error, if it has failed already
   */
  take(): Result | Promise<Result> {
    if (this.state === 'resolved') return this.answer as Result;
    if (this.state === 'rejected') throw this.answer;
    return promised((reply) => {
      this.later = reply;
    });
  }
}

/** Calls `next` with the value, after awaiting it if it is a promise. Otherwise the result is synchronous too. */
export function andThen<Value, Result>(
  value: Value | Promise<Value>,
  next: (value: Value) => Result | Promise<Result>,
): Result | Promise<Result> {
  return value instanceof Promise ? value.then(next) : next(value);
}

/** Whether none of the values has to be waited for. */
export function areReady<Value>(values: readonly (Value | Promise<Value>)[]): values is Value[] {
  return !values.some((value) => value instanceof Promise);
}
