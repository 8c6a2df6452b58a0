import { describe, expect, it } from 'vitest';
import { customer, defineAggregate, given, isOutdated, z } from '../../../src/core/model/index.js';
import { thrownBy } from '../../support/thrown-by.js';

const cart = defineAggregate({
  type: 'cart',
  stateVersion: 1,
  initial: { items: {} as Record<string, number | undefined>, note: '', notedAtMs: null as number | null },
  events: {
    added: {
      version: 2,
      schema: z.strictObject({ sku: z.string().toUpperCase(), count: z.int().positive().default(1) }),
      upcast: { 1: ({ article }: { article: string }) => ({ sku: article }) },
      fold: (state, { data }) => ({ ...state, items: { ...state.items, [data.sku]: data.count } }),
    },
    noted: {
      schema: z.strictObject({ text: z.string() }),
      fold: (state, event) =>
        isOutdated(event, state.notedAtMs)
          ? state
          : { ...state, note: event.data.text, notedAtMs: event.occurredAtMs },
    },
  },
});
const tea = { type: 'added', data: { sku: 'tea', count: 2 } } as const;
const cup = { type: 'added', data: { sku: 'cup' } } as const;

/** An aggregate that takes any event. */
function folding(fold: (state: Record<string, unknown>, event: { data: unknown }) => unknown) {
  const events = { '*': { fold: fold as () => Record<string, unknown> } };
  return defineAggregate({ type: 'any', stateVersion: 1, initial: {} as Record<string, unknown>, events });
}
const anything = { type: 'Page Viewed', data: {} };

describe('then', () => {
  it('passes for the state after all events, with the defaults and transforms of the schema', () => {
    given(cart, [tea])
      .when(cup)
      .then({ items: { TEA: 2, CUP: 1 }, note: '', notedAtMs: null });
  });

  it('names each difference, also a field that was not expected', () => {
    const check = () =>
      given(cart)
        .when([tea, cup])
        .then({ items: { TEA: 3, POT: 1 }, note: '', notedAtMs: null });
    expect(check).toThrow(
      "the state of 'cart' differs:\n  items.TEA: expected 3, got 2\n  items.POT: expected 1, got nothing\n" +
        '  items.CUP: expected nothing, got 1',
    );
  });

  it('throws the refusal of an event', () => {
    const outcome = given(cart).when({ type: 'added', data: { sku: 'tea', count: 0 } });
    expect(thrownBy(() => outcome.then(cart.initial)).code).toBe('INVALID_EVENT');
  });

  it('does not take a Map for an empty object', () => {
    const outcome = given(folding(() => ({ seen: {} }))).when(anything);
    expect(() => outcome.then({ seen: new Map() })).toThrow('the expected state.seen is a Map');
  });

  it('lets tests share a history', () => {
    const withTea = given(cart, tea);
    withTea.when(cup).thenHas({ items: { TEA: 2, CUP: 1 } });
    withTea.when(tea).thenHas({ items: { TEA: 2 } });
  });
});

describe('thenHas', () => {
  it('compares the named fields, each as a whole', () => {
    given(customer)
      .when({ type: 'tagged', data: { tag: 'vip' } })
      .thenHas({ tags: ['vip'] });
    expect(() => given(cart).when(tea).thenHas({ items: {} })).toThrow('items.TEA: expected nothing, got 2');
    expect(() => given(cart).when(tea).thenHas({ note: undefined })).toThrow(
      'note: expected nothing, got ""',
    );
  });

  it('refuses to check nothing', () => {
    expect(() => given(cart).when(tea).thenHas({})).toThrow('at least one field');
  });
});

describe('thenRefused', () => {
  const none = { type: 'added', data: { sku: 'tea', count: 0 } } as const;

  it('passes if any event of the append is refused for that reason', () => {
    given(cart).when(none).thenRefused();
    given(cart).when([tea, none]).thenRefused('count');
    given(cart)
      .when({ ...tea, version: 3 })
      .thenRefused(/only up to version 2/);
  });

  it('fails for an accepted event, or another reason', () => {
    expect(() => given(cart).when(tea).thenRefused()).toThrow("'cart' accepted the append");
    expect(() => given(cart).when(none).thenRefused('sku')).toThrow(/another reason than "sku": .*count/);
  });

  it('refuses a reason that is neither a text nor a pattern, which would match any message', () => {
    const check = () =>
      given(cart)
        .when(none)
        .thenRefused({ code: 'UNKNOWN_EVENT' } as never);
    expect(check).toThrow('thenRefused() takes a text or a regular expression');
  });

  it('does not take a bad history, a failing fold or a mistake in the test for a refusal', () => {
    expect(thrownBy(() => given(cart, [none]).when(tea).thenRefused()).code).toBe('INVALID_EVENT');
    const failing = folding(() => JSON.parse('{'));
    expect(thrownBy(() => given(failing).when(anything).thenRefused()).code).toBe('FOLD_FAILED');
    const refuse = (event: object) => () =>
      given(cart)
        .when({ ...none, ...event })
        .thenRefused();
    expect(refuse({ occurredAt: '2026-02-31' })).toThrow(/when\[0\].occurredAt .* there is no 2026-02-31/);
    expect(refuse({ occurredAt: 5 })).toThrow('when[0].occurredAt must be a time');
    expect(refuse({ occuredAt: '2026-02-01' })).toThrow('did you mean occurredAt?');
  });

  it('passes for data that JSON would change', () => {
    const any = given(folding((state) => state));
    any.when({ type: 'a', data: { at: new Date(0) } }).thenRefused('when[0].data.at is a Date');
    any.when({ type: 'a', data: '\ud83d' }).thenRefused('when[0].data has half of a surrogate pair');
  });
});

