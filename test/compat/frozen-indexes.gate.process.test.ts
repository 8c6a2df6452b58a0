/**
 * Level 10 built an index only at its first query, and left stores and backups without them. This version must add those
 * that writes search. The tests read the stored rows, because a query would start the build itself.
 */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../src/client/index.js';
import { decodeCursor } from '../../src/codec/checkpoint.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { withReservedAggregates } from '../../src/features/reserved-aggregates.js';
import { idOf } from '../../src/partition/views/derive-step.js';
import type { DiskImage } from '../support/disk-image.js';
import { imageOf, imageOfDirectory } from '../support/left-on-disks.js';
import { installedPostgres, PostgresServer } from '../support/postgres-server.js';
import { type NodeProcess, startRingfold, succeed } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { FILES } from './freezing/archive.js';
import { modelFilesOf } from './freezing/shop.js';
import { FrozenShop } from './frozen-shops.js';
import { frozenDatabase, frozenDirectory } from './frozen-stores.js';
import { indexesIn, rowsIn, type StoredIndex, storedIndexes } from './stored-indexes.js';

const EAGER_INDEXES = ['email', 'phone', 'order', 'payment'];
const CUSTOMERS = 12;
const PARTITIONS = 2;
/** Reading an embedded store stops its node for a moment. */
const POLL = { interval: 200 };

const postgres = installedPostgres();

/** A node's process, and the rows that it has stored. */
class Store {
  readonly node: NodeProcess;
  readonly #directory: string;
  readonly #postgresUrl: string | undefined;

  static async start({ dataDir, url }: { dataDir?: string; url?: string }): Promise<Store> {
    const directory = dataDir ?? (await temporaryDirectory());
    const args = ['--partitions', String(PARTITIONS), '--derive-interval-ms', '20'];
    if (url !== undefined) args.push('--postgres', url);
    return new Store(await startRingfold(directory, { args }), directory, url);
  }

  private constructor(node: NodeProcess, directory: string, postgresUrl: string | undefined) {
    this.node = node;
    this.#directory = directory;
    this.#postgresUrl = postgresUrl;
  }

