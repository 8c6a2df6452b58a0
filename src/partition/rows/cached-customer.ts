import type { CustomerRecord, StreamHead, ValueHead } from '../../core/stream/records.js';
import { utf8SizeBytes, writeLatin1, writeUtf8 } from '../../lib/binary/bytes.js';
import type { PackedMemory } from '../../lib/packed-cache/chunk.js';
import { NameNumbers } from '../../lib/packed-cache/name-numbers.js';
import type { Packing } from '../../lib/packed-cache/packed-cache.js';

/** A customer's row in the cache. */
export interface CachedCustomer {
  /** Undefined if the customer has no row. */
  readonly record: CustomerRecord | undefined;
  /** The customer's digest as Latin-1 text. It is cached, because computing it takes longer than reading the row. */
  readonly digest: string | undefined;
}

/** The offsets of fields. The digest follows the header, then come the streams, and then the values. */
const HEADER = { hasRow: 0, hasTombstone: 1, digestSize: 2, streams: 3, values: 7, end: 11 } as const;
const STREAM = { type: 0, firstRevision: 4, lastRevision: 12, lastRecordedAt: 20, end: 28 } as const;
const VALUE = { version: 0, expiresAt: 8, nameSize: 16, name: 20 } as const;

const NO_ROW: CustomerRecord = { streams: [], values: [], hasTombstone: false };

/** Packs rows with numbers of a fixed size, unlike the store. An append then overwrites its customer's row in place. */
export class CustomerPacking implements Packing<CachedCustomer> {
  readonly #aggregateTypes = new NameNumbers();

  sizeBytes({ record = NO_ROW, digest = '' }: CachedCustomer): number {
    let sizeBytes = HEADER.end + digest.length + record.streams.length * STREAM.end;
    for (const { name } of record.values) sizeBytes += VALUE.name + utf8SizeBytes(name);
    return sizeBytes;
  }

  write(
    { bytes, view }: PackedMemory,
    start: number,
    { record = NO_ROW, digest = '' }: CachedCustomer,
  ): void {
    bytes[start + HEADER.hasRow] = record === NO_ROW ? 0 : 1;
    bytes[start + HEADER.hasTombstone] = record.hasTombstone ? 1 : 0;
    bytes[start + HEADER.digestSize] = digest.length;
    view.setUint32(start + HEADER.streams, record.streams.length, true);
    view.setUint32(start + HEADER.values, record.values.length, true);
    writeLatin1(bytes, start + HEADER.end, digest);
    let at = start + HEADER.end + digest.length;
    for (const head of record.streams) {
      view.setUint32(at + STREAM.type, this.#aggregateTypes.numberOf(head.aggregateType), true);
      view.setFloat64(at + STREAM.firstRevision, head.firstRevision, true);
      view.setFloat64(at + STREAM.lastRevision, head.lastRevision, true);
      view.setFloat64(at + STREAM.lastRecordedAt, head.lastRecordedAtMs, true);
      at += STREAM.end;
    }
    for (const { name, version, expiresAtMs } of record.values) {
      const nameBytes = utf8SizeBytes(name);
      view.setFloat64(at + VALUE.version, version, true);
      view.setFloat64(at + VALUE.expiresAt, expiresAtMs, true);
      view.setUint32(at + VALUE.nameSize, nameBytes, true);
      at = writeUtf8(bytes, at + VALUE.name, name, nameBytes);
    }
  }

  read({ bytes, view }: PackedMemory, start: number): CachedCustomer {
    const digestStart = start + HEADER.end;
    let at = digestStart + bytes[start + HEADER.digestSize]!;
    const digest = at === digestStart ? undefined : bytes.toString('latin1', digestStart, at);
    if (bytes[start + HEADER.hasRow] === 0) return { record: undefined, digest };
    // An array that grows by `push` reserves room for 17 items.
    const streams = new Array<StreamHead>(view.getUint32(start + HEADER.streams, true));
    for (let place = 0; place < streams.length; place++) {
      streams[place] = {
        aggregateType: this.#aggregateTypes.nameOf(view.getUint32(at + STREAM.type, true)),
        firstRevision: view.getFloat64(at + STREAM.firstRevision, true),
        lastRevision: view.getFloat64(at + STREAM.lastRevision, true),
        lastRecordedAtMs: view.getFloat64(at + STREAM.lastRecordedAt, true),
      };
      at += STREAM.end;
    }
    const values: ValueHead[] = [];
    for (let left = view.getUint32(start + HEADER.values, true); left > 0; left--) {
      const end = at + VALUE.name + view.getUint32(at + VALUE.nameSize, true);
      values.push({
        name: bytes.toString('utf8', at + VALUE.name, end),
        version: view.getFloat64(at + VALUE.version, true),
        expiresAtMs: view.getFloat64(at + VALUE.expiresAt, true),
      });
      at = end;
    }
    return { record: { streams, values, hasTombstone: bytes[start + HEADER.hasTombstone] === 1 }, digest };
  }
}
