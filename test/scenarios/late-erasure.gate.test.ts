// A node that misses the deadline of `--erase-within-ms` goes on erasing, and `status` says so.
import { expect, test } from 'vitest';
import { CONTROL_CALLS } from '../../src/api/control-calls.js';
import { askMembers } from '../../src/cli/status/cluster-status.js';
import { findingsOf } from '../../src/cli/status/findings.js';
import { createModel, defineAggregate, z } from '../../src/core/model/index.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import { retain } from '../support/job-rounds.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, aRemove, aWrite } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, placeOrders, register, STAYING } from './support/customers.js';
import { leaveBehind, SHORT_LOG } from './support/log-entries.js';
import { discardedSlots, GROUP, nodesByRole } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

const WITHIN_MS = 4000;
const settings = { eraseWithinMs: WITHIN_MS };

const ageOn = ({ node }: StoryNode) => node.admin.describeThisNode().erasure!.oldestAgeMs;
/** Rounds with work do not end until the trap does. */
const holdRounds = ({ disk }: StoryNode) => disk.holdCompactions(() => true);

async function warningsOn(cluster: Cluster, { node: { admin } }: StoryNode): Promise<string[]> {
  const { responseSerialize, responseDeserialize } = CONTROL_CALLS.describeNode;
  const view = await cluster.run(admin.describeCluster());
  const members = await cluster.run(
    askMembers(view.members, async ({ nodeId }) =>
      responseDeserialize(responseSerialize(await admin.describeNode(anyCall, nodeId))),
    ),
  );
  return findingsOf({ ...view, members })
    .filter(({ kind }) => kind.startsWith('erasure_'))
    .map(({ kind, nodeIds }) => `${kind} ${nodeIds}`);
}

async function placeAndRemove(cluster: Cluster, at: StoryNode, customerId: string): Promise<void> {
  await cluster.run(placeOrders(at, customerId, 'order'));
  await cluster.run(at.node.store.remove(aRemove(customerId), anyCall));
}

test('a steady trickle of removals that are erased in time causes no warning', async () => {
  const cluster = new Cluster({ settings });
  const [a] = await cluster.start('a');
  for (let count = 0; count < 20; count++) {
    await placeAndRemove(cluster, a, `customer-${count}`);
    await cluster.pass(700);
    expect(ageOn(a)).toBeLessThan(WITHIN_MS);
  }
  await cluster.pass(WITHIN_MS);
  expect([ageOn(a), await warningsOn(cluster, a)]).toEqual([0, []]);
});

test('a follower whose round hangs is late, and busy for a while after it', async () => {
  const cluster = new Cluster({ settings });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  const rounds = holdRounds(follower);
  await placeAndRemove(cluster, leader, 'ada');
  await cluster.pass(WITHIN_MS - 500);
  expect(await warningsOn(cluster, leader)).toEqual([]);
  await cluster.pass(600);
  expect(await warningsOn(cluster, leader)).toEqual([`erasure_late ${follower.id}`]);

  await cluster.pass(WITHIN_MS);
  rounds.end();
  await cluster.pass(500);
  expect(await warningsOn(cluster, leader)).toEqual([`erasure_busy ${follower.id}`]);
  await cluster.pass(10 * WITHIN_MS);
  expect(await warningsOn(cluster, leader)).toEqual([]);
});

test('a removal that misses the running round is the oldest once that round ends', async () => {
  const cluster = new Cluster({ settings });
  const [a] = await cluster.start('a');
  const first = holdRounds(a);
  await placeAndRemove(cluster, a, 'ada');
  await cluster.pass(10_000);
  await placeAndRemove(cluster, a, 'bob');
  await cluster.pass(1000);
  expect(ageOn(a)).toBeGreaterThan(11_000);

  a.disk.holdCompactions(() => a.hasLogged('removed streams cleared'));
  first.end();
  await cluster.pass(1000);
  expect(Math.round(ageOn(a) / 1000)).toBe(2);
});

test('the age grows while rounds fail', async () => {
  const cluster = new Cluster({ settings });
  const [a] = await cluster.start('a');
  const reads = a.disk.failReads(({ kind }) => kind === 'erasure');
  await placeAndRemove(cluster, a, 'ada');
  await cluster.pass(20_000);
  expect([Math.round(ageOn(a) / 1000), await warningsOn(cluster, a)]).toEqual([20, ['erasure_late a']]);
  reads.end();
  await cluster.pass(WITHIN_MS);
  expect(ageOn(a)).toBe(0);
});

