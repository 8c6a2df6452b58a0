import { randomBytes } from 'node:crypto';
import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import type { Client } from '../../../src/client/types.js';
import type { RunningNode } from '../../../src/embedded.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { collect } from '../../support/collect.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { finished, spawnRingfold } from '../../support/ringfold-process.js';
import { canMount, smallDisk } from '../../support/small-disk.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const nodes: RunningNode[] = [];
const clients: Client[] = [];
let directory: string;
beforeEach(async () => {
  directory = await temporaryDirectory();
});
afterEach(async () => {
  for (const client of clients.splice(0)) await client.close();
  for (const node of nodes.splice(0)) await node.stop();
});

async function aNode(partitions: number): Promise<{ node: RunningNode; client: Client }> {
  const node = await startRealNode({ partitions });
  const client = connect({ address: node.address });
  nodes.push(node);
  clients.push(client);
  return { node, client };
}

const runOn = (node: RunningNode, words: readonly string[], options: Parameters<typeof runAt>[2] = {}) =>
  runAt(node, words, { adminAt: () => connectAdmin(node.controlAddress), ...options });
const at = (name: string) => join(directory, name);
const exported = async (node: RunningNode) => (await runOn(node, ['export'])).stdout;
const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });

describe('a backup', () => {
  it('comes back in a cluster with other partitions, with all that later ones have added', async () => {
    const { node, client } = await aNode(4);
    for (let number = 0; number < 50; number++) await client.append(`c${number}`, [tagged('a'), tagged('b')]);
    await client.values.put('c1', 'cart', ['tea']);
    await client.values.put('c2', 'cart', ['soap']);
    expect(await runOn(node, ['backup', at('one')])).toMatchObject({ exitCode: 0 });
    await client.append('c1', tagged('c'));
    await client.remove('c3');
    await client.values.put('c2', 'cart', ['milk']);
    const second = await runOn(node, ['backup', at('two'), '--since', at('one'), '--json']);
    expect(JSON.parse(second.stdout)).toMatchObject({ events: 1, values: 2 });
    const verified = await runOn(node, ['backup', 'verify', at('two')]);
    expect(verified).toMatchObject({ exitCode: 0 });
    expect(verified.stdout.trim().split('\n')).toHaveLength(2);

    const { node: copy } = await aNode(3);
    const restored = await runOn(copy, ['restore', at('two')]);
    expect(restored).toMatchObject({ exitCode: 0, stderr: '' });
    expect(await exported(copy)).toBe(await exported(node));
  });

  it('keeps the time of a removal whose customer has come back', async () => {
    const { node, client } = await aNode(1);
    await client.append('ana', tagged('a'));
    await client.remove('ana');
    await runOn(node, ['backup', at('one')]);
    await client.append('ana', tagged('b'));
    await runOn(node, ['backup', at('two'), '--since', at('one')]);
    const { node: copy } = await aNode(1);
    await runOn(copy, ['restore', at('two')]);
    expect(await exported(copy)).toBe(await exported(node));
  });

  it('is restored to the one node that --address names', async () => {
    const { node, client } = await aNode(2);
    await client.append('ana', tagged('a'));
    await runOn(node, ['backup', at('one')]);
    const { node: copy, client: atCopy } = await aNode(2);
    const mistaken = await runOn(copy, ['restore', at('one'), '--control', copy.controlAddress]);
    expect(mistaken).toMatchObject({ exitCode: EXIT.invalid, connections: [] });
    const { stdout, connections } = await runOn(copy, ['restore', at('one'), '--address', copy.address]);
    expect(stdout).toContain(`1 event and 0 values restored to ${copy.address}`);
    expect(connections.map(({ address }) => address)).toEqual([copy.address]);
    await using admin = connectAdmin(copy.controlAddress);
    expect(await atCopy.clusterId()).toBe((await admin.listMembers()).clusterId);
  });

  it('goes through a pipe', async () => {
    const { node, client } = await aNode(4);
    await client.append('ana', [tagged('a')]);
    const { stdoutBytes, stderr } = await runOn(node, ['backup', '-']);
    expect(stderr).toContain('1 event and 0 values backed up to stdout');
    await writeFile(at('piped'), stdoutBytes);
    const verified = [
      await runOn(node, ['backup', 'verify', '-'], { stdin: stdoutBytes }),
      await runOn(node, ['backup', 'verify', at('piped')]),
    ];
    expect(verified).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }]);
    expect(verified[0]!.stdout).toMatch(/^stdin: complete .*1 event,/);
    expect(verified[1]!.stdout).toBe(verified[0]!.stdout.replace('stdin', at('piped')));
    await writeFile(at('piped'), stdoutBytes.subarray(0, -10));
    const cutShort = await runOn(node, ['backup', 'verify', at('piped')]);
    expect(cutShort.stderr).toContain(`${at('piped')} ends too early`);
    const { node: copy } = await aNode(2);
    expect(await runOn(copy, ['restore', '-'], { stdin: stdoutBytes })).toMatchObject({
      exitCode: 0,
    });
    expect(await exported(copy)).toBe(await exported(node));
    const { node: empty } = await aNode(2);
    const result = await runOn(empty, ['restore', '-'], { stdin: stdoutBytes.subarray(0, -10) });
    expect(result).toMatchObject({ exitCode: EXIT.storage });
    expect(result.stderr).toContain('it was cut short');
    expect(await exported(empty)).toBe('');
  });

  it('fails when the program at the other end of the pipe has ended', async () => {
    const { node, client } = await aNode(1);
    await client.append('ana', tagged('a'));
    const command = spawnRingfold(['backup', '-', '--control', node.controlAddress]);
    command.stdout!.destroy();
    const { exitCode, stderr } = await finished(command);
    expect(stderr).toContain('the backup is incomplete');
    expect(exitCode).toBe(EXIT.storage);
  });

  it('that is damaged, incomplete or of a later version is refused before anything is restored', async () => {
    const { node, client } = await aNode(2);
    for (let number = 0; number < 20; number++) await client.append(`c${number}`, tagged('a'));
    await runOn(node, ['backup', at('good')]);
    const { node: empty } = await aNode(2);
    const refused = async (
      change: (directory: string, part: string) => Promise<unknown>,
      exitCode: number = EXIT.storage,
    ) => {
      await cp(at('good'), at('bad'), { recursive: true });
      const part = (await readdir(at('bad'))).findLast((name) => name.startsWith('range-'))!;
      await change(at('bad'), join(at('bad'), part));
      const results = [
        await runOn(empty, ['backup', 'verify', at('bad')]),
        await runOn(empty, ['restore', at('bad')]),
      ];
      await rm(at('bad'), { recursive: true });
      expect(results).toMatchObject([{ exitCode }, { exitCode }]);
      expect(results[0]!.stderr).not.toContain('ringfold recover');
      expect(results[1]!.stderr).toBe(results[0]!.stderr.replace('help backup', 'help restore'));
      return results[0]!.stderr;
    };
    const edited = (edit: (bytes: Buffer) => Buffer) => async (_: string, part: string) =>
      writeFile(part, edit(await readFile(part)));
    const manifest = (edit: (text: string) => string) => async (directory: string) => {
      const path = join(directory, 'manifest.json');
      await writeFile(path, edit(await readFile(path, 'utf8')));
    };
    const flipped = (bytes: Buffer) => {
      bytes[bytes.length >> 1]! ^= 1;
      return bytes;
    };
    expect(await refused(edited(flipped))).toContain('damaged');
    expect(await refused(edited((bytes) => bytes.subarray(0, -5)))).toContain('cut short');
    expect(await refused((_, part) => rm(part), EXIT.invalid)).toContain('there is no such file');
    expect(await refused((path) => rm(join(path, 'manifest.json')), EXIT.invalid)).toContain(
      'was not finished',
    );
    expect(await refused(manifest((text) => text.replace('"events": ', '"events": 1')))).toContain('damaged');
    expect(
      await refused(
        manifest((text) => text.replace('"format": 2', '"format": 3')),
        EXIT.invalid,
      ),
    ).toContain('of format 3, and this version of Ringfold knows formats up to 2');
    expect(await exported(empty)).toBe('');
  });

  it('of format 1 is restored into an empty cluster only, and goes on when it has broken off', async () => {
    const { node, client } = await aNode(2);
    for (let number = 0; number < 20; number++) await client.append(`c${number}`, tagged('a'));
    const appended = new Date().toISOString();
    await backUpInFormat1(connectAdmin(node.controlAddress), at('one'));
    const used = await runOn(node, ['restore', at('one')]);
    expect(used).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
    expect(used.stderr).toContain('the cluster has data already');

    const { node: copy, client: copied } = await aNode(2);
    const { clusterId } = copy;
    await copied.restore(await collect(client.histories({ customerId: 'c1' })));
    const progress = at(`one/restore-${clusterId}.json`);
    await writeFile(progress, '{"nextHashes":[],"untilMs":null,"removalsDigest":null}');
    const other = await runOn(copy, ['restore', at('one'), '--until', appended]);
    expect(other.stderr).toContain('this restore was begun without --until');
    await writeFile(at('removals.jsonl'), (await runOn(node, ['removals'])).stdout);
    const without = await runOn(copy, ['restore', at('one'), '--removals', at('removals.jsonl')]);
    expect(without.stderr).toContain('this restore was begun without --removals');
    const again = await runOn(copy, ['restore', at('one')]);
    expect(again.exitCode).toBe(0);
    expect(again.stderr).toMatch(/^continuing the restore that broke off\nThis backup is of format 1/);
    expect(await exported(copy)).toBe(await exported(node));
    expect(await readdir(at('one'))).not.toContain(`restore-${clusterId}.json`);
  });

  it('is not written where something is already', async () => {
    const { node } = await aNode(1);
    await runOn(node, ['backup', at('one')]);
    const again = await runOn(node, ['backup', at('one')]);
    expect(again.stderr).toContain('has a backup already');
    await writeFile(at('notes.txt'), 'mine');
    const notEmpty = await runOn(node, ['backup', directory]);
    expect(notEmpty.stderr).toContain('is not empty');
    expect((await readdir(directory)).toSorted()).toEqual(['notes.txt', 'one']);
  });

  it.skipIf(!canMount())('leaves nothing on a disk that is full', async () => {
    const { node, client } = await aNode(1);
    // Nothing that could be compressed.
    for (let number = 0; number < 8; number++)
      await client.append('ana', {
        ...tagged('a'),
        metadata: { note: randomBytes(300_000).toString('base64') },
      });
    const disk = await smallDisk(1);
    const result = await runOn(node, ['backup', join(disk, 'one')]);
    expect(result).toMatchObject({ exitCode: EXIT.storage, stdout: '' });
    expect(result.stderr).toContain('the disk is full');
    expect(await readdir(disk)).toEqual([]);
  });

  it('does not continue one of another cluster', async () => {
    const { node } = await aNode(1);
    const { node: other } = await aNode(1);
    await runOn(node, ['backup', at('one')]);
    const result = await runOn(other, ['backup', at('two'), '--since', at('one')]);
    expect(result.stderr).toContain('is a backup of another cluster');
    expect(await readdir(directory)).toEqual(['one']);
  });
});

