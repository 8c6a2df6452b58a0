import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { expect, it } from 'vitest';
import { ciFunction } from './ci-script.js';
import { gateFiles, testFiles } from './test-files.js';

const LIST = ['node_modules/vitest/vitest.mjs', 'list', '--filesOnly', '--json'];
const listed: { file: string; projectName: string }[] = JSON.parse(
  execFileSync(process.execPath, LIST, { encoding: 'utf8' }).replace(/^[^[]*/, ''),
);
const filesOf = (some: typeof listed) => some.map(({ file }) => relative('.', file)).sort();
const projectsIn = (commands: string) => [...commands.matchAll(/--project (\S+)/g)].map(([, name]) => name);

it('each test file is in exactly one project', () => {
  expect(filesOf(listed)).toEqual(testFiles());
});

// Otherwise a slip such as `.gate.slow` would take a test out of the gate.
it('each test file has one of the known endings', () => {
  const known = /\/[^.]+(\.gate|\.gate\.process|\.slow|\.process)?\.test\.ts$/;
  const misnamed = testFiles().filter((file) => !known.test(file));
  expect(misnamed, '"Tiers" in CONTRIBUTING.md lists the endings').toEqual([]);
});

it('the parts of .ci/run have every project', () => {
  const script = readFileSync('.ci/run', 'utf8');
  const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));
  const parts = script
    .slice(script.indexOf('follow_readme() {'), script.indexOf('run_part() {'))
    .replace('npm test --', scripts.test);
  expect(new Set(projectsIn(parts))).toEqual(new Set(listed.map(({ projectName }) => projectName)));
});

it('the gate runs each file that is named for it', () => {
  const gate = ciFunction('part_gate');
  expect(gate).toContain('follow_readme');
  const npmTest: string = JSON.parse(readFileSync('package.json', 'utf8')).scripts.test;
  expect(`${npmTest} ${readFileSync('.ci/run', 'utf8')}`).not.toMatch(
    /--(exclude|shard|testNamePattern)[ =]/,
  );
  const projects = projectsIn(`${npmTest} ${gate}`);
  const files = filesOf(listed.filter(({ projectName }) => projects.includes(projectName)));
  expect(files).toEqual(gateFiles());
  expect(files).toContain('test/runner/guards.test.ts');
});
