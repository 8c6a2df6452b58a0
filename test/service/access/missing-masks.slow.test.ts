/** No mask, no data: what a masked account gets of a model that has not declared what is harmless. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { loadModel } from '../../../src/adapters/model-file.js';
import { Caller } from '../../../src/core/access/caller.js';
import { ROLES } from '../../../src/core/access/roles.js';
import { type Aggregate, customer, defineAggregate, z } from '../../../src/core/model/index.js';
import { modelFingerprint } from '../../../src/core/model/model-fingerprint.js';
import { readableModel } from '../../../src/core/readable-model.js';
import { collect } from '../../support/collect.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { filesWith, sqlAt } from '../../tools/sql.js';

const DATA = { email: 'secret@example.com', plan: 'pro' };
const schema = z.strictObject({ email: z.string(), plan: z.string() });
const initial = { email: '', plan: '' };
const NO_MASK = {
  code: 'PERMISSION_DENIED',
  message: expect.stringMatching(/has no mask.*'analyst'.*`mask: \[\]`/),
};
const HIDDEN = { data: {}, metadata: { masked: expect.stringContaining('no mask for this event') } };

type Mask = { mask?: string[] };

function own(type: string, ofState: Mask = {}, ofEvent = ofState) {
  const events = {
    joined: { schema, ...ofEvent, fold: (_: unknown, { data }: { data: typeof DATA }) => data },
  };
  return defineAggregate({ type, stateVersion: 1, initial, ...ofState, events });
}

/** Stores the event `joined` for Ana. */
async function start(aggregate: Aggregate, data: object = DATA) {
  const guarded = await startGuardedNode({ aggregates: [aggregate] });
  onTestFinished(guarded.stop);
  const options = { aggregate: aggregate.type };
  await guarded.root.append('ana', { type: 'joined', data, metadata: { ip: 'secret' } }, options);
  const token = await guarded.grant('analyst', { ...ROLES.analyst, consumers: ['*'], segments: true });
  const analyst = guarded.clientWith(token);
  const events = async () =>
    (await collect(analyst.read('ana', options))).map(({ data, metadata }) => ({ data, metadata }));
  const state = async () => Object(await analyst.get('ana', options)).state;
  return { ...guarded, token, analyst, options, events, state, sql: sqlAt(guarded.node.address, token) };
}

it.each(['wallet', 'activity', 'customer'])(
  'an own %s without a mask shows nothing, and says why',
  async (type) => {
    const { node, token, command, analyst, options, events, state } = await start(own(type));
    await expect(state()).rejects.toMatchObject(NO_MASK);
    expect(await analyst.get('nobody', options)).not.toHaveProperty('state');
    expect(await events()).toEqual([HIDDEN]);
    for await (const item of analyst.subscribe({ from: 'beginning' })) {
      expect(item).toMatchObject({ event: HIDDEN });
      break;
    }
    expect((await command(token, ['why', 'ana', 'plan', '--aggregate', type])).stderr).toContain(
      'has no mask',
    );
    const response = await fetch(`${node.httpUrl}/v1/customers/ana?aggregate=${type}`, {
      headers: { authorization: `Bearer ${token}` },
    });
    expect([response.status, await response.text()]).toEqual([403, expect.stringContaining('has no mask')]);
    for (const condition of [
      { state: 'email', eq: DATA.email, ...options },
      { did: 'joined', where: { email: DATA.email }, ...options },
    ])
      await expect(analyst.segments.preview(condition)).rejects.toThrow(`'${type}' has no mask`);
    expect(await analyst.segments.preview({ did: 'joined', ...options })).toMatchObject({ matching: 1 });
  },
);

it('a person is refused with such an aggregate, but is still found if it is the customer', async () => {
  const { analyst, options } = await start(own('wallet'));
  await expect(analyst.person('ana', options)).rejects.toMatchObject(NO_MASK);
  await expect(analyst.person('ana', { include: { aggregates: ['wallet'] } })).rejects.toMatchObject(NO_MASK);
  const person = await (await start(own('customer'))).analyst.person('ana');
  expect([person?.id, person?.state]).toEqual(['ana', {}]);
});

it('a masked consumer gets none of its events, so they wait for one that sees their data', async () => {
  const { root, analyst } = await start(own('wallet'));
  const options = { aggregates: ['wallet'], from: 'beginning' } as const;
  const first = Promise.withResolvers<unknown>();
  const refused = analyst.consume('billing', options, ({ data }) => first.resolve(data));
  await expect(Promise.race([refused.closed, first.promise])).rejects.toMatchObject(NO_MASK);
  await using _ = root.consume('billing', options, ({ data }) => first.resolve(data));
  expect(await first.promise).toEqual(DATA);
});

