import { getEventListeners } from 'node:events';
import { describe, expect, it } from 'vitest';
import { sleep, within } from '../../src/ports/clock.js';
import { ManualClock } from '../support/manual-clock.js';

const never = new Promise<string>(() => undefined);

describe('sleep', () => {
  it('ends after its delay, and leaves no listener on the signal', async () => {
    const clock = new ManualClock();
    const { signal } = new AbortController();
    let hasEnded = false;
    void sleep(clock, 100, signal).then(() => (hasEnded = true));
    await clock.advance(99);
    expect(hasEnded).toBe(false);
    await clock.advance(1);
    expect([hasEnded, getEventListeners(signal, 'abort')]).toEqual([true, []]);
  });

  it('ends when the signal is aborted, before or after it began', async () => {
    const clock = new ManualClock();
    const abort = new AbortController();
    const sleeping = sleep(clock, 100, abort.signal);
    abort.abort();
    await expect(Promise.all([sleeping, sleep(clock, 100, abort.signal)])).resolves.toHaveLength(2);
  });
});

describe('within', () => {
  it('settles as the work does', async () => {
    const clock = new ManualClock();
    expect(await within(clock, 100, Promise.resolve('done'))).toBe('done');
    await expect(within(clock, 100, Promise.reject(new Error('failed')))).rejects.toThrow('failed');
  });

  it('resolves with undefined when the time is up', async () => {
    const clock = new ManualClock();
    const result = within(clock, 100, never);
    await clock.advance(100);
    expect(await result).toBeUndefined();
  });
});
