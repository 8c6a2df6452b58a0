/**
 * Chooses the tests outside the gate that a change can break. A directory's name alone is not enough, because
 * directories follow the layers, while a subject and its tests span several. So a file selects:
 * - the nearest directory of tests that is named like its own;
 * - the tests of its subject in all layers;
 * - the simulator, if that runs it;
 * - the tests that import or patch it;
 * - the further tests that are listed for it.
 */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { filesOf } from '../mutants/mutant.js';
import { REVERTED_FIXES } from '../mutants/mutants.js';
import { isInGate } from './test-files.js';

/** The words of each subject. A file of src/ with one of them in its path selects the tests with any of them in theirs. */
const SUBJECTS: readonly (readonly string[])[] = [
  ['backup', 'restor'],
  ['consum'],
  ['subscri', '/feed'],
  ['/views/', 'queries', 'projection', 'search'],
  ['erasure', 'remov', 'redact', 'scrub'],
  ['retention', 'truncat'],
  ['histor', 'export', 'service/snapshots'],
  ['split'],
  ['values'],
  ['/access', 'rights', 'permissions', 'mask', 'openid', 'sign-in'],
  ['model', 'rehears'],
  ['intake', 'rule'],
  ['loop', 'paused-fold'],
  ['near-cache', 'state-watch', '/watches/'],
  ['recover', 'data-directory'],
  ['health', 'sick'],
  ['postgres'],
  ['metric', 'prometheus', 'alerts'],
  ['tls', 'certificate'],
];

/** The code that the simulator runs. Each entry is the beginning of a path. */
const SIMULATED = [
  'src/adapters/checked-storage',
  'src/adapters/hashring-ring',
  'src/adapters/logged-storage',
  'src/adapters/memory/',
  'src/api/',
  'src/codec/',
  'src/core/',
  'src/engines/',
  'src/features/base/',
  'src/features/identify/',
  'src/features/identity/',
  'src/features/people/',
  'src/features/person-reads/',
  'src/features/removal/',
  'src/features/segments/',
  'src/features/tracking/',
  'src/lib/async/',
  'src/lib/binary/',
  'src/lib/collections/',
  'src/lib/numbers/prng',
  'src/lib/packed-cache/',
  'src/partition/',
  'src/ports/',
  'src/service/',
];
const NOT_SIMULATED = /backup|postgres|\/restore\//;

/** A file that more tests import says little about their subject, and selects none of them for that reason. */
const IMPORTERS_MAX = 10;

/** Real nodes whose disks fail, fill up, or hold the files of earlier releases. */
const STORAGE_CASES = [
  'test/adapters/storage/',
  'test/compat/',
  'test/engines/raft/commit/',
  'test/engines/raft/faults/',
  'test/engines/raft/recovery/',
];

/** Real nodes that find, lose and replace each other. */
const CLUSTER_CASES = ['test/engines/raft/cluster/', 'test/engines/raft/faults/'];

/** The programs that follow a subscription. */
const FEED_READERS = ['emmett', 'test/client/cache/', 'test/tools/sql/', 'test/tools/tail/'];

/**
 * The worked cases of the shop's rules. A case sends its records through several entrances, such as an import, a
 * webhook and a tracked message. So it runs most parts of the shop, whichever folder it is in.
 */
const SHOP_CASES = ['test/features/', 'test/tools/import/', 'test/tools/sql/feed-folds'];

/** Runs the whole contract on PostgreSQL. The gate does that only with the files that test the engine. */
const WHOLE_CONTRACT = 'test/engines/postgres/newest';

