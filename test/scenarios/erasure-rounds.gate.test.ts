import { expect, test } from 'vitest';
import { customerHash } from '../../src/core/hash.js';
import { ERASURES_PER_RUN } from '../../src/partition/erasure/eraser.js';
import { parseStreamKey } from '../../src/partition/rows/keys.js';
import { ROW_KINDS } from '../../src/partition/rows/row-kinds.js';
import { anyCall } from '../support/open-node.js';
import { aRemove, eventsOf } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, placeOrders, removeAndErase, STAYING, tracesOf } from './support/customers.js';
import { leaveBehind, SHORT_LOG } from './support/log-entries.js';
import { discardedSlots, ERASE_SOON, GROUP, isSnapshot, nodesByRole } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

const ROUND_MS = 20_000;
const IN_ROUNDS = { eraseWithinMs: 2 * ROUND_MS };

const erasuresOn = ({ disk }: StoryNode) => disk.rows({ kind: 'erasure' }).length;
const hasEventsOf = (customerId: string, node: StoryNode) => tracesOf(customerId, node).includes('commit');

async function placeAndRemove(at: StoryNode, customerId: string): Promise<void> {
  await placeOrders(at, customerId, 'order');
  await at.node.store.remove(aRemove(customerId), anyCall);
}

test('one round erases more streams than are cleared at a time', async () => {
  const cluster = new Cluster({ settings: { ...IN_ROUNDS, mailboxRequestsMax: 2 * ERASURES_PER_RUN } });
  const [a] = await cluster.start('a');
  const customerIds = Array.from({ length: ERASURES_PER_RUN + 1 }, (_, at) => `customer-${at}`);
  await cluster.run(Promise.all(customerIds.map((id) => placeAndRemove(a, id))));
  expect(erasuresOn(a)).toBe(customerIds.length);

  await cluster.until('the first streams are cleared', () => a.hasLogged('removed streams cleared'));
  await cluster.pass(ROUND_MS / 2);
  expect(erasuresOn(a)).toBe(0);
});

test('an erasure that waits for a scan ends soon after it, and no other partition hurries', async () => {
  const cluster = new Cluster({ settings: { ...IN_ROUNDS, partitions: 2 } });
  const [a] = await cluster.start('a');
  const [removed, reader] = STAYING as [string, string];
  const elsewhere = LEAVING[0]!;
  await cluster.run(placeOrders(a, reader, 'first', 'second'));
  await cluster.run(placeAndRemove(a, removed));
  const scan = a.disk.holdScans(({ kind }) => kind === 'commit');
  // A short read from the start of a stream would need no scan.
  const read = eventsOf(a.node.store, reader, { fromRevision: 1 });
  await cluster.until('a scan is open', () => scan.hasCaught);
  scan.disarm();

  await cluster.eventually('the round has deleted the events', () => !hasEventsOf(removed, a));
  await cluster.pass(3000);
  expect(erasuresOn(a), 'the scan can still see the events').toBe(1);

  await cluster.run(placeAndRemove(a, elsewhere));
  scan.end();
  await cluster.run(read);
  await cluster.pass(1500);
  expect(a.hasLogged('removed streams cleared')).toBe(true);
  expect(hasEventsOf(elsewhere, a), 'the other partition waits for its round').toBe(true);
});

test('the partitions of a node compact at the same time, and a stop does not wait for that', async () => {
  const cluster = new Cluster({ settings: { ...IN_ROUNDS, partitions: 2 } });
  const [a] = await cluster.start('a');
  for (const customerId of [STAYING[0]!, LEAVING[0]!]) await cluster.run(placeAndRemove(a, customerId));
  const entries = new Set<string>();
  a.disk.holdCompactions(({ start }) => {
    const isOfLog = start[1] === ROW_KINDS.entry;
    if (isOfLog) entries.add(Buffer.from(start).toString('hex'));
    return isOfLog;
  });
  await cluster.until('both partitions compact', () => entries.size === 2);
  await cluster.run(a.node.close());
  expect(erasuresOn(a)).toBe(2);
});

