import { describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.js';
import type { Client } from '../../../src/client/types.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { customer, defineProjection } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { installedPostgres, PostgresServer, sql } from '../../support/postgres-server.js';
import { startRealNode } from '../../support/real-node.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { TestCluster } from '../../support/restoring.js';
import { waitUntil } from '../../support/wait-until.js';

const programs = installedPostgres();

const PATIENCE_MS = 60_000;
const CUSTOMERS = Array.from({ length: 12 }, (_, at) => `c${at}`);

const perTag = defineProjection({
  name: 'per-tag',
  version: 1,
  from: { aggregate: customer },
  initial: 0,
  key: ({ data }) => (data as { tag: string }).tag,
  add: (count) => count + 1,
  merge: (a, b) => a + b,
});

const tagAll = (client: Client, tag: string) =>
  Promise.all(CUSTOMERS.map((id) => client.append(id, { type: 'tagged', data: { tag } })));
const tagsOfAll = async (client: Client) => {
  const lookups = await client.getMany<{ tags: string[] }>(CUSTOMERS);
  return [...new Set(lookups.map((one) => (one.status === 'found' ? one.state.tags.join() : one.status)))];
};
const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'accepted',
    (thrown) => RingfoldError.from(thrown).code,
  );

/** Reads a subscription until it has caught up. */
async function catchUp(client: Client, checkpoint?: string): Promise<{ tags: string[]; checkpoint: string }> {
  const tags = new Set<string>();
  for await (const item of client.subscribe({
    from: checkpoint === undefined ? 'beginning' : { checkpoint },
  })) {
    if (item.kind === 'caughtUp') return { tags: [...tags], checkpoint: item.checkpoint };
    tags.add((item.event.data as { tag: string }).tag);
  }
  throw new Error('the subscription has ended');
}

async function startPrimary(): Promise<PostgresServer> {
  const primary = await PostgresServer.start(programs!);
  onTestFinished(() => primary.stop());
  return primary;
}

/** Copies the primary. The standby is not started. */
async function copyOf(primary: PostgresServer, standby: PostgresServer): Promise<void> {
  onTestFinished(() => standby.stop());
  const flags = ['--write-recovery-conf', '--no-sync', '--checkpoint=fast'];
  await standby.run('pg_basebackup', ['-d', primary.url, '-D', standby.dataDirectory, ...flags]);
}

const urlOf = (...servers: PostgresServer[]) =>
  `postgres://postgres@${servers.map(({ port }) => `127.0.0.1:${port}`).join()}/postgres`;

