import type { NewEvent, RecordedEvent } from '../../../../client/types.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { Decision } from '../comparison.js';
import { isSame, type Statement } from '../event-difference.js';
import { type EventVersions, statementsOf, type Versions } from './event-versions.js';
import { areSameGoods, itemsLeftOut, itemsOf } from './order-items.js';
import { hasOtherTime, passedOn, type SalesContext } from './sales-context.js';
import {
  CANCELLATION_STAYS,
  ITEM_COUNT_STAYS,
  ITEMS_ADDED,
  ITEMS_LEFT_OUT,
  PAYMENT_STAYS,
  TIME_STAYS,
} from './sales-remarks.js';
import { isKnownSource, sourceOf } from './sources.js';

/** The fields of `order-placed` and `order-cancelled`. A user's own model may lack any of them. */
interface Order {
  readonly orderId?: string;
  readonly itemCount?: number;
  readonly total?: { readonly amountMinor: number; readonly currency: string };
  readonly items?: unknown;
}

/**
 * Compares the orders of a file with those of one customer. It adds what an earlier import could not store. An order that
 * has really changed is passed on, for `--on-change` to decide.
 */
export class CustomerOrders {
  readonly #context: SalesContext;
  readonly #versions: EventVersions;
  /** By order id. */
  readonly #addedItems = new Map<unknown, unknown>();
  readonly #payments = new Map<unknown, NewEvent>();
  readonly #cancellations = new Map<unknown, Order>();

  constructor(context: SalesContext, versions: EventVersions, events: readonly RecordedEvent[]) {
    this.#context = context;
    this.#versions = versions;
    for (const event of events) this.#record(event);
  }

