import { expect, onTestFinished } from 'vitest';
import { CONTRACT, passContract, STORE_CONTRACT } from '../../contract/run-contract.js';
import { PostgresServer, sql } from '../../support/postgres-server.js';

/** Starts a server without durability, which stops when the test ends. */
export async function startServer(programs: string): Promise<PostgresServer> {
  const server = await PostgresServer.start(programs, [
    'fsync=off',
    'wal_level=minimal',
    'max_wal_senders=0',
  ]);
  onTestFinished(() => server.stop());
  return server;
}

/** These files of the store reach the engine only through calls that the other files test. So do the shop's files. */
const ABOVE_THE_ENGINE = [
  'absent-views',
  'consumer-filters',
  'consumer-start-after-import',
  'explain',
  'failing-views',
  'fold-problems',
  'histories',
  'idle-consumers',
  'previous-model',
  'removed-totals',
  'retention-export',
  'retention-holds',
  'rules',
  'shared-folds',
  'stages',
];
export const ENGINE_FILES = [
  ...STORE_CONTRACT.filter((file) => !ABOVE_THE_ENGINE.some((name) => file.includes(`/${name}.`))),
  // Segments scan the engine's rows themselves.
  'test/contract/shop/scans.gate.test.ts',
];

/** Runs files of test/contract on this database, and fails if a test fails or is left out. */
export async function passContractOn(
  url: string,
  variables: Record<string, string> = {},
  files = CONTRACT,
): Promise<void> {
  const schemaCount = async () => (await sql(url, 'select from pg_namespace')).length;
  const schemasBefore = await schemaCount();
  await passContract(files, { RINGFOLD_TEST_ENGINE: 'postgres', RINGFOLD_TEST_POSTGRES: url, ...variables });
  expect(await schemaCount()).toBeGreaterThan(schemasBefore);
}
