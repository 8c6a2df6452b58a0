/** Segments when the model changes. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { NO_RIGHTS } from '../../../src/core/access/account.js';
import { Caller } from '../../../src/core/access/caller.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { createModel, customer, defineAggregate, type Model, z } from '../../../src/core/model/index.js';
import { withPreviousModel } from '../../../src/core/model/rollout.js';
import { DEFINITIONS_ID, segmentDefinitions } from '../../../src/features/segments/aggregates.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { aScore, atLeast, scoreModel } from '../../support/score-model.js';
import { DAY_MS, listsOf, movableClock, segmentsOf } from '../../support/segments.js';
import { anAppend, anEvent, aRemove } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';
import { type Database, newDatabase, onEmbeddedEngine, openShopNode } from '../engine.js';

const FIRST = scoreModel(1);
const RENAMED = scoreModel(2, { field: 'points' });
const DOUBLED = scoreModel(2, { factor: 2 });

const clock = movableClock();
let node: RingfoldNode;
let database: Database;

async function start(model: Model) {
  node = await openShopNode({ database, clock, model });
  await node.start({ client: 'node:1', control: 'node:2' });
}

async function restart(model: Model, downMs = 0) {
  await node.close();
  clock.jump(downMs);
  await start(model);
}

beforeEach(() => {
  database = newDatabase();
  return start(FIRST);
});
afterEach(() => node.close());

const store = () => node.store;
const { append, link, identify } = peopleOf(store);
const { define, get, of, why, members, changes } = segmentsOf(store);
const { settled, built } = listsOf(store, () => clock);
const score = (id: string, amount: number) => node.store.append(aScore(id, amount), anyCall);
const changesOf = (...ids: string[]) => Promise.all(ids.map(changes));

describe('a segment whose path is lost', () => {
  beforeEach(async () => {
    await score('ana', 1);
    await score('ben', 0);
    await built('idle', { not: atLeast(1) });
    await restart(RENAMED);
  });

  it('fails, and catches up when the model is rolled back', async () => {
    const problem = expect.stringContaining("the state of 'game' no longer has 'score'");
    await score('ben', 1);
    await built('other', { did: 'tagged' });
    expect(await get('idle')).toMatchObject({ status: 'failed', count: 1, problem });
    for (const ask of [() => members('idle'), () => why('idle', 'ana')])
      await expect(ask()).rejects.toMatchObject({ code: 'MODEL_OUTDATED', message: problem });
    expect(await changesOf('ana', 'ben')).toEqual([[], ['backfill-entered idle: definition']]);

    await restart(FIRST, DAY_MS);
    expect(await settled('idle')).toMatchObject({ count: 0, problem: '' });
    expect(await changesOf('ana', 'ben')).toEqual([[], ['backfill-entered idle: definition', 'left idle']]);
  });

  it.each([false, true])(
    'is not left out of the answer to a reader of its aggregates (masked: %s)',
    async (masked) => {
      const rights = { ...NO_RIGHTS, read: ['customer', 'game'], masked };
      const request = { customerId: 'ben', viewer: new Caller('mailer', rights) };
      expect(await node.ownCalls.getPersonSegments(request, anyCall)).toMatchObject({
        names: [],
        staleSegments: ['idle'],
      });
    },
  );

  onEmbeddedEngine(() => {
    it('catches up after a split and a removal', async () => {
      await score('cem', 0);
      await score('dee', 0);
      await node.store.remove(aRemove('dee'), anyCall);
      for (const partition of [0, 1]) await node.store.splitPartition({ partition }, anyCall);
      await restart(scoreModel(3, { factor: 0 }), DAY_MS);
      await settled('idle');
      expect(await changesOf('ana', 'cem', 'dee')).toEqual([
        ['backfill-entered idle: definition'],
        ['entered idle'],
        [],
      ]);
    });
  });

  it('keeps its members when it is defined again', async () => {
    await expect(define('idle', { not: atLeast(1) })).rejects.toThrow("has no 'score'");
    await built('idle', { not: atLeast(1, 'points') });
    expect(await members('idle')).toEqual(['ben']);
    expect(await changesOf('ana', 'ben')).toEqual([[], ['backfill-entered idle: definition']]);
  });
});

describe('a segment that compares a value which the model has lost', () => {
  const mailModel = (version: number, field: string, last: object | string) => {
    const opened = { schema: z.object({ [field]: z.string() }), fold: () => ({ last }) };
    const mail = defineAggregate({
      type: 'mail',
      stateVersion: version,
      initial: { last },
      events: { opened },
    });
    return createModel([customer, mail]);
  };
  const open = (id: string, data: object) =>
    node.store.append(anAppend(id, [anEvent('opened', data)], { aggregateType: 'mail' }), anyCall);

  it.each([
    {
      value: 'a field of an event',
      complained: { did: 'opened', aggregate: 'mail', where: { topic: 'complaint' } },
      model: mailModel(2, 'subject', 'complaint'),
      data: { subject: 'complaint' },
      reason: "the event 'opened' has no 'topic'",
    },
    {
      value: 'a text that has become an object',
      complained: { state: 'last', aggregate: 'mail', eq: 'complaint' },
      model: mailModel(2, 'topic', { topic: 'complaint' }),
      data: { topic: 'complaint' },
      reason: "'last' is an object",
    },
  ])('fails, and nobody enters it: $value', async ({ complained, model, data, reason }) => {
    await restart(mailModel(1, 'topic', 'complaint'));
    await open('ana', { topic: 'complaint' });
    await built('content', { not: complained });

    await restart(model);
    await open('ben', data);
    await built('other', { did: 'tagged' });
    expect(await get('content')).toMatchObject({
      status: 'failed',
      count: 0,
      problem: expect.stringContaining(reason),
    });
    await expect(members('content')).rejects.toMatchObject({ code: 'MODEL_OUTDATED' });
    expect(await changesOf('ana', 'ben')).toEqual([[], []]);
  });

  it('is refused if it would fail at once', async () => {
    await restart(mailModel(1, 'topic', {}));
    const condition = { state: 'last', aggregate: 'mail', ne: 'complaint' };
    await expect(define('content', condition)).rejects.toThrow("'last' is an object");
  });
});

it('a half-finished build is undone by backfills when the model is rolled back', async () => {
  const ids = Array.from({ length: 20 }, (_, at) => `c${at}`);
  for (const id of ['stuck', ...ids]) await score(id, 5);
  await built('high', atLeast(10));
  await node.close();
  node = await openShopNode({ database, clock, model: DOUBLED });
  const { append: ownAppend } = node.ownCalls;
  Object.assign(node.ownCalls, {
    async append(...call: Parameters<typeof ownAppend>) {
      if (call[0].customerId === 'stuck') throw new RingfoldError('UNAVAILABLE', 'held back');
      return await ownAppend(...call);
    },
  });
  await node.start({ client: 'node:1', control: 'node:2' });
  await waitUntil(async () => (await changesOf(...ids)).flat().length === ids.length, 'the others enter');
  await restart(FIRST);
  await Promise.all(ids.map((id) => score(id, 1)));
  expect((await settled('high')).count).toBe(0);
  const both = ['backfill-entered high: definition', 'backfill-left high: definition'];
  expect(await changesOf('stuck', ...ids)).toEqual([[], ...ids.map(() => both)]);
});

it('a link before the build causes `entered`, unless the new model alone does', async () => {
  for (const id of ['ana', 'ben']) await score(id, 3);
  await score('cem', 5);
  await score('dee', 0);
  await built('high', atLeast(10));
  await restart(RENAMED);
  await link('ana', 'ben');
  await link('cem', 'dee');
  await restart(scoreModel(3, { factor: 2 }));
  await settled('high');
  expect(await changesOf('ana', 'cem')).toEqual([['entered high'], ['backfill-entered high: definition']]);
});

it('time that passes during a change of model causes `left`, not a backfill', async () => {
  await score('ana', 1);
  await built('recent', { did: 'scored', aggregate: 'game', within: '1d' });
  await restart(DOUBLED, 2 * DAY_MS);
  await settled('recent');
  expect(await changes('ana')).toEqual(['backfill-entered recent: definition', 'left recent']);
});

/** Earlier releases stored a definition without `initialPaths`. */
async function defineAsEarlier(name: string, condition: object) {
  const events = [anEvent('defined', { name, condition: JSON.stringify(condition) })];
  await node.ownCalls.append(
    anAppend(DEFINITIONS_ID, events, { aggregateType: segmentDefinitions.type }),
    anyCall,
  );
}

