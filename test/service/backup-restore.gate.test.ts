import * as fc from 'fast-check';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { sha256Digest } from '../../src/adapters/sha256-digest.js';
import { decodeCommit, encodeCommit } from '../../src/codec/rows.js';
import { type Account, NO_RIGHTS, rightLists } from '../../src/core/access/account.js';
import { ANONYMOUS } from '../../src/core/access/authentication-gate.js';
import type { CustomerStore } from '../../src/core/customer-store.js';
import { CLUSTER_GROUP, groupOf } from '../../src/engines/raft/group-ids.js';
import { hexText, NO_BYTES, utf8Bytes } from '../../src/lib/binary/bytes.js';
import { timedUuid } from '../../src/lib/uuid/uuid.js';
import { type BackupRow, packRows } from '../../src/partition/backup/backup-rows.js';
import { RESTORED_ROWS_MAX } from '../../src/partition/restore/restored-rows.js';
import { sleep } from '../../src/ports/clock.js';
import { EPOCH_MS } from '../sim/sim-clock.js';
import { collect } from '../support/collect.js';
import * as jobs from '../support/job-rounds.js';
import { MemoryCluster, type MemoryNode } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { type RaftNodeSettings, raftOf } from '../support/raft-node.js';
import { backupRowsOf, RestoreSteps } from '../support/restored-rows.js';
import { seededRandom } from '../support/seeds.js';
import {
  aGet,
  anAppend,
  anOrder,
  aRemove,
  aSubscription,
  aWrite,
  eventsOf,
  orderIdOf,
  stateOf,
  valuesOf,
} from '../support/store-requests.js';

const CUSTOMERS = Array.from({ length: 24 }, (_, at) => `guest-${at}`);
/** It begins with its time, so a partition can take it for new without a look at its rows. */
const TIMED_ID = timedUuid(seededRandom.uuid(), EPOCH_MS);
const FIRST_ORDER = anAppend('guest-0', [anOrder('first')], { appendId: TIMED_ID });
const OPERATOR: Account = {
  name: 'keeper',
  rights: { ...NO_RIGHTS, ...rightLists(() => ['*']), operate: true },
  tokens: [{ hash: hexText(sha256Digest(utf8Bytes('secret'))), expiresAtMs: 0 }],
  commonName: '',
};
const CLOSED = { code: 'UNAVAILABLE', message: expect.stringContaining('is being restored') };

let rows: BackupRow[];
let backedUpAtMs: number;
const clusters: MemoryCluster[] = [];

async function start(nodes: number, settings: Partial<RaftNodeSettings> = {}) {
  const cluster = await MemoryCluster.start({ nodes, settings: { partitions: 3, ...settings } });
  clusters.push(cluster);
  const member = cluster.nodes[0]!;
  return { cluster, member, store: member.node.store, restore: new RestoreSteps(member) };
}

const stopAll = () => Promise.all(clusters.splice(0).map((cluster) => cluster[Symbol.asyncDispose]()));

beforeAll(async () => {
  const { member, store } = await start(1, { partitions: 2 });
  await store.append(FIRST_ORDER, anyCall);
  for (const id of CUSTOMERS)
    await store.append(anAppend(id, [anOrder(`${id}.a`), anOrder(`${id}.b`)]), anyCall);
  await store.write(aWrite('guest-1', [{ name: 'seat', value: '12A' }]), anyCall);
  await store.write(aWrite('guest-2', [{ name: 'code', value: 4711, ttlMs: 1 }]), anyCall);
  rows = await backupRowsOf(member);
  backedUpAtMs = member.clock.nowMs();
  await stopAll();
});
afterEach(stopAll);
afterAll(() => vi.restoreAllMocks());

const EVENT_COUNT = 2 * CUSTOMERS.length + 1;

async function expectAllOrders(store: CustomerStore): Promise<void> {
  const counts = await Promise.all(
    CUSTOMERS.map(async (id) => (await stateOf(store, id)).state.orders.placed),
  );
  expect(counts).toEqual(CUSTOMERS.map((_, at) => (at === 0 ? 3 : 2)));
}

