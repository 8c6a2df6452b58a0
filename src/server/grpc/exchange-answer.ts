/** Builds the answers of pages, reports and scans for the multiplexed stream, where each call has one answer. */
import type { AnyCall, Handler } from '../../api/call.js';
import { TOO_LARGE_FOR_EXCHANGE } from '../../api/exchange.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { callerCancelled } from '../../ports/call-checks.js';
import { answerSizeBytes } from '../answer-size.js';

/**
 * A larger answer would hold up the stream's other calls.
 * @limit grpc Size of a person's overview, segments or events in one answer on an `Exchange` stream.
 * `REQUEST_TOO_LARGE`. The Node.js client then makes a separate call.
 */
const ANSWER_BYTES_MAX = 1024 * 1024;

/** @throws the call's error; REQUEST_TOO_LARGE if only a separate call can carry the answer */
export async function buildAnswer(
  call: AnyCall,
  handler: Handler,
  request: unknown,
  context: CallContext,
): Promise<unknown> {
  // The caller may have left while the call waited for memory.
  if (context.isCancelled) throw callerCancelled();
  const result = handler(request, context);
  const answer = await (call.responseStream ? onlyResponse(call, result as AsyncIterable<unknown>) : result);
  // Pages have limits of their own, and a separate call would run the query again.
  if (call.kind !== 'page' && answerSizeBytes(answer) > ANSWER_BYTES_MAX) throw tooLarge(call);
  return answer;
}

/**
 * Returns a scan's only response, or an empty response if it has none. A second response makes the answer too large.
 */
async function onlyResponse(call: AnyCall, responses: AsyncIterable<unknown>): Promise<unknown> {
  let only: unknown;
  try {
    for await (const response of responses) {
      if (only !== undefined) throw tooLarge(call);
      only = response;
    }
  } catch (thrown) {
    // If the scan fails after a response, ask for a separate call. That call delivers the response before the failure,
    // so the caller can resume after it.
    throw only === undefined ? thrown : tooLarge(call);
  }
  return only ?? call.responseDeserialize(NO_BYTES);
}

function tooLarge({ methodName }: AnyCall): RingfoldError {
  return new RingfoldError(
    'REQUEST_TOO_LARGE',
    `the answer is too large for the Exchange stream; call ${methodName} instead`,
    { details: { reason: TOO_LARGE_FOR_EXCHANGE } },
  );
}
