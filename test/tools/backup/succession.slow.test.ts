import { cp, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import { defineAggregate, z } from '../../../src/core/model/index.js';
import { startNode } from '../../../src/embedded.js';
import { manifestText } from '../../../src/tools/backup/format/manifest.js';
import { openBackup } from '../../../src/tools/backup/repository/repository.js';
import { scrubRepository } from '../../../src/tools/backup/scrub/scrub-repository.js';
import { BackedUpNode } from '../../support/backed-up-node.js';
import { backUpDaysAgo, backupsIn } from '../../support/backup-repository.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import { checkedRowsOf } from '../../support/node-backups.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { filesWith } from '../../support/unpacked-backups.js';
import { waitUntil } from '../../support/wait-until.js';

const visits = defineAggregate({
  type: 'visits',
  stateVersion: 1,
  initial: { page: '' },
  events: { came: { schema: z.strictObject({ page: z.string() }), fold: (_, { data }) => data } },
  retain: { maxCount: 16 },
});
const start = () => BackedUpNode.start({ aggregates: [visits] });

let repository: string;
let origin: BackedUpNode;
/** It was restored from `first`, and has removed ana. */
let copy: BackedUpNode;
let first: string;

const tag = (node: BackedUpNode, id: string) =>
  node.client.append(id, { type: 'tagged', data: { tag: `tag of ${id}` } });
const scrub = (...words: string[]) =>
  copy.run('backup', 'scrub', repository, '--removed-before', '0s', ...words);
const takeOver = (location = repository) =>
  copy.backUp(location, '--successor-of', origin.id.slice(0, 8), '--scrub-after', '0s');
const isFull = async (directory: string) => (await openBackup(directory)).manifest.since === undefined;
const declaration = () => join(repository, `.successor-of-${origin.id}.json`);

async function restored(directory: string, ...words: string[]) {
  await using target = await start();
  const { stderr } = await target.must('restore', directory, '--json', ...words);
  return { stderr, ana: (await target.client.get('ana')).status };
}

beforeEach(async () => {
  [repository, origin, copy] = await Promise.all([temporaryDirectory(), start(), start()]);
  for (const id of ['ana', 'ben']) await tag(origin, id);
  first = await backUpDaysAgo(origin.node, repository, 10);
  await copy.must('restore', first);
  await copy.client.remove('ana');
  return async () => {
    for (const node of [origin, copy]) await node[Symbol.asyncDispose]();
  };
});

describe('a restored copy', () => {
  it('leaves the backups of its origin alone, and the scrub and status name the option', async () => {
    await copy.backUp(repository);
    const { exitCode, stdout, stderr } = await scrub();
    expect(exitCode).toBe(7);
    expect(await restored(first, '--ignore-ledger')).toMatchObject({ ana: 'found' });
    const advice = `--once --successor-of ${origin.id}`;
    expect(stderr).toContain(advice);
    expect(stdout).toContain('1 left without a declared successor');
    expect(JSON.parse((await scrub('--json')).stdout).left).toEqual([
      { clusterId: origin.id, backups: 1, removedBy: [copy.id] },
    ]);
    expect((await copy.must('status')).stdout).toContain(advice);
  });

  it('is not advised as a successor to its running origin, nor beside a declared one', async () => {
    await copy.backUp(repository);
    expect((await origin.backUp(repository, '--scrub-after', '0s')).stderr).not.toContain(
      'has removed was left',
    );
    await using successor = await start();
    await successor.must('restore', first, '--ignore-ledger');
    await successor.backUp(repository, '--successor-of', origin.id);
    const { stdout, stderr } = await scrub();
    expect(stderr).toContain(`belong to its successor ${successor.id}`);
    expect(stdout + stderr).not.toMatch(/--successor-of|without a declared successor/);
  });

  it('is named by a restore that applies its removals, until the origin backs up again', async () => {
    await copy.backUp(repository);
    expect(await restored(first)).toEqual({
      ana: 'removed',
      stderr: expect.stringContaining(`The removals of cluster ${copy.id} apply too`),
    });
    await origin.backUp(repository);
    expect(await restored(first)).toEqual({ ana: 'found', stderr: '' });
  });

  it("applies its own --keep and --scrub-after to the origin's backups only as the declared successor", async () => {
    await origin.client.remove('ben');
    const second = await backUpDaysAgo(origin.node, repository, 9);
    const limits = ['--keep', '1d', '--scrub-after', '0s'];
    const { exitCode, stderr } = await copy.run('backup', repository, '--once', ...limits);
    expect(exitCode).toBe(7);
    expect(await filesWith(first, 'tag of ben')).toHaveLength(1);
    expect(stderr).toContain(`old backups of cluster ${origin.id} stay`);

    await copy.backUp(repository, '--successor-of', origin.id);
    await copy.backUp(repository, ...limits);
    expect((await backupsIn(repository))[0]).toBe(second);
    expect(await filesWith(repository, 'tag of ana')).toEqual([]);
    expect((await copy.must('status')).stdout).not.toContain('--successor-of');
    const { stdout } = await run(['backup', 'verify', second, '--restore'], {
      startNode,
      connect,
      connectAdmin,
    });
    expect(stdout.replace(/\s+/g, ' ')).toContain('except what a scrub has erased');
  });
});

describe('a declared successor keeps the chain of its origin whole', () => {
  it('if the origin has backed up after the removal', async () => {
    await copy.backUp(repository);
    await tag(origin, 'ana');
    const { directory } = await origin.backUp(repository);
    await takeOver();
    await checkedRowsOf(directory);
    expect(await filesWith(repository, 'tag of ana')).toEqual([]);
  });

  it('if it erases a stream that the origin began after the copy was made', async () => {
    await copy.client.remove('ben');
    await origin.client.remove('ben');
    for (const id of ['ana', 'ben', 'cid']) {
      const event = { type: 'came', data: { page: `page of ${id}` } };
      await origin.client.append(id, event, { aggregate: 'visits' });
    }
    const { directory } = await origin.backUp(repository);
    await origin.must('backup', join(repository, 'full'));
    await copy.backUp(repository, '--successor-of', origin.id);
    await using target = await start();
    await target.must('restore', directory);
    expect((await target.client.get('ana', { aggregate: 'visits' })).status).toBe('removed');

    expect((await scrub()).exitCode).toBe(0);
    for (const backup of await backupsIn(repository)) await checkedRowsOf(backup);
    expect(await filesWith(repository, 'page of ana')).toEqual([]);
    for (const id of ['ben', 'cid']) expect(await filesWith(repository, `page of ${id}`)).toHaveLength(2);
  });

  it('if it has redacted an event whose removal in the origin is not due yet', async () => {
    await copy.client.redact('ben', 0, 'tag');
    const removedUntilMs = Date.now();
    await copy.backUp(repository);
    await origin.client.remove('ben');
    const { directory } = await origin.backUp(repository);
    await copy.backUp(repository, '--successor-of', origin.id);
    const { signal } = new AbortController();
    await scrubRepository({ location: repository, removedUntilMs, signal, onWarning() {}, onRewritten() {} });
    await checkedRowsOf(directory);
  });

  it('if the origin has truncated the stream beyond the removal', async () => {
    const visit = (node: BackedUpNode, length: number) =>
      node.client.append(
        'cid',
        Array.from({ length }, () => ({ type: 'came', data: { page: 'page of cid' } })),
        { aggregate: 'visits' },
      );
    await visit(copy, 1);
    await copy.client.remove('cid');
    for (const length of [15, 3]) await visit(origin, length);
    await origin.backUp(repository);
    // Retention checks a stream at every 16th event. It keeps the second append, which only the base has.
    await visit(origin, 14);
    const oldest = async () =>
      (await collect(origin.client.read('cid', { aggregate: 'visits' })))[0]!.revision;
    await waitUntil(async () => (await oldest()) > 0n, 'the truncation');
    const { directory } = await origin.backUp(repository);
    await origin.must('backup', join(repository, 'full'));
    await takeOver();
    await checkedRowsOf(directory);
    expect(await filesWith(repository, 'page of cid')).toEqual([]);
  });
});

describe('two clusters that claim the same backups', () => {
  it('the origin ends the succession with a full backup, and the claim is refused from then on', async () => {
    await takeOver();
    const { directory, stderr } = await origin.backUp(repository);
    expect(stderr).toContain(`cluster ${copy.id} was declared the successor`);
    expect(await isFull(directory)).toBe(true);
    const refused = await copy.run(
      'backup',
      repository,
      '--once',
      '--successor-of',
      origin.id,
      '--scrub-after',
      '0s',
    );
    expect(refused).toMatchObject({
      exitCode: 2,
      stdout: expect.stringContaining('backed up'),
      stderr: expect.stringContaining('two clusters claim'),
    });
    expect(await restored(directory)).toMatchObject({ ana: 'found' });
    expect(await isFull((await origin.backUp(repository)).directory)).toBe(false);
    await rm(declaration());
    await takeOver();
    expect(await filesWith(repository, 'tag of ana')).toEqual([]);
  });

  it('one of two copies wins, and the other can succeed the winner', async () => {
    await using rival = await start();
    await rival.must('restore', first);
    const results = await Promise.all(
      [copy, rival].map((node) => node.run('backup', repository, '--once', '--successor-of', origin.id)),
    );
    expect(results.map(({ exitCode }) => exitCode).sort()).toEqual([0, 2]);
    const [winner, loser] = results[0]!.exitCode === 0 ? [copy, rival] : [rival, copy];
    expect(results.map(({ stderr }) => stderr).join()).toContain(`its successor is ${winner.id}`);
    await loser.client.remove('ben');
    await loser.backUp(repository, '--successor-of', winner.id, '--scrub-after', '0s');
    expect(await filesWith(repository, 'tag of ben')).toEqual([]);
  });

  it('an unknown id or a damaged declaration gives no rights', async () => {
    for (const name of ['', 'production', copy.id])
      expect((await copy.run('backup', repository, '--once', '--successor-of', name)).stderr).toContain(
        'names no other cluster',
      );
    await writeFile(declaration(), '{');
    expect((await scrub()).stderr).toContain('is damaged');
    expect(await filesWith(first, 'tag of ana')).toHaveLength(1);
  });
});

describe('a base that an earlier release has scrubbed for a copy', () => {
  let second: string;
  beforeEach(async () => {
    const elsewhere = await temporaryDirectory();
    await copy.backUp(repository);
    await cp(repository, elsewhere, { recursive: true });
    await takeOver(elsewhere);
    await tag(origin, 'ana');
    second = (await origin.backUp(repository)).directory;
    const { manifest } = await openBackup(second);
    delete manifest.since!.isChecked;
    await writeFile(join(second, 'manifest.json'), manifestText(manifest));
    await rm(first, { recursive: true });
    await cp(join(elsewhere, basename(first)), first, { recursive: true });
  });

  it('makes the next backup a full one, also with --since', async () => {
    const named = join(await temporaryDirectory(), 'named');
    await origin.must('backup', named, '--since', first);
    const { directory, stderr } = await origin.backUp(repository, '--keep', '30d');
    for (const backup of [named, directory])
      expect(await restored(backup)).toEqual({ ana: 'found', stderr: '' });
    expect(stderr).toContain('so this backup is a full one');
    await checkedRowsOf((await origin.backUp(repository)).directory);
  });

  it('has backups that are listed as broken, and are refused before the target is closed', async () => {
    for (const location of [repository, second]) {
      const { exitCode, stdout } = await origin.run('backup', 'list', location, '--json');
      const lines = stdout.trim().split('\n');
      expect(exitCode).toBe(6);
      expect(JSON.parse(lines.at(-1)!)).toMatchObject({ directory: second, state: 'broken' });
    }
    await using target = await start();
    expect((await target.run('restore', second)).exitCode).toBe(6);
    await target.must('restore', first);
  });
});
