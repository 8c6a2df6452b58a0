import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { LIMITS } from '../../src/core/limits.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import type { RingfoldNode } from '../../src/service/node.js';
import * as jobs from '../support/job-rounds.js';
import { filesHolding } from '../support/leveldb-files.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import {
  anAppend,
  anOrder,
  appendIdOf,
  aRemove,
  aWrite,
  eventsOf,
  stateOf,
  valuesOf,
} from '../support/store-requests.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { storeInDirectory } from '../support/test-storage.js';
import { type Database, newDatabase, onEmbeddedEngine, openNode } from './engine.js';

let node: RingfoldNode;
let database: Database;
let nowMs = 0;
const clock = { ...systemClock, nowMs: () => nowMs };
beforeEach(async () => {
  nowMs = Date.now();
  database = newDatabase();
  node = await openNode({ database, clock });
});
afterEach(() => node.close());

const write = (...args: Parameters<typeof aWrite>) => node.store.write(aWrite(...args), anyCall);
const remove = (...args: Parameters<typeof aRemove>) => node.store.remove(aRemove(...args), anyCall);
const values = (customerId = 'ada') => valuesOf(node.store, customerId);

const orders = (...ids: string[]) => ({
  aggregateType: 'customer',
  expected: { kind: 'any' as const },
  events: ids.map((id) => anOrder(id)),
});

describe('values of a customer', () => {
  it('are put, read, replaced and deleted, and versions grow', async () => {
    const first = await write('ada', [{ name: 'cart', value: ['tea'] }]);
    const second = await write('ada', [
      { name: 'cart', value: ['tea', 'cup'] },
      { name: 'flag', value: true },
    ]);
    expect(second.valueVersion).toBeGreaterThan(first.valueVersion);
    const version = second.valueVersion;
    expect(await values()).toEqual({
      cart: { value: ['tea', 'cup'], version },
      flag: { value: true, version },
    });
    expect(await valuesOf(node.store, 'ada', { names: ['flag', 'none'] })).toEqual({
      flag: { value: true, version },
    });
    expect(await valuesOf(node.store, 'ada', { namesOnly: true })).toEqual({
      cart: { version },
      flag: { version },
    });
    await write('ada', [{ name: 'cart' }]);
    expect(Object.keys(await values())).toEqual(['flag']);
    expect(await values('bob')).toEqual({});
  });

  it('are put only at the version that is expected', async () => {
    const { valueVersion } = await write('ada', [{ name: 'cart', value: 1, expectedVersion: 0 }]);
    const conflict = (actualVersion: number | 'none') => ({
      code: 'REVISION_CONFLICT',
      details: { value: 'cart', actualVersion },
    });
    await expect(write('ada', [{ name: 'cart', value: 2, expectedVersion: 0 }])).rejects.toMatchObject(
      conflict(valueVersion),
    );
    await expect(write('bob', [{ name: 'cart', value: 2, expectedVersion: 5 }])).rejects.toMatchObject(
      conflict('none'),
    );
    await write('ada', [{ name: 'cart', value: 2, expectedVersion: valueVersion }]);
    expect(await values()).toMatchObject({ cart: { value: 2 } });
  });

  it('survive a restart, and a customer who has nothing else', async () => {
    await write('ada', [{ name: 'cart', value: 1 }]);
    await node.close();
    node = await openNode({ database, clock });
    expect(await values()).toMatchObject({ cart: { value: 1 } });
    expect((await stateOf(node.store, 'ada')).result.status).toBe('not_found');
  });

  it.each([
    ['no name', [{ name: '', value: 1 }], 'INVALID_ARGUMENT'],
    [
      'a name that is too long',
      [{ name: 'n'.repeat(LIMITS.valueNameBytesMax + 1), value: 1 }],
      'INVALID_ARGUMENT',
    ],
    ['one name twice', [{ name: 'a', value: 1 }, { name: 'a' }], 'INVALID_ARGUMENT'],
    ['too late an end', [{ name: 'a', value: 1, ttlMs: LIMITS.valueTtlMsMax + 1 }], 'INVALID_ARGUMENT'],
    ['half a millisecond', [{ name: 'a', value: 1, ttlMs: 0.5 }], 'INVALID_ARGUMENT'],
    ['a version that is none', [{ name: 'a', value: 1, expectedVersion: -1 }], 'INVALID_ARGUMENT'],
    ['nothing', [], 'INVALID_ARGUMENT'],
    ['too much', [{ name: 'a', value: 'x'.repeat(LIMITS.requestBytesMax) }], 'REQUEST_TOO_LARGE'],
  ])('are refused with %s', async (_, changes, code) => {
    await expect(write('ada', changes)).rejects.toMatchObject({ code });
    expect(await values()).toEqual({});
  });

  it('are so many at most', async () => {
    const some = (from: number, count: number) =>
      Array.from({ length: count }, (_, at) => ({ name: `value ${from + at}`, value: at }));
    await write('ada', some(0, LIMITS.valuesPerCustomerMax));
    await expect(write('ada', some(LIMITS.valuesPerCustomerMax, 1))).rejects.toMatchObject({
      code: 'REQUEST_TOO_LARGE',
    });
    await write('ada', some(0, 3));
    await write('ada', [{ name: 'value 0' }, { name: 'another', value: 1 }]);
    expect(Object.keys(await values())).toHaveLength(LIMITS.valuesPerCustomerMax);
  });

  it('that do not fit an answer are read by name', async () => {
    const large = 'x'.repeat(LIMITS.requestBytesMax - 10);
    for (const name of ['a', 'b', 'c', 'd']) await write('ada', [{ name, value: large }]);
    await expect(values()).rejects.toMatchObject({ code: 'REQUEST_TOO_LARGE' });
    expect(Object.keys(await valuesOf(node.store, 'ada', { names: ['b', 'd'] }))).toEqual(['b', 'd']);
    expect(Object.keys(await valuesOf(node.store, 'ada', { namesOnly: true }))).toHaveLength(4);
  });
});

