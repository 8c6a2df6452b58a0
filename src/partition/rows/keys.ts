/**
 * The keys of all rows: `format version · kind · slot · rest`. `row-kinds.ts` says what happens to each kind.
 *
 * | kind | rest of the key | value |
 * | --- | --- | --- |
 * | founding | (slot 0) | what the store is |
 * | batchSequence | sequence (slot 0) | written by the checked storage |
 * | replica | group (slot 0) | which replica of the group is here, and in which slot |
 * | slots | (slot 0) | slots to be used and to be cleared |
 * | flushMark | (slot 0) | how much of the write-ahead log the store has |
 * | disks | 0 or 1 (slot 0) | the starts of this data directory, or the latest that it has seen of the others |
 * | quarantine | | why the replica is not served |
 * | entry | index | an entry of the log, until the store has a write-ahead log |
 * | replicaState | | term, vote, and where the log starts |
 * | configuration | | who belongs to the group, as applied |
 * | applied | | how far the log is applied |
 * | record | | the cluster record (cluster group) |
 * | mark | index | the mark of the term that began there |
 * | range | | which hashes the partition has, once it was split, or split off |
 * | splitCopy | | the slot with the part that is about to be split off |
 * | journal | place in the ring | the hashes of the customers that a range of indexes has changed |
 * | restoration | | the restore that fills the partition, or has filled it |
 * | valueVersions | | how far the versions of values are ahead of the log's indexes |
 * | commit | hash · space · customer · aggregate type · first revision | the events of one append |
 * | customer | hash · space · customer | its streams |
 * | foldedState | hash · space · customer · aggregate type | a state, now and then |
 * | appendId | hash · customer digest · append id | the first answer |
 * | tombstone | hash · customer digest | removed streams, and redactions |
 * | erasure | hash · customer digest · aggregate type (empty: values; a zero byte: redactions) | what is still to be cleared |
 * | value | hash · space · customer · name | a customer's value |
 * | expiry | time · hash · space · customer · name | (nothing) |
 * | endedValues | | values were deleted that may still be in files |
 * | cut | hash · space · customer · aggregate type | the state that the first event of a stream follows |
 * | cutVersion | aggregate type · state version | (nothing) |
 * | keepers | | the checkpoints of views and consumers |
 * | posting | view or consumer · key | a customer who is found by the key |
 * | posting | view or consumer · key · hash · customer | another one |
 * | customerKeys | view or consumer · hash · customer | the keys that it is found by |
 * | eventKey | index · hash · customer · key | the entry that added the key, if the index has key rows |
 * | removedKeys | index · hash · customer | the removal whose keys are still to be deleted |
 * | total | view or consumer · key | what a projection says |
 *
 * Space and customer have two bytes of length before them, aggregate type and name one; numbers are big-endian. So
 * keys of one customer lie together, and those of a range of hashes too.
 */

import { customerHash, HASH_SPACE_SIZE } from '../../core/hash.js';
import type { KeyRange } from '../../core/key-range.js';
import { APPEND_ID_BYTES } from '../../core/limits.js';
import { asBuffer, utf8SizeBytes, writeLatin1, writeUtf8 } from '../../lib/binary/bytes.js';
import type { Scratch } from '../../lib/binary/scratch-buffer.js';
import type { Digest } from '../../ports/digest.js';
import type { ByteRange } from '../../ports/storage.js';
import { cellOf, type DerivedRowKind, ROW_KINDS, type RowKind } from './row-kinds.js';

export { type DerivedRowKind, ROW_KINDS, type RowKind };

export const FORMAT_VERSION = 1;

const PREFIX_BYTES = 6;
const HASH_BYTES = 4;
const GROUP_BYTES = 4;
const CHECKPOINT_NUMBER_BYTES = 4;
const LENGTH_BYTES = 2;
const DIGEST_BYTES = 16;
const REVISION_BYTES = 8;
const TIME_BYTES = 8;
const VERSION_BYTES = 4;
const PLACE_BYTES = 4;
const CUSTOMER_START = PREFIX_BYTES + HASH_BYTES;

const ALL_HASHES: KeyRange = { start: 0, end: HASH_SPACE_SIZE };

/** A customer in the form that keys need. It is made once per request. */
export interface CustomerAddress {
  space: string;
  customerId: string;
  hash: number;
  /** The sizes of `space` and `customerId` in UTF-8. */
  spaceBytes: number;
  customerBytes: number;
  /** The digest of space and customer as `latin1Text`, kept once it is known. */
  digest: string | undefined;
}

