import { expect, it } from 'vitest';
import { DueQueue } from '../../../src/lib/collections/due-queue.js';
import { seededPrng } from '../../support/seeds.js';

it('a due queue agrees with a search through all times', () => {
  const random = seededPrng(1);
  const queue = new DueQueue<number>();
  const times = new Map<number, number>();
  for (let step = 0; step < 5000; step++) {
    const [key, timeMs] = [random.below(50), random.below(100)];
    const firstMs = Math.min(...times.values());
    expect(queue.dueAtMs).toBe(firstMs);
    if (random.chance(0.6)) {
      queue.set(key, timeMs);
      times.set(key, timeMs);
    } else if (random.chance(0.5)) {
      queue.delete(key);
      times.delete(key);
    } else if (firstMs > timeMs) expect(queue.takeDue(timeMs)).toBeUndefined();
    else {
      const taken = queue.takeDue(timeMs)!;
      expect(times.get(taken)).toBe(firstMs);
      times.delete(taken);
    }
  }
});
