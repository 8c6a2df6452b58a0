import { FileAccount } from '../report/file-account.js';
import { FileNotes } from './file-notes.js';
import { TimeOrder } from './time-order.js';

/** What the file contains, as far as it has been read. */
export class ReadResult {
  /** The lines that were passed on to the next stage. */
  lines = 0;
  readonly notes = new FileNotes();
  readonly account = new FileAccount();
  readonly times = new TimeOrder(Date.now());
}
