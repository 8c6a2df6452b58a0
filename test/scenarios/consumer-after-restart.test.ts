// A node that has just started knows neither its consumers nor their failed events. It must not say that there are none.
import { expect, test } from 'vitest';
import type { ChangeConsumerRequest } from '../../src/core/consumers.js';
import { RingfoldError } from '../../src/core/errors.js';
import { failure, MAIL } from '../support/consumed-node.js';
import { anyCall } from '../support/open-node.js';
import { Cluster } from './support/cluster.js';
import { placeOrder } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

const PROCESS = { nodeId: '', sessionId: 'process' };

async function parkAnEvent(cluster: Cluster, leader: StoryNode): Promise<void> {
  const { consumers } = leader.node;
  await placeOrder(cluster, leader, 'ada', 'first');
  const request = {
    ...PROCESS,
    consumer: MAIL,
    start: { kind: 'beginning' } as const,
    capacity: 1,
    waitMs: 1000,
    receivedId: 0,
    isLeaving: false,
    doneIds: [],
  };
  const [delivery] = await cluster.run(consumers.takeEvents(request, anyCall));
  const deliveries = [{ id: delivery!.id, outcome: failure({ isParked: true }) }];
  await cluster.run(consumers.finishEvents({ ...PROCESS, consumer: MAIL.name, deliveries }, anyCall));
}

/** Returns the number of changed events, or the error's code. */
function change(
  cluster: Cluster,
  { node }: StoryNode,
  action: ChangeConsumerRequest['action'],
  consumer = MAIL.name,
) {
  const request = { nodeId: undefined, consumer, action, customerId: undefined };
  return cluster.run(
    node.consumers.changeConsumer(request, anyCall).catch((thrown) => RingfoldError.from(thrown).code),
  );
}

test('a consumer is not unknown while its partition has no owner', async () => {
  const cluster = new Cluster();
  const [a, b, c] = await cluster.start('a', 'b', 'c');
  await parkAnEvent(cluster, cluster.node((await cluster.partition()).leaderNodeId));
  for (const node of [a, b, c]) await cluster.run(node.stop());
  const started = a.start();
  await cluster.until('the node has opened', () => a.isRunning);
  expect(await change(cluster, a, 'retry')).toBe('UNAVAILABLE');

  await cluster.run(Promise.all([started, b.start(), c.start()]));
  await cluster.settle();
  expect(await change(cluster, a, 'retry')).toBe(1);
  expect(await change(cluster, a, 'retry', 'mial')).toBe('INVALID_ARGUMENT');
});

test('a failed event is not missed while its partition is loading it', async () => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a');
  await parkAnEvent(cluster, a);
  await cluster.run(a.stop());
  const scans = a.disk.holdScans(({ kind }) => kind === 'total');
  await cluster.run(a.start());
  await cluster.until('the consumer reads its rows', () => scans.hasCaught);
  expect(await change(cluster, a, 'skip')).toBe('UNAVAILABLE');

  scans.end();
  await cluster.pass(100);
  expect(await change(cluster, a, 'skip')).toBe(1);
  expect(await change(cluster, a, 'skip')).toBe(0);
});
