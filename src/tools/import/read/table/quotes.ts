/** How a line of a table uses quotes. */
export interface QuoteScan {
  /** The line ends inside a quoted cell. */
  isOpen: boolean;
  /** The number of separators outside quotes. */
  separators: number;
  /** Quotes in a quoted cell that are not doubled and do not end it. RFC 4180 allows none. */
  strayQuotes: number;
}

/**
 * Scans the quotes and separators of a line. A quote is special only at the start or end of a cell, so the one in
 * `5" pipe` is plain text.
 * @param wasOpen whether the line begins inside a quoted cell
 * @param onSpaces called with the range of spaces before or after a quoted cell
 */
export function scanQuotes(
  line: string,
  separator: string,
  wasOpen: boolean,
  onSpaces?: (start: number, end: number) => void,
): QuoteScan {
  const scan = { isOpen: wasOpen, separators: 0, strayQuotes: 0 };
  for (let at = 0; ;) {
    if (scan.isOpen) {
      at = line.indexOf('"', at) + 1;
      if (at === 0) return scan;
      const end = afterSpaces(line, at);
      if (line[at] === '"') at++;
      else if (end === line.length || line[end] === separator) {
        if (end > at) onSpaces?.(at, end);
        scan.isOpen = false;
      } else scan.strayQuotes++;
    } else {
      const start = afterSpaces(line, at);
      if (line[start] === '"') {
        if (start > at) onSpaces?.(at, start);
        scan.isOpen = true;
        at = start + 1;
      } else {
        at = line.indexOf(separator, at) + 1;
        if (at === 0) return scan;
        scan.separators++;
      }
    }
  }
}

/** Removes the spaces around quoted cells. Some programs write one after each separator: `1, "a, b"`. */
export function withoutSpacesAroundQuotes(row: string, separator: string): string {
  if (!row.includes(' "') && !row.includes('" ')) return row;
  let plain = '';
  let from = 0;
  scanQuotes(row, separator, false, (start, end) => {
    plain += row.slice(from, start);
    from = end;
  });
  return plain + row.slice(from);
}

function afterSpaces(line: string, from: number): number {
  let at = from;
  while (line[at] === ' ') at++;
  return at;
}
