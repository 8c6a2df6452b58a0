import type { Cancel, Clock } from '../ports/clock.js';

/** The longest delay a timer of Node takes; it runs anything longer at once. */
const TIMER_DELAY_MS_MAX = 2 ** 31 - 1;

/** The clocks of this machine. */
export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  cpuMs: () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  schedule,
  // The task runs after the I/O callbacks that are ready now.
  defer: (task) => void setImmediate(task),
};

function schedule(delayMs: number, task: () => void): Cancel {
  let timer: NodeJS.Timeout | undefined;
  const arm = (remainingMs: number): void => {
    const stepMs = Math.min(remainingMs, TIMER_DELAY_MS_MAX);
    timer = setTimeout(() => (remainingMs > stepMs ? arm(remainingMs - stepMs) : task()), stepMs);
  };
  // A deadline may have passed, and Node.js 24 warns of a negative delay.
  arm(Math.max(0, delayMs));
  return () => clearTimeout(timer);
}