describe('one write', () => {
  it('appends and changes values, all of it or nothing', async () => {
    const { streams, valueVersion } = await write('ada', [{ name: 'cart', value: 1 }], {
      streams: [orders('1', '2')],
    });
    expect(streams).toEqual([{ firstRevision: 0, lastRevision: 1, beganStream: true }]);
    const wrongValue = write('ada', [{ name: 'cart', value: 2, expectedVersion: 0 }], {
      streams: [orders('3')],
    });
    await expect(wrongValue).rejects.toMatchObject({ code: 'REVISION_CONFLICT' });
    const wrongRevision = write('ada', [{ name: 'cart', value: 2 }], {
      streams: [{ ...orders('3'), expected: { kind: 'exact', revision: 0 } }],
    });
    await expect(wrongRevision).rejects.toMatchObject({ code: 'REVISION_CONFLICT' });
    expect(await eventsOf(node.store, 'ada')).toHaveLength(2);
    expect(await values()).toEqual({ cart: { value: 1, version: valueVersion } });
  });

  it('goes to several aggregates, whose events have append ids of their own, and is known again', async () => {
    await node.close();
    node = await openNode({ database, clock, model: builtInModel });
    const appendId = appendIdOf(9);
    const both = { appendId, streams: [orders('1'), { ...orders('1', '2'), aggregateType: 'activity' }] };
    const first = await write('ada', [], both);
    expect(first.streams).toEqual([
      { firstRevision: 0, lastRevision: 0, beganStream: true },
      { firstRevision: 0, lastRevision: 1, beganStream: true },
    ]);
    await node.store.append(anAppend('ada', [anOrder('3')], { aggregateType: 'activity' }), anyCall);
    expect(await write('ada', [], both)).toEqual({ ...first, repeated: true });
    const ids = [
      ...(await eventsOf(node.store, 'ada')),
      ...(await eventsOf(node.store, 'ada', { aggregateType: 'activity' })),
    ].map((event) => Buffer.from(event.appendId).toString('hex'));
    expect(ids[0]).toBe(Buffer.from(appendId).toString('hex'));
    expect(ids[1]).toBe(ids[2]);
    expect(new Set(ids).size).toBe(3);
    await remove('ada', { aggregateType: 'activity' });
    expect(await write('ada', [], both)).toEqual({ ...first, repeated: true });
    expect(await eventsOf(node.store, 'ada', { aggregateType: 'activity' })).toEqual([]);
  });

  it('names each aggregate once', async () => {
    const twice = write('ada', [], { streams: [orders('1'), orders('2')] });
    await expect(twice).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });
});

describe('a retry', () => {
  const again = { appendId: appendIdOf(7) };

  it('gets the first answer while that is under way', async () => {
    const answers = await Promise.all([
      write('ada', [{ name: 'cart', value: 1 }], again),
      write('ada', [{ name: 'cart', value: 1 }], again),
    ]);
    expect(answers.map(({ repeated }) => repeated)).toEqual([false, true]);
    expect(answers[0].valueVersion).toBe(answers[1].valueVersion);
  });

  it('of a deletion does not delete a newer value', async () => {
    const drop = () => write('ada', [{ name: 'cart' }], again);
    await drop();
    await write('ada', [{ name: 'cart', value: 'new' }]);
    await drop();
    expect(await values()).toMatchObject({ cart: { value: 'new' } });
  });

  it('with another value is refused', async () => {
    await write('ada', [{ name: 'cart', value: 1 }], again);
    const other = write('ada', [{ name: 'cart', value: 2 }], again);
    await expect(other).rejects.toMatchObject({ code: 'APPEND_ID_REUSED' });
  });
});

