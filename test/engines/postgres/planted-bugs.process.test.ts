import { afterAll, beforeAll, describe, it, vi } from 'vitest';
import { errorsOf, expectFailedAssertions } from '../../mutants/mutated-run.js';
import { POSTGRES_BUGS } from '../../mutants/planted/postgres.js';
import { hasTestDatabase, type TestDatabase, testDatabase } from '../../support/postgres-server.js';

describe.skipIf(!hasTestDatabase())('a bug that is planted in the PostgreSQL engine is caught', () => {
  let database: TestDatabase;

  beforeAll(async () => {
    database = await testDatabase();
    // The mutated tests share this server.
    vi.stubEnv('RINGFOLD_TEST_POSTGRES', database.url);
  });
  afterAll(() => database.stop());

  for (const bug of POSTGRES_BUGS) {
    it(bug.name, async () => {
      expectFailedAssertions(
        await errorsOf(['test/engines/postgres/tenures.gate.process.test.ts'], [bug], bug.caughtBy),
      );
    });
  }
});
