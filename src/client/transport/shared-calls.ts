/** Calls that share the multiplexed stream if the node allows it, and are separate gRPC calls otherwise. */

import {
  EXCHANGED_CALLS,
  type ExchangeResults,
  TOO_LARGE_FOR_EXCHANGE,
  UNKNOWN_CALL,
} from '../../api/exchange.js';
import { RingfoldError } from '../../core/errors.js';
import { traced } from '../tracing/call-trace.js';
import type { CallBounds } from './call-bounds.js';
import type { ClusterConnections, Route } from './cluster-connections.js';
import type { CalledMethod, Connection } from './connection.js';
import type { CheckedRequest } from './owner-calls.js';
import { withRetries } from './retry.js';

/**
 * After an older node refuses a kind of call on the stream, separate calls are used for this long. By then the node may
 * have been upgraded.
 */
const OLDER_FOR_MS = 60_000;

/** Some releases answer these only as unary calls. */
type UnaryRead = 'find' | 'readProjection' | 'getPersonSegments' | 'getPersonOverview' | 'listSegmentMembers';
type SharedCall = UnaryRead | 'read' | 'finishEvents';

/** For each node, the calls that it has refused on the stream, and until when they are not tried there again. */
const refusedUntilMs = new WeakMap<Connection, Map<SharedCall, number>>();

/**
 * Asks a node, with retries. Any node answers these calls.
 * @param customerId its owner is asked if it is known
 * @throws RingfoldError
 */
export function callShared<Kind extends UnaryRead>(
  nodes: ClusterConnections,
  kind: Kind,
  { request, bounds }: CheckedRequest,
  customerId?: string,
): Promise<ExchangeResults[Kind]> {
  const method = EXCHANGED_CALLS[kind] as CalledMethod<ExchangeResults[Kind]>;
  const attempt = async () => {
    const route =
      customerId === undefined ? { connection: nodes.any(), isPassedOn: true } : nodes.routeTo(customerId);
    const { connection } = route;
    try {
      return (
        (await tryShared(route, kind, customerId ?? '', request, bounds)) ??
        (await connection.unary(method, request, bounds))
      );
    } catch (thrown) {
      // Record a failure only if the route is unchanged. A call that was cancelled for a new owner says nothing about
      // this node.
      if (customerId === undefined || nodes.routeTo(customerId).connection === connection)
        nodes.recordFailure(connection, RingfoldError.from(thrown));
      throw thrown;
    }
  };
  return traced(kind, bounds, () => withRetries(nodes, bounds, attempt));
}

/**
 * One attempt on the multiplexed stream. Returns undefined if it needs a separate call, because the node is too
 * old or a read's answer is too large. Either way nothing has changed. The node asks other owners itself, as it does for a
 * separate call.
 * @throws RingfoldError
 */
export async function tryShared<Kind extends SharedCall>(
  { connection, isPassedOn }: Route,
  kind: Kind,
  customerId: string,
  request: Buffer,
  bounds: CallBounds,
): Promise<ExchangeResults[Kind] | undefined> {
  const untilMs = refusedUntilMs.get(connection)?.get(kind);
  if (untilMs !== undefined && performance.now() < untilMs) return undefined;
  const call = { kind, customerId, request, passOn: true, isAtOwner: !isPassedOn };
  try {
    return await connection.exchange(call, bounds);
  } catch (thrown) {
    const { code, message, details } = RingfoldError.from(thrown);
    if (details.reason === TOO_LARGE_FOR_EXCHANGE) return undefined;
    if (code !== 'INVALID_ARGUMENT' || message !== UNKNOWN_CALL) throw thrown;
    const refused = refusedUntilMs.get(connection) ?? new Map();
    refusedUntilMs.set(connection, refused.set(kind, performance.now() + OLDER_FOR_MS));
    return undefined;
  }
}
