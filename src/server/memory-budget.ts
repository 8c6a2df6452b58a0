/**
 * Bounds what a node holds for the callers of all its ports: requests that are arriving or in progress, and answers
 * that are being built or not read yet.
 *
 * Beyond a small allowance, a connection gets more only while it holds less than is free, so the more connections
 * compete, the smaller each share becomes, and some room is always left for a newcomer (Choudhury and Hahne, "Dynamic
 * queue length thresholds", 1998).
 *
 * A bound for each call would not bound the node, because a caller multiplies calls, streams and connections.
 * Connections are the unit, since there may be no accounts. So callers behind one connection of a proxy share its part.
 *
 * - A lookup reserves nothing, because reserving the largest state for each would allow only a few dozen at a time. Its
 *   partition asks for room once it has the state, and the lookup may be refused.
 * - Pages and the steps of streams reserve an estimate first, and wait for room.
 * - The answer to a change is always sent, so that `RESOURCE_EXHAUSTED` still means that nothing was done.
 * - A request is counted by its bytes, and is decoded only after its caller is admitted.
 */

import { getHeapStatistics } from 'node:v8';
import { CANCELLED } from '../core/call-end.js';
import { CallStarts } from '../core/call-starts.js';
import type { AnswerRoom } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import { Semaphore } from '../lib/async/semaphore.js';
import { callerCancelled } from '../ports/call-checks.js';
import type { Cancel, Clock } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import { TimeSlice } from '../ports/time-slice.js';

/**
 * @limit node Memory for requests and unread answers, over all ports. `RESOURCE_EXHAUSTED`. One connection gets only
 * a part of it.
 */
export const CALLER_BYTES_MAX = 96 * 1024 * 1024;
/**
 * Share of the memory for requests that connections with several large messages may use. Past this limit, the call
 * fails with `RESOURCE_EXHAUSTED`.
 */
const SHARED_BYTES_MAX = 64 * 1024 * 1024;
/**
 * Replaces `SHARED_BYTES_MAX` for gRPC subscriptions, so that they leave room for other calls. A subscriber may stop
 * reading until a read or a search on the same connection is answered.
 */
const SUBSCRIBED_BYTES_MAX = 48 * 1024 * 1024;
/**
 * While all connections together hold less than this, one that holds less than `LITTLE_BYTES` may take a large message.
 * The rest of `CALLER_BYTES_MAX` is kept for small messages.
 */
const LARGE_BYTES_MAX = 80 * 1024 * 1024;
const LITTLE_BYTES = 1024 * 1024;
/** A connection may always hold one message of this size. */
export const SMALL_BYTES = 16 * 1024;
/** @limit node Memory held by stalled connections. The connections that hold the most are closed. */
const STALLED_BYTES_MAX = 40 * 1024 * 1024;
/** A connection is stalled if, at its current pace, it needs longer than this to transfer its pending bytes. */
const STALLED_MS = 8_000;
const REVIEW_INTERVAL_MS = 1_000;
/**
 * @limit node Open calls and streams over all ports, per GiB of heap limit. `RESOURCE_EXHAUSTED`. The first 4 of each
 * connection do not count, and a smaller heap counts as 1 GiB.
 */
const OPEN_CALLS_PER_GIB = 4_096;
const HEAP_GIB = getHeapStatistics().heap_size_limit / 2 ** 30;
const OPEN_CALLS_MAX = OPEN_CALLS_PER_GIB * Math.max(1, Math.round(HEAP_GIB));
const OWN_CALLS = 4;
/**
 * A caller that cancels by closing its connection, as over HTTP, gets `OWN_CALLS` again with its next one.
 * @limit node Calls that still run after their connection has closed, per GiB of heap limit. All callers of the HTTP
 * API and of unary gRPC methods get `RESOURCE_EXHAUSTED`, except on the control ports. A smaller heap counts as 1 GiB.
 */
const ABANDONED_CALLS_PER_GIB = 4_096;
export const ABANDONED_CALLS_MAX = ABANDONED_CALLS_PER_GIB * Math.max(1, Math.round(HEAP_GIB));
/**
 * The store keeps a stream's last message until it makes the next one. Charging for it would let waiting streams fill
 * the budget that they wait for.
 * @limit node Long reads and subscriptions that wait for memory to send their next batch, per GiB of heap limit.
 * `RESOURCE_EXHAUSTED`, and the clients resume them. One connection gets half, and a smaller heap gets fewer.
 */
