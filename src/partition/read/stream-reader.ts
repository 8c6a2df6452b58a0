import { decodeCommit } from '../../codec/rows.js';
import type { ReadBatch, ReadRequest, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { headOf, type StreamHead } from '../../core/stream/records.js';
import type { RowHold } from '../../ports/remote-rows.js';
import type { ByteRange, Row } from '../../ports/storage.js';
import type { TimeSlice } from '../../ports/time-slice.js';
import { notRetained, stateBefore } from '../retention/truncated-states.js';
import { type CustomerAddress, parseStreamKey } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import type { RowReader } from '../rows/row-reader.js';
import { messageSizeBytes } from './message-size.js';
import { recordedEvent } from './recorded-event.js';

/** Commits read from the store at a time, and about the size of a batch's message. */
const ROWS_PER_BATCH = 128;
const ROWS_PER_READ = 16;
const BATCH_BYTES_MAX = 256 * 1024;
/** Rows of this size can hold hundreds of events, so a call decodes them in a step of the scheduler. */
const STEP_BYTES_MIN = 4 * 1024;
/** A read of up to this many events from the start of a commit needs no scan. */
const KEYED_EVENTS_MAX = 64;

/** Shares the node between a call's read and other work. */
export interface ReadPace {
  readonly slice: TimeSlice;
  scan(read: () => Promise<readonly Row[]>): Promise<readonly Row[]>;
}

/**
 * The events of one stream in batches, as of the call: what is appended later is not sent. No iterator is held between
 * batches.
 *
 * @throws INVALID_ARGUMENT for a revision that was not retained, CUSTOMER_REMOVED when the stream is removed or
 * truncated meanwhile, STORAGE_DAMAGED when a commit is missing
 */
export async function* readStream(
  source: RowReader,
  address: CustomerAddress,
  head: StreamHead,
  request: ReadRequest,
  pace?: ReadPace,
): AsyncGenerator<ReadBatch> {
  await withRows(source, () => checkRetained(source, address, head, request));
  const reverse = request.direction === 'backwards';
  const { lastRevision } = head;
  let next = firstRevision(request, head);
  let left = Math.min(request.limit, countUpTo(request, next));
  if (left <= 0 || next < head.firstRevision || next > lastRevision) yield { events: [], lastRevision };
  let rowsMax = ROWS_PER_BATCH;
  while (left > 0 && next >= head.firstRevision && next <= head.lastRevision) {
    const [low, high] = revisionsFrom(next, left, reverse, head);
    const keyed = keyedEvents(source, address, head, low, high);
    let events: Iterable<RecordedEvent> | undefined = reverse ? keyed?.reverse() : keyed;
    if (events === undefined) {
      const range = await rangeFrom(source, address, head, next, reverse);
      const read = () => readRows(source, range, reverse, Math.min(left, rowsMax));
      const rows = await (pace?.scan(read) ?? read());
      if (pace !== undefined && sizeBytesOf(rows) >= STEP_BYTES_MIN) await pace.slice.next();
      events = eventsOf(rows, next, reverse);
      rowsMax = rowsPerBatchLike(rows);
    }
    const batch = firstOf(events, left);
    await withRows(source, () => checkNoGap(batch, next, source, address, head, reverse));
    yield { events: batch, lastRevision };
    left -= batch.length;
    next = batch.at(-1)!.revision + (reverse ? -1 : 1);
  }
}

/** Returns the lowest and the highest of the next `count` revisions. */
function revisionsFrom(next: number, count: number, reverse: boolean, head: StreamHead): [number, number] {
  return reverse ? [next - count + 1, next] : [next, Math.min(next + count - 1, head.lastRevision)];
}

/** For a slow disk: expects the commits that `readStream` reads by their keys. */
export function expectRead(
  source: RowReader,
  address: CustomerAddress,
  head: StreamHead,
  request: ReadRequest,
  hold: RowHold,
): void {
  const next = firstRevision(request, head);
  const count = Math.min(request.limit, countUpTo(request, next));
  const [low, high] = revisionsFrom(next, count, request.direction === 'backwards', head);
  expectKeyedEvents(source, address, head, low, high, hold);
}

/** For a slow disk: expects the commits that `keyedEvents` reads. */
export function expectKeyedEvents(
  source: RowReader,
  address: CustomerAddress,
  head: StreamHead,
  fromRevision: number,
  lastRevision: number,
  hold: RowHold,
): void {
  const start = Math.max(fromRevision, head.firstRevision);
  if (lastRevision - start < KEYED_EVENTS_MAX)
    expectCommits(source, address, head, start, lastRevision, hold);
}

/**
 * For a slow disk: expects the commit that begins at a revision, and then the next ones. It asks for every later revision,
 * because an absent key costs no read of the disk, and following the commits would take a turn for each.
 */
export function expectCommits(
  source: RowReader,
  address: CustomerAddress,
  { aggregateType }: StreamHead,
  fromRevision: number,
  lastRevision: number,
  hold: RowHold,
): void {
  if (fromRevision > lastRevision) return;
  const keyOf = (revision: number) => source.keys.commit(address, aggregateType, revision);
  const firstKey = keyOf(fromRevision);
  const first = hold.add(firstKey) ? source.get(firstKey) : undefined;
  if (first === undefined) return;
  const next = fromRevision + decodeCommit(first).events.length;
  const last = Math.min(lastRevision, next + KEYED_EVENTS_MAX - 1);
  for (let revision = next; revision <= last; revision++) hold.add(keyOf(revision));
}

/** A read skips removed revisions, but is refused if it asks for truncated ones. */
function checkRetained(
  source: RowReader,
  address: CustomerAddress,
  head: StreamHead,
  { direction, fromRevision, toRevision }: ReadRequest,
): void {
  // A caller who has read backwards to the first event may ask for the next page.
  const isAtEnd = direction === 'backwards' && fromRevision === head.firstRevision - 1;
  const asked = Math.min(
    isAtEnd ? head.firstRevision : (fromRevision ?? head.firstRevision),
    toRevision ?? head.firstRevision,
  );
  if (asked >= head.firstRevision || stateBefore(source, address, head) === undefined) return;
  throw notRetained(address.customerId, head.aggregateType, `revision ${asked}`, head.firstRevision);
}

function firstRevision({ direction, fromRevision }: ReadRequest, head: StreamHead): number {
  if (direction === 'backwards') return Math.min(fromRevision ?? head.lastRevision, head.lastRevision);
  return Math.max(fromRevision ?? head.firstRevision, head.firstRevision);
}

/** Returns the number of revisions from `first` to the request's `toRevision`, inclusive. */
function countUpTo({ direction, toRevision }: ReadRequest, first: number): number {
  if (toRevision === undefined) return Number.POSITIVE_INFINITY;
  return direction === 'backwards' ? first - toRevision + 1 : toRevision - first + 1;
}

/**
 * A range of a stream's events, read by the keys of their commits. That takes a fraction of the time of a scan, which
 * needs the thread pool. Undefined if they are too many or too large, or if no commit begins at one of the keys.
 */
export function keyedEvents(
  source: RowReader,
  address: CustomerAddress,
  head: StreamHead,
  fromRevision: number,
  lastRevision: number,
): RecordedEvent[] | undefined {
  const { aggregateType } = head;
  const start = Math.max(fromRevision, head.firstRevision);
  if (source.remote !== undefined || lastRevision - start >= KEYED_EVENTS_MAX) return undefined;
  const { customerId } = address;
  const key = source.keys.commit(address, aggregateType, start);
  const events: RecordedEvent[] = [];
  for (let sizeBytes = 0; start + events.length <= lastRevision;) {
    const firstRevision = start + events.length;
    source.keys.moveCommit(key, firstRevision);
    const row = sizeBytes < BATCH_BYTES_MAX ? source.get(key) : undefined;
    if (row === undefined) return undefined;
    sizeBytes += row.length;
    const placed = { customerId, aggregateType, firstRevision, commit: decodeCommit(row) };
    const count = Math.min(placed.commit.events.length, lastRevision - firstRevision + 1);
    if (count === 0) return undefined;
    for (let at = 0; at < count; at++) events.push(recordedEvent(placed, at));
  }
  return events;
}

async function rangeFrom(
  source: RowReader,
  address: CustomerAddress,
  head: StreamHead,
  next: number,
  reverse: boolean,
): Promise<ByteRange> {
  const { keys } = source;
  const upToNext = keys.commits(address, head.aggregateType, head.firstRevision, next + 1);
  if (reverse) return upToNext;
  // Find the commit that holds `next`. The stream's first revision needs no search, because a commit begins there.
  const holder = next === head.firstRevision ? undefined : await lastRowKey(source, upToNext);
  const start = holder ?? keys.commit(address, head.aggregateType, next);
  return { start, end: keys.commit(address, head.aggregateType, head.lastRevision + 1) };
}

/**
 * Returns the last key of a range. If the range ends just after a revision, that is the key of the commit that holds
 * it.
 */
export async function lastRowKey(
  source: Pick<RowReader, 'scan'>,
  range: ByteRange,
): Promise<Uint8Array | undefined> {
  const scan = source.scan(range, { reverse: true, limit: 1 });
  try {
    return (await scan.next(1))[0]?.key;
  } finally {
    await scan.close();
  }
}

async function readRows(
  source: RowReader,
  range: ByteRange,
  reverse: boolean,
  rowsMax: number,
): Promise<Row[]> {
  // Without a limit, a scan on PostgreSQL reads ahead.
  const scan = source.scan(range, rowsMax < ROWS_PER_READ ? { reverse, limit: rowsMax } : { reverse });
  try {
    const rows: Row[] = [];
    let sizeBytes = 0;
    while (rows.length < rowsMax && sizeBytes < BATCH_BYTES_MAX) {
      const some = await scan.next(Math.min(ROWS_PER_READ, rowsMax - rows.length));
      if (some.length === 0) break;
      rows.push(...some);
      sizeBytes += sizeBytesOf(some);
    }
    return rows;
  } finally {
    await scan.close();
  }
}

function sizeBytesOf(rows: readonly Row[]): number {
  return rows.reduce((sum, row) => sum + row.value.length, 0);
}

/** Returns how many commits of this size fill a batch. Further ones would be dropped, and read again for the next. */
function rowsPerBatchLike(rows: readonly Row[]): number {
  return Math.min(ROWS_PER_BATCH, Math.ceil((BATCH_BYTES_MAX * rows.length) / (sizeBytesOf(rows) || 1)));
}

/** Decodes each row only when its events are needed, because small events fill a message with a few of the rows. */
function* eventsOf(rows: readonly Row[], next: number, reverse: boolean): Iterable<RecordedEvent> {
  for (const row of rows) {
    const { customerId, aggregateType, firstRevision } = parseStreamKey(row.key)!;
    const commit = decodeCommit(row.value);
    const placed = { customerId, aggregateType, firstRevision, commit };
    const events = commit.events.map((_, at) => recordedEvent(placed, at));
    if (reverse) events.reverse();
    yield* events.filter(({ revision }) => (reverse ? revision <= next : revision >= next));
  }
}

/** Returns the first events that fill a message, and at least one. */
function firstOf(events: Iterable<RecordedEvent>, countMax: number): readonly RecordedEvent[] {
  const batch: RecordedEvent[] = [];
  let sizeBytes = 0;
  for (const event of events) {
    sizeBytes += messageSizeBytes(event);
    if (batch.push(event) >= countMax || sizeBytes >= BATCH_BYTES_MAX) break;
  }
  return batch;
}

function checkNoGap(
  batch: readonly RecordedEvent[],
  next: number,
  source: RowReader,
  address: CustomerAddress,
  head: StreamHead,
  reverse: boolean,
): void {
  const step = reverse ? -1 : 1;
  const gapAt = batch.findIndex((event, at) => event.revision !== next + at * step);
  if (gapAt === -1 && batch.length > 0) return;
  const missing = gapAt === -1 ? next : next + gapAt * step;
  const stream = `the ${head.aggregateType} stream of customer ${JSON.stringify(address.customerId)}`;
  const now = headOf(source.customer(address), head.aggregateType);
  if (now === undefined || now.firstRevision > missing) {
    const what = now !== undefined && stateBefore(source, address, now) !== undefined ? 'cut' : 'removed';
    throw new RingfoldError('CUSTOMER_REMOVED', `${stream} was ${what} while it was being read`);
  }
  throw new RingfoldError('STORAGE_DAMAGED', `revision ${missing} of ${stream} is missing from the store`, {
    details: { revision: missing },
  });
}