test.each<[string, (at: StoryNode) => unknown]>([
  ['removal', ({ node }) => node.store.remove(aRemove('ada'), anyCall)],
  [
    'redaction',
    ({ node }) => {
      const event = { customerId: 'ada', aggregateType: 'customer', revision: 0 };
      return node.store.redact(
        { ...event, path: ['email'], replacement: utf8Bytes('"x@example.com"') },
        anyCall,
      );
    },
  ],
])('the age of a %s includes the time for which the node was down', async (_, erase) => {
  const cluster = new Cluster({ settings });
  const [a] = await cluster.start('a');
  holdRounds(a);
  await cluster.run(register(a, 'ada', 'ada@example.com'));
  await cluster.run(erase(a));
  // After a clean stop, the entry is not applied again.
  await cluster.run(a.stop());
  await cluster.pass(60_000);
  await cluster.run(a.start());
  await cluster.pass(100);
  expect(Math.round(ageOn(a) / 1000)).toBe(60);
});

test('deleted values and truncated events are never late', async () => {
  const events = { read: { schema: z.strictObject({}), fold: (count: number) => count + 1 } };
  const meter = defineAggregate({
    type: 'meter',
    stateVersion: 1,
    initial: 0,
    events,
    retain: { maxCount: 2 },
  });
  const cluster = new Cluster({ settings, model: createModel([meter]) });
  const [a] = await cluster.start('a');
  holdRounds(a);
  for (const value of [1, undefined])
    await cluster.run(a.node.store.write(aWrite('ada', [{ name: 'cart', value }]), anyCall));
  for (let count = 0; count < 30; count++)
    await cluster.run(
      a.node.store.append(anAppend('ada', [anEvent('read', {})], { aggregateType: 'meter' }), anyCall),
    );
  await cluster.run(retain(a.node.partitions[0]!));
  expect(a.disk.rows({ kind: 'endedValues' })).toHaveLength(1);
  expect(a.disk.rows({ kind: 'erasure' })).toHaveLength(1);
  expect(ageOn(a)).toBe(0);

  await cluster.run(a.stop());
  await cluster.run(a.start());
  await cluster.pass(2 * WITHIN_MS);
  expect(ageOn(a)).toBe(0);
});

test('a new partition does not report a removal that was erased while the split waited', async () => {
  const cluster = new Cluster({ settings });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  await cluster.run(placeOrders(leader, STAYING[0]!, 'order'));
  const copying = follower.disk.holdWrites(({ puts }) => puts.some(({ kind }) => kind === 'splitCopy'));
  await cluster.run(leader.node.admin.splitPartition({ partition: 0 }));
  await cluster.until('the leader has its copy', () => leader.disk.rows({ kind: 'splitCopy' }).length > 0);
  await placeAndRemove(cluster, leader, LEAVING[0]!);
  await cluster.pass(2 * WITHIN_MS);
  expect([ageOn(leader), leader.disk.rows({ kind: 'erasure' }).length]).toEqual([0, 1]);

  holdRounds(leader);
  copying.end();
  await cluster.until('the partition is split', () => leader.node.partitions.length === 2);
  await cluster.pass(1000);
  expect(ageOn(leader)).toBe(0);
});

test('a removal counts until the old partition has cleared what the split has left', async () => {
  const cluster = new Cluster({ settings });
  const [a] = await cluster.start('a');
  const { slot } = a.disk.placeOf(GROUP);
  await cluster.run(placeOrders(a, LEAVING[0]!, 'order'));
  await cluster.run(a.node.admin.splitPartition({ partition: 0 }));
  await cluster.until('the partition is split', () => a.node.partitions.length === 2);
  const reads = a.disk.failReads((read) => read.slot === slot && read.kind === 'commit');
  await cluster.run(a.node.store.remove(aRemove(LEAVING[0]!), anyCall));
  await cluster.pass(10_000);
  expect([reads.hasCaught, a.disk.rows({ kind: 'erasure' })]).toEqual([true, []]);
  expect(Math.round(ageOn(a) / 1000)).toBe(10);

  reads.end();
  await cluster.pass(WITHIN_MS);
  expect(ageOn(a)).toBe(0);
});

test('a removal counts until a replica that a snapshot has replaced is cleared', async () => {
  const cluster = new Cluster({ settings: { ...settings, ...SHORT_LOG } });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  const { slot } = follower.disk.placeOf(GROUP);
  const rounds = holdRounds(follower);
  await placeAndRemove(cluster, leader, 'ada');
  await cluster.pass(WITHIN_MS);
  await leaveBehind(cluster, { leader, follower }, 'bob');
  await cluster.eventually('a snapshot replaces the slot', () => discardedSlots(follower).includes(slot));
  await cluster.pass(500);
  expect(ageOn(follower)).toBeGreaterThan(WITHIN_MS);

  rounds.end();
  await cluster.pass(WITHIN_MS);
  expect([ageOn(follower), discardedSlots(follower)]).toEqual([0, []]);
});
