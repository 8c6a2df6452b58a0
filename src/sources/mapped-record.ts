import Big from 'big.js';
import { decimalsOf } from '../lib/numbers/money.js';
import { shorten } from '../lib/text/shorten.js';
import { type TimeZone, timeZone } from '../lib/time/time-zone.js';
import { AmountError, currencyIn, isOfOtherCurrency, parseDecimal } from './amounts.js';
import { BadLine } from './bad-line.js';
import { CellError, codeOf, textOf } from './cells.js';
import type { Columns, Names } from './columns.js';
import type { DateOrder, DecimalSign } from './date-and-decimal-formats.js';
import { DateError, dayAt, parseDate } from './dates.js';
import type { Remark } from './remark.js';

/** How the file writes dates, numbers and currencies. */
export interface Spelling {
  readonly order?: DateOrder;
  readonly decimal?: DecimalSign;
  readonly zone?: TimeZone;
  /** The currency for amounts that do not name one. */
  readonly currency?: string;
}

/** The rows of a record, with their columns. */
export interface RecordTable {
  readonly columns: Columns;
  readonly rows: readonly (readonly string[])[];
  /** For JSON, the values that the cells were made from, at the same positions. */
  readonly values?: readonly (readonly unknown[])[];
}

/** The non-empty texts that a record's rows have in one column. */
export interface Cells {
  /** The column's header in the file. */
  readonly column: string;
  readonly texts: readonly [string, ...string[]];
}

/** A cell cannot be read, regardless of the other rows of its record. */
export class BadCell extends BadLine {
  /** Whether the message suggests a command-line option. The problem then concerns the whole file. */
  readonly namesOption: boolean;

  constructor(column: string, text: string, reason: string) {
    super(`column "${column}": "${shown(text)}" ${reason}`);
    this.namesOption = reason.includes(' --');
  }
}

const SHOWN_MAX = 60;
/** `Created (UTC)` and `date_paid_gmt` name their time zone, which overrides the options. */
const UTC_COLUMN = /\b(?:UTC|GMT)\b|_(?:gmt|utc)$/;
/** Signs that shops use for one currency only. */
const CURRENCY_BY_SIGN: Readonly<Record<string, string>> = { '€': 'EUR', '£': 'GBP', '₹': 'INR' };
/** Numbers may have decimals by default, so `1.250` is ambiguous and is not assumed to mean 1250. */
const DECIMALS_OF_NUMBERS = 6;

/** Nearly all numbers look like this, and need none of the slower work of `parseDecimal`. */
const PLAIN_NUMBER = /^-?\d{1,15}(?:\.\d\d?)?$/;

/** A record of a file: one row, or several that belong together. Its methods throw BadLine. */
export class MappedRecord {
  readonly spelling: Spelling;
  /** Remarks for the user about how the record was read. */
  readonly remarks: Remark[];
  readonly #table: RecordTable;
  /** The whole record, if this is one of its rows or a changed copy. */
  readonly #whole: MappedRecord | undefined;
  #rows: MappedRecord[] | undefined;
  /** Caches the currency by its columns, because every row may ask for it. */
  #currencies: Map<string, string | undefined> | undefined;
  /** Caches the last parsed date, because most events of a record take their time from the same column. */
  #lastDate: { readonly names: Names; readonly date: Date | undefined } | undefined;

  constructor(table: RecordTable, spelling: Spelling, whole?: MappedRecord) {
    this.#table = table;
    this.spelling = spelling;
    this.#whole = whole;
    this.remarks = whole?.remarks ?? [];
  }

  get columns(): Columns {
    return this.#table.columns;
  }

