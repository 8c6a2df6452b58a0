import { encodeCursor } from '../../src/codec/checkpoint.js';
import { encodeCommit, encodeTombstone } from '../../src/codec/rows.js';
import { indexBaseAfter, type Origin, originsAfterRestore } from '../../src/core/cluster/restore-origins.js';
import { customerHash } from '../../src/core/hash.js';
import { equalKeyRanges, type KeyRange } from '../../src/core/key-range.js';
import { PartitionMap } from '../../src/core/partition-map.js';
import type { Cursor } from '../../src/core/stream/cursor.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import { reindexRow } from '../../src/partition/backup/reindex-row.js';
import { Tail } from '../../src/partition/feed/commit-tail.js';
import type { Feed } from '../../src/partition/feed/feed.js';
import { customerAddress, SlotKeys } from '../../src/partition/rows/keys.js';
import type { Storage } from '../../src/ports/storage.js';
import { type FeedRows, feedOver } from '../support/feed-over.js';
import { SortedStore } from '../support/sorted-store.js';

interface StoredRow {
  kind: 'commit' | 'tombstone';
  hash: number;
  key: Buffer;
  value: Uint8Array;
}

interface Log {
  readonly range: KeyRange;
  readonly restoredAtIndex: number;
  readonly tail: Tail;
  index: number;
}

export const KEYS = new SlotKeys(0);
const EVENT = { type: 'noted', version: 1, data: NO_BYTES, metadata: NO_BYTES, occurredAtMs: 0 };
/** Only this aggregate is ever removed. */
export const REMOVABLE = 'customer';

/** The rows and logs of a cluster without its nodes; the feeds are real. */
export class FakeRestoredCluster {
  readonly clusterId: string;
  readonly map: PartitionMap;
  readonly origins: readonly Origin[];
  /** By `customer aggregate`: the revisions from `first` to before `end` are stored. */
  readonly streams: Map<string, { first: number; end: number }>;
  private readonly rows = new Map<string, StoredRow>();
  private readonly logs: Log[];
  private readonly indexBase: number;

  constructor(partitions: number, tailBytes: number, source?: FakeRestoredCluster) {
    this.clusterId = `${source?.clusterId ?? ''}c`;
    this.map = new PartitionMap(equalKeyRanges(partitions));
    this.origins = source === undefined ? [] : originsAfterRestore(source.origin, source.origins);
    this.indexBase = source === undefined ? 0 : indexBaseAfter(source.origin);
    this.streams = structuredClone(source?.streams ?? new Map());
    this.logs = this.map.ranges.map((range, number) => {
      const index = source === undefined ? 0 : 2 + number;
      return { range, restoredAtIndex: index, index, tail: new Tail(tailBytes, index) };
    });
    for (const row of source?.rows.values() ?? [])
      this.put({ ...row, value: reindexRow(row, this.logOf(row.hash).index, source!.indexBase) });
  }

  /** One entry for all the aggregates. */
  write(customerId: string, aggregateTypes: readonly string[], count: number): void {
    const hash = customerHash('', customerId);
    const log = this.logOf(hash);
    const index = ++log.index;
    for (const aggregateType of aggregateTypes) {
      const { first = 0, end = 0 } = this.streams.get(`${customerId} ${aggregateType}`) ?? {};
      this.streams.set(`${customerId} ${aggregateType}`, { first, end: end + count });
      const events = Array(count).fill(EVENT);
      const value = encodeCommit({ index, recordedAtMs: 1, appendId: NO_BYTES, actor: '', events });
      const key = KEYS.commit(customerAddress('', customerId, hash), aggregateType, end);
      this.put({ kind: 'commit', hash, key, value });
      log.tail.append({ customerId, aggregateType, firstRevision: end, index, row: value });
    }
  }

  /** @param isFromLedger as a restore does it, before anybody reads */
  remove(customerId: string, isFromLedger = false): void {
    const stream = this.streams.get(`${customerId} ${REMOVABLE}`);
    if (stream === undefined || stream.first === stream.end) return;
    stream.first = stream.end;
    const hash = customerHash('', customerId);
    const log = this.logOf(hash);
    const index = isFromLedger ? 0 : ++log.index;
    const customerDigest = Buffer.from(customerId.padEnd(16));
    const removed = { aggregateType: REMOVABLE, lastRevision: stream.end - 1, lastRecordedAtMs: 1 };
    const value = encodeTombstone({ streams: [{ ...removed, index }] });
    const row = { kind: 'tombstone', hash, key: KEYS.tombstone(hash, customerDigest), value } as const;
    this.put(isFromLedger ? { ...row, value: reindexRow(row, log.restoredAtIndex, 0) } : row);
    const removal = { ...removed, customerId, customerHash: hash, customerDigest };
    if (!isFromLedger) log.tail.remove({ index, removals: [removal] });
  }

  async storage(): Promise<Storage> {
    const store = new SortedStore();
    await store.open();
    const batch = store.batch();
    for (const { key, value } of this.rows.values()) batch.put(key, value);
    await batch.write();
    return store as unknown as Storage;
  }

  async feed(partition: number, cursor: Cursor, removals: boolean): Promise<Feed> {
    const log = this.logs[partition]!;
    const storage = await this.storage();
    const source: FeedRows = {
      partition,
      scan: (range, options) => storage.scan(range, options),
      keys: Object.assign(new SlotKeys(0), { range: log.range }),
      tail: log.tail,
      get appliedIndex() {
        return log.index;
      },
      encodeCursor,
      firstRevisionOf: (customerId: string, type: string) => this.streams.get(`${customerId} ${type}`)?.first,
    };
    return feedOver(source, { aggregateTypes: new Set(), eventTypes: new Set(), removals }, cursor);
  }

  private get origin(): Origin {
    const { clusterId, indexBase, logs } = this;
    const parts = logs.map(({ range, index, restoredAtIndex }, partition) => ({
      ...range,
      partition,
      index,
      restoredAtIndex,
      marks: [],
    }));
    return { clusterId, indexBase, foundedPartitionCount: logs.length, takenAtMs: 0, restoredAtMs: 0, parts };
  }

  private logOf(hash: number): Log {
    return this.logs[this.map.numberOf(hash)]!;
  }

  private put(row: StoredRow): void {
    this.rows.set(row.key.toString('hex'), row);
  }
}
