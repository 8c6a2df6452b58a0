/** Segments in a cluster whose nodes have different models. */
import { expect, it } from 'vitest';
import { createModel, customer, type Model } from '../../../src/core/model/index.js';
import { sleep } from '../../../src/ports/clock.js';
import { MemoryCluster, type MemoryNode } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { aScore, atLeast, scoreModel } from '../../support/score-model.js';
import { segmentsOf } from '../../support/segments.js';

const FIRST = scoreModel(1);
const IDS = Array.from({ length: 12 }, (_, at) => `c${at}`);
const CHECKPOINTS_SAVED_MS = 2500;

/** Each of `IDS` is a person of two customers, with a score of 6. The segment begins at 10. */
async function withPersons(cluster: MemoryCluster) {
  const store = () => cluster.running[0]!.node.store;
  const direct = segmentsOf(store);
  // Leaders return to a restarted node at any moment.
  const segments = {
    define: direct.define,
    get: (name: string) => cluster.patiently(() => direct.get(name)),
    members: (name: string) => cluster.patiently(() => direct.members(name)),
    of: (id: string) => cluster.patiently(() => direct.of(id)),
    changes: (id: string) => cluster.patiently(() => direct.changes(id)),
  };
  const score = (id: string, amount: number) => {
    const request = aScore(id, amount);
    return cluster.patiently(async () => store().append(request, anyCall));
  };
  const settled = async () => {
    await cluster.settled();
    const nowMs = cluster.clock.nowMs();
    await cluster.until(async () => {
      const { status, asOfMs } = await segments.get('high');
      return status !== 'building' && asOfMs > nowMs;
    }, 'the list');
  };
  const addPerson = async (id: string) => {
    for (const own of [id, `${id}-other`]) await score(own, 0);
    await peopleOf(store).link(id, `${id}-other`);
  };
  await segments.define('high', atLeast(10));
  for (const id of IDS) await addPerson(id);
  // The scores come after the last event in most home partitions.
  await sleep(cluster.clock, CHECKPOINTS_SAVED_MS);
  for (const id of IDS) await score(`${id}-other`, 6);
  await sleep(cluster.clock, CHECKPOINTS_SAVED_MS);
  const restart = async (member: MemoryNode, model: Model) => {
    await cluster.stop(member);
    await cluster.restart(member, model);
  };
  return { ...segments, score, settled, addPerson, restart };
}

it('a model causes only backfills, forward and back, and real changes stay real', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3, model: FIRST });
  const { score, settled, addPerson, restart, changes, get } = await withPersons(cluster);
  const winners: string[] = [];
  for (const model of [scoreModel(2, { factor: 2 }), FIRST]) {
    for (const member of cluster.nodes) {
      const winner = `winner-${winners.length}`;
      winners.push(winner);
      await addPerson(winner);
      await score(`${winner}-other`, 10);
      await restart(member, model);
      await Promise.all(IDS.map((id) => score(`${id}-other`, 0)));
      await settled();
    }
    expect((await get('high')).count).toBe(winners.length + (model === FIRST ? 0 : IDS.length));
  }
  for (const id of winners) expect(await changes(id), id).toEqual(['entered high']);
  for (const id of IDS) {
    const all = await changes(id);
    expect([...new Set(all)], id).toEqual([
      'backfill-entered high: definition',
      'backfill-left high: definition',
    ]);
    // A partition can change its model three times in each direction.
    expect(all.length, id).toBeLessThanOrEqual(6);
  }
});

it('every node answers while the nodes lose an aggregate one by one', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3, model: FIRST });
  const { score, settled, restart } = await withPersons(cluster);
  for (const id of IDS) await score(id, 4);
  await settled();
  for (const changed of cluster.nodes) {
    await restart(changed, createModel([customer]));
    await settled();
    for (const member of cluster.nodes)
      for (const customerId of IDS)
        expect(
          await cluster.patiently(async () => member.node.store.getPersonSegments({ customerId }, anyCall)),
        ).toMatchObject(
          cluster.nodes.indexOf(member) <= cluster.nodes.indexOf(changed)
            ? { names: [], staleSegments: ['high'] }
            : { names: ['high'] },
        );
  }
});

it('a path that one node has lost fails the segment, and no node reads it as absent', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3, model: FIRST });
  const { score, settled, restart, changes, get, members, of } = await withPersons(cluster);
  const singles = IDS.map((id) => `${id}-single`);
  for (const id of singles) await score(id, 10);
  const changed = cluster.nodes[2]!;
  await restart(changed, scoreModel(2, { field: 'points' }));
  await cluster.until(
    () => singles.some((id) => cluster.leaderOf(cluster.partitionOf(id)) === changed),
    'the node owns a partition',
  );
  for (const id of IDS) await score(`${id}-other`, 4);
  await settled();
  expect((await get('high')).status).toBe('failed');
  // A program repeats its definition, while the other nodes' states still have the path.
  await expect(segmentsOf(() => changed.node.store).define('high', atLeast(10))).rejects.toThrow(
    "has no 'score'",
  );
  await expect(members('high')).rejects.toThrow("no longer has 'score'");
  for (const id of [...IDS, ...singles]) expect(await of(id), id).toEqual(['high']);

  await restart(changed, FIRST);
  await settled();
  for (const id of [...IDS, ...singles]) expect(await changes(id), id).toEqual(['entered high']);
});
