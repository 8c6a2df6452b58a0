import { expect, test } from 'vitest';
import { Semaphore } from '../../src/lib/async/semaphore.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import { collect } from '../support/collect.js';
import { anyCall } from '../support/open-node.js';
import { aGet, aRead, stateOf } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, placeOrders, STAYING, tracesOf } from './support/customers.js';
import { ERASE_SOON, GROUP } from './support/steps.js';

const CUSTOMER = LEAVING[0]!;
/** More than a read sends, or a lookup folds, in one go. */
const APPENDS = 600;

async function startWithLongStream() {
  const cluster = new Cluster({ settings: ERASE_SOON });
  const a = cluster.add('a');
  await cluster.run(a.start());
  await cluster.settle();
  await cluster.run(
    Promise.all(Array.from({ length: APPENDS }, (_, at) => placeOrders(a, CUSTOMER, `${at}`))),
  );
  const { slot } = a.disk.placeOf(GROUP);
  const splitAndClear = async () => {
    await cluster.run(a.node.admin.splitPartition({ partition: 0 }));
    await cluster.eventually(
      'the old partition has cleared the events',
      () => !tracesOf(CUSTOMER, a, slot).includes('commit'),
    );
  };
  return { cluster, a, splitAndClear };
}

test('events that a split clears under a read are not taken for damage', async () => {
  const { cluster, a, splitAndClear } = await startWithLongStream();
  const batches = a.node.store.read(aRead(CUSTOMER), anyCall)[Symbol.asyncIterator]();
  expect((await cluster.run(batches.next())).value.events.length).toBeLessThan(APPENDS);

  await splitAndClear();
  await expect(cluster.run(batches.next())).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  expect(a.node.quarantined).toEqual([]);
});

test('events that a split clears under a lookup are not taken for damage', async () => {
  const { cluster, a, splitAndClear } = await startWithLongStream();
  const fold = a.holdYield('fold');
  const lookup = stateOf(a.node.store, CUSTOMER);
  await cluster.until('the lookup has folded its first events', () => fold.hasCaught);

  await splitAndClear();
  fold.end();
  expect((await cluster.run(lookup)).state.orders.placed).toBe(APPENDS);
  expect(a.node.quarantined).toEqual([]);
});

test('lookups that wait during a whole split are answered, in both halves', async () => {
  const { cluster, a, splitAndClear } = await startWithLongStream();
  await cluster.run(placeOrders(a, STAYING[0]!, 'first', 'second'));
  // The lookups wait behind a long fold of their connection.
  const room = { folds: new Semaphore(1), check() {}, claim() {} };
  let endFold = () => {};
  void room.folds.run(() => new Promise<void>((resolve) => (endFold = resolve)));
  const lookups = [CUSTOMER, STAYING[0]!].map((id) => a.node.store.get(aGet(id), { ...anyCall, room }));

  await splitAndClear();
  endFold();
  expect(await cluster.run(Promise.all(lookups))).toMatchObject([
    { status: 'found', revision: APPENDS - 1 },
    { status: 'found', revision: 1 },
  ]);
});

test('the old partition refuses to export a customer who has left it, instead of finding nothing', async () => {
  const { cluster, a, splitAndClear } = await startWithLongStream();
  await splitAndClear();
  // After a restart, a node's map can be older than its partitions, and then sends the export here.
  const { histories } = a.node.partitions.find(({ number }) => number === 0)!;
  const exported = collect(histories.export({ customerId: CUSTOMER, after: NO_BYTES }));
  await expect(cluster.run(exported)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
});
