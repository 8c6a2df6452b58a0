/** Finds the items of an edited Shopify order, whose `quantity` still includes removed items. Refunded items stay. */
import Big from 'big.js';
import { isEmptied, type OrderMoney } from '../../core/shop/order-money.js';
import { type MappedRecord, sumOf } from '../mapped-record.js';
import { roundedMoneyOf } from '../minor-units.js';
import { itemsOfRows, quantityIn, type ShopItem } from './shop-order.js';
import type { ShopifyFigures } from './shopify-figures.js';
import { sumBy } from './shopify-lists.js';

export function itemsAfterEdits(
  record: MappedRecord,
  figures: ShopifyFigures,
  { total, refunded, doubts }: OrderMoney,
  currency: string,
): ShopItem[] {
  const { gross, current, pending, balance } = figures;
  let items: ShopItem[] = [];
  if (doubts.includes('balance-removed')) items = fulfilledItems(record, currency, balance);
  // Free items may have been removed although the total is unchanged.
  else if (total < gross || (refunded + pending === 0 && current === gross))
    items = remainingItems(record, currency, figures);
  return items.length > 0 ? items : itemsOfRows(record, 'quantity', currency);
}

/** Whether a table has a pending item in a fulfilled order. A tip stays pending too, but needs no shipping. */
export function showsRemovedItem(record: MappedRecord): boolean {
  return (
    record.text('Fulfillment Status') === 'fulfilled' &&
    record.rows.some(
      (row) =>
        row.text('fulfillment') === 'pending' &&
        row.text('Lineitem requires shipping').toLowerCase() === 'true' &&
        /[1-9]/.test(row.text('itemPrice')),
    )
  );
}

/** A removed item is never fulfilled. If the unfulfilled items cost exactly the balance, they are the removed ones. */
function fulfilledItems(
  record: MappedRecord,
  currency: string,
  balanceMinor: number | undefined,
): ShopItem[] {
  const itemsThat = (arePending: boolean) =>
    record.rows
      .filter((row) => (row.text('fulfillment') === 'pending') === arePending)
      .flatMap((row) => itemsOfRows(row, 'quantity', currency));
  const value = sumOf(itemsThat(true).flatMap(({ price, quantity }) => price?.times(quantity ?? 1) ?? []));
  return value && roundedMoneyOf(value, currency).amountMinor === balanceMinor ? itemsThat(false) : [];
}

function remainingItems(record: MappedRecord, currency: string, figures: ShopifyFigures): ShopItem[] {
  const { removedLines } = figures;
  const hasIds = removedLines.length > 0 && removedLines.every(({ itemId }) => itemId !== undefined);
  const isListed = (hasIds && record.hasColumn('itemId')) || isEmptied(figures);
  const goneById = new Map<string | undefined, number>();
  for (const [id, lines] of Map.groupBy(removedLines, ({ itemId }) => itemId))
    goneById.set(
      id,
      sumBy(lines, ({ quantity }) => quantity),
    );
  return record.rows.flatMap((row) =>
    itemsOfRows(row, 'quantity', currency).flatMap((item) => {
      const { quantity: ordered = new Big(1), price, total } = item;
      const quantity = isListed
        ? ordered.minus(goneById.get(row.text('itemId')) ?? 0)
        : (quantityIn(row, 'currentQuantity') ?? ordered);
      if (quantity.eq(ordered)) return item;
      return quantity.gt(0) ? { ...item, quantity, price: price ?? total?.div(ordered) } : [];
    }),
  );
}
