import type { CallContext, GetRequest, ReadRequest, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import { isExtensionFailure } from '../../core/shop/built-in-part.js';
import { HEAP_SHARE_BYTES } from '../../lib/heap-share.js';
import type { CustomerParts } from '../current-customer.js';
import { type ReadMark, StreamGrowth, type Version } from '../stream-growth.js';

export const CUSTOMER = 'customer';

/** Longer reads run one at a time, which bounds their memory. */
export const SHORT_READ_EVENTS_MAX = 2000;
/** Roughly the memory that a ledger takes for each event, and for each stored byte. */
const LEDGER_BYTES = { event: 1200, byte: 2 };

/** Sales need no state. If an extension cannot fold one, no token shows redactions, and cached events are read again. */
const NOT_FOLDED = 0;

/** One call's linearizable reads of the stream that has a customer's sales. */
export class SaleStream {
  readonly customerId: string;
  readonly #calls: CustomerParts['calls'];
  readonly #model: Model;
  readonly #growth: StreamGrowth;
  readonly #context: CallContext;

  constructor({ calls, model }: CustomerParts, customerId: string, context: CallContext) {
    this.customerId = customerId;
    this.#calls = calls;
    this.#model = model;
    this.#growth = new StreamGrowth(calls, customerId, CUSTOMER, context);
    this.#context = context;
  }

  /** Undefined if the stream has no events. */
  async version(): Promise<Version | undefined> {
    try {
      return await this.#growth.version();
    } catch (thrown) {
      if (!isExtensionFailure(thrown, this.#model.aggregate(CUSTOMER))) throw thrown;
    }
    for await (const { events } of this.read({ direction: 'backwards', limit: 1 }))
      return events[0] && { revision: events[0].revision, stateVersion: NOT_FOLDED };
    return undefined;
  }

  /** Whether the events that were read are still the start of the stream. */
  async hasOnlyGrown(mark: ReadMark, now: Version): Promise<boolean> {
    if (now.stateVersion === NOT_FOLDED || mark.version?.stateVersion === NOT_FOLDED) return false;
    return await this.#growth.hasOnlyGrown(mark, now);
  }

  /** Whether retention, and not a removal, has dropped the events before the first one. */
  async isTruncatedAt(firstRevision: number): Promise<boolean> {
    if (firstRevision === 0) return false;
    return (await this.#get({ kind: 'revision', revision: firstRevision - 1 })).status === 'found';
  }

  read({
    direction = 'forwards',
    fromRevision,
    toRevision,
    limit = Number.POSITIVE_INFINITY,
  }: Partial<Pick<ReadRequest, 'direction' | 'fromRevision' | 'toRevision' | 'limit'>>) {
    const { customerId } = this;
    return this.#calls.read(
      {
        customerId,
        aggregateType: CUSTOMER,
        direction,
        fromRevision,
        toRevision,
        limit,
        consistency: 'linearizable',
        sessionToken: '',
      },
      this.#context,
    );
  }

  #get(asOf: GetRequest['asOf']) {
    const { customerId } = this;
    return this.#calls.get(
      {
        customerId,
        aggregateType: CUSTOMER,
        asOf,
        consistency: 'linearizable',
        sessionToken: '',
      },
      this.#context,
    );
  }
}

/** Returns the memory of a ledger with one more event. @throws REQUEST_TOO_LARGE */
export function memoryWith(memoryBytes: number, { customerId, data, metadata }: RecordedEvent): number {
  const sumBytes = memoryBytes + LEDGER_BYTES.event + (data.length + metadata.length) * LEDGER_BYTES.byte;
  if (sumBytes <= HEAP_SHARE_BYTES) return sumBytes;
  const message =
    `the orders and payments of customer ${JSON.stringify(customerId)} need more memory than this node has for ` +
    `them (${HEAP_SHARE_BYTES} bytes): give the node more memory`;
  throw new RingfoldError('REQUEST_TOO_LARGE', message);
}

/** Ignores the failure of a read that a removal or a truncation has overtaken, so that it is repeated. */
export function unlessOvertaken(thrown: unknown): undefined {
  if (RingfoldError.from(thrown).code !== 'CUSTOMER_REMOVED') throw thrown;
}
