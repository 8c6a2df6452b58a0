import { checkAggregateType, checkCustomerId } from '../../core/check-names.js';
import type { RemoveRequest } from '../../core/customer-store.js';
import { type RingfoldError, withOrigin } from '../../core/errors.js';
import { mayHaveRun } from '../../core/write-outcome.js';
import { checkText, invalid, revisionNumber } from '../check-arguments.js';
import { traced } from '../tracing/call-trace.js';
import { callName } from '../transport/call-origin.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import type { CalledMethod } from '../transport/connection.js';
import { type CheckedRequest, callAt } from '../transport/owner-calls.js';
import { isTransient, withRetries, withWriteRetries } from '../transport/retry.js';
import type { RemoveOptions } from '../types.js';

const ADVICE = {
  text: 'Check with get before you repeat the removal, because a repeat also removes what was appended since.',
};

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
    // If an answer was lost and the customer has registered again, a retry would remove the new data.
    const mayRepeat = (error: RingfoldError) => isTransient(error) && !mayHaveRun(error);
    return await withWriteRetries(nodes, bounds, attempt, { advice: () => ADVICE, mayRepeat });
  });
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
