import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { MemoryStore } from '../../../../src/adapters/memory/memory-store.js';
import { customerHash, HASH_SPACE_SIZE } from '../../../../src/core/hash.js';
import { createModel, customer, defineIndex } from '../../../../src/core/model/index.js';
import { groupOf } from '../../../../src/engines/raft/group-ids.js';
import type { Partition } from '../../../../src/partition/partition.js';
import { customerAddress, ROW_KINDS, type RowKind, replicaKey } from '../../../../src/partition/rows/keys.js';
import {
  type ByteRange,
  type RowScan,
  type ScanOptions,
  StoreError,
} from '../../../../src/ports/key-value-store.js';
import type { RingfoldNode } from '../../../../src/service/node.js';
import { ConsumedNode } from '../../../support/consumed-node.js';
import { aHistory } from '../../../support/histories.js';
import * as jobs from '../../../support/job-rounds.js';
import { anyCall, openTestNode } from '../../../support/open-node.js';
import { damage, damageAll } from '../../../support/rows.js';
import { anAppend, anEvent, anOrder, aWrite, eventsOf, orderIdsOf } from '../../../support/store-requests.js';
import { flushTo, openWithoutLog } from '../../../support/test-storage.js';
import { waitUntil } from '../../../support/wait-until.js';

const byEmail = defineIndex({
  name: 'email',
  version: 1,
  of: customer,
  keys: ({ profile }) => [profile.email],
});
const model = createModel([customer], [byEmail]);

const CUSTOMERS = Array.from({ length: 20 }, (_, at) => `c${at}`);
/** It goes to the new partition. */
const LEAVING = CUSTOMERS.find((customerId) => customerHash('', customerId) >= HASH_SPACE_SIZE / 2)!;
const ADDRESS = customerAddress('', LEAVING, customerHash('', LEAVING));
const DAMAGED = { code: 'STORAGE_DAMAGED' };

/** Fails a read or holds a scan when it is told to. */
class FaultyStore extends MemoryStore {
  failsOnce: ((key: Uint8Array) => boolean) | undefined;
  private readonly holds = new Map<number, (letGo: () => void) => void>();

  override getSync(key: Uint8Array): Uint8Array | undefined {
    if (!this.failsOnce?.(key)) return super.getSync(key);
    this.failsOnce = undefined;
    throw new StoreError('failed', 'Input/output error');
  }

  override scan(range: ByteRange, options?: ScanOptions): RowScan {
    const scan = super.scan(range, options);
    const kind = range.start[1]!;
    const onHeld = this.holds.get(kind);
    if (onHeld === undefined) return scan;
    this.holds.delete(kind);
    const mayGoOn = new Promise<void>(onHeld);
    return { next: (rowsMax) => mayGoOn.then(() => scan.next(rowsMax)), close: () => scan.close() };
  }

  /** Resolves when the next scan of such rows has begun; that waits until the result is called. */
  holdScan(kind: RowKind): Promise<() => void> {
    return new Promise((resolve) => this.holds.set(ROW_KINDS[kind], resolve));
  }
}

/** Its node has no write-ahead log, so every row is read from here. */
let store: FaultyStore;
let node: RingfoldNode;
let partition: Partition;

beforeEach(async () => {
  store = new FaultyStore();
  node = await openTestNode({ store, openStorage: openWithoutLog, model, settings: { partitions: 1 } });
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
  for (const customerId of CUSTOMERS) await order(customerId, 'first');
  partition = node.partitions[0]!;
});
afterEach(() => node.close());

const order = (customerId: string, orderId: string) =>
  node.store.append(anAppend(customerId, [anOrder(orderId)]), anyCall);
const findAna = () =>
  node.queries.find(
    { index: 'email', keys: { equals: 'ana@example.com' }, limit: 1, pageToken: '', isDescending: false },
    anyCall,
  );
const splitDone = () => waitUntil(() => node.record!.splits.length === 0, 'the split is done');

/** A failed read stops the replica, which is opened anew a while later. */
async function stopReplica(newCustomerId: string): Promise<void> {
  store.failsOnce = (key) => key[1] === ROW_KINDS.customer;
  await expect(order(newCustomerId, 'refused')).rejects.toThrow('Input/output error');
}

