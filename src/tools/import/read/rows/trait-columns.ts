/** Reads the columns that `--traits` names. */

import { RingfoldError } from '../../../../core/errors.js';
import { readTraits } from '../../../../core/shop/profile/fields.js';
import {
  TRAIT_ITEMS_MAX,
  TRAIT_NAME_LENGTH_MAX,
  TRAIT_TEXT_LENGTH_MAX,
  type TraitChanges,
  traitName,
} from '../../../../core/shop/profile/traits.js';
import { counted } from '../../../../lib/text/printable.js';
import { shorten } from '../../../../lib/text/shorten.js';
import { timeZone } from '../../../../lib/time/time-zone.js';
import { NOT_CALCULATED, textOf } from '../../../../sources/cells.js';
import { columnsOf } from '../../../../sources/column-roles.js';
import { Columns } from '../../../../sources/columns.js';
import { isList, SHORT_ROW } from '../../../../sources/customer-list-cells.js';
import { plainWord } from '../../../../sources/labels-and-booleans.js';
import type { MappedRecord, RecordTable, Spelling } from '../../../../sources/mapped-record.js';
import type { NamedMapping } from '../../../../sources/ready/index.js';
import type { Remark } from '../../../../sources/remark.js';
import { TRAITS_NEED_LIST } from '../../option-values.js';
import { isAboutConsent } from '../../report/unused-columns.js';
import type { FileNotes } from '../file-notes.js';
import { type MetafieldColumn, metafieldColumns } from './metafield-columns.js';
import { givesThreeDecimals } from './trait-cells.js';
import { TraitReader } from './trait-reader.js';

const ALL = '*';
/** Limits the cached readers, because JSON records can have any number of field names. */
const READERS_MAX = 1000;
/** Matches the columns with passwords and tokens, which `--traits '*'` leaves out. */
const SECRET = /passw|user.?pass|secret(?!ar)|token$|session.?token|(?:api|activation).?key/i;
/** Matches strings like `"12"` and `"true"`. In JSON they stay text, because the writer chose to quote them. */
const JSON_SCALAR = /^(?:-?\d+(?:\.\d+)?|true|false)$/i;
const UTC = timeZone('UTC')!;
const NAME_RULE = `at most ${TRAIT_NAME_LENGTH_MAX} characters, none of . * [ ], and is not __proto__`;

interface TraitColumn {
  readonly name: string;
  readonly place: number;
  /** False for a column that `*` does not take. */
  readonly isTaken: boolean;
  /** Reported for each row that has a value. */
  readonly remark?: ColumnsRemark;
}

export interface RowTraits {
  /** The traits by name. An empty cell gives null. */
  readonly traits: TraitChanges;
  /** The original text of each cell that was converted, for example to a number or a date. */
  readonly texts: ReadonlyMap<string, string>;
}

export class TraitColumns {
  readonly #named: readonly string[];
  readonly #takesAll: boolean;
  readonly #mapped: readonly string[];
  readonly #notes: FileNotes;
  readonly #stated: Spelling;
  readonly #readers = new Map<string, TraitReader>();
  #agreed: Spelling | undefined;
  /** Caches the chosen columns, which are the same for all rows of a table. */
  #last: { columns: Columns; chosen: TraitColumn[] } | undefined;