test('an erasure waits for a snapshot in flight, whose receiver needs the log', async () => {
  const cluster = new Cluster({ settings: { ...ERASE_SOON, ...SHORT_LOG } });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  const snapshot = cluster.network.hold((sent) => isSnapshot(sent) && sent.answerNumber === 0);
  await leaveBehind(cluster, { leader, follower }, 'bob');
  await cluster.until('the snapshot is in flight', () => snapshot.hasCaught);
  const sender = cluster.node(snapshot.caught[0]!.from);

  await cluster.run(placeAndRemove(leader, 'removed'));
  await cluster.pass(2 * ERASE_SOON.eraseWithinMs);
  expect(tracesOf('removed', sender)).toEqual(expect.arrayContaining(['commit', 'entry']));

  snapshot.end();
  await cluster.eventually('no disk has the customer', () =>
    cluster.nodes.every((node) => tracesOf('removed', node).length === 0),
  );
});

test('a customer leaves all disks in the promised time, even a slot that a snapshot has replaced', async () => {
  const cluster = new Cluster({ settings: { ...IN_ROUNDS, ...SHORT_LOG } });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  await cluster.run(placeOrders(leader, 'removed', 'order'));
  await cluster.eventually('the follower has the customer', () => hasEventsOf('removed', follower));
  const { slot } = follower.disk.placeOf(GROUP);
  await leaveBehind(cluster, { leader, follower }, 'bob');
  await cluster.eventually('a snapshot replaces the slot', () => discardedSlots(follower).includes(slot));
  expect(tracesOf('removed', follower, slot)).toContain('commit');

  await removeAndErase(cluster, leader, 'removed', IN_ROUNDS.eraseWithinMs);
  expect(cluster.nodes.flatMap((node) => tracesOf('removed', node))).toEqual([]);
  expect(cluster.nodes.flatMap(discardedSlots)).toEqual([]);
});

test('a receipt does not wait for the round that would clear a replaced slot', async () => {
  const cluster = new Cluster({ settings: { eraseWithinMs: 3_600_000, ...SHORT_LOG } });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  await cluster.run(placeAndRemove(leader, 'removed'));
  await leaveBehind(cluster, { leader, follower }, 'bob');
  await cluster.eventually('a snapshot replaces the slot', () => discardedSlots(follower).length > 0);

  const request = { customerHashes: [customerHash('', 'removed')], waitMs: 10_000 };
  expect(await cluster.run(leader.node.store.awaitErasure(request, anyCall))).toMatchObject({
    isComplete: true,
  });
  expect(cluster.nodes.flatMap((node) => tracesOf('removed', node))).toEqual([]);
});

test('a restart does not put off an erasure', async () => {
  const cluster = new Cluster({ settings: IN_ROUNDS });
  const [a] = await cluster.start('a');
  await cluster.run(placeAndRemove(a, 'removed'));
  await cluster.run(a.stop());
  await cluster.pass(ROUND_MS);
  expect(erasuresOn(a)).toBe(1);
  await cluster.run(a.start());
  await cluster.pass(3000);
  expect(erasuresOn(a)).toBe(0);
});

test('a mass removal shares one compaction and few batches, and spares the customers in between', async () => {
  const cluster = new Cluster({ settings: { ...IN_ROUNDS, mailboxRequestsMax: 4 * ERASURES_PER_RUN } });
  const [a] = await cluster.start('a');
  const customerIds = Array.from({ length: 2 * ERASURES_PER_RUN }, (_, at) => `customer-${at}`);
  const kept = new Set(customerIds.filter((_, at) => at % 3 === 0));
  const removed = customerIds.filter((id) => !kept.has(id));
  // Some streams are longer than a page, and others lie across the end of one.
  for (let count = 0; count < 20; count++) {
    const growing = customerIds.filter((_, at) => count === 0 || at % (count < 3 ? 5 : 100) === 0);
    await cluster.run(Promise.all(growing.map((id) => placeOrders(a, id, `order-${count}`))));
  }
  const commits = () => a.disk.rows({ kind: 'commit' }).map(({ key }) => parseStreamKey(key)!.customerId);
  const keptCommits = commits().filter((id) => kept.has(id));
  await cluster.run(Promise.all(removed.map((id) => a.node.store.remove(aRemove(id), anyCall))));
  expect(erasuresOn(a)).toBe(removed.length);

  const batchesBefore = a.disk.written.length;
  await cluster.pass(2 * ROUND_MS);
  expect([erasuresOn(a), commits()]).toEqual([0, keptCommits]);
  expect(a.log.filter((line) => line.includes('removed streams cleared'))).toHaveLength(1);
  expect(a.disk.written.length - batchesBefore).toBeLessThan(20);
});