  /** Each row as a record of its own. */
  get rows(): readonly MappedRecord[] {
    const { columns, rows, values } = this.#table;
    this.#rows ??= rows.map(
      (row, at) =>
        new MappedRecord({ columns, rows: [row], values: values && [values[at]!] }, this.spelling, this),
    );
    return this.#rows;
  }

  /** Returns the record with other texts in the non-empty cells of a column. The two share their remarks. */
  withCells(name: string, change: (text: string) => string): MappedRecord {
    const places = this.columns.placesOf(name);
    const rows = this.#table.rows.map((row) => {
      let cells = row;
      for (const place of places) {
        const text = textOf(row[place] ?? '');
        const changed = text && change(text);
        if (changed !== text) cells = cells.with(place, changed);
      }
      return cells;
    });
    return new MappedRecord({ ...this.#table, rows }, this.spelling, this);
  }

  remark(remark: Remark): void {
    if (!this.remarks.some(({ code }) => code === remark.code)) this.remarks.push(remark);
  }

  /** Whether the table has one of these columns, with or without text in it. */
  hasColumn(names: Names): boolean {
    return this.columns.has(names);
  }

  /** Whether the column's cell is missing, because the record's rows are shorter than the header. */
  lacksCell(name: string): boolean {
    return this.columns.placesOf(name).some((place) => this.endsBefore(place)) && this.text(name) === '';
  }

  endsBefore(place: number): boolean {
    const { rows, values } = this.#table;
    return values === undefined && rows.every((row) => row.length <= place);
  }

  /** The cells of the first of these columns that has any text. */
  cells(names: Names): Cells | undefined {
    for (const name of typeof names === 'string' ? [names] : names) {
      for (const place of this.columns.placesOf(name)) {
        const texts: string[] = [];
        for (const row of this.#table.rows) {
          const text = textOf(row[place] ?? '');
          if (text !== '') texts.push(text);
        }
        if (texts.length > 0) return { column: this.columns.names[place]!, texts: texts as [string] };
      }
    }
    return undefined;
  }

  /** Returns the first text of the first of these columns that has any, or an empty string. */
  text(names: Names): string {
    return this.cells(names)?.texts[0] ?? '';
  }

  /** The original value in a JSON record. Undefined for null, and in a table. */
  json(names: Names): unknown {
    const { values } = this.#table;
    if (values === undefined) return undefined;
    for (const place of [names].flat().flatMap((name) => this.columns.placesOf(name))) {
      const row = values.find((cells) => (cells[place] ?? undefined) !== undefined);
      if (row !== undefined) return row[place];
    }
    return undefined;
  }

  /** The first value of a column as the file has it. Unlike `text`, this changes no character. */
  original(name: string): unknown {
    const { rows, values } = this.#table;
    if (values !== undefined) return this.json(name);
    return this.columns
      .placesOf(name)
      .flatMap((place) => rows.map((row) => row[place]))
      .find(Boolean);
  }

  /** Reads an id, a zip or a phone number, whose digits must stay text. */
  code(names: Names): string {
    return this.first(names, codeOf) ?? '';
  }

  /** Returns the earliest time of the rows. They can differ, because an invoice may take a minute to type. */
  date(names: Names): Date | undefined {
    if (this.#lastDate?.names !== names)
      this.#lastDate = { names, date: this.#earliestDate(this.cells(names)) };
    return this.#lastDate.date;
  }

  /** Like `date`, with the time of day in a column of its own. */
  dateAt(days: Names, timesOfDay: Names): Date | undefined {
    const sharedTime = this.text(timesOfDay);
    const [first, ...others] = this.rows
      .filter((row) => row.text(days) !== '')
      .map((row) => dayAt(row.text(days), row.text(timesOfDay) || sharedTime));
    if (first === undefined) return undefined;
    const column = [days, timesOfDay].flatMap((names) => this.cells(names)?.column ?? []).join('" with "');
    return this.#earliestDate({ column, texts: [first, ...others] });
  }

  #earliestDate(cells: Cells | undefined): Date | undefined {
    if (cells === undefined) return undefined;
    const rules = UTC_COLUMN.test(cells.column) ? { ...this.spelling, zone: timeZone('UTC') } : this.spelling;
    const dates = [...new Set(cells.texts)].map((text) => parsed(cells, text, () => parseDate(text, rules)));
    // biome-ignore lint/complexity/useMathMinMax: These are dates, not numbers.
    return dates.reduce((earliest, date) => (date < earliest ? date : earliest));
  }

  /** Parses the first non-empty cell of the column. */
  first<Result>(names: Names, parse: (text: string) => Result): Result | undefined {
    const cells = this.cells(names);
    return cells && parsed(cells, cells.texts[0], parse);
  }

  /** Parses every non-empty cell of the column. */
  each<Result>(names: Names, parse: (text: string) => Result): Result[] {
    const cells = this.cells(names);
    return cells?.texts.map((text) => parsed(cells, text, parse)) ?? [];
  }

  /** Reads a value that all rows repeat or leave empty. @param remedy the advice to give if the rows differ */
  agreed<Result>(names: Names, parse: (text: string) => Result, remedy = 'correct them'): Result | undefined {
    const cells = this.cells(names);
    if (cells === undefined) return undefined;
    const [first] = cells.texts;
    const value = parsed(cells, first, parse);
    const other = cells.texts.find(
      (text) => text !== first && `${parsed(cells, text, parse)}` !== `${value}`,
    );
    if (other === undefined) return value;
    throw new BadLine(
      `its rows differ in column "${cells.column}": "${shown(first)}" and "${shown(other)}"; ${remedy}`,
    );
  }

  /** The exact sum of a column over the rows. */
  sum(names: Names): Big | undefined {
    return sumOf(this.each(names, (text) => this.parseNumber(text, 0)));
  }

  /** The currency of an amount, taken from a column, the code beside the amount, or the file. */
  currency(amounts: Names, currencies: Names = []): string | undefined {
    const stated = this.#currencyIn(currencies) ?? this.#currencyOfWhole(currencies);
    return this.first(amounts, (text) => {
      const currency =
        stated ?? currencyIn(text) ?? this.spelling.currency?.trim().toUpperCase() ?? bySign(text);
      if (currency === undefined)
        throw new CellError('has no currency beside it: say --currency EUR, or which column has it');
      if (decimalsOf(currency) === undefined)
        throw new CellError(`has the currency ${currency}, which there is not`);
      return currency;
    });
  }

  #currencyIn(names: Names): string | undefined {
    return this.agreed(names, (text) => text.toUpperCase());
  }

  #currencyOfWhole(names: Names): string | undefined {
    const whole = this.#whole;
    if (whole === undefined) return undefined;
    const key = JSON.stringify(names);
    whole.#currencies ??= new Map();
    if (!whole.#currencies.has(key)) whole.#currencies.set(key, whole.#currencyIn(names));
    return whole.#currencies.get(key);
  }

  /** Parses an exact amount in the currency's major unit. Use it within the `parse` argument of other methods. */
  parseAmount(text: string, currency: string): Big {
    if (isOfOtherCurrency(text, currency))
      throw new CellError(`is not in ${currency}: write the code of its currency beside it, like 10.00 USD`);
    return this.parseNumber(text, decimalsOf(currency));
  }

  /**
   * Parses an exact number. Use it within the `parse` argument of other methods.
   * @param decimals how many decimals such numbers usually have
   */
  parseNumber(text: string, decimals = DECIMALS_OF_NUMBERS): Big {
    const { decimal } = this.spelling;
    const isPlain = decimal !== 'comma' && PLAIN_NUMBER.test(text);
    return new Big(isPlain ? text : parseDecimal(text, decimals, decimal));
  }
}

/** @returns undefined for an empty list */
export function sumOf(numbers: readonly Big[]): Big | undefined {
  return numbers.length === 0 ? undefined : numbers.reduce((sum, number) => sum.plus(number));
}

function bySign(text: string): string | undefined {
  return CURRENCY_BY_SIGN[/(?<!\p{L})\p{Currency_Symbol}/u.exec(text)?.[0] ?? ''];
}

function shown(text: string): string {
  return shorten(text, SHOWN_MAX).replaceAll('\n', '\\n');
}

/** @throws BadCell that names the column and shows its text */
export function parsed<Result>(
  { column }: Pick<Cells, 'column'>,
  text: string,
  parse: (text: string) => Result,
): Result {
  try {
    return parse(text);
  } catch (thrown) {
    const isAboutCell =
      thrown instanceof AmountError || thrown instanceof DateError || thrown instanceof CellError;
    if (!isAboutCell) throw thrown;
    throw new BadCell(column, text, thrown.message);
  }
}
