import { cp, readdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import type { Client } from '../../../src/client/types.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { defineAggregate, defineIndex, defineProjection, z } from '../../../src/core/model/index.js';
import { type RunningNode, startNode } from '../../../src/embedded.js';
import { diskStore } from '../../../src/tools/backup/files/disk-store.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { collect } from '../../support/collect.js';
import { type CommandLineOptions, run } from '../../support/command-line.js';
import { FakeMembers } from '../../support/fake-members.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { filesWith, unpackedFiles } from '../../support/unpacked-backups.js';
import { waitUntil } from '../../support/wait-until.js';

const diary = defineAggregate({
  type: 'diary',
  stateVersion: 1,
  initial: { text: '' },
  events: { wrote: { schema: z.strictObject({ text: z.string() }), fold: (_, { data }) => data } },
  retain: { maxCount: 100 },
});
const byText = defineIndex({
  name: 'text',
  version: 1,
  of: diary,
  eventKeys: ({ data }) => [data.text],
  retainedOnly: true,
});
const texts = defineProjection({
  name: 'texts',
  version: 1,
  from: { aggregate: diary, retainedOnly: true },
  initial: '',
  add: (total, { data }) => total + data.text,
});

interface Cluster {
  node: RunningNode;
  client: Client;
  /** Its messages are in one line. */
  run(...words: string[]): Promise<{ exitCode: number; stdout: string; stderr: string }>;
  /** Expects success. */
  must(...words: string[]): Promise<{ stdout: string; stderr: string }>;
}

let directory: string;
beforeEach(async () => {
  directory = await temporaryDirectory();
});
afterEach(() => void vi.restoreAllMocks());
const at = (...names: string[]) => join(directory, ...names);

async function aCluster({
  partitions = 2,
  format = 2,
  ...options
}: CommandLineOptions & { partitions?: number; format?: number } = {}): Promise<Cluster> {
  const node = await startRealNode({ partitions, aggregates: [diary, byText, texts] });
  const client = connect({ address: node.address });
  onTestFinished(async () => {
    await client.close();
    await node.stop();
  });
  const adminAt = () => connectAdmin(node.controlAddress);
  const run = async (...words: string[]) => {
    if (format === 1 && words[0] === 'backup' && words[1]!.startsWith(directory)) {
      await backUpInFormat1(adminAt(), words[1]!, words[3]);
      return { exitCode: EXIT.ok, stdout: '', stderr: '' };
    }
    const { exitCode, stdout, stderr } = await runAt(node, words, { adminAt, ...options });
    return { exitCode, stdout, stderr: stderr.replace(/\s+/g, ' ') };
  };
  const must = async (...words: string[]) => {
    const result = await run(...words);
    expect(result.exitCode, result.stderr).toBe(EXIT.ok);
    return result;
  };
  return { node, client, run, must };
}

async function restoredFrom(backup: string, ...words: string[]): Promise<Cluster & { stderr: string }> {
  const copy = await aCluster({ partitions: 3 });
  return { ...copy, stderr: (await copy.must('restore', at(backup), ...words)).stderr };
}

async function expectGood(backup: string): Promise<void> {
  const result = await run(['backup', 'verify', at(backup), '--restore'], {
    startNode,
    connect,
    connectAdmin,
  });
  expect(result.exitCode, result.stderr).toBe(EXIT.ok);
}

const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });
const wrote = (text: string) => ({ type: 'wrote', data: { text } });
const statusOf = async ({ client }: Cluster, id: string) => (await client.get(id)).status;
async function scrub(cluster: Cluster, age = '0s', exitCode: number = EXIT.ok) {
  const result = await cluster.run('backup', 'scrub', directory, '--removed-before', age);
  expect(result.exitCode, result.stderr).toBe(exitCode);
  return result;
}
const removalLogOf = ({ node }: Cluster) => at(`.removals-${node.clusterId}.ledger`);

