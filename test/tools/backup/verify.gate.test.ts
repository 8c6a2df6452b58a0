import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import type { Client } from '../../../src/client/types.js';
import type { RestoreStep } from '../../../src/core/backup-restore.js';
import { defineAggregate, defineIndex, defineProjection, z } from '../../../src/core/model/index.js';
import { startNode } from '../../../src/embedded.js';
import { packRows, unpackRows } from '../../../src/partition/backup/backup-rows.js';
import { manifestText } from '../../../src/tools/backup/format/manifest.js';
import { openBackup } from '../../../src/tools/backup/repository/repository.js';
import { run } from '../../support/command-line.js';
import { TestCluster } from '../../support/restoring.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const scale = defineAggregate({
  type: 'scale',
  stateVersion: 1,
  initial: { count: 0 },
  retain: { maxCount: 4 },
  events: {
    weighed: { schema: z.strictObject({ parcel: z.string() }), fold: ({ count }) => ({ count: count + 1 }) },
  },
});
const parcels = defineIndex({
  name: 'parcel',
  version: 1,
  of: scale,
  eventKeys: ({ data }) => [data.parcel],
});
const weighings = defineProjection({
  name: 'weighings',
  version: 1,
  from: { aggregate: scale },
  initial: 0,
  key: () => 'all',
  add: (count) => count + 1,
  merge: (one: number, other: number) => one + other,
});

const weigh = (client: Client, customerId: string, parcel: string) =>
  client.append(customerId, { type: 'weighed', data: { parcel } }, { aggregate: 'scale' });

/** An incremental backup from after a split, of a cluster with a model that the temporary node lacks. */
async function aChain(): Promise<string> {
  const cluster = await TestCluster.start({ aggregates: [scale, parcels, weighings], partitions: 2 });
  const { client } = cluster;
  for (let at = 0; at < 12; at++) await weigh(client, `gate-${at}`, `p${at}`);
  await client.values.put('gate-0', 'note', 'calibrated');
  const full = await cluster.backUp();
  for (let at = 0; at < 30; at++) await weigh(client, 'gate-1', `q${at}`);
  await client.remove('gate-2');
  await client.for('weighings').list().toArray();
  expect((await cluster.run(['partitions', 'split', '0', '--at', '0x10000000'])).stderr).toBe('');
  await waitUntil(async () => (await cluster.partitions()).length === 3, 'the split');
  return await cluster.backUp({ since: full });
}

/** @param change what the temporary node gets in place of a step; undefined: nothing */
async function verify(
  words: readonly string[],
  change: (step: RestoreStep) => RestoreStep | undefined = (step) => step,
) {
  const scratch = await temporaryDirectory();
  vi.stubEnv('TMPDIR', scratch);
  const result = await run(['backup', 'verify', ...words], {
    startNode,
    connectAdmin,
    connect(options) {
      const client = connect(options);
      const send = client.restoreBackup.bind(client);
      client.restoreBackup = async (step, callOptions) => {
        const changed = change(step);
        return changed === undefined ? ({} as never) : await send(changed, callOptions);
      };
      return client;
    },
  }).finally(() => vi.unstubAllEnvs());
  expect(await readdir(scratch)).toEqual([]);
  return { ...result, stderr: result.stderr.replace(/\s+/g, ' ') };
}

describe('backup verify', () => {
  it('restores into a scratch node, and notices what a restore loses', async () => {
    const directory = await aChain();
    const whole = await verify([directory, '--restore']);
    expect(whole.exitCode, whole.stderr).toBe(0);
    expect(whole.stdout).toContain('Restored into a scratch node: the result equals the cluster');

    const withoutAppendIds = await verify([directory, '--restore'], (step) =>
      step.kind === 'rows'
        ? { ...step, rows: packRows(unpackRows(step.rows).filter(({ kind }) => kind !== 'appendId')) }
        : step,
    );
    expect(withoutAppendIds.exitCode).not.toBe(0);
    expect(withoutAppendIds.stderr).toContain('(rows of kind appendId) once it is restored');

    const withoutViews = await verify([directory, '--restore'], (step) =>
      step.kind === 'keepers' ? undefined : step,
    );
    expect(withoutViews.exitCode).not.toBe(0);
    expect(withoutViews.stderr).toMatch(/does not bring back all rows of .*weighings/);
  });

  it('notices a chain whose files are whole, but do not add up to what the cluster had', async () => {
    const directory = await aChain();
    const { manifest } = await openBackup(directory);
    const part = manifest.parts.find(({ digests }) => digests?.commit !== undefined)!;
    part.digests!.commit!.rows++;
    const path = join(directory, 'manifest.json');
    expect(manifestText(manifest)).not.toBe(await readFile(path, 'utf8'));
    await writeFile(path, manifestText(manifest));

    const { exitCode, stdout, stderr } = await verify([directory]);
    expect([exitCode === 0, stdout]).toEqual([false, '']);
    expect(stderr).toContain('does not add up to what its manifest describes (rows of kind commit)');
  });
});