const PAUSED_STREAMS_PER_GIB = 256;
export const PAUSED_STREAMS_MAX = Math.ceil(PAUSED_STREAMS_PER_GIB * HEAP_GIB);
const RETRY_MS = 50;
/** Long folds of one connection at a time, on LevelDB. Past this limit, its other uncached lookups wait. */
const LONG_FOLDS_MAX = 32;

/** What an answer of unknown size is expected to take while it is built. */
export const BUILD_BYTES = 1024 * 1024;

export interface Transport {
  /** Bytes sent and received so far. */
  movedBytes(): number;
  close(): void;
  /** For the log. */
  readonly address?: string;
}

/** The memory in use, either by one connection or by all connections of the node. */
class Usage {
  heldBytes = 0;
  /** Set aside for answers whose size is not known yet. */
  reservedBytes = 0;
  /** Large answers that the store has made in this turn of the event loop. By the next one they are held, or dropped. */
  builtBytes = 0;
  /** The queued builds that resume a stream. */
  pausedStreamCount = 0;
}

interface Build {
  readonly call: CallMemory;
  readonly sizeBytes: number;
  /** Whether it continues a stream after a large message. */
  readonly resumes: boolean;
  readonly start: (end: () => void) => void;
  readonly reject: (reason: RingfoldError) => void;
}

export class MemoryBudget {
  readonly usage = new Usage();
  /** The number of open calls on all connections, without the first `OWN_CALLS` of each. */
  openCalls = 0;
  /** The first `OWN_CALLS` of each closed connection, while they still run. */
  abandonedCalls = 0;
  private readonly clock: Clock;
  private readonly logger: Logger;
  private readonly connections = new Set<ConnectionMemory>();
  private readonly queued = new Set<ConnectionMemory>();
  private readonly building = new Set<ConnectionMemory>();
  private isStartDue = false;
  private cancelReview: Cancel | undefined;
  private wasShort = false;

  constructor(clock: Clock, logger: Logger) {
    this.clock = clock;
    this.logger = logger;
  }

  connect(transport: Transport): ConnectionMemory {
    const connection = new ConnectionMemory(this, transport, new CallStarts(this.clock));
    this.connections.add(connection);
    return connection;
  }

  disconnect(connection: ConnectionMemory): void {
    this.connections.delete(connection);
    if (this.connections.size > 0) return;
    this.cancelReview?.();
    this.cancelReview = undefined;
  }

  /** @throws RESOURCE_EXHAUSTED */
  checkAbandonedCalls(): void {
    if (this.abandonedCalls >= ABANDONED_CALLS_MAX) throw TOO_MANY_ABANDONED;
  }

  /**
   * Records that a caller was refused memory or has to wait for it. Connections are checked for stalls only while that
   * goes on.
   */
  reportShortage(): void {
    this.wasShort = true;
    if (this.cancelReview !== undefined) return;
    for (const connection of this.connections) connection.measureStall();
    this.cancelReview = this.clock.schedule(REVIEW_INTERVAL_MS, () => this.review());
  }

  enqueue(connection: ConnectionMemory): void {
    this.queued.add(connection);
    this.reportShortage();
  }

  /**
   * Starts queued builds once the callbacks of this turn have recorded what they hold. Each takes a step of the
   * scheduler, because a connection that closes makes room for dozens.
   */
  reportRelease(): void {
    if (this.queued.size === 0 || this.isStartDue) return;
    this.isStartDue = true;
    new TimeSlice(this.clock, 'queuedAnswer').later(() => {
      this.isStartDue = false;
      for (const connection of this.queued) {
        const hasStarted = connection.startNextBuild();
        if (hasStarted || !connection.hasQueuedBuilds) this.queued.delete(connection);
        if (!hasStarted) continue;
        // The connection goes to the back, so that connections take turns.
        this.queued.add(connection);
        return this.reportRelease();
      }
    });
  }

