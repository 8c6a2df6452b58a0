import type { Row } from './report-cells.js';

/** Used when the width is unknown. A pipe has none, and some terminals report 0. */
const WIDTH_DEFAULT = 80;
const GAP = '  ';
/** A word, or a group that reads better on one line: a range in parentheses, or a mark in brackets. */
const PHRASE = /\(\S+ to \S+\)(?: ×)?|\[[^\]]*\](?!\S)|\S+/g;

/** Lays out a table within the width. Cells wrap, and are never truncated. Empty columns are left out. */
export function terminalTable(head: Row, rows: readonly Row[], width?: number): string {
  const used = [...head.keys()].filter((at) => rows.some((row) => row[at] !== ''));
  const columns = used.map((at) => [head, ...rows].map((row) => row[at]!));
  const widths = fitWidths(columns, (width || WIDTH_DEFAULT) - GAP.length * (used.length - 1));
  const linesOf = (row: Row) => {
    const cells = used.map((at, column) => wrap(row[at]!, widths[column]));
    return Array.from({ length: longest(cells) }, (_, line) =>
      cells
        .map((cell, column) => (cell[line] ?? '').padEnd(widths[column]!))
        .join(GAP)
        .trimEnd(),
    );
  };
  const rule = widths.map((one) => '-'.repeat(one)).join(GAP);
  return [...linesOf(head), rule, ...rows.flatMap(linesOf)].join('\n');
}

/** Breaks a text into lines within the width. */
export function wrap(text: string, width?: number): string[] {
  const limit = width || WIDTH_DEFAULT;
  const wordOrPart = new RegExp(`\\S{1,${limit}}`, 'g');
  const parts = phrasesOf(text).flatMap((phrase) =>
    phrase.length <= limit ? phrase : phrase.match(wordOrPart)!,
  );
  const lines: string[] = [];
  for (const part of parts) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + part.length <= limit)
      lines[lines.length - 1] = `${last} ${part}`;
    else lines.push(part);
  }
  return lines;
}

/** Narrows the columns to their longest phrases at first, then to their longest words, and only then further. */
function fitWidths(columns: readonly Row[], available: number): number[] {
  const widths = columns.map(longest);
  for (const split of [phrasesOf, (cell: string) => cell.split(' '), (cell: string) => [...cell]]) {
    const floors = columns.map((cells) => longest(cells.flatMap(split)));
    while (widths.reduce((sum, one) => sum + one, 0) > available) {
      const spare = widths.map((one, at) => one - floors[at]!);
      const most = Math.max(...spare);
      if (most <= 0) break;
      widths[spare.lastIndexOf(most)]!--;
    }
  }
  return widths;
}

function phrasesOf(text: string): string[] {
  return text.match(PHRASE) ?? [];
}

function longest(items: readonly { length: number }[]): number {
  return Math.max(...items.map(({ length }) => length));
}
