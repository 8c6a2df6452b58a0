import { type Sample, startSample } from './cpu-time.js';
import type { Operation } from './peers/peer.js';

export interface LoopTimes {
  /** Answers in this time do not count. */
  readonly warmUpMs: number;
  readonly durationMs: number;
}

/** Makes each loop go on with the next customer, so that none finds just the previous loop's customers in a cache. */
export function continuing({ how, call }: Operation): Operation {
  let next = 0;
  return { how, call: () => call(next++) };
}

/**
 * A closed loop: each caller calls again when it has its answer. The sample starts with the first answer after the
 * warm-up, and goes on past its time until every caller could have had an answer that counts.
 * @param pids the servers whose CPU time counts
 */
export async function sampleLoop(
  { call }: Operation,
  callers: number,
  { warmUpMs, durationMs }: LoopTimes,
  pids: readonly number[],
): Promise<Sample> {
  let untilMs = performance.now() + warmUpMs;
  let next = 0;
  let counted = 0;
  let endSample: ((calls: number) => Sample) | undefined;
  let sample: Sample | undefined;
  const caller = async () => {
    while (sample === undefined) {
      await call(next++);
      const isDue = performance.now() >= untilMs;
      if (endSample !== undefined) {
        if (++counted >= callers && isDue) sample ??= endSample(counted);
      } else if (isDue) {
        endSample = startSample(pids);
        untilMs = performance.now() + durationMs;
      }
    }
  };
  await Promise.all(Array.from({ length: callers }, caller));
  return sample!;
}

export async function callsPerSecond(
  operation: Operation,
  callers: number,
  times: LoopTimes,
): Promise<number> {
  return (await sampleLoop(operation, callers, times, [])).perSecond;
}
