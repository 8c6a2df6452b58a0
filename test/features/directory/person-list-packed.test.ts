import { expect, it } from 'vitest';
import { PackedFigures, PackedIdSet } from '../../../src/features/directory/packed-figures.js';

const PERSONS = Array.from({ length: 3100 }, (_, at) => ({
  id: `"👋\n${at}`.padEnd(36, '-'),
  orders: at,
  lastOrderAtMs: at % 5 === 1 ? undefined : at * 1e9,
  spend: ['EUR', 'JPY'].slice(at % 3).map((currency) => ({
    currency,
    orderedMinor: 2 ** 52 + at,
    paidMinor: -at,
    netSalesMinor: at % 7 === 1 ? undefined : at,
  })),
}));

it('keeps the figures of a person unchanged in under 50 bytes', () => {
  const packed = new PackedFigures();
  for (const person of PERSONS) packed.push(person);
  expect([...packed.chunks()].flat()).toEqual(PERSONS);
  expect(packed.sizeBytes / packed.length).toBeLessThan(50);
});

it('has exactly the ids that were added', () => {
  const ids = new PackedIdSet();
  const added = PERSONS.filter(({ orders }) => orders % 2 === 0);
  for (const { id } of added) ids.add(id);
  expect(PERSONS.filter(({ id }) => ids.has(id))).toEqual(added);
});
