import type { CallOptions, RecordedEvent } from '../../../../client/types.js';
import { RingfoldError } from '../../../../core/errors.js';
import { isSameOrder, orderKey } from '../../../../core/same-order.js';
import { TRACKING_SOURCE, WRITE_KEYS_STREAM } from '../../../../core/write-keys.js';
import { mapInBatches } from '../../../../lib/batches.js';
import { groupBy } from '../../../../lib/group-by.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { Remarks } from '../../report/remarks.js';
import type { Decision } from '../comparison.js';
import { isSame } from '../event-difference.js';
import type { StoredStreams } from '../stored-streams.js';
import { TRACKED_BEFORE, TRACKED_TOTAL_STAYS } from './sales-remarks.js';
import { sourceOf } from './sources.js';

const AGGREGATE = 'customer';
const COMPARED = ['order-placed', 'order-cancelled', 'payment-refunded'];
const PERSONS_AT_ONCE_MAX = 64;

export interface TrackedComparison {
  /** For the orders and cancellations that tracking has reported. */
  readonly decisions: Map<NumberedAppend, Decision>;
  /** By customer: the tracked events of the customers that are linked to it. */
  readonly linkedEvents: Map<string, readonly RecordedEvent[]>;
}

/** Recognises the orders of a file that the tracking port has stored, for any customer of the same person. */
export class TrackedSales {
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #remarks: Remarks;
  #hasTracking: Promise<boolean> | undefined;

  constructor(store: ImportStore, callOptions: CallOptions, remarks: Remarks) {
    this.#store = store;
    this.#callOptions = callOptions;
    this.#remarks = remarks;
  }

  async compare(batch: readonly NumberedAppend[], streams: StoredStreams): Promise<TrackedComparison> {
    const comparison: TrackedComparison = { decisions: new Map(), linkedEvents: new Map() };
    const lines = batch.filter(isCompared);
    if (lines.length === 0) return comparison;
    this.#hasTracking ??= this.#findWriteKeys();
    const stored = (await this.#hasTracking) ? await streams.readIfAllowed(lines) : undefined;
    if (stored === undefined) return comparison;
    const byCustomer = groupBy(lines, ({ customerId }) => customerId);
    const linked = await streams.read(await this.#linkedTo([...byCustomer.keys()]));
    for (const [ofId, others] of groupBy(linked, ([name]) => name.ofId))
      comparison.linkedEvents.set(
        ofId,
        others.flatMap(([, { events }]) => events.filter(isTracked)),
      );
    for (const [customerId, own] of byCustomer) {
      const events = [...stored.get(own[0]!)!.events, ...(comparison.linkedEvents.get(customerId) ?? [])];
      if (!events.some(isTracked)) continue;
      const byOrder = groupBy(events, orderKeyOf);
      for (const line of own) {
        const key = orderKeyOf(line.events[0]!);
        const decision = key === undefined ? undefined : this.#decide(line, byOrder);
        if (decision !== undefined) comparison.decisions.set(line, decision);
      }
    }
    return comparison;
  }

  /** Returns undefined for a line that is compared as usual. */
  #decide(line: NumberedAppend, byOrder: Map<string | undefined, RecordedEvent[]>): Decision | undefined {
    const event = line.events[0]!;
    const ofOrder = byOrder.get(orderKeyOf(event)) ?? [];
    const orders = ofOrder.filter(({ type }) => type === 'order-placed');
    const tracked = orders.every(isTracked) ? orders[0] : undefined;
    const { total, itemCount } = Object(tracked?.data);
    if (event.type === 'order-cancelled') {
      const cancellations = ofOrder.filter(({ type }) => type === event.type);
      if (cancellations.some((one) => tracked !== undefined || isTracked(one))) return 'repeated';
      // A cancellation must take back exactly what the order has added.
      return (
        tracked && [{ ...line, events: [{ ...event, data: { ...Object(event.data), total, itemCount } }] }]
      );
    }
    if (event.type !== 'order-placed' || tracked === undefined) return undefined;
    const inFile = {
      total: Object(event.data).total,
      occurredAtMs: new Date(event.occurredAt ?? 0).getTime(),
    };
    if (
      tracked.customerId !== line.customerId &&
      !isSameOrder(inFile, { total, occurredAtMs: tracked.occurredAt.getTime() })
    ) {
      // It is another shop's order, and so is the cancellation that may follow.
      byOrder.delete(orderKeyOf(event));
      return undefined;
    }
    this.#remarks.add(isSame(total, inFile.total) ? TRACKED_BEFORE : TRACKED_TOTAL_STAYS, line);
    return 'repeated';
  }

  /** A cluster that has never had a write key is spared a call for each customer. */
  async #findWriteKeys(): Promise<boolean> {
    const { customerId, aggregateType: aggregate } = WRITE_KEYS_STREAM;
    const [lookup] = await this.#store
      .getMany([customerId], { ...this.#callOptions, aggregate })
      .catch((thrown) => [{ status: 'failed', error: RingfoldError.from(thrown) }] as const);
    // An account may lack the right to know. An older node lacks the aggregate.
    return lookup?.status === 'failed'
      ? lookup.error.code !== 'UNKNOWN_AGGREGATE'
      : lookup?.status === 'found';
  }

  async #linkedTo(customerIds: readonly string[]) {
    const linked: { customerId: string; aggregate: string; ofId: string }[] = [];
    const addLinked = async (ofId: string) => {
      const person = await this.#store.person(ofId, this.#callOptions).catch(unlessOlderNode);
      for (const { customerId } of person?.customers ?? [])
        if (customerId !== ofId) linked.push({ customerId, aggregate: AGGREGATE, ofId });
    };
    await mapInBatches(customerIds, PERSONS_AT_ONCE_MAX, addLinked);
    return linked;
  }
}

/** A node of an older release lacks the call, and has no links. */
function unlessOlderNode(thrown: unknown): undefined {
  if (RingfoldError.from(thrown).code !== 'INVALID_CONFIGURATION') throw thrown;
}

function isCompared({ aggregate, events, exportedRevision }: NumberedAppend): boolean {
  return (
    aggregate === AGGREGATE &&
    exportedRevision === undefined &&
    events.length === 1 &&
    COMPARED.includes(events[0]!.type)
  );
}

function isTracked(event: RecordedEvent): boolean {
  return sourceOf(event) === TRACKING_SOURCE;
}

function orderKeyOf({ data }: { data?: unknown }): string | undefined {
  const { orderId } = Object(data);
  return typeof orderId === 'string' ? orderKey(orderId) : undefined;
}
