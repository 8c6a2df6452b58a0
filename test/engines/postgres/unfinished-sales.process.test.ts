import { beforeAll, describe } from 'vitest';
import { testUnfinishedSales } from '../../features/reports/unfinished-sales.js';
import { installedPostgres, PostgresServer } from '../../support/postgres-server.js';

const installed = installedPostgres();

describe.runIf(installed)('on PostgreSQL', () => {
  let server: PostgresServer;
  let schemaCount = 0;
  beforeAll(async () => {
    server = await PostgresServer.start(installed!, ['fsync=off']);
    return () => server.stop();
  });
  testUnfinishedSales(async () => ({ postgres: server.url, postgresSchema: `shop_${++schemaCount}` }));
});
