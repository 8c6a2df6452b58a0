import { randomUUID } from 'node:crypto';
import {
  type CallCredentials,
  type CallOptions,
  type ChannelCredentials,
  Client,
  type ClientReadableStream,
  type ClientUnaryCall,
  connectivityState,
  Metadata,
  type ServiceError,
  type StatusObject,
  status,
} from '@grpc/grpc-js';
import { CLUSTER_HEADER, CUSTOMER_STORE_SERVICE, OTHER_CLUSTER } from '../../api/customer-store-service.js';
import type { ExchangeKind, ExchangeResults } from '../../api/exchange.js';
import type { Method } from '../../codec/method.js';
import { type CallOrigin, RingfoldError, withOrigin } from '../../core/errors.js';
import { promised, type Reply } from '../../lib/async/reply.js';
import { grpcTarget } from '../../lib/network/grpc-target.js';
import { formatHostPort, type HostPort } from '../../lib/network/host-port.js';
import { withoutSpans } from '../tracing/open-telemetry.js';
import { type CallBounds, endOf, remainingMs } from './call-bounds.js';
import { type Called, callName, withRequestId } from './call-origin.js';
import { CallsUnderWay, closedError, type Pauses } from './calls-under-way.js';
import { CHANNEL_OPTIONS } from './channel-options.js';
import { atAnnouncedAddress, errorFromStatus } from './error-mapping.js';
import { type ExchangeRequest, ExchangeStream } from './exchange-stream.js';
import { ResponseStream } from './response-stream.js';
import type { StartingSubscriptions } from './starting-subscriptions.js';

/** The parts of a method that a call needs. Requests come already encoded, because their size was checked. */
export type CalledMethod<Response> = Pick<Method<never, unknown, Response>, 'path' | 'responseDeserialize'>;

/** A method of gRPC's own health service. */
const HEALTH_CHECK: CalledMethod<void> = {
  path: '/grpc.health.v1.Health/Check',
  responseDeserialize: () => undefined,
};
/**
 * After this many cancelled calls, separate calls move to a new channel. Servers and proxies close a connection, and
 * fail all its calls, after a few hundred cancelled calls.
 */
const CANCELLED_MAX = 50;

const PROBE_DEADLINE_MS = 5_000;

const asEncoded = (request: Buffer) => request;

/** Caches states for as long as the nodes that sent them watch them. */
export interface StateCache {
  /** These watches have ended. The numbers are the client's own. */
  ended(watches: readonly number[]): void;
  /** States that came over this connection are no longer watched. */
  lost(connection: Connection): void;
}

/** Keeps calls away from other clusters than the client's. */
export interface ClusterGuard {
  /** Set while the cluster is too old. No call is sent then, except for the routes, which show when that ends. */
  readonly tooOld: RingfoldError | undefined;
  /** Returns credentials that hold a call back until the cluster is chosen. Undefined if it need not wait. */
  hold(isForRoutes: boolean): CallCredentials | undefined;
  /** Records that a node of another cluster has refused a call. Returns the error for the caller. */
  recordRefusal(address: string, refusal: RingfoldError): RingfoldError;
}

/** Records that a node without accounts has refused this machine. Returns the error for the caller. */
type OnLocalOnly = (refusal: RingfoldError) => RingfoldError;

interface SingleCall {
  readonly cancel: () => void;
  /** Set if the call may be repeated at another node. */
  readonly customerId: string | undefined;
  /** When the call was sent. It becomes Infinity once the answer's headers arrive. */
  unansweredSinceMs: number;
}

/** The connection to one node, and its calls in progress. It connects on first use, and again after a break. */
export class Connection implements Pauses {
  readonly address: string;
  private readonly credentials: ChannelCredentials;
  private readonly headers: () => Metadata;
  private readonly guard: ClusterGuard | undefined;
  readonly #starting: StartingSubscriptions | undefined;
  readonly #onLocalOnly: OnLocalOnly;
  private readonly client: Client;
  /** For calls outside the multiplexed stream. It is `client` until many of them were cancelled. */
  private callClient: Client;
  private cancelledCount = 0;
  private readonly cache: StateCache | undefined;
  private readonly underWay = new CallsUnderWay();
  private exchanges: ExchangeStream | undefined;
  /** The calls outside the multiplexed stream. */
  private readonly calls = new Set<SingleCall>();
  /** When a call outside the multiplexed stream last got an answer or its headers. */
  private heardAtMs = 0;
  /** When the pending health check was sent. */
  private probedAtMs: number | undefined;

