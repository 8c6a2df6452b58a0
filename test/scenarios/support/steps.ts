/** Steps that many stories share. They concern the first partition, which is the only one by default. */
import { decodeSlots } from '../../../src/codec/replica-rows.js';
import { groupOf } from '../../../src/engines/raft/group-ids.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anOrder, eventsOf, orderIdsOf } from '../../support/store-requests.js';
import { Cluster, replicaOn } from './cluster.js';
import type { Sent } from './network.js';
import type { StoryNode, StoryNodeOptions } from './story-node.js';

export { CLUSTER_GROUP } from '../../../src/engines/raft/group-ids.js';

/** The Raft group of the first partition. */
export const GROUP = groupOf(0);

/** With this setting a node clears its disk twice a second. */
export const ERASE_SOON = { eraseWithinMs: 1000 };

/** The views save their position after a second without events. */
const VIEWS_REST_MS = 1500;

export async function placeOrder(cluster: Cluster, at: StoryNode, customerId: string, orderId: string) {
  return await cluster.run(at.node.store.append(anAppend(customerId, [anOrder(orderId)]), anyCall));
}

/** Waits until the views have saved their position, which they do soon after the last event. The logs then stand still. */
export async function letViewsRest(cluster: Cluster): Promise<void> {
  await cluster.pass(VIEWS_REST_MS);
}

/** Returns the order ids of a customer, from the node's own replica if it has one that serves. */
export async function ordersOn(cluster: Cluster, at: StoryNode, customerId: string): Promise<string[]> {
  return orderIdsOf(await cluster.run(eventsOf(at.node.store, customerId, { consistency: 'eventual' })));
}

/** Asks a node to move a replica. Resolves when the move is agreed on, before it is done. */
export function moveReplica(
  asked: StoryNode,
  { from, to }: { from: StoryNode; to: StoryNode },
): Promise<void> {
  return asked.node.admin.movePartition({ partition: 0, fromNodeId: from.id, toNodeId: to.id });
}

/** Returns the nodes of a settled cluster: the leader, the other holders of the partition, then the rest. */
export async function nodesByRole(cluster: Cluster): Promise<[StoryNode, StoryNode, StoryNode, StoryNode]> {
  const nodes = new Set([...(await cluster.placement()), ...cluster.nodes]);
  return [...nodes] as [StoryNode, StoryNode, StoryNode, StoryNode];
}

/** Returns whether the node has stored events in the slot that its replica of the partition uses. */
export function hasEvents({ disk }: StoryNode): boolean {
  return disk.rows({ kind: 'commit', slot: disk.placeOf(GROUP).slot }).length > 0;
}

export async function hasNoReplica(node: StoryNode): Promise<boolean> {
  return (await replicaOn(node)) === undefined && node.disk.placeOf(GROUP).slot === 0;
}

export function isSnapshot({ request }: Sent, group = GROUP): boolean {
  return request?.kind === 'snapshot' && request.group === group;
}

/**
 * Starts three nodes with one replica of the partition and an order in it, and begins to move that replica. The new
 * one is filled, but stays a learner while its acknowledgements are dropped. Moving it back to the leader removes it.
 */
export async function startWithLearner(settings: StoryNodeOptions['settings'] = {}) {
  const cluster = new Cluster({ settings: { replicationFactor: 1, ...settings } });
  await cluster.start('a', 'b', 'c');
  const [leader] = await nodesByRole(cluster);
  // The founder leads the cluster group, which should go on when a story crashes the learner.
  const learner = cluster.nodes.findLast((node) => node !== leader)!;
  await placeOrder(cluster, leader, 'ada', 'first');
  const lostAcknowledgements = cluster.network.drop(
    ({ from, group, message }) =>
      from === learner.id && group === GROUP && message?.kind === 'append_response' && !message.isRejected,
  );
  await cluster.run(moveReplica(leader, { from: leader, to: learner }));
  await cluster.eventually('the learner is filled', () => hasEvents(learner));
  return { cluster, leader, learner, lostAcknowledgements };
}

/** Returns the slots that are given up or still being filled, in the order in which they are emptied. */
export function discardedSlots({ disk }: StoryNode): readonly number[] {
  return disk.rows({ kind: 'slots' }).flatMap(({ value }) => decodeSlots(value).discardedSlots);
}
