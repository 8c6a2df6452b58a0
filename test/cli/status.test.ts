import { describe, expect, it } from 'vitest';
import type { MemberView, PartitionView } from '../../src/client/admin-types.js';
import type { DerivedStatus } from '../../src/core/cluster-admin.js';
import { RingfoldError } from '../../src/core/errors.js';
import type { AggregateSummary } from '../../src/core/model/model-summary.js';
import { EXIT } from '../../src/tools/terminal/exit-codes.js';
import { run } from '../support/command-line.js';
import { FakeMembers } from '../support/fake-members.js';
import { nodeIdOf } from '../support/made-up-cluster.js';

const changeMember =
  (number: number, change: Partial<MemberView>) => (cluster: { members: readonly MemberView[] }) => ({
    members: cluster.members.map((member, at) => (at === number - 1 ? { ...member, ...change } : member)),
  });
const changePartition =
  (number: number, change: (row: PartitionView) => Partial<PartitionView>) =>
  (cluster: { partitions: readonly PartitionView[] }) => ({
    partitions: cluster.partitions.map((row, at) => (at === number ? { ...row, ...change(row) } : row)),
  });
/** The problems and warnings that are told, without the tables. */
const findings = (stdout: string) => stdout.split('\n').filter((line) => /^(problem|warning):/.test(line));

describe('ringfold status', () => {
  it('of a healthy cluster shows members, and partitions in groups', async () => {
    const { at } = new FakeMembers();
    expect(await run(['status'], { adminAt: at })).toMatchObject({
      exitCode: 0,
      stderr: '',
      stdout: `cluster c1u5te12  healthy  3 nodes · 6 partitions

node      state    zone        clients        leads  replicas  moves
11111111  running  zone-1      10.0.0.1:7400      2         6      0
22222222  running  zone-2      10.0.0.2:7400      2         6      0
33333333  running  zone-3      10.0.0.3:7400      2         6      0

partitions  count  leader    voters                      learners  lag
0, 3            2  11111111  11111111 22222222 33333333  -           0
1, 4            2  22222222  11111111 22222222 33333333  -           0
2, 5            2  33333333  11111111 22222222 33333333  -           0

last backup: none
`,
    });
  });

  it('fits in 80 columns, and has colours on a terminal', async () => {
    const { at } = new FakeMembers({ partitionCount: 64 });
    const { stdout } = await run(['status'], { adminAt: at });
    for (const line of stdout.split('\n')) expect(line.length).toBeLessThanOrEqual(80);
    const alone = new FakeMembers({ memberCount: 1 });
    const warned = await run(['status', '--no-color'], { adminAt: alone.at, columns: 80 });
    expect(warned.stdout).toMatch(/^warning: NOT .*\n {9}\S/m);
    for (const line of warned.stdout.split('\n')) expect(line.length).toBeLessThanOrEqual(80);
    const coloured = await run(['status'], { adminAt: at, columns: 80 });
    expect(coloured.stdout).toContain('\u001b[32mhealthy\u001b[39m');
    const plain = await run(['status', '--no-color'], { adminAt: at, columns: 80 });
    expect(plain.stdout).toBe(stdout);
  });

  it('with --json tells all in one line', async () => {
    const members = new FakeMembers();
    const { stdout, exitCode } = await run(['status', '--json'], { adminAt: members.at });
    const status = JSON.parse(stdout);
    expect(exitCode).toBe(0);
    expect(stdout.trimEnd().split('\n')).toHaveLength(1);
    expect(status).toMatchObject({
      clusterId: 'c1u5te12',
      healthy: true,
      findings: [],
      replicationFactor: 3,
    });
    expect(status.members[1]).toMatchObject({
      ...members.cluster.members[1],
      answered: true,
      softwareVersion: '1.2.3',
      movesInProgress: 0,
      replicaStatus: expect.arrayContaining([expect.objectContaining({ partition: 1, role: 'leader' })]),
    });
    expect(status.partitions).toEqual(members.cluster.partitions.map((row) => ({ ...row, lagEntries: 0 })));
  });

  it('asks every member at its control address, and lets go of all of them', async () => {
    const members = new FakeMembers();
    const asked: string[] = [];
    const adminAt = (address: string) => {
      asked.push(address);
      return members.at(address);
    };
    await run(['status', '--deadline', '700ms'], { adminAt });
    // The first one answers about itself where it was reached, which may be another address than it thinks.
    expect(asked).toEqual(['127.0.0.1:7401', '10.0.0.2:7401', '10.0.0.3:7401']);
    expect(members.clients.every(({ closed }) => closed)).toBe(true);
    expectDeadline(members, 700);
  });

  it.each([
    [[], {}, '127.0.0.1:7401'],
    [['--address', 'node-3:8000'], {}, 'node-3:8001'],
    [[], { RINGFOLD_ADDRESS: 'node-3:8000' }, 'node-3:8001'],
    [[], { RINGFOLD_ADDRESS: 'node-3:8000', RINGFOLD_CONTROL: 'node-1:7401' }, 'node-1:7401'],
    [[], { RINGFOLD_CONTROL: 'node-1:7401' }, 'node-1:7401'],
    [['--control', 'node-2:7401'], { RINGFOLD_CONTROL: 'node-1:7401' }, 'node-2:7401'],
  ])('with %j and environment %j asks %s', async (words, environment, expected) => {
    const members = new FakeMembers();
    const asked: string[] = [];
    const adminAt = (address: string) => {
      asked.push(address);
      return members.at(address);
    };
    await run(['status', ...words], { adminAt, environment });
    expect(asked[0]).toBe(expected);
    expectDeadline(members, 2_000);
  });

  it('of a node that does not answer says so', async () => {
    const members = new FakeMembers();
    members.silent.add('127.0.0.1:7401');
    const result = await run(['status'], { adminAt: members.at });
    expect(result).toMatchObject({ exitCode: EXIT.unavailable, stdout: '' });
    expect(result.stderr).toContain('127.0.0.1:7401: nobody answers (UNAVAILABLE)');
    expect(members.clients.every(({ closed }) => closed)).toBe(true);
  });

  it('shows control characters of the cluster instead of sending them to the terminal', async () => {
    const members = new FakeMembers().change(changeMember(2, { zone: '\u001b[31m' }));
    expect((await run(['status'], { adminAt: members.at })).stdout).toContain('\\u001b[31m');
  });
});

