import type { AnyCall, CallMetric, Handler, Submit } from '../api/call.js';
import { RingfoldError } from '../core/errors.js';
import type { Reply } from '../lib/async/reply.js';
import type { Clock } from '../ports/clock.js';
import type { Counter, Gauge, Histogram, MetricDefinition, Metrics } from '../ports/metrics.js';
import { NODE_METRICS as M } from '../ports/node-metrics.js';

/** The series behind one metric of the table of calls. */
export interface Series {
  readonly counts: MetricDefinition<'counter', 'result'>;
  /** The labels of success. They exist from the start, so that a rate over them is defined. */
  readonly results: readonly [string, ...string[]];
  readonly seconds?: MetricDefinition<'histogram', never>;
  readonly events?: MetricDefinition<'counter', never>;
  readonly open?: MetricDefinition<'gauge', never>;
}

const SERIES: Record<CallMetric<unknown>['name'], Series> = {
  lookups: {
    counts: M.lookups,
    results: ['found', 'not_found', 'removed', 'not_modified'],
    seconds: M.lookupSeconds,
  },
  valueLookups: { counts: M.valueLookups, results: ['answered'], seconds: M.valueLookupSeconds },
  removes: { counts: M.removes, results: ['removed'], seconds: M.removeSeconds },
  reads: {
    counts: M.reads,
    results: ['complete', 'abandoned'],
    seconds: M.readSeconds,
    events: M.readEvents,
  },
  subscriptions: {
    counts: M.subscriptions,
    results: ['abandoned', 'complete'],
    events: M.subscribedEvents,
    open: M.subscriptionsOpen,
  },
};

/**
 * Meters the store's lookups, reads and removals, also when they are steps of another call. It neither changes nor delays
 * an answer. append-meters.ts counts appends, and server/call-monitor.ts the calls that callers make.
 */
export class CallMeters {
  private readonly clock: Clock;
  private readonly meters: ReadonlyMap<string, Meter>;

  constructor(metrics: Metrics, clock: Clock) {
    this.clock = clock;
    this.meters = new Map(Object.entries(SERIES).map(([name, series]) => [name, new Meter(metrics, series)]));
  }

  meter({ methodName, metric }: AnyCall, next: Submit): Submit {
    const { clock } = this;
    const metering = metric && { metric, meter: this.meters.get(metric.name)!, clock };
    const metered: Submit =
      metering === undefined
        ? next
        : (request, context, reply) => next(request, context, new MeteredReply(metering, reply));
    // A cached lookup is too cheap for two more readings of the clock, and a fold records itself.
    if (metric?.name === 'lookups') return metered;
    return (request, context, reply) => {
      const mark = clock.scheduler.mark();
      metered(request, context, reply);
      clock.scheduler.recordSince(methodName, mark);
    };
  }

  meterStream({ metric }: AnyCall, next: Handler): Handler {
    if (metric === undefined) return next;
    return meteredStream(next, { metric, meter: this.meters.get(metric.name)!, clock: this.clock });
  }
}

interface Metering {
  readonly metric: CallMetric<unknown>;
  readonly meter: Meter;
  readonly clock: Clock;
}

class MeteredReply implements Reply<unknown> {
  private readonly metering: Metering;
  private readonly reply: Reply<unknown>;
  private readonly startedAtMs: number;

  constructor(metering: Metering, reply: Reply<unknown>) {
    this.metering = metering;
    this.reply = reply;
    this.startedAtMs = metering.clock.monotonicMs();
  }

  resolve(response: unknown): void {
    const { metric, meter, clock } = this.metering;
    meter.ended(metric.result?.(response) ?? meter.success, clock.monotonicMs() - this.startedAtMs);
    this.reply.resolve(response);
  }

  reject(error: unknown): void {
    const { meter, clock } = this.metering;
    meter.ended(RingfoldError.from(error).code, clock.monotonicMs() - this.startedAtMs);
    this.reply.reject(error);
  }
}

/** Measures the time that the node takes, without the time that the caller holds a response. */
function meteredStream(next: Handler, { metric, meter, clock }: Metering): Handler {
  return async function* (request, context) {
    let result = 'abandoned';
    let elapsedMs = 0;
    let askedAtMs: number | undefined = clock.monotonicMs();
    meter.addOpen(1);
    try {
      for await (const response of next(request, context) as AsyncIterable<unknown>) {
        elapsedMs += clock.monotonicMs() - askedAtMs;
        askedAtMs = undefined;
        meter.events?.add(metric.eventCount?.(response) ?? 0);
        yield response;
        askedAtMs = clock.monotonicMs();
      }
      result = 'complete';
    } catch (thrown) {
      result = RingfoldError.from(thrown).code;
      throw thrown;
    } finally {
      meter.addOpen(-1);
      meter.ended(result, elapsedMs + (askedAtMs === undefined ? 0 : clock.monotonicMs() - askedAtMs));
    }
  };
}

export class Meter {
  /** The default `result` label of a successful call. */
  readonly success: string;
  readonly events: Counter | undefined;
  private readonly metrics: Metrics;
  private readonly counts: Series['counts'];
  private readonly labels: object;
  private readonly seconds: Histogram | undefined;
  private readonly open: Gauge | undefined;
  private openCount = 0;
  /** The counter of an error code is made when the code first occurs. Most never do. */
  private readonly counters = new Map<string, Counter>();

  /** @param labels further labels of the counters */
  constructor(metrics: Metrics, { counts, results, seconds, events, open }: Series, labels = {}) {
    this.labels = labels;
    this.success = results[0];
    this.metrics = metrics;
    this.counts = counts;
    this.seconds = seconds && metrics.histogram(seconds);
    this.events = events && metrics.counter<string>(events, labels);
    this.open = open && metrics.gauge(open);
    this.open?.set(0);
    for (const result of results) this.counterOf(result);
  }

  addOpen(change: number): void {
    this.openCount += change;
    this.open?.set(this.openCount);
  }

  ended(result: string, durationMs: number): void {
    this.counterOf(result).add(1);
    this.seconds?.observe(durationMs / 1000);
  }

  private counterOf(result: string): Counter {
    const known = this.counters.get(result);
    if (known !== undefined) return known;
    const counter = this.metrics.counter(this.counts, { ...this.labels, result });
    this.counters.set(result, counter);
    return counter;
  }
}
