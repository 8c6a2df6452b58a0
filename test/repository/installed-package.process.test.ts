import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { sourceTree } from '../docs/links.js';
import { reportNotTested } from '../support/not-tested.js';
import { expectPublishable, SHELL_ENVIRONMENT } from '../support/publishable.js';
import { startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const ROOT = join(import.meta.dirname, '../..');
const START_BUILD = join(ROOT, 'test/support/start-build.mjs');
const isClone = existsSync(join(ROOT, '.git'));
if (!isClone) reportNotTested('an install from a git URL', 'this is no clone');

it('is ready to publish, with the manual and the deployment files and nothing stray', async () => {
  const files = await expectPublishable(ROOT);
  const sources = [...sourceTree().keys()];
  const wanted = sources.filter((path) => /^(?:docs|deploy|proto)\//.test(path));
  expect(wanted.filter((path) => !files.includes(path))).toEqual([]);
  const isBuilt = (path: string) => /^dist\/.*\.(?:js|d\.ts|css|html|svg)$/.test(path);
  expect(files.filter((path) => !isBuilt(path) && !sources.includes(path))).toEqual([]);
});

it('runs in an empty project when installed from the packed file', async () => {
  const directory = await temporaryDirectory();
  const flags = ['--json', '--ignore-scripts', '--pack-destination', directory];
  const packed = execFileSync('npm', ['pack', ...flags], {
    cwd: ROOT,
    env: SHELL_ENVIRONMENT,
    encoding: 'utf8',
  });
  const [{ filename }] = JSON.parse(packed) as [{ filename: string }];
  await runsWhenInstalledFrom(join(directory, filename));
});

// npm installs all development dependencies, and builds twice.
it.runIf(isClone)(
  'runs in an empty project when installed from a git URL',
  { timeout: 900_000 },
  async () => {
    await runsWhenInstalledFrom(`git+${pathToFileURL(ROOT).href}`);
  },
);

async function runsWhenInstalledFrom(source: string): Promise<void> {
  const project = await temporaryDirectory();
  const flags = ['--prefix', project, '--prefer-offline', '--no-audit', '--no-fund'];
  execFileSync('npm', ['install', ...flags, source], { env: SHELL_ENVIRONMENT, stdio: 'pipe' });

  const command = join(project, 'node_modules/ringfold/bin/ringfold.js');
  const node = await startRingfold(join(project, 'store'), {
    wrapper: [process.execPath, START_BUILD, command],
  });
  const ringfold = (...args: string[]) =>
    execFileSync(command, [...args, '--address', node.address, '--json'], { encoding: 'utf8' });
  ringfold('append', 'ada', 'registered', '{"name":"Ada"}');
  expect(JSON.parse(ringfold('get', 'ada'))).toMatchObject({ state: { profile: { name: 'Ada' } } });
}
