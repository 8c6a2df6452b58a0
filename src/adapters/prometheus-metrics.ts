import { collectDefaultMetrics, type Metric, Registry } from '@prometheus-io/client';
import { assert } from '../lib/assert.js';
import type {
  Counter,
  Gauge,
  Histogram,
  LabelArguments,
  MetricDefinition,
  MetricKind,
  Metrics,
  Report,
} from '../ports/metrics.js';
import { MetricFamily } from './prometheus-metric-family.js';

export interface PrometheusMetricsOptions {
  /** All metrics. Each appears from the first scrape on, with whatever series it has. */
  definitions: readonly MetricDefinition[];
  /** Adds the process's CPU, memory, garbage collection and event loop. For a process that is only a node. */
  ofProcess: boolean;
}

/**
 * The period of the timer with which Node.js measures event loop delays. It is the smallest delay shown, and wakes the
 * process.
 */
const EVENT_LOOP_RESOLUTION_MS = 100;
/** These are left out, because they need a second timer that wakes the process. The library has no switch for them. */
const UTILIZATION_METRICS = [
  'nodejs_eventloop_utilization_summary',
  'nodejs_eventloop_utilization_histogram',
];
const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * Metrics in Prometheus' text format. The client library writes the text and measures the process. The node's own numbers are
 * plain fields (prometheus-metric-family.ts), because the library's counters look up their labels on each use.
 */
export class PrometheusMetrics implements Metrics {
  /** The content type of `text()`. */
  readonly contentType = Registry.PROMETHEUS_CONTENT_TYPE;
  private readonly registry = new Registry();
  private readonly families = new Map<string, MetricFamily>();
  private readonly collectors: ((report: Report) => void)[] = [];

  constructor({ definitions, ofProcess }: PrometheusMetricsOptions) {
    for (const definition of definitions) {
      assert(!this.families.has(definition.name), `metric ${definition.name} is defined once`);
      const family = new MetricFamily(definition);
      this.families.set(definition.name, family);
      // The cast is needed because the type allows only the library's own classes. A scrape calls only `get`.
      this.registry.registerMetric(family as unknown as Metric);
    }
    if (ofProcess) {
      collectDefaultMetrics({
        register: this.registry,
        eventLoopMonitoringPrecision: EVENT_LOOP_RESOLUTION_MS,
        eventLoopUtilizationTimeout: TIMER_MS_MAX,
      });
      for (const name of UTILIZATION_METRICS) this.registry.removeSingleMetric(name);
    }
  }

  counter<Label extends string>(
    definition: MetricDefinition<'counter', Label>,
    ...[labels]: LabelArguments<Label>
  ): Counter {
    return this.familyOf(definition).counter(labels ?? {});
  }

  gauge<Label extends string>(
    definition: MetricDefinition<'gauge', Label>,
    ...[labels]: LabelArguments<Label>
  ): Gauge {
    return this.familyOf(definition).gauge(labels ?? {});
  }

  histogram<Label extends string>(
    definition: MetricDefinition<'histogram', Label>,
    ...[labels]: LabelArguments<Label>
  ): Histogram {
    return this.familyOf(definition).histogram(labels ?? {});
  }

  onScrape(collector: (report: Report) => void): void {
    this.collectors.push(collector);
  }

  /** Returns the current text for a scrape. @throws what a collector throws */
  async text(): Promise<string> {
    for (const family of this.families.values()) family.forgetReported();
    const report: Report = (definition, value, ...[labels]) =>
      this.familyOf(definition).report(labels ?? {}, value);
    for (const collect of this.collectors) collect(report);
    return await this.registry.metrics();
  }

  private familyOf(definition: MetricDefinition<MetricKind, never>): MetricFamily {
    const family = this.families.get(definition.name);
    assert(family?.definition === definition, `metric ${definition.name} is in the table of this registry`);
    return family;
  }
}
