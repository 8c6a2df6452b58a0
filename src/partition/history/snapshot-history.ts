import { decodeRange } from '../../codec/replica-rows.js';
import {
  decodeApplied,
  decodeCommit,
  decodeCustomerRecord,
  decodeFoldedState,
  decodeStoredValue,
  decodeTombstone,
  indexOfCommit,
} from '../../codec/rows.js';
import { exportCodec } from '../../codec/wire/history.js';
import { CUSTOMER } from '../../core/access/caller.js';
import type { SnapshotMoment, SnapshotPiece, SnapshotRequest } from '../../core/cluster-admin.js';
import type { CustomerHistory, EarlierState, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import {
  IDENTITY_AGGREGATE,
  LINK_EVENTS,
  SUPPRESSION_AGGREGATES,
  WITHDRAWAL_EVENT,
  WRITE_KEYS_AGGREGATE,
} from '../../core/reserved-names.js';
import {
  type CustomerRecord,
  headOf,
  removedValueVersion,
  writtenAtIndex,
} from '../../core/stream/records.js';
import type { MarkedPosition } from '../../core/stream/term-marks.js';
import { asBuffer, NO_BYTES } from '../../lib/binary/bytes.js';
import type { Cancel } from '../../ports/clock.js';
import type { Digest } from '../../ports/digest.js';
import { isNewSince } from '../backup/select-backup-rows.js';
import type { PartitionScope, Row, RowScan } from '../partition-scope.js';
import { recordedEvent } from '../read/recorded-event.js';
import {
  type CustomerAddress,
  customerAddress,
  customerDigest,
  hashOf,
  parseCustomerKey,
  parseDigestKey,
  parseStreamKey,
  type RowKind,
  type SlotKeys,
} from '../rows/keys.js';
import { movedOn } from '../split/moved-customer-error.js';
import {
  ChunkBuilder,
  type HistorySource,
  removalsOf,
  removedAppendsOf,
  removedHistories,
} from './export-history.js';

/**
 * A snapshot is sent in chunks of about this size. They are small, because other requests wait while one is encoded.
 */
const CHUNK_BYTES_MAX = 64 * 1024;
const ROWS_PER_PAGE = 256;
const WITHDRAWN_BYTES = Buffer.from(WITHDRAWAL_EVENT);
const LINK_BYTES = LINK_EVENTS.map((type) => Buffer.from(type));
/** The streams of hidden customers that a list of removals needs whole. */
const LISTED_AGGREGATES = [...SUPPRESSION_AGGREGATES, WRITE_KEYS_AGGREGATE];
/**
 * Time for which the caller reads nothing from a snapshot. Past this limit, the snapshot ends with `UNAVAILABLE`.
 * While a snapshot is open, the store keeps everything deleted since, including the rows of removed customers.
 */
const SNAPSHOT_PAUSE_MS_MAX = 60_000;

/**
 * Yields the stored data of the partition's customers as of one moment. With `since`, it yields only the later events
 * and removals, and every value. Unchanged values come without their bytes.
 */
export async function* snapshotHistories(
  scope: PartitionScope,
  digest: Digest,
  { since, removalsOnly, withSuppressions = false }: SnapshotRequest,
): AsyncGenerator<SnapshotPiece> {
  const { clock, partition } = scope;
  const source = { partition, rows: scope, digest };
  const { moment, rows } = await openMoment(scope, since);
  let isAbandoned = false;
  const abandon = () => {
    isAbandoned = true;
    void rows.close();
  };
  let cancel: Cancel = () => undefined;
  try {
    for await (const chunk of removalsOnly
      ? removalChunks(source, rows, moment, withSuppressions)
      : chunksOf(source, rows, moment, since)) {
      cancel = clock.schedule(SNAPSHOT_PAUSE_MS_MAX, abandon);
      yield chunk;
      cancel();
      if (isAbandoned) {
        const message = `nothing of the snapshot was taken for ${SNAPSHOT_PAUSE_MS_MAX / 1000} s, so it was given up; begin it anew`;
        throw new RingfoldError('UNAVAILABLE', message);
      }
    }
  } finally {
    cancel();
    await rows.close();
  }
}

/** The rows of one moment, each kind in the order of its keys. */
class MomentRows {
  readonly customers: ScanCursor;
  readonly commits: ScanCursor;
  readonly values: ScanCursor;
  readonly tombstones: ScanCursor;
  readonly cuts: ScanCursor;

  constructor(scope: PartitionScope) {
    const { keys, range } = scope;
    const open = (kind: RowKind) =>
      new ScanCursor(scope.scan(keys.ofHashes(kind, range), { isOfOneMoment: true }), keys);
    this.customers = open('customer');
    this.commits = open('commit');
    this.values = open('value');
    this.tombstones = open('tombstone');
    this.cuts = open('cut');
  }

  async close(): Promise<void> {
    const { customers, commits, values, tombstones, cuts } = this;
    await Promise.all([customers, commits, values, tombstones, cuts].map((cursor) => cursor.close()));
  }
}

/**
 * Opens the scans between two batches, so that all see the store at the same applied index.
 * @throws UNAVAILABLE while the rows do not have a split that is applied
 */
async function openMoment(
  scope: PartitionScope,
  since: MarkedPosition | undefined,
): Promise<{ moment: SnapshotMoment; rows: MomentRows }> {
  const { keys, range } = scope;
  let opened: { moment: SnapshotMoment; rows: MomentRows } | undefined;
  try {
    await scope.write(() => {
      const applied = scope.get(keys.applied());
      const { index } = applied === undefined ? { index: 0 } : decodeApplied(applied);
      if (since !== undefined && (since.index > index || !scope.marks.has(since)))
        throw notOfThisHistory(scope.partition);
      const row = scope.get(keys.rangeRow());
      const { start, end } = row === undefined ? range : decodeRange(row);
      if (end !== range.end) throw movedOn();
      const moment = { start, end, index, mark: scope.marks.at(index), takenAtMs: scope.clock.nowMs() };
      opened = { moment, rows: new MomentRows(scope) };
    });
  } catch (thrown) {
    await opened?.rows.close();
    throw thrown;
  }
  return opened!;
}

export function notOfThisHistory(partition: number): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `partition ${partition} does not know the position of the earlier snapshot: its data was restored from a copy since ` +
      'then, or is that of another cluster. Take a whole snapshot',
    { details: { partition, unknownPosition: true } },
  );
}

