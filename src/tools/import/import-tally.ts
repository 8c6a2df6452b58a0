import type { RingfoldError } from '../../core/errors.js';
import { shorten } from '../../lib/shorten.js';
import type { Fate } from './fate.js';
import type { NumberedAppend, SourceRecord } from './imported-append.js';
import { FileAccount } from './reconciliation/file-account.js';
import { type Remark, Remarks } from './reconciliation/remarks.js';
import type { RefusedFile } from './refused-file.js';

/** A line that could not be imported. */
export interface BadLineReport {
  lineNumber: number;
  error: RingfoldError;
  text: string;
  /** The text is only the beginning of the line, or could not be decoded. */
  isPartial?: boolean;
  record?: SourceRecord;
}

const REPORTS_MAX = 20;
const CUSTOMERS_LISTED_MAX = 5;
const TEXT_SHOWN_MAX = 80;

/** Customers to report: the first few, and whether there are more. */
class ListedCustomers {
  readonly #names = new Set<string>();
  #hasMore = false;

  add(customerId: string): void {
    if (this.#names.size < CUSTOMERS_LISTED_MAX) this.#names.add(customerId);
    else if (!this.#names.has(customerId)) this.#hasMore = true;
  }

  get isEmpty(): boolean {
    return this.#names.size === 0;
  }

  toString(): string {
    return `${[...this.#names].join(', ')}${this.#hasMore ? ', …' : ''}`;
  }
}

/** The running counts of an import. */
export class ImportTally {
  lines = 0;
  readonly account = new FileAccount();
  readonly remarks = new Remarks();
  /** Not written, for a reason that one of the remarks gives. */
  skippedEvents = 0;
  /** Written by this import. */
  events = 0;
  /** In the store before this import. */
  repeatedEvents = 0;
  /** Repeats of an earlier row of the file. They are stored once. */
  repeatsInFile = 0;
  /** Dropped by a filter of the model. */
  filteredEvents = 0;
  /** Written to correct recorded events whose lines have changed. */
  correctedEvents = 0;
  /** Recorded in another version, which was kept. */
  changedEvents = 0;
  /** Events of customers who were removed after an earlier import. */
  removedEvents = 0;
  readonly removedCustomers = new ListedCustomers();
  /** Removed customers that this import brought back, because it had new events for them. */
  readonly revivedCustomers = new ListedCustomers();
  failed = 0;
  /** The first few failed lines. */
  readonly reports: BadLineReport[] = [];
  /** The line that stops the import: the first bad line of the file. */
  stoppedAt: BadLineReport | undefined;
  /** The first bad line of the file, even if the import continues. */
  firstFailure: BadLineReport | undefined;
  /** Events whose values were converted to fit the model. */
  mendedEvents = 0;
  /** The first append with converted values. */
  mended: NumberedAppend | undefined;
  readonly #keepGoing: boolean;
  readonly #refused: RefusedFile | undefined;
  readonly #startedAtMs = performance.now();

  /** @param refused receives the full text of bad lines */
  constructor(keepGoing: boolean, refused?: RefusedFile) {
    this.#keepGoing = keepGoing;
    this.#refused = refused;
  }

  add(fate: Exclude<Fate, RingfoldError>, append: NumberedAppend): void {
    const { customerId, events, mending, filteredEvents = 0 } = append;
    const count = events.length - filteredEvents;
    if (fate !== 'waiting') this.filteredEvents += filteredEvents;
    if (mending !== undefined) {
      this.mended ??= append;
      this.mendedEvents++;
    }
    if (fate === 'written' || fate === 'revived') this.events += count;
    else if (fate === 'repeated' && append.isRepeatInFile) this.repeatsInFile += count;
    else if (fate === 'repeated') this.repeatedEvents += count;
    else if (fate === 'corrected') this.correctedEvents += count;
    else if (fate === 'changed') this.changedEvents += count;
    else if (fate === 'removed') {
      this.removedEvents += count;
      this.removedCustomers.add(customerId);
    }
    if (fate === 'revived') this.revivedCustomers.add(customerId);
  }

  /** Counts an append that is deliberately not written. Call it instead of `add`. */
  skip(remark: Remark, append: NumberedAppend): void {
    this.skippedEvents += append.events.length;
    this.remarks.add(remark, append, append.events);
  }

  /** @returns whether the import continues */
  fail(report: BadLineReport): boolean {
    if (this.account.refuse(report.record)) this.failed++;
    const shown = { ...report, text: shorten(report.text, TEXT_SHOWN_MAX) };
    if (report.lineNumber < (this.firstFailure?.lineNumber ?? Number.POSITIVE_INFINITY))
      this.firstFailure = shown;
    if (this.#keepGoing) {
      if (report.isPartial !== true) this.#refused?.add(report.text, report.record);
      if (this.reports.length < REPORTS_MAX) this.reports.push(shown);
    } else this.stoppedAt = this.firstFailure;
    return this.#keepGoing;
  }

  get seconds(): number {
    return (performance.now() - this.#startedAtMs) / 1000;
  }

  /** Acknowledged events, written or repeated. */
  get doneEvents(): number {
    return this.events + this.repeatedEvents + this.repeatsInFile;
  }

  get eventsPerSecond(): number {
    return this.doneEvents / Math.max(this.seconds, 0.001);
  }
}
