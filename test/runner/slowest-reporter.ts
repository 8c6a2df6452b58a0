import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter, TestModule, Vitest } from 'vitest/node';

const SHOWN_FILES = 10;
/** Holds the latest time of every test file that has run in this clone, the slowest first. */
const TIMES_FILE = 'test-times.tsv';

/** Seconds by path. A file's time includes the loading of its modules. */
type Times = Map<string, number>;

/** Ends a run with the time of each folder and its slowest files, and saves the time of each file. */
export default class SlowestReporter implements Reporter {
  #vitest!: Vitest;

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const times: Times = new Map(modules.map((module) => [module.relativeModuleId, secondsOf(module)]));
    const lineOf = ([path, seconds]: [string, number]) => `${seconds.toFixed(1).padStart(7)} s  ${path}`;
    const lines = [
      'The time of each folder:',
      ...slowestFirst(byFolder(times)).map(lineOf),
      `The slowest files (${TIMES_FILE} has all):`,
      ...slowestFirst(times).slice(0, SHOWN_FILES).map(lineOf),
    ];
    this.#vitest.logger.log(lines.join('\n'));
    save(this.#vitest.config.root, times);
  }
}

function secondsOf(module: TestModule): number {
  const { setupDuration, collectDuration, duration } = module.diagnostic();
  return (setupDuration + collectDuration + duration) / 1000;
}

function slowestFirst(times: Times): [path: string, seconds: number][] {
  return [...times].sort(([, a], [, b]) => b - a);
}

function byFolder(times: Times): Times {
  const sums: Times = new Map();
  for (const [path, seconds] of times) {
    const folder = path.split('/', 2).join('/');
    sums.set(folder, (sums.get(folder) ?? 0) + seconds);
  }
  return sums;
}

/** Keeps the times of earlier runs, because the gate runs Vitest more than once. */
function save(root: string, times: Times): void {
  const file = join(root, TIMES_FILE);
  const earlier = (existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [])
    .map((line) => line.split('\t'))
    .flatMap(([seconds, path]) =>
      path && existsSync(join(root, path)) ? [[path, Number(seconds)] as const] : [],
    );
  const rows = slowestFirst(new Map([...earlier, ...times]));
  writeFileSync(file, rows.map(([path, seconds]) => `${seconds.toFixed(1)}\t${path}\n`).join(''));
}
