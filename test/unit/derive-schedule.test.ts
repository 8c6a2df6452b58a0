import { beforeEach, expect, it, vi } from 'vitest';
import { RingfoldError } from '../../src/core/errors.js';
import type { Partition } from '../../src/partition/partition.js';
import { DeriveSchedule } from '../../src/service/queries/derive-schedule.js';
import { ManualClock } from '../support/manual-clock.js';
import { RecordingLogger } from '../support/recording-logger.js';

/** Where a node counts and where it has stopped to. */
const closed: number[] = [];
let outdated = new Set<number>();
const partitionOf = (number: number) =>
  ({
    number,
    reportDamage: (thrown: unknown) => RingfoldError.from(thrown),
    derived: {
      count: async () => {
        if (outdated.has(number)) throw new RingfoldError('MODEL_OUTDATED', 'for a test');
        return true;
      },
      close: () => closed.push(number),
    },
  }) as unknown as Partition;
const [first, second] = [partitionOf(1), partitionOf(2)];

let led: Partition[] = [];
let logger: RecordingLogger;
let schedule: DeriveSchedule;
let clock: ManualClock;
beforeEach(() => {
  [logger, clock] = [new RecordingLogger(), new ManualClock()];
  schedule = new DeriveSchedule({
    ...{ partitions: () => led, isAllowed: () => true, intervalMs: 1000, clock, logger },
  });
  schedule.start();
});

it('nothing is held where another node leads now', async () => {
  led = [first, second];
  await clock.advance(2000);
  expect(closed).toEqual([]);
  led = [second];
  await clock.advance(3000);
  expect(closed).toEqual([1]);
});

it('what stops a partition is logged once, until it has gone on', async () => {
  led = [first, second];
  outdated = new Set([1]);
  await clock.advance(5000);
  expect(logger.lines).toHaveLength(1);
  outdated = new Set();
  await clock.advance(1000);
  outdated = new Set([1]);
  await clock.advance(5000);
  expect(logger.lines).toHaveLength(2);
});

it('a backlog is counted before the interval is over, by one round at a time', async () => {
  const derived = { hasBacklog: false, count: vi.fn(() => new Promise(() => undefined)) };
  led = [{ derived } as unknown as Partition];
  const tick = async () => {
    schedule.tick();
    await clock.advance(1);
    return derived.count.mock.calls.length;
  };
  expect(await tick()).toBe(0);
  derived.hasBacklog = true;
  expect([await tick(), await tick()]).toEqual([1, 1]);
});