describe('a backup that continues an earlier one', () => {
  it('finds again what partitions had that were split since', async () => {
    const { node, client } = await aNode(1);
    for (let number = 0; number < 30; number++) await client.append(`c${number}`, tagged('a'));
    await runOn(node, ['backup', at('one')]);
    expect(await runOn(node, ['partitions', 'split', '0'])).toMatchObject({ exitCode: 0 });
    const admin = connectAdmin(node.controlAddress);
    // The cluster agrees on the new partition before somebody leads it.
    const isLed = async (partition: number) =>
      (await admin.listPartitions()).partitions[partition]?.leaderNodeId !== undefined;
    await waitUntil(() => isLed(1), 'the split');
    await admin.close();
    for (let number = 0; number < 30; number++) await client.append(`c${number}`, tagged('b'));
    const second = await runOn(node, ['backup', at('two'), '--since', at('one'), '--json']);
    expect(second.stderr).toBe('');
    expect(JSON.parse(second.stdout)).toMatchObject({ events: 30 });
    expect(await readdir(at('two'))).toHaveLength(3);
    const { node: copy } = await aNode(3);
    await runOn(copy, ['restore', at('two')]);
    expect(await exported(copy)).toBe(await exported(node));
  });

  it('is refused when the data was put back from a copy since', async () => {
    const options = { ephemeral: false, partitions: 1 };
    const first = await startRealNode({ ...options, dataDir: at('data') });
    const client = connect({ address: first.address });
    await client.append('ana', tagged('a'));
    await first.stop();
    await cp(at('data'), at('copy'), { recursive: true });
    const second = await startRealNode({ ...options, dataDir: at('data') });
    nodes.push(second);
    await runOn(second, ['backup', at('one')]);
    await second.stop();
    const restored = await startRealNode({ ...options, dataDir: at('copy') });
    nodes.push(restored);
    clients.push(client);
    const refused = await runOn(restored, ['backup', at('two'), '--since', at('one')]);
    expect(refused).toMatchObject({ exitCode: EXIT.invalid });
    expect(refused.stderr).toContain('the data was restored from a copy since then');
    expect(await runOn(restored, ['backup', at('two')])).toMatchObject({ exitCode: 0 });
  });
});

