import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { buildsOf } from '../../src/cli/status/build-findings.js';
import { type Client, connect } from '../../src/client/index.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { idOf } from '../../src/partition/views/derive-step.js';
import { OrderLoad } from '../engines/postgres/order-load.js';
import { finalStreams, judge, judgeThrough } from '../support/judge-history.js';
import { LocalCluster } from '../support/local-cluster.js';
import { MixedLoad } from '../support/mixed-load.js';
import { installedPostgres, PostgresServer } from '../support/postgres-server.js';
import { Release, ReleasedHosts } from '../support/releases.js';
import { runRingfold } from '../support/ringfold-process.js';
import { times } from '../support/thorough.js';
import { ToldEvents } from '../support/told-events.js';
import { waitUntil } from '../support/wait-until.js';
import { BillingLoad, releasedBillingModel } from './billing-load.js';
import { storedIndexes } from './stored-indexes.js';
import { turnTakingClient } from './turn-taking-client.js';

const KEY = Buffer.alloc(32, 7).toString('base64');
const CUSTOMERS = 40;
const CALLERS = 8;
const DEADLINE_MS = 10_000;
/** Between the calls of each caller: it is about what fails, not about how fast it goes. */
const PAUSE_MS = times(100, 25);
/** A consumer that falls behind would prolong the test. */
const ORDERS_APART_MS = times(2000, 200);
/** After each restart, before the next one. */
const CALLS_BETWEEN = times(50, 3000);
/** Beside the rollback of one node. */
const WHOLE_ROLLBACKS = times(0, 3);
/** A removal has no id to be known by, so no client repeats it when its node stops before the answer. */
const UNREPEATABLE = /^remove .* (?:whether the removal was done|The outcome) is unknown/;
const INDEXES = ['mrr', 'invoiced', 'email', 'order', 'payment'];
const TIMEOUT_MS = times(600_000, 1_800_000);

const release = await Release.build();
const postgres = installedPostgres();

describe.runIf(release)(
  'a cluster of the previous release rolls under load, and loses no write',
  { timeout: TIMEOUT_MS },
  () => {
    it('on the embedded engine', () => rollNodes(['--gossip-key', KEY], `says format ${FEATURE_LEVEL}`));

    it.runIf(postgres)('on PostgreSQL', async () => {
      const server = await PostgresServer.start(postgres!);
      onTestFinished(() => server.stop());
      await rollNodes(['--postgres', server.url], `level ${FEATURE_LEVEL}`, server.url);
    });
  },
);

/** @param refusal what the release says when it is started after `ringfold upgrade` */
async function rollNodes(args: readonly string[], refusal: string, postgresUrl?: string): Promise<void> {
  const hosts = new ReleasedHosts(release!);
  const model = await releasedBillingModel(release!);
  const cluster = await LocalCluster.start(3, { hosts, args: [...args, '--model', model] });
  const addresses = cluster.nodes.map(({ process }) => process.address);
  await using released = (await release!.client()).connect({ addresses });
  await using current = connect({ addresses });
  const clients = [released, current];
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
  await using orders = new OrderLoad(released, ORDERS_APART_MS);
  await using billing = await BillingLoad.start(client, ORDERS_APART_MS);

  /** A rebuilt index has another number. */
  const indexNumbers = async () => {
    const stored = await storedIndexes(cluster.nodes[0]!, postgresUrl);
    return Map.groupBy(
      new Set(stored.map(({ id, number }) => `${id} ${number}`)),
      (text) => text.split(' ')[0]!,
    );
  };
  const hasIndexes = async () => {
    const names = (await storedIndexes(cluster.nodes[0]!, postgresUrl)).map(({ name }) => name);
    return INDEXES.every((name) => names.filter((one) => one === name).length >= cluster.partitionCount);
  };
  await expect.poll(hasIndexes, { interval: 300 }).toBe(true);
  const numbersBefore = await indexNumbers();

  const roll = async (build: 'released' | 'new', nodes = cluster.nodes) => {
    for (const node of nodes) {
      await hosts.replace(cluster, node, build);
      const enough = load.callCount + CALLS_BETWEEN;
      await waitUntil(() => load.callCount >= enough, `${CALLS_BETWEEN} calls`);
      subscriber.moveOn();
      // A node that lacks an index which the other release expects would make that index count as stopped.
      const builds = buildsOf(await cluster.status());
      expect(builds.filter(({ state }) => state === 'stopped')).toEqual([]);
    }
  };
  const upgrade = (...words: string[]) =>
    runRingfold('upgrade', '--json', '--control', cluster.nodes[1]!.process.controlAddress, ...words);

  const first = cluster.nodes[0]!;
  await roll('new');
  for (let way = 0; way < WHOLE_ROLLBACKS; way++) {
    await roll('released');
    await roll('new');
  }
  await roll('released', [first]);
  // The cluster record has seen the new version on every node, so `upgrade` must ask the nodes what they run.
  const refused = await upgrade();
  expect(refused).toMatchObject({ exitCode: 7, stderr: '' });
  const featureLevel = PREVIOUS_LEVEL;
  expect(JSON.parse(refused.stdout)).toMatchObject({ featureLevel, inTheWay: [{ nodeId: first.nodeId }] });
  await roll('new', [first]);
  expect(JSON.parse((await upgrade('--check')).stdout)).toMatchObject({ featureLevel, inTheWay: [] });
  expect(await upgrade()).toMatchObject({ exitCode: 0, stderr: '' });
  await expect.poll(() => released.featureLevel()).toBe(FEATURE_LEVEL);
  await roll('new', cluster.nodes.slice(-times(1, 3)));

  await orders.check();
  await billing.check();
  // The upgrade replaces the indexes that have a new version. Every other one stays.
  const successors = builtInModel.indexes.filter(({ fromLevel }) => fromLevel !== undefined);
  const numbersAfter = await indexNumbers();
  for (const [id, numbers] of numbersBefore) {
    const successor = successors.find(({ name }) => id.startsWith(`index/${name}/`));
    if (successor !== undefined && !numbersAfter.has(id))
      expect(numbersAfter.has(idOf(successor)), id).toBe(true);
    else expect(numbersAfter.get(id)?.sort(), id).toEqual(numbers.sort());
  }
  await load.stop();
  await reader.stop();
  const failures = load.failures.filter((failure) => !UNREPEATABLE.test(failure));
  expect(failures).toEqual([]);
  expect(reader.failures).toEqual([]);
  expect(load.nonsense).toEqual([]);
  const final = await finalStreams(history, current);
  await subscriber.end(final);
  expect(judge(history, final)).toEqual([]);
  expect(await judgeThrough(history, clients)).toEqual([]);
  console.log(
    `rolling upgrade, back, and upgrade: ${load.callCount} calls, 0 failed, ` +
      `${load.failures.length} removals not answered`,
  );

  // The release cannot come back, and says why.
  hosts.choose(first.number, 'released');
  await first.disconnect();
  await first.kill('SIGTERM');
  await expect(first.restart()).rejects.toThrow(refusal);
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