/** Code that tests of another name depend on. Each key is the beginning of a path. */
const FURTHER_TESTS: Readonly<Record<string, readonly string[]>> = {
  'src/adapters/checked-storage': STORAGE_CASES,
  'src/adapters/cluster-security.ts': [...CLUSTER_CASES, 'certificate'],
  'src/adapters/data-directory/': STORAGE_CASES,
  'src/adapters/grpc-peer/': [...CLUSTER_CASES, 'test/compat/', 'test/ports/'],
  'src/adapters/level': STORAGE_CASES,
  'src/adapters/logged-storage': STORAGE_CASES,
  'src/adapters/loops/': ['test/core/model/test-runners'],
  'src/adapters/model-file.ts': ['loop', 'test/cli/start-watch'],
  'src/adapters/openid/': ['test/server/http/'],
  'src/adapters/read-log-file.ts': STORAGE_CASES,
  'src/adapters/swim/': CLUSTER_CASES,
  'src/adapters/watched-files.ts': ['certificate', 'test/cli/start-watch'],
  'src/api/': ['test/server/', 'test/service/'],
  'src/cli/': SHOP_CASES,
  'src/client/': ['emmett', 'test/repository/client-package'],
  'src/client/consume/': ['test/tools/forward/'],
  'src/client/transport/': ['test/engines/raft/split/', 'test/server/grpc/'],
  'src/codec/': ['test/compat/', 'test/server/grpc/'],
  'src/codec/peer-': ['test/adapters/grpc-peer/'],
  'src/codec/shop/': SHOP_CASES,
  'src/config': ['test/cli/', 'test/deploy/'],
  'src/core/cluster/': CLUSTER_CASES,
  'src/core/feature-levels.ts': ['test/compat/'],
  'src/core/raft/': ['test/engines/raft/'],
  'src/core/shop/': SHOP_CASES,
  'src/core/stream/': [WHOLE_CONTRACT, 'test/compat/', 'test/partition/'],
  'src/embedded.ts': ['test/docs/', 'test/repository/installed-package'],
  'src/engines/': ['test/compat/'],
  'src/engines/raft/': ['test/engines/raft/'],
  'src/features/': SHOP_CASES,
  'src/features/identify/': ['test/tools/backup/'],
  'src/features/identity/': ['test/tools/backup/'],
  'src/features/people/': ['test/tools/backup/'],
  'src/features/profiles/': ['test/tools/backup/'],
  'src/features/removal/': ['test/tools/backup/'],
  'src/lib/json/': SHOP_CASES,
  'src/lib/network/': [
    'test/adapters/grpc-peer/',
    'test/client/networks/',
    'test/server/',
    'test/tools/forward/',
  ],
  'src/lib/numbers/': SHOP_CASES,
  'src/lib/system/': STORAGE_CASES,
  'src/lib/text/': SHOP_CASES,
  'src/lib/time/': SHOP_CASES,
  'src/partition/': [WHOLE_CONTRACT, 'test/service/without-features'],
  'src/partition/consumers/': ['test/tools/forward/'],
  'src/partition/feed/': FEED_READERS,
  'src/partition/history/': ['test/tools/backup/'],
  'src/partition/rows/': ['test/compat/', 'test/tools/backup/'],
  'src/server/grpc/': ['test/client/', 'test/clients/'],
  'src/server/http/': ['test/console/', 'test/features/webhooks/'],
  'src/server/tracking/': SHOP_CASES,
  'src/service/': [WHOLE_CONTRACT],
  'src/service/consumers/': ['test/tools/forward/'],
  'src/service/routing/': ['test/client/', 'test/engines/raft/split/'],
  'src/service/shop/': SHOP_CASES,
  'src/service/subscribe/': [...FEED_READERS, 'test/tools/backup/positions-after-restore'],
  'src/sources/': SHOP_CASES,
  'src/tools/backup/': ['test/compat/frozen-shops'],
  'src/tools/backup/removals/listed-suppressions.ts': SHOP_CASES,
  'src/tools/histories/': SHOP_CASES,
  'src/tools/import/': SHOP_CASES,
  'src/tools/input/': SHOP_CASES,
  'src/tools/terminal/': SHOP_CASES,
  'src/wiring/': [
    'test/cli/',
    'test/deploy/',
    'test/engines/postgres/refused-start',
    'test/engines/raft/cluster/starting',
  ],
  'proto/': ['test/clients/', 'test/compat/'],
  'examples/': ['test/docs/'],
  'README.md': ['test/docs/'],
  'CHANGELOG.md': ['test/docs/'],
  Dockerfile: ['test/deploy/'],
  'docker-compose.yml': ['test/deploy/'],
  'scripts/compose-': ['test/deploy/compose'],
  'test/contract/': [WHOLE_CONTRACT, 'test/service/without-features'],
  'test/mutants/': ['planted-bug'],
  'test/scenarios/': ['test/mutants/'],
};

const PATCHED_BY_REVERTED_FIXES = new Set(filesOf(REVERTED_FIXES));

const imports = new Map<string, ReadonlySet<string>>();

/**
 * Returns Vitest's filters for the tests that belong to the changed files.
 * @param testFiles the paths of all test files
 */
export function testsOfChanges(changedFiles: readonly string[], testFiles: readonly string[]): string[] {
  const outside = testFiles.filter((test) => !isInGate(test));
  const filters = new Set(changedFiles.flatMap((file) => testsOf(file, testFiles, outside)));
  const isCovered = (filter: string) =>
    [...filters].some((other) => other !== filter && filter.includes(other));
  return [...filters].filter((filter) => !isCovered(filter)).sort();
}

/** @param outside the tests outside the gate */
function testsOf(file: string, testFiles: readonly string[], outside: readonly string[]): readonly string[] {
  const isSource = file.startsWith('src/');
  // For code, pass over a directory that has only tests of the gate. It would hide the longer tests above it.
  const nearest = nearestDirectory(file, isSource ? outside : testFiles);
  const further = Object.entries(FURTHER_TESTS).flatMap(([start, tests]) =>
    file.startsWith(start) ? tests : [],
  );
  const named = [...nearest, ...further];
  // The remaining files of src start and wire a node. All others build or check the repository.
  if (named.length === 0) named.push(isSource ? 'test/cli/' : 'test/repository/');
  const importers = outside.filter((test) => importsOf(test).has(file));
  const words = isSource ? SUBJECTS.filter((subject) => subject.some((word) => file.includes(word))) : [];
  const isSimulated = SIMULATED.some((start) => file.startsWith(start)) && !NOT_SIMULATED.test(file);
  return [
    ...named,
    ...words.flat().filter((word) => outside.some((test) => test.includes(word))),
    ...(isSimulated ? ['test/sim/'] : []),
    ...(importers.length <= IMPORTERS_MAX ? importers : []),
    ...(PATCHED_BY_REVERTED_FIXES.has(file) ? ['test/mutants/'] : []),
  ];
}

/** Returns the directory in test/ that is named like the file's own, or like the nearest one above it, if it has tests. */
function nearestDirectory(file: string, testFiles: readonly string[]): string[] {
  for (let at = posix.dirname(file.replace(/^(src|test)\//, '')); at !== '.'; at = posix.dirname(at)) {
    const directory = `test/${at}/`;
    if (testFiles.some((test) => test.startsWith(directory))) return [directory];
  }
  return [];
}

/** The files whose code a test imports itself. Types do not count, because the gate checks them. */
function importsOf(test: string): ReadonlySet<string> {
  return imports.getOrInsertComputed(test, () => {
    const found = readFileSync(test, 'utf8').matchAll(/^import (?!type )[^;]* from '(\.[^']*)\.js';/gm);
    return new Set(found.map(([, path]) => posix.join(posix.dirname(test), `${path}.ts`)));
  });
}