  /**
   * @param cache holds states that come from this node
   * @param headers makes the headers of each call
   * @param starting the subscriptions that writes wait for
   */
  constructor(
    node: HostPort,
    credentials: ChannelCredentials,
    cache?: StateCache,
    headers = () => new Metadata(),
    guard?: ClusterGuard,
    starting?: StartingSubscriptions,
    onLocalOnly: OnLocalOnly = (refusal) => refusal,
  ) {
    this.#onLocalOnly = onLocalOnly;
    this.#starting = starting;
    this.guard = guard;
    this.credentials = credentials;
    this.headers = headers;
    this.cache = cache;
    this.address = formatHostPort(node);
    this.client = this.newClient();
    this.callClient = this.client;
  }

  /** Whether calls can be sent at once. */
  get isConnected(): boolean {
    return this.client.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  /** Resolves with true once connected, and with false if the attempt fails or the connection is closed. */
  async connect(): Promise<boolean> {
    const channel = this.client.getChannel();
    let state = withoutSpans(() => channel.getConnectivityState(true));
    while (state !== connectivityState.READY) {
      const before = state;
      await new Promise((resolve) =>
        channel.watchConnectivityState(before, Number.POSITIVE_INFINITY, resolve),
      );
      // Not `true` again: that would make a closed channel connect, and keep the process alive.
      state = channel.getConnectivityState(false);
      if (state !== connectivityState.CONNECTING) break;
    }
    return state === connectivityState.READY;
  }

  /** Resolves when the node answers anything over this connection. @throws RingfoldError */
  async checkHealth(bounds: CallBounds, customerId?: string): Promise<void> {
    try {
      await this.unary(HEALTH_CHECK, Buffer.alloc(0), { ...bounds, trace: undefined }, customerId);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // A server without a health service has answered too.
      if (error.code !== 'INVALID_CONFIGURATION') throw error;
    }
  }

  /**
   * Makes one attempt at a unary call. With `customerId`, `abandon` cancels it when that customer's owner changes.
   * @throws RingfoldError
   */
  unary<Response>(
    method: CalledMethod<Response>,
    request: Buffer,
    bounds: CallBounds,
    customerId?: string,
  ): Promise<Response> {
    const send = () => this.#unaryNow(method, request, bounds, customerId);
    return this.#awaitSubscriptions(method, bounds)?.then(send) ?? send();
  }

  #unaryNow<Response>(
    method: CalledMethod<Response>,
    request: Buffer,
    bounds: CallBounds,
    customerId: string | undefined,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      const origin = this.#newRequest(method, bounds);
      const headers = withRequestId(this.headers(), origin.requestId);
      // A health check tests only the connection, so it does not wait for the choice of the cluster.
      const options = { ...grpcDeadline(bounds), ...(method !== HEALTH_CHECK && this.holdOptions()) };
      const settle = (failure: ServiceError | null, response?: Response) => {
        release(failure?.code);
        const error = failure && withOrigin(this.failureOf(failure, bounds), origin);
        bounds.trace?.span?.recordRequest(origin, error?.code);
        if (error === null) resolve(withItemOrigins(response as Response, origin));
        else reject(error);
      };
      const { path, responseDeserialize } = method;
      const client = this.clientForCall();
      const call = withoutSpans(() =>
        client.makeUnaryRequest(path, asEncoded, responseDeserialize, request, headers, options, settle),
      );
      const release = this.trackCall(call, bounds, customerId);
    });
  }

  /**
   * Makes one attempt on the multiplexed stream. The calls of one turn of the event loop are sent together.
   * @throws RingfoldError
   */
  exchange<Kind extends ExchangeKind>(
    request: ExchangeRequest<Kind>,
    bounds: CallBounds,
  ): Promise<ExchangeResults[Kind]> {
    return promised((reply) => this.send(request, bounds, reply));
  }

  /** Like `exchange`, but passes the result to `reply` instead of returning a promise. */
  send<Kind extends ExchangeKind>(
    request: ExchangeRequest<Kind>,
    bounds: CallBounds,
    reply: Reply<ExchangeResults[Kind]>,
  ): void {
    const waiting = this.#awaitSubscriptions(request.kind, bounds);
    if (waiting === undefined) this.#sendNow(request, bounds, reply);
    else
      waiting.then(
        () => this.#sendNow(request, bounds, reply),
        (error) => reply.reject(error),
      );
  }

  #sendNow<Kind extends ExchangeKind>(
    request: ExchangeRequest<Kind>,
    bounds: CallBounds,
    reply: Reply<ExchangeResults[Kind]>,
  ): void {
    const end = this.underWay.closedBy ?? this.guard?.tooOld;
    if (end !== undefined) {
      reply.reject(withOrigin(end, { call: callName(request.kind), node: this.address }));
      return;
    }
    this.exchanges ??= this.newExchanges();
    this.exchanges.send(request, bounds, reply);
  }

  /**
   * One attempt. The call starts at once, and its answers wait to be read. With a customer id it may be abandoned.
   * @throws RingfoldError
   */
  serverStream<Response>(
    method: CalledMethod<Response>,
    request: Buffer,
    bounds: CallBounds,
    customerId?: string,
  ): ResponseStream<Response> {
    const origin = this.#newRequest(method, bounds);
    const headers = withRequestId(this.headers(), origin.requestId);
    const options = { ...grpcDeadline(bounds), ...this.holdOptions(method) };
    const { path, responseDeserialize } = method;
    const client = this.clientForCall();
    const call = withoutSpans(() =>
      client.makeServerStreamRequest(path, asEncoded, responseDeserialize, request, headers, options),
    );
    return new ResponseStream(
      call,
      (failure) => withOrigin(this.failureOf(failure, bounds), origin),
      this.trackCall(call, bounds, customerId),
      (error) => bounds.trace?.span?.recordRequest(origin, error?.code),
    );
  }

  /** Returns undefined if the call can be sent at once. */
  #awaitSubscriptions(called: Called, bounds: CallBounds): Promise<void> | undefined {
    return this.#starting?.hold(called, bounds, this.underWay)?.catch((error: RingfoldError) => {
      throw withOrigin(error, { call: callName(called), node: this.address });
    });
  }

  /** Names a request outside the multiplexed stream. @throws CLOSED, CANCELLED, DEADLINE_EXCEEDED, and `tooOld` */
  #newRequest(method: CalledMethod<unknown>, bounds: CallBounds): Required<CallOrigin> {
    const unsent = { call: callName(method), node: this.address };
    const tooOld = method === CUSTOMER_STORE_SERVICE.watchRoutes ? undefined : this.guard?.tooOld;
    const end = this.underWay.closedBy ?? tooOld ?? endOf(bounds);
    if (end !== undefined) throw withOrigin(end, unsent);
    return { ...unsent, requestId: randomUUID() };
  }

  pause(delayMs: number, bounds: CallBounds): Promise<void> {
    return this.underWay.pause(delayMs, bounds);
  }

  throwIfEnded(bounds: CallBounds): void {
    this.underWay.throwIfEnded(bounds);
  }

  get callCount(): number {
    return this.underWay.count + (this.exchanges?.callCount ?? 0);
  }

  /** Fails the calls for customers that another node owns by now, so that they can be retried there. */
  abandon(isElsewhere: (customerId: string) => boolean): void {
    const { address } = this;
    this.exchanges?.abandon(isElsewhere, () => {
      const message = `the node at ${address} owns the customer no more and has not answered; try again`;
      return new RingfoldError('UNAVAILABLE', message, { details: { address, grpcStatus: 'CANCELLED' } });
    });
    for (const { customerId, cancel } of this.calls)
      if (customerId !== undefined && isElsewhere(customerId)) cancel();
  }

  /** Whether calls are waiting and none was answered for this long. */
  isSilentFor(silenceMs: number): boolean {
    return this.exchanges?.isSilentFor(silenceMs) ?? false;
  }

  /** Whether a call has waited for this long and nothing at all has arrived. */
  isDeadFor(silenceMs: number): boolean {
    const sinceMs = performance.now() - silenceMs;
    if (this.heardAtMs > sinceMs || (this.exchanges?.heardAtMs ?? 0) > sinceMs) return false;
    return (
      this.isSilentFor(silenceMs) ||
      [...this.calls].some(({ unansweredSinceMs }) => unansweredSinceMs <= sinceMs)
    );
  }

  /** Sends a health check if calls are in progress and the node has answered nothing for this long. */
  probeIfQuietFor(quietMs: number): void {
    const nowMs = performance.now();
    const heardAtMs = Math.max(this.heardAtMs, this.exchanges?.heardAtMs ?? 0);
    if (this.probedAtMs !== undefined || this.callCount === 0 || nowMs - heardAtMs < quietMs) return;
    this.probedAtMs = nowMs;
    const end = () => {
      this.probedAtMs = undefined;
    };
    this.checkHealth({ deadlineAtMs: nowMs + PROBE_DEADLINE_MS }).then(end, end);
  }

  /** Whether a health check has been unanswered for this long. */
  isProbedFor(waitMs: number): boolean {
    return this.probedAtMs !== undefined && performance.now() - this.probedAtMs >= waitMs;
  }

  /** Lookups that other nodes can answer as well are made again there. */
  abandonLookups(): void {
    const { address } = this;
    this.exchanges?.abandonLookups(() => {
      const message = `the node at ${address} does not answer, others may; try again`;
      return new RingfoldError('UNAVAILABLE', message, { details: { address, grpcStatus: 'CANCELLED' } });
    });
  }

  /** Closes the multiplexed stream if it is idle. The next call opens another. */
  rest(): void {
    this.exchanges?.rest();
  }

  /** Calls in progress fail with the error, CLOSED by default. Idempotent. */
  close(error = closedError()): void {
    this.underWay.close(error);
    this.exchanges?.close(error);
    // Close in the next turn of the event loop: a channel that is closed while it resolves its address still connects
    // afterwards.
    setImmediate(() => {
      this.client.close();
      this.callClient.close();
    });
  }

  private holdOptions(method?: CalledMethod<unknown>): CallOptions {
    const credentials = this.guard?.hold(method === CUSTOMER_STORE_SERVICE.watchRoutes);
    return credentials === undefined ? {} : { credentials };
  }

  private newClient(): Client {
    return new Client(grpcTarget(this.address), this.credentials, CHANNEL_OPTIONS);
  }

  private clientForCall(): Client {
    if (this.cancelledCount >= CANCELLED_MAX) {
      // Closing the old channel does not end its calls in progress.
      if (this.callClient !== this.client) this.callClient.close();
      this.callClient = this.newClient();
      this.cancelledCount = 0;
    }
    return this.callClient;
  }

  /** Returns what to call when the call is over, with its status. */
  private trackCall(
    call: ClientUnaryCall | ClientReadableStream<unknown>,
    bounds: CallBounds,
    customerId: string | undefined,
  ): (code?: status) => void {
    const tracked: SingleCall = {
      cancel: () => call.cancel(),
      customerId,
      unansweredSinceMs: performance.now(),
    };
    this.calls.add(tracked);
    const hear = () => {
      this.heardAtMs = performance.now();
      tracked.unansweredSinceMs = Number.POSITIVE_INFINITY;
    };
    call.once('metadata', hear);
    const forget = this.underWay.add(bounds, tracked.cancel);
    return (code) => {
      forget();
      this.calls.delete(tracked);
      if (code === status.CANCELLED || code === status.DEADLINE_EXCEEDED) this.cancelledCount++;
      else hear();
    };
  }

  private newExchanges(): ExchangeStream {
    const { cache } = this;
    const streamCache = cache && {
      ended: (watches: readonly number[]) => cache.ended(watches),
      lost: () => cache.lost(this),
    };
    return new ExchangeStream(
      this.client,
      (failure) => this.streamFailureOf(failure),
      streamCache,
      this.headers,
      () => this.holdOptions(),
      this.address,
    );
  }

  private streamFailureOf(failure: StatusObject): RingfoldError {
    if (this.underWay.closedBy !== undefined) return this.underWay.closedBy;
    if (failure.code !== status.OK) return this.errorOf(failure);
    return new RingfoldError('UNAVAILABLE', `the node at ${this.address} has ended the stream; try again`, {
      details: { address: this.address, grpcStatus: 'OK' },
    });
  }

  private failureOf(failure: StatusObject, bounds: CallBounds): RingfoldError {
    if (this.underWay.closedBy !== undefined) return this.underWay.closedBy;
    if (bounds.signal?.aborted === true) return endOf(bounds) as RingfoldError;
    return this.errorOf(failure);
  }

  private errorOf(failure: StatusObject): RingfoldError {
    const isClusterKnown = this.headers().get(CLUSTER_HEADER).length > 0;
    const error = errorFromStatus(isClusterKnown ? atAnnouncedAddress(failure) : failure, this.address);
    if (error.details.hasNoAccounts !== undefined) return this.#onLocalOnly(error);
    if (failure.details !== OTHER_CLUSTER || this.guard === undefined) return error;
    return this.guard.recordRefusal(this.address, error);
  }
}

/** The answer to a batch is a list, with an error for each item that has failed. */
function withItemOrigins<Response>(response: Response, origin: CallOrigin): Response {
  if (!Array.isArray(response)) return response;
  return response.map((item) =>
    item instanceof RingfoldError ? withOrigin(item, origin) : item,
  ) as Response;
}

/** Converts the deadline to wall-clock time, which grpc-js uses. */
function grpcDeadline(bounds: CallBounds): { deadline?: number } {
  return bounds.deadlineAtMs === Number.POSITIVE_INFINITY
    ? {}
    : { deadline: Date.now() + remainingMs(bounds) };
}
