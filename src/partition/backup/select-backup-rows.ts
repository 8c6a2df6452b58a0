import { type CommitOutline, outlineOfCommit } from '../../codec/commit-outline.js';
import { decodeAppendRecord, decodeStoredValue, decodeTombstone } from '../../codec/rows.js';
import type { RowChunk } from '../../core/backup-admin.js';
import { type Tombstone, writtenAtIndex } from '../../core/stream/records.js';
import { type BackupRow, packedSizeBytes, packRows } from './backup-rows.js';
import { LiveRows } from './live-rows.js';
import { RowDigest } from './row-digest.js';

/**
 * A backup's rows are sent in chunks of about this size. A larger chunk would keep other requests waiting while it is
 * sent.
 */
const CHUNK_BYTES = 128 * 1024;
/** A part that has nothing to send reports its progress after reading this many rows, so that the caller waits. */
const ROWS_PER_CHUNK_MAX = 8192;

/**
 * Selects the rows of a part, and takes the digest of all live rows.
 *
 * An incremental part has the commits, values, append ids and tombstones that are new. If a hash has one of these, or has
 * any value, the part also has its tombstones, customer rows and truncations. So a missing customer row means "no values".
 */
export class PartRows {
  readonly digest = new RowDigest();
  firstEventAtMs: number | undefined;
  private readonly live = new LiveRows();
  private readonly sinceIndex: number;
  private firstHash: number;
  private hash: number;
  /** The tombstones, customer rows and truncations of the current hash. They are held until another row needs them. */
  private heads: BackupRow[] = [];
  private sendsHeads = false;
  private chunk = emptyChunk();

  /** @param sinceIndex -1 selects all rows, and Infinity none */
  constructor(start: number, sinceIndex: number) {
    this.firstHash = start;
    this.hash = start;
    this.sinceIndex = sinceIndex;
  }

  get hasFullChunk(): boolean {
    return this.chunk.sizeBytes >= CHUNK_BYTES || this.chunk.rowsRead >= ROWS_PER_CHUNK_MAX;
  }

  /** Takes the stored rows in backup order. */
  add(row: BackupRow): void {
    this.chunk.rowsRead++;
    if (row.hash !== this.hash) {
      this.hash = row.hash;
      this.heads.length = 0;
      this.sendsHeads = false;
    }
    if (!this.live.isLive(row)) return;
    const outline = row.kind === 'commit' ? outlineOfCommit(row.value) : undefined;
    this.digest.add(row, outline?.content);
    if (this.sinceIndex !== Number.POSITIVE_INFINITY) this.select(row, this.count(row, outline));
  }

  takeChunk(): RowChunk {
    const { firstHash, hash: lastHash } = this;
    const { rows, events, values, removals } = this.chunk;
    this.firstHash = lastHash;
    this.chunk = emptyChunk();
    return { kind: 'rows', rows: packRows(rows), firstHash, lastHash, events, values, removals };
  }

  /** Counts the row, and returns whether it is new. */
  private count(row: BackupRow, outline: CommitOutline | undefined): boolean {
    const { chunk, sinceIndex } = this;
    switch (row.kind) {
      case 'tombstone': {
        const tombstone = decodeTombstone(row.value);
        if (!isNewSince(tombstone, sinceIndex)) return false;
        chunk.removals += tombstone.streams.length;
        return true;
      }
      case 'customer':
      case 'cut':
        return sinceIndex < 0;
      case 'value':
        chunk.values++;
        return writtenAtIndex(decodeStoredValue(row.value)) > sinceIndex;
      case 'commit': {
        const { index, eventCount, recordedAtMs } = outline!;
        this.firstEventAtMs = Math.min(this.firstEventAtMs ?? recordedAtMs, recordedAtMs);
        if (index > sinceIndex) chunk.events += eventCount;
        return index > sinceIndex;
      }
      case 'appendId': {
        if (sinceIndex < 0) return true;
        // Index 0 marks an append whose events were removed elsewhere. The age of such a row is unknown, so always
        // include it.
        const { index } = decodeAppendRecord(row.value);
        return index === 0 || index > sinceIndex;
      }
    }
  }

  private select(row: BackupRow, isNew: boolean): void {
    const isHead = row.kind === 'tombstone' || row.kind === 'customer' || row.kind === 'cut';
    if (!this.sendsHeads && (isNew || row.kind === 'value')) {
      this.sendsHeads = true;
      for (const head of this.heads) this.send(head);
    }
    if (isNew || (isHead && this.sendsHeads)) this.send(row);
    else if (isHead) this.heads.push(row);
  }

  private send(row: BackupRow): void {
    this.chunk.rows.push(row);
    this.chunk.sizeBytes += packedSizeBytes(row);
  }
}

function emptyChunk() {
  return { rows: [] as BackupRow[], sizeBytes: 0, rowsRead: 0, events: 0, values: 0, removals: 0 };
}

/** Whether a tombstone has changed since the index. A tombstone without any index is always treated as changed. */
export function isNewSince(
  { streams, cuts = [], redactions = [], customerRemovedIndex = 0 }: Tombstone,
  sinceIndex: number,
): boolean {
  const indexes = [...streams, ...cuts, ...redactions].map(({ index }) => index);
  if (customerRemovedIndex > 0) indexes.push(customerRemovedIndex);
  return indexes.length === 0 || indexes.some((index) => index > sinceIndex);
}
