import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CheckedStorage } from '../../src/adapters/checked-storage.js';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import { encodeFounding } from '../../src/codec/rows.js';
import { LIMITS } from '../../src/core/limits.js';
import { builtInModel } from '../../src/core/model/built-in-model.js';
import { FOUNDING_KEY } from '../../src/partition/rows/keys.js';
import type { RingfoldNode } from '../../src/service/node.js';
import * as jobs from '../support/job-rounds.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { anOrder, appendIdOf, aRemove, aWrite, valuesOf } from '../support/store-requests.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { storeInDirectory } from '../support/test-storage.js';

let node: RingfoldNode;
let store: MemoryStore;
let nowMs = 0;
const clock = { ...systemClock, nowMs: () => nowMs };
beforeEach(async () => {
  nowMs = Date.now();
  store = new MemoryStore();
  node = await openTestNode({ store, clock });
});
afterEach(() => node.close());

const write = (...args: Parameters<typeof aWrite>) => node.store.write(aWrite(...args), anyCall);
const values = (customerId = 'ada') => valuesOf(node.store, customerId);
const orders = (...ids: string[]) => ({
  ...{ aggregateType: 'customer', expected: { kind: 'any' as const } },
  events: ids.map((id) => anOrder(id)),
});

describe('values of a customer', () => {
  it('are read as they were at one moment, also while a batch is on its way to the disk', async () => {
    const directory = await temporaryDirectory();
    const onDisk = await openTestNode({ store: storeInDirectory(directory) });
    let isWriting = true;
    const writes = (async () => {
      for (let round = 0; round < LIMITS.valuesPerCustomerMax - 1; round++) {
        const changes = [
          { name: 'last', value: round },
          { name: `round ${round}`, value: round },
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
      if (found.last !== undefined) expect(found[`round ${found.last.value}`]).toEqual(found.last);
      if (++reads % 10 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    await writes;
    expect(reads).toBeGreaterThan(100);
    await onDisk.close();
  });
});

it('a cluster that has not been upgraded yet refuses values, and appends as ever', async () => {
  const old = new MemoryStore();
  const { storage } = await CheckedStorage.open(old, { unmergedSizeBytesMax: 1024 });
  const batch = storage.batch();
  const founding = { clusterId: 'c', nodeId: 'n', partitionCount: 4, foundedAtMs: 1 };
  batch.put(FOUNDING_KEY, encodeFounding(founding));
  await storage.commit(batch);
  await node.close();
  node = await openTestNode({ store: old, model: builtInModel });
  const refusal = { code: 'INVALID_ARGUMENT', message: expect.stringContaining('ringfold upgrade') };
  await expect(write('ada', [{ name: 'cart', value: 1 }])).rejects.toMatchObject(refusal);
  const two = [orders('1'), { ...orders('1'), aggregateType: 'activity' }];
  await expect(write('ada', [], { streams: two })).rejects.toMatchObject(refusal);
  expect(await write('ada', [], { streams: [orders('1')] })).toMatchObject({
    streams: [{ firstRevision: 0 }],
  });
  expect(await values()).toEqual({});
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
    expect(await filesWith(directory, secret)).not.toEqual([]);
    laterMs = 3_600_000;
    await erase();
    expect(await filesWith(directory, secret)).toEqual([]);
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
      onDisk.store.write(aWrite(customerId, [{ name: value, value }], { appendId: appendIdOf(1) }), anyCall);
    for (let at = 0; at < 20; at++) await put(`user-${at}`, at === 7 ? secret : `value-${at}`);
    expect(await filesWith(directory, secret)).not.toEqual([]);
    const erase = async () => {
      for (const partition of onDisk.partitions) while ((await jobs.erase(partition)) > 0);
    };
    await onDisk.store.remove(aRemove('user-7'), anyCall);
    await erase();
    expect(await filesWith(directory, secret)).toEqual([]);
    // What is repeated late comes to the log again.
    expect(await put('user-7', secret)).toMatchObject({ repeated: true });
    await erase();
    expect(await filesWith(directory, secret)).toEqual([]);
    expect(await valuesOf(onDisk.store, 'user-8')).toMatchObject({ 'value-8': { value: 'value-8' } });
    await onDisk.close();
  });
});

/** Names of the files that hold a text. LevelDB compresses: the text has nothing in it that is elsewhere in a block. */
async function filesWith(directory: string, text: string): Promise<string[]> {
  const names = await readdir(directory);
  const found = await Promise.all(
    names.map(async (name) => ((await readFile(join(directory, name))).includes(text) ? [name] : [])),
  );
  return found.flat();
}
