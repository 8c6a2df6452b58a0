import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import type { CallBounds } from '../transport/call-bounds.js';
import type { Pauses } from '../transport/calls-under-way.js';
import { provesNotExecuted } from '../transport/error-mapping.js';
import { withRetries } from '../transport/retry.js';

/** After these errors a request may have been executed, or may still be. All other errors are definite refusals. */
const FATE_UNKNOWN: ReadonlySet<ErrorCode> = new Set([
  'UNAVAILABLE',
  'RESOURCE_EXHAUSTED',
  'STORAGE_FULL',
  'STORAGE_FAILED',
  'DEADLINE_EXCEEDED',
  'CANCELLED',
  'CLOSED',
  'INTERNAL',
]);

/**
 * Retries only if the removal was certainly not executed. It is not idempotent: if its answer was lost and the customer
 * has registered again, a retry would remove the new data.
 *
 * @throws the attempt's error, whose message says so if the outcome is unknown
 */
export async function callRemoval<Result>(
  pauses: Pauses,
  bounds: CallBounds,
  attempt: () => Promise<Result>,
): Promise<Result> {
  let unknownFate: RingfoldError | undefined;
  const attemptOnce = async () => {
    // Outside the `try`, because nothing has been sent yet and the outcome is known.
    pauses.throwIfEnded(bounds);
    try {
      return await attempt();
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      if (isFateUnknown(error)) unknownFate = withUnknownFate(error);
      throw error;
    }
  };
  try {
    return await withRetries(pauses, bounds, attemptOnce, provesNotExecuted);
  } catch (thrown) {
    // An earlier attempt's error would wrongly suggest that nothing was done.
    throw unknownFate ?? thrown;
  }
}

function isFateUnknown(error: RingfoldError): boolean {
  return FATE_UNKNOWN.has(error.code) && !provesNotExecuted(error);
}

function withUnknownFate(error: RingfoldError): RingfoldError {
  const { code, retryAfterMs, details } = error;
  const message =
    `${error.message}; whether the removal was done is unknown: look with get before repeating it, ` +
    'a repeat also removes what was appended since';
  return new RingfoldError(code, message, { cause: error, retryAfterMs, details });
}
