import type {
  AppendCheck,
  AppendItem,
  AppendOutcome,
  CustomerHistory,
  NewEvent,
} from '../../client/types.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import type { ListRow } from '../../core/shop/profile/lists/list-row.js';
import type { ReportWarning } from '../../core/shop/reports.js';
import type { Misreading } from '../../core/shop/sales/report.js';
import type { Person } from '../../sources/person.js';
import type { Movement } from './report/money-sums.js';

/** The append that one line, or several export lines, ask for. */
export interface ImportedAppend extends Pick<AppendItem, 'customerId' | 'expected'> {
  aggregate: string;
  appendId: string;
  events: NewEvent[];
  /**
   * Whether the append id identifies the event regardless of its content: the id was given, or derived from a business
   * key. Otherwise it is derived from the whole line, so different content has a different id.
   */
  isNamed: boolean;
  /** For a line with a business key, the id that it would have without one. An earlier import may have used that id. */
  contentAppendId?: string;
  /** For export lines, the revision of the first event. */
  exportedRevision?: number;
  /** The full content of an export line, to be restored unchanged. */
  stored?: CustomerHistory & { events: RecordedEvent[] };
  /** Set if this is a whole row of a customer list. Only its difference from the store is sent. */
  row?: ListRow;
  /** Set if a mapping made the append. Its customer may then be stored under another id. */
  person?: Person;
  /** Returns the data that earlier versions made from the same record and mapping, or undefined if they could not. */
  formerData?: () => unknown;
  misreading?: Misreading;
  /** For the name on a vendor's order, the append id of that order. The name is part of its own key. */
  billedOn?: string | undefined;
  /** The shop's internal id of the order. */
  internalId?: string;
  /** When the record was written, if the file is a log, such as one of a vendor's webhook events. */
  statedAtMs?: number;
  /** The types of all events that its record produced. */
  recordTypes?: readonly string[];
  /** An estimate, used to size batches. */
  sizeBytes: number;
}

/** The line, or the rows of a table, that produced one or more appends. Those appends share this object. */
export interface SourceRecord {
  readonly rowCount: number;
  /** Set in a dump that is sorted by revision, where line numbers do not show the order. */
  sorted?: SortedPosition;
  /** The money that it has added to the file's sums. It is subtracted if the store refuses the record. */
  movements?: (Movement & { readonly customerId: string })[];
  /** What the record has added to the summary's counts of customers. It is subtracted if the record is refused. */
  countedCustomers?: CountedCustomer[];
}

export interface SortedPosition {
  /** The record's number in the order of the import. */
  readonly place: number;
  /** Its stream in the store that it comes from. */
  readonly streamNumber: number;
  /** How many events its revision lets the stream have before it. Undefined if the column numbers the whole table. */
  readonly counted: { readonly earlierCountMin: number; readonly earlierCountMax: number } | undefined;
  /** False if several such streams may go to one customer. */
  readonly isWholeStream: boolean;
  /** Maps the later records of its stream ahead of their turn. */
  readonly laterAppends: () => Iterable<ImportedAppend>;
}

/** A counter in the import's summary, and the digest under which a customer was counted in it. */
export interface CountedCustomer {
  readonly figure: { count: number };
  readonly digest: string;
}

/** An append with its position in the file. */
export interface NumberedAppend extends ImportedAppend {
  /** The number of its first line, starting at 1. */
  lineNumber: number;
  /** Its lines, which are shown and saved if the node refuses it. */
  text: string;
  record: SourceRecord;
  /** An earlier row of the file produced an event with the same key. */
  isRepeatInFile: boolean;
  /** Describes how its values were converted to fit the model. Undefined if they were not. */
  repair?: string;
  /** The record names a removed buyer. `customerId` is a holder of its order, who may have to give it up. */
  hasRemovedBuyer?: true;
  /** How it is counted once it is written; default `written`. */
  writtenAs?: 'corrected';
  /** For a sale or a list's row, the last revision that its comparison has read. Anything later comes from another writer. */
  comparedAtRevision?: bigint;
  /** Set for a half of a sale's move. A move out depends on the earlier appends of its record. */
  move?: 'in' | 'out' | undefined;
  /** How many of its events the model's filters have dropped. It is set when the node answers. */
  filteredEvents?: number;
  /** The revision of its last event, if the node's answer has one. */
  lastRevision?: bigint | undefined;
  /** The warnings in the node's answer. */
  warnings?: readonly ReportWarning[];
}

/** Returns a number that ascends in the order in which the records of a file are imported. */
export function placeOf({ lineNumber, record }: Pick<NumberedAppend, 'lineNumber' | 'record'>): number {
  return record.sorted?.place ?? lineNumber;
}

export function recordOf(append: NumberedAppend): SourceRecord {
  return append.record;
}

/** Returns a key for the stream that an append goes to. */
export function streamOf({
  customerId,
  aggregate = 'customer',
}: Pick<AppendItem, 'customerId' | 'aggregate'>): string {
  return JSON.stringify([customerId, aggregate]);
}

export function hasUsedId(check: AppendCheck): check is Extract<AppendCheck, { outcome: AppendOutcome }> {
  return check.status === 'stored' || check.status === 'removed';
}

/** Returns the revision at which the events under an append's id begin, even if they differ from the append's own. */
export function firstRevisionOf(outcome: AppendOutcome): bigint | undefined {
  return revisionOf('firstRevision', outcome);
}

export function revisionOf(
  end: 'firstRevision' | 'lastRevision',
  outcome: AppendOutcome,
): bigint | undefined {
  if (outcome.ok) return outcome[end];
  const { code, details } = outcome.error;
  return code === 'APPEND_ID_REUSED' && details[end] !== undefined ? BigInt(String(details[end])) : undefined;
}

/** @throws BadLine */
export type LineParser = (text: string) => ImportedAppend;
