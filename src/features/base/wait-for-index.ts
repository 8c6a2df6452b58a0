import { RingfoldError } from '../../core/errors.js';
import { type Clock, sleep } from '../../ports/clock.js';
import type { FeatureCalls } from './reserved-streams.js';

/**
 * Time for which the removal of a person waits for an index that is being built, unless its deadline is sooner. Past
 * this limit, the call fails with `UNAVAILABLE`. Repeat the removal.
 */
const INDEX_WAIT_MS_MAX = 60_000;
const RETRY_MS = 500;

/** Returns calls whose `find` waits for an index that is being built. They are for a call that clients do not retry. */
export function waitingForIndexes(calls: FeatureCalls, clock: Clock): FeatureCalls {
  const find: FeatureCalls['find'] = async (request, context) => {
    const untilMs = Math.min(context.deadlineMs, clock.monotonicMs() + INDEX_WAIT_MS_MAX);
    for (;;) {
      try {
        return await calls.find(request, context);
      } catch (thrown) {
        const { details, retryAfterMs = RETRY_MS } = RingfoldError.from(thrown);
        if (details.isBeingBuilt === undefined || clock.monotonicMs() + retryAfterMs >= untilMs) throw thrown;
        await sleep(clock, retryAfterMs, context.signal);
        if (context.signal?.aborted) throw thrown;
      }
    }
  };
  return { ...calls, find };
}
