import { spawn } from 'node:child_process';
import { chmod, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { type Comparison, compare } from '../../bench/compare.js';
import { SMALL } from '../../bench/harness.js';
import { type Contender, type Peer, whyNotHere } from '../../bench/peers/peer.js';
import type { Report } from '../../bench/report.js';
import type { Findings, Scenario } from '../../bench/scenario.js';
import { besideWorkScenario } from '../../bench/scenarios/beside-work.js';
import { h2loadScenario } from '../../bench/scenarios/h2load.js';
import { SCENARIOS } from '../../bench/scenarios/index.js';
import { oneNodeScenario } from '../../bench/scenarios/one-node.js';
import { openLoopScenario } from '../../bench/scenarios/open-loop.js';
import { shopDayScenario } from '../../bench/scenarios/shop-day.js';
import { SIZE_JOBS, sizeScenario } from '../../bench/scenarios/size.js';
import { threeNodesScenario } from '../../bench/scenarios/three-nodes.js';
import { uniqueOnThreeNodesScenario, uniqueScenario } from '../../bench/scenarios/unique.js';
import { reportNotInstalled } from '../support/not-tested.js';
import { finished } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { buildPrograms } from './build-programs.js';

/** These have their own tests, which also pass without any peer. */
const BESIDE_PEERS = [
  oneNodeScenario,
  threeNodesScenario,
  shopDayScenario,
  uniqueScenario,
  uniqueOnThreeNodesScenario,
  openLoopScenario,
  besideWorkScenario,
  h2loadScenario,
  sizeScenario,
];
const ALONE = SCENARIOS.filter((scenario) => !BESIDE_PEERS.includes(scenario));

beforeAll(buildPrograms);

describe('the benchmarks', () => {
  it.each(ALONE.map((scenario) => [scenario.name, scenario] as const))(
    '%s runs without any peer, and checks its results',
    async (_, scenario) => {
      const findings = await small(scenario, []);
      expect(findings.failures ?? []).toEqual([]);
      const values = valuesOf(findings);
      expect(values).not.toEqual([]);
      for (const [what, value] of values) expect(value, what).toBeGreaterThan(0);
    },
  );

  it.each([
    ['one node', oneNodeScenario, 3],
    ['three nodes', threeNodesScenario, 3],
    ["a shop's day", shopDayScenario, 3],
    ['unique keys', uniqueScenario, 2],
    ['unique keys on three nodes', uniqueOnThreeNodesScenario, 2],
  ])('of %s run beside the peers that are installed here', async (_, scenario, ratiosMin) => {
    const { figures, skipped } = (await small(scenario, scenario.peers)).comparison!;
    expectSpeeds(figures);
    const { peers } = scenario;
    for (const peer of peers) if (whyNotHere(peer) !== undefined) reportNotInstalled(peer.debianPackage);
    expect(skipped).toEqual(peers.map(whyNotHere).filter((why) => why !== undefined));
    for (const peer of peers.filter((one) => whyNotHere(one) === undefined)) {
      const ratios = figures.filter(({ system }) => system.startsWith(peer.name)).map(({ ratio }) => ratio);
      expect(ratios.length, peer.name).toBeGreaterThanOrEqual(ratiosMin);
      for (const ratio of ratios) expect(ratio?.median, peer.name).toBeGreaterThan(0);
    }
  });

  it('of size run every job, and load their stores only once', async () => {
    const stores = await temporaryDirectory();
    // PostgreSQL may run as another user.
    await chmod(stores, 0o755);
    const run = async (jobs?: string[]) => {
      const notes: string[] = [];
      const options = { scale: SMALL, peers: sizeScenario.peers, size: { stores, jobs } };
      const findings = await sizeScenario.run({ ...options, note: (what) => notes.push(what) });
      expect(findings.failures).toEqual([]);
      return { sizes: findings.sizes!, isLoaded: notes.some((note) => note.includes('load:')) };
    };
    const first = await run();
    expect(first.isLoaded).toBe(true);
    expect(first.sizes[0]!.jobs.slice(2).map(({ job }) => job)).toEqual(SIZE_JOBS.map(({ title }) => title));
    const isPeerHere = whyNotHere(sizeScenario.peers[0]!) === undefined;
    if (!isPeerHere) reportNotInstalled('postgresql');
    expect(first.sizes).toHaveLength(isPeerHere ? 2 : 1);
    // The sum is right only without the first run's orders and removals.
    const second = await run(['sql']);
    expect(second.isLoaded).toBe(false);
    expect(second.sizes[0]!.jobs).toHaveLength(3);
  });

  it('goes on without a peer that is not installed, and says so', async () => {
    const nobody = { ...madeUpPeer(), programs: ['no-such-server'], debianPackage: 'no-such-package' };
    const { figures, skipped } = (await small(oneNodeScenario, [nobody])).comparison!;
    expect(skipped).toEqual(['Nobody is skipped: no-such-server not found; apt-get install no-such-package']);
    expect(figures).toHaveLength(7);
    expect(figures.filter(({ callers }) => callers === 1).map(({ system }) => system)).toEqual([
      'Ringfold, cold',
      'Ringfold',
    ]);
    expectSpeeds(figures);
  });

  it('ends, and stops all, when a result is wrong', async () => {
    let stopped = 0;
    const forgetful = madeUpPeer({
      check: async () => {
        throw new Error('something is missing');
      },
      stop: async () => void stopped++,
    });
    await expect(compare({ nodeCount: 1, peers: [forgetful], contests: [lookups] }, SMALL)).rejects.toThrow(
      'something is missing',
    );
    expect(stopped).toBe(1);
  });
});

it('`npm run bench` builds the program, and writes its results', async () => {
  const file = join(await temporaryDirectory(), 'results.json');
  const args = ['run', 'bench', '--', '--small', '--only', 'startup', '--out', file];
  const { exitCode, stderr } = await finished(spawn('npm', args));
  expect(exitCode, stderr).toBe(0);
  expect(await readFile(file, 'utf8')).toContain('"median"');
});

it('`npm run bench` keeps the other parts of the summary if one fails, and exits with 1', async () => {
  const directory = await temporaryDirectory();
  await writeFile(join(directory, 'etcd'), '#!/bin/sh\nexit 3\n', { mode: 0o755 });
  const file = join(directory, 'results.json');
  const args = ['run', 'bench', '--', '--small', '--peers', '--only', 'summary', '--out', file];
  const env = { ...process.env, PATH: `${directory}:${process.env.PATH}` };
  const { exitCode, stdout, stderr } = await finished(spawn('npm', args, { env }));
  expect(exitCode, stderr).toBe(1);
  expect(stdout).toContain('FAILED: summary (three nodes)');
  const { results, failures }: Report = JSON.parse(await readFile(file, 'utf8'));
  expect(failures.map(({ name }) => name)).toEqual(['summary (three nodes)']);
  expect(results.map(({ scenario }) => scenario)).toEqual(
    expect.arrayContaining(['durable appends, one node, 64 callers', 'restore, 10 generated customers']),
  );
});

it('an error that nothing awaits fails its scenario, and not the process', async () => {
  const program = `
    import { runScenarios } from './dist-bench/bench/run-scenarios.js';
    async function run() {
      Promise.reject(new Error('connection lost'));
      await new Promise(setImmediate);
      return {};
    }
    const report = await runScenarios([{ name: 'one', conditions() {}, run }], {}, { update() {} });
    console.log(JSON.stringify(report.failures));`;
  const { exitCode, stdout, stderr } = await finished(
    spawn(process.execPath, ['--input-type=module', '-e', program]),
  );
  expect(exitCode, stderr).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject([{ name: 'one', message: 'connection lost' }]);
});

function small(scenario: Scenario, peers: readonly Peer[]): Promise<Findings> {
  return scenario.run({ scale: SMALL, peers, note: () => undefined });
}

/** Every figure that a table or a chart shows, with its name. */
function valuesOf({ measurements = [], latencies = [], growths = [], sizes = [], comparison }: Findings) {
  return [
    // A share or a number of cache misses may be zero, and a difference negative.
    ...measurements.map(
      ({ scenario, unit, median }) =>
        [
          scenario,
          ['%', 'misses a call'].includes(unit) || unit.endsWith(' more') ? Math.abs(median) + 1 : median,
        ] as const,
    ),
    ...latencies.flatMap(({ scenario, p50Ms, maxMs, answeredPerSecond }) =>
      [p50Ms, maxMs, answeredPerSecond].map(({ median }) => [scenario, median] as const),
    ),
    ...growths.flatMap(({ scenario, curves }) =>
      curves.flatMap(({ points }) => points.map(({ value }) => [scenario, value] as const)),
    ),
    ...sizes.flatMap(({ jobs }) => jobs.map(({ job, seconds }) => [job, seconds] as const)),
    ...(comparison?.figures ?? []).map(({ how, perSecond }) => [how, perSecond.median] as const),
  ];
}

const lookups = {
  scenario: 'lookups',
  callers: [4],
  operationsOf: ({ lookups }: Contender) => lookups,
};

function madeUpPeer(overrides: Partial<Contender> = {}): Peer {
  const operation = {
    how: 'nothing',
    call: async () => await new Promise((resolve) => setImmediate(resolve)),
  };
  return {
    name: 'Nobody',
    programs: [],
    debianPackage: 'nothing',
    start: async () => ({
      version: '1',
      pids: [],
      lookups: [operation],
      appends: [operation],
      check: async () => undefined,
      stop: async () => undefined,
      ...overrides,
    }),
  };
}

function expectSpeeds(figures: Comparison['figures']): void {
  expect(figures).not.toEqual([]);
  for (const { system, how, perSecond, serversCpuUs, clientCpuUs, warmUps = [] } of figures) {
    expect(warmUps, `${system}: ${how}`).toHaveLength(system === 'Ringfold, cold' ? 0 : 1);
    expect(clientCpuUs?.median, `${system}: ${how}`).toBeGreaterThan(0);
    // A small run can be shorter than a tick of the servers' clock.
    if (process.platform === 'linux')
      expect(serversCpuUs?.median, `${system}: ${how}`).toBeGreaterThanOrEqual(0);
    expect(perSecond.median, `${system}: ${how}`).toBeGreaterThan(0);
  }
}