describe('a cluster that is being restored', () => {
  it('answers no call until the finish, also after a restart, and then forgets that it was empty', async () => {
    const { cluster, member, restore } = await start(1);
    await restore.begin();
    await restore.send(rows.slice(0, 30));
    await cluster.stop(member);
    await cluster.restart(member);
    const { store, queries } = member.node;
    const calls = [
      () => store.get(aGet('guest-1', { consistency: 'eventual' }), anyCall),
      () => eventsOf(store, 'guest-1'),
      () => valuesOf(store, 'guest-1'),
      () => store.append(anAppend('newcomer', [anOrder('early')]), anyCall),
      () => store.write(aWrite('guest-1', [{ name: 'seat', value: '1A' }]), anyCall),
      () => store.remove(aRemove('guest-1'), anyCall),
      () => collect(store.export({ after: NO_BYTES }, anyCall)),
      () => collect(member.node.admin.snapshot({ partition: 0 }, anyCall)),
      () =>
        queries.find(
          { index: undefined, keys: {}, limit: 10, pageToken: '', isDescending: false },
          { ...anyCall, deadlineMs: member.clock.monotonicMs() + 200 },
        ),
    ];
    for (const call of calls) await expect(async () => await call()).rejects.toMatchObject(CLOSED);
    await new RestoreSteps(member).all(rows);
    await expectAllOrders(store);
  });

  it('shows every event to those who have looked at it while it was empty', async () => {
    const { member, store, restore } = await start(1);
    for (const id of CUSTOMERS)
      expect(await store.get(aGet(id), anyCall)).toMatchObject({ status: 'not_found' });
    const watch = member.node.watches.open(() => undefined);
    watch.begin(7, aGet('guest-3'));
    const steps = store.subscribe(aSubscription(), anyCall)[Symbol.asyncIterator]();
    let { checkpoint } = (await steps.next()).value;
    await restore.all(rows);
    expect(watch.takeEnded()).toEqual([7]);
    await expectAllOrders(store);

    const orderIds: string[] = [];
    let following = steps;
    while (orderIds.length < EVENT_COUNT) {
      const step = await following.next().catch(() => undefined);
      if (step === undefined) {
        const resumed = aSubscription({ start: { kind: 'checkpoint', checkpoint } });
        following = store.subscribe(resumed, anyCall)[Symbol.asyncIterator]();
        continue;
      }
      orderIds.push(...step.value.events.map(orderIdOf));
      ({ checkpoint } = step.value);
    }
    await following.return?.();
    expect(new Set(orderIds).size).toBe(EVENT_COUNT);
  });

  it('splits a partition only when it is open again, and the new one knows of the restore', async () => {
    const { cluster, member, store, restore } = await start(1, { partitions: 1 });
    const splitting = member.node.admin.splitPartition({ partition: 0 });
    await restore.begin();
    await splitting;
    await member.node.admin.splitPartition({ partition: 0, atHash: 2 ** 30 }).catch(() => undefined);
    await restore.all(rows);
    await cluster.until(() => member.node.record!.splits.length === 0, 'the splits');
    await cluster.settled();
    await expectAllOrders(store);
    expect(member.node.partitions.length).toBeGreaterThan(1);
    for (const { restoration } of member.node.partitions) expect(restoration.indexBase).toBe(1000);
  });

  it('refuses another restore, and a finish without a beginning', async () => {
    const { member, restore } = await start(1);
    const other = new RestoreSteps(member, 'tuesday');
    await expect(other.finish([OPERATOR])).rejects.toThrow('this restore is not under way');
    await restore.begin();
    await expect(other.begin()).rejects.toThrow('another restore into this cluster has begun');
    await expect(other.send(rows)).rejects.toThrow('this restore is not under way');
    const masked = { ...OPERATOR, rights: { ...OPERATOR.rights, operate: false } };
    await expect(restore.finish([masked])).rejects.toThrow('none of the accounts has --operate');
    expect(member.node.record!.accounts).toEqual([]);
    await restore.all(rows);
    await expect(other.begin()).rejects.toThrow('the cluster has data already');
  });

  it('opens by itself when the command has died after the finish was agreed on', async () => {
    const { cluster, member, restore } = await start(1);
    await restore.begin();
    await restore.send(rows);
    for (const partition of member.node.partitions) {
      const take = partition.restoreBackup.bind(partition);
      vi.spyOn(partition, 'restoreBackup').mockImplementation((step, context) =>
        step.kind === 'open' ? Promise.reject(new Error('killed')) : take(step, context),
      );
    }
    await expect(restore.finish()).rejects.toThrow('killed');
    await cluster.stop(member);
    await cluster.restart(member);
    await cluster.until(
      () => member.node.partitions.every(({ restoration }) => !restoration.isClosed),
      'opening',
    );
    await expectAllOrders(member.node.store);
  });
});

