/**
 * Counts and times the calls that callers make, and passes slow ones to the log. Ports do this, not the dispatcher,
 * because only a port knows where a request begins and ends: one request may dispatch many calls, or be refused before
 * the first. docs/reference/metrics.md says what counts as one call.
 *
 * A forwarded call is counted only where it arrived. It carries its request id, so both nodes log it under one id. The
 * histogram has no label for the port or the result, which keeps a scrape small. Users build alerts on these metrics,
 * so their names and meanings must stay.
 */

import type { AnyCall } from '../api/call.js';
import type { CallContext } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type { Clock } from '../ports/clock.js';
import type { Counter, Histogram, Metrics } from '../ports/metrics.js';
import { NODE_METRICS } from '../ports/node-metrics.js';
import type { PortName, SlowRequests } from '../service/slow-requests.js';
import { HttpRefusal } from './http/problem.js';

/** A caller whose deadline has passed cancels its call. By this node's clock, that can be a little before the deadline. */
const DEADLINE_SKEW_MS = 20;

export interface Monitoring {
  readonly metrics: Metrics;
  readonly slowRequests: SlowRequests;
  readonly clock: Clock;
}

export interface MonitoredCall extends Pick<AnyCall, 'methodName'>, Partial<Pick<AnyCall, 'kind'>> {
  /** The name in the log of slow requests, such as an HTTP route. Default: `methodName`. */
  readonly logName?: string;
}

/** Without a trace, a request is never logged. */
type MonitoredContext = Partial<Pick<CallContext, 'deadlineMs' | 'trace'>>;

/** Returns undefined for a port that is not monitored. */
export function monitorOf(monitoring: Monitoring | undefined, port: PortName, call: MonitoredCall) {
  return monitoring && new CallMonitor(monitoring, port, call);
}

/** Monitors one call on one port. A `failure` is what the call has thrown, or undefined if it has succeeded. */
export class CallMonitor {
  readonly #monitoring: Monitoring;
  readonly #port: PortName;
  readonly #call: MonitoredCall;
  readonly #successes: Counter;
  // These series are made on first use, because most calls and errors never occur.
  readonly #failures = new Map<string, Counter>();
  #seconds: Histogram | undefined;

  constructor(monitoring: Monitoring, port: PortName, call: MonitoredCall) {
    this.#monitoring = monitoring;
    this.#port = port;
    this.#call = call;
    this.#successes = this.#newCounter('ok');
  }

  /** Counts and times a call that has a single answer. It reads the context's trace only if the call was slow. */
  end(startedAtMs: number, context: MonitoredContext, failure?: unknown): void {
    const nowMs = this.#monitoring.clock.monotonicMs();
    this.count(context, failure, nowMs);
    this.time(startedAtMs, context, failure, nowMs);
  }

  /** Counts a call that was refused or ignored before its time had begun. */
  endUntimed(failure: unknown): void {
    this.count({}, failure);
    this.#observe(0);
  }

  /** As `end`, for a request that carries a list of calls. Each of them has taken as long as the whole request. */
  endList(startedAtMs: number, context: MonitoredContext, failures: readonly unknown[]): void {
    const nowMs = this.#monitoring.clock.monotonicMs();
    for (const failure of failures) {
      this.count(context, failure, nowMs);
      this.#observe(nowMs - startedAtMs);
    }
    this.#logIfSlow(nowMs - startedAtMs, context, codeOf(context, undefined, nowMs));
  }

  count(context: MonitoredContext, failure: unknown, nowMs = this.#monitoring.clock.monotonicMs()): void {
    const code = codeOf(context, failure, nowMs);
    if (code !== undefined && !this.#failures.has(code)) this.#failures.set(code, this.#newCounter(code));
    (code === undefined ? this.#successes : this.#failures.get(code)!).add(1);
  }

  time(
    startedAtMs: number,
    context: MonitoredContext,
    failure: unknown,
    nowMs = this.#monitoring.clock.monotonicMs(),
  ): void {
    this.#observe(nowMs - startedAtMs);
    this.#logIfSlow(nowMs - startedAtMs, context, codeOf(context, failure, nowMs));
  }

  #observe(durationMs: number): void {
    this.#seconds ??= this.#monitoring.metrics.histogram(NODE_METRICS.callSeconds, {
      call: this.#call.methodName,
    });
    this.#seconds.observe(durationMs / 1000);
  }

  #logIfSlow(durationMs: number, context: MonitoredContext, code: string | undefined): void {
    const { slowRequests } = this.#monitoring;
    if (!slowRequests.isSlow(durationMs, code)) return;
    const { kind, methodName, logName = methodName } = this.#call;
    if (kind !== 'long_poll' && context.trace !== undefined)
      slowRequests.ended(this.#port, logName, context.trace, code);
  }

  #newCounter(result: string): Counter {
    const labels = { call: this.#call.methodName, port: this.#port, result };
    return this.#monitoring.metrics.counter(NODE_METRICS.calls, labels);
  }
}

/** Times a stream until its first response, after which the caller sets the pace. Only its first end counts. */
export class MonitoredStream {
  #monitor: CallMonitor | undefined;
  readonly #startedAtMs: number;
  readonly #context: MonitoredContext;
  readonly #isEndless: boolean;
  #isTimed = false;

  constructor(
    monitor: CallMonitor | undefined,
    startedAtMs: number,
    context: MonitoredContext,
    isEndless = false,
  ) {
    this.#monitor = monitor;
    this.#startedAtMs = startedAtMs;
    this.#context = context;
    this.#isEndless = isEndless;
  }

  respond(): void {
    if (this.#isEndless) this.end();
    else this.#time(undefined);
  }

  end(failure?: unknown): void {
    this.#time(failure);
    this.#monitor?.count(this.#context, failure);
    this.#monitor = undefined;
  }

  /** Ends when `work` settles, and returns it. */
  until<Result>(work: Promise<Result>): Promise<Result> {
    work.then(
      () => this.end(),
      (thrown) => this.end(thrown),
    );
    return work;
  }

  #time(failure: unknown): void {
    if (!this.#isTimed) this.#monitor?.time(this.#startedAtMs, this.#context, failure);
    this.#isTimed = true;
  }
}

/** Returns the error that the caller has seen. An answer after the deadline has reached nobody. */
function codeOf(
  { deadlineMs = Number.POSITIVE_INFINITY }: MonitoredContext,
  failure: unknown,
  nowMs: number,
): string | undefined {
  if (failure === undefined) return nowMs > deadlineMs ? 'DEADLINE_EXCEEDED' : undefined;
  const { code } = failure instanceof HttpRefusal ? failure : RingfoldError.from(failure);
  return code === 'CANCELLED' && nowMs > deadlineMs - DEADLINE_SKEW_MS ? 'DEADLINE_EXCEEDED' : code;
}
