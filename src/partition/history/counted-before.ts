import { decodeCursor } from '../../codec/checkpoint.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import { RESTORED_BUILD } from '../../core/stream/counted-revisions.js';

/** Whether a view has a restored event in its totals already, because it counted the event before the removal. */
export function wasCountedBefore({ origin }: RecordedEvent, view: CheckpointRecord | undefined): boolean {
  if (origin === undefined || view === undefined) return false;
  return origin.countedBy.some(({ id, number }) => {
    if (id !== view.id) return false;
    // A view has an inherited cursor while it reads a backup's rows, if its totals came with that backup.
    return number === RESTORED_BUILD
      ? decodeCursor(view.cursor).inherited !== undefined
      : number === view.number;
  });
}
