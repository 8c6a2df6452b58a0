import { describe, expect, it } from 'vitest';
import { numberRanges } from '../../src/cli/status/number-ranges.js';
import type { MemberView } from '../../src/client/admin-types.js';
import { RingfoldError } from '../../src/core/errors.js';
import { EXIT } from '../../src/tools/terminal/exit-codes.js';
import { run } from '../support/command-line.js';
import { FakeMembers } from '../support/fake-members.js';
import { nodeIdOf } from '../support/made-up-cluster.js';

const calls = ({ admin }: FakeMembers) =>
  admin.calls
    .filter(({ method }) => !method.startsWith('describe'))
    .map(({ method, request }) => [method, request]);

const NO_TOLERANCE =
  'warning: without this node, the cluster has 2 working nodes, so no other node may fail.';
const answering = (members: FakeMembers, answer: string) => ({
  adminAt: members.at,
  columns: 200,
  stdin: `${answer}\n`,
});

describe('ringfold replication-factor', () => {
  it('raises it without a question, promises no safety, and warns of too few nodes', async () => {
    const members = new FakeMembers();
    expect(await run(['replication-factor', '5'], { adminAt: members.at })).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('now 5 instead of 3. The cluster is no safer until'),
      stderr: 'warning: 5 replicas need 5 working nodes, and the cluster has 3. Start or add 2 more.\n',
    });
    expect(calls(members)).toEqual([['setReplicationFactor', { replicationFactor: 5 }]]);
  });

  it('lowers it only after a yes', async () => {
    const members = new FakeMembers();
    const lower = ['replication-factor', '1'];
    expect((await run(lower, { adminAt: members.at })).stderr).toContain('add --yes');
    expect((await run(lower, answering(members, ''))).stderr).toMatch(/loses data.*from 3 to 1\? /s);
    expect(calls(members)).toEqual([]);
    await run(lower, answering(members, 'y'));
    const { stdout } = await run([...lower, '--yes', '--json'], { adminAt: members.at });
    expect(JSON.parse(stdout)).toEqual({ replicationFactor: 1, previous: 3 });
    expect(calls(members)).toHaveLength(2);
  });

  it.each(['0', '2', '11', '3.5', 'three', '4294967299'])('refuses %s before it connects', async (factor) => {
    const members = new FakeMembers();
    const { stderr } = await run(['replication-factor', factor], { adminAt: members.at });
    expect(stderr).toMatch(/odd\s+number/);
    expect(members.clients).toEqual([]);
  });
});

describe('ringfold drain', () => {
  it('has a member drained, and tells what happens then', async () => {
    const members = new FakeMembers();
    const result = await run(['drain', nodeIdOf(2)], { adminAt: members.at });
    expect(result).toMatchObject({
      exitCode: 0,
      stderr: `${NO_TOLERANCE}\n`,
      stdout:
        `22222222 (10.0.0.2:7400) is draining. Its 6 replicas move to other nodes, then it is removed and stops.\n` +
        'To watch, run `ringfold status --watch`. To cancel, run `ringfold undrain`.\n',
    });
    expect(calls(members)).toEqual([['drain', { nodeId: nodeIdOf(2) }]]);
    expect(members.clients.every(({ closed }) => closed)).toBe(true);
  });

  it.each([
    ['y', 1],
    ['n', 0],
    ['', 0],
  ])('names the node at a terminal, warns, and obeys the answer %j', async (answer, drains) => {
    const members = new FakeMembers();
    const { stderr } = await run(['drain', '2'], answering(members, answer));
    const [beforeAnswer] = stderr.split('[y/N]');
    expect(beforeAnswer).toContain(NO_TOLERANCE);
    expect(beforeAnswer).toContain(`Drain node 22222222 (10.0.0.2:7400) and remove it for good?`);
    expect(calls(members)).toHaveLength(drains);
  });

  it.each(['--yes', '--json'])('only warns with %s', async (flag) => {
    const result = await run(['drain', '2', flag], answering(new FakeMembers(), 'n'));
    expect(result).toMatchObject({ exitCode: 0, stderr: `${NO_TOLERANCE}\n` });
  });

  it('does not count a sick node, and names it', async () => {
    const members = new FakeMembers().change(({ members }) => ({
      members: [...members, { ...members[0]!, nodeId: nodeIdOf(4) }],
    }));
    const sicknesses = [{ cause: 'disk_full', message: 'its disk is full' }];
    members.says.set(nodeIdOf(1), (node) => ({ ...node, sicknesses }));
    const { stderr } = await run(['drain', '2'], { adminAt: members.at });
    expect(stderr).toBe(`${NO_TOLERANCE} Node 11111111 is sick.\n`);
  });

  it.each([
    ['alive', ''],
    ['failed', `${NO_TOLERANCE}\n`],
  ] as const)('counts a fourth node only if it works: %s', async (health, stderr) => {
    const { at } = new FakeMembers().change(({ members }) => ({
      members: [...members, { ...members[0]!, nodeId: nodeIdOf(4), health }],
    }));
    expect(await run(['drain', '2'], { adminAt: at })).toMatchObject({ exitCode: 0, stderr });
  });

  it('is taken back by undrain', async () => {
    const members = new FakeMembers();
    const result = await run(['undrain', '2222'], { adminAt: members.at });
    expect(result).toMatchObject({
      exitCode: 0,
      stdout: `22222222 (10.0.0.2:7400) stays in the cluster.\n`,
    });
    expect(calls(members)).toEqual([['undrain', { nodeId: nodeIdOf(2) }]]);
  });

  it.each([
    ['drain', 'draining'],
    ['undrain', 'active'],
  ])('%s tells programs', async (command, status) => {
    const { stdout } = await run([command, '3', '--json'], { adminAt: new FakeMembers().at });
    expect(JSON.parse(stdout)).toEqual({ nodeId: nodeIdOf(3), address: '10.0.0.3:7400', status });
  });

  it('that the cluster refuses says why', async () => {
    const members = new FakeMembers();
    members.admin.before = (method) => {
      if (method === 'drain')
        throw new RingfoldError('INVALID_ARGUMENT', 'two members would remain for 3 voters');
    };
    const result = await run(['drain', '1'], { adminAt: members.at });
    expect(result).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
    expect(result.stderr).toContain('error: two members would remain for 3 voters');
  });

  it('hands the deadline on, and goes to the control port that is named', async () => {
    const members = new FakeMembers();
    const asked: string[] = [];
    const adminAt = (address: string) => {
      asked.push(address);
      return members.at(address);
    };
    await run(['drain', '2', '--control', '10.0.0.3:7401', '--deadline', '5m'], { adminAt });
    expect(asked).toEqual(['10.0.0.3:7401']);
    expect(members.clients[0]?.callOptions.at(-1)).toMatchObject({ deadlineMs: 300_000 });
  });
});

