import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { encodeCursor } from '../../src/codec/checkpoint.js';
import { customerModel, defineAggregate, z } from '../../src/core/model/index.js';
import { encodeKey } from '../../src/core/model/ordered-key.js';
import { groupOf } from '../../src/engines/raft/group-ids.js';
import type { Partition } from '../../src/partition/partition.js';
import { PartitionScope } from '../../src/partition/partition-scope.js';
import type { RingfoldNode } from '../../src/service/node.js';
import * as jobs from '../support/job-rounds.js';
import { filesHolding } from '../support/leveldb-files.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { raftOf } from '../support/raft-node.js';
import {
  anAppend,
  anEvent,
  anOrder,
  aRead,
  aRemove,
  eventsOf,
  orderIdsOf,
  stateOf,
} from '../support/store-requests.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { storeInDirectory } from '../support/test-storage.js';
import { type Database, newDatabase, onEmbeddedEngine, openNode } from './engine.js';

const cart = defineAggregate({
  type: 'cart',
  stateVersion: 1,
  initial: { items: 0 },
  events: { filled: { schema: z.strictObject({}), fold: ({ items }) => ({ items: items + 1 }) } },
});
const model = customerModel.withAggregates([cart]);

let node: RingfoldNode;
let database: Database;
beforeEach(async () => {
  database = newDatabase();
  node = await openNode({ database, model });
});
afterEach(() => node.close());

const append = (...args: Parameters<typeof anAppend>) => node.store.append(anAppend(...args), anyCall);
const remove = (...args: Parameters<typeof aRemove>) => node.store.remove(aRemove(...args), anyCall);

