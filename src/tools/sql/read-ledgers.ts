/** Gives each person's events to the ledger, as a node does, and writes its answers into temporary tables. */
import { RingfoldError } from '../../core/errors.js';
import { Ledger } from '../../core/shop/sales/ledger.js';
import { SALE_EVENTS, type SaleEvent } from '../../core/shop/sales/report.js';
import { type OrderSums, viewsOf } from '../../core/shop/sales/sales-view.js';
import { shortSha256 } from '../../lib/binary/sha256.js';
import { LEDGER_BYTES_MAX } from '../../lib/system/heap-budget.js';
import { quoted } from './parse-sql.js';
import { type Cell, type Columns, RowWriter } from './row-writer.js';
import { jsonText, type Workspace } from './update-context.js';

/** Roughly the memory that a ledger takes for an event, besides the length of its JSON. */
const EVENT_BYTES = 1000;

/** The columns of `ledger_orders` and `folded_orders`, in the order of `orderRow`. */
export const ORDER_COLUMNS: Columns = [
  ['customerId', 'VARCHAR'],
  ['id', 'VARCHAR'],
  ['placedAt', 'TIMESTAMPTZ'],
  ['cancelledAt', 'TIMESTAMPTZ'],
  ['itemCount', 'BIGINT'],
  ['currency', 'VARCHAR'],
  ['totalMinor', 'BIGINT'],
  ['cancelledMinor', 'BIGINT'],
  ['paidMinor', 'BIGINT'],
  ['refundedMinor', 'BIGINT'],
  ['netSalesMinor', 'BIGINT'],
  ['itemsCustomerId', 'VARCHAR'],
  ['itemsRevision', 'BIGINT'],
];
const SURPLUS_COLUMNS: Columns = [
  ['customerId', 'VARCHAR'],
  ['revision', 'BIGINT'],
];
const ADJUSTMENT_COLUMNS: Columns = [
  ['customerId', 'VARCHAR'],
  ['type', 'VARCHAR'],
  ['data', 'JSON'],
  ['occurredAt', 'TIMESTAMPTZ'],
];

/**
 * Makes the temporary tables `ledger_orders`, `ledger_surplus` and `ledger_adjustments` for the touched customers.
 * @param whose only linked customers have surplus and adjustments
 */
export async function readLedgers(work: Workspace, whose: 'all' | 'linked'): Promise<void> {
  // Discard the orders that `FeedFolds` computed for linked customers, because it treated each as a whole person.
  await work.run('delete from folded where customer_id in (select customer_id from ringfold_sync.links)');
  const orders = await RowWriter.ofNewTable(work, 'ledger_orders', ORDER_COLUMNS);
  const surplus = await RowWriter.ofNewTable(work, 'ledger_surplus', SURPLUS_COLUMNS);
  const adjustments = await RowWriter.ofNewTable(work, 'ledger_adjustments', ADJUSTMENT_COLUMNS);
  const writers = [orders, surplus, adjustments];
  for await (const ledger of ledgersOf(work.pages<[string]>(eventsSql(whose))))
    for (const view of viewsOf(ledger)) {
      for (const order of view.orders) orders.add(orderRow(order));
      for (const { customerId, revision } of view.surplus) surplus.add([customerId, revision]);
      for (const { customerId, type, data, occurredAtMs } of view.adjustments)
        adjustments.add([customerId, type, jsonText(data), occurredAtMs]);
      for (const writer of writers) if (writer.isFull) await writer.write();
    }
  for (const writer of writers) await writer.write();
  await work.run('insert into ledger_orders from folded_orders where customerId in (from folded)');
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

/**
 * Returns the query for the ledger's events. It drops the items, which are most of the data, unless the person has
 * metadata that lists products: the ledger needs item prices only for such a refund.
 */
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

export function orderRow(order: OrderSums): Cell[] {
  // Without a currency, report amounts as unknown instead of zero. A user's model may store them in another form.
  const ifKnown = (minor: number) => (order.currency === undefined ? undefined : minor);
  return [
    order.customerId,
    order.id,
    order.placedAtMs,
    order.cancelledAtMs,
    order.itemCount,
    order.currency,
    ifKnown(order.totalMinor),
    order.cancelledMinor,
    ifKnown(order.paidMinor),
    ifKnown(order.refundedMinor),
    ifKnown(order.netSalesMinor),
    order.itemsEvent?.customerId,
    order.itemsEvent?.revision,
  ];
}
