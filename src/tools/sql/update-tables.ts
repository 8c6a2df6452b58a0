/**
 * One update of the tables from the cluster.
 *
 * One subscription supplies events, removals, redactions and changes of links. States and persons are looked up for the
 * changed customers, because only nodes have the model. Orders and payments are derived again for each changed person,
 * by the ledger that nodes use. Feeds do not report truncations, so an update asks where the streams begin that are due
 * for one.
 */
import type { ReadableModel, SubscribeOptions } from '../../client/types.js';
import { CUSTOMER } from '../../core/access/caller.js';
import { IDENTITY_AGGREGATE, LINK_EVENTS } from '../../core/reserved-names.js';
import { SALE_EVENTS } from '../../core/shop/sales/report.js';
import { assert } from '../../lib/assert.js';
import { deriveCustomers } from './derive-customers.js';
import { deriveSales } from './derive-sales.js';
import { canFoldCustomers } from './fold-during-load.js';
import {
  applyRedactions,
  applyRemovals,
  applyRetention,
  followEvents,
  markChangedSql,
  readOmitted,
} from './load-events.js';
import { loadPersons } from './load-persons.js';
import { loadSegments } from './load-segments.js';
import { loadStates } from './load-states.js';
import { FOLLOWING_TABLES, SALES_TABLES, type TableName } from './tables.js';
import type { Workspace } from './update-context.js';

const LISTED_ROWS_MAX = 10_000;

export interface Update {
  readonly model: ReadableModel;
  /**
   * The tables to fill. Others stay empty or incomplete, so only an update of all `FOLLOWING_TABLES` can be continued.
   */
  readonly tables: readonly TableName[];
  /** The position in the feed that the tables have reached. Undefined if they are empty. */
  readonly checkpoint: string | undefined;
}

export interface Updated {
  readonly checkpoint: string | undefined;
  /** The tables held data that the cluster has erased. */
  readonly hasErased: boolean;
}

/** Runs in the caller's transaction. */
export async function updateTables(work: Workspace, update: Update): Promise<Updated> {
  const { model, tables } = update;
  const follows = tables.some((name) => FOLLOWING_TABLES.includes(name));
  const updated = follows ? await followFeed(work, update) : { checkpoint: undefined, hasErased: false };
  if (tables.includes('segment_members') && readsCustomers(model)) await loadSegments(work);
  return updated;
}

async function followFeed(work: Workspace, update: Update): Promise<Updated> {
  const { model, tables } = update;
  const isWanted = (...names: readonly TableName[]) => names.some((name) => tables.includes(name));
  // A failed fold is tried again, because the model may have been corrected.
  await work.run(`
    create or replace temp table changed (customer_id VARCHAR, aggregate VARCHAR);
    ${markChangedSql('from states where revision is null')};
    create or replace temp table folded (customer_id VARCHAR)`);
  const filter = filterOf(update);
  // Fold in this process only if the events are read anyway. For `customers` alone, states are less to transfer.
  const needsBoth = isWanted('states') || (isWanted('customers') && isWanted('events', ...SALES_TABLES));
  const folds = needsBoth && update.checkpoint === undefined && canFoldCustomers(model);
  const withOrders = isWanted('orders', 'order_items');
  const withEvents = isWanted('events', 'order_items', 'payments');
  const { checkpoint, notices } = await followEvents(
    work,
    filter,
    folds ? { withOrders, withEvents } : undefined,
  );
  let erased = notices === 0 ? 0 : (await applyRemovals(work)) + (await applyRedactions(work, model));
  if (update.checkpoint !== undefined) erased += await applyRetention(work, model);
  if (!folds && filter.eventTypes !== undefined && isWanted('customers')) await listCustomers(work);

  if (await hasChanges(work)) {
    if (isWanted('states', 'customers')) await loadStates(work, model, folds);
    if (isWanted('customers', ...SALES_TABLES) && readsCustomers(model)) {
      await loadPersons(work, model);
      if (folds && !withEvents) await readOmitted(work);
      work.source.report('building the tables');
      for (const table of ['events', 'states'])
        await selectTouched(work, table, update.checkpoint === undefined);
      if (isWanted('customers')) await deriveCustomers(work);
      if (isWanted(...SALES_TABLES)) await deriveSales(work, tables);
    }
  }
  const temporary =
    "select table_name, table_type from information_schema.tables where table_catalog = 'temp'";
  for (const [name, type] of await work.rows<[string, string]>(temporary))
    await work.run(`drop ${type === 'VIEW' ? 'view' : 'table'} temp.${name}`);
  // In an update, assume erased data after any removal or redaction, even if no event changed. A state may be newer
  // than the loaded events, and so hold that data.
  return { checkpoint, hasErased: erased > 0 || (notices > 0 && update.checkpoint !== undefined) };
}

/**
 * Whether the table `changed` has rows. It asks both by `count(*)` and by a scan, to detect the DuckDB fault that
 * `markChangedSql` describes.
 */
async function hasChanges(work: Workspace): Promise<boolean> {
  const [row] = await work.rows<[boolean, boolean]>(
    'select (select count(*) from changed) > 0, exists(from changed)',
  );
  const [isCounted, isFound] = row!;
  assert(isCounted === isFound, 'DuckDB finds the rows that it counts');
  return isFound;
}

/**
 * Makes `touched_events` or `touched_states`: the rows of the aggregate `customer` to derive from. Selecting by `rowid`
 * lets DuckDB skip the JSON of all other rows.
 */
async function selectTouched(work: Workspace, table: string, isFirstLoad: boolean): Promise<void> {
  const rows = `from ${table} where aggregate = '${CUSTOMER}'`;
  await work.run(
    isFirstLoad
      ? `create temp view touched_${table} as ${rows}`
      : `create temp table touched_${table} as
          from ${table} where rowid in (select rowid ${rows} and customer_id in (from touched))`,
  );
}

export function readsCustomers({ aggregates }: ReadableModel): boolean {
  return aggregates.some(({ type }) => type === CUSTOMER);
}

function filterOf({ model, tables, checkpoint }: Update): SubscribeOptions {
  const from = checkpoint === undefined ? 'beginning' : { checkpoint };
  const links = readsCustomers(model) ? [IDENTITY_AGGREGATE] : [];
  const others = model.otherAggregates ?? [];
  if (tables.includes('events') || tables.includes('states'))
    return { from, aggregates: [...model.aggregates.map(({ type }) => type), ...others, ...links] };
  const sales = tables.some((name) => SALES_TABLES.includes(name)) ? SALE_EVENTS : [];
  const consents = tables.includes('customers') ? ['consent-given', 'consent-withdrawn'] : [];
  return { from, aggregates: [CUSTOMER, ...links], eventTypes: [...sales, ...consents, ...LINK_EVENTS] };
}

/** Adds all customers to `changed`. Listing them is faster than reading all events for their ids. */
async function listCustomers(work: Workspace): Promise<void> {
  const rows: string[][] = [];
  for await (const { customerId } of work.source.client.list(work.source.callOptions))
    if (rows.push([customerId, CUSTOMER]) === LISTED_ROWS_MAX) await work.insert('changed', rows.splice(0));
  await work.insert('changed', rows);
}
