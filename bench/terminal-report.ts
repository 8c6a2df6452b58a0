import { figure } from './harness.js';
import type { Report } from './report.js';
import {
  COMPARED_HEAD,
  capitalised,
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
import { SIZE_LEGEND, sizeTables } from './size/size-tables.js';
import { terminalTable, wrap } from './terminal-table.js';
import { NOT_LEVEL } from './warm-up.js';

interface Table {
  readonly title?: string;
  readonly head: Row;
  readonly rows: readonly Row[];
}

/** Renders the report for a terminal of this width. Failures come last, where the reader looks first. */
export function renderTables(report: Report, width?: number): string {
  const { results, growths, sizes, comparison, failures } = report;
  const tables: Table[] = [
    ...comparedTables(report),
    ...latencyTables(report),
    { head: MEASURED_HEAD, rows: results.map(measuredCells) },
    ...growths.map((growth) => ({ title: growthTitle(growth), ...growthTable(growth) })),
    ...sizeTables(sizes),
  ].filter(({ rows }) => rows.length > 0);
  const cells = tables.flatMap(({ head, rows }) => [...head, ...rows.flat()]);
  const notes = [
    ...(cells.some((cell) => cell.includes(NOT_LEVEL)) ? [NOT_LEVEL_LEGEND] : []),
    ...(sizes.length > 0 ? [SIZE_LEGEND] : []),
    ...comparison.skipped,
    ...failures.map(({ name, message }) => `FAILED: ${name}: ${message}`),
  ];
  const paragraphs = [
    ...tables.map(({ title = '', head, rows }) => [...wrap(title, width), terminalTable(head, rows, width)]),
    ...notes.map((note) => note.split('\n').flatMap((line) => wrap(line, width))),
  ];
  return paragraphs.map((lines) => lines.join('\n')).join('\n\n');
}

function comparedTables({ comparison }: Report): Table[] {
  const groups = Map.groupBy(
    comparison.figures,
    ({ scenario, callers }) => `${capitalised(scenario)}, ${callers} ${callers === 1 ? 'caller' : 'callers'}`,
  );
  return [...groups].map(([title, figures]) => ({
    title,
    head: COMPARED_HEAD,
    rows: figures.map(comparedCells),
  }));
}

/** Each system is a column, because there are more figures than systems. */
function latencyTables({ latencies }: Report): Table[] {
  const groups = Map.groupBy(
    latencies,
    ({ scenario, ratePerSecond }) => `Latency: ${scenario}, ${figure(ratePerSecond)} calls a second`,
  );
  return [...groups].map(([title, figures]) => {
    const columns = figures.map(latencyCells);
    const [head, ...rows] = LATENCY_HEAD.map((name, at) => [name, ...columns.map((cells) => cells[at]!)]);
    return { title, head: head!, rows: rows.filter(([, ...cells]) => cells.some((cell) => cell !== '')) };
  });
}
