/** Stories in which a query or an answer is late or lost. test/mutants/planted/postgres.ts has the bugs that they catch. */
import pg from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { customerHash } from '../../../src/core/hash.js';
import { createModel, customer, defineProjection } from '../../../src/core/model/index.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../../src/lib/binary/bytes.js';
import { PartitionScope } from '../../../src/partition/partition-scope.js';
import { customerAddress } from '../../../src/partition/rows/keys.js';
import { definitionOf } from '../../../src/partition/views/derive-step.js';
import { saveCheckpoints } from '../../../src/partition/write/save-checkpoints.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { collect } from '../../support/collect.js';
import { anyCall } from '../../support/open-node.js';
import { newSchemaName, openPostgresNode, type PostgresNodeOptions } from '../../support/postgres-node.js';
import { hasTestDatabase, sql, type TestDatabase, testDatabase } from '../../support/postgres-server.js';
import { aGet, anAppend, anOrder, appendIdOf, aRemove, aWrite } from '../../support/store-requests.js';
import { patiently, waitUntil } from '../../support/wait-until.js';
import { Gates } from './gated-database.js';

const MIB = 1024 * 1024;
const NO_SERVERS = { client: '127.0.0.1:1', control: '127.0.0.1:1' };
const TABLES = ['partitions', 'commits', 'customers', 'rows'];

const byState = defineProjection({
  name: 'by-state',
  version: 1,
  initial: 0,
  from: { aggregate: customer },
  key: ({ state }) => typeof state,
  add: (count) => count + 1,
  merge: (a, b) => a + b,
});
const withProjection = createModel([customer], [byState]);

type GatedNode = RingfoldNode & { readonly gates: Gates };

let database: TestDatabase;
let schema: string;

