import type { Expected, NewEvent, RecordedEvent } from '../../../../client/types.js';
import { namesIn, type StoredName } from '../../../../core/shop/sales/buyer-names.js';
import { Ledger } from '../../../../core/shop/sales/ledger.js';
import type { NewSaleEvent, SaleEvent } from '../../../../core/shop/sales/report.js';
import { quoteIn } from '../../../../core/shop/sales/stored-report.js';
import { shortSha256 } from '../../../../lib/binary/sha256.js';
import { isSame } from '../../../../lib/json/json-equality.js';
import { followingId } from '../../append-ids.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { EventContent } from '../event-difference.js';
import { lacksStart, type StoredStream } from '../stored-streams.js';
import { StreamOverlay } from '../stream-overlay.js';

/** A customer who was removed and imported again more often than this is compared by append ids alone. */
const RESTORATIONS_MAX = 10;

/** An imported event and its corrections. Each correction is an append whose id is derived from the event's id. */
export interface Versions {
  readonly appendId: string;
  /** The first event of each append, oldest first. */
  readonly events: readonly SaleEvent[];
}

/** A customer's ledger as it will be after the appends of the current batch. It follows an overlay of the stream. */
export class PlannedLedger {
  readonly ledger = new Ledger(shortSha256);
  readonly names: StoredName[] = [];
  readonly #firstEvents = new Map<string, SaleEvent>();
  #stored: StoredStream;
  #overlay: StreamOverlay;
  /** The ids of the planned appends that `expecting` has seen. */
  readonly #sentIds = new Set<string>();
  /** The last revision after the appends that `expecting` has seen. */
  #sentRevision: bigint | undefined;

  constructor(stored: StoredStream) {
    this.#stored = stored;
    this.#overlay = new StreamOverlay(stored);
    for (const event of stored.events) this.#add(event);
  }

  /** Whether earlier events were removed or truncated. */
  get lacksStart(): boolean {
    return lacksStart(this.#stored);
  }

  /** The last revision that was read. */
  get readRevision(): bigint {
    return this.#stored.revision ?? -1n;
  }

  get nextRevision(): bigint {
    return this.#overlay.nextRevision;
  }

  /** Reuses the ledger for the next batch. Returns false, and is then unusable, unless exactly the planned events were stored. */
  continueWith(stored: StoredStream): boolean {
    const { events } = this.#stored;
    const wasPlanned = ({ appendId, metadata }: RecordedEvent) =>
      this.#overlay.plannedUnder(appendId) !== undefined &&
      isSame(this.#firstEvents.get(appendId)!.metadata, metadata);
    const isAsPlanned =
      stored.revision === this.nextRevision - 1n &&
      stored.events[0]?.revision === events[0]?.revision &&
      stored.events.slice(events.length).every(wasPlanned);
    this.#stored = stored;
    this.#overlay = new StreamOverlay(stored);
    this.#sentIds.clear();
    this.#sentRevision = undefined;
    return isAsPlanned;
  }

  /** Finds a line of the file under any id that an import may have given it. */
  versionsOf(append: Pick<NumberedAppend, 'appendId' | 'contentAppendId'>): Versions | undefined {
    const appendId = this.#storedId(append);
    if (appendId === undefined) return undefined;
    const events: SaleEvent[] = [];
    for (let next = this.#firstEvents.get(appendId); next !== undefined;) {
      events.push(next);
      next = this.#firstEvents.get(followingId(appendId, 'correction', events.length));
    }
    return { appendId, events };
  }

  /**
   * Adds an append to the ledger, unless its id is already there. Later lines of the batch find the append as if it
   * were stored.
   */
  plan(append: NumberedAppend): NumberedAppend {
    if (this.#storedId(append) !== undefined) return append;
    for (const event of this.#overlay.plan(append)) this.#add(event);
    return append;
  }

  /** Returns the revision at which an append will arrive. Call it for the stream's appends in the order of sending. */
  expecting({ appendId }: NumberedAppend): Expected {
    const { status, revision = -1n } = this.#stored;
    const expected = this.#sentRevision ?? (status === 'found' ? revision : 'no_stream');
    const count = this.#overlay.plannedUnder(appendId)?.length;
    if (count && !this.#sentIds.has(appendId)) {
      this.#sentRevision = (this.#sentRevision ?? revision) + BigInt(count);
      this.#sentIds.add(appendId);
    }
    return expected;
  }

  #storedId({ appendId, contentAppendId }: Pick<NumberedAppend, 'appendId' | 'contentAppendId'>) {
    const ids = [appendId, contentAppendId];
    for (let number = 1; this.lacksStart && number <= RESTORATIONS_MAX; number++)
      ids.push(followingId(appendId, 'restored', number));
    return ids.find((id) => id !== undefined && this.#firstEvents.has(id));
  }

  #add(recorded: RecordedEvent): void {
    const event = saleEventOf(recorded);
    if (!this.#firstEvents.has(event.appendId)) this.#firstEvents.set(event.appendId, event);
    this.ledger.add(event);
    this.names.push(...namesIn(event));
  }
}

/** What the file said when the event was imported and at each correction, oldest first. */
export function contentsOf({ events }: Versions): EventContent[] {
  return events.map((event) => quoteIn(event.metadata) ?? event);
}

export function saleEventOf(event: RecordedEvent): SaleEvent {
  const { customerId, appendId, type, data, metadata, isTimeGiven } = event;
  return {
    customerId,
    revision: Number(event.revision),
    appendId,
    type,
    data,
    metadata,
    isTimeGiven,
    isImported: event.imported === true,
    occurredAtMs: event.occurredAt.getTime(),
    recordedAtMs: event.recordedAt.getTime(),
  };
}

export function newEventOf({ type, data, metadata, occurredAtMs }: NewSaleEvent): NewEvent {
  return {
    type,
    data,
    ...(occurredAtMs !== undefined && { occurredAt: new Date(occurredAtMs) }),
    ...(metadata && { metadata }),
  };
}
