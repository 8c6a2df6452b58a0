/** What a cursor has passed of the rows in the store. */
import { customerHash } from '../../core/hash.js';
import type { Cursor, InheritedCursor, ScanCursor } from '../../core/stream/cursor.js';
import { hasPassedAll, type ScannedRemoval } from '../feed/removal-scan.js';
import { addressOf, type SlotKeys } from '../rows/keys.js';

interface Stream {
  customerId: string;
  aggregateType: string;
}

/** A commit, with its index in the numbering that the cursor uses. */
interface CommitPlace extends Stream {
  firstRevision: number;
  index: number;
}

/** The cursor has passed the commit's events below the returned revision. */
export function passedEndOf(keys: SlotKeys, cursor: Cursor, commit: CommitPlace): number {
  const { fromIndex, sentEvents, scan } = cursor;
  const { index, firstRevision } = commit;
  if (index <= fromIndex) return Number.POSITIVE_INFINITY;
  const sentEnd = firstRevision + (index === fromIndex + 1 ? sentEvents : 0);
  if (scan === undefined || index > scan.toIndex) return sentEnd;
  return Math.max(sentEnd, scannedEndOf(keys, commit, scan));
}

/** Returns the revision below which a scan has passed the stream's events. A scan goes in key order. */
function scannedEndOf(keys: SlotKeys, stream: Stream, { last }: ScanCursor): number {
  if (last === undefined) return 0;
  const keyOf = ({ customerId, aggregateType }: Stream) =>
    keys.commit(addressOf(customerId), aggregateType, 0);
  const order = Buffer.compare(keyOf(stream), keyOf(last));
  if (order === 0) return last.revision + 1;
  return order < 0 ? Number.POSITIVE_INFINITY : 0;
}

/** What a reader had passed before a restore. Only restored rows have an origin index. */
export class PassedBeforeRestore {
  readonly cursors: readonly InheritedCursor[];
  private readonly keys: SlotKeys;
  /** Rows come in the order of hashes, so a customer's cursors are looked up once. */
  private recent: { hash: number; cursors: readonly InheritedCursor[] } | undefined;

  constructor(keys: SlotKeys, cursors: readonly InheritedCursor[]) {
    this.keys = keys;
    this.cursors = cursors;
  }

  /** Returns the revision below which the reader had passed a restored commit's events. */
  endOf(commit: Omit<CommitPlace, 'index'>, originIndex: number | undefined): number {
    if (originIndex === undefined) return 0;
    const place = { ...commit, index: originIndex };
    return this.cursorsAt(customerHash('', commit.customerId)).reduce(
      (end, cursor) => Math.max(end, passedEndOf(this.keys, cursor, place)),
      0,
    );
  }

  /** Whether the reader had passed a removal. One that the restore took from the removal log is new to every reader. */
  hasRemoval({ removal, originIndex, key }: ScannedRemoval): boolean {
    if (originIndex === undefined) return false;
    return this.cursorsAt(removal.customerHash).some(({ fromIndex, scan }) => {
      if (originIndex <= fromIndex) return true;
      if (scan?.lastRemoval === undefined || originIndex > scan.toIndex) return false;
      return hasPassedAll(scan) || Buffer.compare(key, scan.lastRemoval) <= 0;
    });
  }

  private cursorsAt(hash: number): readonly InheritedCursor[] {
    if (this.recent?.hash !== hash) {
      const cursors = this.cursors.filter(({ range }) => range.start <= hash && hash < range.end);
      this.recent = { hash, cursors };
    }
    return this.recent.cursors;
  }
}
