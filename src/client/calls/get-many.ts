import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import type { OrError } from '../../codec/method.js';
import type { GetResult } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { IMPOSSIBLE_REVISION } from '../../core/stream/expected-revision.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { checkedArguments } from '../check-arguments.js';
import { traced } from '../tracing/call-trace.js';
import { type BatchItem, batchesOf, sendBatch, transientItems } from '../transport/batches.js';
import type { CallBounds } from '../transport/call-bounds.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { groupByOwner } from '../transport/group-by-owner.js';
import type { LookupOutcome } from '../types.js';
import { type HeadLookupOptions, PAST_THE_END } from './head-lookup.js';
import { getRequest } from './lookup-request.js';
import { lookup } from './results.js';

/** The most requests that one `getMany` has in flight to one node. */
const REQUESTS_AT_ONCE_MAX = 4;
/** With small requests, the client parses some states while the node finds the next. */
const LOOKUPS_PER_REQUEST_MAX = 256;

/** Looks up in batches, each at the node that owns its customers. An invalid id fails alone. */
export async function getMany<State>(
  nodes: ClusterConnections,
  customerIds: readonly string[],
  options: HeadLookupOptions,
  bounds: CallBounds,
): Promise<LookupOutcome<State>[]> {
  const asked = options[PAST_THE_END] ? { ...options, atRevision: IMPOSSIBLE_REVISION } : options;
  const outcomes = new Array<LookupOutcome<State>>(customerIds.length);
  const settle = ({ at }: BatchItem, result: OrError<GetResult>) => {
    outcomes[at] = outcomeOf(result);
  };
  const encodedItems = function* (places: readonly number[]): Generator<BatchItem> {
    for (const at of places) {
      const customerId = customerIds[at]!;
      try {
        const encoded = checkedArguments(() =>
          CUSTOMER_STORE_SERVICE.get.requestSerialize(getRequest(customerId, asked)),
        );
        yield { at, customerId, encoded };
      } catch (thrown) {
        outcomes[at] = { status: 'failed', error: RingfoldError.from(thrown) };
      }
    }
  };
  const call = {
    nodes,
    bounds,
    settle,
    toSendAgain: transientItems<GetResult>,
    method: CUSTOMER_STORE_SERVICE.batchGet,
  };
  const lookUp = async (places: readonly number[]) => {
    const permits = new Semaphore(REQUESTS_AT_ONCE_MAX);
    const batches = [...batchesOf(encodedItems(places), LOOKUPS_PER_REQUEST_MAX)];
    await Promise.all(batches.map((batch) => permits.run(() => sendBatch(call, batch))));
  };
  // An id that is not a string fails later, so any node will do.
  const texts = Array.from(customerIds, (id: unknown) => (typeof id === 'string' ? id : ''));
  await traced(call.method, bounds, () => Promise.all(groupByOwner(nodes, texts).map(lookUp)), texts.length);
  return outcomes;
}

function outcomeOf<State>(result: OrError<GetResult>): LookupOutcome<State> {
  if (result instanceof RingfoldError) return { status: 'failed', error: result };
  try {
    return lookup<State>(result);
  } catch (thrown) {
    return { status: 'failed', error: RingfoldError.from(thrown) };
  }
}