it("an earlier release's definition is compared by meaning, and its paths are protected", async () => {
  await append('eva', anEvent('registered', { email: 'Eva@Example.com' }));
  await defineAsEarlier('eva', { any: [{ state: 'profile.email', eq: 'eva@example.com' }, atLeast(1)] });
  await settled('eva');
  expect(await of('eva')).toEqual(['eva']);
  expect(await settled('eva')).toMatchObject({ version: 1, count: 1 });
  expect(await changes('eva')).toEqual(['backfill-entered eva: definition']);
  await restart(RENAMED);
  expect((await get('eva')).status).toBe('failed');
});

it('a segment whose aggregate is gone is named to its readers, and only to them', async () => {
  await append('ana', anEvent('tagged', { tag: 'vip' }));
  await built('idle', { all: [{ did: 'tagged' }, { not: atLeast(1) }] });
  await restart(createModel([customer]));
  const askAsReaderOf = (...read: string[]) => {
    const viewer = new Caller('mailer', { ...NO_RIGHTS, read });
    return node.ownCalls.getPersonSegments({ customerId: 'ana', viewer }, anyCall);
  };
  expect(await askAsReaderOf('customer', 'game')).toMatchObject({ names: [], staleSegments: ['idle'] });
  expect(await askAsReaderOf('customer')).toMatchObject({ names: [], staleSegments: [] });
});

it('a segment that catches up gives a backfill only for an imported link', async () => {
  await built('high', atLeast(10));
  await restart(RENAMED);
  const { customerId: guestId } = await identify({ email: 'ana@example.com' });
  for (const id of ['ana', guestId]) await score(id, 6);
  await identify({ customerId: 'ana', email: 'ana@example.com' }, { isImported: true });
  for (const id of ['cem', 'dee']) await node.store.append({ ...aScore(id, 6), isImported: true }, anyCall);
  await link('cem', 'dee');
  await restart(FIRST);
  await settled('high');
  expect((await changesOf('ana', guestId, 'cem', 'dee')).flat()).toEqual([
    'backfill-entered high: import',
    'entered high',
  ]);
});

it("the first step of a rollout notices an extension's lost field in an earlier release's definition", async () => {
  const before = createModel([customer.extend({ stateVersion: 1, initial: { level: 1 }, events: {} })]);
  const after = createModel([customer.extend({ stateVersion: 2, initial: { rank: 1 }, events: {} })]);
  await restart(before);
  await append('ana', anEvent('tagged', { tag: 'vip' }));
  await restart(withPreviousModel(after, before));
  await defineAsEarlier('new', { not: { state: 'level', gte: 1 } });
  expect(await get('new')).toMatchObject({ status: 'failed', count: 0 });
});
