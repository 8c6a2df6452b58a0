/**
 * The client sends its calls over one bidirectional stream for each node, because a unary gRPC call costs client and
 * server many times as much CPU time as the lookup of a cached state.
 *
 * - The calls of one turn of the event loop share messages. At most two messages wait for the transport, while the next
 *   one grows.
 * - One timer serves all deadlines. An `AbortSignal` is created only on demand, because it costs more than a lookup.
 * - A call that waits for new data, such as `TakeEvents`, stays separate. Here, its silence would look like a hung
 *   node.
 * - An answer that is too large for the stream needs a separate call.
 * - A node learns the size of a state only when it answers. If the stream is then over its limit for unread answers,
 *   the lookup is refused, and the client asks again.
 */

import { randomUUID } from 'node:crypto';
import {
  type CallOptions,
  type Client,
  type ClientDuplexStream,
  Metadata,
  type StatusObject,
} from '@grpc/grpc-js';
import {
  type EncodedCall,
  type EncodedExchangeFrame,
  EXCHANGE,
  type ExchangeAnswer,
  type ExchangeKind,
  type ExchangeResults,
} from '../../api/exchange.js';
import { type CallOrigin, RingfoldError, withOrigin } from '../../core/errors.js';
import { mayHaveRun } from '../../core/write-outcome.js';
import { onAbort } from '../../lib/async/on-abort.js';
import type { Reply } from '../../lib/async/reply.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { ChurningMap } from '../../lib/collections/churning-map.js';
import { withoutSpans } from '../tracing/open-telemetry.js';
import { AnswerSlices } from './answer-slices.js';
import { type CallBounds, endOf, remainingMs } from './call-bounds.js';
import { callName, withRequestId } from './call-origin.js';

/**
 * Calls in progress per node. Further calls wait in the client.
 * Equals the number that a node accepts on one stream.
 */
export const UNDER_WAY_MAX = 8_192;
/** Calls queued per node. Further calls are retried until their deadline. */
export const EXCHANGE_QUEUE_MAX = 262_144;
/** Size of the unanswered requests per node. Further calls are retried until their deadline. */
export const EXCHANGE_BYTES_MAX = 256 * 1024 * 1024;
/** Messages that the transport has not taken yet. Beyond this, calls collect into larger messages. */
const UNTAKEN_FRAMES_MAX = 2;
const FRAME_BYTES_MAX = 1024 * 1024;
/**
 * A node decodes a whole message before it starts any call, and counts their deadlines from then. With thousands of
 * calls, that would stop its other work, and its refusals would come too late.
 */
export const FRAME_CALLS_MAX = 256;
/** The fewest answers delivered per turn of the event loop. Their callers' next calls leave during later slices. */
const ANSWERS_PER_TURN_MIN = 32;
/**
 * The fewest answers to appends delivered per turn. It is higher, so that the callers' next appends reach the node in
 * larger groups.
 */
const APPENDS_PER_TURN_MIN = 64;
/** Abandoned calls are removed from the queue once they exceed the live ones by this many. */
const QUEUE_SLACK = 1_024;
const RETRY_MS = 10;
/** The longest delay of a timer. */
const TIMER_MS_MAX = 2 ** 31 - 1;

type Stream = ClientDuplexStream<EncodedExchangeFrame, readonly ExchangeAnswer[]>;

export interface ExchangeRequest<Kind extends ExchangeKind> {
  readonly kind: Kind;
  readonly customerId: string;
  /** The encoded request. */
  readonly request: Uint8Array;
  /** The node forwards the call if another node owns its customer. */
  readonly passOn: boolean;
  /** The call is abandoned when the customer gets another owner. Default: unless it is passed on. */
  readonly isAtOwner?: boolean;
  /** For a `watch`: the number by which the node reports its end. */
  readonly watch?: number;
}

/** Is notified about the cached states that came over one stream. */
export interface StreamCache {
  /**
   * Reports the watches that have ended. It is called on arrival, even before the callers of earlier answers continue.
   */
  ended(watches: readonly number[]): void;
  /** The stream is gone, so no state that came over it is watched any more. */
  lost(): void;
}

