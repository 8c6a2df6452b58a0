import type { OrError } from '../../codec/method.js';
import { batchOfEncoded, sizeInBatchBytes } from '../../codec/wire/batch.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { WriteAttempts } from '../../core/write-outcome.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import type { CallBounds } from './call-bounds.js';
import type { ClusterConnections } from './cluster-connections.js';
import type { CalledMethod } from './connection.js';
import { callAt } from './owner-calls.js';
import { isTransient, withRetries } from './retry.js';

/** Equals the size of a partition's queue. More items for one partition would only be refused. */
const ITEMS_PER_REQUEST_MAX = 1_000;

/** A request that is sent in a batch with others. */
export interface BatchItem {
  /** Its place among the results. */
  at: number;
  customerId: string;
  encoded: Uint8Array;
  /** Present once an attempt has failed. */
  attempts?: WriteAttempts;
}

/** Groups items in order, up to the size of a request. It reads the items lazily. */
export function* batchesOf(
  items: Iterable<BatchItem>,
  itemsMax = ITEMS_PER_REQUEST_MAX,
): Generator<BatchItem[]> {
  let batch: BatchItem[] = [];
  let batchBytes = 0;
  for (const item of items) {
    const itemBytes = sizeInBatchBytes(item.encoded);
    if (batch.length === itemsMax || (batch.length > 0 && batchBytes + itemBytes > LIMITS.requestBytesMax)) {
      yield batch;
      batch = [];
      batchBytes = 0;
    }
    batch.push(item);
    batchBytes += itemBytes;
  }
  if (batch.length > 0) yield batch;
}

export interface BatchCall<Result> {
  nodes: ClusterConnections;
  method: CalledMethod<readonly OrError<Result>[]>;
  bounds: CallBounds;
  /** Selects the items with transient failures that may be sent again, given all results. */
  toSendAgain: (items: readonly BatchItem[], results: readonly OrError<Result>[]) => ReadonlySet<BatchItem>;
  settle: (item: BatchItem, result: OrError<Result>) => void;
}

/** Sends a batch, and retries the items with transient failures. Settles every item and never rejects. */
export async function sendBatch<Result>(call: BatchCall<Result>, batch: readonly BatchItem[]): Promise<void> {
  let left: readonly BatchItem[] = batch;
  try {
    while (left.length > 0) {
      const sent = await withRetries(call.nodes, call.bounds, () => sendOnce(call, left));
      left = sent.left;
      if (left.length === 0) return;
      await call.nodes.pause(sent.retryAfterMs, call.bounds);
      call.bounds.onRetry?.();
    }
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    for (const item of left) settle(call, item, error);
  }
}

function settle<Result>(call: BatchCall<Result>, item: BatchItem, result: OrError<Result>): void {
  if (result instanceof RingfoldError) call.bounds.trace?.span?.fail(result);
  call.settle(item, result);
}

/** One attempt. It counts as failed if no item made progress. */
async function sendOnce<Result>(call: BatchCall<Result>, items: readonly BatchItem[]) {
  const request = asBuffer(batchOfEncoded(items.map((item) => item.encoded)));
  const { nodes, method, bounds } = call;
  const { customerId } = items[0]!;
  // The owner of the first item probably owns all of them, and it forwards the others.
  const { connection, isPassedOn } = nodes.routeTo(customerId);
  // With a customer id, the call is cancelled when the owner changes. A forwarding node follows that change itself.
  const owned = isPassedOn ? undefined : customerId;
  const results = await callAt(nodes, connection, method, request, bounds, owned).catch((thrown: unknown) => {
    for (const item of items) recordFailure(item, thrown);
    throw thrown;
  });
  checkResultCount(results.length, items.length);
  const again = call.toSendAgain(items, results);
  const left: BatchItem[] = [];
  let retryAfterMs = 0;
  let reason: RingfoldError | undefined;
  for (const [index, item] of items.entries()) {
    const result = results[index] as OrError<Result>;
    if (result instanceof RingfoldError) recordFailure(item, result);
    if (result instanceof RingfoldError && again.has(item)) {
      left.push(item);
      reason ??= result;
      retryAfterMs = Math.max(retryAfterMs, result.retryAfterMs);
    } else {
      settle(call, item, result);
    }
  }
  if (reason !== undefined && left.length === items.length) throw reason;
  return { left, retryAfterMs };
}

function recordFailure(item: BatchItem, thrown: unknown): void {
  item.attempts ??= new WriteAttempts();
  item.attempts.failed(thrown);
}

/** Selects all items with transient failures. That suits lookups, whose order does not matter. */
export function transientItems<Result>(
  items: readonly BatchItem[],
  results: readonly OrError<Result>[],
): ReadonlySet<BatchItem> {
  return new Set(items.filter((_, index) => isTransientFailure(results[index])));
}

export function isTransientFailure(result: unknown): boolean {
  return result instanceof RingfoldError && isTransient(result);
}

function checkResultCount(count: number, expected: number): void {
  if (count !== expected) {
    throw new RingfoldError('INTERNAL', `the node answered ${count} of ${expected} items of a batch`);
  }
}
