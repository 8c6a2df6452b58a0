import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** These short files run for minutes. Together they also keep their load away from the tests that a clock judges. */
const HEAVY = [
  'test/compat/rolling-upgrade.gate.process.test.ts',
  'test/compat/frozen-shops.gate.test.ts',
  'test/engines/postgres/contract.gate.process.test.ts',
  'test/engines/postgres/newest.process.test.ts',
  'test/mutants/reverted-fixes.process.test.ts',
  'test/repository/installed-package.process.test.ts',
  'test/repository/build.process.test.ts',
  'test/docs/pages.process.test.ts',
  'test/partition/jobs/faults.slow.test.ts',
];

/** In a new clone Vitest starts the largest files first, so one of these would run alone at the end. */
export class HeavyFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const heavy = HEAVY.flatMap((path) => files.filter(({ moduleId }) => moduleId.endsWith(path)));
    return [...heavy, ...(await super.sort(files.filter((file) => !heavy.includes(file))))];
  }
}
