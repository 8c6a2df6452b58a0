import { expect, it } from 'vitest';
import type { AdmissionPlace } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import {
  AdmissionQueue,
  type AdmissionRequest,
} from '../../../src/features/base/admission/admission-queue.js';
import { CustomerLocks } from '../../../src/features/base/admission/customer-locks.js';
import { ADMISSION_LIMITS } from '../../../src/features/base/admission/limits.js';
import { sleep } from '../../../src/ports/clock.js';
import { ManualClock } from '../../support/manual-clock.js';

const { callsMin, callsMax, waitingBytesMax, stalledMsMax } = ADMISSION_LIMITS;
const STEPS = 5;
type Work = (place: AdmissionPlace, deadlineMs: number) => Promise<unknown>;
const forever: Work = () => new Promise(() => {});
const instant: Work = async () => {};

class BusyClock extends ManualClock {
  idleMs(): number {
    return 0;
  }
}

function open(clock = new ManualClock()) {
  const queue = new AdmissionQueue(clock, 'reports', callsMin, callsMax);
  const results: Record<string, number> = {};
  const sendOne = async (work: Work, given: Partial<AdmissionRequest> = {}) => {
    const request = {
      deadlineMs: clock.monotonicMs() + 10_000,
      sizeBytes: () => 0,
      isCancelled: () => false,
      ...given,
    };
    const result = await queue
      .run(request, (place) => work(place, request.deadlineMs))
      .then(
        () => 'stored',
        ({ code }) => code,
      );
    results[result] = (results[result] ?? 0) + 1;
  };
  const send = (count: number, ...call: Parameters<typeof sendOne>) => {
    for (let sent = 0; sent < count; sent++) void sendOne(...call);
  };
  const inSteps =
    (stepMs: () => number): Work =>
    async (place, deadlineMs) => {
      for (let step = 0; step < STEPS; step++) {
        place.recordStep();
        await sleep(clock, stepMs());
        if (clock.monotonicMs() > deadlineMs) throw new RingfoldError('DEADLINE_EXCEEDED', 'too late');
      }
    };
  let busyUntilMs = 0;
  /** Calls whose steps take turns on one processor. */
  const costing = (callMs: number) =>
    inSteps(() => {
      busyUntilMs = Math.max(busyUntilMs, clock.monotonicMs()) + callMs / STEPS;
      return busyUntilMs - clock.monotonicMs();
    });
  return { clock, queue, results, send, sendOne, inSteps, costing };
}

it.each([
  { capacity: 640, timeMs: 10_000 },
  { capacity: 400, timeMs: 4000 },
])(
  'a burst of four times $capacity stores most of that capacity within $timeMs ms',
  async ({ capacity, timeMs }) => {
    const { clock, results, send, costing } = open();
    send(4 * capacity, costing(timeMs / capacity), { deadlineMs: clock.monotonicMs() + timeMs });
    await clock.advance(timeMs);
    expect(results.stored).toBeGreaterThan(0.8 * capacity);
    expect(results.RESOURCE_EXHAUSTED).toBe(4 * capacity - results.stored!);
  },
);

it('checks a long queue less often, but refuses its oldest calls in time', async () => {
  const { clock, results, send } = open(new BusyClock());
  let checkCount = 0;
  let hasLeft = false;
  send(callsMin, forever);
  send(10, instant, { deadlineMs: clock.monotonicMs() + 200 });
  send(5000, instant, { isCancelled: () => ++checkCount < 0 });
  send(1, instant, { isCancelled: () => hasLeft });
  hasLeft = true;
  await clock.advance(199);
  expect(results).toEqual({ RESOURCE_EXHAUSTED: 10 });
  await clock.advance(500);
  expect(results.CANCELLED).toBe(1);
  expect(checkCount).toBeLessThan(3 * 5000);
});

it('slow steps on a busy node are not taken for stalls', async () => {
  const { clock, results, send, costing } = open(new BusyClock());
  send(4 * 150, costing(10_000 / 150));
  await clock.advance(10_000);
  expect(results.stored).toBeGreaterThan(0.7 * 150);
});

it('a busy node also takes the places of stalled calls', async () => {
  const { clock, results, send } = open(new BusyClock());
  send(callsMin, forever);
  send(1, instant);
  await clock.advance(1000);
  expect(results).toEqual({ stored: 1 });
});

it('a lasting overload stores about the capacity', async () => {
  const { clock, results, send, costing } = open();
  for (let tenth = 0; tenth < 400; tenth++) {
    send(20, costing(20));
    await clock.advance(100);
  }
  expect(results.stored).toBeGreaterThan(0.9 * 2000);
});

it.each([20, 100, 400])(
  'all of 200 callers soon run at once if each step waits %i ms for a disk',
  async (syncMs) => {
    const { clock, queue, sendOne, inSteps } = open();
    const repeat = (): Promise<void> => sendOne(inSteps(() => syncMs)).then(repeat);
    for (let caller = 0; caller < 200; caller++) void repeat();
    await clock.advance(5.5 * STEPS * syncMs);
    expect(queue.numbers.runningCalls).toBe(200);
  },
);

