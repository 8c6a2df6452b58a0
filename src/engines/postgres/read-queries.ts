/**
 * Reads rows of many partitions in one statement. Each answer has its partition's fence as of the same moment: rows
 * that another owner has written, or that a failover has left, must not be taken for this node's.
 */
import { ROW_KINDS } from '../../partition/rows/row-kinds.js';
import type { SqlQueries } from '../../ports/sql-database.js';
import type { ByteRange, Row } from '../../ports/storage.js';
import type { SchemaLayout } from './schema.js';
import { SqlRows } from './sql-arrays.js';
import { keyInSlot, type RowTable, storedKey, tableOf } from './stored-rows.js';

/** Identifies a partition's state in the database: the mark of its last takeover, and the number of its batches. */
export interface Fence {
  readonly mark: number;
  readonly batchCount: number;
}

export interface KeyRead {
  readonly partition: number;
  /** The key in memory, as `latin1Text` makes it. */
  readonly keyText: string;
}

/** The row that passes this size is the last one of a query's answer. */
const ANSWER_BYTES_MAX = 8 * 1024 * 1024;
const GIVEN_PARTITION = 'given.partition';

/** Returns SQL for the reads' partition. It is a constant if all reads share one, which Citus requires. */
function partitionSql(reads: readonly { partition: number }[]): string {
  const { partition } = reads[0]!;
  return reads.every((read) => read.partition === partition) ? String(partition) : GIVEN_PARTITION;
}

/** Returns each key's value, and the fences by partition. A value is undefined without a row, and null if it did not fit. */
export async function readKeys(
  queries: SqlQueries,
  { schema, isDistributed }: SchemaLayout,
  reads: readonly KeyRead[],
): Promise<{ values: (Uint8Array | undefined | null)[]; fences: Map<number, Fence> }> {
  const given = new SqlRows({ partition: 'integer', key: 'bytea' });
  for (const { partition, keyText } of reads) {
    given.columns.partition.addNumber(partition);
    given.columns.key.addLatin1(storedKey(keyText));
  }
  const partition = isDistributed ? partitionSql(reads) : GIVEN_PARTITION;
  const valueIn = (table: RowTable) =>
    `(select value from ${schema}.${table} where partition = ${partition} and key = given.key)`;
  const fenced = partition === GIVEN_PARTITION ? 'any ($1::integer[])' : partition;
  const parameters: unknown[] = [];
  const rows = await queries.query<[number, Uint8Array | null, number | null, number]>(
    `select n,
       case when sum(length(value)) over (rows unbounded preceding) - length(value) < ${ANSWER_BYTES_MAX} then value end,
       null::bigint, null::bigint
     from (
       select n, case get_byte(key, 0)
         when ${ROW_KINDS.commit} then ${valueIn('commits')}
         when ${ROW_KINDS.customer} then ${valueIn('customers')}
         else ${valueIn('rows')} end as value
       from ${given.toSql(parameters)} offset 0) found where value is not null
     union all
     select partition, null, mark, batch from ${schema}.partitions where partition = ${fenced}`,
    parameters,
    { isReusable: !isDistributed },
  );
  const values = new Array<Uint8Array | undefined | null>(reads.length).fill(undefined);
  const fences = new Map<number, Fence>();
  for (const [number, value, mark, batchCount] of rows) {
    if (mark === null) values[number - 1] = value;
    else fences.set(number, { mark, batchCount });
  }
  return { values, fences };
}

export interface RangeRead {
  readonly partition: number;
  readonly slot: number;
  /** The range of keys as the database stores them. All must be of one row kind. */
  readonly range: ByteRange;
  readonly rowsMax: number;
  readonly isReverse: boolean;
  /** If set, only rows with a higher `log_index` are read. */
  readonly afterIndex: number | undefined;
  /**
   * Set if few rows follow `afterIndex`. The query then selects by log index and sorts, instead of scanning in key
   * order.
   */
  readonly isByIndex: boolean;
}

export interface Page {
  readonly rows: Row[];
  /** The range has no further rows. */
  readonly isLast: boolean;
  /** Undefined if the partition has no row. */
  readonly fence: Fence | undefined;
}

/** The row that passes this size is the last one of its page. */
const PAGE_BYTES_MAX = 512 * 1024;

/** Reads with the same shape can share a statement. */
export function shapeOf({ range, isReverse, afterIndex, isByIndex }: RangeRead): string {
  return `${tableOf(range.start[0]!)} ${isReverse} ${afterIndex !== undefined} ${isByIndex}`;
}

