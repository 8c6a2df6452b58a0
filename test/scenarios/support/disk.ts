import { storedValue } from '../../../src/adapters/checked-storage/row-checksum.js';
import { decodeReplicaPlace, type ReplicaPlace } from '../../../src/codec/replica-rows.js';
import { kindAndSlotOf, ROW_KINDS, type RowKind, replicaKey } from '../../../src/partition/rows/keys.js';
import {
  type KeyValueStore,
  type RowScan,
  StoreError,
  type WriteBatch,
} from '../../../src/ports/key-value-store.js';
import type { SimClock } from '../../sim/sim-clock.js';
import { SortedStore } from '../../support/sorted-store.js';
import { type Trap, Traps } from './trap.js';

const WRITE_MS = 1;
const SCAN_PAGE_MS = 0.1;

const KINDS_BY_CODE = new Map<number, RowKind>(
  Object.entries(ROW_KINDS).map(([kind, code]) => [code, kind as RowKind]),
);

export interface RowKey {
  /** Undefined for the bound of a scan that belongs to no kind. */
  kind: RowKind | undefined;
  slot: number;
  key: Buffer;
}

export interface StoredRow extends RowKey {
  /** Without its checksum. */
  value: Buffer;
}

export interface Batch {
  puts: StoredRow[];
  deletes: RowKey[];
}

/** A lookup of a key, or one page of a scan that starts at the key. */
export interface Read extends RowKey {
  isScan: boolean;
}

/** A node's disk. It outlives the node's processes, and a story can hold, refuse or damage what goes through it. */
export class Disk {
  /** Every batch that became durable, in order. */
  readonly written: Batch[] = [];
  /** While true, writes fail, and so does opening the store. */
  isFull = false;
  refusedWrites = 0;
  private store = new SortedStore();
  private readonly heldWrites = new Traps<Batch>();
  private readonly heldAcknowledgements = new Traps<Batch>();
  private readonly heldScans = new Traps<Read>();
  private readonly failedReads = new Traps<Read>();

  /** Holds batches before they are durable: a crash loses them. */
  holdWrites(matches: (batch: Batch) => boolean = () => true): Trap<Batch> {
    return this.heldWrites.add(matches);
  }

  /** Holds batches that are durable before the node learns that they are: a crash keeps them. */
  holdAcknowledgements(matches: (batch: Batch) => boolean = () => true): Trap<Batch> {
    return this.heldAcknowledgements.add(matches);
  }

  /** Holds pages of scans. A scan sees the rows as they were when it began. */
  holdScans(matches: (read: Read) => boolean): Trap<Read> {
    return this.heldScans.add(matches);
  }

  /** Answers reads with an input/output error. The rows stay intact. */
  failReads(matches: (read: Read) => boolean): Trap<Read> {
    return this.failedReads.add(matches);
  }

  /** Records reads, and lets them pass. */
  watchReads(matches: (read: Read) => boolean): Read[] {
    const seen: Read[] = [];
    this.failedReads.add((read) => {
      if (matches(read)) seen.push(read);
      return false;
    });
    return seen;
  }

  /** Flips a bit of a stored row, so that its checksum is wrong. */
  damage(key: Uint8Array): void {
    const value = Buffer.from(this.store.valueOf(textOf(key)) ?? []);
    value[0]! ^= 1;
    this.store.alter(textOf(key), value);
  }

  /** Returns the durable rows in key order. */
  rows(only: { kind?: RowKind; slot?: number } = {}): StoredRow[] {
    return this.store
      .image()
      .map(([key, value]) => storedRow(Buffer.from(key, 'latin1'), value))
      .filter(({ kind, slot }) => kind === (only.kind ?? kind) && slot === (only.slot ?? slot))
      .sort((one, other) => one.key.compare(other.key));
  }

  /** Returns which replica of a group the disk has, and in which slot. Slot 0 means none. */
  placeOf(group: number): ReplicaPlace {
    const value = this.store.valueOf(textOf(replicaKey(group)));
    if (value === undefined) return { slot: 0, replicaId: 0, removedReplicaId: 0 };
    return decodeReplicaPlace(storedValue(value));
  }

  /** Returns the store for a new process. Earlier processes can no longer change the disk. */
  mount(clock: SimClock): KeyValueStore {
    const store = new SortedStore();
    store.restore(this.store.image());
    this.store = store;
    return {
      open: async () => {
        if (this.isFull) throw noSpace();
        await store.open();
      },
      close: () => store.close(),
      compact: () => store.compact(),
      getSync: (key) => {
        this.failIfTrapped({ ...rowKey(key), isScan: false });
        return store.getSync(key);
      },
      scan: (range, options) =>
        this.scan(store.scan(range, options), { ...rowKey(range.start), isScan: true }, clock),
      batch: () => this.batch(store.batch(), clock),
    };
  }

  private scan(scan: RowScan, read: Read, clock: SimClock): RowScan {
    return {
      next: async (rowsMax) => {
        await this.heldScans.pass(read);
        await pause(clock, SCAN_PAGE_MS);
        this.failIfTrapped(read);
        return await scan.next(rowsMax);
      },
      close: () => scan.close(),
    };
  }

  private batch(inner: WriteBatch, clock: SimClock): WriteBatch {
    const batch: Batch = { puts: [], deletes: [] };
    return {
      get sizeBytes() {
        return inner.sizeBytes;
      },
      put: (key, value) => {
        batch.puts.push(storedRow(key, value));
        inner.put(key, value);
      },
      delete: (key) => {
        batch.deletes.push(rowKey(key));
        inner.delete(key);
      },
      write: async () => {
        await this.heldWrites.pass(batch);
        await pause(clock, WRITE_MS);
        if (this.isFull) {
          this.refusedWrites++;
          throw noSpace();
        }
        await inner.write();
        this.written.push(batch);
        await this.heldAcknowledgements.pass(batch);
        await pause(clock, 0);
      },
    };
  }

  private failIfTrapped(read: Read): void {
    if (this.failedReads.catches(read)) throw new StoreError('failed', 'Input/output error');
  }
}

/** Never resolves once the clock's process has crashed. */
function pause(clock: SimClock, delayMs: number): Promise<void> {
  return new Promise((resolve) => void clock.schedule(delayMs, resolve));
}

function rowKey(key: Uint8Array): RowKey {
  const { kind, slot } = kindAndSlotOf(key);
  return { kind: KINDS_BY_CODE.get(kind), slot, key: Buffer.from(key) };
}

function storedRow(key: Uint8Array, value: Uint8Array): StoredRow {
  return { ...rowKey(key), value: Buffer.from(storedValue(value)) };
}

function textOf(key: Uint8Array): string {
  return Buffer.from(key).toString('latin1');
}

function noSpace(): StoreError {
  return new StoreError('full', 'No space left on device');
}
