import {
  decodeErasure,
  decodeFoldedState,
  encodeErasure,
  indexOfErasure,
  NO_DEADLINE,
  timeOfErasure,
} from '../../codec/rows.js';
import type { Digest } from '../../ports/digest.js';
import type { ByteRange, PartitionScope, Row, RowBatch } from '../partition-scope.js';
import { customerDigest, hashOf, parseDigestKey, parseStreamKey, type SlotKeys } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { cellOf, kindsWhere, type RowKind } from '../rows/row-kinds.js';
import type { SplitCopy } from '../split/split-copy.js';
import type { Splitting } from '../split/splitting.js';
import { ERASED_BY_REDACTION, ERASED_VALUES } from '../write/apply-append.js';
import { deleteRowsOfHashes } from './delete-rows.js';
import { FileClearing } from './file-clearing.js';
import { keysRemovals } from './removed-keys-job.js';

/** Deleted and expired values are cleared only this often, because that rewrites all values of the partition. */
const ENDED_VALUES_INTERVAL_MS = 3_600_000;
/** Erasure rows that are read, or deleted, at a time. */
export const ERASURES_PER_RUN = 1000;
/**
 * Erasures that share one compaction, and are in memory until it ends. The rest get another one at once, which rewrites
 * other customers' files, but the partition's indexes again.
 */
export const ERASURES_PER_COMPACTION_MAX = 10_000;
/**
 * With more customers than this, everything from the first of them to the last is compacted. With fewer, the store
 * decides which of their ranges to join.
 */
const HASHES_APART_MAX = 100;

/** The kinds of rows that a removed stream leaves behind. */
const STREAM_ROW_KINDS = kindsWhere('removal', 'stream');
/** What to compact after the removal of a stream, and after that of values. */
const STREAM_KINDS = kindsWhere('removal', 'stream', 'updated');
const VALUE_KINDS = kindsWhere('removal', 'values', 'updated');

/** The rows that a redaction overwrites or deletes, apart from those of indexes. */
const REDACTED_KINDS: readonly RowKind[] = ['commit', 'foldedState', 'appendId', 'tombstone'];

/** One removed stream whose rows are still on disk. Two special types stand for removed values and for redactions. */
interface Erasure extends Row {
  hash: number;
  customerDigest: Buffer;
  aggregateType: string;
  lastRevision: number;
  /** Set if the erasure covers the deleted and expired values of the whole partition. */
  isOfPartition?: boolean;
}

/**
 * Clears removed streams from disk. It deletes their rows, gets those out of the files, and only then deletes the erasure
 * row. As long as that row exists, all of this is done again, so a restart loses nothing.
 */
export class Eraser {
  /** False only if the store is known to have no erasure rows. */
  hasErasures = true;
  private readonly digest: Digest;
  readonly splitting: Splitting;
  /** Erasures whose rows are deleted, and may still be in files. */
  private deleted: { erasures: readonly Erasure[]; files: FileClearing } | undefined;
  private endedClearedAtMs: number;
  #oldestAtMs = NO_DEADLINE;
  /** The time of the oldest erasure that the current compaction does not cover. */
  #leftOutAtMs = NO_DEADLINE;

  /**
   * @param splitting removed data must leave the copy of a split too, since a split waits while a node is away
   * @param nowMs on the monotonic clock
   */
  constructor(digest: Digest, splitting: Splitting, nowMs: number) {
    this.digest = digest;
    this.splitting = splitting;
    this.endedClearedAtMs = nowMs;
  }

  /** Rows are deleted, and wait for scans to end before they can leave the files. */
  get isWaitingForScans(): boolean {
    return this.deleted !== undefined;
  }

  /** The time of the oldest removal or redaction that is not cleared yet, in ms since 1970. Infinite if there is none. */
  get oldestAtMs(): number {
    return this.#oldestAtMs;
  }

  /** Records that an erasure row was written. @param requestedAtMs as in the row */
  expect(requestedAtMs: number, nowMs: number): void {
    this.hasErasures = true;
    this.#leftOutAtMs = Math.min(this.#leftOutAtMs, pastTimeOf(requestedAtMs, nowMs));
    this.#oldestAtMs = Math.min(this.#oldestAtMs, this.#leftOutAtMs);
  }

  /** Reads the times of the erasures that this copy has begun with, as after a restart, a snapshot or a split. */
  async load(scope: PartitionScope): Promise<void> {
    if (!this.hasErasures) return;
    for await (const rows of scope.pages(scope.keys.all('erasure'), ERASURES_PER_RUN))
      this.#oldestAtMs = Math.min(this.#oldestAtMs, oldestOf(rows, scope.clock.nowMs()));
  }

