import { describe, expect, it } from 'vitest';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { EXIT } from '../../src/tools/terminal/exit-codes.js';
import { run } from '../support/command-line.js';
import { FakeMembers } from '../support/fake-members.js';
import { nodeIdOf } from '../support/made-up-cluster.js';

/** Three nodes with new software, whose cluster uses what the older one knew. */
function upgradable(): FakeMembers {
  const nodes = new FakeMembers().change(({ members }) => ({
    featureLevel: PREVIOUS_LEVEL,
    members: members.map((member) => ({ ...member, featureLevelMax: FEATURE_LEVEL })),
  }));
  nodes.admin.featureLevelMax = FEATURE_LEVEL;
  return nodes;
}

/** As `upgradable`, but the last node still runs the older software. */
function halfWay(): FakeMembers {
  return upgradable().change(({ members }) => ({
    members: members.map((member, at) =>
      at === 2 ? { ...member, featureLevelMax: PREVIOUS_LEVEL } : member,
    ),
  }));
}

const methods = ({ admin }: FakeMembers) => admin.calls.map(({ method, request }) => [method, request]);

describe('ringfold upgrade', () => {
  it('raises what the cluster uses, and says that older software cannot come back', async () => {
    const members = upgradable();
    const result = await run(['upgrade'], { adminAt: members.at });
    expect(result).toMatchObject({
      exitCode: EXIT.ok,
      stderr: '',
      stdout: `The cluster uses feature level ${FEATURE_LEVEL}. Older versions cannot open its data.\n`,
    });
    expect(members.cluster.featureLevel).toBe(FEATURE_LEVEL);
  });

  it.each([
    [PREVIOUS_LEVEL - 1, /make a backup .* stop all nodes/],
    [PREVIOUS_LEVEL, /install this version on every node/],
  ])('says how nodes that know only level %i reach the next', async (featureLevelMax, advice) => {
    const members = new FakeMembers().change(({ members }) => ({
      featureLevel: featureLevelMax,
      members: members.map((member) => ({ ...member, featureLevelMax })),
    }));
    members.admin.featureLevelMax = featureLevelMax;
    const { stderr, exitCode } = await run(['upgrade'], { adminAt: members.at });
    expect(exitCode).toBe(EXIT.degraded);
    expect(stderr.replace(/\s+/g, ' ')).toMatch(advice);
  });

  it('with --check changes nothing', async () => {
    const members = upgradable();
    const result = await run(['upgrade', '--check'], { adminAt: members.at });
    expect(result).toMatchObject({ exitCode: EXIT.ok, stderr: '' });
    expect(result.stdout).toContain(
      `ready for feature level ${FEATURE_LEVEL}; the cluster uses ${PREVIOUS_LEVEL}.`,
    );
    expect(methods(members)).toEqual([['upgrade', { checkOnly: true }]]);
    expect(members.cluster.featureLevel).toBe(PREVIOUS_LEVEL);
  });

  it.each([[['upgrade']], [['upgrade', '--check']]])(
    '%j names the nodes in the way, with an exit code for scripts',
    async (words) => {
      const members = halfWay();
      const result = await run(words, { adminAt: members.at });
      expect(result).toMatchObject({ exitCode: EXIT.degraded, stderr: '' });
      expect(
        result.stdout,
      ).toBe(`1 node runs an older version of Ringfold, without feature level ${FEATURE_LEVEL}:

node      clients        feature level
33333333  10.0.0.3:7400             ${PREVIOUS_LEVEL}

Install the new version there, one node after the other. Then run this command
again.
`);
      expect(members.cluster.featureLevel).toBe(PREVIOUS_LEVEL);
      const { stdout } = await run([...words, '--json'], { adminAt: members.at });
      expect(JSON.parse(stdout)).toEqual({
        featureLevel: PREVIOUS_LEVEL,
        featureLevelMax: FEATURE_LEVEL,
        inTheWay: [{ nodeId: nodeIdOf(3), address: '10.0.0.3:7400', featureLevelMax: PREVIOUS_LEVEL }],
      });
    },
  );
});

describe('ringfold status', () => {
  const told = async (members: FakeMembers) => {
    const { stdout } = await run(['status', '--json'], { adminAt: members.at });
    return JSON.parse(stdout).findings as { kind: string; severity: string; message: string }[];
  };

  it('says when an upgrade waits, and not while a node runs older software', async () => {
    const [waiting] = await told(upgradable());
    expect(waiting).toMatchObject({ kind: 'upgrade_waits', severity: 'warning' });
    expect(waiting!.message).toContain('Until you upgrade, a changed or forgotten model is not refused');
    expect(await told(halfWay())).toEqual([]);
    expect(await told(new FakeMembers())).toEqual([]);
  });

  it('names a member that runs below the level of the cluster', async () => {
    const findings = await told(halfWay().change(() => ({ featureLevel: FEATURE_LEVEL })));
    expect(findings).toMatchObject([
      { severity: 'problem', message: expect.stringContaining('older version') },
    ]);
  });

  it('says of a dead member whether its software is too old for the cluster', async () => {
    const members = halfWay().change(({ members }) => ({
      featureLevel: FEATURE_LEVEL,
      members: members.map((member, at) => (at === 2 ? { ...member, status: 'dead' } : member)),
    }));
    const dead = (await told(members)).find(({ kind }) => kind === 'member_dead');
    expect(dead?.message).toContain('has an older version than the cluster');
  });
});
