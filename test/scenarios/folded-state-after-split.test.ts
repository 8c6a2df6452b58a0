import { expect, test } from 'vitest';
import { customer } from '../../src/core/model/index.js';
import { stateOf } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, placeOrders, removeAndErase, STAYING, tracesOf } from './support/customers.js';
import { GROUP } from './support/steps.js';

/** Erasure has to be faster than the writer of states, which gathers them for a while. */
const ERASE_WITHIN_MS = 20;
const CUSTOMER = LEAVING[0]!;
const [EARLIER, LATER] = STAYING as [string, string];
/** A lookup that folds this many events stores the state. */
const ORDERS = Array.from({ length: customer.snapshotEvery }, (_, at) => `order-${at}`);

test('a state that waits to be stored during a split does not outlive its customer', async () => {
  const cluster = new Cluster({ settings: { eraseWithinMs: ERASE_WITHIN_MS } });
  const [a] = await cluster.start('a');
  const { slot } = a.disk.placeOf(GROUP);
  const hasStoredState = (customerId: string) => tracesOf(customerId, a, slot).includes('foldedState');
  for (const customerId of [EARLIER, CUSTOMER, LATER])
    await cluster.run(placeOrders(a, customerId, ...ORDERS));

  const copy = a.disk.holdScans(({ kind }) => kind === 'keepers');
  await cluster.run(a.node.admin.splitPartition({ partition: 0 }));
  await cluster.until('the copy of the leaving half is nearly complete', () => copy.hasCaught);

  // The writer has just written, so the customer's state waits for a whole period.
  await cluster.run(stateOf(a.node.store, EARLIER));
  await cluster.until('a state is stored', () => hasStoredState(EARLIER));
  expect((await cluster.run(stateOf(a.node.store, CUSTOMER))).result.status).toBe('found');

  const writtenBefore = a.disk.written.length;
  copy.end();
  await cluster.until(
    'the old partition has cleared the customer',
    () => tracesOf(CUSTOMER, a, slot).length === 0,
  );
  const puts = a.disk.written.slice(writtenBefore).flatMap((batch) => batch.puts);
  expect(
    puts.filter(({ kind }) => kind === 'foldedState'),
    'the state has waited until now',
  ).toEqual([]);

  await cluster.run(stateOf(a.node.store, LATER));
  await cluster.until('the writer has written again', () => hasStoredState(LATER));
  await removeAndErase(cluster, a, CUSTOMER, 10 * ERASE_WITHIN_MS);
  expect(tracesOf(CUSTOMER, a)).toEqual([]);
});
