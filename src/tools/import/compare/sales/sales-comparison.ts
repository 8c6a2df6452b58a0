import type { CallOptions, RecordedEvent } from '../../../../client/types.js';
import { RingfoldError } from '../../../../core/errors.js';
import { groupBy } from '../../../../lib/group-by.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { Remarks } from '../../report/remarks.js';
import type { Comparison, Decision, WritePolicy } from '../comparison.js';
import type { StoredStream, StoredStreams } from '../stored-streams.js';
import { CustomerOrders } from './customer-orders.js';
import { CustomerPayments } from './customer-payments.js';
import { areMasked, EventVersions } from './event-versions.js';
import { ModelProbe } from './model-probe.js';
import { itemsLeftOut, itemsOf, unstorableItems } from './order-items.js';
import { OrderOwners } from './order-owners.js';
import { RemovedOrders } from './removed-orders.js';
import { ChangingOrders, type SalesContext } from './sales-context.js';
import { GUESTS_AS_CUSTOMER, NOT_COMPARED, PAID_BY_OTHER_ID } from './sales-remarks.js';
import { isKnownSource, sourceOf, WOOCOMMERCE } from './sources.js';
import { TrackedSales } from './tracked-sales.js';

const GUESTS = { customerId: '0', aggregate: 'customer' };

/** Compares orders, payments and refunds with what is stored, so that each counts once (docs/reference/import-orders.md). */
export class SalesComparison implements Comparison {
  readonly #context: SalesContext;
  readonly #owners: OrderOwners;
  readonly #removed: RemovedOrders;
  readonly #tracked: TrackedSales;
  #mayRead = true;
  #hasCheckedGuests = false;

