import type { CallContext } from '../../core/customer-store.js';
import type { Report } from '../../core/shop/sales/report.js';
import { KeyedQueue } from '../../lib/keyed-queue.js';
import type { SalesParts } from './parts.js';
import { type SaleOutcome, type SaleRequest, SaleWrite } from './sale-write.js';
import { StreamLedgers } from './stream-ledgers.js';

/** Stores the reports of all entrances of a node. They share its cache of ledgers and its queue for each customer. */
export class SaleWriter {
  readonly #shared;

  constructor(parts: SalesParts) {
    this.#shared = { ...parts, ledgers: new StreamLedgers(parts), writes: new KeyedQueue() };
  }

  /**
   * Chooses the stream, decides what it lacks, and appends that at the revision that was read.
   * @throws as `append`, except for REVISION_CONFLICT. CUSTOMER_REMOVED is always about the request's own customer.
   * INVALID_ARGUMENT if retention has truncated a stream of the person, unless the report is a tracked message.
   */
  write(request: SaleRequest, context: CallContext): Promise<SaleOutcome> {
    return new SaleWrite(this.#shared, request, context).run();
  }

  /** Takes an order from its holder, because its source has given it to a person who was removed. */
  withdraw(report: Report, context: CallContext): Promise<void> {
    return new SaleWrite(this.#shared, { customerId: '', report }, context).withdraw();
  }
}
