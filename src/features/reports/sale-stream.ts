import type { CallContext, GetRequest, ReadRequest, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { HEAP_SHARE_BYTES } from '../../lib/heap-share.js';
import type { FeatureCalls } from '../own-streams.js';

export const CUSTOMER = 'customer';

/** Longer reads run one at a time, which bounds their memory. */
export const SHORT_READ_EVENTS_MAX = 2000;
/** Roughly the memory that a ledger takes for each event, and for each stored byte. */
const LEDGER_BYTES = { event: 1200, byte: 2 };

/** A state of a stream. The token shows later whether an event was redacted since. */
export type Version = NonNullable<GetRequest['notModifiedSince']>;

/** Identifies the events that a reader has cached. */
export interface ReadMark {
  /** It was taken before the events were read. */
  version: Version | undefined;
  firstRevision: number | undefined;
}

/** One call's linearizable reads of the stream that has a customer's sales. */
export class SaleStream {
  readonly customerId: string;
  readonly #calls: FeatureCalls;
  readonly #context: CallContext;

  constructor(calls: FeatureCalls, customerId: string, context: CallContext) {
    this.customerId = customerId;
    this.#calls = calls;
    this.#context = context;
  }

  /** Undefined if the stream has no events. */
  async version(): Promise<Version | undefined> {
    const found = await this.#get(undefined, undefined);
    if (found.status !== 'found') return undefined;
    return { revision: found.revision, stateVersion: found.stateVersion, sessionToken: found.sessionToken };
  }

  /** Whether the events that were read are still the start of the stream. */
  async hasOnlyGrown({ version, firstRevision }: ReadMark, now: Version): Promise<boolean> {
    // With the present revision and the earlier token, only a redaction or a restore counts as a modification.
    const since = { ...now, sessionToken: version?.sessionToken };
    const { status } = await this.#get({ kind: 'revision', revision: now.revision }, since);
    if (status !== 'not_modified') return false;
    // The first revision rises with a removal or a truncation.
    for await (const { events } of this.read({ limit: 1 })) return events[0]?.revision === firstRevision;
    return false;
  }

  /** Whether retention, and not a removal, has dropped the events before the first one. */
  async isTruncatedAt(firstRevision: number): Promise<boolean> {
    if (firstRevision === 0) return false;
    return (await this.#get({ kind: 'revision', revision: firstRevision - 1 }, undefined)).status === 'found';
  }

  read({
    fromRevision,
    toRevision,
    limit = Number.POSITIVE_INFINITY,
  }: Partial<Pick<ReadRequest, 'fromRevision' | 'toRevision' | 'limit'>>) {
    const { customerId } = this;
    return this.#calls.read(
      {
        customerId,
        aggregateType: CUSTOMER,
        direction: 'forwards',
        fromRevision,
        toRevision,
        limit,
        consistency: 'linearizable',
        sessionToken: '',
      },
      this.#context,
    );
  }

  #get(asOf: GetRequest['asOf'], notModifiedSince: Version | undefined) {
    const { customerId } = this;
    return this.#calls.get(
      {
        customerId,
        aggregateType: CUSTOMER,
        asOf,
        notModifiedSince,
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