describe('one customer', () => {
  it('comes back after a removal, under new revisions, and only once', async () => {
    const { node, client } = await aNode(2);
    await client.append('ana', [tagged('a'), tagged('b')]);
    await client.values.put('ana', 'cart', ['tea']);
    await client.append('ben', tagged('a'));
    await runOn(node, ['backup', at('one')]);
    const nothing = await runOn(node, ['restore', at('one'), '--customer', 'ana']);
    expect(nothing.stdout).toBe(
      'ana: 0 events restored, 2 already there; 0 values restored, 1 already there\n',
    );
    await client.remove('ana');
    const back = await runOn(node, ['restore', at('one'), '--customer', 'ana']);
    expect(back.stdout).toBe(
      'ana: 2 events restored, under new revisions, 0 already there; 1 value restored, 0 already there\n',
    );
    expect(await client.get('ana')).toMatchObject({
      status: 'found',
      revision: 3n,
      state: { tags: ['a', 'b'] },
    });
    expect(await client.values.get('ana', 'cart')).toMatchObject({ value: ['tea'] });
    const again = await runOn(node, ['restore', at('one'), '--customer', 'ana', '--json']);
    expect(JSON.parse(again.stdout)).toMatchObject({ events: 0, repeatedEvents: 2, values: 0 });
  });

  it('is left alone when restored events would come after newer ones', async () => {
    const { node, client } = await aNode(2);
    await client.append('ana', [tagged('a')]);
    await runOn(node, ['backup', at('one')]);
    await client.remove('ana');
    await client.append('ana', [tagged('new')]);
    const before = await exported(node);
    const result = await runOn(node, ['restore', at('one'), '--customer', 'ana']);
    expect(result).toMatchObject({ exitCode: EXIT.invalid });
    expect(result.stderr).toContain('ana has 1 event of customer that the backup does not have');
    expect(await exported(node)).toBe(before);
    expect(await runOn(node, ['restore', at('one'), '--customer', 'Ana'])).toMatchObject({
      exitCode: EXIT.notFound,
    });
  });
});