describe('a cluster with data', () => {
  it('is left open and unchanged, however late the data comes', async () => {
    const outcomes = new Set<string>();
    for (const delayMs of [0, 0.25, 0.5, 0.75, 1.25, 2, 3.25, 50]) {
      const { cluster, store, restore } = await start(1);
      const begun = restore.begin().then(
        () => 'begun',
        (error: Error) => error.message,
      );
      if (delayMs > 0) await sleep(cluster.clock, delayMs);
      const appended = await store
        .append(anAppend('guest-5', [anOrder('own')]), anyCall)
        .catch(() => undefined);
      outcomes.add(appended === undefined ? 'closed first' : 'appended first');
      if (appended === undefined) expect(await begun).toBe('begun');
      else {
        expect(await begun).toContain('the cluster has data already');
        for (const id of CUSTOMERS) await store.append(anAppend(id, [anOrder('next')]), anyCall);
      }
    }
    expect(outcomes.size).toBe(2);
  });

  it('may have had a restore of an empty backup', async () => {
    const { member, store, restore } = await start(1);
    await new RestoreSteps(member, 'empty').all([]);
    await restore.all(rows);
    await expectAllOrders(store);
  });
});

describe('a restored cluster', () => {
  it('knows append ids that begin with their time, and their events, also after a restart', async () => {
    const { cluster, member, restore } = await start(1);
    await restore.all(rows);
    for (const isRestarted of [false, true]) {
      if (isRestarted) await cluster.stop(member).then(() => cluster.restart(member));
      const { store } = member.node;
      expect(await store.append(FIRST_ORDER, anyCall)).toMatchObject({ repeated: true, firstRevision: 0 });
      const reused = store.append({ ...FIRST_ORDER, events: [anOrder('another')] }, anyCall);
      await expect(reused).rejects.toMatchObject({ code: 'APPEND_ID_REUSED' });
    }
  });

  it('deletes values whose time is over, and gives out higher versions than the old one', async () => {
    const { member, store, restore } = await start(1);
    // Every cluster's clock starts at the same time.
    await sleep(member.clock, backedUpAtMs + 1 - member.clock.nowMs());
    for (const partition of member.node.partitions) await jobs.expire(partition);
    await restore.all(rows);
    expect(await valuesOf(store, 'guest-2')).toHaveProperty('code');
    for (const partition of member.node.partitions) await jobs.expire(partition);
    expect(await valuesOf(store, 'guest-2')).toEqual({});
    await store.write(aWrite('guest-1', [{ name: 'seat', value: '1A' }]), anyCall);
    expect((await valuesOf(store, 'guest-1')).seat!.version).toBeGreaterThan(1000);
  });
});