describe('a removal', () => {
  it('of a customer ends every stream, of a stream only that one', async () => {
    await append('ada', [anOrder('1')]);
    await append('ada', [anEvent('filled', {})], { aggregateType: 'cart' });
    expect(await remove('ada', { aggregateType: 'cart' })).toMatchObject({ removedStreams: 1 });
    expect((await stateOf(node.store, 'ada', { aggregateType: 'cart' })).result.status).toBe('removed');
    expect((await stateOf(node.store, 'ada')).result.status).toBe('found');
    await append('ada', [anEvent('filled', {})], { aggregateType: 'cart' });
    expect(await remove('ada')).toMatchObject({ removedStreams: 2 });
    expect((await stateOf(node.store, 'ada')).result.status).toBe('removed');
    expect(await remove('ada')).toMatchObject({ removedStreams: 0 });
    expect(await remove('nobody')).toMatchObject({ removedStreams: 0 });
  });

  it('keeps revisions from being used again', async () => {
    await append('ada', [anOrder('1'), anOrder('2')]);
    await remove('ada');
    const gone = { code: 'REVISION_CONFLICT', details: { actualRevision: 'none' } };
    for (const expected of [{ kind: 'stream_exists' }, { kind: 'exact', revision: 1 }] as const) {
      await expect(append('ada', [anOrder('3')], { expected })).rejects.toMatchObject(gone);
    }
    expect(await append('ada', [anOrder('3')], { expected: { kind: 'no_stream' } })).toMatchObject({
      firstRevision: 2,
    });
    expect(orderIdsOf(await eventsOf(node.store, 'ada'))).toEqual(['3']);
    expect((await stateOf(node.store, 'ada')).state.orders.placed).toBe(1);
    const early = await stateOf(node.store, 'ada', { asOf: { kind: 'revision', revision: 1 } });
    expect(early.result).toMatchObject({ status: 'removed', revision: 1 });
  });

  it('with an expected revision removes just that', async () => {
    await append('ada', [anOrder('1')]);
    const expecting = (expectedRevision: number) =>
      remove('ada', { aggregateType: 'customer', expectedRevision });
    await expect(expecting(1)).rejects.toMatchObject({
      code: 'REVISION_CONFLICT',
      details: { actualRevision: 0 },
    });
    expect(await expecting(0)).toMatchObject({ removedStreams: 1 });
    await expect(remove('ada', { expectedRevision: 0 })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });
});

onEmbeddedEngine(() => {
  const erase = async () => {
    for (const partition of node.partitions) await jobs.erase(partition);
  };

  const eraseWith = (partition: Partition, dropLog: () => Promise<boolean>) =>
    partition.erasure.round(Object.assign(partition.scope(), { dropLog }));

  describe('a removal', () => {
    it('never reuses a revision across repeated removals, erasures and restarts', async () => {
      for (let round = 0; round < 5; round++) {
        expect(await append('ada', [anOrder(`${round}`)])).toMatchObject({ firstRevision: round });
        await remove('ada');
        if (round % 2 === 0) await erase();
        await node.close();
        node = await openNode({ database, model });
        expect((await stateOf(node.store, 'ada')).result).toMatchObject({
          status: 'removed',
          revision: round,
        });
      }
    });

    it('does not disturb what is appended after it, whenever the old events are cleared', async () => {
      for (let i = 0; i < 20; i++) await append('ada', [anOrder(`old ${i}`)]);
      await stateOf(node.store, 'ada');
      await remove('ada');
      for (let i = 0; i < 20; i++) await append('ada', [anOrder(`new ${i}`)]);
      const { state } = await stateOf(node.store, 'ada');
      await erase();
      node.foldCache.clear();
      expect((await stateOf(node.store, 'ada')).state).toEqual(state);
      expect(state.orders.placed).toBe(20);
      expect(await eventsOf(node.store, 'ada')).toHaveLength(20);
    });

    it('while the stream is being read ends the reading with an error that says so', async () => {
      await append(
        'ada',
        Array.from({ length: 600 }, (_, i) => anOrder(`${i}`)),
      );
      await append(
        'ada',
        Array.from({ length: 600 }, (_, i) => anOrder(`${600 + i}`)),
      );
      const batches = node.store.read(aRead('ada', { limit: 1200 }), anyCall)[Symbol.asyncIterator]();
      expect((await batches.next()).value.events.length).toBeLessThan(1200);
      await remove('ada');
      await erase();
      const rest = (async () => {
        while (!(await batches.next()).done);
      })();
      await expect(rest).rejects.toMatchObject({ code: 'CUSTOMER_REMOVED' });
      expect(node.quarantined).toEqual([]);
    });
  });

  describe('clearing what was removed', () => {
    it('compacts a partition once, however many of its customers were removed', async () => {
      let compactions = 0;
      class CountingStore extends MemoryStore {
        override async compact() {
          compactions++;
        }
      }
      await node.close();
      node = await openTestNode({ store: new CountingStore(), settings: { partitions: 1 } });
      for (let i = 0; i < 50; i++) await append(`customer-${i}`, [anOrder('1')]);
      for (let i = 0; i < 50; i++) await remove(`customer-${i}`);
      expect(await jobs.erase(node.partitions[0]!)).toBe(50);
      // All ranges of rows, and the files that are left over.
      expect(compactions).toBe(2);
    });

    describe('with a late retry of what is removed', () => {
      const late = { appendId: new Uint8Array(16).fill(7) };
      const openWith = async (database: Database) => {
        await node.close();
        node = await openNode({ database, settings: { partitions: 1 } });
        return node.partitions[0]!;
      };

      it('does it once more when that came to the log while the log was being dropped', async () => {
        const partition = await openWith(newDatabase());
        await append('ada', [anOrder('1')], late);
        await remove('ada');
        const retryLate = async () => (await append('ada', [anOrder('1')], late)).repeated;
        expect(await eraseWith(partition, retryLate)).toBe(1);
        expect(await jobs.erase(partition)).toBe(1);
        expect(await jobs.erase(partition)).toBe(0);
        expect(partition.erasure.eraser.hasErasures).toBe(false);
      });

      it('does it after a restart, too', async () => {
        const one = newDatabase();
        const partition = await openWith(one);
        await append('ada', [anOrder('1')], late);
        await remove('ada');
        expect(await jobs.erase(partition)).toBe(1);
        await append('ada', [anOrder('1')], late);
        expect(await jobs.erase(await openWith(one))).toBe(1);
      });

      it('does it once more when that came to the log with what an index derived before', async () => {
        const partition = await openWith(newDatabase());
        await append('ada', [anOrder('1')]);
        const derivedAtIndex = partition.appliedIndex;
        await remove('ada');
        expect(await jobs.erase(partition)).toBe(1);
        const changed = {
          id: 'index/city/1',
          counter: 0,
          aggregateType: 'customer',
          isByCustomer: false,
        };
        const customers = [{ customerId: 'ada', keys: [encodeKey('Paris')], areAdded: false }];
        await raftOf(node)
          .groups.replicas.get(groupOf(partition.number))!
          .log!.propose(
            {
              kind: 'set',
              space: '',
              customerId: '',
              actor: '',
              stampedAtMs: 0,
              dropped: [],
              cursor: encodeCursor({ fromIndex: derivedAtIndex, sentEvents: 0 }),
              derivedAtIndex,
              keepers: [{ ...changed, fingerprint: '', customers, totals: [] }],
            },
            anyCall,
          );
        expect(await jobs.erase(partition)).toBe(1);
        expect(await jobs.erase(partition)).toBe(0);
      });

      it('does nothing while the log cannot be dropped, and forgets nothing', async () => {
        const partition = await openWith(newDatabase());
        await append('ada', [anOrder('1')], late);
        await remove('ada');
        expect(await eraseWith(partition, async () => false)).toBe(0);
        expect(partition.erasure.eraser.hasErasures).toBe(true);
        expect(await jobs.erase(partition)).toBe(1);
      });
    });

    it('stops in between when told to, and goes on the next time', async () => {
      await node.close();
      const small = newDatabase();
      node = await openNode({ database: small, settings: { partitions: 1 } });
      for (let i = 0; i < 5; i++) await append(`customer-${i}`, [anOrder('1')]);
      for (let i = 0; i < 5; i++) await remove(`customer-${i}`);
      const partition = node.partitions[0]!;
      let scans = 0;
      const scope = new PartitionScope(partition.copy, {
        name: 'erasure',
        signal: partition.copy.signal,
        ignoresRestore: true,
        nextRound: async () => undefined,
        attempts: () => ({ fail() {}, end() {} }),
        observe: (operation) =>
          operation === 'scan' && ++scans > 20 ? Promise.reject(new Error('stopped')) : undefined,
      });
      await expect(partition.erasure.round(scope)).rejects.toThrow('stopped');
      await node.close();
      node = await openNode({ database: small, settings: { partitions: 1 } });
      expect(await jobs.erase(node.partitions[0]!)).toBe(5);
    });
  });

  describe('after a removal', () => {
    it('nothing of the events and the state is left in any file, and others are untouched', async () => {
      const directory = await temporaryDirectory();
      const onDisk = await openTestNode({ store: storeInDirectory(directory), model });
      const secret = 'Zq8Xw3Kv7Bn2Lr5Tj';
      for (let i = 0; i < 30; i++) {
        await onDisk.store.append(anAppend(`user-${i}`, [anOrder(i === 7 ? secret : `order-${i}`)]), anyCall);
        for (let more = 0; more < 9; more++) {
          await onDisk.store.append(
            anAppend(`user-${i}`, [anOrder(i === 7 ? `${secret}-${more}` : `${more}`)]),
            anyCall,
          );
        }
        await stateOf(onDisk.store, `user-${i}`);
      }
      expect(await filesHolding(directory, [secret])).not.toEqual([]);
      await onDisk.store.remove(aRemove('user-7'), anyCall);
      let erased = 0;
      for (const partition of onDisk.partitions) erased += await jobs.erase(partition);
      expect(erased).toBe(1);
      expect(await filesHolding(directory, [secret])).toEqual([]);
      for (let i = 0; i < 30; i++) {
        if (i !== 7) expect((await stateOf(onDisk.store, `user-${i}`)).state.orders.placed).toBe(10);
      }
      await onDisk.close();
    });
  });
});
