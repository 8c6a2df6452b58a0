import { decodeConsumedStream, encodeConsumedStream } from '../../codec/consumed-stream.js';
import { decodeTotal } from '../../codec/derived-rows.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import { type ConsumedStream, UNKNOWN_STREAM } from '../../core/stream/consumed-stream.js';
import type { TotalChange } from '../../core/stream/log-entry.js';
import { asBuffer } from '../../lib/bytes.js';
import type { SlotKeys } from '../rows/keys.js';

/** A stream of which a consumer knows something. */
export interface StreamName {
  readonly customerId: string;
  readonly aggregateType: string;
}

/** What is to be written of a stream. */
export interface StreamChange extends StreamName {
  /** Undefined: nothing needs to be known any more. */
  stream: ConsumedStream | undefined;
  /** Of the event that has led to it. */
  revision: number;
  /** What was applied when it was found out. */
  derivedAtIndex: number;
  readonly onWritten: ((fate: ChangeFate) => void)[];
}

/** Removed: the stream is, so that nothing is kept of it. Unknown: another node leads by now. */
export type ChangeFate = 'written' | 'removed' | 'unknown';

export interface ConsumedStreamsOptions {
  keys: SlotKeys;
  /** What is durable. */
  row: (key: Uint8Array) => Uint8Array | undefined;
  /** Number of the keeper that has the rows of an aggregate; undefined: it has just begun. */
  checkpointOf: (aggregateType: string) => number | undefined;
  appliedIndex: () => number;
  /** The first revision of a stream; undefined: there is none. */
  firstRevisionOf: (customerId: string, aggregateType: string) => number | undefined;
  /** Of the stream's latest removal; 0: there was none. */
  removedAtIndex: (stream: StreamName) => number;
}

const CHANGE_OVERHEAD_BYTES = 64;

/** What a consumer knows of the streams of a partition: what was changed last, durable or not. */
export class ConsumedStreams {
  private readonly options: ConsumedStreamsOptions;
  private changed = new Map<string, StreamChange>();
  private isClosed = false;
  private underWay = new Map<string, StreamChange & { value: Uint8Array | undefined }>();

  constructor(options: ConsumedStreamsOptions) {
    this.options = options;
  }

  get hasChanges(): boolean {
    return this.changed.size > 0;
  }

  /** What `get` returns is not durable yet. */
  isChanging(name: StreamName): boolean {
    return this.changed.has(idOf(name)) || this.underWay.has(idOf(name));
  }

  get({ customerId, aggregateType }: StreamName): ConsumedStream {
    const id = idOf({ customerId, aggregateType });
    const change = this.changed.get(id) ?? this.underWay.get(id);
    if (change !== undefined) {
      const { stream, derivedAtIndex } = change;
      // The log drops a change that is older than a removal, but would take a newer one that is built on it.
      const isGone = stream === undefined || this.options.removedAtIndex(change) > derivedAtIndex;
      return isGone ? UNKNOWN_STREAM : stream;
    }
    const row = this.rowOf({ customerId, aggregateType });
    return row === undefined ? UNKNOWN_STREAM : decodeConsumedStream(row);
  }

  /** Resolves when that is decided. */
  set(
    name: StreamName,
    stream: ConsumedStream | undefined,
    { revision, derivedAtIndex }: { revision: number; derivedAtIndex: number },
  ): Promise<ChangeFate> {
    return new Promise((resolve) => {
      if (this.isClosed) return resolve('unknown');
      const id = idOf(name);
      const onWritten = [...(this.changed.get(id)?.onWritten ?? []), resolve];
      const { customerId, aggregateType } = name;
      this.changed.set(id, { customerId, aggregateType, stream, revision, derivedAtIndex, onWritten });
    });
  }

  /** What is to be written next. To be followed by `written`. */
  take(sizeBytesMax: number): { totals: ReadonlyMap<string, TotalChange[]>; derivedAtIndex: number } {
    const totals = new Map<string, TotalChange[]>();
    let derivedAtIndex = this.options.appliedIndex();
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

  /** What was taken is durable, but for streams that seemed to be removed. */
  written(): void {
    const { underWay } = this;
    this.underWay = new Map();
    for (const [id, change] of underWay) {
      const { value, revision, onWritten, customerId, aggregateType } = change;
      const isWritten = value === undefined || this.rowOf(change)?.equals(value) === true;
      const first = this.options.firstRevisionOf(customerId, aggregateType);
      if (!isWritten && first !== undefined && revision >= first) {
        // Another change of the same entry was older than the removal that this stream has come back from.
        const newer = this.changed.get(id);
        if (newer !== undefined) newer.onWritten.unshift(...onWritten);
        else {
          const { stream } = change;
          const derivedAtIndex = this.options.appliedIndex();
          this.changed.set(id, { customerId, aggregateType, stream, revision, derivedAtIndex, onWritten });
        }
      } else for (const tell of onWritten) tell(isWritten ? 'written' : 'removed');
    }
  }

  close(): void {
    this.isClosed = true;
    for (const { onWritten } of [...this.changed.values(), ...this.underWay.values()])
      for (const tell of onWritten) tell('unknown');
  }

  /** What is durable. */
  private rowOf({ customerId, aggregateType }: StreamName): Buffer | undefined {
    const { keys, row, checkpointOf } = this.options;
    const checkpoint = checkpointOf(aggregateType);
    const bytes =
      checkpoint === undefined
        ? undefined
        : row(keys.ofCheckpoint('total', checkpoint, encodeKey(customerId)));
    return bytes && asBuffer(decodeTotal(bytes).value);
  }
}

/** Aggregate types hold no zero byte, so the parts cannot run into each other. */
export function idOf({ customerId, aggregateType }: StreamName): string {
  return `${aggregateType}\0${customerId}`;
}
