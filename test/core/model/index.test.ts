import { describe, expect, expectTypeOf, it } from 'vitest';
import { LIMITS } from '../../../src/core/limits.js';
import {
  type CustomerState,
  customer,
  defineAggregate,
  defineIndex,
  z,
} from '../../../src/core/model/index.js';
import { selectKeys } from '../../../src/core/model/ordered-key.js';
import type { Key } from '../../../src/core/model/view-types.js';
import { thrownBy } from '../../support/thrown-by.js';

interface Cart {
  readonly skus: readonly string[];
}
const cart = defineAggregate({
  type: 'cart',
  stateVersion: 1,
  initial: { skus: [] } as Cart,
  events: { opened: { schema: z.strictObject({}), fold: (state) => state } },
});
const indexOf = (keys: (state: Cart) => unknown) =>
  defineIndex({ name: 'sku', version: 2, of: cart, keys: keys as (state: Cart) => Key[] });

describe('an index', () => {
  it('knows the type of the states and what it is of', () => {
    const byCity = defineIndex({
      name: 'city',
      version: 1,
      of: customer,
      keys: (state) => {
        expectTypeOf(state).toEqualTypeOf<CustomerState>();
        return [state.profile.address?.city];
      },
    });
    expect(byCity).toMatchObject({ kind: 'index', name: 'city', version: 1, aggregateType: 'customer' });
    expect(byCity.isUnique).toBe(false);
    expect(defineIndex({ name: 'u', version: 1, of: cart, keys: () => [], unique: true }).isUnique).toBe(
      true,
    );
  });

  it('has each key once, and none that is undefined', () => {
    const index = indexOf(() => ['a', undefined, 1, 'a', '1', -0, 0, ['a'], ['a']]);
    expect(index.keysOf({ skus: [] }, 'ana')).toEqual(['a', 1, '1', 0, ['a']]);
  });

  it.each<[string, (state: Cart) => unknown, string]>([
    [
      'throws',
      () => {
        throw new Error('no such thing');
      },
      'no such thing',
    ],
    ['returns no list', () => 'a-1', "it must return a list of keys, but returned 'a-1'"],
    [
      'returns a promise',
      async () => ['a-1'],
      'it must return a list of keys, but returned [object Promise]',
    ],
    ['returns what is no key', () => [null], 'a key must be a text, a number or a list of them, but is null'],
    [
      'returns too large a key',
      () => ['a'.repeat(LIMITS.keyBytesMax)],
      `a key has more than ${LIMITS.keyBytesMax} bytes as it is stored: make it shorter`,
    ],
    [
      'returns too many',
      () => Array.from({ length: 10_000 }, (_, at) => at),
      `it returned 10000 keys, at most ${LIMITS.keysPerCustomerMax} are allowed`,
    ],
    [
      'changes the state',
      (state) => (state.skus as string[]).sort(),
      'it changed state.skus[0], which states of other customers may share: return a new value instead' +
        " (Cannot assign to read only property '0' of object '[object Array]')",
    ],
  ])('says whose function failed when it %s, and for whom', (_what, keys, reason) => {
    const state: Cart = { skus: ['b', 'a'] };
    const error = thrownBy(() => indexOf(keys).keysOf(state, 'ana'));
    expect(error.code).toBe('FOLD_FAILED');
    expect(error.message).toBe(`'keys' of index 'sku' version 2 failed for customer 'ana': ${reason}`);
    expect(error.details).toEqual({ index: 'sku', version: 2, customerId: 'ana', reason });
    expect(state).toEqual({ skus: ['b', 'a'] });
  });
});

describe('an index with a form for its texts', () => {
  const index = defineIndex({
    name: 'word',
    version: 1,
    of: cart,
    keys: (state) => ['B', 7, ['Ü', 1], ...state.skus],
    normalize: (text) => {
      if (text === '!') throw new Error('say more');
      return text.toLowerCase();
    },
  });

  it('gives it to keys and to what is searched for', () => {
    expect(index.keysOf({ skus: ['b', 'C'] }, 'ana')).toEqual(['b', 7, ['ü', 1], 'c']);
    expect(index.select({ equals: 'B', from: ['A', 1] })).toEqual(
      selectKeys({ equals: 'b', from: ['a', 1] }),
    );
    expect(index.select({ prefix: 'Ab', to: 7 })).toEqual(selectKeys({ prefix: 'ab', to: 7 }));
  });

  it('tells the searcher, or the author, what it cannot give one', () => {
    expect(thrownBy(() => index.select({ prefix: '!' }))).toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: `index 'word' cannot be searched for "!": say more`,
    });
    expect(thrownBy(() => index.keysOf({ skus: ['!'] }, 'ana')).message).toContain('failed for customer');
  });
});

describe('a definition of an index that is wrong says so:', () => {
  const right = { name: 'sku', version: 1, of: cart, keys: () => [] };
  it.each([
    [undefined, 'the definition of an index: must be an object, but is undefined'],
    [
      { ...right, name: 'by sku' },
      /^the definition of an index: name must be 1 to 64 of .* but is 'by sku'$/,
    ],
    [{ ...right, version: 0 }, "index 'sku': version must be an integer from 1 to 4294967295, but is 0"],
    [{ ...right, of: 'cart' }, "index 'sku': of must be what defineAggregate returns, but is 'cart'"],
    [{ ...right, keys: ['a'] }, "index 'sku': keys must be a function (state) => [key, …]"],
    [{ ...right, normalize: 1 }, "index 'sku': normalize must be a function (text) => text"],
    [{ ...right, events: ['openned'] }, /^index 'sku': events: 'cart' has no event 'openned'. Did you mean/],
    [{ ...right, unique: 1 }, "index 'sku': unique must be true or false, but is 1"],
    [{ ...right, uniqe: true }, "index 'sku': there is no 'uniqe'. Did you mean 'unique'?"],
  ])('%#', (definition, message) => {
    const error = thrownBy(() => defineIndex(definition as typeof right));
    expect(error.code).toBe('INVALID_MODEL');
    expect(error.message).toEqual(typeof message === 'string' ? message : expect.stringMatching(message));
  });
});

it('a fingerprint tells a changed definition from one that is only written differently', () => {
  const of = (keys: string, unique = false, aggregate = cart) =>
    defineIndex({ name: 'sku', version: 1, of: aggregate, keys: new Function(`return ${keys}`)(), unique })
      .fingerprint;
  const before = of('(state) => state.skus');
  expect(before).toMatch(/^[0-9a-f]{8}$/);
  expect(of('(state) =>\n  state.skus')).toBe(before);
  const nextState = { ...cart, stateVersion: 2 };
  const others = [
    of('(state) => state.ids'),
    of('(state) => state.skus', true),
    of('(state) => state.skus', false, nextState),
  ];
  expect(new Set([before, ...others]).size).toBe(4);
});
