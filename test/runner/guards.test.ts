import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { codeBlocks } from '../docs/markdown.js';
import { commandsOf, exchangesOf } from '../docs/transcript.js';
import { REVERTED_FIXES } from '../mutants/mutants.js';
import { ciFunction } from './ci-script.js';
import { FURTHER_GUARDS, LAWS } from './gate-files.js';
import { COMMANDS, GUARANTEES, type Guard, IDEAS, OTHER_PROMISES } from './guards.js';
import { gateFiles } from './test-files.js';

const ADVICE = "test/runner/guards.ts must name a guard for each, in the README's order";
const gate = gateFiles();
/** A test that is commented out guards nothing. */
const codeOf = (file: string) => readFileSync(file, 'utf8').replace(/^ *(\/\/.*|\/\*[\s\S]*?\*\/)/gm, '');

const nameOf = (file: string) => file.slice('test/'.length, file.indexOf('.'));
const missingIn = (files: readonly string[], guards: readonly Guard[]) =>
  guards.filter(
    ([name, text]) => !files.some((file) => nameOf(file) === name && codeOf(file).includes(text)),
  );

const GUARDS = { ...GUARANTEES, ...COMMANDS, ...OTHER_PROMISES };
const FILES = { ...LAWS, ...FURTHER_GUARDS };

it.for(Object.entries(GUARDS))('the gate guards: %s', ([, guards]) => {
  const advice = 'return these tests to the gate, or give test/runner/guards.ts their new names';
  expect(missingIn(gate, guards), advice).toEqual([]);
});

it.for(Object.entries(IDEAS))('`npm test` has a test of: %s', ([, guards]) => {
  const quick = gate.filter((file) => !file.includes('.gate.'));
  const advice = 'return these tests to `npm test`, or name others in test/runner/guards.ts';
  expect(missingIn(quick, guards), advice).toEqual([]);
});

it('the gate has every law and every further guard', () => {
  const names = gate.map(nameOf);
  const missing = Object.values(FILES)
    .flat()
    .filter((name) => !names.includes(name));
  expect(
    missing,
    'return these files to the gate, or give test/runner/gate-files.ts their new names',
  ).toEqual([]);
});

it('each `.gate` file names the promise that it guards', () => {
  const listed = [
    ...Object.values(GUARDS).flatMap((guards) => guards.map(([name]) => name)),
    ...Object.values(FILES).flat(),
  ];
  const unlisted = gate.filter((file) => file.includes('.gate.') && !listed.includes(nameOf(file)));
  const advice = 'list these files in test/runner/gate-files.ts, or rename them to `.slow` or `.process`';
  expect(unlisted, advice).toEqual([]);
});

it('each guarantee of the README has guards', () => {
  const [section] = /(?<=^## Guarantees\n)[\s\S]*?(?=^## )/m.exec(readFileSync('README.md', 'utf8'))!;
  const guarantees = section.match(/^- .*/gm)!.map((line) => /\*\*(.*?)\.?\*\*/.exec(line)?.[1] ?? line);
  expect(Object.keys(GUARANTEES), ADVICE).toEqual(guarantees);
});

it('the page on correctness names a guard of each guarantee', () => {
  const rows = readFileSync('docs/internals/correctness.md', 'utf8').split('\n');
  const unnamed = Object.entries(GUARANTEES).filter(([guarantee, guards]) => {
    const row = rows.find((line) => line.startsWith(`| ${guarantee} |`));
    return !guards.some(([file]) => row?.includes(`/test/${file}.`));
  });
  expect(unnamed.map(([guarantee]) => guarantee)).toEqual([]);
});

it('each command of the README is run by .ci/run, or has guards', () => {
  const script = ciFunction('follow_readme');
  const commands = codeBlocks('README.md')
    .flatMap((block) => (/^(ba)?sh$/.test(block.language) ? commandsOf(block) : exchangesOf(block)))
    .map(({ command }) => command.replace(/^npx |(^|\s+)#.*/g, ''));
  // The script adds options, such as the node's address.
  const others = commands.filter((command) => command !== '' && !script.includes(` ${command} --`));
  expect(Object.keys(COMMANDS), ADVICE).toEqual(others);
});

it('the gate has the scenario of each reverted fix', () => {
  expect(REVERTED_FIXES.map(({ scenario }) => scenario).filter((file) => !gate.includes(file))).toEqual([]);
});
