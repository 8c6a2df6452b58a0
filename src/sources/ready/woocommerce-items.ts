import Big from 'big.js';
import { type Money, ORDER_ITEMS_MAX } from '../../core/shop/customer-events.js';
import { CellError } from '../cells.js';
import { parseDate } from '../dates.js';
import { type MappedRecord, sumOf } from '../mapped-record.js';
import { roundedMoneyOf } from '../minor-units.js';
import { fieldLeftOut, sideField } from '../optional-fields.js';
import { itemsOfRows, moneyIn, priceIn, quantityIn, type ShopItem } from './shop-order.js';

/** PHP wrote these numbers, so they have a decimal point whatever the rest of the file has. */
const PLAIN_NUMBER = /^-?\d{1,12}(?:\.\d{1,20})?$/;
/** Matches the semicolon between two entries of a cell, but not one inside a name or a reason. */
const ENTRY_SEPARATOR = /;(?=(?:id|name|amount|product_id):)/;
/** Matches the comma between two products in the Analytics report: `2× Notebook, 1× Pen`. */
const PRODUCT_SEPARATOR = /, (?=\d+× )/;
const ITEM_NUMBERS = ['quantity', 'itemPrice', 'itemTotal'];

type Entry = Readonly<Record<string, unknown>>;

/** The items of an order, in whichever form its export extension writes them. */
export function itemsOf(record: MappedRecord, currency: string): ShopItem[] {
  const forms = [packedItems, numberedItems, listedItems];
  for (const form of forms) {
    const items = form(record, currency);
    if (items.length > 0) return items;
  }
  return record.rows.flatMap(rowsOfLines).flatMap((row) => itemsOfRows(row, 'quantity', currency));
}

/** The sum of the order's quantities. Undefined if it has none, or one is unreadable. */
export function quantityOf(record: MappedRecord): Big | undefined {
  if (!record.cells('quantity')?.texts.some((text) => text.includes('\n')))
    return quantityIn(record, 'quantity');
  return sumOf(record.rows.flatMap(rowsOfLines).map((row) => quantityIn(row, 'quantity') ?? new Big(1)));
}

/** Splits a row whose cells have a line for each item. A cell with another number of lines fits no item, and is left out. */
function rowsOfLines(row: MappedRecord): MappedRecord[] {
  const count = Math.max(...ITEM_NUMBERS.map((name) => row.text(name).split(/\n+/).length));
  if (count === 1 || count > ORDER_ITEMS_MAX) return [row];
  let rows = Array.from({ length: count }, () => row);
  for (const name of [...ITEM_NUMBERS, 'sku', 'itemName']) {
    const cells = row.cells(name);
    if (cells === undefined) continue;
    const lines = cells.texts[0].split(/\n+/);
    if (lines.length !== count)
      row.remark(
        fieldLeftOut('items', `column "${cells.column}" must have ${count} lines, one for each item`),
      );
    rows = rows.map((one, at) => one.withCells(name, () => (lines.length === count ? lines[at]! : '')));
  }
  return rows;
}

/** Refunds in a cell like `amount:10.00|reason:broken|date:2025-01-25 10:00:00`. */
export function packedRefunds(record: MappedRecord, currency: string): { amount: Money; at?: Date }[] {
  // In WooCommerce's reports, the column of this name holds a plain amount instead of a list.
  if (/^[^:[{]+$/.test(record.text('packedRefunds')))
    return [{ amount: moneyIn(record, 'packedRefunds', currency)! }];
  const refunds = record.first('packedRefunds', (text) =>
    entriesOf(text).map((entry) => {
      const amount = numberOf(entry.amount ?? entry.total);
      if (amount === undefined) throw new CellError('is no list of refunds like amount:10.00|reason:broken');
      const at =
        typeof entry.date === 'string' && entry.date !== ''
          ? parseDate(entry.date, record.spelling)
          : undefined;
      return { amount: roundedMoneyOf(amount, currency), at };
    }),
  );
  return refunds ?? [];
}

/** Cells like `name:Plate|quantity:3|total:30.00`, in the column `line_items` or in `line_item_1` and so on. */
function packedItems(record: MappedRecord): ShopItem[] {
  const names = ['packedItems', ...numbered(record, (number) => `line_item_${number}`)];
  return names
    .flatMap((name) => sideField(record, 'items', () => record.first(name, entriesOf)) ?? [])
    .map((entry) => ({
      sku: `${entry.sku ?? ''}`.trim(),
      name: `${entry.name ?? ''}`.trim(),
      quantity: numberOf(entry.quantity ?? entry.qty),
      total: numberOf(entry.total),
    }));
}

/** The columns `Product Item 1 Name`, `Product Item 1 Quantity` and so on. */
function numberedItems(record: MappedRecord, currency: string): ShopItem[] {
  return numbered(record, (number) => `Product Item ${number} Name`)
    .filter((name) => record.text(name) !== '')
    .map((name) => ({
      sku: record.text(name.replace('Name', 'SKU')),
      name: record.text(name),
      quantity: quantityIn(record, name.replace('Name', 'Quantity')),
      total: priceIn(record, name.replace('Name', 'Total'), currency),
    }));
}

function listedItems(record: MappedRecord): ShopItem[] {
  return record
    .text('products')
    .split(PRODUCT_SEPARATOR)
    .flatMap((product) => {
      const [, quantity, name] = /^(\d{1,6})× (.+)$/.exec(product) ?? [];
      return quantity === undefined ? [] : [{ name, quantity: new Big(quantity) }];
    });
}

function numbered(record: MappedRecord, nameOf: (number: number) => string): string[] {
  const names: string[] = [];
  while (record.hasColumn(nameOf(names.length + 1))) names.push(nameOf(names.length + 1));
  return names;
}

function entriesOf(text: string): Entry[] {
  if (/^[[{]/.test(text)) return jsonEntriesOf(text);
  if (!text.includes(':')) return [];
  return text.split(ENTRY_SEPARATOR).map((entry) => {
    const fields = entry.split(/\|(?=[\w ]{1,50}:)/).map((field) => field.split(/:(.*)/s, 2));
    // The first field with a name wins, because the product's custom attributes come last and may reuse it.
    return Object.fromEntries(fields.toReversed());
  });
}

function jsonEntriesOf(text: string): Entry[] {
  try {
    return [JSON.parse(text)].flat().filter((entry) => entry instanceof Object);
  } catch {
    throw new CellError('is not JSON');
  }
}

function numberOf(value: unknown): Big | undefined {
  const text = `${value}`.trim();
  return PLAIN_NUMBER.test(text) ? new Big(text) : undefined;
}
