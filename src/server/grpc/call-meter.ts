/**
 * Counts gRPC calls and their requests in the node's memory budget, and refuses a message by its length prefix, before
 * grpc-js has buffered it (https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md).
 */

import type { Http2Session, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import {
  type Metadata,
  type ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
  status,
} from '@grpc/grpc-js';
import { RingfoldError } from '../../core/errors.js';
import { errorToStatus } from '../error-mapping.js';
import {
  type CallMemory,
  type ConnectionMemory,
  NO_ROOM,
  SMALL_BYTES,
  TOO_MANY_CALLS,
} from '../memory-budget.js';
import { InflationQueue, inflateSmall } from './inflation.js';

/**
 * Larger than a request, so that one oversized call in an `Exchange` message can be refused alone.
 * Size of a gRPC message. Past this limit, the call or stream ends with `REQUEST_TOO_LARGE`.
 */
export const GRPC_MESSAGE_BYTES_MAX = 4 * 1024 * 1024;
export const PREFIX_BYTES = 5;
/** What grpc-js keeps for each chunk of a message, however short it is. */
export const CHUNK_OVERHEAD_BYTES = 200;
/** The first byte of a compressed message. */
const COMPRESSED = 1;
/**
 * The reflection service ignores backpressure, so this much is charged for each of its answers until the stream ends.
 */
const REFLECTION_ANSWER_BYTES = 64 * 1024;

/** Takes a message with its prefix. Rejects with a gRPC status. */
type Decompress = (message: Buffer, encoding: string) => Buffer | Promise<Buffer>;

/**
 * The call that grpc-js hands to the first interceptor. These fields are not in the public types. The tests of callers'
 * memory and of request counts fail if grpc-js changes them.
 */
interface BaseCall extends ServerInterceptingCallInterface {
  readonly stream: ServerHttp2Stream;
  readonly metadata: Metadata;
  decompressMessage?: Decompress;
  meter?: Meter;
}

export interface MeterOptions {
  /** Returns the connection's part of the memory budget, or undefined if the connection has closed. */
  memoryOf(socket: Socket): ConnectionMemory | undefined;
  /** Throws if the caller may not send a large message to this method. */
  checkCaller(path: string, call: BaseCall): void;
}

export function meterCalls({ memoryOf, checkCaller }: MeterOptions): ServerInterceptor {
  const connections = new WeakMap<Http2Session, ConnectionMemory>();
  const inflations = new InflationQueue();
  return ({ path, requestStream }, intercepted) => {
    const call = intercepted as BaseCall;
    const { session } = call.stream;
    const connection = session && (connections.get(session) ?? memoryOf(session.socket));
    if (session === undefined || connection === undefined) call.stream.destroy();
    else {
      connections.set(session, connection);
      call.meter = new CallMeter(call, connection, { path, requestStream, checkCaller, inflations });
    }
    // Return the call without a wrapper, which would add work for each message.
    return intercepted as ServerInterceptingCall;
  };
}

/** Returns the meter of a call that was passed to a handler. */
export function meterOf(call: object): Meter {
  return (call as { meter?: Meter }).meter ?? (call as { call: Required<BaseCall> }).call.meter;
}

/** What a handler needs of the meter of its call. */
export interface Meter {
  readonly memory: CallMemory;
  /**
   * If set, the meter calls this on a refusal instead of ending the call. A handler that may still be sending must set
   * it.
   */
  onRefusal: ((error: RingfoldError) => void) | undefined;
  /** Stops charging for the oldest received message. The handler must charge for whatever it keeps of that message. */
  releaseMessage(): void;
}

interface MeteredMethod {
  readonly path: string;
  readonly requestStream: boolean;
  readonly checkCaller: MeterOptions['checkCaller'];
  readonly inflations: InflationQueue;
}

/** The memory that is charged for one message. */
interface Charge {
  sizeBytes: number;
  /** Present if the message was queued for inflation. */
  leaveQueue?: () => void;
}

class CallMeter implements Meter {
  readonly memory: CallMemory;
  onRefusal: Meter['onRefusal'];
  private readonly call: BaseCall;
  private readonly method: MeteredMethod;
  /** The compression flag and the length, as far as they have arrived. */
  private prefix = 0;
  private prefixBytes = 0;
  private missingBytes = 0;
  private arriving: Charge = { sizeBytes: 0 };
  /** The complete messages that wait for the handler. */
  private readonly arrived: Charge[] = [];
  /** The compressed messages that grpc-js has yet to pass to `decompressMessage`. */
  private readonly compressed: Charge[] = [];
  private isRefused = false;
  private hasSeenCompression = false;

  constructor(call: BaseCall, connection: ConnectionMemory, method: MeteredMethod) {
    const { stream, metadata } = call;
    const { hasRoomForCall } = connection;
    this.call = call;
    this.method = method;
    this.memory = connection.openCall();
    stream.on('close', () => {
      this.stopInflating();
      this.memory.close();
    });
    const [deliver] = stream.listeners('data') as ((chunk: Buffer) => void)[];
    stream.off('data', deliver!).on('data', (chunk: Buffer) => {
      if (this.attempt(() => this.scan(chunk))) deliver!(chunk);
    });
    const headerBytes = sizeBytesOf(metadata);
    if (!hasRoomForCall) this.refuse(TOO_MANY_CALLS);
    else if (!connection.hasRoom(headerBytes)) this.refuse(NO_ROOM);
    else this.memory.addPending(headerBytes);
  }

  releaseMessage(): void {
    this.memory.addPending(-(this.arrived.shift()?.sizeBytes ?? 0));
  }

  /** Runs the step unless the call is refused, and refuses the call if the step throws. Returns whether it succeeded. */
  private attempt(step: () => void): boolean {
    if (this.isRefused) return false;
    try {
      step();
      return true;
    } catch (thrown) {
      this.refuse(RingfoldError.from(thrown));
      return false;
    }
  }

  private scan(chunk: Buffer): void {
    if (this.missingBytes > 0) this.charge(this.arriving, CHUNK_OVERHEAD_BYTES, SMALL_BYTES);
    for (let at = 0; at < chunk.length;) {
      if (this.missingBytes > 0) {
        const taken = Math.min(this.missingBytes, chunk.length - at);
        this.missingBytes -= taken;
        at += taken;
      } else {
        this.prefix = this.prefix * 256 + chunk[at++]!;
        if (++this.prefixBytes < PREFIX_BYTES) continue;
        this.beginMessage(this.prefix % 2 ** 32, Math.floor(this.prefix / 2 ** 32) === COMPRESSED);
      }
      if (this.missingBytes === 0) this.endMessage();
    }
  }

  private beginMessage(lengthBytes: number, isCompressed: boolean): void {
    const { path, checkCaller } = this.method;
    this.prefix = 0;
    this.prefixBytes = 0;
    this.missingBytes = lengthBytes;
    if (lengthBytes > GRPC_MESSAGE_BYTES_MAX) throw tooLarge(`this one has ${lengthBytes}`);
    // If this version of grpc-js hides its inflation, assume the largest size.
    let sizeBytes = isCompressed && !this.expectInflation() ? GRPC_MESSAGE_BYTES_MAX : lengthBytes;
    if (sizeBytes > SMALL_BYTES) checkCaller(path, this.call);
    if (this.method.requestStream && path.startsWith('/grpc.reflection.'))
      sizeBytes += REFLECTION_ANSWER_BYTES;
    this.charge(this.arriving, sizeBytes + CHUNK_OVERHEAD_BYTES, sizeBytes);
  }

  private charge(message: Charge, sizeBytes: number, judgedBytes: number): void {
    // Refusing one message would end every call on a stream, so judge it by the larger budget for small messages.
    if (!this.memory.connection.hasRoom(this.method.requestStream ? SMALL_BYTES : judgedBytes)) {
      // A stream fails with UNAVAILABLE, because RESOURCE_EXHAUSTED would promise that none of the stream's calls was
      // executed.
      throw this.method.requestStream ? new RingfoldError('UNAVAILABLE', NO_ROOM.message) : NO_ROOM;
    }
    message.sizeBytes += sizeBytes;
    this.memory.addPending(sizeBytes);
  }

  private endMessage(): void {
    this.arrived.push(this.arriving);
    this.arriving = { sizeBytes: 0 };
  }

  /** Has the arriving message charged again once it is inflated. Returns false if grpc-js does not allow that. */
  private expectInflation(): boolean {
    const { call } = this;
    if (call.decompressMessage === undefined) return false;
    this.compressed.push(this.arriving);
    if (this.hasSeenCompression) return true;
    this.hasSeenCompression = true;
    const decompress = call.decompressMessage.bind(call);
    call.decompressMessage = (message, encoding) =>
      message[0] === COMPRESSED ? this.inflate(message, encoding, decompress) : decompress(message, encoding);
    return true;
  }

  /** Never settles after a refusal, because grpc-js would then end the call with a status of its own. */
  private inflate(message: Buffer, encoding: string, decompress: Decompress): Promise<Buffer> {
    const { path, checkCaller, inflations } = this.method;
    const charge = this.compressed.shift()!;
    return new Promise((resolve, reject) => {
      const accept = (inflated: Buffer) => {
        this.charge(charge, inflated.length, inflated.length);
        resolve(inflated);
      };
      const inflateLarge = async () => {
        try {
          const inflated = await decompress(message, encoding);
          this.attempt(() => accept(inflated));
        } catch (failure) {
          // Clients would retry after grpc-js's own status for a message that inflates beyond the limit.
          if ((failure as { code?: status }).code !== status.RESOURCE_EXHAUSTED) reject(failure);
          else this.refuse(tooLarge('this one has more once it is decompressed'));
        }
      };
      this.attempt(() => {
        const small = inflateSmall(message.subarray(PREFIX_BYTES), encoding);
        if (small !== undefined) return accept(small);
        checkCaller(path, this.call);
        charge.leaveQueue = inflations.add(this.memory.connection, inflateLarge);
      });
    });
  }

  private stopInflating(): void {
    for (const { leaveQueue } of this.arrived) leaveQueue?.();
  }

  private refuse(error: RingfoldError): void {
    const { stream } = this.call;
    if (this.isRefused) return;
    this.isRefused = true;
    this.stopInflating();
    if (this.onRefusal !== undefined) {
      this.onRefusal(error);
      return;
    }
    this.call.sendStatus(errorToStatus(error));
    // Asks the caller to stop sending, once the status has left (RFC 9113, section 8.1).
    setImmediate(() => stream.close());
  }
}

function sizeBytesOf(metadata: Metadata): number {
  let sizeBytes = 0;
  for (const [name, values] of Object.entries(metadata.toJSON()))
    for (const value of values) sizeBytes += name.length + value.length;
  return sizeBytes;
}

function tooLarge(actual: string): RingfoldError {
  return new RingfoldError(
    'REQUEST_TOO_LARGE',
    `a gRPC message has at most ${GRPC_MESSAGE_BYTES_MAX} bytes, ${actual}; send less at once`,
    { details: { messageBytesMax: GRPC_MESSAGE_BYTES_MAX } },
  );
}
