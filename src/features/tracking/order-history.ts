import type { RecordedEvent } from '../../core/customer-store.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { CORRECTED_TO_FIELD } from '../../core/names.js';
import { isSameOrder, orderKey } from '../../core/same-order.js';
import type { Money } from '../../core/shop/customer-events.js';
import { TRACKING_SOURCE } from '../../core/write-keys.js';
import { parseJsonBytes } from '../../lib/bytes.js';
import { invalidMessage } from './message.js';
import { amountsOf, type OrderMessage } from './order-message.js';
import { Rejection } from './rejections.js';
import type { ShopEvent } from './traits.js';

const ORDER_EVENTS: ReadonlySet<string> = new Set([
  'order-placed',
  'order-corrected',
  'order-cancelled',
  'payment-refunded',
  'payment-corrected',
  'refund-corrected',
]);

/** A user's own model may lack any of these fields. */
interface OrderData {
  readonly orderId?: string;
  readonly itemCount?: number;
  readonly total?: Money;
  readonly amount?: Money;
}

interface OrderEvent extends OrderData {
  readonly type: string;
  readonly customerId: string;
  readonly occurredAtMs: number;
  readonly isTracked: boolean;
  /** The refund that its source has reported. The event itself holds less if another source had counted a part. */
  readonly reported: Money | undefined;
}

/** What a person's streams say about one order. It decides what a message adds to that. */
export class OrderHistory {
  readonly #message: OrderMessage;
  readonly #customerId: string;
  readonly #key: string;
  readonly #events: OrderEvent[] = [];

  /** @param customerId the customer that the message belongs to */
  constructor(message: OrderMessage, customerId: string) {
    this.#message = message;
    this.#customerId = customerId;
    this.#key = orderKey(message.orderId);
  }

  /** Ignores events that are about anything else. */
  add({ type, customerId, occurredAtMs, ...stored }: RecordedEvent): void {
    if (!ORDER_EVENTS.has(type)) return;
    const { orderId, itemCount, total, amount }: OrderData = Object(parseJsonBytes(stored.data));
    if (typeof orderId !== 'string' || orderKey(orderId) !== this.#key) return;
    const metadata = Object(metadataOf(stored));
    const statement = metadata[CORRECTED_TO_FIELD]?.[0] ?? { type, data: { amount } };
    const reported = statement.type === 'payment-refunded' ? statement.data?.amount : undefined;
    const isTracked = metadata.source === TRACKING_SOURCE;
    this.#events.push({
      type,
      customerId,
      occurredAtMs,
      orderId,
      itemCount,
      total,
      amount,
      isTracked,
      reported,
    });
  }

  /** Returns undefined if the streams already have what the message says. @throws Rejection */
  eventOf(occurredAtMs: number): ShopEvent | undefined {
    if (this.#message.action === 'completed') return this.#placement(occurredAtMs);
    return this.#message.action === 'cancelled' ? this.#cancellation() : this.#refund();
  }

  #placement(occurredAtMs: number): ShopEvent | undefined {
    const { orderId } = this.#message;
    const { total, itemCount, items } = amountsOf(this.#message);
    const isCopy = (order: OrderEvent) =>
      order.customerId === this.#customerId || isSameOrder(order, { total, occurredAtMs });
    if (this.#ofType('order-placed').some(isCopy)) return undefined;
    return { type: 'order-placed', data: { orderId, itemCount, total, ...(items.length > 0 && { items }) } };
  }

  /** A cancellation must take back exactly what the order has added, so the stored sums take precedence. */
  #cancellation(): ShopEvent | undefined {
    if (this.#ofType('order-cancelled').length > 0) return undefined;
    const {
      orderId = this.#message.orderId,
      total,
      itemCount,
    } = this.#order() ?? { orderId: undefined, ...amountsOf(this.#message) };
    if (total === undefined) throw unknownOrder();
    return { type: 'order-cancelled', data: { orderId, itemCount, total } };
  }

  /**
   * A file has only the sum of an order's refunds, which may include this one. As in an import, the source that reports
   * the most is right.
   */
  #refund(): ShopEvent | undefined {
    const order = this.#order();
    const { total, items } = amountsOf(this.#message, order?.total?.currency);
    if (total === undefined && items.length > 0)
      throw invalidMessage('a refund of some products needs properties.total, or the price of each product');
    const { currency, amountMinor: statedMinor } = total ?? order?.total ?? {};
    if (currency === undefined || statedMinor === undefined) throw unknownOrder();
    const minorOf = (money: Money | undefined) => (money?.currency === currency ? money.amountMinor : 0);
    const trackedMinor = sum(this.#events.map((event) => (event.isTracked ? minorOf(event.reported) : 0)));
    // A message without an amount refunds the rest of the order. Some shops send refunds with a minus sign.
    const reportedMinor = total === undefined ? statedMinor - trackedMinor : Math.abs(statedMinor);
    if (reportedMinor <= 0) return undefined;
    const refunds = [...this.#ofType('payment-refunded'), ...this.#ofType('refund-corrected')];
    const countedMinor = this.#events.reduce(
      (most, { reported }) => Math.max(most, minorOf(reported)),
      sum(refunds.map(({ amount }) => minorOf(amount))),
    );
    const newMinor = Math.max(0, Math.min(reportedMinor, trackedMinor + reportedMinor - countedMinor));
    const orderId = order?.orderId ?? this.#message.orderId;
    const dataOf = (amountMinor: number) => ({ orderId, amount: { amountMinor, currency } });
    const whole = { type: 'payment-refunded', data: dataOf(reportedMinor) };
    if (newMinor === reportedMinor) return whole;
    const type = newMinor > 0 ? whole.type : 'payment-corrected';
    return { type, data: dataOf(newMinor), metadata: { [CORRECTED_TO_FIELD]: [whole] } };
  }

  /** The order with its corrections. The message's own customer takes precedence over linked ones. */
  #order(): OrderData | undefined {
    const placed = this.#ofType('order-placed');
    const order = placed.find(({ customerId }) => customerId === this.#customerId) ?? placed[0];
    if (order?.total === undefined) return undefined;
    const { orderId, total } = order;
    const parts = [order, ...this.#ofType('order-corrected')].filter(
      (part) => part.customerId === order.customerId && part.total?.currency === total.currency,
    );
    return {
      orderId,
      itemCount: sum(parts.map(({ itemCount = 0 }) => itemCount)),
      total: { ...total, amountMinor: sum(parts.map((part) => part.total!.amountMinor)) },
    };
  }

  #ofType(type: string): OrderEvent[] {
    return this.#events.filter((event) => event.type === type);
  }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

function unknownOrder(): Rejection {
  return new Rejection(
    'unknown-order',
    'this person has no order with that order_id; send the order first, or add properties.total',
  );
}