  resetAfterTurn(connection: ConnectionMemory): void {
    if (this.building.size === 0)
      this.clock.defer(() => {
        for (const one of this.building) one.endTurn();
        this.building.clear();
        this.usage.builtBytes = 0;
      });
    this.building.add(connection);
  }

  private review(): void {
    const stalls = [...this.connections].map(
      (connection) => [connection, connection.measureStall()] as const,
    );
    let stalledBytes = stalls.reduce((sum, [, bytes]) => sum + bytes, 0);
    const addresses = new Set<string | undefined>();
    for (const [connection, bytes] of stalls.sort((a, b) => b[1] - a[1])) {
      if (stalledBytes <= STALLED_BYTES_MAX) break;
      stalledBytes -= bytes;
      addresses.add(connection.transport.address);
      connection.transport.close();
    }
    if (addresses.size > 0)
      this.logger.warn(
        { addresses: [...addresses].slice(0, 10) },
        'closed connections that did not read their answers or finish their requests; other callers need the memory',
      );
    for (const connection of this.connections) connection.expireReservations();
    this.reportRelease();
    const isShort = this.wasShort || this.queued.size > 0;
    this.wasShort = false;
    this.cancelReview = isShort ? this.clock.schedule(REVIEW_INTERVAL_MS, () => this.review()) : undefined;
  }
}

/** One connection's part of the budget. */
export class ConnectionMemory implements AnswerRoom {
  readonly transport: Transport;
  readonly budget: MemoryBudget;
  readonly starts: CallStarts;
  isClosed = false;
  readonly folds = new Semaphore(LONG_FOLDS_MAX);
  private readonly own = new Usage();
  private readonly all: Usage;
  /**
   * The open calls. This is an array, because a `Set` makes a new table whenever it becomes empty, which is after most
   * HTTP requests.
   */
  private readonly calls: CallMemory[] = [];
  private readonly builds = new Set<Build>();
  /** The part of `heldBytes` that only the caller can free, by reading or sending. */
  private pendingBytes = 0;
  private measured = { movedBytes: 0, pendingBytes: 0 };
  private reservationRound = 0;
  #refusedBytes = 0;
  private wasRefusedInTurn = false;

  constructor(budget: MemoryBudget, transport: Transport, starts: CallStarts) {
    this.starts = starts;
    this.budget = budget;
    this.all = budget.usage;
    this.transport = transport;
  }

  get callCount(): number {
    return this.calls.length;
  }

  get hasRoomForCall(): boolean {
    const { length } = this.calls;
    return length < OWN_CALLS || 2 * length + this.budget.openCalls < OPEN_CALLS_MAX;
  }

  get hasQueuedBuilds(): boolean {
    return this.builds.size > 0;
  }

  openCall(): CallMemory {
    const call = new CallMemory(this, this.calls.length);
    if (this.calls.push(call) > OWN_CALLS) this.budget.openCalls++;
    else if (this.isClosed) this.budget.abandonedCalls++;
    return call;
  }

  closeCall(call: CallMemory): void {
    if (this.calls.length > OWN_CALLS) this.budget.openCalls--;
    else if (this.isClosed) this.budget.abandonedCalls--;
    const last = this.calls.pop()!;
    if (last !== call) {
      this.calls[call.place] = last;
      last.place = call.place;
    }
  }

  cancelBuilds(call: CallMemory): void {
    if (this.builds.size === 0) return;
    for (const build of this.builds) {
      if (build.call !== call) continue;
      this.#dequeue(build);
      build.reject(CANCELLED);
    }
  }

  close(): void {
    if (!this.isClosed) this.budget.abandonedCalls += Math.min(this.calls.length, OWN_CALLS);
    this.isClosed = true;
    this.starts.close();
    for (const build of this.builds) {
      this.#dequeue(build);
      build.reject(CANCELLED);
    }
    for (const call of [...this.calls]) call.close();
    this.expireReservations();
    this.budget.disconnect(this);
  }

  hasRoom(sizeBytes: number): boolean {
    if (fits(sizeBytes, this.own.heldBytes, this.all.heldBytes)) return true;
    this.budget.reportShortage();
    return false;
  }

