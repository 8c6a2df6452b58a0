import { expect, it } from 'vitest';
import { SharedTimeSlice } from '../../../src/partition/views/shared-time-slice.js';

it.each([
  { othersMs: 0, sliceMs: 1 },
  { othersMs: 3, sliceMs: 3 },
  { othersMs: 50, sliceMs: 4 },
])(
  'views get $sliceMs ms of a turn in which other work takes $othersMs ms',
  async ({ othersMs, sliceMs }) => {
    let nowMs = 0;
    const deferred: (() => void)[] = [];
    const slice = new SharedTimeSlice({
      monotonicMs: () => nowMs,
      defer: (task) => void deferred.push(task),
    });
    // The second partition waits through the first one's slice, which is not other work.
    for (const turn of [slice.next(), slice.next()]) {
      nowMs += othersMs;
      deferred.shift()!();
      await turn;
      const beganAtMs = nowMs;
      while (!slice.isOver) nowMs++;
      expect(nowMs - beganAtMs).toBe(sliceMs);
    }
  },
);
