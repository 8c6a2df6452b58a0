import { execFile } from 'node:child_process';
import { cp, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const ROOT = join(import.meta.dirname, '../..');
const SOURCES = [
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.build.json',
  'proto',
  'scripts',
  'src',
  'console',
];

async function copySources(): Promise<string> {
  const clone = await temporaryDirectory();
  for (const path of SOURCES) await cp(join(ROOT, path), join(clone, path), { recursive: true });
  return clone;
}

it('`npm run build` first installs the dependencies of a new clone', async () => {
  const cwd = await copySources();
  await promisify(execFile)('npm', ['run', 'build', '--prefer-offline'], { cwd });
  const { stdout } = await promisify(execFile)(process.execPath, ['dist/main.js', '--help'], { cwd });
  expect(stdout).toContain('Usage: ringfold');
});

it('`npm pack` installs and builds in a new clone, also in a dry run', async () => {
  const cwd = await copySources();
  const args = ['pack', '--dry-run', '--json', '--prefer-offline'];
  const { stdout } = await promisify(execFile)('npm', args, { cwd });
  const [{ files, bundled }] = JSON.parse(stdout);
  expect(files).toContainEqual(expect.objectContaining({ path: 'dist/main.js' }));
  expect(bundled).toContain('swim');
});

it('builds once for two commands, again after a change, and leaves a running node its own code', async () => {
  const clone = await copySources();
  await symlink(join(ROOT, 'node_modules'), join(clone, 'node_modules'));
  const main = join(clone, 'dist/main.js');
  const hasBuilt = async () => {
    const args = ['scripts/build.mjs', '--if-needed'];
    return (await promisify(execFile)(process.execPath, args, { cwd: clone })).stderr.includes(
      'Building dist',
    );
  };
  const start = async (name: string) => {
    const wrapper = [process.execPath, join(ROOT, 'test/support/start-build.mjs'), main];
    return (await startRingfold(join(clone, name), { wrapper })).httpUrl;
  };
  const referrerPolicyAt = async (url: string) => (await fetch(url)).headers.get('referrer-policy');

  expect((await Promise.all([hasBuilt(), hasBuilt()])).toSorted()).toEqual([false, true]);
  const { mtimeMs } = await stat(main);
  const earlier = await start('earlier');
  expect(await hasBuilt()).toBe(false);
  expect((await stat(main)).mtimeMs).toBe(mtimeMs);

  // A node loads this file at its first HTTP request, which comes after the next build.
  const file = join(clone, 'src/server/http/console-files.ts');
  await writeFile(file, (await readFile(file, 'utf8')).replace("'same-origin'", "'no-referrer'"));
  expect(await hasBuilt()).toBe(true);
  expect(await referrerPolicyAt(earlier)).toBe('same-origin');
  expect(await referrerPolicyAt(await start('later'))).toBe('no-referrer');
});
