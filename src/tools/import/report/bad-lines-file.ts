import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { AtomicFile } from '../../atomic-file.js';
import type { FileNotes } from '../read/file-notes.js';

const NAMES_TRIED_MAX = 1000;
/** Refused records are saved one per line, so these formats get the extension of a line-based one. */
const EXTENSIONS: ReadonlyMap<string, string> = new Map([
  ['.json', '.jsonl'],
  ['.xlsx', '.csv'],
  ['.xlsm', '.csv'],
]);

/** Saves refused lines to a file, where the user can correct them and import them again. */
export class RefusedFile {
  readonly path: string;
  lineCount = 0;
  readonly #notes: FileNotes;
  #file: Promise<AtomicFile> | undefined;
  /** The chain of writes, in the order of `add`. */
  #writing: Promise<void> = Promise.resolve();

  /** @param notes supplies a table's header, which is written first */
  constructor(path: string, notes: FileNotes) {
    this.path = path;
    this.#notes = notes;
  }

  add(text: string): void {
    const { header } = this.#notes;
    const isFirst = this.lineCount++ === 0;
    this.#file ??= AtomicFile.create(this.path);
    const file = this.#file;
    this.#writing = this.#writing.then(async () => {
      const { stream } = await file;
      const lines = isFirst && header !== undefined ? `${header}\n${text}\n` : `${text}\n`;
      if (!stream.write(lines)) await once(stream, 'drain');
    });
    // Avoid an unhandled rejection. `end` throws the error later.
    this.#writing.catch(() => undefined);
  }

  /** Gives the file its final name, unless it is empty. @throws INVALID_ARGUMENT if it cannot be written */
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

/**
 * Returns `orders.refused.csv` for `orders.csv`. Adds a number if that file exists, because somebody may be correcting
 * it.
 */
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
