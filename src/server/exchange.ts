import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { ExchangeAnswer, ExchangeCall, ExchangeFrame } from '../api/exchange.js';
import { EXCHANGE_CALLS_MAX } from '../codec/exchange-frame.js';
import type { AnswerRoom, CallContext, GetResult } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import { LIMITS } from '../core/limits.js';
import type { Confirmation, ConfirmRequest, StateWatch } from '../core/state-watch.js';
import { Cancellation } from '../lib/cancellation.js';
import { TimeSlices } from '../lib/time-slices.js';
import { pageBuildBytes } from './answer-size.js';
import { holdStream, watchCall } from './call-context.js';
import { type Meter, meterOf } from './call-meter.js';
import type { EncodedRequest } from './encoded-request.js';
import { errorToStatus } from './error-mapping.js';
import { failureOf } from './failure.js';
import { BUILD_BYTES, type CallMemory, NO_ROOM, SMALL_BYTES } from './memory-budget.js';
import type { ServiceEnvironment } from './service-environment.js';

/** Begun in one turn of the event loop at least: the first answers leave while the next calls are begun. */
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
/** About what a call in progress takes besides its request. */
const CALL_OVERHEAD_BYTES = 512;
/** About what an answer takes besides its state. */
const ANSWER_OVERHEAD_BYTES = 256;
/** Answers are cut into several messages when they are larger than this; one answer may be more. */
const FRAME_BYTES_MAX = 1024 * 1024;
const RETRY_MS = 10;
const RETRY_UNTAKEN_MS = 50;

type Stream = ServerDuplexStream<EncodedRequest<ExchangeFrame>, readonly ExchangeAnswer[]>;
type CallOfKind<Kind> = Extract<ExchangeCall, { kind: Kind }>;

/** A grpc-js handler that answers many calls over one stream. */
export function exchange(environment: ServiceEnvironment): (stream: Stream) => void {
  return (stream) => new Exchange(stream, environment).run();
}

/** One client's stream: its calls, and their answers on the way back. */
class Exchange {
  private readonly stream: Stream;
  private readonly environment: ServiceEnvironment;
  private readonly calls = new Map<number, CallScope>();
  private readonly slices: TimeSlices;
  private readonly meter: Meter;
  private readonly memory: CallMemory;
  /** Of a client that keeps states. */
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

