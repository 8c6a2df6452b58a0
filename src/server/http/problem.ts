import { STATUS_CODES } from 'node:http';
import type { ErrorCode } from '../../core/errors.js';
import { failureOf } from '../../ports/call-failure.js';
import type { Logger } from '../../ports/logger.js';
import type { Problem } from './schemas.js';

export const PROBLEM_TYPE = 'application/problem+json';

/** Only retryable errors have a status that generic clients retry: 429, 503, 504. */
export const HTTP_STATUS_BY_CODE: Readonly<Record<ErrorCode, number>> = {
  INVALID_ARGUMENT: 400,
  REQUEST_TOO_LARGE: 413,
  UNKNOWN_AGGREGATE: 400,
  UNKNOWN_EVENT: 422,
  INVALID_EVENT: 422,
  INVALID_CHECKPOINT: 400,
  INVALID_SESSION_TOKEN: 400,
  UNAUTHENTICATED: 401,
  PERMISSION_DENIED: 403,
  REVISION_CONFLICT: 412,
  APPEND_ID_REUSED: 422,
  KEY_TAKEN: 409,
  REVISION_NOT_REACHED: 404,
  CUSTOMER_REMOVED: 410,
  FOLD_FAILED: 500,
  MODEL_OUTDATED: 409,
  RULE_REFUSED: 422,
  RULE_FAILED: 422,
  STAGE_FAILED: 422,
  STAGE_UNAVAILABLE: 503,
  RESOURCE_EXHAUSTED: 429,
  UNAVAILABLE: 503,
  NOT_OWNER: 503,
  STORAGE_FULL: 507,
  DEADLINE_EXCEEDED: 504,
  CANCELLED: 408,
  STORAGE_DAMAGED: 500,
  STORAGE_FAILED: 500,
  INVALID_CONFIGURATION: 500,
  INVALID_MODEL: 500,
  DATA_DIRECTORY_IN_USE: 500,
  DATA_DIRECTORY_UNSUPPORTED: 500,
  ADDRESS_IN_USE: 500,
  NODE_REMOVED: 500,
  CLOSED: 503,
  INTERNAL: 500,
};

/** A refusal that only HTTP knows. Its code is the name of its status, such as `NOT_FOUND`. */
export class HttpRefusal extends Error {
  override readonly name = 'HttpRefusal';
  readonly status: number;
  readonly code: string;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
    this.code = STATUS_CODES[status]!.toUpperCase().replaceAll(' ', '_');
  }
}

/** Problem details (RFC 9457). */
export function problemOf(thrown: unknown, logger: Logger): Problem {
  if (thrown instanceof HttpRefusal) {
    const { status, code, message: detail } = thrown;
    return { title: STATUS_CODES[status]!, status, detail, code, retryable: false };
  }
  const { code, message: detail, retryable, retryAfterMs, details } = failureOf(thrown, logger);
  const status = HTTP_STATUS_BY_CODE[code];
  // Details become strings when they pass between nodes, so they are always returned as strings.
  const texts = Object.entries(details).map(([name, value]) => [name, String(value)]);
  return {
    title: STATUS_CODES[status]!,
    status,
    detail: retryable ? detail.replace('the same append id', 'the same Idempotency-Key') : detail,
    code,
    retryable,
    retryAfterMs: retryAfterMs || undefined,
    details: texts.length === 0 ? undefined : Object.fromEntries(texts),
  };
}
