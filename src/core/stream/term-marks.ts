/**
 * Each term's first entry carries a random mark, and every replica records where each mark begins. A store that is
 * opened from a copy begins a new term with a new mark. A position from after the copy then has a mark that this
 * history lacks.
 */
export interface TermMark {
  /** The index of the entry that carries the mark. */
  readonly firstIndex: number;
  /** 1 to 2^48 - 2, or `FORGOTTEN_MARK`. */
  readonly mark: number;
}

/** A position in a partition's log, and the history that it belongs to. */
export interface MarkedPosition {
  readonly index: number;
  /** The mark in force at the index; 0 before the first mark. */
  readonly mark: number;
}

/**
 * Each election adds a mark, and so does each start of a single node.
 * @limit read Elections in a partition that a checkpoint or session token survives. The checkpoint or token can be
 * refused.
 */
export const HISTORY_MARKS_MAX = 1000;

/** Replaces marks that were dropped. No position under it is valid. */
export const FORGOTTEN_MARK = 2 ** 48 - 1;

/**
 * Stands for a mark that a short checkpoint has left out. Such a checkpoint has room for the marks of only a few
 * partitions.
 */
export const OMITTED_MARK = 2 ** 48;

/**
 * How far a recovered partition's log jumps ahead. Subscribers may have seen lost commits beyond the remaining ones,
 * and would mistake a new commit at such an index for one that they know. No store loses this many entries without
 * leaving a later row.
 */
export const INDEXES_SKIPPED = 1_000_000;

/** Returns a mark that no other term has. The first six bytes of a UUID are random throughout. */
export function markOf(randomUuid: Uint8Array): number {
  const drawn = randomUuid.subarray(0, 6).reduce((sum, byte) => sum * 256 + byte, 0);
  return Math.min(Math.max(drawn, 1), FORGOTTEN_MARK - 1);
}

/** What has to change on disk when there are too many marks. */
export interface ForgottenMarks {
  /** The mark at this index becomes `FORGOTTEN_MARK`. */
  readonly firstIndex: number;
  /** The mark at this index is deleted. */
  readonly lastIndex: number;
}

export class TermMarks {
  /** In the order of their indexes. */
  private readonly marks: TermMark[];

  constructor(marks: readonly TermMark[] = []) {
    this.marks = [...marks];
  }

  /** Adds a mark. If there are too many, it returns which are forgotten. */
  add(mark: TermMark): ForgottenMarks | undefined {
    this.marks.push(mark);
    if (this.marks.length <= HISTORY_MARKS_MAX) return undefined;
    // Keep the first mark, which is needed to check positions without a mark. `FORGOTTEN_MARK` takes the place of the
    // dropped ones, or the first mark would seem to cover their indexes too.
    const { firstIndex } = this.marks[1]!;
    const { firstIndex: lastIndex } = this.marks[2]!;
    this.marks.splice(1, 2, { firstIndex, mark: FORGOTTEN_MARK });
    return { firstIndex, lastIndex };
  }

  /** In the order of their indexes. */
  get all(): readonly TermMark[] {
    return this.marks;
  }

  /** The mark in force at an index; 0 before the first one. */
  at(index: number): number {
    return this.marks[this.countUpTo(index) - 1]?.mark ?? 0;
  }

  /** Whether this history contains the position. The result has no meaning for an index that it has not reached. */
  has({ index, mark }: MarkedPosition): boolean {
    return mark !== FORGOTTEN_MARK && this.at(index) === mark;
  }

  /**
   * Whether the partition may have been recovered after this index. A recovery leaves a mark at a multiple of
   * `INDEXES_SKIPPED`, but so does one election in a million.
   */
  mayBeRecoveredAfter(index: number): boolean {
    return this.marks.some(({ firstIndex }) => firstIndex > index && firstIndex % INDEXES_SKIPPED === 0);
  }

  /** Counts the marks that begin at or before the index. */
  private countUpTo(index: number): number {
    let low = 0;
    let high = this.marks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.marks[middle]!.firstIndex > index) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
