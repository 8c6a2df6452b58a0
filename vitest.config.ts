import { randomInt } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { mutantsNamed } from './test/mutants/mutants.js';
import { applyMutants } from './test/mutants/vite-plugin.js';
import { loadCompiledSource } from './test/runner/compiled-source.js';
import { HeavyFirst } from './test/runner/heavy-first.js';
import { isThorough } from './test/support/thorough.js';
import { WAIT_MS_MAX } from './test/support/wait-until.js';

// A file's name decides its tier. CONTRIBUTING.md says which tests belong where.
const GATE = 'test/**/*.gate.test.ts';
const GATE_PROCESS = 'test/**/*.gate.process.test.ts';
const SLOW = 'test/**/*.slow.test.ts';
const PROCESS = 'test/**/*.process.test.ts';
/** They wait for nothing and no clock judges them, so CI runs them at low priority beside the other parts. */
const SIMULATED = 'test/sim/**/*.slow.test.ts';

const LONG_TIMEOUT_MS = 1_200_000;

if (isThorough && process.env.RINGFOLD_SEED === undefined) {
  process.env.RINGFOLD_SEED = String(randomInt(1, 2 ** 30));
  console.log(`To repeat this run, set RINGFOLD_SEED=${process.env.RINGFOLD_SEED}`);
}

const optimizeLate = `--require=${JSON.stringify(fileURLToPath(new URL('test/runner/optimize-late.cjs', import.meta.url)))}`;
const { NODE_OPTIONS = '' } = process.env;
if (!isThorough && !NODE_OPTIONS.includes(optimizeLate))
  process.env.NODE_OPTIONS = `${NODE_OPTIONS} ${optimizeLate}`.trim();

const mutants = mutantsNamed(process.env.RINGFOLD_MUTANTS);
/** Mutants, coverage and the watch mode need Vite to see the modules of `src`. */
const needsVite =
  mutants.length > 0 ||
  process.argv.some((word) => word.startsWith('--coverage')) ||
  !process.argv.includes('run');

export default defineConfig({
  plugins: [needsVite ? applyMutants(process.cwd(), mutants) : loadCompiledSource(process.cwd())],
  test: {
    projects: [
      // In-process files share a worker's modules, because most would take longer to load than to run.
      { name: 'quick', include: ['test/**/*.test.ts'], exclude: [GATE, SLOW, PROCESS], isolate: false },
      { name: 'gate', include: [GATE], isolate: false },
      { name: 'slow', include: [SLOW], exclude: [SIMULATED], isolate: false },
      // Each file gets a new worker, so that a process which one leaves behind cannot disturb the next.
      { name: 'gate-process', include: [GATE_PROCESS] },
      { name: 'process', include: [PROCESS], exclude: [GATE_PROCESS] },
      { name: 'simulated', include: [SIMULATED], testTimeout: LONG_TIMEOUT_MS },
    ].map((test) => ({ extends: true, test })),
    // With RINGFOLD_THOROUGH=1 tests with chance in them try many more times.
    // Only what hangs should meet it: how fast tests run is the benchmarks' business.
    testTimeout: isThorough ? LONG_TIMEOUT_MS : 240_000,
    setupFiles: ['test/runner/fail-on-warnings.ts', 'test/runner/seed-each-test.ts'],
    expect: { poll: { timeout: WAIT_MS_MAX, interval: 20 } },
    hookTimeout: 240_000,
    // Forked processes: the native store and gRPC keep state that worker threads would share.
    pool: 'forks',
    maxWorkers: 2,
    sequence: { sequencer: HeavyFirst },
    // Test runs share transformed modules. The cache's key does not cover mutants.
    fsModuleCache: mutants.length === 0,
    // `npm run coverage` measures the simulator and the tests that run in one process. It does not count code that only
    // real processes run: operator commands, listeners at start and stop, and interrupted recoveries.
    coverage: {
      provider: 'v8',
      include: ['src/core/**', 'src/partition/**', 'src/service/**', 'src/engines/**'],
      reporter: ['text', 'html', 'json-summary'],
    },
  },
});
