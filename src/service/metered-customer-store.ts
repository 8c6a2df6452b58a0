import type {
  AppendRequest,
  AppendResult,
  CallContext,
  CustomerHistory,
  CustomerStore,
  ExplainRequest,
  Explanation,
  ExportChunk,
  ExportRequest,
  GetRequest,
  GetResult,
  GetValuesRequest,
  GetValuesResult,
  ReadBatch,
  ReadRequest,
  RemoveRequest,
  RemoveResult,
  RestoreResult,
  SubscribeRequest,
  SubscriptionStep,
  WriteRequest,
  WriteResult,
} from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type { Clock } from '../ports/clock.js';
import type { Counter, Gauge, Histogram, MetricDefinition, Metrics } from '../ports/metrics.js';
import { NODE_METRICS } from '../ports/node-metrics.js';

const LOOKUP_RESULTS = ['found', 'not_found', 'removed', 'not_modified'] as const;

/**
 * Measures what a store does for its callers. It changes nothing: answers are those of the store, as soon as the
 * store has them, and lookups that the store answers at once are answered at once.
 */
export class MeteredCustomerStore implements CustomerStore {
  private readonly store: CustomerStore;
  private readonly appends: RequestMeter<'appended' | 'repeated'>;
  private readonly lookups: RequestMeter<GetResult['status']>;
  private readonly valueLookups: RequestMeter<'answered'>;
  private readonly removes: RequestMeter<'removed'>;
  private readonly appendedEvents: Counter;
  private readonly streams: MeteredStreams;

  constructor(store: CustomerStore, metrics: Metrics, clock: Clock) {
    const { appends, appendSeconds, lookups, lookupSeconds, removes, removeSeconds } = NODE_METRICS;
    const { valueLookups, valueLookupSeconds } = NODE_METRICS;
    const meter = <Result extends string>(
      what: { counts: typeof appends; seconds: typeof appendSeconds },
      results: readonly Result[],
    ) => new RequestMeter(metrics, clock, what, results);
    this.store = store;
    this.appends = meter({ counts: appends, seconds: appendSeconds }, ['appended', 'repeated']);
    this.lookups = meter({ counts: lookups, seconds: lookupSeconds }, LOOKUP_RESULTS);
    this.valueLookups = meter({ counts: valueLookups, seconds: valueLookupSeconds }, ['answered']);
    this.removes = meter({ counts: removes, seconds: removeSeconds }, ['removed']);
    this.appendedEvents = metrics.counter(NODE_METRICS.appendedEvents);
    this.streams = new MeteredStreams(store, metrics, clock);
  }

  append(request: AppendRequest, context: CallContext): Promise<AppendResult> {
    const startedAtMs = this.appends.nowMs();
    const answer = this.store.append(request, context);
    // Beside the caller's way, not on it: who appends waits for nothing here.
    answer.then(
      ({ repeated, firstRevision, lastRevision }) => {
        this.appends.succeeded(repeated ? 'repeated' : 'appended', startedAtMs);
        if (!repeated) this.appendedEvents.add(lastRevision - firstRevision + 1);
      },
      (thrown) => this.appends.failed(thrown, startedAtMs),
    );
    return answer;
  }

  write(request: WriteRequest, context: CallContext): Promise<WriteResult> {
    const startedAtMs = this.appends.nowMs();
    const answer = this.store.write(request, context);
    answer.then(
      ({ repeated, streams }) => {
        this.appends.succeeded(repeated ? 'repeated' : 'appended', startedAtMs);
        if (repeated) return;
        for (const { firstRevision, lastRevision } of streams)
          this.appendedEvents.add(lastRevision - firstRevision + 1);
      },
      (thrown) => this.appends.failed(thrown, startedAtMs),
    );
    return answer;
  }

  get(request: GetRequest, context: CallContext): GetResult | Promise<GetResult> {
    return metered(
      this.lookups,
      () => this.store.get(request, context),
      ({ status }) => status,
    );
  }

  getValues(request: GetValuesRequest, context: CallContext): GetValuesResult | Promise<GetValuesResult> {
    return metered(
      this.valueLookups,
      () => this.store.getValues(request, context),
      () => 'answered',
    );
  }

  read(request: ReadRequest, context: CallContext): AsyncIterable<ReadBatch> {
    return this.streams.read(request, context);
  }

  subscribe(request: SubscribeRequest, context: CallContext): AsyncIterable<SubscriptionStep> {
    return this.streams.subscribe(request, context);
  }

  remove(request: RemoveRequest, context: CallContext): Promise<RemoveResult> {
    const startedAtMs = this.removes.nowMs();
    const answer = this.store.remove(request, context);
    answer.then(
      () => this.removes.succeeded('removed', startedAtMs),
      (thrown) => this.removes.failed(thrown, startedAtMs),
    );
    return answer;
  }

  explain(request: ExplainRequest, context: CallContext): Promise<Explanation> {
    return this.store.explain(request, context);
  }

  export(request: ExportRequest, context: CallContext): AsyncIterable<ExportChunk> {
    return this.store.export(request, context);
  }

  restore(history: CustomerHistory, context: CallContext): Promise<RestoreResult> {
    return this.store.restore(history, context);
  }
}

