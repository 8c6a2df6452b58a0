import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { REQUEST_ID_HEADER } from '../../api/customer-store-service.js';
import { RingfoldError } from '../../core/errors.js';
import { callerCancelled } from '../../ports/call-checks.js';
import { type CallMemory, NO_ROOM, SMALL_BYTES, TOO_MANY_CALLS } from '../memory-budget.js';
import { givenRequestId } from '../request-id.js';
import type { HttpConnection } from './http-connection.js';

const EMPTY: Buffer = Buffer.alloc(0);

/** Names and values in turn, which is the form that Node.js writes fastest. */
export type HeaderList = readonly string[];

/** Answers a request that was admitted. */
export type Routes = (request: HttpRequest) => void;

/**
 * One request to any HTTP port, from its headers until its answer has left: its id, its memory and its body.
 *
 * Two things look harmless, and slow every request down:
 * - After one `setHeader`, Node.js copies all headers of the answer into a dictionary.
 * - A second listener for one event makes an array, and V8 soon allocates those arrays in the old generation. Each then
 *   keeps its request and response alive until a full collection.
 */
export class HttpRequest {
  readonly incoming: IncomingMessage;
  readonly response: ServerResponse;
  readonly connection: HttpConnection;
  /** Every answer carries it in `REQUEST_ID_HEADER`. */
  readonly id: string;
  /** What `hold` has counted last, which is the parsed body once it has been read. */
  lastHeldBytes = 0;
  #memory: CallMemory | undefined;

  constructor(incoming: IncomingMessage, response: ServerResponse, connection: HttpConnection) {
    const { headers } = incoming;
    this.incoming = incoming;
    this.response = response;
    this.connection = connection;
    this.id = givenRequestId(headers[REQUEST_ID_HEADER], headers.traceparent) ?? randomUUID();
  }

  /** The request's part of the memory budget. `admit` sets it before any route runs. */
  get memory(): CallMemory {
    return this.#memory!;
  }

  /** Counts the request in the node's memory budget, until `release`. @throws RESOURCE_EXHAUSTED, CANCELLED */
  admit(): void {
    const { memory } = this.connection;
    if (memory === undefined) throw callerCancelled();
    if (!memory.hasRoomForCall) throw TOO_MANY_CALLS;
    if (!memory.hasRoom(SMALL_BYTES)) throw NO_ROOM;
    const { url = '', rawHeaders } = this.incoming;
    let sizeBytes = url.length;
    for (const text of rawHeaders) sizeBytes += text.length;
    this.#memory = memory.openCall();
    this.#memory.addPending(sizeBytes);
  }

  release(): void {
    this.#memory?.close();
  }

  /** Counts bytes that the node works on for this request. @throws RESOURCE_EXHAUSTED */
  hold(sizeBytes: number): void {
    const { memory } = this;
    if (!memory.connection.hasRoom(sizeBytes)) throw NO_ROOM;
    memory.addWorking(sizeBytes);
    this.lastHeldBytes = sizeBytes;
  }

  /**
   * Receives the body, within `bytesMax` and the node's memory budget.
   * @throws REQUEST_TOO_LARGE, RESOURCE_EXHAUSTED, CANCELLED
   */
  receiveBody(bytesMax: number): Promise<Buffer> {
    const { incoming, memory } = this;
    return new Promise((resolve, reject) => {
      if (incoming.destroyed) throw unfinished();
      let body: ArrivingBody | undefined = new ArrivingBody(memory, bytesMax);
      body.reserve(Number(incoming.headers['content-length'] ?? 0));
      const end = () => {
        const bytes = body!.take();
        body = undefined;
        return bytes;
      };
      // The rest of a refused body is discarded, so that its sender can read the answer.
      incoming.on('data', (chunk: Buffer) => {
        try {
          body?.add(chunk);
        } catch (thrown) {
          end();
          reject(thrown);
        }
      });
      incoming.on('end', () => body && resolve(end()));
      incoming.on('close', () => {
        if (body === undefined) return;
        end();
        reject(unfinished());
      });
    });
  }

  /** Sends a whole answer. With its length in a header, it needs no chunks. */
  send(status: number, headers: HeaderList, text?: string): void {
    const all = [REQUEST_ID_HEADER, this.id, ...headers];
    if (text !== undefined) all.push('content-length', String(Buffer.byteLength(text)));
    this.response.writeHead(status, all).end(text);
  }
}

/**
 * Collects a body in one growing buffer. A list of one-byte chunks would take far more memory than is charged for it.
 */
class ArrivingBody {
  readonly #memory: CallMemory;
  readonly #bytesMax: number;
  #buffer = EMPTY;
  #sizeBytes = 0;
  #reservedBytes = 0;

  constructor(memory: CallMemory, bytesMax: number) {
    this.#memory = memory;
    this.#bytesMax = bytesMax;
  }

  /** @throws REQUEST_TOO_LARGE, RESOURCE_EXHAUSTED */
  reserve(neededBytes: number): void {
    if (neededBytes > this.#bytesMax) throw tooLarge(this.#bytesMax);
    const reservedBytes = Math.min(Math.max(neededBytes, 2 * this.#reservedBytes), this.#bytesMax);
    if (!this.#memory.connection.hasRoom(reservedBytes)) throw NO_ROOM;
    this.#memory.addPending(reservedBytes - this.#reservedBytes);
    this.#reservedBytes = reservedBytes;
  }

  /** @throws as `reserve` */
  add(chunk: Buffer): void {
    const start = this.#sizeBytes;
    const end = start + chunk.length;
    if (end > this.#reservedBytes) this.reserve(end);
    this.#sizeBytes = end;
    // Most bodies arrive in one chunk, which then needs no copy.
    if (start === 0) this.#buffer = chunk;
    else if (end > this.#buffer.length) this.#buffer = Buffer.concat([this.#buffer], this.#reservedBytes);
    if (start > 0) chunk.copy(this.#buffer, start);
  }

  /** Returns what has arrived, and frees its room in the budget. */
  take(): Buffer {
    this.#memory.addPending(-this.#reservedBytes);
    return this.#sizeBytes === this.#buffer.length ? this.#buffer : this.#buffer.subarray(0, this.#sizeBytes);
  }
}

function unfinished(): RingfoldError {
  return new RingfoldError('CANCELLED', 'the body was not sent to its end');
}

function tooLarge(requestBytesMax: number): RingfoldError {
  return new RingfoldError('REQUEST_TOO_LARGE', `a body has at most ${requestBytesMax} bytes; split it`, {
    details: { requestBytesMax },
  });
}