describe('a cluster that is degraded', () => {
  const told = async (members: FakeMembers) => {
    const { exitCode, stdout } = await run(['status'], { adminAt: members.at });
    expect(stdout).toMatch(/^cluster c1u5te12 {2}DEGRADED/);
    expect(exitCode).toBe(EXIT.degraded);
    const json = await run(['status', '--json'], { adminAt: members.at });
    expect(json.exitCode).toBe(EXIT.degraded);
    expect(JSON.parse(json.stdout)).toMatchObject({ healthy: false });
    return findings(stdout);
  };

  it('has a single node that is not well', async () => {
    const members = new FakeMembers({ memberCount: 1 });
    members.change(changePartition(0, () => ({ leaderNodeId: undefined })));
    const [problem] = await told(members);
    expect(problem).toBe('problem: no leader for partition 0: appends and reads there fail');
  });

  it('has partitions that did not get their voters yet', async () => {
    const members = new FakeMembers({ memberCount: 3 });
    members.change(changePartition(0, ({ replicas }) => ({ replicas: replicas.slice(0, 1) })));
    expect(await told(members)).toEqual([
      'problem: partition 0 has 1 voter instead of 3, so a write there is on one disk',
    ]);
  });

  it('has partitions without a leader', async () => {
    const members = new FakeMembers({ memberCount: 5, partitionCount: 7 });
    for (const partition of [1, 4, 5])
      members.change(changePartition(partition, () => ({ leaderNodeId: undefined })));
    expect(await told(members)).toEqual([
      'problem: no leader for partitions 1, 4-5: appends and reads there fail',
    ]);
    const { stdout } = await run(['status'], { adminAt: members.at });
    expect(stdout).toMatch(/^1 +1 {2}NONE +22222222 33333333 44444444/m);
  });

  it('has fewer voters than it should', async () => {
    const members = new FakeMembers();
    members.change(
      changePartition(2, ({ replicas }) => ({
        replicas: replicas.map((replica, at) =>
          at === 2 ? { ...replica, role: 'learner' as const } : replica,
        ),
      })),
    );
    expect(await told(members)).toEqual(['problem: partition 2 has 2 voters instead of 3']);
    const { stdout } = await run(['status'], { adminAt: members.at });
    expect(stdout).toMatch(/^2 +1 {2}33333333 {2}11111111 33333333 +22222222 +0$/m);
  });

  it('has a member that does not answer', async () => {
    const members = new FakeMembers();
    members.silent.add('10.0.0.3:7401');
    expect(await told(members)).toEqual([
      'problem: node 33333333 does not answer: 10.0.0.3:7401: nobody answers',
    ]);
    const { stdout } = await run(['status'], { adminAt: members.at });
    expect(stdout).toMatch(/^33333333 {2}no answer .* -$/m);
    // Nobody else knows how far behind its replicas are.
    expect(stdout).toMatch(/^2, 5 .* \?$/m);
    const json = JSON.parse((await run(['status', '--json'], { adminAt: members.at })).stdout);
    expect(json.members[2]).toMatchObject({ answered: false, error: { code: 'UNAVAILABLE' } });
    expect(json.partitions[2].lagEntries).toBe(null);
  });

  it('has a member behind whose address another one answers', async () => {
    const members = new FakeMembers();
    members.says.set(nodeIdOf(2), (node) => ({ ...node, nodeId: nodeIdOf(3) }));
    expect(await told(members)).toEqual([
      `problem: node 22222222 does not answer: at 10.0.0.2:7401 another node answers: 33333333`,
    ]);
  });

  it('has lost its majority, although leaders are still listed', async () => {
    const members = new FakeMembers();
    for (const number of [2, 3]) members.change(changeMember(number, { health: 'failed' }));
    expect(await told(members)).toEqual([
      expect.stringMatching(/^problem: no majority for partitions .* Start the nodes that are down$/),
      'problem: node 22222222 does not answer the other nodes',
      'problem: node 33333333 does not answer the other nodes',
    ]);
  });

  it.each<[string, Partial<MemberView>, string[]]>([
    [
      'failed',
      { health: 'failed' },
      [
        'problem: node 22222222 does not answer the other nodes',
        'problem: NOT FAULT-TOLERANT: only 2 of 3 nodes left. If another one fails, part of the data is unavailable',
      ],
    ],
    [
      'dead',
      { status: 'dead', health: 'failed' },
      [
        'problem: node 22222222 is dead, and other nodes replace it. If it will not come back, drain it',
        'problem: NOT FAULT-TOLERANT: only 2 of 3 nodes left. If another one fails, part of the data is unavailable',
      ],
    ],
  ])('has a member that is %s', async (_what, change, expected) => {
    const members = new FakeMembers().change(changeMember(2, change));
    members.silent.add('10.0.0.2:7401');
    expect(await told(members)).toEqual(expected);
  });

  it('has nodes with different models', async () => {
    const members = new FakeMembers();
    const cart = (version: number) => ({
      type: 'cart',
      stateVersion: 1,
      indexes: [],
      projections: [],
      stages: [],
      events: [{ type: 'opened', version }],
    });
    const add = (number: number, aggregate: AggregateSummary) =>
      members.says.set(nodeIdOf(number), (node) => ({ ...node, model: [...node.model, aggregate] }));
    add(1, cart(1));
    add(2, cart(2));
    expect(await told(members)).toEqual([
      "problem: the model of node 11111111 lacks version 2 of event 'opened' of aggregate 'cart'. Restart it with the same --model files as the others",
      "problem: the model of node 33333333 lacks aggregate 'cart'. Restart it with the same --model files as the others",
    ]);
    // An older version of Ringfold, which does not say.
    members.says.set(nodeIdOf(3), (node) => ({ ...node, model: [] }));
    const json = JSON.parse((await run(['status', '--json'], { adminAt: members.at })).stdout);
    expect(json.findings.map(({ kind }: { kind: string }) => kind)).toEqual(['model_lacks']);
    expect(json.members.map(({ modelLacks }: { modelLacks: unknown }) => modelLacks)).toEqual([
      [{ aggregate: 'cart', event: 'opened', eventVersion: 2 }],
      [],
      null,
    ]);
  });

  it('has definitions that are changed or failing', async () => {
    const members = new FakeMembers();
    const whole = {
      kind: 'index' as const,
      partitions: 2,
      countedPercent: 100,
      lastFailure: '',
      stoppedBy: '',
      isPartial: false,
    };
    const say = (number: number, ...derived: DerivedStatus[]) =>
      members.says.set(nodeIdOf(number), (node) => ({ ...node, derived }));
    const email = {
      ...whole,
      name: 'email',
      version: 1_000_000_001,
      failures: 0,
      isChanged: false,
      slowestMs: 0,
      clashes: 0,
      clashingKey: '',
    };
    say(1, { ...email, name: 'city', version: 2, isChanged: true });
    say(
      2,
      { ...email, name: 'sku', version: 1, failures: 7, lastFailure: 'why' },
      { ...email, name: 'login', version: 1, clashes: 2, clashingKey: '"ana"' },
    );
    const { stdout } = await run(['status'], { adminAt: members.at });
    expect(stdout.split('\n').filter((line) => line.startsWith('warning: '))).toEqual([
      "warning: index 'city' version 2 was changed, but its version was not. Raise it, so that everything is counted again",
      "warning: index 'sku' version 1 left out 7 events or customers, so its reads fail. One failure: why",
      `warning: index 'login' version 1 is unique, but customers share 2 keys, such as "ana". They existed already, or a history, a backup, a redaction or a new version has made them. \`ringfold totals\` counts the holders of each key, and \`ringfold find\` lists them. Give all but one another key, or remove them`,
    ]);
  });

  it('has replicas that do not serve', async () => {
    const members = new FakeMembers();
    members.says.set(nodeIdOf(2), (node) => ({
      ...node,
      replicas: node.replicas.map((replica) => {
        if (replica.partition < 3)
          return { ...replica, role: 'quarantined', problem: 'a row has a wrong checksum' };
        return replica.partition === 5 ? { ...replica, role: 'quarantined' } : replica;
      }),
    }));
    expect(await told(members)).toEqual([
      'problem: node 22222222 cannot use its replicas of partitions 0-2: a row has a wrong checksum',
      'problem: node 22222222 cannot use its replica of partition 5: quarantined',
    ]);
  });
});