describe.skipIf(!hasTestDatabase())('on PostgreSQL', () => {
  beforeAll(async () => {
    database = await testDatabase();
  });
  afterAll(() => database.stop());
  beforeEach(() => {
    schema = newSchemaName();
  });

  it('a cancelled write leaves the mailbox while the database is silent, and makes room', async () => {
    const node = await openNode({ settings: { partitions: 1, mailboxRequestsMax: 1 } });
    await append(node, 1);
    node.gates.writes.close();
    const second = append(node, 2);
    await node.gates.writes.reached();
    const cancelled = { ...anyCall, signal: AbortSignal.abort() };
    await expect(node.store.append(anAppend('ada', [anOrder('0')]), cancelled)).rejects.toMatchObject({
      code: 'CANCELLED',
    });
    const third = node.store.append(anAppend('ada', [anOrder('3')]), anyCall);
    node.gates.open();
    await Promise.all([second, third]);
    expect(await storedOrders()).toEqual([1, 2, 3]);
  });

  describe('a deposed owner', () => {
    it('cannot write', async () => {
      const first = await openNode();
      await append(first, 1);
      first.gates.writes.close();
      const late = append(first, 2);
      const write = await first.gates.writes.next();
      const second = await depose(first);
      await write.execute();
      const stored = await storedOrders();
      await append(second, 3);
      await second.close();
      write.pass();
      first.gates.open();
      await late;
      expect(stored).toEqual([1]);
      expect(await storedOrders()).toEqual([1, 3, 2]);
    });

    it('serves no stale read after a pause', async () => {
      expect(await readAfterTakeover(await openNode(), () => undefined)).toMatchObject({ revision: 1 });
    });

    it("serves no stale read if its successor starts as the database's clock jumps", async () => {
      const jump = () =>
        sql(database.url, `update ${schema}.nodes set renewed_at = now() - interval '1 hour'`);
      expect(await readAfterTakeover(await openNode(), jump)).toMatchObject({ revision: 1 });
    });

    it('serves no stale read after its machine was suspended', async () => {
      let suspendedAtMs: number | undefined;
      const clock = { ...systemClock, monotonicMs: () => suspendedAtMs ?? systemClock.monotonicMs() };
      const suspend = () => {
        suspendedAtMs = systemClock.monotonicMs();
      };
      const found = await readAfterTakeover(await openNode({ clock }), suspend);
      suspendedAtMs = undefined;
      expect(found).toMatchObject({ revision: 1 });
    });

    it("does not take its successor's rows for its own", async () => {
      const first = await openNode({ settings: { storeCacheBytes: 1 } });
      await append(first, 1);
      const second = await depose(first, { settings: { eraseWithinMs: 1000 } });
      await second.start(NO_SERVERS);
      await patiently(() => second.store.remove(aRemove('ada'), anyCall));
      const isErased = async () => (await sql(database.url, `table ${schema}.commits`)).length === 0;
      await waitUntil(isErased, 'the erasure');
      // It knows the stream's head, and finds no commit for it.
      const lookUp = async () => await first.store.get(aGet('ada', { consistency: 'eventual' }), anyCall);
      expect(await lookUp().catch(RingfoldError.from)).toMatchObject({ code: 'UNAVAILABLE' });
    });

    it('leaves the age of an unfinished erasure to its successor', async () => {
      const first = await openNode();
      await append(first, 1);
      await first.store.remove(aRemove('ada'), anyCall);
      const clock = { ...systemClock, nowMs: () => systemClock.nowMs() + 7_200_000 };
      const second = await depose(first, { clock, settings: { eraseWithinMs: 3_600_000 } });
      await second.start(NO_SERVERS);
      const ageMs = () => second.admin.describeThisNode().erasure!.oldestAgeMs;
      await waitUntil(() => ageMs() >= 7_200_000, 'the age of the removal');
      second.partitions[0]!.erasure.hurry();
      await waitUntil(() => ageMs() === 0, 'the erasure');
      expect(await sql(database.url, `table ${schema}.commits`)).toEqual([]);
    });

    it('forgets its cache before it owns the partition again', async () => {
      const first = await openNode();
      await append(first, 1);
      await get(first);
      const second = await depose(first);
      await append(second, 2);
      await second.close();
      first.gates.open();
      expect(await get(first)).toMatchObject({ revision: 1 });
    });
  });

  describe('an append whose connection breaks', () => {
    it('is not acknowledged unless it is stored', async () => {
      const node = await openNode();
      node.gates.writes.close();
      const appended = append(node, 1);
      (await node.gates.writes.next()).breakConnection();
      node.gates.open();
      await appended;
      expect(await storedOrders()).toEqual([1]);
    });

    it('is stored once if its commit has landed', async () => {
      const node = await openNode();
      node.gates.writes.close();
      const appended = append(node, 1);
      const write = await node.gates.writes.next();
      await write.execute();
      write.breakConnection();
      node.gates.open();
      expect(await appended).toMatchObject({ firstRevision: 0, repeated: true });
      expect(await storedOrders()).toEqual([1]);
    });

    it('cannot land after its node has gone on', async () => {
      const node = await openNode();
      node.gates.writes.close();
      const failed = node.store.append(anAppend('ada', [anOrder('1')]), anyCall).catch(RingfoldError.from);
      const write = await node.gates.writes.next();
      write.breakConnection();
      node.gates.open();
      expect(await failed).toMatchObject({ code: 'UNAVAILABLE' });
      expect(await get(node)).toMatchObject({ status: 'not_found' });
      await write.execute();
      expect(await storedOrders()).toEqual([]);
    });
  });

  describe('an append is not overtaken by the next one', () => {
    const send = ({ store }: RingfoldNode, order: number) =>
      store.append(anAppend('ada', [anOrder(String(order))]), anyCall).catch(RingfoldError.from);

    it('if its write is rolled back', async () => {
      const node = await openNode({ settings: { batchBytesMax: 1 } });
      node.gates.writes.close();
      const sent = Promise.all([send(node, 1), send(node, 2)]);
      (await node.gates.writes.next()).rollBack();
      node.gates.open();
      expect(await sent).toMatchObject([{ code: 'UNAVAILABLE' }, { code: 'UNAVAILABLE' }]);
      await append(node, 3);
      expect(await storedOrders()).toEqual([3]);
    });

    it('if its rows cannot be fetched', async () => {
      const node = await openNode();
      await get(node);
      node.gates.reads.close(/get_byte/);
      // Only the first append needs a query, for its id.
      const first = node.store.append(anAppend('ada', [anOrder('1')], { appendId: appendIdOf(1) }), anyCall);
      const load = await node.gates.reads.next();
      const sent = Promise.all([first.catch(RingfoldError.from), send(node, 2)]);
      await pollsOf(node, 1);
      load.breakConnection();
      expect(await sent).toMatchObject([{ code: 'UNAVAILABLE' }, { code: 'UNAVAILABLE' }]);
      await append(node, 3);
      expect(await storedOrders()).toEqual([3]);
    });
  });

  it('a projection counts an event whose state could not be fetched at first', async () => {
    const node = await openNode({ model: withProjection, settings: { storeCacheBytes: 1 } });
    await append(node, 1);
    node.gates.reads.close(/string_agg/);
    const request = { projection: 'by-state', keys: {}, limit: 10, pageToken: '', isDescending: false };
    const read = patiently(() => node.queries.readProjection(request, anyCall));
    // The first scan brings the event, and the second one the commits to fold.
    (await node.gates.reads.next()).pass();
    (await node.gates.reads.next()).breakConnection();
    node.gates.open();
    expect((await read).entries.map(({ value }) => utf8Text(value))).toEqual(['1']);
  });

  it('a backup begins while more partitions are amid a scan than it may have connections', async () => {
    const node = await openNode({ settings: { partitions: 16 } });
    const change = {
      ...definitionOf(withProjection.projections.at(-1)!),
      counter: 0,
      customers: [],
      totals: [],
    };
    const customerIds = Array.from({ length: 1000 }, (_, at) => `c${at}`);
    for (const { copy } of node.local.all()) {
      const customerId = customerIds.find((id) => copy.keys.has(customerHash('', id)))!;
      const scan = { toIndex: 1, last: { customerId, aggregateType: 'customer', revision: 0 } };
      const changes = { keepers: [change], derivedAtIndex: 1, dropped: [] };
      await saveCheckpoints(new PartitionScope(copy), { fromIndex: 0, sentEvents: 0, scan }, changes);
    }
    const { parts } = await node.admin.backups.begin(
      { clusterId: node.local.clusterId, fromHash: 0 },
      anyCall,
    );
    expect(parts).toHaveLength(16);
  });

  it('large values are fetched a few at a time, and not far beyond the size of an answer', async () => {
    const first = await openNode();
    const names = Array.from({ length: 48 }, (_, at) => `v${at}`);
    const textOf = (name: string) => name.padEnd(MIB / 2, '.');
    for (const name of names)
      await first.store.write(aWrite('bob', [{ name, value: textOf(name) }]), anyCall);
    await first.close();

    const { store, gates } = await openNode();
    const { answerSizes } = gates.reads;
    const getValues = async (names: string[]) =>
      await store.getValues({ ...aGet('bob'), names, namesOnly: false }, anyCall);
    await expect(getValues([])).rejects.toMatchObject({ code: 'REQUEST_TOO_LARGE' });
    expect(answerSizes.reduce((sum, size) => sum + size)).toBeLessThan(10 * MIB);

    const answers = await Promise.all(names.map((name) => getValues([name])));
    expect(answers.map(({ values }) => JSON.parse(utf8Text(values[0]!.value)))).toEqual(names.map(textOf));
    expect(Math.max(...answerSizes)).toBeLessThan(10 * MIB);
  });

  it('an export needs no query for each value, or for each append of a customer who has returned', async () => {
    const first = await openNode();
    await append(first, 1);
    await first.store.remove(aRemove('ada'), anyCall);
    const numbers = Array.from({ length: 200 }, (_, at) => at + 2);
    await Promise.all(numbers.map((order) => append(first, order)));
    const values = numbers.map((value) => ({ name: `v${value}`, value }));
    await first.store.write(aWrite('bob', values), anyCall);
    await first.close();

    const { store, gates } = await openNode();
    const chunks = await collect(store.export({ after: NO_BYTES }, anyCall));
    const histories = chunks.flatMap(({ customers }) => customers);
    expect(histories.flatMap(({ removedAppends }) => removedAppends)).toHaveLength(1);
    expect(histories.flatMap(({ values = [] }) => values)).toHaveLength(200);
    expect(gates.reads.queryCount).toBeLessThan(100);
  });

  describe('an owner whose database has lost commits', () => {
    it('appends nothing behind the gap', async () => {
      const node = await openNode();
      const loseSecondOrder = await appendTwoOrders(node);
      node.gates.writes.close();
      const appended = append(node, 3);
      const write = await node.gates.writes.next();
      await loseSecondOrder();
      await write.execute();
      write.pass();
      node.gates.open();
      expect(await appended).toMatchObject({ firstRevision: 1 });
    });

    it('stops serving them', async () => {
      const node = await openNode();
      const loseSecondOrder = await appendTwoOrders(node);
      await get(node);
      await loseSecondOrder();
      node.gates.open();
      await pollsOf(node, 2);
      expect(await get(node)).toMatchObject({ revision: 0 });
    });
  });

  describe('a node whose polls are far apart', () => {
    /** Returns whether a silent node still has its lease after the other has polled with these gaps. */
    async function hasLeaseAfter(gapsMs: readonly number[]): Promise<boolean> {
      let nowMs = systemClock.monotonicMs();
      const observer = await openNode({ clock: { ...systemClock, monotonicMs: () => nowMs } });
      const silent = await openNode();
      await silence(silent);
      await pollsOf(observer, 4);
      for (const gapMs of gapsMs) {
        await silence(observer);
        nowMs += gapMs;
        observer.gates.open();
      }
      await silence(observer);
      return observer.engine.peers.otherNodeIds().includes(silent.engine.nodeId);
    }

    it('ends no lease just after an outage', async () => {
      expect(await hasLeaseAfter([60_000, 400, 400])).toBe(true);
    });

    it('still ends the lease of a silent node', async () => {
      expect(await hasLeaseAfter([2000, 2000, 2000, 2000])).toBe(false);
    });
  });

  it("a node goes on polling while a silent node's renewal holds its row", async () => {
    let aheadMs = 0;
    const clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + aheadMs };
    const observer = await openNode({ clock });
    const silent = await openNode();
    await silence(silent);
    const renewal = new pg.Client(database.url);
    await renewal.connect();
    onTestFinished(() => renewal.end());
    await renewal.query(
      `begin; update ${schema}.nodes set beat = 1 where node_id = '${silent.engine.nodeId}'`,
    );
    for (; aheadMs < 4000; aheadMs += 1000) await pollsOf(observer, 1);
    observer.gates.leases.close(/^delete .* and beat/);
    const expiry = await observer.gates.leases.next();
    expiry.pass();
    expect(await expiry.answer).toEqual([]);
  });

  it('a slow load does not replace a newer write', async () => {
    const { engine, local, gates } = await openNode();
    const address = customerAddress('', 'ada', customerHash('', 'ada'));
    const key = local.partition(0).copy.keys.foldedState(address, 'customer');
    gates.reads.close(/get_byte/);
    const hold = engine.storage.remote!.hold();
    hold.add(key);
    const loaded = hold.loaded();
    const load = await gates.reads.next();
    await load.execute();
    await engine.writes.write((batch) => batch.put(key, utf8Bytes('newer')));
    load.pass();
    await loaded;
    expect(engine.storage.getSync(key)).toEqual(Buffer.from('newer'));
  });

  it('a late release does not free a partition that its node has taken again', async () => {
    const settings = { partitions: 32 };
    const first = await openNode({ settings });
    first.gates.leases.close(/set owner = null/);
    const second = await openNode({ settings });
    const release = await first.gates.leases.next();
    await second.close();
    release.breakConnection();
    first.gates.open();
    await waitUntil(() => first.local.owned().length === settings.partitions, 'all partitions');
    await release.execute();
    expect(await sql(database.url, `select partition from ${schema}.partitions where owner is null`)).toEqual(
      [],
    );
  });

  it("a late end of a node's lease does not end its next one", async () => {
    const first = await openNode();
    const { nodeId } = first.engine;
    const lease = `${schema}.nodes where node_id = '${nodeId}'`;
    const beginNewLease = async () => {
      await silence(first);
      await sql(database.url, `delete from ${lease}`);
      const isRenewed = async () => {
        await pollsOf(first, 1);
        await silence(first);
        return (await sql(database.url, `select from ${lease} and beat <> 0`)).length > 0;
      };
      await waitUntil(isRenewed, 'the new lease');
    };
    await beginNewLease();
    const gates = new Gates();
    gates.leases.close(/^delete .* and beat/);
    const opening = openNode({}, gates);
    const expiry = await gates.leases.next();
    // Each of the two leases has been renewed once.
    await beginNewLease();
    await expiry.execute();
    const leases = await sql(database.url, `select from ${lease}`);
    expiry.pass();
    gates.open();
    await opening;
    expect(leases).toHaveLength(1);
  });
});

