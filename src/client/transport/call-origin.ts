/**
 * Names a request as the node's log does, for errors and spans. Each gRPC call has a random `x-request-id`. Calls on
 * the shared stream have no headers of their own, so their id is `STREAM.NUMBER`. That text is built only for an error
 * or a span.
 *
 * A retry gets a new id, so the protocol needs no field for it. An error has the id in its own fields and its stack,
 * because programs compare `message` and `details`.
 */
import type { Metadata } from '@grpc/grpc-js';
import { REQUEST_ID_HEADER } from '../../api/customer-store-service.js';
import type { ExchangeKind } from '../../api/exchange.js';
import { describeOrigin, originOf, type RingfoldError } from '../../core/errors.js';

/** A gRPC method, or a kind of call on the multiplexed stream. */
export type Called = { readonly path: string } | ExchangeKind;

export function callName(called: Called): string {
  if (typeof called !== 'string') return called.path.slice(called.path.lastIndexOf('/') + 1);
  return called === 'watch' ? 'Get' : called[0]!.toUpperCase() + called.slice(1);
}

/** Returns a copy, because calls share their headers. */
export function withRequestId(headers: Metadata, requestId: string): Metadata {
  const own = headers.clone();
  own.set(REQUEST_ID_HEADER, requestId);
  return own;
}

/**
 * Replaces the stack of a request's error, which leads only to a timer or a socket. The new one names the request. If
 * this runs in a promise's handler, V8 adds the functions that await the promise, so a call that succeeds pays nothing.
 */
export function withCallerStack(error: RingfoldError): RingfoldError {
  const origin = originOf(error);
  if (origin === undefined) return error;
  Error.captureStackTrace(error, withCallerStack);
  // An application's `Error.prepareStackTrace` may return any value.
  if (typeof error.stack === 'string')
    error.stack = error.stack.replace(/(?=\n {4}at )|$/, () => `\n    in ${describeOrigin(origin)}`);
  return error;
}
