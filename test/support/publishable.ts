import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { deadLinks, treeOf } from '../docs/links.js';

/** The environment of a user's shell, without the flags of the npm that runs the tests. */
export const SHELL_ENVIRONMENT = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')),
);

/** npm warns unless it has a token for the registry. Offline, it contacts none. */
const NO_REGISTRY = ['--offline', '--registry=https://example.com', '--//example.com/:_authToken=none'];

/**
 * Checks a built package with `npm publish --dry-run`: no warning, no missing entry point, and no dead link in the
 * README or the changelog.
 *
 * @returns the package's own files, without bundled dependencies
 */
export async function expectPublishable(directory: string): Promise<string[]> {
  const flags = ['--dry-run', '--json', '--ignore-scripts', '--loglevel=warn', ...NO_REGISTRY];
  const options = { cwd: directory, env: SHELL_ENVIRONMENT };
  const { stdout, stderr } = await promisify(execFile)('npm', ['publish', ...flags], options);
  expect(stderr).toBe('');

  const {
    name,
    license,
    description,
    bin = {},
    exports,
  } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  expect({ license, description }).toEqual({ license: 'MIT', description: expect.any(String) });
  const report = JSON.parse(stdout);
  const packed: { path: string }[] = (report[name] ?? report).files;
  const files = packed.map(({ path }) => path).filter((path) => !path.startsWith('node_modules/'));
  const required = ['README.md', 'LICENSE', ...pathsIn(bin), ...pathsIn(exports)];
  expect(required.filter((path) => !files.includes(path))).toEqual([]);

  const tree = treeOf(directory, files);
  const pages = ['README.md', 'CHANGELOG.md'].filter((path) => tree.has(path));
  // The README links to the source, which is not packed. npm's website resolves such links in the repository.
  const isSource = (link: string) => link.startsWith('README.md: src/');
  expect(pages.flatMap((page) => deadLinks(tree, page)).filter((link) => !isSource(link))).toEqual([]);
  return files;
}

function pathsIn(entry: string | object): string[] {
  return typeof entry === 'string' ? [posix.normalize(entry)] : Object.values(entry).flatMap(pathsIn);
}