it('a busy node with a very slow disk runs far more calls than it has places', async () => {
  const { clock, results, sendOne, inSteps } = open(new BusyClock());
  const repeat = (): Promise<void> => sendOne(inSteps(() => 450)).then(repeat);
  for (let caller = 0; caller < 128; caller++) void repeat();
  await clock.advance(6 * STEPS * 450);
  expect(results.stored).toBeGreaterThan(2 * 6 * callsMin);
});

it('a call is refused well before its deadline, even without an estimate', async () => {
  const { clock, results, send } = open();
  send(2000, forever);
  await clock.advance(9500);
  expect(results.RESOURCE_EXHAUSTED).toBeGreaterThan(0);
});

it('a lone call starts at once, without a timer and without being measured', () => {
  const { clock, queue, send } = open();
  send(1, forever, { sizeBytes: () => expect.unreachable() });
  expect([queue.numbers.runningCalls, clock.timersLeft]).toEqual([1, 0]);
});

it('quick calls raise the number that run at once only to its limit', async () => {
  const { queue, send, sendOne } = open();
  for (let call = 0; call < 2 * callsMax; call++) await sendOne(instant);
  send(callsMax + 1, forever);
  expect(queue.numbers).toMatchObject({ runningCalls: callsMax, waitingCalls: 1 });
});

it('stalled calls give their places to the oldest that wait', async () => {
  const { clock, send } = open();
  const started: number[] = [];
  send(callsMin, forever);
  for (const number of [1, 2, 3]) send(1, async () => started.push(number));
  await clock.advance(stalledMsMax - 1);
  expect(started).toEqual([]);
  await clock.advance(1);
  expect([started, clock.timersLeft]).toEqual([[1, 2, 3], 0]);
});

it('the calls after a long stall are not refused for it', async () => {
  const { clock, results, send, costing } = open();
  send(callsMin, () => sleep(clock, 9000));
  await clock.advance(9000);
  send(100, costing(1));
  await clock.advance(500);
  send(100, costing(1), { deadlineMs: clock.monotonicMs() + 500 });
  await clock.advance(500);
  expect(results).toEqual({ stored: callsMin + 200 });
});

it('calls behind a busy customer let others pass, and do nothing after their deadline', async () => {
  const { clock, results, send } = open();
  const locks = new CustomerLocks(clock);
  send(100, (place, deadlineMs) =>
    locks.run('busy', { principal: '', deadlineMs, place }, () => sleep(clock, 10_000)),
  );
  send(1, instant);
  await clock.advance(0);
  expect(results).toEqual({ stored: 1 });
  await clock.advance(10_000);
  expect(results).toEqual({ stored: 2, DEADLINE_EXCEEDED: 99 });
});

it('a large batch leaves places for others', () => {
  const { queue, send } = open();
  send(1, forever, { items: 20_000 });
  send(1, forever);
  send(5, forever, { items: 20_000 });
  expect(queue.numbers).toMatchObject({ runningCalls: 4, waitingCalls: 3 });
});

it('a full queue refuses, and a call that is never repeated displaces the newest other one', async () => {
  const { clock, queue, send } = open();
  const started: string[] = [];
  send(callsMin, forever);
  for (const name of ['first', 'second', 'third', 'never repeated'])
    send(1, async () => started.push(name), {
      sizeBytes: () => 0.4 * waitingBytesMax,
      isRefusedLast: name === 'never repeated',
    });
  await clock.advance(stalledMsMax);
  expect(started).toEqual(['first', 'never repeated']);
  expect(queue.numbers).toMatchObject({ waitingBytes: 0, refusals: { full: 2 } });
});

it('a cancelled call leaves the queue, and a stop keeps only those that are never repeated', async () => {
  const { clock, queue, results, send } = open();
  let isCancelled = false;
  send(callsMin, forever);
  send(1, instant, { isCancelled: () => isCancelled });
  send(2, instant);
  send(1, instant, { isRefusedLast: true });
  isCancelled = true;
  await clock.advance(stalledMsMax / 2);
  expect(results).toEqual({ CANCELLED: 1 });
  queue.close();
  await clock.advance(stalledMsMax);
  expect([results, clock.timersLeft]).toEqual([{ CANCELLED: 1, UNAVAILABLE: 2, stored: 1 }, 0]);
});

it('a stop waits for the calls that are never repeated, and counts those that it must leave', async () => {
  const { clock, queue, results, send, costing } = open();
  send(1, forever);
  send(100, costing(80), { isRefusedLast: true });
  queue.close();
  const drained = queue.drain();
  await clock.advance(ADMISSION_LIMITS.drainingMsMax);
  expect([await drained, results]).toEqual([1, { stored: 100 }]);
});
