import type { DuckDBAppender } from '@duckdb/node-api';
import type { RecordedEvent } from '../../core/customer-store.js';
import { LIMITS } from '../../core/limits.js';
import type { FoldedEvent } from '../../core/model/aggregate.js';
import { parsedEvent } from '../../core/model/folded-event.js';
import { type ReadableModel, readableModel } from '../../core/readable-model.js';
import { IDENTITY_AGGREGATE, LINK_EVENTS } from '../../core/reserved-names.js';
import { customer, customerModel } from '../../core/shop/customer.js';
import { Ledger } from '../../core/shop/sales/ledger.js';
import type { SaleEvent } from '../../core/shop/sales/report.js';
import { viewsOf } from '../../core/shop/sales/sales-view.js';
import { utf8Text } from '../../lib/binary/bytes.js';
import { shortSha256 } from '../../lib/binary/sha256.js';
import { hasLongNumber } from '../../lib/json/exact-json.js';
import { uuidText } from '../../lib/uuid/uuid.js';
import { appendState } from './load-states.js';
import { orderRow } from './read-ledgers.js';
import type { RowWriter } from './row-writer.js';
import { jsonText } from './update-context.js';

/** The longest stream that is folded during the load. For a longer one, the state is looked up on its node. */
const RUN_EVENTS_MAX = 256;

/** Whether the node has this program's built-in customer, and hides nothing of it. */
export function canFoldCustomers({ aggregates, masked }: ReadableModel): boolean {
  const own = readableModel(customerModel, undefined).aggregates[0]!;
  return (
    !masked &&
    aggregates.some(({ type, fingerprint }) => type === own.type && fingerprint === own.fingerprint)
  );
}

/** What to store besides the states. */
export interface FoldOptions {
  readonly withOrders: boolean;
  /** Whether all events are stored. If false, `events` needs only the streams that are linked or not folded. */
  readonly withEvents: boolean;
}

export interface FoldTables {
  readonly states: DuckDBAppender;
  /** Writes `folded_orders`. Undefined if no wanted table needs orders. */
  readonly orders: RowWriter | undefined;
  /** The last revision of each folded stream that is left out of `events`. Undefined if none may be left out. */
  readonly omitted: RowWriter | undefined;
  addEvent(event: RecordedEvent): void;
}

/**
 * During a first load, folds each `customer` stream whose events arrive consecutively, so that it need not be read
 * again. This fills `states` and the temporary table `folded_orders`. `loadStates` and `readLedgers` handle the other
 * streams, and replace outdated results.
 */
export class FeedFolds {
  readonly #tables: FoldTables;
  /** Consecutive events of a stream, from its first on. */
  #run: RecordedEvent[] = [];
  #partition = 0;
  /**
   * Whether the customer of `#run` has a link. The feed sends stored links just after the `customer` events, and
   * `readOmitted` handles links that come later.
   */
  #isRunLinked = false;

  constructor(tables: FoldTables) {
    this.#tables = tables;
  }

  add(event: RecordedEvent, partition: number): void {
    const { aggregateType, customerId, revision } = event;
    const isLink = aggregateType === IDENTITY_AGGREGATE && LINK_EVENTS.includes(event.type);
    if (isLink && this.#run[0]?.customerId === customerId) this.#isRunLinked = true;
    let isInRun = false;
    if (aggregateType === customer.type) {
      // Treat the collected stream as complete only if the next customer is from the same partition. The feed may
      // switch partitions in the middle of an append.
      if (this.#run.length > 0 && this.#run[0]!.customerId !== customerId)
        this.#endRun(partition === this.#partition);
      this.#partition = partition;
      isInRun = revision === this.#run.length && revision < RUN_EVENTS_MAX && !hasLongMetadata(event);
      if (isInRun) this.#run.push(event);
      else this.#endRun(false);
    }
    if (!isInRun || this.#tables.omitted === undefined) this.#tables.addEvent(event);
  }

  finish(): void {
    this.#endRun(false);
  }

  #endRun(isWhole: boolean): void {
    const run = this.#run;
    const isLinked = this.#isRunLinked;
    this.#run = [];
    this.#isRunLinked = false;
    const isFolded = isWhole && this.#fold(run);
    const { omitted, addEvent } = this.#tables;
    if (omitted === undefined) return;
    if (isFolded && !isLinked) omitted.add([run[0]!.customerId, run.length - 1]);
    else for (const event of run) addEvent(event);
  }

  /** Returns false if the fold fails. */
  #fold(run: readonly RecordedEvent[]): boolean {
    const { states, orders } = this.#tables;
    const events = run.map(parsedEvent);
    const json = stateText(events);
    if (json === undefined) return false;
    appendState(states, run[0]!.customerId, customer.type, { revision: BigInt(run.length - 1), json });
    if (orders === undefined) return true;
    const ledger = new Ledger(shortSha256);
    for (let at = 0; at < run.length; at++) ledger.add(saleEventOf(run[at]!, events[at]!));
    for (const view of viewsOf(ledger)) for (const order of view.orders) orders.add(orderRow(order));
    return true;
  }
}

function saleEventOf(event: RecordedEvent, { data, metadata }: FoldedEvent): SaleEvent {
  const { type, customerId, revision, occurredAtMs, recordedAtMs, isTimeGiven, isImported } = event;
  const appendId = uuidText(event.appendId);
  return {
    type,
    data,
    metadata,
    customerId,
    revision,
    appendId,
    occurredAtMs,
    recordedAtMs,
    isTimeGiven,
    isImported,
  };
}

/**
 * Whether the metadata has a number that may lose digits. Such a stream is not folded during the load: the table
 * `events` has that number as text, and later updates derive the orders from that table.
 */
function hasLongMetadata({ metadata }: RecordedEvent): boolean {
  return metadata.length > 0 && hasLongNumber(utf8Text(metadata));
}

/**
 * Returns the folded state as JSON, or undefined if the fold fails or the state is too large. The state is then looked
 * up on the node, which may know the event or else reports the failure.
 */
function stateText(events: readonly FoldedEvent[]): string | undefined {
  try {
    const json = jsonText(
      events.reduce<unknown>((state, event) => customer.fold(state, event), customer.initial),
    );
    return Buffer.byteLength(json) <= LIMITS.stateBytesMax ? json : undefined;
  } catch {
    return undefined;
  }
}
