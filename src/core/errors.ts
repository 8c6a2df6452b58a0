import { withoutTokens } from './access/token-text.js';

/**
 * The closed set of error codes: `code → retryable`. Retryable means that the same
 * request may succeed later (an append with the same append id is never applied twice).
 * docs/reference/errors.md explains each code and what to do about it.
 */
export const ERROR_CODES = {
  // The request is wrong; repeating it is pointless.
  INVALID_ARGUMENT: false,
  REQUEST_TOO_LARGE: false,
  UNKNOWN_AGGREGATE: false,
  UNKNOWN_EVENT: false,
  INVALID_EVENT: false,
  INVALID_CHECKPOINT: false,
  INVALID_SESSION_TOKEN: false,
  // The request is valid, but refused.
  UNAUTHENTICATED: false,
  PERMISSION_DENIED: false,
  REVISION_CONFLICT: false,
  APPEND_ID_REUSED: false,
  KEY_TAKEN: false,
  REVISION_NOT_REACHED: false,
  CUSTOMER_REMOVED: false,
  FOLD_FAILED: false,
  MODEL_OUTDATED: false,
  RULE_REFUSED: false,
  RULE_FAILED: false,
  STAGE_FAILED: false,
  // Temporary failures.
  STAGE_UNAVAILABLE: true,
  RESOURCE_EXHAUSTED: true,
  UNAVAILABLE: true,
  // Another node owns the customer; nothing was done here.
  NOT_OWNER: true,
  STORAGE_FULL: true,
  DEADLINE_EXCEEDED: true,
  CANCELLED: false,
  // The store is damaged and needs an operator.
  STORAGE_DAMAGED: false,
  STORAGE_FAILED: false,
  // Starting and configuring.
  INVALID_CONFIGURATION: false,
  INVALID_MODEL: false,
  DATA_DIRECTORY_IN_USE: false,
  DATA_DIRECTORY_UNSUPPORTED: false,
  ADDRESS_IN_USE: false,
  NODE_REMOVED: false,
  // Using a closed client or node.
  CLOSED: false,
  // A bug in Ringfold.
  INTERNAL: false,
} as const satisfies Record<string, boolean>;

export type ErrorCode = keyof typeof ERROR_CODES;

export type ErrorDetails = Readonly<Record<string, string | number | boolean>>;

/** Identifies a client's request. `RingfoldError` explains the fields. */
export interface CallOrigin {
  readonly call: string;
  readonly node: string;
  readonly requestId?: string;
}

export interface RingfoldErrorOptions {
  /** Values for programs, by name; they travel to the client as strings. */
  details?: ErrorDetails;
  retryAfterMs?: number;
  cause?: unknown;
  /** The request that has failed. If the option is left out, it is the request of the cause. */
  origin?: CallOrigin | undefined;
}

/** The one class of errors a user meets. `message` says what was wrong, where, and what to do. */
export class RingfoldError extends Error {
  override readonly name = 'RingfoldError';
  readonly code: ErrorCode;
  readonly details: ErrorDetails;
  /** When to retry at the earliest; 0 when unknown. */
  readonly retryAfterMs: number;
  /** The call's name in the node's log, such as `Get`. Only a client sets it, once it has chosen a node. */
  declare readonly call?: string;
  /** The address of the node that the client has asked. */
  declare readonly node?: string;
  /** The request's id in the node's log. Absent if the request was still queued in the client. */
  declare readonly requestId?: string;

  constructor(code: ErrorCode, message: string, options: RingfoldErrorOptions = {}) {
    super(withoutTokens(message), options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.details = detailsWithoutTokens(options.details ?? {});
    this.retryAfterMs = options.retryAfterMs ?? 0;
    Object.assign(this, 'origin' in options ? options.origin : originOf(options.cause));
  }

  get retryable(): boolean {
    return ERROR_CODES[this.code];
  }

  /** Includes `message`, which `JSON.stringify` would leave out of an error. */
  toJSON(): object {
    const { name, code, message, retryable, retryAfterMs, details } = this;
    return { name, code, message, retryable, retryAfterMs, details, ...originOf(this) };
  }

  /**
   * `instanceof RingfoldError` also holds for an error of another copy of the package, such as that of a second bundle.
   * Every release knows it by its name and its inherited `retryable`, so neither may change. Subclasses stay exact.
   */
  static override [Symbol.hasInstance](value: unknown): boolean {
    if (!(value instanceof Error)) return false;
    // biome-ignore lint/complexity/noThisInStatic: subclasses inherit this method
    const { prototype } = this;
    if (Object.prototype.isPrototypeOf.call(prototype, value)) return true;
    if (prototype !== RingfoldError.prototype) return false;
    return value.name === 'RingfoldError' && 'retryable' in Object.getPrototypeOf(value);
  }

  /** Wraps any other error as INTERNAL, and keeps it as the cause. That includes a code which only a newer copy has. */
  static from(thrown: unknown): RingfoldError {
    if (thrown instanceof RingfoldError && isErrorCode(thrown.code)) return thrown;
    const reason = thrown instanceof Error ? thrown.message : String(thrown);
    return new RingfoldError('INTERNAL', `unexpected failure: ${reason}`, { cause: thrown });
  }
}

export function invalidArgument(message: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', message);
}

export function invalidConfiguration(message: string): RingfoldError {
  return new RingfoldError('INVALID_CONFIGURATION', message);
}

/** Returns the request in which a client has met this error. */
export function originOf(thrown: unknown): CallOrigin | undefined {
  if (!(thrown instanceof RingfoldError)) return undefined;
  const { call, node, requestId } = thrown;
  if (call === undefined || node === undefined) return undefined;
  return { call, node, ...(requestId !== undefined && { requestId }) };
}

/** Returns a copy, because one error may end many calls. */
export function withOrigin(error: RingfoldError, origin: CallOrigin | undefined): RingfoldError {
  const { code, message, details, retryAfterMs, cause } = error;
  return new RingfoldError(code, message, { details, retryAfterMs, cause, origin });
}

export function describeOrigin({ call, node, requestId }: CallOrigin): string {
  return `${call} at ${node}${requestId === undefined ? '' : `, request id ${requestId}`}`;
}

function detailsWithoutTokens(details: ErrorDetails): ErrorDetails {
  return Object.fromEntries(
    Object.entries(details).map(([name, value]) => [
      name,
      typeof value === 'string' ? withoutTokens(value) : value,
    ]),
  );
}

export function isErrorCode(text: string): text is ErrorCode {
  return Object.hasOwn(ERROR_CODES, text);
}
