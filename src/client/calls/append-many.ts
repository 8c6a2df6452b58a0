import { crc32 } from 'node:zlib';
import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import type { OrError } from '../../codec/method.js';
import { checkRequestSize } from '../../codec/wire/checks.js';
import type { AppendResult } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { checkedArguments, checkOptionNames } from '../check-arguments.js';
import { traced } from '../tracing/call-trace.js';
import { type BatchItem, batchesOf, isTransientFailure, sendBatch } from '../transport/batches.js';
import type { CallBounds } from '../transport/call-bounds.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { groupByOwner } from '../transport/group-by-owner.js';
import { adviceFor } from '../transport/owner-calls.js';
import type { AppendItem, AppendOutcome } from '../types.js';
import { appendRequest } from './append-request.js';
import { appendResult } from './results.js';

/** The most requests that one `appendMany` has in flight to one node. */
const REQUESTS_AT_ONCE_MAX = 4;
/** Fewer items are not worth a separate request. */
const ITEMS_PER_LANE_MIN = 250;
const ITEM_FIELDS = [
  'customerId',
  'events',
  'aggregate',
  'appendId',
  'expected',
  'imported',
  'skipRules',
  'notRemovedAfter',
];
const SUCCEEDED = { ok: true } as const;

/**
 * Sends the items to the nodes that own their customers. Each node gets several lanes, each with one request at a time.
 * A customer's items share a lane, so they keep their order even with retries.
 */
export async function appendMany(
  nodes: ClusterConnections,
  items: readonly AppendItem[],
  bounds: CallBounds,
): Promise<AppendOutcome[]> {
  const outcomes = new Array<AppendOutcome>(items.length);
  const fail = (at: number, error: RingfoldError) => {
    outcomes[at] = { ok: false, error };
  };
  const settle = ({ at, attempts, encoded }: BatchItem, result: OrError<AppendResult>) => {
    if (result instanceof RingfoldError)
      fail(at, attempts?.finalError(result, () => adviceFor('append', encoded)) ?? result);
    else outcomes[at] = Object.assign(appendResult(result, items[at]?.appendId), SUCCEEDED);
  };
  const call = {
    nodes,
    bounds,
    settle,
    toSendAgain: appendsToSendAgain,
    method: CUSTOMER_STORE_SERVICE.appendBatch,
  };
  const sendLane = async (lane: readonly number[]) => {
    for (const batch of batchesOf(encodedItems(items, lane, fail))) await sendBatch(call, batch);
  };
  const places = groupByOwner(nodes, Array.from(items, customerIdOf));
  const lanes = places.flatMap((owned) => lanesOf(items, owned));
  await traced(call.method, bounds, () => Promise.all(lanes.map(sendLane)), items.length);
  return outcomes;
}

/** Divides the positions of one node's items among lanes. */
function lanesOf(items: readonly AppendItem[], owned: readonly number[]): (readonly number[])[] {
  const count = Math.min(REQUESTS_AT_ONCE_MAX, Math.ceil(owned.length / ITEMS_PER_LANE_MIN));
  if (count === 1) return [owned];
  const lanes = Array.from({ length: count }, (): number[] => []);
  for (const at of owned) lanes[crc32(customerIdOf(items[at]!)) % count]!.push(at);
  return lanes;
}

/** Returns the id that an item is routed by. An invalid item gets an empty one, and fails later, when it is encoded. */
function customerIdOf(item: AppendItem): string {
  try {
    return typeof item.customerId === 'string' ? item.customerId : '';
  } catch {
    return '';
  }
}

/** Encodes lazily to bound memory. An invalid item fails alone. */
export function* encodedItems(
  items: readonly AppendItem[],
  lane: readonly number[],
  fail: (at: number, error: RingfoldError) => void,
): Generator<BatchItem> {
  for (const at of lane) {
    try {
      yield checkedArguments(() => encodedItem(items, at));
    } catch (thrown) {
      fail(at, RingfoldError.from(thrown));
    }
  }
}

/** @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE */
function encodedItem(items: readonly AppendItem[], at: number): BatchItem {
  const item = items[at] as AppendItem;
  checkOptionNames(item, ITEM_FIELDS);
  const request = appendRequest(item);
  const encoded = CUSTOMER_STORE_SERVICE.append.requestSerialize(request);
  checkRequestSize(encoded);
  return { at, customerId: request.customerId, encoded };
}

/**
 * Picks the items that failed transiently, unless a later append of the same customer has succeeded. A retry would then
 * break their order, so the caller gets the failure instead.
 */
export function appendsToSendAgain(
  items: readonly BatchItem[],
  results: readonly OrError<AppendResult>[],
): ReadonlySet<BatchItem> {
  const again = new Set<BatchItem>();
  const overtaken = new Set<string>();
  for (let index = items.length - 1; index >= 0; index--) {
    const item = items[index] as BatchItem;
    const result = results[index];
    if (!(result instanceof RingfoldError)) overtaken.add(item.customerId);
    else if (isTransientFailure(result) && !overtaken.has(item.customerId)) again.add(item);
  }
  return again;
}
