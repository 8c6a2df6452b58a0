import type { AppendItem, CallOptions, GetOptions, RevisionInput } from './call-types.js';

/** State of customers that needs no history: a cart, when they were last seen, a flag. */
export interface Values {
  /**
   * Puts a value in place of whatever was there. By itself a retry never overwrites a newer one.
   * @param value anything that JSON can hold
   * @throws REVISION_CONFLICT when the value is not as expected; `actualVersion` is in the details
   */
  put(customerId: string, name: string, value: unknown, options?: PutValueOptions): Promise<PutValueResult>;
  /** Undefined when there is none, or its time is over. The value has the type that the caller says it has. */
  get<Value = unknown>(
    customerId: string,
    name: string,
    options?: GetValueOptions,
  ): Promise<CustomerValue<Value> | undefined>;
  /** @throws REVISION_CONFLICT when the value is not as expected */
  delete(customerId: string, name: string, options?: DeleteValueOptions): Promise<DeleteValueResult>;
  /** All values of a customer as they were at one moment, by name. @throws REQUEST_TOO_LARGE for more than 3 MiB */
  list(customerId: string, options?: ListValuesOptions & { namesOnly?: false }): Promise<CustomerValue[]>;
  /** Without their contents. */
  list(customerId: string, options: ListValuesOptions): Promise<Omit<CustomerValue, 'value'>[]>;
}

/** What must be there: this version, or no value at all. */
export type ExpectedVersion = 'absent' | RevisionInput;

export interface PutValueOptions extends CallOptions {
  /** Default: whatever is there. */
  expected?: ExpectedVersion | undefined;
  /** The value is gone after so long. 1 ms to ten years; default: it stays. */
  ttlMs?: number | undefined;
  /** As with `append`. */
  appendId?: string | undefined;
}

export type DeleteValueOptions = Omit<PutValueOptions, 'ttlMs'>;
export type GetValueOptions = Pick<GetOptions, 'consistency' | 'sessionToken'> & CallOptions;

export interface ListValuesOptions extends GetValueOptions {
  /** Leave out what the values hold. Default false. */
  namesOnly?: boolean | undefined;
}

export interface PutValueResult {
  /** Grows with every change, and is never used again for the customer. */
  version: bigint;
  /** Give it to a read to be at least as fresh. */
  sessionToken: string;
  /** The `appendId` that you passed was already stored, by an earlier call or by this call's own retry. */
  repeated: boolean;
}

export type DeleteValueResult = Omit<PutValueResult, 'version'>;

export interface CustomerValue<Value = unknown> {
  name: string;
  value: Value;
  version: bigint;
  /** Undefined: it stays. */
  expiresAt: Date | undefined;
  sessionToken: string;
}

/** What `write` does to a customer: all of it, or nothing. */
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
  appends: { firstRevision: bigint; lastRevision: bigint; beganStream: boolean; filteredEvents?: number }[];
  /** Of all values that were put; undefined without values. */
  valueVersion: bigint | undefined;
  sessionToken: string;
  repeated: boolean;
}
