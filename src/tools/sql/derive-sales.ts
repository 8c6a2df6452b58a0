/** Derives `orders`, `order_items` and `payments` from the events, so that their sums equal the persons' states. */
import type { FoldedEvent } from '../../core/model/aggregate.js';
import { findCopies } from '../../core/order-copies.js';
import { decimalsOf } from '../../lib/money.js';
import { quoted } from './statements.js';
import { ITEM_MONEY, QUANTITY, SALES_TABLES, type TableName } from './tables.js';
import type { Workspace } from './workspace.js';

const ORDER_EVENTS = ['order-placed', 'order-corrected', 'order-itemized', 'order-cancelled'];
const REFUND_EVENTS = ['payment-refunded', 'refund-corrected'];
const PAYMENT_EVENTS = ['payment-received', 'payment-corrected', ...REFUND_EVENTS];
const SALE_EVENTS = [...ORDER_EVENTS, ...PAYMENT_EVENTS];

/** The event types that these tables are derived from. Orders decide which payments are copies. */
export function saleEventsFor(tables: readonly TableName[]): readonly string[] {
  if (tables.includes('payments')) return SALE_EVENTS;
  return tables.some((name) => SALES_TABLES.includes(name)) ? ORDER_EVENTS : [];
}

const listOf = (texts: readonly string[]) => `(${texts.map(quoted).join(', ')})`;

const MONEY = { amountMinor: 'BIGINT', currency: 'VARCHAR' };
const SALE = { orderId: 'VARCHAR', itemCount: 'BIGINT', method: 'VARCHAR', total: MONEY, amount: MONEY };
const ITEM = {
  sku: 'VARCHAR',
  name: 'VARCHAR',
  quantity: QUANTITY,
  price: { amountMinor: 'DECIMAL(22,6)', currency: 'VARCHAR' },
};

/** Replaces the rows of the touched customers in the wanted tables. */
export async function deriveSales(work: Workspace, wanted: readonly TableName[]): Promise<void> {
  await work.run(`
    create or replace temp table sales as
    select customer_id, coalesce(person_id, customer_id) as person_id, revision, type, occurred_at,
      d.orderId as order_id, d.itemCount as item_count, d.method,
      coalesce(d.total.currency, d.amount.currency) as currency,
      coalesce(d.total.amountMinor, d.amount.amountMinor) as minor
    from (
      select *, from_json(data, '${JSON.stringify(SALE)}') as d from touched_events
      where type in ${listOf(SALE_EVENTS)}
    ) left join ringfold_sync.links using (customer_id)`);
  await dropCopies(work);
  const unit = await unitSql(work, 'select distinct currency from sales');
  if (wanted.includes('payments')) await derivePayments(work, unit);
  if (wanted.includes('orders') || wanted.includes('order_items')) await assignToOrders(work);
  if (wanted.includes('orders')) await deriveOrders(work, unit);
  if (wanted.includes('order_items')) await deriveItems(work);
}

type SaleRow = [string, string, bigint, string, string, string, bigint, bigint];

/**
 * Uses the code with which nodes merge a person. The rows come by time, and each stream keeps its order. Payments do
 * not affect the order of the other rows, because they may not be loaded.
 */
async function dropCopies(work: Workspace): Promise<void> {
  await work.run('create or replace temp table copies (customer_id VARCHAR, revision VARCHAR)');
  const shared = `
    select person_id, customer_id, revision, e.type, json_merge_patch(data, '{"items":null}'), metadata,
      epoch_ms(e.occurred_at), epoch_ms(recorded_at)
    from sales join touched_events e using (customer_id, revision)
    where person_id in (
      select person_id from sales group by person_id having min(customer_id) <> max(customer_id))
    order by person_id,
      max(e.occurred_at) over (partition by customer_id, e.type in ${listOf(ORDER_EVENTS)} order by revision),
      customer_id, revision`;
  let [personId, events]: [string, FoldedEvent[]] = ['', []];
  const copies: string[][] = [];
  const endPerson = () => {
    for (const { customerId, revision } of findCopies(events).surplus)
      copies.push([customerId, `${revision}`]);
    events = [];
  };
  for await (const page of work.pages<SaleRow>(shared)) {
    for (const [person, customerId, revision, type, data, metadata, occurredAtMs, recordedAtMs] of page) {
      if (person !== personId) endPerson();
      personId = person;
      events.push({
        customerId,
        type,
        revision: Number(revision),
        version: 0,
        data: JSON.parse(data),
        metadata: Object(JSON.parse(metadata)),
        occurredAtMs: Number(occurredAtMs),
        recordedAtMs: Number(recordedAtMs),
      });
    }
    await work.insert('copies', copies.splice(0));
  }
  endPerson();
  await work.insert('copies', copies);
  await work.run(`delete from sales s using copies c
    where s.customer_id = c.customer_id and s.revision = c.revision::BIGINT`);
}

