import { describe, expect, it } from 'vitest';
import type { NodeView, PartitionView } from '../../src/client/admin-types.js';
import { RingfoldError } from '../../src/core/errors.js';
import type { NodeBuild } from '../../src/core/view-builds.js';
import { EXIT } from '../../src/tools/terminal/exit-codes.js';
import { run } from '../support/command-line.js';
import { FakeMembers } from '../support/fake-members.js';
import { nodeIdOf, nodeView } from '../support/made-up-cluster.js';

const CITY: NodeBuild = {
  kind: 'index',
  name: 'city',
  version: 1,
  isNeeded: false,
  countedHashes: 0,
  isBuilding: true,
  isCatchingUp: false,
  hasStopped: false,
  leftMs: 0,
};

/** @param round counts the times that the command has asked node 2, from 1 */
type Says = (node: NodeView, round: number) => Partial<NodeView>;

/** Three nodes, of which the second says something special. */
function cluster(says: Says = () => ({})): FakeMembers {
  const members = new FakeMembers();
  const withBuilds = (node: NodeView): NodeView => {
    const ranges = members.cluster.partitions.filter(({ leaderNodeId }) => leaderNodeId === node.nodeId);
    return { ...node, builds: { ranges, views: [] } };
  };
  let round = 0;
  members.says.set(nodeIdOf(1), withBuilds).set(nodeIdOf(3), withBuilds);
  members.says.set(nodeIdOf(2), (node) => ({ ...withBuilds(node), ...says(withBuilds(node), ++round) }));
  return members;
}

const withPartition0 = (change: (row: PartitionView) => Partial<PartitionView>) =>
  cluster().change(({ partitions: [first, ...rest] }) => ({
    partitions: [{ ...first!, ...change(first!) }, ...rest],
  }));

const building = ({ builds }: NodeView, countedHashes = 0) => ({
  builds: { ...builds!, views: [{ ...CITY, countedHashes }] },
});

const wait = ({ at }: FakeMembers, ...words: string[]) =>
  run(['status', '--wait', '--interval', '1ms', ...words], { adminAt: at });

