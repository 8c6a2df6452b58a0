/**
 * A release that builds indexes only at their first query leaves stores and backups without them. This version must add
 * those that writes search. The tests read the stored rows, because a query would start the build itself.
 */
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { storedValue } from '../../src/adapters/checked-storage/row-checksum.js';
import { connect } from '../../src/client/index.js';
import { decodeCursor } from '../../src/codec/checkpoint.js';
import { decodeCheckpoints } from '../../src/codec/derived-rows.js';
import type { CheckpointRecord } from '../../src/core/stream/checkpoints.js';
import { keyInSlot } from '../../src/engines/postgres/stored-rows.js';
import { kindAndSlotOf, parseDerivedKey, ROW_KINDS } from '../../src/partition/rows/keys.js';
import type { Row } from '../../src/ports/key-value-store.js';
import { durableRows } from '../support/disk-image.js';
import { imageOf } from '../support/left-on-disks.js';
import { installedPostgres, PostgresServer, sql } from '../support/postgres-server.js';
import { Release, type ReleaseName } from '../support/releases.js';
import { type NodeProcess, startRingfold, succeed } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const EAGER_INDEXES = ['email', 'phone', 'order', 'payment'];
const CUSTOMERS = 12;
const PARTITIONS = 2;
const DERIVE_INTERVAL_MS = 20;
/** Long enough for a build of so few customers to begin, if one is to begin. */
const QUIET_MS = 25 * DERIVE_INTERVAL_MS;
/** Reading an embedded store stops its node for a moment. */
const POLL = { interval: 200 };

const postgres = installedPostgres();

type StoredRow = Row & { readonly partition: number };

interface StoredIndex extends CheckpointRecord {
  readonly partition: number;
  readonly name: string;
  /** The customers that have keys in it. */
  readonly customerCount: number;
}

/** The data of one node, which processes of either version can open in turn. */
class Store {
  readonly #directory: string;
  readonly #postgresUrl: string | undefined;
  #node: NodeProcess | undefined;

  constructor(directory: string, postgresUrl?: string) {
    this.#directory = directory;
    this.#postgresUrl = postgresUrl;
  }

  static async embedded(): Promise<Store> {
    return new Store(await temporaryDirectory());
  }

  static async onPostgres(): Promise<Store> {
    const server = await PostgresServer.start(postgres!);
    onTestFinished(() => server.stop());
    return new Store(await temporaryDirectory(), server.url);
  }

