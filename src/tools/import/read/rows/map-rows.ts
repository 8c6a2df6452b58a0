import { setImmediate } from 'node:timers/promises';
import { RingfoldError } from '../../../../core/errors.js';
import { BadLine } from '../../../../sources/bad-line.js';
import { recordAmountsOf, termsOf } from '../../../../sources/column-roles.js';
import type { Names } from '../../../../sources/columns.js';
import type { MappedRecord } from '../../../../sources/mapped-record.js';
import type { ReadItem, ReadLines } from '../read-lines.js';
import { AmountEvidence } from './detect-repeated-totals.js';
import { DumpReader } from './dump-reader.js';
import { type MapperOptions, RecordMapper, type RowFormat } from './record-mapper.js';
import { mayReadDump, revisionColumnsOf } from './revision-columns.js';
import { type GatheredRecord, type Row, RowGatherer } from './row-gatherer.js';
import { runSplitter } from './split-repeated-records.js';

/** After this many gathered rows, the event loop gets a turn to handle signals and the node's answers. */
const ROWS_PER_CHUNK = 1000;

export interface TableChunk {
  readonly rows: readonly Row[];
  /** The number of lines from the start of the file to the end of this chunk. */
  readonly lineCount: number;
}

/** Maps the rows of a file. With `rowsOf`, or in a dump of an event store, none is mapped before the file has ended. */
export async function* mapRows(
  chunks: AsyncIterable<TableChunk>,
  format: RowFormat,
  options: MapperOptions,
): AsyncGenerator<ReadLines> {
  const mapper = new RecordMapper(format, options);
  const { mapping, sales } = options.chosen;
  // An order from a shop's API is one complete object, so it needs no gathering.
  if (mapping.rowsOf !== undefined && !(format.isJson && sales !== undefined)) {
    yield* mapGathered(chunks, mapping.rowsOf, mapper, options);
    return;
  }
  yield* mapSingleRows(chunks, mapper, options);
}

/** Maps a file in which each row is a record. The first row with a customer shows whether it is a dump. */
async function* mapSingleRows(
  chunks: AsyncIterable<TableChunk>,
  mapper: RecordMapper,
  options: MapperOptions,
): AsyncGenerator<ReadLines> {
  const { mapping } = options.chosen;
  let mayBeDump = mayReadDump(options.chosen);
  let dump: DumpReader | undefined;
  const itemsOf = (row: Row) => {
    const record = mayBeDump ? mapper.usableRecordOf(row) : undefined;
    if (record?.cells(mapping.customerId) !== undefined) {
      const columns = revisionColumnsOf(record, mapping);
      dump = columns && new DumpReader(columns, mapper, options);
      options.notes.dump = dump;
      mayBeDump = false;
    }
    return dump?.add(row) ?? mapper.itemsOf({ rows: [row], rowCount: 1 });
  };
  let lineCount = 0;
  for await (const chunk of chunks) {
    lineCount = chunk.lineCount;
    const items = await mapper.storedIds.map(chunk.rows, itemsOf);
    yield { items, lineCount: dump === undefined ? lineCount : 0 };
  }
  if (dump !== undefined) yield* dump.end(lineCount);
}

async function* mapGathered(
  chunks: AsyncIterable<TableChunk>,
  rowsOf: Names,
  mapper: RecordMapper,
  options: MapperOptions,
): AsyncGenerator<ReadLines> {
  const split = runSplitter(options.chosen, (run) => mapper.recordOf(run));
  let gatherer = new RowGatherer(split);
  let mayRefuseEarly = options.keepGoing !== true;
  let lineCount = 0;
  try {
    for await (const chunk of chunks) {
      for (const row of chunk.rows) {
        // Stop at once: an overlong line may never end, and no earlier record is known to be complete.
        if (row.isPartial && options.keepGoing !== true)
          throw new RingfoldError('INVALID_ARGUMENT', `line ${row.lineNumber}: ${row.problem}`);
        const record = readableRecordOf([row], mapper);
        // Broken JSON is a record of its own.
        const name = record?.text(rowsOf) ?? `\0${row.lineNumber}`;
        if (gatherer.isFullFor(name)) {
          yield* mapRecords(gatherer, mapper, options);
          gatherer.close();
          gatherer = new RowGatherer(split);
        }
        gatherer.add(row, name, record && internalIdOf(record, options));
      }
      lineCount = chunk.lineCount;
      let refusal: ReadItem | undefined;
      if (mayRefuseEarly) {
        // Refuse a bad first record without reading the whole file. The usual cause is a wrong option.
        const { rows, isClosed } = gatherer.beginning;
        [refusal] = await mapper.storedIds.map(rows.length === 0 ? [] : [rows], (first) => [
          mapper.certainRefusalOf(first),
        ]);
        mayRefuseEarly = !isClosed && rows.length < ROWS_PER_CHUNK;
      }
      yield { items: refusal ? [refusal] : [], lineCount: 0 };
      if (refusal) return;
    }
    yield* mapRecords(gatherer, mapper, options);
    yield { items: [], lineCount };
  } finally {
    gatherer.close();
  }
}

/** A refund's row belongs to its order, although it may have an id of its own. */
function internalIdOf(row: MappedRecord, { chosen: { sales } }: MapperOptions): string {
  return sales === undefined || sales.isRefundRow?.(row) ? '' : row.text('internalId');
}

/** Returns undefined for broken JSON, which is refused later, when it is mapped. */
function readableRecordOf(rows: readonly Row[], mapper: RecordMapper): MappedRecord | undefined {
  try {
    return mapper.recordOf(rows);
  } catch (thrown) {
    if (!(thrown instanceof BadLine)) throw thrown;
    return undefined;
  }
}

async function* mapRecords(
  gatherer: RowGatherer,
  mapper: RecordMapper,
  { chosen }: MapperOptions,
): AsyncGenerator<ReadLines> {
  const open = recordAmountsOf(chosen.mapping)
    .filter(({ per }) => per === undefined)
    .flatMap((value) => [...(value.times === undefined ? [value.amount] : []), ...termsOf(value)]);
  const evidence = new AmountEvidence(open);
  for (const records of open.length === 0 ? [] : chunksOf(gatherer)) {
    for (const { rows } of records) {
      const record = rows.length > 1 ? readableRecordOf(rows, mapper) : undefined;
      if (record !== undefined) evidence.add(record);
    }
    // Yield an empty chunk, so that the import can be stopped during this pass.
    yield { items: [], lineCount: 0 };
  }
  for (const records of chunksOf(gatherer)) {
    const items: ReadItem[] = await mapper.storedIds.map(records, (record) =>
      mapper.itemsOf(record, (column) => evidence.perOf(column)),
    );
    yield { items, lineCount: records.at(-1)!.rows[0]!.lineNumber };
    await setImmediate();
  }
}

function* chunksOf(gatherer: RowGatherer): Generator<GatheredRecord[]> {
  let records: GatheredRecord[] = [];
  let rowCount = 0;
  for (const record of gatherer.records()) {
    records.push(record);
    rowCount += record.rows.length;
    if (rowCount < ROWS_PER_CHUNK) continue;
    yield records;
    records = [];
    rowCount = 0;
  }
  if (records.length > 0) yield records;
}