describe('ringfold transfer-leader', () => {
  it('has a partition led by another member', async () => {
    const members = new FakeMembers();
    const result = await run(['transfer-leader', '4', '10.0.0.3:7400'], { adminAt: members.at });
    expect(result).toMatchObject({
      exitCode: 0,
      stdout: `33333333 is now the leader of partition 4\n`,
    });
    expect(calls(members)).toEqual([['transferLeader', { partition: 4, toNodeId: nodeIdOf(3) }]]);
    const json = await run(['transfer-leader', '0', '3', '--json'], { adminAt: members.at });
    expect(JSON.parse(json.stdout)).toEqual({ partition: 0, leaderNodeId: nodeIdOf(3) });
  });

  it.each(['-1', '1.5', 'x', '', '1234567890'])('refuses partition %j', async (partition) => {
    const result = await run(['transfer-leader', '--', partition, '3'], { adminAt: new FakeMembers().at });
    expect(result).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
    expect(result.stderr).toContain('A partition is a whole number of at least 0.');
  });

  it('refuses a partition that there is not', async () => {
    const result = await run(['transfer-leader', '99', '3'], { adminAt: new FakeMembers().at });
    expect(result.stderr).toContain('there is no partition 99');
  });
});

describe('a node', () => {
  const named = async (node: string, members = new FakeMembers()) => {
    const { stderr } = await run(['drain', node], { adminAt: members.at });
    const [call] = calls(members);
    return call === undefined ? stderr : (call[1] as { nodeId: string }).nodeId;
  };
  const withTwins = () =>
    new FakeMembers().change(({ members }) => ({
      members: members.map((member, at) => ({ ...member, nodeId: `abcdefghij${at}` })),
    }));

  it.each([nodeIdOf(2), '22222222', '2', '10.0.0.2:7400', '10.0.0.2:7401', '10.0.0.2:7402'])(
    'may be named %s',
    async (text) => {
      expect(await named(text)).toBe(nodeIdOf(2));
    },
  );

  it.each(['x', '', '10.0.0.9:7400', '10.0.0.2', nodeIdOf(2).slice(1)])('is not %j', async (text) => {
    const message = await named(text);
    expect(message).toContain(`'${text}' is not a node of this cluster (INVALID_ARGUMENT)`);
    expect(message).toContain('       22222222  10.0.0.2:7400\n');
  });

  it('is told apart from those whose ids begin alike', async () => {
    const message = await named('abcdefghij', withTwins());
    expect(message).toContain("'abcdefghij' may be several nodes");
    expect(message).toContain('       abcdefghij0  10.0.0.1:7400\n');
    expect(await named('abcdefghij1', withTwins())).toBe('abcdefghij1');
  });

  it('that was removed is known by its whole id only, and not by an address that another has now', async () => {
    const withRemoved = () =>
      new FakeMembers().change(({ members }) => {
        const [first, second, third] = members as [MemberView, MemberView, MemberView];
        return { members: [first, second, { ...third, status: 'removed', addresses: second.addresses }] };
      });
    expect(await named('10.0.0.2:7400', withRemoved())).toBe(nodeIdOf(2));
    expect(await named('3', withRemoved())).toContain('is not a node');
    expect(await named(nodeIdOf(3), withRemoved())).toBe(nodeIdOf(3));
  });

  it('that is none is answered with a short list', async () => {
    const many = new FakeMembers().change(({ members }) => ({
      members: Array.from({ length: 12 }, (_, at) => ({ ...members[0]!, nodeId: `node-${at + 10}` })),
    }));
    expect(await named('x', many)).toContain('       node-19  10.0.0.1:7400\n       … and 2 more\n');
  });
});

describe('numbers in a line', () => {
  it.each<[number[], string]>([
    [[], ''],
    [[7], '7'],
    [[3, 1, 2], '1-3'],
    [[0, 2, 3, 5, 6, 7, 9], '0, 2-3, 5-7, 9'],
  ])('%j are %j', (numbers, expected) => {
    expect(numberRanges(numbers)).toBe(expected);
  });

  it('are cut when there are too many', () => {
    expect(numberRanges([0, 2, 4, 6, 8], 8)).toBe('0, 2, 4…');
    expect(numberRanges([0, 2, 4], 7)).toBe('0, 2, 4');
  });
});
