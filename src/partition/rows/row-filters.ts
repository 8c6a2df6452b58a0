import { WakeUp } from '../../lib/async/wake-up.js';
import { BloomFilter, type FilterMemory } from './bloom-filter.js';
import { parseDerivedKey, ROW_KINDS } from './keys.js';

/** The rows of a view or consumer that are often looked for in vain. */
export type FilteredKind = 'posting' | 'customerKeys';

/** The rows of one kind of one view or consumer. */
export class RowFilter {
  readonly kind: FilteredKind;
  readonly checkpoint: number;
  /** The rows' keys after the checkpoint's number. Undefined until the scan begins. */
  keys: BloomFilter | undefined;
  /** The scan has passed all rows. */
  isComplete = false;
  /** The rows that the scan may read now. Reads that find nothing pay for them. */
  allowedRows = 0;

  constructor(kind: FilteredKind, checkpoint: number) {
    this.kind = kind;
    this.checkpoint = checkpoint;
  }

  /**
   * Whether a scan would help. A filter that was overfilled after its scan may hold keys that are deleted by now, and
   * a new scan leaves those out. An index that overfills it during the scan is too large, and does without one.
   */
  get needsScan(): boolean {
    return this.isComplete === (this.keys?.isOverfull ?? false);
  }
}

/** The scan that fills a filter reads pages of this many rows. */
export const FILTER_PAGE_ROWS = 256;
/** The rows that the scan reads for each miss. For a write, that costs about as much as the miss. A caller waits for a search. */
const ROWS_PER_MISS = { search: FILTER_PAGE_ROWS, write: 8 } as const;

/**
 * Knows of most absent index rows that they are absent. A search asks every partition for its key, and a new key must
 * be looked up before it is stored. Nearly all of these reads find nothing. They also cause writes: LevelDB merges a
 * table downwards after about 128 reads have passed through it, so a build would rewrite its index at every flush.
 *
 * A filter only saves reads, so replicas need not have the same ones. `PostingFiltersJob` fills them.
 */
export class RowFilters {
  /** Rings when a filter's scan may go on. */
  readonly wakeUp = new WakeUp();
  readonly #memory: FilterMemory;
  readonly #filters = new Map<number, RowFilter>();

  constructor(memory: FilterMemory) {
    this.#memory = memory;
  }

  /** Returns false only if there is no such row, whether durable or not. */
  mayHave(kind: FilteredKind, checkpoint: number, rest: Uint8Array): boolean {
    const filter = this.#filters.get(idOf(kind, checkpoint));
    return filter?.isComplete !== true || filter.keys!.mayHave(rest);
  }

  /** A read has found no row in the store. */
  recordMiss(kind: FilteredKind, checkpoint: number, reader: keyof typeof ROWS_PER_MISS): void {
    const id = idOf(kind, checkpoint);
    if (!this.#filters.has(id)) this.#filters.set(id, new RowFilter(kind, checkpoint));
    const filter = this.#filters.get(id)!;
    if (!filter.needsScan) return;
    filter.allowedRows += ROWS_PER_MISS[reader];
    if (filter.allowedRows >= FILTER_PAGE_ROWS) this.wakeUp.ring();
  }

  /** A filter whose scan may read a page now. */
  get due(): RowFilter | undefined {
    return [...this.#filters.values()].find((one) => one.needsScan && one.allowedRows >= FILTER_PAGE_ROWS);
  }

  /** Empties a filter for a scan. From now on it gets every row that is put. */
  begin(filter: RowFilter): void {
    filter.keys?.release();
    filter.keys = new BloomFilter(this.#memory);
    filter.isComplete = false;
  }

  /** Adds any row of a view or consumer to its filter, if it has one. */
  add(rowKey: Uint8Array): void {
    const kind = rowKey[1] === ROW_KINDS.posting ? 'posting' : 'customerKeys';
    if (this.#filters.size === 0 || rowKey[1] !== ROW_KINDS[kind]) return;
    const { checkpoint, rest } = parseDerivedKey(rowKey);
    this.#filters.get(idOf(kind, checkpoint))?.keys?.add(rest);
  }

  /** Frees the filters of all other views and consumers. */
  keepOnly(checkpoints: readonly { readonly number: number }[]): void {
    for (const [id, filter] of this.#filters) {
      if (checkpoints.some(({ number }) => number === filter.checkpoint)) continue;
      filter.keys?.release();
      this.#filters.delete(id);
    }
  }
}

function idOf(kind: FilteredKind, checkpoint: number): number {
  return 2 * checkpoint + (kind === 'posting' ? 0 : 1);
}
