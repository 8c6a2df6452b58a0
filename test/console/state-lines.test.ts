import { expect, it } from 'vitest';
import { stateLines } from '../../console/views/person/state-lines.js';

it.each([
  [{}, []],
  [3, ['Value: 3']],
  [{ isTrial: false, endsAtMs: null, seats: [] }, ['Is trial: No', 'Ends at: –', 'Seats: –']],
  [{ fee: { amountMinor: 990, currency: 'EUR' } }, ['Fee: €9.90']],
  [{ owedMinor: 500, currency: 'JPY' }, ['Owed: ¥500']],
  [{ topics: ['tea', 'jam'], boxes: [{ size: 'L' }] }, ['Topics: tea, jam', 'Boxes 1 size: L']],
])('a card shows %j', (state, lines) => {
  expect(stateLines(state).map(({ name, text }) => `${name}: ${text}`)).toEqual(lines);
});
