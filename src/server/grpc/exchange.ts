import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { Handler } from '../../api/call.js';
import type { ExchangeAnswer, ExchangeCall, ExchangeFrame } from '../../api/exchange.js';
import { EXCHANGED_CALLS, type ExchangedName } from '../../api/exchange.js';
import { EXCHANGE_CALLS_MAX } from '../../codec/exchange-frame.js';
import type { AnswerRoom, CallContext, GetResult } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Confirmation, ConfirmRequest, StateWatch, StateWatches } from '../../core/state-watch.js';
import { Cancellation } from '../../lib/cancellation.js';
import { TimeSlices } from '../../lib/time-slices.js';
import type { Dispatcher } from '../../service/dispatch.js';
import { buildBytesOf } from '../answer-size.js';
import type { CallEnvironment } from '../call-environment.js';
import { errorToStatus, failureOf } from '../error-mapping.js';
import { BUILD_BYTES, type CallMemory, NO_ROOM, SMALL_BYTES } from '../memory-budget.js';
import { admit, holdStream, watchCall } from './call-context.js';
import { type Meter, meterOf } from './call-meter.js';
import type { EncodedRequest } from './encoded-request.js';

/** The fewest calls started per turn of the event loop. The first answers leave while the next calls start. */
const CALLS_PER_TURN_MIN = 16;
/** @limit grpc Unread answers that pause an `Exchange` stream. The node stops reading calls from it. */
const WAITING_BYTES_MAX = 8 * 1024 * 1024;
/**
 * Applies to calls that were read before the stream paused. The client retries the refused lookups.
 * @limit grpc Unread answers on one `Exchange` stream. Lookups get `RESOURCE_EXHAUSTED` instead of their states.
 */
export const UNTAKEN_BYTES_MAX = 32 * 1024 * 1024;
/** @limit grpc Size of the calls in progress on one `Exchange` stream. The node stops reading calls from it. */
const WORKING_BYTES_MAX = 16 * 1024 * 1024;
/** A stream that holds more is paused while the node is short of memory. */
const BUSY_BYTES = 256 * 1024;
/** Roughly the memory of a call in progress, without its request. */
const CALL_OVERHEAD_BYTES = 512;
/** Roughly the memory of an answer, without its data. */
const ANSWER_OVERHEAD_BYTES = 256;
/** Larger sets of answers are split into several messages. A single answer may exceed this. */
const FRAME_BYTES_MAX = 1024 * 1024;
const RETRY_MS = 10;
const RETRY_UNTAKEN_MS = 50;

type Stream = ServerDuplexStream<EncodedRequest<ExchangeFrame>, readonly ExchangeAnswer[]>;
type CallOfKind<Kind> = Extract<ExchangeCall, { kind: Kind }>;

interface ExchangeEnvironment extends CallEnvironment {
  dispatcher: Dispatcher;
  /** Undefined: nothing is watched. */
  watches?: StateWatches;
}

/** A grpc-js handler that answers many calls over one stream. */
export function exchange(environment: ExchangeEnvironment): (stream: Stream) => void {
  return (stream) => new Exchange(stream, environment).run();
}

/** One client's stream: its calls, and their answers on the way back. */
class Exchange {
  private readonly stream: Stream;
  private readonly environment: ExchangeEnvironment;
  private readonly calls = new Map<number, CallScope>();
  private readonly slices: TimeSlices;
  private readonly meter: Meter;
  private readonly memory: CallMemory;
  /** Opened when the client first caches a state. */
  private watch: StateWatch | undefined;
  private answers: ExchangeAnswer[] = [];
  private answersBytes = 0;
  private untakenBytes = 0;
  /** Calls that wait for their turn or are in progress. */
  private workingBytes = 0;
  private isFlushDue = false;
  private isEnding = false;
  /** The server takes no more calls. */
  private closedBy: RingfoldError | undefined;
  private isOver = false;
  private onFinished: () => void = () => undefined;

