import type { ReportWarning } from '../core/shop/reports.js';
import type { AppendItem, CallOptions, GetOptions, RevisionInput } from './call-types.js';

/**
 * State of customers that needs no history: a cart, when they were last seen, a flag. A customer can have 256 values,
 * with names of up to 128 bytes. A removed customer's values are erased from disk within the same time as its events.
 */
export interface Values {
  /**
   * Sets a value, replacing any earlier one. An automatic retry never overwrites a newer value. A late retry changes
   * nothing, even after a restore or an import.
   * @param value anything that JSON can hold
   * @throws REVISION_CONFLICT when the value is not as expected; `actualVersion` is in the details
   */
  put(customerId: string, name: string, value: unknown, options?: PutValueOptions): Promise<PutValueResult>;
  /** Resolves with undefined if the value is missing or has expired. The `Value` type is not checked. */
  get<Value = unknown>(
    customerId: string,
    name: string,
    options?: GetValueOptions,
  ): Promise<CustomerValue<Value> | undefined>;
  /** @throws REVISION_CONFLICT when the value is not as expected */
  delete(customerId: string, name: string, options?: DeleteValueOptions): Promise<DeleteValueResult>;
  /** Lists a customer's values at one moment, sorted by name. @throws REQUEST_TOO_LARGE for more than 3 MiB */
  list(customerId: string, options?: ListValuesOptions & { namesOnly?: false }): Promise<CustomerValue[]>;
  /** With `namesOnly`, lists the values without their contents. */
  list(customerId: string, options: ListValuesOptions): Promise<Omit<CustomerValue, 'value'>[]>;
}

/** The condition for a change: the value has this version, or does not exist. */
export type ExpectedVersion = 'absent' | RevisionInput;

export interface PutValueOptions extends CallOptions {
  /** Default: no condition. */
  expected?: ExpectedVersion | undefined;
  /**
   * The value expires after this time, from 1 ms to ten years. Default: never. It disappears for all readers at once,
   * within a second of its expiry. A `put` without `ttlMs` clears an earlier expiry.
   */
  ttlMs?: number | undefined;
  /** As with `append`. */
  appendId?: string | undefined;
}

export type DeleteValueOptions = Omit<PutValueOptions, 'ttlMs'>;
export type GetValueOptions = Pick<GetOptions, 'consistency' | 'sessionToken'> & CallOptions;

export interface ListValuesOptions extends GetValueOptions {
  /** Omits the contents of the values. Default false. */
  namesOnly?: boolean | undefined;
}

export interface PutValueResult {
  /**
   * Grows with every change, and is never used again for the customer. Versions have gaps, and survive a backup or an
   * export.
   */
  version: bigint;
  /** Pass it to a read to see at least this change. */
  sessionToken: string;
  /** The `appendId` that you passed was already stored, by an earlier call or by this call's own retry. */
  repeated: boolean;
}

export type DeleteValueResult = Omit<PutValueResult, 'version'>;

export interface CustomerValue<Value = unknown> {
  name: string;
  value: Value;
  version: bigint;
  /** Undefined if it never expires. */
  expiresAt: Date | undefined;
  sessionToken: string;
}

/** The changes that `write` applies to a customer, all or nothing. */
export interface CustomerChanges {
  /** Each aggregate at most once. */
  appends?: readonly Pick<AppendItem, 'events' | 'aggregate' | 'expected'>[] | undefined;
  /** Each name at most once. */
  values?: readonly ValueChange[] | undefined;
}

export type ValueChange =
  | { name: string; value: unknown; expected?: ExpectedVersion | undefined; ttlMs?: number | undefined }
  | { name: string; delete: true; expected?: ExpectedVersion | undefined };

export interface WriteOptions extends CallOptions {
  /** As with `append`. */
  appendId?: string | undefined;
}

export interface WriteResult {
  /** In the order of `appends`. */
  appends: {
    firstRevision: bigint;
    lastRevision: bigint;
    beganStream: boolean;
    filteredEvents?: number;
    warnings?: ReportWarning[];
  }[];
  /** The version of all values that were put. Undefined if there were none. */
  valueVersion: bigint | undefined;
  sessionToken: string;
  repeated: boolean;
}
