import { describe, expect, it } from 'vitest';
import { loadModel } from '../../../src/adapters/model-file.js';
import {
  authorStateVersion,
  EXTENSION_VERSION_MAX,
  hasAuthorCode,
  hasBuiltInFields,
} from '../../../src/core/model/built-in-versions.js';
import { defineExtensible } from '../../../src/core/model/extend-aggregate.js';
import {
  type Aggregate,
  type CustomerState,
  customer,
  defineIndex,
  defineProjection,
  filter,
  given,
  z,
} from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';

const schema = z.strictObject({});
const fold = () => ({});
const allow = () => true;
const earned = (points: number) => ({ type: 'loyalty-points-earned', data: { points } }) as const;

const member = customer.extend({
  stateVersion: 7,
  initial: { card: '', mostPoints: 0 },
  mask: ['card'],
  events: {
    'card-issued': {
      version: 2,
      upcast: { 1: ({ number }: { number: number }) => ({ card: `C-${number}` }) },
      schema: z.strictObject({ card: z.string() }),
      mask: ['card'],
      fold: (state, { data }) => ({ ...state, card: data.card }),
    },
    'loyalty-points-earned': { fold: (state) => ({ mostPoints: Math.max(state.mostPoints, state.points) }) },
    'loyalty-points-spent': { allow: (state, { data }) => data.points <= state.points || 'too few' },
  },
});

/** Extends a built-in aggregate as plain JavaScript would. */
function extend(fields: object, builtIn: { extend(definition: never): Aggregate } = customer): Aggregate {
  return builtIn.extend({ stateVersion: 1, initial: { level: 0 }, events: {}, ...fields } as never);
}

function failure(code: string, text: string) {
  return expect.objectContaining({ code, message: expect.stringContaining(text) });
}

it('folds both kinds of events into one state, the built-in fold first', () => {
  given(member, [{ type: 'card-issued', version: 1, data: { number: 5 } }, earned(30), earned(20)])
    .when({ type: 'loyalty-points-spent', data: { points: 45 } })
    .then({ ...customer.initial, points: 5, card: 'C-5', mostPoints: 50 });
});

it('adds its masks and rules, and leaves the built-in customer as it is', () => {
  expect(member.masks).toEqual({
    state: [...customer.masks!.state, ['card']],
    events: new Map([...customer.masks!.events, ['card-issued', [['card']]]]),
  });
  expect(extend({ mask: [] }).masks).toEqual(customer.masks);
  expect(extend({}).masks).toEqual(extend({ mask: ['*'] }).masks);
  expect(extend({ mask: ['*'] }).masks?.state).toEqual([...customer.masks!.state, ['level']]);
  expect([...member.rules!.keys()]).toEqual(['loyalty-points-spent']);
  expect(extend({}).rules).toBeUndefined();
  expect(() => customer.check('card-issued', 2, { card: '' })).toThrow("no event 'card-issued'");
});

it.each([
  ['the built-in customer', customer, [true, false, 0]],
  ['an extension', member, [true, true, 7]],
  [
    'the last extension',
    extend({ stateVersion: EXTENSION_VERSION_MAX }),
    [true, true, EXTENSION_VERSION_MAX],
  ],
  ['a replacement', { stateVersion: 7 }, [false, true, 7]],
  ['a replacement that is numbered by date', { stateVersion: 2026010100 }, [false, true, 2026010100]],
])('recognises %s by its state version', (_, aggregate, expected) => {
  expect([hasBuiltInFields, hasAuthorCode, authorStateVersion].map((ask) => ask(aggregate))).toEqual(
    expected,
  );
  expect(aggregate.stateVersion).toBeLessThan(2 ** 31);
});

it.each([
  [{ initial: { points: 0 } }, "initial has 'points', which is a built-in field"],
  [{ initial: { email: '' } }, 'built in as profile.email'],
  [{ initial: { level: undefined } }, 'initial.level is undefined: use null'],
  [{ initial: { since: new Date(0) } }, 'initial.since'],
  [{ initial: [] }, 'initial: must be an object'],
  [{ stateVersion: EXTENSION_VERSION_MAX + 1 }, 'stateVersion must be an integer from 1 to 99999'],
  [{ retain: { maxCount: 5 } }, "there is no 'retain'"],
  [{ events: { tagged: { schema, fold } } }, "event 'tagged': a built-in event has this name"],
  [{ events: { 'note-added': { allow, mask: [] } } }, "there is no 'mask'"],
  [{ events: { tagged: {} } }, 'give it allow or fold'],
  [{ events: { tagged: { allow: true } } }, 'allow must be a function'],
  [{ events: { tagged: { allow: async () => true } } }, 'rules are synchronous'],
  [{ events: { taged: { allow } } }, "needs a schema. Did you mean 'tagged'?"],
  [{ events: { raised: { schema } } }, 'fold must be a function'],
  [
    { events: { raised: { schema, fold, defaultVersion: 2 } } },
    'defaultVersion must be an integer from 1 to 1',
  ],
  [{ events: { raised: { schema, fold, mask: [] } } }, 'the state needs one too'],
  [{ events: { '*': { fold } } }, 'must list its events'],
  [{ mask: ['levl'] }, 'only the fields of initial: level'],
  [{ mask: ['tags'] }, 'only the fields of initial: level'],
])('refuses definition %#', (fields, text) => {
  expect(() => extend(fields)).toThrow(failure('INVALID_MODEL', text));
});

