import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { codeBlocks } from '../docs/markdown.js';
import { commandsOf, exchangesOf } from '../docs/transcript.js';
import { REVERTED_FIXES } from '../mutants/mutants.js';
import { ciFunction } from './ci-script.js';
import { COMMANDS, GUARANTEES, OTHER_PROMISES } from './guards.js';
import { gateFiles } from './test-files.js';

const ADVICE = "test/runner/guards.ts must name a guard for each, in the README's order";
const gate = gateFiles();
/** A test that is commented out guards nothing. */
const codeOf = (file: string) => readFileSync(file, 'utf8').replace(/^ *(\/\/.*|\/\*[\s\S]*?\*\/)/gm, '');

it.for(Object.entries({ ...GUARANTEES, ...COMMANDS, ...OTHER_PROMISES }))(
  'the gate guards: %s',
  ([, guards]) => {
    const missing = guards.filter(
      ([name, text]) => !gate.some((file) => file.startsWith(`test/${name}.`) && codeOf(file).includes(text)),
    );
    expect(missing, 'return these tests to the gate, or give test/runner/guards.ts their new names').toEqual(
      [],
    );
  },
);

it('each guarantee of the README has guards', () => {
  const [section] = /(?<=^## Guarantees\n)[\s\S]*?(?=^## )/m.exec(readFileSync('README.md', 'utf8'))!;
  const guarantees = section.match(/^- .*/gm)!.map((line) => /\*\*(.*?)\.?\*\*/.exec(line)?.[1] ?? line);
  expect(Object.keys(GUARANTEES), ADVICE).toEqual(guarantees);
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