describe('what is worth knowing but no reason to worry', () => {
  const told = async (members: FakeMembers) => {
    const { exitCode, stdout } = await run(['status'], { adminAt: members.at });
    expect(stdout).toMatch(/^cluster c1u5te12 {2}healthy/);
    expect(exitCode).toBe(EXIT.ok);
    return findings(stdout);
  };

  it('is a cluster that was made for one node', async () => {
    expect(await told(new FakeMembers({ memberCount: 1, replicationFactor: 1 }))).toEqual([
      'warning: NOT FAULT-TOLERANT: each partition has only 1 replica. If a node fails, part of the data is unavailable. With three nodes or more, run `ringfold replication-factor 3`',
    ]);
  });

  it('is a node alone', async () => {
    expect(await told(new FakeMembers({ memberCount: 1 }))).toEqual([
      'warning: NOT FAULT-TOLERANT: there is only one node. If its disk fails, the data is lost. ' +
        'Start 2 more nodes with --join',
    ]);
  });

  it('is a cluster of two, but not if only one of them votes', async () => {
    const members = new FakeMembers({ memberCount: 2 });
    expect(await told(members)).toEqual([
      'warning: NOT FAULT-TOLERANT: there are only 2 nodes. ' +
        'If either stops, the whole cluster stops. Start 1 more node with --join',
    ]);
    members.change(changePartition(0, ({ replicas }) => ({ replicas: lastLearns(replicas) })));
    const { exitCode, stdout } = await run(['status'], { adminAt: members.at });
    expect(exitCode).toBe(EXIT.degraded);
    expect(stdout).toContain('has 1 voter instead of 2, so a write there is on one disk');
    expect(stdout).toContain('A write is on one disk');
  });

  it('is a cluster that would have more replicas if it had more nodes', async () => {
    const members = new FakeMembers({ memberCount: 3, replicationFactor: 5 });
    expect(await told(members)).toEqual([
      'warning: each partition has 3 voters instead of 5. Add more nodes',
    ]);
  });

  it('is an even number of voters, as in the middle of a move', async () => {
    const members = new FakeMembers({ memberCount: 5 }).change(
      changePartition(0, ({ replicas }) => ({
        replicas: [...replicas, { nodeId: nodeIdOf(5), replicaId: 9, role: 'voter' }],
      })),
    );
    expect(await told(members)).toEqual([
      'warning: partition 0 has 4 voters. An even number is normal while a replica moves',
    ]);
  });

  it('is a suspect', async () => {
    const members = new FakeMembers().change(changeMember(3, { health: 'suspect' }));
    expect(await told(members)).toEqual([
      'warning: node 33333333 is suspect: other nodes have trouble reaching it',
    ]);
  });

  it('is lag, of the slowest replica in the group', async () => {
    const members = new FakeMembers();
    members.says.set(nodeIdOf(2), (node) => ({
      ...node,
      replicas: node.replicas.map((replica) => ({
        ...replica,
        lagEntries: replica.partition === 4 ? 12_345 : 0,
      })),
    }));
    const { stdout } = await run(['status'], { adminAt: members.at });
    expect(stdout).toMatch(/^1, 4 .* 12,345$/m);
    expect(await told(members)).toEqual([]);
  });

  it('is who was removed, and is not asked', async () => {
    const members = new FakeMembers({ memberCount: 4 }).change(
      changeMember(4, { status: 'removed', health: 'left' }),
    );
    members.silent.add('10.0.0.4:7401');
    members.change(({ partitions }) => ({
      partitions: partitions.map((row) => ({ ...row, replicas: row.replicas.map(onFirstThree) })),
    }));
    expect(await told(members)).toEqual([]);
    expect((await run(['status'], { adminAt: members.at })).stdout).toContain('3 nodes');
  });
});

