import { expect, it, onTestFinished, vi } from 'vitest';
import { BackOff } from '../../../src/tools/forward/back-off.js';
import { parseRetryAfter } from '../../../src/tools/forward/receiver.js';
import { RefusalCounts } from '../../../src/tools/forward/refusal-counts.js';

it('sends one or two requests a minute during three days of outage, and all messages after it', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const minutes = 3 * 24 * 60;
  const backOff = new BackOff(new AbortController().signal);
  let isUp = false;
  let requests = 0;
  let accepted = 0;
  const send = async () => {
    for (let isAccepted = false; !isAccepted; requests++) {
      const permit = await backOff.acquire();
      isAccepted = isUp;
      if (isAccepted) backOff.succeed(permit);
      else backOff.fail(permit);
      backOff.release(permit);
    }
    accepted++;
  };
  for (let count = 0; count < 16; count++) void send();
  await vi.advanceTimersByTimeAsync(minutes * 60_000);
  expect(requests).toBeGreaterThan(1.1 * minutes);
  expect(requests).toBeLessThan(2 * minutes);
  isUp = true;
  await vi.advanceTimersByTimeAsync(60_000);
  expect(accepted).toBe(16);
});

it('blames a message for a failure only if others were accepted meanwhile', () => {
  const counts = new RefusalCounts();
  expect([5, 5, 5, 6, 6, 9].map((accepted) => counts.add('key', 'failed', accepted))).toEqual([
    0, 0, 0, 1, 1, 2,
  ]);
});

it.each([
  ['120', undefined, 120_000],
  ['Thu, 01 Jan 2026 00:01:00 GMT', undefined, 60_000],
  ['Thu, 01 Jan 2026 05:01:00 GMT', 'Thu, 01 Jan 2026 05:00:00 GMT', 60_000],
  ['86401', undefined, 86_400_000],
  ['0', undefined, undefined],
  ['-5', undefined, undefined],
  ['soon', undefined, undefined],
])('reads Retry-After: %s', (text, date, delayMs) => {
  expect(parseRetryAfter({ 'retry-after': text, date }, Date.UTC(2026, 0, 1))).toBe(delayMs);
});
