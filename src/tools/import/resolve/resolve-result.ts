import type { BadLines } from '../bad-lines.js';
import { Remarks } from '../report/remarks.js';
import { SuppressedRecords } from './suppressed-records.js';

/** What the import found while it chose each record's customer. */
export class ResolveResult {
  readonly remarks = new Remarks();
  readonly suppressed = new SuppressedRecords(this.remarks);
}

/** Where the steps of this stage put what they do not pass on. */
export interface ResolveOutput {
  readonly result: ResolveResult;
  readonly badLines: BadLines;
}
