import { RingfoldError } from '../errors.js';
import type { LoopingFunction } from '../fold-problems.js';

/** The port that stops an author's function which does not return. A simulation has none, and so stays repeatable. */
export interface LoopGuard {
  /**
   * Runs one call. It can be stopped at any point, without its `finally` blocks, and it can be run again. So `work` must
   * change nothing outside itself.
   * @param identify is only called once a function has looped
   * @throws LoopError, at once if the same call has looped before; PostponedCall
   */
  call<Result>(work: () => Result, identify: () => CallIdentity): Result;
  /** Like `call`, and also stops the code after an `await` in a model file. That code is never run again. */
  callAsync(work: () => unknown, identify: () => CallIdentity): Promise<unknown>;
  /** Runs `work`, in which many calls cost as little as one. Like a call, it can be stopped and run again. */
  batch<Result>(work: () => Result): Result;
}

/** What makes two calls the same. */
export interface CallIdentity extends LoopingFunction {
  /** True if the function gets events of many types. Otherwise each type has a function of its own. */
  readonly isShared?: boolean;
  /** Small JSON, usually the event. */
  readonly input: unknown;
  /** JSON that may be large. It is compared only if the input is the same. */
  readonly state?: unknown;
}

/** A function was stopped. The message is a reason like "it did not return within 4 s", and quotes no data. */
export class LoopError extends Error {
  override readonly name = 'LoopError';
}

/** A call got only part of its time, and may only be slow. So nothing may be concluded from it. */
export class PostponedCall extends RingfoldError {
  constructor(functionName: string, reason = 'has just looped, so its slow calls must wait') {
    super('UNAVAILABLE', `${functionName} ${reason}; try again`);
  }
}
