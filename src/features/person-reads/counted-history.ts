/**
 * If one customer has an order's edit and another has its cancellation, the person's sums would be wrong. In such cases
 * the fold gets an adjustment: a correcting event that is never stored. `why` lists the stored event that made it
 * necessary.
 */

import type { RecordedEvent } from '../../core/customer-store.js';
import { asCounted } from '../../core/event-time.js';
import type { Aggregate, FoldedEvent } from '../../core/model/aggregate.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { metadataOf } from '../../core/model/stored-json.js';
import {
  areSameTimes,
  NO_ORDERS,
  timesAfter,
  withOrderAt,
  withStatedTimes,
} from '../../core/shop/order-times.js';
import { type MovedTimes, movedConsents } from '../../core/shop/profile/consent-order.js';
import { NOTE_EVENT, type SaleEvent } from '../../core/shop/sales/report.js';
import { type SalesView, viewsOf } from '../../core/shop/sales/sales-view.js';
import { utf8Bytes } from '../../lib/binary/bytes.js';
import { LedgerLoader } from '../base/ledger-loader.js';
import {
  CONSENT_EVENTS,
  isUnconfirmedProfile,
  type MergeContext,
  outlineOf,
  uncountedEvents,
} from './merge-events.js';
import type { MergedHistory } from './merged-history.js';

type Place = Pick<RecordedEvent, 'customerId' | 'revision'>;
type Adjustment = Pick<RecordedEvent, 'type' | 'version' | 'data'>;

/** A value for some events of a history. It does not keep the events in memory. */
export class ByEvent<Value> {
  readonly #streams = new Map<string, Map<number, Value>>();

  get({ customerId, revision }: Place): Value | undefined {
    return this.#streams.get(customerId)?.get(revision);
  }

  set({ customerId, revision }: Place, value: Value): void {
    this.#streams.set(customerId, (this.#streams.get(customerId) ?? new Map()).set(revision, value));
  }
}

/** A function to call with each event of the history, in order. Undefined is a moment to let other calls run. */
type Pass = ((stored: RecordedEvent) => void) | undefined;

/** Which events of a merged history count for the person. Until `decide` has run, none is skipped or adjusted. */
export class CountedEvents {
  readonly #skipped = new ByEvent<true>();
  readonly #voided = new ByEvent<true>();
  readonly #adjustments = new ByEvent<Adjustment[]>();
  readonly #moved = new ByEvent<MovedTimes>();
  #hasVoids = false;
  /** An event for the fold that states the times of the person's orders. It follows the stored event at its place. */
  readonly #timeRepair = new ByEvent<RecordedEvent>();

