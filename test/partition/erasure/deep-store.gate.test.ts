import { expect, it } from 'vitest';
import { SegmentFiles } from '../../../src/adapters/data-directory/segment-files.js';
import { LevelDbStore } from '../../../src/adapters/leveldb/leveldb-store.js';
import { createModel, customer, defineIndex } from '../../../src/core/model/index.js';
import { mapInBatches } from '../../../src/lib/async/batches.js';
import { filesHolding, liveTablesOf } from '../../support/leveldb-files.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { drain } from '../../support/rows.js';
import { seededPrng } from '../../support/seeds.js';
import { aGet, anAppend, anEvent, aRemove, aWrite } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const byEmail = defineIndex({
  name: 'email',
  version: 1,
  of: customer,
  keys: ({ profile }) => [profile.email],
});
/** Customers that are removed together. Each has its group's mark in its id, events, index keys and values. */
const GROUPS = [1, 5, 500].map((count) => {
  const mark = `qv4zk${count}x9w`;
  return { mark, ids: Array.from({ length: count }, (_, at) => `${mark}-${at}`) };
});
/** Their random text fills LevelDB's first level of 10 MB, so tables move on to the next one. */
const FILLERS = 2000;
const FILLER_BYTES = 5000;

it('1, 5 and 500 removed customers leave a store of three levels, with what they had deleted long before', async () => {
  const directory = await temporaryDirectory();
  // With these sizes LevelDB is also reopened several times.
  const sizes = {
    writeBufferSizeBytes: 512 * 1024,
    tableSizeBytesMax: 1024 * 1024,
    manifestGrowthBytesMax: 2000,
  };
  await using cluster = await MemoryCluster.start({
    model: createModel([customer], [byEmail]),
    nodes: 1,
    settings: { partitions: 2, eraseWithinMs: 400 },
    makeStore: () =>
      Object.assign(new LevelDbStore({ directory, ...sizes }), {
        logFiles: () => new SegmentFiles(directory),
      }),
    hasRealIo: true,
  });
  const { node, storage } = cluster.nodes[0]!;
  const random = seededPrng(1);
  const append = (id: string, type: string, data: unknown) =>
    node.store.append(anAppend(id, [anEvent(type, data)]), anyCall);
  const forEach = (ids: readonly string[], work: (id: string) => Promise<unknown>) =>
    mapInBatches(ids, 50, work);
  const find = async (email: string) => {
    const request = {
      index: 'email',
      keys: { equals: email },
      limit: 10,
      pageToken: '',
      isDescending: false,
    };
    return (await cluster.patiently(() => node.queries.find(request, anyCall))).customers;
  };
  const kept: string[] = [];
  const fill = async (count: number) => {
    const ids = Array.from({ length: count }, (_, at) => `kept-${kept.length + at}`);
    kept.push(...ids);
    await forEach(ids, (id) => {
      const noise = Buffer.from(random.bytes(FILLER_BYTES)).toString('base64');
      const event = anEvent('registered', { email: `${id}@example.com` });
      return node.store.append(
        anAppend(id, [{ ...event, metadata: Buffer.from(`{"noise":"${noise}"}`) }]),
        anyCall,
      );
    });
  };
  const levelCount = async () => new Set((await liveTablesOf(directory)).map(({ level }) => level)).size;
  const isErased = async () => {
    const left = node.partitions.map(({ keys }) => drain(storage.scan(keys.all('erasure'), { limit: 1 })));
    return (await Promise.all(left)).flat().length === 0;
  };

  const doomed = GROUPS.flatMap(({ ids }) => ids);
  await forEach(doomed, async (id) => {
    await append(id, 'registered', { email: `old-${id}@example.com` });
    await node.store.write(aWrite(id, [{ name: `old-${id}`, value: id }]), anyCall);
  });
  expect(await find(`old-${doomed[0]}@example.com`)).toHaveLength(1);
  await fill(FILLERS / 2);
  await forEach(doomed, async (id) => {
    await append(id, 'email-changed', { email: `new-${id}@example.com` });
    await node.store.write(aWrite(id, [{ name: `old-${id}` }]), anyCall);
  });
  expect(await find(`old-${doomed[0]}@example.com`)).toEqual([]);
  await fill(FILLERS / 2);

  for (const { mark, ids } of GROUPS) {
    // An erasure empties the upper levels.
    while ((await levelCount()) < 3) await fill(20);
    await cluster.until(async () => (await filesHolding(directory, [mark])).length > 0, `a file has ${mark}`);
    await forEach(ids, (id) => node.store.remove(aRemove(id), anyCall));
    await cluster.until(isErased, 'the node has forgotten the erasures');
    expect(await filesHolding(directory, [mark])).toEqual([]);
  }
  await forEach(kept, async (id) => expect((await node.store.get(aGet(id), anyCall)).status).toBe('found'));
  expect(await find('kept-7@example.com')).toHaveLength(1);
}, 120_000);
