/** The cells that the terminal's tables and the published ones share. */
import type { ComparedFigure } from './compare.js';
import { figure, type Measurement, type Spread, withSpread } from './harness.js';
import type { LatencyFigure } from './latency/latency-figure.js';
import type { Growth } from './scenario.js';
import { NOT_LEVEL, withLevelMark } from './warm-up.js';

export type Row = readonly string[];

const SERVERS_CPU = "servers' CPU, µs";
const LATENCY_FIELDS = [
  ['p50, ms', 'p50Ms'],
  ['p90, ms', 'p90Ms'],
  ['p99, ms', 'p99Ms'],
  ['p99.9, ms', 'p999Ms'],
  ['max, ms', 'maxMs'],
  ['lateness p50, ms', 'latenessP50Ms'],
  ['lateness p99, ms', 'latenessP99Ms'],
  ['calls in a round', 'calls'],
  ['answered/s', 'answeredPerSecond'],
  [SERVERS_CPU, 'serversCpuUs'],
  ['bulk work, s', 'workSeconds'],
] as const;

export const MEASURED_HEAD = ['scenario', 'unit', 'median', 'min', 'max'];
export const COMPARED_HEAD = ['system', 'calls/s', SERVERS_CPU, "client's CPU, µs", 'Ringfold / peer'];
export const LATENCY_HEAD = ['system', ...LATENCY_FIELDS.map(([title]) => title)];

export const NOT_LEVEL_LEGEND = `${NOT_LEVEL} marks a row whose warm-up reached its time limit before the CPU time for each call was level.`;

export function measuredCells(row: Measurement): Row {
  return [withLevelMark(row.scenario, row), row.unit, ...[row.median, row.min, row.max].map(figure)];
}

export function comparedCells(row: ComparedFigure): Row {
  const { perSecond, serversCpuUs, clientCpuUs, ratio } = row;
  return [
    systemCell(row),
    ...[perSecond, serversCpuUs, clientCpuUs].map(spreadCell),
    ratio === undefined ? '' : `${withSpread(ratio)} ×`,
  ];
}

export function latencyCells(row: LatencyFigure): Row {
  return [systemCell(row), ...LATENCY_FIELDS.map(([, field]) => spreadCell(row[field]))];
}

function systemCell(row: ComparedFigure | LatencyFigure): string {
  return withLevelMark(`${row.system}: ${row.how}`, row);
}

function spreadCell(spread: Spread | undefined): string {
  return spread === undefined ? '' : withSpread(spread);
}

export function growthTitle({ scenario, along, unit }: Growth): string {
  return `${capitalised(scenario)}, by ${along} (${unit})`;
}

export function capitalised(text: string): string {
  return `${text[0]!.toUpperCase()}${text.slice(1)}`;
}

/** A row for each size, a column for each curve. */
export function growthTable({ along, curves }: Growth): { head: Row; rows: Row[] } {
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
