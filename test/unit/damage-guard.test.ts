import { expect, it } from 'vitest';
import { RingfoldError } from '../../src/core/errors.js';
import { DamageGuard } from '../../src/partition/rows/damage-guard.js';

const damage = new RingfoldError('STORAGE_DAMAGED', 'revision 3 of ada is missing');

it.each([
  ['that was split under a read serves on, since who has left was cleared', true],
  ['does not serve any more when a row of it is missing', false],
])('a partition %s', async (_, isSplit) => {
  const noted: number[] = [];
  for (const read of ['run', 'iterate'] as const) {
    let range = { start: 0, end: 100 };
    const guard = new DamageGuard(
      7,
      () => range,
      (partition) => noted.push(partition),
    );
    const fail = async () => {
      if (isSplit) range = { start: 0, end: 50 };
      throw damage;
    };
    const failing =
      read === 'run' ? guard.run(fail) : guard.iterate({ [Symbol.asyncIterator]: () => ({ next: fail }) });
    const failed = failing instanceof Promise ? failing : failing[Symbol.asyncIterator]().next();
    await expect(failed).rejects.toMatchObject({ code: isSplit ? 'UNAVAILABLE' : 'STORAGE_DAMAGED' });
    expect(guard.quarantine === undefined).toBe(isSplit);
  }
  expect(noted).toEqual(isSplit ? [] : [7, 7]);
});
