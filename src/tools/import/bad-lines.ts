import type { RingfoldError } from '../../core/errors.js';
import { shorten } from '../../lib/text/shorten.js';
import { placeOf, type SourceRecord } from './imported-append.js';

/** A line that could not be imported. */
export interface BadLineReport {
  lineNumber: number;
  error: RingfoldError;
  text: string;
  /** The text is only the beginning of the line, or could not be decoded. */
  isPartial?: boolean;
  record: SourceRecord;
}

const REPORTS_MAX = 20;
const TEXT_SHOWN_MAX = 80;

/** Receives the lines that any stage refuses, and decides whether the import stops. */
export class BadLines {
  readonly keepsGoing: boolean;
  readonly #onRefused: ((report: BadLineReport) => void) | undefined;
  readonly #records = new WeakSet<SourceRecord>();
  readonly #reports: BadLineReport[] = [];
  #count = 0;
  #first: BadLineReport | undefined;

  /** @param onRefused called once for each record, with its full text */
  constructor(keepGoing: boolean, onRefused?: (report: BadLineReport) => void) {
    this.keepsGoing = keepGoing;
    this.#onRefused = onRefused;
  }

  add(report: BadLineReport): void {
    if (!this.#records.has(report.record)) {
      this.#records.add(report.record);
      this.#count++;
      this.#onRefused?.(report);
    }
    const shown = { ...report, text: shorten(report.text, TEXT_SHOWN_MAX) };
    if (this.#first === undefined || placeOf(report) < placeOf(this.#first)) this.#first = shown;
    if (!this.keepsGoing) return;
    // Sort the reports by line, because batches are answered in any order.
    this.#reports.push(shown);
    this.#reports.sort((a, b) => a.lineNumber - b.lineNumber).splice(REPORTS_MAX);
  }

  /** The number of refused records. A record with several refused events is counted once. */
  get count(): number {
    return this.#count;
  }

  /** The first few refusals in the order of the file, if the import keeps going. */
  get reports(): readonly BadLineReport[] {
    return this.#reports;
  }

  /** The first bad line of the file, even if the import continues. */
  get first(): BadLineReport | undefined {
    return this.#first;
  }

  /** The line that stops the import. */
  get stoppedAt(): BadLineReport | undefined {
    return this.keepsGoing ? undefined : this.#first;
  }
}
