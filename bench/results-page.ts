import type { Chart } from './charts.js';
import type { ComparedFigure } from './compare.js';
import { figure, type Measurement } from './harness.js';
import { headlineRows } from './headlines.js';
import type { LatencyFigure } from './latency/latency-figure.js';
import type { Invocation, Report } from './report.js';
import {
  COMPARED_HEAD,
  comparedCells,
  growthTable,
  growthTitle,
  LATENCY_HEAD,
  latencyCells,
  MEASURED_HEAD,
  measuredCells,
  NOT_LEVEL_LEGEND,
  type Row,
} from './report-cells.js';
import type { Growth } from './scenario.js';
import type { SizeFigures } from './size/job-cost.js';
import { SIZE_LEGEND, sizeTables } from './size/size-tables.js';
import { warmUpText } from './warm-up.js';

const HEADLINES = ['what', 'Ringfold', 'other systems'];
const COMPARED = ['scenario', 'callers', ...COMPARED_HEAD];
const WAITED = ['scenario', 'calls/s', ...LATENCY_HEAD];
const CONDITIONS = ['scenario', 'nodes', 'clients', 'callers', 'data', 'warm-up', 'measured', 'runs', 'seed'];

/** The published results, which may come from several runs. */
export function renderResults(report: Report, runs: readonly Invocation[], charts: readonly Chart[]): string {
  const { machine } = report;
  return [
    '# Benchmark results',
    '',
    ...headlines(report),
    `The machine: ${machine.cpu}, ${machine.cores} cores, ${machine.memoryGib} GiB, Node.js ${machine.node}.`,
    'The client and all servers share it and talk over loopback, so ratios say more than rates. The benchmark checks every',
    'answer and every append. To repeat it:',
    '',
    '```sh',
    'apt-get install redis-server postgresql etcd-server nats-server nghttp2-client',
    ...runs.map((run) => `npm run bench -- ${run.arguments.join(' ')}   # commit ${run.commit}`),
    '```',
    '',
    NOT_LEVEL_LEGEND,
    '',
    ...report.comparison.skipped.flatMap((why) => [why, '']),
    ...compared(report),
    ...waited(report.latencies),
    ...measured(report.results),
    ...sized(report.sizes),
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
    'system, from runs that alternate. CPU time is for each call: that of the servers plus that of the client. Latency is at',
    'the highest measured rate, which is the same for all systems.',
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
    'Each append is an order. Of all systems, only Ringfold also keeps an index of the order ids.',
    `Each caller waits for its answer and calls again. Before lookups, every customer is looked up once.`,
    `For each row, the system first warms up ${warmUpText(steady)}. Only the cold row has no warm-up.`,
    `The systems then take turns for ${scale.repetitions} rounds. A turn measures ${durationMs} ms, after ${leadInMs} ms that do not count.`,
    '"Ringfold / peer" compares turns of the same round. Figures are medians (with minimum and maximum).',
    "CPU time is for each call. The servers' includes all processes and threads of that system, and the client's is that of the benchmark.",
    '',
    ...markdown(COMPARED, comparison.figures.map(comparedRow)),
    '',
  ];
}

function waited(latencies: readonly LatencyFigure[]): string[] {
  if (latencies.length === 0) return [];
  return [
    '## Latency',
    '',
    'Calls start at a fixed rate, whether or not earlier ones are answered. Latency is in milliseconds and counts from the',
    'planned start. Compared systems get the same rates, each from a new, warmed process that sleeps between arrivals.',
    '"lateness" is the part of the latency before that process sent the call. CPU time is for each call.',
    'The systems take turns, and figures are medians of the rounds (with minimum and maximum).',
    '',
    ...markdown(WAITED, latencies.map(latencyRow)),
    '',
  ];
}

function measured(results: readonly Measurement[]): string[] {
  if (results.length === 0) return [];
  return ['## Ringfold alone', '', ...markdown(MEASURED_HEAD, results.map(measuredCells)), ''];
}

function sized(sizes: readonly SizeFigures[]): string[] {
  if (sizes.length === 0) return [];
  const commits = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(
    new Set(sizes.map(({ loadedAt }) => loadedAt)),
  );
  return [
    '## Large stores',
    '',
    SIZE_LEGEND,
    `Each store was loaded with commit ${commits}. [The scenario](scenarios/size.ts) has the method.`,
    '',
    ...sizeTables(sizes).flatMap(({ title, head, rows }) => [
      `### ${title}`,
      '',
      ...markdown(head, rows),
      '',
    ]),
  ];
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

function comparedRow(row: ComparedFigure): Row {
  return [row.scenario, String(row.callers), ...comparedCells(row)];
}

function latencyRow(row: LatencyFigure): Row {
  return [row.scenario, figure(row.ratePerSecond), ...latencyCells(row)];
}

function markdown(head: Row, rows: readonly Row[]): string[] {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)];
}