  constructor(
    store: ImportStore,
    callOptions: CallOptions,
    { onChange, onRemoved, onOverlap = 'fail' }: WritePolicy,
    remarks: Remarks,
  ) {
    this.#owners = new OrderOwners(store, callOptions, remarks);
    this.#removed = new RemovedOrders(store, callOptions, onRemoved);
    this.#tracked = new TrackedSales(store, callOptions, remarks);
    const probe = new ModelProbe(store, callOptions);
    this.#context = {
      onChange,
      onOverlap,
      remarks,
      probe,
      changing: new ChangingOrders(),
      undecided: new WeakMap(),
    };
  }

  async decide(
    batch: readonly NumberedAppend[],
    streams: StoredStreams,
  ): Promise<Map<NumberedAppend, Decision>> {
    const tracked = await this.#tracked.compare(batch, streams);
    const sales = batch.filter((append) => isSale(append) && !tracked.decisions.has(append));
    const unstorable = await unstorableItems(sales, this.#context.probe);
    for (const [order, remark] of unstorable) this.#context.remarks.add(remark, order);
    const storable = sales.map((sale) => (unstorable.has(sale) ? itemsLeftOut(sale) : sale));
    const stored = await this.#read(storable, streams);
    const decisions = new Map<NumberedAppend, Decision>();
    for (const sale of await this.#removed.among(stored)) {
      decisions.set(sale, 'removed');
      stored.delete(sale);
    }
    const strays = await this.#owners.find(stored, streams);
    const moves = strays.map((stray) => ({
      ...stray,
      moved: { ...stray.append, customerId: stray.ownerId },
    }));
    for (const { append, stream } of strays) stored.set(append, stream);
    for (const [sale, stream] of await streams.read(moves.map(({ moved }) => moved)))
      stored.set(sale, stream);
    const withdrawn = new Set(strays.map(({ append }) => append));
    for (const own of groupBy([...stored.keys()], ({ customerId }) => customerId).values()) {
      const events = stored.get(own[0]!)!.events.concat(tracked.linkedEvents.get(own[0]!.customerId) ?? []);
      await this.#decideForCustomer(own, events, withdrawn, decisions);
    }
    for (const { append, moved, line } of moves) {
      this.#context.remarks.add(PAID_BY_OTHER_ID, moved, moved.events);
      const move = combined(decisions.get(append)!, decisions.get(moved)!);
      decisions.set(line, line === append ? move : combined(move, decisions.get(line)!));
    }
    for (const [at, sale] of sales.entries())
      tracked.decisions.set(sale, decisions.get(storable[at]!) ?? [storable[at]!]);
    return tracked.decisions;
  }

  async #decideForCustomer(
    sales: readonly NumberedAppend[],
    events: readonly RecordedEvent[],
    withdrawn: ReadonlySet<NumberedAppend>,
    decisions: Map<NumberedAppend, Decision>,
  ): Promise<void> {
    const versions = new EventVersions(events);
    const orders = new CustomerOrders(this.#context, versions, events);
    const money: NumberedAppend[] = [];
    for (const sale of sales) {
      const { type } = sale.events[0]!;
      const stored = versions.find(sale);
      if (stored !== undefined && areMasked(stored)) {
        this.#context.remarks.add(NOT_COMPARED, sale);
        decisions.set(sale, 'repeated');
      } else if (type === 'order-placed') decisions.set(sale, await orders.placed(sale));
      else if (type === 'order-cancelled') decisions.set(sale, orders.cancelled(sale));
      else money.push(sale);
    }
    if (money.length === 0) return;
    const payments = new CustomerPayments(this.#context, versions, events, money);
    for (const sale of payments.inOrderOfDecision(money))
      decisions.set(sale, await (withdrawn.has(sale) ? payments.withdraw(sale) : payments.decide(sale)));
  }

  /** Returns nothing for an account that may only append. */
  async #read(
    sales: readonly NumberedAppend[],
    streams: StoredStreams,
  ): Promise<Map<NumberedAppend, StoredStream>> {
    if (sales.length === 0 || !this.#mayRead) return new Map();
    const stored = await streams.readIfAllowed(sales);
    if (stored === undefined) {
      this.#mayRead = false;
      this.#context.remarks.add(NOT_COMPARED, sales[0]!);
    } else await this.#checkGuests(sales[0]!, streams);
    return stored ?? new Map();
  }

  async #checkGuests(sale: NumberedAppend, streams: StoredStreams): Promise<void> {
    if (this.#hasCheckedGuests || sourceOf(sale.events[0]!) !== WOOCOMMERCE) return;
    this.#hasCheckedGuests = true;
    const { events } = (await streams.read([GUESTS])).get(GUESTS)!;
    const orders = events.filter((event) => event.type === 'order-placed' && sourceOf(event) === WOOCOMMERCE);
    if (orders.length > 0) this.#context.remarks.add(GUESTS_AS_CUSTOMER, { ...sale, ...GUESTS }, orders);
  }
}

/** A payment is taken from one customer and given to another, or neither happens. */
function combined(withdrawal: Decision, addition: Decision): Decision {
  if (withdrawal instanceof RingfoldError) return withdrawal;
  if (typeof withdrawal === 'string' || addition instanceof RingfoldError) return addition;
  return typeof addition === 'string' ? withdrawal : [...withdrawal, ...addition];
}

/** Events that a program wrote are taken as they are. They are compared with the store only if they have items. */
function isSale(append: NumberedAppend): boolean {
  const { aggregate, events, exportedRevision, expected } = append;
  if (aggregate !== 'customer' || events.length !== 1 || exportedRevision !== undefined) return false;
  const event = events[0]!;
  if (itemsOf(append) !== undefined) return true;
  if (!append.isNamed || expected !== undefined) return false;
  const isKnown = isKnownSource(sourceOf(event));
  if (event.type === 'order-placed' || event.type === 'order-cancelled') return isKnown;
  const isMoney = event.type === 'payment-received' || event.type === 'payment-refunded';
  return isMoney && (isKnown || append.record !== undefined);
}
