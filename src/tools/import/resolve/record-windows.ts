import type { BadLines } from '../bad-lines.js';
import type { ImportTarget } from '../import-target.js';
import { type NumberedAppend, recordOf } from '../imported-append.js';
import type { ResolveOutput, ResolveResult } from './resolve-result.js';

/** This many records are resolved together, because one stored order can identify the customer of the others. */
const WINDOW_RECORDS_MAX = 2000;
const WINDOW_BYTES_MAX = 8 * 1024 * 1024;

/** Gathers the appends of each record, and many records, so that their customers can be looked up together. */
export abstract class RecordWindows implements ImportTarget {
  protected readonly target: ImportTarget;
  protected readonly result: ResolveResult;
  protected readonly badLines: BadLines;
  #waiting: NumberedAppend[][] = [];
  #waitingBytes = 0;

  constructor(target: ImportTarget, output: ResolveOutput) {
    this.target = target;
    this.result = output.result;
    this.badLines = output.badLines;
  }

  add(append: NumberedAppend): Promise<void> | undefined {
    const last = this.#waiting.at(-1)?.[0];
    if (last === undefined || recordOf(last) !== recordOf(append)) {
      if (this.#waiting.length >= WINDOW_RECORDS_MAX || this.#waitingBytes >= WINDOW_BYTES_MAX)
        return this.#flush().then(() => this.add(append));
      this.#waiting.push([]);
      this.#waitingBytes += append.text.length;
    }
    this.#waiting.at(-1)!.push(append);
    this.#waitingBytes += append.sizeBytes;
    return undefined;
  }

  async settle(): Promise<void> {
    await this.target.settle();
  }

  async end(): Promise<void> {
    await this.#flush();
    await this.target.end();
  }

  /** @param records at least one, in file order; each is given as its appends */
  protected abstract pass(records: readonly NumberedAppend[][]): Promise<void>;

  protected isAfterStop([first]: readonly NumberedAppend[]): boolean {
    return first!.lineNumber > (this.badLines.stoppedAt?.lineNumber ?? Number.POSITIVE_INFINITY);
  }

  async #flush(): Promise<void> {
    const records = this.#waiting.filter((appends) => !this.isAfterStop(appends));
    this.#waiting = [];
    this.#waitingBytes = 0;
    if (records.length > 0) await this.pass(records);
  }
}