function lastLearns(replicas: PartitionView['replicas']): PartitionView['replicas'] {
  return replicas.map((replica, at) =>
    at === replicas.length - 1 ? { ...replica, role: 'learner' as const } : replica,
  );
}

function onFirstThree<Replica>(replica: Replica, at: number): Replica {
  return { ...replica, nodeId: nodeIdOf(at + 1) };
}

describe('ringfold status --watch', () => {
  /** Interrupts when the cluster is asked for the last time. */
  const watched = async (words: string[], looks: number, columns?: number) => {
    const members = new FakeMembers();
    const interrupt = new AbortController();
    let count = 0;
    members.admin.before = (method) => {
      if (method !== 'describeNode') return;
      count++;
      if (count === looks) interrupt.abort();
    };
    const result = await run(['status', '--watch', '--interval', '1ms', ...words], {
      adminAt: members.at,
      interrupted: interrupt.signal,
      columns,
    });
    expect(result.exitCode).toBe(EXIT.interrupted);
    if (!words.includes('--json')) expect(result.stderr).toBe('interrupted\n');
    return result.stdout;
  };

  it('shows the status again and again until it is interrupted', async () => {
    expect((await watched([], 3)).match(/^cluster /gm)).toHaveLength(3);
  });

  it('begins anew at the top of a terminal', async () => {
    const stdout = await watched(['--no-color'], 2, 80);
    expect(stdout.split('\u001b[H\u001b[2Jcluster c1u5te12  healthy')).toHaveLength(3);
  });

  it('with --json writes a line each time', async () => {
    const lines = (await watched(['--json'], 2, 80)).trimEnd().split('\n');
    expect(lines.map((line) => JSON.parse(line).healthy)).toEqual([true, true]);
  });

  it('goes on when the node is away for a while, and not when it never will be there', async () => {
    const members = new FakeMembers();
    const interrupt = new AbortController();
    let asked = 0;
    members.refuse = () => {
      asked++;
      if (asked === 1) return new RingfoldError('UNAVAILABLE', 'restarting');
      if (asked > 3) interrupt.abort();
      return undefined;
    };
    const words = ['status', '--watch', '--interval', '1ms'];
    const result = await run(words, { adminAt: members.at, interrupted: interrupt.signal });
    expect(result.stderr).toBe('error: restarting\ninterrupted\n');
    expect(result.stdout).toContain('healthy');
    members.refuse = () => new RingfoldError('INVALID_CONFIGURATION', 'the wrong port');
    expect(await run(words, { adminAt: members.at })).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
  });

  it('refuses an interval that is none', async () => {
    expect((await run(['status', '--watch', '--interval', '0'])).exitCode).toBe(EXIT.invalid);
  });
});

