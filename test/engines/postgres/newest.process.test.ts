/** Runs tests that hold for every engine on the newest PostgreSQL, without a pooler. */
import { describe, expect, it } from 'vitest';
import { SUITE } from '../../contract/run-contract.js';
import { type CodeBlock, codeBlocks } from '../../docs/markdown.js';
import { runPage } from '../../docs/run-page.js';
import { PROFILES } from '../../features/reports/law/profiles/law.js';
import { batches, runTrials } from '../../features/reports/law/run-trials.js';
import { SALES } from '../../features/reports/law/sales/law.js';
import { hasNamespaces } from '../../support/network-namespaces.js';
import { newestPostgres, sql } from '../../support/postgres-server.js';
import { isThorough } from '../../support/thorough.js';
import { passContractOn, startServer } from './run-contract.js';

const TUTORIAL = 'docs/tutorial.md';

const newest = newestPostgres();

describe.runIf(newest)('on the newest PostgreSQL', () => {
  // Only this run finds code that reads a row without loading it.
  it('the contract suite passes with a cache that keeps no row', SUITE, async () => {
    await passContractOn((await startServer(newest!)).url, { RINGFOLD_TEST_CACHE_BYTES: '1' });
  });

  it.runIf(hasNamespaces())('the tutorial runs as printed', async () => {
    await runTutorial(await startServer(newest!));
  });

  // The rules do not depend on the engine, but races take another course here.
  if (isThorough) {
    it.for(batches())('every reader gives the sums of histories $first to $last', async ({ first, last }) => {
      await runTrials(SALES, first, last, { postgres: (await startServer(newest!)).url });
    });

    it.for(batches())(
      'every reader gives the profiles of histories $first to $last',
      async ({ first, last }) => {
        await runTrials(PROFILES, first, last, { postgres: (await startServer(newest!)).url });
      },
    );
  }
});

/** The page's shell has no network, so its nodes connect through a Unix socket. */
async function runTutorial({ directory, port }: { directory: string; port: number }): Promise<void> {
  const url = `postgres://postgres@${encodeURIComponent(directory)}:${port}/postgres`;
  const setUrl: CodeBlock = {
    language: 'sh',
    attributes: {},
    text: `export RINGFOLD_POSTGRES=${url}`,
    line: 1,
  };
  const blocks = codeBlocks(TUTORIAL).map((block) => ({
    ...block,
    text: block.text.replace('--data-dir restored-data', '--postgres-schema restored'),
  }));
  await runPage(TUTORIAL, [setUrl, ...blocks]);

  const eventsIn = (schema: string) =>
    sql(url, `select customer_id, aggregate, revision, type, data from ${schema}.events order by 1, 2, 3`);
  const events = await eventsIn('ringfold');
  expect(events).toHaveLength(23);
  // Ana signs up after the restore.
  const signUp = expect.objectContaining({ customer_id: 'u-5', type: 'registered' });
  expect(await eventsIn('restored')).toEqual([...events, signUp]);
}
