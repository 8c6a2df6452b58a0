import { expect, it } from 'vitest';
import { Pacer } from '../../../src/partition/consumers/loop-pacer.js';
import type { PartitionCopy } from '../../../src/partition/partition-copy.js';
import { PartitionScope } from '../../../src/partition/partition-scope.js';
import { ManualClock } from '../../support/manual-clock.js';

it.each([
  { loop: 'wakes itself', isWaking: true, delayMs: 1000, expected: 550 },
  { loop: 'is always overdue', isWaking: false, delayMs: -5, expected: 101 },
  { loop: 'waits for a rounding error', isWaking: false, delayMs: 1e-9, expected: 101 },
])('a loop that $loop runs $expected rounds in 100 ms', async ({ isWaking, delayMs, expected }) => {
  const clock = new ManualClock();
  const { signal } = new AbortController();
  const pacer = new Pacer(
    new PartitionScope({ clock, keys: {}, signal, restoration: {} } as unknown as PartitionCopy),
  );
  let rounds = 0;
  void (async () => {
    while (++rounds < 10_000) {
      if (isWaking) pacer.wake();
      await pacer.nextRound(delayMs);
    }
  })();
  await clock.advance(0);
  await clock.advance(100);
  expect(rounds).toBe(expected);
});