/** A node that runs no jobs and reaches no other node. The cluster has one partition. */
async function openNode(options: Partial<PostgresNodeOptions> = {}, gates = new Gates()): Promise<GatedNode> {
  const node = await openPostgresNode({
    ...options,
    url: database.url,
    schema,
    hasPeers: false,
    wrap: gates.wrap,
    settings: { partitions: 1, ...options.settings },
  });
  onTestFinished(async () => {
    gates.open();
    await node.close();
  });
  return Object.assign(node, { gates });
}

/** Stops the node's polls before it next reads the partitions, until its gates are opened. */
async function silence({ gates }: GatedNode): Promise<void> {
  gates.leases.close(/^select partition, owner|^update \S+nodes/);
  await gates.leases.reached();
}

/** Silences the owner, and returns a new node when that has ended the lease and taken over. */
async function depose(owner: GatedNode, options: Partial<PostgresNodeOptions> = {}): Promise<GatedNode> {
  await silence(owner);
  const successor = await openNode(options);
  await waitUntil(() => successor.engine.ownership.owns(0), 'the takeover');
  return successor;
}

/** Waits until the node has begun this many more polls. An idle node's poll that finds a change counts twice. */
async function pollsOf(node: GatedNode, count: number): Promise<void> {
  for (let poll = 0; poll < count; poll++) {
    await silence(node);
    node.gates.open();
  }
}