/** An expression for the value of the minor unit of `currency`. It is a factor, because DuckDB divides in floating point. */
async function unitSql(work: Workspace, currencies: string): Promise<string> {
  const cases = (await work.rows<[string | null]>(currencies)).flatMap(([currency]) => {
    const decimals = currency === null ? 0 : (decimalsOf(currency) ?? 0);
    return decimals === 0 ? [] : `when ${quoted(currency!)} then 0.${'1'.padStart(decimals, '0')}`;
  });
  return cases.length === 0 ? '1' : `(case currency ${cases.join(' ')} else 1 end)::DECIMAL(5,4)`;
}

async function derivePayments(work: Workspace, unit: string): Promise<void> {
  await work.run(`
    delete from payments where customer_id in (from touched);
    insert into payments
    select customer_id, person_id, order_id, occurred_at, type, method, currency,
      signed::DECIMAL(20,0) * ${unit}, signed
    from (
      select *, if(type in ${listOf(REFUND_EVENTS)}, -minor, minor) as signed
      from sales where type in ${listOf(PAYMENT_EVENTS)})`);
}

/**
 * Gives each event of an order its `order-placed` event as `head`: the latest earlier one with the same id in the same
 * stream, or else the person's first with that id. Events without one get a head of their own, which has no time.
 */
async function assignToOrders(work: Workspace): Promise<void> {
  await work.run(`
    create or replace temp table order_events as
    with keyed as (
      select *, regexp_replace(trim(nfc_normalize(order_id)), '^#', '') as order_key,
        {customer_id: customer_id, revision: revision, order_id: order_id, placed_at: occurred_at} as head
      from sales where type in ${listOf(ORDER_EVENTS)}
    ),
    placed as (from keyed where type = 'order-placed'),
    later as (from keyed where type <> 'order-placed'),
    firsts as (
      select person_id, order_key, arg_min(head, (occurred_at, customer_id, revision)) as head
      from placed semi join later using (person_id, order_key) group by all
    )
    from placed
    union all by name
    select later.* replace (coalesce(placed.head, firsts.head,
      {customer_id: later.customer_id, revision: -1, order_id: later.order_id, placed_at: null}) as head)
    from later
    asof left join placed
      on later.customer_id = placed.customer_id and later.order_id = placed.order_id
      and later.revision >= placed.revision
    left join firsts on later.person_id = firsts.person_id and later.order_key = firsts.order_key`);
}

/** An order that was corrected into another currency has a row for each. */
async function deriveOrders(work: Workspace, unit: string): Promise<void> {
  await work.run(`
    delete from orders where customer_id in (from touched);
    insert into orders
    select head.customer_id, person_id, head.order_id, head.placed_at, cancelled_at, items, currency,
      total * ${unit}, cancelled * ${unit}, (total - cancelled) * ${unit}, total, cancelled, total - cancelled
    from (
      select head, person_id, currency, min(occurred_at) filter (type = 'order-cancelled') as cancelled_at,
        sum(if(type = 'order-cancelled', 0, item_count)) as items,
        sum(if(type = 'order-cancelled', 0, minor))::DECIMAL(20,0) as total,
        sum(if(type = 'order-cancelled', minor, 0))::DECIMAL(20,0) as cancelled
      from order_events where type <> 'order-itemized' group by all)`);
}

/** Revisions of different streams are not comparable. A linked customer can only have itemized the order afterwards. */
async function deriveItems(work: Workspace): Promise<void> {
  await work.run(`
    create or replace temp table items as
    with latest as (
      select head, person_id, min(occurred_at) filter (type = 'order-cancelled') as cancelled_at,
        arg_max({customer_id: customer_id, revision: revision}, (customer_id <> head.customer_id, revision, customer_id))
          filter (type in ('order-placed', 'order-itemized')) as source
      from order_events group by all
    ), lists as (
      select head, person_id, cancelled_at, from_json(data, '${JSON.stringify({ items: [ITEM] })}').items as list
      from latest join touched_events e on e.customer_id = source.customer_id and e.revision = source.revision
      where e.type in ('order-placed', 'order-itemized')
    )
    select head, person_id, cancelled_at, line, item.sku, item.name, item.quantity,
      item.price.currency, item.price.amountMinor as minor
    from (select * exclude (list), unnest(list) as item, generate_subscripts(list, 1) as line from lists)`);
  const price = `(minor * ${await unitSql(work, 'select distinct currency from items')})::${ITEM_MONEY}`;
  await work.run(`
    delete from order_items where customer_id in (from touched);
    insert into order_items
    select head.customer_id, person_id, head.order_id, head.placed_at, cancelled_at, line, sku, name, quantity,
      currency, ${price}, ${price} * quantity
    from items`);
}