/** The time it took to connect to a member counts. */
function expectDeadline({ clients: [first, ...others] }: FakeMembers, deadlineMs: number): void {
  for (const options of first!.callOptions) expect(options).toMatchObject({ deadlineMs });
  const left = others.flatMap(({ callOptions }) => callOptions.map((options) => options.deadlineMs!));
  expect(left).toHaveLength(2);
  expect(Math.min(...left)).toBeGreaterThan(0);
  expect(Math.max(...left)).toBeLessThanOrEqual(deadlineMs);
}

describe('a zone whose loss would stop a partition', () => {
  const inZones = (zones: readonly string[], replicationFactor = 3) =>
    new FakeMembers({ memberCount: zones.length, partitionCount: 4, replicationFactor }).change(
      ({ members }) => ({
        members: members.map((member, at) => ({ ...member, zone: zones[at]! })),
      }),
    );
  const warningsOf = async ({ at }: FakeMembers) => {
    const { exitCode, stdout } = await run(['status'], { adminAt: at });
    expect(exitCode).toBe(0);
    return findings(stdout).filter((line) => line.includes('zone'));
  };

  it.each([
    ['aaa', 3, '4 partitions (0-3). Run nodes in at least three zones'],
    ['aab', 3, '4 partitions (0-3). Run nodes in at least three zones'],
    ['aaabc', 5, '4 partitions (0-3). Add nodes to the other zones'],
    ['aabc', 3, '2 partitions (0, 3). Replicas were moved there by hand: move them to other zones'],
  ])('is named with a remedy: zones %s with %i replicas', async (zones, replicas, rest) => {
    expect(await warningsOf(inZones([...zones], replicas))).toEqual([
      `warning: losing zone 'a' would stop ${rest}`,
    ]);
  });

  it('is named until the replicas have moved', async () => {
    const members = inZones([...'aabc']);
    for (const partition of [0, 3])
      members.change(changePartition(partition, () => ({ placement: [1, 3, 4].map(nodeIdOf) })));
    expect(await warningsOf(members)).toEqual([
      expect.stringContaining('Wait until the replicas have moved'),
    ]);
  });

  it('is named on PostgreSQL only if it has all nodes', async () => {
    const onDatabase = (zones: string) => {
      const members = inZones([...zones], 1);
      members.says.set(nodeIdOf(1), (node) => ({
        ...node,
        database: { location: 'shop', problem: '', warnings: [] },
      }));
      return warningsOf(members);
    };
    expect(await onDatabase('aa')).toEqual([expect.stringContaining("zone 'a' would stop all partitions")]);
    expect(await onDatabase('aab')).toEqual([]);
  });

  it('does not exist for a single node, or for nodes without zones', async () => {
    for (const zones of [['a'], ['', '', '']]) expect(await warningsOf(inZones(zones))).toEqual([]);
  });
});
