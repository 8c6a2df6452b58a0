import type { CallOptions } from '../../../../client/types.js';
import { normalOrderId } from '../../../../core/model/normal-forms.js';
import { groupBy } from '../../../../lib/group-by.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { Remarks } from '../../report/remarks.js';
import { IndexLookup } from '../../resolve/index-lookup.js';
import type { StoredStream, StoredStreams } from '../stored-streams.js';
import { type MoneyReport, reportOf } from './money-report.js';
import { PaymentDirectory } from './payment-directory.js';
import { PAYMENTS_NOT_SEARCHED } from './sales-remarks.js';
import { isShop, STRIPE } from './sources.js';
import { StreamSales } from './stream-sales.js';

/** A charge or refund that is filed under a customer other than the one who owns the money. */
export interface Stray {
  /** A line of the file, or a stored report in the form of one. */
  readonly append: NumberedAppend;
  /** The stream of the append's own customer. */
  readonly stream: StoredStream;
  readonly ownerId: string;
  /** The line of the file that led to it. */
  readonly line: NumberedAppend;
}

interface Line {
  readonly append: NumberedAppend;
  readonly report: MoneyReport;
  readonly stream: StoredStream;
}

/** A line, and another customer who may have a report of its money. */
interface Candidate extends Line {
  readonly customerId: string;
  readonly aggregate: string;
}

/**
 * Finds the customer whose order a charge has paid, whichever of the two was imported first. The provider may know that
 * person under another email address, or under none.
 */
export class OrderOwners {
  readonly #orders: IndexLookup;
  readonly #payments: PaymentDirectory;
  readonly #remarks: Remarks;
  /** By the references of charges that were moved. A file gives a charge before its refund. */
  readonly #ownerIds = new Map<string, string>();
  /** Stored charges that a payment of the file has claimed. */
  readonly #claimed = new Set<string>();

  constructor(store: ImportStore, callOptions: CallOptions, remarks: Remarks) {
    this.#orders = new IndexLookup(store, callOptions, 'order', normalOrderId);
    this.#payments = new PaymentDirectory(store, callOptions);
    this.#remarks = remarks;
  }

  async find(sales: ReadonlyMap<NumberedAppend, StoredStream>, streams: StoredStreams): Promise<Stray[]> {
    const lines = [...sales].flatMap(([append, stream]) => {
      const report = reportOf(append.appendId, append.events[0]!);
      return report === undefined ? [] : [{ append, report, stream }];
    });
    const charges = lines.filter(
      ({ report, stream }) => report.source === STRIPE && !StreamSales.of(stream).hasSaleOf(report),
    );
    const payments = lines.filter(
      ({ report }) => isShop(report.source) && report.type === 'payment-received',
    );
    const [first] = [...charges, ...payments];
    if (first === undefined) return [];
    if (!(await this.#payments.read())) this.#remarks.add(PAYMENTS_NOT_SEARCHED, first.append);
    return [...(await this.#amongCharges(charges, streams)), ...(await this.#inStore(payments, streams))];
  }

  /** Finds the file's charges and refunds that belong to another customer. */
  async #amongCharges(lines: readonly Line[], streams: StoredStreams): Promise<Stray[]> {
    const others = groupBy([...(await this.#possibleOwners(lines, streams))], ([{ append }]) => append);
    return lines.flatMap(({ append, report, stream }) => {
      const own = others.get(append) ?? [];
      // In a user's own mapping, a key may be unique only within its customer.
      const isNew = append.person?.vendor === STRIPE && !StreamSales.of(stream).hasReport(report.id);
      const [owner] =
        own.find(([, other]) => StreamSales.of(other).provesBuyerOf(report)) ??
        // Two exports of the provider may name different email addresses for one charge.
        own.find(([, other]) => isNew && StreamSales.of(other).hasReport(report.id)) ??
        [];
      const [reference = report.id] = report.references;
      const ownerId = owner?.customerId ?? this.#ownerIds.get(reference);
      if (ownerId === undefined || ownerId === append.customerId) return [];
      this.#ownerIds.set(reference, ownerId);
      return [{ append, stream, ownerId, line: append }];
    });
  }

  /** Finds other customers' stored charges and refunds that belong to the shop's payments. */
  async #inStore(payments: readonly Line[], streams: StoredStreams): Promise<Stray[]> {
    const candidates = candidatesOf(payments, (report) => this.#payments.customersOf(report));
    const strays: Stray[] = [];
    for (const [{ append: line, report, stream: own, customerId }, stream] of await streams.read(
      candidates,
    )) {
      for (const { appendId, event } of StreamSales.of(stream).straysOf(report, StreamSales.of(own))) {
        const name = `${appendId} ${customerId}`;
        if (this.#claimed.has(name)) continue;
        this.#claimed.add(name);
        const append = { ...line, customerId, appendId, contentAppendId: undefined, events: [event] };
        strays.push({ append, stream, ownerId: line.customerId, line });
      }
    }
    return await this.#withoutMoved(strays, streams);
  }

  /** Leaves out the money that an earlier import has given to another buyer. */
  async #withoutMoved(strays: readonly Stray[], streams: StoredStreams): Promise<Stray[]> {
    const withdrawn = strays
      .filter(({ append, stream }) => !StreamSales.of(stream).holdsReport(append.appendId))
      .map(({ append, stream }) => ({
        append,
        stream,
        report: reportOf(append.appendId, append.events[0]!)!,
      }));
    const moved = new Set<NumberedAppend>();
    for (const [{ append }, stream] of await this.#possibleOwners(withdrawn, streams))
      if (StreamSales.of(stream).holdsReport(append.appendId)) moved.add(append);
    return strays.filter(({ append }) => !moved.has(append));
  }

  /** Reads the other customers who have the order or the reference of a charge. */
  async #possibleOwners(
    lines: readonly Line[],
    streams: StoredStreams,
  ): Promise<Map<Candidate, StoredStream>> {
    const byOrder = await this.#orders.find(lines.flatMap(({ report }) => keysOf(report)));
    const candidates = candidatesOf(lines, (report) => [
      ...keysOf(report).flatMap((key) => byOrder.get(key) ?? []),
      ...this.#payments.customersOf(report),
    ]);
    return await streams.read(candidates);
  }
}

function candidatesOf(lines: readonly Line[], idsOf: (report: MoneyReport) => string[]): Candidate[] {
  return lines.flatMap((line) =>
    [...new Set(idsOf(line.report))]
      .filter((customerId) => customerId !== line.append.customerId)
      .map((customerId) => ({ ...line, customerId, aggregate: line.append.aggregate })),
  );
}

function keysOf({ orderNumbers }: MoneyReport): string[] {
  const numbers = [...orderNumbers].flatMap((number) => [number, number.toUpperCase()]);
  return [...new Set(numbers)].flatMap((number) => [number, `#${number}`]);
}
