/**
 * A store below the previous level is raised only while no older node runs. The previous release stands in for all older
 * ones, because it raises an old store only to the level below its own.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { collect } from '../support/collect.js';
import { portsOf } from '../support/local-cluster.js';
import { installedPostgres, PostgresServer } from '../support/postgres-server.js';
import { Release } from '../support/releases.js';
import { type NodeProcess, runRingfold, startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { patiently, waitUntil } from '../support/wait-until.js';
import { modelFilesOf } from './freezing/shop.js';
import { frozenDatabase, frozenDirectory } from './frozen-stores.js';

const FROZEN_LEVEL = 10;
const OLD_LEVEL = PREVIOUS_LEVEL - 1;
/** The record follows the release's own raise a moment after its start. */
const RECORDED_LEVEL = `(${FROZEN_LEVEL}|${OLD_LEVEL})`;
const REFUSAL = new RegExp(`runs an older release at feature level ${RECORDED_LEVEL}[^]*stop all nodes`);

const release = await Release.build();
const postgres = installedPostgres();

async function tagWithRelease({ address }: NodeProcess, tag: string): Promise<void> {
  await using client = (await release!.client()).connect({ address });
  await patiently(() => client.append('witness', [{ type: 'tagged', data: { tag } }]));
  expect(await client.featureLevel()).toBe(OLD_LEVEL);
}

/** Checks the tags that the older nodes have acknowledged, and that the raised cluster can be upgraded. */
async function expectRaised({ address, controlAddress }: NodeProcess, tags: string[]): Promise<void> {
  await using client = connect({ address });
  const events = await patiently(() => collect(client.read('witness')));
  expect([...new Set(events.map(({ data }) => (data as { tag: string }).tag))]).toEqual(tags);
  expect(await client.featureLevel()).toBe(PREVIOUS_LEVEL);
  await waitUntil(
    async () => (await runRingfold('upgrade', '--control', controlAddress)).exitCode === 0,
    'the upgrade',
  );
  await expect.poll(() => client.featureLevel()).toBe(FEATURE_LEVEL);
}

describe.runIf(release)('a new node beside older ones', () => {
  it('refuses to start or to join, gives them no link, and survives a kill during the raise', async () => {
    const { dataDirOf } = await frozenDirectory('cluster', FROZEN_LEVEL);
    const formatOf = async (number: number) =>
      JSON.parse(await readFile(join(dataDirOf(number), 'ringfold.json'), 'utf8')).format;
    const models = modelFilesOf(FROZEN_LEVEL).flatMap((file) => ['--model', file]);
    const nodes: NodeProcess[] = [];
    const start = async (number: number, build: 'released' | 'new') => {
      const seeds = nodes.flatMap((node, at) => (at === number ? [] : ['--join', node.gossipAddress]));
      const args = [...models, ...seeds, ...(nodes[number] ? portsOf(nodes[number]) : [])];
      const wrapper = build === 'new' ? [] : release!.wrapper;
      nodes[number] = await startRingfold(dataDirOf(number), { args, wrapper });
    };
    const startAll = (numbers: number[], build: 'released' | 'new') =>
      Promise.all(numbers.map((number) => start(number, build)));
    const kill = (...numbers: number[]) =>
      Promise.all(numbers.map((number) => nodes[number]!.kill('SIGKILL')));
    await start(0, 'released');
    await startAll([1, 2], 'released');
    await tagWithRelease(nodes[0]!, 'before');
    // Node 0 finds the others by its record, so it must have their new addresses on disk.
    await waitUntil(async () => {
      const { stdout } = await runRingfold('status', '--json', '--control', nodes[0]!.controlAddress);
      return nodes.every(({ peerAddress }) => stdout.includes(peerAddress));
    }, 'the new addresses');

    // A mistaken rolling restart can be undone.
    await nodes[0]!.kill('SIGTERM');
    await expect(start(0, 'new')).rejects.toThrow(REFUSAL);
    expect(await formatOf(0)).toBe(OLD_LEVEL);
    await start(0, 'released');
    await tagWithRelease(nodes[0]!, 'undone');

    const args = [...models, '--join', nodes[0]!.gossipAddress];
    const joiner = startRingfold(await temporaryDirectory(), { args });
    expect(await joiner.then(async ({ ended }) => (await ended).stderr, String)).toMatch(REFUSAL);

    // Older nodes that start later form a cluster without the new one.
    await kill(0, 1, 2);
    await start(0, 'new');
    expect(await formatOf(0)).toBe(PREVIOUS_LEVEL);
    await expect
      .poll(nodes[0]!.log)
      .toMatch(new RegExp(`raising the store from feature level ${RECORDED_LEVEL}`));
    await startAll([1, 2], 'released');
    await tagWithRelease(nodes[1]!, 'apart');
    for (const node of nodes)
      await waitUntil(() => node.log().includes('Stop all nodes of the older'), 'advice');

    // The previous release gets its links back only once the record has the raise.
    await kill(0, 1, 2);
    await startAll([0, 1], 'new');
    await start(2, 'released');
    await using released = (await release!.client()).connect({ address: nodes[2]!.address, discover: false });
    await waitUntil(async () => (await released.featureLevel()) === PREVIOUS_LEVEL, 'the raise');
    await kill(2);
    await start(2, 'new');
    await expectRaised(nodes[0]!, ['before', 'undone', 'apart']);
  });

  it.runIf(postgres)('refuses to start on PostgreSQL until they are stopped or killed', async () => {
    const server = await PostgresServer.start(postgres!);
    onTestFinished(() => server.stop());
    const args = ['--postgres', (await frozenDatabase('unindexed', FROZEN_LEVEL, server.url)).url];
    const older = await startRingfold('', { args, wrapper: release!.wrapper });
    await tagWithRelease(older, 'before');
    await expect(startRingfold('', { args })).rejects.toThrow(REFUSAL);
    await tagWithRelease(older, 'after');
    await older.kill('SIGKILL');
    const [first] = await Promise.all([startRingfold('', { args }), startRingfold('', { args })]);
    await expectRaised(first, ['before', 'after']);
  });
});
