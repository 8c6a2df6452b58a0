import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { checkRequestSize } from '../../codec/wire/checks.js';
import type { CustomerHistory, ExportChunk } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { WriteAttempts } from '../../core/write-outcome.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { traced } from '../tracing/call-trace.js';
import type { CallBounds } from '../transport/call-bounds.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { callAt } from '../transport/owner-calls.js';
import type { ResponseStream } from '../transport/response-stream.js';
import { isTransient, withRetries } from '../transport/retry.js';
import { unlessSilent } from '../transport/silence-timeout.js';
import { StreamBreaks } from '../transport/stream-breaks.js';
import type { RestoreOutcome } from '../types.js';

/** Reads the stored histories of one customer or of all. After a break it resumes behind the last chunk. */
export async function* readHistories(
  nodes: ClusterConnections,
  customerId: string | undefined,
  bounds: CallBounds,
  patienceMs: number,
): AsyncGenerator<CustomerHistory, void, undefined> {
  const method = CUSTOMER_STORE_SERVICE.export;
  const breaks = new StreamBreaks(nodes, bounds);
  let after = NO_BYTES;
  for (;;) {
    const connection = nodes.any();
    try {
      const request = method.requestSerialize({ customerId, after });
      const chunks: ResponseStream<ExportChunk> = connection.serverStream(method, request, bounds);
      for await (const { customers, cursor } of unlessSilent(chunks, connection.address, () => patienceMs)) {
        breaks.progressed();
        yield* customers;
        after = cursor;
      }
      return;
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      nodes.recordFailure(connection, error);
      await breaks.wait(error, patienceMs);
    }
  }
}

/**
 * Stores histories unchanged in one request, and resends the ones that fail transiently.
 * @throws REQUEST_TOO_LARGE, or the error of the request as a whole
 */
export async function restoreHistories(
  nodes: ClusterConnections,
  histories: readonly CustomerHistory[],
  bounds: CallBounds,
): Promise<RestoreOutcome[]> {
  const { restore } = CUSTOMER_STORE_SERVICE;
  const outcomes = new Array<RestoreOutcome>(histories.length);
  let places = [...histories.keys()];
  const attempts = new WriteAttempts();
  const attempt = async () => {
    const request = restore.requestSerialize(places.map((at) => histories[at]!));
    checkRequestSize(request, LIMITS.restoreBytesMax);
    const results = await callAt(nodes, nodes.any(), restore, request, bounds).catch((thrown) =>
      Promise.reject(attempts.failed(thrown)),
    );
    for (const [index, result] of results.entries()) outcomes[places[index]!] = result;
    places = places.filter((at) => failedTransiently(outcomes[at]!));
    for (const at of places) attempts.failed(outcomes[at]);
    const failure = places.map((at) => outcomes[at]!).find(failedTransiently);
    if (failure !== undefined) throw failure;
  };
  const send = () => withRetries(nodes, bounds, attempt);
  await traced(restore, bounds, send, histories.length).catch((thrown: unknown) => {
    // Throw only if no attempt was answered. Otherwise each failed history reports its error in its own outcome.
    if (places.length === 0 || !places.some((at) => outcomes[at] !== undefined))
      throw attempts.finalError(thrown);
    for (const at of places) outcomes[at] = attempts.finalError(outcomes[at]);
  });
  return outcomes;
}

function failedTransiently(outcome: RestoreOutcome): outcome is RingfoldError {
  return outcome instanceof RingfoldError && isTransient(outcome);
}