  /** Whether this copy has still to clear something of a customer with a wanted hash. */
  async isPendingFor(scope: PartitionScope, isWanted: (hash: number) => boolean): Promise<boolean> {
    for await (const rows of scope.pages(scope.keys.all('erasure'), ERASURES_PER_RUN))
      if (rows.some(({ key }) => isWanted(hashOf(key)))) return true;
    return false;
  }

  /**
   * Clears up to `ERASURES_PER_COMPACTION_MAX` streams, as far as it can now. Returns how many are done.
   * @param clearDropped clears dropped views. A removal misses the rows of a view that was dropped just before it.
   */
  async clear(scope: PartitionScope, clearDropped: () => Promise<void>): Promise<number> {
    if (this.deleted === undefined) {
      const erasures = await this.#withoutKeys(scope, await this.dueErasures(scope));
      if (erasures.length === 0) this.#oldestAtMs = this.#leftOutAtMs;
      // Drop the log before compacting, because entries that are deleted later would stay in the files.
      if (erasures.length === 0 || !(await scope.dropLog())) return 0;
      await this.deleteRows(scope, erasures);
      // This must precede the clearing of the files, which alone waits for the scans that keep deleted rows on disk.
      await clearDropped();
      this.deleted = { erasures, files: new FileClearing(this.rangesOf(scope, erasures)) };
    }
    const { erasures, files } = this.deleted;
    if (!(await files.goOn(scope))) return 0;
    for (let at = 0; at < erasures.length; at += ERASURES_PER_RUN) {
      const run = erasures.slice(at, at + ERASURES_PER_RUN);
      await withRows(
        scope,
        () => scope.write((batch) => forget(scope, run, this.splitting.copy, batch)),
        (hold) => {
          for (const { key } of run) hold.add(key);
        },
      );
    }
    if (erasures.some(({ isOfPartition }) => isOfPartition))
      this.endedClearedAtMs = scope.clock.monotonicMs();
    this.deleted = undefined;
    this.#oldestAtMs = this.#leftOutAtMs;
    scope.tail.forgetRemovedCustomers();
    return erasures.filter(({ isOfPartition }) => !isOfPartition).length;
  }

  private async dueErasures(scope: PartitionScope): Promise<Erasure[]> {
    if (!this.hasErasures) return [];
    const { keys, clock } = scope;
    // Clear the flag before reading, so that a concurrent removal can set it again.
    this.hasErasures = false;
    this.#leftOutAtMs = NO_DEADLINE;
    let isAnyLeft = true;
    try {
      const key = keys.endedValues();
      const value = scope.get(key);
      const erasures: Erasure[] = [];
      for await (const rows of scope.pages(keys.all('erasure'), ERASURES_PER_RUN)) {
        if (erasures.length < ERASURES_PER_COMPACTION_MAX) erasures.push(...rows.map(erasureOf));
        else this.#leftOutAtMs = Math.min(this.#leftOutAtMs, oldestOf(rows, clock.nowMs()));
      }
      isAnyLeft = value !== undefined || erasures.length > 0;
      if (value === undefined || clock.monotonicMs() < this.endedClearedAtMs + ENDED_VALUES_INTERVAL_MS)
        return erasures;
      const ofNobody = { hash: 0, customerDigest: Buffer.alloc(0), aggregateType: '', lastRevision: 0 };
      return [...erasures, { key, value, ...ofNobody, isOfPartition: true }];
    } finally {
      this.hasErasures ||= isAnyLeft;
    }
  }

