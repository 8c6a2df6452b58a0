import type { ProfileStatement } from '../decide.js';
import type { ListHistory } from './list-history.js';
import type { ListRow, RowEvent } from './list-row.js';

/** A row of a list, with the stored events that it is compared with. */
export interface ComparedRow {
  readonly events: readonly RowEvent[];
  readonly row: ListRow;
  readonly history: ListHistory;
  /** The value of `--on-change`. */
  readonly onChange: 'fail' | 'skip' | 'correct';
  /** Whether retention has dropped the oldest events, so that `history` is incomplete. */
  readonly isTruncated?: boolean;
}

/** What the user should learn about a row. */
export type RowRemark =
  | 'withdrawal-stands'
  | 'refusal-stands'
  | 'given-after-no'
  | 'given-again'
  | 'consent-stands'
  | 'consent-withdrawn'
  | 'withdrawal-restored'
  | 'stored-value-stands'
  | 'tag-stands'
  | 'redaction-stands'
  | 'may-undo-redaction'
  | 'erased-row'
  | 'surplus-trait'
  | 'too-many-tags'
  | 'traits-not-stored'
  | 'blank-consent'
  | 'older-export'
  | 'value-deleted'
  | 'later-value-stands'
  | 'later-answer-stands'
  | 'list-date-not-kept'
  | 'undated'
  | 'list-history-truncated';

/** How a row of a list differs from the stored events of its customer. */
export interface RowDifference {
  /** Events that the list states for the first time. They keep their time, so they do not override newer facts. */
  readonly added: RowEvent[];
  /** What has changed since the list was last imported. These events replace what is stored. */
  readonly changes: RowEvent[];
  /** Changes that `--on-change skip` leaves out. */
  readonly kept: RowEvent[];
  /** Events of the row that are stored already. */
  readonly repeated: RowEvent[];
  /** Events that are not written, each with the reason. */
  readonly skipped: [RowRemark, RowEvent][];
  readonly remarks: RowRemark[];
  /**
   * The part of the row that is sent to the node to decide, because only the node knows when each value was last
   * stated.
   */
  readonly statement?: ProfileStatement;
  /** The events that the statement's tags need, unless the node knows of a later statement. */
  readonly tagChanges?: readonly RowEvent[];
}

export function noDifference(): RowDifference {
  return { added: [], changes: [], kept: [], repeated: [], skipped: [], remarks: [] };
}
