import type { AppendItem, CustomerHistory, NewEvent } from '../../client/types.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import type { ListRow } from './lists/list-row.js';
import type { Person } from './people/person.js';

/** An append as a line (or several lines of an export) asks for it. */
export interface ImportedAppend extends AppendItem {
  aggregate: string;
  appendId: string;
  events: NewEvent[];
  /**
   * Whether the append id names the event whatever it says: it was given, or follows from a business key. Otherwise it
   * follows from all that the line says, so another content has another id.
   */
  isNamed: boolean;
  /** Of a line with a business key: the id it would have without one, under which an earlier import may have written it. */
  contentAppendId?: string;
  /** Of its first event, in lines of an export. */
  exportedRevision?: number;
  /** All that a line of an export says, to be stored as it was. */
  stored?: CustomerHistory & { events: RecordedEvent[] };
  /** Set if this is a whole row of a customer list. Only its difference from the store is sent. */
  row?: ListRow;
  /** Set if a mapping made the append. Its customer may then be stored under another id. */
  person?: Person;
  /** The data that earlier versions made of the same record and mapping; undefined if they could not read it. */
  formerData?: () => unknown;
  /** The types of all events that its record has given. */
  recordTypes?: readonly string[];
  /** For the size of batches; an estimate. */
  sizeBytes: number;
}

/** The rows of a table that gave one or more appends. All of those appends share one such object. */
export interface SourceRecord {
  readonly rowCount: number;
}

/** With its place in the file. */
export interface NumberedAppend extends ImportedAppend {
  /** Of its first line, from 1. */
  lineNumber: number;
  /** Its lines, to show and keep them when the node refuses it. */
  text: string;
  /** Undefined when the append is a row of its own. */
  record?: SourceRecord;
  /** An earlier row of the file gave an event with the same key. */
  isRepeatInFile?: boolean;
  /** What was changed to put its values into the form that the model has; undefined when nothing was. */
  mending?: string;
  /** How many of its events the model's filters dropped. */
  filteredEvents?: number;
  /** How it is counted once it is written; default `written`. */
  writtenAs?: 'corrected';
}

/** @throws BadLine */
export type LineParser = (text: string) => ImportedAppend;

/** A line that says nothing that could be imported. */
export class BadLine extends Error {
  override readonly name = 'BadLine';
}
