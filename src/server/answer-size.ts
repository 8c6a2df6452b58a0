import type { CallKind } from '../api/call.js';
import type { KeysRequest } from '../core/customer-queries.js';
import { BUILD_BYTES } from './memory-budget.js';

const FIELD_BYTES = 8;
const ERROR_BYTES = 256;
/** The memory reserved for a query of one key, which returns at most a page of customer ids, or one total. */
const ONE_KEY_BYTES = 64 * 1024;
/** Enough for a stream's first message with a few large events. */
export const FIRST_MESSAGE_BYTES = 2 * 1024 * 1024;

/** Estimates an answer's encoded size, so that an answer that exceeds the memory budget is refused before encoding. */
export function answerSizeBytes(answer: unknown): number {
  if (typeof answer === 'string') return FIELD_BYTES + answer.length;
  if (typeof answer !== 'object' || answer === null) return FIELD_BYTES;
  if (answer instanceof Uint8Array) return FIELD_BYTES + answer.length;
  if (answer instanceof Error) return ERROR_BYTES + answer.message.length;
  let sizeBytes = FIELD_BYTES;
  if (Array.isArray(answer)) for (const item of answer) sizeBytes += answerSizeBytes(item);
  else for (const name in answer) sizeBytes += answerSizeBytes((answer as Record<string, unknown>)[name]);
  return sizeBytes;
}

/** Returns the memory to reserve before a page, scan or report is built. Undefined for other kinds of call. */
export function buildBytesOf(kind: CallKind, request: unknown): number | undefined {
  if (kind === 'page')
    return (request as KeysRequest).keys.equals === undefined ? BUILD_BYTES : ONE_KEY_BYTES;
  if (kind === 'scan') return FIRST_MESSAGE_BYTES;
  return kind === 'report' ? BUILD_BYTES : undefined;
}