export function customerAddress(space: string, customerId: string, hash: number): CustomerAddress {
  const spaceBytes = utf8SizeBytes(space);
  const customerBytes = utf8SizeBytes(customerId);
  return { space, customerId, hash, spaceBytes, customerBytes, digest: undefined };
}

export function addressOf(customerId: string): CustomerAddress {
  return customerAddress('', customerId, customerHash('', customerId));
}

/** Names a customer in rows that outlive a removal, since ids may be e-mail addresses. It is part of the format. */
export function customerDigest(digest: Digest, space: string, customerId: string): Uint8Array {
  return digest(Buffer.from(`${space}\0${customerId}`));
}

/** The keys of one slot, which holds one copy of a partition. */
export class SlotKeys {
  readonly slot: number;
  /** The partition's hashes. After a split the slot may still have rows of other hashes; `all` leaves them out. */
  range: KeyRange = ALL_HASHES;

  constructor(slot: number) {
    this.slot = slot;
  }

  quarantine(): Buffer {
    return this.key('quarantine', 0);
  }

  applied(): Buffer {
    return this.key('applied', 0);
  }

  replicaState(): Buffer {
    return this.key('replicaState', 0);
  }

  configuration(): Buffer {
    return this.key('configuration', 0);
  }

  record(): Buffer {
    return this.key('record', 0);
  }

  entry(index: number): Buffer {
    const key = this.key('entry', REVISION_BYTES);
    writeRevision(key, index, PREFIX_BYTES);
    return key;
  }

  checkpoints(): Buffer {
    return this.key('keepers', 0);
  }

  /** Which hashes the partition has. */
  rangeRow(): Buffer {
    return this.key('range', 0);
  }

  splitCopy(): Buffer {
    return this.key('splitCopy', 0);
  }

  journal(place: number): Buffer {
    const key = this.key('journal', PLACE_BYTES);
    key.writeUInt32BE(place, PREFIX_BYTES);
    return key;
  }

  restoration(): Buffer {
    return this.key('restoration', 0);
  }

  valueVersions(): Buffer {
    return this.key('valueVersions', 0);
  }

  /** The same key in another slot. */
  moved(key: Uint8Array): Buffer {
    const moved = Buffer.from(key);
    moved.writeUInt32BE(this.slot, 2);
    return moved;
  }

  /** As `moved`, without a copy if the key is in this slot already. */
  own(key: Uint8Array): Buffer {
    const bytes = asBuffer(key);
    return bytes.readUInt32BE(2) === this.slot ? bytes : this.moved(key);
  }

  /** The key of a row of a view or consumer: its number, then the parts of `rest`. */
  ofCheckpoint(kind: DerivedRowKind, checkpoint: number, ...rest: readonly Uint8Array[]): Buffer {
    const key = this.key(
      kind,
      rest.reduce((sum, part) => sum + part.length, CHECKPOINT_NUMBER_BYTES),
    );
    key.writeUInt32BE(checkpoint, PREFIX_BYTES);
    let at = PREFIX_BYTES + CHECKPOINT_NUMBER_BYTES;
    for (const part of rest) {
      key.set(part, at);
      at += part.length;
    }
    return key;
  }

  eventKey(checkpoint: number, address: CustomerAddress, indexKey: Uint8Array): Buffer {
    const key = this.keyRowKey('eventKey', checkpoint, address, indexKey.length);
    key.set(indexKey, key.length - indexKey.length);
    return key;
  }

  /** The key rows of a customer. No encoded key begins with 0xff. */
  eventKeysOf(checkpoint: number, address: CustomerAddress): ByteRange {
    return {
      start: this.keyRowKey('eventKey', checkpoint, address, 0),
      end: this.eventKey(checkpoint, address, Uint8Array.of(0xff)),
    };
  }

  removedKeys(checkpoint: number, address: CustomerAddress): Buffer {
    return this.keyRowKey('removedKeys', checkpoint, address, 0);
  }

  mark(index: number): Buffer {
    const key = this.key('mark', REVISION_BYTES);
    writeRevision(key, index, PREFIX_BYTES);
    return key;
  }

  /** The entries of the log from an index on. */
  entriesFrom(index: number): ByteRange {
    return { start: this.entry(index), end: this.endOf('entry') };
  }

  customer(address: CustomerAddress, scratch?: Scratch): Buffer {
    return this.customerKey('customer', address, 0, scratch);
  }

