import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { Handler, Submit } from '../../api/call.js';
import type { ExchangeAnswer, ExchangeCall, ExchangeFrame } from '../../api/exchange.js';
import { EXCHANGED_CALLS, type ExchangedName, type ExchangeKind } from '../../api/exchange.js';
import { EXCHANGE_CALLS_MAX } from '../../codec/exchange-frame.js';
import { CANCELLED } from '../../core/call-end.js';
import type { AnswerRoom, CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Confirmation, ConfirmRequest, StateWatch, StateWatches } from '../../core/state-watch.js';
import { Cancellation } from '../../lib/async/cancellation.js';
import { type Reply, relay } from '../../lib/async/reply.js';
import { RequestTrace } from '../../lib/async/request-trace.js';
import { ChurningMap } from '../../lib/collections/churning-map.js';
import { failureOf } from '../../ports/call-failure.js';
import type { Dispatcher } from '../../service/dispatch.js';
import { answerSizeBytes, buildBytesOf } from '../answer-size.js';
import type { CallEnvironment } from '../call-environment.js';
import { type CallMonitor, monitorOf } from '../call-monitor.js';
import { errorToStatus } from '../error-mapping.js';
import { BUILD_BYTES, type CallMemory, NO_ROOM, SMALL_BYTES } from '../memory-budget.js';
import { Backlog } from './backlog.js';
import { APPENDS_PER_STEP } from './batch-calls.js';
import { admit, holdStream, requestIdOf, watchCall } from './call-context.js';
import { type Meter, meterOf } from './call-meter.js';
import type { EncodedRequest } from './encoded-request.js';
import { buildAnswer } from './exchange-answer.js';

/** The most calls that start in one step of the scheduler. The first step's answers leave while the next calls start. */
const CALLS_PER_STEP_MAX = 16;
/** Unread answers that pause an `Exchange` stream. Past this limit, the node stops reading calls from it. */
const WAITING_BYTES_MAX = 8 * 1024 * 1024;
/**
 * Unread answers on one `Exchange` stream. Past this limit, lookups get `RESOURCE_EXHAUSTED` instead of their states.
 * Applies to calls that were read before the stream paused. The client retries the refused lookups.
 */
export const UNTAKEN_BYTES_MAX = 32 * 1024 * 1024;
/** Size of the calls in progress on one `Exchange` stream. Past this limit, the node stops reading calls from it. */
const WORKING_BYTES_MAX = 16 * 1024 * 1024;
/** A stream that holds more is paused while the node is short of memory. */
const BUSY_BYTES = 256 * 1024;
/** Roughly the memory of a call in progress, without its request. */
const CALL_OVERHEAD_BYTES = 512;
/** Roughly the memory of an answer, without its data. */
const ANSWER_OVERHEAD_BYTES = 256;
/** Larger sets of answers are split into several messages. A single answer may exceed this. */
const FRAME_BYTES_MAX = 1024 * 1024;
/**
 * While this many messages wait for the transport, further answers are collected into one message. The transport takes
 * only a few messages per turn of the event loop, so they would queue up on a busy node.
 */
const UNTAKEN_FRAMES_MAX = 2;
const RETRY_MS = 10;
const RETRY_UNTAKEN_MS = 50;

type Stream = ServerDuplexStream<EncodedRequest<ExchangeFrame>, readonly ExchangeAnswer[]>;
type CallOfKind<Kind> = Extract<ExchangeCall, { kind: Kind }>;
type RunnableCall = Exclude<ExchangeCall, { kind: 'refused' }>;

interface ExchangeEnvironment extends CallEnvironment {
  dispatcher: Dispatcher;
  /** Reports changes of states to clients that cache them. If undefined, no state is watched. */
  watches?: StateWatches;
}

/** A monitor for each kind of call. A failure that belongs to no known call counts as `refused`. */
type Monitors = ReadonlyMap<ExchangeCall['kind'], CallMonitor | undefined>;

/** A grpc-js handler that answers many calls over one stream. */
export function exchange(environment: ExchangeEnvironment): (stream: Stream) => void {
  const calls = { ...EXCHANGED_CALLS, watch: EXCHANGED_CALLS.get, refused: { methodName: 'Exchange' } };
  const monitors = new Map(
    Object.entries(calls).map(([kind, call]) => [kind, monitorOf(environment.monitoring, 'grpc', call)]),
  ) as Monitors;
  return (stream) => new Exchange(stream, environment, monitors).run();
}

