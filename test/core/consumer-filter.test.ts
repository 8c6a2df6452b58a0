import { expect, it } from 'vitest';
import { accepts, claimsOf, joinClaims, unservedEvents } from '../../src/core/consumer-filter.js';

const ofCart = (...eventTypes: string[]) => ({ aggregateTypes: ['cart'], eventTypes });

it('joins the oldest of too many claims, and loses no event of theirs', () => {
  const types = Array.from({ length: 17 }, (_, at) => `type-${at}`);
  const claims = claimsOf(joinClaims(types.map((type) => ofCart(type))));
  expect(claims).toHaveLength(16);
  const isClaimed = (type: string) => claims.some((one) => accepts(one, { aggregateType: 'cart', type }));
  expect(types.filter(isClaimed)).toEqual(types);
});

it.each([
  [ofCart('added', 'emptied'), [ofCart('added'), ofCart('emptied')], []],
  [ofCart('added'), [ofCart()], []],
  [ofCart(), [ofCart('added')], ['other events of cart']],
  [ofCart(), [{ ...ofCart(), skipsImported: true }], ['imported events of cart']],
  [{ ...ofCart(), skipsImported: true }, [{ ...ofCart(), skipsImported: true }], []],
])('names what %j has claimed beyond %j', (claimed, running, unserved) => {
  expect(unservedEvents(claimed, running)).toEqual(unserved);
});
