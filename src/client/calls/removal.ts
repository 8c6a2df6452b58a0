import { checkAggregateType, checkCustomerId } from '../../core/check-names.js';
import type { RemoveRequest } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError, withOrigin } from '../../core/errors.js';
import { checkText, invalid, revisionNumber } from '../check-arguments.js';
import { traced } from '../tracing/call-trace.js';
import type { CallBounds } from '../transport/call-bounds.js';
import { callName, withCallerStack } from '../transport/call-origin.js';
import type { Pauses } from '../transport/calls-under-way.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import type { CalledMethod } from '../transport/connection.js';
import { provesNotExecuted } from '../transport/error-mapping.js';
import { type CheckedRequest, callAt } from '../transport/owner-calls.js';
import { withRetries } from '../transport/retry.js';
import type { RemoveOptions } from '../types.js';

/** After these errors a request may have been executed, or may still be. All other errors are definite refusals. */
const OUTCOME_UNKNOWN: ReadonlySet<ErrorCode> = new Set([
  'UNAVAILABLE',
  'RESOURCE_EXHAUSTED',
  'STORAGE_FULL',
  'STORAGE_FAILED',
  'DEADLINE_EXCEEDED',
  'CANCELLED',
  'CLOSED',
  'INTERNAL',
]);

/** Sends a removal to the customer's owner, once the connection has proved to be alive. @throws RingfoldError */
export function callRemoval<Result>(
  nodes: ClusterConnections,
  customerId: string,
  method: CalledMethod<Result>,
  { request, bounds }: CheckedRequest,
): Promise<Result> {
  const check = () =>
    nodes.checkConnection(customerId, bounds).catch((error: RingfoldError) => {
      // The error names the caller's call instead of the health check.
      throw error.node === undefined
        ? error
        : withOrigin(error, { call: callName(method), node: error.node });
    });
  const attempt = () => callAt(nodes, nodes.routeTo(customerId).connection, method, request, bounds);
  return traced(method, bounds, async () => {
    await withRetries(nodes, bounds, check);
    return await sendAtMostOnce(nodes, bounds, attempt);
  });
}

/**
 * Retries only if the removal was certainly not executed. It is not idempotent: if its answer was lost and the customer
 * has registered again, a retry would remove the new data.
 *
 * @throws the attempt's error, whose message says so if the outcome is unknown
 */
async function sendAtMostOnce<Result>(
  pauses: Pauses,
  bounds: CallBounds,
  attempt: () => Promise<Result>,
): Promise<Result> {
  let unknownOutcome: RingfoldError | undefined;
  const attemptOnce = async () => {
    // Outside the `try`, because nothing has been sent yet and the outcome is known.
    pauses.throwIfEnded(bounds);
    try {
      return await attempt();
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      if (isOutcomeUnknown(error)) unknownOutcome = withUnknownOutcome(error);
      throw error;
    }
  };
  try {
    return await withRetries(pauses, bounds, attemptOnce, provesNotExecuted);
  } catch (thrown) {
    // An earlier attempt's error would wrongly suggest that nothing was done.
    throw unknownOutcome === undefined ? thrown : withCallerStack(unknownOutcome);
  }
}

function isOutcomeUnknown(error: RingfoldError): boolean {
  return OUTCOME_UNKNOWN.has(error.code) && !provesNotExecuted(error);
}

function withUnknownOutcome(error: RingfoldError): RingfoldError {
  const { code, retryAfterMs, details } = error;
  const message =
    `${error.message}; whether the removal was done is unknown: look with get before repeating it, ` +
    'a repeat also removes what was appended since';
  return new RingfoldError(code, message, { cause: error, retryAfterMs, details });
}

/** @throws INVALID_ARGUMENT */
export function removeRequest(customerId: string, options: RemoveOptions): RemoveRequest {
  checkText(customerId, 'the customer id');
  checkCustomerId(customerId);
  const { aggregate, expectedRevision } = options;
  if (aggregate === undefined) {
    if (expectedRevision === undefined) return { customerId };
    throw invalid('expectedRevision is that of one stream: name its aggregate, or leave it out');
  }
  checkText(aggregate, 'the aggregate');
  checkAggregateType(aggregate);
  if (expectedRevision === undefined) return { customerId, aggregateType: aggregate };
  return {
    customerId,
    aggregateType: aggregate,
    expectedRevision: revisionNumber(expectedRevision, 'expectedRevision'),
  };
}
