import { setTimeout as pause } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { type Client, connect } from '../../src/client/index.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { finalStreams, judge, judgeThrough } from '../support/judge-history.js';
import { LocalCluster } from '../support/local-cluster.js';
import { MixedLoad } from '../support/mixed-load.js';
import { Release, ReleasedHosts, type ReleaseName } from '../support/releases.js';
import { runRingfold } from '../support/ringfold-process.js';
import { times } from '../support/thorough.js';
import { ToldEvents } from '../support/told-events.js';
import { waitUntil } from '../support/wait-until.js';
import { turnTakingClient } from './turn-taking-client.js';

const CUSTOMERS = 40;
const CALLERS = 8;
const DEADLINE_MS = 10_000;
/** Between the calls of each caller: it is about what fails, not about how fast it goes. */
const PAUSE_MS = times(100, 25);
/** After each restart, before the next one. */
const CALLS_BETWEEN = times(50, 3000);
const WAYS_BACK = times(1, 3);
/** A removal has no id to be known by, so no client repeats it when its node stops before the answer. */
const UNREPEATABLE = /^remove .* whether the removal was done is unknown/;
const TIMEOUT_MS = times(600_000, 1_800_000);

export function testRaftRollingUpgrade(name: ReleaseName): void {
  it(`upgrades a cluster of the ${name} release under load, and back until the level is raised, without a failed request`, {
    timeout: TIMEOUT_MS,
  }, async (test) => {
    const release = await Release.build(name);
    if (release === undefined) return test.skip();
    await rollNodes(release);
  });
}

async function rollNodes(release: Release): Promise<void> {
  const { featureLevel } = release;
  const hosts = new ReleasedHosts(release);
  const cluster = await LocalCluster.start(3, { hosts });
  const addresses = cluster.nodes.map(({ process }) => process.address);
  const clients = [(await release.client()).connect({ addresses }), connect({ addresses })];
  const client = turnTakingClient(clients);
  const customerIds = Array.from({ length: CUSTOMERS }, (_, at) => `customer ${at}`);
  const load = new MixedLoad({
    client,
    customerIds,
    callers: CALLERS,
    deadlineMs: DEADLINE_MS,
    seed: 1,
    removeProbability: 0.01,
    pauseMs: PAUSE_MS,
  });
  const { history } = load;
  const told = { client, history, customerIds: new Set(customerIds) };
  const subscriber = await ToldEvents.begin({ ...told, from: 'beginning' });
  const reader = new Reader(client, customerIds);

  const roll = async (build: 'released' | 'new', nodes = cluster.nodes) => {
    for (const node of nodes) {
      await hosts.replace(cluster, node, build);
      const enough = load.callCount + CALLS_BETWEEN;
      await waitUntil(() => load.callCount >= enough, `${CALLS_BETWEEN} calls`);
      subscriber.moveOn();
    }
  };
  const upgrade = (...words: string[]) =>
    runRingfold('upgrade', '--json', '--control', cluster.nodes[0]!.process.controlAddress, ...words);

  for (let way = 0; way < WAYS_BACK; way++) {
    await roll('new');
    await roll('released');
  }
  const [first, ...others] = cluster.nodes;
  // A release at the current level has no level to raise, and can always come back.
  const isLevelRaised = featureLevel < FEATURE_LEVEL;
  if (isLevelRaised) {
    // The cluster record has seen the new version on every node, so `upgrade` must ask the nodes what they run.
    await roll('new', [first!]);
    const refused = await upgrade();
    expect(refused).toMatchObject({ exitCode: 7, stderr: '' });
    expect(JSON.parse(refused.stdout)).toMatchObject({
      featureLevel,
      inTheWay: expect.arrayContaining(others.map(({ nodeId }) => expect.objectContaining({ nodeId }))),
    });
    await roll('new', others);
    expect(JSON.parse((await upgrade('--check')).stdout)).toMatchObject({ featureLevel, inTheWay: [] });
    expect(await upgrade()).toMatchObject({ exitCode: 0, stderr: '' });
  }
  await roll('new');

  await load.stop();
  await reader.stop();
  const failures = load.failures.filter((failure) => !UNREPEATABLE.test(failure));
  expect(failures).toEqual([]);
  expect(reader.failures).toEqual([]);
  expect(load.nonsense).toEqual([]);
  const final = await finalStreams(history, clients[1]!);
  await subscriber.end(final);
  expect(judge(history, final)).toEqual([]);
  expect(await judgeThrough(history, clients)).toEqual([]);
  console.log(
    `rolling upgrade, back, and upgrade: ${load.callCount} calls, 0 failed, ` +
      `${load.failures.length} removals not answered`,
  );
  await Promise.all(clients.map((one) => one.close()));
  if (!isLevelRaised) return;

  // The release cannot come back, and says why.
  hosts.choose(first!.number, 'released');
  await first!.disconnect();
  await first!.kill('SIGTERM');
  await expect(first!.restart()).rejects.toThrow(`says format ${FEATURE_LEVEL}`);
}

/** Reads whole streams, one after the other, and notes what fails. */
class Reader {
  readonly failures: string[] = [];
  private isStopped = false;
  private readonly done: Promise<void>;

  constructor(client: Client, customerIds: readonly string[]) {
    this.done = this.run(client, customerIds);
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.done;
  }

  private async run(client: Client, customerIds: readonly string[]): Promise<void> {
    for (let turn = 0; !this.isStopped; turn++) {
      try {
        const id = customerIds[turn % customerIds.length]!;
        let last: bigint | undefined;
        for await (const { revision } of client.read(id, { deadlineMs: DEADLINE_MS })) {
          if (last !== undefined && revision !== last + 1n)
            this.failures.push(`${id}: ${revision} after ${last}`);
          last = revision;
        }
      } catch (thrown) {
        this.failures.push(String(thrown));
      }
      await pause(PAUSE_MS);
    }
  }
}
