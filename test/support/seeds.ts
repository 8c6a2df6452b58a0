/**
 * Chance in tests. An ordinary run always draws the same numbers. `npm run test:thorough` draws a new seed for the
 * run and prints it, and RINGFOLD_SEED repeats that run.
 */
import { crc32 } from 'node:zlib';
import { Prng } from '../../src/lib/numbers/prng.js';
import type { Random } from '../../src/ports/random.js';

/** 0 in an ordinary run. */
export const RUN_SEED = Number(process.env.RINGFOLD_SEED ?? 0);

/** Returns a generator that follows the run's seed. Use `Prng.seeded` only where a test depends on the very numbers. */
export function seededPrng(seed: number, ...stream: readonly number[]): Prng {
  return Prng.seeded(RUN_SEED + seed, ...stream);
}

let ids = seededPrng(0);

/** The ids of nodes in this process. They depend on the test's name, and not on the tests that ran before it. */
export const seededRandom: Random = { uuid: () => ids.uuid() };

export function seedIdsFor(testName: string): void {
  ids = seededPrng(0, crc32(testName));
}
