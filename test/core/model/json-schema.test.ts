import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Aggregate, createModel, customer, defineAggregate, z } from '../../../src/core/model/index.js';
import { modelSchema } from '../../../src/core/model/json-schema.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { generateShop } from '../../../src/tools/generate/generate-shop.js';
import { recorded } from '../../support/given.js';

const fold = (state: unknown) => state;

function account(schemas: Record<string, z.ZodType | undefined>, type = 'account'): Aggregate {
  const events = Object.fromEntries(
    Object.entries(schemas).map(([name, schema]) => [name, { schema, fold }]),
  );
  return defineAggregate({ type, stateVersion: 1, state: z.null(), initial: null, events } as never);
}

function schemaOf(...aggregates: Aggregate[]) {
  const { definitions, warnings } = modelSchema(createModel(aggregates));
  // biome-ignore lint/suspicious/noExplicitAny: the tests look into JSON
  return { definitions: definitions as Record<string, any>, warnings };
}

function accepts($defs: object, name: string, value: unknown): boolean {
  return z.fromJSONSchema({ $defs, $ref: `#/$defs/${name}` } as never).safeParse(value).success;
}

describe('the names of definitions', () => {
  it('cover the state, each version of each event, and unlisted events', () => {
    const versioned = defineAggregate({
      type: 'gift-card',
      stateVersion: 1,
      state: z.object({ cents: z.int() }),
      initial: { cents: 0 },
      events: {
        'shop.topped up': { version: 2, upcast: { 1: fold }, schema: z.int(), fold: (state) => state },
        '*': { fold: (state) => state },
      },
    });
    const { definitions, warnings } = schemaOf(versioned);
    expect(definitions).toEqual({
      GiftCardOtherEvent: { description: "An event that 'gift-card' does not list." },
      GiftCardShopToppedUpV1: { description: expect.stringContaining('upcast') },
      GiftCardShopToppedUpV2: expect.objectContaining({ type: 'integer' }),
      GiftCardState: expect.objectContaining({ required: ['cents'] }),
    });
    expect(warnings).toEqual([]);
  });

  it('are distinct and fit OpenAPI, and do not depend on the order of the events', () => {
    const name = fc.string({ unit: fc.constantFrom(...'aA1-_./~é語'), minLength: 1, maxLength: 3 });
    fc.assert(
      fc.property(fc.uniqueArray(name, { minLength: 1, maxLength: 8 }), (names) => {
        const definitionsOf = (ordered: string[]) =>
          schemaOf(account(Object.fromEntries(ordered.map((one) => [one, z.literal(one)])))).definitions;
        const definitions = definitionsOf(names);
        expect(Object.keys(definitions).filter((key) => /^\w+$/.test(key))).toHaveLength(names.length + 1);
        expect(JSON.stringify(definitionsOf(names.toReversed()))).toBe(JSON.stringify(definitions));
      }),
    );
  });

  it('keep apart the events of aggregates whose names overlap', () => {
    const { definitions } = schemaOf(
      account({ 'item-added': z.int() }),
      account({ added: z.null() }, 'account-item'),
    );
    const types = Object.entries(definitions).flatMap(([name, { type }]) =>
      name.includes('Added') ? type : [],
    );
    expect(types.toSorted()).toEqual(['integer', 'null']);
  });

  it('name inner types by their place, whatever ids and titles their author gave them', () => {
    const address = z
      .object({ kind: z.enum(['home', 'work']) })
      .meta({ id: 'Problem', title: 'T', description: 'Where.' });
    const { definitions } = schemaOf(account({ moved: z.object({ to: address, from: z.array(address) }) }));
    expect(definitions.AccountMovedV1.properties).toMatchObject({
      to: {
        title: 'AccountMovedV1To',
        description: 'Where.',
        properties: { kind: { title: 'AccountMovedV1ToKind' } },
      },
      from: { items: { title: 'AccountMovedV1FromItem' } },
    });
  });
});

