import Big from 'big.js';
import { customerEvents, ITEM_NAME_LENGTH_MAX, type Money } from '../../core/shop/customer-events.js';
import type { Misreading } from '../../core/shop/sales/report.js';
import { counted } from '../../lib/text/printable.js';
import { shorten } from '../../lib/text/shorten.js';
import { BadLine } from '../bad-line.js';
import { CellError } from '../cells.js';
import type { Names } from '../columns.js';
import { type KeyedEvent, keyPart } from '../keyed-event.js';
import { labelOf } from '../labels-and-booleans.js';
import { type MappedRecord, sumOf } from '../mapped-record.js';
import { moneyOf, priceOf } from '../minor-units.js';
import { sideField } from '../optional-fields.js';
import type { Remark } from '../remark.js';

/** Extracts the digits of a plain or global id. An id that a spreadsheet has turned into `6.01E+12` does not match. */
const INTERNAL_ID = /(?:^|\/)(\d{1,20})$/;
const SKU_LENGTH_MAX = 256;
const QUANTITY_MAX = customerEvents.orderPlaced.shape.itemCount.maxValue!;

/** A line of an order. */
export interface ShopItem {
  readonly sku?: string;
  readonly name?: string;
  readonly quantity?: Big;
  /** The price of one unit, in the major unit of the currency. */
  readonly price?: Big;
  /** The price of all units. */
  readonly total?: Big;
}

interface ShopTransfer {
  readonly amount: Money;
  readonly at: Date | undefined;
  /** What earlier versions read from the same record. */
  readonly formerAmount?: Money;
}

/** What a shop reports about an order, in a table or through its API. */
export interface ShopOrder {
  readonly placedAt: Date | undefined;
  /** When the shop stored the order, if that was not when it was placed. */
  readonly createdAt?: Date;
  readonly total: Money;
  /** What earlier versions read from the same record. */
  readonly formerTotal?: Money;
  /** Set if the total may still include items that an edit has removed, and the record does not say. */
  readonly hidesEdits?: boolean;
  /** Set if the payment follows from the total, so that it lacks any kept fee or overpayment. */
  readonly derivesPayment?: boolean;
  /** Set if the record may have a refund whose amount cannot be read. */
  readonly hidesRefund?: boolean;
  readonly misreading?: Misreading;
  readonly items: readonly ShopItem[];
  /** Default: the sum of the items' quantities. */
  readonly itemCount?: Big;
  readonly payment?: ShopTransfer;
  /** The sum of all refunds. */
  readonly refund?: ShopTransfer;
  readonly cancellation?: { readonly at: Date | undefined };
}

const UNREADABLE_ITEM: Remark = {
  code: 'unreadable-item',
  text: (orders) =>
    `${counted(orders, 'order')} had items whose price could not be read. These prices were left out; totals are not affected. Check the prices of these orders in the file.`,
};

export function internalIdOf(record: MappedRecord): string | undefined {
  return INTERNAL_ID.exec(record.text('internalId'))?.[1];
}

/** Returns the events of an order. Reads the columns `number`, `internalId` and `method`, and the columns in `references`. */
export function orderEvents(
  record: MappedRecord,
  order: ShopOrder,
  references: readonly string[],
): KeyedEvent[] {
  const { placedAt, createdAt, total, payment, refund, cancellation } = order;
  const orderId = keyPart(record, 'number');
  const itemCount = itemCountOf(order);
  const items = order.items.flatMap((item) => itemData(item, total.currency) ?? []);
  const method = labelOf(record.text('method'));
  const paymentReference = [...new Set(references.map((name) => record.text(name)).filter(Boolean))].join(
    ' ',
  );
  const event = (type: string, key: string, at: Date | undefined, data: object): KeyedEvent => ({
    type,
    key: `${key}-${orderId}`,
    data: { orderId, ...data },
    ...(order.misreading && { misreading: order.misreading }),
    ...(at && { occurredAt: at }),
    ...(type.startsWith('payment') && paymentReference !== '' && { metadata: { paymentReference } }),
  });
  const silentOn = [
    ...(order.hidesEdits ? ['order-corrected'] : []),
    ...(order.derivesPayment ? ['payment-corrected'] : []),
    ...(order.hidesRefund ? ['payment-refunded'] : []),
  ];
  const paidAt = payment?.at ?? placedAt;
  const events = [
    withFormerAmount(
      {
        ...event('order-placed', 'order', placedAt, { itemCount, total, ...(items.length > 0 && { items }) }),
        internalId: internalIdOf(record),
        ...(silentOn.length > 0 && { silentOn }),
        ...(createdAt && { metadata: { createdAtMs: createdAt.getTime() } }),
      },
      order.formerTotal,
    ),
    // A free order needs no payment, unless the shop has recorded one.
    payment &&
      (payment.amount.amountMinor !== 0 || payment.at !== undefined) &&
      withFormerAmount(
        event('payment-received', 'payment', paidAt, {
          amount: payment.amount,
          ...(method !== '' && { method }),
        }),
        payment.formerAmount,
      ),
    refund &&
      withFormerAmount(
        event('payment-refunded', 'refund', refund.at ?? cancellation?.at ?? paidAt, {
          amount: refund.amount,
        }),
        refund.formerAmount,
      ),
    cancellation &&
      event('order-cancelled', 'cancellation', cancellation.at ?? placedAt, { itemCount, total }),
  ];
  return events.filter((found) => typeof found === 'object');
}