describe('events', () => {
  it('of an older version get the defaults of the schema when appended, but not when stored already', () => {
    const old = { type: 'added', version: 1, data: { article: 'pot' } } as const;
    given(cart)
      .when(old)
      .thenHas({ items: { POT: 1 } });
    const counts = defineAggregate({
      type: 'counts',
      stateVersion: 1,
      initial: [] as (number | string)[],
      events: {
        added: {
          version: 2,
          schema: z.strictObject({ count: z.int().default(1) }),
          upcast: { 1: () => ({}) },
          fold: (state, { data }) => [...state, data.count ?? 'none'],
        },
      },
    });
    given(counts, [old]).when(old).then(['none', 1]);
  });

  it('take Temporal values as the client does', () => {
    const { Temporal } = Object(globalThis);
    const notedAt = (type: string, text: string) =>
      given(cart).when({ type: 'noted', data: { text: 'a' }, occurredAt: Temporal[type].from(text) });
    const notedAtMs = Date.UTC(2024, 2, 1);
    notedAt('Instant', '2024-03-01T00:00Z').thenHas({ notedAtMs });
    notedAt('ZonedDateTime', '2024-03-01T01:00[Europe/Berlin]').thenHas({ notedAtMs });
    notedAt('PlainDate', '2024-03-01').thenHas({ notedAtMs });
    expect(() => notedAt('PlainDateTime', '2024-03-01T00:00').thenRefused()).toThrow(
      'when[0].occurredAt is a Temporal.PlainDateTime, which has no time zone',
    );
  });

  it('are a second apart unless they name a time, and can be outdated only then', () => {
    const noted = (text: string, occurredAt?: Date | string) =>
      ({ type: 'noted', data: { text }, occurredAt }) as const;
    given(cart, [noted('a', '2030-01-01')])
      .when(noted('b'))
      .thenHas({ note: 'b', notedAtMs: Date.parse('2026-01-01T00:00:01Z') });
    given(cart, [noted('a')])
      .when(noted('b', new Date('2025-06-01')))
      .thenHas({ note: 'a' });
  });

  it('reach the fold with all their fields', () => {
    given(
      folding((_, event) => event),
      [anything],
    )
      .when({ ...anything, version: 7, metadata: { by: 'web' }, occurredAt: '1970-01-01T02:00:00+02:00' })
      .then({
        ...anything,
        version: 7,
        metadata: { by: 'web' },
        customerId: 'customer',
        revision: 1,
        occurredAtMs: 0,
        isTimeGiven: true,
        recordedAtMs: Date.parse('2026-01-01T00:00:01Z'),
      });
  });
});

describe('a fold', () => {
  let calls = 0;
  it.each<[string, Parameters<typeof folding>[0], RegExp]>([
    ['changes the state', (state) => Object.assign(state, { seen: true }), /it changed state.seen/],
    ['returns no JSON', () => ({ at: new Date(0) }), /state.at is a Date/],
    ['is not pure', () => ({ calls: ++calls }), /twice gave two states.*\n {2}calls: first 1, then \d/],
    [
      'sees a field that JSON drops',
      (state) => ({ gone: undefined, hadIt: 'gone' in state }),
      /twice gave two states.*\n {2}hadIt: first true, then false/,
    ],
  ])('fails the test if it %s', (_, fold, message) => {
    expect(() => given(folding(fold), [anything]).when(anything).then({})).toThrow(message);
  });
});

it('fails a test that awaits or returns the outcome instead of asserting', async () => {
  await expect(Promise.resolve(given(cart).when(tea) as unknown)).rejects.toThrow('this test checks nothing');
});

it('says what is missing from the chain', () => {
  expect(() => given([tea] as never)).toThrow('takes an aggregate first');
  expect(() => given(cart).when([])).toThrow('at least one event');
  expect(() => given(cart).when(undefined as never)).toThrow('when[0] must be an event');
});

// `npm run check` compiles these lines.
it('rejects wrong types at compile time', () => {
  // @ts-expect-error The aggregate has no such event.
  given(cart, [{ type: 'removed', data: {} }]);
  // @ts-expect-error The aggregate has no such event in any version.
  given(cart, [{ type: 'removed', version: 1, data: {} }]);
  // @ts-expect-error This is the data of another event.
  given(cart, [{ type: 'added', data: { text: 'a' } }]);
  given(cart)
    // @ts-expect-error A count is a number.
    .when({ type: 'added', data: { sku: 'a', count: '1' } })
    .thenRefused('count');
  // @ts-expect-error `then` takes the whole state.
  expect(() => given(cart).when(tea).then({ note: '' })).toThrow('differs');
  // @ts-expect-error The state has no such field.
  expect(() => given(cart).when(tea).thenHas({ notes: '' })).toThrow('differs');
  // @ts-expect-error A note is a text.
  expect(() => given(cart).when(tea).thenHas({ note: 1 })).toThrow('differs');
});
