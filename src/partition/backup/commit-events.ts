import { decodeCommit } from '../../codec/rows.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import type { FoldedState } from '../../core/stream/records.js';
import { recordedEvent } from '../read/recorded-event.js';
import { withState } from '../retention/exported-truncations.js';
import { type BackupRow, streamOf } from './backup-rows.js';

/** The events of a commit row, as an export has them. @param truncated the states of the customer's truncated streams, by aggregate type */
export function eventsOfRow(row: BackupRow, truncated: ReadonlyMap<string, FoldedState>): RecordedEvent[] {
  const placed = { ...streamOf(row), commit: decodeCommit(row.value) };
  const state = truncated.get(placed.aggregateType);
  return placed.commit.events.map((_, at) => {
    const event = recordedEvent(placed, at);
    return event.revision - 1 === state?.revision ? withState(event, state) : event;
  });
}
