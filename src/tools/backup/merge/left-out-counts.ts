import { outlineOfCommit } from '../../../codec/commit-outline.js';
import type { BackedUpCheckpoint } from '../../../core/stream/checkpoints-chunk.js';
import { type ProjectionBuild, RESTORED_BUILD, withCounted } from '../../../core/stream/counted-revisions.js';
import { headOf, type StreamHead } from '../../../core/stream/records.js';
import { type BackupRow, streamOf } from '../../../partition/backup/backup-rows.js';
import { PassedBeforeRestore } from '../../../partition/backup/cursor-coverage.js';
import { SlotKeys } from '../../../partition/rows/keys.js';
import { digestOfRow, type HashHeads } from './customer-heads.js';

/** The projections with shared totals that a restore gives the cluster. */
export interface RestoredProjections {
  at(hash: number): readonly BackedUpCheckpoint[];
  /** Turns the backup's log indexes into those of the projections' inherited cursors. */
  readonly sourceIndexBase: number;
}

interface LeftOutStream {
  readonly digest: string;
  readonly head: StreamHead;
  /** The first revision after the stream's previous removal. */
  readonly start: number;
  readonly projections: (ProjectionBuild & { end: number; passed: PassedBeforeRestore })[];
}

/** Keys are only compared, so any slot will do. */
const KEYS = new SlotKeys(0);

/**
 * Records what the restored projections have counted of the streams that a later removal takes out of a backup, as the
 * removal itself would have. Pass it every commit of one hash, and then call `addTo`.
 */
export class LeftOutCounts {
  readonly #streams: LeftOutStream[] = [];
  readonly #sourceIndexBase: number;

  constructor(hash: number, before: HashHeads, after: HashHeads, restored: RestoredProjections) {
    this.#sourceIndexBase = restored.sourceIndexBase;
    for (const [digest, { record, tombstone }] of before) {
      for (const head of record?.streams ?? []) {
        const isOwn = ({ aggregateType }: { aggregateType: string }) => aggregateType === head.aggregateType;
        if (headOf(after.get(digest)?.record, head.aggregateType) !== undefined) continue;
        const projections = restored
          .at(hash)
          .filter(isOwn)
          .map(({ id, build, cursor: { inherited } }) => ({
            id,
            number: RESTORED_BUILD,
            ...build,
            // Retention has waited for the projections before it truncated the stream.
            end: inherited === undefined ? 0 : head.firstRevision,
            passed: new PassedBeforeRestore(KEYS, inherited ?? []),
          }));
        const start = (tombstone?.streams.find(isOwn)?.lastRevision ?? -1) + 1;
        this.#streams.push({ digest, head, start, projections });
      }
    }
  }

  get isEmpty(): boolean {
    return this.#streams.length === 0;
  }

  read(row: BackupRow): void {
    const [place, digest] = [streamOf(row), digestOfRow(row)];
    const stream = this.#streams.find(
      (one) => one.digest === digest && one.head.aggregateType === place.aggregateType,
    );
    const { index, originIndex, eventCount } = outlineOfCommit(row.value);
    for (const projection of stream?.projections ?? []) {
      const end = projection.passed.endOf(place, originIndex || index + this.#sourceIndexBase);
      if (end > place.firstRevision)
        projection.end = Math.max(projection.end, Math.min(end, place.firstRevision + eventCount));
    }
  }

  addTo(heads: HashHeads): HashHeads {
    const result = new Map(heads);
    for (const { digest, head, start, projections } of this.#streams) {
      const { aggregateType } = head;
      const isOwn = (stream: { aggregateType: string }) => stream.aggregateType === aggregateType;
      const customer = result.get(digest)!;
      const { counted = [], streams } = customer.tombstone!;
      // The removal may have taken later events too. No restored projection has them.
      const end = streams.find(isOwn)!.lastRevision + 1;
      const own = withCounted(counted.find(isOwn), { aggregateType, start, end }, projections);
      const tombstone = { ...customer.tombstone!, counted: [...counted.filter((one) => !isOwn(one)), own] };
      result.set(digest, { ...customer, tombstone });
    }
    return result;
  }
}