async function* chunksOf(
  source: HistorySource,
  rows: MomentRows,
  moment: SnapshotMoment,
  since: MarkedPosition | undefined,
): AsyncGenerator<SnapshotPiece> {
  const sinceIndex = since?.index ?? -1;
  const chunks = new CountedChunks(source, moment.start);
  yield { moment, ...chunks.take() };
  for (;;) {
    const [customer, tombstone] = [await rows.customers.peek(), await rows.tombstones.peek()];
    if (customer === undefined && tombstone === undefined) break;
    const hash = Math.min(
      ...[customer, tombstone].flatMap((row) => (row === undefined ? [] : [hashOf(row.key)])),
    );
    const customers = (await rows.customers.ofHash(hash)).map((row) => placedRecord(source, row));
    const removed = (await rows.tombstones.ofHash(hash))
      .filter((row) => isNewSince(decodeTombstone(row.value), sinceIndex) || hasRevivedValues(row, customers))
      .map((row) => removedCustomer(source, row, customers));

    chunks.lastHash = hash;
    // A customer's removals come before what was appended since.
    for (const { history } of removed)
      if (history.removals.length > 0 || history.removedValueVersion) chunks.add(history);
    for (const customer of customers) {
      const isKnown = sinceIndex >= 0 && removed.every(({ alive }) => alive?.address !== customer.address);
      if (isKnown) continue;
      const earlierStates = await earlierStatesOf(rows, customer);
      if (earlierStates.length > 0) chunks.add({ ...nameOf(source, customer), earlierStates });
    }
    for (const customer of customers) {
      if (customer.record.values.length > 0)
        for await (const page of rows.values.ofCustomer(customer.path)) {
          for (const row of page) {
            chunks.addValue(customer, row, sinceIndex);
            if (chunks.isFull) yield chunks.take();
          }
        }
      for await (const page of rows.commits.ofCustomer(customer.path)) {
        for (const row of page) {
          if (indexOfCommit(row.value) <= sinceIndex) continue;
          chunks.addEvents(eventsOf(customer, row));
          if (chunks.isFull) yield chunks.take();
        }
      }
    }
    // Append ids are read as they are now. That includes ids whose events were removed since the moment, and those must
    // come after the events.
    for (const { history, row, alive } of removed) {
      for await (const removedAppends of removedAppendsOf(source, row, alive, moment.index)) {
        chunks.add({ ...history, removals: [], removedAppends, removedValueVersion: undefined });
        if (chunks.isFull) yield chunks.take();
      }
    }
  }
  if (!chunks.isEmpty) yield chunks.take();
}

