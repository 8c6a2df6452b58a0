import { describe, expectTypeOf, it } from 'vitest';
import {
  type AggregateDefinition,
  customer,
  defineAggregate,
  defineProjection,
  type StateOf,
  z,
} from '../../../src/core/model/index.js';

type Status = 'none' | 'paid';
const schema = z.strictObject({ amounts: z.array(z.object({ sku: z.string(), cents: z.int() })) });
const header = { type: 'plan', stateVersion: 1 } as const;

// What is tested here is that this compiles: `npm run check` is what fails.
describe('a literal needs no `as const`', () => {
  const initial = { status: 'none' as Status };

  it('in a fold or in upgradeState', () => {
    const plan = defineAggregate({
      ...header,
      initial: { status: 'none' as Status },
      retain: { maxCount: 100 },
      upgradeState: (old) => ({ status: old.isPaid ? 'paid' : 'none' }),
      events: {
        paid: { schema, fold: (state) => ({ ...state, status: 'paid' }) },
        reset: { schema, fold: () => ({ status: 'none' }) },
        '*': { fold: (state, { revision }) => (revision > 0 ? state : { status: 'paid' }) },
      },
    });
    expectTypeOf<StateOf<typeof plan>>().toEqualTypeOf<{ status: Status }>();
  });

  it('at any depth of the state', () => {
    type Deep = { isOpen: false } | { isOpen: true; steps: { status: Status }[]; last: [1 | 2, Status] };
    const deep = defineAggregate({
      ...header,
      initial: { isOpen: false } as Deep,
      events: {
        paid: { schema, fold: (_) => ({ isOpen: true, steps: [{ status: 'paid' }], last: [2, 'paid'] }) },
      },
    });
    const flat = defineAggregate({
      ...header,
      initial: 'none' as Status,
      events: { paid: { schema, fold: (_) => 'paid' } },
    });
    expectTypeOf<StateOf<typeof deep>>().toEqualTypeOf<Deep>();
    expectTypeOf<StateOf<typeof flat>>().toEqualTypeOf<Status>();
  });

  it('in a projection or an extension', () => {
    const projection = defineProjection({
      name: 'paid',
      version: 1,
      from: { aggregate: customer },
      initial,
      key: () => 'all',
      add: (total) => ({ ...total, status: 'paid' }),
      merge: (a, b) => (a.status === 'paid' ? { status: 'paid' } : b),
    });
    expectTypeOf(projection.initial).toEqualTypeOf<{ status: Status }>();
    customer.extend({
      stateVersion: 1,
      initial: { steps: [] as { status: Status }[] },
      events: { 'shop.paid': { schema, fold: (state) => ({ steps: [...state.steps, { status: 'paid' }] }) } },
    });
  });

  it('but a wrong one does not compile', () => {
    defineAggregate({
      ...header,
      initial,
      // @ts-expect-error it is no status
      events: { paid: { schema, fold: (state) => ({ ...state, status: 'payed' }) } },
    });
  });
});

describe('keeping literals narrows nothing else:', () => {
  it('not the state, and not what a generic call in a fold infers', () => {
    const patched = <Value>(value: Value, changes: Partial<Value>): Value => ({ ...value, ...changes });
    const sums = defineAggregate({
      ...header,
      initial: {
        sum: 0,
        text: '',
        isBig: false,
        skus: [] as string[],
        bySku: {} as Record<string, number>,
        rows: [[0]],
      },
      events: {
        paid: {
          schema,
          fold: (state, { data: { amounts } }) => ({
            sum: amounts.reduce((sum, { cents }) => sum + cents, 0),
            text: amounts.reduce((text, { sku }) => text + sku, ''),
            isBig: amounts.reduce((isBig, { cents }) => isBig || cents > 9, false),
            skus: [...new Set([...state.skus, 'a'])].concat([]),
            bySku: Object.fromEntries(amounts.map(({ sku, cents }) => [sku, cents])),
            rows: amounts.map(({ cents }) => [cents, 1]),
          }),
        },
        merged: {
          schema,
          fold: (state, { data }) =>
            data.amounts.reduce((next, { cents }) => patched(next, { sum: next.sum + cents }), {
              ...state,
              sum: 0,
            }),
        },
        listed: {
          schema,
          fold: (state, { data }) => ({
            ...state,
            skus: data.amounts.reduce((skus, { sku }) => skus.concat(sku), ['first']),
            bySku: data.amounts.reduce((bySku, { sku }) => patched(bySku, { [sku]: 1 }), {}),
          }),
        },
        reset: { schema, fold: (state) => patched({ ...state, sum: 0, skus: ['a'] }, { sum: 1, skus: [] }) },
      },
    });
    expectTypeOf<StateOf<typeof sums>>().toEqualTypeOf<{
      sum: number;
      text: string;
      isBig: boolean;
      skus: string[];
      bySku: Record<string, number>;
      rows: number[][];
    }>();
    const total = defineAggregate({
      ...header,
      initial: 0,
      events: {
        paid: { schema, fold: (_, { data }) => data.amounts.reduce((sum, { cents }) => sum + cents, 0) },
      },
    });
    expectTypeOf<StateOf<typeof total>>().toEqualTypeOf<number>();
  });

  it('not a state of the type any', () => {
    defineAggregate({
      ...header,
      initial: JSON.parse('{}'),
      events: {
        paid: {
          schema,
          fold: (_, { data }) => ({ sum: data.amounts.reduce((sum, { cents }) => sum + cents, 0) }),
        },
      },
    });
  });

  it('not a generic call in a fold without parameters', () => {
    const prices = [{ sku: 'a', cents: 1 }];
    defineAggregate({
      ...header,
      initial: { sum: 0, text: '', skus: [''] },
      events: {
        reset: {
          schema,
          fold: () => ({
            sum: prices.reduce((sum, { cents }) => sum + cents, 0),
            text: prices.reduce((text, { sku }) => text + sku, ''),
            skus: prices.reduce((skus, { sku }) => skus.concat(sku), ['first']),
          }),
        },
      },
    });
  });

  it('not the state of a definition that has `initial` last, or annotated folds', () => {
    const late = defineAggregate({
      ...header,
      events: {
        paid: {
          schema,
          fold: (state: { count: number }, { data }) => ({ count: state.count + data.amounts.length }),
        },
        reset: { schema, fold: (state) => ({ count: state.count, extra: true }) },
        summed: {
          schema,
          fold: (_, { data }) => ({ count: data.amounts.reduce((sum, { cents }) => sum + cents, 0) }),
        },
      },
      initial: { count: 0 },
    });
    expectTypeOf<StateOf<typeof late>>().toEqualTypeOf<{ count: number }>();
  });

  it('not a definition that is passed on by generic code', () => {
    function wrapped<State>(definition: AggregateDefinition<'plan', State, { paid: typeof schema }>) {
      const fold: (state: State, event: never) => State = definition.events.paid.fold;
      expectTypeOf(fold).toBeFunction();
      return defineAggregate(definition);
    }
    const made = <State>(initial: State, fold: (state: State) => State) =>
      defineAggregate({ ...header, initial, events: { paid: { schema, fold } } });
    const events = { paid: { schema, fold: (count: number) => count + 1 } };
    expectTypeOf(wrapped({ ...header, initial: 0, events }).initial).toEqualTypeOf<number>();
    expectTypeOf(made({ count: 0 }, (state) => state).initial).toEqualTypeOf<{ count: number }>();
  });
});
