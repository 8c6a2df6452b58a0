import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { cpus, tmpdir, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** How much a run does: all of it, or just enough to show that it works. */
export interface Scale {
  name: 'full' | 'small';
  customers: number;
  eventsPerCustomer: number;
  appendsPerRun: number;
  lookupsPerRun: number;
  grpcCallsPerRun: number;
  startupEvents: number;
  repetitions: number;
  /** For each figure of a comparison. */
  comparison: {
    customers: number;
    partitions: number;
    /** Before the first round of every system that is compared. */
    steady: WarmUpRule;
    /** Before each round of a system that is steady already. */
    leadInMs: number;
    /** Before each round of a scenario that compares no systems. */
    warmUpMs: number;
    durationMs: number;
  };
}

/** The numbers of the rule in `warm-up.ts`. */
export interface WarmUpRule {
  /** The length of a step, unless the work has rounds of its own. */
  readonly stepMs: number;
  /** A system cannot be level before it has answered this many calls, or used `cpuMsMin` on costly ones. */
  readonly callsMin: number;
  readonly cpuMsMin: number;
  /** The share by which the CPU time for each call may differ between the last two windows. */
  readonly tolerance: number;
  /** The warm-up ends after this time, and the report marks a system that is not level. */
  readonly durationMsMax: number;
}

export interface WarmUpOutcome {
  readonly isLevel: boolean;
  readonly calls: number;
  readonly durationMs: number;
  /** CPU time for each call, step by step. */
  readonly costsUs: readonly number[];
}

/** Of all chance: each run does the same. */
export const SEED = 20_260_101;

export const FULL: Scale = {
  name: 'full',
  customers: 10_000,
  eventsPerCustomer: 17,
  appendsPerRun: 60_000,
  lookupsPerRun: 200_000,
  grpcCallsPerRun: 20_000,
  startupEvents: 1_000_000,
  repetitions: 3,
  comparison: {
    customers: 10_000,
    partitions: 8,
    // V8 needs about 30,000 appends, or 30 s of CPU time, to compile their path on three nodes.
    steady: { stepMs: 1000, callsMin: 30_000, cpuMsMin: 30_000, tolerance: 0.1, durationMsMax: 120_000 },
    leadInMs: 200,
    warmUpMs: 500,
    durationMs: 1500,
  },
};

export const SMALL: Scale = {
  name: 'small',
  customers: 50,
  eventsPerCustomer: 17,
  appendsPerRun: 200,
  lookupsPerRun: 200,
  grpcCallsPerRun: 100,
  startupEvents: 2000,
  repetitions: 1,
  comparison: {
    customers: 50,
    partitions: 4,
    steady: { stepMs: 10, callsMin: 20, cpuMsMin: 20, tolerance: 0.1, durationMsMax: 20 },
    leadInMs: 10,
    warmUpMs: 20,
    durationMs: 50,
  },
};

/** For scenarios that run the same code on one node and on a cluster. */
export const NODE_COUNTS: Record<Scale['name'], number[]> = { full: [1, 3], small: [1] };

/** What came out of the repetitions. */
export interface Spread {
  values: number[];
  median: number;
  min: number;
  max: number;
}

/** One figure, measured as often as the scale says. */
export interface Measurement extends Spread {
  scenario: string;
  unit: string;
  warmUps?: readonly WarmUpOutcome[];
}

export function measurement(scenario: string, unit: string, values: number[]): Measurement {
  return { scenario, unit, ...spreadOf(values) };
}

export function spreadOf(values: number[]): Spread {
  const sorted = [...values].sort((a, b) => a - b);
  const median = sorted[Math.floor(sorted.length / 2)]!;
  return { values, median, min: sorted[0]!, max: sorted.at(-1)! };
}

/** Returns the spread of the values that are known, or undefined if none is. */
export function spreadOfKnown(values: readonly (number | undefined)[]): Spread | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? undefined : spreadOf(known);
}

export function figure(value: number): string {
  return value.toLocaleString('en-US', { maximumFractionDigits: value < 100 ? 2 : 0 });
}

export function withSpread({ median, min, max, values }: Spread): string {
  return values.length === 1 ? figure(median) : `${figure(median)} (${figure(min)} to ${figure(max)})`;
}

/** Calls `work` for 0 … count-1 with so many callers at once, each waiting for its answer. Returns milliseconds. */
export async function closedLoop(
  callers: number,
  count: number,
  work: (at: number) => unknown,
): Promise<number> {
  let next = 0;
  const startedAtMs = performance.now();
  const caller = async () => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: callers }, caller));
  return performance.now() - startedAtMs;
}

export async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startedAtMs = performance.now();
  await work();
  return (performance.now() - startedAtMs) / 1000;
}

const directories = new Set<string>();

/** Removed after the work, and when the run is interrupted. */
export async function withDirectory<Result>(work: (directory: string) => Promise<Result>): Promise<Result> {
  const directory = await mkdtemp(join(tmpdir(), 'ringfold-bench-'));
  directories.add(directory);
  try {
    return await work(directory);
  } finally {
    await rm(directory, { recursive: true, force: true });
    directories.delete(directory);
  }
}

/** For a run that is interrupted, when nothing writes there any more. */
export function removeDirectories(): void {
  for (const directory of directories) rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
}

/** Where the package is, whether this runs as TypeScript or compiled into dist-bench. */
export function packageRoot(): string {
  let directory = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(directory, 'tsconfig.json'))) directory = dirname(directory);
  return directory;
}

/** Returns the built file of a program in `bench/`. Tests start it too, because its sources take seconds to load. */
export function builtProgram(path: string): string {
  return join(packageRoot(), 'dist-bench', 'bench', path);
}

/** A result that is wrong makes its speed worthless. */
export function checkThat(condition: boolean, what: string): void {
  if (!condition) throw new Error(`benchmark result is wrong: ${what}`);
}

/** A process's resident memory without mapped files. Linux only; NaN elsewhere. */
export function anonymousMemoryMib(pid: number | undefined): number {
  if (process.platform !== 'linux') return Number.NaN;
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(/RssAnon:\s+(\d+)/.exec(status)?.[1]) / 1024;
}

export function describeMachine(): Record<string, string | number> {
  const [cpu] = cpus();
  return {
    cpu: cpu?.model ?? 'unknown',
    cores: cpus().length,
    memoryGib: Math.round(totalmem() / 2 ** 30),
    node: process.version,
    commit: commit(),
  };
}

function commit(): string {
  try {
    return execFileSync('git', ['rev-parse', '--short', 'HEAD'], { encoding: 'utf8' }).trim();
  } catch {
    return 'unknown';
  }
}
