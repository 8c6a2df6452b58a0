/** DuckDB's values as text and as JSON, with every digit. */
import type { DuckDBType, DuckDBValue } from '@duckdb/node-api';
import type { DuckDBModule } from './database.js';

export interface ResultColumn {
  readonly name: string;
  /** Its texts are numbers, unless they are `NaN` or infinite. */
  readonly isNumeric: boolean;
  readonly isDecimal: boolean;
  /** Null for NULL. Lists and structs are JSON. */
  text(value: DuckDBValue): string | null;
  json(value: DuckDBValue): string;
}

export const NUMBER = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/;
const NUMERIC_TYPES = /^(U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|BIGNUM|FLOAT|DOUBLE|DECIMAL)$/;
/** The range of a JavaScript date. */
const MICROS_MAX = 8_640_000_000_000_000_000n;

export function resultColumn(duckdb: DuckDBModule, name: string, type: DuckDBType): ResultColumn {
  const { DuckDBTypeId: Id } = duckdb;
  const isNumeric = NUMERIC_TYPES.test(Id[type.typeId]!);
  const isDecimal = type.typeId === Id.DECIMAL;
  const nested = nestedJson(duckdb, type);
  const text = (value: DuckDBValue): string | null => {
    if (value === null) return null;
    if (nested !== undefined) return nested(value);
    if (value instanceof duckdb.DuckDBTimestampTZValue) return utcText(value.micros) ?? String(value);
    return isDecimal ? String(value).replace(/\.0*$|(\.\d*[1-9])0+$/, '$1') : String(value);
  };
  const json = (value: DuckDBValue): string => {
    const shown = text(value);
    if (shown === null) return 'null';
    if (type.alias === 'JSON') return oneLineJson(shown);
    const isLiteral = nested !== undefined || typeof value === 'boolean' || (isNumeric && NUMBER.test(shown));
    return isLiteral ? shown : JSON.stringify(shown);
  };
  return { name, isNumeric, isDecimal, text, json };
}

function nestedJson(duckdb: DuckDBModule, type: DuckDBType): ((value: DuckDBValue) => string) | undefined {
  const { DuckDBTypeId: Id } = duckdb;
  if (type.typeId === Id.LIST || type.typeId === Id.ARRAY) {
    const { json } = resultColumn(duckdb, '', type.valueType);
    return (value) => `[${Object(value).items.map(json).join(',')}]`;
  }
  if (type.typeId === Id.STRUCT) {
    const fields = type.entryNames.map((name, at) => resultColumn(duckdb, name, type.entryTypes[at]!));
    return (value) =>
      objectJson(
        fields,
        fields.map(({ name }) => Object(value).entries[name]),
      );
  }
  if (type.typeId !== Id.MAP) return undefined;
  const [keys, values] = [resultColumn(duckdb, '', type.keyType), resultColumn(duckdb, '', type.valueType)];
  const entryJson = ({ key, value }: { key: DuckDBValue; value: DuckDBValue }) =>
    `${JSON.stringify(keys.text(key))}:${values.json(value)}`;
  return (value) => `{${Object(value).entries.map(entryJson).join(',')}}`;
}

export function objectJson(columns: readonly ResultColumn[], row: readonly DuckDBValue[]): string {
  return `{${columns.map(({ name, json }, at) => `${JSON.stringify(name)}:${json(row[at] ?? null)}`).join(',')}}`;
}

/** DuckDB also accepts NaN and trailing commas as JSON. Such a text becomes a string. */
function oneLineJson(text: string): string {
  try {
    JSON.parse(text);
    return text.replace(/[\n\r\t]/g, ' ');
  } catch {
    return JSON.stringify(text);
  }
}

/** Like `2026-12-24T10:15:00.000Z`. Undefined for an infinite time. */
function utcText(micros: bigint): string | undefined {
  if (micros > MICROS_MAX || micros < -MICROS_MAX) return undefined;
  const rest = ((micros % 1000n) + 1000n) % 1000n;
  const text = new Date(Number((micros - rest) / 1000n)).toISOString();
  return rest === 0n ? text : `${text.slice(0, -1)}${String(rest).padStart(3, '0')}Z`;
}
