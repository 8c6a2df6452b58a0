import { type AnyCall, type Handler, type HandlersOf, rowsOf } from '../../api/call.js';
import { CALLS, type Calls } from '../../api/calls.js';
import { PEER_CALLS } from '../../api/peer-calls.js';
import { type Method, orThrow } from '../../codec/method.js';
import type { AnswerRoom, CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { RequestTrace } from '../../lib/async/request-trace.js';
import type { Clock } from '../../ports/clock.js';
import type { NodeCallOptions, Peers } from '../../ports/engine.js';
import type { PeerCallContext } from '../../ports/peer-transport.js';
import type { SlowRequests } from '../slow-requests.js';
import { hasRuns, serveLookupRuns } from './lookup-runs.js';

/** A call travels between nodes in the bytes that a client would send, under its name in the .proto. */
export type ForwardedCall<Request, Response> = Method<Request, Request, Response> & {
  readonly methodName: string;
};

export async function forwardCall<Request, Response>(
  peers: Peers,
  nodeId: string,
  call: ForwardedCall<Request, Response>,
  request: Request,
  { principal, deadlineMs, signal, requestId }: NodeCallOptions,
): Promise<Response> {
  const bytes = call.requestSerialize(request);
  return call.responseDeserialize(
    await peers.call(nodeId, call.methodName, bytes, { principal, deadlineMs, signal, requestId }),
  );
}

export async function* forwardStream<Request, Response>(
  peers: Peers,
  nodeId: string,
  call: ForwardedCall<Request, Response>,
  request: Request,
  { principal, deadlineMs, signal }: NodeCallOptions,
): AsyncIterable<Response> {
  const options = { principal, deadlineMs, signal };
  for await (const bytes of peers.stream(nodeId, call.methodName, call.requestSerialize(request), options))
    yield call.responseDeserialize(bytes);
}

/**
 * Serves every call that is routed to an owner. The forwarding node has authorized and metered it. It is never forwarded
 * a second time, so it cannot go round in a circle.
 */
export function serveForwardedCalls(
  peers: Peers,
  local: Calls & HandlersOf<typeof PEER_CALLS>,
  clock: Clock,
  slowRequests: SlowRequests,
): void {
  const room = new ForwardedRoom(clock);
  for (const [name, call] of rowsOf({ ...CALLS, ...PEER_CALLS })) {
    if (call.route === 'any_node') continue;
    if (call.responseStream) {
      serveStream(peers, call, local[name] as Handler<unknown, AsyncIterable<unknown>>);
      continue;
    }
    const handler = slowRequests.forPeers(call.methodName, local[name] as Handler);
    if (hasRuns(call)) serveLookupRuns(peers, call, handler, room, clock);
    serveCall(peers, call, handler, room, clock);
  }
}

export function serveCall(
  peers: Peers,
  call: AnyCall,
  handler: Handler,
  room: AnswerRoom,
  clock: Clock,
): void {
  peers.handle(call.methodName, (bytes, principal, peer, requestId) => {
    const request = orThrow(call.requestDeserialize(bytes));
    const trace = new RequestTrace(clock, requestId);
    const response = handler(request, new ForwardedContext(principal, peer, room, trace));
    return response instanceof Promise
      ? response.then(call.responseSerialize)
      : call.responseSerialize(response);
  });
}

/** A class, because an object literal with a getter is slow to create. */
class ForwardedContext implements CallContext {
  readonly principal: string;
  readonly deadlineMs: number;
  readonly room: AnswerRoom;
  readonly trace: RequestTrace;
  readonly #peer: PeerCallContext;

  constructor(principal: string, peer: PeerCallContext, room: AnswerRoom, trace: RequestTrace) {
    this.principal = principal;
    this.deadlineMs = peer.deadlineMs;
    this.room = room;
    this.trace = trace;
    this.#peer = peer;
  }

  get isCancelled(): boolean {
    return this.#peer.isCancelled;
  }

  get cancellation(): CallContext['cancellation'] {
    return this.#peer.cancellation ?? this.#peer.signal;
  }
}

export function serveStream<Request, Response>(
  peers: Peers,
  call: ForwardedCall<Request, Response>,
  handler: Handler<Request, AsyncIterable<Response>>,
): void {
  peers.handleStream(call.methodName, async function* (bytes, principal, { deadlineMs, signal }) {
    const request = orThrow(call.requestDeserialize(bytes));
    for await (const response of handler(request, { principal, deadlineMs, signal }))
      yield call.responseSerialize(response);
  });
}

/**
 * Large states and values being read for lookups forwarded by other nodes. Past this limit, the call fails with
 * `RESOURCE_EXHAUSTED`.
 */
const FORWARDED_BYTES_MAX = 16 * 1024 * 1024;
const LARGE_BYTES_MIN = 16 * 1024;
const RETRY_MS = 50;

/** Bounds the answers to forwarded lookups until the link, which has a bound of its own, has taken them. */
export class ForwardedRoom implements AnswerRoom {
  private readonly clock: Clock;
  private claimedBytes = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  check(): void {
    if (this.claimedBytes < FORWARDED_BYTES_MAX) return;
    const message = `the owner reads at most ${FORWARDED_BYTES_MAX} bytes at once for other nodes; try again in ${RETRY_MS} ms`;
    throw new RingfoldError('RESOURCE_EXHAUSTED', message, { retryAfterMs: RETRY_MS });
  }

  claim(sizeBytes: number): void {
    if (sizeBytes < LARGE_BYTES_MIN) return;
    this.check();
    if (this.claimedBytes === 0)
      this.clock.defer(() => {
        this.claimedBytes = 0;
      });
    this.claimedBytes += sizeBytes;
  }
}
