import { checkRequestSize } from '../../codec/wire/checks.js';
import { argumentError, checkOptionNames } from '../check-arguments.js';
import { type CallBounds, callBounds } from '../transport/call-bounds.js';
import type { CheckedRequest } from '../transport/owner-calls.js';
import type { CallOptions } from '../types.js';

/** The options that every call takes. */
export const CALL_OPTIONS: readonly string[] = ['signal', 'deadlineMs'];

/** A call that has passed every check that is possible before sending. */
export interface PreparedCall<Response> {
  bounds: CallBounds;
  attempt: () => Promise<Response>;
}

export interface CallToPrepare<Response> {
  options: CallOptions;
  /** Names of the options that the call takes. */
  known: readonly string[];
  /** The default for a call that sets no deadline. */
  deadlineMs: number;
  /** Returns the encoded request. */
  request: () => Buffer;
  send: (request: Buffer, bounds: CallBounds) => Promise<Response>;
}

/** @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE */
export function prepareCall<Response>({
  options,
  known,
  deadlineMs,
  request,
  send,
}: CallToPrepare<Response>): PreparedCall<Response> {
  const checked = checkRequest(options, known, deadlineMs, request);
  return { bounds: checked.bounds, attempt: () => send(checked.request, checked.bounds) };
}

/** The checks of `prepareCall`, for a call that `callOwner` sends. @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE */
export function checkRequest(
  options: CallOptions,
  known: readonly string[],
  deadlineMs: number,
  encode: () => Buffer,
): CheckedRequest {
  try {
    checkOptionNames(options, known);
    const request = encode();
    const bounds = callBounds(options, deadlineMs);
    checkRequestSize(request);
    return { request, bounds };
  } catch (thrown) {
    throw argumentError(thrown);
  }
}
