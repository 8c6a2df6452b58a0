import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { customerModel, defineAggregate, z } from '../../src/core/model/index.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall } from '../support/open-node.js';
import {
  anAppend,
  anEvent,
  anOrder,
  aRemove,
  eventsOf,
  orderIdsOf,
  stateOf,
} from '../support/store-requests.js';
import { type Database, newDatabase, openNode } from './engine.js';

const cart = defineAggregate({
  type: 'cart',
  stateVersion: 1,
  initial: { items: 0 },
  events: { filled: { schema: z.strictObject({}), fold: ({ items }) => ({ items: items + 1 }) } },
});
const model = customerModel.withAggregates([cart]);

let node: RingfoldNode;
let database: Database;
beforeEach(async () => {
  database = newDatabase();
  node = await openNode({ database, model });
});
afterEach(() => node.close());

const append = (...args: Parameters<typeof anAppend>) => node.store.append(anAppend(...args), anyCall);
const remove = (...args: Parameters<typeof aRemove>) => node.store.remove(aRemove(...args), anyCall);

describe('a removal', () => {
  it('of a customer ends every stream, of a stream only that one', async () => {
    await append('ada', [anOrder('1')]);
    await append('ada', [anEvent('filled', {})], { aggregateType: 'cart' });
    expect(await remove('ada', { aggregateType: 'cart' })).toMatchObject({ removedStreams: 1 });
    expect((await stateOf(node.store, 'ada', { aggregateType: 'cart' })).result.status).toBe('removed');
    expect((await stateOf(node.store, 'ada')).result.status).toBe('found');
    await append('ada', [anEvent('filled', {})], { aggregateType: 'cart' });
    expect(await remove('ada')).toMatchObject({ removedStreams: 2 });
    expect((await stateOf(node.store, 'ada')).result.status).toBe('removed');
    expect(await remove('ada')).toMatchObject({ removedStreams: 0 });
    expect(await remove('nobody')).toMatchObject({ removedStreams: 0 });
  });

  it('keeps revisions from being used again', async () => {
    await append('ada', [anOrder('1'), anOrder('2')]);
    await remove('ada');
    const gone = { code: 'REVISION_CONFLICT', details: { actualRevision: 'none' } };
    for (const expected of [{ kind: 'stream_exists' }, { kind: 'exact', revision: 1 }] as const) {
      await expect(append('ada', [anOrder('3')], { expected })).rejects.toMatchObject(gone);
    }
    expect(await append('ada', [anOrder('3')], { expected: { kind: 'no_stream' } })).toMatchObject({
      firstRevision: 2,
    });
    expect(orderIdsOf(await eventsOf(node.store, 'ada'))).toEqual(['3']);
    expect((await stateOf(node.store, 'ada')).state.orders.placed).toBe(1);
    const early = await stateOf(node.store, 'ada', { asOf: { kind: 'revision', revision: 1 } });
    expect(early.result).toMatchObject({ status: 'removed', revision: 1 });
  });

  it('with an expected revision removes just that', async () => {
    await append('ada', [anOrder('1')]);
    const expecting = (expectedRevision: number) =>
      remove('ada', { aggregateType: 'customer', expectedRevision });
    await expect(expecting(1)).rejects.toMatchObject({
      code: 'REVISION_CONFLICT',
      details: { actualRevision: 0 },
    });
    expect(await expecting(0)).toMatchObject({ removedStreams: 1 });
    await expect(remove('ada', { expectedRevision: 0 })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });
});
