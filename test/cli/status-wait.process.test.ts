/** `status --wait` and the last line of `restore`, on clusters of real processes. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { buildsOf } from '../../src/cli/status/build-findings.js';
import { EXIT } from '../../src/tools/terminal/exit-codes.js';
import { AppendLoad } from '../support/append-load.js';
import { LocalCluster, type LocalNode, portsOf } from '../support/local-cluster.js';
import { installedPostgres, PostgresServer } from '../support/postgres-server.js';
import { Release, ReleasedHosts } from '../support/releases.js';
import { runRingfold, succeed } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const CUSTOMERS = 600;
const KEY = Buffer.alloc(32, 7).toString('base64');
/** Each view needs two seconds on each of three nodes, without using a core. */
const SLOW_VIEWS = `
import { customer, defineIndex, defineProjection } from 'ringfold/model';

const slowly = (key) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10) && key;

export const mail = defineIndex({
  name: 'mail',
  version: 1,
  of: customer,
  keys: ({ profile }) => (profile.email ? [slowly(profile.email)] : []),
});
export const registrations = defineProjection({
  name: 'registrations',
  version: 1,
  from: { aggregate: customer, events: ['registered'] },
  key: () => slowly('all'),
  initial: 0,
  add: (total) => total + 1,
  merge: (a, b) => a + b,
});
`;

const postgres = installedPostgres();
const release = await Release.build();

/** Returns the options of a new cluster's nodes. */
async function engineArgs(engine: string): Promise<string[]> {
  if (engine === 'embedded') return ['--gossip-key', KEY];
  const server = await PostgresServer.start(postgres!);
  onTestFinished(() => server.stop());
  return ['--postgres', server.url];
}

async function filled(cluster: LocalCluster) {
  const directory = await temporaryDirectory();
  const [model, events] = [join(directory, 'views.js'), join(directory, 'events.jsonl')];
  const lines = Array.from({ length: CUSTOMERS }, (_, at) =>
    JSON.stringify({ customerId: `c-${at}`, type: 'registered', data: { email: `${at}@example.com` } }),
  );
  await Promise.all([writeFile(model, SLOW_VIEWS), writeFile(events, lines.join('\n'))]);
  await succeed(['import', events, '--address', cluster.nodes[0]!.process.address]);
  return { directory, model };
}

async function expectViewsToAnswer(cluster: LocalCluster): Promise<void> {
  // A query would wait for a build that is nearly done, so look at the builds first.
  expect(buildsOf(await cluster.status())).toEqual([]);
  const { client } = cluster.nodes[0]!;
  expect(await client.find('mail', '7@example.com').toArray()).toMatchObject([{ customerId: 'c-7' }]);
  expect(await client.for({ kind: 'projection', name: 'registrations' }).get('all')).toBe(CUSTOMERS);
}

const waitAt = ({ process }: LocalNode, ...words: string[]) =>
  runRingfold(
    'status',
    '--wait',
    '--json',
    '--timeout',
    '1m',
    '--interval',
    '200ms',
    '--control',
    process.controlAddress,
    ...words,
  );

describe.each(['embedded', ...(postgres ? ['PostgreSQL'] : [])])(
  'engine: %s',
  { timeout: 300_000 },
  (engine) => {
    it('`status --wait` paces a rollout under steady writes', async () => {
      const cluster = await LocalCluster.start(3, { args: await engineArgs(engine) });
      const { model } = await filled(cluster);
      await cluster.nodes[0]!.client.segments.define('all', { did: 'registered' });
      const load = AppendLoad.onAll(cluster, { pauseMs: 50, attemptDeadlineMs: 5000 }).start();
      onTestFinished(() => load.stop());
      for (const node of cluster.nodes) {
        await node.kill(node.number === 1 ? 'SIGKILL' : 'SIGTERM');
        // The command begins while the node is down.
        const waited = waitAt(node);
        const args = ['--model', model, '--previous-model', 'built-in', ...portsOf(node.process)];
        await node.start([...cluster.joinArgs(node), ...args]);
        const { exitCode, stdout, stderr } = await waited;
        expect(exitCode, stdout + stderr).toBe(EXIT.ok);
        const { ranges, views } = (await node.admin.describeNode()).builds!;
        const hashes = ranges.reduce((sum, { start, end }) => sum + end - start, 0);
        expect(hashes).toBeGreaterThan(0);
        for (const name of ['mail', 'registrations'])
          expect(views.find((view) => view.name === name)).toMatchObject({
            isBuilding: false,
            countedHashes: hashes,
          });
      }
      await expectViewsToAnswer(cluster);
      await load.stop();
      expect(load.failures).toEqual([]);
    });

    it("a restore is ready when the model's own views are", async () => {
      const source = await LocalCluster.start(1);
      const { directory, model } = await filled(source);
      const backup = join(directory, 'backup');
      await succeed(['backup', backup, '--control', source.nodes[0]!.process.controlAddress]);
      await source.killAll();
      const cluster = await LocalCluster.start(3, {
        args: [...(await engineArgs(engine)), '--model', model],
      });
      const said = await succeed(['restore', backup, '--address', cluster.nodes[0]!.process.address]);
      expect(said).toMatch(/The store is ready\.\n$/);
      await expectViewsToAnswer(cluster);
    });

    it.runIf(release)('`status --wait` paces an upgrade from the previous release', async () => {
      const hosts = new ReleasedHosts(release!);
      const cluster = await LocalCluster.start(3, { hosts, args: await engineArgs(engine) });
      await filled(cluster);
      await cluster.nodes[0]!.client.segments.define('all', { did: 'registered' });
      expect(await waitAt(cluster.nodes[0]!)).toMatchObject({ exitCode: EXIT.ok });
      for (const node of cluster.nodes) {
        hosts.choose(node.number, 'new');
        await node.kill('SIGTERM');
        await node.restart();
        const { exitCode, stdout, stderr } = await waitAt(node);
        expect(exitCode, stdout + stderr).toBe(EXIT.ok);
      }
    });
  },
);

it('`status --wait` gives up on a node that was just killed, and never returns', {
  timeout: 120_000,
}, async () => {
  const cluster = await LocalCluster.start(3);
  const [asked, killed] = cluster.nodes as [LocalNode, LocalNode];
  await killed.kill();
  const { exitCode, stdout } = await waitAt(asked, '--timeout', '1s');
  expect(exitCode).toBe(EXIT.degraded);
  expect(JSON.parse(stdout).waitsFor[0]).toMatch(`node ${killed.nodeId.slice(0, 8)} does not answer`);
  expect(await waitAt(killed, '--timeout', '1s')).toMatchObject({ exitCode: EXIT.unavailable });
});