  add(heldBytes: number, pendingBytes: number): void {
    this.own.heldBytes += heldBytes;
    this.all.heldBytes += heldBytes;
    this.pendingBytes += pendingBytes;
    if (heldBytes < 0) this.budget.reportRelease();
  }

  check(): void {
    if (this.wasRefusedInTurn) throw NO_ROOM;
    // Long folds span turns, so a refusal lasts until they have ended or there is room again.
    if (this.folds.isIdle) this.#refusedBytes = 0;
    if (this.#refusedBytes > 0 && !this.hasRoom(this.#refusedBytes)) throw NO_ROOM;
  }

  claim(sizeBytes: number): void {
    if (sizeBytes <= SMALL_BYTES) return;
    const { own, all } = this;
    this.budget.resetAfterTurn(this);
    if (!this.hasRoom(sizeBytes) || !fits(sizeBytes, own.builtBytes, all.builtBytes)) {
      this.wasRefusedInTurn = true;
      this.#refusedBytes = sizeBytes;
      throw NO_ROOM;
    }
    own.builtBytes += sizeBytes;
    all.builtBytes += sizeBytes;
  }

  endTurn(): void {
    this.own.builtBytes = 0;
    this.wasRefusedInTurn = false;
  }

  queueBuild(build: Build): void {
    const { own, all } = this;
    this.builds.add(build);
    own.pausedStreamCount += Number(build.resumes);
    all.pausedStreamCount += Number(build.resumes);
    this.startNextBuild();
    if (this.hasQueuedBuilds) this.budget.enqueue(this);
    const isTooMany = build.resumes && own.pausedStreamCount + all.pausedStreamCount > PAUSED_STREAMS_MAX;
    if (!isTooMany || !this.builds.has(build)) return;
    this.#dequeue(build);
    build.reject(TOO_MANY_STREAMS);
  }

  startNextBuild(): boolean {
    const { reservationRound } = this;
    const build = this.nextBuild();
    if (build === undefined) return false;
    this.#dequeue(build);
    this.reserve(build.sizeBytes);
    build.start(() => {
      if (this.reservationRound === reservationRound) this.reserve(-build.sizeBytes);
    });
    return true;
  }

  /**
   * Frees the memory reserved for answers that are still being built. An answer that is unfinished at the periodic
   * review probably waits for a leader or for new events, and must not hold up the others.
   */
  expireReservations(): void {
    this.reservationRound++;
    this.reserve(-this.own.reservedBytes);
  }

  /**
   * If the connection is stalled, returns the bytes that have stayed pending since the last measurement. Otherwise 0.
   */
  measureStall(): number {
    const before = this.measured;
    const { pendingBytes } = this;
    const movedBytes = pendingBytes === 0 ? 0 : this.transport.movedBytes();
    this.measured = { movedBytes, pendingBytes };
    const keptBytes = Math.min(before.pendingBytes, pendingBytes);
    return (movedBytes - before.movedBytes) * STALLED_MS < keptBytes * REVIEW_INTERVAL_MS ? keptBytes : 0;
  }

  #dequeue(build: Build): void {
    this.builds.delete(build);
    this.own.pausedStreamCount -= Number(build.resumes);
    this.all.pausedStreamCount -= Number(build.resumes);
  }

  /** Returns the oldest build that has room. */
  private nextBuild(): Build | undefined {
    const ownBytes = this.own.heldBytes + this.own.reservedBytes;
    const allBytes = this.all.heldBytes + this.all.reservedBytes;
    if (!fits(BUILD_BYTES, ownBytes, allBytes)) return undefined;
    const fitsSubscription = fits(BUILD_BYTES, ownBytes, allBytes, SUBSCRIBED_BYTES_MAX);
    for (const build of this.builds) if (fitsSubscription || !build.call.isSubscription) return build;
    return undefined;
  }

  private reserve(sizeBytes: number): void {
    this.own.reservedBytes += sizeBytes;
    this.all.reservedBytes += sizeBytes;
    if (sizeBytes < 0) this.budget.reportRelease();
  }
}