  constructor(stream: Stream, environment: ServiceEnvironment) {
    this.stream = stream;
    this.environment = environment;
    this.meter = meterOf(stream);
    this.memory = this.meter.memory;
    this.slices = new TimeSlices(CALLS_PER_TURN_MIN, environment.clock.defer, () => {
      // What was answered at once needs not wait for the end of the turn.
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
    const { context, answered } = watchCall(stream, this.environment);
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
    this.slices.add(calls, (call) => {
      this.addWorking(-callBytes);
      this.start(call, principal, nowMs, callBytes);
    });
    this.refuseInSlices(frame.excess ?? []);
    this.adjustFlow();
  }

  /** Returns the calls of a frame that may wait for their turn. The others are refused at once. */
  private withRoom({ calls, cancelled }: ExchangeFrame): readonly ExchangeCall[] {
    const { waitingCount } = this.slices;
    if (waitingCount === 0) return calls;
    const room = Math.max(0, EXCHANGE_CALLS_MAX - waitingCount);
    // Calls that have not begun yet are cancelled once they have.
    if (room > 0 && cancelled.length > 0) this.slices.add([cancelled], (ids) => this.cancel(ids));
    for (const { id } of calls.slice(room)) this.refuse(id, TOO_MANY);
    return calls.slice(0, room);
  }

  private refuseInSlices(ids: readonly number[]): void {
    if (ids.length === 0) return;
    this.addWorking(ids.length * ANSWER_OVERHEAD_BYTES);
    this.slices.add(ids, (id) => {
      this.addWorking(-ANSWER_OVERHEAD_BYTES);
      this.refuse(id, TOO_MANY);
    });
  }

  private addWorking(sizeBytes: number): void {
    this.workingBytes += sizeBytes;
    this.memory.addWorking(sizeBytes);
  }

  /** A stream that holds much is asked for no more calls. What it holds will resume it when it is freed. */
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
    const { store, queries } = this.environment;
    try {
      switch (call.kind) {
        case 'get': {
          const result = store.get(call.request, scope);
          if (result instanceof Promise)
            this.answerLater(id, scope, result, (found) => ({ id, kind: 'get', result: found }));
          else this.answer({ id, kind: 'get', result });
          return;
        }
        case 'append':
          this.answerLater(id, scope, store.append(call.request, scope), (result) => ({
            id,
            kind: 'append',
            result,
          }));
          return;
        case 'remove':
          this.answerLater(id, scope, store.remove(call.request, scope), (result) => ({
            id,
            kind: 'remove',
            result,
          }));
          return;
        case 'write':
          this.answerLater(id, scope, store.write(call.request, scope), (result) => ({
            id,
            kind: 'write',
            result,
          }));
          return;
        case 'getValues': {
          const result = store.getValues(call.request, scope);
          if (result instanceof Promise)
            this.answerLater(id, scope, result, (found) => ({ id, kind: 'getValues', result: found }));
          else this.answer({ id, kind: 'getValues', result });
          return;
        }
        case 'find': {
          const page = this.memory.build(
            () => queries.find(call.request, scope),
            pageBuildBytes(call.request),
          );
          this.answerLater(id, scope, page, (result) => ({ id, kind: 'find', result }));
          return;
        }
        case 'readProjection': {
          const read = () => queries.readProjection(call.request, scope);
          const page = this.memory.build(read, pageBuildBytes(call.request));
          this.answerLater(id, scope, page, (result) => ({ id, kind: 'readProjection', result }));
          return;
        }
        case 'watch':
          this.startWatch(call, scope);
          return;
        case 'confirm':
          this.answerLater(id, scope, this.confirm(call.request), (result) => ({
            id,
            kind: 'confirm',
            result,
          }));
      }
    } catch (thrown) {
      this.refuse(id, thrown);
    }
  }

  /** A lookup whose answer the client keeps: watched before it is read, so that no change comes between. */
  private startWatch({ id, request, watch: number }: CallOfKind<'watch'>, scope: CallScope): void {
    this.watch ??= this.environment.watches?.open(() => this.scheduleFlush());
    const { watch } = this;
    const epoch = watch?.begin(number, request) ?? 0;
    const answerOf = (found: GetResult): ExchangeAnswer => ({ id, kind: 'watch', result: { found, epoch } });
    try {
      const result = this.environment.store.get(request, scope);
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
    // As long as nothing was watched there is nothing to be confirmed either.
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

  /** Before all answers of the frame: a client that sees one of them keeps nothing older. */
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

  /** Calls under way are still answered. */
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

/** What the store is told of a call. */
class CallScope extends Cancellation implements CallContext {
  readonly principal: string;
  readonly deadlineMs: number;
  readonly isForOwner: boolean;
  readonly room: AnswerRoom;
  /** About what the call takes while it is in progress. */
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
  if (answer.kind === 'getValues')
    return answer.result.values.reduce((sum, { value }) => sum + value.length, ANSWER_OVERHEAD_BYTES);
  if (answer.kind === 'find')
    return answer.result.customers.reduce(
      (sum, { customerId }) => sum + customerId.length + LIMITS.keyBytesMax,
      ANSWER_OVERHEAD_BYTES,
    );
  if (answer.kind === 'readProjection')
    return answer.result.entries.reduce(
      (sum, { value }) => sum + value.length + LIMITS.keyBytesMax,
      ANSWER_OVERHEAD_BYTES,
    );
  const found =
    answer.kind === 'get' ? answer.result : answer.kind === 'watch' ? answer.result.found : undefined;
  return ANSWER_OVERHEAD_BYTES + (found?.status === 'found' ? found.state.length : 0);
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
