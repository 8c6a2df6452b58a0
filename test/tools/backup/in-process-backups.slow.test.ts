import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { NO_RIGHTS } from '../../../src/core/access/account.js';
import type { BackupMoment, OpenPart } from '../../../src/core/backup-admin.js';
import type { TakeRequest } from '../../../src/core/consumers.js';
import { streamOf } from '../../../src/partition/backup/backup-rows.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { openBackup } from '../../../src/tools/backup/repository/repository.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import { MAIL } from '../../support/consumed-node.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import { HurtStore, keysOf } from '../../support/hurt-store.js';
import { ManualClock } from '../../support/manual-clock.js';
import { MemoryCluster, type MemoryNode } from '../../support/memory-cluster.js';
import { backupAdminOf, checkedRowsOf, runBackup } from '../../support/node-backups.js';
import { anyCall, openTestNode, type TestNodeOptions } from '../../support/open-node.js';
import { raftOf } from '../../support/raft-node.js';
import { anAppend, anOrder, aRemove } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const CUSTOMERS = Array.from({ length: 40 }, (_, at) => `shopper-${at}`);

async function order(node: RingfoldNode, customerIds: readonly string[] = CUSTOMERS): Promise<void> {
  await Promise.all(customerIds.map((id) => node.store.append(anAppend(id, [anOrder('1')]), anyCall)));
}

async function nodeWithOrders(options: TestNodeOptions = {}): Promise<RingfoldNode> {
  const node = await openTestNode(options);
  onTestFinished(() => node.close());
  await order(node);
  return node;
}

async function newPath(): Promise<string> {
  return join(await temporaryDirectory(), 'backup');
}

/** The customer of each commit. */
async function ordersIn(directory: string): Promise<string[]> {
  const commits = (await checkedRowsOf(directory)).filter(({ kind }) => kind === 'commit');
  return commits.map((row) => streamOf(row).customerId).sort();
}

async function split(node: RingfoldNode, partition: number): Promise<void> {
  const count = node.record!.partitions.length;
  await node.admin.splitPartition({ partition });
  await waitUntil(
    () => node.record!.partitions.length > count && node.record!.splits.length === 0,
    'the split is done',
  );
}

function begin(node: RingfoldNode): Promise<BackupMoment> {
  return node.admin.backups.begin({ clusterId: node.record!.clusterId, fromHash: 0 }, anyCall);
}

function read(node: RingfoldNode, { momentId, parts }: BackupMoment, at: number) {
  return collect(
    node.admin.backups.read({ ...parts[at]!, clusterId: node.record!.clusterId, momentId }, anyCall),
  );
}

