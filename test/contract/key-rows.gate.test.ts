/** The keys that are stored with their events are those that a fresh build gives. */
import { afterEach, describe, expect, it } from 'vitest';
import { customerHash } from '../../src/core/hash.js';
import type { Model } from '../../src/core/model/model.js';
import type { Index } from '../../src/core/model/view-types.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { aHistory, aStoredEvent } from '../support/histories.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall } from '../support/open-node.js';
import { seededPrng } from '../support/seeds.js';
import { anAppend, anOrder, appendIdOf, aRemove, eventsOf, orderIdsOf } from '../support/store-requests.js';
import { newDatabase, onEmbeddedEngine, openNode } from './engine.js';
import { rowsOf } from './view-model.js';

let node: RingfoldNode;
let database = newDatabase();
afterEach(async () => {
  await node.close();
  database = newDatabase();
});

async function open(model: Model = builtInModel): Promise<void> {
  node = await openNode({ database, model });
  await node.start({ client: '127.0.0.1:1', control: '127.0.0.1:2' });
}

/** Returns `key customer` for each match. */
async function find(index: string, equals?: string): Promise<string[]> {
  const found: string[] = [];
  let pageToken = '';
  do {
    const request = { index, keys: { equals }, limit: 500, pageToken, isDescending: false };
    const page = await onceBuilt(() => node.queries.find(request, anyCall));
    found.push(...page.customers.map(({ key, customerId }) => `${key} ${customerId}`));
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
  return found.sort();
}

const order = (customerId: string, ...ids: string[]) =>
  node.store.append(
    anAppend(
      customerId,
      ids.map((id) => anOrder(id)),
    ),
    anyCall,
  );

function redactId(customerId: string, revision: number, id: string) {
  const replacement = utf8Bytes(JSON.stringify(id));
  return node.store.redact(
    { customerId, aggregateType: 'customer', revision, path: ['orderId'], replacement },
    anyCall,
  );
}

async function erased(...customerIds: string[]): Promise<void> {
  const customerHashes = customerIds.map((id) => customerHash('', id));
  expect(await node.store.awaitErasure({ customerHashes, waitMs: 60_000 }, anyCall)).toMatchObject({
    isComplete: true,
  });
}

describe('the index of orders', () => {
  const CUSTOMERS = ['a', 'ab', 'b', 'ü', 'c', 'd'];
  const IDS = ['1', '10', '2', '3', 'é', '4'];

  it.each([1, 2, 3])('has the ids in the events, whatever has happened to them (seed %i)', async (seed) => {
    const random = seededPrng(seed);
    let appendCount = 0;
    const retries: (() => Promise<unknown>)[] = [];
    const append = (customerId: string) => {
      const events = Array.from({ length: random.between(1, 3) }, () => anOrder(random.pick(IDS)));
      const request = anAppend(customerId, events, { appendId: appendIdOf(++appendCount) });
      retries.push(() => node.store.append(request, anyCall));
      return retries.at(-1)!();
    };
    const remove = (customerId: string) => node.store.remove(aRemove(customerId), anyCall);
    const steps: ((customerId: string) => Promise<unknown>)[] = [
      append,
      append,
      remove,
      // These are applied together, before any key can be deleted.
      (customerId) => Promise.all([remove(customerId), append(customerId)]),
      (customerId) => Promise.all([remove(customerId), append(customerId), remove(customerId)]),
      () => Promise.all(CUSTOMERS.map(append)),
      () => Promise.allSettled(retries.length === 0 ? [] : [random.pick(retries)()]),
      (customerId) => {
        const expected = { kind: 'exact', revision: 1_000_000 } as const;
        const refused = node.store.append(anAppend(customerId, [anOrder('refused')], { expected }), anyCall);
        return expect(refused).rejects.toMatchObject({ code: 'REVISION_CONFLICT' });
      },
      (customerId) => {
        const event = aStoredEvent(customerId, 0, ++appendCount, { data: anOrder(random.pick(IDS)).data });
        return node.store.restore(aHistory(customerId, { events: [event] }), anyCall);
      },
      async (customerId) => {
        const events = await eventsOf(node.store, customerId);
        if (events.length > 0) await redactId(customerId, random.pick(events).revision, random.pick(IDS));
      },
    ];
    await open();
    for (let step = 1; step <= 120; step++) {
      await random.pick(steps)(random.pick(CUSTOMERS));
      if (step % 50 === 0) await node.close().then(() => open());
      const id = random.pick(IDS);
      const [all, one] = await Promise.all([find('order'), find('order', id)]);
      const expected = new Set<string>();
      for (const customerId of CUSTOMERS)
        for (const own of orderIdsOf(await eventsOf(node.store, customerId)))
          expected.add(`${own} ${customerId}`);
      expect(all, `step ${step}`).toEqual([...expected].sort());
      expect(one, `step ${step}`).toEqual(all.filter((found) => found.startsWith(`${id} `)));
    }
  });

  it('keeps all orders of a customer, and none after its removal', async () => {
    await open();
    await find('order');
    const ids = Array.from({ length: 3000 }, (_, at) => `o${at}`);
    for (let at = 0; at < ids.length; at += 500) await order('ada', ...ids.slice(at, at + 500));
    await order('bob', 'o0');
    expect(await find('order')).toHaveLength(ids.length + 1);
    expect(await find('order', 'o0')).toEqual(['o0 ada', 'o0 bob']);

    await node.store.remove(aRemove('ada'), anyCall);
    expect(await Promise.all([find('order', 'o999'), find('order')])).toEqual([[], ['o0 bob']]);
    await erased('ada');
    expect(await find('order')).toEqual(['o0 bob']);
  });

  it('asks only the redacted event for its keys, if the redaction leaves them as they are', async () => {
    const asked = new Set<number>();
    const watched = (index: Index): Index => ({
      ...index,
      keysOfEvent(event) {
        asked.add(event.revision);
        return index.keysOfEvent!(event);
      },
    });
    const indexes = builtInModel.indexes.map((index) => (index.keysOfEvent ? watched(index) : index));
    await open({ ...builtInModel, indexes });
    await find('order');
    await order('ada', 'o0', 'o1', 'o2');
    const keys = await find('order');

    asked.clear();
    const stream = { customerId: 'ada', aggregateType: 'customer' };
    await node.store.redact(
      { ...stream, revision: 1, path: ['itemCount'], replacement: utf8Bytes('7') },
      anyCall,
    );
    expect([...asked]).toEqual([1]);
    expect(await find('order')).toEqual(keys);
  });

  it('takes the keys of an append that has too many for its entry', async () => {
    await open();
    await find('payment');
    const references = (at: number) => Array.from({ length: 50 }, (_, one) => `ch_${at}_${one}`);
    const events = Array.from({ length: 50 }, (_, at) => ({
      ...anOrder(`o${at}`),
      metadata: utf8Bytes(JSON.stringify({ paymentReference: references(at).join(' ') })),
    }));
    await node.store.append(anAppend('ada', events), anyCall);
    expect(await find('payment')).toHaveLength(2500);
    expect(await find('order')).toHaveLength(50);
  });

  onEmbeddedEngine(() => {
    it('has no row with an erased id when the receipt comes', async () => {
      await open();
      await find('order');
      await order('erased-ada', ...Array.from({ length: 900 }, (_, at) => `erased-${at}`), 'shared');
      await order('bob', 'shared', 'erased-secret');
      await node.store.remove(aRemove('erased-ada'), anyCall);
      await redactId('bob', 1, 'hidden');
      await erased('erased-ada', 'bob');

      const kinds = ['posting', 'eventKey', 'removedKeys'] as const;
      const rows = (await Promise.all(kinds.map((kind) => rowsOf(database, kind)))).flat();
      const texts = rows.map(({ key, value }) => Buffer.concat([key, value]).toString('latin1'));
      expect(texts.filter((text) => text.includes('erased'))).toEqual([]);
      expect(await find('order')).toEqual(['hidden bob', 'shared bob']);
    });
  });
});
