/**
 * The client's half of a consumer. It polls each node for deliveries (event-source.ts), runs the handlers
 * (handler-pool.ts), and returns their results. The nodes keep the positions, states and timers, and decide the order,
 * so a process has nothing to save. If a result does not reach its node, the event is delivered again.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { checkAggregateType, checkConsumerName, checkEventType } from '../../core/check-names.js';
import {
  type ConsumerSettings,
  type ConsumerStart,
  type Delivery,
  type DeliveryFailed,
  streamOf,
  UNTIL_RETRIED_MS,
} from '../../core/consumers.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { isThenable } from '../../lib/async/is-thenable.js';
import { onAbort } from '../../lib/async/on-abort.js';
import { printable } from '../../lib/text/printable.js';
import { isTemporalInstant, noInstantText, temporalTypeOf } from '../../lib/time/temporal.js';
import { parsedJson } from '../calls/json-bytes.js';
import {
  checkArray,
  checkedArguments,
  checkOneOf,
  checkOptionNames,
  checkText,
  invalid,
  reasonOf,
  shown,
  timeMs,
} from '../check-arguments.js';
import type { Attempt, ConsumeOptions, Consumer, EventHandler } from '../consume-types.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { checkRealTicks } from '../transport/fake-timers.js';
import { checkResponse, outcomeOf } from './effects.js';
import { EventSource, type Outcome } from './event-source.js';
import { eventOrTimerOf, parkedWriteError, refusalOf } from './handler-arguments.js';
import { HandBackEvent, ParkEvent } from './handler-errors.js';
import { HandlerPool } from './handler-pool.js';

/** How often the consumer checks for new nodes. */
const POLL_MS = 250;
/** Retry delays stop growing after this many doublings. */
const DOUBLINGS_MAX = 30;
const TIME_MS_MAX = 2 ** 31 - 1;
const WARNING_INTERVAL_MS = 10_000;
/** The consumer warns after this long without an answer. Nodes answer every 1.5 s, also when they have no events. */
const SILENCE_WARNED_MS = 5_000;

const NUMBERS = {
  concurrency: { standard: 16, max: 1_000 },
  attempts: { standard: 5, max: 1_000_000 },
  retryMs: { standard: 1_000, max: TIME_MS_MAX },
  retryMsMax: { standard: 60_000, max: TIME_MS_MAX },
  timeoutMs: { standard: 60_000, max: TIME_MS_MAX },
} as const;
const OPTIONS = [
  ...[
    'from',
    'aggregates',
    'eventTypes',
    'imported',
    // Only `ringfold forward` sets this.
    'keepsWithdrawals',
    'onFailure',
    'onTimer',
    'onRefused',
    'onError',
    'signal',
  ],
  ...Object.keys(NUMBERS),
];

interface HandlerCall {
  readonly consumer: EventConsumer;
  isRunning: boolean;
}

/** The call of a handler that the running code stems from, also after an `await`. */
const handlerCalls = new AsyncLocalStorage<HandlerCall>();

/** Takes events from every node and runs the handler, for several customers at a time. */
export class EventConsumer implements Consumer {
  readonly closed: Promise<void>;
  /** Like `closed`, but it never rejects, so waiting for it does not hide a failure from the program. */
  readonly ended: Promise<void>;
  private readonly nodes: ClusterConnections;
  private readonly consumer: ConsumerSettings;
  private readonly start: ConsumerStart;
  private readonly numbers: Record<keyof typeof NUMBERS, number>;
  private readonly options: ConsumeOptions;
  private readonly handler: EventHandler;
  private readonly madeAtMs = performance.now();
  private readonly beganAtMs = Date.now();
  private readonly sources = new Map<string, EventSource>();
  private readonly pool: HandlerPool;
  /** Resolves when the consumer is closing and no handler is running. */
  private readonly idle: Promise<void>;
  private readonly warned = new Set<string>();
  /** When a node last answered. Undefined after the warning that no node answers. */
  private answeredAtMs: number | undefined = performance.now();
  private warnedAtMs = Number.NEGATIVE_INFINITY;
  /** Aborted to stop taking new events. */
  private readonly closing = new AbortController();
  private failure: RingfoldError | undefined;
  /** The running handlers that have called `close`, of this consumer or another, and may be waiting for it. */
  private readonly closers = new Set<HandlerCall>();

