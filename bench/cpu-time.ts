import { readFileSync } from 'node:fs';

/** Linux reports CPU time in ticks of this length, whatever the kernel's own tick is. */
const TICK_US = 10_000;

/** A number of calls: how fast they were answered, and the CPU time of each. */
export interface Sample {
  readonly calls: number;
  readonly perSecond: number;
  /** All threads of the servers and of their child processes. Undefined without Linux's `/proc`. */
  readonly serversCpuUs?: number;
  /** All threads of this process. Undefined if another program made the calls. */
  readonly clientCpuUs?: number;
}

/** Starts to measure. The returned function ends the sample, and takes the number of calls since the start. */
export function startSample(pids: readonly number[]): (calls: number) => Sample {
  const serversBeforeUs = cpuTimeUs(pids);
  const clientBefore = process.cpuUsage();
  const startedAtMs = performance.now();
  return (calls) => {
    const perSecond = (1000 * calls) / (performance.now() - startedAtMs);
    const { user, system } = process.cpuUsage(clientBefore);
    const serversUs = cpuTimeUs(pids) - serversBeforeUs;
    return {
      calls,
      perSecond,
      serversCpuUs: pids.length === 0 || Number.isNaN(serversUs) ? undefined : serversUs / calls,
      clientCpuUs: (user + system) / calls,
    };
  };
}

/** Returns the CPU time of the processes and all their descendants, ended ones included. NaN if one cannot be read. */
function cpuTimeUs(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + (ticksOfTree(pid) ?? Number.NaN) * TICK_US, 0);
}

function ticksOfTree(pid: number): number | undefined {
  const stat = procFile(`${pid}/stat`);
  const children = procFile(`${pid}/task/${pid}/children`);
  if (stat === undefined || children === undefined) return undefined;
  // The name in parentheses may contain spaces. These are utime, stime, cutime and cstime of proc(5).
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const own = fields.slice(11, 15).map(Number);
  // A child may end between the two reads.
  const descendants = (children.match(/\d+/g) ?? []).map((child) => ticksOfTree(Number(child)) ?? 0);
  return [...own, ...descendants].reduce((sum, ticks) => sum + ticks);
}

function procFile(path: string): string | undefined {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return undefined;
  }
}
