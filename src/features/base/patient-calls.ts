/** Waits out short outages on the node, for calls that clients do not retry, such as removals. */
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { type Clock, sleep } from '../../ports/clock.js';
import type { FeatureCalls } from './reserved-streams.js';

/**
 * Time for which the removal of a person waits for an index that is being built, unless its deadline is sooner. Past
 * this limit, the call fails with `UNAVAILABLE`. Repeat the removal.
 */
const INDEX_WAIT_MS_MAX = 60_000;
const LEADER_WAIT_MS = 1000;
const RETRY_MS = 500;

/** Returns calls whose `find` waits for an index that is being built. */
export function waitingForIndexes(calls: FeatureCalls, clock: Clock): FeatureCalls {
  const isBeingBuilt = ({ details }: RingfoldError) => details.isBeingBuilt !== undefined;
  const find: FeatureCalls['find'] = (request, context) =>
    retried(clock, context, INDEX_WAIT_MS_MAX, isBeingBuilt, () => calls.find(request, context));
  return { ...calls, find };
}

/** A new leader takes writes a moment before it serves reads, so a read that precedes a write waits for that. */
export function waitingForLeader<Result>(
  clock: Clock,
  context: CallContext,
  read: () => Promise<Result>,
): Promise<Result> {
  return retried(clock, context, LEADER_WAIT_MS, ({ code }) => code === 'UNAVAILABLE', read);
}

async function retried<Result>(
  clock: Clock,
  context: CallContext,
  waitMs: number,
  mayPass: (error: RingfoldError) => boolean,
  call: () => Result | Promise<Result>,
): Promise<Result> {
  const untilMs = Math.min(context.deadlineMs, clock.monotonicMs() + waitMs);
  for (;;) {
    try {
      return await call();
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      const pauseMs = error.retryAfterMs || RETRY_MS;
      if (!mayPass(error) || clock.monotonicMs() + pauseMs >= untilMs) throw thrown;
      await sleep(clock, pauseMs, context.signal);
      if (context.signal?.aborted) throw thrown;
    }
  }
}