describe('a split on a disk that fails', () => {
  it('does not use a copy that ended while its replica was being opened anew', async () => {
    // Keepers are copied last, and the log is read when a replica is opened.
    const copying = store.holdScan('keepers');
    await node.admin.splitPartition({ partition: 0 });
    const endCopy = await copying;
    const opening = store.holdScan('entry');
    await stopReplica('new-1');
    const endOpening = await opening;
    const { copy } = partition.splitting;
    endCopy();
    await waitUntil(() => copy!.isComplete || partition.splitting.copy !== copy, 'the copy has ended');
    const copyingAgain = store.holdScan('keepers');
    endOpening();
    const endSecondCopy = await copyingAgain;
    await order(LEAVING, 'acknowledged');
    // The next replica would find the first copy on disk.
    const second = node.partitions[0]!;
    await stopReplica('new-2');
    await waitUntil(() => second.copy.isRetired, 'the replica is opened anew');
    endSecondCopy();
    await splitDone();
    expect(orderIdsOf(await eventsOf(node.store, LEAVING))).toEqual(['first', 'acknowledged']);
  });

  it('opens the new partition although a read of its place has failed', async () => {
    const place = replicaKey(groupOf(1));
    store.failsOnce = (key) => Buffer.compare(key, place) === 0 && partition.range.end < HASH_SPACE_SIZE;
    await node.admin.splitPartition({ partition: 0 });
    await splitDone();
    expect(store.failsOnce).toBeUndefined();
    expect(await order(LEAVING, 'second')).toMatchObject({ firstRevision: 1 });
  });
});

describe('a partition is quarantined for a damaged row', () => {
  it('of a customer who has left with a split', async () => {
    // Folded states are not copied, so only the clearing reads this row.
    await damage(store, partition.keys.foldedState(ADDRESS, 'unread'));
    await node.admin.splitPartition({ partition: 0 });
    await waitUntil(() => node.partitions.length === 2, 'the partition is split');
    // The node may have begun by itself.
    await Promise.allSettled([jobs.erase(partition)]);
    expect(partition.quarantine?.code).toBe('STORAGE_DAMAGED');
  });

  it('of an index', async () => {
    await node.store.append(anAppend('ana', [anEvent('registered', { email: 'ana@example.com' })]), anyCall);
    await findAna();
    await damageAll(store, partition.keys.all('posting'));
    await expect(findAna()).rejects.toMatchObject(DAMAGED);
    expect(partition.quarantine).toBeDefined();
  });

  it('that a restore reads to find whose removal it has', async () => {
    await damage(store, partition.keys.customer(ADDRESS));
    const history = aHistory('', { customerHash: ADDRESS.hash, customerDigest: new Uint8Array(16) });
    await expect(node.store.restore(history, anyCall)).rejects.toMatchObject(DAMAGED);
    expect(partition.quarantine).toBeDefined();
  });

  it('that says when a value expires', async () => {
    await damage(store, partition.keys.expiry(ADDRESS, 'later', Number.MAX_SAFE_INTEGER));
    await Promise.allSettled([
      node.store.write(aWrite(LEAVING, [{ name: 'code', value: 'x', ttlMs: 1 }]), anyCall),
    ]);
    await waitUntil(() => partition.quarantine !== undefined, 'the damage is found');
    expect(partition.quarantine!.code).toBe('STORAGE_DAMAGED');
  });

  it('of events that a consumer is to get', async () => {
    const disk = new MemoryStore();
    const consumed = await ConsumedNode.open({ store: disk });
    await consumed.append('ana');
    await flushTo(disk);
    await damageAll(disk, consumed.node.partitions[0]!.keys.all('commit'));
    // Until then the event is in memory.
    await consumed.restart({ store: disk });
    const partition = consumed.node.partitions[0]!;
    await Promise.allSettled([consumed.ask()]);
    await waitUntil(() => partition.quarantine !== undefined, 'the damage is found');
    expect(partition.quarantine).toMatchObject(DAMAGED);
  });
});
