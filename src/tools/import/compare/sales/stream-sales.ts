import type { NewEvent, RecordedEvent } from '../../../../client/types.js';
import { CORRECTED_TO_FIELD } from '../../../../core/names.js';
import type { StoredStream } from '../stored-streams.js';
import { EventVersions, statementsOf } from './event-versions.js';
import { amountOf, type MoneyReport, orderNumber, referencesOf, reportOf } from './money-report.js';
import { uniqueReferencesOf } from './payment-directory.js';
import { isSimilar } from './same-money.js';
import { isShop, STRIPE, sourceOf } from './sources.js';

const BY_STREAM = new WeakMap<StoredStream, StreamSales>();

/** The stored orders and payments of one customer, by order number and reference. */
export class StreamSales {
  readonly #versions: EventVersions;
  readonly #byKey = new Map<string, RecordedEvent[]>();

  static of(stream: StoredStream): StreamSales {
    const sales = BY_STREAM.get(stream) ?? new StreamSales(stream.events);
    BY_STREAM.set(stream, sales);
    return sales;
  }

  private constructor(events: readonly RecordedEvent[]) {
    this.#versions = new EventVersions(events);
    for (const event of events) {
      for (const key of keysOf(event)) {
        if (!this.#byKey.has(key)) this.#byKey.set(key, []);
        this.#byKey.get(key)!.push(event);
      }
    }
  }

  hasReport(id: string): boolean {
    return this.#versions.of(id).appends.length > 0;
  }

  /** Whether the customer has the report, and no import has moved its money to somebody else. */
  holdsReport(id: string): boolean {
    const last = statementsOf(this.#versions.of(id)).at(-1);
    return last !== undefined && amountOf(last)?.amountMinor !== 0;
  }

  /** Whether the customer has an order with a number that the charge names, or a shop's payment with its reference. */
  hasSaleOf(charge: MoneyReport): boolean {
    return this.#find('order', charge.orderNumbers).length > 0 || this.#hasReferenceOf(charge);
  }

  /** An order number alone is no proof here, because one account with the provider may serve several shops. */
  provesBuyerOf(charge: MoneyReport): boolean {
    const isLinked = this.#find('stripe', charge.references).length > 0;
    const orders = this.#find('order', charge.orderNumbers);
    return this.#hasReferenceOf(charge) || orders.some((order) => isLinked || isPaidBy(order, charge));
  }

  /**
   * Returns this customer's charges and refunds that belong to another customer's payment, with their last reported
   * amounts.
   */
  straysOf(payment: MoneyReport, buyer: StreamSales): { appendId: string; event: NewEvent }[] {
    const byReference = this.#find('stripe', uniqueReferencesOf(payment));
    const charges = [...byReference, ...this.#find('charge', payment.orderNumbers)].filter((event) => {
      const charge = reportOf(event.appendId, event);
      if (charge?.type !== 'payment-received' || this.hasSaleOf(charge)) return false;
      return byReference.includes(event) || isSimilar(payment, charge);
    });
    const related = charges.flatMap((charge) => this.#find('stripe', referencesOf(charge)));
    const refunds = related.filter(({ type }) => type === 'payment-refunded');
    return [...new Set([...charges, ...refunds])].flatMap((first) => {
      const { appendId, type, metadata, occurredAt, isTimeGiven } = first;
      const statements = statementsOf(this.#versions.of(appendId));
      const last = statements.findLast((statement) => amountOf(statement)?.amountMinor);
      if (CORRECTED_TO_FIELD in metadata || last === undefined) return [];
      // An import may have stopped after it took the money from this customer but before the buyer got it.
      if (last !== statements.at(-1) && buyer.hasReport(appendId)) return [];
      return [{ appendId, event: { type, data: last.data, metadata, ...(isTimeGiven && { occurredAt }) } }];
    });
  }

  #hasReferenceOf(charge: MoneyReport): boolean {
    return this.#find('shop', uniqueReferencesOf(charge)).length > 0;
  }

  #find(kind: 'order' | 'shop' | 'stripe' | 'charge', ids: Iterable<string>): RecordedEvent[] {
    return [...ids].flatMap((id) => this.#byKey.get(`${kind} ${id}`) ?? []);
  }
}

function keysOf(event: RecordedEvent): string[] {
  if (event.type === 'order-placed') return [`order ${orderNumber(String(Object(event.data).orderId))}`];
  const source = sourceOf(event);
  const references = [...referencesOf(event)];
  if (isShop(source)) return references.map((reference) => `shop ${reference}`);
  if (source !== STRIPE) return [];
  const numbers = [...(reportOf(event.appendId, event)?.orderNumbers ?? [])];
  return [...references.map((id) => `stripe ${id}`), ...numbers.map((number) => `charge ${number}`)];
}

function isPaidBy(order: RecordedEvent, charge: MoneyReport): boolean {
  const { orderId, total: amount } = Object(order.data);
  const due = reportOf('', { ...order, type: 'payment-received', data: { orderId, amount } });
  return due?.type === charge.type && isShop(sourceOf(order)) && isSimilar(due, charge);
}