  constructor(stream: Stream, environment: ExchangeEnvironment) {
    this.stream = stream;
    this.environment = environment;
    this.meter = meterOf(stream);
    this.memory = this.meter.memory;
    this.slices = new TimeSlices(CALLS_PER_TURN_MIN, environment.clock.defer, () => {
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
    // RESOURCE_EXHAUSTED would promise that none of the stream's calls was executed.
    if (!this.memory.connection.hasRoom(SMALL_BYTES)) throw new RingfoldError('UNAVAILABLE', NO_ROOM.message);
    const frame = message.decode();
    this.cancel(frame.cancelled);
    const nowMs = this.environment.clock.monotonicMs();
    const calls = this.withRoom(frame);
    const callBytes = CALL_OVERHEAD_BYTES + Math.ceil(sizeBytes / Math.max(1, frame.calls.length));
    this.addWorking(calls.length * callBytes);
    const start = (call: ExchangeCall) => {
      if (this.isOver) return;
      this.addWorking(-callBytes);
      this.start(call, principal, nowMs, callBytes);
    };
    this.slices.add(calls, (slice) => this.environment.dispatcher.dispatchAll(slice, start));
    this.refuseInSlices(frame.excess ?? []);
    this.adjustFlow();
  }

  /** Returns the calls of a frame that may wait for their turn. The others are refused at once. */
  private withRoom({ calls, cancelled }: ExchangeFrame): readonly ExchangeCall[] {
    const { waitingCount } = this.slices;
    if (waitingCount === 0) return calls;
    const room = Math.max(0, EXCHANGE_CALLS_MAX - waitingCount);
    // Calls that have not begun yet are cancelled once they have.
    if (room > 0 && cancelled.length > 0) this.slices.add([cancelled], () => this.cancel(cancelled));
    for (const { id } of calls.slice(room)) this.refuse(id, TOO_MANY);
    return calls.slice(0, room);
  }

  private refuseInSlices(ids: readonly number[]): void {
    if (ids.length === 0) return;
    this.addWorking(ids.length * ANSWER_OVERHEAD_BYTES);
    this.slices.add(ids, (slice) => {
      for (const id of slice) {
        this.addWorking(-ANSWER_OVERHEAD_BYTES);
        this.refuse(id, TOO_MANY);
      }
    });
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

  private start(call: ExchangeCall, principal: string, nowMs: number, sizeBytes: number): void {
    const { id } = call;
    if (call.kind === 'refused') {
      this.refuse(id, call.error);
      return;
    }
    if (this.closedBy !== undefined) {
      this.refuse(id, this.closedBy);
      return;
    }
    if (this.calls.size >= EXCHANGE_CALLS_MAX || this.calls.has(id)) {
      this.refuse(id, this.calls.has(id) ? idInUse(id) : TOO_MANY);
      return;
    }
    const deadlineMs = call.deadlineMs === 0 ? Number.POSITIVE_INFINITY : nowMs + call.deadlineMs;
    const scope = new CallScope(principal, deadlineMs, !call.passOn, this.memory.connection, sizeBytes);
    try {
      if (call.kind === 'watch') this.startWatch(call, scope);
      else if (call.kind === 'confirm')
        this.answerLater(id, scope, this.confirm(call.request), (result) => ({
          id,
          kind: 'confirm',
          result,
        }));
      else this.dispatch(call, scope);
    } catch (thrown) {
      this.refuse(id, thrown);
    }
  }

  private dispatch({ id, kind, request }: CallOfKind<ExchangedName>, scope: CallScope): void {
    const run = this.environment.dispatcher.calls[kind] as Handler;
    const buildBytes = buildBytesOf(EXCHANGED_CALLS[kind].kind, request);
    const result =
      buildBytes === undefined
        ? run(request, scope)
        : this.memory.build(() => run(request, scope), buildBytes);
    if (result instanceof Promise)
      this.answerLater(id, scope, result, (later) => ({ id, kind, result: later }) as ExchangeAnswer);
    else this.answer({ id, kind, result } as ExchangeAnswer);
  }

  /** The watch begins before the state is read, so that no change can fall between the two. */
  private startWatch({ id, request, watch: number }: CallOfKind<'watch'>, scope: CallScope): void {
    this.watch ??= this.environment.watches?.open(() => this.scheduleFlush());
    const { watch } = this;
    const epoch = watch?.begin(number, request) ?? 0;
    const answerOf = (found: GetResult): ExchangeAnswer => ({ id, kind: 'watch', result: { found, epoch } });
    try {
      const result = this.environment.dispatcher.calls.get(request, scope);
      if (!(result instanceof Promise)) {
        this.answer(answerOf(result));
        return;
      }
      result.catch(() => watch?.cancel(number));
      this.answerLater(id, scope, result, answerOf);
    } catch (thrown) {
      watch?.cancel(number);
      throw thrown;
    }
  }

  private async confirm(request: ConfirmRequest): Promise<Confirmation> {
    // If nothing was watched, there is nothing to confirm.
    return (await this.watch?.confirm(request)) ?? { confirmed: [], lost: request.epochs };
  }

  private answerLater<Result>(
    id: number,
    scope: CallScope,
    result: Promise<Result>,
    answerOf: (result: Result) => ExchangeAnswer,
  ): void {
    this.calls.set(id, scope);
    this.addWorking(scope.sizeBytes);
    result.then(
      (value) => this.settle(scope, answerOf(value)),
      (thrown) =>
        this.settle(scope, { id, kind: 'error', error: failureOf(thrown, this.environment.logger) }),
    );
  }

  private settle(scope: CallScope, answer: ExchangeAnswer): void {
    this.calls.delete(answer.id);
    if (this.isOver) return;
    this.addWorking(-scope.sizeBytes);
    this.answer(answer);
    this.scheduleFlush();
  }

  private refuse(id: number, thrown: unknown): void {
    this.answer({ id, kind: 'error', error: failureOf(thrown, this.environment.logger) });
  }

  private answer(answer: ExchangeAnswer): void {
    const sizeBytes = sizeBytesOf(answer);
    // Only reads have more than the overhead, and they can be repeated.
    const refusal = sizeBytes > ANSWER_OVERHEAD_BYTES ? this.refusalOf(sizeBytes) : undefined;
    if (refusal !== undefined) {
      this.answer({ id: answer.id, kind: 'error', error: refusal });
      return;
    }
    if (this.answers.length > 0 && this.answersBytes + sizeBytes > FRAME_BYTES_MAX) this.flush();
    this.answers.push(answer);
    this.answersBytes += sizeBytes;
    this.memory.addPending(sizeBytes);
  }

  private refusalOf(sizeBytes: number): RingfoldError | undefined {
    if (this.untakenBytes + this.answersBytes + sizeBytes > UNTAKEN_BYTES_MAX) return UNTAKEN;
    return this.memory.connection.hasRoom(sizeBytes) ? undefined : NO_ROOM;
  }

  /** Answers of a turn leave together. */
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
    if (this.watch !== undefined) this.sendEnded(this.watch);
    const { answers, answersBytes, stream } = this;
    if (this.isOver || answers.length === 0) return;
    this.answers = [];
    this.answersBytes = 0;
    this.untakenBytes += answersBytes;
    stream.write(answers, () => {
      this.untakenBytes -= answersBytes;
      this.memory.addPending(-answersBytes);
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
    if (!this.isEnding || this.isOver || this.answers.length > 0) return;
    if (this.calls.size > 0 || this.slices.waitingCount > 0) return;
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
    this.flush();
    this.stream.emit('error', errorToStatus(failureOf(thrown, this.environment.logger)));
    this.finish();
  }

  private finish(): void {
    if (this.isOver) return;
    this.isOver = true;
    for (const scope of this.calls.values()) scope.cancel();
    this.calls.clear();
    this.slices.clear();
    this.watch?.close();
    this.memory.endWork();
    this.onFinished();
  }
}

/** The context of one call on the stream. */
class CallScope extends Cancellation implements CallContext {
  readonly principal: string;
  readonly deadlineMs: number;
  readonly isForOwner: boolean;
  readonly room: AnswerRoom;
  /** Roughly the memory of the call while it is in progress. */
  readonly sizeBytes: number;

  constructor(
    principal: string,
    deadlineMs: number,
    isForOwner: boolean,
    room: AnswerRoom,
    sizeBytes: number,
  ) {
    super();
    this.room = room;
    this.sizeBytes = sizeBytes;
    this.isForOwner = isForOwner;
    this.principal = principal;
    this.deadlineMs = deadlineMs;
  }
}

function sizeBytesOf(answer: ExchangeAnswer): number {
  const { kind } = answer;
  if (kind === 'error' || kind === 'ended' || kind === 'confirm') return ANSWER_OVERHEAD_BYTES;
  const dataBytes =
    kind === 'watch'
      ? EXCHANGED_CALLS.get.answerBytes?.(answer.result.found)
      : EXCHANGED_CALLS[kind].answerBytes?.(answer.result);
  return ANSWER_OVERHEAD_BYTES + (dataBytes ?? 0);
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
