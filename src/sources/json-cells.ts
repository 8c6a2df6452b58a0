/** Reads the JSON in a cell. Event stores dump an event's data as an object, or as a text that contains it. */
import { checkInputDepth, parseKeepingDigits } from '../lib/json/exact-json.js';
import { BadLine } from './bad-line.js';
import { BadCell, type MappedRecord } from './mapped-record.js';

const OBJECT_OR_LIST = /^\s*[{[]/;

/** Returns the object or list that a text contains. Any other value stays as it is. */
export function withTextParsed(value: unknown): unknown {
  if (typeof value !== 'string' || !OBJECT_OR_LIST.test(value)) return value;
  try {
    return parse(value);
  } catch {
    return value;
  }
}

/** Returns a column as an event's whole data. An empty cell gives an empty object. @throws BadLine */
export function dataIn(record: MappedRecord, column: string): unknown {
  // A feed leaves the field out if it was fetched without bodies, or if the body is binary.
  if (!record.hasColumn(column))
    throw new BadLine(`it has no field "${column}" for the event's data; dump the events with JSON bodies`);
  return jsonIn(record, column) ?? {};
}

/** Returns a column as an event's whole metadata. @throws BadLine */
export function metadataIn(record: MappedRecord, column: string): object {
  const metadata = jsonIn(record, column) ?? {};
  if (typeof metadata === 'object' && !Array.isArray(metadata)) return metadata;
  throw new BadCell(column, JSON.stringify(metadata), 'is no JSON object, which metadata must be');
}

function jsonIn(record: MappedRecord, column: string): unknown {
  const cell = record.original(column);
  if (typeof cell !== 'string') return cell;
  if (cell.trim() === '') return undefined;
  try {
    // A column of the type `jsonb` may itself hold a text with JSON in it.
    return withTextParsed(parse(cell));
  } catch (thrown) {
    throw new BadCell(column, cell, `is not JSON: ${(thrown as Error).message}`);
  }
}

function parse(text: string): unknown {
  checkInputDepth(text);
  return parseKeepingDigits(text);
}
