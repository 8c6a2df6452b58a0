import { checkRequestSize } from '../../codec/wire/checks.js';
import { argumentError, checkOptionNames } from '../check-arguments.js';
import { callBounds } from '../transport/call-bounds.js';
import type { CheckedRequest } from '../transport/owner-calls.js';
import type { CallOptions } from '../types.js';

/** The options that every call takes. */
export const CALL_OPTIONS: readonly string[] = ['signal', 'deadlineMs'];

/**
 * Runs every check that is possible before sending.
 * @param known the names of the options that the call takes
 * @param deadlineMs the default for a call that sets no deadline
 * @param encode checks the caller's arguments, and returns the encoded request
 * @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE
 */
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
