import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { addPreviousModel } from '../../src/adapters/model-file.js';
import type { ProposedEvent } from '../../src/core/customer-store.js';
import { customer, defineIndex, defineProjection, type Model, z } from '../../src/core/model/index.js';
import { withPreviousModel } from '../../src/core/model/rollout.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { aHistory, aStoredEvent } from '../support/histories.js';
import * as jobs from '../support/job-rounds.js';
import { anyCall } from '../support/open-node.js';
import {
  anAppend,
  anEvent,
  anOrder,
  appendIdOf,
  aRemove,
  eventsOf,
  stateOf,
} from '../support/store-requests.js';
import {
  ACCEPTING,
  aggregateType,
  firstStep,
  newModel,
  newWishlist,
  oldModel,
  oldWishlist,
  totalsAt,
  wishedAt,
} from '../support/wishlist-models.js';
import { type Database, newDatabase, onEmbeddedEngine, openNode } from './engine.js';

const added = (sku: string, note?: string) => anEvent('added', { sku, note });
const THREE_CUPS = { ...anEvent('added', { item: 'cup', quantity: 3 }), version: 2 };
const NEEDS_SECOND_STEP = expect.stringContaining(
  'needs the new model, but this node still writes by --previous-model',
);

let database: Database;
let node: RingfoldNode;
beforeEach(async () => {
  database = newDatabase();
  node = await openNode({ database, model: firstStep, settings: ACCEPTING });
});
afterEach(() => node.close());

async function restart(model: Model): Promise<void> {
  await node.close();
  node = await openNode({ database, model, settings: ACCEPTING });
}

const append = async (event: ProposedEvent, more = {}) =>
  node.store.append(anAppend('ada', [event], { aggregateType, ...more }), anyCall);
const state = async () => (await stateOf(node.store, 'ada', { aggregateType })).state;
const redact = async (revision: number, field: string) =>
  node.store.redact(
    { customerId: 'ada', aggregateType, revision, path: ['data', field], replacement: utf8Bytes('"x"') },
    anyCall,
  );

