// The cluster record reserves the new partition with an empty range, and gives it its range after the split.
import { describe, expect, test } from 'vitest';
import { decodeCheckpoint } from '../../src/codec/checkpoint.js';
import type { SubscribeRequest } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { customerHash } from '../../src/core/hash.js';
import { anyCall } from '../support/open-node.js';
import { raftOf } from '../support/raft-node.js';
import { aSubscription, orderIdOf } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, STAYING } from './support/customers.js';
import { CLUSTER_GROUP, nodesByRole, placeOrder } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

const CHILD = 1;

const mapOn = ({ node }: StoryNode) => raftOf(node).ownership.map;

/** Splits the only partition, while a node without a replica hears only that the split has begun. */
async function splitBehindNode() {
  const cluster = new Cluster({ settings: { replicationFactor: 1 } });
  await cluster.start('a', 'b', 'c');
  const [leader] = await nodesByRole(cluster);
  const lagging = cluster.nodes.findLast((node) => node !== leader)!;
  await placeOrder(cluster, leader, STAYING[0]!, 'staying');
  await placeOrder(cluster, leader, LEAVING[0]!, 'leaving');

  const copy = leader.disk.holdWrites(({ puts }) => puts.some(({ kind }) => kind === 'splitCopy'));
  await cluster.run(leader.node.admin.splitPartition({ partition: 0 }));
  await cluster.until('the node knows the reserved partition', () => mapOn(lagging).ranges.length === 2);
  const lag = cluster.network.drop(({ to, group }) => to === lagging.id && group === CLUSTER_GROUP);
  copy.end();
  await cluster.until('the partition is split', () => mapOn(leader).inOrder.length === 2);
  await placeOrder(cluster, leader, LEAVING[0]!, 'left');
  expect(mapOn(lagging).inOrder, 'the node has missed the split').toEqual([0]);

  const catchUp = async () => {
    lag.end();
    await cluster.until('the node knows the split', () => mapOn(lagging).inOrder.length === 2);
  };
  return { cluster, leader, lagging, catchUp };
}

/** Reads until the subscription has caught up, and returns its orders and its checkpoint, or the code of its error. */
async function subscribeAt({ node }: StoryNode, request: Partial<SubscribeRequest>) {
  const orderIds: string[] = [];
  try {
    for await (const step of node.store.subscribe(aSubscription(request), anyCall)) {
      orderIds.push(...step.events.map(orderIdOf));
      if (step.caughtUp) return { orderIds: orderIds.sort(), checkpoint: step.checkpoint };
    }
  } catch (thrown) {
    return { orderIds, code: RingfoldError.from(thrown).code };
  }
  return expect.fail('the subscription has ended');
}

/** Returns the code with which a subscription fails before its first step. */
async function refusalAt({ node }: StoryNode, request: Partial<SubscribeRequest>) {
  const steps = node.store.subscribe(aSubscription(request), anyCall)[Symbol.asyncIterator]();
  return await steps.next().then(
    () => 'a step was sent',
    (thrown: unknown) => RingfoldError.from(thrown).code,
  );
}

describe('a node that has not heard that a split is done', () => {
  test("does not take the new partition's cursor for that of the whole", async () => {
    const { cluster, leader, lagging, catchUp } = await splitBehindNode();
    // A subscriber from the beginning has only this cursor if its first events came from the new partition.
    const { checkpoint } = await cluster.run(subscribeAt(leader, { partitions: [CHILD] }));
    expect([...decodeCheckpoint(checkpoint!).cursors.keys()]).toEqual([CHILD]);
    const start = { kind: 'checkpoint', checkpoint: checkpoint! } as const;

    expect(await cluster.run(refusalAt(lagging, { start }))).toBe('UNAVAILABLE');

    await catchUp();
    expect((await cluster.run(subscribeAt(lagging, { start }))).orderIds).toEqual(['staying']);
  });

  test('does not serve another partition in place of the new one', async () => {
    const { cluster, lagging, catchUp } = await splitBehindNode();
    const request = { partitions: [CHILD], start: { kind: 'now' } } as const;

    expect(await cluster.run(refusalAt(lagging, request))).toBe('UNAVAILABLE');

    await catchUp();
    const { orderIds } = await cluster.run(subscribeAt(lagging, { partitions: [CHILD] }));
    expect(orderIds).toEqual(['leaving', 'left']);
  });

  test('does not begin a subscription from now on without the new partition', async () => {
    const { cluster, leader, lagging, catchUp } = await splitBehindNode();
    const request = { start: { kind: 'now' } } as const;

    expect(await cluster.run(refusalAt(lagging, request))).toBe('UNAVAILABLE');

    await catchUp();
    const { checkpoint } = await cluster.run(subscribeAt(lagging, request));
    await placeOrder(cluster, leader, LEAVING[0]!, 'new');
    const start = { kind: 'checkpoint', checkpoint: checkpoint! } as const;
    expect((await cluster.run(subscribeAt(lagging, { start }))).orderIds).toEqual(['new']);
  });
});

test('a subscription to a partition that was split off misses nothing when that one is split too', async () => {
  const cluster = new Cluster({ settings: { replicationFactor: 1 } });
  const [only] = await cluster.start('a');
  const split = async (partition: number) => {
    const count = mapOn(only).inOrder.length;
    await cluster.run(only.node.admin.splitPartition({ partition }));
    await cluster.until('the partition is split', () => mapOn(only).inOrder.length > count);
    await cluster.until('the split is finished', () => raftOf(only.node).catalog.record?.splits.length === 0);
  };
  await split(0);
  const { checkpoint } = await cluster.run(subscribeAt(only, { partitions: [CHILD] }));

  await split(CHILD);
  await split(0);
  for (const customerId of [...STAYING, ...LEAVING]) await placeOrder(cluster, only, customerId, customerId);

  const partitionsOf = (ids: string[]) =>
    new Set(ids.map((id) => mapOn(only).numberOf(customerHash('', id))));
  expect(partitionsOf(LEAVING), 'both parts have customers').toEqual(new Set([CHILD, 2]));
  const resume = (at: string | undefined) =>
    cluster.run(subscribeAt(only, { partitions: [CHILD], start: { kind: 'checkpoint', checkpoint: at! } }));
  const resumed = await resume(checkpoint);
  expect(resumed.orderIds).toEqual(LEAVING);
  const late = await cluster.run(subscribeAt(only, { partitions: [CHILD], start: { kind: 'now' } }));

  // This checkpoint has a cursor for each part. A subscriber that began after the split has only the partition it names.
  for (const customerId of LEAVING) await placeOrder(cluster, only, customerId, customerId);
  expect((await resume(resumed.checkpoint)).orderIds).toEqual(LEAVING);
  expect((await resume(late.checkpoint)).orderIds).toEqual(
    LEAVING.filter((id) => partitionsOf([id]).has(CHILD)),
  );
});
