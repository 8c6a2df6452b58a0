import type { Remark } from '../../../sources/remark.js';
import type { NumberedAppend } from '../imported-append.js';
import { FateCounts } from '../report/fate-counts.js';
import { Remarks } from '../report/remarks.js';

/** What the comparisons with the store found, besides their decisions. */
export class CompareResult {
  readonly remarks = new Remarks();
  /** The events of list rows that need no append. */
  readonly unsent = new FateCounts();
  /** Counts the events that were left out on purpose. A remark gives the reason for each. */
  skippedEvents = 0;

  skip(remark: Remark, append: NumberedAppend): void {
    this.skippedEvents += append.events.length;
    this.remarks.add(remark, append, append.events);
  }
}
