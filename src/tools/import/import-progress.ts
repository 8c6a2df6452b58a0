import type { InputSource } from '../input/input-source.js';
import { startProgress } from '../terminal/progress.js';
import type { Session } from '../terminal/session.js';
import type { FileNotes } from './file-notes.js';
import { progressNote } from './import-summary.js';
import type { ImportTally } from './import-tally.js';

const INTERVAL_MS = 200;

/**
 * Shows how far an import is, from its start. The bytes read do not say that: tables are read far ahead, and
 * thousands of events wait for the node.
 * @returns the function that stops it
 */
export function showImportProgress(
  session: Session,
  source: InputSource,
  notes: FileNotes,
  tally: ImportTally,
): () => void {
  const progress = startProgress(session, 'import', source.sizeBytes);
  const timer = setInterval(() => {
    if (tally.account.rowsRead === 0) {
      progress.update(0, `reading, ${(source.bytesRead() / 2 ** 20).toFixed(1)} MiB so far`);
      return;
    }
    const share = Math.min(tally.lines / Math.max(notes.linesRead, 1), 1);
    progress.update(source.bytesRead() * share * answeredShare(tally), progressNote(tally));
  }, INTERVAL_MS);
  return () => {
    clearInterval(timer);
    progress.stop();
  };
}

function answeredShare(tally: ImportTally): number {
  const { doneEvents, filteredEvents, correctedEvents, changedEvents, removedEvents, skippedEvents, failed } =
    tally;
  const answered =
    doneEvents + filteredEvents + correctedEvents + changedEvents + removedEvents + skippedEvents + failed;
  return Math.min((answered + 1) / (tally.account.eventsRead + 1), 1);
}
