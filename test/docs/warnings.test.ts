import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { fillRegions } from '../../scripts/docs/markdown.js';
import { SourceFile } from '../../scripts/docs/source-texts.js';
import { warningRegions, warningsIn } from '../../scripts/docs/warnings.js';
import { SALE_WARNINGS } from '../../src/features/reports/warnings.js';

const PAGE = 'docs/reference/warnings.md';

/** In `source`, `#{` stands for the start of a template's placeholder. */
const read = (source: string) =>
  warningsIn(new SourceFile('src/sources/new.ts', source.replaceAll('#{', '${')));
const codesIn = (source: string) => read(source).map(({ code }) => code);

describe('the page of warnings', () => {
  const page = readFileSync(PAGE, 'utf8');

  it('has every warning in the source, with its meaning', () => {
    expect(page, 'run: node scripts/generate-docs.mjs').toBe(fillRegions(PAGE, page, warningRegions()));
  });

  it('has the codes that a node knows at run time', () => {
    expect(Object.keys(SALE_WARNINGS).filter((code) => !page.includes(`- \`${code}\`: `))).toEqual([]);
  });

  it('marks the part of a code that depends on the data', () => {
    expect(codesIn('const a = { code: `long:#{column}`, text: () => "Text." };')).toEqual(['long:…']);
  });

  it('has an entry for each key of a table of messages', () => {
    const source =
      'const TEXTS = { a: "One.", "b-c": "Two." }; const of = (code) => ({ code, message: TEXTS[code] });';
    expect(codesIn(source)).toEqual(['a', 'b-c']);
  });

  it('is not generated if the code of a warning cannot be read', () => {
    expect(() => read('const a = { code: codeOf(), message: "Text." };')).toThrow('no literal code');
  });

  it('is not generated if a warning has no meaning, or a meaning has no warning', () => {
    const warnings = read('const a = { code: "new", message: textOf() };');
    const pageWith = (meanings: Record<string, string>) =>
      warningRegions(warnings, { 'import-files': meanings });
    expect(pageWith({ new: 'New.' })).toEqual({ 'import-files': '- `new`: New.' });
    expect(() => pageWith({})).toThrow("lacks 'new'");
    expect(() => pageWith({ new: 'New.', old: 'Old.' })).toThrow("has 'old'");
  });
});