/** Calls that any node can answer, and that are safe to repeat. */
const LOOKUPS: ReadonlySet<ExchangeKind> = new Set([
  'get',
  'watch',
  'find',
  'readProjection',
  'readTotals',
  'getPerson',
  'getPersonSegments',
  'getPersonOverview',
  'listSegmentMembers',
  'read',
]);

type CallReply = Reply<ExchangeResults[ExchangeKind]>;

/** One call on the stream. It is a class so that all calls share one hidden class in V8, which is faster. */
class Call implements EncodedCall {
  readonly kind: ExchangeKind;
  readonly customerId: string;
  request: Uint8Array;
  readonly passOn: boolean;
  readonly isAtOwner: boolean;
  readonly watch: number | undefined;
  readonly bounds: CallBounds;
  reply: CallReply | undefined;
  onAbort: (() => void) | undefined = undefined;
  /** Ids on the stream begin at 1. A call has none until it is sent. */
  id = NOT_SENT;
  /** The time that was left when it was sent. 0: no deadline. */
  deadlineMs = 0;

  constructor(
    { kind, customerId, request, passOn, isAtOwner = !passOn, watch }: ExchangeRequest<ExchangeKind>,
    bounds: CallBounds,
    reply: CallReply,
  ) {
    this.kind = kind;
    this.customerId = customerId;
    this.request = request;
    this.passOn = passOn;
    this.isAtOwner = isAtOwner;
    this.watch = watch;
    this.bounds = bounds;
    this.reply = reply;
  }

  /** Nobody waits for it any more. */
  get isOver(): boolean {
    return this.reply === undefined;
  }

  /**
   * Ends the call and returns its reply. It drops its references to both request and reply, so that their memory is
   * freed even while the call stays in a table.
   */
  end(): CallReply {
    const reply = this.reply!;
    this.reply = undefined;
    this.request = NO_BYTES;
    return reply;
  }
}

const NOT_SENT = 0;
/** Ids begin again after this one, so that they stay small integers in V8. */
const CALL_ID_MAX = 2 ** 30 - 1;

/**
 * Carries many calls over one stream to one node. The calls of one turn of the event loop share messages. The
 * stream opens on first use, and again after a break.
 */
export class ExchangeStream {
  private readonly client: Client;
  private readonly headers: () => Metadata;
  private readonly callOptions: () => CallOptions;
  private readonly errorOf: (failure: StatusObject) => RingfoldError;
  private readonly cache: StreamCache | undefined;
  private stream: Stream | undefined;
  private queue: Call[] = [];
  readonly #address: string;
  /** The request id of the latest stream. A node logs a call as `<this id>.<the call's id>`. */
  #streamId = '';
  #lastCallId = NOT_SENT;
  #hasAnswered = false;
  /** The sent calls by id. An abandoned call stays until it is answered, because the node still counts it. */
  private sent = new ChurningMap<number, Call>();
  private cancelled: number[] = [];
  private readonly answers = new AnswerSlices(ANSWERS_PER_TURN_MIN, setImmediate, () => {
    // The delivered answers may have made room for queued calls.
    if (this.queue.length > 0) this.scheduleFlush();
  });
  /** Calls whose callers still wait: all of them, and the sent ones. */
  private liveCount = 0;
  private liveSentCount = 0;
  private requestBytes = 0;
  /** When the node last sent something, or got a call after it had answered all others. */
  heardAtMs = 0;
  private untakenFrames = 0;
  private isFlushDue = false;
  private timer: { readonly cancel: NodeJS.Timeout; readonly atMs: number } | undefined;

  /** @param errorOf turns the end of a stream into the error for its waiting calls */
  constructor(
    client: Client,
    errorOf: (failure: StatusObject) => RingfoldError,
    cache?: StreamCache,
    headers = () => new Metadata(),
    callOptions = (): CallOptions => ({}),
    address = '',
  ) {
    this.#address = address;
    this.callOptions = callOptions;
    this.headers = headers;
    this.client = client;
    this.errorOf = errorOf;
    this.cache = cache;
  }

