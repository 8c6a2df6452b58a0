import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../support/temporary-directory.js';

/** V8 has no way to read a flag, but this tag is a hash of all flags. */
const REPORT_FLAGS = `data:text/javascript,
  import { cachedDataVersionTag } from 'node:v8';
  const first = cachedDataVersionTag();
  process.on('exit', () => console.log(cachedDataVersionTag() === first));`;

it.each([
  { flags: [], result: 'changed' },
  { flags: ['--heap-growing-percent=30'], result: 'changed' },
  { flags: ['--allocation-site-pretenuring'], result: 'changed' },
  { flags: ['--heap-growing-percent=30', '--allocation-site-pretenuring'], result: 'kept' },
  { flags: ['--heap_growing_percent=30', '--allocation_site_pretenuring'], result: 'kept' },
])('the flags of V8 are $result by a node that starts with $flags', async ({ flags, result }) => {
  // The start ends at the missing model, after it has set up the heap.
  const start = ['start', '--ephemeral', '--model', join(await temporaryDirectory(), 'missing.mjs')];
  const { stdout } = spawnSync(process.execPath, [
    ...flags,
    '--import',
    REPORT_FLAGS,
    'dist/main.js',
    ...start,
  ]);
  expect(stdout.toString().trim()).toBe(String(result === 'kept'));
});
