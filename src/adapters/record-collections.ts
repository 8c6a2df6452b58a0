import { PerformanceObserver } from 'node:perf_hooks';
import type { Cancel } from '../ports/clock.js';
import type { Scheduler } from '../ports/scheduler.js';

/** Records the pauses of the garbage collector, so that the log can name them as the cause of a long turn. */
export function recordCollections(scheduler: Scheduler): Cancel {
  const observer = new PerformanceObserver((entries) => {
    for (const { duration } of entries.getEntries())
      scheduler.recordSince('garbageCollection', scheduler.mark() - duration);
  });
  observer.observe({ entryTypes: ['gc'] });
  return () => observer.disconnect();
}
