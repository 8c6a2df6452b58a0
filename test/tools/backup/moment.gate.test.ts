import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { decodeHistories } from '../../../src/client/calls/encoded-histories.js';
import type { MarkedPosition } from '../../../src/core/stream/term-marks.js';
import { streamOf } from '../../../src/partition/backup/backup-rows.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { openBackup } from '../../../src/tools/backup/repository/repository.js';
import { collect } from '../../support/collect.js';
import { CrashDisk } from '../../support/crash-disk.js';
import { checkedRowsOf, runBackup } from '../../support/node-backups.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { RestoreSteps } from '../../support/restored-rows.js';
import { anAppend, anOrder, aWrite } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const ADDRESSES = { client: 'localhost:1', control: 'localhost:2' };

async function startedNode(partitions: number): Promise<RingfoldNode> {
  const node = await openTestNode({ settings: { partitions } });
  onTestFinished(() => node.close());
  await node.start(ADDRESSES);
  return node;
}

describe('the moment of a backup', () => {
  it('has every acknowledged append while clients write and partitions are split', async () => {
    const node = await startedNode(2);
    const directory = await temporaryDirectory();
    const acknowledged: string[] = [];
    let isWriting = true;
    const write = async (writer: number) => {
      for (let at = 0; isWriting; at++) {
        const customerId = `writer-${writer}-${at % 10}`;
        const { firstRevision } = await node.store.append(anAppend(customerId, [anOrder(`${at}`)]), anyCall);
        acknowledged.push(`${customerId} ${firstRevision}`);
      }
    };
    const writers = Promise.all([0, 1].map(write));
    try {
      let since: string[] = [];
      for (const partition of [0, 1]) await node.admin.splitPartition({ partition });
      for (let round = 0, isLast = false; !isLast; round++) {
        isLast = node.record!.splits.length === 0;
        const before = [...acknowledged];
        const path = join(directory, `${round}`);
        expect(await runBackup(node, [path, ...since])).toMatchObject({ exitCode: 0 });
        const commits = (await checkedRowsOf(path)).filter(({ kind }) => kind === 'commit').map(streamOf);
        const held = new Set(
          commits.map(({ customerId, firstRevision }) => `${customerId} ${firstRevision}`),
        );
        expect(held.size).toBe(commits.length);
        expect(before.filter((append) => !held.has(append))).toEqual([]);
        since = ['--since', path];
      }
      expect((await openBackup(since[1]!)).manifest.parts).toHaveLength(4);
    } finally {
      isWriting = false;
      await writers;
    }
  });

  it('can be fixed on a node whose disk is full', async () => {
    const store = new CrashDisk({ seed: 1 });
    const node = await openTestNode({ store, hasRoom: async () => false });
    onTestFinished(() => node.close());
    await node.store.append(anAppend('ida', [anOrder('1')]), anyCall);
    store.failNextWrite('full');
    await expect(node.store.append(anAppend('ida', [anOrder('2')]), anyCall)).rejects.toMatchObject({
      code: 'STORAGE_FULL',
    });
    const path = join(await temporaryDirectory(), 'last');
    expect(await runBackup(node, [path])).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('1 event and'),
    });
    await checkedRowsOf(path);
  });
});

it('a cluster refuses a backup while it is restored, and gives backups and snapshots afterwards', async () => {
  const [source, target] = [await startedNode(2), await startedNode(1)];
  const directory = await temporaryDirectory();
  const [first, second, third] = ['first', 'second', 'third'].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ];
  for (let at = 0; at < 20; at++)
    await source.store.write(aWrite('ida', [{ name: 'cart', value: at }]), anyCall);
  await source.store.append(anAppend('ida', [anOrder('1')]), anyCall);
  await runBackup(source, [first]);

  const steps = new RestoreSteps(target);
  await steps.begin();
  await steps.send(await checkedRowsOf(first));
  const refused = await runBackup(target, [second]);
  expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(/being\s+restored/) });
  await steps.finish();

  expect((await runBackup(target, [second])).stdout).toContain('1 event and 1 value');
  const [part] = (await openBackup(second)).manifest.parts;
  expect(part).toMatchObject({
    restoredAtIndex: target.partitions[0]!.restoration.restoredAtIndex,
    indexBase: 1000,
  });
  expect(part!.versionsUntil).toBeGreaterThanOrEqual(1000);

  // The versions of the values are far ahead of the log's indexes now.
  await target.store.write(aWrite('ida', [{ name: 'note', value: 'call back' }]), anyCall);
  const snapshot = async (since?: MarkedPosition) => {
    const pieces = await collect(target.admin.snapshot({ partition: 0, since }, anyCall));
    const histories = pieces.flatMap((piece) => decodeHistories(piece.histories));
    const values = histories
      .flatMap((one) => one.values ?? [])
      .map(({ value }) => Buffer.from(value).toString());
    return { events: histories.flatMap(({ events }) => events).length, values };
  };
  expect(await snapshot()).toEqual({ events: 1, values: ['19', '"call back"'] });
  expect(await snapshot(part)).toEqual({ events: 0, values: ['19', '"call back"'] });
  await runBackup(target, [third, '--since', second]);
  expect((await checkedRowsOf(third)).filter(({ kind }) => kind === 'value')).toHaveLength(2);
});
