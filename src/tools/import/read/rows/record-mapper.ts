import { BadLine } from '../../../../sources/bad-line.js';
import { columnsOf, copiedColumnsOf, summedColumnsOf } from '../../../../sources/column-roles.js';
import type { Columns } from '../../../../sources/columns.js';
import { BadCell, MappedRecord, type RecordTable, type Spelling } from '../../../../sources/mapped-record.js';
import type { Per } from '../../../../sources/mapping.js';
import { withUsableIds } from '../../../../sources/ready/customer-id-cells.js';
import type { NamedMapping } from '../../../../sources/ready/index.js';
import { checkTableOf } from '../../../../sources/ready/other-tables.js';
import { hasLocalNumber, LOCAL_NUMBERS, withLocalNumbers } from '../../../../sources/ready/vendor-proofs.js';
import type { AppendIds } from '../../append-ids.js';
import { FileNotes } from '../file-notes.js';
import { LeftOut, type ReadItem, RefusedLine } from '../read-lines.js';
import { mapRecord } from './map-record.js';
import { type GatheredRecord, ROWS_OF_RECORD_MAX, type Row } from './row-gatherer.js';
import { type HasCustomer, StoredIds } from './stored-ids.js';
import type { TraitColumns } from './trait-columns.js';

/** What differs between tables and JSON. */
export interface RowFormat {
  /**
   * Whether each row is a JSON object. A table may repeat an order's total on each row, but in one JSON object each
   * list item's amount is its own.
   */
  readonly isJson: boolean;
  /** Why a row cannot be used. */
  problemOf(row: Row): string | undefined;
  /** @throws BadLine */
  tableOf(rows: readonly Row[]): RecordTable;
}

export interface MapperOptions {
  readonly chosen: NamedMapping;
  readonly spelling: Spelling;
  readonly appendIds: AppendIds;
  readonly notes: FileNotes;
  readonly traitColumns?: TraitColumns;
  readonly hasCustomer?: HasCustomer | undefined;
  /** Whether the import continues after a bad line. */
  readonly keepGoing?: boolean;
  /** Replaces the limit of a sorted dump, which is too high for a test to reach. */
  readonly sortedRecordsMax?: number;
}

type PerOf = (column: string) => Per | undefined;

/** Turns the rows of a record into appends, or into the reason why there are none. */
export class RecordMapper {
  readonly storedIds: StoredIds;
  readonly #format: RowFormat;
  readonly #options: MapperOptions;
  readonly #usedColumns: readonly string[];
  readonly #summedColumns: readonly string[];
  readonly #copiedColumns: readonly string[];
  readonly #withLocalNumbers: NamedMapping;
  #marked: Columns | undefined;

