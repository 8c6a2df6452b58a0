import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { watchCaller } from '../../src/core/call-end.js';
import type { RingfoldError } from '../../src/core/errors.js';
import { Cancellation } from '../../src/lib/async/cancellation.js';
import { KeyedQueue } from '../../src/lib/async/keyed-queue.js';
import { Semaphore } from '../../src/lib/async/semaphore.js';
import { TimeSlice } from '../../src/ports/time-slice.js';
import { ManualClock } from '../support/manual-clock.js';

const NEVER = Number.POSITIVE_INFINITY;
const FATES = ['stays', 'cancels', 'has cancelled', 'expires'] as const;
const OUTCOMES = {
  stays: 'waiting',
  cancels: 'CANCELLED',
  'has cancelled': 'CANCELLED',
  expires: 'DEADLINE_EXCEEDED',
};

const QUEUES: Record<string, () => Semaphore['run']> = {
  semaphore() {
    const semaphore = new Semaphore(1);
    return (task, watch) => semaphore.run(task, watch);
  },
  'keyed queue'() {
    const queue = new KeyedQueue();
    return (task, watch) => queue.run('ada', task, watch);
  },
};

it.each(Object.keys(QUEUES))(
  'a call leaves a %s when its caller goes, and the others keep their order',
  (name) =>
    fc.assert(
      fc.asyncProperty(fc.array(fc.constantFrom(...FATES)), async (fates) => {
        const clock = new ManualClock();
        const run = QUEUES[name]!();
        const holder = Promise.withResolvers<void>();
        void run(() => holder.promise);
        const started: number[] = [];
        const outcomes = fates.map(() => 'waiting');
        const calls = fates.map((fate, at) => {
          const cancellation = new Cancellation();
          if (fate === 'has cancelled') cancellation.cancel();
          const deadlineMs = clock.monotonicMs() + (fate === 'expires' ? 100 : 1000);
          const call = run(async () => started.push(at), watchCaller({ cancellation, deadlineMs }, clock));
          if (fate === 'cancels') cancellation.cancel();
          return call.catch(({ code }: RingfoldError) => outcomes.splice(at, 1, code));
        });
        await clock.advance(100);
        expect(outcomes).toEqual(fates.map((fate) => OUTCOMES[fate]));
        expect(started).toEqual([]);

        holder.resolve();
        await Promise.all(calls);
        expect(started).toEqual([...fates.keys()].filter((at) => fates[at] === 'stays'));
        expect(clock.timersLeft).toBe(0);
        expect(await run(async () => 'free')).toBe('free');
      }),
      { numRuns: 30 },
    ),
);

it('a task that has started keeps its turn and its result when its caller goes', async () => {
  const clock = new ManualClock();
  const queue = new KeyedQueue();
  const cancellation = new Cancellation();
  const steps: string[] = [];
  void queue.run('ada', async () => undefined);
  const write = async () => {
    cancellation.cancel();
    await clock.advance(0);
    return steps.push('write');
  };
  const written = queue.run('ada', write, watchCaller({ cancellation, deadlineMs: NEVER }, clock));
  await queue.run('ada', async () => steps.push('next'));
  expect([await written, steps, queue.isBusy('ada')]).toEqual([1, ['write', 'next'], false]);
});

it('work takes no further step if its caller has gone while it waited for one', async () => {
  const cancellation = new Cancellation();
  const step = new TimeSlice(new ManualClock(), 'scan', {
    principal: '',
    deadlineMs: NEVER,
    cancellation,
  }).next();
  cancellation.cancel();
  await expect(step).rejects.toMatchObject({ code: 'CANCELLED' });
});
