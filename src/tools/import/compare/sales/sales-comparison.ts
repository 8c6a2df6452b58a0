/**
 * A shop's export, a payment provider's export and a webhook may all report the same money, and it must count once. The
 * ledger in core/shop/sales decides that, for nodes and imports alike. This file reads the streams of a batch's buyers
 * and of other customers who hold their orders. `SalesBatch` then asks the ledgers, and turns their answers into
 * appends.
 *
 * Each append expects the revision that it was decided on, so two imports at once cannot both count a payment for the
 * same customer. An event keeps the append id of its line, so that later imports recognise the line even after a
 * removal.
 */
import { LRUCache } from 'lru-cache';
import type { CallOptions } from '../../../../client/types.js';
import { namesToRetract } from '../../../../core/shop/sales/buyer-names.js';
import { NOTE_EVENT } from '../../../../core/shop/sales/report.js';
import { sourceOf, vendorOf } from '../../../../core/shop/vendors.js';
import { UNDATED_AT_MS } from '../../../../core/undated-time.js';
import { type ImportStore, unlessRefused } from '../../import-store.js';
import type { NumberedAppend, SourceRecord } from '../../imported-append.js';
import type { Remarks } from '../../report/remarks.js';
import type { Identities } from '../../resolve/identity-calls.js';
import { COMMON_ID } from '../../resolve/index-lookup.js';
import type { Comparison, Decision, WritePolicy } from '../comparison.js';
import { reportOf } from '../lists/row-statement.js';
import type { StoredStream, StoredStreams } from '../stored-streams.js';
import { SupportedEvents } from '../supported-events.js';
import { withSaleId } from './billing-name-lines.js';
import { ChangedSales } from './changed-sales.js';
import { itemsLeftOut, unstorableItems } from './order-items.js';
import { OtherHolders } from './other-holders.js';
import { PlannedLedger } from './planned-ledger.js';
import { RemovedOrders } from './removed-orders.js';
import { isSale, SaleRecord } from './sale-record.js';
import { type RecordPart, SalesBatch, type SalesContext } from './sales-batch.js';
import {
  DATE_NOT_KEPT,
  GUESTS_AS_CUSTOMER,
  NAME_STAYS,
  ORDERS_NOT_SEARCHED,
  PAYMENTS_NOT_SEARCHED,
  TRUNCATED,
} from './sales-remarks.js';

const GUESTS = { customerId: '0', aggregate: 'customer' };
/** The ledger of a stream with this many events is kept for the next batch. */
const LONG_STREAM_EVENTS = 200;
const KEPT_EVENTS_MAX = 300_000;

/** Reads what the ledger needs to decide on a batch's orders, payments and refunds (docs/reference/import-orders.md). */
export class SalesComparison implements Comparison {
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #policy: WritePolicy;
  readonly #remarks: Remarks;
  readonly #probe: SupportedEvents;
  readonly #identities: Identities | undefined;
  readonly #holders: OtherHolders;
  readonly #removed: RemovedOrders;
  readonly #records = new WeakMap<object, SaleRecord>();
  readonly #longStreams = new LRUCache<string, PlannedLedger>({ maxSize: KEPT_EVENTS_MAX });
  #context: Promise<SalesContext> | undefined;
  /** The customers whose billing names must be retracted, by the first record of the batch that has found them. */
  readonly #formerHolderIds = new WeakMap<SourceRecord, string[]>();
  #hasCheckedGuests = false;

  constructor(
    store: ImportStore,
    callOptions: CallOptions,
    policy: WritePolicy,
    remarks: Remarks,
    identities?: Identities,
  ) {
    this.#identities = identities;
    this.#store = store;
    this.#callOptions = callOptions;
    this.#policy = policy;
    this.#remarks = remarks;
    this.#probe = new SupportedEvents(store, callOptions);
    this.#holders = new OtherHolders(store, callOptions);
    this.#removed = new RemovedOrders(store, callOptions, policy.onRemoved);
  }

