import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { findProgram } from '../../../bench/server-process.js';
import { connect } from '../../../src/client/index.js';
import { installedPostgres, PostgresServer, startPgbouncer } from '../../support/postgres-server.js';
import { startRealNode } from '../../support/real-node.js';

const programs = installedPostgres();
const pgbouncer = findProgram('pgbouncer');

describe.runIf(programs && pgbouncer)('a node behind pgbouncer', () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start(programs!, ['fsync=off']);
  });
  afterAll(() => server.stop());

  async function pooledUrl(...settings: string[]): Promise<string> {
    const pooler = await startPgbouncer(pgbouncer!, server, settings);
    onTestFinished(() => pooler.stop());
    return pooler.url;
  }

  it.each([
    ['while it waits', [], /no answer within 3 s.* pool is probably full.*pool_mode = transaction/],
    ['when pgbouncer gives up', ['query_wait_timeout = 1'], /query_wait_timeout.* pool is probably full/],
  ])('names a full pool in session mode %s', async (_when, settings, message) => {
    const postgres = await pooledUrl('pool_mode = session', 'default_pool_size = 4', ...settings);
    await expect(startRealNode({ postgres, partitions: 4 })).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringMatching(message),
    });
  });

  it('names the limit on clients', async () => {
    const postgres = await pooledUrl('max_client_conn = 2');
    for (const client of [new pg.Client(postgres), new pg.Client(postgres)]) {
      onTestFinished(() => client.end());
      await client.connect();
    }
    await expect(startRealNode({ postgres })).rejects.toThrow("Raise the pooler's max_client_conn");
  });

  it.each([
    ['transaction', 4],
    ['session', 7],
  ])('works as the error advises: in %s mode with a pool of %i', async (mode, size) => {
    const postgres = await pooledUrl(`pool_mode = ${mode}`, `default_pool_size = ${size}`);
    await using node = await startRealNode({ postgres, postgresSchema: `in_${mode}`, partitions: 4 });
    await using client = connect(node.address);
    const ids = Array.from({ length: 40 }, (_, at) => `customer-${at}`);
    await Promise.all(ids.map((id) => client.append(id, { type: 'tagged', data: { tag: 'new' } })));
    for (const lookup of await client.getMany(ids)) expect(lookup.status).toBe('found');
  });
});
