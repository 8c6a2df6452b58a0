import type { Cancel, Clock } from '../ports/clock.js';
import { Scheduler } from '../ports/scheduler.js';

/** The longest delay a timer of Node takes; it runs anything longer at once. */
const TIMER_DELAY_MS_MAX = 2 ** 31 - 1;

/** Read once, because a test may fake it later, and a lost tick would stop the node's scheduler for good. */
const { nextTick } = process;

/** The clocks of this machine. */
export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  cpuMs: () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  idleMs: () => performance.nodeTiming.idleTime,
  schedule,
  defer,
  scheduler: new Scheduler({ workMs: () => performance.now(), defer, afterPromises }),
};

/** The task runs after the I/O callbacks that are ready now. */
function defer(task: () => void): void {
  setImmediate(task);
}

/** Node.js runs a tick that a promise callback has queued only when no such callback is left. */
export function afterPromises(task: () => void): void {
  void Promise.resolve(task).then(nextTick);
}

function schedule(delayMs: number, task: () => void): Cancel {
  let timer: NodeJS.Timeout | undefined;
  const arm = (remainingMs: number): void => {
    const stepMs = Math.min(remainingMs, TIMER_DELAY_MS_MAX);
    timer = setTimeout(() => (remainingMs > stepMs ? arm(remainingMs - stepMs) : task()), stepMs);
  };
  // A deadline may have passed, and Node.js warns of a negative delay.
  arm(Math.max(0, delayMs));
  return () => clearTimeout(timer);
}
