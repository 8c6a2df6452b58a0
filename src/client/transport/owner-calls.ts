import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import type { ExchangeKind, ExchangeResults } from '../../api/exchange.js';
import { RingfoldError } from '../../core/errors.js';
import { type Advice, adviceToRepeat } from '../../core/write-outcome.js';
import type { Reply } from '../../lib/async/reply.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import { uuidText } from '../../lib/uuid/uuid.js';
import { traced } from '../tracing/call-trace.js';
import type { CallBounds } from './call-bounds.js';
import type { ClusterConnections, Route } from './cluster-connections.js';
import type { CalledMethod, Connection } from './connection.js';
import type { ExchangeRequest } from './exchange-stream.js';
import { retryAfter, withRetries, withWriteRetries } from './retry.js';

/** A request that has passed every check that is possible before sending. */
export interface CheckedRequest {
  readonly request: Buffer;
  readonly bounds: CallBounds;
}

/**
 * Calls the customer's owner over the multiplexed stream, with retries. A call whose first attempt succeeds costs one
 * promise.
 * @param publish converts the node's result to the caller's
 * @throws RingfoldError
 */
export const callOwner: typeof sendToOwner = (nodes, customerId, kind, checked, publish) =>
  checked.bounds.trace === undefined
    ? sendToOwner(nodes, customerId, kind, checked, publish)
    : sendInSpan(nodes, customerId, kind, checked, publish);

/** A function of its own, so that a call without a trace allocates nothing for the closure. */
const sendInSpan: typeof sendToOwner = (nodes, customerId, kind, checked, publish) =>
  traced(kind, checked.bounds, () => sendToOwner(nodes, customerId, kind, checked, publish));

function sendToOwner<Kind extends ExchangeKind, Result>(
  nodes: ClusterConnections,
  customerId: string,
  kind: Kind,
  { request, bounds }: CheckedRequest,
  publish: (result: ExchangeResults[Kind]) => Result,
): Promise<Result> {
  const route = nodes.routeTo(customerId);
  const call = { kind, customerId, request, passOn: route.isPassedOn };
  return new Promise((resolve, reject) => {
    const first = new FirstAttempt(nodes, call, bounds, route, publish, { resolve, reject });
    route.connection.send(call, bounds, first);
  });
}

class FirstAttempt<Kind extends ExchangeKind, Result> implements Reply<ExchangeResults[Kind]> {
  private readonly nodes: ClusterConnections;
  private readonly call: ExchangeRequest<Kind>;
  private readonly bounds: CallBounds;
  private readonly route: Route;
  private readonly publish: (result: ExchangeResults[Kind]) => Result;
  private readonly caller: Reply<Result | Promise<Result>>;

  constructor(
    nodes: ClusterConnections,
    call: ExchangeRequest<Kind>,
    bounds: CallBounds,
    route: Route,
    publish: (result: ExchangeResults[Kind]) => Result,
    caller: Reply<Result | Promise<Result>>,
  ) {
    this.nodes = nodes;
    this.call = call;
    this.bounds = bounds;
    this.route = route;
    this.publish = publish;
    this.caller = caller;
  }

  resolve(result: ExchangeResults[Kind]): void {
    try {
      this.caller.resolve(this.publish(result));
    } catch (thrown) {
      this.caller.reject(thrown);
    }
  }

  reject(error: unknown): void {
    const { nodes, call, bounds, route } = this;
    const attempt = () => exchangeWithOwner(nodes, call.customerId, call.kind, call.request, bounds);
    // The promise lets the stream finish its work before the next attempt is sent.
    const first = Promise.reject(error).catch((thrown) => askNamedOwner(thrown, nodes, call, bounds, route));
    const later = WRITES.has(call.kind)
      ? withWriteRetries(nodes, bounds, attempt, { first, advice: () => adviceFor(call.kind, call.request) })
      : first.catch((thrown) => retryAfter(thrown, nodes, bounds, attempt));
    // Resolving with the promise lets an error's stack lead to the caller.
    this.caller.resolve(later.then(this.publish));
  }
}

const WRITES: ReadonlySet<ExchangeKind> = new Set(['append', 'write', 'identify', 'report']);

/** Reads the append id from the encoded request, so that a write which succeeds need not keep it. */
export function adviceFor(kind: ExchangeKind, encoded: Uint8Array): Advice {
  if (kind !== 'append' && kind !== 'write') return { text: 'It is safe to repeat.' };
  const request = CUSTOMER_STORE_SERVICE[kind].requestDeserialize(asBuffer(encoded));
  return request instanceof RingfoldError ? {} : adviceToRepeat('appendId', uuidText(request.appendId));
}

/**
 * One attempt at the customer's owner, over the multiplexed stream. If the owner cannot be reached, another node forwards
 * the call.
 * @throws RingfoldError
 */
export function exchangeWithOwner<Kind extends ExchangeKind>(
  nodes: ClusterConnections,
  customerId: string,
  kind: Kind,
  request: Uint8Array,
  bounds: CallBounds,
  route: Route = nodes.routeTo(customerId),
): Promise<ExchangeResults[Kind]> {
  const call = { kind, customerId, request, passOn: route.isPassedOn };
  return route.connection
    .exchange(call, bounds)
    .catch((thrown: unknown) => askNamedOwner(thrown, nodes, call, bounds, route));
}

/** A former owner names the new one, which is asked at once. @throws any other failure */
function askNamedOwner<Kind extends ExchangeKind>(
  thrown: unknown,
  nodes: ClusterConnections,
  call: ExchangeRequest<Kind>,
  bounds: CallBounds,
  route: Route,
): Promise<ExchangeResults[Kind]> {
  const error = RingfoldError.from(thrown);
  const next = nodes.afterFailure(route, error);
  if (next === undefined) throw error;
  bounds.onRetry?.();
  return next.connection
    .exchange({ ...call, passOn: next.isPassedOn }, bounds)
    .catch((failure: RingfoldError) => {
      nodes.recordFailure(next.connection, failure);
      throw failure;
    });
}

/** Chooses the node for a call. */
export interface Destination {
  /** The call goes to the owner of this text's hash. The text is usually a customer id. Default: any node. */
  readonly routingKey?: string;
  /** Repeats an unanswered call as soon as another node becomes the owner. */
  readonly followsOwner?: boolean;
  readonly isWrite?: boolean;
}

/** Calls a node outside the multiplexed stream, with retries. @throws RingfoldError */
export function callNode<Response>(
  nodes: ClusterConnections,
  method: CalledMethod<Response>,
  { request, bounds }: CheckedRequest,
  { routingKey, followsOwner, isWrite }: Destination = {},
): Promise<Response> {
  const attempt = () => {
    const connection = routingKey === undefined ? nodes.any() : nodes.routeTo(routingKey).connection;
    return callAt(nodes, connection, method, request, bounds, followsOwner ? routingKey : undefined);
  };
  return traced(method, bounds, () => (isWrite ? withWriteRetries : withRetries)(nodes, bounds, attempt));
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
