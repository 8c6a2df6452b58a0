import { defineConfig } from 'vitest/config';

/** Their tests share nothing that a test could change, so they share the loaded modules: that saves half of the time. */
const QUICK = [
  'test/{unit,property,conformance}/**/*.test.ts',
  // Whole clusters, and client and server, in one process.
  'test/cluster/in-process-*.test.ts',
  'test/e2e/grpc-*.test.ts',
];

/** They wait for nothing, and no clock judges them: CI runs them beside the slow ones. */
const SIMULATED = ['test/sim/many-seeds.test.ts', 'test/sim/planted/node-bugs.test.ts'];

export default defineConfig({
  test: {
    projects: [
      { extends: true, test: { name: 'quick', include: QUICK, isolate: false } },
      {
        extends: true,
        test: { name: 'slow', include: ['test/**/*.test.ts'], exclude: [...QUICK, ...SIMULATED] },
      },
      { extends: true, test: { name: 'simulated', include: SIMULATED } },
    ],
    // With RINGFOLD_THOROUGH=1 tests with chance in them try many more times.
    // Only what hangs should meet it: how fast tests run is the benchmarks' business.
    testTimeout: process.env.RINGFOLD_THOROUGH === '1' ? 1_200_000 : 240_000,
    hookTimeout: 240_000,
    // Forked processes: the native store and gRPC keep state that worker threads would share.
    pool: 'forks',
    maxWorkers: 2,
    // `npm run coverage`: what stands for the promises (docs/internals/correctness.md).
    coverage: {
      provider: 'v8',
      include: ['src/core/**', 'src/partition/**', 'src/node/**'],
      reporter: ['text', 'html', 'json-summary'],
    },
  },
});
