import { decodeCommit, encodeCommit } from '../../../codec/rows.js';
import { type CountedEvents, RESTORED_BUILD } from '../../../core/stream/counted-revisions.js';
import { type Commit, goneOf } from '../../../core/stream/records.js';
import { latin1Text } from '../../../lib/binary/bytes.js';
import { type BackupRow, streamOf } from '../../../partition/backup/backup-rows.js';
import { PassedBeforeRestore } from '../../../partition/backup/cursor-coverage.js';
import { SlotKeys } from '../../../partition/rows/keys.js';
import { digestOfRow } from './customer-heads.js';
import type { RestoredProjections } from './left-out-counts.js';
import type { Generation } from './point-in-time-rows.js';

/** Keys are only compared, so any slot will do. */
const KEYS = new SlotKeys(0);

/**
 * A commit that has returned after a removal names the projections that had counted it. With `--until`, they come from
 * an earlier backup, and may not have had it then. Pass every commit of one hash to `mend`, the oldest backup's first.
 */
export class TurnedBackCounts {
  readonly #earlier: Generation;
  readonly #projections: readonly { id: string; passed: PassedBeforeRestore }[];
  readonly #sourceIndexBase: number;
  /** What the projections had of the commits that were stored at the earlier backup, by stream and first append id. */
  readonly #counts = new Map<string, CountedEvents[]>();

  /** @param earlier the backup that the projections come from */
  constructor(hash: number, earlier: Generation, restored: RestoredProjections) {
    this.#earlier = earlier;
    this.#sourceIndexBase = restored.sourceIndexBase;
    this.#projections = restored
      .at(hash)
      .map(({ id, cursor }) => ({ id, passed: new PassedBeforeRestore(KEYS, cursor.inherited ?? []) }));
  }

  mend(row: BackupRow): BackupRow {
    const [commit, place, digest] = [decodeCommit(row.value), streamOf(row), digestOfRow(row)];
    const { origin } = commit;
    const key = `${digest}/${place.aggregateType}/${latin1Text((origin ?? commit).appendId)}`;
    const gone = goneOf(this.#earlier.heads.get(digest)?.tombstone, place.aggregateType)?.lastRevision ?? -1;
    if (commit.index <= this.#earlier.index) {
      if (place.firstRevision > gone) this.#counts.set(key, this.#countsOf(commit, place));
      return row;
    }
    if (origin === undefined) return row;
    // What a projection has of an event does not change while the event is removed.
    const countedBy = this.#counts.get(key) ?? (origin.firstRevision <= gone ? origin.countedBy : []);
    return { ...row, value: encodeCommit({ ...commit, origin: { ...origin, countedBy } }) };
  }

  #countsOf(commit: Commit, place: ReturnType<typeof streamOf>): CountedEvents[] {
    const originIndex = commit.originIndex ?? commit.index + this.#sourceIndexBase;
    return this.#projections.flatMap(({ id, passed }) => {
      const read = Math.min(commit.events.length, passed.endOf(place, originIndex) - place.firstRevision);
      const before = commit.origin?.countedBy.find((one) => one.id === id)?.eventCount ?? 0;
      const eventCount = Math.max(read, before);
      return eventCount > 0 ? { id, number: RESTORED_BUILD, eventCount } : [];
    });
  }
}
