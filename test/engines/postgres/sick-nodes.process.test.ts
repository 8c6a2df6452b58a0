import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { LocalNode } from '../../support/local-cluster.js';
import { hasNamespaces } from '../../support/network-namespaces.js';
import { installedPostgres } from '../../support/postgres-server.js';
import { CutScene } from './cut-scene.js';
import { until } from './outage-scene.js';

const RECOVERY_MS_MAX = 10_000;
/** Long enough for a node to step aside, if it were going to. */
const OBSERVED_MS = 4000;
const SLOWLY = { interval: 300 };
const TO_PEER_PORT = { protocol: 'tcp', port: 7402 } as const;

const FAULTS = {
  'the database, silently': (scene, sick) => scene.cut(sick, 'database'),
  'the database, which refuses it': (scene, sick) =>
    scene.cut(sick, 'database', { protocol: 'tcp', isRefused: true }),
  'its peers': (scene, sick) => scene.separate(sick),
  'incoming links': (scene, sick) => {
    for (const other of scene.nodes) if (other !== sick) scene.cut(other, sick, TO_PEER_PORT);
  },
  'one link': (scene, sick) => scene.separate(sick, [scene.nodes[1]!]),
} satisfies Record<string, (scene: CutScene, sick: LocalNode) => void>;
type FaultName = keyof typeof FAULTS;

describe.runIf(installedPostgres() && hasNamespaces(true))('on PostgreSQL', { timeout: 300_000 }, () => {
  it.for(Object.keys(FAULTS) as FaultName[])(
    'one of three nodes steps aside if it loses %s',
    async (fault) => {
      await expectToStepAside(await CutScene.start(3), fault);
    },
  );

  it.for(['the database, silently', 'incoming links'] as const)(
    'one of two nodes steps aside if it loses %s',
    async (fault) => await expectToStepAside(await CutScene.start(2), fault),
  );

  it.for([2, 3])('owners stay if all links between %i nodes are down', async (count) => {
    const scene = await CutScene.start(count);
    const { nodes } = scene;
    const owners = await scene.owners();
    scene.network.cut(
      ...nodes.flatMap(({ number }, at) => {
        const { hosts } = scene.network;
        return nodes.slice(0, at).map((other) => ({ from: hosts[number]!, to: hosts[other.number]! }));
      }),
    );
    await expect
      .poll(() => scene.findingsAt(nodes[0]!), SLOWLY)
      .toEqual(nodes.map(() => expect.stringContaining('cut off')));
    await pause(OBSERVED_MS);
    expect(await scene.owners()).toEqual(owners);
    for (const node of nodes) expect(await scene.readiness(node)).toEqual([503, 200]);
    await scene.heal();
  });

  it('all nodes lose the database, and go on when it is back', async () => {
    const scene = await CutScene.start(3);
    for (const node of scene.nodes) scene.cut(node, 'database');
    await until(async () => (await scene.cluster.metric('ringfold_node_sick')) === 3, 'three sick nodes');
    await pause(OBSERVED_MS);
    const problems = (await scene.findingsAt(scene.nodes[0]!)).join();
    for (const { nodeId } of scene.nodes)
      expect(problems.split(nodeId.slice(0, 8)), problems).toHaveLength(2);
    await scene.heal();
  });

  it('a pause or a crash of one of two nodes makes no node sick', async () => {
    const scene = await CutScene.start(2);
    const [paused, other] = scene.nodes;
    for (const pauseMs of [1200, 1800, 2400, 5000]) {
      process.kill(paused!.process.pid, 'SIGSTOP');
      await pause(pauseMs);
      process.kill(paused!.process.pid, 'SIGCONT');
      await scene.heal();
    }
    expect((await paused!.kill()).stderr.match(/is sick.*/)?.[0]).toBeUndefined();
    await scene.heal();
    expect((await other!.kill()).stderr.match(/is sick.*/)?.[0]).toBeUndefined();
  });

  it('a node whose links flap stays aside until they are steady', async () => {
    const scene = await CutScene.start(3);
    const [sick, well] = scene.nodes as [LocalNode, LocalNode];
    const isSick = async () => (await sick.metric('ringfold_node_sick')) > 0;
    const flap = async () => {
      scene.separate(sick);
      await until(async () => (await isSick()) && !(await scene.owns(sick)), 'the handover');
      await scene.slowestRound(Date.now());
      scene.network.heal();
      await until(async () => !(await isSick()), 'the links');
    };
    for (let count = 0; count < 3; count++) {
      await scene.heal();
      await flap();
    }
    const owners = await scene.owners();
    expect(await scene.findingsAt(well, 'warning')).toContainEqual(
      expect.stringContaining(`member_unsteady: node ${sick.nodeId.slice(0, 8)}`),
    );
    await flap();
    expect(await scene.owners()).toEqual(owners);
    await scene.heal();
  });
});

async function expectToStepAside(scene: CutScene, fault: FaultName, sick = scene.nodes[0]!): Promise<void> {
  const cutAtMs = Date.now();
  FAULTS[fault](scene, sick);
  await until(async () => !(await scene.owns(sick)), 'the handover');
  const handoverMs = Date.now() - cutAtMs;
  const slowest = await scene.slowestRound(cutAtMs);
  const recoveryMs = slowest.endedAtMs - cutAtMs;
  console.log(
    `one of ${scene.nodes.length} nodes loses ${fault}: handover after ${handoverMs} ms, ` +
      `all calls after ${recoveryMs} ms ${JSON.stringify(slowest.endsMs)}`,
  );
  expect.soft(recoveryMs).toBeLessThan(RECOVERY_MS_MAX);

  const owners = await scene.owners();
  const problem = fault.includes('database')
    ? `database_unavailable: node ${sick.nodeId.slice(0, 8)} cannot use PostgreSQL`
    : `member_sick: node ${sick.nodeId.slice(0, 8)} is sick: it is cut off`;
  for (const node of scene.nodes) {
    // On a busy machine, a node can miss the deadline of one `status`.
    await expect
      .poll(() => scene.findingsAt(node), { ...SLOWLY, timeout: RECOVERY_MS_MAX })
      .toEqual([expect.stringContaining(problem)]);
    expect(await scene.readiness(node)).toEqual(node === sick ? [503, 503] : [200, 200]);
  }
  const restAtMs = Date.now();
  await pause(OBSERVED_MS);
  const later = await scene.slowestRound(restAtMs);
  expect.soft(later.endedAtMs - later.startedAtMs, JSON.stringify(later)).toBeLessThan(OBSERVED_MS);
  expect(await scene.owners()).toEqual(owners);
  await scene.heal();
  expect(await scene.owns(sick)).toBe(true);
}
