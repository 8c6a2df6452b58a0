import { expect, it } from 'vitest';
import { defineAggregate, z } from '../../../src/core/model/index.js';

const schema = z.strictObject({ quantity: z.int() });
const cart = defineAggregate({
  type: 'cart',
  stateVersion: 1,
  initial: {},
  events: {
    added: { version: 2, upcast: { 1: () => ({ quantity: 1 }) }, schema, fold: (state) => state },
    removed: { schema, fold: (state) => state },
  },
});

it('a refusal names the version only if it was assumed, and there are several', () => {
  expect(() => cart.check('added', undefined, {})).toThrow(
    'quantity is missing. It takes {quantity} (read as version 2;',
  );
  expect(() => cart.check('added', 2, {})).toThrow(/quantity is missing\. It takes \{quantity\}$/);
  expect(() => cart.check('removed', undefined, {})).toThrow(/quantity is missing\. It takes \{quantity\}$/);
});
