import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packageRoot, removeDirectories } from './harness.js';
import { noProgress, startProgress } from './progress.js';
import { type Invocation, mergeReports, type Report } from './report.js';
import { publishReport, readReport, saveReport } from './report-files.js';
import { runScenarios } from './run-scenarios.js';
import type { Scenario, SizeOptions } from './scenario.js';
import { SCENARIOS } from './scenarios/index.js';
import { KEPT_STORES, SIZE_JOBS } from './scenarios/size.js';
import { summaryScenario } from './scenarios/summary.js';
import { killServers } from './server-process.js';
import { renderTables } from './terminal-report.js';
import { terminalTable } from './terminal-table.js';

const USAGE = `Usage: npm run bench -- [OPTION ...]
Runs all scenarios but the summary, and checks their results. If one fails, the
others still run, and the exit code is 1.
The main figures in one table: --peers --only summary
  --only     run this scenario; may be given more than once
  --list     list the scenarios
  --peers    beside Redis, PostgreSQL, etcd and NATS, if they are installed
  --small    a moment's work, to see that everything runs
  --json     print JSON instead of tables
  --out      where to write the JSON, charts beside it;
             default bench/results/latest.json
  --results  write bench/RESULTS.md and bench/charts too, unless a part failed
  --from     run nothing, and take the figures from this JSON of an earlier run;
             may be given more than once
For the scenarios size, size-three-nodes and size-on-postgres:
  --customers  the size of the store, a multiple of 10; may be given more than once
  --job        run only this job; may be given more than once
  --stores     where loaded stores are kept for further runs;
               default ${KEPT_STORES}`;

const CUSTOMERS_MIN = 50;

const { values } = parsedArguments();

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    killServers();
    removeDirectories();
    process.exit(1);
  });
}

if (values.help) console.log(USAGE);
else if (values.list) list();
else if (values.from !== undefined) await showEarlier(values.from);
else await run();

function parsedArguments() {
  try {
    return parseArgs({
      options: {
        only: { type: 'string', multiple: true, default: [] },
        list: { type: 'boolean', default: false },
        peers: { type: 'boolean', default: false },
        small: { type: 'boolean', default: false },
        json: { type: 'boolean', default: false },
        out: { type: 'string', default: 'bench/results/latest.json' },
        results: { type: 'boolean', default: false },
        customers: { type: 'string', multiple: true },
        job: { type: 'string', multiple: true },
        stores: { type: 'string' },
        from: { type: 'string', multiple: true },
        help: { type: 'boolean', default: false },
      },
    });
  } catch (error) {
    return refuse(error instanceof Error ? error.message : String(error));
  }
}

function list(): void {
  const rows = SCENARIOS.map(({ name, about }) => [name, about]);
  console.log(terminalTable(['scenario', 'what it measures'], rows, process.stdout.columns));
}

async function run(): Promise<void> {
  if (values.small && values.results) refuse('--small measures nothing: it makes no --results');
  const { peers, small, json, out } = values;
  const scenarios = chosen(values.only);
  const size = sizeOptions();
  const progress = json ? noProgress : startProgress(process.stderr, scenarios.length);
  const report = await runScenarios(scenarios, { peers, small, size }, progress).finally(() =>
    progress.stop(),
  );
  const arguments_ = process.argv.slice(2);
  saveReport(report, out, arguments_);
  await show(report, [{ commit: String(report.machine.commit), arguments: arguments_ }]);
}

async function showEarlier(files: readonly string[]): Promise<void> {
  const reports = files.map(readReport);
  const runs = reports.map((one) => ({ commit: String(one.machine.commit), arguments: one.arguments }));
  await show(mergeReports(reports), runs);
}

async function show(report: Report, runs: readonly Invocation[]): Promise<void> {
  const text = values.json ? JSON.stringify(report) : renderTables(report, process.stdout.columns);
  await new Promise((resolve) => process.stdout.write(`${text}\n`, resolve));
  if (report.scale.name === 'small')
    console.error('--small only shows that the scenarios run. Its figures mean nothing.');
  else if (values.results && !publishReport(report, join(packageRoot(), 'bench'), runs))
    console.error('bench/RESULTS.md is unchanged, because a part of the run failed.');
  // A failed scenario may have left a connection open, which would keep the process alive.
  if (report.failures.length > 0) process.exit(1);
}

function chosen(names: readonly string[]): readonly Scenario[] {
  const unknown = names.find((name) => !SCENARIOS.some((scenario) => scenario.name === name));
  if (unknown !== undefined) refuse(`there is no scenario '${unknown}'; --list lists them`);
  // The summary repeats what the other scenarios measure.
  if (names.length === 0) return SCENARIOS.filter((scenario) => scenario !== summaryScenario);
  return SCENARIOS.filter(({ name }) => names.includes(name));
}

function sizeOptions(): SizeOptions {
  const wrong = values.customers?.find(
    (text) => !/^[1-9]\d{0,7}0$/.test(text) || Number(text) < CUSTOMERS_MIN,
  );
  if (wrong !== undefined)
    refuse(`--customers must be a multiple of 10 from ${CUSTOMERS_MIN}, but is '${wrong}'`);
  const names = SIZE_JOBS.map(({ name }) => name);
  const unknown = values.job?.find((name) => !names.includes(name));
  if (unknown !== undefined) refuse(`there is no job '${unknown}'; use one of: ${names.join(', ')}`);
  return { customers: values.customers?.map(Number), jobs: values.job, stores: values.stores };
}

function refuse(why: string): never {
  console.error(`${why}\n${USAGE}`);
  process.exit(2);
}