describe.each(['raised', 'tagged'])('a fold of %s', (type) => {
  function folded(fold: (state: CustomerState) => unknown): unknown {
    const aggregate = extend({ events: { raised: { schema, fold }, tagged: { fold } } });
    const event = { type, version: 1, data: { tag: 'vip' }, metadata: {}, customerId: 'ana', revision: 0 };
    return aggregate.fold(structuredClone(aggregate.initial), { ...event, occurredAtMs: 1, recordedAtMs: 1 });
  }

  it.each<[string, (state: CustomerState) => unknown]>([
    ["changed the built-in field 'points'", (state) => ({ ...state, points: 1 })],
    ["changed the built-in field 'profile'", () => ({ profile: undefined })],
    ['changed state.tags[', (state) => ({ level: (state.tags as string[]).push('more') })],
    ["unknown field 'levl'", () => ({ levl: 1 })],
    ['state.level', () => ({ level: Number.NaN })],
    ['must return an object', () => 1],
    ['returned undefined', () => undefined],
    ['returned a promise', async () => ({})],
  ])('fails with: %s', (text, fold) => {
    expect(() => folded(fold)).toThrow(failure('FOLD_FAILED', text));
  });

  it('may return a copy of the built-in fields', () => {
    expect(folded((state) => ({ ...structuredClone(state), level: 1 }))).toMatchObject({ level: 1 });
  });
});

describe('in a model', () => {
  function partsOn(of: Aggregate) {
    const total = { initial: 0, add: (count: number) => count + 1 };
    return {
      index: defineIndex({ name: 'own', version: 1, of, keys: () => [] }),
      projection: defineProjection({ name: 'count', version: 1, from: { aggregate: of }, ...total }),
      stage: filter({ name: 'all', of, keep: () => true }),
    };
  }

  it.each([customer, member])(
    'keeps the built-in indexes beside parts on version $stateVersion',
    async (of) => {
      const { index, projection, stage } = partsOn(of);
      const model = await loadModel([], [member, index, projection], [stage]);
      expect(model.aggregate('customer')).toBe(member);
      expect(model.indexes.slice(0, -1)).toEqual(builtInModel.indexes);
      expect([model.projections.length, model.intake.length]).toEqual([1, 1]);
    },
  );

  it('must be there if a part is defined on it', async () => {
    const { index, projection, stage } = partsOn(member);
    const refusal = failure('INVALID_MODEL', 'export the extension');
    await expect(loadModel([], [index])).rejects.toEqual(refusal);
    await expect(loadModel([], [projection])).rejects.toEqual(refusal);
    await expect(loadModel([], [], [stage])).rejects.toEqual(refusal);
  });
});

describe('from a copy of Ringfold with an earlier built-in customer', () => {
  const events = { registered: { schema, fold } };
  const earlier = defineExtensible({
    type: 'customer',
    stateVersion: 1,
    state: z.object({}),
    initial: {},
    events,
  });
  const load = (fields: object) => loadModel([], [{ ...extend(fields, earlier) }]);

  it("gets the node's built-in customer, and another state version", async () => {
    const loaded = (await load({})).aggregate('customer');
    expect(loaded.initial).toEqual({ ...customer.initial, level: 0 });
    expect(loaded.eventTypes).toEqual(customer.eventTypes);
    expect(loaded.masks).toEqual(extend({}).masks);
    expect([extend({}, earlier).stateVersion, loaded.stateVersion]).toEqual([1_000_001_001, 1_000_001_002]);
  });

  it('is refused if one of its names is built in by now', async () => {
    await expect(load({ initial: { points: 0 } })).rejects.toThrow('is a built-in field');
    await expect(load({ events: { tagged: { schema, fold } } })).rejects.toThrow('a built-in event has');
  });

  it('can rely on event names with a dot', () => {
    expect(customer.eventTypes.filter((type) => type.includes('.'))).toEqual([]);
  });
});

it('the built-in customer of another copy of Ringfold keeps the built-in indexes', () => {
  expect(builtInModel.withAggregates([{ ...customer }]).indexes).toEqual(builtInModel.indexes);
});