  commit(address: CustomerAddress, aggregateType: string, firstRevision: number, scratch?: Scratch): Buffer {
    const key = this.streamKey('commit', address, aggregateType, REVISION_BYTES, scratch);
    writeRevision(key, firstRevision, key.length - REVISION_BYTES);
    return key;
  }

  /** Changes a commit's key to that of another commit of the stream. This is cheaper than making a new key. */
  moveCommit(key: Buffer, firstRevision: number): void {
    writeRevision(key, firstRevision, key.length - REVISION_BYTES);
  }

  foldedState(address: CustomerAddress, aggregateType: string): Buffer {
    return this.streamKey('foldedState', address, aggregateType, 0);
  }

  value(address: CustomerAddress, name: string): Buffer {
    return this.streamKey('value', address, name, 0);
  }

  /** The key of the state that replaces the truncated events of a stream. */
  cut(address: CustomerAddress, aggregateType: string): Buffer {
    return this.streamKey('cut', address, aggregateType, 0);
  }

  /** The key of the row that records that truncated streams may have states of this version. */
  cutVersion(aggregateType: string, stateVersion: number): Buffer {
    const typeEnd = PREFIX_BYTES + Buffer.byteLength(aggregateType);
    const key = this.key('cutVersion', typeEnd - PREFIX_BYTES + VERSION_BYTES);
    key.write(aggregateType, PREFIX_BYTES);
    key.writeUInt32BE(stateVersion, typeEnd);
    return key;
  }

  endedValues(): Buffer {
    return this.key('endedValues', 0);
  }

  expiry(address: CustomerAddress, name: string, expiresAtMs: number): Buffer {
    const place = this.value(address, name).subarray(PREFIX_BYTES);
    const key = this.key('expiry', TIME_BYTES + place.length);
    writeRevision(key, expiresAtMs, PREFIX_BYTES);
    key.set(place, PREFIX_BYTES + TIME_BYTES);
    return key;
  }

  /** The expiry rows of values that expire at this time or later. */
  expiriesFrom(atMs: number): ByteRange {
    const start = this.key('expiry', TIME_BYTES);
    writeRevision(start, atMs, PREFIX_BYTES);
    return { start, end: this.endOf('expiry') };
  }

  /** @param customerDigest its bytes, or their `latin1Text` */
  appendId(hash: number, customerDigest: Uint8Array | string, appendId: Uint8Array): Buffer {
    const key = this.digestKey('appendId', hash, customerDigest, appendId.length);
    key.set(appendId, CUSTOMER_START + DIGEST_BYTES);
    return key;
  }

  /** The append ids of a customer. */
  appendIdsOf(hash: number, customerDigest: Uint8Array): ByteRange {
    const after = new Uint8Array(APPEND_ID_BYTES).fill(0xff);
    return {
      start: this.digestKey('appendId', hash, customerDigest, 0),
      end: Buffer.concat([this.appendId(hash, customerDigest, after), Buffer.of(0)]),
    };
  }

  /** @param customerDigest as for `appendId` */
  tombstone(hash: number, customerDigest: Uint8Array | string): Buffer {
    return this.digestKey('tombstone', hash, customerDigest, 0);
  }

  erasure(hash: number, customerDigest: Uint8Array, aggregateType: string): Buffer {
    const key = this.digestKey('erasure', hash, customerDigest, Buffer.byteLength(aggregateType));
    key.write(aggregateType, CUSTOMER_START + DIGEST_BYTES);
    return key;
  }

  /** All rows of a kind that are the partition's. */
  all(kind: RowKind): ByteRange {
    return this.ofHashes(kind, this.range);
  }

  /** The rows of a kind in a range of hashes, or all its rows if its keys do not begin with a hash. */
  ofHashes(kind: RowKind, { start, end }: KeyRange): ByteRange {
    const isHashed = cellOf(kind, 'key') === 'hash';
    const at = (hash: number) => {
      const key = this.key(kind, HASH_BYTES);
      key.writeUInt32BE(hash, PREFIX_BYTES);
      return key;
    };
    return {
      start: isHashed && start > 0 ? at(start) : this.key(kind, 0),
      end: isHashed && end < HASH_SPACE_SIZE ? at(end) : this.endOf(kind),
    };
  }

  has(hash: number): boolean {
    return hash >= this.range.start && hash < this.range.end;
  }

