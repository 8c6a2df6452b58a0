import { usageOf } from './process-usage.js';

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
  return pids.reduce((sum, pid) => sum + (usageOf(pid)?.cpuUs ?? Number.NaN), 0);
}
