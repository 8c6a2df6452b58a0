import { BadLine } from '../../../sources/bad-line.js';
import { Columns } from '../../../sources/columns.js';
import { isRecognised, type NamedMapping } from '../../../sources/ready/index.js';
import type { Line } from '../../input/line-reader.js';
import { onOneLine, parseRecord, withLongIntegersQuoted } from './json-record.js';
import type { ReadLines } from './read-lines.js';
import { jsonTableOf } from './rows/json-table.js';
import { mapRows, type TableChunk } from './rows/map-rows.js';
import type { MapperOptions, RowFormat } from './rows/record-mapper.js';

/** Reads JSON objects that are not events, such as a shop's API returns, through a mapping. */
export function readRecords(
  chunks: AsyncIterable<readonly Line[]>,
  options: MapperOptions,
): AsyncIterable<ReadLines> {
  const { chosen } = options;
  const format: RowFormat = {
    isJson: true,
    problemOf: ({ problem }) => problem,
    tableOf(rows) {
      const { names, ...cells } = jsonTableOf(rows.map(({ text }) => objectOf(text, chosen)));
      return { ...cells, columns: new Columns(names, chosen.mapping) };
    },
  };
  return mapRows(rowsOf(chunks), format, options);
}

/** Returns all columns that occur in these records. Broken records are ignored. */
export function columnsOfRecords(texts: readonly string[], chosen: NamedMapping): Columns {
  const objects = texts.flatMap((text) => {
    try {
      return objectOf(text, chosen);
    } catch (thrown) {
      if (thrown instanceof BadLine) return [];
      throw thrown;
    }
  });
  return new Columns(jsonTableOf(objects).names, chosen.mapping);
}

/** Returns the mapping that recognises the fields of a record, if there is one. */
export function mappingOf(text: string, mappings: readonly NamedMapping[]): NamedMapping | undefined {
  return mappings.find((named) => isRecognised(named, columnsOfRecords([text], named)));
}

function objectOf(text: string, { sales }: NamedMapping): object {
  const object = parseRecord(withLongIntegersQuoted(text));
  return sales?.unwrap?.(object) ?? object;
}

async function* rowsOf(chunks: AsyncIterable<readonly Line[]>): AsyncGenerator<TableChunk> {
  let lineCount = 0;
  for await (const lines of chunks) {
    lineCount = lines.at(-1)?.number ?? lineCount;
    const rows = lines
      .filter(({ text, problem }) => problem !== undefined || text.trim() !== '')
      .map(({ number, text, problem }) => ({
        lineNumber: number,
        text: onOneLine(text),
        cells: [],
        problem,
        isPartial: problem !== undefined,
      }));
    yield { rows, lineCount };
  }
}
