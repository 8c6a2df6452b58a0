import { afterPromises } from '../../src/adapters/system-clock.js';
import { type EventLoop, Scheduler } from '../../src/ports/scheduler.js';

/** A scheduler for which each look at the time is one step, so that work yields at the same places in every run. */
export function countingScheduler(stepsPerMs = 128, loop: Partial<EventLoop> = {}): Scheduler {
  let stepCount = 0;
  return new Scheduler({
    workMs: () => ++stepCount / stepsPerMs,
    defer: (task) => void setImmediate(task),
    afterPromises,
    ...loop,
  });
}
