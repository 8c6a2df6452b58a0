import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Deadlines } from '../../src/ports/deadlines.js';
import { ManualClock } from '../support/manual-clock.js';

const late = () => new Error('late');

it('ends each wait with its work or at its deadline, whichever is first', async () => {
  const durationMs = fc.integer({ min: 1, max: 8 });
  const waits = fc.array(fc.record({ startMs: durationMs, workMs: durationMs, limitMs: durationMs }));
  await fc.assert(
    fc.property(waits, async (all) => {
      const clock = new ManualClock();
      const deadlines = new Deadlines(clock);
      const ends: string[] = [];
      for (const [index, { startMs, workMs, limitMs }] of all.entries())
        clock.schedule(startMs, async () => {
          const atMs = clock.monotonicMs();
          const work = new Promise<string>((resolve) => clock.schedule(workMs - 0.5, () => resolve('done')));
          const end = await deadlines.race(atMs + limitMs, work, late).catch(({ message }) => message);
          ends[index] = `${end} ${clock.monotonicMs() - atMs}`;
        });
      await clock.advance(20);
      expect(ends).toEqual(
        all.map(({ workMs, limitMs }) => (workMs <= limitMs ? `done ${workMs - 0.5}` : `late ${limitMs}`)),
      );
    }),
    { numRuns: 50 },
  );
});

it('keeps one timer for all waits, and none once it is closed and they have ended', async () => {
  const clock = new ManualClock();
  const deadlines = new Deadlines(clock);
  const race = (work: Promise<unknown>) => deadlines.race(clock.monotonicMs() + 10, work, late);
  await expect(race(Promise.reject(new Error('failed')))).rejects.toThrow('failed');
  const stuck = expect(race(new Promise(() => undefined))).rejects.toThrow('late');
  expect(clock.timersLeft).toBe(1);
  deadlines.close();
  await clock.advance(10);
  await stuck;
  await race(Promise.resolve());
  expect(clock.timersLeft).toBe(0);
});
