import { isStating } from '../../../core/shop/sales/report.js';
import { moneyText } from '../../../lib/numbers/money.js';
import type { NumberedAppend, SourceRecord } from '../imported-append.js';
import { digestOf, OccurrenceCounter } from '../occurrence-counter.js';
import type { LeftOut, RefusedLine } from '../read/read-lines.js';
import { CustomerCounts } from './customer-counts.js';
import { MoneySums, movementOf } from './money-sums.js';
import { type FileSales, OrderBalances } from './order-balances.js';

const REASONS_MAX = 20;
const OTHER_REASONS = 'for other reasons';
/**
 * Events with a key that are checked for repeats within the file. Past this limit, the summary warns that it does not
 * count further repeats. Each key takes about 20 bytes of memory.
 */
const KEYS_MAX = 10_000_000;

/** The rows that were left out for one reason. */
export interface LeftOutRows {
  rowCount: number;
  readonly firstLine: number;
  readonly sums: MoneySums;
}

/** Counts a file's rows as used, left out or bad, and adds up the money and the customers in the used ones. */
export class FileTally {
  rowsRead = 0;
  rowsBad = 0;
  eventsRead = 0;
  readonly leftOut = new Map<string, LeftOutRows>();
  /** The money in the used rows, including events that the store already has. */
  readonly sums = new MoneySums();
  readonly customers = new CustomerCounts();
  readonly #balances = new OrderBalances();
  readonly #keys = new OccurrenceCounter();
  readonly #keysMax: number;
  #keyCount = 0;
  readonly #refused = new WeakSet<SourceRecord>();
  #last: SourceRecord | undefined;
  /** The internal id of the last record's order. It keeps two orders with one number apart. */
  #internalId = '';

  constructor(keysMax = KEYS_MAX) {
    this.#keysMax = keysMax;
  }

  get rowsUsed(): number {
    return [...this.leftOut.values()].reduce(
      (rest, { rowCount }) => rest - rowCount,
      this.rowsRead - this.rowsBad,
    );
  }

  /** Counts an append, and sets its `isRepeatInFile`. The appends of one record follow each other. */
  use(append: NumberedAppend): void {
    const { record, customerId, lineNumber } = append;
    if (record !== this.#last) this.rowsRead += record.rowCount;
    this.#internalId = append.internalId ?? (record === this.#last ? this.#internalId : '');
    this.#last = record;
    const internalId = append.events.some(({ type }) => isStating(type)) ? this.#internalId : '';
    this.eventsRead += append.events.length;
    if (this.#isRepeat(append, internalId)) append.isRepeatInFile = true;
    if (append.aggregate !== 'customer' || this.#refused.has(record)) return;
    this.customers.add(append);
    if (append.isRepeatInFile) return;
    for (const event of append.events) {
      const stated = movementOf(event);
      if (stated === undefined) continue;
      const movement = { ...stated, internalId };
      this.sums.addMovement(movement, 1n);
      this.#balances.add(customerId, movement, lineNumber);
      record.movements ??= [];
      record.movements.push({ ...movement, customerId });
    }
  }

  leaveOut({ lineNumber, reason, rowCount, events }: LeftOut): void {
    const name = this.leftOut.size < REASONS_MAX || this.leftOut.has(reason) ? reason : OTHER_REASONS;
    const rows = this.leftOut.get(name) ?? { rowCount: 0, firstLine: lineNumber, sums: new MoneySums() };
    this.leftOut.set(name, rows);
    this.rowsRead += rowCount;
    rows.rowCount += rowCount;
    rows.sums.add(events);
  }

  addUnreadable({ record }: RefusedLine): void {
    this.rowsRead += record.rowCount;
  }

  /** Counts a record's rows as bad, and takes its money out of the sums. Call it once for a record. */
  refuse(record: SourceRecord): void {
    this.#refused.add(record);
    this.rowsBad += record.rowCount;
    this.customers.refuse(record);
    for (const movement of record.movements ?? []) {
      this.sums.addMovement(movement, -1n);
      this.#balances.remove(movement.customerId, movement);
    }
  }

  /** Returns the number of orders and their net sales. Call it at the end of the file. */
  sales(): FileSales {
    return this.#balances.sales();
  }

  /** Returns warnings about sums that cannot be right. Call it at the end of the file. */
  sumWarnings(): string[] {
    const inTotal = this.sums.byCurrency
      .filter(([, { paid, refunded }]) => refunded > paid)
      .map(
        ([currency, { paid, refunded }]) =>
          `refunded ${moneyText(refunded, currency)}, paid ${moneyText(paid, currency)}`,
      );
    const total =
      inTotal.length === 0 ? [] : [`More refunded than paid in the whole file: ${inTotal.join('; ')}.`];
    if (this.#keyCount === this.#keysMax)
      total.push(
        'The file has too many events to find all repeats, so the sums in this summary may be too high.',
      );
    return [...total, ...this.#balances.warnings()];
  }

  /** Whether an earlier row had the same event, as when each order of a customer repeats the name. */
  #isRepeat({ isNamed, stored, customerId, appendId }: NumberedAppend, internalId: string): boolean {
    // Export lines are never repeats, because the lines of one exported append share their id.
    if (!isNamed || stored !== undefined || this.#keyCount === this.#keysMax) return false;
    if (this.#keys.next(digestOf(`${customerId}\0${appendId}${internalId}`)) > 1) return true;
    this.#keyCount++;
    return false;
  }
}
