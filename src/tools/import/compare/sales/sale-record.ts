import type { LedgerEntry } from '../../../../core/shop/sales/claim.js';
import { withInternalId } from '../../../../core/shop/sales/evidence.js';
import {
  CORRECTING_EVENTS,
  entryKindOf,
  isMoney,
  isStating,
  type Line,
  type Report,
} from '../../../../core/shop/sales/report.js';
import { denialsOf } from '../../../../core/shop/sales/sale-report.js';
import type { SaleSummary } from '../../../../core/shop/sales/sale-summary.js';
import { moneyIn } from '../../../../core/shop/sales/sums.js';
import { isKnownSource, sourceOf } from '../../../../core/shop/vendors.js';
import { shortSha256 } from '../../../../lib/sha256.js';
import type { Remark } from '../../../../sources/remark.js';
import type { Fate } from '../../fate.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { MoneyEvent } from '../../report/money-sums.js';
import type { Remarks } from '../../report/remarks.js';
import type { WritePolicy } from '../comparison.js';
import { itemsOf } from './order-items.js';
import type { Versions } from './planned-stream.js';

/** A line of the file whose source has stated the same fact before. */
export interface KnownLine {
  readonly append: NumberedAppend;
  readonly record: SaleRecord;
  readonly line: Line;
  readonly entry: LedgerEntry;
  readonly summary: SaleSummary;
  /** Undefined if no file has stored the claim under the line's append id. */
  readonly versions: Versions | undefined;
}

/** Export lines, and appends with several events or an expected revision, are taken as they are. */
export function isSale(append: NumberedAppend): boolean {
  const { aggregate, events, exportedRevision, expected, row } = append;
  if (aggregate !== 'customer' || events.length !== 1 || exportedRevision !== undefined || row !== undefined)
    return false;
  return itemsOf(append) !== undefined || (expected === undefined && isStating(events[0]!.type));
}

/** Whether a line has the form of the built-in model, so that the ledger can append something else for it. */
export function isReadable({ type, data }: Line): boolean {
  const money = moneyIn(data);
  return (
    money !== undefined &&
    money.amountMinor >= 0 &&
    money === Object(data)[isMoney(entryKindOf(type)!) ? 'amount' : 'total']
  );
}

export function lineOf({ appendId, events, formerData, internalId }: NumberedAppend): Line {
  const { type, data, metadata, occurredAt } = events[0]!;
  return {
    id: appendId,
    type,
    data,
    metadata: withInternalId(metadata, internalId),
    occurredAtMs: occurredAt === undefined ? undefined : new Date(occurredAt).getTime(),
    misreadMinor: moneyIn(formerData?.())?.amountMinor,
  };
}

/** The lines of one order or charge. They may come in two batches, and some come again after a conflict. */
export class SaleRecord {
  /** Lines that needed no append, because the event of the first line keeps their date. */
  embedded: readonly Line[] = [];
  /** The fate of all further money of the record, because its order or payment waits for the user's decision. */
  blockedBy: Fate | undefined;
  /** An earlier release has misread the order's total, and so its payment too. */
  isMisread = false;
  /** Its total may include items that were removed. */
  readonly hidesEdits: boolean;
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
    // For a file of events, `--source` only keeps equal lines apart.
    const isOfShop = shop !== '' && (first.recordTypes !== undefined || asOfMs !== undefined);
    this.report = {
      entrance: 'file',
      source,
      shop: isOfShop ? shop : undefined,
      asOfMs: asOfMs && Math.min(asOfMs, first.statedAtMs ?? asOfMs),
      lines: this.#lines,
    };
    this.hidesEdits =
      first.recordTypes?.includes(CORRECTING_EVENTS.order) === true && first.person?.vendor !== undefined;
    this.#remarks = remarks;
  }

  /** Only a ready mapping promises that a record is one sale. Any other line is a report of its own. */
  static keyOf(append: NumberedAppend): object {
    return append.person?.vendor !== undefined && isKnownSource(sourceOf(append.events[0]!))
      ? append.record
      : append;
  }

  /** Returns the undated report of a ready mapping's record. */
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
