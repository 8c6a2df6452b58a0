import {
  decodeAppendRecord,
  decodeCommit,
  decodeCustomerRecord,
  decodeErasure,
  decodeFoldedState,
  decodeStoredValue,
  decodeTombstone,
  indexOfErasure,
} from '../../../codec/rows.js';
import {
  type AppendRecord,
  type CustomerRecord,
  type Tombstone,
  type ValueHead,
  writtenAtIndex,
} from '../../../core/stream/records.js';
import { hexText } from '../../../lib/binary/bytes.js';
import {
  customerDigest,
  isDigestKey,
  leadingHash,
  parseCustomerKey,
  parseDigestKey,
  parseStreamKey,
  type RowKind,
  type SlotKeys,
} from '../../../partition/rows/keys.js';
import { kindsWhere } from '../../../partition/rows/row-kinds.js';
import { ERASED_BY_REDACTION } from '../../../partition/write/apply-append.js';
import type { Digest } from '../../../ports/digest.js';
import type { FoundRow } from '../../../ports/recoverable-storage.js';
import type { Recovery } from './store-under-recovery.js';

/** The row kinds that together describe a customer. */
const KINDS = kindsWhere('recover', 'judged');

/** A commit row that was found intact, without its events. */
export interface FoundCommit {
  firstRevision: number;
  lastRevision: number;
  index: number;
  recordedAtMs: number;
  /** In hexadecimal, for use as a map key. */
  appendIdHex: string;
}

export interface FoundValue {
  head: ValueHead;
  /** The index of the entry that wrote the value. */
  index: number;
}

export interface FoundAppend {
  appendIdHex: string;
  record: AppendRecord;
}

/** All that intact rows say about one customer. */
export interface CustomerEvidence {
  hash: number;
  digest: Buffer;
  /** Undefined if all rows found identify the customer by digest only. */
  name: { space: string; customerId: string } | undefined;
  record: CustomerRecord | undefined;
  tombstone: Tombstone | undefined;
  /** There is a tombstone row with this customer's key, but it is damaged. */
  tombstoneIsDamaged: boolean;
  /** By aggregate type, in the order of their keys. */
  commits: Map<string, FoundCommit[]>;
  appends: FoundAppend[];
  /** Removed streams that are still to be cleared from disk: the last revision, by aggregate type. */
  erasures: Map<string, number>;
  /** The states that stand for truncated events, by aggregate type. */
  cuts: Map<string, { revision: number; recordedAtMs: number }>;
  /** The value rows, by name. */
  values: Map<string, FoundValue>;
  /** Values written before this index may have been removed but still be on disk. */
  valuesErasedTo: number;
}

/**
 * Yields all customers of a partition. Every key begins with the customer's hash, so one cursor per row kind, advanced
 * in step, collects the rows of each customer. Memory holds one page per kind and about 200 bytes per commit of a
 * customer.
 *
 * @param onUseless called for a row that is damaged, or is intact but does not match its key
 */
export async function* customersOf(
  recovery: Recovery,
  keys: SlotKeys,
  onUseless: (kind: RowKind, key: Uint8Array) => void,
): AsyncGenerator<CustomerEvidence> {
  const cursors = KINDS.map((kind) => new HashCursor(kind, recovery.pages(keys.all(kind))));
  try {
    for (;;) {
      let hash = Number.POSITIVE_INFINITY;
      for (const cursor of cursors) hash = Math.min(hash, await cursor.nextHash());
      if (hash === Number.POSITIVE_INFINITY) return;
      const customers = new CustomersOfHash(hash, recovery.parts.digest);
      for (const cursor of cursors) {
        while ((await cursor.nextHash()) === hash) {
          const row = cursor.take();
          if (!customers.add(cursor.kind, row)) onUseless(cursor.kind, row.key);
        }
      }
      yield* customers.all;
    }
  } finally {
    for (const { pages } of cursors) await pages.return(undefined);
  }
}

class HashCursor {
  readonly kind: RowKind;
  readonly pages: AsyncGenerator<readonly FoundRow[]>;
  private page: readonly FoundRow[] = [];
  private place = 0;

  constructor(kind: RowKind, pages: AsyncGenerator<readonly FoundRow[]>) {
    this.kind = kind;
    this.pages = pages;
  }

  /** Returns the hash of the next row, or infinity at the end. */
  async nextHash(): Promise<number> {
    if (this.place === this.page.length) {
      this.page = (await this.pages.next()).value ?? [];
      this.place = 0;
    }
    const next = this.page[this.place];
    return next === undefined ? Number.POSITIVE_INFINITY : leadingHash(next.key);
  }