describe('a backup of one node', () => {
  it('has all partitions as they were when it began, although they are split meanwhile', async () => {
    const node = await nodeWithOrders({ settings: { partitions: 2 } });
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    const [first, second] = [await newPath(), await newPath()];
    let moments = 0;
    const onMoment = async () => {
      moments++;
      await order(node);
      await node.store.remove(aRemove(CUSTOMERS[0]!), anyCall);
      await split(node, 1);
    };
    expect(await runBackup(node, [first], { onMoment })).toMatchObject({ exitCode: 0, stderr: '' });
    expect(moments).toBe(1);
    expect(await ordersIn(first)).toEqual(CUSTOMERS.toSorted());

    // The rows of the removed customer, and of the customers who have left with the split, may still be stored.
    expect((await runBackup(node, [second, '--since', first])).stdout).toContain('39 events and 0 values');
    expect(await ordersIn(second)).toEqual([...CUSTOMERS.slice(1), ...CUSTOMERS.slice(1)].sort());
    const { parts } = (await openBackup(second)).manifest;
    expect(parts).toHaveLength(3);
  });

  it('has the accounts, in files that only the owner can read', async () => {
    const node = await nodeWithOrders();
    const accounts = await node.accounts.changeAccess(
      {
        kind: 'grant',
        name: 'admin',
        rights: { ...NO_RIGHTS, read: ['*'], operate: true, links: true, writeValues: ['cart'] },
        unmasks: false,
        token: { hash: 'ab'.repeat(16), validMs: 0 },
        commonName: '',
      },
      anyCall,
    );
    const path = await newPath();
    await runBackup(node, [path]);
    expect((await openBackup(path)).manifest).toMatchObject({
      format: 2,
      accounts,
      foundedPartitionCount: 4,
    });
    for (const name of await readdir(path)) expect((await stat(join(path, name))).mode & 0o077).toBe(0);
  });

  it('fails when another cluster takes the address', async () => {
    const [node, empty] = [await nodeWithOrders(), await openTestNode()];
    onTestFinished(() => empty.close());
    let asked = node;
    const replace = (partition: number) => {
      if (partition >= 2) asked = empty;
    };
    const admin = backupAdminOf(() => asked, {
      onItem: (_, partition) => replace(partition),
    });
    const directory = await temporaryDirectory();
    const result = await run(['backup', join(directory, 'one')], { adminAt: () => admin });
    expect(result).toMatchObject({ exitCode: 2, stdout: '' });
    expect(result.stderr).toContain(empty.record!.clusterId);
    expect(await readdir(directory)).toEqual([]);
  });

  it('is a full one if its base is of format 1', async () => {
    const node = await nodeWithOrders();
    const [before, after] = [await newPath(), await newPath()];
    const admin = backupAdminOf(() => node);
    await backUpInFormat1(admin, before);
    expect((await openBackup(before)).manifest.format).toBe(1);
    expect((await runBackup(node, [after, '--since', before])).stderr).toContain('a full one');
    expect((await openBackup(after)).manifest.since).toBeUndefined();
    expect(await ordersIn(after)).toEqual(CUSTOMERS.toSorted());
  });

  it('stops at a damaged row', async () => {
    const store = new HurtStore();
    await store.use((node) => order(node));
    await store.damage(keysOf(CUSTOMERS[3]!).commit(0));
    const directory = await temporaryDirectory();
    const { exitCode, stderr } = await store.use((node) => runBackup(node, [join(directory, 'one')]));
    expect(exitCode).not.toBe(0);
    expect(stderr).toMatch(/checksum\s+is\s+wrong/);
    expect(await readdir(directory)).toEqual([]);
  });

  it('sends a customer with many commits in small chunks', async () => {
    const node = await nodeWithOrders({ settings: { partitions: 1 } });
    const metadata = Buffer.from(JSON.stringify({ note: 'x'.repeat(5000) }));
    const append = () => node.store.append(anAppend('busy', [{ ...anOrder('1'), metadata }]), anyCall);
    await Promise.all(Array.from({ length: 200 }, append));
    const sizes = (await read(node, await begin(node), 0)).flatMap((item) =>
      item.kind === 'rows' ? item.rows.length : [],
    );
    expect(sizes.length).toBeGreaterThan(5);
    expect(Math.max(...sizes)).toBeLessThan(140_000);
  });
});

describe('the open moments of a node', () => {
  it('end when a reader leaves in the middle of a part', async () => {
    const node = await nodeWithOrders();
    const moment = await begin(node);
    const request = { ...moment.parts[0]!, clusterId: node.record!.clusterId, momentId: moment.momentId };
    for await (const _ of node.admin.backups.read(request, anyCall)) break;
    await expect(read(node, moment, 1)).rejects.toThrow('no longer has the moment');
  });

  it('are bounded, and end after a minute of silence unless they are kept', async () => {
    const clock = new ManualClock();
    const node = await nodeWithOrders({ clock });
    const moments: BackupMoment[] = [];
    while (moments.length < 8) moments.push(await begin(node));
    await expect(begin(node)).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
    const [kept, reading, silent] = moments as [BackupMoment, BackupMoment, BackupMoment];
    await clock.advance(59_000);
    await node.admin.backups.keep({ momentId: kept.momentId, nodeIds: [node.nodeId] }, anyCall);
    const first = await read(node, reading, 0);
    await expect(read(node, reading, 0)).rejects.toThrow('already');
    await clock.advance(2000);
    expect(await read(node, kept, 0)).toEqual(first);
    await read(node, reading, 1);
    await expect(read(node, silent, 0)).rejects.toThrow('silent for 60 s');
    await begin(node);
  });
});