describe('ringfold status --wait', () => {
  it('shows the status, and says that the next node may restart', async () => {
    const { exitCode, stdout } = await wait(cluster());
    expect(exitCode).toBe(EXIT.ok);
    expect(stdout).toMatch(/^cluster c1u5te12 {2}healthy.*\n\nThe next node may restart\.\n$/s);
  });

  it.each<[string, () => FakeMembers]>([
    [
      'node 22222222 does not answer',
      () => {
        const members = cluster();
        members.silent.add('10.0.0.2:7401');
        return members;
      },
    ],
    [
      'node 22222222 is not ready: the node is stopping',
      () => cluster(() => ({ unreadyReasons: ['the node is stopping'] })),
    ],
    [
      'node 11111111 is leaving the cluster',
      () =>
        cluster().change(({ members: [first, ...rest] }) => ({
          members: [{ ...first!, status: 'draining' }, ...rest],
        })),
    ],
    ['there is no leader for partition 0', () => withPartition0(() => ({ leaderNodeId: undefined }))],
    [
      'the preferred node does not yet lead partition 0',
      () => withPartition0(() => ({ leaderNodeId: nodeIdOf(2) })),
    ],
    [
      'replicas are moving in partition 0',
      () => withPartition0(({ placement }) => ({ placement: placement.with(2, nodeIdOf(4)) })),
    ],
    [
      'partition 0 has 2 voters instead of 3',
      () =>
        withPartition0(({ replicas }) => ({
          replicas: replicas.with(2, { ...replicas[2]!, role: 'learner' }),
        })),
    ],
    [
      'a replica is behind in partition 0',
      () =>
        cluster(({ replicas }) => ({
          replicas: replicas.with(0, { ...replicas[0]!, commitIndex: 19, appliedIndex: 19 }),
        })),
    ],
    [
      'a replica is behind in partition 0',
      () => cluster(({ replicas }) => ({ replicas: replicas.slice(1) })),
    ],
    ['some partitions do not answer', () => cluster(() => ({ builds: { ranges: [], views: [] } }))],
    ["index 'city' version 1 is being built", () => cluster((node) => building(node))],
    ['node 22222222 is building segments', () => cluster(() => ({ unbuiltSegmentHashes: 5 }))],
  ])('gives up with exit code 7, because %s', async (reason, members) => {
    const { exitCode, stdout } = await wait(members(), '--timeout', '5ms');
    expect(exitCode).toBe(EXIT.degraded);
    expect(stdout).toContain(
      `Do not restart the next node. There was no progress for 0.005 s (--timeout):\n- ${reason}`,
    );
  });

  it('is not held up by findings that do not endanger a restart', async () => {
    const members = cluster(() => ({
      portsLack: ['TLS'],
      softwareVersion: '2.0.0',
      model: nodeView(new FakeMembers().cluster, nodeIdOf(2)).model.slice(0, 1),
      stalledJobs: [{ job: 'consumer mail', partition: 1, failingMs: 90_000, message: 'no' }],
    }));
    const { exitCode, stdout } = await wait(members, '--json');
    expect(exitCode).toBe(EXIT.ok);
    expect(JSON.parse(stdout)).toMatchObject({ healthy: false, waitsFor: [] });
  });

  it('ends under steady writes, although a replica is always behind', async () => {
    let commitIndex = 0;
    const at = ({ replicas }: NodeView, indexes: object) => ({
      replicas: replicas.map((one) => ({ ...one, ...indexes })),
    });
    const members = cluster((node) => {
      commitIndex += 1000;
      return at(node, { commitIndex, appliedIndex: commitIndex - 500, lagEntries: 500 });
    });
    for (const nodeId of [nodeIdOf(1), nodeIdOf(3)]) {
      const says = members.says.get(nodeId)!;
      members.says.set(nodeId, (node) => ({ ...says(node), ...at(node, { appliedIndex: 1e9 }) }));
    }
    expect((await wait(members, '--timeout', '5ms')).exitCode).toBe(EXIT.ok);
  });

  it.each<[string, Says]>([
    ['an index', (node, round) => (round < 30 ? building(node, round) : {})],
    ['segments', (_, round) => ({ unbuiltSegmentHashes: Math.max(0, 30 - round) })],
  ])('outlasts --timeout while the build of %s advances', async (_, says) => {
    const { exitCode, stdout } = await wait(cluster(says), '--timeout', '5ms');
    expect(exitCode, stdout).toBe(EXIT.ok);
  });

  it('gives up on a build that begins again and again', async () => {
    const members = cluster((node, round) => building(node, round % 3));
    expect((await wait(members, '--timeout', '5ms')).exitCode).toBe(EXIT.degraded);
  });

  it('keeps asking a node that is down, but only until --timeout, and not one that refuses', async () => {
    const members = cluster();
    let refusals = 0;
    const adminAt = (address: string) => {
      if (++refusals < 10) throw new RingfoldError('UNAVAILABLE', 'the connection was refused');
      return members.at(address);
    };
    expect((await run(['status', '--wait', '--interval', '1ms'], { adminAt })).exitCode).toBe(EXIT.ok);

    members.refuse = () => new RingfoldError('UNAVAILABLE', 'it is down');
    expect(await wait(members, '--timeout', '5ms')).toMatchObject({
      exitCode: EXIT.unavailable,
      stderr: expect.stringContaining('it is down'),
    });
    members.refuse = () => new RingfoldError('UNAUTHENTICATED', 'no token');
    expect((await wait(members)).exitCode).toBe(EXIT.denied);
  });

  it('is refused with --watch', async () => {
    expect((await wait(cluster(), '--watch')).exitCode).toBe(EXIT.invalid);
  });
});