/** Gives an order, payment or refund its `formerData`, if earlier versions read another amount. */
export function withFormerAmount(event: KeyedEvent, amount: Money | undefined): KeyedEvent {
  const data = Object(event.data);
  const field = 'total' in data ? 'total' : 'amount';
  if (amount === undefined || amount.amountMinor === data[field].amountMinor) return event;
  return { ...event, formerData: () => ({ ...data, [field]: amount }) };
}

/** The amount in the column `total`, with its currency. @throws BadLine */
export function totalOf(record: MappedRecord): Money {
  const currency = record.currency('total', 'currency');
  if (currency === undefined) throw new BadLine('it has no total: the first row of the order may be missing');
  const total = moneyIn(record, 'total', currency)!;
  if (total.amountMinor < 0)
    throw new BadLine(
      'its total is negative. If it is a refund, export the refunded amount as a column of its order',
    );
  return total;
}

/** Reads an amount that applies to the whole record. All rows that have it must agree. */
export function moneyIn(record: MappedRecord, names: Names, currency: string): Money | undefined {
  const amountMinor = record.agreed(
    names,
    (text) => moneyOf(record.parseAmount(text, currency), currency).amountMinor,
    'if these are the amounts of lines, write a file for --mapping that adds them up',
  );
  return amountMinor === undefined ? undefined : { amountMinor, currency };
}

/** Adds up refunds, which shops write with either sign. Returns undefined if the sum is zero. */
export function refundOf(amounts: readonly (Money | undefined)[]): Money | undefined {
  const given = amounts.filter((amount) => amount !== undefined);
  const amountMinor = given.reduce((sum, amount) => sum + Math.abs(amount.amountMinor), 0);
  return amountMinor === 0 ? undefined : { amountMinor, currency: given[0]!.currency };
}

/** One item for each row. Reads the columns `sku`, `itemName`, `itemPrice` and `itemTotal`. */
export function itemsOfRows(record: MappedRecord, quantity: Names, currency: string): ShopItem[] {
  return record.rows.flatMap((row) => {
    const item = {
      sku: row.text('sku'),
      name: row.text('itemName'),
      quantity: quantityIn(row, quantity),
      price: priceIn(row, 'itemPrice', currency),
      total: priceIn(row, 'itemTotal', currency),
    };
    return Object.values(item).some(Boolean) ? [item] : [];
  });
}

/** Adds up a column of quantities. Returns undefined if one is unreadable, as for an empty column. */
export function quantityIn(record: MappedRecord, names: Names): Big | undefined {
  const parse = (text: string) => {
    const quantity = record.parseNumber(text, 0);
    if (quantity.abs().gt(QUANTITY_MAX)) throw new CellError('is too large');
    return quantity;
  };
  return sideField(record, 'items.quantity', () => sumOf(record.each(names, parse)));
}

/** Reads an item's price. An unreadable one is left out with a remark, because no total depends on it. */
export function priceIn(record: MappedRecord, name: string, currency: string): Big | undefined {
  try {
    return record.first(name, (text) => {
      const amount = record.parseAmount(text, currency);
      priceOf(amount, currency);
      return amount;
    });
  } catch (thrown) {
    if (!(thrown instanceof BadLine)) throw thrown;
    record.remark(UNREADABLE_ITEM);
    return undefined;
  }
}

/** An order counts at least one item, even if all were refunded or the quantity is half a kilo. */
function itemCountOf({ itemCount, items }: ShopOrder): number {
  const count = itemCount ?? items.reduce((sum, { quantity }) => sum.plus(quantity ?? 1), new Big(0));
  return Math.max(1, Math.ceil(count.toNumber()));
}

function itemData(
  { sku, name, quantity = new Big(1), price, total }: ShopItem,
  currency: string,
): object | undefined {
  const unitPrice = price ?? (quantity.eq(0) ? undefined : total?.div(quantity));
  if (!sku && !name && unitPrice === undefined) return undefined;
  return {
    ...(sku && { sku: shorten(sku, SKU_LENGTH_MAX) }),
    ...(name && { name: shorten(name, ITEM_NAME_LENGTH_MAX) }),
    quantity: quantity.toNumber() + 0,
    ...(unitPrice && { price: priceOf(unitPrice, currency) }),
  };
}

/** Returns the warning that an order with an unknown status counts as unpaid. */
export function unknownStatus(status: string): Remark {
  return {
    code: 'unknown-status',
    text: (orders) =>
      `${counted(orders, 'order')} had an unknown status, such as "${shorten(status, 30)}", and no time of payment, and counted as unpaid. If such orders are paid, change the status in the file or write a mapping.`,
  };
}