  /** The rows of a kind whose customer hashes to `hash`. Names no customer, so that it may be logged. */
  ofHash(kind: RowKind, hash: number): ByteRange {
    return this.ofHashes(kind, { start: hash, end: hash + 1 });
  }

  /** The commits of a stream with a first revision in `[first, end)`. */
  commits(address: CustomerAddress, aggregateType: string, first: number, end: number): ByteRange {
    return {
      start: this.commit(address, aggregateType, first),
      end: this.commit(address, aggregateType, end),
    };
  }

  /** All commits, from just after the one with this key. */
  commitsAfter(key: Uint8Array): ByteRange {
    return { start: Buffer.concat([key, Buffer.of(0)]), end: this.all('commit').end };
  }

  /** The part of a key that is the same in every slot. */
  afterSlot(key: Uint8Array): Uint8Array {
    return key.subarray(PREFIX_BYTES);
  }

  /** The part of a range after the key whose `afterSlot` is `rest`. An empty `rest` gives the whole range. */
  after(kind: RowKind, rest: Uint8Array, range: ByteRange): ByteRange {
    if (rest.length === 0) return range;
    return { start: Buffer.concat([this.withRest(kind, rest), Buffer.of(0)]), end: range.end };
  }

  /** The inverse of `afterSlot`. */
  withRest(kind: RowKind, rest: Uint8Array): Buffer {
    const key = this.key(kind, rest.length);
    key.set(rest, PREFIX_BYTES);
    return key;
  }

  private endOf(kind: RowKind): Buffer {
    return new SlotKeys(this.slot + 1).key(kind, 0);
  }

  private key(kind: RowKind, moreBytes: number, scratch?: Scratch): Buffer {
    const sizeBytes = PREFIX_BYTES + moreBytes;
    const key = scratch?.take(sizeBytes) ?? Buffer.allocUnsafe(sizeBytes);
    key[0] = FORMAT_VERSION;
    key[1] = ROW_KINDS[kind];
    key.writeUInt32BE(this.slot, 2);
    return key;
  }

  private customerKey(kind: RowKind, address: CustomerAddress, moreBytes: number, scratch?: Scratch): Buffer {
    const { spaceBytes, customerBytes } = address;
    const key = this.key(
      kind,
      HASH_BYTES + 2 * LENGTH_BYTES + spaceBytes + customerBytes + moreBytes,
      scratch,
    );
    key.writeUInt32BE(address.hash, PREFIX_BYTES);
    const spaceEnd = writeUtf8(key, key.writeUInt16BE(spaceBytes, CUSTOMER_START), address.space, spaceBytes);
    writeUtf8(key, key.writeUInt16BE(customerBytes, spaceEnd), address.customerId, customerBytes);
    return key;
  }

  private streamKey(
    kind: RowKind,
    address: CustomerAddress,
    aggregateType: string,
    moreBytes: number,
    scratch?: Scratch,
  ): Buffer {
    const typeBytes = utf8SizeBytes(aggregateType);
    const key = this.customerKey(kind, address, 1 + typeBytes + moreBytes, scratch);
    const typeStart = key.length - moreBytes - typeBytes;
    key[typeStart - 1] = typeBytes;
    writeUtf8(key, typeStart, aggregateType, typeBytes);
    return key;
  }

  private keyRowKey(kind: RowKind, checkpoint: number, address: CustomerAddress, moreBytes: number): Buffer {
    const { hash, customerId, customerBytes } = address;
    const key = this.key(
      kind,
      CHECKPOINT_NUMBER_BYTES + HASH_BYTES + LENGTH_BYTES + customerBytes + moreBytes,
    );
    const hashEnd = key.writeUInt32BE(hash, key.writeUInt32BE(checkpoint, PREFIX_BYTES));
    writeUtf8(key, key.writeUInt16BE(customerBytes, hashEnd), customerId, customerBytes);
    return key;
  }

  private digestKey(kind: RowKind, hash: number, digest: Uint8Array | string, moreBytes: number): Buffer {
    const key = this.key(kind, HASH_BYTES + DIGEST_BYTES + moreBytes);
    key.writeUInt32BE(hash, PREFIX_BYTES);
    if (typeof digest === 'string') writeLatin1(key, CUSTOMER_START, digest);
    else key.set(digest, CUSTOMER_START);
    return key;
  }
}

/** The key of the one row that says what the store is. */
export const FOUNDING_KEY: Uint8Array = Buffer.of(FORMAT_VERSION, ROW_KINDS.founding, 0, 0, 0, 0);

