import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { closedLoop } from '../../bench/harness.js';
import { mixed, mixedOperations } from '../../bench/scenarios/mixed.js';
import { Batcher } from '../../bench/shop-day/batcher.js';
import { Zipf } from '../../bench/zipf.js';
import { Prng } from '../../src/lib/numbers/prng.js';

describe('the load of a benchmark', () => {
  it('with a zipf distribution visits each place as often as its formula says', () => {
    const [count, skew, draws] = [20, 0.99, 200_000];
    const zipf = new Zipf(count, skew, Prng.seeded(7));
    const seen = new Array<number>(count).fill(0);
    for (let i = 0; i < draws; i++) seen[zipf.next()]!++;
    const weights = seen.map((_, place) => 1 / (place + 1) ** skew);
    const sum = weights.reduce((all, one) => all + one);
    for (const [place, weight] of weights.entries()) {
      expect(Math.abs(seen[place]! / draws - weight / sum), `place ${place}`).toBeLessThan(0.004);
    }
  });

  it('with a zipf distribution is the same for the same seed', () => {
    const drawn = () => {
      const zipf = new Zipf(1000, 0.99, Prng.seeded(7));
      return Array.from({ length: 50 }, () => zipf.next());
    };
    expect(drawn()).toEqual(drawn());
    expect(new Zipf(1, 0.99, Prng.seeded(7)).next()).toBe(0);
  });

  it('of nine lookups to an append has each in its place', async () => {
    const done: string[] = [];
    const operation = (how: string) => ({ how, call: async (at: number) => done.push(`${how} ${at}`) });
    const both = mixed(operation('get'), operation('append'));
    for (let at = 0; at < 12; at++) await both.call(at);
    expect(both.how).toBe('get; append');
    expect(done.filter((one) => one.startsWith('append'))).toEqual(['append 0', 'append 10']);
    expect(done).toHaveLength(12);
  });

  it('is not mixed for those who do not append', () => {
    const contender = { pids: [], check: async () => undefined, stop: async () => undefined };
    const lookups = [{ how: 'get', call: async () => undefined }];
    expect(mixedOperations({ ...contender, lookups, appends: [] })).toEqual([]);
    expect(mixedOperations({ ...contender, lookups, appends: lookups })).toHaveLength(1);
  });
});

describe('batches of a load', () => {
  it('are full while enough callers are left, and each caller waits for its own', async () => {
    const answered: number[][] = [];
    const batcher = new Batcher<number>(20, async (items) => {
      await nextTurn();
      answered.push(items);
    });
    await closedLoop(50, 207, async (at) => {
      await batcher.add(at);
      expect(answered.flat()).toContain(at);
    });
    expect(answered.map(({ length }) => length)).toEqual([...new Array(10).fill(20), 7]);
  });

  it('fail each of their callers', async () => {
    const batcher = new Batcher<number>(2, () => Promise.reject(new Error('not stored')));
    const outcomes = await Promise.allSettled([1, 2, 3].map((item) => batcher.add(item)));
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected']);
  });
});
