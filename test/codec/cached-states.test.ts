import { expect, it } from 'vitest';
import { decodeCachedState, encodeCachedState, encodeFoldedState } from '../../src/codec/rows.js';
import { customer } from '../../src/core/shop/customer.js';

it("ignores an earlier release's stored state of the built-in customer, which may lack tags", () => {
  const folded = {
    revision: 70,
    stateVersion: customer.stateVersion,
    recordedAtMs: 1,
    state: Buffer.from('{}'),
  };
  expect(decodeCachedState(encodeFoldedState(folded))).toBeUndefined();
  expect(decodeCachedState(encodeCachedState(folded))).toEqual(folded);
  expect(decodeCachedState(encodeFoldedState({ ...folded, stateVersion: 1 }))).toBeDefined();
});
