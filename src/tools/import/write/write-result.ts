import type { RingfoldError } from '../../../core/errors.js';
import { isReserved } from '../../../core/reserved-names.js';
import { counted } from '../../../lib/text/printable.js';
import type { Fate } from '../append-fate.js';
import type { NumberedAppend } from '../imported-append.js';
import { FateCounts } from '../report/fate-counts.js';
import { Remarks } from '../report/remarks.js';
import { SuppressedRecords } from '../resolve/suppressed-records.js';

const CUSTOMERS_LISTED_MAX = 5;

/** Customers to report: the first few, and whether there are more. */
class ListedCustomers {
  readonly #names = new Set<string>();
  #hasMore = false;

  add(customerId: string): void {
    if (this.#names.size < CUSTOMERS_LISTED_MAX) this.#names.add(customerId);
    else if (!this.#names.has(customerId)) this.#hasMore = true;
  }

  get isEmpty(): boolean {
    return this.#names.size === 0;
  }

  toString(): string {
    return `${[...this.#names].join(', ')}${this.#hasMore ? ', …' : ''}`;
  }
}

/** What became of the appends that reached the writer. */
export class WriteResult {
  readonly remarks = new Remarks();
  readonly fates = new FateCounts();
  /** Records that stay out because their person or their order was removed. */
  readonly suppressed = new SuppressedRecords(this.remarks);
  /** Customers who were removed after an earlier import. */
  readonly removedCustomers = new ListedCustomers();
  /** Removed customers that this import brought back, because it had new events for them. */
  readonly revivedCustomers = new ListedCustomers();
  filteredEvents = 0;
  identityEvents = 0;

  add(fate: Exclude<Fate, RingfoldError>, append: NumberedAppend): void {
    const { filteredEvents = 0 } = append;
    const eventCount = append.events.length - filteredEvents;
    if (isReserved(append.aggregate)) {
      if (fate === 'written') this.identityEvents += eventCount;
      return;
    }
    this.fates.add(fate, append, eventCount);
    if (fate !== 'waiting') this.filteredEvents += filteredEvents;
    for (const { code, message } of append.warnings ?? [])
      this.remarks.add({ code, text: (count) => `${counted(count, 'append')} to check. ${message}` }, append);
    if (fate === 'removed') this.removedCustomers.add(append.customerId);
    if (fate === 'revived') this.revivedCustomers.add(append.customerId);
  }
}
