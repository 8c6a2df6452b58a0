/** Runs before each test file. A process warning fails the test, also if a node or command that it started has emitted it. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach } from 'vitest';

const SHOWN_LENGTH_MAX = 4000;

const require = createRequire(import.meta.url);
const recorder = require.resolve('./record-warnings.cjs');
const directory = mkdtempSync(join(tmpdir(), 'ringfold-warnings-'));
const file = join(directory, 'warnings');
writeFileSync(file, '');
process.env.TEST_WARNINGS_FILE = file;
require(recorder);
const { NODE_OPTIONS = '' } = process.env;
const preload = `--require=${JSON.stringify(recorder)}`;
if (!NODE_OPTIONS.includes(preload)) process.env.NODE_OPTIONS = `${NODE_OPTIONS} ${preload}`.trim();

// Tests may replace it with a fake.
const { nextTick } = process;
let checkedLength = 0;

async function check(): Promise<void> {
  // Node.js delivers a warning on the next tick.
  await new Promise((resolve) => nextTick(resolve));
  const warnings = readFileSync(file, 'utf8').slice(checkedLength);
  checkedLength += warnings.length;
  if (warnings !== '') throw new Error(`a process emitted a warning: ${warnings.slice(0, SHOWN_LENGTH_MAX)}`);
}

afterEach(check);
afterAll(() => check().finally(() => rmSync(directory, { recursive: true })));