  constructor(format: RowFormat, options: MapperOptions) {
    const { mapping, sales, name } = options.chosen;
    this.storedIds = new StoredIds(options.hasCustomer, mapping.aggregate);
    this.#format = format;
    this.#options = options;
    this.#usedColumns = [
      ...new Set([...columnsOf(mapping).flat(), ...Object.keys(sales ? mapping.columns : {})]),
    ];
    this.#summedColumns = summedColumnsOf(mapping);
    this.#copiedColumns = sales === undefined ? copiedColumnsOf(mapping) : [];
    this.#withLocalNumbers = withLocalNumbers(options.chosen);
    options.notes.mapping = name;
  }

  /** Returns a mapper for looking ahead, whose remarks are not reported. */
  withoutNotes(): RecordMapper {
    return new RecordMapper(this.#format, { ...this.#options, notes: new FileNotes() });
  }

  /** @throws BadLine */
  recordOf(rows: readonly Row[]): MappedRecord {
    return new MappedRecord(this.#format.tableOf(rows), this.#options.spelling);
  }

  /** Returns undefined for a row that `itemsOf` refuses without reading its cells. */
  usableRecordOf(row: Row): MappedRecord | undefined {
    try {
      return this.#format.problemOf(row) === undefined ? this.recordOf([row]) : undefined;
    } catch (thrown) {
      if (!(thrown instanceof BadLine)) throw thrown;
      return undefined;
    }
  }

  /**
   * Maps one record.
   * @param perOf says whether a column has an amount per row or per record, if the mapping does not
   */
  itemsOf({ rows, rowCount }: GatheredRecord, perOf: PerOf = () => undefined): ReadItem[] {
    const { lineNumber } = rows[0]!;
    const text = textOf(rows);
    const refusal = this.#refusalOf({ rows, rowCount });
    if (refusal !== undefined) return [refusal];
    try {
      const { mapped, remarks } = this.#map(rows, perOf);
      if ('leftOut' in mapped)
        return [new LeftOut(lineNumber, mapped.leftOut, rowCount, mapped.events, mapped.order)];
      const { customerId } = mapped.appends[0]!;
      for (const remark of remarks) this.#options.notes.remarks.add(remark, { lineNumber, customerId });
      const record = { rowCount };
      return mapped.appends.map((append) =>
        Object.assign(append, { lineNumber, text, record, isRepeatInFile: false }),
      );
    } catch (thrown) {
      if (!(thrown instanceof BadLine)) throw thrown;
      return [new RefusedLine(lineNumber, text, thrown.message, false, rowCount)];
    }
  }

  /** Refuses an incomplete record if no further rows could make it valid. */
  certainRefusalOf(rows: readonly Row[]): RefusedLine | undefined {
    const refusal = this.#refusalOf({ rows, rowCount: rows.length });
    try {
      if (refusal === undefined) this.#map(rows, () => 'row');
      return refusal;
    } catch (thrown) {
      if (!(thrown instanceof BadLine)) throw thrown;
      if (!(thrown instanceof BadCell)) return undefined;
      return new RefusedLine(rows[0]!.lineNumber, textOf(rows), thrown.message, false, rows.length);
    }
  }

  #map(rows: readonly Row[], perOfFile: PerOf) {
    const { appendIds, spelling } = this.#options;
    const table = this.#format.tableOf(rows);
    const { columns } = table;
    this.#recordColumnUse(table);
    const isOneObject = this.#format.isJson && rows.length === 1;
    const isSummed = (column: string) =>
      this.#summedColumns.some((name) =>
        columns.placesOf(name).some((place) => columns.names[place] === column),
      );
    const perOf = (column: string) => (isOneObject || isSummed(column) ? 'row' : perOfFile(column));
    const given = new MappedRecord(table, spelling);
    checkTableOf(given, this.#options.chosen);
    const chosen = hasLocalNumber(given, this.#options.chosen)
      ? this.#withLocalNumbers
      : this.#options.chosen;
    if (chosen.hasLocalNumbers && !chosen.isIdChosen) given.remark(LOCAL_NUMBERS);
    const record = withUsableIds(given, chosen);
    const traits = this.#options.traitColumns?.read(table, record);
    return {
      mapped: mapRecord(
        { record, perOf, parsesJsonTexts: true },
        chosen,
        appendIds,
        this.storedIds.choose,
        traits,
      ),
      remarks: record.remarks,
    };
  }

  #recordColumnUse({ columns, rows, values }: RecordTable): void {
    const use = this.#options.notes.columns;
    for (const cells of rows) {
      if (values === undefined) use.see(columns.names, cells);
      else use.seeJson(columns.names, cells);
    }
    if (columns === this.#marked) return;
    this.#marked = columns;
    const places = this.#usedColumns.flatMap((name) => columns.placesOf(name));
    const used = places.map((place) => columns.names[place]!);
    // If an object is kept whole, its fields count as used.
    const kept = (values === undefined ? [] : this.#copiedColumns)
      .flatMap((name) => columns.placesOf(name))
      .map((place) => columns.names[place]!);
    const inner = columns.names.filter((name) => kept.some((outer) => name.startsWith(`${outer}.`)));
    const numbered = columns.names.filter((name) => this.#options.chosen.sales?.numberedColumns?.test(name));
    for (const name of [...used, ...inner, ...numbered]) use.markUsed(name);
  }

  /** A record is refused as a whole if one row cannot be read, since the other rows would understate it. */
  #refusalOf({ rows, rowCount }: GatheredRecord): RefusedLine | undefined {
    const first = rows[0]!;
    if (rowCount > ROWS_OF_RECORD_MAX) {
      const reason = this.#format.problemOf(first) ?? `more than ${ROWS_OF_RECORD_MAX} rows belong to it`;
      return new RefusedLine(first.lineNumber, first.text, reason, true, rowCount);
    }
    const faulty = rows.find((row) => this.#format.problemOf(row) !== undefined);
    if (faulty === undefined) return undefined;
    const place = faulty === first ? '' : `line ${faulty.lineNumber} belongs to it: `;
    const isPartial = rows.some((row) => row.isPartial);
    return new RefusedLine(
      first.lineNumber,
      textOf(rows),
      `${place}${this.#format.problemOf(faulty)}`,
      isPartial,
      rowCount,
    );
  }
}

function textOf(rows: readonly Row[]): string {
  return rows.map(({ text }) => text).join('\n');
}
