import { CUSTOMER } from '../../core/access/caller.js';
import { watchCaller } from '../../core/call-end.js';
import { type Head, LATEST_EVENTS_MAX } from '../../core/customer-reading.js';
import type { CallContext } from '../../core/customer-store.js';
import { MARKS_AGGREGATE } from '../../core/reserved-names.js';
import type { NamedHolder } from '../../core/shop/sales/buyer-names.js';
import { areReady } from '../../lib/async/reply.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { CustomerLocks } from '../base/admission/customer-locks.js';
import { LedgerLoader, SHORT_READ_EVENTS_MAX } from '../base/ledger-loader.js';
import type { Derivation, Reading } from '../base/reading/reading.js';
import { identity } from '../identity/aggregates.js';
import { storedPerson } from '../person-reads/person-reading.js';
import type { SalesParts } from './dependencies.js';

/** The ledger of one stream. Another call may extend it, so use `ledger` and `revision` without an `await` in between. */
export interface StreamLedger extends NamedHolder {
  /** The last revision that the ledger includes. Undefined if the stream has no events. */
  readonly revision: number | undefined;
  /** Whether retention has dropped the stream's oldest events. */
  readonly isTruncated: boolean;
  /** The last revision of the customer's marks. Undefined if there never was one. */
  readonly marksRevision?: number | undefined;
}

interface Loaded extends StreamLedger {
  readonly loader: LedgerLoader;
  revision: number | undefined;
  marksRevision?: number | undefined;
}

/** Reads the ledgers that reports are compared with. A long one is cached, and extended in place. */
export class StreamLedgers {
  readonly #parts: SalesParts;
  readonly #reads: CustomerLocks;
  readonly #longRead = new Semaphore(1);

  constructor(parts: SalesParts) {
    this.#parts = parts;
    this.#reads = new CustomerLocks(parts.clock);
  }

  /** @throws REQUEST_TOO_LARGE if the ledger does not fit into memory */
  read(customerId: string, context: CallContext): Promise<StreamLedger> {
    const { readings } = this.#parts.people.services;
    return this.#reads.run(customerId, context, () =>
      readings.run(context, (reading) => this.#read(customerId, reading.part())),
    );
  }

  /**
   * Returns the ledgers of a customer, of its linked customers, and of `otherIds`, in that order. A linked customer
   * without events costs no further read.
   */
  async readPerson(
    customerId: string,
    otherIds: readonly string[],
    context: CallContext,
  ): Promise<{ streams: StreamLedger[]; linkedIds: Set<string> }> {
    const { services } = this.#parts.people;
    const { walked, heads } = await services.readings.run(context, async (reading) => {
      reading.alwaysWantState(identity.type);
      const person = await storedPerson(services, customerId, reading);
      return { walked: person.walked, heads: await reading.glanceAt(person.walked, CUSTOMER) };
    });
    const linkedIds = new Set(walked.map((customer) => customer.customerId));
    const ledgers = [...new Set([...linkedIds, ...otherIds])].map((id) =>
      linkedIds.has(id) && !heads.has(id) ? empty(id, undefined) : this.read(id, context),
    );
    return { streams: areReady(ledgers) ? ledgers : await Promise.all(ledgers), linkedIds };
  }

  async #read(customerId: string, reading: Reading): Promise<Loaded> {
    const how: Derivation<Loaded> = {
      key: `ledger ${customerId}`,
      bytesOf: ({ loader }) => loader.memoryBytes,
    };
    reading.want({ aggregateType: CUSTOMER, eventsFrom: 0 });
    const cached = await reading.related(how);
    const head = await reading.head(customerId, CUSTOMER);
    const loaded = cached ?? empty(customerId, head);
    if (head === undefined) return loaded;
    const fromRevision = loaded.revision === undefined ? head.firstRevision : loaded.revision + 1;
    const slice = new TimeSlice(this.#parts.clock, 'ledger', reading);
    const extend = () =>
      loaded.loader.load(reading, { customerId, fromRevision }, slice, (revision) => {
        loaded.revision = revision;
      });
    try {
      await (head.lastRevision - fromRevision < SHORT_READ_EVENTS_MAX
        ? extend()
        : this.#longRead.run(extend, watchCaller(reading, this.#parts.clock)));
      loaded.marksRevision = (await reading.glanceAt([loaded], MARKS_AGGREGATE)).get(
        customerId,
      )?.lastRevision;
      return loaded;
    } finally {
      // Cache only long streams, because a short one takes a single read. Cache after a timeout too, so that a retry
      // resumes here.
      if ((loaded.revision ?? 0) - head.firstRevision >= LATEST_EVENTS_MAX) reading.keep(how, loaded);
    }
  }
}

function empty(customerId: string, head: Head | undefined): Loaded {
  const loader = new LedgerLoader('whole');
  return {
    customerId,
    loader,
    ledger: loader.ledger,
    names: loader.names,
    revision: undefined,
    isTruncated: head?.isTruncated ?? false,
  };
}
