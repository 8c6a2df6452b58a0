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

type SourceLine = Omit<BadLineReport, 'error'>;

const REPORTS_MAX = 20;
const TEXT_SHOWN_MAX = 80;

/** Receives the lines that any stage refuses, and decides whether the import stops. */
export class BadLines {
  readonly keepsGoing: boolean;
  readonly #onRefused: ((line: SourceLine) => void) | undefined;
  readonly #records = new WeakSet<SourceRecord>();
  readonly #reports: BadLineReport[] = [];
  /** By stream number in a dump: the place of its first refused record. */
  readonly #stoppedStreams = new Map<number, number>();
  #count = 0;
  #first: BadLineReport | undefined;

  /** @param onRefused called once for each record, with its full text */
  constructor(keepGoing: boolean, onRefused?: (line: SourceLine) => void) {
    this.keepsGoing = keepGoing;
    this.#onRefused = onRefused;
  }

  add(report: BadLineReport): void {
    this.stopStream(report.record);
    this.countOnce(report);
    const shown = { ...report, text: shorten(report.text, TEXT_SHOWN_MAX) };
    if (this.#first === undefined || placeOf(report) < placeOf(this.#first)) this.#first = shown;
    if (!this.keepsGoing) return;
    // Sort the reports by line, because batches are answered in any order.
    this.#reports.push(shown);
    this.#reports.sort((a, b) => a.lineNumber - b.lineNumber).splice(REPORTS_MAX);
  }

  /** Counts and saves a line without listing it. Returns false if its record is counted already. */
  countOnce(line: SourceLine): boolean {
    if (this.#records.has(line.record)) return false;
    this.#records.add(line.record);
    this.#count++;
    this.#onRefused?.(line);
    return true;
  }

  /** In a dump, holds back the record's stream from this record on. */
  stopStream(record: SourceRecord): void {
    const { sorted } = record;
    if (sorted && !this.isHeldBack(record)) this.#stoppedStreams.set(sorted.streamNumber, sorted.place);
  }

  isHeldBack({ sorted }: SourceRecord): boolean {
    const stoppedAt = sorted && this.#stoppedStreams.get(sorted.streamNumber);
    return stoppedAt !== undefined && sorted!.place >= stoppedAt;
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
