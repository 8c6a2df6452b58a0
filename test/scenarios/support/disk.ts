import { storedValue } from '../../../src/adapters/checked-storage/row-checksum.js';
import { decodeReplicaPlace, type ReplicaPlace } from '../../../src/codec/replica-rows.js';
import { Prng } from '../../../src/lib/numbers/prng.js';
import { type RowKind, replicaKey } from '../../../src/partition/rows/keys.js';
import { type ByteRange, StoreError, type WriteBatch } from '../../../src/ports/key-value-store.js';
import type { LogFiles } from '../../../src/ports/log-files.js';
import type { Storage } from '../../../src/ports/storage.js';
import type { SimClock } from '../../sim/sim-clock.js';
import { CrashLogDisk } from '../../support/crash-log-disk.js';
import type { DiskImage } from '../../support/disk-image.js';
import { SortedStore } from '../../support/sorted-store.js';
import { openTestStorage, type StoreWithLog } from '../../support/test-storage.js';
import {
  type Batch,
  batchOf,
  rowKey,
  type StoredRow,
  storedRow,
  storedRowsOf,
  textOf,
} from './stored-rows.js';
import { type Trap, Traps } from './trap.js';
import { type Read, TrappedReads } from './trapped-reads.js';

const SCAN_PAGE_MS = 0.1;

/** A node's disk. It outlives the node's processes, and a story can hold, refuse or damage what goes through it. */
export class Disk {
  /** Every batch that became durable, in order. A flush only repeats them, so it is not listed and cannot be held. */
  readonly written: Batch[] = [];
  /** While true, writes fail, and so does opening the store. */
  isFull = false;
  refusedWrites = 0;
  /** The duration of each write. */
  writeMs = 1;
  private store = new SortedStore();
  private readonly log = new CrashLogDisk(Prng.seeded(1));
  /** Stories poll the rows, so the log is replayed only after a write. */
  private knownRows: StoredRow[] | undefined;
  private readonly heldWrites = new Traps<Batch>();
  private readonly heldAcknowledgements = new Traps<Batch>();
  private readonly heldCompactions = new Traps<ByteRange>();
  private readonly reads = new TrappedReads();

  /** Holds batches before they are durable: a crash loses them. */
  holdWrites(matches: (batch: Batch) => boolean = () => true): Trap<Batch> {
    return this.heldWrites.add(matches);
  }

  /** Holds batches that are durable before the node learns that they are: a crash keeps them. */
  holdAcknowledgements(matches: (batch: Batch) => boolean = () => true): Trap<Batch> {
    return this.heldAcknowledgements.add(matches);
  }

  /** Holds compactions of the store. Each begins after the write-ahead log was cleared. */
  holdCompactions(matches: (range: ByteRange) => boolean): Trap<ByteRange> {
    return this.heldCompactions.add(matches);
  }

  /** Holds pages of scans. A scan sees the rows as they were when it began. */
  holdScans(matches: (read: Read) => boolean): Trap<Read> {
    return this.reads.heldScans.add(matches);
  }

  /** Answers reads with an input/output error. The rows stay intact. */
  failReads(matches: (read: Read) => boolean): Trap<Read> {
    return this.reads.failedReads.add(matches);
  }

  /** Records reads, and lets them pass. */
  watchReads(matches: (read: Read) => boolean): Read[] {
    const seen: Read[] = [];
    this.reads.failedReads.add((read) => {
      if (matches(read)) seen.push(read);
      return false;
    });
    return seen;
  }

  /** Reads of the row find a wrong checksum, until it is written again. */
  damage(key: Uint8Array): void {
    this.reads.damaged.add(textOf(key));
  }

  image(): DiskImage {
    return { rows: this.store.image(), log: this.log.image() };
  }

  /** Returns the durable rows in key order, flushed or not. The entries that a start would find count as rows. */
  rows(only: { kind?: RowKind; slot?: number } = {}): StoredRow[] {
    this.knownRows ??= storedRowsOf(this.image());
    return this.knownRows.filter(
      ({ kind, slot }) => kind === (only.kind ?? kind) && slot === (only.slot ?? slot),
    );
  }

  /** Returns which replica of a group the disk has, and in which slot. Slot 0 means none. */
  placeOf(group: number): ReplicaPlace {
    const wanted = replicaKey(group);
    const row = this.rows({ slot: 0 }).find(({ key }) => key.equals(wanted));
    return row === undefined ? { slot: 0, replicaId: 0, removedReplicaId: 0 } : decodeReplicaPlace(row.value);
  }

  /** Returns how a new process opens its storage. Earlier processes can no longer change the disk. */
  mount(clock: SimClock, openStorage = openTestStorage): () => Promise<Storage> {
    const rows = new SortedStore();
    rows.restore(this.store.image());
    this.store = rows;
    this.log.kill();
    const files = this.logFiles(this.log.files(), clock);
    const store: StoreWithLog = {
      open: async () => {
        if (this.isFull) throw noSpace();
        await rows.open();
      },
      close: () => rows.close(),
      compact: async (ranges) => {
        for (const range of [ranges].flat()) await this.heldCompactions.pass(range);
      },
      getSync: (key) => rows.getSync(key),
      scan: (range, options) => rows.scan(range, options),
      batch: () => this.batch(rows.batch(), clock),
      logFiles: () => files,
    };
    return async () => this.reads.around(await openStorage(store), () => pause(clock, SCAN_PAGE_MS));
  }

  private logFiles(files: LogFiles, clock: SimClock): LogFiles {
    return {
      ...files,
      write: (segment, position, bytes) =>
        this.commit(batchOf(bytes), () => files.write(segment, position, bytes), clock),
      zero: (segment, sizeBytes) => this.write(() => files.zero(segment, sizeBytes), clock),
    };
  }

  private batch(inner: WriteBatch, clock: SimClock): WriteBatch {
    const batch: Batch = { puts: [], deletes: [] };
    const isFlush = this.log.image().some(({ length }) => length > 0);
    return {
      get sizeBytes() {
        return inner.sizeBytes;
      },
      put: (key, value) => {
        batch.puts.push(storedRow(key, storedValue(value)));
        inner.put(key, value);
      },
      delete: (key) => {
        batch.deletes.push(rowKey(key));
        inner.delete(key);
      },
      write: () =>
        isFlush ? this.write(() => inner.write(), clock) : this.commit(batch, () => inner.write(), clock),
    };
  }

  private async commit(batch: Batch, write: () => Promise<void>, clock: SimClock): Promise<void> {
    await this.heldWrites.pass(batch);
    await this.write(write, clock);
    this.written.push(batch);
    for (const { key } of [...batch.puts, ...batch.deletes]) this.reads.damaged.delete(textOf(key));
    await this.heldAcknowledgements.pass(batch);
    await pause(clock, 0);
  }

  private async write(write: () => Promise<void>, clock: SimClock): Promise<void> {
    await pause(clock, this.writeMs);
    if (this.isFull) {
      this.refusedWrites++;
      throw noSpace();
    }
    await write();
    this.knownRows = undefined;
  }
}

/** Never resolves once the clock's process has crashed. */
function pause(clock: SimClock, delayMs: number): Promise<void> {
  return new Promise((resolve) => void clock.schedule(delayMs, resolve));
}

function noSpace(): StoreError {
  return new StoreError('full', 'No space left on device');
}
