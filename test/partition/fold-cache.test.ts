import { expect, it } from 'vitest';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import { CachedState, FoldCache } from '../../src/partition/read/fold-cache.js';

const stateAt = (revision: number) =>
  new CachedState({ revision, stateVersion: 1, recordedAtMs: 1, state: NO_BYTES }, true);

it("a slot neither gets nor outdates another slot's state", () => {
  const cache = new FoldCache(100_000);
  cache.of(1).set('ada', 'customer', stateAt(3));
  expect(cache.of(2).get('ada', 'customer')).toBeUndefined();
  cache.of(2).outdate('ada', 'customer');
  expect(cache.of(1).get('ada', 'customer')).toMatchObject({ revision: 3, current: true });
});

it("an id with a zero byte does not get another customer's state", () => {
  const states = new FoldCache(100_000).of(1);
  states.set('ada', 'cart', stateAt(3));
  expect(states.get('cart\0ada', 'customer')).toBeUndefined();
  states.set('cart\0ada', 'customer', stateAt(7));
  expect(states.get('ada', 'cart')?.revision).not.toBe(7);
});
