import Table from 'cli-table3';
import type { Chart } from './charts.js';
import type { ComparedFigure, Comparison } from './compare.js';
import { type describeMachine, figure, type Measurement, type Scale, withSpread } from './harness.js';
import { headlineRows } from './headlines.js';
import type { LatencyFigure } from './open-loop.js';
import type { Conditions, Growth } from './scenario.js';
import { warmUpText } from './timed-loop.js';

/** All that a run has found. */
export interface Report {
  readonly machine: ReturnType<typeof describeMachine>;
  readonly scale: Scale;
  /** By name of the scenario. */
  readonly conditions: Readonly<Record<string, Conditions>>;
  readonly results: readonly Measurement[];
  readonly latencies: readonly LatencyFigure[];
  readonly growths: readonly Growth[];
  readonly comparison: Comparison;
}

type Row = readonly string[];

const SERVERS_CPU = "servers' CPU, µs";
const HEADLINES = ['what', 'Ringfold', 'other systems'];
const MEASURED = ['scenario', 'unit', 'median', 'min', 'max'];
const COMPARED = [
  'scenario',
  'callers',
  'system',
  'calls/s',
  SERVERS_CPU,
  "client's CPU, µs",
  'Ringfold / peer',
];
const WAITED = [
  'scenario',
  'system',
  'load',
  'calls/s',
  'answered/s',
  SERVERS_CPU,
  'p50',
  'p90',
  'p99',
  'p99.9',
  'max',
];
const CONDITIONS = ['scenario', 'nodes', 'clients', 'callers', 'data', 'warm-up', 'measured', 'runs', 'seed'];

export function renderTables({ results, comparison, latencies, growths }: Report): string {
  const parts: string[] = [];
  if (comparison.figures.length > 0) parts.push(table(COMPARED, comparison.figures.map(comparedRow)));
  if (latencies.length > 0) parts.push('Latency in ms', table(WAITED, latencies.map(latencyRow)));
  if (results.length > 0) parts.push(table(MEASURED, results.map(measuredRow)));
  for (const growth of growths) {
    const { head, rows } = growthTable(growth);
    parts.push(growthTitle(growth), table(head, rows));
  }
  return [...parts, ...comparison.skipped].join('\n');
}

/** The file that holds the last full run. */
export function renderResults(
  report: Report,
  arguments_: readonly string[],
  charts: readonly Chart[],
): string {
  const { machine } = report;
  return [
    '# Benchmark results',
    '',
    ...headlines(report),
    `The machine: ${machine.cpu}, ${machine.cores} cores, ${machine.memoryGib} GiB, Node.js ${machine.node},` +
      ` commit ${machine.commit}.`,
    'The client and all servers share it and talk over loopback, so ratios say more than rates. The benchmark checks every',
    'answer and every append. To repeat it:',
    '',
    '```sh',
    'apt-get install redis-server postgresql etcd-server nats-server',
    ['npm run bench --', ...arguments_].join(' '),
    '```',
    '',
    ...compared(report),
    ...waited(report.latencies),
    ...measured(report.results),
    ...grown(report.growths),
    ...drawn(charts),
    ...conditions(report.conditions),
  ].join('\n');
}

function headlines(report: Report): string[] {
  const rows = headlineRows(report);
  if (rows.length === 0) return [];
  return [
    ...markdown(HEADLINES, rows),
    '',
    'Figures are medians, and the tables below give their ranges. A factor is the rate of Ringfold divided by that of the other',
    'system, from runs that alternate. CPU time is for each call: that of the servers plus that of the client. Latency is from',
    'one run, at half the rate that 64 callers reach with that system.',
    '',
  ];
}

function compared({ scale, comparison }: Report): string[] {
  if (comparison.figures.length === 0) return [];
  const { customers, steady, leadInMs, durationMs } = scale.comparison;
  return [
    '## Compared with other systems',
    '',
    `Lookups use ${figure(customers)} customers with 20 events each, and appends as many others, unless a scenario's conditions differ.`,
    `Each caller waits for its answer and calls again. Before lookups, every customer is looked up once.`,
    `For each row, the system first warms up for ${warmUpText(steady)}. Only the cold row has no warm-up.`,
    `The systems then take turns for ${scale.repetitions} rounds. A turn measures ${durationMs} ms, after ${leadInMs} ms that do not count.`,
    '"Ringfold / peer" compares turns of the same round. Figures are medians (with minimum and maximum).',
    "CPU time is for each call. The servers' includes all processes and threads of that system, and the client's is that of the benchmark.",
    '',
    ...markdown(COMPARED, comparison.figures.map(comparedRow)),
    ...comparison.skipped.flatMap((why) => ['', why]),
    '',
  ];
}

