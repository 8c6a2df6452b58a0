import type { LedgerEntry } from '../../../../core/shop/sales/ledger-entry.js';
import { withInternalId } from '../../../../core/shop/sales/payment-references.js';
import {
  CORRECTING_EVENTS,
  entryKindOf,
  isMoney,
  isStating,
  type Line,
  type Report,
} from '../../../../core/shop/sales/report.js';
import { denialsOf } from '../../../../core/shop/sales/report-request.js';
import { rawSaleData } from '../../../../core/shop/sales/sale-data.js';
import type { SaleSummary } from '../../../../core/shop/sales/sale-summary.js';
import { moneyIn } from '../../../../core/shop/sales/sums.js';
import { isKnownSource, sourceOf } from '../../../../core/shop/vendors.js';
import { shortSha256 } from '../../../../lib/binary/sha256.js';
import { dateOf } from '../../../../lib/time/temporal.js';
import type { Remark } from '../../../../sources/remark.js';
import type { Fate } from '../../append-fate.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { MoneyEvent } from '../../report/money-sums.js';
import type { Remarks } from '../../report/remarks.js';
import type { WritePolicy } from '../comparison.js';
import { itemsOf } from './order-items.js';
import type { Versions } from './planned-ledger.js';

/** A line of the file, with the entry that its source has stored for it before. */
export interface KnownLine {
  readonly append: NumberedAppend;
  readonly record: SaleRecord;
  readonly line: Line;
  readonly entry: LedgerEntry;
  readonly summary: SaleSummary;
  /** The line's earlier imports. Undefined if nothing is stored under its append id, as when a webhook made the entry. */
  readonly versions: Versions | undefined;
}

/**
 * Whether an append goes through the ledger. Lines of Ringfold's own exports and appends with several events do not.
 * Nor do appends with an expected revision, except for orders with items.
 */
export function isSale(append: NumberedAppend): boolean {
  const { aggregate, events, exportedRevision, expected, row } = append;
  if (aggregate !== 'customer' || events.length !== 1 || exportedRevision !== undefined || row !== undefined)
    return false;
  return itemsOf(append) !== undefined || (expected === undefined && isStating(events[0]!.type));
}

/** Whether a line's amount has the built-in model's form. Only then can the ledger compute differences for it. */
export function isReadable({ type, data }: Line): boolean {
  const money = moneyIn(data);
  return (
    money !== undefined &&
    money.amountMinor >= 0 &&
    money === rawSaleData(data)[isMoney(entryKindOf(type)!) ? 'amount' : 'total']
  );
}

export function lineOf({ appendId, events, formerData, misreading, internalId }: NumberedAppend): Line {
  const { type, data, metadata, occurredAt } = events[0]!;
  const formerMinor = moneyIn(formerData?.())?.amountMinor;
  return {
    id: appendId,
    type,
    data,
    metadata: withInternalId(metadata, internalId),
    occurredAtMs: occurredAt === undefined ? undefined : dateOf(occurredAt).getTime(),
    misreading,
    misreadMinor: formerMinor === moneyIn(data)?.amountMinor ? undefined : formerMinor,
  };
}

/**
 * Collects the lines of one order or charge. They may be split over two batches, or be compared again after a conflict.
 */
export class SaleRecord {
  /** The lines that needed no append of their own, because the first line's event records their date. */
  embedded: readonly Line[] = [];
  /** Set once the record's order or payment is refused. Its remaining payments and refunds then get the same result. */
  blockedBy: Fate | undefined;
  /** Whether an earlier release has misread the order's total, and so its payment too. */
  isMisread = false;
  /** Whether the store has an earlier release's reading of this very record, so that no line counts as changed. */
  replacesMisreading = false;
  /** Whether the record's total may still include items that were removed from the order. */
  readonly hidesEdits: boolean;
  /** Whether the record's payment follows from its total, so that it lacks any kept fee or overpayment. */
  readonly derivesPayment: boolean;
  /** Set once the stored total and payment have proved to be better than the record's. */
  keepsStoredSums = false;
  readonly report: Report;
  readonly #lines: Line[] = [];
  readonly #remarks: Remarks;
  #remarked: Set<string> | undefined;

  constructor(
    first: NumberedAppend,
    { shop, asOfMs }: Pick<WritePolicy, 'shop' | 'asOfMs'>,
    remarks: Remarks,
  ) {
    const source = sourceOf(first.events[0]!);
    // In an undated file of events, `--source` names no shop. It only gives equal lines of two files different ids.
    const isOfShop = shop !== '' && (first.recordTypes !== undefined || asOfMs !== undefined);
    this.report = {
      entrance: 'file',
      source,
      shop: isOfShop ? shop : undefined,
      asOfMs: asOfMs && Math.min(asOfMs, first.statedAtMs ?? asOfMs),
      lines: this.#lines,
    };
    const types = first.person?.vendor === undefined ? [] : (first.recordTypes ?? []);
    this.hidesEdits = types.includes(CORRECTING_EVENTS.order);
    this.derivesPayment = types.includes(CORRECTING_EVENTS.payment);
    this.#remarks = remarks;
  }

  /**
   * Returns the key that groups lines into sales. Only a vendor's built-in mapping guarantees that a record is one
   * sale, so any other line stands alone.
   */
  static keyOf(append: NumberedAppend): object {
    return append.person?.vendor !== undefined && isKnownSource(sourceOf(append.events[0]!))
      ? append.record
      : append;
  }

  /** Returns the lines of one vendor's record as a report without a date. */
  static reportOf(sales: readonly NumberedAppend[], shop: string): Report {
    return {
      entrance: 'file',
      source: sourceOf(sales[0]!.events[0]!),
      shop: shop || undefined,
      lines: sales.map(lineOf),
    };
  }

  add(append: NumberedAppend): void {
    if (!this.#lines.some(({ id }) => id === append.appendId)) this.#lines.push(lineOf(append));
  }

  denials(main: Line, { recordTypes, person }: NumberedAppend): Line[] {
    return person?.vendor === undefined ? [] : denialsOf(this.report, main, recordTypes ?? [], shortSha256);
  }

  /** Counts a remark once for a line, however often the line is compared. */
  remark(remark: Remark, append: NumberedAppend, events?: readonly MoneyEvent[]): void {
    const name = `${remark.code} ${append.appendId}`;
    this.#remarked ??= new Set();
    if (!this.#remarked.has(name)) this.#remarks.add(remark, append, events);
    this.#remarked.add(name);
  }
}
