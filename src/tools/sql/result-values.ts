/** DuckDB's values as text and as JSON, with every digit. */
import type { DuckDBType, DuckDBValue } from '@duckdb/node-api';
import type { DuckDBModule } from './database.js';

export interface ResultColumn {
  readonly name: string;
  /** Its texts are numbers, unless they are `NaN` or infinite. */
  readonly isNumeric: boolean;
  readonly isDecimal: boolean;
  /** Null for NULL. Lists, tuples and structs are JSON. */
  text(value: DuckDBValue): string | null;
  json(value: DuckDBValue): string;
}

export interface ValueFormat {
  readonly duckdb: DuckDBModule;
  /** The offset of the session's time zone. Undefined for UTC. */
  readonly offsetMsAt: ((instantMs: number) => number) | undefined;
}

export const NUMBER = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/;
const NUMERIC_TYPES = /^(U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|BIGNUM|FLOAT|DOUBLE|DECIMAL)$/;
/** The range of a JavaScript date, less a day for the offset. */
const TIME_MS_MAX = 8.64e15 - 8.64e7;
const NANOS_PER_MS = 1_000_000n;

export function resultColumn(format: ValueFormat, name: string, type: DuckDBType): ResultColumn {
  const { duckdb } = format;
  const { DuckDBTypeId: Id } = duckdb;
  const isNumeric = NUMERIC_TYPES.test(Id[type.typeId]!);
  const isDecimal = type.typeId === Id.DECIMAL;
  const nested = nestedJson(format, type);
  const text = (value: DuckDBValue): string | null => {
    if (value === null) return null;
    const held = heldColumn(format, type, value);
    if (held !== undefined) return held.text(Object(value).value);
    if (nested !== undefined) return nested(value);
    if (value instanceof duckdb.DuckDBTimestampTZValue)
      return timeText(value.micros * 1000n, format) ?? String(value);
    if (value instanceof duckdb.DuckDBTimestampTZNanosecondsValue && value.isFinite)
      return timeText(value.nanos, format)!;
    return isDecimal ? String(value).replace(/\.0*$|(\.\d*[1-9])0+$/, '$1') : String(value);
  };
  const json = (value: DuckDBValue): string => {
    const held = value === null ? undefined : heldColumn(format, type, value);
    if (held !== undefined) return held.json(Object(value).value);
    const shown = text(value);
    if (shown === null) return 'null';
    if (type.alias === 'JSON') return oneLineJson(shown);
    const isLiteral = nested !== undefined || typeof value === 'boolean' || (isNumeric && NUMBER.test(shown));
    return isLiteral ? shown : JSON.stringify(shown);
  };
  return { name, isNumeric, isDecimal, text, json };
}

/** Returns the column that formats the value inside a union or a variant. Undefined for other types. */
function heldColumn(format: ValueFormat, type: DuckDBType, value: DuckDBValue): ResultColumn | undefined {
  const { duckdb } = format;
  if (value instanceof duckdb.DuckDBVariantValue) return value.type && resultColumn(format, '', value.type);
  if (type.typeId !== duckdb.DuckDBTypeId.UNION) return undefined;
  return resultColumn(format, '', type.memberTypeForTag(Object(value).tag));
}

function nestedJson(format: ValueFormat, type: DuckDBType): ((value: DuckDBValue) => string) | undefined {
  const { duckdb } = format;
  const { DuckDBTypeId: Id } = duckdb;
  if (type.typeId === Id.LIST || type.typeId === Id.ARRAY) {
    const { json } = resultColumn(format, '', type.valueType);
    return (value) => `[${Object(value).items.map(json).join(',')}]`;
  }
  if (type.typeId === Id.STRUCT) {
    const fields = type.entryNames.map((name, at) => resultColumn(format, name, type.entryTypes[at]!));
    return (value) =>
      value instanceof duckdb.DuckDBTupleValue
        ? `[${fields.map(({ json }, at) => json(value.items[at]!)).join(',')}]`
        : objectJson(
            fields,
            fields.map(({ name }) => Object(value).entries[name]),
          );
  }
  if (type.typeId !== Id.MAP) return undefined;
  const [keys, values] = [resultColumn(format, '', type.keyType), resultColumn(format, '', type.valueType)];
  const entryJson = ({ key, value }: { key: DuckDBValue; value: DuckDBValue }) =>
    `${JSON.stringify(keys.text(key))}:${values.json(value)}`;
  return (value) => `{${Object(value).entries.map(entryJson).join(',')}}`;
}

export function objectJson(columns: readonly ResultColumn[], row: readonly DuckDBValue[]): string {
  return `{${columns.map(({ name, json }, at) => `${JSON.stringify(name)}:${json(row[at] ?? null)}`).join(',')}}`;
}

/** Puts a JSON text on one line. DuckDB also accepts NaN and trailing commas as JSON. Such a text becomes a string. */
function oneLineJson(text: string): string {
  try {
    JSON.parse(text);
    return text.replace(/[\n\r\t]/g, ' ');
  } catch {
    return JSON.stringify(text);
  }
}

/** Like `2026-12-24T10:15:00.000Z` or `2026-12-24T11:15:00.000+01:00`. Undefined for an infinite time. */
function timeText(nanos: bigint, { offsetMsAt }: ValueFormat): string | undefined {
  const rest = ((nanos % NANOS_PER_MS) + NANOS_PER_MS) % NANOS_PER_MS;
  const timeMs = Number((nanos - rest) / NANOS_PER_MS);
  if (Math.abs(timeMs) > TIME_MS_MAX) return undefined;
  // Truncate the offset to minutes. Historical offsets have seconds, which ISO 8601 cannot express.
  const offsetMs = Math.trunc((offsetMsAt?.(timeMs) ?? 0) / 60_000) * 60_000;
  const clock = new Date(timeMs + offsetMs).toISOString().slice(0, -1);
  const digits = String(rest)
    .padStart(6, '0')
    .replace(/(000)+$/, '');
  if (offsetMsAt === undefined) return `${clock}${digits}Z`;
  const offset = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return `${clock}${digits}${offsetMs < 0 ? '-' : '+'}${offset}`;
}