  /** Stops the previous node, and starts one of the release or of this version. */
  async start(release?: Release): Promise<NodeProcess> {
    await this.#node?.kill('SIGTERM');
    const args = ['--partitions', String(PARTITIONS), '--derive-interval-ms', String(DERIVE_INTERVAL_MS)];
    if (this.#postgresUrl !== undefined) args.push('--postgres', this.#postgresUrl);
    this.#node = await startRingfold(this.#directory, { args, wrapper: release?.wrapper ?? [] });
    return this.#node;
  }

  /** Returns each partition's indexes. */
  async indexes(): Promise<StoredIndex[]> {
    const rows = await this.#rows();
    const rowsOf = (kind: number) => rows.filter(({ key }) => kindAndSlotOf(key).kind === kind);
    const keyRows = rowsOf(ROW_KINDS.customerKeys);
    return rowsOf(ROW_KINDS.keepers).flatMap(({ partition, value }) =>
      decodeCheckpoints(value)
        .keepers.filter(({ id }) => id.startsWith('index/'))
        .map((record) => ({
          ...record,
          partition,
          name: record.id.split('/')[1]!,
          customerCount: keyRows.filter(
            (row) => row.partition === partition && parseDerivedKey(row.key).checkpoint === record.number,
          ).length,
        })),
    );
  }

  async #rows(): Promise<StoredRow[]> {
    if (this.#postgresUrl !== undefined) {
      const query = 'select partition, key, value from ringfold.rows order by partition';
      const rows = await sql<StoredRow>(this.#postgresUrl, query);
      return rows.map((row) => ({ ...row, key: keyInSlot(row.key, row.partition) }));
    }
    const image = await imageOf({ directory: this.#directory, process: this.#node! });
    return durableRows(image).map(([text, value]) => {
      const key = Buffer.from(text, 'latin1');
      return { partition: kindAndSlotOf(key).slot, key, value: storedValue(value) };
    });
  }
}

/** Gives each customer a key for each of the four indexes. Plain appends search no index. */
async function fill(release: Release, { address }: NodeProcess): Promise<void> {
  await using client = (await release.client()).connect({ address });
  const amount = { amountMinor: 500, currency: 'EUR' };
  for (let at = 0; at < CUSTOMERS; at++) {
    const orderId = `A-${at}`;
    await client.append(`customer-${at}`, [
      { type: 'registered', data: { email: `${at}@example.com`, phone: `+4930555${1000 + at}` } },
      { type: 'order-placed', data: { orderId, itemCount: 1, total: amount } },
      {
        type: 'payment-received',
        data: { orderId, amount },
        metadata: { paymentReference: `reference-${at}` },
      },
    ]);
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
async function expectWritesNeedNoBuild(store: Store, { address }: NodeProcess): Promise<void> {
  await expect.poll(async () => (await store.indexes()).every(isBuilt), POLL).toBe(true);
  const before = identitiesOf(await store.indexes());
  await using client = connect({ address });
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

async function expectUpgradeBuilds(
  release: Release,
  store: Store,
  queried: readonly string[],
): Promise<void> {
  const released = await store.start(release);
  await fill(release, released);
  {
    await using client = (await release.client()).connect({ address: released.address });
    for (const name of queried) await client.find(name, '1').toArray();
  }
  const built = await store.indexes();
  expect(built.map(({ name }) => name)).toEqual(Array(PARTITIONS).fill(queried).flat());

  const node = await store.start();
  await pause(QUIET_MS);
  expect(identitiesOf(await store.indexes()), 'before the upgrade').toEqual(identitiesOf(built));

  await succeed(['upgrade', '--control', node.controlAddress]);
  await expectIndexesAppear(store);
  const kept = (await store.indexes()).filter(({ name }) => queried.includes(name));
  expect(identitiesOf(kept), 'the indexes that the release has built').toEqual(identitiesOf(built));
  await expectWritesNeedNoBuild(store, node);
}

async function expectRestoreBuilds(
  release: Release,
  target: Store,
  command: 'released' | 'new',
): Promise<void> {
  const source = await Store.embedded();
  const released = await source.start(release);
  await fill(release, released);
  const backup = join(await temporaryDirectory(), 'backup');
  await succeed(['backup', backup, '--control', released.controlAddress], release.wrapper);
  expect(await source.indexes()).toEqual([]);

  const node = await target.start();
  await succeed(
    ['restore', backup, '--address', node.address],
    command === 'released' ? release.wrapper : [],
  );
  await expectIndexesAppear(target);
  await expectWritesNeedNoBuild(target, node);
}

export async function testReleasedIndexes(name: ReleaseName): Promise<void> {
  const release = await Release.build(name);
  describe.runIf(release)(`the indexes that writes search, with data of the ${name} release`, () =>
    registerTests(release!),
  );
}

function registerTests(release: Release): void {
  const testEngine = (newStore: () => Promise<Store>) => {
    it('are built without a query after the upgrade, and not before', async () =>
      expectUpgradeBuilds(release, await newStore(), []));

    it('are built without a query after a restore', async () =>
      expectRestoreBuilds(release, await newStore(), 'new'));
  };
  describe('on the embedded engine', () => testEngine(Store.embedded));
  describe.runIf(postgres)('on PostgreSQL', () => testEngine(Store.onPostgres));

  // With `order` or `payment`, both versions would also begin the index of unfinished sales, a second after a start.
  it('are not built again by the upgrade', async () =>
    expectUpgradeBuilds(release, await Store.embedded(), ['email', 'phone']));

  it("are built after a restore by the release's command", async () =>
    expectRestoreBuilds(release, await Store.embedded(), 'released'));
}