  /** Leaves a customer to a later round while it has key rows. Only the leader's entries delete those, and they name them. */
  async #withoutKeys(scope: PartitionScope, erasures: Erasure[]): Promise<Erasure[]> {
    if (erasures.length === 0) return erasures;
    const ready = new Set(erasures.map(({ hash }) => hash));
    for await (const { address } of keysRemovals(scope)) ready.delete(address.hash);
    const isWaiting = ({ hash, isOfPartition }: Erasure) => !isOfPartition && !ready.has(hash);
    for (const { value } of erasures.filter(isWaiting))
      this.expect(timeOfErasure(value), scope.clock.nowMs());
    return erasures.filter((erasure) => !isWaiting(erasure));
  }

  private async deleteRows(scope: PartitionScope, erasures: readonly Erasure[]): Promise<void> {
    // A customer has few values, so the removal itself has deleted them.
    const ofStreams = erasures.filter((erasure) => !isOfValues(erasure) && !isOfRedaction(erasure));
    const byHash = Map.groupBy(ofStreams, ({ hash }) => hash);
    for (const kind of STREAM_ROW_KINDS) {
      await deleteRowsOfHashes(
        scope,
        kind,
        [...byHash.keys()],
        (row) => byHash.get(hashOf(row.key))?.some((erasure) => this.isDoomed(row, kind, erasure)) === true,
        (batch) => this.splitting.mirrored(batch),
      );
    }
  }

  private isDoomed(row: Row, kind: (typeof STREAM_ROW_KINDS)[number], erasure: Erasure): boolean {
    const key = parseStreamKey(row.key);
    if (key === undefined || key.aggregateType !== erasure.aggregateType) return false;
    const digest = customerDigest(this.digest, key.space, key.customerId);
    if (!erasure.customerDigest.equals(digest)) return false;
    if (kind === 'commit') return key.firstRevision <= erasure.lastRevision;
    const { revision } = decodeFoldedState(row.value);
    // A truncation's own state has exactly the last erased revision, and must stay. A removal reaches further, and
    // deletes it.
    return kind === 'cut' ? revision < erasure.lastRevision : revision <= erasure.lastRevision;
  }

  /** What to compact: the log, and each customer's rows, or with many customers the range that they span. */
  private rangesOf(scope: PartitionScope, erasures: readonly Erasure[]): ByteRange[] {
    const hashes = [...new Set(erasures.map((erasure) => erasure.hash))];
    const isWhole = erasures.some(({ isOfPartition }) => isOfPartition);
    // Erasures come in the order of their hashes, so the runs of a mass removal rewrite different files.
    const spans: [number, number][] =
      hashes.length > HASHES_APART_MAX ? [[hashes[0]!, hashes.at(-1)!]] : hashes.map((hash) => [hash, hash]);
    const kinds = new Set(
      erasures.flatMap<RowKind>((erasure) =>
        isOfValues(erasure) ? VALUE_KINDS : isOfRedaction(erasure) ? REDACTED_KINDS : STREAM_KINDS,
      ),
    );
    // The customer may have had values that were deleted before the removal, and are still in files.
    if (scope.get(scope.keys.endedValues()) !== undefined) for (const kind of VALUE_KINDS) kinds.add(kind);
    // A removal also deletes the customer's rows in views, which are in the order of other keys.
    const viewKinds =
      scope.get(scope.keys.checkpoints()) === undefined ? [] : kindsWhere('removal', 'keeper');
    const rangesIn = (keys: SlotKeys) => [
      ...[...kinds].flatMap((kind) =>
        isWhole || cellOf(kind, 'key') !== 'hash'
          ? [keys.all(kind)]
          : spans.map(([first, last]) => ({
              start: keys.ofHash(kind, first).start,
              end: keys.ofHash(kind, last).end,
            })),
      ),
      ...viewKinds.map((kind) => keys.all(kind)),
    ];
    return [
      ...kindsWhere('removal', 'log').map((kind) => scope.keys.all(kind)),
      ...this.splitting.slots.flatMap(rangesIn),
    ];
  }
}

/**
 * Deletes the rows of finished erasures. A row that has changed meanwhile stays, because its stream was removed again,
 * or the stream's data has entered the log again.
 */
function forget(
  scope: PartitionScope,
  erasures: readonly Erasure[],
  copy: SplitCopy | undefined,
  batch: RowBatch,
): void {
  for (const { key, value, lastRevision, isOfPartition } of erasures) {
    const now = scope.get(key);
    const isFinished = now !== undefined && Buffer.compare(now, value) === 0;
    if (!isFinished) continue;
    batch.delete(key);
    if (isOfPartition || !copy?.includes(key)) continue;
    // The copy of a split was cleared too. Its partition will repeat the erasure, and must not report it as late.
    batch.put(copy.keys.moved(key), encodeErasure(lastRevision, indexOfErasure(value), NO_DEADLINE));
  }
}

function oldestOf(rows: readonly Row[], nowMs: number): number {
  return Math.min(...rows.map(({ value }) => pastTimeOf(timeOfErasure(value), nowMs)));
}

/** An erasure counts from now if its time is unknown, or was given by a clock that is ahead. */
function pastTimeOf(requestedAtMs: number, nowMs: number): number {
  if (requestedAtMs === NO_DEADLINE) return NO_DEADLINE;
  return requestedAtMs > 0 ? Math.min(requestedAtMs, nowMs) : nowMs;
}

function erasureOf({ key, value }: Row): Erasure {
  const { hash, customerDigest, rest } = parseDigestKey(key);
  return {
    key,
    value,
    hash,
    customerDigest,
    aggregateType: rest.toString('utf8'),
    lastRevision: decodeErasure(value),
  };
}

function isOfRedaction({ aggregateType }: Erasure): boolean {
  return aggregateType === ERASED_BY_REDACTION.aggregateType;
}

function isOfValues({ aggregateType }: Erasure): boolean {
  return aggregateType === ERASED_VALUES.aggregateType;
}
