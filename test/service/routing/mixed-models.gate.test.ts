import { expect, it, onTestFinished, vi } from 'vitest';
import type { Model } from '../../../src/core/model/index.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import { collect } from '../../support/collect.js';
import { MemoryCluster, type MemoryNode } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { aRead, aRemove, eventsOf } from '../../support/store-requests.js';
import {
  add,
  CUSTOMER_IDS,
  expectAllReadable,
  expectPerson,
  expectStates,
  fill,
  GOING_BACK,
  guarded,
  lookUp,
  MASKED,
  NEW_MODEL,
  OLD_MODEL,
  ownedBy,
} from './mixed-models.js';

async function start(model: Model) {
  const cluster = await MemoryCluster.start({
    nodes: 3,
    model,
    settings: { ...GOING_BACK, partitions: 2, truncationIntervalMs: 200 },
  });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const [one, other, third] = cluster.nodes as [MemoryNode, MemoryNode, MemoryNode];
  /** Afterwards `one` owns the partition of c0, and `other` the second partition. */
  async function restart(members: MemoryNode[], next: Model) {
    for (const member of members) {
      await cluster.stop(member);
      await cluster.restart(member, next);
      await cluster.settled();
    }
    for (const partition of [0, 1]) {
      const { id, node } = partition === cluster.partitionOf('c0') ? one : other;
      await cluster.patiently(() => node.admin.transferLeader(partition, id, anyCall));
    }
    await cluster.settled();
  }
  return { cluster, one, other, third, restart };
}

it('every node answers for every customer while two of three have an outdated model', async () => {
  const { one, other, third, restart } = await start(NEW_MODEL);
  await fill(one.node, ['list', 'merged', 'extra']);
  await restart([one, third], OLD_MODEL);
  await expectAllReadable(one.node, other.node);
  await expectStates(third.node.store, (items) => ({ items, last: 'tea' }));
});

it('persons and masked callers get the shape of the node that they ask, while both models can read', async () => {
  const { one, other, restart } = await start(OLD_MODEL);
  await fill(one.node, ['list', 'merged']);
  await restart([one], NEW_MODEL);
  expect([ownedBy(one.node), ownedBy(other.node)]).not.toContainEqual([]);
  await expectPerson(one.node.store, (items) => ({ items, last: 'tea' }));
  await expectPerson(other.node.store, (count) => ({ count, sku: 'tea' }));
  const [newer, older] = [guarded(one.node, NEW_MODEL), guarded(other.node, OLD_MODEL)];
  await expectStates(newer, (items) => ({ items }), MASKED);
  await expectStates(older, (count) => ({ count }), MASKED);
  for (const id of CUSTOMER_IDS)
    for (const calls of [newer, older]) {
      const [batch] = await collect(calls.read(aRead(id, { aggregateType: 'list' }), MASKED));
      expect(utf8Text(batch!.events[0]!.data)).toContain('tea');
    }
});

it('a lookup that is passed on respects truncations, removals and times', async () => {
  const { cluster, one, restart } = await start(NEW_MODEL);
  const [recent, extra] = [{ aggregateType: 'recent' }, { aggregateType: 'extra' }];
  for (let count = 0; count < 30; count++) await add(one.node, 'c0', 'recent', 1);
  await add(one.node, 'c0', 'extra');
  await one.node.store.remove(aRemove('c0', extra), anyCall);
  await add(one.node, 'c0', 'extra', 3);
  const timeMs = (await eventsOf(one.node.store, 'c0', extra))[0]!.recordedAtMs;
  await cluster.until(
    async () =>
      (await eventsOf(one.node.store, 'c0', recent)).length < 30 && cluster.clock.nowMs() > timeMs + 1,
    'truncation',
  );
  await add(one.node, 'c0', 'extra', 4);
  const answers = () =>
    Promise.all(
      [recent, extra].flatMap((stream) =>
        [
          undefined,
          ...[0, 1, 2, 27, 28, 99].map((revision) => ({ kind: 'revision', revision }) as const),
          ...[1, timeMs].map((timeMs) => ({ kind: 'time', timeMs }) as const),
          ...[1, timeMs].map(
            (occurredByMs) => ({ kind: 'time', timeMs: Number.POSITIVE_INFINITY, occurredByMs }) as const,
          ),
        ].map((asOf) => lookUp(one.node.store, 'c0', { ...stream, asOf }).catch(({ code }) => code)),
      ),
    );
  const expected = await answers();
  expect(expected).toEqual(
    expect.arrayContaining(['removed', 'INVALID_ARGUMENT', { items: 30, last: 'tea' }]),
  );
  await restart([one], OLD_MODEL);
  expect(await answers()).toEqual(expected);
  await one.node.store.remove(aRemove('c0'), anyCall);
  expect(await lookUp(one.node.store, 'c0', extra)).toBe('removed');
});

it('a lookup that no model can answer fails after each node was asked once', async () => {
  const { cluster, one, restart } = await start(NEW_MODEL);
  await add(one.node, 'c0', 'list');
  await restart(cluster.nodes, OLD_MODEL);
  const spies = cluster.nodes.map(({ node }) => vi.spyOn(node.engine.peers, 'call'));
  await expect(lookUp(one.node.store, 'c0')).rejects.toMatchObject({
    code: 'MODEL_OUTDATED',
    details: { eventType: 'added', version: 2 },
  });
  const asked = spies.map(({ mock }) => mock.calls.filter(([, method]) => method === 'StandInGet').length);
  expect(asked).toEqual([2, 0, 0]);
  await expect(lookUp(one.node.store, 'c0', { aggregateType: 'lisst' })).rejects.toThrow(
    "Did you mean 'list'",
  );
});
