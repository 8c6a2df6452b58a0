/**
 * The report at the end of an import, as text and as JSON. It lets the user reconcile the import with the file and with
 * the shop's own figures. The classes of this directory count while the file streams by, and its functions format the
 * counts. Only `cli` prints.
 *
 * Invariants:
 * - Every row that was read is used, left out for a stated reason, or bad.
 * - The sums describe the used rows, whether or not the store already had them. A record that a later stage refuses is
 *   subtracted again.
 * - Money is added in minor units, separately for each currency.
 * - If the import ends before the file does, the report has no row counts and no sums of the file.
 */

import { moneyText } from '../../../lib/numbers/money.js';
import { counted, printable } from '../../../lib/text/printable.js';
import { shorten } from '../../../lib/text/shorten.js';
import { readyMappings } from '../../../sources/ready/index.js';
import { CHECKOUT, DRAFT } from '../../../sources/ready/shopify-orders.js';
import { NO_CUSTOMER } from '../../../sources/record-events.js';
import type { FileNotes } from '../read/file-notes.js';
import type { FileTally } from './file-tally.js';
import { MONEY_KINDS, type MoneySums, type Sums } from './money-sums.js';
import type { CountedRemark } from './remarks.js';
import { isAboutConsent, type UnusedColumn } from './unused-columns.js';

const COLUMNS = 80;
const INDENT = ' '.repeat(10);
const UNUSED_SAMPLES_MAX = 12;
const UNUSED_COLUMNS_SHOWN_MAX = 200;
const COLUMN_NAME_LENGTH_MAX = 120;

export interface Reconciliation {
  readonly notes: FileNotes;
  /** Undefined when the import ended before the file did. */
  readonly tally: FileTally | undefined;
  readonly remarks: readonly CountedRemark[];
}

/**
 * Whether the import has missed records, as opposed to rows that its mapping is meant to leave out. A file that gives
 * nothing because its rows are no orders or have no customer is not the file that the user meant.
 */
export function hasMissedRecords({ notes, tally }: Reconciliation): boolean {
  const isWrongFile =
    tally?.rowsUsed === 0 && [NO_CUSTOMER, DRAFT, CHECKOUT].some((reason) => tally.leftOut.has(reason));
  return notes.unread !== undefined || isWrongFile;
}

export function reconciliationLines({ notes, tally }: Reconciliation): string[] {
  const { mapping, sheet, sortedBy } = notes;
  const chosen = [mapping ?? 'none', ...(sheet === undefined ? [] : [`sheet "${sheet}"`])];
  if (sortedBy !== undefined) chosen.push(`sorted by "${sortedBy}"`);
  if (tally === undefined) return mapping === undefined ? [] : section('Mapping', [chosen]);
  const leftOut = [...tally.leftOut].map(([reason, { rowCount, firstLine, sums }]) => {
    const rows = `${numberText(rowCount)} ${rowCount === 1 ? 'row' : 'rows'} ${reason} (first in line ${firstLine})`;
    return [rows, ...sumTexts(sums)];
  });
  const unused = unusedTexts(unusedColumnsOf(notes));
  const more = unused.splice(UNUSED_COLUMNS_SHOWN_MAX).length;
  return [
    ...section('Mapping', [chosen]),
    ...section('Rows', [[rowsText(tally)]]),
    ...section('Left out', leftOut),
    ...section(
      'Sums',
      tally.sums.byCurrency.map(([currency, sums]) => allSumTexts(currency, sums)),
    ),
    ...figureLines(tally),
    ...section('Not used', [more === 0 ? unused : [...unused, `and ${more} more (--json lists all)`]]),
  ];
}

/**
 * The figures cover the used rows, including those that were already stored. `persons` and `buyers` count different
 * customers, `orders` includes cancelled ones, and `consents` does not count empty cells. The field names are public.
 */
export function reconciliationJson({ notes, tally, remarks }: Reconciliation): object {
  return {
    mapping: notes.mapping ?? null,
    sheet: notes.sheet,
    sortedBy: notes.sortedBy,
    ...(tally && {
      rows: {
        read: tally.rowsRead,
        used: tally.rowsUsed,
        leftOut: rowsLeftOut(tally),
        bad: tally.rowsBad,
      },
      leftOut: [...tally.leftOut].map(([reason, { rowCount, firstLine, sums }]) => ({
        reason,
        rows: rowCount,
        firstLine,
        sums: sumsJson(sums),
      })),
      sums: sumsJson(tally.sums),
      ...figuresJson(tally),
      unusedColumns: unusedColumnsOf(notes),
    }),
    remarks: remarks.map(({ remark, count, firstLine, sums }) => ({
      code: remark.code,
      count,
      firstLine,
      sums: sumsJson(sums),
    })),
  };
}

/** The figures that a shop's owner can compare with those of the shop. */
function figureLines(tally: FileTally): string[] {
  const { persons, buyers, consents } = tally.customers;
  const { orderCount, netSales } = tally.sales();
  const orders = orderCount === 0 ? '' : `, with ${counted(orderCount, 'order')}`;
  return [
    ...section('Persons', persons.count === 0 ? [] : [[numberText(persons.count)]]),
    ...section(
      'Consents',
      consents.map(([purpose, { yes, no }]) => [
        `${purpose}: ${numberText(yes.count)} yes, ${numberText(no.count)} no`,
      ]),
    ),
    ...section('Buyers', buyers.count === 0 ? [] : [[`${numberText(buyers.count)}${orders}`]]),
    ...section('Net sales', [[...netSales].map(([currency, minor]) => moneyText(minor, currency)).sort()]),
  ];
}

