/**
 * The access report is an HTML document of what is stored about one person. `person-records.ts` reads the data with the
 * caller's own rights, and `sections.ts` lays it out.
 *
 * The document loads nothing from elsewhere, and stored text is always escaped (`markup.ts`). If a part cannot be read,
 * either the call fails or the document names that part, so an incomplete report never looks complete.
 */

import type { Calls, Composite } from '../../api/calls.js';
import type { AccessReport, CustomerRequest } from '../../core/access-report.js';
import { watchCaller } from '../../core/call-end.js';
import type { CallContext } from '../../core/customer-store.js';
import type { Model } from '../../core/model/model.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { counted } from '../../lib/text/printable.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';
import type { Readings } from '../base/reading/readings.js';
import { InnerContext } from '../base/reserved-streams.js';
import { isByBrowser } from '../identity/link-evidence.js';
import { reportDocument } from './document.js';
import { checkSize } from './limits.js';
import { RecordsReader } from './person-records.js';

interface AccessReportParts {
  readonly readings: Readings;
  readonly model: Model;
  readonly clock: Clock;
}

/** Answers the call `getAccessReport`. */
export class AccessReports implements Composite<CustomerRequest, AccessReport> {
  readonly #parts: AccessReportParts;
  /** A report is built in memory, so a node builds one at a time. */
  readonly #building = new Semaphore(1);

  constructor(parts: AccessReportParts) {
    this.#parts = parts;
  }

  /** Builds the report. The document is empty if there is no such person. */
  compose(calls: Calls, { customerId }: CustomerRequest, context: CallContext): Promise<AccessReport> {
    return this.#building.run(
      () => this.#build(calls, customerId, new InnerContext(context)),
      watchCaller(context, this.#parts.clock),
    );
  }

  async #build(calls: Calls, customerId: string, context: CallContext): Promise<AccessReport> {
    const { readings, model, clock } = this.#parts;
    const records = await readings.run(context, (reading) =>
      new RecordsReader(calls, model, reading).read(customerId),
    );
    if (records === undefined) return { html: '', warnings: [] };
    const slice = new TimeSlice(clock, 'accessReport', context);
    const lines: string[] = [];
    let sizeBytes = 0;
    for (const { text } of reportDocument(records, clock.nowMs())) {
      sizeBytes += Buffer.byteLength(text) + 1;
      checkSize(sizeBytes);
      lines.push(text);
      if (slice.isOver) await slice.next();
    }
    const warnings = [...records.failures].map(([part, reason]) => `The report lacks ${part}: ${reason}`);
    const unconfirmed = records.person.links.filter(isByBrowser).length;
    if (unconfirmed > 0)
      warnings.push(
        `The report includes ${counted(unconfirmed, 'device')} that only a browser has linked. Somebody else may have used such a device: check its activity, and unlink it if so.`,
      );
    return { html: lines.join('\n'), warnings };
  }
}