describe('a node with a previous model', () => {
  it('answers in the new shapes, and stores the previous ones', async () => {
    await append(added('tea', 'secret'));
    await append({ ...added('pot'), version: 1 });
    expect(await state()).toEqual({ count: 2, items: ['tea', 'pot'] });
    const [first] = await eventsOf(node.store, 'ada', { aggregateType });
    expect(JSON.parse(utf8Text(first!.data))).toEqual({ item: 'tea', quantity: 1, note: 'hidden' });
    await restart(oldModel);
    expect(await state()).toEqual({ count: 2, skus: ['tea', 'pot'] });
  });

  it('tells an append of something new to wait for the second step', async () => {
    const refusal = (code: string) => ({ code, message: NEEDS_SECOND_STEP });
    await expect(append(THREE_CUPS)).rejects.toMatchObject(refusal('MODEL_OUTDATED'));
    await expect(append(anEvent('cleared', {}))).rejects.toMatchObject(refusal('UNKNOWN_EVENT'));
    await expect(append(anEvent('adde', {}))).rejects.toThrow("Did you mean 'added'?");
    await restart(withPreviousModel(newModel, builtInModel));
    await expect(append(added('tea'))).rejects.toMatchObject(refusal('UNKNOWN_AGGREGATE'));
    expect(await state()).toBeUndefined();
  });

  it('keeps a mistake of the new model out of a projection that both have', async () => {
    const wrong = defineProjection({
      name: 'wishes',
      version: 1,
      initial: 0,
      from: { aggregate: newWishlist },
      key: () => 'wrong',
      add: () => 100,
      merge: Math.max,
    });
    await restart(withPreviousModel(newModel.withAggregates([], [wrong]), oldModel));
    await append(added('tea'));
    expect(await totalsAt(node, 'wishes')).toEqual({ tea: 1 });
  });

  it('answers from the new version of an index once it is built, also right after an append', async () => {
    const loud = defineIndex({
      name: 'wished',
      version: 3,
      of: newWishlist,
      keys: ({ items }) => items.map((item) => item.toUpperCase()),
    });
    await restart(withPreviousModel(newModel.withAggregates([], [loud]), oldModel));
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    await append(added('tea'));
    await expect.poll(() => wishedAt(node)).toEqual(['TEA ada']);
    await append(added('pot'));
    expect(await wishedAt(node)).toEqual(['POT ada', 'TEA ada']);
  });

  it('goes from the built-in customer to an extension, and back', async () => {
    const extension = customer.extend({
      stateVersion: 1,
      initial: { orderCount: 0 },
      events: {
        'order-placed': {
          fold: ({ orderCount }) => ({ orderCount: orderCount + 1 }),
          allow: ({ orderCount }) => orderCount < 20 || 'enough',
        },
        'shop.reset': { schema: z.strictObject({}), fold: () => ({ orderCount: 0 }) },
      },
    });
    const send = (event: ProposedEvent) => append(event, { aggregateType: 'customer' });
    await restart(await addPreviousModel(builtInModel.withAggregates([extension]), ['built-in']));
    for (let at = 0; at < 20; at++) await send(anOrder(`${at}`));
    await expect(send(anOrder('more'))).rejects.toMatchObject({ code: 'RULE_REFUSED' });
    await expect(send(anEvent('shop.reset', {}))).rejects.toMatchObject({ message: NEEDS_SECOND_STEP });
    const { orderCount, ...builtIn } = (await stateOf(node.store, 'ada')).state;
    expect(orderCount).toBe(20);
    await restart(builtInModel);
    expect((await stateOf(node.store, 'ada')).state).toEqual(builtIn);
  });

  it('keeps the previous views right through a removal and a redaction', async () => {
    const addAndCount = async (sku: string) => {
      await append(added(sku));
      await wishedAt(node);
      return (await totalsAt(node, 'variety')).ada;
    };
    await addAndCount('jam');
    await node.store.remove(aRemove('ada'), anyCall);
    expect([await addAndCount('tea'), await addAndCount('pot')]).toEqual([1, 2]);
    await redact(1, 'sku');
    expect(await addAndCount('tea')).toBe(3);
    await redact(2, 'sku');
    await restart(oldModel);
    expect(await wishedAt(node)).toEqual(['tea ada', 'x ada']);
  });

  it('takes over from the second step, and stops only the views that the new model lacks', async () => {
    await append(added('tea'));
    await totalsAt(node, 'variety');
    await restart(newModel);
    await append(THREE_CUPS);
    await restart(firstStep);
    await append(added('tea'));
    expect(await totalsAt(node, 'wishes')).toEqual({ tea: 2, cup: 3 });
    await expect(totalsAt(node, 'variety')).rejects.toMatchObject({ code: 'MODEL_OUTDATED' });
    await redact(1, 'item');
    expect(await wishedAt(node)).toEqual(['tea ada', 'x ada']);
  });

  it.each([undefined, 1])(
    'recognises a sanitized retry from the other step (version %s)',
    async (version) => {
      const send = (id: number, sku = 'tea') =>
        append({ ...added(sku, 'secret'), ...(version && { version }) }, { appendId: appendIdOf(id) });
      await send(1);
      await restart(newModel);
      expect(await send(1)).toMatchObject({ repeated: true, lastRevision: 0 });
      await send(2);
      await restart(firstStep);
      expect(await send(2)).toMatchObject({ repeated: true, lastRevision: 1 });
      await expect(send(2, 'pot')).rejects.toMatchObject({ code: 'APPEND_ID_REUSED' });
    },
  );

  it('restores only histories that the previous model can read', async () => {
    const restore = async (event: object) =>
      node.store.restore(
        aHistory('ada', { events: [aStoredEvent('ada', 5, 1, { aggregateType, ...event })] }),
        anyCall,
      );
    const truncated = (stateVersion: number) => ({
      ...added('tea'),
      stateBefore: { stateVersion, recordedAtMs: 1, state: utf8Bytes('{"count":5,"skus":[]}') },
    });
    for (const event of [{ ...truncated(1), ...THREE_CUPS }, truncated(2)])
      await expect(restore(event)).rejects.toMatchObject({ message: NEEDS_SECOND_STEP });
    await restore(truncated(1));
    await restart(oldModel);
    expect(await state()).toEqual({ count: 6, skus: ['tea'] });
  });

  it('refuses one that is newer or unrelated', () => {
    expect(() => withPreviousModel(oldModel, newModel)).toThrow(
      "'wishlist' goes back from stateVersion 2 to 1",
    );
    expect(() => withPreviousModel(builtInModel, oldModel)).toThrow("aggregate 'wishlist' is missing");
    const later = defineIndex({ name: 'wished', version: 3, of: oldWishlist, keys: () => [] });
    expect(() => withPreviousModel(newModel, oldModel.withAggregates([], [later]))).toThrow(
      "index 'wished' goes back from version 3 to 2",
    );
  });

  onEmbeddedEngine(() => {
    it.each([
      { step: 'first', model: firstStep, kept: 20 },
      { step: 'second', model: newModel, kept: 2 },
    ])('keeps $kept of 20 events in the $step step', async ({ model, kept }) => {
      await restart(model);
      for (let count = 0; count < 20; count++) await append(added('tea'));
      await Promise.all([wishedAt(node), totalsAt(node, 'wishes')]);
      for (const partition of node.partitions) await jobs.retain(partition);
      expect(await eventsOf(node.store, 'ada', { aggregateType })).toHaveLength(kept);
    });
  });
});