  readonly #unusable = new ColumnsRemark({
    code: 'unusable-trait',
    text: (count, names) =>
      `${counted(count, 'trait')} left out: ${names}. A value is a number, a boolean, text of at most ` +
      `${TRAIT_TEXT_LENGTH_MAX} characters, or a list of at most ${TRAIT_ITEMS_MAX} of those. A name has ${NAME_RULE}.`,
  });
  readonly #withheld = new ColumnsRemark({
    code: 'trait-not-taken',
    text: (count, names) =>
      `${counted(count, 'cell')} left out, because --traits '*' takes no column about consent or secrets: ${names}. ` +
      `Read a consent with --mapping. To store a column as a trait, name it: --traits '*,NAME'.`,
  });
  readonly #noConsent = new ColumnsRemark({
    code: 'trait-is-no-consent',
    text: (_, names) =>
      `A trait neither gives nor withdraws a consent: ${names}. Read a consent with --mapping.`,
  });

  /**
   * @param columns the columns of a table, or the fields of the first records
   * @param stated the formats that the user and the mapping state
   * @throws INVALID_ARGUMENT if the file is no customer list, or a name is not that of a usable column
   */
  constructor(
    names: readonly string[],
    chosen: NamedMapping,
    columns: Columns,
    stated: Spelling,
    notes: FileNotes,
  ) {
    if (chosen.sales !== undefined || !isList(chosen.mapping))
      throw new RingfoldError(
        'INVALID_ARGUMENT',
        `${TRAITS_NEED_LIST}, and the mapping ${chosen.name} reads none; leave out the option`,
      );
    this.#named = names.filter((name) => name !== ALL);
    this.#takesAll = names.includes(ALL);
    this.#mapped = columnsOf(chosen.mapping).flat();
    this.#notes = notes;
    const instantsAt = (clockMs: number) => {
      notes.assumedZone = UTC.name;
      return UTC.instantsAt(clockMs);
    };
    this.#stated = { ...stated, zone: stated.zone ?? { name: UTC.name, instantsAt } };
    if (columns.names.length > 0) for (const name of this.#named) checkColumn(name, columns);
  }

  /** Infers from a table's row how each column writes numbers and dates. */
  learn(columns: Columns, cells: readonly string[]): void {
    for (const { name, place, isTaken } of this.#columnsOf({ columns, rows: [cells] }))
      if (isTaken) this.#readerOf(name).learn(cells[place] ?? '');
  }

  /** Returns the traits of a record. Adds a remark to it for each one that is left out or doubtful. */
  read(table: RecordTable, record: MappedRecord): RowTraits {
    const { remarks } = record;
    const { columns, rows, values } = table;
    const chosen = this.#columnsOf(table);
    const given = new Map<string, unknown>();
    const texts = new Map<string, string>();
    for (const { name, place, isTaken, remark } of chosen) {
      const cell =
        values === undefined
          ? (rows.find((row) => textOf(row[place] ?? ''))?.[place] ?? null)
          : jsonValueAt(values, place);
      const isRead = isTaken && typeof cell === 'string' && cell !== NOT_CALCULATED;
      const value = isRead ? this.#valueIn(name, cell, record, values !== undefined) : cell;
      if (isRead && value !== cell) texts.set(name, values === undefined ? textOf(cell) : cell);
      if (value !== null && remark !== undefined) remarks.push(remark.about(columns.names[place]!));
      if (!isTaken) continue;
      if (record.endsBefore(place)) record.remark(SHORT_ROW);
      else if (value !== NOT_CALCULATED && (given.get(name) ?? null) === null) given.set(name, value);
      else if (value !== null) remarks.push(this.#unusable.about(name));
    }
    const { traits, leftOut } = readTraits(Object.fromEntries(given));
    for (const name of leftOut) if (given.get(name) !== null) remarks.push(this.#unusable.about(name));
    for (const { name, place, remark } of chosen)
      if (remark === undefined && Object.hasOwn(traits, name) && traits[name] !== null)
        this.#notes.columns.markUsed(columns.names[place]!);
    return { traits, texts };
  }

  /**
   * Parses a cell. Its format comes from an option, or else from the column's other cells, or else from other columns.
   */
  #valueIn(
    name: string,
    cell: string,
    { spelling: ofFile, remarks }: MappedRecord,
    isJson: boolean,
  ): unknown {
    if (isJson && JSON_SCALAR.test(cell)) return cell;
    const reader = this.#readerOf(name);
    const { zone, order, decimal } = this.#stated;
    const otherDecimal = ofFile.decimal ?? this.#ofOtherTraits().decimal;
    const spelling = {
      zone,
      order: order ?? reader.order ?? ofFile.order ?? this.#ofOtherTraits().order,
      dottedOrder: order,
      decimal:
        decimal ?? reader.decimal ?? (givesThreeDecimals(cell, otherDecimal) ? undefined : otherDecimal),
    };
    const value = reader.read(cell, spelling, remarks);
    return isJson && (value === null || typeof value === 'boolean' || value === textOf(cell)) ? cell : value;
  }

  /** The formats that the columns of traits agree on. */
  #ofOtherTraits(): Spelling {
    this.#agreed ??= {
      order: onlyOne(Array.from(this.#readers.values(), ({ order }) => order)),
      decimal: onlyOne(Array.from(this.#readers.values(), ({ decimal }) => decimal)),
    };
    return this.#agreed;
  }

  #readerOf(name: string): TraitReader {
    const reader = this.#readers.get(name) ?? new TraitReader(name);
    if (this.#readers.size < READERS_MAX) this.#readers.set(name, reader);
    return reader;
  }

  #columnsOf(table: RecordTable): TraitColumn[] {
    const { columns } = table;
    if (this.#last?.columns !== columns) this.#last = { columns, chosen: this.#choose(table) };
    return this.#last.chosen;
  }

  #choose({ columns, values = [] }: RecordTable): TraitColumn[] {
    const places = new Map(columns.names.map((name, place) => [name, place]));
    const mapped = new Set(this.#mapped.flatMap((name) => columns.placesOf(name)));
    const metafields = metafieldColumns(columns.names);
    const isInList = (place: number) =>
      outerPlaces(columns.names[place]!, places).some((outer) => Array.isArray(jsonValueAt(values, outer)));
    const named = this.#named.flatMap((name): TraitColumn[] => {
      const place = placeOf(name, columns);
      if (place === undefined) return [];
      if (isInList(place)) return [{ name, place, isTaken: false, remark: this.#unusable }];
      const remark =
        !mapped.has(place) && isAboutConsent(columns.names[place]!) ? this.#noConsent : undefined;
      return [{ name: traitNameOf(name, places, metafields), place, isTaken: true, remark }];
    });
    if (!this.#takesAll) return named;
    const others = columns.names.flatMap((name, place): TraitColumn[] => {
      const isRead = mapped.has(place) || named.some((column) => column.place === place);
      // An object's fields are columns of their own, and a list of objects is left out as a whole.
      if (isRead || isObject(jsonValueAt(values, place)) || isInList(place)) return [];
      const trait = traitNameOf(name, places, metafields).trim();
      if (isAboutConsent(name) || SECRET.test(name) || SECRET.test(trait))
        return [{ name, place, isTaken: false, remark: this.#withheld }];
      return [{ name: trait, place, isTaken: true }];
    });
    return [...named, ...others];
  }
}

/** @throws INVALID_ARGUMENT */
function checkColumn(name: string, columns: Columns): void {
  if (placeOf(name, columns) === undefined) {
    const message = `--traits: the file has no column "${name}". Its columns are ${shorten(columns.names.join(', '), 300)}`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  const places = new Map(columns.names.map((column, place) => [column, place]));
  if (traitName.safeParse(traitNameOf(name, places, metafieldColumns(columns.names))).success) return;
  const message = `--traits: "${name}" cannot be the name of a trait, which has ${NAME_RULE}. Write it without punctuation, and it still finds its column`;
  throw new RingfoldError('INVALID_ARGUMENT', message);
}

/** Finds a column by its header in the file or as a metafield, ignoring the mapping's aliases. */
function placeOf(name: string, { names }: Columns): number | undefined {
  if (names.includes(name)) return names.indexOf(name);
  const word = plainWord(name);
  return (
    new Columns(names, { columns: {} }).placesOf(name)[0] ??
    [...metafieldColumns(names)].find(([, { words }]) => words.includes(word))?.[0]
  );
}

/** Returns the places of the objects and lists that contain a field. */
function outerPlaces(path: string, places: ReadonlyMap<string, number>): number[] {
  return [...path.matchAll(/\./g)].flatMap(({ index }) => places.get(path.slice(0, index)) ?? []);
}

/** The nested field `metadata.plan` becomes the trait `metadata_plan`, and a metafield's title its short name. */
function traitNameOf(
  path: string,
  places: ReadonlyMap<string, number>,
  metafields: ReadonlyMap<number | undefined, MetafieldColumn>,
): string {
  const metafield = metafields.get(places.get(path));
  if (metafield !== undefined) return metafield.shortName;
  return outerPlaces(path, places).length > 0 ? path.replaceAll('.', '_') : path;
}

function jsonValueAt(values: NonNullable<RecordTable['values']>, place: number): unknown {
  return values.find((row) => (row[place] ?? '') !== '')?.[place] ?? null;
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function onlyOne<Value>(values: readonly (Value | undefined)[]): Value | undefined {
  const given = new Set(values.filter((value) => value !== undefined));
  return given.size === 1 ? [...given][0] : undefined;
}

const NAMES_SHOWN_MAX = 12;
const SHOWN_NAME_LENGTH_MAX = 50;

/** A remark that lists the columns or fields that it is about. It collects their names, so imports cannot share one. */
class ColumnsRemark {
  readonly #names = new Set<string>();
  readonly #remark: Remark;

  constructor({ code, text }: { code: string; text: (count: number, names: string) => string }) {
    this.#remark = { code, text: (count) => text(count, this.#listed()) };
  }

  about(name: string): Remark {
    if (this.#names.size <= NAMES_SHOWN_MAX) this.#names.add(name);
    return this.#remark;
  }

  #listed(): string {
    return [...this.#names]
      .map((name, at) => (at < NAMES_SHOWN_MAX ? `"${shorten(name, SHOWN_NAME_LENGTH_MAX)}"` : '…'))
      .join(', ');
  }
}
