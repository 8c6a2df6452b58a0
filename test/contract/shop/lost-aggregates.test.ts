/** Events outlive their aggregate's definition, and still belong to a person. */
import { expect, it, onTestFinished } from 'vitest';
import { defineAggregate, z } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { collect } from '../../support/collect.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { newDatabase, openShopNode } from '../engine.js';

const locker = defineAggregate({
  type: 'locker',
  stateVersion: 1,
  initial: {},
  events: { rented: { schema: z.strictObject({ code: z.string() }), fold: (_, { data }) => data } },
});

/** Ida's only event belongs to an aggregate that the node's model lacks. */
async function openWithoutLocker() {
  const database = newDatabase();
  const before = await openShopNode({ database, model: builtInModel.withAggregates([locker]) });
  const rented = anAppend('ida', [anEvent('rented', { code: 'K-4711' })], { aggregateType: 'locker' });
  await before.store.append(rented, anyCall);
  await before.close();
  const node = await openShopNode({ database, model: builtInModel });
  onTestFinished(() => node.close());
  return node.store;
}

const IDA = { who: 'ida', aggregateType: 'customer' };

it('the person is found, reported and removed', async () => {
  const store = await openWithoutLocker();
  expect(await store.getPerson(IDA, anyCall)).toMatchObject({ personId: 'ida' });
  const { html, warnings } = await store.getAccessReport({ customerId: 'ida' }, anyCall);
  expect(html).toContain('K-4711');
  expect(warnings).toEqual([expect.stringContaining('locker')]);
  const request = { customerId: 'ida', expectedCustomerIds: ['ida'], expectedIdentifiers: 0 };
  expect(await store.removePerson(request, anyCall)).toMatchObject({ removedStreams: 1 });
  expect(await store.getPerson(IDA, anyCall)).toMatchObject({ personId: '' });
});

it('its events can be read as they are stored, and a misspelt aggregate is still refused', async () => {
  const store = await openWithoutLocker();
  const request = {
    customerId: 'ida',
    direction: 'forwards',
    limit: 10,
    consistency: 'linearizable',
    sessionToken: '',
    asStored: true,
  } as const;
  const read = (aggregateType: string) => collect(store.read({ ...request, aggregateType }, anyCall));
  expect(await read('locker')).toMatchObject([{ events: [{ type: 'rented' }] }]);
  await expect(read('loker')).rejects.toMatchObject({ code: 'UNKNOWN_AGGREGATE' });
});