/** No row has this key, so deleting it tests the disk and changes nothing. */
export const UNUSED_KEY: Uint8Array = Buffer.of(...FOUNDING_KEY, 0);

/** The key of the one row that says which slots are free, and which are to be cleared. */
export const SLOTS_KEY: Uint8Array = Buffer.of(FORMAT_VERSION, ROW_KINDS.slots, 0, 0, 0, 0);

/** The key of the row with the history of this data directory. */
export const OWN_DISK_KEY: Uint8Array = Buffer.of(FORMAT_VERSION, ROW_KINDS.disks, 0, 0, 0, 0, 0);

/** The key of the row that says how far the data directories of the other nodes have come. */
export const SEEN_DISKS_KEY: Uint8Array = Buffer.of(FORMAT_VERSION, ROW_KINDS.disks, 0, 0, 0, 0, 1);

/** The key of the row that says which replica of a group is here. */
export function replicaKey(group: number): Buffer {
  const key = Buffer.alloc(PREFIX_BYTES + GROUP_BYTES);
  key[0] = FORMAT_VERSION;
  key[1] = ROW_KINDS.replica;
  key.writeUInt32BE(group, PREFIX_BYTES);
  return key;
}

export const REPLICA_KEYS: ByteRange = {
  start: Buffer.of(FORMAT_VERSION, ROW_KINDS.replica, 0, 0, 0, 0),
  end: Buffer.of(FORMAT_VERSION, ROW_KINDS.replica, 0, 0, 0, 1),
};

/** The inverse of `replicaKey`. */
export function groupOfReplicaKey(key: Uint8Array): number {
  return Buffer.from(key.buffer, key.byteOffset, key.byteLength).readUInt32BE(PREFIX_BYTES);
}

/** The index in the key of a log entry, or of a mark. */
export function indexOfEntryKey(key: Uint8Array): number {
  return readRevision(Buffer.from(key.buffer, key.byteOffset, key.byteLength), PREFIX_BYTES);
}

/** Returns the kind's code and the slot of a key. A part that the key is too short for is 0. */
export function kindAndSlotOf(key: Uint8Array): { kind: number; slot: number } {
  const view = Buffer.from(key.buffer, key.byteOffset, key.byteLength);
  return { kind: view[1] ?? 0, slot: view.length >= PREFIX_BYTES ? view.readUInt32BE(2) : 0 };
}

/** The parts of the key of a commit, folded state, truncation or value. A value's name is in `aggregateType`. */
export interface StreamKeyParts {
  hash: number;
  space: string;
  customerId: string;
  aggregateType: string;
  /** 0 for rows other than commits. */
  firstRevision: number;
}