/** Asks a deposed owner for a state that it has cached, and that has changed since. */
async function readAfterTakeover(first: GatedNode, onSilence: () => unknown) {
  await append(first, 1);
  await get(first);
  await silence(first);
  await onSilence();
  const second = await depose(first);
  await append(second, 2);
  await second.close();
  const found = get(first);
  first.gates.open();
  return await found;
}

/** The function that it returns silences the node, and puts the tables back to where they were after the first order. */
async function appendTwoOrders(node: GatedNode): Promise<() => Promise<void>> {
  const forAllTables = (statements: (table: string) => string) =>
    sql(database.url, TABLES.map((table) => statements(`${schema}.${table}`)).join(';'));
  await append(node, 1);
  await forAllTables((table) => `create table ${table}_before as table ${table}`);
  await append(node, 2);
  return async () => {
    await silence(node);
    await forAllTables((table) => `delete from ${table}; insert into ${table} table ${table}_before`);
  };
}

/** Retries with the same append id, as a client does. */
function append({ store }: RingfoldNode, order: number) {
  const request = anAppend('ada', [anOrder(String(order))], { appendId: appendIdOf(order) });
  return patiently(() => store.append(request, anyCall));
}

function get({ store }: RingfoldNode) {
  return patiently(() => store.get(aGet('ada'), anyCall));
}

async function storedOrders(): Promise<number[]> {
  const rows = await sql<{ id: string }>(
    database.url,
    `select data::json ->> 'orderId' as id from ${schema}.events order by revision`,
  );
  return rows.map(({ id }) => Number(id));
}
