import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { expect, it } from 'vitest';
import { circularImports } from '../repository/import-rules.js';

const BENCH = join(import.meta.dirname, '../../bench');

it('the files of the benchmark have no circular imports', () => {
  const files = readdirSync(BENCH, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => ({ path: path.split(sep).join('/'), source: readFileSync(join(BENCH, path), 'utf8') }));
  expect(files.map(({ path }) => path)).toContain('report.ts');
  expect(circularImports(files)).toEqual([]);
});