/** The removals as they are now, which is safe because none is ever taken back. */
async function* removalChunks(
  source: HistorySource,
  rows: MomentRows,
  moment: SnapshotMoment,
  withSuppressions: boolean,
): AsyncGenerator<SnapshotPiece> {
  const chunks = new CountedChunks(source, moment.start);
  const { tombstones } = rows;
  yield { moment, ...(withSuppressions && { hasSuppressions: true, hasOptOuts: true }), ...chunks.take() };
  for (let row = await tombstones.next(); row !== undefined; row = await tombstones.next()) {
    if (withSuppressions) yield* suppressionChunks(source, rows, hashOf(row.key), chunks);
    chunks.lastHash = hashOf(row.key);
    const tombstone = decodeTombstone(row.value);
    const removedVersion = removedValueVersion(tombstone) || undefined;
    let { redactions } = tombstone;
    for await (const history of removedHistories(source, row)) {
      chunks.add({ ...history, removedValueVersion: removedVersion, ...(redactions && { redactions }) });
      redactions = undefined;
      if (chunks.isFull) yield chunks.take();
    }
  }
  if (withSuppressions) yield* suppressionChunks(source, rows, moment.end, chunks);
  if (!chunks.isEmpty) yield chunks.take();
}

/** Adds the suppressions, write keys, withdrawals and links of the customers below a hash, and yields the chunks that fill up. */
async function* suppressionChunks(
  source: HistorySource,
  { customers, commits }: MomentRows,
  endHash: number,
  chunks: CountedChunks,
): AsyncGenerator<SnapshotPiece> {
  for (let row = await customers.peek(); row && hashOf(row.key) < endHash; row = await customers.peek()) {
    await customers.next();
    const customer = placedRecord(source, row);
    const isListed = customer.record.streams.some((one) => LISTED_AGGREGATES.includes(one.aggregateType));
    for await (const page of commits.ofCustomer(customer.path)) {
      for (const commit of page) {
        const value = asBuffer(commit.value);
        if (!isListed && !value.includes(WITHDRAWN_BYTES) && !LINK_BYTES.some((type) => value.includes(type)))
          continue;
        const events = eventsOf(customer, commit).filter(isListedEvent);
        if (events.length === 0) continue;
        chunks.lastHash = customer.address.hash;
        chunks.addEvents(events);
        if (chunks.isFull) yield chunks.take();
      }
    }
  }
}

function isListedEvent({ aggregateType, type }: RecordedEvent): boolean {
  if (aggregateType === IDENTITY_AGGREGATE) return LINK_EVENTS.includes(type);
  return aggregateType === CUSTOMER ? type === WITHDRAWAL_EVENT : LISTED_AGGREGATES.includes(aggregateType);
}

interface PlacedRecord {
  address: CustomerAddress;
  path: Uint8Array;
  record: CustomerRecord;
}

function placedRecord({ rows }: HistorySource, { key, value }: Row): PlacedRecord {
  const { space, customerId } = parseCustomerKey(key)!;
  const path = rows.keys.afterSlot(key);
  return {
    address: customerAddress(space, customerId, hashOf(key)),
    path,
    record: decodeCustomerRecord(value),
  };
}

interface RemovedCustomer {
  row: Row;
  history: CustomerHistory;
  /** Set if the customer was removed only in part, or has come back. */
  alive: { address: CustomerAddress; streams: CustomerRecord['streams'] } | undefined;
}

function removedCustomer(
  { digest: digestOf }: HistorySource,
  row: Row,
  customers: readonly PlacedRecord[],
): RemovedCustomer {
  const { hash, customerDigest: digest } = parseDigestKey(row.key);
  const alive = customers.find(
    ({ address: { space, customerId } }) =>
      Buffer.compare(customerDigest(digestOf, space, customerId), digest) === 0,
  );
  // A reader drops all values up to this version, so it must stay below those that were brought back since.
  const belowLiving = (alive?.record.values ?? []).map(({ version }) => version - 1);
  return {
    row,
    history: {
      customerId: alive?.address.customerId ?? '',
      customerHash: hash,
      customerDigest: digest,
      removals: removalsOf(row),
      removedAppends: [],
      events: [],
      removedValueVersion:
        Math.min(removedValueVersion(decodeTombstone(row.value)), ...belowLiving) || undefined,
    },
    alive: alive && { address: alive.address, streams: alive.record.streams },
  };
}

function nameOf({ digest }: HistorySource, { address }: PlacedRecord): CustomerHistory {
  const { space, customerId, hash } = address;
  return {
    customerId,
    customerHash: hash,
    customerDigest: customerDigest(digest, space, customerId),
    removals: [],
    removedAppends: [],
    events: [],
  };
}

async function earlierStatesOf(rows: MomentRows, { record, path }: PlacedRecord): Promise<EarlierState[]> {
  const states: EarlierState[] = [];
  if (record.streams.every(({ firstRevision }) => firstRevision === 0)) return states;
  for await (const page of rows.cuts.ofCustomer(path)) {
    for (const row of page) {
      const { aggregateType } = parseStreamKey(row.key)!;
      const { revision, recordedAtMs, stateVersion, state } = decodeFoldedState(row.value);
      // The state of a removed stream stays on disk for a while.
      if (headOf(record, aggregateType)?.firstRevision !== revision + 1) continue;
      states.push({ aggregateType, revision, recordedAtMs, stateVersion, state });
    }
  }
  return states;
}