describe('a removal', () => {
  it('takes the values of the customer, but not with one aggregate', async () => {
    await write('ada', [{ name: 'cart', value: 1 }], { streams: [orders('1')] });
    expect(await remove('ada', { aggregateType: 'customer' })).toMatchObject({
      removedStreams: 1,
      removedValues: 0,
    });
    expect(await values()).toMatchObject({ cart: { value: 1 } });
    expect(await remove('ada')).toMatchObject({ removedStreams: 0, removedValues: 1 });
    expect(await values()).toEqual({});
    expect(await remove('ada')).toMatchObject({ removedStreams: 0, removedValues: 0 });
    await node.store.append(anAppend('ada', [anOrder('2')]), anyCall);
    expect(await eventsOf(node.store, 'ada')).toMatchObject([{ revision: 1 }]);
  });
});

onEmbeddedEngine(() => {
  describe('values of a customer', () => {
    it('are read as they were at one moment, also while a batch is on its way to the disk', async () => {
      const directory = await temporaryDirectory();
      const onDisk = await openTestNode({ store: storeInDirectory(directory) });
      // Few names keep each read short, so that many reads meet each batch.
      const nameOf = (round: number) => `round ${round % 16}`;
      let isWriting = true;
      const writes = (async () => {
        for (let round = 0; round < 255; round++) {
          const changes = [
            { name: 'last', value: round },
            { name: nameOf(round), value: round },
          ];
          await onDisk.store.write(aWrite('ada', changes), anyCall);
        }
        isWriting = false;
      })();
      let reads = 0;
      while (isWriting) {
        const found = await valuesOf(onDisk.store, 'ada', {
          consistency: reads % 2 ? 'eventual' : 'linearizable',
        });
        if (found.last !== undefined) expect(found[nameOf(Number(found.last.value))]).toEqual(found.last);
        if (++reads % 10 === 0) await new Promise((resolve) => setImmediate(resolve));
      }
      await writes;
      expect(reads).toBeGreaterThan(100);
      await onDisk.close();
    });
  });

  describe('a value that has ended', () => {
    it.each([
      ['by itself', undefined],
      ['by a deletion', [{ name: 'seen' }]],
    ])('%s is in no file an hour later', async (_, deletion) => {
      let laterMs = 0;
      const directory = await temporaryDirectory();
      const onDisk = await openTestNode({
        store: storeInDirectory(directory),
        clock: { ...clock, monotonicMs: () => systemClock.monotonicMs() + laterMs },
      });
      const erase = async () => {
        for (const partition of onDisk.partitions)
          for (let run = 0; run < 3; run++) await jobs.erase(partition);
      };
      const secret = 'Zq8Xw3Kv7Bn2Lr5Tj';
      for (let at = 0; at < 20; at++)
        await onDisk.store.write(aWrite(`user-${at}`, [{ name: 'cart', value: `value-${at}` }]), anyCall);
      await onDisk.store.write(aWrite('ada', [{ name: 'seen', value: secret, ttlMs: 1000 }]), anyCall);
      if (deletion !== undefined) await onDisk.store.write(aWrite('ada', deletion), anyCall);
      nowMs += 1000;
      await Promise.all(onDisk.partitions.map((partition) => jobs.expire(partition)));
      expect(await valuesOf(onDisk.store, 'ada')).toEqual({});
      await erase();
      expect(await filesHolding(directory, [secret])).not.toEqual([]);
      laterMs = 3_600_000;
      await erase();
      expect(await filesHolding(directory, [secret])).toEqual([]);
      expect(await valuesOf(onDisk.store, 'user-8')).toMatchObject({ cart: { value: 'value-8' } });
      expect(onDisk.partitions.map(({ erasure }) => erasure.eraser.hasErasures)).not.toContain(true);
      await onDisk.close();
    });
  });

  describe('a removal', () => {
    it('leaves nothing of them in any file', async () => {
      const directory = await temporaryDirectory();
      const onDisk = await openTestNode({ store: storeInDirectory(directory) });
      const secret = 'Zq8Xw3Kv7Bn2Lr5Tj';
      const put = (customerId: string, value: string) =>
        onDisk.store.write(
          aWrite(customerId, [{ name: value, value }], { appendId: appendIdOf(1) }),
          anyCall,
        );
      for (let at = 0; at < 20; at++) await put(`user-${at}`, at === 7 ? secret : `value-${at}`);
      expect(await filesHolding(directory, [secret])).not.toEqual([]);
      const erase = async () => {
        for (const partition of onDisk.partitions) while ((await jobs.erase(partition)) > 0);
      };
      await onDisk.store.remove(aRemove('user-7'), anyCall);
      await erase();
      expect(await filesHolding(directory, [secret])).toEqual([]);
      // What is repeated late comes to the log again.
      expect(await put('user-7', secret)).toMatchObject({ repeated: true });
      await erase();
      expect(await filesHolding(directory, [secret])).toEqual([]);
      expect(await valuesOf(onDisk.store, 'user-8')).toMatchObject({ 'value-8': { value: 'value-8' } });
      await onDisk.close();
    });
  });
});