/** Backs up ana, ben and cid as `monday`, and then removes ana. */
async function afterRemoval(options?: Parameters<typeof aCluster>[0]): Promise<Cluster> {
  const cluster = await aCluster(options);
  for (const id of ['ana', 'ben', 'cid']) {
    await cluster.client.append(id, tagged(`tag of ${id}`));
    await cluster.client.values.put(id, 'cart', `cart of ${id}`);
  }
  await cluster.must('backup', at('monday'));
  await cluster.client.remove('ana');
  return cluster;
}

describe('a list of removals', () => {
  it('is refused when it is empty, cut anywhere, changed, or of another cluster', async () => {
    const source = await afterRemoval();
    await source.client.remove('ben');
    await source.client.remove('cid', { aggregate: 'customer' });
    const list = (await source.must('removals')).stdout;
    const lines = list.split(/(?<=\n)/);
    expect(lines.map((line) => Object.keys(JSON.parse(line)).join())).toEqual([
      'removed,begin',
      'removed',
      'removed,end',
    ]);
    const copy = await aCluster();
    const restore = async (text: string) => {
      await writeFile(at('list'), text);
      return await copy.run('restore', at('monday'), '--removals', at('list'));
    };
    for (const [text, reason] of [
      ['', 'is empty'],
      ['\n', 'is empty'],
      [lines[0]!, 'has no end mark'],
      [lines[0]! + lines[1]!, 'has no end mark'],
      [list.slice(0, 20), 'was cut short in line 1'],
      [list.slice(0, -5), 'was cut short in line 3'],
      [lines[1]! + lines[2]!, 'do not match its end mark'],
      [lines[0]! + lines[2]!, 'do not match its end mark'],
      [list.replace('"lastRevision":0', '"lastRevision":7'), 'do not match its end mark'],
      [list + list, 'line 4: it is not in order'],
      [(await copy.must('removals')).stdout, 'lists the removals of another cluster'],
    ] as const)
      expect(await restore(text)).toMatchObject({
        exitCode: EXIT.invalid,
        stderr: expect.stringContaining(reason),
      });
    expect(await collect(copy.client.histories())).toEqual([]);

    expect(await restore(list.replaceAll('\n', '\r\n'))).toMatchObject({ exitCode: 0, stderr: '' });
    for (const id of ['ana', 'ben', 'cid']) expect(await statusOf(copy, id)).toBe('removed');
    expect(await copy.client.values.list('cid')).toHaveLength(1);

    const imported = await aCluster();
    await imported.must('import', at('list'));
    for (const id of ['ana', 'ben', 'cid']) expect(await statusOf(imported, id)).toBe('removed');
  });

  it('of an earlier release is taken with a warning, unless it lacks what the backup knows', async () => {
    const source = await afterRemoval();
    await rm(at('monday'), { recursive: true });
    await source.must('backup', at('tuesday'));
    const unmarked = async () =>
      (await source.must('removals')).stdout.replaceAll(/,"(begin|end)":\{.*(?=\}$)/gm, '');
    const ofAna = await unmarked();
    await source.client.remove('ben');
    const whole = await unmarked();
    const copy = await aCluster();
    await writeFile(at('list'), whole.replace(ofAna, ''));
    expect(await copy.run('restore', at('tuesday'), '--removals', at('list'))).toMatchObject({
      exitCode: EXIT.invalid,
      stderr: expect.stringContaining('lacks 1 removed customer that the backup knows'),
    });
    await writeFile(at('list'), whole);
    const { stderr } = await copy.must('restore', at('tuesday'), '--removals', at('list'));
    expect(stderr).toContain('has no end mark, since an earlier release wrote it');
    expect(await statusOf(copy, 'ben')).toBe('removed');
  });
});

