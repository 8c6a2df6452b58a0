import { describe, expect, it } from 'vitest';
import { MemoryCluster, type MemoryNode } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';

const PARTITIONS = 6;
const MAIL = { nodeId: undefined, consumer: 'mail' };

const forget = ({ node }: MemoryNode, consumer = 'mail') =>
  node.consumers.changeConsumer({ ...MAIL, consumer, action: 'forget', customerId: undefined }, anyCall);

/** The number of replicas on the node that have a record of the consumer. */
const recordsOn = ({ node }: MemoryNode) =>
  node.partitions.filter(({ consumers }) => consumers.settings.some(({ name }) => name === 'mail')).length;

/** Starts three nodes with a consumer whose process has ended. */
async function clusterWithConsumer(): Promise<MemoryCluster> {
  const cluster = await MemoryCluster.start({
    nodes: 3,
    settings: { partitions: PARTITIONS },
  });
  const askAll = (isLeaving: boolean) => {
    const request = {
      nodeId: '',
      consumer: { name: 'mail', aggregateTypes: ['customer'], eventTypes: [] },
      start: { kind: 'beginning' } as const,
      sessionId: 'one',
      capacity: 1,
      waitMs: 0,
      receivedId: 0,
      doneIds: [],
      isLeaving,
    };
    return Promise.all(cluster.nodes.map(({ node }) => node.consumers.takeEvents(request, anyCall)));
  };
  await cluster.until(async () => {
    await askAll(false);
    return cluster.nodes.every((member) => recordsOn(member) === PARTITIONS);
  }, 'every replica has the consumer');
  await askAll(true);
  return cluster;
}

describe('forgetting a consumer while a node is down', () => {
  it('succeeds once other nodes lead its partitions', async () => {
    await using cluster = await clusterWithConsumer();
    await cluster.crash(cluster.leaderOf(0)!);
    const asked = cluster.running[0]!;
    await cluster.patiently(() => forget(asked));
    await cluster.until(
      () => cluster.running.every((member) => recordsOn(member) === 0),
      'no record is left',
    );
    await expect(forget(asked, 'mial')).rejects.toThrow("there is no consumer 'mial'");
  });

  it('fails before that, and so does the inventory that would be too small', async () => {
    await using cluster = await clusterWithConsumer();
    const leader = cluster.leaderOf(0)!;
    const asked = cluster.nodes.find((member) => member !== leader)!;
    cluster.isolate(asked);
    for (const member of cluster.nodes) if (member !== asked) await cluster.crash(member);
    const inventory = asked.node.consumers.listConsumers({ ...MAIL, limit: 1, withInventory: true }, anyCall);
    await expect(inventory).rejects.toMatchObject({ retryable: true });
    await expect(forget(asked)).rejects.toMatchObject({ retryable: true });
  });
});
