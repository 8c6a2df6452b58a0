import { encodeCursor } from '../../codec/checkpoint.js';
import { isSameRange, type KeyRange } from '../../core/key-range.js';
import { type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import type { PartitionCopy } from '../partition-copy.js';
import { PartitionScope } from '../partition-scope.js';
import { Feed } from './feed.js';
import type { FeedFilter } from './feed-step.js';
import { type FeedEnvironment, TruncationGaps } from './truncation-gaps.js';

/** Opens subscribers' feeds of a partition, and encodes their cursors. */
export class Feeds {
  private readonly copy: PartitionCopy;
  private readonly environment: FeedEnvironment;
  private readonly foundedRange: KeyRange | undefined;

  constructor(copy: PartitionCopy, environment: FeedEnvironment, foundedRange: KeyRange | undefined) {
    this.copy = copy;
    this.environment = environment;
    this.foundedRange = foundedRange;
  }

  /** The feed ends with its scope: at a split, a restore, damage, or when the copy is replaced. */
  open(filter: FeedFilter, cursor: Cursor): Feed {
    const scope = new PartitionScope(this.copy);
    const gaps = new TruncationGaps(scope, this.environment, filter, cursor);
    const encode = (after: Cursor) => this.encodeCursor(after, scope.range, gaps.acceptedAt(after));
    return new Feed(scope, this.environment.model, filter, cursor, encode, gaps);
  }

  /**
   * Encodes a cursor with the fields that validate it later: its term mark, and its range if a split has changed
   * that.
   */
  encodeCursor(cursor: Cursor, range = this.copy.keys.range, acceptedIndex?: number): Uint8Array {
    const { fromIndex, sentEvents, scan, appliedIndexMin, inherited } = cursor;
    const mark = this.copy.log.marks.at(reachedIndex(cursor));
    const named = isSameRange(range, this.foundedRange) ? undefined : range;
    return encodeCursor({
      fromIndex,
      sentEvents,
      scan,
      appliedIndexMin,
      acceptedIndex,
      inherited,
      mark,
      range: named,
    });
  }
}