describe.each([1, 2])('an older backup of format %i', (format) => {
  it('gives the same answers with the removal log and after a scrub, and a late retry brings nothing back', async () => {
    const source = await afterRemoval({ format });
    const appendId = '00000000-0000-4000-8000-000000000001';
    await source.client.append('dora', tagged('tag of dora'), { appendId });
    await source.client.append('cid', wrote('diary of cid'), { aggregate: 'diary' });
    await source.must('backup', at('tuesday'), '--since', at('monday'));
    await source.client.remove('dora');
    await source.client.remove('ben');
    await source.client.append('ben', tagged('ben is back'));
    await source.client.values.put('ben', 'cart', 'new cart');
    await source.client.remove('cid', { aggregate: 'diary' });
    await source.must('backup', at('wednesday'), '--since', at('tuesday'));
    expect(await readFile(removalLogOf(source), 'utf8')).not.toMatch(/dora|"ben"/);

    const expectAnswers = async (copy: Cluster) => {
      await copy.client.append('dora', tagged('tag of dora'), { appendId }).catch(() => undefined);
      for (const id of ['ana', 'ben', 'dora']) expect(await statusOf(copy, id), id).toBe('removed');
      expect(await copy.client.values.list('ben')).toEqual([]);
      expect(await statusOf(copy, 'cid')).toBe('found');
      expect(await copy.client.values.list('cid')).toHaveLength(1);
      expect(await copy.client.append('cid', wrote('again'), { aggregate: 'diary' })).toMatchObject({
        firstRevision: 1n,
      });
    };
    const withRemovalLog = await restoredFrom('tuesday');
    expect(withRemovalLog.stderr).toContain('later removals of 3 customers');
    await expectAnswers(withRemovalLog);

    expect((await scrub(source, '1h')).stdout).toMatch(
      /nothing to erase\nnot due yet: 4 removed customers, the first at \d{4}-/,
    );
    const before = await unpackedFiles(at('wednesday'));
    expect((await scrub(source)).stdout.split('\n')).toEqual([
      `${at('tuesday')}: erased 2 events and 1 value of 3 removed customers`,
      `${at('monday')}: erased 2 events and 2 values of 2 removed customers`,
      '3 backups checked: 2 rewritten',
      '',
    ]);
    expect(await unpackedFiles(at('wednesday'))).toEqual(before);
    for (const text of ['of ana', 'dora', 'of ben', 'diary of cid'])
      expect(await filesWith(directory, text)).toEqual([]);
    await expectAnswers(await restoredFrom('tuesday', '--ignore-ledger'));

    const opened = vi.spyOn(diskStore, 'open');
    expect((await scrub(source)).stdout).toBe('3 backups checked: nothing to erase\n');
    expect(opened.mock.calls.filter(([file]) => file.endsWith('.backup'))).toEqual([]);

    await source.must('backup', at('thursday'), '--since', at('wednesday'));
    await source.must('backup', 'verify', at('thursday'));
    const newest = await restoredFrom('thursday');
    expect(await collect(newest.client.read('ben'))).toMatchObject([
      { revision: 1n, data: { tag: 'ben is back' } },
    ]);
    expect(await newest.client.values.list('ben')).toMatchObject([{ value: 'new cart' }]);
  });
});

