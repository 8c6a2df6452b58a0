import { decodeErasure, decodeFoldedState } from '../../codec/rows.js';
import type { BackgroundWrites } from '../../ports/background-writes.js';
import type { Clock } from '../../ports/clock.js';
import type { Digest } from '../../ports/digest.js';
import type { ByteRange, Row, RowBatch, Storage } from '../../ports/storage.js';
import { customerDigest, hashOf, parseDigestKey, parseStreamKey, type SlotKeys } from '../rows/keys.js';
import { cellOf, kindsWhere, type RowKind } from '../rows/row-kinds.js';
import type { SplitCopy } from '../split/split-copy.js';
import { ERASED_VALUES } from '../write/apply-append.js';
import { FileClearing } from './file-clearing.js';

/** Rows deleted in one batch. */
const ROWS_PER_BATCH = 1000;
/**
 * Of values that were deleted one by one, or whose time was over: to clear them means to write all values of the partition
 * anew.
 */
const ENDED_VALUES_INTERVAL_MS = 3_600_000;
/** Removed streams cleared in one run. */
export const ERASURES_PER_RUN = 1000;
/** More customers than so are not compacted one by one. */
const HASHES_APART_MAX = 4;

/** Rows that are left of a removed stream. */
const STREAM_ROW_KINDS = kindsWhere('removal', 'stream');
/** What to compact after the removal of a stream, and after that of values. */
const STREAM_KINDS = kindsWhere('removal', 'stream', 'updated');
const VALUE_KINDS = kindsWhere('removal', 'values', 'updated');

/** What a run has done. */
export interface Erased {
  streams: number;
  /** Nothing is left. */
  isDone: boolean;
}

const NOTHING_YET: Erased = { streams: 0, isDone: false };

/** Streams whose rows are deleted, and may still be in files. */
interface Deleted {
  readonly erasures: readonly Erasure[];
  readonly files: FileClearing;
}

/**
 * One removed stream whose rows are still on disk; with an empty type, the values of a customer, or of the whole partition
 * those that have ended.
 */
interface Erasure {
  key: Uint8Array;
  value: Uint8Array;
  hash: number;
  customerDigest: Buffer;
  aggregateType: string;
  lastRevision: number;
  isOfPartition?: boolean;
}

/**
 * Clears removed streams from disk. The work to do is in erasure rows, so a restart goes on with it.
 *
 * The order: delete, then have the values leave the files, then forget the erasure: as long as its row is there, all of
 * this is done again.
 */
export class Eraser {
  private readonly storage: Storage;
  private readonly keys: SlotKeys;
  private readonly digest: Digest;
  private readonly writes: BackgroundWrites;
  private readonly clock: Pick<Clock, 'monotonicMs'>;
  private readonly splitCopy: () => SplitCopy | undefined;
  private deleted: Deleted | undefined;
  private endedClearedAtMs: number;

  /** @param splitCopy what was removed leaves it as well: a split waits for as long as a node is away */
  constructor(
    storage: Storage,
    keys: SlotKeys,
    digest: Digest,
    writes: BackgroundWrites,
    clock: Pick<Clock, 'monotonicMs'>,
    splitCopy: () => SplitCopy | undefined,
  ) {
    this.storage = storage;
    this.keys = keys;
    this.digest = digest;
    this.writes = writes;
    this.clock = clock;
    this.splitCopy = splitCopy;
    this.endedClearedAtMs = clock.monotonicMs();
  }

  /**
   * Clears what is waiting, up to a bound, and stops in between when told to; what is left is done next time.
   *
   * @param dropLog the entries up to now leave the log, which has what was removed as well; false when they could not
   */
  async run(isStopped: () => boolean, dropLog: () => Promise<boolean>): Promise<Erased> {
    if (this.deleted === undefined) {
      const ended = this.endedValues();
      const erasures = [...(await this.waiting()), ...(ended?.isDue ? [ended] : [])];
      if (erasures.length === 0) return { streams: 0, isDone: ended === undefined };
      // Before the files are cleared: what is deleted after that stays in them.
      if (!(await dropLog())) return NOTHING_YET;
      for (const erasure of erasures) {
        if (isStopped()) return NOTHING_YET;
        await this.deleteRows(erasure);
      }
      const copy = this.splitCopy()?.keys;
      const ofCustomers = [this.keys, ...(copy === undefined ? [] : [copy])];
      const ranges = [
        ...kindsWhere('removal', 'log').map((kind) => this.keys.all(kind)),
        ...ofCustomers.flatMap((keys) => this.rangesOf(keys, erasures)),
      ];
      this.deleted = { erasures, files: new FileClearing(this.storage, ranges) };
    }
    const { erasures, files } = this.deleted;
    if (!(await files.goOn(isStopped))) return NOTHING_YET;
    await this.writes.write((batch) => this.forget(erasures, batch));
    if (erasures.some(({ isOfPartition }) => isOfPartition)) this.endedClearedAtMs = this.clock.monotonicMs();
    this.deleted = undefined;
    // There may be more than one run clears.
    return { streams: erasures.filter(({ isOfPartition }) => !isOfPartition).length, isDone: false };
  }

