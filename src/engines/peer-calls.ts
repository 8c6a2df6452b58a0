import { encodePeerRequest } from '../codec/peer-request.js';
import { RingfoldError } from '../core/errors.js';
import { assert } from '../lib/assert.js';
import type { NodeCallOptions, PeerHandler } from '../ports/engine.js';
import type { PeerCallContext, PeerTransport } from '../ports/peer-transport.js';

/** A call from another node. */
interface IncomingCall {
  method: string;
  request: Uint8Array;
  principal: string;
  requestId?: string;
}

/** Calls between nodes by method name, over a peer transport. This is the calling half of `Peers`, for any engine. */
export class PeerCalls {
  private readonly transport: PeerTransport;
  private readonly handlers = new Map<string, PeerHandler<Uint8Array | Promise<Uint8Array>>>();
  private readonly streamHandlers = new Map<string, PeerHandler<AsyncIterable<Uint8Array>>>();
  private checkCaller: (principal: string) => void = () => undefined;

  constructor(transport: PeerTransport) {
    this.transport = transport;
  }

  call(nodeId: string, method: string, request: Uint8Array, options: NodeCallOptions): Promise<Uint8Array> {
    const { principal, deadlineMs, signal, isBulk, requestId } = options;
    const encoded = encodePeerRequest({ kind: 'customer_call', method, request, principal, requestId });
    return this.transport.call({ nodeId }, encoded, { deadlineMs, signal, isBulk });
  }

  stream(
    nodeId: string,
    method: string,
    request: Uint8Array,
    options: NodeCallOptions,
  ): AsyncIterable<Uint8Array> {
    const { principal, deadlineMs, signal, isBulk } = options;
    const encoded = encodePeerRequest({ kind: 'customer_call', method, request, principal });
    return this.transport.stream({ nodeId }, encoded, { deadlineMs, signal, isBulk });
  }

  handle(method: string, handler: PeerHandler<Uint8Array | Promise<Uint8Array>>): void {
    assert(!this.handlers.has(method), 'a method has one handler');
    this.handlers.set(method, handler);
  }

  handleStream(method: string, handler: PeerHandler<AsyncIterable<Uint8Array>>): void {
    assert(!this.streamHandlers.has(method), 'a method has one handler');
    this.streamHandlers.set(method, handler);
  }

  checkCallers(check: (principal: string) => void): void {
    this.checkCaller = check;
  }

  async answer(
    { method, request, principal, requestId }: IncomingCall,
    context: PeerCallContext,
  ): Promise<Uint8Array> {
    this.checkCaller(principal);
    const answer = await handlerOf(this.handlers, method)(request, principal, context, requestId);
    // Check the caller again: while the call waited, a restore may have finished and added accounts.
    this.checkCaller(principal);
    return answer;
  }

  answerStream(
    { method, request, principal }: IncomingCall,
    context: PeerCallContext,
  ): AsyncIterable<Uint8Array> {
    this.checkCaller(principal);
    return handlerOf(this.streamHandlers, method)(request, principal, context);
  }
}

function handlerOf<Handler>(handlers: ReadonlyMap<string, Handler>, method: string): Handler {
  const handler = handlers.get(method);
  if (handler !== undefined) return handler;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `another node asked for '${method}', which is no call of the customer store`,
  );
}