/** What is answered at once stays so. */
function metered<Answer, Result extends string>(
  meter: RequestMeter<Result>,
  ask: () => Answer | Promise<Answer>,
  resultOf: (answer: Answer) => Result,
): Answer | Promise<Answer> {
  const startedAtMs = meter.nowMs();
  let answer: Answer | Promise<Answer>;
  try {
    answer = ask();
  } catch (thrown) {
    meter.failed(thrown, startedAtMs);
    throw thrown;
  }
  if (!(answer instanceof Promise)) {
    meter.succeeded(resultOf(answer), startedAtMs);
    return answer;
  }
  answer.then(
    (later) => meter.succeeded(resultOf(later), startedAtMs),
    (thrown) => meter.failed(thrown, startedAtMs),
  );
  return answer;
}

/** What a method is measured with. */
interface RequestMetrics {
  /** Answers by result. */
  counts: MetricDefinition<'counter', 'result'>;
  seconds: MetricDefinition<'histogram', never>;
}

/** Counts one method's answers by result, and measures how long they took. */
export class RequestMeter<Result extends string> {
  private readonly metrics: Metrics;
  private readonly clock: Clock;
  private readonly counts: RequestMetrics['counts'];
  private readonly seconds: Histogram;
  /** Made when a result is first met: of the error codes most never are. */
  private readonly counters = new Map<string, Counter>();

  /** @param results the good ones; they are there from the start, so that rates over them can be made */
  constructor(metrics: Metrics, clock: Clock, what: RequestMetrics, results: readonly Result[]) {
    this.metrics = metrics;
    this.clock = clock;
    this.counts = what.counts;
    this.seconds = metrics.histogram(what.seconds);
    for (const result of results) this.counterOf(result);
  }

  /** For `succeeded` and `failed`. */
  nowMs(): number {
    return this.clock.monotonicMs();
  }

  succeeded(result: Result, startedAtMs: number): void {
    this.ended(result, this.clock.monotonicMs() - startedAtMs);
  }

  failed(thrown: unknown, startedAtMs: number): void {
    this.ended(RingfoldError.from(thrown).code, this.clock.monotonicMs() - startedAtMs);
  }

  /** For those who measure the time themselves. */
  ended(result: string, durationMs: number): void {
    this.counterOf(result).add(1);
    this.seconds.observe(durationMs / 1000);
  }

  private counterOf(result: string): Counter {
    const known = this.counters.get(result);
    if (known !== undefined) return known;
    const counter = this.metrics.counter(this.counts, { result });
    this.counters.set(result, counter);
    return counter;
  }
}

const READ_RESULTS = ['complete', 'abandoned'] as const;

/** Measures the answers that are streams: reads, and subscriptions, which have no end to take the time to. */
class MeteredStreams {
  private readonly store: CustomerStore;
  private readonly metrics: Metrics;
  private readonly clock: Clock;
  private readonly reads: RequestMeter<'complete' | 'abandoned'>;
  private readonly readEvents: Counter;
  private readonly subscribedEvents: Counter;
  private readonly open: Gauge;
  private openCount = 0;

  constructor(store: CustomerStore, metrics: Metrics, clock: Clock) {
    const { reads, readSeconds } = NODE_METRICS;
    this.store = store;
    this.metrics = metrics;
    this.clock = clock;
    this.reads = new RequestMeter(metrics, clock, { counts: reads, seconds: readSeconds }, READ_RESULTS);
    this.readEvents = metrics.counter(NODE_METRICS.readEvents);
    this.subscribedEvents = metrics.counter(NODE_METRICS.subscribedEvents);
    this.open = metrics.gauge(NODE_METRICS.subscriptionsOpen);
    this.open.set(0);
    // There from the start, so that rates over them can be made.
    for (const result of ['abandoned', 'complete']) metrics.counter(NODE_METRICS.subscriptions, { result });
  }

  async *read(request: ReadRequest, context: CallContext): AsyncIterable<ReadBatch> {
    const inNode = new Stopwatch(this.clock);
    let result = 'abandoned';
    inNode.start();
    try {
      for await (const batch of this.store.read(request, context)) {
        inNode.stop();
        this.readEvents.add(batch.events.length);
        yield batch;
        inNode.start();
      }
      result = 'complete';
    } catch (thrown) {
      result = RingfoldError.from(thrown).code;
      throw thrown;
    } finally {
      inNode.stop();
      this.reads.ended(result, inNode.elapsedMs);
    }
  }

  async *subscribe(request: SubscribeRequest, context: CallContext): AsyncIterable<SubscriptionStep> {
    let result = 'abandoned';
    this.open.set(++this.openCount);
    try {
      for await (const step of this.store.subscribe(request, context)) {
        this.subscribedEvents.add(step.events.length);
        yield step;
      }
      result = 'complete';
    } catch (thrown) {
      result = RingfoldError.from(thrown).code;
      throw thrown;
    } finally {
      this.open.set(--this.openCount);
      this.metrics.counter(NODE_METRICS.subscriptions, { result }).add(1);
    }
  }
}

/** Adds up the times between `start` and `stop`; a stop without a start adds nothing. */
class Stopwatch {
  elapsedMs = 0;
  private readonly clock: Clock;
  private startedAtMs: number | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  start(): void {
    this.startedAtMs = this.clock.monotonicMs();
  }

  stop(): void {
    if (this.startedAtMs === undefined) return;
    this.elapsedMs += this.clock.monotonicMs() - this.startedAtMs;
    this.startedAtMs = undefined;
  }
}