describe('what was removed since a backup', () => {
  it('stays out of a restore', async () => {
    const { node, client } = await aNode(2);
    for (const id of ['ana', 'ben', 'cid']) {
      await client.append(id, [tagged('a')]);
      await client.values.put(id, 'cart', ['tea']);
    }
    await runOn(node, ['backup', at('one')]);
    await client.remove('ana');
    await client.remove('ben');
    await client.append('ben', [tagged('new')]);
    const { stdout } = await runOn(node, ['removals']);
    expect(stdout).not.toContain('ana');
    await writeFile(at('removals.jsonl'), stdout);
    const { node: copy, client: copied } = await aNode(3);
    expect(await runOn(copy, ['restore', at('one'), '--removals', at('removals.jsonl')])).toMatchObject({
      exitCode: 0,
    });
    expect(await copied.get('ana')).toMatchObject({ status: 'removed' });
    expect(await copied.get('ben')).toMatchObject({ status: 'removed' });
    expect(await copied.values.list('ben')).toEqual([]);
    expect(await copied.get('cid')).toMatchObject({ status: 'found' });
    // A late repeat of an append brings nothing back.
    expect((await runOn(copy, ['removals'])).stdout.split('\n')).toHaveLength(3);
  });

  it('stays out of a restore that continues: it takes the same file only', async () => {
    const { node, client } = await aNode(1);
    await client.append('ana', tagged('a'));
    await client.append('ben', tagged('a'));
    await backUpInFormat1(connectAdmin(node.controlAddress), at('one'));
    await client.remove('ana');
    const removals = at('removals.jsonl');
    const { stdout } = await runOn(node, ['removals']);
    await writeFile(removals, stdout);
    const { node: copy, client: copied } = await aNode(1);
    const stop = new AbortController();
    // At this rate it is not done before it is stopped.
    const begun = runOn(copy, ['restore', at('one'), '--removals', removals, '--rate', '1B'], {
      interrupted: stop.signal,
    });
    const progress = `restore-${copy.clusterId}.json`;
    await waitUntil(async () => (await readdir(at('one'))).includes(progress), 'the restore');
    stop.abort();
    expect(await begun).toMatchObject({ exitCode: EXIT.interrupted });
    const refused = await runOn(copy, ['restore', at('one')]);
    expect(refused).toMatchObject({ exitCode: EXIT.invalid });
    await client.remove('ben');
    await writeFile(removals, (await runOn(node, ['removals'])).stdout);
    const longer = await runOn(copy, ['restore', at('one'), '--removals', removals]);
    for (const { stderr } of [refused, longer])
      expect(stderr.replace(/\s+/g, ' ')).toContain('begun with --removals and a file of other content');
    await writeFile(removals, stdout);
    expect(await runOn(copy, ['restore', at('one'), '--removals', removals])).toMatchObject({ exitCode: 0 });
    expect(await copied.get('ana')).toMatchObject({ status: 'removed' });
    expect(await copied.get('ben')).toMatchObject({ status: 'found' });
  });
});