describe('the removal log', () => {
  it('outlives the backup that saw a removal, and newer backups stand in for a missing one', async () => {
    const source = await afterRemoval();
    expect(await readdir(directory)).toEqual(['monday']);
    await source.must('backup', at('tuesday'));
    const removalLog = await readFile(removalLogOf(source), 'utf8');
    const copy = await aCluster();
    for (const damaged of [
      '',
      removalLog.slice(0, removalLog.lastIndexOf('{"end"')),
      removalLog.replace('"lastRevision":0', '"lastRevision":1'),
    ]) {
      await writeFile(removalLogOf(source), damaged);
      for (const words of [
        ['restore', at('monday')],
        ['backup', 'scrub', directory, '--removed-before', '0s'],
      ])
        expect(await copy.run(...words)).toMatchObject({
          exitCode: EXIT.storage,
          stderr: expect.stringContaining('Replace it with a copy, or delete it'),
        });
    }
    expect((await source.must('backup', at('wednesday'))).stderr).toContain(
      'its removals are not in the ledger',
    );
    await rm(removalLogOf(source));
    await copy.must('restore', at('monday'));
    expect(await statusOf(copy, 'ana')).toBe('removed');

    await writeFile(removalLogOf(source), removalLog);
    for (const name of ['tuesday', 'wednesday']) await rm(at(name), { recursive: true });
    expect(await statusOf(await restoredFrom('monday'), 'ana')).toBe('removed');
  });

  it('is not needed where only the backup itself may be read, and the restore says so', async () => {
    const { list } = diskStore;
    vi.spyOn(diskStore, 'list').mockImplementation(async (path) => {
      if (path === directory) throw new RingfoldError('INVALID_ARGUMENT', `${path}: no permission`);
      return await list(path);
    });
    const source = await afterRemoval();
    expect((await source.must('backup', at('tuesday'))).stderr).toBe('');
    expect((await restoredFrom('monday')).stderr).toContain('the directory above it cannot be read');
  });

  it('lets a mistaken removal be undone for good', async () => {
    const source = await afterRemoval();
    await source.client.append('eve', tagged('too late for monday'));
    await source.client.remove('eve');
    await source.must('backup', at('tuesday'));
    const undone = await restoredFrom('monday', '--ignore-ledger');
    expect(undone.stderr).toContain('--ignore-ledger brings back the data of 1 removed customer.');
    await undone.must('backup', at('of-the-copy'));
    const { stderr } = await source.must('restore', at('monday'), '--customer', 'ana');
    expect(stderr).toMatch(/ana was removed after this backup, before .* has brought that data back/);
    await source.must('backup', at('wednesday'), '--since', at('tuesday'));

    await scrub(source);
    expect(await filesWith(at('monday'), 'of ana')).toEqual([]);
    for (const backup of ['of-the-copy', 'wednesday']) {
      const { client } = await restoredFrom(backup);
      expect(await collect(client.read('ana'))).toMatchObject([{ data: { tag: 'tag of ana' } }]);
      expect(await client.values.list('ana')).toMatchObject([{ value: 'cart of ana' }]);
    }
  });

  it('knows the second removal of a customer whom a restore has left out', async () => {
    const source = await aCluster({ partitions: 1 });
    await source.must('backup', at('monday'));
    for (let count = 0; count < 30; count++) await source.client.values.put('ana', 'cart', count);
    await source.client.remove('ana');
    await source.must('backup', at('tuesday'));
    const copy = await restoredFrom('monday');
    await copy.client.values.put('ana', 'cart', 'second cart of ana');
    await copy.must('backup', at('wednesday'));
    await copy.client.remove('ana');
    await copy.must('backup', at('thursday'));
    expect(await (await restoredFrom('wednesday')).client.values.list('ana')).toEqual([]);
    await scrub(copy, '0s', EXIT.degraded);
    expect(await filesWith(directory, 'cart of ana')).toEqual([]);
  });

  it('does not keep a restore from comparing the digests, before it writes', async () => {
    const source = await afterRemoval();
    const outside = join(await temporaryDirectory(), 'tuesday');
    await source.client.append('ben', tagged('second tag of ben'));
    await source.must('backup', outside, '--since', at('monday'));
    await source.client.remove('cid');
    await writeFile(at('list'), (await source.must('removals')).stdout);
    await source.client.remove('ben');
    await source.must('backup', at('wednesday'));
    // The scrub cannot see the backup outside, which needs the first event of ben.
    await scrub(source);
    const copy = await aCluster();
    expect((await copy.run('restore', outside, '--removals', at('list'))).stderr).toContain(
      'does not add up',
    );
    expect((await copy.run('restore', outside)).stderr).toContain('move it beside that base');
    expect(await statusOf(copy, 'ben')).toBe('not_found');
    await rename(outside, at('tuesday'));
    await copy.must('restore', at('tuesday'));
    expect(await statusOf(copy, 'ben')).toBe('removed');
  });

  it('of a restored cluster reaches the backups of its origin, unless that goes on', async () => {
    const source = await afterRemoval();
    await source.client.append('ben', tagged('lost tag of ben'));
    await source.client.values.put('ben', 'note', 'lost note of ben');
    await source.must('backup', at('tuesday'), '--since', at('monday'));
    const successor = await restoredFrom('monday');
    await successor.client.remove('ben');
    await successor.must('backup', at('wednesday'));
    const elsewhere = await temporaryDirectory();
    await cp(directory, elsewhere, { recursive: true });
    expect(await statusOf(await restoredFrom('tuesday'), 'ben')).toBe('removed');
    await successor.must('backup', directory, '--once', '--successor-of', source.node.clusterId);
    await scrub(successor);
    expect(await filesWith(directory, 'of ben')).toEqual([]);

    directory = elsewhere;
    await source.must('backup', at('thursday'));
    await scrub(source, '0s', EXIT.degraded);
    expect(await statusOf(await restoredFrom('tuesday'), 'ben')).toBe('found');
  });
});

