import { randomUUID } from 'node:crypto';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import type { Client } from '../../../src/client/types.js';
import { RingfoldError } from '../../../src/core/errors.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { collect } from '../../support/collect.js';
import { anyCall } from '../../support/open-node.js';
import { newSchemaName, startPostgresNode } from '../../support/postgres-node.js';
import { giveToServer, installedPostgres, PostgresServer, sql } from '../../support/postgres-server.js';
import { startRealNode } from '../../support/real-node.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { TestCluster } from '../../support/restoring.js';
import { canMount, fillDisk, smallDisk } from '../../support/small-disk.js';
import { anAppend, anOrder, appendIdOf, eventsOf, orderIdsOf } from '../../support/store-requests.js';
import { TcpProxy } from '../../support/tcp-proxy.js';
import { patiently, waitUntil } from '../../support/wait-until.js';

const programs = installedPostgres();

const PATIENCE_MS = 60_000;
const HOUR_MS = 3_600_000;
/** Longer than a lease. */
const AWAY_MS = 4000;

const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });
const tagsOf = async (client: Client, customerId: string) =>
  (await collect(client.read(customerId))).map(({ data }) => (data as { tag: string }).tag);
const errorOf = (call: Promise<unknown>) => call.then(() => expect.unreachable(), RingfoldError.from);
const statusOf = async (cluster: TestCluster) => {
  const { exitCode, stdout } = await cluster.run(['status']);
  return `${exitCode} ${stdout.replace(/\s+/g, ' ')}`;
};
const untilStatus = async (cluster: TestCluster, pattern: RegExp) => {
  let status = '';
  const matches = async () => {
    status = await statusOf(cluster);
    return pattern.test(status);
  };
  await waitUntil(matches, () => `${pattern} in ${status}`);
};