/** Reads one page for each range, in one statement. All reads must have the same `shapeOf`. */
export async function readRanges(
  queries: SqlQueries,
  schema: string,
  reads: readonly RangeRead[],
): Promise<Page[]> {
  const given = new SqlRows({
    partition: 'integer',
    start: 'bytea',
    stop: 'bytea',
    rows_max: 'integer',
    after_index: 'bigint',
  } as const);
  for (const { partition, range, rowsMax, afterIndex } of reads) {
    given.columns.partition.addNumber(partition);
    given.columns.start.addBytes(range.start);
    given.columns.stop.addBytes(range.end);
    given.columns.rows_max.addNumber(rowsMax);
    given.columns.after_index.addNumber(afterIndex);
  }
  const order = `order by key${reads[0]!.isReverse ? ' desc' : ''}`;
  const partition = partitionSql(reads);
  const pageBytesMax = Math.min(PAGE_BYTES_MAX, Math.ceil(ANSWER_BYTES_MAX / reads.length));
  const values: unknown[] = [];
  // A page comes as one value, because the driver spends more on a row than on its bytes.
  const answers = await queries.query<[number, number, number, Uint8Array | null]>(
    `select n, mark, batch, (
       select string_agg(int4send(length(key)) || key || int4send(length(value)) || value, ''::bytea ${order})
       from (
         select key, value, sum(length(value)) over (${order} rows unbounded preceding) as size_bytes
         from (${candidatesSql(schema, partition, reads[0]!)} ${order} limit given.rows_max) candidates) page
       where size_bytes - length(value) < ${pageBytesMax})
     from ${given.toSql(values)} join ${schema}.partitions fence on fence.partition = ${partition}`,
    values,
  );
  const pages = new Array<Page>(reads.length).fill({ rows: [], isLast: true, fence: undefined });
  for (const [n, mark, batchCount, packed] of answers)
    pages[n - 1] = pageOf(reads[n - 1]!, packed, pageBytesMax, { mark, batchCount });
  return pages;
}

function candidatesSql(
  schema: string,
  partition: string,
  { range, afterIndex, isByIndex }: RangeRead,
): string {
  const table = `${schema}.${tableOf(range.start[0]!)}`;
  const inRange = 'key >= given.start and key < given.stop';
  const select = `select key, value from ${table} where partition = ${partition}`;
  if (afterIndex === undefined) return `${select} and ${inRange}`;
  // `offset 0` and `+ 0` force the choice of the SQL index, because the planner cannot estimate how many rows of one
  // partition follow a log index.
  if (isByIndex)
    return `select key, value from (${select} and log_index > given.after_index offset 0) newer where ${inRange}`;
  return `${select} and ${inRange} and log_index + 0 > given.after_index`;
}

function pageOf(
  { slot, rowsMax }: RangeRead,
  packed: Uint8Array | null,
  sizeBytesMax: number,
  fence: Fence,
): Page {
  const rows: Row[] = [];
  const bytes = packed as Buffer | null;
  let sizeBytes = 0;
  for (let at = 0; bytes !== null && at < bytes.length;) {
    const keyEnd = at + 4 + bytes.readUInt32BE(at);
    const key = keyInSlot(bytes.subarray(at + 4, keyEnd), slot);
    at = keyEnd + 4 + bytes.readUInt32BE(keyEnd);
    rows.push({ key, value: bytes.subarray(keyEnd + 4, at) });
    sizeBytes += at - keyEnd - 4;
  }
  return { rows, isLast: rows.length < rowsMax && sizeBytes < sizeBytesMax, fence };
}

export async function readFences(
  queries: SqlQueries,
  schema: string,
  partitions: readonly number[],
): Promise<Map<number, Fence>> {
  const rows = await queries.query<[number, number, number]>(
    `select partition, mark, batch from ${schema}.partitions where partition = any ($1::integer[])`,
    [partitions],
  );
  return new Map(rows.map(([partition, mark, batchCount]) => [partition, { mark, batchCount }]));
}

/** Returns the stored keys of a partition's latest commits. */
export async function readLatestCommitKeys(
  queries: SqlQueries,
  schema: string,
  partition: number,
  count: number,
): Promise<Uint8Array[]> {
  const rows = await queries.query<[Uint8Array]>(
    `select key from ${schema}.commits where partition = $1 order by log_index desc limit $2`,
    [partition, count],
  );
  return rows.map(([key]) => key);
}
