import { expect, it } from 'vitest';
import { ChunkPool } from '../../../src/lib/packed-cache/chunk-pool.js';
import { HashIndex, hashOfKey, TABLE_CELLS_MAX } from '../../../src/lib/packed-cache/hash-index.js';
import { PackedCache, type Packing } from '../../../src/lib/packed-cache/packed-cache.js';
import { seededPrng } from '../../support/seeds.js';

const SEED = 7;
const MIB = 2 ** 20;
const TEXTS: Packing<string> = {
  sizeBytes: (text) => 4 + text.length,
  write({ bytes }, start, text) {
    bytes.write(text, bytes.writeUInt32LE(text.length, start), 'latin1');
  },
  read: ({ bytes }, start) => bytes.toString('latin1', start + 4, start + 4 + bytes.readUInt32LE(start)),
};

function open(sizeBytesMax: number) {
  const pool = new ChunkPool(sizeBytesMax, SEED);
  return { pool, cache: new PackedCache(pool, TEXTS) };
}

const marksIn = (text: string) => (text.match(/<\d{5}>/g) ?? []).sort();

it.each([0, 3000, 30_000, MIB])(
  'agrees with a map, and keeps no other value, in %i bytes',
  (sizeBytesMax) => {
    const random = seededPrng(1, sizeBytesMax);
    const below = (count: number) => random.uint32() % count;
    const pool = new ChunkPool(sizeBytesMax, SEED);
    const ids = [
      '',
      '\0',
      '\ud800',
      '\ufffd',
      'é',
      'ǩ',
      ...Array.from({ length: 60 }, (_, at) => `id-${at}`),
    ];
    const keys = ids.flatMap((id) => [0, 1].map((kind) => [kind, id] as const));
    const pairs = [0, 1, 2].map(() => ({
      cache: new PackedCache(pool, TEXTS),
      oracle: new Map<(typeof keys)[number], string>(),
    }));
    /** Includes the chunks that were released since the last check. */
    const buffers = new Set<Buffer>();
    for (let step = 10_000; step < 16_000; step++) {
      const { cache, oracle } = random.pick(pairs);
      const key = random.pick(keys);
      const choice = below(1000);
      if (choice < 600) {
        const value = `${'x'.repeat(below(random.pick([16, 16, 100, 100, 3000])))}<${step}>`;
        cache.set(...key, value);
        oracle.set(key, value);
      } else if (choice < 750) {
        cache.delete(...key);
        oracle.delete(key);
      } else if (choice === 750) {
        cache.clear();
        oracle.clear();
      } else
        expect(cache.get(...key)).toBe(
          sizeBytesMax === MIB || cache.has(...key) ? oracle.get(key) : undefined,
        );
      if (pool.sizeBytes > sizeBytesMax) expect.fail(`the pool has ${pool.sizeBytes} bytes`);
      for (const buffer of pool.buffers()) buffers.add(buffer);
      if (step % 100 > 0) continue;
      const kept = pairs.flatMap((pair) =>
        keys.filter((one) => pair.cache.has(...one)).map((one) => pair.oracle.get(one)),
      );
      expect(marksIn(Buffer.concat([...buffers]).toString('latin1'))).toEqual(marksIn(kept.join()));
      buffers.clear();
    }
    pool.clear();
    expect(pool.sizeBytes).toBe(0);
  },
);

it('separates ids with the same hash, which another seed does not give them', () => {
  const random = seededPrng(2);
  const seen = new Map<number, string>();
  let id = '';
  for (; !seen.has(hashOfKey(SEED, 0, id)); id = `${random.uint32()}-${seen.size}`)
    seen.set(hashOfKey(SEED, 0, id), id);
  const other = seen.get(hashOfKey(SEED, 0, id))!;
  expect(hashOfKey(SEED + 1, 0, id)).not.toBe(hashOfKey(SEED + 1, 0, other));
  const { cache } = open(MIB);
  cache.set(0, id, 'one');
  cache.set(0, other, 'two');
  expect([cache.get(0, id), cache.get(0, other)]).toEqual(['one', 'two']);
  cache.delete(0, id);
  expect([cache.get(0, id), cache.get(0, other)]).toEqual([undefined, 'two']);
});

it('grows its index by one table at a time, and shrinks it again', () => {
  const index = new HashIndex();
  const hashes = Array.from({ length: 60_000 }, (_, at) => Math.imul(at, 0x9e3779b1));
  const growths = hashes.map((hash, at) => {
    const before = index.sizeBytes;
    index.add(hash, 1, at);
    return index.sizeBytes - before;
  });
  expect(Math.max(...new Set(growths))).toBe(TABLE_CELLS_MAX * 12);
  expect(hashes.every((hash, at) => index.find(hash, 0) && index.foundOffset === at)).toBe(true);
  for (const [at, hash] of hashes.entries()) index.delete(hash, 1, at);
  expect(index.sizeBytes).toBeLessThan(1000);
});

it('keeps a value that is read while many others pass, and counts its index', () => {
  const { pool, cache } = open(MIB);
  const ids = Array.from({ length: 60_000 }, (_, at) => String(at));
  for (const id of ids) {
    cache.set(0, id, id);
    cache.get(0, '0');
  }
  expect([cache.get(0, '0'), cache.get(0, '1')]).toEqual(['0', undefined]);
  const count = ids.filter((id) => cache.has(0, id)).length;
  expect(count).toBeGreaterThan(10_000);
  expect(Buffer.concat(pool.buffers()).length + 12 * count).toBeLessThan(MIB);
});

it('moves only a few chunks for a write, also if every value was read', () => {
  const { pool, cache } = open(4 * MIB);
  let movedBytesMax = 0;
  for (let at = 0; at < 1200; at++) {
    const before = new Set(pool.buffers());
    cache.set(0, String(at), 'x'.repeat(8000));
    cache.get(0, String(at));
    movedBytesMax = Math.max(
      movedBytesMax,
      Buffer.concat(pool.buffers().filter((one) => !before.has(one))).length,
    );
  }
  expect(movedBytesMax).toBeLessThan(MIB);
});

it('stays small while few values keep changing', () => {
  const { pool, cache } = open(512 * MIB);
  expect(pool.sizeBytes).toBe(0);
  for (let at = 0; at < 10_000; at++) cache.set(0, String(at % 10), 'x'.repeat(at % 97));
  expect(pool.sizeBytes).toBeLessThan(8000);
});
