import { type Checkpoint, decodeCheckpoint, encodeCheckpoint } from '../../codec/checkpoint.js';
import {
  besideTable,
  encodeShortCheckpoint,
  type ShortCheckpoint,
  shortenCheckpoint,
} from '../../codec/short-checkpoint.js';

/** Length of an uncompressed message id in a feed. Past this limit, the id is compressed to less than 7 KiB. */
const PLAIN_ID_LENGTH_MAX = 4000;

/** The decoded checkpoint from which message ids are built. Without `table`, `cursors` has all partitions. */
type Base = Checkpoint & Partial<ShortCheckpoint>;

/** Makes the id of each message in a feed: the checkpoint after it, in a size that fits a request header. */
export class FeedIds {
  /** The checkpoint before the current step; undefined: the feed has begun with this step. */
  private before: string | undefined;
  private base: Base | undefined;
  private readonly moved = new Map<number, Uint8Array>();

  constructor(start?: string) {
    this.before = start;
  }

  /** Returns the id for an item that is not the last of its subscription step. */
  withinStep(
    item: { partition: number; cursor: Uint8Array },
    stepCheckpoint: string,
    remaining?: number,
  ): string {
    this.base ??=
      this.before === undefined
        ? { clusterId: decodeCheckpoint(stepCheckpoint).clusterId, cursors: new Map() }
        : this.baseOf(this.before);
    this.moved.set(item.partition, this.base.table === undefined ? item.cursor : besideTable(item.cursor));
    return idOf({ ...this.base, cursors: new Map([...this.base.cursors, ...this.moved]), remaining });
  }

  afterStep(checkpoint: string, remaining?: number): string {
    if (checkpoint !== this.before) this.base = undefined;
    this.before = checkpoint;
    this.moved.clear();
    if (remaining === undefined && checkpoint.length <= PLAIN_ID_LENGTH_MAX) return checkpoint;
    this.base ??= this.baseOf(checkpoint);
    return idOf({ ...this.base, remaining });
  }

  private baseOf(text: string): Base {
    const checkpoint = decodeCheckpoint(text);
    return text.length > PLAIN_ID_LENGTH_MAX
      ? { ...checkpoint, ...shortenCheckpoint(checkpoint) }
      : checkpoint;
  }
}

function idOf(base: Base): string {
  return base.table === undefined ? encodeCheckpoint(base) : encodeShortCheckpoint(base.table, base);
}