  /**
   * Finds the events of the aggregate `customer` that do not count, such as duplicate sales and unconfirmed profile
   * changes. It yields the passes that it needs, so that the history may be in memory or in pages.
   * @throws REQUEST_TOO_LARGE
   */
  *decide(aggregate: Aggregate, mergeContext: MergeContext): Generator<Pass, void, void> {
    const outlines: FoldedEvent[] = [];
    const loader = new LedgerLoader('outlines');
    yield (event) => {
      if (isUnconfirmedProfile(event, mergeContext)) this.#skipped.set(event, true);
      this.#hasVoids ||= event.type === 'order-voided';
      const outline = outlineOf(event);
      if (outline !== undefined) outlines.push(outline);
      loader.add([event]);
    };
    for (const view of viewsOf(loader.ledger, 'exceptions')) {
      this.#addSale(view, aggregate);
      yield undefined;
    }
    for (const event of uncountedEvents(outlines, mergeContext)) this.#skipped.set(event, true);
    const consents = outlines.filter(({ type }) => CONSENT_EVENTS.includes(type));
    for (const [event, times] of movedConsents(consents)) this.#moved.set(event, times);
    if (this.#hasVoids && hasBuiltInFields(aggregate)) yield* this.#repairOrderTimes();
  }

  /**
   * Returns the events to fold for a stored event: the event itself unless it is skipped, and the adjustments that it
   * causes.
   */
  eventsFor(stored: RecordedEvent): RecordedEvent[] {
    const repair = this.#timeRepair.get(stored);
    return repair === undefined ? this.#adjusted(stored) : [...this.#adjusted(stored), repair];
  }

  #adjusted(stored: RecordedEvent): RecordedEvent[] {
    const times = this.#moved.get(stored);
    if (times !== undefined) return [{ ...stored, ...times }];
    const events = this.#skipped.get(stored) ? [] : [stored];
    for (const adjustment of this.#adjustments.get(stored) ?? []) events.push({ ...stored, ...adjustment });
    return events;
  }

  /** Like `eventsFor`, without a voided `order-placed`. Only a fold needs that, because `order-voided` subtracts it. */
  unvoidedEventsFor(stored: RecordedEvent): RecordedEvent[] {
    const events = this.#adjusted(stored);
    return this.#voided.get(stored) ? events.filter((event) => event !== stored) : events;
  }

  /** Returns a function that takes a stored event, and visits the events that count for it. */
  visitorOf(onEvent: (event: RecordedEvent, stored: RecordedEvent) => void): (stored: RecordedEvent) => void {
    return (stored) => {
      for (const event of this.eventsFor(stored)) onEvent(event, stored);
    };
  }

  /** A stream states only the times of its own orders, so the person's times are stated after the last change to them. */
  *#repairOrderTimes(): Generator<Pass, void, void> {
    let [folded, right] = [NO_ORDERS, NO_ORDERS];
    let last: RecordedEvent | undefined;
    yield this.visitorOf((event, stored) => {
      const { type, occurredAtMs } = asCounted(event);
      const next = timesAfter(folded, {
        type,
        occurredAtMs,
        metadata: type === NOTE_EVENT ? metadataOf(event) : {},
      });
      if (next !== folded) last = stored;
      folded = next;
      const isVoided = event === stored && this.#voided.get(stored);
      if (type === 'order-placed' && !isVoided) right = withOrderAt(right, occurredAtMs);
    });
    if (last === undefined || areSameTimes(folded, right)) return;
    const metadata = utf8Bytes(JSON.stringify(withStatedTimes({}, right)));
    this.#timeRepair.set(last, { ...last, type: NOTE_EVENT, version: 1, data: utf8Bytes('{}'), metadata });
  }

  #addSale({ surplus, voided, adjustments }: SalesView, aggregate: Aggregate): void {
    for (const event of surplus) this.#skipped.set(event, true);
    this.#hasVoids ||= voided.length > 0;
    for (const event of voided) this.#voided.set(event, true);
    for (const event of adjustments) {
      const adjustment = ifAccepted(event, aggregate);
      if (adjustment !== undefined)
        this.#adjustments.set(event, [...(this.#adjustments.get(event) ?? []), adjustment]);
    }
  }
}

/** The events that a person's state is folded from. */
export class CountedHistory extends CountedEvents {
  readonly history: MergedHistory;

  constructor(history: MergedHistory) {
    super();
    this.history = history;
  }

  static async ofCustomers(history: MergedHistory, aggregate: Aggregate, mergeContext: MergeContext) {
    const counted = new CountedHistory(history);
    for (const pass of counted.decide(aggregate, mergeContext)) {
      if (pass !== undefined) await history.visit(pass);
      else if (history.slices.isOver) await history.slices.next();
    }
    return counted;
  }

  /** Visits the counted events in order, and lets other calls run in between. */
  visit(onEvent: (event: RecordedEvent, stored: RecordedEvent) => void): Promise<void> {
    return this.history.visit(this.visitorOf(onEvent));
  }
}

/** Returns the adjustment if the model accepts it. A custom model may lack the event, or give it another schema. */
function ifAccepted({ type, data }: SaleEvent, aggregate: Aggregate): Adjustment | undefined {
  if (!aggregate.eventVersions.has(type)) return undefined;
  try {
    const checked = aggregate.check(type, undefined, data);
    return { type, version: checked.version, data: utf8Bytes(JSON.stringify(checked.data)) };
  } catch {
    return undefined;
  }
}