  /** @throws INVALID_ARGUMENT */
  constructor(nodes: ClusterConnections, name: string, options: ConsumeOptions, handler: EventHandler) {
    checkRealTicks();
    this.nodes = nodes;
    this.options = options;
    this.handler = handler;
    const { consumer, start, numbers } = checkedArguments(() => settingsOf(name, options, handler));
    this.consumer = consumer;
    this.start = start;
    this.numbers = numbers;
    this.pool = new HandlerPool(numbers.concurrency);
    this.idle = new Promise((resolve) => {
      this.closing.signal.addEventListener('abort', () => resolve(this.pool.stop()));
    });
    const { signal } = options;
    if (signal?.aborted) this.closing.abort();
    onAbort(signal, () => this.closing.abort());
    this.ended = this.run();
    this.closed = this.ended.then(() => {
      if (this.failure !== undefined && this.failure.code !== 'CLOSED') throw this.failure;
    });
  }

  /** Whether the running code stems from one of this consumer's handlers. */
  get isCaller(): boolean {
    return handlerCalls.getStore()?.consumer === this;
  }

  close(): Promise<void> {
    this.closing.abort();
    const caller = handlerCalls.getStore();
    return caller === undefined ? this.closed : this.closedFor(caller);
  }

  /** A handler must not wait for itself, nor for a handler that may be waiting for it. */
  private async closedFor(caller: HandlerCall): Promise<void> {
    // A handler that only starts a shutdown and returns is over after this turn, so that shutdown waits in full.
    await new Promise((resolve) => setImmediate(resolve));
    if (caller.isRunning) {
      caller.consumer.closers.add(caller);
      if (this.closers.size > 0) return;
    }
    await this.closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private async run(): Promise<void> {
    const { signal } = this.closing;
    const takers = new Set<Promise<void>>();
    while (!signal.aborted) {
      try {
        for (const nodeId of this.nodes.followNodes()) {
          if (this.sources.has(nodeId)) continue;
          const source = this.sourceAt(nodeId);
          this.sources.set(nodeId, source);
          const forget = () => {
            if (signal.aborted) return;
            this.sources.delete(nodeId);
            void source.leave();
          };
          const taker = source.run(signal).then(forget, this.fail);
          takers.add(taker);
          void taker.then(() => takers.delete(taker));
        }
        this.warnOfSilence();
        await this.nodes.pause(POLL_MS, { deadlineAtMs: Number.POSITIVE_INFINITY, signal });
      } catch (thrown) {
        // Closing the consumer interrupts the pause, which is no failure. Any other error, such as a closed client,
        // ends the consumer.
        if (!signal.aborted) this.fail(thrown);
      }
    }
    const sources = [...this.sources.values()];
    await Promise.all(takers);
    if (this.pool.isBusy) await this.stayUntilIdle(sources);
    await Promise.all(sources.map((source) => source.leave()));
  }

  /** Keeps calling the nodes while the last handlers run, or they would give those events to other processes. */
  private async stayUntilIdle(sources: readonly EventSource[]): Promise<void> {
    const staying = new AbortController();
    const calls = Promise.allSettled(sources.map((source) => source.run(staying.signal)));
    await this.idle;
    staying.abort();
    await calls;
  }

  private sourceAt(nodeId: string): EventSource {
    const source: EventSource = new EventSource({
      nodes: this.nodes,
      nodeId,
      request: () => ({
        consumer: this.consumer,
        capacity: this.closing.signal.aborted ? 0 : this.numbers.concurrency,
        start: this.agedStart,
      }),
      onDeliveries: (deliveries) => {
        this.answeredAtMs = performance.now();
        for (const delivery of deliveries) {
          const { customerId } = streamOf(delivery.subject);
          this.pool.add({ customerId, run: () => this.handle(source, delivery) });
        }
      },
      onRefusal: (delivery, error) =>
        source.finish(
          delivery,
          error.retryable ? this.failed(error, delivery) : this.unstorable(error, delivery),
        ),
      onUnreported: (delivery, cause) => {
        const message = `the handler's result reached no node, so it may be called again: ${cause.message}`;
        void this.report(new RingfoldError(cause.code, message, { cause }), delivery);
      },
    });
    return source;
  }

  /**
   * Adds the consumer's age, because nodes learn of it at different times, and their clocks may differ from this one.
   */
  private get agedStart(): ConsumerStart {
    return { ...this.start, beganAgoMs: performance.now() - this.madeAtMs, beganAtMs: this.beganAtMs };
  }

  /** Ends the consumer after a refusal that no retry can fix. */
  private readonly fail = (thrown: unknown): void => {
    this.failure ??= RingfoldError.from(thrown);
    this.closing.abort();
  };

  /** Never rejects. */
  private async handle(source: EventSource, delivery: Delivery): Promise<void> {
    if (isPoisonous(delivery)) {
      const message = `${delivery.losses} processes in a row ended or fell silent while they had this event`;
      return source.finish(delivery, this.failed(new RingfoldError('CANCELLED', message), delivery));
    }
    const controller = new AbortController();
    const call: HandlerCall = { consumer: this, isRunning: true };
    let result: unknown;
    try {
      result = handlerCalls.run(call, () => this.call(delivery, controller));
      if (isThenable(result)) result = await this.inTime(result, controller);
      checkResponse(result);
    } catch (thrown) {
      if (thrown instanceof HandBackEvent && this.closing.signal.aborted) return;
      return source.finish(delivery, this.failed(thrown, delivery));
    } finally {
      call.isRunning = false;
      this.closers.delete(call);
    }
    source.finish(delivery, this.succeeded(result, delivery));
  }

  private succeeded(result: unknown, delivery: Delivery): Outcome {
    try {
      return outcomeOf(result, this.onDoubt);
    } catch (thrown) {
      return this.unstorable(RingfoldError.from(thrown), delivery);
    }
  }

  /**
   * Fails a delivery whose result cannot be stored. It is not retried automatically: the handler has done its work, and
   * would only repeat it and return the same result.
   */
  private unstorable(cause: RingfoldError, delivery: Delivery): Outcome {
    const message =
      `the handler has run, but its result cannot be stored: ${cause.message}. It is not called again until ` +
      `\`ringfold consumers retry ${this.consumer.name}\`; \`skip\` goes on without the result`;
    const error = new RingfoldError(cause.code, message, { cause, details: cause.details });
    const isParked = this.options.onFailure === 'park';
    return { ...this.failed(error, delivery), retryAfterMs: UNTIL_RETRIED_MS, isParked };
  }

  private inTime(result: PromiseLike<unknown>, controller: AbortController): Promise<unknown> {
    const { timeoutMs } = this.numbers;
    let timer: NodeJS.Timeout | undefined;
    return new Promise((resolve, reject) => {
      timer = setTimeout(() => {
        const error = new RingfoldError(
          'DEADLINE_EXCEEDED',
          `the handler has taken longer than ${timeoutMs} ms`,
        );
        reject(error);
        controller.abort(error);
      }, timeoutMs);
      result.then(resolve, reject);
    }).finally(() => clearTimeout(timer));
  }

  private call(delivery: Delivery, controller: AbortController): unknown {
    const { state, key: id, attempt } = delivery;
    const known = state.length === 0 ? undefined : parsedJson(state, 'a state');
    const context: Attempt = {
      state: known,
      id,
      attempt,
      // A controller makes its signal on first use, which costs more than many handlers do.
      get signal() {
        return controller.signal;
      },
    };
    if (delivery.subject.kind === 'refusal') {
      const { refusal } = delivery.subject;
      if (refusal.isFinal) return this.options.onRefused!(refusalOf(refusal), context);
      return this.report(parkedWriteError(refusal, this.consumer.name), delivery);
    }
    const subject = eventOrTimerOf(delivery);
    if (!('name' in subject)) return this.handler(subject, context);
    const { onTimer } = this.options;
    if (onTimer !== undefined) return onTimer(subject, context);
    throw new Error(`the timer '${subject.name}' has come, but the consumer has no onTimer`);
  }

  private failed(thrown: unknown, delivery: Delivery): DeliveryFailed {
    const error = thrown instanceof Error ? thrown : new Error(shown(thrown));
    void this.report(error, delivery);
    const { attempt } = delivery;
    const { retryMs, retryMsMax, attempts } = this.numbers;
    return {
      kind: 'failed',
      message: String(error.message).slice(0, LIMITS.consumerMessageLengthMax),
      retryAfterMs: Math.min(retryMsMax, retryMs * 2 ** Math.min(attempt - 1, DOUBLINGS_MAX)),
      isParked:
        error instanceof ParkEvent ||
        (this.options.onFailure === 'park' && (attempt >= attempts || isPoisonous(delivery))),
    };
  }

  /** Never rejects. */
  private async report(error: Error, delivery: Delivery): Promise<void> {
    try {
      await (this.options.onError ?? this.warnOfFailure)(error, eventOrTimerOf(delivery));
    } catch (thrown) {
      this.warnOnce('RINGFOLD_ON_ERROR_FAILED', `onError has failed: ${reasonOf(thrown)}`);
    }
  }

  private readonly warnOfFailure = (error: Error): void => {
    if (performance.now() - this.warnedAtMs < WARNING_INTERVAL_MS) return;
    this.warnedAtMs = performance.now();
    const message = `consumer '${this.consumer.name}': an attempt has failed. See \`ringfold consumers\`, or set onError`;
    // Escape control characters, because the error may quote what a customer wrote.
    const detail = String(error.stack ?? error)
      .split('\n')
      .map((line) => printable(line))
      .join('\n');
    process.emitWarning(message, { code: 'RINGFOLD_HANDLER_FAILED', detail });
  };

  /** Warns, because an unreachable cluster otherwise looks the same as one without events. */
  private warnOfSilence(): void {
    if (this.answeredAtMs === undefined || performance.now() - this.answeredAtMs < SILENCE_WARNED_MS) return;
    this.answeredAtMs = undefined;
    const message = `consumer '${this.consumer.name}': no node answers; still trying. Check the address, and that a node runs`;
    process.emitWarning(message, { code: 'RINGFOLD_NO_NODE' });
  }

  private readonly onDoubt = (fields: readonly string[]): void =>
    this.warnOnce(
      'RINGFOLD_RESULT_IGNORED',
      `a handler's result with ${shown(fields.join(', '))} is ignored. Return nothing, or one object with state, append, values, later or cancel`,
    );

  private warnOnce(code: string, message: string): void {
    if (this.warned.has(code)) return;
    this.warned.add(code);
    process.emitWarning(`consumer '${this.consumer.name}': ${message}`, { code });
  }
}

/**
 * Whether too many processes were lost while they had this event. It may be what crashes them, so it is failed without
 * running the handler.
 */
function isPoisonous({ losses }: Delivery): boolean {
  return losses >= LIMITS.consumerLossesMax;
}

/** @throws INVALID_ARGUMENT */
function settingsOf(name: string, options: ConsumeOptions, handler: EventHandler) {
  checkText(name, "the consumer's name");
  checkConsumerName(name);
  checkOptionNames(options, OPTIONS);
  if (typeof handler !== 'function') throw invalid(`the handler must be a function, not ${shown(handler)}`);
  const {
    aggregates = ['customer'],
    eventTypes = [],
    onFailure = 'wait',
    from = 'now',
    imported = true,
    onRefused,
  } = options;
  if (onRefused !== undefined && typeof onRefused !== 'function')
    throw invalid(`onRefused must be a function, not ${shown(onRefused)}`);
  if (typeof imported !== 'boolean') throw invalid(`imported must be true or false, not ${shown(imported)}`);
  checkOneOf(onFailure, ['wait', 'park'], 'onFailure');
  const consumer: ConsumerSettings = {
    name,
    aggregateTypes: namesOf(aggregates, 'aggregates', checkAggregateType),
    eventTypes: namesOf(eventTypes, 'eventTypes', checkEventType),
    ...(!imported && {
      skipsImported: true,
      ...(Object(options).keepsWithdrawals && { keepsWithdrawals: true }),
    }),
    refusalMode: onRefused === undefined ? 'report' : 'handle',
  };
  if (aggregates.length === 0) throw invalid('aggregates is empty; leave it out for `customer`');
  const numbers = Object.entries(NUMBERS).map(([option, { standard, max }]) => {
    const value = options[option as keyof typeof NUMBERS] ?? standard;
    if (Number.isInteger(value) && value >= 1 && value <= max) return [option, value];
    throw invalid(`${option} must be a whole number from 1 to ${max}, not ${shown(value)}`);
  });
  return { consumer, start: startOf(from), numbers: Object.fromEntries(numbers) };
}

function startOf(from: NonNullable<ConsumeOptions['from']>): ConsumerStart {
  if (from instanceof Date || isTemporalInstant(from))
    return { kind: 'time', recordedFromMs: timeMs(from, 'from') };
  const temporalType = temporalTypeOf(from);
  if (temporalType !== undefined) throw invalid(`from ${noInstantText(temporalType)}`);
  checkOneOf(from, ['now', 'beginning'], 'from');
  return from === 'now' ? { kind: 'now', beganAgoMs: 0 } : { kind: 'beginning' };
}

function namesOf(names: readonly string[], what: string, check: (name: string) => void): readonly string[] {
  checkArray(names, what);
  return Array.from(names, (name, at) => {
    checkText(name, `${what}[${at}]`);
    check(name);
    return name;
  });
}
