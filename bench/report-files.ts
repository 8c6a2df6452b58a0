import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Chart, drawCharts } from './charts.js';
import type { Invocation, Report } from './report.js';
import { renderResults } from './results-page.js';

/** Writes the report as JSON, and its charts beside it. */
export function saveReport(report: Report, file: string, arguments_: readonly string[]): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify({ ...report, arguments: arguments_ }, null, 2)}\n`);
  writeCharts(dirname(file), drawCharts(report));
}

/** Reads what `saveReport` has written. */
export function readReport(file: string): Report & Pick<Invocation, 'arguments'> {
  return JSON.parse(readFileSync(file, 'utf8'));
}

/** Replaces `RESULTS.md` and `charts` in the directory. If the run had a failure, it changes nothing and returns false. */
export function publishReport(report: Report, directory: string, runs: readonly Invocation[]): boolean {
  if (report.failures.length > 0) return false;
  const charts = drawCharts(report);
  writeFileSync(join(directory, 'RESULTS.md'), renderResults(report, runs, charts));
  rmSync(join(directory, 'charts'), { recursive: true, force: true });
  writeCharts(join(directory, 'charts'), charts);
  return true;
}

function writeCharts(directory: string, charts: readonly Chart[]): void {
  mkdirSync(directory, { recursive: true });
  for (const { fileName, svg } of charts) writeFileSync(join(directory, fileName), svg);
}
