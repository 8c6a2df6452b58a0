import {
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
import type { ExchangeKind, ExchangeResults } from '../../api/exchange.js';
import type { Method } from '../../codec/method.js';
import { RingfoldError } from '../../core/errors.js';
import { formatHostPort, type HostPort } from '../../lib/host-port.js';
import { type CallBounds, endOf, remainingMs } from './call-bounds.js';
import { CallsUnderWay, closedError, type Pauses } from './calls-under-way.js';
import { CHANNEL_OPTIONS } from './channel-options.js';
import { errorFromStatus } from './error-mapping.js';
import { type ExchangeRequest, ExchangeStream } from './exchange-stream.js';
import { ResponseStream } from './response-stream.js';

/** What a call needs of its method; requests come encoded, because their size was checked. */
export type CalledMethod<Response> = Pick<Method<never, unknown, Response>, 'path' | 'responseDeserialize'>;

/** Of gRPC's own health service. */
const HEALTH_CHECK: CalledMethod<void> = {
  path: '/grpc.health.v1.Health/Check',
  responseDeserialize: () => undefined,
};
/** Servers and proxies cut a connection, with all that is under way on it, after some hundred cancelled calls. */
const CANCELLED_MAX = 50;

const PROBE_DEADLINE_MS = 5_000;

const asEncoded = (request: Buffer) => request;

/** Keeps states that nodes have answered, as long as they are watched there. */
export interface StateCache {
  /** Watches that are over; their numbers are those of this client. */
  ended(watches: readonly number[]): void;
  /** What came over this connection is watched no more. */
  lost(connection: Connection): void;
}

interface SingleCall {
  readonly cancel: () => void;
  /** Whom it is for, if it may be made again elsewhere. */
  readonly customerId: string | undefined;
  /** Infinity once there was a sign of an answer. */
  unansweredSinceMs: number;
}

/** The way to one node, and the calls under way on it. Connects when first used, and again when it was cut. */
export class Connection implements Pauses {
  readonly address: string;
  private readonly credentials: ChannelCredentials;
  private readonly headers: () => Metadata;
  private readonly client: Client;
  /** For calls by themselves: the same, until many of them were cancelled. */
  private callClient: Client;
  private cancelledCount = 0;
  private readonly cache: StateCache | undefined;
  private readonly underWay = new CallsUnderWay();
  private exchanges: ExchangeStream | undefined;
  /** Calls by themselves. */
  private readonly calls = new Set<SingleCall>();
  /** When one of them was answered last, or began to be. */
  private heardAtMs = 0;
  /** When the health check that is under way was sent. */
  private probedAtMs: number | undefined;

  /**
   * @param keeper keeps states that come from here
   * @param headers of each call
   */
  constructor(
    node: HostPort,
    credentials: ChannelCredentials,
    cache?: StateCache,
    headers = () => new Metadata(),
  ) {
    this.credentials = credentials;
    this.headers = headers;
    this.cache = cache;
    this.address = formatHostPort(node);
    this.client = this.newClient();
    this.callClient = this.client;
  }

  /** Calls leave at once. */
  get isConnected(): boolean {
    return this.client.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  /** Resolves when it is connected, or, with false, when an attempt has failed or it was closed. */
  async connect(): Promise<boolean> {
    const channel = this.client.getChannel();
    let state = channel.getConnectivityState(true);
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

  /** Resolves when the node says anything over this connection. @throws RingfoldError */
  async greet(bounds: CallBounds, customerId?: string): Promise<void> {
    try {
      await this.unary(HEALTH_CHECK, Buffer.alloc(0), bounds, customerId);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // Whoever does not know the question has answered, too.
      if (error.code !== 'INVALID_CONFIGURATION') throw error;
    }
  }

  /** One attempt; with a customer id it may be abandoned. @throws RingfoldError */
  unary<Response>(
    method: CalledMethod<Response>,
    request: Buffer,
    bounds: CallBounds,
    customerId?: string,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      this.throwIfEnded(bounds);
      const call = this.clientForCall().makeUnaryRequest(
        method.path,
        asEncoded,
        method.responseDeserialize,
        request,
        this.headers(),
        grpcDeadline(bounds),
        (error: ServiceError | null, response?: Response) => {
          release(error?.code);
          if (error === null) resolve(response as Response);
          else reject(this.failureOf(error, bounds));
        },
      );
      const release = this.trackCall(call, bounds, customerId);
    });
  }

  /**
   * One attempt, together with all calls of this turn of the event loop.
   * @throws RingfoldError
   */
  exchange<Kind extends ExchangeKind>(
    request: ExchangeRequest<Kind>,
    bounds: CallBounds,
  ): Promise<ExchangeResults[Kind]> {
    const { closedBy } = this.underWay;
    if (closedBy !== undefined) return Promise.reject(closedBy);
    this.exchanges ??= this.newExchanges();
    return this.exchanges.call(request, bounds);
  }

  /**
   * One attempt; the call is made at once, what it answers waits to be taken. With a customer id it may be abandoned.
   * @throws RingfoldError
   */
  serverStream<Response>(
    method: CalledMethod<Response>,
    request: Buffer,
    bounds: CallBounds,
    customerId?: string,
  ): ResponseStream<Response> {
    this.throwIfEnded(bounds);
    const call = this.clientForCall().makeServerStreamRequest(
      method.path,
      asEncoded,
      method.responseDeserialize,
      request,
      this.headers(),
      grpcDeadline(bounds),
    );
    const release = this.trackCall(call, bounds, customerId);
    return new ResponseStream(call, (failure) => this.failureOf(failure, bounds), release);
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

  /** Calls for customers that another node owns by now are made again there. */
  abandon(isElsewhere: (customerId: string) => boolean): void {
    const { address } = this;
    this.exchanges?.abandon(isElsewhere, () => {
      const message = `the node at ${address} owns the customer no more and has not answered; try again`;
      return new RingfoldError('UNAVAILABLE', message, { details: { address, grpcStatus: 'CANCELLED' } });
    });
    for (const { customerId, cancel } of this.calls)
      if (customerId !== undefined && isElsewhere(customerId)) cancel();
  }

  /** Calls were made, and for so long none was answered. */
  isSilentFor(silenceMs: number): boolean {
    return this.exchanges?.isSilentFor(silenceMs) ?? false;
  }

  /** For so long somebody has waited for an answer, and nothing at all has come. */
  isDeadFor(silenceMs: number): boolean {
    const sinceMs = performance.now() - silenceMs;
    if (this.heardAtMs > sinceMs || (this.exchanges?.heardAtMs ?? 0) > sinceMs) return false;
    return (
      this.isSilentFor(silenceMs) ||
      [...this.calls].some(({ unansweredSinceMs }) => unansweredSinceMs <= sinceMs)
    );
  }

  /** Sends a health check if calls are under way and the node has answered nothing for so long. */
  probeIfQuietFor(quietMs: number): void {
    const nowMs = performance.now();
    const heardAtMs = Math.max(this.heardAtMs, this.exchanges?.heardAtMs ?? 0);
    if (this.probedAtMs !== undefined || this.callCount === 0 || nowMs - heardAtMs < quietMs) return;
    this.probedAtMs = nowMs;
    const end = () => {
      this.probedAtMs = undefined;
    };
    this.greet({ deadlineAtMs: nowMs + PROBE_DEADLINE_MS }).then(end, end);
  }

  /** A health check has been unanswered for so long. */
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

  /** Nothing is under way: lets go of the stream, until there is. */
  rest(): void {
    this.exchanges?.rest();
  }

  /** Calls under way fail with the error, CLOSED by default. Idempotent. */
  close(error = closedError()): void {
    this.underWay.close(error);
    this.exchanges?.close(error);
    // A channel that is closed while it looks its address up connects afterwards; it has the address in the next turn.
    setImmediate(() => {
      this.client.close();
      this.callClient.close();
    });
  }

  private newClient(): Client {
    // Without the scheme, a host name like `dns` would be taken for one.
    return new Client(`dns:${this.address}`, this.credentials, CHANNEL_OPTIONS);
  }

  private clientForCall(): Client {
    if (this.cancelledCount >= CANCELLED_MAX) {
      // What is under way on it goes on.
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
    const noted: SingleCall = {
      cancel: () => call.cancel(),
      customerId,
      unansweredSinceMs: performance.now(),
    };
    this.calls.add(noted);
    const hear = () => {
      this.heardAtMs = performance.now();
      noted.unansweredSinceMs = Number.POSITIVE_INFINITY;
    };
    call.once('metadata', hear);
    const forget = this.underWay.add(bounds, noted.cancel);
    return (code) => {
      forget();
      this.calls.delete(noted);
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
    );
  }

  private streamFailureOf(failure: StatusObject): RingfoldError {
    if (this.underWay.closedBy !== undefined) return this.underWay.closedBy;
    if (failure.code !== status.OK) return errorFromStatus(failure, this.address);
    return new RingfoldError('UNAVAILABLE', `the node at ${this.address} has ended the stream; try again`, {
      details: { address: this.address, grpcStatus: 'OK' },
    });
  }

  private failureOf(failure: StatusObject, bounds: CallBounds): RingfoldError {
    if (this.underWay.closedBy !== undefined) return this.underWay.closedBy;
    if (bounds.signal?.aborted === true) return endOf(bounds) as RingfoldError;
    return errorFromStatus(failure, this.address);
  }
}

/** grpc-js counts on the wall clock. */
function grpcDeadline(bounds: CallBounds): { deadline?: number } {
  return bounds.deadlineAtMs === Number.POSITIVE_INFINITY
    ? {}
    : { deadline: Date.now() + remainingMs(bounds) };
}
