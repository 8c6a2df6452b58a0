import { decodeConsumedStream, encodeConsumedStream } from '../../codec/consumed-stream.js';
import { decodeTotal } from '../../codec/derived-rows.js';
import { customerHash } from '../../core/hash.js';
import { decodeKey, encodeKey } from '../../core/model/ordered-key.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import { type ConsumedStream, UNKNOWN_STREAM } from '../../core/stream/consumer-stream-state.js';
import type { TotalChange } from '../../core/stream/log-entry.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import type { PartitionScope, Row } from '../partition-scope.js';
import { parseDerivedKey } from '../rows/keys.js';
import { type HeldStream, PrefetchedStreams } from './prefetched-streams.js';
import type { SavedPosition } from './saved-position.js';
import { idOf, isGone, removedAtIndex, type StreamName } from './stream-reads.js';

/** A change of a stream's row that is not durable yet. */
interface StreamChange extends StreamName {
  /** Undefined: the row is deleted. */
  stream: ConsumedStream | undefined;
  /** The revision of the event that caused the change. */
  revision: number;
  /** The applied index when the change was computed. */
  derivedAtIndex: number;
  readonly onWritten: OnDecided[];
  readonly rows: HeldStream | undefined;
}

/** `removed`: the stream was removed, so nothing is stored. `unknown`: the run has ended. */
export type ChangeFate = 'written' | 'removed' | 'unknown';

/** Called once, when a change is durable or will never be. It must not throw. */
export type OnDecided = (fate: ChangeFate) => void;

const CHANGE_OVERHEAD_BYTES = 64;

/** A consumer's row for each stream of a partition, including changes that are not durable yet. */
export class StreamStateRows {
  /** A stream must be held while it is read or changed. */
  readonly held: PrefetchedStreams;
  private readonly scope: PartitionScope;
  private readonly changed = new Map<string, StreamChange>();
  private isClosed = false;
  private readonly underWay = new Map<string, StreamChange & { value: Uint8Array | undefined }>();

  constructor(scope: PartitionScope, saved: SavedPosition) {
    this.scope = scope;
    this.held = new PrefetchedStreams(scope, saved);
  }

  get hasChanges(): boolean {
    return this.changed.size > 0;
  }

  /** Whether the stream's row has a change that is not durable yet. */
  isChanging(name: StreamName): boolean {
    return this.changed.has(idOf(name)) || this.underWay.has(idOf(name));
  }

  get({ customerId, aggregateType }: StreamName): ConsumedStream {
    const id = idOf({ customerId, aggregateType });
    const change = this.changed.get(id) ?? this.underWay.get(id);
    if (change !== undefined) {
      const { stream, derivedAtIndex } = change;
      // Ignore a pending change from before the stream's removal. The log drops a change that is older than a removal,
      // but would take a newer one that is built on it.
      const isDeleted = stream === undefined || removedAtIndex(this.scope, change) > derivedAtIndex;
      return isDeleted ? UNKNOWN_STREAM : stream;
    }
    const row = this.rowOf({ customerId, aggregateType });
    return row === undefined ? UNKNOWN_STREAM : decodeConsumedStream(row);
  }

  set(
    name: StreamName,
    stream: ConsumedStream | undefined,
    { revision, derivedAtIndex }: { revision: number; derivedAtIndex: number },
    onDecided?: OnDecided,
  ): void {
    if (this.isClosed) {
      onDecided?.('unknown');
      return;
    }
    const id = idOf(name);
    const { onWritten = [], rows = this.held.hold(name) } = this.changed.get(id) ?? {};
    if (onDecided !== undefined) onWritten.push(onDecided);
    const { customerId, aggregateType } = name;
    this.changed.set(id, { customerId, aggregateType, stream, revision, derivedAtIndex, onWritten, rows });
  }

  /** Takes the changes for the next entry. Call `written` when it is applied. */
  take(sizeBytesMax: number): { totals: ReadonlyMap<string, TotalChange[]>; derivedAtIndex: number } {
    const totals = new Map<string, TotalChange[]>();
    let derivedAtIndex = this.scope.appliedIndex;
    let sizeBytes = 0;
    for (const [id, change] of this.changed) {
      if (sizeBytes >= sizeBytesMax) break;
      const { customerId, aggregateType, stream } = change;
      const key = encodeKey(customerId);
      const value = stream && encodeConsumedStream(stream);
      sizeBytes += CHANGE_OVERHEAD_BYTES + key.length + (value?.length ?? 0);
      const ofType = totals.get(aggregateType) ?? [];
      ofType.push({ key, value, expiresAtMs: 0 });
      totals.set(aggregateType, ofType);
      derivedAtIndex = Math.min(derivedAtIndex, change.derivedAtIndex);
      this.underWay.set(id, { ...change, value });
      this.changed.delete(id);
    }
    return { totals, derivedAtIndex };
  }

  /** The entry is applied. The log has dropped the changes of streams that were removed after `derivedAtIndex`. */
  written(): void {
    for (const [id, change] of this.underWay) {
      const { value, revision, onWritten, customerId, aggregateType, rows } = change;
      const isWritten = value === undefined || this.rowOf(change)?.equals(value) === true;
      const isDecided = isWritten || isGone(this.scope, change, revision);
      // Forget the change only after the reads above. If one fails, `close` must still find the change and answer its
      // waiters.
      this.underWay.delete(id);
      if (isDecided) {
        for (const notify of onWritten) notify(isWritten ? 'written' : 'removed');
        rows?.release();
        continue;
      }
      // Save the change again. It belongs to a stream that has returned since its removal, and was dropped only because
      // its entry also held a change from before that removal.
      const newer = this.changed.get(id);
      if (newer !== undefined) {
        newer.onWritten.unshift(...onWritten);
        rows?.release();
      } else {
        const { stream } = change;
        const derivedAtIndex = this.scope.appliedIndex;
        this.changed.set(id, {
          customerId,
          aggregateType,
          stream,
          revision,
          derivedAtIndex,
          onWritten,
          rows,
        });
      }
    }
  }

  close(): void {
    this.isClosed = true;
    for (const { onWritten } of [...this.changed.values(), ...this.underWay.values()])
      for (const notify of onWritten) notify('unknown');
    this.held.close();
  }

  private rowOf({ customerId, aggregateType }: StreamName): Buffer | undefined {
    const { scope, held } = this;
    // An aggregate that the filter has just added has no checkpoint yet.
    const record = held.records.find((one) => one.aggregateType === aggregateType);
    const bytes = record && scope.get(scope.keys.ofCheckpoint('total', record.number, encodeKey(customerId)));
    return bytes && asBuffer(decodeTotal(bytes).value);
  }
}

/** The stored rows of a consumer. After a split they may include customers that have moved to another partition. */
export async function* storedStreams(
  scope: PartitionScope,
  records: readonly CheckpointRecord[],
): AsyncGenerator<{ name: StreamName; row: Row; hasMoved: boolean }> {
  const { keys } = scope;
  for (const { number, aggregateType } of records) {
    const rows = scope.rows({
      start: keys.ofCheckpoint('total', number),
      end: keys.ofCheckpoint('total', number + 1),
    });
    for (let row = await rows.next(); row !== undefined; row = await rows.next()) {
      const customerId = String(decodeKey(parseDerivedKey(row.key).rest).key);
      yield { name: { customerId, aggregateType }, row, hasMoved: !keys.has(customerHash('', customerId)) };
    }
  }
}
