import { describe, expect, it } from 'vitest';
import { BloomFilter, FilterMemory } from '../../../src/partition/rows/bloom-filter.js';

const scratch = new Uint32Array(1);
const scratchBytes = new Uint8Array(scratch.buffer);

function keyOf(number: number): Uint8Array {
  scratch[0] = number;
  return scratchBytes;
}

function filterOf(count: number): BloomFilter {
  const filter = new BloomFilter(new FilterMemory());
  for (let number = 0; number < count; number++) filter.add(keyOf(number));
  return filter;
}

function countPassed(filter: BloomFilter, from: number, to: number): number {
  let passed = 0;
  for (let number = from; number < to; number++) if (filter.mayHave(keyOf(number))) passed++;
  return passed;
}

describe('a key filter', () => {
  it.each([0, 100, 5000, 100_000])('passes all of its %i keys, and few others', (count) => {
    const filter = filterOf(count);
    expect(countPassed(filter, 0, count)).toBe(count);
    expect(countPassed(filter, count, count + 10_000)).toBeLessThan(30);
  });

  it("is given up when the node's memory for filters is used, and then frees its own", () => {
    const memory = new FilterMemory();
    memory.freeBytes = 10_000;
    const filter = new BloomFilter(memory);
    for (let number = 0; number < 5000; number++) filter.add(keyOf(number));
    expect(countPassed(filter, 0, 6000)).toBe(6000);
    expect(memory.freeBytes).toBe(10_000);
  });

  it('passes every key once it is overfull', () => {
    const filter = filterOf(1_600_000);
    expect(filter.isOverfull).toBe(true);
    expect(countPassed(filter, 2_000_000, 2_001_000)).toBe(1000);
  });
});
