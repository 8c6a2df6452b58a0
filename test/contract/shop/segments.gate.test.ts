import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { createModel, customer, defineAggregate } from '../../../src/core/model/index.js';
import { activity } from '../../../src/core/shop/activity.js';
import type { Condition } from '../../../src/core/shop/segments.js';
import { DEFINITIONS_ID } from '../../../src/features/segments/aggregates.js';
import { SEGMENT_LIMITS } from '../../../src/features/segments/limits.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { DAY_MS, listsOf, movableClock, segmentsOf } from '../../support/segments.js';
import { anAppend, anEvent, anOrder, eventsOf } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';
import { type Database, newDatabase, openShopNode } from '../engine.js';

const cartOf = (stateVersion: number, step: number) =>
  defineAggregate({
    type: 'cart',
    stateVersion,
    initial: { items: 0 },
    events: { added: { schema: z.strictObject({}), fold: ({ items }) => ({ items: items + step }) } },
  });
const model = createModel([customer, activity, cartOf(1, 1)]);

let [node, database, clock] = [] as unknown as [ShopNode, Database, ReturnType<typeof movableClock>];
const start = async (own = model as ReturnType<typeof createModel>) => {
  node = await openShopNode({ database, clock, model: own });
  await node.start({ client: 'node:1', control: 'node:2' });
};
beforeEach(async () => {
  [database, clock] = [newDatabase(), movableClock()];
  await start();
});
afterEach(() => node.close());

const { append, identify, link, unlink } = peopleOf(() => node.store);
const { define, get, of, why, preview, members, changes } = segmentsOf(() => node.store);
const { settled, built } = listsOf(
  () => node.store,
  () => clock,
);
const BIG: Condition = { state: 'spend.USD.placedMinor', gte: 1000 };
const LAPSED: Condition = { all: [BIG, { not: { did: 'order-placed', within: '90d' } }] };