/** The inverse of the keys by stream; undefined when the bytes are no such key. */
export function parseStreamKey(bytes: Uint8Array): StreamKeyParts | undefined {
  const key = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  try {
    const hash = key.readUInt32BE(PREFIX_BYTES);
    const spaceStart = CUSTOMER_START + 2;
    const spaceEnd = spaceStart + key.readUInt16BE(CUSTOMER_START);
    const customerStart = spaceEnd + 2;
    const customerEnd = customerStart + key.readUInt16BE(spaceEnd);
    const typeEnd = customerEnd + 1 + key.readUInt8(customerEnd);
    if (typeEnd > key.length) return undefined;
    return {
      hash,
      space: key.toString('utf8', spaceStart, spaceEnd),
      customerId: key.toString('utf8', customerStart, customerEnd),
      aggregateType: key.toString('utf8', customerEnd + 1, typeEnd),
      firstRevision: key[1] === ROW_KINDS.commit ? readRevision(key, typeEnd) : 0,
    };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

export function firstRevisionOfCommitKey(key: Uint8Array): number {
  return readRevision(asBuffer(key), key.length - REVISION_BYTES);
}

/** Parses the key of a `cutVersion` row. */
export function parseTruncationVersionKey(bytes: Uint8Array): {
  aggregateType: string;
  stateVersion: number;
} {
  const key = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const typeEnd = key.length - VERSION_BYTES;
  return {
    aggregateType: key.toString('utf8', PREFIX_BYTES, typeEnd),
    stateVersion: key.readUInt32BE(typeEnd),
  };
}

/** The parts of the key of an expiry row. */
export interface ExpiryKeyParts {
  hash: number;
  space: string;
  customerId: string;
  name: string;
  expiresAtMs: number;
}

/** The inverse of the keys by time; undefined when the bytes are no such key. */
export function parseExpiryKey(bytes: Uint8Array): ExpiryKeyParts | undefined {
  const key = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (key.length < PREFIX_BYTES + TIME_BYTES) return undefined;
  const value = parseStreamKey(
    Buffer.concat([key.subarray(0, PREFIX_BYTES), key.subarray(PREFIX_BYTES + TIME_BYTES)]),
  );
  if (value === undefined) return undefined;
  const { hash, space, customerId, aggregateType: name } = value;
  return { hash, space, customerId, name, expiresAtMs: readRevision(key, PREFIX_BYTES) };
}

/** The inverse of the keys by customer; undefined when the bytes are no such key. */
export function parseCustomerKey(bytes: Uint8Array): { space: string; customerId: string } | undefined {
  const key = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const spaceStart = CUSTOMER_START + 2;
  if (key.length < spaceStart) return undefined;
  const spaceEnd = spaceStart + key.readUInt16BE(CUSTOMER_START);
  const customerStart = spaceEnd + 2;
  if (key.length < customerStart || key.length !== customerStart + key.readUInt16BE(spaceEnd))
    return undefined;
  return {
    space: key.toString('utf8', spaceStart, spaceEnd),
    customerId: key.toString('utf8', customerStart),
  };
}

/** Parses the key of a row of a view or consumer into its number and the rest. */
export function parseDerivedKey(bytes: Uint8Array): { checkpoint: number; rest: Uint8Array } {
  const key = asBuffer(bytes);
  return {
    checkpoint: key.readUInt32BE(PREFIX_BYTES),
    rest: key.subarray(PREFIX_BYTES + CHECKPOINT_NUMBER_BYTES),
  };
}

/** Parses the key of an `eventKey` row. For a `removedKeys` row, `key` is empty. */
export function parseKeyRowKey(bytes: Uint8Array): {
  checkpoint: number;
  address: CustomerAddress;
  key: Uint8Array;
} {
  const { checkpoint, rest } = parseDerivedKey(bytes);
  const parts = asBuffer(rest);
  const start = HASH_BYTES + LENGTH_BYTES;
  const end = start + parts.readUInt16BE(HASH_BYTES);
  const address = customerAddress('', parts.toString('utf8', start, end), parts.readUInt32BE());
  return { checkpoint, address, key: parts.subarray(end) };
}

/** The hash in any key of a customer's rows. */
export function hashOf(key: Uint8Array): number {
  return asBuffer(key).readUInt32BE(PREFIX_BYTES);
}

/** The hash in the key of an expiry row. */
export function hashOfExpiry(key: Uint8Array): number {
  return Buffer.from(key.buffer, key.byteOffset, key.byteLength).readUInt32BE(PREFIX_BYTES + TIME_BYTES);
}

/** The hash in what `afterSlot` has left of a key; undefined when that is too short for one. */
export function hashAfterSlot(rest: Uint8Array): number | undefined {
  if (rest.length < HASH_BYTES) return undefined;
  return Buffer.from(rest.buffer, rest.byteOffset, rest.byteLength).readUInt32BE();
}

/** As `hashOf`, but also of a damaged key that is too short for a hash: never fails, and keeps the order of keys. */
export function leadingHash(key: Uint8Array): number {
  const bytes = Buffer.alloc(HASH_BYTES);
  bytes.set(key.subarray(PREFIX_BYTES, PREFIX_BYTES + HASH_BYTES));
  return bytes.readUInt32BE();
}

/** Whether the key is long enough to be parsed by `parseDigestKey`. */
export function isDigestKey(key: Uint8Array): boolean {
  return key.length >= CUSTOMER_START + DIGEST_BYTES;
}

/** Parses the key of an append id, tombstone or erasure row. */
export function parseDigestKey(bytes: Uint8Array): { hash: number; customerDigest: Buffer; rest: Buffer } {
  const key = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return {
    hash: key.readUInt32BE(PREFIX_BYTES),
    customerDigest: key.subarray(CUSTOMER_START, CUSTOMER_START + DIGEST_BYTES),
    rest: key.subarray(CUSTOMER_START + DIGEST_BYTES),
  };
}

function writeRevision(key: Buffer, revision: number, at: number): void {
  key.writeUInt32BE(Math.floor(revision / 2 ** 32), at);
  key.writeUInt32BE(revision >>> 0, at + 4);
}

function readRevision(key: Buffer, at: number): number {
  return key.readUInt32BE(at) * 2 ** 32 + key.readUInt32BE(at + 4);
}
