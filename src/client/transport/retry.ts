import { type ErrorCode, originOf, RingfoldError, withOrigin } from '../../core/errors.js';
import { type Advice, WriteAttempts } from '../../core/write-outcome.js';
import { type CallBounds, remainingMs } from './call-bounds.js';
import { withCallerStack } from './call-origin.js';
import type { Pauses } from './calls-under-way.js';

const BACKOFF_MS_MIN = 25;
const BACKOFF_MS_MAX = 1_000;

/** The errors after which the client retries a call by itself. */
const TRANSIENT: ReadonlySet<ErrorCode> = new Set([
  'UNAVAILABLE',
  'NOT_OWNER',
  'RESOURCE_EXHAUSTED',
  'STORAGE_FULL',
]);

export function isTransient(error: RingfoldError): boolean {
  return TRANSIENT.has(error.code);
}

/**
 * Retries an attempt after transient failures, while the deadline leaves time. The attempt must be safe to repeat after
 * each error that `mayRepeat` accepts. An append always is, because of its append id.
 * @throws the attempt's error, or why the call was ended. If the deadline ends the retries, the error is their cause (a
 * full disk, an unreachable node), not DEADLINE_EXCEEDED.
 */
export function withRetries<Result>(
  pauses: Pauses,
  bounds: CallBounds,
  attempt: () => Promise<Result>,
  mayRepeat = isTransient,
): Promise<Result> {
  // Nearly all first attempts succeed, and then this costs almost nothing.
  return attempt().catch((thrown: unknown) => retryAfter(thrown, pauses, bounds, attempt, mayRepeat));
}

/** As `withRetries`, for a write. Once an attempt may have run, the error says that the outcome is unknown. */
export function withWriteRetries<Result>(
  pauses: Pauses,
  bounds: CallBounds,
  attempt: () => Promise<Result>,
  { advice, mayRepeat, first = attempt() }: WriteRetries<Result> = {},
): Promise<Result> {
  const attempts = new WriteAttempts();
  const recorded = () => attempt().catch((thrown: unknown) => Promise.reject(attempts.failed(thrown)));
  return first
    .catch((thrown: unknown) => retryAfter(attempts.failed(thrown), pauses, bounds, recorded, mayRepeat))
    .catch((thrown: unknown) => {
      throw withCallerStack(attempts.finalError(thrown, advice));
    });
}

interface WriteRetries<Result> {
  readonly advice?: () => Advice;
  readonly mayRepeat?: (error: RingfoldError) => boolean;
  /** The first attempt, if the caller has made it. */
  readonly first?: Promise<Result>;
}

/** As `withRetries`, once the first attempt has failed. */
export async function retryAfter<Result>(
  firstThrown: unknown,
  pauses: Pauses,
  bounds: CallBounds,
  attempt: () => Promise<Result>,
  mayRepeat = isTransient,
): Promise<Result> {
  let thrown = firstThrown;
  let reason: RingfoldError | undefined;
  for (let failures = 1; ; failures++) {
    const error = afterAttempt(RingfoldError.from(thrown), reason);
    if (error.code === 'DEADLINE_EXCEEDED' && reason !== undefined) throw gaveUp(reason, failures - 1, error);
    if (!mayRepeat(error)) throw withCallerStack(error);
    reason = error;
    const delayMs = retryDelayMs(failures, error.retryAfterMs);
    if (delayMs >= remainingMs(bounds)) throw gaveUp(error, failures);
    try {
      await pauses.pause(delayMs, bounds);
      bounds.onRetry?.();
      return await attempt();
    } catch (again) {
      thrown = again;
    }
  }
}

/**
 * Returns the delay before a retry. It doubles with each failure in a row, up to a bound. Half of it is random, so that
 * clients that failed together do not return together. It is never shorter than the node asked for.
 */
export function retryDelayMs(failures: number, retryAfterMs: number, random = Math.random): number {
  const backoffMs = Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN * 2 ** (failures - 1));
  return Math.max(retryAfterMs, backoffMs * (0.5 + random() / 2));
}

/** A call that ends between two attempts, or before the next one is sent, names the request that failed before. */
function afterAttempt(error: RingfoldError, previous: RingfoldError | undefined): RingfoldError {
  if (error.requestId !== undefined || previous?.requestId === undefined) return error;
  return withOrigin(error, originOf(previous));
}

function gaveUp(reason: RingfoldError, failures: number, last = reason): RingfoldError {
  const { retryAfterMs, details } = reason;
  const message = `${reason.message} (gave up at the deadline; it failed ${failures} times)`;
  const options = { cause: reason, retryAfterMs, details, origin: originOf(last) };
  return withCallerStack(new RingfoldError(reason.code, message, options));
}
