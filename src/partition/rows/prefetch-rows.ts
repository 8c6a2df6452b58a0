/** Prefetch, then decide: reads stay synchronous on a store whose rows must be fetched first. */
import { RingfoldError } from '../../core/errors.js';
import { type RemoteRows, type RowHold, RowNotLoaded } from '../../ports/remote-rows.js';
import type { PartitionStorage, Row, RowScan, ScanOptions } from '../../ports/storage.js';
import { customerAddress, parseStreamKey } from './keys.js';
import type { RowReader } from './row-reader.js';

/** A customer who is written to all the time may have a new row to preload after each round. */
const PRELOAD_ROUNDS_MAX = 8;

/** Adds the rows that a read will need, so that one query fetches them. It runs again whenever rows have arrived. */
export type ExpectRows = (hold: RowHold) => void;

/**
 * Runs `read`. If it meets a row that is not loaded, the row is fetched and `read` runs again, so it must change nothing
 * before its last row. The result is synchronous if nothing had to be fetched, and always on a local store.
 */
export function withRows<Result>(
  { remote }: { readonly remote?: RemoteRows | undefined },
  read: () => Result | Promise<Result>,
  expect?: ExpectRows,
): Result | Promise<Result> {
  if (remote === undefined) return read();
  const hold = remote.hold();
  const afterFailure = (thrown: unknown): Result | Promise<Result> => {
    if (!(thrown instanceof RowNotLoaded)) throw thrown;
    hold.add(thrown.key);
    return attempt();
  };
  const attempt = (): Result | Promise<Result> => {
    expect?.(hold);
    const loading = hold.loaded();
    if (loading !== undefined) return loading.then(attempt);
    try {
      const result = read();
      return result instanceof Promise ? result.catch(afterFailure) : result;
    } catch (thrown) {
      return afterFailure(thrown);
    }
  };
  let result: Result | Promise<Result> | undefined;
  try {
    result = attempt();
    return result instanceof Promise ? result.finally(() => hold.release()) : result;
  } finally {
    if (!(result instanceof Promise)) hold.release();
  }
}

/**
 * Reads the expected rows off the main thread, if the local store's disk is slow. Returns undefined if there is nothing to
 * wait for. Call it before a request checks or decides anything: the request then only seems to have arrived later.
 * @param hash of the customer, if the rows are those of one
 */
export function preloadRows(
  { storage, keys, signal }: Pick<RowReader, 'keys'> & { storage: PartitionStorage; signal: AbortSignal },
  expect: ExpectRows,
  hash?: number,
): Promise<void> | undefined {
  const remote = storage.slowRows;
  if (remote === undefined) return undefined;
  let roundCount = 0;
  const expectSafely: ExpectRows = (hold) => {
    if (++roundCount > PRELOAD_ROUNDS_MAX) return;
    try {
      // `expect` may cache the customer's row, which is wrong once that row is no longer this copy's.
      if (!signal.aborted && (hash === undefined || keys.has(hash))) expect(hold);
    } catch (thrown) {
      // The request meets the same error, and reports it.
      if (!(thrown instanceof RingfoldError)) throw thrown;
    }
  };
  return withRows({ remote }, () => undefined, expectSafely);
}

/** Expects the customers of rows whose keys name a stream or a value. */
export function expectCustomers(
  { keys }: Pick<RowReader, 'keys'>,
  rows: readonly { key: Uint8Array }[],
): ExpectRows {
  return (hold) => {
    let last: string | undefined;
    for (const { key } of rows) {
      const { space, customerId, hash } = parseStreamKey(key)!;
      if (customerId !== last) hold.add(keys.customer(customerAddress(space, customerId, hash)));
      last = customerId;
    }
  };
}

/**
 * Scans, and fetches with each page the rows that it leads to. They may be evicted before they are read.
 * @param pageRowsMax bounds a query for rows that may be large
 */
export function prefetching(
  source: RowReader,
  expectFor: (page: readonly Row[]) => ExpectRows,
  pageRowsMax = Number.POSITIVE_INFINITY,
): Pick<RowReader, 'scan' | 'slice'> {
  if (source.remote === undefined) return source;
  return {
    slice: source.slice,
    scan(range, options?: ScanOptions): RowScan {
      const scan = source.scan(range, options);
      const next = async (rowsMax: number) => {
        const rows = await scan.next(Math.min(rowsMax, pageRowsMax));
        return await withRows(source, () => rows, expectFor(rows));
      };
      return { next, close: () => scan.close() };
    },
  };
}