describe.runIf(programs)('a failover that has lost commits', () => {
  it('makes nodes drop what they hold, and refuse positions from the lost part', async () => {
    const [primary, standby] = await Promise.all([startPrimary(), PostgresServer.create(programs!)]);
    const logger = new RecordingLogger();
    const options = { postgres: urlOf(standby, primary), partitions: 4, aggregates: [perTag], logger };
    const cluster = await TestCluster.start(options, 2);
    const { client, nodes } = cluster;
    const cached = connect({ address: nodes[0]!.address, nearCache: {}, deadlineMs: PATIENCE_MS });
    onTestFinished(() => cached.close());
    const consumed = new Set<string>();
    client.consume('mail', { from: 'beginning', onError() {} }, ({ customerId, data }, { state = '' }) => {
      const seen = `${state}/${(data as { tag: string }).tag}`;
      consumed.add(`${customerId} ${seen}`);
      return { state: seen };
    });
    const untilConsumed = (seen: string) =>
      waitUntil(
        () => CUSTOMERS.every((id) => consumed.has(`${id} ${seen}`)),
        () => `${seen} in ${[...consumed]}`,
      );
    const kept = { appends: await tagAll(client, 'kept'), ...(await catchUp(client)) };
    await copyOf(primary, standby);

    const lost = { appends: await tagAll(client, 'lost'), ...(await catchUp(client)) };
    await client.values.put('c0', 'seat', '12A');
    await client.remove('c1');
    const held = await client.get('c0');
    await cached.get('c0');
    await client.for('per-tag').list().toArray();
    await waitUntil(() => consumed.has('c0 /kept/lost'), 'the consumer');
    const subscription = client.subscribe({ from: { checkpoint: lost.checkpoint } })[Symbol.asyncIterator]();
    while ((await subscription.next()).value.kind !== 'caughtUp');
    const following = codeOf(collect({ [Symbol.asyncIterator]: () => subscription }));

    await primary.halt();
    await standby.resume();
    await sql(standby.url, 'select pg_promote()');
    await waitUntil(async () => (await tagsOfAll(client)).join() === 'kept', 'the old states');
    expect(logger.lines).toContainEqual(expect.stringMatching(/^warn: .*has lost acknowledged writes/));
    expect(await client.values.get('c0', 'seat')).toBeUndefined();
    expect(await following).toBe('INVALID_CHECKPOINT');

    const expectPositionsJudged = async () => {
      const withTokens = ({ appends }: typeof kept) =>
        Promise.all(
          appends.map(({ sessionToken }, at) =>
            codeOf(client.get(CUSTOMERS[at]!, { consistency: 'session', sessionToken })),
          ),
        );
      expect(new Set(await withTokens(lost))).toEqual(new Set(['INVALID_SESSION_TOKEN']));
      expect(new Set(await withTokens(kept))).toEqual(new Set(['accepted']));
      expect(await codeOf(catchUp(client, lost.checkpoint))).toBe('INVALID_CHECKPOINT');
    };
    await expectPositionsJudged();
    // The new history reaches the lost revisions and indexes.
    await tagAll(client, 'new');
    if (held.status !== 'found') throw new Error('c0 was not found');
    expect(await client.get('c0', { notModifiedSince: held })).toMatchObject({
      state: { tags: ['kept', 'new'] },
    });
    await tagAll(client, 'newer');
    await expectPositionsJudged();
    expect((await catchUp(client, kept.checkpoint)).tags).toEqual(['new', 'newer']);
    expect(await client.for('per-tag').list().toArray()).toEqual(
      ['kept', 'new', 'newer'].map((key) => ({ key, value: CUSTOMERS.length })),
    );
    await untilConsumed('/kept/new/newer');
    const isFresh = async () => JSON.stringify(await cached.get('c0'), ['state', 'tags']).includes('newer');
    await waitUntil(isFresh, 'the near cache');
  });

  it('is logged although a broken write has made the node drop the partition before', async () => {
    const [primary, standby] = await Promise.all([startPrimary(), PostgresServer.create(programs!)]);
    const logger = new RecordingLogger();
    const { client } = await TestCluster.start({ postgres: urlOf(standby, primary), partitions: 1, logger });
    await tagAll(client, 'kept');
    await copyOf(primary, standby);
    await tagAll(client, 'lost');
    const hasLock = (isGranted: boolean) => async () => {
      const locks =
        "select from pg_locks where relation = 'ringfold.commits'::regclass and mode ~ 'Exclusive'";
      return (await sql(primary.url, `${locks} and granted = ${isGranted}`)).length > 0;
    };
    const locking = codeOf(
      sql(primary.url, 'begin; lock table ringfold.commits in exclusive mode; select pg_sleep(600)'),
    );
    await waitUntil(hasLock(true), 'the lock');
    const broken = codeOf(client.append('other', { type: 'tagged', data: { tag: 'broken' } }));
    await waitUntil(hasLock(false), 'the write that waits for the lock');

    await primary.halt();
    await standby.resume();
    await sql(standby.url, 'select pg_promote()');
    await waitUntil(async () => (await tagsOfAll(client)).join() === 'kept', 'the old states');
    await Promise.all([locking, broken]);
    // Whether the node also becomes sick depends on how long the failover takes.
    expect(logger.lines.filter((line) => /^warn: (?!this node is sick)/.test(line))).toEqual([
      expect.stringContaining('the outcome of a write is unknown'),
      expect.stringContaining('has lost acknowledged writes of partition 0'),
    ]);
  });

  it('undoes a lost takeover and a lost account', async () => {
    const [primary, standby] = await Promise.all([startPrimary(), PostgresServer.create(programs!)]);
    const options = { postgres: urlOf(primary, standby), partitions: 4 };
    const first = await TestCluster.start(options);
    await tagAll(first.client, 'kept');
    await copyOf(primary, standby);
    const second = await TestCluster.start(options);
    await first.destroy();
    await tagAll(second.client, 'lost');
    expect((await second.run(['access', 'grant', 'ops', '--operate'])).exitCode).toBe(0);
    expect(await codeOf(second.client.get('c0'))).toBe('UNAUTHENTICATED');

    await primary.halt();
    await standby.resume();
    await sql(standby.url, 'select pg_promote()');
    await waitUntil(async () => (await codeOf(second.client.get('c0'))) === 'accepted', 'the old accounts');
    await tagAll(second.client, 'new');
    expect(await tagsOfAll(second.client)).toEqual(['kept,new']);
  });
});

describe.runIf(programs)('a database that can lose commits', () => {
  it('is reported by `status`, also to a user without special rights', async () => {
    const [primary, standby] = await Promise.all([startPrimary(), PostgresServer.create(programs!)]);
    await sql(primary.url, 'create user shop; grant create on database postgres to shop');
    const warningsWith = async (settings: Record<string, string>) => {
      await sql(primary.url, 'alter system reset all');
      for (const [name, value] of Object.entries(settings))
        await sql(primary.url, `alter system set ${name} = '${value}'`);
      const loadedAt = async () => (await sql(primary.url, 'select pg_conf_load_time()::text as at'))[0]!.at;
      const before = await loadedAt();
      await sql(primary.url, 'select pg_reload_conf()');
      await waitUntil(async () => (await loadedAt()) !== before, 'the new settings');
      const cluster = await TestCluster.start({
        postgres: primary.url.replace('postgres@', 'shop@'),
        partitions: 1,
      });
      const { stdout } = await cluster.run(['status']);
      await cluster.destroy();
      return stdout.replace(/\s+/g, ' ').match(/(?<=warning: PostgreSQL: )[^,]*/g) ?? [];
    };
    expect(await warningsWith({})).toEqual([]);
    expect(await warningsWith({ fsync: 'off', synchronous_commit: 'off' })).toEqual(['fsync is off']);

    await copyOf(primary, standby);
    await standby.resume();
    const isStreaming = async () =>
      (await sql(primary.url, "select from pg_stat_replication where state = 'streaming'")).length > 0;
    await waitUntil(isStreaming, 'the standby');
    const unreplicated = ['commits wait for no standby'];
    expect(await warningsWith({})).toEqual(unreplicated);
    expect(await warningsWith({ synchronous_standby_names: '*' })).toEqual([]);
    expect(await warningsWith({ synchronous_standby_names: '*', synchronous_commit: 'local' })).toEqual(
      unreplicated,
    );

    await expect(startRealNode({ postgres: standby.url })).rejects.toMatchObject({
      code: 'INVALID_CONFIGURATION',
      message: expect.stringMatching(/read-only.*Name the primary/),
    });
    await using node = await startRealNode({
      postgres: urlOf(standby, primary),
      postgresSchema: 'other',
      partitions: 1,
    });
    expect(node.database).toContain(`${standby.port}`);
  });
});
