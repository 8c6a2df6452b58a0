import type { RingfoldError } from '../../../core/errors.js';
import { isReserved } from '../../../core/reserved.js';
import { counted } from '../../../lib/printable.js';
import { shorten } from '../../../lib/shorten.js';
import type { Remark } from '../../../sources/remark.js';
import type { Fate } from '../fate.js';
import type { NumberedAppend, SourceRecord } from '../imported-append.js';
import { FileAccount } from './file-account.js';
import type { RefusedFile } from './refused-file.js';
import { Remarks } from './remarks.js';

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

const SUPPRESSED: Remark = {
  code: 'removed-person',
  text: (count) =>
    `${counted(count, 'record')} of removed persons dropped. Their older and undated data stays out, even with ` +
    '--on-removed restore. A later order or registration begins a new customer.',
};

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
  /** The part of `removedEvents` that belongs to removed persons. No option imports them. */
  suppressedEvents = 0;
  /** Events of an export that hold identifiers and links, written by this import. No other count has such events. */
  identityEvents = 0;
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
  readonly keepsGoing: boolean;
  readonly #refused: RefusedFile | undefined;
  readonly #startedAtMs = performance.now();

  /** @param refused receives the full text of bad lines */
  constructor(keepGoing: boolean, refused?: RefusedFile) {
    this.keepsGoing = keepGoing;
    this.#refused = refused;
  }

  add(fate: Exclude<Fate, RingfoldError>, append: NumberedAppend): void {
    const { customerId, events, mending, filteredEvents = 0 } = append;
    const count = events.length - filteredEvents;
    if (isReserved(append.aggregate)) {
      if (fate === 'written') this.identityEvents += count;
      return;
    }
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

  /** Counts the record of a removed person, which is dropped. */
  suppress(appends: readonly NumberedAppend[]): void {
    const first = appends[0]!;
    if (isReserved(first.aggregate)) return;
    const events = appends.flatMap((append) => append.events);
    this.removedEvents += events.length;
    this.suppressedEvents += events.length;
    this.remarks.add(SUPPRESSED, { lineNumber: first.lineNumber, customerId: '' }, events);
  }

  /** @returns whether the import continues */
  fail(report: BadLineReport): boolean {
    if (this.account.refuse(report.record)) this.failed++;
    const shown = { ...report, text: shorten(report.text, TEXT_SHOWN_MAX) };
    if (report.lineNumber < (this.firstFailure?.lineNumber ?? Number.POSITIVE_INFINITY))
      this.firstFailure = shown;
    if (this.keepsGoing) {
      if (report.isPartial !== true) this.#refused?.add(report.text, report.record);
      if (this.reports.length < REPORTS_MAX) this.reports.push(shown);
    } else this.stoppedAt = this.firstFailure;
    return this.keepsGoing;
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