describe('entering and leaving', () => {
  it('marks what the first build finds, and nothing later', async () => {
    await append('ana', anOrder('1', 1000));
    await append('ben', anOrder('2', 999));
    expect(await built('big', BIG)).toMatchObject({ version: 1, count: 1, builtPercent: 100, problem: '' });
    await append('ben', anOrder('3', 1));
    expect(await of('ben')).toEqual(['big']);
    expect((await settled('big')).count).toBe(2);
    expect([await changes('ana'), await changes('ben')]).toEqual([
      ['backfill-entered big: definition'],
      ['entered big'],
    ]);
    expect(await members('big', 1)).toEqual(['ana', 'ben']);
  });

  it('follows time alone, also across a restart', async () => {
    await built('lapsed', LAPSED);
    await append('ana', anOrder('1', 1000));
    clock.jump(50 * DAY_MS);
    await append('ana', anOrder('2', 1));
    await settled('lapsed');
    clock.jump(89 * DAY_MS);
    expect([(await settled('lapsed')).count, await of('ana')]).toEqual([0, []]);
    await node.close();
    clock.jump(DAY_MS);
    await start();
    expect(await of('ana')).toEqual(['lapsed']);
    await waitUntil(async () => (await changes('ana')).length > 0, 'the event');
    await append('ana', anOrder('3', 1));
    await settled('lapsed');
    expect(await changes('ana')).toEqual(['entered lapsed', 'left lapsed']);
  });

  it('marks what an import causes, and not what follows it at once', async () => {
    await built('big', BIG);
    const imported = (id: string, amount: number) =>
      node.store.append(anAppend(id, [anOrder('old', amount)], { isImported: true }), anyCall);
    await Promise.all([
      imported('ana', 1000).then(() => append('ana', anOrder('new', 1))),
      imported('ben', 999).then(() => append('ben', anOrder('new', 1))),
      append('cem', anOrder('new', 1000)).then(() => imported('cem', 1)),
    ]);
    await settled('big');
    expect(await Promise.all(['ana', 'ben', 'cem'].map(changes))).toEqual([
      ['backfill-entered big: import'],
      ['entered big'],
      ['entered big'],
    ]);
  });

  it('does not mark an order between two imported ones, or after a redaction', async () => {
    await append('ben', anEvent('note-added', { text: 'secret' }));
    await built('big', BIG);
    const imported = () =>
      node.store.append(anAppend('ana', [anOrder('old', 1)], { isImported: true }), anyCall);
    await imported();
    await append('ana', anOrder('new', 1000));
    await imported();
    const note = {
      customerId: 'ben',
      aggregateType: 'customer',
      revision: 0,
      path: ['text'],
      replacement: NO_BYTES,
    };
    await node.store.redact(note, anyCall);
    await append('ben', anOrder('new', 1000));
    await settled('big');
    expect([await changes('ana'), await changes('ben')]).toEqual([['entered big'], ['entered big']]);
  });

  it('starts afresh when a deleted segment is defined again', async () => {
    await append('ana', anOrder('1', 2000));
    await append('ben', anOrder('1', 1000));
    await built('big', BIG);
    await node.store.deleteSegment({ name: 'big' }, anyCall);
    expect(await built('big', { ...BIG, gte: 2000 })).toMatchObject({ version: 1, count: 1 });
    const entered = 'backfill-entered big: definition';
    expect([await changes('ana'), await changes('ben')]).toEqual([[entered, entered], [entered]]);
  });

  it("marks what another cluster's export brings: its changes, and what its definitions find here", async () => {
    await built('big', BIG);
    await append('ana', anOrder('1', 1000));
    await settled('big');
    const histories = [];
    for (const customerId of ['ana', DEFINITIONS_ID])
      for await (const chunk of node.store.export({ customerId, after: NO_BYTES }, anyCall))
        histories.push(...chunk.customers);
    await node.close();
    database = newDatabase();
    await start();
    await append('ben', anOrder('1', 1000));
    clock.jump(DAY_MS);
    for (const history of histories) await node.store.restore(history, anyCall);
    await settled('big');
    expect([await changes('ana'), await changes('ben')]).toEqual([
      ['backfill-entered big: restore'],
      ['backfill-entered big: definition'],
    ]);
  });

  it('tells a new definition from an order that comes during its build', async () => {
    const ids = Array.from({ length: 400 }, (_, at) => `c${at}`);
    await Promise.all(ids.map((id, at) => append(id, anOrder('1', at % 2 === 0 ? 500 : 5))));
    // A partition that learns of a definition seconds late marks all changes until then as backfills.
    const release = clock.hold();
    const defining = [define('big', BIG)];
    await waitUntil(
      async () =>
        (await eventsOf(node.store, DEFINITIONS_ID, { aggregateType: '$segment-definitions' })).length > 0,
    );
    defining.push(define('big', { ...BIG, gte: 500 }));
    await waitUntil(async () => (await of('c0')).length > 0);
    clock.jump(1);
    await Promise.all([...defining, ...ids.slice(0, 20).map((id) => append(id, anOrder('2', 495)))]);
    await waitUntil(async () => (await get('big')).status === 'live', 'the build');
    release();
    expect(await settled('big')).toMatchObject({ version: 2, count: 210 });
    const expected = (at: number) =>
      at % 2 === 0 ? ['backfill-entered big: definition'] : at < 20 ? ['entered big'] : [];
    expect(await Promise.all(ids.map(changes))).toEqual(ids.map((_, at) => expected(at)));
  });

  it('builds again when the model folds differently, and reports a condition that it no longer fits', async () => {
    await node.store.append(anAppend('ana', [anEvent('added', {})], { aggregateType: 'cart' }), anyCall);
    expect((await built('full', { state: 'items', aggregate: 'cart', gt: 1 })).count).toBe(0);
    await node.close();
    await start(createModel([customer, cartOf(2, 2)]));
    await settled('full');
    expect(await changes('ana')).toEqual(['backfill-entered full: definition']);
    await node.close();
    await start(createModel([customer]));
    expect(await get('full')).toMatchObject({
      status: 'failed',
      problem: expect.stringContaining("no aggregate 'cart'"),
    });
    await append('ana', anOrder('1'));
    const segments = () => node.store.getPersonSegments({ customerId: 'ana' }, anyCall);
    expect(await segments()).toMatchObject({ names: [], staleSegments: ['full'] });
    await node.store.deleteSegment({ name: 'full' }, anyCall);
    expect(await segments()).toMatchObject({ names: [], staleSegments: [] });
  });
});

describe('linked customers', () => {
  it('enter once, and count a shared order once', async () => {
    await built('big', BIG);
    await built('twice', { did: 'order-placed', gte: 2 });
    await append('ana', anOrder('1', 600));
    await append('guest', anOrder('#1', 600));
    await link('ana', 'guest');
    expect(await of('guest')).toEqual([]);
    // Otherwise the link's evaluation could see the next order for only one of the segments.
    await settled('big');
    await append('guest', anOrder('2', 400));
    await settled('big');
    expect([await members('big'), await changes('ana'), await changes('guest')]).toEqual([
      ['ana+guest'],
      ['entered big', 'entered twice'],
      [],
    ]);
  });

  it('do not enter again by a link or an unlink', async () => {
    await built('big', BIG);
    await append('ana', anOrder('1', 1000));
    await append('ben', anOrder('2', 1000));
    await settled('big');
    await link('ana', 'ben');
    expect(await members('big')).toEqual(['ana+ben']);
    expect((await settled('big')).count).toBe(1);
    await unlink('ana', 'ben');
    expect((await settled('big')).count).toBe(2);
    expect([await changes('ana'), await changes('ben')]).toEqual([
      ['entered big'],
      ['entered big', 'backfill-left big: link', 'backfill-entered big: link'],
    ]);
  });

  it('enter by a backfill if an import has linked them', async () => {
    await built('big', BIG);
    for (const [id, isImported] of [
      ['ana', true],
      ['ben', false],
    ] as const) {
      const email = `${id}@example.com`;
      await append(id, anOrder('1', 600));
      await append((await identify({ email })).customerId, anOrder('2', 600));
      await settled('big');
      await identify({ customerId: id, email }, { isImported });
    }
    await settled('big');
    expect([await changes('ana'), await changes('ben')]).toEqual([
      ['backfill-entered big: import'],
      ['entered big'],
    ]);
  });

  it('follow a removal whose node failed before it had told them', async () => {
    await append('ana', { ...anOrder('1', 1000), occurredAtMs: clock.nowMs() - 100 * DAY_MS });
    await append('ben', anOrder('2', 1));
    await link('ana', 'ben');
    await built('lapsed', LAPSED);
    node.features.people.forget = async () => undefined;
    await node.store.remove({ customerId: 'ben' }, anyCall);
    await settled('lapsed');
    expect(await changes('ana')).toEqual(['backfill-entered lapsed: removal']);
  });
});

