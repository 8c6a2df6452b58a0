import type { ExchangeKind, ExchangeResults } from '../../api/exchange.js';
import { RingfoldError } from '../../core/errors.js';
import type { CallBounds } from './call-bounds.js';
import type { ClusterConnections, Route } from './cluster-connections.js';
import type { CalledMethod, Connection } from './connection.js';

/**
 * One attempt at the customer's owner, over the multiplexed stream. A former owner names the new one, which is asked at
 * once. If the owner cannot be reached, another node forwards the call.
 * @throws RingfoldError
 */
export function exchangeWithOwner<Kind extends ExchangeKind>(
  nodes: ClusterConnections,
  customerId: string,
  kind: Kind,
  request: Buffer,
  bounds: CallBounds,
  route: Route = nodes.routeTo(customerId),
): Promise<ExchangeResults[Kind]> {
  const { connection, isPassedOn } = route;
  // Every call passes here, so this avoids the cost of `await`.
  return connection
    .exchange({ kind, customerId, request, passOn: isPassedOn }, bounds)
    .catch((thrown: unknown) => {
      const error = RingfoldError.from(thrown);
      const next = nodes.afterFailure(route, error);
      if (next === undefined) throw error;
      return next.connection
        .exchange({ kind, customerId, request, passOn: next.isPassedOn }, bounds)
        .catch((failure: RingfoldError) => {
          nodes.recordFailure(next.connection, failure);
          throw failure;
        });
    });
}

/**
 * One attempt, outside the multiplexed stream. The node forwards the call if it does not own the customer.
 * @param customerId allows a repeat once another node owns that customer and this one has not answered
 * @throws RingfoldError
 */
export async function callAt<Response>(
  nodes: ClusterConnections,
  connection: Connection,
  method: CalledMethod<Response>,
  request: Buffer,
  bounds: CallBounds,
  customerId?: string,
): Promise<Response> {
  try {
    return await connection.unary(method, request, bounds, customerId);
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    nodes.recordFailure(connection, error);
    throw error;
  }
}
