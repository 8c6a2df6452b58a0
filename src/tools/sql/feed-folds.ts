import type { DuckDBAppender } from '@duckdb/node-api';
import type { RecordedEvent } from '../../core/customer-store.js';
import { LIMITS } from '../../core/limits.js';
import type { FoldedEvent } from '../../core/model/aggregate.js';
import { parsedEvent } from '../../core/model/folded-event.js';
import { type ReadableModel, readableModel } from '../../core/readable-model.js';
import { customer, customerModel } from '../../core/shop/customer.js';
import { ledgerOf } from '../../core/shop/sales/ledger.js';
import type { SaleEvent } from '../../core/shop/sales/report.js';
import { viewsOf } from '../../core/shop/sales/sales-view.js';
import { utf8Text } from '../../lib/bytes.js';
import { hasLongNumber } from '../../lib/exact-json.js';
import { shortSha256 } from '../../lib/sha256.js';
import { uuidText } from '../../lib/uuid.js';
import { appendState } from './load-states.js';
import { orderRow } from './read-ledgers.js';
import { jsonText, type Workspace } from './workspace.js';

/** A longer stream is better served by the state that its node has stored. */
const RUN_EVENTS_MAX = 256;

/** Whether the node has this program's built-in customer, and hides nothing of it. */
export function canFoldCustomers({ aggregates, masked }: ReadableModel): boolean {
  const own = readableModel(customerModel, undefined).aggregates[0]!;
  return (
    !masked &&
    aggregates.some(({ type, fingerprint }) => type === own.type && fingerprint === own.fingerprint)
  );
}

/** What to derive besides the states. */
export interface FoldOptions {
  readonly withOrders: boolean;
}

/**
 * Folds the `customer` streams that a first load receives in one piece, so that nobody reads them again. It fills `states`
 * and the temporary table `folded_orders`. `loadStates` and `readLedgers` do the rest, and replace what is outdated.
 */
export class FeedFolds {
  readonly #states: DuckDBAppender;
  readonly #orders: object[] | undefined;
  /** Consecutive events of a stream, from its first on. */
  #run: RecordedEvent[] = [];
  #partition = 0;

  constructor(states: DuckDBAppender, { withOrders }: FoldOptions) {
    this.#states = states;
    this.#orders = withOrders ? [] : undefined;
  }

  add(event: RecordedEvent, partition: number): void {
    if (event.aggregateType !== customer.type) return;
    if (this.#run.length > 0 && this.#run[0]!.customerId !== event.customerId) {
      // Until its partition has moved on, a run may end in the middle of an append.
      if (partition === this.#partition) this.#store(this.#run);
      this.#run = [];
    }
    this.#partition = partition;
    if (event.revision === this.#run.length && event.revision < RUN_EVENTS_MAX && !hasLongMetadata(event))
      this.#run.push(event);
    else this.#run = [];
  }

  async writeOrders(work: Workspace): Promise<void> {
    if (this.#orders?.length) await work.insert('folded_orders', [[jsonText(this.#orders.splice(0))]]);
  }

  #store(run: readonly RecordedEvent[]): void {
    const events = run.map(parsedEvent);
    const json = stateText(events);
    if (json === undefined) return;
    appendState(this.#states, run[0]!.customerId, customer.type, { revision: BigInt(run.length - 1), json });
    if (this.#orders === undefined) return;
    const sales = run.map(
      ({ appendId, isImported = false }, at) =>
        Object.assign(events[at]!, { appendId: uuidText(appendId), isImported }) as SaleEvent,
    );
    for (const { orders } of viewsOf(ledgerOf(sales, shortSha256)))
      this.#orders.push(...orders.map(orderRow));
  }
}

/** The table `events` has such a number as text, and a later update derives the orders from that table. */
function hasLongMetadata({ metadata }: RecordedEvent): boolean {
  return metadata.length > 0 && hasLongNumber(utf8Text(metadata));
}

/** Undefined if the fold fails. The stream's owner may know the event, and otherwise reports the failure. */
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
