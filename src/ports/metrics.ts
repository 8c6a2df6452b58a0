/**
 * Metrics of the running node. A handle is created once, with the thing that it counts, and using it costs a few
 * additions. Handles with the same metric and labels add up. A number that is already counted elsewhere is collected at
 * each scrape instead, so an idle node pays nothing.
 */
export interface Metrics {
  counter<Label extends string>(
    definition: MetricDefinition<'counter', Label>,
    ...labels: LabelArguments<Label>
  ): Counter;
  gauge<Label extends string>(
    definition: MetricDefinition<'gauge', Label>,
    ...labels: LabelArguments<Label>
  ): Gauge;
  histogram<Label extends string>(
    definition: MetricDefinition<'histogram', Label>,
    ...labels: LabelArguments<Label>
  ): Histogram;
  /**
   * Runs `collector` at each scrape. Its reports count for that scrape only, so a series that it stops reporting
   * disappears. A series is reported at most once, and never also kept by a handle.
   */
  onScrape(collector: (report: Report) => void): void;
}

/** A metric whose value only grows. */
export interface Counter {
  /** @param count zero or more */
  add(count: number): void;
}

export interface Gauge {
  set(value: number): void;
}

export interface Histogram {
  observe(value: number): void;
}

export type Report = <Label extends string>(
  definition: MetricDefinition<'counter' | 'gauge', Label>,
  value: number,
  ...labels: LabelArguments<Label>
) => void;

export type MetricKind = 'counter' | 'gauge' | 'histogram';

/** A metric's public contract. Users build dashboards and alerts on it. */
export interface MetricDefinition<Kind extends MetricKind = MetricKind, Label extends string = string> {
  readonly kind: Kind;
  /** By the conventions of Prometheus: base units (seconds, bytes), the unit last, counters end in `_total`. */
  readonly name: string;
  /** One sentence that describes the metric. */
  readonly help: string;
  /** Each label, and which values it may have: a closed set, or a bounded one, like the partitions. */
  readonly labels: Readonly<Record<Label, string>>;
  /** The upper bounds of a histogram's buckets, ascending. Empty for other kinds. */
  readonly buckets: readonly number[];
}

export type LabelValues<Label extends string> = Readonly<Record<Label, string>>;

/** The argument with a metric's label values. A metric without labels takes none. */
export type LabelArguments<Label extends string> = [Label] extends [never]
  ? []
  : [labels: LabelValues<Label>];
