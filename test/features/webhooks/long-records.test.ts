import { expect, it } from 'vitest';
import { Columns } from '../../../src/sources/columns.js';
import { jsonTableOf } from '../../../src/sources/json-table.js';
import { MappedRecord } from '../../../src/sources/mapped-record.js';
import { SHOPIFY_ORDERS } from '../../../src/sources/ready/shopify-orders.js';
import { SHOPIFY_ORDER } from './payloads.js';

interface Case {
  name: string;
  object(many: (item: object) => object[]): object;
  read(record: MappedRecord): unknown;
}

const readOrder = (record: MappedRecord) => SHOPIFY_ORDERS.sales!.eventsOf(record);
const CASES: Case[] = [
  {
    name: "refunds in the buyer's currency",
    object: (many) => ({
      ...SHOPIFY_ORDER,
      total_price_set: { presentment_money: { amount: '70.00' } },
      refunds: many({ transactions: [{ amount: '0.01', currency: 'CHF' }] }),
    }),
    read: readOrder,
  },
  {
    name: 'removed items that share an id',
    object: (many) => ({
      ...SHOPIFY_ORDER,
      financial_status: 'paid',
      current_total_price: '1.00',
      line_items: many({ id: 1, sku: 'A', quantity: 1 }),
      refunds: [{ refund_line_items: many({ line_item_id: 1, quantity: 1 }) }],
    }),
    read: readOrder,
  },
  {
    name: "prices in the record's currency",
    object: (many) => ({ currency: 'EUR', items: many({ price: '1.00' }) }),
    read: (record) => record.rows.map((row) => row.currency('items.price', 'currency')),
  },
  {
    name: "days with the record's time of day",
    object: (many) => ({ time: '10:00:00Z', items: many({ day: '2025-01-01' }) }),
    read: (record) => record.dateAt('items.day', 'time'),
  },
];

/** Counts the reads of cells, and of the fields of the lists' items. */
function readsOf({ object, read }: Case, length: number): number {
  let reads = 0;
  const counted = <Target extends object>(target: Target) =>
    new Proxy(target, {
      get(...access) {
        reads++;
        return Reflect.get(...access);
      },
    });
  const { names, rows, values } = jsonTableOf([
    object((item) => Array.from({ length }, () => counted(item))),
  ]);
  read(
    new MappedRecord(
      { columns: new Columns(names, { columns: SHOPIFY_ORDERS.columns! }), rows: rows.map(counted), values },
      { decimal: 'point' },
    ),
  );
  return reads;
}

it.for(CASES)('twice as many $name take about twice as many reads', (one) => {
  expect(readsOf(one, 200)).toBeLessThan(2.1 * readsOf(one, 100));
});
