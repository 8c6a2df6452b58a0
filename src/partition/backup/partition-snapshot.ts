/**
 * A partition's part of a backup (docs/internals/decisions/0035-backups-hold-rows.md). It has the customers' live rows
 * in the order of their hashes, then the views and consumers, then a summary.
 *
 * All scans are opened between the same two batches, so the part shows one applied index. Its digests cover all live
 * rows, even in an incremental part, and ignore log indexes, so they can verify a whole chain and its restore.
 *
 * An incremental part therefore reads every row. Reading only the customers in the journal would be cheaper, but such a
 * chain cannot be verified: digests that are derived from the base still match if the journal has missed a change. It
 * does miss value writes and truncations, and the merge takes a customer that an incremental part leaves out to have no
 * values. Also reading all rows except commits and append ids would notice missed events, but that cost still grows
 * with the store. To avoid both faults, every write, erasure, split and recovery would have to keep a stored digest up
 * to date.
 */

import { decodeRange } from '../../codec/replica-rows.js';
import { decodeRestoration } from '../../codec/restoration.js';
import { decodeApplied } from '../../codec/rows.js';
import type { BackupItem, OpenPart, PartSummary } from '../../core/backup-admin.js';
import { RingfoldError } from '../../core/errors.js';
import { NEVER_RESTORED } from '../../core/stream/restore-state.js';
import { type MarkedPosition, TermMarks } from '../../core/stream/term-marks.js';
import { notOfThisHistory } from '../history/snapshot-history.js';
import type { Partition } from '../partition.js';
import { highestVersion } from '../values/value-versions.js';
import { CheckpointsSnapshot } from './checkpoints-snapshot.js';
import { PartRows } from './select-backup-rows.js';
import { SnapshotRows } from './snapshot-rows.js';

/**
 * A partition's share of a backup, as it is stored when this is constructed. Construct it between two batches. It reads
 * open scans only, so it outlasts a split, a change of owner and the replacement of the copy.
 */
export class PartitionSnapshot {
  readonly position: Omit<OpenPart, 'partition' | 'nodeId'>;
  isRead = false;
  private readonly partition: Partition;
  private readonly marks: TermMarks;
  private readonly counters: Pick<PartSummary, 'restoredAtIndex' | 'indexBase' | 'versionsUntil'>;
  private readonly rows: SnapshotRows;
  private readonly checkpoints: CheckpointsSnapshot;
  private isClosed = false;

  constructor(partition: Partition) {
    const { keys, storage, clock, ancestorRange } = partition.copy;
    this.partition = partition;
    const applied = storage.getSync(keys.applied());
    const index = applied === undefined ? 0 : decodeApplied(applied).index;
    // After a split, the partition's range in memory may be ahead of its rows.
    const rangeRow = storage.getSync(keys.rangeRow());
    const { start, end } =
      rangeRow === undefined ? (partition.foundedRange ?? keys.range) : decodeRange(rangeRow);
    const restoration = storedRestoration(storage.getSync(keys.restoration()));
    const versionsUntil = highestVersion(storage.getSync(keys.valueVersions()), index);
    this.counters = { ...restoration, versionsUntil };
    this.marks = new TermMarks(partition.marks.all.filter(({ firstIndex }) => firstIndex <= index));
    const isQuietAfter = (from: number) =>
      partition.appliedIndex >= index && partition.copy.tail.countAfter(from) === 0;
    this.checkpoints = new CheckpointsSnapshot({
      storage,
      keys,
      range: { start, end },
      ancestorRange,
      restoration,
      isQuietAfter,
    });
    this.rows = new SnapshotRows(storage, keys, { start, end });
    const { hasConsumers } = this.checkpoints;
    this.position = { start, end, index, mark: this.marks.at(index), takenAtMs: clock.nowMs(), hasConsumers };
  }

  /** @throws INVALID_ARGUMENT when `since` is no position of this history, STORAGE_DAMAGED */
  async *read(since: MarkedPosition | undefined, digestsOnly: boolean): AsyncIterable<BackupItem> {
    this.isRead = true;
    if (since !== undefined && !this.canContinue(since)) throw notOfThisHistory(this.partition.number);
    const part = new PartRows(
      this.position.start,
      digestsOnly ? Number.POSITIVE_INFINITY : (since?.index ?? -1),
    );
    try {
      for await (const page of this.rows.pages()) {
        for (const row of page) {
          part.add(row);
          if (part.hasFullChunk) yield part.takeChunk();
        }
      }
      yield part.takeChunk();
      for await (const record of this.checkpoints.records()) yield { kind: 'keepers', record };
    } catch (thrown) {
      throw this.isClosed ? thrown : this.partition.reportDamage(thrown);
    }
    // A closed scan may look like one that has come to its end.
    if (this.isClosed) throw new RingfoldError('UNAVAILABLE', 'the backup was ended while a part was read');
    const { digest, firstEventAtMs } = part;
    yield { kind: 'summary', marks: this.marks.all, ...this.counters, digests: digest.value, firstEventAtMs };
  }

  /**
   * Whether an incremental part can start at `since`. An incremental part cannot say which earlier rows a recovery has
   * lost or rebuilt.
   */
  private canContinue(since: MarkedPosition): boolean {
    const { marks, position } = this;
    return since.index <= position.index && marks.has(since) && !marks.mayBeRecoveredAfter(since.index);
  }

  /** Never rejects. */
  async close(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    await Promise.allSettled([this.rows.close(), this.checkpoints.close()]);
  }
}

function storedRestoration(row: Uint8Array | undefined): Pick<PartSummary, 'restoredAtIndex' | 'indexBase'> {
  const { restoredAtIndex, indexBase } = row === undefined ? NEVER_RESTORED : decodeRestoration(row);
  return { restoredAtIndex, indexBase };
}
