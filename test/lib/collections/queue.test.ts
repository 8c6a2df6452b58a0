import { strictEqual } from 'node:assert';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Semaphore } from '../../../src/lib/async/semaphore.js';
import { WakeUp } from '../../../src/lib/async/wake-up.js';
import { Queue } from '../../../src/lib/collections/queue.js';

describe('a queue', () => {
  it('takes what fits and refuses one more', () => {
    const queue = new Queue<number>(2);
    expect([queue.push(1), queue.push(2), queue.push(3)]).toEqual([true, true, false]);
    expect([queue.shift(), queue.shift(), queue.shift()]).toEqual([1, 2, undefined]);
  });

  it('behaves as an array does, whatever is done to it', async () => {
    const step = fc.oneof(
      { weight: 10, arbitrary: fc.record({ push: fc.nat() }) },
      { weight: 8, arbitrary: fc.constant('shift' as const) },
      { weight: 1, arbitrary: fc.record({ truncate: fc.nat(700) }) },
      { weight: 1, arbitrary: fc.constant('keep even' as const) },
    );
    await fc.assert(
      fc.property(fc.array(step, { size: 'max', maxLength: 3000 }), (steps) => {
        const queue = new Queue<number>();
        let oracle: number[] = [];
        // For these many steps, `expect` would take far longer than the queue.
        for (const one of steps) {
          if (one === 'shift') strictEqual(queue.shift(), oracle.shift());
          else if (one === 'keep even') {
            oracle = oracle.filter((item) => item % 2 === 0);
            queue.replace(queue.slice().filter((item) => item % 2 === 0));
          } else if ('push' in one) {
            oracle.push(one.push);
            queue.push(one.push);
          } else {
            oracle = oracle.slice(0, one.truncate);
            queue.truncate(one.truncate);
          }
          strictEqual(queue.size, oracle.length);
          strictEqual(queue.first, oracle[0]);
          const middle = oracle.length >> 1;
          strictEqual(queue.at(middle), oracle[middle]);
        }
        expect(queue.slice()).toEqual(oracle);
        expect(queue.slice(1, 3)).toEqual(oracle.slice(1, 3));
      }),
      { numRuns: 50 },
    );
  });
});

describe('a semaphore', () => {
  it('lets so many run at once, and the next when one has ended, even by an error', async () => {
    const semaphore = new Semaphore(2);
    const ends: (() => void)[] = [];
    let running = 0;
    const task = () =>
      semaphore.run(async () => {
        running++;
        await new Promise<void>((resolve) => ends.push(resolve));
        running--;
        if (ends.length === 1) throw new Error('first fails');
      });
    const all = [task(), task(), task()].map((one) => one.catch(() => undefined));
    await Promise.resolve();
    expect(running).toBe(2);
    ends[0]!();
    await all[0];
    await Promise.resolve();
    expect([running, ends.length]).toEqual([2, 3]);
    for (const end of ends) end();
    await Promise.all(all);
    expect(running).toBe(0);
  });
});

describe('a bell', () => {
  it('counts a ring that came before the waiting', async () => {
    const bell = new WakeUp();
    bell.ring();
    await bell.rung();
  });

  it('wakes who waits, and forgets rings when reset', async () => {
    const bell = new WakeUp();
    bell.ring();
    bell.reset();
    let isAwake = false;
    const waiting = bell.rung().then(() => {
      isAwake = true;
    });
    await Promise.resolve();
    expect(isAwake).toBe(false);
    bell.ring();
    await waiting;
  });
});
