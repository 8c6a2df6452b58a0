import type { Comparison } from './compare.js';
import { mergeFindings } from './findings.js';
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

/** A run's commit, and its arguments of `npm run bench`. */
export interface Invocation {
  readonly commit: string;
  readonly arguments: readonly string[];
}

/** Joins the reports of several runs. @throws Error if their figures cannot stand in one table */
export function mergeReports(reports: readonly Report[]): Report {
  const [first] = reports as [Report];
  const settingOf = ({ machine, scale }: Report) => JSON.stringify([{ ...machine, commit: '' }, scale]);
  if (reports.some((report) => settingOf(report) !== settingOf(first)))
    throw new Error('the runs differ in their machine, their Node.js or --small');
  const { measurements, ...others } = mergeFindings(
    reports.map((report) => ({ ...report, measurements: report.results })),
  );
  const conditions = Object.assign({}, ...reports.map((report) => report.conditions));
  return { machine: first.machine, scale: first.scale, conditions, results: measurements, ...others };
}
