import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { mutantsNamed } from '../mutants/mutants.js';
import { buildMutated } from '../mutants/mutated-build.js';
import { RUN_SEED } from '../support/seeds.js';
import { isThorough } from '../support/thorough.js';
import { waitUntil } from '../support/wait-until.js';
import { together } from './named-worlds.js';
import { ringfoldSubject } from './ringfold-subject.js';
import { simulate } from './simulation.js';
import { fullDisks, manyValues } from './worlds.js';

const ONE = 'dist-sim/test/sim/soak/simulate-one.js';
const SOAK = 'dist-sim/test/sim/soak/main.js';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'ringfold-soak-'));
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Runs a program of dist-sim in a process of its own. */
function run(
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<{ code: number; stdout: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, [...args], { env: { ...process.env, ...env } }, (error, stdout) => {
      resolve({ code: error === null ? 0 : Number(error.code), stdout });
    });
  });
}

describe('a seed in another process', () => {
  it('gives the same trace, whatever that process is like', async () => {
    const here = await run([ONE, '--seed', '7', '--hash'], { TZ: 'UTC', LC_ALL: 'C' });
    const there = await run(
      [
        '--random-seed=99',
        '--hash-seed=5',
        '--max-semi-space-size=1',
        '--no-opt',
        ONE,
        '--seed',
        '7',
        '--hash',
      ],
      { TZ: 'Pacific/Chatham', LC_ALL: 'tr_TR.UTF-8', UV_THREADPOOL_SIZE: '1' },
    );
    expect(here.stdout).toMatch(/^[0-9a-f]{16}\n$/);
    expect(there.stdout).toBe(here.stdout);
    const other = await run([ONE, '--seed', '8', '--hash']);
    expect(other.stdout).not.toBe(here.stdout);
  });

  it('is in the world that it is told to, of one or more names', async () => {
    const adjust = together(fullDisks, manyValues);
    const { world, traceHash } = await simulate(48, { subject: ringfoldSubject(), adjust });
    const there = await run([ONE, '--seed', '48', '--world', world!, '--hash']);
    expect(there.stdout.trim()).toBe(traceHash);
  });
});

describe('the soak', () => {
  const oneJob = () => ['--directory', directory, '--jobs', '1', '--json'];
  const soakWithBug = async () => {
    const entries = ['test/sim/soak/main.ts', 'test/sim/soak/worker.ts'];
    return join(await buildMutated(entries, mutantsNamed('append ids are forgotten')), 'main.js');
  };

  // The usual run has the seeds of ringfold.gate.test.ts.
  if (isThorough) {
    it('finds no fault in 6,000 new seeds', { timeout: 3_600_000 }, async () => {
      const limits = ['--seeds', '6000', '--from-seed', String(RUN_SEED + 1_000_001)];
      // The error of a failed process has its standard error output, which explains the seeds.
      const { stdout } = await promisify(execFile)(process.execPath, [SOAK, ...limits, ...oneJob()]);
      expect(JSON.parse(stdout)).toMatchObject({ seeds: 6000, failures: [] });
    });
  }

  it('simulates until the time is over, and says how much that was', async () => {
    const { code, stdout } = await run([SOAK, '--minutes', '0.03', '--from-seed', '7', ...oneJob()]);
    const { seeds, operations, failures } = JSON.parse(stdout);
    expect(seeds).toBeGreaterThan(0);
    expect(operations).toBeGreaterThanOrEqual(300 * seeds);
    expect([code, failures]).toEqual([0, []]);
    expect(readdirSync(directory)).toEqual([]);
  });

  it('fails when a seed does, and keeps what it takes to see it again', async () => {
    const { code, stdout } = await run([
      await soakWithBug(),
      '--seeds',
      '4',
      '--from-seed',
      '1',
      ...oneJob(),
    ]);
    const { failures } = JSON.parse(stdout);
    expect(code).toBe(1);
    expect(failures.length).toBeGreaterThan(0);
    const kept = JSON.parse(readFileSync(failures[0], 'utf8'));
    expect(kept).toMatchObject({
      checker: expect.any(String),
      seed: expect.any(Number),
      profile: expect.any(String),
    });
    expect(kept.story.length).toBeGreaterThan(10);
  });

  it('ends early when it is interrupted, with what it has seen', async () => {
    const child = spawn(process.execPath, [await soakWithBug(), ...oneJob()], {
      // Ctrl-C signals all processes of the group.
      detached: true,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    try {
      const output = text(child.stdout);
      await waitUntil(() => readdirSync(directory).length > 0, 'a seed has failed');
      process.kill(-child.pid!, 'SIGINT');
      const { seeds, failures } = JSON.parse(await output);
      expect(seeds).toBeGreaterThan(0);
      expect(failures.length).toBeGreaterThan(0);
    } finally {
      child.kill('SIGKILL');
    }
  });

  it('simulates as many seeds as it is told to', async () => {
    const { stdout } = await run([SOAK, '--seeds', '2', '--jobs', '2', '--directory', directory, '--json']);
    expect(JSON.parse(stdout)).toMatchObject({ seeds: 2, failures: [] });
  });

  it.each([
    [SOAK, '--minutes', 'many'],
    [SOAK, '--minutes', '0'],
    [SOAK, '--minutes', ''],
    [SOAK, '--seeds', '0'],
    [SOAK, '--seeds', '2.5'],
    [SOAK, '--jobs', '257'],
    [SOAK, '--sed', '1'],
    [SOAK, '--world', 'nowhere'],
    // No directory can be made in a file.
    [SOAK, '--seeds', '1', '--directory', `${SOAK}/failing`],
    [ONE],
    [ONE, '--seed', 'abc'],
    [ONE, '--seed=-5'],
    [ONE, '4711'],
    [ONE, '--seed', '1', '--world', 'fullDisks+nowhere'],
  ])('is not begun by a slip: %s %s %s', async (...args) => {
    expect(await run(args.filter((word) => word !== undefined))).toEqual({ code: 2, stdout: '' });
  });

  it.each([SOAK, ONE])('says how it is used: %s', async (command) => {
    const { code, stdout } = await run([command, '--help']);
    expect([code, stdout]).toEqual([0, expect.stringContaining('--seed')]);
  });
});
