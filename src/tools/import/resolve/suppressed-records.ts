import { isReserved } from '../../../core/reserved-names.js';
import { counted } from '../../../lib/text/printable.js';
import type { Remark } from '../../../sources/remark.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Remarks } from '../report/remarks.js';

const SUPPRESSED: Remark = {
  code: 'removed-person',
  text: (count) =>
    `${counted(count, 'record')} of removed persons dropped. Their older and undated data stays out, even with ` +
    '--on-removed restore. A later order, payment or registration begins a new customer.',
};

/**
 * Counts the dropped records of removed persons. No option imports them, because a command line must not undo an
 * erasure request.
 */
export class SuppressedRecords {
  eventCount = 0;
  readonly #remarks: Remarks;

  constructor(remarks: Remarks) {
    this.#remarks = remarks;
  }

  /** Counts one dropped record, given as its appends. */
  add(appends: readonly NumberedAppend[]): void {
    const first = appends[0]!;
    if (isReserved(first.aggregate)) return;
    const events = appends.flatMap((append) => append.events);
    this.eventCount += events.length;
    this.#remarks.add(SUPPRESSED, { lineNumber: first.lineNumber, customerId: '' }, events);
  }
}
