import type { NewEvent } from '../../../../client/types.js';
import type { Remark } from '../../../../sources/remark.js';

/** How a row of a list differs from the stored events of its customer. */
export interface RowDifference {
  /** Events that the list states for the first time. They keep their time, so they do not override newer facts. */
  readonly added: NewEvent[];
  /** What has changed since the list was last imported. These events replace what is stored. */
  readonly changes: NewEvent[];
  /** Changes that `--on-change skip` leaves out. */
  readonly kept: NewEvent[];
  /** Events of the row that are stored already. */
  readonly repeated: NewEvent[];
  /** Events that are not written, each with the reason. */
  readonly skipped: [Remark, NewEvent][];
  readonly remarks: Remark[];
}

export function noDifference(): RowDifference {
  return { added: [], changes: [], kept: [], repeated: [], skipped: [], remarks: [] };
}
