import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { fillRegions } from '../../scripts/docs/markdown.js';
import { SourceFile } from '../../scripts/docs/source-texts.js';
import { documented, warningRegions, warningsIn } from '../../scripts/docs/warnings.js';
import { SALE_WARNINGS } from '../../src/features/reports/warnings.js';

const PAGE = 'docs/reference/warnings.md';

/** In `source`, `#{` stands for the start of a template's placeholder. */
const read = (source: string) =>
  documented(warningsIn(new SourceFile('src/sources/new.ts', source.replaceAll('#{', '${')))).map(
    ({ code, message }) => [code, message],
  );

describe('the page of warnings', () => {
  const page = readFileSync(PAGE, 'utf8');

  it('has every warning in the source, with its current message', () => {
    expect(page, 'run: node scripts/generate-docs.mjs').toBe(fillRegions(PAGE, page, warningRegions()));
  });

  it('has the codes that a node knows at run time', () => {
    expect(Object.keys(SALE_WARNINGS).filter((code) => !page.includes(`| \`${code}\` |`))).toEqual([]);
  });

  it('shows counts and limits, and marks what depends on the data', () => {
    const source =
      'const MAX = 2 * 4; const a = { code: `long:#{column}`, text: (n) => `#{counted(n, "row")} of #{column} over #{MAX}` + "." };';
    expect(read(source)).toEqual([['long:…', 'N rows of … over 8.']]);
  });

  it('has an entry for each key of a table of messages', () => {
    const source =
      'const TEXTS = { a: "One.", "b-c": "Two." }; const of = (code) => ({ code, message: TEXTS[code] });';
    expect(read(source)).toEqual([
      ['a', 'One.'],
      ['b-c', 'Two.'],
    ]);
  });

  it('is not generated if the code or the message of a warning cannot be read', () => {
    expect(() => read('const a = { code: codeOf(), message: "Text." };')).toThrow('no literal code');
    expect(() => read('const a = { code: "new", message: textOf() };')).toThrow("message of 'new'");
  });
});