  async placed(append: NumberedAppend): Promise<Decision> {
    const stored = this.#versions.find(append);
    if (stored === undefined) return [this.#versions.add(append)];
    const event = append.events[0]!;
    const isKnown = isKnownSource(sourceOf(event));
    const first = stored.appends[0]![0]!;
    if (isKnown && hasOtherTime(first, event)) this.#context.remarks.add(TIME_STAYS, append);
    const now = orderOf(event);
    if (isKnown) this.#reportMissing(append);
    const statements = statementsOf(stored);
    const last = orderOf(statements.at(-1)!);
    const storedItems = this.#addedItems.get(now.orderId) ?? orderOf(first).items;
    const areSame = isKnown ? areSameGoods : isSame;
    const hasNewItems = now.items !== undefined && !areSame(storedItems, now.items);
    const says = (order: Order) => (isKnown ? hasSameSums(order, now) : isSame(bare(order), bare(now)));
    if (says(last) && !hasNewItems) return this.#unchanged(append, stored);
    const lacksItems = storedItems === undefined;
    // Earlier versions counted one item where they could not read the items of a shop.
    const isMiscounted =
      isKnown && isSame(last.total, now.total) && (lacksItems || areSameGoods(storedItems, now.items));
    if ((says(last) && lacksItems) || (isMiscounted && !this.#context.changing.has(append)))
      return await this.#complete(lacksItems ? append : itemsLeftOut(append), stored, last);
    const isEarlierVersion =
      statements.slice(0, -1).some((statement) => says(orderOf(statement))) &&
      (!says(last) || areSame(orderOf(first).items, now.items));
    if (isEarlierVersion && this.#context.onChange !== 'correct') return 'repeated';
    this.#context.changing.add(append);
    // A model may have transformed the stored data. The node still recognises a line that is sent unchanged.
    if (!isKnown && statements.length === 1 && hasSameSums(last, now)) return passedOn(append, stored);
    const replacesItems =
      now.items !== undefined &&
      !isSame(storedItems, now.items) &&
      (says(last) || (await this.#context.probe.supports('order-itemized', append)) === 'yes');
    return passedOn(replacesItems ? append : itemsLeftOut(append), stored);
  }

  cancelled(append: NumberedAppend): Decision {
    const stored = this.#versions.find(append);
    if (stored === undefined) return [this.#versions.add(append)];
    // A different item count is reported when the order itself is compared.
    const isKnown = isSame(orderOf(stored.appends[0]![0]!).total, orderOf(append.events[0]!).total);
    return isKnown ? 'repeated' : passedOn(append, stored);
  }

  /** Reports a stored cancellation or payment that the file lacks. Neither is undone, because the file may be older. */
  #reportMissing(append: NumberedAppend): void {
    const { recordTypes, events } = append;
    if (recordTypes === undefined) return;
    const { orderId } = orderOf(events[0]!);
    const { remarks } = this.#context;
    if (this.#cancellations.has(orderId) && !recordTypes.includes('order-cancelled'))
      remarks.add(CANCELLATION_STAYS, append, events);
    const payment = this.#payments.get(orderId);
    if (payment && sourceOf(payment) === sourceOf(events[0]!) && !recordTypes.includes('payment-received'))
      remarks.add(PAYMENT_STAYS, append, [payment]);
  }

  /** The last version in a file wins, so it must withdraw a correction that an earlier line asked for. */
  #unchanged(append: NumberedAppend, stored: Versions): Decision {
    return this.#context.changing.has(append) ? passedOn(itemsLeftOut(append), stored) : 'repeated';
  }

  /** Adds the items, and the right item count, to an order that was stored without items. */
  async #complete(append: NumberedAppend, stored: Versions, last: Order): Promise<Decision> {
    const recount = await this.#recount(append, last);
    const events = [...recount, ...(await this.#itemize(append))];
    if (events.length === 0) return this.#unchanged(append, stored);
    for (const event of events) this.#record(event);
    const data = bare(recount.length === 0 ? last : orderOf(append.events[0]!));
    const completion = this.#versions.correct(append, stored, { type: 'order-placed', data }, events);
    return [recount.length === 0 ? completion : { ...completion, writtenAs: 'corrected' }];
  }

  async #recount(append: NumberedAppend, last: Order): Promise<NewEvent[]> {
    const { orderId, total, itemCount: now } = orderOf(append.events[0]!);
    const itemCount = Number(now) - Number(last.itemCount);
    if (!itemCount || total === undefined) return [];
    // A recount would leave more items placed than cancelled, so the order would seem partly open.
    if (this.#cancellations.get(orderId)?.itemCount === last.itemCount) {
      this.#context.remarks.add(ITEM_COUNT_STAYS, append);
      return [];
    }
    if ((await this.#context.probe.supports('order-corrected', append)) !== 'yes') return [];
    return [{ type: 'order-corrected', data: { orderId, itemCount, total: { ...total, amountMinor: 0 } } }];
  }

  async #itemize(append: NumberedAppend): Promise<NewEvent[]> {
    const items = itemsOf(append);
    if (items === undefined) return [];
    const { probe, remarks } = this.#context;
    const support = await probe.supports('order-itemized', append);
    remarks.add(support === 'yes' ? ITEMS_ADDED : ITEMS_LEFT_OUT[support], append);
    const { orderId } = orderOf(append.events[0]!);
    return support === 'yes' ? [{ type: 'order-itemized', data: { orderId, items } }] : [];
  }

  #record(event: NewEvent): void {
    const order = orderOf(event);
    if (event.type === 'order-itemized') this.#addedItems.set(order.orderId, order.items);
    else if (event.type === 'order-cancelled') this.#cancellations.set(order.orderId, order);
    else if (event.type === 'payment-received') this.#payments.set(order.orderId, event);
  }
}

function orderOf({ data }: Statement): Order {
  return Object(data);
}

function bare({ items: _, ...order }: Order): Order {
  return order;
}

function hasSameSums(one: Order, other: Order): boolean {
  return one.itemCount === other.itemCount && isSame(one.total, other.total);
}
