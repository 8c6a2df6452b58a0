import { expect, it } from 'vitest';
import { sourceTree } from '../docs/links.js';
import { filesOf } from '../mutants/mutant.js';
import { PLANTED_BUGS } from '../mutants/mutants.js';
import { isInGate, testFiles } from './test-files.js';
import { testsOfChanges } from './tests-of-changes.js';

const TESTS = testFiles();
const OUTSIDE = TESTS.filter((test) => !isInGate(test));
const FILTERS = new Map(
  sourceTree()
    .keys()
    .map((file) => [file, testsOfChanges([file], TESTS)]),
);

/** The tests outside the gate that a change of the file runs. */
function selectedBy(file: string): string[] {
  const filters = FILTERS.get(file) ?? testsOfChanges([file], TESTS);
  return OUTSIDE.filter((test) => filters.some((filter) => test.includes(filter)));
}

it.each([
  ['src/tools/sql/new-file.ts', ['test/tools/sql/']],
  [
    'src/partition/b.ts',
    ['test/engines/postgres/newest', 'test/partition/', 'test/service/without-features', 'test/sim/'],
  ],
  ['src/main.ts', ['test/cli/']],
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
  ['src/engines/raft/consensus/raft.ts', 'sim/simulation'],
  ['src/engines/raft/consensus/raft.ts', 'engines/raft/faults/'],
  ['src/engines/raft/replica/new-file.ts', 'engines/raft/cluster/'],
  ['src/adapters/logged-storage.ts', 'sim/simulation'],
  ['src/adapters/leveldb/new-file.ts', 'engines/raft/recovery/'],
  ['src/adapters/swim/new-file.ts', 'engines/raft/cluster/'],
  ['src/adapters/postgres/new-file.ts', 'engines/postgres/outages'],
  ['src/adapters/loops/new-file.ts', 'scenarios/looping-fold'],
  ['src/partition/backup/new-file.ts', 'tools/backup/chains'],
  ['src/service/restore/new-file.ts', 'tools/backup/chains'],
  ['src/partition/write/new-file.ts', 'partition/jobs/'],
  ['src/partition/split/new-file.ts', 'engines/raft/split/'],
  ['src/partition/feed/new-file.ts', 'service/subscribe/'],
  ['src/partition/erasure/new-file.ts', 'tools/backup/scrubbed-backups'],
  ['src/service/queries/new-file.ts', 'partition/views/'],
  ['src/client/consume/new-file.ts', 'partition/consumers/'],
  ['src/core/model/new-file.ts', 'tools/rehearse/'],
  ['src/server/http/new-file.ts', 'console/'],
  ['src/config/options.ts', 'deploy/systemd'],
  ['src/tools/generate/generate-shop.ts', 'tools/rehearse/rehearse'],
  ['test/scenarios/looping-tasks.ts', 'scenarios/looping-fold'],
])('a change of %s also runs %s', (file, cases) => {
  expect(selectedBy(file)).toContainEqual(expect.stringContaining(`test/${cases}`));
});

it('runs the simulator for each file in which it can find a planted bug', () => {
  const isSimulated = (file: string) => FILTERS.get(file)?.includes('test/sim/');
  expect(filesOf(PLANTED_BUGS).filter((file) => !isSimulated(file))).toEqual([]);
});

it.each(['src/engines/postgres/a.ts', 'src/partition/backup/a.ts', 'src/tools/import/a.ts'])(
  'runs no simulation for %s',
  (file) => expect(testsOfChanges([file], TESTS)).not.toContain('test/sim/'),
);

it('gives each file of src some of the tests outside the gate, and at most half', () => {
  const isSelection = ({ length }: string[]) => length > 0 && length <= OUTSIDE.length / 2;
  const sources = [...FILTERS.keys()].filter((file) => file.startsWith('src/'));
  expect(sources.filter((file) => !isSelection(selectedBy(file)))).toEqual([]);
});

it('names each test once', () => {
  const changed = ['test/client/networks/a.ts', 'test/client/cache/b.ts', 'test/client/c.ts'];
  expect(testsOfChanges(changed, TESTS)).toEqual(['test/client/']);
});

it('gives each file of the repository only filters that find tests', () => {
  const filters = new Set([...FILTERS.values()].flat());
  expect([...filters].filter((filter) => !TESTS.some((test) => test.includes(filter)))).toEqual([]);
});
