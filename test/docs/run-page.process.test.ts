import { describe, expect, it } from 'vitest';
import { hasNamespaces } from '../support/network-namespaces.js';
import { codeBlocksIn } from './markdown.js';
import { runPage } from './run-page.js';
import { matchesShown } from './transcript.js';

type Block = [info: string, text: string];

function run(...blocks: Block[]): Promise<void> {
  const markdown = blocks.map(([info, text]) => `~~~${info}\n${text}\n~~~\n`).join('');
  return runPage('docs/a.md', codeBlocksIn(markdown));
}

describe.runIf(hasNamespaces())('the runner of pages', () => {
  it('keeps one session, and restarts a background job', () =>
    run(
      ['sh', 'mkdir data && cd data\nexport WHO=ada'],
      ['sh background name=node until="is ready"', 'npx ringfold start'],
      ['json file=event.json', '{"name":"Ada"}'],
      ['console', '$ ringfold append $WHO \\\n  registered "$(cat event.json)"\nappended  ada revision 0 …'],
      ['sh background name=node until="is ready"', 'ringfold start'],
      ['console fails', "$ echo 'a\nb'\na\nb\n$ ringfold get nobody\n…"],
      ['ts', "await client.get('ada');"],
    ));

  it.each<[string, Block[], RegExp]>([
    ['a command fails', [['sh', 'true\nls missing\ntrue']], /a\.md:3: .*No such file.*page:3: exit code 2/s],
    ['the start of a list fails', [['sh', 'false &&\n  true\ntrue']], /a\.md:2: a command failed/],
    ['a pipeline fails', [['console', '$ false | cat']], /a\.md:2: a command failed/],
    ['the output differs', [['console', '$ echo a\na\n$ echo b\nc']], /a\.md:4: the output differs/],
    ['a command should fail', [['console fails', '$ true']], /should fail/],
    ['a job ends early', [['sh background until=ready', 'echo no']], /ended without printing/],
    ['a command writes outside its sandbox', [['sh', 'test -w /etc']], /a command failed/],
    ['a block has no known form', [['sh skip', 'true']], /nothing tests a block/],
    ['a file is not used', [['json file=a.json', '{}']], /no later command uses a\.json/],
    [
      'another test ignores the block',
      [['sh tested-by=test/docs/pages.process.test.ts', 'true']],
      /does not call/,
    ],
    ['a snippet has a type error', [['ts', "\nawait client.gett('a');"]], /a\.md:3: error .*gett/],
    [
      'a file with a type error is replaced',
      [
        ['js file=a.js', "import { nothing } from 'ringfold';"],
        ['js file=a.js', ''],
      ],
      /a\.md:2: error .*nothing/,
    ],
  ])('fails when %s', (_, blocks, message) => expect(run(...blocks)).rejects.toThrow(message));
});

it.each([
  ['a\n…\nd', 'a\nb\nc\nd\n', true],
  ['at 2026-01-02T03:04:05.678Z in 1.5 s', 'at 2027-11-12T13:14:15.000Z  in 20 ms', true],
  ['2 events backed up', 'backup 70%  1 event\n2 events backed up\n', true],
  ['revision 1', 'revision 12', false],
  ['a.c', 'abc', false],
  ['', 'a warning', false],
])('compares the shown output %j with %j', (shown, output, matches) => {
  expect(matchesShown(shown, output)).toBe(matches);
});
