import { FileTally } from '../report/file-tally.js';
import { TimeOrder } from './event-time-checks.js';
import { FileNotes } from './file-notes.js';

/** What the file contains, as far as it has been read. */
export class ReadResult {
  /** The lines that were passed on to the next stage. */
  lines = 0;
  readonly notes = new FileNotes();
  readonly tally = new FileTally();
  readonly times = new TimeOrder(Date.now());
}
