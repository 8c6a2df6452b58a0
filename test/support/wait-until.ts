import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';

/** Most conditions come true within a few turns of the event loop. Spinning longer takes a processor from the nodes. */
const SPIN_MS = 5;
const POLL_INTERVAL_MS = 1;

/** Polls a condition, and fails if it does not come true in time. */
export async function waitUntil(
  condition: () => boolean | Promise<boolean>,
  what: string | (() => string) = 'the condition',
  withinMs = 10_000,
): Promise<void> {
  const startedMs = performance.now();
  while (!(await condition())) {
    const waitedMs = performance.now() - startedMs;
    if (waitedMs > withinMs)
      throw new Error(`${typeof what === 'string' ? what : what()} did not come true in ${withinMs} ms`);
    await (waitedMs < SPIN_MS ? nextTurn() : pause(POLL_INTERVAL_MS));
  }
}