/** One client's stream: its calls, and their answers on the way back. */
class Exchange {
  private readonly stream: Stream;
  private readonly environment: ExchangeEnvironment;
  /** The calls that were not answered at once. */
  private readonly calls = new ChurningMap<number, OpenCall>();
  private readonly backlog: Backlog;
  private readonly meter: Meter;
  private readonly memory: CallMemory;
  /** Opened when the client first caches a state. */
  private watch: StateWatch | undefined;
  private answers: ExchangeAnswer[] = [];
  private answersBytes = 0;
  private untakenBytes = 0;
  private untakenFrames = 0;
  /** The memory of the calls that wait for their turn or are in progress. */
  private workingBytes = 0;
  private isFlushDue = false;
  private isEnding = false;
  /** Once set, new calls on this stream are refused with this error. */
  private closedBy: RingfoldError | undefined;
  private isOver = false;
  private onFinished: () => void = () => undefined;
  readonly #requestId: string | undefined;
  readonly #monitors: Monitors;
  readonly #cancelledIds = new Set<number>();

  constructor(stream: Stream, environment: ExchangeEnvironment, monitors: Monitors) {
    this.stream = stream;
    this.environment = environment;
    this.#requestId = environment.monitoring && requestIdOf(stream);
    this.#monitors = monitors;
    this.meter = meterOf(stream);
    this.memory = this.meter.memory;
    this.backlog = new Backlog(environment.clock, 'Exchange', () => {
      // Synchronous answers need not wait for the end of the turn.
      this.flush();
      this.endWhenDone();
    });
  }

  run(): void {
    try {
      this.listen();
    } catch (thrown) {
      this.fail(thrown);
    }
  }

  private listen(): void {
    const { stream } = this;
    const { gate, clock } = this.environment;
    const { context, answered } = watchCall(stream, admit(stream, gate), clock);
    const forget = holdStream(stream, this.environment, (reason) => this.close(reason));
    context.signal.addEventListener('abort', () => this.finish());
    this.meter.onRefusal = (error) => this.fail(error);
    // A paused stream would read ahead 16 messages, whatever their size.
    Object.assign((stream as { _readableState?: object })._readableState ?? {}, { highWaterMark: 1 });
    stream.on('data', (message: EncodedRequest<ExchangeFrame>) => {
      try {
        this.take(message, context.principal);
      } catch (thrown) {
        this.fail(thrown);
      }
    });
    stream.on('end', () => {
      this.isEnding = true;
      this.endWhenDone();
    });
    stream.on('error', () => this.finish());
    this.onFinished = () => {
      answered();
      forget();
    };
  }

  private take(message: EncodedRequest<ExchangeFrame>, principal: string): void {
    this.meter.releaseMessage();
    if (this.isOver) return;
    const sizeBytes = message.measure();
    // Fail with UNAVAILABLE, because RESOURCE_EXHAUSTED would promise that none of the stream's calls was executed.
    if (!this.memory.connection.hasRoom(SMALL_BYTES)) throw new RingfoldError('UNAVAILABLE', NO_ROOM.message);
    const frame = message.decode();
    this.cancel(frame.cancelled);
    const nowMs = this.environment.clock.monotonicMs();
    const calls = this.withRoom(frame);
    const callBytes = CALL_OVERHEAD_BYTES + Math.ceil(sizeBytes / Math.max(1, frame.calls.length));
    this.addWorking(calls.length * callBytes);
    const arrival = { exchange: this, principal, nowMs, room: this.memory.connection, callBytes };
    this.backlog.add(calls, (call) => this.start(call, arrival), stepSizeOf(calls));
    this.refuseExcess(frame.excess ?? []);
    this.adjustFlow();
  }

