/** The law of masks: a masked account gets the same tables of sales as any other, and no address in their events. */
import { expect } from 'vitest';
import { connectAdmin } from '../../../../src/client/index.js';
import type { TrackedShop } from '../../../support/tracked-shop.js';
import { sqlAt } from '../../../tools/sql.js';

const SALES = `
  select 'orders', orders::text from orders
  union all select 'order_items', order_items::text from order_items
  union all select 'payments', payments::text from payments order by all`;

/** It turns on access control, so the shop's own clients cannot be used afterwards. */
export async function checkMaskedSales({ node, admin }: TrackedShop): Promise<void> {
  const { token } = await admin.access.grant('root', { operate: true, read: ['*'] });
  const root = connectAdmin({ address: node.controlAddress, token });
  const analyst = await root.access
    .grant('analyst', { read: ['customer'], masked: true })
    .finally(() => root.close());
  const masked = sqlAt(node.address, analyst.token);
  expect(await masked.rows(SALES)).toEqual(await sqlAt(node.address, token).rows(SALES));
  expect(await masked.rows("select metadata from events where contains(metadata, '@')")).toEqual([]);
}