  /**
   * One attempt. It fails with the node's error; with UNAVAILABLE if the stream broke, and then the call may or may not
   * have been executed; or with RESOURCE_EXHAUSTED, DEADLINE_EXCEEDED or CANCELLED.
   * @param reply is called while the stream goes through its calls, so it must not send another one at once
   */
  send<Kind extends ExchangeKind>(
    request: ExchangeRequest<Kind>,
    bounds: CallBounds,
    reply: Reply<ExchangeResults[Kind]>,
  ): void {
    const { length } = request.request;
    const isFull = this.waitingCount >= EXCHANGE_QUEUE_MAX || this.requestBytes + length > EXCHANGE_BYTES_MAX;
    const refusal = endOf(bounds) ?? (isFull ? queueFull() : undefined);
    if (refusal !== undefined) {
      reply.reject(withOrigin(refusal, this.#originOf(request.kind, NOT_SENT)));
      return;
    }
    const call = new Call(request, bounds, reply);
    if (bounds.signal !== undefined) this.watchSignal(call, bounds.signal);
    this.queue.push(call);
    this.liveCount++;
    this.requestBytes += length;
    this.watchDeadline(bounds.deadlineAtMs);
    this.scheduleFlush();
  }

  private watchSignal(call: Call, signal: AbortSignal): void {
    call.onAbort = () => this.giveUp(call);
    onAbort(signal, call.onAbort);
  }

  get callCount(): number {
    return this.liveCount;
  }

  /** The queued calls that are not abandoned. */
  private get waitingCount(): number {
    return this.liveCount - this.liveSentCount;
  }

  /** Whether the node owes answers and has given none for this long. */
  isSilentFor(silenceMs: number): boolean {
    return this.owesAnswers && performance.now() - this.heardAtMs >= silenceMs;
  }

  /** An answer that has arrived and waits for delivery is no longer owed. */
  private get owesAnswers(): boolean {
    return this.sent.size > this.answers.waitingCount;
  }

  /** Fails the calls that were sent to a former owner, so that they are retried. */
  abandon(isElsewhere: (customerId: string) => boolean, error: () => RingfoldError): void {
    this.giveBack(({ isAtOwner, customerId }) => isAtOwner && isElsewhere(customerId), error);
  }

  /** Fails the lookups that other nodes can answer too, so that they are retried. */
  abandonLookups(error: () => RingfoldError): void {
    this.giveBack(({ passOn, kind }) => passOn && LOOKUPS.has(kind), error);
  }

  private giveBack(isConcerned: (call: Call) => boolean, error: () => RingfoldError): void {
    this.answers.drain();
    for (const call of [...this.sent.values(), ...this.queue]) {
      if (call.isOver || !isConcerned(call)) continue;
      this.cancel(call, error());
    }
  }

  /** Ends the stream if it is idle. The next call opens another one. */
  rest(): void {
    if (this.liveCount > 0) return;
    this.stopTimer();
    this.dropStream()?.end();
  }

  /** Calls in progress fail with the error, unless their answers have arrived. */
  close(error: RingfoldError): void {
    const { stream } = this;
    this.answers.drain();
    this.failAll(error);
    stream?.cancel();
  }

  /** Flushes at the end of the turn, because callers that were answered in it may call again. */
  private scheduleFlush(): void {
    if (this.isFlushDue) return;
    this.isFlushDue = true;
    setImmediate(() => {
      this.isFlushDue = false;
      this.flush();
    });
  }

  private flush(): void {
    while (this.queue.length > 0 || this.cancelled.length > 0) {
      if (this.untakenFrames >= UNTAKEN_FRAMES_MAX) return;
      if (this.sent.size >= UNDER_WAY_MAX && this.cancelled.length === 0) {
        if (this.liveSentCount > 0) return;
        // The stream is full of abandoned calls that the node has not answered, so replace it with a new one.
        this.dropStream()?.cancel();
      }
      this.sendFrame();
    }
  }

  private sendFrame(): void {
    const calls = this.takeQueued();
    const { cancelled } = this;
    this.cancelled = [];
    if (calls.length === 0 && cancelled.length === 0) return;
    this.untakenFrames++;
    const stream = this.opened();
    stream.write({ calls, cancelled }, () => {
      if (this.stream !== stream) return;
      this.untakenFrames--;
      this.flush();
    });
  }

  private takeQueued(): EncodedCall[] {
    const nowMs = performance.now();
    if (!this.owesAnswers) this.heardAtMs = nowMs;
    const taken: EncodedCall[] = [];
    let sizeBytes = 0;
    let at = 0;
    for (; at < this.queue.length && this.sent.size < UNDER_WAY_MAX && taken.length < FRAME_CALLS_MAX; at++) {
      const call = this.queue[at]!;
      // Skip a call that was abandoned while it was queued.
      if (call.isOver) continue;
      if (taken.length > 0 && sizeBytes + call.request.length > FRAME_BYTES_MAX) break;
      sizeBytes += call.request.length;
      call.id = this.#nextCallId();
      this.sent.set(call.id, call);
      call.deadlineMs = deadlineOf(call.bounds, nowMs);
      this.liveSentCount++;
      taken.push(call);
    }
    this.queue = at === this.queue.length ? [] : this.queue.slice(at);
    return taken;
  }

  /** Counts on instead of reusing a free id, because the id identifies the call in the node's log. */
  #nextCallId(): number {
    do this.#lastCallId = (this.#lastCallId % CALL_ID_MAX) + 1;
    while (this.sent.has(this.#lastCallId));
    return this.#lastCallId;
  }

  #originOf(kind: ExchangeKind, id: number): CallOrigin {
    const unsent = { call: callName(kind), node: this.#address };
    return id === NOT_SENT ? unsent : { ...unsent, requestId: `${this.#streamId}.${id}` };
  }

  private opened(): Stream {
    if (this.stream !== undefined) return this.stream;
    const { path, requestSerialize, responseDeserialize } = EXCHANGE;
    this.#streamId = randomUUID();
    const headers = withRequestId(this.headers(), this.#streamId);
    const stream: Stream = withoutSpans(() =>
      this.client.makeBidiStreamRequest(
        path,
        requestSerialize,
        responseDeserialize,
        headers,
        this.callOptions(),
      ),
    );
    this.stream = stream;
    stream.on('data', (answers: readonly ExchangeAnswer[]) => this.take(stream, answers));
    // A status always follows the error, and ends the stream.
    stream.on('error', () => undefined);
    stream.on('status', (status: StatusObject) => this.broken(stream, status));
    return stream;
  }

  private take(stream: Stream, answers: readonly ExchangeAnswer[]): void {
    // This stream was dropped, and its ids now belong to other calls.
    if (this.stream !== stream) return;
    this.heardAtMs = performance.now();
    this.#hasAnswered = true;
    for (const answer of answers) if (answer.kind === 'ended') this.cache?.ended(answer.watches);
    const deliverAll = (slice: readonly ExchangeAnswer[]) => {
      for (const answer of slice) this.deliver(answer);
    };
    this.answers.add(
      answers,
      deliverAll,
      answers[0]?.kind === 'append' ? APPENDS_PER_TURN_MIN : ANSWERS_PER_TURN_MIN,
    );
  }

  private deliver(answer: ExchangeAnswer): void {
    // `take` has already reported ended watches to the cache.
    if (answer.kind === 'ended') return;
    const call = this.sent.get(answer.id);
    this.sent.delete(answer.id);
    if (call === undefined || call.isOver) return;
    if (answer.kind === 'error') this.#reject(call, answer.error);
    else if (answer.kind === call.kind) this.#resolve(call, answer.result);
    else if (call.kind === 'watch' && answer.kind === 'get')
      this.#resolve(call, { found: answer.result, epoch: 0 });
    else this.#reject(call, new RingfoldError('INTERNAL', `a ${call.kind} was answered by a ${answer.kind}`));
  }

  #resolve(call: Call, result: ExchangeResults[ExchangeKind]): void {
    call.bounds.trace?.span?.recordRequest(this.#originOf(call.kind, call.id));
    this.forget(call).resolve(result);
  }

  #reject(call: Call, error: RingfoldError): void {
    const origin = this.#originOf(call.kind, call.id);
    call.bounds.trace?.span?.recordRequest(origin, error.code);
    this.forget(call).reject(withOrigin(error, origin));
  }

  private broken(stream: Stream, status: StatusObject): void {
    if (this.stream !== stream) return;
    this.answers.drain();
    const error = this.errorOf(status);
    // A node that has served the stream may end it with a refusal, as for a revoked token, while its calls run.
    const mayDenyCalls = this.#hasAnswered && this.sent.size > 0 && !mayHaveRun(error);
    this.failAll(mayDenyCalls ? new RingfoldError('UNAVAILABLE', error.message) : error);
  }

  /** Drops the stream. Its calls get no answers, and their ids are free. */
  private dropStream(): Stream | undefined {
    const { stream } = this;
    this.stream = undefined;
    this.sent = new ChurningMap();
    this.#lastCallId = NOT_SENT;
    this.#hasAnswered = false;
    this.cancelled = [];
    this.answers.clear();
    this.untakenFrames = 0;
    this.cache?.lost();
    return stream;
  }

  private failAll(error: RingfoldError): void {
    const calls = [...this.sent.values(), ...this.queue];
    this.dropStream();
    this.stopTimer();
    this.queue = [];
    for (const call of calls) if (!call.isOver) this.#reject(call, error);
  }

  private giveUp(call: Call): void {
    if (call.isOver) return;
    this.cancel(
      call,
      endOf(call.bounds) ?? new RingfoldError('DEADLINE_EXCEEDED', 'no answer before the deadline'),
    );
  }

  /** Fails a call, and asks the node to drop it. */
  private cancel(call: Call, error: RingfoldError): void {
    this.#reject(call, error);
    if (call.id !== NOT_SENT) {
      this.cancelled.push(call.id);
      this.scheduleFlush();
    } else if (this.queue.length > 2 * this.waitingCount + QUEUE_SLACK) {
      this.queue = this.queue.filter(({ isOver }) => !isOver);
    }
  }

  /** Ends a call. Returns its reply, which must be answered. */
  private forget(call: Call): CallReply {
    this.liveCount--;
    if (call.id !== NOT_SENT) this.liveSentCount--;
    this.requestBytes -= call.request.length;
    if (call.onAbort !== undefined) call.bounds.signal!.removeEventListener('abort', call.onAbort);
    return call.end();
  }

  // ---- one timer for all deadlines, at the next one

  /**
   * Moves the shared timer forward to `atMs` if that is earlier. The timer is not stopped when its call ends. Otherwise
   * a caller that makes one call at a time would pay for a timer each time.
   */
  private watchDeadline(atMs: number): void {
    if (atMs === Number.POSITIVE_INFINITY || (this.timer !== undefined && this.timer.atMs <= atMs)) return;
    this.stopTimer();
    const delayMs = Math.min(TIMER_MS_MAX, Math.max(0, atMs - performance.now()));
    const expire = () => {
      this.timer = undefined;
      // Answers that arrived while this process was busy are read first, because they were in time.
      setImmediate(() => this.passDeadlines());
    };
    this.timer = { cancel: setTimeout(expire, delayMs), atMs };
  }

  private passDeadlines(): void {
    this.answers.drain();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const call of [...this.sent.values(), ...this.queue]) {
      if (call.isOver) continue;
      if (remainingMs(call.bounds) <= 0) this.giveUp(call);
      else nextMs = Math.min(nextMs, call.bounds.deadlineAtMs);
    }
    this.watchDeadline(nextMs);
  }

  private stopTimer(): void {
    if (this.timer !== undefined) clearTimeout(this.timer.cancel);
    this.timer = undefined;
  }
}

/** On the wire, 0 means no deadline. */
function deadlineOf({ deadlineAtMs }: CallBounds, nowMs: number): number {
  if (deadlineAtMs === Number.POSITIVE_INFINITY) return 0;
  return Math.max(1, Math.ceil(deadlineAtMs - nowMs));
}

function queueFull(): RingfoldError {
  return new RingfoldError(
    'RESOURCE_EXHAUSTED',
    `${EXCHANGE_QUEUE_MAX} calls, or ${EXCHANGE_BYTES_MAX} bytes of them, wait for the node; try again in ${RETRY_MS} ms, with fewer at a time`,
    { retryAfterMs: RETRY_MS },
  );
}
