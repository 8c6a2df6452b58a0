import type { Scheduler } from './scheduler.js';

/** Time as an input. Production reads the system's clocks, tests and simulations a hand-driven one. */
export interface Clock {
  /** The date in milliseconds since 1970-01-01 UTC. May jump. In a cluster, a majority can correct it. */
  nowMs(): number;
  /** The machine's own wall clock, which nothing corrects. Leases detect a sleep by it. If absent, it is `nowMs`. */
  wallMs?(): number;
  /** Never goes back; for durations and deadlines on this node. */
  monotonicMs(): number;
  /** The CPU time that this process has used. If absent, the process is assumed to have a processor to itself. */
  cpuMs?(): number;
  /** The time for which the main thread has had nothing to do. If absent, work is assumed to take no time. */
  idleMs?(): number;
  /** Runs `task` once after `delayMs` unless cancelled. */
  schedule(delayMs: number, task: () => void): Cancel;
  /** Runs `task` after the work that is waiting in the event loop, so that one turn's work can be batched. */
  defer(task: () => void): void;
  /** Shares the thread among long work. All clocks of a thread have the same one. */
  readonly scheduler: Scheduler;
}

export type Cancel = () => void;

export function wallMsOf(clock: Clock): number {
  return clock.wallMs?.() ?? clock.nowMs();
}

export function cpuMsOf(clock: Clock): number {
  return clock.cpuMs?.() ?? clock.monotonicMs();
}

/** Resolves after `delayMs`, or as soon as `signal` is aborted. Never rejects: check the signal afterwards. */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const wake = () => {
      cancel();
      signal?.removeEventListener('abort', wake);
      resolve();
    };
    const cancel = clock.schedule(delayMs, wake);
    signal?.addEventListener('abort', wake);
  });
}

/** Settles as `work` does, or resolves with undefined after `timeoutMs`, which may be infinite. The work goes on. */
export function within<Result>(
  clock: Clock,
  timeoutMs: number,
  work: Promise<Result>,
): Promise<Result | undefined> {
  if (!Number.isFinite(timeoutMs)) return work;
  return new Promise((resolve, reject) => {
    const cancel = clock.schedule(timeoutMs, () => resolve(undefined));
    work.finally(cancel).then(resolve, reject);
  });
}

/** A clock that does not measure idle time counts as always idle. */
export function idleMsOf(clock: Clock): number {
  return clock.idleMs?.() ?? clock.monotonicMs();
}
