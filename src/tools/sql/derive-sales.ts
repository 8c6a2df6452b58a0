/** Derives `orders`, `order_items` and `payments` from the ledger, so that their sums equal the persons' states. */
import { type EntryKind, entryKindOf, SALE_EVENTS } from '../../core/shop/sales/report.js';
import { decimalsOf } from '../../lib/numbers/money.js';
import { quoted } from './parse-sql.js';
import { readLedgers } from './read-ledgers.js';
import { ITEM_MONEY, QUANTITY, type TableName } from './tables.js';
import type { Workspace } from './update-context.js';

const PAYMENT = {
  orderId: 'VARCHAR',
  method: 'VARCHAR',
  amount: { amountMinor: 'BIGINT', currency: 'VARCHAR' },
};
const ITEM = {
  sku: 'VARCHAR',
  name: 'VARCHAR',
  quantity: QUANTITY,
  price: { amountMinor: 'DECIMAL(22,6)', currency: 'VARCHAR' },
};

/** The first columns of `orders` and `order_items`, from a row of `ledger_orders` with its link. */
const ORDER_COLUMNS = 'customerId, coalesce(person_id, customerId), id, placedAt, cancelledAt';
const WITH_LINK = 'left join ringfold_sync.links on links.customer_id = customerId';

/** Replaces the rows of the touched customers in the wanted tables. */
export async function deriveSales(work: Workspace, wanted: readonly TableName[]): Promise<void> {
  await readLedgers(work, wanted.includes('orders') || wanted.includes('order_items') ? 'all' : 'linked');
  if (wanted.includes('payments')) await derivePayments(work);
  if (wanted.includes('orders')) await deriveOrders(work);
  if (wanted.includes('order_items')) await deriveItems(work);
}

/** An expression for the value of the minor unit of `currency`. It is a factor, because DuckDB divides in floating point. */
async function unitSql(work: Workspace, table: string): Promise<string> {
  const cases = (await work.rows<[string | null]>(`select distinct currency from ${table}`)).flatMap(
    ([currency]) => {
      const decimals = currency === null ? 0 : (decimalsOf(currency) ?? 0);
      return decimals === 0 ? [] : `when ${quoted(currency!)} then 0.${'1'.padStart(decimals, '0')}`;
    },
  );
  return cases.length === 0 ? '1' : `(case currency ${cases.join(' ')} else 1 end)::DECIMAL(5,4)`;
}

function typesSql(...kinds: EntryKind[]): string {
  const types = SALE_EVENTS.filter((type) => kinds.includes(entryKindOf(type)!));
  return `(${types.map(quoted).join(', ')})`;
}

async function derivePayments(work: Workspace): Promise<void> {
  await work.run(`
    create or replace temp table money as
    with counted as (
      select customer_id as customerId, type, data, occurred_at from touched_events e
      anti join ledger_surplus s on s.customerId = e.customer_id and s.revision = e.revision
      union all select customerId, type, data, occurredAt from ledger_adjustments)
    select customerId, type, occurred_at, d.orderId, d.method, d.amount.currency,
      if(type in ${typesSql('refund')}, -1, 1) * d.amount.amountMinor as minor
    from (
      select *, from_json(data, '${JSON.stringify(PAYMENT)}') as d from counted
      where type in ${typesSql('payment', 'refund')})`);
  await work.run(`
    delete from payments where customer_id in (from touched);
    insert into payments
    select customerId, coalesce(person_id, customerId), orderId, occurred_at, type, method, currency,
      minor::DECIMAL(20,0) * ${await unitSql(work, 'money')}, minor
    from money ${WITH_LINK}`);
}

async function deriveOrders(work: Workspace): Promise<void> {
  const unit = await unitSql(work, 'ledger_orders');
  const inBothUnits = (...minors: string[]) =>
    [...minors.map((minor) => `(${minor})::DECIMAL(20,0) * ${unit}`), ...minors].join(', ');
  await work.run(`
    delete from orders where customer_id in (from touched);
    insert into orders
    select ${ORDER_COLUMNS}, itemCount, currency,
      ${inBothUnits('totalMinor', 'cancelledMinor')},
      ${inBothUnits('paidMinor', 'refundedMinor', 'netSalesMinor')}
    from ledger_orders ${WITH_LINK}`);
}

async function deriveItems(work: Workspace): Promise<void> {
  await work.run(`
    create or replace temp table items as
    with lists as (
      select customerId, id, placedAt, cancelledAt,
        from_json(data, '${JSON.stringify({ items: [ITEM] })}').items as list
      from ledger_orders
      join touched_events e on e.customer_id = itemsCustomerId and e.revision = itemsRevision)
    select * exclude (item), item.sku, item.name, item.quantity, item.price.currency, item.price.amountMinor as minor
    from (select * exclude (list), unnest(list) as item, generate_subscripts(list, 1) as line from lists)`);
  const price = `(minor * ${await unitSql(work, 'items')})::${ITEM_MONEY}`;
  await work.run(`
    delete from order_items where customer_id in (from touched);
    insert into order_items
    select ${ORDER_COLUMNS}, line, sku, name, quantity, currency, ${price}, ${price} * quantity
    from items ${WITH_LINK}`);
}
