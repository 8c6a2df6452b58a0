/**
 * Answers small unary calls on their HTTP/2 stream, which takes about half the CPU time of a call through grpc-js. For
 * each call, grpc-js builds metadata, a decoder, a timer and a writable stream. Both paths run the same handlers, so
 * rights, limits, errors and metrics exist once.
 *
 * A small request for a stream of answers also comes here, but only to wait for its start. Then grpc-js serves it.
 *
 * This path refuses only a call too many. It leaves every unusual request to grpc-js, which also keeps the connections.
 * A handler runs only when its request has ended, because a second message must fail the call before it has an effect.
 *
 * This file replaces a listener that grpc-js does not document. If the node does not recognise that listener, it logs a
 * warning and leaves all calls to grpc-js. A test compares the answers of both paths: a direct one only lacks the
 * headers `date` and `grpc-encoding: identity`. Interceptors and the idle timeout of grpc-js would not see direct
 * calls.
 */

import type { Http2Session, IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js';
import { interceptStreams, type StreamListener } from '../../lib/network/grpc-http2-server.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { MeterOptions } from './call-meter.js';
import { DirectCall, type DirectConnection, type DirectMethod, refuseAsTooMany } from './direct-call.js';

export interface DirectCallOptions extends Pick<MeterOptions, 'memoryOf'> {
  /** This field and the next are what the grpc-js server was given. */
  readonly service: ServiceDefinition;
  readonly handlers: UntypedServiceImplementation;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** gRPC allows eight digits, but a grpc-js client may round up to nine. */
const TIMEOUT = /^\d{1,9}[HMSmun]$/;
const UNIT_MS: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1000,
  m: 1,
  u: 1e-3,
  n: 1e-6,
};
/**
 * Time until a call's deadline. Past this limit, the call runs without a deadline. grpc-js and Node.js's timers keep a
 * timeout in 32 bits, which overflow at 24.8 days and end the call early.
 */
const TIMEOUT_MS_MAX = 24 * 86_400_000;

/** Call it before anything else listens to the server's streams. */
export function answerDirectly(grpcServer: object, options: DirectCallOptions): void {
  interceptStreams(
    grpcServer,
    (toGrpc) => {
      const calls = new DirectCalls(options, toGrpc);
      return (stream, headers) => {
        const timeoutMs = normalizeTimeout(headers);
        if (timeoutMs === undefined || !calls.take(stream, headers, timeoutMs)) toGrpc(stream, headers);
      };
    },
    () =>
      options.logger.warn(
        {},
        'unary calls are slower with this version of @grpc/grpc-js; install the oldest version that Ringfold accepts',
      ),
  );
}

class DirectCalls {
  readonly #options: DirectCallOptions;
  readonly #toGrpc: StreamListener;
  readonly #methodsByPath = new Map<string | undefined, DirectMethod>();
  readonly #connections = new WeakMap<Http2Session, DirectConnection>();
  /** The calls with a deadline that began in this turn of the event loop. */
  #untimed: DirectCall[] = [];

  constructor(options: DirectCallOptions, toGrpc: StreamListener) {
    this.#options = options;
    this.#toGrpc = toGrpc;
    for (const [name, definition] of Object.entries(options.service)) {
      const handler = options.handlers[name] as unknown as DirectMethod['handler'];
      if (!definition.requestStream) this.#methodsByPath.set(definition.path, { definition, handler });
    }
  }

  /** Returns false if grpc-js must serve the stream. */
  take(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, timeoutMs: number): boolean {
    const method = this.#methodsByPath.get(headers[':path']);
    const type = headers['content-type'];
    if (method === undefined || (type !== 'application/grpc' && type !== 'application/grpc+proto'))
      return false;
    const connection = stream.session && this.#connectionOf(stream.session);
    if (connection === undefined) return false;
    const headerBytes = sizeBytesOf(headers);
    if (!connection.memory.hasRoom(headerBytes)) return false;
    if (!connection.memory.hasRoomForCall) {
      refuseAsTooMany(stream);
      return true;
    }
    const call = new DirectCall(stream, headers, method, connection, timeoutMs);
    call.memory.addPending(headerBytes);
    // Most calls end in this turn, and so never pay for a timer.
    if (Number.isFinite(timeoutMs) && this.#untimed.push(call) === 1)
      this.#options.clock.defer(() => this.#startTimers());
    return true;
  }

  #startTimers(): void {
    for (const call of this.#untimed) call.startTimer();
    this.#untimed = [];
  }

  #connectionOf(session: Http2Session): DirectConnection | undefined {
    const known = this.#connections.get(session);
    if (known !== undefined) return known;
    const memory = this.#options.memoryOf(session.socket);
    if (memory === undefined) return undefined;
    const { localAddress, remoteAddress } = session.socket;
    const ends = { localAddress, remoteAddress };
    const connection = { memory, ends, toGrpc: this.#toGrpc, authContext: undefined };
    this.#connections.set(session, connection);
    return connection;
  }
}

/**
 * Returns the call's timeout, or undefined if it is malformed or shorter than a millisecond. It removes a timeout that
 * is too long from the headers, so that grpc-js does not see it either.
 */
function normalizeTimeout(headers: IncomingHttpHeaders): number | undefined {
  const header = headers['grpc-timeout'];
  if (header === undefined) return Number.POSITIVE_INFINITY;
  if (typeof header !== 'string' || !TIMEOUT.test(header)) return undefined;
  const timeoutMs = Math.floor(Number(header.slice(0, -1)) * UNIT_MS[header.slice(-1)]!);
  if (timeoutMs <= TIMEOUT_MS_MAX) return timeoutMs > 0 ? timeoutMs : undefined;
  delete headers['grpc-timeout'];
  return Number.POSITIVE_INFINITY;
}

function sizeBytesOf(headers: IncomingHttpHeaders): number {
  let sizeBytes = 0;
  for (const name of Object.keys(headers)) sizeBytes += name.length + String(headers[name]).length;
  return sizeBytes;
}
