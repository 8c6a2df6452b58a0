import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Chart, drawCharts } from './charts.js';
import type { Report } from './report.js';
import { renderResults } from './results-page.js';

/** Writes the report as JSON, and its charts beside it. */
export function saveReport(report: Report, file: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(report, null, 2)}\n`);
  writeCharts(dirname(file), drawCharts(report));
}

/** Replaces `RESULTS.md` and `charts` in the directory. If the run had a failure, it changes nothing and returns false. */
export function publishReport(report: Report, directory: string, arguments_: readonly string[]): boolean {
  if (report.failures.length > 0) return false;
  const charts = drawCharts(report);
  writeFileSync(join(directory, 'RESULTS.md'), renderResults(report, arguments_, charts));
  rmSync(join(directory, 'charts'), { recursive: true, force: true });
  writeCharts(join(directory, 'charts'), charts);
  return true;
}

function writeCharts(directory: string, charts: readonly Chart[]): void {
  mkdirSync(directory, { recursive: true });
  for (const { fileName, svg } of charts) writeFileSync(join(directory, fileName), svg);
}
