import { expectTypeOf, it } from 'vitest';
import type { Client } from '../../../src/client/index.js';
import {
  type CustomerState,
  createModel,
  customer,
  defineIndex,
  type EventOf,
  type StateOf,
  type StoredEventOf,
  z,
} from '../../../src/core/model/index.js';

type Tier = 'basic' | 'gold';

const member = customer.extend({
  stateVersion: 1,
  initial: { tier: 'basic' as Tier, largestMinor: 0 },
  events: {
    'tier-changed': {
      schema: z.strictObject({ tier: z.enum(['basic', 'gold']).default('gold') }),
      allow: (state, { data }) => state.tier !== data.tier || 'no change',
      fold: (state, { data }) => {
        expectTypeOf(data).toEqualTypeOf<{ tier: Tier }>();
        expectTypeOf(state.points).toEqualTypeOf<number>();
        return { ...state, tier: data.tier };
      },
    },
    demoted: { schema: z.strictObject({}), fold: () => ({ tier: 'basic' }) },
    'order-placed': {
      fold: (state, { data }) => ({ largestMinor: Math.max(state.largestMinor, data.total.amountMinor) }),
    },
    'loyalty-points-spent': {
      allow: (state, { data }) => {
        expectTypeOf(data.points).toEqualTypeOf<number>();
        expectTypeOf(state.tier).toEqualTypeOf<Tier>();
        return data.points <= state.points || 'not enough points';
      },
    },
  },
});

type DataOf<Event, Type> = Event extends { type: Type; data: infer Data } ? Data : never;
type BuiltInEvent = EventOf<typeof customer>;

it('adds the fields and events to the built-in types', () => {
  type Event = EventOf<typeof member>;
  expectTypeOf<StateOf<typeof member>>().toEqualTypeOf<
    CustomerState & { tier: Tier; largestMinor: number }
  >();
  expectTypeOf<Event['type']>().toEqualTypeOf<BuiltInEvent['type'] | 'tier-changed' | 'demoted'>();
  expectTypeOf<DataOf<Event, 'order-placed'>>().toEqualTypeOf<DataOf<BuiltInEvent, 'order-placed'>>();
  expectTypeOf<DataOf<Event, 'tier-changed'>>().toEqualTypeOf<{ tier?: Tier | undefined }>();
  expectTypeOf<DataOf<StoredEventOf<typeof member>, 'tier-changed'>>().toEqualTypeOf<{ tier: Tier }>();
  defineIndex({ name: 'tier', version: 1, of: member, keys: ({ tier, points }) => [[tier, points]] });
});

it('keeps the built-in types if there are only rules', () => {
  const guarded = customer.extend({
    stateVersion: 1,
    events: { tagged: { allow: (state, { data }) => !state.tags.includes(data.tag) || 'has the tag' } },
  });
  expectTypeOf<keyof StateOf<typeof guarded>>().toEqualTypeOf<keyof CustomerState>();
  expectTypeOf<EventOf<typeof guarded>['type']>().toEqualTypeOf<BuiltInEvent['type']>();
});

it('types a client', () => {
  expectTypeOf(async (client: Client) => {
    await client.for(member).append('ana', [
      { type: 'tier-changed', data: { tier: 'gold' } },
      { type: 'tagged', data: { tag: 'vip' } },
    ]);
    // @ts-expect-error: there is no such tier
    await client.for(member).append('ana', { type: 'tier-changed', data: { tier: 'tin' } });
    const lookup = await client.for(createModel([member])).get('ana');
    return lookup.status === 'found' ? lookup.state.tier : undefined;
  }).returns.resolves.toEqualTypeOf<Tier | undefined>();
});

it('lets the compiler find mistakes in the definition', () => {
  const base = { stateVersion: 1, initial: { level: 0 }, events: {} };
  const schema = z.strictObject({});
  expectTypeOf(() => {
    // @ts-expect-error: a built-in field
    customer.extend({ ...base, initial: { points: 0 } });
    // @ts-expect-error: an optional field
    customer.extend({ ...base, initial: {} as { level?: number } });
    // @ts-expect-error: a built-in event
    customer.extend({ ...base, events: { tagged: { schema, fold: () => ({}) } } });
    // @ts-expect-error: no built-in event
    customer.extend({ ...base, events: { taged: { allow: () => true } } });
    // @ts-expect-error: a refusal needs a reason
    customer.extend({ ...base, events: { tagged: { allow: () => false } } });
    // @ts-expect-error: the field is a number
    customer.extend({ ...base, events: { raised: { schema, fold: () => ({ level: 'high' }) } } });
    // @ts-expect-error: the field is built in
    customer.extend({ ...base, events: { raised: { schema, fold: () => ({ points: 1 }) } } });
  }).toBeFunction();
});
