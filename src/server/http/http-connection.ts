import { setMaxListeners } from 'node:events';
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { ABORTED } from '../../lib/async/cancellation.js';
import { isLocalConnection } from '../../lib/network/local-connection.js';
import type { Scheduler } from '../../ports/scheduler.js';
import type { ConnectionMemory } from '../memory-budget.js';
import type { OpenPort } from '../open-port.js';

/** What a connection's calls know about their caller. */
interface Peer {
  /** In HTTP/1.1, a caller cancels by closing the connection. */
  readonly signal: AbortSignal;
  readonly commonName: string | undefined;
  readonly isLocal: boolean;
}

/** What the requests of one connection share. Each part is made once, because it costs more than a lookup. */
export class HttpConnection {
  /** Undefined: the connection had closed before its first request was read. */
  readonly memory: ConnectionMemory | undefined;
  /** The answers that are not sent yet, in order. */
  readonly answers: ServerResponse[] = [];
  readonly #socket: Socket;
  readonly #scheduler: Scheduler;
  #peer: Peer | undefined;

  constructor(socket: Socket, memory: ConnectionMemory | undefined, scheduler: Scheduler) {
    this.#scheduler = scheduler;
    this.#socket = socket;
    this.memory = memory;
  }

  get peer(): Peer {
    this.#peer ??= peerOf(this.#socket, this.#scheduler);
    return this.#peer;
  }
}

function peerOf(socket: Socket, scheduler: Scheduler): Peer {
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  const abort = () => closing.abort(ABORTED);
  if (socket.destroyed) abort();
  // A client that exits closes all its connections at once. The ends of their calls are paced like starts.
  else socket.once('close', () => (scheduler.admitCall() ? abort() : scheduler.addCallStart(abort)));
  const name =
    socket instanceof TLSSocket && socket.authorized ? socket.getPeerCertificate()?.subject?.CN : undefined;
  return {
    signal: closing.signal,
    commonName: typeof name === 'string' ? name : undefined,
    isLocal: isLocalConnection(socket),
  };
}

/** The connections of a port, and their unsent answers. */
export class HttpConnections {
  readonly #bySocket = new WeakMap<Duplex, HttpConnection>();
  readonly #scheduler: Scheduler;
  #answerCount = 0;
  #onAnswered: (() => void) | undefined;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  /** Records an answer as unsent, and returns its connection. */
  add(response: ServerResponse, port: OpenPort): HttpConnection {
    const { socket } = response.req;
    const connection = this.#bySocket.get(socket) ?? this.#open(socket, port);
    connection.answers.push(response);
    this.#answerCount++;
    return connection;
  }

  /** Records that the oldest answer of a connection has left. */
  finish({ answers }: HttpConnection): void {
    if (answers.shift() !== undefined) this.#subtract(1);
  }

  hasBegunAnswer(socket: Duplex): boolean {
    return this.#bySocket.get(socket)?.answers[0]?.headersSent === true;
  }

  /** Calls the listener whenever no answer is unsent. */
  whenAnswered(listener: () => void): void {
    this.#onAnswered = listener;
    this.#subtract(0);
  }

  #open(socket: Socket, port: OpenPort): HttpConnection {
    const connection = new HttpConnection(socket, port.memoryOf(socket), this.#scheduler);
    this.#bySocket.set(socket, connection);
    socket.on('close', () => this.#subtract(connection.answers.splice(0).length));
    return connection;
  }

  #subtract(answerCount: number): void {
    this.#answerCount -= answerCount;
    if (this.#answerCount === 0) this.#onAnswered?.();
  }
}