describe('a removal', () => {
  it('leaves no stream and no member, also when it overtakes an evaluation', async () => {
    await built('big', BIG);
    const { append: ownAppend } = node.ownCalls;
    let removedStreams: number | undefined;
    Object.assign(node.ownCalls, {
      async append(...call: Parameters<typeof ownAppend>) {
        if (call[0].customerId === 'ben' && removedStreams === undefined)
          ({ removedStreams } = await node.store.remove({ customerId: 'ben' }, anyCall));
        return await ownAppend(...call);
      },
    });
    await append('ana', anOrder('1', 1000));
    await append('ben', anOrder('1', 1000));
    await settled('big');
    expect([removedStreams, await changes('ben')]).toEqual([1, []]);
    expect((await node.store.remove({ customerId: 'ana' }, anyCall)).removedStreams).toBe(1);
    expect([(await settled('big')).count, await changes('ana')]).toEqual([0, []]);
  });
});

describe('questions', () => {
  it('leave a listed person out who has just withdrawn consent', async () => {
    const purpose = { purpose: 'mail' };
    for (const id of ['ana', 'ben']) await append(id, anEvent('consent-given', purpose));
    await built('mail', { consent: 'mail' });
    const first = await node.store.listSegmentMembers({ name: 'mail', limit: 1, pageToken: '' }, anyCall);
    for (const id of ['ana', 'ben']) await append(id, anEvent('consent-withdrawn', purpose));
    const rest = await node.store.listSegmentMembers(
      { name: 'mail', limit: 1, pageToken: first.nextPageToken },
      anyCall,
    );
    expect([first.members.length, rest.members]).toEqual([1, []]);
    await define('mail', { consent: 'post' });
    await expect(
      node.store.listSegmentMembers({ name: 'mail', limit: 1, pageToken: first.nextPageToken }, anyCall),
    ).rejects.toThrow('has changed since the first page');
  });

  it('explain every condition with its value and events', async () => {
    await append('ana', anOrder('1', 300), anEvent('tagged', { tag: 'a' }), anOrder('2', 400));
    await define('lapsed', LAPSED);
    const orders = [{ revision: 2 }, { revision: 0 }];
    expect((await why('lapsed', 'ana')).reason).toMatchObject({
      holds: false,
      parts: [
        { text: 'spend.USD.placedMinor is at least 1000', holds: false, value: 700, events: orders },
        {
          kind: 'not',
          holds: false,
          parts: [{ text: 'did order-placed within 90d', value: 2, events: orders }],
        },
      ],
    });
    expect((await why('lapsed', 'nobody')).reason).toBeUndefined();
  });

  it('preview persons exactly in a small cluster, and by a sample in a larger one', async () => {
    await append('ana', anOrder('1', 1000));
    await append('ben', anOrder('2', 1000));
    await link('ana', 'ben');
    expect(await preview(BIG)).toEqual({
      sampled: 2,
      matching: 1,
      customers: 2,
      estimate: 1,
      isExact: true,
      failed: 0,
    });
    for (let round = 0; round < 6; round++)
      await Promise.all(
        Array.from({ length: 500 }, (_, at) => append(`c${round}-${at}`, anOrder('1', at * 4))),
      );
    const { isExact, customers, estimate } = await preview(BIG);
    expect([isExact, Math.round(customers / 1000), Math.round(estimate / 500)]).toEqual([false, 3, 3]);
  });
});

it('refuses one segment more than the limit, and callers who ask for its reserved parts', async () => {
  await append('ana', anOrder('1', 50));
  const names = Array.from({ length: SEGMENT_LIMITS.segmentsMax }, (_, at) => `over-${at}`);
  for (let from = 0; from < names.length; from += 20)
    await Promise.all(
      names.slice(from, from + 20).map((name, at) => define(name, { ...BIG, gte: from + at })),
    );
  await expect(define('more', BIG)).rejects.toThrow('at most 100 segments: delete one first');
  for (const name of ['over-50', 'over-99']) await settled(name);
  expect([(await of('ana')).length, (await changes('ana')).length]).toEqual([51, 51]);
  const find = { index: '$members', keys: {}, limit: 1, pageToken: '', isDescending: false };
  await expect(async () => node.store.find(find, anyCall)).rejects.toThrow('reserved');
  await expect(async () =>
    node.store.append(anAppend('ana', [anOrder('2')], { guards: [] }), anyCall),
  ).rejects.toThrow('guards');
});
