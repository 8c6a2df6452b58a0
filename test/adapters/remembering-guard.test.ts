import { expect, it } from 'vitest';
import { type CallTimer, Overrun } from '../../src/adapters/loops/call-timer.js';
import { RememberingGuard } from '../../src/adapters/loops/remembering-guard.js';
import { thrownBy } from '../support/thrown-by.js';

/** A guard whose calls only say how long they would take. */
function guarded() {
  const time = { nowMs: 0, stalledMs: 0 };
  const run: CallTimer['run'] = (work, cpuMsMax) => {
    const neededMs = work();
    if (Number(neededMs) <= cpuMsMax) return neededMs;
    time.stalledMs += cpuMsMax;
    throw new Overrun('time', cpuMsMax);
  };
  const timer: CallTimer = { run, runOnce: run, runInBatch: run, tryBatch: (work) => work() };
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
    expect(() => call(NEVER, 'bob', 1)).toThrow('it did not return within 2 s');
  }
  expect(time.stalledMs).toBe(2000);
  expect([call(1, 'bob', 2), call(1, 'ada', 1)]).toEqual([1, 1]);
});

it('many looping inputs stall the node briefly, and other functions keep their time', () => {
  const { time, call } = guarded();
  for (const input of [0, 1, 2, 3, 1, 2, 3]) expect(() => call(NEVER, input)).toThrow();
  expect(time.stalledMs).toBe(2000 + 3 * 125);
  expect(call(1900, 0, undefined, 'other')).toBe(1900);
});

it('a slow call never counts as a loop, and gets its whole time after the rest', () => {
  const { time, call } = guarded();
  expect(() => call(NEVER, 'bob')).toThrow('within 2 s');
  for (const input of ['ada', 'ada', 'cy'])
    expect(thrownBy(() => call(1900, input)).code).toBe('UNAVAILABLE');
  time.nowMs = 4000;
  expect(call(1900, 'ada')).toBe(1900);
  expect(() => call(NEVER, 'dee')).toThrow('within 2 s');
  time.nowMs += 7999;
  expect(thrownBy(() => call(1900, 'cy')).code).toBe('UNAVAILABLE');
  time.nowMs += 1;
  expect(call(1900, 'cy')).toBe(1900);
});
