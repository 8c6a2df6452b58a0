/**
 * Each term's first entry carries a random mark, and every replica keeps where each one begins. A store that was put
 * back from a copy begins a new term when it is opened, with a mark of its own: whoever remembers a position from after
 * the copy has a mark that this history does not have there.
 */
export interface HistoryMark {
  /** Of the entry that carries it. */
  readonly firstIndex: number;
  /** 1 to 2^48 - 2, or `FORGOTTEN_MARK`. */
  readonly mark: number;
}

/** A place in a partition's log, and in which history. */
export interface MarkedPosition {
  readonly index: number;
  /** The one in force at the index; 0: there was none yet. */
  readonly mark: number;
}

/**
 * Each election adds a mark, and so does each start of a single node.
 * @limit read Elections in a partition that a checkpoint or session token survives. The checkpoint or token can be
 * refused.
 */
export const HISTORY_MARKS_MAX = 1000;

/** Stands where marks were that are not known any more: no position there is good. */
export const FORGOTTEN_MARK = 2 ** 48 - 1;

/** In a cursor from a short checkpoint, which has room for the marks of a few partitions only. */
export const OMITTED_MARK = 2 ** 48;

/**
 * How far a recovered partition's log jumps ahead. Subscribers may have seen lost commits with indexes above those that are
 * left, and would take a new commit with such an index for one they know. No store loses so many without any later row.
 */
export const INDEXES_SKIPPED = 1_000_000;

/** Returns a mark that no other term has. The first six bytes of a UUID are random throughout. */
export function markOf(randomUuid: Uint8Array): number {
  const drawn = randomUuid.subarray(0, 6).reduce((sum, byte) => sum * 256 + byte, 0);
  return Math.min(Math.max(drawn, 1), FORGOTTEN_MARK - 1);
}

/** What has to change on disk when there are too many marks. */
export interface ForgottenMarks {
  /** Its mark is the forgotten one from now on. */
  readonly firstIndex: number;
  /** The mark here is not wanted any more. */
  readonly lastIndex: number;
}

export class HistoryMarks {
  /** In the order of their indexes. */
  private readonly marks: HistoryMark[];

  constructor(marks: readonly HistoryMark[] = []) {
    this.marks = [...marks];
  }

  /** Answers what is forgotten instead, if there are too many. */
  add(mark: HistoryMark): ForgottenMarks | undefined {
    this.marks.push(mark);
    if (this.marks.length <= HISTORY_MARKS_MAX) return undefined;
    // The first one stays: positions without a mark are judged by it. It must not seem to last until the next one known.
    const { firstIndex } = this.marks[1]!;
    const { firstIndex: lastIndex } = this.marks[2]!;
    this.marks.splice(1, 2, { firstIndex, mark: FORGOTTEN_MARK });
    return { firstIndex, lastIndex };
  }

  /** In the order of their indexes. */
  get all(): readonly HistoryMark[] {
    return this.marks;
  }

  /** The mark in force at an index; 0 before the first one. */
  at(index: number): number {
    return this.marks[this.countUpTo(index) - 1]?.mark ?? 0;
  }

  /** Whether this history has the position. Of one that it has not reached yet nothing can be said. */
  has({ index, mark }: MarkedPosition): boolean {
    return mark !== FORGOTTEN_MARK && this.at(index) === mark;
  }

  /** A recovery leaves a mark at the index that it jumps to. One election in a million has such an index too. */
  mayBeRecoveredAfter(index: number): boolean {
    return this.marks.some(({ firstIndex }) => firstIndex > index && firstIndex % INDEXES_SKIPPED === 0);
  }

  /** How many begin at the index or before. */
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