it('SQL refuses a query that names it, and keeps its streams without their data', async () => {
  const { sql, root } = await start(own('wallet'));
  await root.append('ana', { type: 'tagged', data: { tag: 'vip' } });
  const named = await sql.command([
    "select count(*) from states where aggregate = 'wallet' and state.plan = 1",
  ]);
  expect([named.exitCode, named.stdout, named.stderr]).toEqual([
    10,
    '',
    expect.stringContaining('has no mask'),
  ]);
  const directory = await temporaryDirectory();
  const mirror = ['--mirror', join(directory, 'shop.duckdb')];
  const states = 'select aggregate, state is null from states order by all';
  for (const words of [[], mirror, mirror]) {
    expect(await sql.rows(states, ...words)).toEqual([
      ['customer', false],
      ['wallet', true],
    ]);
    expect((await sql.command([states, ...words])).stderr).toMatch(/^[^.]*'wallet' has no mask/);
  }
  expect(await filesWith(directory, 'secret')).toEqual([]);
  expect(await sql.command(['from customers'])).toMatchObject({ exitCode: 0, stderr: '' });
  const replaced = await start(own('customer'));
  expect((await replaced.sql.command(['from customers'])).stderr).toContain('has no mask');
});

it.each([
  [[], DATA],
  [['email'], { plan: 'pro' }],
])('the mask %j hides only what it names', async (mask, shown) => {
  const { state, events } = await start(own('activity', { mask }));
  expect([await state(), await events()]).toEqual([shown, [{ data: shown, metadata: {} }]]);
});

it("the state's mask does not show an event", async () => {
  const { state, events } = await start(own('wallet', { mask: [] }, {}));
  expect([await state(), await events()]).toEqual([DATA, [HIDDEN]]);
});

it('the mask of * applies to unlisted events only', async () => {
  const fold = (state: object) => state;
  const events = { '*': { mask: ['email'], fold }, listed: { schema, fold } };
  const node = await start(defineAggregate({ type: 'log', stateVersion: 1, initial: {}, mask: [], events }));
  await node.root.append('ana', { type: 'listed', data: DATA }, node.options);
  expect(await node.events()).toEqual([{ data: { plan: 'pro' }, metadata: {} }, HIDDEN]);
});

it.each([
  [{}, undefined],
  [{ mask: [] }, 'K-1'],
])('an extension with %j shows its field as %s', async (masks, card) => {
  const joined = { schema: z.object({ card: z.string() }), fold: () => ({ card: 'K-1' }) };
  const extension = customer.extend({ stateVersion: 1, initial: { card: '' }, ...masks, events: { joined } });
  const { state, analyst } = await start(extension, { card: 'K-1' });
  const seen = await state();
  expect([seen.points, seen.card]).toEqual([0, card]);
  const preview = analyst.segments.preview({ state: 'card', eq: 'K-1' });
  expect(await preview.then(Object, String)).toEqual(
    card ? expect.objectContaining({ matching: 1 }) : expect.stringContaining('masked'),
  );
});

it('a model without masks has the fingerprint that nodes of level 12 compare', async () => {
  const events = { '*': { fold: (state: object) => state } };
  const aggregates = [
    ...['wallet', 'customer', 'activity'].map((type) =>
      defineAggregate({ type, stateVersion: 1, initial: {}, events }),
    ),
    customer.extend({ stateVersion: 1, initial: { card: '' }, events: {} }),
  ];
  const models = await Promise.all(aggregates.map((one) => loadModel([], [one])));
  expect(models.map(modelFingerprint)).toEqual(['09a19982', '462e9a93', '9d4a0518', '51e6f5fa']);
});

it("a masked account's mirror is outdated if it was loaded from a node of level 12, or beside one", async () => {
  const { analyst } = await start(own('wallet'));
  const model = await loadModel([]);
  const caller = new Caller('analyst', ROLES.analyst);
  const [now, upgraded, rolling] = [
    await analyst.readableModel(),
    readableModel(model, caller, true),
    readableModel(model, caller, false),
  ].map(({ aggregates }) => aggregates.find(({ type }) => type === 'activity')!.fingerprint);
  expect(now).toBe(upgraded);
  const ofLevel12 = '254545c4';
  expect(new Set([upgraded, rolling, ofLevel12]).size).toBe(3);
});
