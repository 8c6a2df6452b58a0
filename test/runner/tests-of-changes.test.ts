import { expect, it } from 'vitest';
import { sourceTree } from '../docs/links.js';
import { testFiles } from './test-files.js';
import { testsOfChanges } from './tests-of-changes.js';

const TESTS = testFiles();

it.each([
  ['src/tools/backup/repository/new-file.ts', ['test/compat/frozen-shops', 'test/tools/backup/']],
  ['src/client/index.ts', ['test/client/']],
  ['src/adapters/postgres/pool.ts', ['test/adapters/', 'test/engines/postgres/']],
  [
    'src/partition/b.ts',
    ['test/engines/postgres/newest', 'test/partition/', 'test/service/without-features'],
  ],
  ['src/main.ts', ['test/cli/']],
  ['src/wiring/run-node.ts', ['test/cli/']],
  ['docs/guides/sql.md', ['test/docs/']],
  ['deploy/helm/values.yaml', ['test/deploy/']],
  ['test/sim/checkers/quorums.ts', ['test/sim/']],
  ['test/mutants/planted/raft.ts', ['planted-bug', 'test/mutants/']],
  ['scripts/build.mjs', ['test/repository/']],
])('a change of %s runs %j', (file, filters) => {
  expect(testsOfChanges([file], TESTS)).toEqual(filters);
});

it.each([
  ['src/features/identify/identify.ts', 'tools/import/global-ids'],
  ['src/features/identify/identify.ts', 'features/webhooks/gone-orders'],
  ['src/features/profiles/report.ts', 'tools/backup/'],
  ['src/features/webhooks/route.ts', 'features/profiles/consent-sources'],
  ['src/core/shop/sales/plan-sale.ts', 'tools/sql/feed-folds'],
  ['src/service/shop/unfinished-sales-job.ts', 'features/webhooks/order-identity'],
  ['src/sources/ready/stripe.ts', 'features/webhooks/prevented-disputes'],
  ['src/tools/import/compare/lists.ts', 'features/identity/former-addresses'],
  ['src/tools/input/lines.ts', 'tools/import/workbooks'],
  ['src/lib/time/time-zone.ts', 'tools/import/tables'],
  ['src/cli/output/print-import.ts', 'tools/import/reconciliation'],
])('a change of %s also runs the worked cases in %s', (file, cases) => {
  const filters = testsOfChanges([file], TESTS);
  const found = TESTS.filter((test) => filters.some((filter) => test.includes(filter)));
  expect(found).toContainEqual(expect.stringContaining(`test/${cases}`));
});

it('names each test once', () => {
  const changed = ['src/client/calls/a.ts', 'src/client/cache/b.ts', 'test/client/c.ts'];
  expect(testsOfChanges(changed, TESTS)).toEqual(['test/client/']);
});

it('gives each file of the repository only filters that find tests', () => {
  const filters = new Set([...sourceTree().keys()].flatMap((file) => testsOfChanges([file], TESTS)));
  expect([...filters].filter((filter) => !TESTS.some((test) => test.includes(filter)))).toEqual([]);
});
