import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { randomUuid } from '../../../src/lib/uuid/random-uuid.js';
import { timedUuid } from '../../../src/lib/uuid/uuid.js';
import { NewAppendIdFilter } from '../../../src/partition/write/new-append-id-filter.js';

const idAt = (timeMs: number) => Buffer.from(timedUuid(randomUuid(), timeMs));

it('knows nearly all new ids without a look, however many there were', () => {
  const times = new NewAppendIdFilter(0);
  let newCount = 0;
  for (let at = 0; at < 20_000; at++) {
    const id = idAt(1000 + at);
    if (times.isNew(id, 0)) newCount++;
    times.add(id, 0);
  }
  expect(newCount).toBeGreaterThan(19_800);
  expect(times.untilMs).toBe(20_999);
});

it('never takes one for new that was there, in whatever order they come and after any start', async () => {
  let newCount = 0;
  const step = fc.record({ timeMs: fc.nat(20), isTimed: fc.boolean(), doesStart: fc.nat(9) });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      let times = new NewAppendIdFilter(0, 3);
      const before: Buffer[] = [];
      for (const { timeMs, isTimed, doesStart } of steps) {
        if (doesStart === 0) times = new NewAppendIdFilter(times.untilMs, 3);
        const id = isTimed ? idAt(timeMs) : Buffer.from(randomUuid());
        if (times.isNew(id, 0)) newCount++;
        times.add(id, 0);
        before.push(id);
        expect(before.some((one) => times.isNew(one, 0))).toBe(false);
      }
    }),
  );
  expect(newCount).toBeGreaterThan(100);
});

it('knows nothing of rows that an older version has written', () => {
  const times = new NewAppendIdFilter(undefined);
  times.add(idAt(5), 0);
  expect(times.isNew(idAt(9), 0)).toBe(false);
  expect(times.untilMs).toBeUndefined();
});
