import { describe, expect, expectTypeOf, it } from 'vitest';
import { z } from 'zod';
import type { TypedRecordedEvent } from '../../../src/client/index.js';
import {
  type Aggregate,
  type CustomerState,
  type customer,
  defineAggregate,
  type EventOf,
  type StateOf,
  type StoredEventOf,
} from '../../../src/core/model/index.js';

// What is tested here is that this compiles: `npm run check` is what fails.
describe('types are inferred from the definition', () => {
  interface Cart {
    readonly items: number;
    readonly skus: readonly string[];
  }

  const cart = defineAggregate({
    type: 'cart',
    stateVersion: 1,
    initial: { items: 0, skus: [] } as Cart,
    events: {
      'item-added': {
        version: 2,
        schema: z.strictObject({ sku: z.string(), count: z.coerce.number<string>().default(1) }),
        upcast: { 1: (data: { article: string }) => ({ sku: data.article, count: 1 }) },
        fold: (state, event) => {
          expectTypeOf(state).toEqualTypeOf<Cart>();
          expectTypeOf(event.type).toEqualTypeOf<'item-added'>();
          expectTypeOf(event.data).toEqualTypeOf<{ sku: string; count: number }>();
          expectTypeOf(event.revision).toEqualTypeOf<number>();
          return { items: state.items + event.data.count, skus: [...state.skus, event.data.sku] };
        },
      },
      emptied: {
        fold(state, event) {
          expectTypeOf(state).toEqualTypeOf<Cart>();
          expectTypeOf(event.data).toEqualTypeOf<{ why?: string | undefined }>();
          return { ...state, items: 0 };
        },
        schema: z.strictObject({ why: z.string().optional() }),
      },
    },
  });

  it('of the state', () => {
    expectTypeOf<StateOf<typeof cart>>().toEqualTypeOf<Cart>();
    expectTypeOf<StateOf<typeof customer>>().toEqualTypeOf<CustomerState>();
    expectTypeOf(cart.type).toEqualTypeOf<'cart'>();
  });

  it('of the events that readers get, as the schemas made them', () => {
    expectTypeOf<StoredEventOf<typeof cart>>().toEqualTypeOf<
      | { type: 'item-added'; data: { sku: string; count: number } }
      | { type: 'emptied'; data: { why?: string | undefined } }
    >();
    type Read = TypedRecordedEvent<typeof cart>;
    expectTypeOf<Extract<Read, { type: 'item-added' }>['data']['count']>().toEqualTypeOf<number>();
    expectTypeOf<Read['revision']>().toEqualTypeOf<bigint>();
  });

  it('of the events that can be appended, as the schemas take them', () => {
    expectTypeOf<EventOf<typeof cart>>().toEqualTypeOf<
      | { type: 'item-added'; data: { sku: string; count?: string | undefined } }
      | { type: 'emptied'; data: { why?: string | undefined } }
    >();
    expectTypeOf<{ type: 'tagged'; data: { tag: string } }>().toExtend<EventOf<typeof customer>>();
    expectTypeOf<{ type: 'tagged'; data: { label: string } }>().not.toExtend<EventOf<typeof customer>>();
  });

  it('of events that are not listed, beside those that are', () => {
    const visits = defineAggregate({
      type: 'visits',
      stateVersion: 1,
      initial: { pages: 0 },
      events: {
        'page-viewed': {
          schema: z.strictObject({ path: z.string() }),
          fold: (state, event) => {
            expectTypeOf(event.type).toEqualTypeOf<'page-viewed'>();
            expectTypeOf(event.data).toEqualTypeOf<{ path: string }>();
            return { pages: state.pages + 1 };
          },
        },
        '*': {
          fold: (state, event) => {
            expectTypeOf(event.type).toEqualTypeOf<string>();
            expectTypeOf(event.data).toEqualTypeOf<unknown>();
            return state;
          },
        },
      },
    });
    expectTypeOf<{ type: 'anything'; data: [1] }>().toExtend<EventOf<typeof visits>>();
    expectTypeOf<StateOf<typeof visits>>().toEqualTypeOf<{ pages: number }>();
    const checked = defineAggregate({
      type: 'checked',
      stateVersion: 1,
      initial: 0,
      events: {
        '*': {
          schema: z.object({ by: z.int().default(1) }),
          fold: (sum, { data }) => {
            expectTypeOf(data).toEqualTypeOf<{ by: number }>();
            return sum + data.by;
          },
        },
      },
    });
    expectTypeOf<{ type: 'anything'; data: { by?: number } }>().toExtend<EventOf<typeof checked>>();
    expectTypeOf<{ type: 'anything'; data: { by: string } }>().not.toExtend<EventOf<typeof checked>>();
  });

  it('and are erased where an aggregate is any aggregate', () => {
    expectTypeOf(cart).toExtend<Aggregate>();
  });

  it('and a listed event needs a schema', () => {
    expect(() =>
      defineAggregate({
        type: 'lax',
        stateVersion: 1,
        initial: 0,
        // @ts-expect-error only events that are not listed may do without
        events: { added: { fold: (state) => state } },
      }),
    ).toThrow('schema must be');
  });

  it('so that a fold of the wrong type does not compile', () => {
    defineAggregate({
      type: 'wrong',
      stateVersion: 1,
      initial: { items: 0 },
      events: {
        // @ts-expect-error a string is not the number that `initial` has
        added: { schema: z.strictObject({ sku: z.string() }), fold: (_, { data }) => ({ items: data.sku }) },
      },
    });
  });
});
