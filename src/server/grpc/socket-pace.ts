/**
 * Bounds the HTTP/2 streams that one turn of the event loop opens, or loses with their connections. Node.js parses all
 * that its sockets hold before it runs a timer, and that work cannot yield. A burst on a hundred connections would hold
 * up Raft's heartbeats for seconds. So once a turn is full, the port stops reading until the next one.
 *
 * A connection's close arrives behind its requests. To skip the requests of a client that has gone, the port pings a
 * queued connection shortly before its turn. The client's system answers that with a reset.
 *
 * HTTP/2 reads from the socket's handle, and `socket.pause()` has no effect on it. So this file uses the handle, which
 * Node.js does not document.
 */

import type { Http2Server, Http2Session } from 'node:http2';
import type { Socket } from 'node:net';
import type { Clock } from '../../ports/clock.js';
import type { MeterOptions } from './call-meter.js';

/** Streams that fill a turn. The read that reaches this number may bring up to a connection's limit of streams. */
const TURN_STREAMS_MAX = 250;
/** The end of a turn is awaited only from this many streams on, so that a lone call does not pay for it. */
const UNCOUNTED_STREAMS = 16;
/** A connection that brings this many streams in full turns queues for its next read. */
const BURST_STREAMS_MIN = 16;
/** The queued connections that are pinged. A reset needs a few turns to come back. */
const PINGED_AHEAD = 3;
/** Node.js fails a connection's eleventh open ping. If that were the keepalive, grpc-js would close the connection. */
const OPEN_PINGS_MAX = 4;

interface Handle {
  /** This call and the next do nothing if they are repeated, or if the socket has closed. */
  readStart(): void;
  readStop(): void;
  /** Returns an error number once the connection has been reset. */
  getpeername(address: object): number;
}

export class SocketPace {
  readonly #clock: Clock;
  readonly #handles = new Map<Http2Session | undefined, Handle>();
  /** The streams of each connection since the last turn that was not full. */
  readonly #counts = new Map<Http2Session | undefined, number>();
  /** The connections that wait for their next read, in order, each with its streams. */
  readonly #queued = new Map<Http2Session | undefined, number>();
  /** The queued connections that were pinged during this wait. */
  readonly #pinged = new Set<Http2Session | undefined>();
  readonly #openPings = new WeakMap<Http2Session, number>();
  #streamCount = 0;
  #isTurnEndPlanned = false;

  constructor(server: Http2Server, memoryOf: MeterOptions['memoryOf'], clock: Clock) {
    this.#clock = clock;
    server.on('stream', ({ session }) => this.#count(session, 1));
    server.on('session', (session) => {
      const socket = session.socket as Socket & { _handle: Handle };
      const memory = memoryOf(socket);
      const end = () => {
        if (this.#handles.delete(session)) this.#count(session, memory?.callCount ?? 0);
      };
      this.#handles.set(session, socket._handle);
      socket.once('end', end).once('error', end);
      session.once('close', end);
    });
  }

  #count(session: Http2Session | undefined, streamCount: number): void {
    const wasFull = this.#streamCount >= TURN_STREAMS_MAX;
    this.#streamCount += streamCount;
    if (this.#streamCount < UNCOUNTED_STREAMS) return;
    this.#planTurnEnd();
    this.#counts.set(session, (this.#counts.get(session) ?? 0) + streamCount);
    if (!wasFull && this.#streamCount >= TURN_STREAMS_MAX)
      for (const handle of this.#handles.values()) handle.readStop();
  }

  #planTurnEnd(): void {
    if (this.#isTurnEndPlanned) return;
    this.#isTurnEndPlanned = true;
    this.#clock.defer(() => {
      if (this.#streamCount >= TURN_STREAMS_MAX) this.#resumeQuiet();
      else this.#resumeQueued();
      this.#streamCount = 0;
      this.#isTurnEndPlanned = false;
      if (this.#queued.size > 0) this.#planTurnEnd();
    });
  }

  /** The system picks the order of the reads in a turn. So the others get theirs only if the busy connections wait. */
  #resumeQuiet(): void {
    for (const [session, handle] of this.#handles) {
      const streamCount = this.#counts.get(session) ?? 0;
      if (streamCount >= BURST_STREAMS_MIN) this.#queued.set(session, streamCount);
      else if (!this.#queued.has(session)) handle.readStart();
    }
  }

  /** Resumes as many connections as will probably fill the next turn, and pings those for the turns after it. */
  #resumeQueued(): void {
    this.#counts.clear();
    let expectedCount = 0;
    for (const [session, streamCount] of this.#queued) {
      if (expectedCount >= TURN_STREAMS_MAX) break;
      expectedCount += streamCount;
      this.#queued.delete(session);
      const handle = this.#handles.get(session);
      if (this.#pinged.delete(session) && handle?.getpeername({})) session!.destroy();
      else handle?.readStart();
    }
    for (const session of this.#queued.keys().take(PINGED_AHEAD))
      if (session?.destroyed === false && !this.#pinged.has(session)) this.#ping(session);
  }

  #ping(session: Http2Session): void {
    const openCount = this.#openPings.get(session) ?? 0;
    this.#pinged.add(session);
    if (openCount === OPEN_PINGS_MAX) return;
    this.#openPings.set(session, openCount + 1);
    session.ping(() => this.#openPings.set(session, this.#openPings.get(session)! - 1));
  }
}
