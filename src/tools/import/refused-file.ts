import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { AtomicFile } from '../atomic-file.js';
import type { FileNotes } from './file-notes.js';
import type { SourceRecord } from './imported-append.js';

const NAMES_TRIED_MAX = 1000;
/** Elements of an array and rows of a workbook are written as lines. */
const EXTENSIONS: ReadonlyMap<string, string> = new Map([
  ['.json', '.jsonl'],
  ['.xlsx', '.csv'],
  ['.xlsm', '.csv'],
]);

/** Keeps the lines that were refused, to be corrected there and imported again. */
export class RefusedFile {
  readonly path: string;
  lineCount = 0;
  readonly #notes: FileNotes;
  readonly #written = new WeakSet<SourceRecord>();
  #file: Promise<AtomicFile> | undefined;
  /** All that was added, in its order. */
  #writing: Promise<void> = Promise.resolve();

  /** @param notes tell the header of a table, which the file begins with */
  constructor(path: string, notes: FileNotes) {
    this.path = path;
    this.#notes = notes;
  }

  /** One row may be several events, each of them refused: it is written once. */
  add(text: string, record: SourceRecord = { rowCount: 1 }): void {
    if (this.#written.has(record)) return;
    this.#written.add(record);
    const { header } = this.#notes;
    const isFirst = this.lineCount++ === 0;
    this.#file ??= AtomicFile.create(this.path);
    const file = this.#file;
    this.#writing = this.#writing.then(async () => {
      const { stream } = await file;
      const lines = isFirst && header !== undefined ? `${header}\n${text}\n` : `${text}\n`;
      if (!stream.write(lines)) await once(stream, 'drain');
    });
    // Told at the end.
    this.#writing.catch(() => undefined);
  }

  /** Gives the file its name, if there is anything in it. @throws INVALID_ARGUMENT when it cannot be written */
  async end(): Promise<void> {
    try {
      await this.#writing;
      await (await this.#file)?.commit();
    } finally {
      const file = await this.#file?.catch(() => undefined);
      await file?.discard();
    }
  }
}

/** `orders.refused.csv` for `orders.csv`, with a number where that is taken: somebody may be correcting it. */
export function refusedPathFor(path: string): string {
  const plain = path.replace(/\.gz$/i, '');
  const extension = extname(plain);
  const stem = join(dirname(plain), basename(plain, extension));
  const kept = EXTENSIONS.get(extension.toLowerCase()) ?? extension;
  for (let number = 1; number <= NAMES_TRIED_MAX; number++) {
    const candidate = `${stem}.refused${number === 1 ? '' : `-${number}`}${kept}`;
    if (!existsSync(candidate)) return candidate;
  }
  return `${stem}.refused${kept}`;
}