function waited(latencies: readonly LatencyFigure[]): string[] {
  if (latencies.length === 0) return [];
  return [
    '## Latency',
    '',
    'Calls start at a fixed rate, whether or not earlier ones are answered. Latency is in milliseconds and counts from the',
    'planned start. "load" is the rate as a share of what 64 waiting callers reached just before. CPU time is for each call.',
    "The client's is left out, because it spins between arrivals.",
    '',
    ...markdown(WAITED, latencies.map(latencyRow)),
    '',
  ];
}

function measured(results: readonly Measurement[]): string[] {
  if (results.length === 0) return [];
  return ['## Ringfold alone', '', ...markdown(MEASURED, results.map(measuredRow)), ''];
}

function grown(growths: readonly Growth[]): string[] {
  if (growths.length === 0) return [];
  const tables = growths.map((growth) => ({ title: growthTitle(growth), ...growthTable(growth) }));
  return [
    '## How cost grows',
    '',
    ...tables.flatMap(({ title, head, rows }) => [`### ${title}`, '', ...markdown(head, rows), '']),
  ];
}

function drawn(charts: readonly Chart[]): string[] {
  if (charts.length === 0) return [];
  return [
    '## Charts',
    '',
    ...charts.flatMap(({ title, fileName }) => [`![${title}](charts/${fileName})`, '']),
  ];
}

function conditions(all: Report['conditions']): string[] {
  const rows = Object.entries(all).map(([name, one]) => [
    name,
    one.nodes.map((count) => (count === 0 ? 'in process' : String(count))).join(', '),
    String(one.clients),
    one.callers.join(', '),
    one.data,
    one.warmUp,
    one.duration,
    String(one.repetitions),
    String(one.seed),
  ]);
  if (rows.length === 0) return [];
  return ['## How it was measured', '', ...markdown(CONDITIONS, rows), ''];
}

function measuredRow({ scenario, unit, median, min, max }: Measurement): Row {
  return [scenario, unit, figure(median), figure(min), figure(max)];
}

function comparedRow(row: ComparedFigure): Row {
  const { scenario, callers, system, how, perSecond, serversCpuUs, clientCpuUs, ratio } = row;
  return [
    scenario,
    String(callers),
    `${system}: ${how}`,
    withSpread(perSecond),
    ...[serversCpuUs, clientCpuUs].map((cpuUs) => (cpuUs === undefined ? '' : withSpread(cpuUs))),
    ratio === undefined ? '' : `${withSpread(ratio)} ×`,
  ];
}

function latencyRow(row: LatencyFigure): Row {
  const { scenario, system, how, share, ratePerSecond, answeredPerSecond, serversCpuUs } = row;
  return [
    scenario,
    `${system}: ${how}`,
    share === undefined ? '' : `${Math.round(share * 100)} %`,
    figure(ratePerSecond),
    figure(answeredPerSecond),
    serversCpuUs === undefined ? '' : figure(serversCpuUs),
    ...[row.p50Ms, row.p90Ms, row.p99Ms, row.p999Ms, row.maxMs].map(figure),
  ];
}

function growthTitle({ scenario, along, unit }: Growth): string {
  return `${capitalised(scenario)}, by ${along} (${unit})`;
}

function capitalised(text: string): string {
  return `${text[0]!.toUpperCase()}${text.slice(1)}`;
}

/** A row for each size, a column for each curve. */
function growthTable({ along, curves }: Growth): { head: Row; rows: Row[] } {
  const sizes = [...new Set(curves.flatMap(({ points }) => points.map(({ size }) => size)))];
  const valueAt = (curve: Growth['curves'][number], size: number) => {
    const point = curve.points.find((one) => one.size === size);
    return point === undefined ? '' : figure(point.value);
  };
  return {
    head: [along, ...curves.map(({ name }) => name)],
    rows: sizes.map((size) => [figure(size), ...curves.map((curve) => valueAt(curve, size))]),
  };
}

function table(head: Row, rows: readonly Row[]): string {
  const noLines = { mid: '', 'left-mid': '', 'mid-mid': '', 'right-mid': '' };
  const drawn = new Table({ head: [...head], style: { head: [], border: [] }, chars: noLines });
  drawn.push(...rows.map((row) => [...row]));
  return drawn.toString();
}

function markdown(head: Row, rows: readonly Row[]): string[] {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)];
}
