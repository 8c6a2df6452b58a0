import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { type Measurement, measurement } from './harness.js';
import { MAIN } from './ringfold-cluster.js';

/** Makes the command print its peak memory in KiB, as the last line of its standard error. */
const REPORT_MEMORY = `data:text/javascript,process.on('exit', () => console.error(process.resourceUsage().maxRSS))`;

export interface CommandCost {
  readonly seconds: number;
  readonly peakMib: number;
}

/** Runs `ringfold` with `--json`, and returns the lines that it has printed. @throws Error when it fails */
export async function timedCommand<Line>(
  args: readonly string[],
  nodeFlags: readonly string[] = [],
): Promise<CommandCost & { lines: Line[] }> {
  const startedAtMs = performance.now();
  const words = [...nodeFlags, '--import', REPORT_MEMORY, MAIN, ...args, '--json'];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words);
  return {
    seconds: (performance.now() - startedAtMs) / 1000,
    peakMib: Number(linesOf(stderr).at(-1)) / 1024,
    lines: linesOf(stdout).map((line) => JSON.parse(line)),
  };
}

export function timeAndMemory(name: string, runs: readonly CommandCost[]): Measurement[] {
  const [seconds, peaks] = [runs.map(({ seconds }) => seconds), runs.map(({ peakMib }) => peakMib)];
  return [measurement(name, 's', seconds), measurement(`${name}, peak memory`, 'MiB', peaks)];
}

function linesOf(text: string): string[] {
  return text.trim().split('\n');
}
