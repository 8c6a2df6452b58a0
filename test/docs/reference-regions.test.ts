import { describe, expect, it } from 'vitest';
import { fillRegions, fromPlainText, table } from '../../scripts/docs/markdown.js';

const page = (inside: string) => `Before.\n<!-- generated: prices -->\n${inside}<!-- end -->\nAfter.\n`;

describe('a generated region of the reference', () => {
  it('is replaced literally, and the prose around it stays', () => {
    expect(fillRegions('a.md', page('old\n'), { prices: '$1 $&' })).toBe(page('$1 $&\n'));
  });

  it('must exist both in the page and in the code', () => {
    expect(() => fillRegions('a.md', page(''), { prices: '', sizes: '' })).toThrow('no marker for: sizes');
    expect(() => fillRegions('a.md', page(''), {})).toThrow("'prices' is unknown");
  });

  it('keeps help text from being read as markup', () => {
    expect(fromPlainText("--read '*' or <name>, as in `a <b>`; see docs/guides/use-http.md")).toBe(
      "`--read` '\\*' or \\<name>, as in `a <b>`; see [use http](../guides/use-http.md)",
    );
    expect(table(['option'], [['`<name|file>`']])).toContain('| `<name\\|file>` |');
  });
});
