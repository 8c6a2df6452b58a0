/** Gives each person's events to the ledger, as a node does, and writes its answers into temporary tables. */
import { RingfoldError } from '../../core/errors.js';
import { Ledger } from '../../core/shop/sales/ledger.js';
import { SALE_EVENTS, type SaleEvent } from '../../core/shop/sales/report.js';
import { type OrderSums, type SalesView, viewsOf } from '../../core/shop/sales/sales-view.js';
import { LEDGER_BYTES_MAX } from '../../lib/heap-share.js';
import { shortSha256 } from '../../lib/sha256.js';
import { quoted } from './statements.js';
import { jsonText, type Workspace } from './workspace.js';

const SALES_PER_BATCH = 2000;
/** Roughly the memory that a ledger takes for an event, besides the length of its JSON. */
const EVENT_BYTES = 1000;

const EVENT = { customerId: 'VARCHAR', revision: 'BIGINT' };
const COLUMNS = {
  ledger_orders: {
    customerId: 'VARCHAR',
    id: 'VARCHAR',
    placedAtMs: 'BIGINT',
    cancelledAtMs: 'BIGINT',
    itemCount: 'BIGINT',
    currency: 'VARCHAR',
    totalMinor: 'BIGINT',
    cancelledMinor: 'BIGINT',
    paidMinor: 'BIGINT',
    refundedMinor: 'BIGINT',
    netSalesMinor: 'BIGINT',
    itemsEvent: EVENT,
  } satisfies Partial<Record<keyof OrderSums, unknown>>,
  ledger_surplus: EVENT,
  ledger_adjustments: { customerId: 'VARCHAR', type: 'VARCHAR', data: 'JSON', occurredAtMs: 'BIGINT' },
};

type Rows = Record<keyof typeof COLUMNS, object[]>;

/**
 * Makes the temporary tables `ledger_orders`, `ledger_surplus` and `ledger_adjustments` for the touched customers. Rows
 * cross between DuckDB and JavaScript as JSON, because a call for each cell costs more than the ledger does.
 * @param whose only linked customers have surplus and adjustments
 */
export async function readLedgers(work: Workspace, whose: 'all' | 'linked'): Promise<void> {
  // `FeedFolds` has taken each customer for a whole person.
  await work.run('delete from folded where customer_id in (select customer_id from ringfold_sync.links)');
  for (const name in COLUMNS) await work.run(`create or replace temp table ${name} (list VARCHAR)`);
  const rows: Rows = { ledger_orders: [], ledger_surplus: [], ledger_adjustments: [] };
  const writeRows = async () => {
    for (const [name, list] of Object.entries(rows))
      if (list.length > 0) await work.insert(name, [[jsonText(list.splice(0))]]);
  };
  let saleCount = 0;
  for await (const ledger of ledgersOf(work.pages<[string]>(eventsSql(whose))))
    for (const view of viewsOf(ledger)) {
      addRows(rows, view);
      if (++saleCount % SALES_PER_BATCH === 0) await writeRows();
    }
  await writeRows();
  for (const [name, columns] of Object.entries(COLUMNS))
    await work.run(`create or replace temp table ${name} as ${unpackedSql(name, columns)}`);
  await work.run(`insert into ledger_orders
    ${unpackedSql('folded_orders', COLUMNS.ledger_orders)} where one.customerId in (from folded)`);
}

function unpackedSql(table: string, columns: object): string {
  return `select one.* from (select unnest(from_json(list, '${JSON.stringify([columns])}')) as one from ${table})`;
}

/** Yields one ledger for each person. @throws REQUEST_TOO_LARGE */
async function* ledgersOf(pages: AsyncIterable<[json: string][]>): AsyncGenerator<Ledger> {
  let person: { readonly id: string; readonly ledger: Ledger; memoryBytes: number } | undefined;
  for await (const page of pages)
    for (const [json] of page) {
      const event: SaleEvent & { personId: string } = JSON.parse(json);
      if (person?.id !== event.personId) {
        if (person !== undefined) yield person.ledger;
        person = { id: event.personId, ledger: new Ledger(shortSha256), memoryBytes: 0 };
      }
      person.memoryBytes += EVENT_BYTES + json.length;
      if (person.memoryBytes > LEDGER_BYTES_MAX) {
        const message =
          `the orders and payments of ${JSON.stringify(person.id)} need more than ${LEDGER_BYTES_MAX} bytes of memory\n` +
          'Raise the limit with NODE_OPTIONS=--max-old-space-size=MEBIBYTES';
        throw new RingfoldError('REQUEST_TOO_LARGE', message);
      }
      person.ledger.add(event);
    }
  if (person !== undefined) yield person.ledger;
}

/** Items are most of the data. The ledger reads their prices only for a refund whose metadata lists products. */
function eventsSql(whose: 'all' | 'linked'): string {
  return `
    with sales as not materialized (
      select *, coalesce(person_id, customer_id) as person
      from touched_events ${whose === 'all' ? 'left' : ''} join ringfold_sync.links using (customer_id)
      where customer_id not in (from folded) and type in (${SALE_EVENTS.map(quoted).join(', ')}))
    select concat(
      '{"personId":', to_json(person), ',"customerId":', to_json(customer_id), ',"revision":', revision,
      ',"type":"', type, '","appendId":"', append_id, '","isTimeGiven":', time_given,
      ',"isImported":', imported,
      ',"occurredAtMs":', epoch_ms(occurred_at), ',"recordedAtMs":', epoch_ms(recorded_at), ',"metadata":', metadata,
      ',"data":', if(
        contains(data, '"items":[') and person not in (select person from sales where contains(metadata, '"products"')),
        json_merge_patch(data, '{"items":[]}'), data), '}')
    from sales order by person, customer_id, revision`;
}

function addRows(rows: Rows, { orders, surplus, adjustments }: SalesView): void {
  for (const order of orders) rows.ledger_orders.push(orderRow(order));
  for (const event of surplus) rows.ledger_surplus.push(placeOf(event));
  for (const event of adjustments) rows.ledger_adjustments.push(event);
}

export function orderRow(order: OrderSums): Record<keyof typeof COLUMNS.ledger_orders, unknown> {
  // The amounts of a user's own model may have another form. They are unknown, not zero.
  const ifKnown = (minor: number) => (order.currency === undefined ? undefined : minor);
  return {
    customerId: order.customerId,
    id: order.id,
    placedAtMs: order.placedAtMs,
    cancelledAtMs: order.cancelledAtMs,
    itemCount: order.itemCount,
    currency: order.currency,
    totalMinor: ifKnown(order.totalMinor),
    cancelledMinor: order.cancelledMinor,
    paidMinor: ifKnown(order.paidMinor),
    refundedMinor: ifKnown(order.refundedMinor),
    netSalesMinor: ifKnown(order.netSalesMinor),
    itemsEvent: order.itemsEvent && placeOf(order.itemsEvent),
  };
}

function placeOf({ customerId, revision }: SaleEvent) {
  return { customerId, revision };
}
