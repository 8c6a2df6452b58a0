import { useEffect, useRef, useState } from 'preact/hooks';
import { csvLines } from '../export-text.js';
import { counted, sentence } from '../format.js';
import { saveFile } from '../save-file.js';

/** Without it, Excel does not read the file as UTF-8. */
const BYTE_ORDER_MARK = '\ufeff';
/** All rows are in the page's memory until the file is saved. */
const CSV_ROWS_MAX = 2_000_000;
/** The browser keeps each finished part of the file outside the page's memory. */
const PART_LINES = 10_000;

export interface AllRows {
  /** Loads all rows, a page at a time. */
  pages(): AsyncIterable<readonly object[]>;
  /** Orders the rows in the file. Default: as they come. */
  compare?(one: object, other: object): number;
}

/** A button that loads all pages, and saves them as one CSV file. It saves nothing unless it has every page. */
export function SaveAll({ name, label, pages, compare }: AllRows & { name: string; label: string }) {
  const [status, setStatus] = useState<{ text: string; isFailure?: boolean }>();
  const running = useRef<object | undefined>(undefined);
  const stop = () => {
    running.current = undefined;
  };
  useEffect(() => stop, []);
  const save = async () => {
    const run = {};
    running.current = run;
    setStatus({ text: 'Loading…' });
    try {
      const rows: object[] = [];
      for await (const page of pages()) {
        if (running.current !== run) return;
        rows.push(...page);
        if (rows.length > CSV_ROWS_MAX)
          throw new Error(`there are more than ${counted(CSV_ROWS_MAX, 'row')}; use the command line`);
        if (rows.length > 0) setStatus({ text: `${counted(rows.length, 'row')}…` });
      }
      if (running.current !== run) return;
      if (rows.length > 0) saveCsv(name, compare === undefined ? rows : rows.sort(compare));
      stop();
      setStatus({ text: rows.length === 0 ? 'There are no rows' : `Saved ${counted(rows.length, 'row')}` });
    } catch (error) {
      if (running.current !== run) return;
      stop();
      setStatus({ text: `Nothing was saved. ${sentence((error as Error).message)}`, isFailure: true });
    }
  };
  const cancel = () => {
    stop();
    setStatus(undefined);
  };
  const isRunning = running.current !== undefined;
  return (
    <span class="row save-all">
      <span class={status?.isFailure ? 'danger' : 'muted'} role="status">
        {status?.text}
      </span>
      <button type="button" onClick={isRunning ? cancel : save}>
        {isRunning ? 'Cancel export' : label}
      </button>
    </span>
  );
}

export function saveCsv(name: string, rows: readonly object[]): void {
  const parts: Blob[] = [];
  const lines: string[] = [];
  for (const line of csvLines(rows))
    if (lines.push(line) === PART_LINES) parts.push(new Blob([lines.splice(0).join('')]));
  saveFile(`${name}.csv`, new Blob([BYTE_ORDER_MARK, ...parts, lines.join('')], { type: 'text/csv' }));
}
