/** What a process has used, from Linux's `/proc`. */
import { readFileSync } from 'node:fs';

/** Linux reports CPU time in ticks of this length, whatever the kernel's own tick is. */
const TICK_US = 10_000;

export interface ProcessUsage {
  readonly cpuUs: number;
  readonly writtenBytes: number;
  /** Resident memory without mapped files. */
  readonly anonymousMib: number;
}

/** Includes all descendants of the process, and the CPU time and bytes of those that have ended. */
export function usageOf(pid: number): ProcessUsage | undefined {
  const stat = procFile(`${pid}/stat`);
  const children = procFile(`${pid}/task/${pid}/children`);
  if (stat === undefined || children === undefined) return undefined;
  // The name in parentheses may contain spaces. These are utime, stime, cutime and cstime of proc(5).
  const ticks = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(11, 15);
  const own = {
    cpuUs: TICK_US * ticks.reduce((sum, text) => sum + Number(text), 0),
    writtenBytes: procNumber(`${pid}/io`, /^write_bytes: (\d+)/m),
    anonymousMib: procNumber(`${pid}/status`, /^RssAnon:\s+(\d+)/m) / 1024,
  };
  // A child may end between the two reads.
  const descendants = (children.match(/\d+/g) ?? []).flatMap((child) => usageOf(Number(child)) ?? []);
  return descendants.reduce(
    (sum, one) => ({
      cpuUs: sum.cpuUs + one.cpuUs,
      writtenBytes: sum.writtenBytes + one.writtenBytes,
      anonymousMib: sum.anonymousMib + one.anonymousMib,
    }),
    own,
  );
}

function procNumber(path: string, pattern: RegExp): number {
  return Number(pattern.exec(procFile(path) ?? '')?.[1] ?? 0);
}

function procFile(path: string): string | undefined {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return undefined;
  }
}