  /** Returns the calls of a frame that may wait for their turn. The others are refused at once. */
  private withRoom({ calls, cancelled }: ExchangeFrame): readonly ExchangeCall[] {
    const { waitingCount } = this.backlog;
    if (waitingCount === 0) return calls;
    const room = Math.max(0, EXCHANGE_CALLS_MAX - waitingCount);
    // A cancelled call may still be queued, so remember the cancellations until the queued calls have had their turn.
    if (room > 0 && cancelled.length > 0) {
      const queued = cancelled
        .filter((id) => !this.calls.has(id))
        .slice(0, EXCHANGE_CALLS_MAX - this.#cancelledIds.size);
      for (const id of queued) this.#cancelledIds.add(id);
      this.backlog.add(queued, (id) => this.#cancelledIds.delete(id), queued.length);
    }
    for (const call of calls.slice(room)) this.refuse(call, TOO_MANY);
    return calls.slice(0, room);
  }

  private refuseExcess(ids: readonly number[]): void {
    if (ids.length === 0) return;
    this.addWorking(ids.length * ANSWER_OVERHEAD_BYTES);
    const refuse = (id: number) => {
      this.addWorking(-ANSWER_OVERHEAD_BYTES);
      this.refuse({ id, kind: 'refused' }, TOO_MANY);
    };
    this.backlog.add(ids, refuse, ids.length);
  }

  private addWorking(sizeBytes: number): void {
    this.workingBytes += sizeBytes;
    this.memory.addWorking(sizeBytes);
  }

  /** Pauses a stream that holds too much memory. It resumes when that memory is freed. */
  private adjustFlow(): void {
    const { stream, untakenBytes, workingBytes } = this;
    const isFull =
      untakenBytes > WAITING_BYTES_MAX ||
      workingBytes > WORKING_BYTES_MAX ||
      (untakenBytes + workingBytes > BUSY_BYTES && !this.memory.connection.hasRoom(BUILD_BYTES));
    if (isFull) stream.pause();
    else if (stream.isPaused()) stream.resume();
  }

  private cancel(ids: readonly number[]): void {
    for (const id of ids) this.calls.get(id)?.cancel();
  }

  private start(call: ExchangeCall, arrival: Arrival): void {
    if (this.isOver) return;
    const refusal = call.kind === 'refused' ? call.error : this.refusalOfCall(call.id);
    if (refusal !== undefined) {
      this.addWorking(-arrival.callBytes);
      this.refuse(call, refusal);
      return;
    }
    const open = new OpenCall(call as RunnableCall, arrival);
    this.submit(call as RunnableCall, open);
    if (open.state === 'answered') return;
    open.state = 'waiting';
    this.calls.set(call.id, open);
  }

  private refusalOfCall(id: number): RingfoldError | undefined {
    if (this.closedBy !== undefined) return this.closedBy;
    if (this.#cancelledIds.size > 0 && this.#cancelledIds.has(id)) return CANCELLED;
    if (this.calls.has(id)) return idInUse(id);
    return this.calls.size >= EXCHANGE_CALLS_MAX ? TOO_MANY : undefined;
  }

  private submit(call: RunnableCall, open: OpenCall): void {
    if (call.kind === 'watch') this.startWatch(call, open);
    else if (call.kind === 'confirm') relay(this.confirm(call.request), open);
    else this.dispatch(call, open);
  }

  private dispatch({ kind, request }: CallOfKind<ExchangedName>, open: OpenCall): void {
    const { dispatcher } = this.environment;
    const call = EXCHANGED_CALLS[kind];
    const buildBytes = buildBytesOf(call.kind, request);
    if (buildBytes === undefined) {
      (dispatcher.submit[kind as keyof Dispatcher['submit']] as Submit)(request, open, open);
      return;
    }
    const build = () => buildAnswer(call, dispatcher.calls[kind] as Handler, request, open);
    relay(this.memory.build(build, buildBytes), open);
  }

  /** The watch begins before the state is read, so that no change can fall between the two. */
  private startWatch({ request, watch: number }: CallOfKind<'watch'>, open: OpenCall): void {
    let epoch: number;
    try {
      this.watch ??= this.environment.watches?.open(() => this.scheduleFlush());
      epoch = this.watch?.begin(number, request) ?? 0;
    } catch (thrown) {
      open.reject(thrown);
      return;
    }
    this.environment.dispatcher.submit.get(request, open, {
      resolve: (found) => open.resolve({ found, epoch }),
      reject: (error) => {
        this.watch?.cancel(number);
        open.reject(error);
      },
    });
  }

  private async confirm(request: ConfirmRequest): Promise<Confirmation> {
    // If nothing was watched, there is nothing to confirm.
    return (await this.watch?.confirm(request)) ?? { confirmed: [], lost: request.epochs };
  }

  /** Takes the answer of a call that has started. */
  settle(open: OpenCall, answer: ExchangeAnswer): void {
    const hasWaited = open.state === 'waiting';
    open.state = 'answered';
    if (!this.isOver) this.addWorking(-open.arrival.callBytes);
    const sent = this.isOver ? answer : this.answer(answer);
    this.#monitors
      .get(open.kind)
      ?.end(open.arrival.nowMs, open, sent.kind === 'error' ? sent.error : undefined);
    // An immediate answer leaves at the end of its step.
    if (!hasWaited || this.isOver) return;
    this.calls.delete(answer.id);
    this.scheduleFlush();
  }

  newTrace({ nowMs }: Arrival, callId: number): RequestTrace {
    return new RequestTrace(this.environment.clock, this.#requestId && `${this.#requestId}.${callId}`, nowMs);
  }

  errorAnswer(id: number, thrown: unknown): ExchangeAnswer {
    return { id, kind: 'error', error: failureOf(thrown, this.environment.logger) };
  }

  private refuse({ id, kind }: Pick<ExchangeCall, 'id' | 'kind'>, thrown: unknown): void {
    this.#monitors.get(kind)?.endUntimed(thrown);
    this.answer(this.errorAnswer(id, thrown));
  }

  /** Returns the answer that is sent, which is a refusal if there is no room for this one. */
  private answer(answer: ExchangeAnswer): ExchangeAnswer {
    const sizeBytes = sizeBytesOf(answer);
    // Only the answer to a read is larger than the overhead. Refusing it is safe, because a read can be repeated.
    const refusal = sizeBytes > ANSWER_OVERHEAD_BYTES ? this.refusalOf(sizeBytes) : undefined;
    if (refusal !== undefined) return this.answer({ id: answer.id, kind: 'error', error: refusal });
    if (this.answers.length > 0 && this.answersBytes + sizeBytes > FRAME_BYTES_MAX) this.sendFrame();
    this.answers.push(answer);
    this.answersBytes += sizeBytes;
    this.memory.addPending(sizeBytes);
    return answer;
  }

  private refusalOf(sizeBytes: number): RingfoldError | undefined {
    if (this.untakenBytes + this.answersBytes + sizeBytes > UNTAKEN_BYTES_MAX) return UNTAKEN;
    return this.memory.connection.hasRoom(sizeBytes) ? undefined : NO_ROOM;
  }

  /** Defers the flush, so that the answers of one turn of the event loop are sent together. */
  private scheduleFlush(): void {
    if (this.isFlushDue) return;
    this.isFlushDue = true;
    this.environment.clock.defer(() => {
      this.isFlushDue = false;
      this.flush();
      this.endWhenDone();
    });
  }

  private flush(): void {
    if (this.untakenFrames < UNTAKEN_FRAMES_MAX) this.sendFrame();
  }

  private sendFrame(): void {
    if (this.watch !== undefined) this.sendEnded(this.watch);
    const { answers, answersBytes, stream } = this;
    if (this.isOver || answers.length === 0) return;
    this.answers = [];
    this.answersBytes = 0;
    this.untakenBytes += answersBytes;
    this.untakenFrames++;
    stream.write(answers, () => {
      this.untakenBytes -= answersBytes;
      this.untakenFrames--;
      this.memory.addPending(-answersBytes);
      this.flush();
      this.adjustFlow();
    });
    this.adjustFlow();
  }

  /** Ended watches precede all answers of the frame, so a client that sees an answer caches nothing older. */
  private sendEnded(watch: StateWatch): void {
    const watches = watch.takeEnded();
    if (watches.length > 0) this.answers.unshift({ id: 0, kind: 'ended', watches });
  }

  private endWhenDone(): void {
    if (!this.isEnding || this.isOver || this.calls.size > 0 || this.backlog.waitingCount > 0) return;
    this.sendFrame();
    this.stream.end();
    this.finish();
  }

  /** Refuses new calls. Calls in progress are still answered. */
  private close(reason: RingfoldError): void {
    this.closedBy = reason;
    this.isEnding = true;
    this.endWhenDone();
  }

  private fail(thrown: unknown): void {
    if (this.isOver) return;
    this.#monitors.get('refused')?.endUntimed(thrown);
    this.sendFrame();
    const error = failureOf(thrown, this.environment.logger);
    // The error ends the calls in progress too, so it must not claim that they were refused.
    const isRefusal = this.calls.size === 0 || error.code === 'INTERNAL';
    this.stream.emit(
      'error',
      errorToStatus(isRefusal ? error : new RingfoldError('UNAVAILABLE', error.message)),
    );
    this.finish();
  }

  private finish(): void {
    if (this.isOver) return;
    this.isOver = true;
    for (const open of this.calls.takeAll()) open.cancel();
    this.backlog.clear();
    this.watch?.close();
    this.memory.endWork();
    this.onFinished();
  }
}

/** What the calls of one frame have in common. */
interface Arrival {
  readonly exchange: Exchange;
  readonly principal: string;
  readonly nowMs: number;
  readonly room: AnswerRoom;
  /** Roughly the memory of one call while it is in progress. */
  readonly callBytes: number;
}

/** One call on the stream: its context, and the receiver of its answer. */
class OpenCall extends Cancellation implements CallContext, Reply<unknown> {
  readonly principal: string;
  readonly deadlineMs: number;
  readonly isForOwner: boolean;
  readonly room: AnswerRoom;
  readonly arrival: Arrival;
  state: 'starting' | 'waiting' | 'answered' = 'starting';
  private readonly id: number;
  readonly kind: ExchangeKind;
  readonly #request: unknown;
  #trace: RequestTrace | undefined;

  constructor({ id, kind, deadlineMs, passOn, request }: RunnableCall, arrival: Arrival) {
    super();
    this.principal = arrival.principal;
    this.deadlineMs = deadlineMs === 0 ? Number.POSITIVE_INFINITY : arrival.nowMs + deadlineMs;
    this.isForOwner = !passOn;
    this.room = arrival.room;
    this.arrival = arrival;
    this.id = id;
    this.kind = kind;
    this.#request = request;
  }

  get cancellation(): Cancellation {
    return this;
  }

  get trace(): RequestTrace {
    if (this.#trace !== undefined) return this.#trace;
    this.#trace = this.arrival.exchange.newTrace(this.arrival, this.id);
    this.#trace.request = this.#request;
    return this.#trace;
  }

  resolve(result: unknown): void {
    this.arrival.exchange.settle(this, { id: this.id, kind: this.kind, result } as ExchangeAnswer);
  }

  reject(error: unknown): void {
    const { exchange } = this.arrival;
    exchange.settle(this, exchange.errorAnswer(this.id, error));
  }
}

function stepSizeOf(calls: readonly ExchangeCall[]): number {
  if (calls[0]?.kind === 'append') return APPENDS_PER_STEP;
  // Each step sends a message, which costs as much as several lookups. Their cost shows at once, so time bounds them.
  const areLookups = calls.length > CALLS_PER_STEP_MAX && calls.every(({ kind }) => kind === 'get');
  return areLookups ? Math.max(2 * CALLS_PER_STEP_MAX, Math.ceil(calls.length / 4)) : CALLS_PER_STEP_MAX;
}

function sizeBytesOf(answer: ExchangeAnswer): number {
  const { kind } = answer;
  if (kind === 'error' || kind === 'ended' || kind === 'confirm') return ANSWER_OVERHEAD_BYTES;
  const call = EXCHANGED_CALLS[kind === 'watch' ? 'get' : kind];
  if (call.kind === 'command') return ANSWER_OVERHEAD_BYTES;
  const { answerBytes = answerSizeBytes } = call;
  return ANSWER_OVERHEAD_BYTES + answerBytes(kind === 'watch' ? answer.result.found : answer.result);
}

// Made once: a stack trace for each of thousands of refusals costs more than the calls would.
const UNTAKEN = new RingfoldError(
  'RESOURCE_EXHAUSTED',
  `${UNTAKEN_BYTES_MAX} bytes of answers wait to be taken on this stream; try again in ${RETRY_UNTAKEN_MS} ms`,
  { retryAfterMs: RETRY_UNTAKEN_MS },
);

const TOO_MANY = new RingfoldError(
  'RESOURCE_EXHAUSTED',
  `${EXCHANGE_CALLS_MAX} calls are under way on this stream, more may not be; try again in ${RETRY_MS} ms`,
  { retryAfterMs: RETRY_MS },
);

function idInUse(id: number): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `call ${id} is still under way on this stream; take another id`,
  );
}
