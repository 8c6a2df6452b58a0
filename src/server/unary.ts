import type { ServerUnaryCall, sendUnaryData } from '@grpc/grpc-js';
import type { OrError } from '../codec/method.js';
import type { CallContext } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import { admitAgain, type WatchedCall, watchCall } from './call-context.js';
import type { CallEnvironment } from './call-environment.js';
import { errorToStatus } from './error-mapping.js';
import { failureOf } from './failure.js';

export type UnaryHandler<Request, Response> = (
  call: ServerUnaryCall<OrError<Request>, Response>,
  respond: sendUnaryData<Response>,
) => void;

/**
 * A grpc-js handler that answers with what `answer` returns, or with the status of what it throws. A long poll waits for
 * new data, so its caller's credentials must still be valid at its end.
 */
export function unary<Request, Response>(
  environment: CallEnvironment,
  answer: (request: Request, context: CallContext) => Response | Promise<Response>,
  { isLongPoll = false } = {},
): UnaryHandler<Request, Response> {
  return async (call, respond) => {
    let watched: WatchedCall | undefined;
    const forget = environment.calls.add();
    try {
      watched = watchCall(call, environment);
      if (call.request instanceof RingfoldError) throw call.request;
      const response = await answer(call.request, watched.context);
      if (isLongPoll) admitAgain(call, environment);
      watched.answered();
      respond(null, response);
    } catch (thrown) {
      watched?.answered();
      respond(errorToStatus(failureOf(thrown, environment.logger)));
    } finally {
      forget();
    }
  };
}