describe('a scrub', () => {
  it('erases index keys, totals and the rows of consumers, and leaves those of a customer who came back', async () => {
    const source = await aCluster();
    const { client } = source;
    const consumer = client.for(diary).consume('echo', { onTimer() {} }, ({ data }) => ({
      state: data.text,
      later: [{ name: 'later', afterMs: 86_400_000, data }],
    }));
    const write = async (id: string, text: string) => {
      await client.append(id, wrote(text), { aggregate: 'diary' });
      await waitUntil(
        async () => (await client.consumers.inventory('echo'))?.isBehind === false,
        'the consumer',
      );
      await Promise.all([client.find('text', text).toArray(), client.for(texts).get(id)]);
    };
    // A backup holds the keys and totals of a truncated stream, since they cannot be rebuilt.
    const recordedAt = new Date(0).toISOString();
    const truncated = (id: string) => ({
      customerId: `person-${id}`,
      aggregate: 'diary',
      revision: 9,
      version: 1,
      ...wrote('kept'),
      occurredAt: recordedAt,
      recordedAt,
      appendId: '00000000-0000-4000-8000-000000000002',
      stateBefore: { stateVersion: 1, recordedAt, state: { text: `secret of ${id}` } },
    });
    const lines = ['ana', 'ben', 'cid'].map((id) => `${JSON.stringify(truncated(id))}\n`);
    const file = join(await temporaryDirectory(), 'export.jsonl');
    await writeFile(file, lines.join(''));
    await source.must('import', file);
    for (const id of ['ana', 'ben', 'cid']) await write(`person-${id}`, `secret of ${id}`);
    await source.must('backup', at('monday'));
    await client.remove('person-ana');
    await client.remove('person-ben');
    await write('person-ben', 'ben is back');
    await consumer.close();
    await source.must('backup', at('tuesday'), '--since', at('monday'));

    const expectAnswers = async (copy: Cluster) => {
      expect(await copy.client.for(texts).get('person-ana')).toBeUndefined();
      expect(await copy.client.find('text', 'secret of ana').toArray()).toEqual([]);
      expect(await copy.client.find('text', 'secret of cid').toArray()).toHaveLength(1);
      expect(await copy.client.consumers.inventory('echo')).toMatchObject({ kept: { states: 1, timers: 1 } });
    };
    await expectAnswers(await restoredFrom('monday'));
    await scrub(source);
    for (const text of ['person-ana', 'secret of ana', 'secret of ben'])
      expect(await filesWith(directory, text)).toEqual([]);
    await expectGood('monday');
    await expectGood('tuesday');
    await expectAnswers(await restoredFrom('monday', '--ignore-ledger'));
    expect(await (await restoredFrom('tuesday')).client.consumers.inventory('echo')).toMatchObject({
      kept: { states: 2, timers: 2 },
    });
  });

  it('deletes unfinished backups, names what it cannot scrub, and harms no chain', async () => {
    const source = await afterRemoval({ partitions: 1 });
    await cp(at('monday'), at('unfinished'), { recursive: true });
    await rm(at('unfinished', 'manifest.json'));
    await source.must('backup', at('tuesday'), '--since', at('monday'));
    await source.client.remove('ben');
    await source.must('backup', at('wednesday'));
    await writeFile(at('piped'), await readFile(at('monday', 'range-00000000.backup')));
    const part = at('tuesday', 'range-00000000.backup');
    const bytes = await readFile(part);
    await writeFile(part, bytes.subarray(0, -3));
    const before = await unpackedFiles(at('monday'));
    const result = await source.run('backup', 'scrub', directory, '--removed-before', '0s');
    expect(result.exitCode).toBe(EXIT.storage);
    expect(result.stdout).toContain(`${at('unfinished')}: deleted a backup that was never finished`);
    expect(result.stderr).toContain(`${at('piped')} is a single file`);
    expect(result.stderr).toContain(`${at('tuesday')} was not scrubbed`);
    expect(result.stderr).toContain(`${at('tuesday')} continues it and must be scrubbed first`);
    expect(await unpackedFiles(at('monday'))).toEqual(before);

    await writeFile(part, bytes);
    const unscrubbed = join(await temporaryDirectory(), 'tuesday');
    await cp(at('tuesday'), unscrubbed, { recursive: true });
    await symlink('monday', at('oldest'));
    await source.must('backup', 'scrub', at('monday'), '--removed-before', '0s');
    expect(await filesWith(directory, 'of ben')).toEqual([]);
    // A copy from before the scrub continues the scrubbed backup.
    await cp(unscrubbed, at('old-tuesday'), { recursive: true });
    const copy = await restoredFrom('old-tuesday');
    expect(await statusOf(copy, 'ben')).toBe('removed');
    expect(await copy.client.values.list('ben')).toEqual([]);
  });

  it('fails when the only backup that may know a removal is damaged', async () => {
    const source = await afterRemoval({ partitions: 1 });
    await source.must('backup', at('tuesday'));
    await rm(removalLogOf(source));
    await rm(at('tuesday', 'range-00000000.backup'));
    expect(await source.run('backup', 'scrub', directory, '--removed-before', '0s')).toMatchObject({
      exitCode: EXIT.storage,
      stderr: expect.stringContaining('its removals are unknown'),
    });
    expect((await restoredFrom('monday')).stderr).toContain(
      `Removals that only ${at('tuesday')} knows are missing`,
    );
  });

  it('makes a restore that runs beside it fail with the cause, and that restore can go on', async () => {
    const source = await afterRemoval();
    await source.must('backup', at('tuesday'));
    const copy = await aCluster();
    const { open } = diskStore;
    const spy = vi.spyOn(diskStore, 'open').mockImplementation(async (file, offset) => {
      const isClosed = await copy.client.get('ben', { deadlineMs: 50 }).then(
        () => false,
        ({ message }) => message.includes('being restored'),
      );
      if (isClosed) {
        spy.mockRestore();
        await scrub(source);
      }
      return await open(file, offset);
    });
    expect(await copy.run('restore', at('monday'))).toMatchObject({
      exitCode: EXIT.unavailable,
      stderr: expect.stringContaining(`has rewritten ${at('monday')} meanwhile`),
    });
    expect((await copy.must('restore', at('monday'))).stderr).toContain('continuing the restore');
    expect([await statusOf(copy, 'ana'), await statusOf(copy, 'ben')]).toEqual(['removed', 'found']);
  });

  it('runs with --every', async () => {
    const stop = new AbortController();
    const source = await afterRemoval({ interrupted: stop.signal });
    const running = source.run('backup', directory, '--every', '1h', '--scrub-after', '0s');
    await waitUntil(
      async () =>
        (await readFile(at('monday', 'manifest.json'), 'utf8')).includes('.1.backup') &&
        !(await readdir(directory)).some((name) => name.startsWith('.lock')),
      'the scrub',
    );
    stop.abort();
    expect((await running).stdout).toContain('erased 1 event and 1 value of 1 removed customer');
    expect(await filesWith(directory, 'of ana')).toEqual([]);
  });

  it.each([
    [['scrub', '.', '--removed-before', '7'], 'a duration with a unit'],
    [['scrub', '.'], '--removed-before'],
    [['scrub', 'nowhere', '--removed-before', '7d'], 'nowhere has no backups'],
    [['x', '--scrub-after', '7d'], '--scrub-after needs --every'],
  ])('refuses %j', async (words, message) => {
    const result = await run(['backup', ...words], { adminAt: new FakeMembers({ partitionCount: 1 }).at });
    expect(result).toMatchObject({ exitCode: EXIT.invalid, stderr: expect.stringContaining(message) });
  });
});
