/** The simulator does not run LevelDB, so this law does. storage-against-map.ts has its steps and its checks. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { seededPrng } from '../../support/seeds.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { times } from '../../support/thorough.js';

const JITI = fileURLToPath(new URL('../../../node_modules/jiti/lib/jiti-cli.mjs', import.meta.url));
const DRIVER = fileURLToPath(new URL('./storage-against-map.ts', import.meta.url));
const STEP_COUNT = 360;
const KILL_COUNT = 2;

/** Runs the driver, and kills it once it has printed that step. Returns the last step that it has printed. */
async function drive(
  directory: string,
  seed: number,
  fromStep: number,
  killStep = Infinity,
): Promise<number> {
  const driver = spawn(process.execPath, [
    JITI,
    DRIVER,
    directory,
    ...[seed, fromStep, STEP_COUNT].map(String),
  ]);
  onTestFinished(() => void driver.kill('SIGKILL'));
  const [closed, failure] = [once(driver, 'close'), text(driver.stderr)];
  let step = fromStep;
  for await (const line of createInterface({ input: driver.stdout })) {
    step = Number(line);
    if (step >= killStep) driver.kill('SIGKILL');
  }
  await closed;
  expect(await failure).toBe('');
  if (!driver.killed) expect(driver.exitCode).toBe(0);
  return step;
}

test.each(Array.from({ length: times(1, 200) }, (_, at) => at + 1))(
  'the real storage agrees with a map through scans, preloads, erasures, reopens and kills (seed %i)',
  async (seed) => {
    const random = seededPrng(seed);
    const directory = await temporaryDirectory();
    let step = 0;
    for (let count = 0; count < KILL_COUNT; count++)
      step = await drive(directory, seed, step, step + random.between(1, STEP_COUNT / (KILL_COUNT + 1)));
    expect(await drive(directory, seed, step)).toBe(STEP_COUNT);
  },
  120_000,
);
