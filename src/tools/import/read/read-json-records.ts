import { BadLine } from '../../../sources/bad-line.js';
import { Columns } from '../../../sources/columns.js';
import { onOneLine, parseRecord, withLongNumbersQuoted } from '../../../sources/json-record.js';
import { jsonTableOf } from '../../../sources/json-table.js';
import { isRecognised, type NamedMapping } from '../../../sources/ready/index.js';
import type { Line } from '../../input/line-reader.js';
import type { ReadLines } from './read-lines.js';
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

const STRIPE_EVENT = /"object"\s*:\s*"event"/;

/** Returns the mapping that recognises the first record, if there is one. */
export function mappingOf(
  first: string,
  sample: readonly Line[],
  mappings: readonly NamedMapping[],
): NamedMapping | undefined {
  // The first of Stripe's events may have a type that no mapping reads, so try the whole sample.
  const texts = STRIPE_EVENT.test(first) ? sample.map(({ text }) => text) : [first];
  return mappings.find((named) => texts.some((text) => isRecognised(named, columnsOfRecords([text], named))));
}

function objectOf(text: string, { unwrap }: NamedMapping): object {
  const object = parseRecord(withLongNumbersQuoted(text));
  return unwrap?.(object) ?? object;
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
