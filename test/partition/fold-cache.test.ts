import { describe, expect, it } from 'vitest';
import { customerHash } from '../../src/core/hash.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import { CopyFoldCache, FoldCache } from '../../src/partition/read/fold-cache.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, anOrder, aRemove, stateOf } from '../support/store-requests.js';

const STATE = {
  revision: 2 ** 40,
  stateVersion: 2,
  recordedAtMs: 1_700_000_000_000,
  redactedAtIndex: 5,
  state: Buffer.from('"secret"'),
  current: true,
};

it("a copy neither gets nor outdates another copy's state", () => {
  const shared = new FoldCache(100_000, 1);
  const [one, other] = [new CopyFoldCache(shared), new CopyFoldCache(shared)];
  one.set('ada', 'customer', STATE);
  expect(other.get('ada', 'customer')).toBeUndefined();
  other.outdate('ada', 'customer');
  expect(one.get('ada', 'customer')).toEqual(STATE);
  expect(one.get('ada', 'cart')).toBeUndefined();
});

it("a deletion takes the previous model's state too, and leaves a reader its copy", () => {
  const shared = new FoldCache(100_000, 1);
  const states = new CopyFoldCache(shared);
  states.set('ada', 'customer', STATE);
  states.forPreviousModel().set('ada', 'customer', STATE);
  const read = states.get('ada', 'customer');
  states.delete('ada', 'customer');
  expect(shared.sizeBytes).toBe(0);
  expect(read).toEqual(STATE);
});

describe("a customer's state leaves a node's buffers", () => {
  const NAME = 'Ada Lovelace';
  const HASH = customerHash('', 'ada');
  const start = (nodes: number) => MemoryCluster.start({ nodes, settings: { partitions: 1 } });
  const lookUp = ({ store }: RingfoldNode, customerId = 'ada') =>
    stateOf(store, customerId, { consistency: 'eventual' });

  /** Caches Ada among others on every node. Returns a search of each node's buffers, which includes released ones. */
  async function cacheAda(cluster: MemoryCluster): Promise<() => boolean[]> {
    const nodes = cluster.nodes.map(({ node }) => node);
    const ids = Array.from({ length: 60 }, (_, at) => (at === 55 ? 'ada' : `other-${at}`));
    const register = (id: string) =>
      anAppend(id, [anEvent('registered', { name: id === 'ada' ? NAME : id })]);
    await Promise.all(ids.map((id) => nodes[0]!.store.append(register(id), anyCall)));
    await cluster.replicasAgree();
    for (const node of nodes) for (const id of ids) await lookUp(node, id);
    const earlier = nodes.map(({ foldCache }) => foldCache.buffers());
    const search = () =>
      nodes.map(({ foldCache }, at) =>
        [...earlier[at]!, ...foldCache.buffers()].some((one) => one.includes(NAME)),
      );
    expect(search()).not.toContain(false);
    return search;
  }

  it('on every replica when the customer is removed, with the states that it has replaced', async () => {
    await using cluster = await start(3);
    const search = await cacheAda(cluster);
    const { node } = cluster.nodes[0]!;
    await node.store.append(anAppend('ada', [anOrder('1')]), anyCall);
    await stateOf(node.store, 'ada');
    await node.store.remove(aRemove('ada'), anyCall);
    await cluster.replicasAgree();
    expect(search()).toEqual([false, false, false]);
  });

  it('when it is redacted', async () => {
    await using cluster = await start(1);
    const search = await cacheAda(cluster);
    await cluster.nodes[0]!.node.store.redact(
      { customerId: 'ada', aggregateType: 'customer', revision: 0, path: ['name'], replacement: NO_BYTES },
      anyCall,
    );
    expect(search()).toEqual([false]);
  });

  it('when the customer is removed after a split', async () => {
    await using cluster = await start(1);
    const search = await cacheAda(cluster);
    const { node } = cluster.nodes[0]!;
    await node.admin.splitPartition({ partition: 0, atHash: HASH });
    await cluster.until(() => cluster.partitionOf('ada') === 1, 'the customer has moved');
    await cluster.patiently(() => node.store.remove(aRemove('ada'), anyCall));
    expect(search()).toEqual([false]);
  });

  it('when its replica is dropped', async () => {
    await using cluster = await start(3);
    const search = await cacheAda(cluster);
    const { node, id } = cluster.nodes[2]!;
    await cluster.add();
    await cluster.patiently(() => cluster.nodes[0]!.node.admin.drain(id));
    await cluster.until(() => node.partitions.length === 0, 'the replica is dropped');
    expect(search()[2]).toBe(false);
  });

  it.each(['split', 'damage'])('and does not return with a fold that outlasts a %s', async (change) => {
    await using cluster = await start(1);
    const search = await cacheAda(cluster);
    const { node } = cluster.nodes[0]!;
    const orders = Array.from({ length: 400 }, (_, at) => anAppend('ada', [anOrder(`${at}`)]));
    await Promise.all(orders.map((order) => node.store.append(order, anyCall)));
    const folding = lookUp(node);
    const { copy } = node.partitions[0]!;
    if (change === 'split') copy.narrow({ start: 0, end: HASH });
    else copy.quarantineFor('a row is damaged');
    await Promise.allSettled([folding]);
    expect(search()).toEqual([false]);
  });
});