describe.runIf(programs)('a node whose database fails', () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start(programs!);
  });
  afterAll(() => server.stop());

  const optionsWith = (postgres = server.url) => ({
    postgres,
    postgresSchema: newSchemaName(),
    partitions: 2,
    logger: new RecordingLogger(),
  });

  it.each([
    { moment: 'before its statement runs', lock: 'table', isRepeated: false },
    { moment: 'during COMMIT', lock: 'commit', isRepeated: true },
  ])('stores a write once whose connection dies $moment', async ({ lock, isRepeated }) => {
    const proxy = await TcpProxy.open(() => `127.0.0.1:${server.port}`);
    onTestFinished(() => proxy.close());
    const options = optionsWith(`postgres://postgres@${proxy.address}/postgres`);
    const schema = options.postgresSchema;
    const { client, nodes } = await TestCluster.start(options);
    const { store } = nodes[0]!;
    await store.append(anAppend('ada', [anOrder('first')]), anyCall);

    const holder = new pg.Client(server.url);
    await holder.connect();
    onTestFinished(() => holder.end());
    await holder.query(`create table ${schema}.gate ();
      create function ${schema}.pass() returns trigger language plpgsql as
        'begin lock table ${schema}.gate in share mode; return null; end';
      create constraint trigger gate after insert on ${schema}.commits initially deferred
        for each row execute function ${schema}.pass()`);
    await holder.query(
      `begin; lock table ${schema}.${lock === 'commit' ? 'gate' : 'commits'} in exclusive mode`,
    );
    const append = () =>
      store.append(anAppend('ada', [anOrder('second')], { appendId: appendIdOf(1) }), anyCall);
    const failed = errorOf(append());
    const waiting = async () => (await sql(server.url, 'select from pg_locks where not granted')).length;
    await waitUntil(async () => (await waiting()) > 0, 'the write');
    proxy.cut();
    expect(await failed).toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringContaining('may or may not be done'),
    });
    // A statement that has not reached the partition's row is fenced out. One that has delays the takeover.
    if (!isRepeated) expect(await client.get('ada')).toMatchObject({ revision: 0n });
    const repeated = patiently(append);
    await holder.query('commit');
    expect(await repeated).toMatchObject({ lastRevision: 1, repeated: isRepeated });
    expect(orderIdsOf(await eventsOf(store, 'ada'))).toEqual(['first', 'second']);
    expect(await sql(server.url, `select from ${schema}.events`)).toHaveLength(2);
  });

  it('names a database that is away, and goes on by itself when it is back', async () => {
    const options = optionsWith();
    const cluster = await TestCluster.start(options, 2);
    const { client } = cluster;
    const customers = ['ada', 'bob', 'cy', 'dan'];
    const consumed: string[] = [];
    client.consume('mail', { from: 'beginning', onError() {} }, ({ customerId, revision }) => {
      consumed.push(`${customerId} ${revision}`);
    });
    for (const customerId of customers) await client.append(customerId, tagged('before'));
    await server.halt();
    const backAtMs = performance.now() + AWAY_MS;
    const deadlineMs = AWAY_MS + PATIENCE_MS;
    const appends = Promise.all(
      customers.map((id) => client.append(id, tagged('meanwhile'), { deadlineMs })),
    );
    await untilStatus(cluster, /^7 .*cannot use PostgreSQL at 127.0.0.1.*Check that the server runs/);
    const shortly = { deadlineMs: 500 };
    const isExplained = async (call: Promise<unknown>) =>
      await call.then(
        () => false,
        ({ message }) => message.includes('PostgreSQL at 127.0.0.1'),
      );
    await waitUntil(() => isExplained(client.get('ada', shortly)), 'the refusal of reads');
    // Calls fail for as long as the database is away.
    const isOver = async () =>
      (await isExplained(client.append('eve', tagged('never'), shortly))) && performance.now() > backAtMs;
    await waitUntil(isOver, 'the refusal of writes', deadlineMs);
    expect((await fetch(`http://${cluster.nodes[0]!.metricsAddress}/readyz`)).status).toBe(503);

    await server.resume();
    await appends;
    for (const id of customers) expect(await tagsOf(client, id)).toEqual(['before', 'meanwhile']);
    await waitUntil(() => new Set(consumed).size === 8, 'the consumer');
    await untilStatus(cluster, /^0 /);
    expect(options.logger.lines).toContain('info: the database answers again');
    expect(options.logger.lines.filter((line) => /^(error|warn)/.test(line)).length).toBeLessThan(40);
  });

  it('names too many connections, and goes on when there is room', async () => {
    await sql(
      server.url,
      'create user limited connection limit 0; grant create on database postgres to limited',
    );
    const options = optionsWith(server.url.replace('postgres@', 'limited@'));
    expect(await errorOf(startRealNode(options))).toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringMatching(/too many connections.*pgbouncer/),
    });
    await sql(server.url, 'alter user limited connection limit -1');
    const cluster = await TestCluster.start(options);
    await sql(server.url, 'alter user limited connection limit 0');
    await sql(server.url, "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'limited'");
    const appended = cluster.client.append('ada', tagged('once'));
    await untilStatus(cluster, /^7 .*too many connections/);
    await sql(server.url, 'alter user limited connection limit -1');
    await appended;
    expect(await tagsOf(cluster.client, 'ada')).toEqual(['once']);
    await untilStatus(cluster, /^0 /);
  });

  it.runIf(programs && canMount())(
    'refuses writes while the disk is full, serves reads, and recovers',
    async () => {
      const disk = await smallDisk(32, `${server.directory}/small`);
      giveToServer(disk);
      await sql(server.url, `create tablespace small location '${disk}'`);
      const options = optionsWith(`${server.url}?options=-c default_tablespace=small`);
      const cluster = await TestCluster.start(options);
      onTestFinished(async () => {
        await cluster.destroy();
        await sql(server.url, `drop schema ${options.postgresSchema} cascade`);
        await sql(server.url, 'drop tablespace small');
      });
      const { client, nodes } = cluster;
      const { store } = nodes[0]!;
      const append = (at: number) =>
        store.append(anAppend('ada', [anOrder(randomUUID())], { appendId: appendIdOf(at) }), anyCall);
      await append(0);
      const makeRoom = fillDisk(disk);
      let count = 1;
      const fill = async () => {
        for (; count < 10_000; count++) await append(count);
      };
      expect(await errorOf(fill())).toMatchObject({
        code: 'STORAGE_FULL',
        message: expect.stringContaining("Make room on the database's disk"),
      });
      expect(await client.get('ada')).toMatchObject({ revision: BigInt(count - 1) });
      // The status reports the latest write.
      const isReported = async () =>
        (await errorOf(fill())) && /^7 .*Make room/.test(await statusOf(cluster));
      await waitUntil(isReported, 'the status');
      makeRoom();
      expect(await append(count)).toMatchObject({ lastRevision: count, repeated: false });
      expect(await eventsOf(store, 'ada')).toHaveLength(count + 1);
      await untilStatus(cluster, /^0 /);
    },
  );

  it('shares partitions and keeps the order of events although clocks are an hour apart', async () => {
    const schema = newSchemaName();
    const start = async (aheadMs: number) => {
      const clock = { ...systemClock, nowMs: () => Date.now() + aheadMs };
      const node = await startPostgresNode({ url: server.url, schema, clock, settings: { partitions: 8 } });
      onTestFinished(() => node.close());
      return node;
    };
    const customers = Array.from({ length: 16 }, (_, at) => `c${at}`);
    const appendAll = ({ store }: RingfoldNode, round: number) =>
      Promise.all(
        customers.map((id) => {
          const request = anAppend(id, [anOrder(`${round}`)], { appendId: appendIdOf(round) });
          return patiently(() => store.append(request, anyCall));
        }),
      );
    const ahead = await start(HOUR_MS);
    await appendAll(ahead, 1);
    const behind = await start(-HOUR_MS);
    await appendAll(behind, 2);
    const owners = () =>
      sql(server.url, `select distinct owner from ${schema}.partitions where owner is not null`);
    await waitUntil(async () => (await owners()).length === 2, 'a share for each node');
    await appendAll(ahead, 2);
    await ahead.close();
    expect((await appendAll(behind, 2)).every(({ repeated }) => repeated)).toBe(true);
    await appendAll(behind, 3);
    for (const id of customers) {
      const events = await eventsOf(behind.store, id);
      expect(orderIdsOf(events)).toEqual(['1', '2', '3']);
      const times = events.map(({ recordedAtMs }) => recordedAtMs);
      expect(times).toEqual(times.toSorted((a, b) => a - b));
    }
  });
});