function figuresJson(tally: FileTally): object {
  const { persons, buyers, consents } = tally.customers;
  const { orderCount, netSales } = tally.sales();
  return {
    persons: persons.count,
    consents: Object.fromEntries(
      consents.map(([purpose, { yes, no }]) => [purpose, { yes: yes.count, no: no.count }]),
    ),
    buyers: buyers.count,
    orders: orderCount,
    netSalesMinor: Object.fromEntries([...netSales].map(([currency, minor]) => [currency, exact(minor)])),
  };
}

function unusedColumnsOf({ mapping, columns }: FileNotes): UnusedColumn[] {
  const unneeded = mapping && readyMappings().find(({ name }) => name === mapping)?.unneededColumns;
  if (!unneeded) return columns.unused;
  const pattern = new RegExp(`^(?:${unneeded.join('|')})$`);
  return columns.unused.filter(({ name }) => !pattern.test(lowerCaseWords(name)));
}

/** Returns `total spent` for `totalSpent`, `total_spent` and `Total Spent`. */
function lowerCaseWords(header: string): string {
  return header
    .replace(/(?<=[a-z])(?=[A-Z])|[^\p{L}\d]+/gu, ' ')
    .trim()
    .toLowerCase();
}

export function remarkText({ remark, count, firstLine, firstCustomerId, sums }: CountedRemark): string {
  const money = sumTexts(sums);
  const place = `${count === 1 ? 'See' : 'The first is in'} line ${firstLine}${firstCustomerId && ` (${firstCustomerId})`}.`;
  return `${remark.text(count)} ${place}${money.length === 0 ? '' : ` In all: ${money.join(', ')}.`}`;
}

/**
 * Lists unused columns. After the first few, the fields of a nested object share one entry, because an order can have
 * dozens.
 */
function unusedTexts(columns: readonly UnusedColumn[]): string[] {
  const sampleCount = Math.max(
    UNUSED_SAMPLES_MAX,
    columns.findLastIndex(({ name }) => isAboutConsent(name)) + 1,
  );
  const others = Map.groupBy(columns.slice(sampleCount), ({ name }) => name.split('.', 2).join('.'));
  const shown = (name: string) => shorten(name, COLUMN_NAME_LENGTH_MAX);
  return [
    ...columns.slice(0, sampleCount).map(({ name, examples }) => `${shown(name)} (${examples[0]})`),
    ...[...others].map(([outer, fields]) => shown(fields.length === 1 ? fields[0]!.name : `${outer}.*`)),
  ];
}

function rowsLeftOut({ rowsRead, rowsUsed, rowsBad }: FileTally): number {
  return rowsRead - rowsUsed - rowsBad;
}

function rowsText(tally: FileTally): string {
  const { rowsRead, rowsUsed, rowsBad } = tally;
  const bad = rowsBad === 0 ? '' : ` + ${numberText(rowsBad)} bad`;
  return `${numberText(rowsRead)} read = ${numberText(rowsUsed)} used + ${numberText(rowsLeftOut(tally))} left out${bad}`;
}

/**
 * Formats a currency's sums. Includes zeros except for cancellations, because the user should see that nothing was
 * paid.
 */
function allSumTexts(currency: string, sums: Sums): string[] {
  return MONEY_KINDS.filter((kind) => kind !== 'cancelled' || sums[kind] !== 0n).map(
    (kind) => `${kind} ${moneyText(sums[kind], currency)}`,
  );
}

function sumTexts({ byCurrency }: MoneySums): string[] {
  return byCurrency.flatMap(([currency, sums]) =>
    MONEY_KINDS.filter((kind) => sums[kind] !== 0n).map(
      (kind) => `${kind} ${moneyText(sums[kind], currency)}`,
    ),
  );
}

/** A sum that a JSON number cannot hold exactly is a string of digits. */
function exact(sum: bigint): number | string {
  return Number.isSafeInteger(Number(sum)) ? Number(sum) : String(sum);
}

/** Returns the sums by currency, in minor units. */
function sumsJson({ byCurrency }: MoneySums): object {
  return Object.fromEntries(
    byCurrency.map(([currency, sums]) => [
      currency,
      Object.fromEntries(MONEY_KINDS.map((kind) => [`${kind}Minor`, exact(sums[kind])])),
    ]),
  );
}

/** Formats a titled section of the report. Each paragraph starts a new line, and wraps only between its items. */
function section(title: string, paragraphs: readonly (readonly string[])[]): string[] {
  const lines: string[] = [];
  for (const items of paragraphs) {
    for (const [at, item] of items.entries()) {
      const text = printable(at === items.length - 1 ? item : `${item},`);
      const fits = at > 0 && lines.at(-1)!.length + 1 + text.length <= COLUMNS;
      if (fits) lines[lines.length - 1] += ` ${text}`;
      else lines.push(`${lines.length === 0 ? title.padEnd(INDENT.length) : INDENT}${text}`);
    }
  }
  return lines;
}

function numberText(count: number): string {
  return count.toLocaleString('en-US');
}