describe('a backup of three nodes', () => {
  let cluster: MemoryCluster;
  /** It leads the first partition, and is never stopped. */
  let node: RingfoldNode;

  beforeAll(async () => {
    cluster = await MemoryCluster.start({ nodes: 3, settings: { partitions: 12 }, hasRealIo: true });
    await spreadLeaders();
    node = cluster.leaderOf(0)!.node;
    await order(node);
  });
  beforeEach(spreadLeaders);
  afterAll(() => cluster[Symbol.asyncDispose]());

  /** The cluster would do the same, but slowly. */
  async function spreadLeaders(): Promise<void> {
    await cluster.settled();
    const { node } = cluster.nodes[0]!;
    const { admin } = node;
    const { placement } = raftOf(node);
    const transfer = ([first]: readonly string[], partition: number) =>
      admin.transferLeader(partition, first!, anyCall).then(
        () => true,
        () => false,
      );
    await cluster.until(
      async () => !(await Promise.all(placement.current.map(transfer))).includes(false),
      'spreading leaders',
    );
    await cluster.settled();
  }

  /** Another node crashes after the first moment. Also returns the hash at which each moment began. */
  async function backUpWithCrash(target: string) {
    const starts: number[] = [];
    let crashed: MemoryNode | undefined;
    const result = await runBackup(node, [target], {
      async onMoment(parts) {
        if (starts.push(parts[0]!.start) > 1) return;
        crashed = cluster.byId(parts.find(({ nodeId }) => nodeId !== node.nodeId)!.nodeId);
        await cluster.crash(crashed);
      },
    });
    await cluster.restart(crashed!);
    return { ...result, starts };
  }

  it('outlasts a change of leader', async () => {
    const path = await newPath();
    const onMoment = vi.fn(async (parts: readonly OpenPart[]) => {
      const { partition } = parts.find(({ nodeId }) => nodeId !== node.nodeId)!;
      await node.admin.transferLeader(partition, node.nodeId, anyCall);
    });
    expect(await runBackup(node, [path], { onMoment })).toMatchObject({ exitCode: 0, stderr: '' });
    expect(onMoment).toHaveBeenCalledOnce();
    expect(await ordersIn(path)).toEqual(CUSTOMERS.toSorted());
  });

  it('takes the remaining partitions at a new moment after a crash', async () => {
    const path = await newPath();
    const { exitCode, starts } = await backUpWithCrash(path);
    expect(exitCode).toBe(0);
    expect(starts[1]).toBeGreaterThan(0);
    expect(await ordersIn(path)).toEqual(CUSTOMERS.toSorted());
  });

  it('begins anew after a crash if there are consumers, also in a pipe', async () => {
    const request: TakeRequest = {
      nodeId: node.nodeId,
      consumer: MAIL,
      start: { kind: 'beginning' },
      sessionId: 'worker',
      capacity: 1,
      waitMs: 100,
      receivedId: 0,
      isLeaving: false,
      doneIds: [],
    };
    await cluster.until(
      async () => (await node.consumers.takeEvents(request, anyCall)).length > 0,
      'consuming',
    );
    const piped = await backUpWithCrash('-');
    expect(piped).toMatchObject({
      exitCode: 0,
      starts: [0, 0],
      stderr: expect.stringContaining('begins anew'),
    });
    const verified = await run(['backup', 'verify', '-'], { stdin: piped.stdoutBytes });
    expect(verified).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('40 events') });
  });
});