describe("an event's definition", () => {
  it('has a twin for readers if a default or a transform changes the data', () => {
    const { definitions, warnings } = schemaOf(
      account({
        plain: z.object({ name: z.string() }),
        paid: z.strictObject({
          id: z.string().default(() => crypto.randomUUID()),
          typed: z.string().transform(Number).pipe(z.number()),
          inner: z.object({ untyped: z.string().transform(Number) }),
        }),
      }),
    );
    expect(Object.keys(definitions)).toEqual([
      'AccountPaidV1',
      'AccountPaidV1Stored',
      'AccountPlainV1',
      'AccountState',
    ]);
    const sent = { typed: '1', inner: { untyped: '2' } };
    const stored = { id: 'a', typed: 1, inner: { untyped: 2 } };
    const verdicts = (name: string) => [sent, stored].map((data) => accepts(definitions, name, data));
    expect([verdicts('AccountPaidV1'), verdicts('AccountPaidV1Stored')]).toEqual([
      [true, false],
      [false, true],
    ]);
    expect(definitions.AccountPaidV1.properties.id).toEqual({ type: 'string' });
    expect(warnings).toEqual([
      expect.stringMatching(/^version 1 of the event 'paid' of 'account': inner\.untyped is any JSON/),
    ]);
  });

  it.each([
    ['a refinement', z.string().refine((text) => text === 'A')],
    ['a pattern that ignores case', z.string().regex(/^a$/i)],
    [
      'a lookahead among two patterns',
      z
        .string()
        .regex(/^(?!b)/)
        .regex(/^.$/),
    ],
    ['a class of Unicode', z.string().regex(/^\p{Lu}$/u)],
  ])('keeps only the type of %s', (_, schema) => {
    expect(schemaOf(account({ set: schema }))).toMatchObject({ warnings: [] });
    expect(schemaOf(account({ set: schema })).definitions.AccountSetV1).toEqual({
      type: 'string',
      description: expect.any(String),
    });
  });

  it('keeps a pattern that every language reads alike', () => {
    expect(
      schemaOf(account({ set: z.string().regex(/^(?:[a-z]\/)+is$/) })).definitions.AccountSetV1.pattern,
    ).toBe('^(?:[a-z]\\/)+is$');
  });

  it('may be recursive, at its top or inside', () => {
    const tree: z.ZodType = z.lazy(() => z.strictObject({ $ref: z.int(), children: z.array(tree) }));
    const { definitions } = schemaOf(account({ top: tree, inside: z.object({ tree }) }));
    const treeOf = (leaf: unknown) => ({ $ref: 1, children: [{ $ref: leaf, children: [] }] });
    expect([2, 'two'].map((leaf) => accepts(definitions, 'AccountTopV1', treeOf(leaf)))).toEqual([
      true,
      false,
    ]);
    expect([2, 'two'].map((leaf) => accepts(definitions, 'AccountInsideV1', { tree: treeOf(leaf) }))).toEqual(
      [true, false],
    );
  });

  it('does not require the result of a transform, which may be undefined', () => {
    const aggregate = account({
      set: z.object({ id: z.int(), note: z.string().transform((text) => text || undefined) }),
    });
    const { definitions } = schemaOf(aggregate);
    const stored = JSON.parse(JSON.stringify(aggregate.check('set', 1, { id: 1, note: '' }).data));
    expect(stored).toEqual({ id: 1 });
    expect(definitions.AccountSetV1Stored.required).toEqual(['id']);
    expect(definitions.AccountSetV1.required).toEqual(['id', 'note']);
  });

  it('has no recursion for any JSON', () => {
    expect(JSON.stringify(schemaOf(account({ set: z.json() })).definitions.AccountSetV1)).not.toContain(
      '$ref',
    );
  });

  it('allows any JSON, with a warning, if its schema cannot be read', () => {
    const broken = z.lazy(() => {
      throw new Error('not yet');
    });
    const { definitions, warnings } = schemaOf(account({ broken, fine: z.int() }));
    expect(warnings).toEqual(["version 1 of the event 'broken' of 'account': it is any JSON. not yet"]);
    expect(definitions.AccountFineV1.type).toBe('integer');
  });
});

describe("a state's definition", () => {
  it('allows any JSON, with a warning, if the aggregate has no schema for it', () => {
    const bare = defineAggregate({
      type: 'bare',
      stateVersion: 1,
      initial: 0,
      events: { '*': { fold: () => 0 } },
    });
    expect(schemaOf(bare).warnings).toEqual([
      expect.stringMatching(/^the state of 'bare'.*zod schema as 'state'$/),
    ]);
  });

  it.each([
    ['with', { state: z.object({ tier: z.int() }).readonly() }, [true, false, false]],
    ['without', {}, [true, true, false]],
  ])('has the fields of an extension %s a schema beside the built-in ones', (_, state, verdicts) => {
    const extended = customer.extend({
      stateVersion: 1,
      ...state,
      initial: { tier: 1 },
      events: {},
    } as never);
    const { definitions } = schemaOf(extended);
    const changes = [{}, { tier: 'gold' }, { points: 'many' }];
    expect(
      changes.map((change) => accepts(definitions, 'CustomerState', { ...extended.initial, ...change })),
    ).toEqual(verdicts);
  });

  it('describes every field that the built-in aggregates fold, without a warning', () => {
    const { definitions, warnings } = modelSchema(builtInModel);
    expect(warnings).toEqual([]);
    const span = { from: new Date('2025-01-01'), until: new Date('2026-01-01') };
    const shop = [...generateShop({ seed: 7, customers: 20, eventsPerCustomer: 40, ...span })];
    for (const [aggregateType, name] of [
      ['customer', 'CustomerState'],
      ['activity', 'ActivityState'],
    ] as const) {
      const aggregate = builtInModel.aggregate(aggregateType);
      const published = z.fromJSONSchema({ $defs: definitions, $ref: `#/$defs/${name}` } as never);
      for (const appends of Map.groupBy(shop, ({ customerId }) => customerId).values()) {
        const events = appends.flatMap(({ events }) => events);
        const state = events.reduce<unknown>(
          (before, { type, data }, revision) => aggregate.fold(before, recorded({ type, data, revision })),
          aggregate.initial,
        );
        expect(aggregate.stateSchema!.parse(state)).toEqual(state);
        expect(published.safeParse(state).error).toBeUndefined();
      }
    }
  });
});
