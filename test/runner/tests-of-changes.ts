import { posix } from 'node:path';

/**
 * The worked cases of the shop's rules. A case sends its records through several entrances, such as an import, a
 * webhook and a tracked message. So it runs most parts of the shop, whichever folder it is in.
 */
const SHOP_CASES = ['test/features/', 'test/tools/import/', 'test/tools/sql/feed-folds'];

/** Runs the whole contract on PostgreSQL. The gate does that only with the files that test the engine. */
const WHOLE_CONTRACT = 'test/engines/postgres/newest';

/** Code whose tests are not, or not only, in the directory with its name. Each key is the beginning of a path. */
const FURTHER_TESTS: Readonly<Record<string, readonly string[]>> = {
  'src/adapters/openid/': ['test/server/http/'],
  'src/adapters/postgres/': ['test/engines/postgres/'],
  'src/api/': ['test/server/', 'test/service/'],
  'src/cli/': SHOP_CASES,
  'src/codec/': ['test/compat/'],
  'src/codec/shop/': SHOP_CASES,
  'src/core/feature-levels.ts': ['test/compat/'],
  'src/core/raft/': ['test/engines/raft/', 'test/sim/'],
  'src/core/shop/': SHOP_CASES,
  'src/engines/': ['test/compat/'],
  'src/features/': SHOP_CASES,
  'src/features/identify/': ['test/tools/backup/'],
  'src/features/identity/': ['test/tools/backup/'],
  'src/features/people/': ['test/tools/backup/'],
  'src/features/profiles/': ['test/tools/backup/'],
  'src/features/removal/': ['test/tools/backup/'],
  'src/lib/json/': SHOP_CASES,
  'src/lib/numbers/': SHOP_CASES,
  'src/lib/text/': SHOP_CASES,
  'src/lib/time/': SHOP_CASES,
  'src/partition/': [WHOLE_CONTRACT, 'test/service/without-features'],
  'src/server/tracking/': SHOP_CASES,
  'src/service/shop/': [...SHOP_CASES, WHOLE_CONTRACT],
  'src/service/subscribe/': ['test/tools/backup/positions-after-restore'],
  'src/sources/': SHOP_CASES,
  'src/tools/backup/': ['test/compat/frozen-shops'],
  'src/tools/backup/removals/listed-suppressions.ts': SHOP_CASES,
  'src/tools/histories/': SHOP_CASES,
  'src/tools/import/': SHOP_CASES,
  'src/tools/input/': SHOP_CASES,
  'src/tools/terminal/': SHOP_CASES,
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

/**
 * Returns Vitest's filters for the tests that belong to the changed files.
 * @param testFiles the paths of all test files
 */
export function testsOfChanges(changedFiles: readonly string[], testFiles: readonly string[]): string[] {
  const filters = new Set(changedFiles.flatMap((file) => testsOf(file, testFiles)));
  const isCovered = (filter: string) =>
    [...filters].some((other) => other !== filter && filter.startsWith(other));
  return [...filters].filter((filter) => !isCovered(filter)).sort();
}

function testsOf(file: string, testFiles: readonly string[]): readonly string[] {
  const further = Object.entries(FURTHER_TESTS).flatMap(([start, tests]) =>
    file.startsWith(start) ? tests : [],
  );
  const found = [...nearestDirectory(file, testFiles), ...further];
  if (found.length > 0) return found;
  // The remaining files of src start and wire a node. All others build or check the repository.
  return file.startsWith('src/') ? ['test/cli/'] : ['test/repository/'];
}

/** Returns the directory in test/ that is named like the file's own, or like the nearest one above it, if it has tests. */
function nearestDirectory(file: string, testFiles: readonly string[]): string[] {
  for (let at = posix.dirname(file.replace(/^(src|test)\//, '')); at !== '.'; at = posix.dirname(at)) {
    const directory = `test/${at}/`;
    if (testFiles.some((test) => test.startsWith(directory))) return [directory];
  }
  return [];
}
