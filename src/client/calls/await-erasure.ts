import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { checkErasedCount } from '../../codec/wire/erasure.js';
import { checkCustomerId } from '../../core/check-names.js';
import { receiptFrom } from '../../core/erasure.js';
import { customerHash } from '../../core/hash.js';
import {
  checkArray,
  checkedArguments,
  checkOptionNames,
  checkText,
  invalid,
  shown,
} from '../check-arguments.js';
import { callBounds } from '../transport/call-bounds.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { callNode } from '../transport/owner-calls.js';
import type { AwaitErasureOptions, ErasureReceipt } from '../types.js';

/** Twice the default of `--erase-within-ms`. */
const WAIT_MS_DEFAULT = 120_000;
/** A long wait is made of short calls, so that it survives a proxy's timeout or the loss of a node. */
const CALL_WAIT_MS_MAX = 10_000;
/** Added to each call's deadline, because a node may need this long to ask the other nodes once. */
const ROUND_MS = 5000;

/** Implements `Client.awaitErasure`. */
export async function awaitErasure(
  nodes: ClusterConnections,
  deadlineMs: number,
  customerIds: readonly string[],
  options: AwaitErasureOptions,
): Promise<ErasureReceipt> {
  const customerHashes = checkedArguments(() => {
    checkOptionNames(options, ['signal', 'waitMs']);
    checkWait(options.waitMs ?? WAIT_MS_DEFAULT);
    checkArray(customerIds, 'customerIds');
    checkErasedCount(customerIds.length);
    return customerIds.map(hashOf);
  });
  const method = CUSTOMER_STORE_SERVICE.awaitErasure;
  const { signal } = options;
  const endsAtMs = performance.now() + (options.waitMs ?? WAIT_MS_DEFAULT);
  for (;;) {
    const waitMs = Math.ceil(Math.max(0, Math.min(CALL_WAIT_MS_MAX, endsAtMs - performance.now())));
    const request = method.requestSerialize({ customerHashes, waitMs });
    const bounds = checkedArguments(() => callBounds({ signal }, deadlineMs + waitMs + ROUND_MS));
    const report = await callNode(nodes, method, { request, bounds });
    if (!report.isComplete && performance.now() < endsAtMs) continue;
    return receiptFrom(report, (atMs) => new Date(atMs));
  }
}

function checkWait(waitMs: number): void {
  if (!(typeof waitMs === 'number' && waitMs >= 0))
    throw invalid(`waitMs must be 0 or more, not ${shown(waitMs)}`);
}

function hashOf(customerId: string): number {
  checkText(customerId, 'a customer id');
  checkCustomerId(customerId);
  return customerHash('', customerId);
}
