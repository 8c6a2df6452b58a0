import { Metadata, status } from '@grpc/grpc-js';
import { ERROR_TRAILER } from '../api/customer-store-service.js';
import { encodeError, type TextShares, truncatedTexts } from '../codec/wire/error-detail.js';
import { encodeStandardStatus } from '../codec/wire/standard-status.js';
import type { ErrorCode, RingfoldError } from '../core/errors.js';

/**
 * The gRPC status of each error, chosen for callers that know only gRPC. An error that is pointless to retry never has
 * a status that generic retry policies repeat (UNAVAILABLE, RESOURCE_EXHAUSTED).
 */
export const STATUS_BY_CODE: Readonly<Record<ErrorCode, status>> = {
  INVALID_ARGUMENT: status.INVALID_ARGUMENT,
  REQUEST_TOO_LARGE: status.INVALID_ARGUMENT,
  UNKNOWN_AGGREGATE: status.INVALID_ARGUMENT,
  UNKNOWN_EVENT: status.INVALID_ARGUMENT,
  INVALID_EVENT: status.INVALID_ARGUMENT,
  INVALID_CHECKPOINT: status.INVALID_ARGUMENT,
  INVALID_SESSION_TOKEN: status.INVALID_ARGUMENT,
  UNAUTHENTICATED: status.UNAUTHENTICATED,
  PERMISSION_DENIED: status.PERMISSION_DENIED,
  // gRPC's guide recommends ABORTED for a failed test-and-set, after which the caller restarts its read-modify-write.
  REVISION_CONFLICT: status.ABORTED,
  APPEND_ID_REUSED: status.ALREADY_EXISTS,
  KEY_TAKEN: status.ALREADY_EXISTS,
  REVISION_NOT_REACHED: status.OUT_OF_RANGE,
  CUSTOMER_REMOVED: status.FAILED_PRECONDITION,
  FOLD_FAILED: status.FAILED_PRECONDITION,
  MODEL_OUTDATED: status.FAILED_PRECONDITION,
  RULE_REFUSED: status.FAILED_PRECONDITION,
  RULE_FAILED: status.FAILED_PRECONDITION,
  STAGE_FAILED: status.FAILED_PRECONDITION,
  STAGE_UNAVAILABLE: status.UNAVAILABLE,
  RESOURCE_EXHAUSTED: status.RESOURCE_EXHAUSTED,
  UNAVAILABLE: status.UNAVAILABLE,
  // For a caller that knows no owners, another attempt may find a node that can serve the call.
  NOT_OWNER: status.UNAVAILABLE,
  STORAGE_FULL: status.RESOURCE_EXHAUSTED,
  DEADLINE_EXCEEDED: status.DEADLINE_EXCEEDED,
  CANCELLED: status.CANCELLED,
  STORAGE_DAMAGED: status.DATA_LOSS,
  STORAGE_FAILED: status.INTERNAL,
  // These occur when a node starts, and would reach a caller only by mistake.
  INVALID_CONFIGURATION: status.FAILED_PRECONDITION,
  INVALID_MODEL: status.FAILED_PRECONDITION,
  DATA_DIRECTORY_IN_USE: status.FAILED_PRECONDITION,
  DATA_DIRECTORY_UNSUPPORTED: status.FAILED_PRECONDITION,
  ADDRESS_IN_USE: status.FAILED_PRECONDITION,
  NODE_REMOVED: status.FAILED_PRECONDITION,
  CLOSED: status.UNAVAILABLE,
  INTERNAL: status.INTERNAL,
};

const STANDARD_TRAILER = 'grpc-status-details-bin';
/**
 * By default, nginx replaces an answer that has over 4 KiB of headers with status 502. The rest is left for their names.
 * @limit grpc Status message and error trailers of a failed call, as encoded. The message and the standard details are
 * truncated.
 */
const TRAILER_BYTES_MAX = 3_840;
/**
 * The message is shortened first, because programs read the details. Beside the largest `ErrorDetail`, even the last
 * step exceeds the limit, but not the 8 KiB that stock clients accept.
 */
const SHORTENINGS: readonly TextShares[] = [
  [0.4, 1],
  [0.15, 1],
  [0.15, 0.4],
  [0.1, 0.15],
];

/** The answer to a failed call, as grpc-js sends it: status, message and trailers. */
export interface FailedStatus {
  code: status;
  details: string;
  metadata: Metadata;
}

/**
 * Describes the error twice: as an `ErrorDetail`, and in gRPC's standard details. If both do not fit, the standard form
 * is shortened.
 *
 * It sets no `grpc-retry-pushback-ms`. By gRFC A6 that delay replaces the client's backoff, whereas ours is a minimum:
 * a retry policy would use up its five attempts before an election ends. The published policy waits a second or more.
 */
export function errorToStatus(error: RingfoldError): FailedStatus {
  const detail = encodeError(error);
  let failed = errorToStandardStatus(error);
  for (const shares of SHORTENINGS) {
    if (sizeBytesOf(failed) + base64Length(detail) <= TRAILER_BYTES_MAX) break;
    failed = errorToStandardStatus(error, shares);
  }
  failed.metadata.set(ERROR_TRAILER, detail);
  return failed;
}

/** Leaves out the `ErrorDetail`. The trailer repeats the call's code and message exactly, because clients compare them. */
export function errorToStandardStatus(error: RingfoldError, shares?: TextShares): FailedStatus {
  const code = STATUS_BY_CODE[error.code];
  const texts = truncatedTexts(error, shares);
  const metadata = new Metadata();
  metadata.set(STANDARD_TRAILER, encodeStandardStatus(code, error, texts));
  return { code, details: texts.message, metadata };
}

/** gRPC sends the message percent-encoded, and a binary trailer as base64. */
function sizeBytesOf({ details, metadata }: FailedStatus): number {
  return encodeURI(details).length + base64Length(metadata.get(STANDARD_TRAILER)[0] as Buffer);
}

function base64Length(bytes: Uint8Array): number {
  return 4 * Math.ceil(bytes.length / 3);
}