describe('rows that no backup has', () => {
  it('are refused, and leave the cluster fit for the right ones', async () => {
    const { member, store, restore } = await start(1);
    await restore.begin();
    const commit = rows.find(({ kind }) => kind === 'commit')!;
    const withEvent = (change: object) => {
      const decoded = decodeCommit(commit.value);
      return {
        ...commit,
        value: encodeCommit({ ...decoded, events: [{ ...decoded.events[0]!, ...change }] }),
      };
    };
    const elsewhere = rows.at(-1)!;
    const refused = (packed: Uint8Array) =>
      expect(restore.sendPacked(commit.hash, packed)).rejects.toMatchObject({
        code: 'INVALID_ARGUMENT',
        message: expect.stringMatching(/^these are not the rows of a backup: (?!.*private)/),
      });
    for (const row of [
      withEvent({ data: utf8Bytes('private, and no JSON') }),
      withEvent({ occurredAtMs: -(2 ** 53) }),
      { ...commit, value: NO_BYTES },
      { ...commit, key: Buffer.concat([commit.key.subarray(0, -8), Buffer.alloc(8, 0xff)]) },
      { ...elsewhere, key: Buffer.concat([commit.key.subarray(0, 4), elsewhere.key.subarray(4, -1)]) },
      elsewhere,
    ])
      await refused(packRows([row]));
    await refused(packRows(new Array(RESTORED_ROWS_MAX + 1).fill(commit)));
    for (const row of rows.filter(({ kind }, at) => rows.findIndex((one) => one.kind === kind) === at)) {
      const wrongs = [
        { ...row, key: row.key.subarray(0, -1) },
        { ...row, key: Buffer.concat([row.key, Buffer.of(0)]) },
        { ...row, value: Buffer.of(0x0a, 0xff) },
      ];
      for (const wrong of wrongs)
        await expect(restore.sendPacked(row.hash, packRows([wrong]))).rejects.toThrow(
          'not the rows of a backup',
        );
    }
    const noise = fc.uint8Array({ minLength: 1, maxLength: 60 });
    await fc.assert(
      fc.property(noise, async (bytes) => void (await refused(bytes))),
      { numRuns: 200 },
    );
    await restore.all(rows);
    await expectAllOrders(store);
    expect(member.node.quarantined).toEqual([]);
  });
});

describe('a restore into three nodes', () => {
  const leadsNothing = (cluster: MemoryCluster, member: MemoryNode) =>
    raftOf(member.node).groups.replicas.get(CLUSTER_GROUP)?.isLeader !== true &&
    cluster.leaderOf(0) !== member;

  it.each([
    ['its log', 1024 * 1024],
    ['a snapshot', 1],
  ])('survives the death of a leader, which catches up by %s', async (_, logTailBytesPerPartition) => {
    const { cluster } = await start(3, { partitions: 1, logTailBytesPerPartition });
    const leader = cluster.leaderOf(0)!;
    const follower = cluster.nodes.find((member) => member !== leader)!;
    const { node } = follower;
    const restore = new RestoreSteps(follower);
    await restore.begin();
    const sent = restore.send(rows);
    await cluster.crash(leader);
    await sent;
    await restore.finish();
    // The returning replica applies these before the restored rows are in its store.
    expect(await node.store.append(FIRST_ORDER, anyCall)).toMatchObject({ repeated: true });
    await node.store.append(anAppend('guest-4', [anOrder('later')]), anyCall);
    await node.store.remove(aRemove('guest-6'), anyCall);
    await cluster.restart(leader);
    await cluster.replicasAgree();
    await cluster.until(() => leader.node.partitions[0]?.restoration.isClosed === false, 'opening');
    const { state } = await stateOf(leader.node.store, 'guest-4', { consistency: 'eventual' });
    expect(state.orders.placed).toBe(3);
  });

  it('is not readable at a node that has not yet learned of the accounts', async () => {
    const { cluster } = await start(3, { partitions: 1 });
    const lagging = cluster.nodes.find((member) => leadsNothing(cluster, member))!;
    const { replicas } = raftOf(lagging.node).groups;
    const deaf = vi.spyOn(replicas.get(CLUSTER_GROUP)!.log!, 'step').mockImplementation(() => undefined);
    await new RestoreSteps(cluster.leaderOf(0)!).all(rows, [OPERATOR]);
    await cluster.until(() => lagging.node.partitions[0]!.restoration.published.phase === 'open', 'the log');
    expect(replicas.get(groupOf(0))!.isLeader).toBe(false);
    expect(lagging.node.gate.admit({ isLocal: true })).toBe(ANONYMOUS);

    const { store } = lagging.node;
    const anybody = { ...anyCall, principal: ANONYMOUS };
    for (const consistency of ['eventual', 'linearizable'] as const) {
      const lookup = async () => await store.get(aGet('guest-1', { consistency }), anybody);
      await expect(lookup).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    }
    await expect(collect(store.export({ after: NO_BYTES }, anybody))).rejects.toMatchObject({
      code: 'UNAVAILABLE',
    });
    deaf.mockRestore();
    await cluster.until(() => lagging.node.gate.accounts.length === 1, 'the accounts');
    expect(lagging.node.gate.admit({ authorization: 'Bearer secret' })).toBe('keeper');
    await expectAllOrders(store);
  });
});
