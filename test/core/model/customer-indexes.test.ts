import { expect, it } from 'vitest';
import { BUILT_IN_STATE_VERSIONS_FROM } from '../../../src/core/model/built-in-versions.js';
import { customer, defineAggregate, z } from '../../../src/core/model/index.js';
import { selectKeys } from '../../../src/core/model/ordered-key.js';
import type { Key } from '../../../src/core/model/view-types.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { given } from '../../support/given.js';

const order = { orderId: '1001', itemCount: 1, total: { amountMinor: 2933, currency: 'EUR' } };
const { state } = given(
  customer,
  { type: 'registered', data: { email: 'Ana@Example.com', phone: '+49 (30) 123-45' } },
  { type: 'tagged', data: { tag: 'VIP' } },
  { type: 'tagged', data: { tag: 'b2b' } },
  { type: 'order-placed', data: order },
);

it.each<[string, Key[], Key, Key]>([
  ['email', ['ana@example.com'], 'ANA@example.com', 'ana@example.com'],
  ['phone', ['+493012345'], '+49 30 12345', '+493012345'],
  ['phone', ['+493012345'], '0049 30 12345', '+493012345'],
  ['last-order', ['2026-01-01T00:00:03.000Z'], '2026-01-01T01:00:03+01:00', '2026-01-01T00:00:03.000Z'],
])('customers are found by %s, however it is written', (name, keys, searched, key) => {
  const index = builtInModel.indexes.find((one) => one.name === name)!;
  expect(index.keysOf(state, 'ana')).toEqual(keys);
  expect(index.keysOf(customer.initial, 'ana')).toEqual([]);
  expect(index.select({ equals: searched })).toEqual(selectKeys({ equals: key }));
});

it('indexes of the built-in customer go when a model replaces it', () => {
  const own = defineAggregate({
    type: 'customer',
    stateVersion: 1,
    initial: 0,
    events: { seen: { schema: z.null(), fold: (state) => state + 1 } },
  });
  expect(builtInModel.withAggregates([own]).indexes).toEqual([]);
});

it('indexes of the built-in customer have a new version when its state has one', () => {
  // When the fingerprint differs, raise the versions in customer-indexes.ts, and put both here.
  expect(
    builtInModel.indexes.map(({ name, version }) => `${name} ${version - BUILT_IN_STATE_VERSIONS_FROM}`),
  ).toEqual([
    'email 3',
    'email 4',
    'phone 2',
    'phone 3',
    'tag 3',
    'tag 4',
    'order 3',
    'last-order 2',
    'last-order 3',
    'name 1',
    'name 2',
    'payment 2',
  ]);
  for (const { fingerprint } of builtInModel.indexes) expect(fingerprint).toMatch(/^(key rows )?92255814$/);
});
