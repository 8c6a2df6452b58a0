import { describe, expect, expectTypeOf, it } from 'vitest';
import { customer, defineAggregate, given, type StateOf, z } from '../../../src/core/model/index.js';
import { thrownBy } from '../../support/thrown-by.js';

const header = { type: 'account', stateVersion: 1 } as const;
const schema = z.strictObject({ name: z.string() });
const state = z.object({
  status: z.enum(['new', 'open']),
  names: z.array(z.string()),
  nickname: z.string().optional(),
  closedAtMs: z.int().nullable(),
});

// `npm run check` is what fails for these.
describe('the type of a state comes from its schema', () => {
  it('in an aggregate', () => {
    const account = defineAggregate({
      ...header,
      state,
      initial: { status: 'new', names: [], closedAtMs: null },
      events: {
        opened: {
          schema,
          fold: (old, { data }) => ({ ...old, status: 'open', names: [...old.names, data.name] }),
        },
        reset: { schema, fold: () => ({ status: 'new', names: [], closedAtMs: 1 }) },
        // @ts-expect-error: the schema has no such status
        lost: { schema, fold: (old) => ({ ...old, status: 'lost' }) },
      },
    });
    expectTypeOf<StateOf<typeof account>>().toEqualTypeOf<z.output<typeof state>>();
    const events = { opened: { schema, fold: () => account.initial } };
    // @ts-expect-error: `initial` lacks fields
    defineAggregate({ ...header, state, initial: { status: 'new' }, events });
  });

  it('in an extension', () => {
    const member = customer.extend({
      stateVersion: 1,
      state: z.object({ tier: z.enum(['basic', 'gold']), cards: z.array(z.string()) }),
      initial: { tier: 'basic', cards: [] },
      events: {
        'shop.issued': {
          schema,
          fold: (old, { data }) => ({ tier: 'gold', cards: [...old.cards, data.name] }),
        },
        tagged: { fold: () => ({ tier: 'gold' }) },
        // @ts-expect-error: the schema has no such tier
        untagged: { fold: () => ({ tier: 'tin' }) },
      },
    });
    expectTypeOf<StateOf<typeof member>['tier']>().toEqualTypeOf<'basic' | 'gold'>();
    expectTypeOf<StateOf<typeof member>['points']>().toEqualTypeOf<number>();
  });
});

describe('a test of an aggregate with a schema', () => {
  /** Each event is the next state. */
  const accountWith = (state: unknown, more = {}) =>
    defineAggregate({
      ...header,
      state: state as z.ZodType,
      initial: {} as unknown,
      events: { set: { schema: z.unknown(), fold: (_, { data }) => data } },
      ...more,
    });
  const set = (data: unknown) => ({ type: 'set' as const, data });
  const named = z.object({ name: z.string() });

  it('passes if the state fits', () =>
    given(accountWith(named))
      .when(set({ name: 'A' }))
      .then({ name: 'A' }));

  it.each([
    [
      'has another type',
      z.object({ names: z.array(z.string()) }),
      { names: [1] },
      'state.names[0]: Invalid input',
    ],
    ['has a further field', named, { name: 'A', old: 1 }, 'state.old: the schema lacks this field'],
    ['needs a default', z.object({ name: z.string().default('') }), {}, 'state.name: is missing'],
    [
      'would be converted',
      z.object({ age: z.coerce.number() }),
      { age: '7' },
      'state.age: the schema would change',
    ],
    [
      'makes a refinement throw',
      named.refine(() => JSON.parse('{')),
      { name: 'A' },
      'state: the schema failed',
    ],
  ])('fails, and names the event and the field, if a state %s', (_, state, data, text) => {
    const error = thrownBy(() => given(accountWith(state)).when(set(data)).thenRefused());
    expect(error).toMatchObject({ code: 'INVALID_MODEL', message: expect.stringContaining(text) });
    expect(error.message).toContain("aggregate 'account': after 'set', the state differs from its schema");
  });

  it('fails for an earlier state too, which a lookup at its revision would return', () => {
    expect(() => given(accountWith(named), set({})).when(set({ name: 'A' }))).toThrow('state.name');
  });

  it("checks an extension's fields and refinements", () => {
    const member = customer.extend({
      stateVersion: 1,
      state: z.strictObject({ tier: z.int() }).refine(({ tier }) => tier < 2, 'too high'),
      initial: { tier: 0 },
      events: { tagged: { fold: ({ tier }) => ({ tier: tier + 1 }) } },
    });
    const tagged = { type: 'tagged', data: { tag: 'a' } } as const;
    given(member).when(tagged).thenHas({ tier: 1 });
    expect(() => given(member, tagged).when(tagged)).toThrow('state: too high');
  });

  it("takes a mask's paths from the schema", () => {
    expect(accountWith(state, { mask: ['nickname'] }).masks?.state).toEqual([['nickname']]);
    expect(() => accountWith(state, { mask: ['nick'] })).toThrow(/mask has 'nick'.*add the field to state/);
  });

  it.each([
    [() => accountWith({ name: 'string' }), "aggregate 'account': state must be a zod 4 schema"],
    [
      () => customer.extend({ stateVersion: 1, state: z.int(), events: {} } as never),
      'state must be a z.object',
    ],
    [() => customer.extend({ stateVersion: 1, state: named, events: {} }), "only one of them has 'name'"],
    [
      () =>
        customer.extend({ stateVersion: 1, state: z.object({}), initial: { tier: 1 }, events: {} } as never),
      "only one of them has 'tier'",
    ],
  ])('cannot be defined with a wrong `state`: %#', (define, text) => expect(define).toThrow(text));
});