  indexes(): Promise<StoredIndex[]> {
    return storedIndexes({ directory: this.#directory, process: this.node }, this.#postgresUrl);
  }
}

/** Names each index of each partition. A rebuilt index has another number. */
function identitiesOf(indexes: readonly StoredIndex[]): string[] {
  return indexes.map(({ partition, id, number }) => `${partition} ${id} ${number}`).sort();
}

function isBuilt({ cursor }: StoredIndex): boolean {
  const { fromIndex, scan } = decodeCursor(cursor);
  return fromIndex > 0 && scan === undefined;
}

/** Waits without a query until all partitions have the four indexes, with the keys of all customers. */
async function expectIndexesAppear(store: Store): Promise<void> {
  const summaries = async () => {
    const built = (await store.indexes()).filter(isBuilt);
    return EAGER_INDEXES.map((name) => {
      const parts = built.filter((index) => index.name === name);
      const customers = parts.reduce((sum, { customerCount }) => sum + customerCount, 0);
      return { name, partitions: parts.length, customers };
    });
  };
  await expect
    .poll(summaries, POLL)
    .toEqual(EAGER_INDEXES.map((name) => ({ name, partitions: PARTITIONS, customers: CUSTOMERS })));
}

/** A report or a removal that needed another index would add it to the store. */
async function expectWritesNeedNoBuild(store: Store): Promise<void> {
  await expect.poll(async () => (await store.indexes()).every(isBuilt), POLL).toBe(true);
  const before = identitiesOf(await store.indexes());
  await using client = connect(store.node.address);
  const origin = { source: 'shop', asOf: new Date() };
  const order = { id: 'B-1', currency: 'EUR', totalMinor: 700, itemCount: 1 };
  expect(await client.report({ ...origin, email: 'new@example.com', order })).toMatchObject({
    status: 'stored',
  });
  const payment = { id: 'pay-1', orderId: 'A-5', currency: 'EUR', amountMinor: 100 };
  const paid = await client.report({ ...origin, source: 'bank', customerId: 'customer-5', payment });
  expect(paid).toMatchObject({ status: 'stored' });
  await client.persons.remove((await client.person('customer-7'))!);
  expect(identitiesOf(await store.indexes())).toEqual(before);
}

async function expectBuilt(store: Store): Promise<void> {
  await expectIndexesAppear(store);
  await expectWritesNeedNoBuild(store);
}

async function restored(store: Store): Promise<Store> {
  const { root } = await frozenDirectory('unindexed', 10);
  await succeed(['restore', join(root, FILES.backups), '--address', store.node.address]);
  return store;
}

describe('the indexes that writes search', () => {
  it('are built without a query after the start', async () =>
    expectBuilt(await Store.start(await frozenDirectory('unindexed', 10))));

  it('are built without a query after a restore', async () =>
    expectBuilt(await restored(await Store.start({}))));

  it('are not built again', async () => {
    const { dataDir } = await frozenDirectory('partly-indexed', 10);
    const built = indexesIn(rowsIn(await imageOfDirectory(dataDir)));
    expect(built.map(({ name }) => name)).toEqual(['email', 'phone', 'email', 'phone']);
    const store = await Store.start({ dataDir });
    await expectBuilt(store);
    // The index `email` has had a new version since.
    const kept = built.filter(({ name }) => name === 'phone');
    expect(identitiesOf(await store.indexes())).toEqual(expect.arrayContaining(identitiesOf(kept)));
  });
});

/** Nothing updates a retired index, so it would keep former keys, and hold up retention. */
it.for([6, 9, 11])('the retired indexes of level %i are dropped without a query', async (level) => {
  const { dataDir } = await frozenDirectory('shop', level);
  const currentIds = withReservedAggregates(builtInModel).indexes.map(idOf);
  const retiredIn = (image: DiskImage) =>
    indexesIn(rowsIn(image)).filter(({ id, name }) => name !== 'whole-name' && !currentIds.includes(id));
  expect(retiredIn(await imageOfDirectory(dataDir))).not.toEqual([]);

  const args = modelFilesOf(level).flatMap((file) => ['--model', file]);
  const node = await startRingfold(dataDir, { args });
  await expect
    .poll(async () => retiredIn(await imageOf({ directory: dataDir, process: node })), POLL)
    .toEqual([]);
});

it('an order waits for the indexes that level 11 has only in an old version, and is not stored twice', async () => {
  const { dataDir, record } = await frozenDirectory('shop', 11);
  const stored = indexesIn(rowsIn(await imageOfDirectory(dataDir)));
  const currentIds = builtInModel.indexes.map(idOf);
  const outdated = stored.filter(({ id }) => !currentIds.includes(id)).map(({ name }) => name);
  expect(outdated).toEqual(expect.arrayContaining(['email', 'order', 'payment']));

  const { client } = await new FrozenShop(11, record).open({ dataDir });
  const order = { id: 'T-1', currency: 'EUR', totalMinor: 250, itemCount: 1 };
  const [reported, found] = await Promise.all([
    client.report({ source: 'till', email: 'ana@example.com', asOf: new Date(), order }),
    client.find('email', 'ana@example.com').toArray(),
  ]);
  expect(reported.customerId).toBe('ana-at-the-till');
  expect(reported.events.map(({ type }) => type)).not.toContain('order-placed');
  expect(found).toMatchObject([{ customerId: 'ana' }]);
});

describe.runIf(postgres)('on PostgreSQL, the indexes that writes search', () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start(postgres!);
  });
  afterAll(() => server.stop());

  it('are built without a query after the start', async () =>
    expectBuilt(await Store.start(await frozenDatabase('unindexed', 10, server.url))));

  it('are built without a query after a restore', async () =>
    expectBuilt(await restored(await Store.start({ url: server.url }))));
});