  async decide(
    batch: readonly NumberedAppend[],
    streams: StoredStreams,
  ): Promise<Map<NumberedAppend, Decision>> {
    const unstorable = await unstorableItems(batch.filter(isSale), this.#probe);
    for (const [order, remark] of unstorable) this.#remarks.add(remark, order);
    const lines = batch
      .map((line) => (unstorable.has(line) ? itemsLeftOut(line) : line))
      .map((line) => withSaleId(line));
    const sales = lines.filter(isSale);
    const stored = await this.#read(sales, streams);
    const removed = new Set(await this.#removed.among(sales, stored));
    for (const line of removed) stored.delete(line);
    const removedRecords = new Set(Array.from(removed, ({ record }) => record));
    for (const line of lines)
      if (line.billedOn !== undefined && removedRecords.has(line.record)) removed.add(line);
    const planned =
      stored.size === 0
        ? undefined
        : await this.#plan(
            lines.filter((line) => !removed.has(line)),
            stored,
            streams,
          );
    const decisions = new Map<NumberedAppend, Decision>();
    for (const [at, line] of lines.entries()) {
      const decision = removed.has(line) ? 'removed' : planned?.get(line);
      if (decision !== undefined || line !== batch[at]) decisions.set(batch[at]!, decision ?? [line]);
    }
    return decisions;
  }

  /**
   * Has the node retract the billing names of the orders that have left their customers. Call it once the batch is
   * written. If the import ends before that, the next one finds the same names.
   */
  async retractNames(batch: readonly NumberedAppend[]): Promise<void> {
    const statement = { profile: {}, consents: [], asOfMs: UNDATED_AT_MS, isDated: true };
    for (const id of new Set(batch.flatMap(({ record }) => this.#formerHolderIds.get(record) ?? [])))
      await this.#store
        .report(reportOf(id, statement, { metadata: {}, hasLostSales: true }), this.#callOptions)
        .catch(
          (thrown) =>
            unlessRefused(thrown) ?? this.#remarks.add(NAME_STAYS, { ...batch[0]!, customerId: id }),
        );
  }

  async #plan(
    lines: readonly NumberedAppend[],
    sales: ReadonlyMap<NumberedAppend, StoredStream>,
    streams: StoredStreams,
  ) {
    const [first] = sales.keys();
    this.#context ??= this.#askCluster(first!);
    const context = await this.#context;
    const parts = await this.#partsOf([...sales.keys()], context);
    const others = await streams.read([...parts.values()].flatMap(({ candidates }) => candidates));
    const planned = new Map<string, PlannedLedger>();
    for (const [{ customerId }, stream] of [...sales, ...others])
      if (!planned.has(customerId)) planned.set(customerId, this.#plannedStream(customerId, stream));
    const streamOf = ({ aggregate, customerId }: NumberedAppend) =>
      aggregate === 'customer' ? planned.get(customerId) : undefined;
    const plan = new SalesBatch(context, planned);
    const partsByRecord = new Map(Array.from(parts, ([{ record }, part]) => [record, part]));
    // Only a stored customer's first name costs a read of its person, so new buyers and repeats need none.
    const redactedIds = await this.#holders.withRedactedName(
      lines.flatMap((line) => {
        const stream = line.billedOn !== undefined && streamOf(line);
        return stream && stream.nextRevision > 0n && stream.names.length === 0 ? line.customerId : [];
      }),
    );
    const searched = new Set(
      await this.#holders.withAllHolders([...parts.values()].filter((part) => plan.seemsRemoved(part))),
    );
    for (const line of lines) {
      const part = parts.get(line);
      const billed = line.billedOn !== undefined && partsByRecord.get(line.record);
      if (billed) plan.addName(line, billed, redactedIds.has(line.customerId));
      else if (!sales.has(line)) streamOf(line)?.plan(line);
      else if (part !== undefined) plan.add(part, searched.has(part));
      if (context.hasRetention && streamOf(line)?.lacksStart) part?.record.remark(TRUNCATED, line);
    }
    plan.end();
    const formerIds = [...planned].flatMap(([id, stream]) => (namesToRetract(stream).length > 0 ? id : []));
    this.#formerHolderIds.set(
      first!.record,
      formerIds.concat(this.#formerHolderIds.get(first!.record) ?? []),
    );
    await Promise.all(
      plan.namedSales.map(({ customerId, sale }) => this.#identities?.recordNamedSale(customerId, sale)),
    );
    this.#guard(lines, plan.decisions, streamOf);
    return plan.decisions;
  }

  /** Each append expects the revision that it was decided on, so another writer causes a new decision. */
  #guard(
    lines: readonly NumberedAppend[],
    decisions: Map<NumberedAppend, Decision>,
    streamOf: (append: NumberedAppend) => PlannedLedger | undefined,
  ): void {
    const guarded = new Set<PlannedLedger | undefined>();
    for (const line of lines) {
      const decision = decisions.get(line);
      if (decision === undefined) {
        const expected = streamOf(line)?.expecting(line);
        // A line behind a sale expects a revision too, so that it cannot overtake a sale that has to be sent again.
        const follows =
          guarded.has(streamOf(line)) && line.expected === undefined && line.exportedRevision === undefined;
        if (follows) decisions.set(line, [{ ...line, expected }]);
      }
      for (const append of Array.isArray(decision) ? decision : []) {
        const stream = streamOf(append)!;
        const expected = stream.expecting(append);
        if (append.expected !== undefined) continue;
        append.expected = expected;
        guarded.add(stream);
        append.comparedAtRevision = stream.readRevision;
      }
    }
  }

  /** Groups a batch's sales by record, and finds each record's other holders. The key is the group's first line. */
  async #partsOf(
    sales: readonly NumberedAppend[],
    { policy }: SalesContext,
  ): Promise<Map<NumberedAppend, RecordPart>> {
    const parts = Array.from(Map.groupBy(sales, SaleRecord.keyOf), ([key, appends]) => {
      const record = this.#records.get(key) ?? new SaleRecord(appends[0]!, policy, this.#remarks);
      this.#records.set(key, record);
      for (const append of appends) record.add(append);
      if (policy.asOfMs !== this.#policy.asOfMs) record.remark(DATE_NOT_KEPT, appends[0]!);
      return { record, appends, report: record.report, customerId: appends[0]!.customerId };
    });
    const holders = await this.#holders.of(
      parts,
      policy.asOfMs !== undefined && policy.onChange === 'correct',
    );
    for (const [at, { hasMore }] of holders.entries())
      if (hasMore) this.#remarks.add(COMMON_ID, parts[at]!.appends[0]!);
    if (this.#holders.lacksOrders) this.#remarks.add(ORDERS_NOT_SEARCHED, sales[0]!);
    if (this.#holders.isIncomplete) this.#remarks.add(PAYMENTS_NOT_SEARCHED, sales[0]!);
    return new Map(
      parts.map(({ record, appends }, at) => [appends[0]!, { record, appends, ...holders[at]! }]),
    );
  }

  #plannedStream(customerId: string, stored: StoredStream): PlannedLedger {
    const kept = this.#longStreams.get(customerId);
    const stream = kept?.continueWith(stored) ? kept : new PlannedLedger(stored);
    this.#longStreams.delete(customerId);
    if (stored.events.length >= LONG_STREAM_EVENTS)
      this.#longStreams.set(customerId, stream, {
        size: Math.min(stored.events.length, KEPT_EVENTS_MAX / 2),
      });
    return stream;
  }

  async #askCluster(line: NumberedAppend): Promise<SalesContext> {
    const model = await this.#store.readableModel(this.#callOptions);
    await this.#probe.learn(line);
    return {
      policy: this.#probe.has(NOTE_EVENT) ? this.#policy : { ...this.#policy, asOfMs: undefined },
      changes: new ChangedSales(this.#policy.onChange),
      probe: this.#probe,
      buyers: new Map(),
      hasRetention: model.aggregates.find(({ type }) => type === 'customer')?.retain !== undefined,
    };
  }

  /** Reads the streams of the sales' customers. */
  async #read(
    sales: readonly NumberedAppend[],
    streams: StoredStreams,
  ): Promise<Map<NumberedAppend, StoredStream>> {
    if (sales.length === 0) return new Map();
    const stored = await streams.read(sales);
    await this.#checkGuests(sales[0]!, streams);
    return stored;
  }

  async #checkGuests(sale: NumberedAppend, streams: StoredStreams): Promise<void> {
    const source = sourceOf(sale.events[0]!);
    if (this.#hasCheckedGuests || vendorOf(source).misread !== 'guests') return;
    this.#hasCheckedGuests = true;
    const { events } = (await streams.read([GUESTS])).get(GUESTS)!;
    const orders = events.filter((event) => event.type === 'order-placed' && sourceOf(event) === source);
    if (orders.length > 0) this.#remarks.add(GUESTS_AS_CUSTOMER, { ...sale, ...GUESTS }, orders);
  }
}
