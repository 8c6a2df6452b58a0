import type { MetricValueWithName } from '@prometheus-io/client';
import { assert } from '../lib/assert.js';
import type { Counter, Gauge, Histogram, MetricDefinition } from '../ports/metrics.js';

/**
 * Series of one metric. The largest cluster stays below this.
 * Catches a label with unbounded values. 4,096 partitions in two roles each need fewer series.
 */
export const SERIES_PER_METRIC_MAX = 10_000;

/** A metric with one series for each combination of label values. */
export class MetricFamily {
  readonly definition: MetricDefinition;
  private readonly kept = new Map<string, NumberSeries | HistogramSeries>();
  private readonly reported = new Map<string, NumberSeries>();

  constructor(definition: MetricDefinition) {
    const { buckets, name, kind } = definition;
    assert((kind === 'histogram') === buckets.length > 0, `histogram ${name} has buckets, nothing else has`);
    assert(
      buckets.every((bound, at) => at === 0 || bound > buckets[at - 1]!),
      `buckets of ${name} ascend`,
    );
    this.definition = definition;
  }

  counter(labels: LabelMap): NumberSeries {
    return this.numberSeries('counter', labels);
  }

  gauge(labels: LabelMap): NumberSeries {
    return this.numberSeries('gauge', labels);
  }

  histogram(labels: LabelMap): HistogramSeries {
    const { name, buckets } = this.definition;
    const key = this.keyOf(labels);
    const known = this.kept.get(key);
    if (known instanceof HistogramSeries) return known;
    assert(known === undefined && this.definition.kind === 'histogram', `${name} is a histogram`);
    return this.keep(key, new HistogramSeries(name, labels, buckets));
  }

  /** Reports a value for the current scrape. */
  report(labels: LabelMap, value: number): void {
    const { name } = this.definition;
    const key = this.keyOf(labels);
    assert(!this.kept.has(key) && !this.reported.has(key), `${name} ${key} is reported once, or kept`);
    this.checkRoom();
    const series = new NumberSeries(labels);
    series.set(value);
    this.reported.set(key, series);
  }

  forgetReported(): void {
    this.reported.clear();
  }

  /** Returns all series in the form that the library's registry expects. */
  readonly get = async () => {
    const { name, help, kind: type } = this.definition;
    const values: MetricValueWithName<string>[] = [];
    for (const series of this.kept.values()) series.writeTo(values, name);
    for (const series of this.reported.values()) series.writeTo(values, name);
    return { name, help, type, values, aggregator: 'sum' as const };
  };

  get name(): string {
    return this.definition.name;
  }

  private numberSeries(kind: 'counter' | 'gauge', labels: LabelMap): NumberSeries {
    const key = this.keyOf(labels);
    const known = this.kept.get(key);
    if (known instanceof NumberSeries) return known;
    assert(this.definition.kind === kind, `${this.definition.name} is a ${kind}`);
    return this.keep(key, new NumberSeries(labels));
  }

  private keep<Series extends NumberSeries | HistogramSeries>(key: string, series: Series): Series {
    this.checkRoom();
    this.kept.set(key, series);
    return series;
  }

  private checkRoom(): void {
    assert(
      this.kept.size + this.reported.size < SERIES_PER_METRIC_MAX,
      `${this.definition.name} has at most ${SERIES_PER_METRIC_MAX} series`,
    );
  }

  private keyOf(labels: LabelMap): string {
    return JSON.stringify(Object.keys(this.definition.labels).map((label) => labels[label]));
  }
}

type LabelMap = Readonly<Record<string, string>>;

/** The series of a counter or a gauge, which is a single number. */
class NumberSeries implements Counter, Gauge {
  private readonly labels: LabelMap;
  private value = 0;

  constructor(labels: LabelMap) {
    this.labels = labels;
  }

  add(count: number): void {
    this.value += count;
  }

  set(value: number): void {
    this.value = value;
  }

  writeTo(values: MetricValueWithName<string>[], metricName: string): void {
    values.push({ metricName, labels: this.labels, value: this.value });
  }
}

class HistogramSeries implements Histogram {
  private readonly name: string;
  private readonly labels: LabelMap;
  private readonly bounds: readonly number[];
  /** Observations in each bucket alone; the last one is for what is above all bounds. */
  private readonly counts: Float64Array;
  private sum = 0;

  constructor(name: string, labels: LabelMap, bounds: readonly number[]) {
    this.name = name;
    this.labels = labels;
    this.bounds = bounds;
    this.counts = new Float64Array(bounds.length + 1);
  }

  observe(value: number): void {
    const { bounds } = this;
    let at = 0;
    while (at < bounds.length && value > bounds[at]!) at++;
    this.counts[at]! += 1;
    this.sum += value;
  }

  /** The format's buckets are cumulative: each counts what is at most its bound. */
  writeTo(values: MetricValueWithName<string>[]): void {
    const { name, labels } = this;
    let count = 0;
    for (const [at, bound] of [...this.bounds, Number.POSITIVE_INFINITY].entries()) {
      count += this.counts[at]!;
      const le = bound === Number.POSITIVE_INFINITY ? '+Inf' : String(bound);
      values.push({ metricName: `${name}_bucket`, labels: { le, ...labels }, value: count });
    }
    values.push({ metricName: `${name}_sum`, labels, value: this.sum });
    values.push({ metricName: `${name}_count`, labels, value: count });
  }
}