  /** Rows are deleted, and wait for scans to end before they can leave the files. */
  get isWaitingForScans(): boolean {
    return this.deleted !== undefined;
  }

  private forget(erasures: readonly Erasure[], batch: RowBatch): void {
    // Unless the stream was removed once more meanwhile, or came to the log once more.
    const done = erasures.filter(({ key, value }) => {
      const now = this.storage.getSync(key);
      return now !== undefined && Buffer.compare(now, value) === 0;
    });
    for (const { key } of done) batch.delete(key);
  }

  /** What to compact: each customer's place, or with many of them the whole partition at once. */
  private rangesOf(keys: SlotKeys, erasures: readonly Erasure[]): ByteRange[] {
    const hashes = [...new Set(erasures.map((erasure) => erasure.hash))];
    const isOfAll = erasures.some(({ isOfPartition }) => isOfPartition);
    const kinds = new Set(
      erasures.flatMap<RowKind>((erasure) => (isOfValues(erasure) ? VALUE_KINDS : STREAM_KINDS)),
    );
    // Removals delete what is kept under a customer's name, and that lies in the order of other keys.
    const isKept = this.storage.getSync(this.keys.keepers()) !== undefined;
    const kept = isKept ? kindsWhere('removal', 'keeper').map((kind) => keys.all(kind)) : [];
    const ofCustomers = [...kinds].flatMap((kind) =>
      hashes.length > HASHES_APART_MAX || cellOf(kind, 'key') !== 'hash' || isOfAll
        ? [keys.all(kind)]
        : hashes.map((hash) => keys.ofHash(kind, hash)),
    );
    return [...ofCustomers, ...kept];
  }

  private endedValues(): (Erasure & { isDue: boolean }) | undefined {
    const key = this.keys.endedValues();
    const value = this.storage.getSync(key);
    if (value === undefined) return undefined;
    const isDue = this.clock.monotonicMs() >= this.endedClearedAtMs + ENDED_VALUES_INTERVAL_MS;
    const ofNobody = { hash: 0, customerDigest: Buffer.alloc(0), aggregateType: '', lastRevision: 0 };
    return { key, value, ...ofNobody, isOfPartition: true, isDue };
  }

  private async waiting(): Promise<Erasure[]> {
    const rows = await this.rowsOf(this.keys.all('erasure'), ERASURES_PER_RUN);
    return rows.map(({ key, value }) => {
      const { hash, customerDigest, rest } = parseDigestKey(key);
      const aggregateType = rest.toString('utf8');
      return { key, value, hash, customerDigest, aggregateType, lastRevision: decodeErasure(value) };
    });
  }

  private async deleteRows(erasure: Erasure): Promise<void> {
    // There are few enough of them to be deleted with the removal.
    if (isOfValues(erasure)) return;
    for (const kind of STREAM_ROW_KINDS) {
      let range = this.keys.ofHash(kind, erasure.hash);
      for (;;) {
        const rows = await this.rowsOf(range, ROWS_PER_BATCH);
        const doomed = rows.filter((row) => this.isDoomed(row, kind, erasure));
        if (doomed.length > 0) {
          await this.writes.write((batch) => {
            const mirrored = this.splitCopy()?.mirrored(batch) ?? batch;
            for (const row of doomed) mirrored.delete(row.key);
          });
        }
        const last = rows.at(-1);
        if (last === undefined || rows.length < ROWS_PER_BATCH) break;
        range = { start: Buffer.concat([last.key, Buffer.of(0)]), end: range.end };
      }
    }
  }

  private isDoomed(row: Row, kind: (typeof STREAM_ROW_KINDS)[number], erasure: Erasure): boolean {
    const key = parseStreamKey(row.key);
    if (key === undefined || key.aggregateType !== erasure.aggregateType) return false;
    if (hashOf(row.key) !== erasure.hash) return false;
    const digest = customerDigest(this.digest, key.space, key.customerId);
    if (!erasure.customerDigest.equals(digest)) return false;
    if (kind === 'commit') return key.firstRevision <= erasure.lastRevision;
    const { revision } = decodeFoldedState(row.value);
    // The state at a cut is that after the last event that goes. When the stream itself is removed, some came after it.
    return kind === 'cut' ? revision < erasure.lastRevision : revision <= erasure.lastRevision;
  }

  private async rowsOf(range: ByteRange, limit: number): Promise<Row[]> {
    const scan = this.storage.scan(range, { limit });
    try {
      const rows: Row[] = [];
      while (rows.length < limit) {
        const some = await scan.next(limit - rows.length);
        if (some.length === 0) break;
        rows.push(...some);
      }
      return rows;
    } finally {
      await scan.close();
    }
  }
}

function isOfValues({ aggregateType }: Erasure): boolean {
  return aggregateType === ERASED_VALUES.aggregateType;
}