function hasRevivedValues({ value }: Row, customers: readonly PlacedRecord[]): boolean {
  const removedVersion = removedValueVersion(decodeTombstone(value));
  return customers.some(({ record }) => record.values.some(({ version }) => version <= removedVersion));
}

function eventsOf({ record }: PlacedRecord, row: Row): readonly RecordedEvent[] {
  const key = parseStreamKey(row.key)!;
  const head = headOf(record, key.aggregateType);
  // Rows of removed streams stay on disk for a while.
  if (head === undefined || key.firstRevision < head.firstRevision) return [];
  const commit = decodeCommit(row.value);
  return commit.events.map((_, at) => recordedEvent({ commit, ...key }, at));
}

/** Encodes chunks, and counts what is in them. */
class CountedChunks {
  private readonly chunks: ChunkBuilder;
  private firstHash: number;
  lastHash: number;
  private counts = { events: 0, values: 0, removals: 0 };

  constructor({ digest }: HistorySource, start: number) {
    this.chunks = new ChunkBuilder(digest, CHUNK_BYTES_MAX);
    this.firstHash = start;
    this.lastHash = start;
  }

  get isFull(): boolean {
    return this.chunks.isFull;
  }

  get isEmpty(): boolean {
    return this.chunks.isEmpty;
  }

  add(history: CustomerHistory): void {
    this.chunks.add(history);
    this.counts.removals += history.removals.length;
  }

  addEvents(events: readonly RecordedEvent[]): void {
    this.chunks.addEvents(events);
    this.counts.events += events.length;
  }

  addValue({ address: { customerId }, record }: PlacedRecord, row: Row, sinceIndex: number): void {
    const { aggregateType: name } = parseStreamKey(row.key)!;
    const stored = decodeStoredValue(row.value);
    // The row of a removed value stays on disk for a while.
    if (!record.values.some((head) => head.name === name && head.version === stored.version)) return;
    const { version, expiresAtMs } = stored;
    // A reader searches an earlier snapshot for the bytes only if the version is not above that snapshot's index.
    const isKnown = Math.max(writtenAtIndex(stored), version) <= sinceIndex;
    this.chunks.addValue({
      name,
      customerId,
      version,
      expiresAtMs,
      value: isKnown ? NO_BYTES : stored.value,
    });
    this.counts.values++;
  }

  take(): Omit<SnapshotPiece, 'moment'> {
    const { firstHash, lastHash, counts } = this;
    const customers = this.chunks.take();
    const histories = exportCodec.response.encode({ customers, cursor: NO_BYTES });
    [this.firstHash, this.counts] = [lastHash, { events: 0, values: 0, removals: 0 }];
    return { histories, firstHash, lastHash, ...counts };
  }
}

/** The rows of a scan one by one. It holds the moment at which it was opened until it is closed. */
class ScanCursor {
  private readonly scan: RowScan;
  private readonly keys: SlotKeys;
  private page: readonly Row[] = [];
  private at = 0;
  private isAtEnd = false;
  private closed: Promise<void> | undefined;

  constructor(scan: RowScan, keys: SlotKeys) {
    this.scan = scan;
    this.keys = keys;
  }

  async peek(): Promise<Row | undefined> {
    if (this.at === this.page.length && !this.isAtEnd) {
      this.page = await this.scan.next(ROWS_PER_PAGE);
      this.at = 0;
      this.isAtEnd = this.page.length === 0;
    }
    return this.page[this.at];
  }

  async next(): Promise<Row | undefined> {
    const row = await this.peek();
    if (row !== undefined) this.at++;
    return row;
  }

  /** Takes the next rows, for as long as their customers have this hash. */
  async ofHash(hash: number): Promise<readonly Row[]> {
    const rows: Row[] = [];
    for (
      let row = await this.peek();
      row !== undefined && hashOf(row.key) === hash;
      row = await this.peek()
    ) {
      this.at++;
      rows.push(row);
    }
    return rows;
  }

  /** Takes a customer's rows, in pages. It skips the rows of earlier customers, which were removed. */
  async *ofCustomer(path: Uint8Array): AsyncGenerator<readonly Row[]> {
    while ((await this.peek()) !== undefined) {
      const orderAt = (at: number) =>
        Buffer.compare(this.keys.afterSlot(this.page[at]!.key).subarray(0, path.length), path);
      while (this.at < this.page.length && orderAt(this.at) < 0) this.at++;
      const start = this.at;
      while (this.at < this.page.length && orderAt(this.at) === 0) this.at++;
      const isAtNext = this.at < this.page.length;
      if (this.at > start) yield this.page.slice(start, this.at);
      if (isAtNext) return;
    }
  }

  close(): Promise<void> {
    this.closed ??= this.scan.close();
    return this.closed;
  }
}
