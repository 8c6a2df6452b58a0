import type { Comparison } from './compare.js';
import type { describeMachine, Measurement, Scale } from './harness.js';
import type { LatencyFigure } from './latency/latency-figure.js';
import type { Conditions, Failure, Growth } from './scenario.js';
import type { SizeFigures } from './size/job-cost.js';

/** All that a run has found. */
export interface Report {
  readonly machine: ReturnType<typeof describeMachine>;
  readonly scale: Scale;
  /** By name of the scenario. */
  readonly conditions: Readonly<Record<string, Conditions>>;
  readonly results: readonly Measurement[];
  readonly latencies: readonly LatencyFigure[];
  readonly growths: readonly Growth[];
  readonly sizes: readonly SizeFigures[];
  readonly comparison: Comparison;
  readonly failures: readonly Failure[];
}
