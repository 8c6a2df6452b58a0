import { expect, onTestFinished } from 'vitest';
import { CONTRACT, passContract } from '../../contract/run-contract.js';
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

/** These features reach the engine only through calls that the other files test. */
const ABOVE_THE_ENGINE =
  /\/(access-report|directory|explain|extension-faults|fold-problems|histories|identify|masks|persons|previous-model|replaced-model|reports|rules|segment-[^.]*|stages|tracked-orders|tracking|webhooks)\./;
export const ENGINE_FILES = CONTRACT.filter((file) => !ABOVE_THE_ENGINE.test(file));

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
