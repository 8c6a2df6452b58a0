/** The keys of orders in a cluster, while the job has read a removed customer's keys and cannot delete them. */
import { expect, test } from 'vitest';
import { decodeLogEntry } from '../../src/codec/log-entry.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import type { JobObserver } from '../../src/partition/jobs.js';
import { anyCall } from '../support/open-node.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, placeOrders, STAYING, tracesOf } from './support/customers.js';
import { carries } from './support/log-entries.js';
import type { Sent } from './support/network.js';
import { letViewsRest, nodesByRole } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

const ERASE_WITHIN_MS = 1000;
const [KEPT, REMOVED, DEPARTED] = [STAYING[0]!, STAYING[1]!, LEAVING[0]!];
const secrets = (count: number) => Array.from({ length: count }, (_, at) => `secret-${at}`);

function setEntriesIn(sent: readonly Sent[]) {
  return sent
    .flatMap(({ message }) => (message?.kind === 'append_request' ? message.entries : []))
    .flatMap((entry) => (entry.kind === 'command' ? decodeLogEntry(entry.payload.encoded) : []))
    .filter((entry) => entry.kind === 'set');
}

const running = ({ nodes }: Cluster) => nodes.filter(({ isRunning }) => isRunning);

async function startShop() {
  let held: PromiseWithResolvers<void> | undefined;
  const jobObserver: JobObserver = {
    observe: (job, _, operation) =>
      job === 'removedKeys' && operation === 'propose' ? held?.promise : undefined,
  };
  const cluster = new Cluster({
    model: builtInModel,
    settings: { eraseWithinMs: ERASE_WITHIN_MS },
    parts: { jobObserver },
  });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  await cluster.run(placeOrders(leader, KEPT, 'kept'));
  await letViewsRest(cluster);
  return {
    cluster,
    leader,
    follower,
    hold: () => {
      held = Promise.withResolvers();
    },
    release: () => {
      held?.resolve();
      held = undefined;
    },
    remove: (customerId: string) => cluster.run(leader.node.store.remove({ customerId }, anyCall)),
    async find(equals?: string, { node }: StoryNode = leader): Promise<string[]> {
      const request = { index: 'order', keys: { equals }, limit: 1000, pageToken: '', isDescending: false };
      const { customers } = await cluster.run(node.queries.find(request, anyCall));
      return customers.map(({ key, customerId }) => `${key} ${customerId}`);
    },
    tracesOfSecrets: () => running(cluster).flatMap((node) => tracesOf('secret', node)),
  };
}

test('an order needs no second entry, and a search for it waits for none', async () => {
  const { cluster, leader, find } = await startShop();
  const saves = cluster.network.hold((sent) => carries('set', sent));
  await cluster.run(placeOrders(leader, KEPT, 'new'));
  expect(await find('new')).toEqual([`new ${KEPT}`]);
  await cluster.until('the views save their position', () => saves.hasCaught);
  const changes = setEntriesIn(saves.caught).flatMap(({ keepers }) => keepers);
  expect(changes.length).toBeGreaterThan(0);
  expect(changes.flatMap(({ customers }) => customers)).toEqual([]);
});

test('a removed customer is not found, and is erased only with its last key', async () => {
  const { cluster, leader, hold, release, remove, find, tracesOfSecrets } = await startShop();
  await cluster.run(placeOrders(leader, REMOVED, ...secrets(990), 'kept', 'again'));
  hold();
  await remove(REMOVED);
  expect([await find('secret-1'), await find('kept'), await find()]).toEqual([
    [],
    [`kept ${KEPT}`],
    [`kept ${KEPT}`],
  ]);
  await cluster.run(placeOrders(leader, REMOVED, 'again'));
  await cluster.pass(3 * ERASE_WITHIN_MS);
  expect(await find()).toEqual([`again ${REMOVED}`, `kept ${KEPT}`]);
  for (const { disk } of cluster.nodes) expect(disk.rows({ kind: 'erasure' })).not.toEqual([]);

  const steps = cluster.network.watch((sent) => carries('set', sent));
  release();
  await cluster.pass(3 * ERASE_WITHIN_MS);
  const sizes = setEntriesIn(steps).map(
    ({ removedKeys = [] }) => removedKeys.flatMap(({ keys }) => keys).length,
  );
  expect(Math.max(...sizes)).toBeGreaterThan(0);
  expect(Math.max(...sizes)).toBeLessThan(512);
  expect(tracesOfSecrets()).toEqual([]);
  expect(await find()).toEqual([`again ${REMOVED}`, `kept ${KEPT}`]);
});

test('a customer who returns and leaves while its keys are being deleted keeps only the right ones', async () => {
  const { cluster, leader, hold, release, remove, find, tracesOfSecrets } = await startShop();
  for (const id of [REMOVED, DEPARTED]) await cluster.run(placeOrders(leader, id, 'secret', 'again'));
  for (const id of [REMOVED, DEPARTED]) {
    hold();
    await remove(id);
    await cluster.pass(100);
    await cluster.run(placeOrders(leader, id, id === REMOVED ? 'secret-late' : 'again'));
    if (id === REMOVED) await remove(id);
    release();
    await cluster.pass(100);
  }
  expect(await find()).toEqual([`again ${DEPARTED}`, `kept ${KEPT}`]);
  await cluster.eventually('the keys are erased', () => tracesOfSecrets().length === 0);
});

test('the next leader hides and deletes the keys of a removal', async () => {
  const { cluster, leader, follower, hold, release, remove, find, tracesOfSecrets } = await startShop();
  await cluster.run(placeOrders(leader, REMOVED, ...secrets(600)));
  hold();
  await remove(REMOVED);
  leader.crash();
  await cluster.until('another node leads', () =>
    running(cluster).some(({ node }) => node.engine.ownership.owns(0)),
  );
  await cluster.pass(ERASE_WITHIN_MS);
  expect(await find(undefined, follower)).toEqual([`kept ${KEPT}`]);

  release();
  await cluster.run(leader.start());
  await cluster.eventually('the keys are erased', () => tracesOfSecrets().length === 0);
});

test('a split leaves each half with the keys of its own customers, and none of a removed one', async () => {
  const { cluster, leader, hold, release, remove, find, tracesOfSecrets } = await startShop();
  const stayer = LEAVING[1]!;
  for (const id of [REMOVED, DEPARTED]) await cluster.run(placeOrders(leader, id, ...secrets(500), 'kept'));
  await cluster.run(placeOrders(leader, stayer, 'kept'));
  hold();
  for (const id of [REMOVED, DEPARTED]) await remove(id);
  await cluster.run(leader.node.admin.splitPartition({ partition: 0 }));
  await cluster.until('the partition is split', () =>
    cluster.nodes.every(({ node }) => node.partitions.length === 2),
  );
  await cluster.settle();
  const expected = [`kept ${KEPT}`, `kept ${stayer}`];
  expect(await find()).toEqual(expected);

  release();
  await cluster.eventually('the keys are erased', () => tracesOfSecrets().length === 0);
  await cluster.eventually('each key is stored once', () =>
    cluster.nodes.every(({ disk }) => disk.rows({ kind: 'eventKey' }).length === 2),
  );
  expect(await find()).toEqual(expected);
  expect(cluster.nodes.flatMap(({ disk }) => disk.rows({ kind: 'removedKeys' }))).toEqual([]);
});