/** What one call or stream holds. Closing it frees everything, so no path of failure can leak. */
export class CallMemory {
  readonly connection: ConnectionMemory;
  /** A subscription gets a smaller share of the memory, which leaves room for the connection's other calls. */
  isSubscription = false;
  /** Its index among the connection's calls. */
  place: number;
  private heldBytes = 0;
  private pendingBytes = 0;
  private isClosed = false;
  #isRunning = false;

  constructor(connection: ConnectionMemory, place: number) {
    this.connection = connection;
    this.place = place;
  }

  /** Records bytes that the node is working on. A negative number frees them. */
  addWorking(sizeBytes: number): void {
    if (this.isClosed) return;
    this.heldBytes += sizeBytes;
    this.connection.add(sizeBytes, 0);
  }

  /** Records bytes that the caller has yet to read or to send. A negative number frees them. */
  addPending(sizeBytes: number): void {
    if (this.isClosed) return;
    this.heldBytes += sizeBytes;
    this.pendingBytes += sizeBytes;
    this.connection.add(sizeBytes, sizeBytes);
  }

  /**
   * Keeps the call among the open ones until `endWork`, even if its caller goes. Some waits are shared, and end only at
   * their time limit. A caller with short deadlines could otherwise leave any number of calls in them.
   */
  beginWork(): void {
    this.#isRunning = !this.isClosed;
  }

  /** The call is answered. What it still holds is freed when the caller has read the answer. */
  endWork(): void {
    if (this.#isRunning && this.isClosed) this.connection.closeCall(this);
    this.#isRunning = false;
    if (this.isClosed) return;
    this.connection.add(0, this.heldBytes - this.pendingBytes);
    this.pendingBytes = this.heldBytes;
  }

  /**
   * Builds an answer of unknown size as soon as there is room.
   * @throws CANCELLED if the call closes first; RESOURCE_EXHAUSTED only if it `resumes` a stream
   */
  build<Answer>(
    make: () => Answer | Promise<Answer>,
    sizeBytes = BUILD_BYTES,
    resumes = false,
  ): Promise<Answer> {
    return new Promise((resolve, reject) => {
      const start = async (end: () => void) => {
        try {
          resolve(await make());
        } catch (thrown) {
          reject(thrown);
        }
        end();
      };
      if (this.isClosed) reject(callerCancelled());
      else this.connection.queueBuild({ call: this, sizeBytes, resumes, start, reject });
    });
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.connection.add(-this.heldBytes, -this.pendingBytes);
    this.connection.cancelBuilds(this);
    if (!this.#isRunning) this.connection.closeCall(this);
  }
}

function fits(
  sizeBytes: number,
  ownBytes: number,
  allBytes: number,
  sharedBytesMax = SHARED_BYTES_MAX,
): boolean {
  if (sizeBytes <= SMALL_BYTES) return ownBytes < SMALL_BYTES || ownBytes + allBytes < CALLER_BYTES_MAX;
  return ownBytes + allBytes < sharedBytesMax || (ownBytes < LITTLE_BYTES && allBytes < LARGE_BYTES_MAX);
}

// Made once: refusals come by the thousand, and a stack trace costs more than a lookup.
export const NO_ROOM = new RingfoldError(
  'RESOURCE_EXHAUSTED',
  `this connection has used its share of the node's ${CALLER_BYTES_MAX / 2 ** 20} MiB for requests and unread answers; ` +
    'read the answers that wait, and try again',
  { retryAfterMs: RETRY_MS },
);

export const TOO_MANY_CALLS = new RingfoldError(
  'RESOURCE_EXHAUSTED',
  `this connection has used its share of the ${OPEN_CALLS_MAX} calls that the node keeps open; end some, and try again`,
  { retryAfterMs: RETRY_MS },
);

const TOO_MANY_ABANDONED = new RingfoldError(
  'RESOURCE_EXHAUSTED',
  `${ABANDONED_CALLS_MAX} calls still wait on this node after their callers have gone; try again, and run \`ringfold status\` if this lasts`,
  { retryAfterMs: RETRY_MS },
);

const TOO_MANY_STREAMS = new RingfoldError(
  'RESOURCE_EXHAUSTED',
  'too many long streams wait for memory; read fewer at a time, and resume this one after its last message',
  { retryAfterMs: RETRY_MS },
);
