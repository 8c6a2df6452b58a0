import { describe, expect, it } from 'vitest';
import type { JobObserver } from '../../../src/partition/jobs.js';
import { DIVIDED_ROUND_MS_MIN, Rounds, TURNS_SPAN_MS_MAX } from '../../../src/partition/rounds.js';
import { Cluster } from '../../scenarios/support/cluster.js';
import { ManualClock } from '../../support/manual-clock.js';

const PARTITIONS = Array.from({ length: 64 }, (_, partition) => partition);
const ROUNDS_MAX = 10;

/** Runs its timers `skewMs` late. */
class SkewedClock extends ManualClock {
  skewMs = (_delayMs: number) => 0;

  override schedule(delayMs: number, task: () => void) {
    return super.schedule(delayMs + this.skewMs(delayMs), task);
  }
}

/** Starts a job on each partition, and returns the times at which each one's rounds begin. */
function startJobs(clock: ManualClock, intervalMs: number, partitions = PARTITIONS) {
  const rounds = new Rounds(clock);
  const startMs = clock.monotonicMs();
  const timesMs = partitions.map((): number[] => []);
  partitions.forEach(async (partition, at) => {
    for (let round = 0; round < ROUNDS_MAX; round++) {
      await rounds.next(intervalMs, partition);
      timesMs[at]!.push(clock.monotonicMs() - startMs);
    }
  });
  return { rounds, timesMs };
}

function mostAtOnce(timesMs: readonly number[]): number {
  return Math.max(...timesMs.map((timeMs) => timesMs.filter((other) => other === timeMs).length));
}

describe('partitions', () => {
  it.each([1, 2, 3, 4, 5])('take turns if the node leads one in %i', async (nodeCount) => {
    const clock = new ManualClock();
    const led = PARTITIONS.filter((partition) => partition % nodeCount === 0);
    const { timesMs } = startJobs(clock, 1000, led);
    await clock.advance(3000);
    for (const [firstMs, ...laterMs] of timesMs) expect(laterMs).toEqual([firstMs! + 1000, firstMs! + 2000]);
    expect(mostAtOnce(timesMs.flat())).toBeLessThanOrEqual(3);
  });

  it('keep their turns after a pause of the process', async () => {
    const clock = new SkewedClock();
    const resumesAtMs = clock.monotonicMs() + 2500;
    clock.skewMs = (delayMs) => Math.max(0, resumesAtMs - clock.monotonicMs() - delayMs);
    const { timesMs } = startJobs(clock, 1000);
    await clock.advance(3500);
    for (const times of timesMs) expect(times).toEqual([2500, expect.any(Number)]);
    expect(mostAtOnce(timesMs.map((times) => times[1]!))).toBeLessThanOrEqual(3);
  });

  it('have one turn in each round if timers run early', async () => {
    const clock = new SkewedClock();
    clock.skewMs = () => -1;
    const { timesMs } = startJobs(clock, 1000);
    await clock.advance(3000);
    for (const times of timesMs) expect(times).toHaveLength(3);
  });

  it('begin a short round together, a whole interval after the first has asked', async () => {
    const clock = new ManualClock();
    const { timesMs } = startJobs(clock, DIVIDED_ROUND_MS_MIN - 1);
    await clock.advance(DIVIDED_ROUND_MS_MIN);
    expect(timesMs).toEqual(PARTITIONS.map(() => [DIVIDED_ROUND_MS_MIN - 1]));
  });

  it('take their turns at the end of a long round', async () => {
    const clock = new ManualClock();
    const { timesMs } = startJobs(clock, 60_000);
    await clock.advance(60_000);
    expect(timesMs.flat()).toHaveLength(PARTITIONS.length);
    expect(Math.min(...timesMs.flat())).toBeGreaterThan(60_000 - TURNS_SPAN_MS_MAX);
  });

  it('leave no timer once the rounds are cancelled', () => {
    const clock = new ManualClock();
    startJobs(clock, 1000).rounds.cancel();
    expect(clock.timersLeft).toBe(0);
  });
});

it.each(['views', 'expiry'])("a node's partitions begin the job %s at different times", async (name) => {
  const wokenAtMs = new Map<number, number>();
  const jobObserver: JobObserver = {
    observe(job, partition, operation) {
      if (job === name && operation === 'sleep') wokenAtMs.set(partition, node.clock.monotonicMs());
      return undefined;
    },
  };
  const cluster = new Cluster({
    settings: { partitions: 4, deriveIntervalMs: 1000 },
    parts: { jobObserver },
  });
  const [node] = await cluster.start('a');
  await cluster.pass(3000);
  expect(new Set(wokenAtMs.values()).size).toBe(4);
});
