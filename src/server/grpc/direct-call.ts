import type { IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { TLSSocket } from 'node:tls';
import { type ServiceDefinition, status } from '@grpc/grpc-js';
import { Cancellation } from '../../lib/async/cancellation.js';
import type { StreamListener } from '../../lib/network/grpc-http2-server.js';
import type { ConnectionEnds } from '../../lib/network/local-connection.js';
import { errorToStatus } from '../error-mapping.js';
import { type CallMemory, type ConnectionMemory, SMALL_BYTES, TOO_MANY_CALLS } from '../memory-budget.js';
import type { AuthContext, CallMetadata, ConnectedCall } from './call-context.js';
import { CHUNK_OVERHEAD_BYTES, type Meter, PREFIX_BYTES } from './call-meter.js';
import type { EncodedRequest } from './encoded-request.js';
import type { Failure, UnaryCall, UnaryHandler } from './unary.js';
import { endWithOk } from './whole-answer.js';

export interface DirectMethod {
  readonly definition: ServiceDefinition[string];
  readonly handler: UnaryHandler<unknown>;
}

/** What the direct calls of one connection share. */
export interface DirectConnection {
  readonly memory: ConnectionMemory;
  readonly toGrpc: StreamListener;
  readonly ends: ConnectionEnds;
  /** Read once, because HTTP/2 forbids a renegotiation that could change the certificate (RFC 9113, section 9.2.1). */
  authContext: AuthContext | undefined;
}

const HEADERS = { ':status': 200, 'content-type': 'application/grpc+proto' };
const ANSWER_HEADERS = { ...HEADERS, 'grpc-accept-encoding': 'identity,deflate,gzip' };
/** Node.js adds a missing `endStream` to its copy of these options, which takes V8 several microseconds. */
const WITH_TRAILERS = { endStream: false, waitForTrailers: true, sendDate: false };
const WITHOUT_BODY = { endStream: true, sendDate: false };
const EXPIRED: Failure = { code: status.DEADLINE_EXCEEDED, details: 'Deadline exceeded' };
const NOT_ENCODED: Failure = { code: status.INTERNAL, details: 'Error serializing response' };
/** gRPC allows only these characters in a header, and grpc-js ignores a header with others. */
const PRINTABLE = /^[ -~]*$/;

/**
 * A unary call on its HTTP/2 stream, with the part of a grpc-js call that handlers use. Its handler runs once the
 * request has ended, so until then the stream can still be handed to grpc-js. A call that answers with a stream only
 * waits here for its start, because opening and closing it in grpc-js cannot yield.
 */
export class DirectCall implements UnaryCall<unknown>, CallMetadata, ConnectedCall, Meter {
  readonly memory: CallMemory;
  onRefusal: Meter['onRefusal'];
  /** As in grpc-js, this is also true once the call is answered. */
  cancelled = false;
  /** Set before the handler runs. */
  request!: EncodedRequest<unknown>;
  readonly #stream: ServerHttp2Stream;
  readonly #headers: IncomingHttpHeaders;
  readonly #method: DirectMethod;
  readonly #connection: DirectConnection;
  /** On the system's wall clock, as in grpc-js. */
  readonly #deadlineMs: number;
  /** The request with its prefix. */
  #message: Buffer | undefined;
  #timer: NodeJS.Timeout | undefined;
  #onCancelled: (() => void) | undefined;

  constructor(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    method: DirectMethod,
    connection: DirectConnection,
    timeoutMs: number,
  ) {
    this.#stream = stream;
    this.#headers = headers;
    this.#method = method;
    this.#connection = connection;
    this.#deadlineMs = Date.now() + timeoutMs;
    this.memory = connection.memory.openCall();
    // Every error is followed by `close`.
    stream.on('error', ignore);
    stream.on('close', () => this.#close());
    stream.on('data', (chunk: Buffer) => this.#receive(chunk));
    stream.on('end', () => this.#run());
  }

  get meter(): Meter {
    return this;
  }

  get metadata(): CallMetadata {
    return this;
  }

  get(name: string): string[] {
    const value = this.#headers[name];
    return typeof value === 'string' && PRINTABLE.test(value) ? [value] : [];
  }

  getAuthContext(): AuthContext {
    const socket = this.#stream.session?.socket;
    if (!(socket instanceof TLSSocket && socket.authorized)) return {};
    this.#connection.authContext ??= { sslPeerCertificate: socket.getPeerCertificate() };
    return this.#connection.authContext;
  }

  getConnectionInfo(): ConnectionEnds {
    return this.#connection.ends;
  }

  getDeadline(): number {
    return this.#deadlineMs;
  }

  /** Takes only one listener. */
  on(_: 'cancelled', listener: () => void): void {
    this.#onCancelled = listener;
  }

  releaseMessage(): void {
    this.memory.addPending(-(this.#message!.length + CHUNK_OVERHEAD_BYTES));
  }

  /** Has the call fail at its deadline, also if its request never arrives. */
  startTimer(): void {
    if (!this.cancelled) this.#timer = setTimeout(() => this.#fail(EXPIRED), this.#remainingMs);
  }

  get #remainingMs(): number {
    return Math.max(0, this.#deadlineMs - Date.now());
  }

  /** A stream that the caller has reset may still emit `data` and `end` before `close`. */
  get #isOver(): boolean {
    return this.cancelled || this.#stream.closed || this.#stream.destroyed;
  }

  #receive(chunk: Buffer): void {
    if (this.#isOver) return;
    if (this.#message === undefined && isSmallMessage(chunk) && this.memory.connection.hasRoom(SMALL_BYTES)) {
      this.#message = chunk;
      this.memory.addPending(chunk.length + CHUNK_OVERHEAD_BYTES);
      return;
    }
    this.#stream.pause().unshift(chunk);
    if (this.#message !== undefined) this.#stream.unshift(this.#message);
    this.#handOver();
  }

  #run(): void {
    if (this.#isOver) return;
    const { definition, handler } = this.#method;
    if (this.#message === undefined || definition.responseStream) {
      void this.#handOverInTurn();
      return;
    }
    this.request = definition.requestDeserialize(this.#message.subarray(PREFIX_BYTES));
    handler(this, (failure, response) => (failure === null ? this.#answer(response) : this.#fail(failure)));
  }

  async #handOverInTurn(): Promise<void> {
    const cancellation = new Cancellation();
    this.#onCancelled = () => cancellation.cancel();
    await this.#connection.memory.starts.wait(cancellation)?.catch(ignore);
    if (this.#isOver) return;
    this.#handOver();
    // The request has ended before grpc-js began to listen.
    if (this.#message !== undefined) this.#stream.emit('data', this.#message);
    this.#stream.emit('end');
  }

  #handOver(): void {
    this.#close();
    this.#stream.removeAllListeners('data');
    const remainingMs = this.#remainingMs;
    // A timeout has at most eight digits. A longer one is over a day, and stays as the caller sent it.
    if (remainingMs < 1e8) this.#headers['grpc-timeout'] = `${remainingMs}m`;
    this.#connection.toGrpc(this.#stream, this.#headers);
  }

  #answer(response: unknown): void {
    if (this.#isOver) return;
    let message: Buffer;
    try {
      message = withPrefix(this.#method.definition.responseSerialize(response));
    } catch {
      this.#fail(NOT_ENCODED);
      return;
    }
    this.#stream.respond(ANSWER_HEADERS, WITH_TRAILERS);
    endWithOk(this.#stream, message);
    this.#end();
  }

  #fail(failure: Failure): void {
    if (this.#isOver) return;
    this.#stream.respond(headersOf(failure), WITHOUT_BODY);
    this.#end();
  }

  #end(): void {
    if (this.cancelled) return;
    this.cancelled = true;
    clearTimeout(this.#timer);
    this.#onCancelled?.();
  }

  #close(): void {
    this.memory.close();
    this.#end();
  }
}

const TOO_MANY_HEADERS = headersOf(errorToStatus(TOO_MANY_CALLS));

/** A flood is refused by the thousand, and a refusal through grpc-js costs more than a lookup. */
export function refuseAsTooMany(stream: ServerHttp2Stream): void {
  stream.on('error', ignore);
  if (!stream.closed) stream.respond(TOO_MANY_HEADERS, WITHOUT_BODY);
}

function headersOf({ code, details, metadata }: Failure): OutgoingHttpHeaders {
  return {
    ...HEADERS,
    'grpc-status': code,
    'grpc-message': encodeURI(details),
    ...metadata?.toHttp2Headers(),
  };
}

/** Whether the chunk is exactly one small message, without compression. */
function isSmallMessage(chunk: Buffer): boolean {
  const sizeBytes = chunk.length - PREFIX_BYTES;
  return sizeBytes >= 0 && sizeBytes <= SMALL_BYTES && chunk[0] === 0 && chunk.readUInt32BE(1) === sizeBytes;
}

function withPrefix(message: Uint8Array): Buffer {
  const framed = Buffer.allocUnsafe(PREFIX_BYTES + message.length);
  framed[0] = 0;
  framed.writeUInt32BE(message.length, 1);
  framed.set(message, PREFIX_BYTES);
  return framed;
}

function ignore(): void {
  return;
}
