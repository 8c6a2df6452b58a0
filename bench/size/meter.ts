import { setTimeout as pause } from 'node:timers/promises';
import { type ProcessUsage, usageOf } from '../process-usage.js';
import type { Job, JobCost } from './job-cost.js';

const POLL_MS = 200;
/** Servers are idle when each uses less than this share of a core for `IDLE_MS`. */
const IDLE_SHARE = 0.15;
const IDLE_MS = 1000;
const IDLE_WITHIN_MS = 120_000;

/** Adds up what a changing set of processes uses. A process that ends loses at most one poll's share. */
class Tally {
  readonly #pids: () => readonly number[];
  readonly #seen = new Map<number, ProcessUsage>();
  cpuUs = 0;
  writtenBytes = 0;
  peakMib = 0;

  constructor(pids: () => readonly number[]) {
    this.#pids = pids;
    for (const pid of pids()) {
      const usage = usageOf(pid);
      if (usage !== undefined) this.#seen.set(pid, usage);
    }
  }

  poll(): void {
    for (const pid of this.#pids()) {
      const usage = usageOf(pid);
      if (usage === undefined) continue;
      const before = this.#seen.get(pid);
      this.#seen.set(pid, usage);
      this.cpuUs += usage.cpuUs - (before?.cpuUs ?? 0);
      this.writtenBytes += usage.writtenBytes - (before?.writtenBytes ?? 0);
      this.peakMib = Math.max(this.peakMib, usage.anonymousMib);
    }
  }
}

export interface Measured {
  readonly serverPids: readonly number[];
  readonly commandPids: readonly number[];
  /** False in a small run, which measures nothing and so waits for nothing. */
  readonly awaitsIdle: boolean;
}

/**
 * Runs a job, and returns its cost. The servers' work counts until they are idle again, so that a job pays for the
 * compactions that it causes, and the next job does not.
 */
export async function measure<Context extends Measured>(
  job: Job<Context>,
  context: Context,
): Promise<JobCost> {
  await job.prepare?.(context);
  await untilIdle(context);
  const cost = await costOf(job, context);
  await job.check?.(context);
  return cost;
}

async function costOf<Context extends Measured>(job: Job<Context>, context: Context): Promise<JobCost> {
  const servers = new Tally(() => context.serverPids);
  const commands = new Tally(() => context.commandPids);
  const poller = setInterval(() => {
    servers.poll();
    commands.poll();
  }, POLL_MS);
  try {
    const [ownBefore, startedAtMs] = [process.cpuUsage(), performance.now()];
    const done = await job.run(context);
    const seconds = (performance.now() - startedAtMs) / 1000;
    const { user, system } = process.cpuUsage(ownBefore);
    await untilIdle(context);
    servers.poll();
    return {
      job: job.title,
      unit: job.unit,
      ...done,
      seconds,
      serversCpuUs: servers.cpuUs / done.count,
      callersCpuUs: (user + system + commands.cpuUs) / done.count,
      writtenBytes: servers.writtenBytes / done.count,
      serverPeakMib: servers.peakMib,
      commandPeakMib: commands.peakMib,
    };
  } finally {
    clearInterval(poller);
  }
}

async function untilIdle(context: Measured): Promise<void> {
  const deadlineMs = performance.now() + IDLE_WITHIN_MS;
  while (context.awaitsIdle && performance.now() < deadlineMs) {
    const servers = new Tally(() => context.serverPids);
    await pause(IDLE_MS);
    servers.poll();
    if (servers.cpuUs < IDLE_SHARE * IDLE_MS * 1000 * context.serverPids.length) return;
  }
}
