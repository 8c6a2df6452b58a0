import { runInThisContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { defineAggregate, type FoldedEvent, z } from '../../../src/core/model/index.js';
import { recorded } from '../../support/given.js';
import { thrownBy } from '../../support/thrown-by.js';

interface Basket {
  items: string[];
  seen?: unknown;
}

type Fold = (state: Basket, event: { data: { sku: string; tags: string[] } }) => Basket;

/** An aggregate whose folds may do what no fold should. */
function baskets(folds: Record<string, Fold>) {
  return defineAggregate({
    type: 'basket',
    stateVersion: 1,
    initial: { items: [] } as Basket,
    events: Object.fromEntries(
      Object.entries(folds).map(([type, fold]) => [type, { schema: z.any(), fold }]),
    ),
  });
}

const event = (type: string, sku = 'lamp') => recorded({ type, data: { sku, tags: [] } });
const adding: Fold = (state, { data }) => {
  state.items.push(data.sku);
  return state;
};

/** What the first customer puts in must not be there for the second. */
function expectNoMixing(folds: Record<string, Fold>, types: readonly string[]): string {
  const aggregate = baskets(folds);
  const storyOf = (sku: string) => () =>
    types.reduce<unknown>((state, type) => aggregate.fold(state, event(type, sku)), aggregate.initial);
  const errors = ['lamp', 'chair'].map((sku) => {
    try {
      expect(storyOf(sku)()).toEqual({ items: [sku] });
      return undefined;
    } catch (thrown) {
      return thrown as Error & { code: string };
    }
  });
  const failed = errors.find((error) => error !== undefined);
  expect(failed?.code).toBe('FOLD_FAILED');
  return failed!.message;
}

describe('a fold that changes what states share fails and says what it changed:', () => {
  it('a constant that another fold has returned', () => {
    const empty: Basket = { items: [] };
    expect(expectNoMixing({ opened: () => empty, added: adding }, ['opened', 'added'])).toContain(
      "event 'added' version 1: it changed state.items[0], which states of other customers may share: " +
        'return a new value instead',
    );
  });

  it('a constant within a new state', () => {
    const none: string[] = [];
    const message = expectNoMixing({ opened: () => ({ items: none }), added: adding }, ['opened', 'added']);
    expect(message).toContain('it changed state.items[0]');
  });

  it('a constant of which only the surface was frozen', () => {
    const empty = Object.freeze({ items: [] });
    expect(expectNoMixing({ opened: () => empty, added: adding }, ['opened', 'added'])).toContain(
      'it changed state.items[0]',
    );
  });

  it('a constant that it has not got from the state', () => {
    const shared: string[] = [];
    const sharing: Fold = (_, { data }) => {
      shared.push(data.sku);
      return { items: shared };
    };
    expect(expectNoMixing({ shared: sharing }, ['shared'])).toContain('it changed an object of the model');
  });

  it('the initial state', () => {
    expect(expectNoMixing({ added: adding }, ['added'])).toContain('it changed state.items[0]');
  });

  it('a state that was read from disk', () => {
    const aggregate = baskets({ added: adding });
    const stored = JSON.parse('{"items":["lamp"]}');
    const error = thrownBy(() => aggregate.fold(stored, event('added')));
    expect(error.message).toContain('it changed state.items[1]');
    expect(stored).toEqual({ items: ['lamp'] });
  });

  it('in code without strict mode too, where the engine ignores such changes', () => {
    // Modules are always strict.
    const sloppy: Fold = runInThisContext('(state, { data }) => { state.seen = data.sku; return state; }');
    const aggregate = baskets({ seen: sloppy });
    for (let times = 0; times < 2; times++) {
      const error = thrownBy(() => aggregate.fold(aggregate.initial, event('seen')));
      expect(error.code).toBe('FOLD_FAILED');
      expect(error.message).toContain('it changed state.seen, which');
    }
  });
});

describe('an upcaster’s constant', () => {
  it('is never what a fold gets to change', () => {
    const untagged: string[] = [];
    const aggregate = defineAggregate({
      type: 'basket',
      stateVersion: 1,
      initial: { items: [] } as Basket,
      events: {
        added: {
          version: 2,
          schema: z.strictObject({ sku: z.string(), tags: z.array(z.string()) }),
          upcast: { 1: (data: { sku: string }) => ({ ...data, tags: untagged }) },
          fold: (state, { data }) => {
            data.tags.push(data.sku);
            return { items: [...state.items, ...data.tags] };
          },
        },
      },
    });
    for (const sku of ['lamp', 'chair']) {
      const old = recorded({ type: 'added', version: 1, data: { sku } });
      expect(aggregate.fold(aggregate.initial, old)).toEqual({ items: [sku] });
    }
  });
});

describe('folds that share without changing', () => {
  it('work on, with parts that move and parts that stay', () => {
    const aggregate = defineAggregate({
      type: 'log',
      stateVersion: 1,
      initial: { latest: [] as readonly { readonly sku: string }[], first: null as unknown },
      events: {
        seen: {
          schema: z.any(),
          fold: ({ latest, first }, { data }) => ({
            latest: [data, ...latest].slice(0, 2),
            first: first ?? data,
          }),
        },
      },
    });
    const state = ['a', 'b', 'c', 'd'].reduce<unknown>(
      (sofar, sku) => aggregate.fold(sofar, recorded({ type: 'seen', data: { sku } })),
      aggregate.initial,
    );
    expect(state).toEqual({ latest: [{ sku: 'd' }, { sku: 'c' }], first: { sku: 'a' } });
  });
});

describe('a fold that returns what JSON cannot hold fails and says where it is:', () => {
  const circular: Record<string, unknown> = { parts: [{}] };
  (circular.parts as Record<string, unknown>[])[0]!.whole = circular;

  it.each<[string, unknown, string]>([
    ['a bigint', { total: 1n }, 'state.total is a bigint'],
    ['a Date', { orders: [{ at: new Date(0) }] }, 'state.orders[0].at is a Date'],
    ['a Map', new Map(), 'state is a Map'],
    ['a Set', { tags: new Set(['vip']) }, 'state.tags is a Set'],
    ['NaN', { total: Number.NaN }, 'state.total is NaN'],
    ['Infinity', { total: Number.POSITIVE_INFINITY }, 'state.total is Infinity'],
    ['undefined in a list', { items: ['a', undefined] }, 'state.items[1] is undefined'],
    ['a hole in a list', { items: Array(1) }, 'state.items[0] is undefined'],
    ['a function', { total: () => 1 }, 'state.total is a function'],
    ['a symbol', { total: Symbol('x') }, 'state.total is a symbol'],
    ['a typed array', { bytes: new Uint8Array(1) }, 'state.bytes is a Uint8Array'],
    ['a cycle', circular, 'state.parts[0].whole is a circular reference'],
  ])('%s', (_name, returned, place) => {
    const aggregate = baskets({ returned: () => returned as Basket });
    const error = thrownBy(() => aggregate.fold(aggregate.initial, event('returned')));
    expect(error.code).toBe('FOLD_FAILED');
    expect(error.message).toContain(`in what it returned, ${place}, which JSON cannot hold`);
  });

  it('but members that are undefined are as good as absent', () => {
    const aggregate = baskets({ returned: () => ({ items: [], seen: undefined }) });
    expect(aggregate.fold(aggregate.initial, event('returned'))).toEqual({ items: [] });
  });

  it('and so does an upcaster', () => {
    const aggregate = defineAggregate({
      type: 'basket',
      stateVersion: 1,
      initial: 0,
      events: {
        weighed: {
          version: 2,
          schema: z.strictObject({ grams: z.number() }),
          upcast: { 1: (data: { weight: string }) => ({ grams: Number(data.weight) }) },
          fold: (total, { data }) => total + data.grams,
        },
      },
    });
    const old: FoldedEvent = recorded({ type: 'weighed', version: 1, data: { weight: 'much' } });
    expect(thrownBy(() => aggregate.fold(0, old)).message).toContain(
      'in what an upcaster returned, data.grams is NaN, which JSON cannot hold',
    );
  });
});
