import { expect, it } from 'vitest';
import { type CallTimer, Overrun } from '../../src/adapters/loops/call-timer.js';
import { RememberingGuard } from '../../src/adapters/loops/remembering-guard.js';

/** A guard whose calls only say how long they would take. */
function guarded() {
  const time = { nowMs: 0, stalledMs: 0 };
  const run: CallTimer['run'] = (work, cpuMsMax) => {
    const neededMs = work();
    if (Number(neededMs) <= cpuMsMax) return neededMs;
    time.stalledMs += cpuMsMax;
    throw new Overrun('time', cpuMsMax);
  };
  const timer: CallTimer = { run, runInBatch: run, tryBatch: (work) => work() };
  const guard = new RememberingGuard(timer, { nowMs: () => time.nowMs });
  const call = (neededMs: number, input: unknown, state?: unknown, name = 'fold') =>
    guard.call(
      () => neededMs,
      () => ({ name, event: '', input, state }),
    );
  return { time, call };
}

const NEVER = Number.POSITIVE_INFINITY;

it('an input that has looped stalls the node only once, and another state or input is tried', () => {
  const { time, call } = guarded();
  for (const nowMs of [0, 1, 86_400_000]) {
    time.nowMs = nowMs;
    expect(() => call(NEVER, 'bob', 1)).toThrow('it did not return within 4 s');
  }
  expect(time.stalledMs).toBe(4000);
  expect([call(1, 'bob', 2), call(1, 'ada', 1)]).toEqual([1, 1]);
});

it('many looping inputs stall the node briefly, and other functions keep their time', () => {
  const { time, call } = guarded();
  for (let input = 0; input < 15; input++) expect(() => call(NEVER, input)).toThrow('did not return');
  expect(time.stalledMs).toBe(4000 + 2000 + 1000 + 500 + 250 + 10 * 125);
  expect(call(3000, 0, undefined, 'other')).toBe(3000);
});

it('a slow call that was stopped early gets its whole time ten minutes after the last loop', () => {
  const { time, call } = guarded();
  expect(() => call(NEVER, 'bob')).toThrow('within 4 s');
  expect(() => call(3000, 'ada')).toThrow('within 2 s');
  time.nowMs = 600_000;
  expect(call(3000, 'ada')).toBe(3000);
});
