import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { expect, it } from 'vitest';
import { MANUAL_PAGE } from '../../src/lib/system/manual-paths.js';
import { tokensOf } from './source-tokens.js';

const ROOT = join(import.meta.dirname, '../..');
/** Their texts pass through `withManualPaths`. */
const NEXT_TO_THE_MANUAL = /^src\/(cli|tools|config)\//;

const named = ['src', 'console', 'clients/emmett/src']
  .flatMap((directory) =>
    readdirSync(join(ROOT, directory), { recursive: true, encoding: 'utf8' }).map(
      (path) => `${directory}/${path.split(sep).join('/')}`,
    ),
  )
  .filter((path) => /\.tsx?$/.test(path))
  .flatMap((path) => {
    const source = readFileSync(join(ROOT, path), 'utf8');
    const texts = source.includes('docs/') ? tokensOf(source).filter(({ kind }) => kind === 'string') : [];
    return texts.flatMap(({ text }) => text.match(MANUAL_PAGE) ?? []).map((page) => ({ path, page }));
  });

it('only the command names pages of the manual, because other readers may have none', () => {
  expect(named.length).toBeGreaterThan(10);
  expect(named.filter(({ path }) => !NEXT_TO_THE_MANUAL.test(path))).toEqual([]);
});