  take(): FoundRow {
    return this.page[this.place++]!;
  }
}

/** Groups the rows of one hash by customer. There is nearly always one, but hashes can collide. */
class CustomersOfHash {
  private readonly hash: number;
  private readonly digest: Digest;
  private readonly byDigest = new Map<string, CustomerEvidence>();
  /** The customer of the previous row. A customer's commits are adjacent, so the next row usually has the same one. */
  private latest: CustomerEvidence | undefined;

  constructor(hash: number, digest: Digest) {
    this.hash = hash;
    this.digest = digest;
  }

  get all(): Iterable<CustomerEvidence> {
    return this.byDigest.values();
  }

  /** Adds a row to its customer's evidence. Returns false if the row is unusable. */
  add(kind: RowKind, { key, value, damaged }: FoundRow): boolean {
    try {
      if (!damaged && this.recordRow(kind, key, value)) return true;
    } catch {
      // Decoding throws if the bytes are not a row of this kind.
    }
    if (kind === 'tombstone' && isDigestKey(key)) this.ofKey(key).tombstoneIsDamaged = true;
    return false;
  }

  private recordRow(kind: RowKind, key: Uint8Array, value: Uint8Array): boolean {
    if (kind === 'commit') return this.recordCommit(key, value);
    if (kind === 'customer') {
      const customer = parseCustomerKey(key);
      const record = decodeCustomerRecord(value);
      if (customer !== undefined) this.named(customer).record = record;
      return customer !== undefined;
    }
    if (kind === 'cut') {
      const stream = parseStreamKey(key);
      const { revision, recordedAtMs } = decodeFoldedState(value);
      if (stream !== undefined) this.named(stream).cuts.set(stream.aggregateType, { revision, recordedAtMs });
      return stream !== undefined;
    }
    if (kind === 'value') {
      const place = parseStreamKey(key);
      const stored = decodeStoredValue(value);
      const { version, expiresAtMs } = stored;
      if (place === undefined) return false;
      const name = place.aggregateType;
      this.named(place).values.set(name, {
        head: { name, version, expiresAtMs },
        index: writtenAtIndex(stored),
      });
      return true;
    }
    if (!isDigestKey(key)) return false;
    const { rest } = parseDigestKey(key);
    if (kind === 'appendId') {
      const record = decodeAppendRecord(value);
      this.ofKey(key).appends.push({ appendIdHex: hexText(rest), record });
    } else if (kind === 'tombstone') {
      const tombstone = decodeTombstone(value);
      this.ofKey(key).tombstone = tombstone;
    } else if (rest.length === 0) {
      this.ofKey(key).valuesErasedTo = indexOfErasure(value);
    } else if (rest.toString('utf8') !== ERASED_BY_REDACTION.aggregateType) {
      const lastRevision = decodeErasure(value);
      this.ofKey(key).erasures.set(rest.toString('utf8'), lastRevision);
    }
    return true;
  }

  private recordCommit(key: Uint8Array, value: Uint8Array): boolean {
    const stream = parseStreamKey(key);
    const { index, recordedAtMs, appendId, events } = decodeCommit(value);
    if (stream === undefined || events.length === 0) return false;
    const { aggregateType, firstRevision } = stream;
    const { commits } = this.named(stream);
    const ofStream = commits.get(aggregateType) ?? [];
    commits.set(aggregateType, ofStream);
    const lastRevision = firstRevision + events.length - 1;
    ofStream.push({ firstRevision, lastRevision, index, recordedAtMs, appendIdHex: hexText(appendId) });
    return true;
  }

  private named({ space, customerId }: { space: string; customerId: string }): CustomerEvidence {
    const { latest } = this;
    if (latest?.name?.customerId === customerId && latest.name.space === space) return latest;
    const evidence = this.ofDigest(Buffer.from(customerDigest(this.digest, space, customerId)));
    evidence.name ??= { space, customerId };
    this.latest = evidence;
    return evidence;
  }

  private ofKey(key: Uint8Array): CustomerEvidence {
    return this.ofDigest(parseDigestKey(key).customerDigest);
  }

  private ofDigest(digest: Buffer): CustomerEvidence {
    const text = digest.toString('latin1');
    const known = this.byDigest.get(text);
    if (known !== undefined) return known;
    const evidence: CustomerEvidence = {
      hash: this.hash,
      digest,
      name: undefined,
      record: undefined,
      tombstone: undefined,
      tombstoneIsDamaged: false,
      commits: new Map(),
      appends: [],
      erasures: new Map(),
      cuts: new Map(),
      values: new Map(),
      valuesErasedTo: 0,
    };
    this.byDigest.set(text, evidence);
    return evidence;
  }
}
