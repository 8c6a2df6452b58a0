/** The approximate memory of an entry without its payload. */
const ENTRY_OVERHEAD_BYTES = 400;
/** An oversized log is truncated to this share of its limit, so that it is not truncated again at once. */
const TRUNCATE_TO = 0.75;
/** While a snapshot's receiver needs its entries (`hold`), a log can grow to this multiple of its limit. */
const HELD_SIZE_FACTOR = 16;

/** Tracks the sizes of a log's entries and decides which to drop. The rows hold the whole history. */
export class LogTail {
  private readonly sizeBytesMax: number;
  private firstIndex = 0;
  private sizes: number[] = [];
  private sizeBytes = 0;
  /** Entries up to this index must be dropped regardless of size. */
  private unwantedTo = 0;
  private holders = 0;

  constructor(sizeBytesMax: number) {
    this.sizeBytesMax = sizeBytesMax;
  }

  add(index: number, payloadSizeBytes: number): void {
    if (this.sizes.length === 0) this.firstIndex = index;
    const sizeBytes = payloadSizeBytes + ENTRY_OVERHEAD_BYTES;
    this.sizes.push(sizeBytes);
    this.sizeBytes += sizeBytes;
  }

  /** Forgets the entries from this index on, because they were replaced. */
  truncate(from: number): void {
    const kept = Math.max(0, from - this.firstIndex);
    for (const sizeBytes of this.sizes.splice(kept)) this.sizeBytes -= sizeBytes;
  }

  clear(): void {
    this.sizes = [];
    this.sizeBytes = 0;
  }

  /** Marks the entries up to this index for dropping as soon as they are applied. */
  dropTo(index: number): void {
    this.unwantedTo = index;
  }

  /**
   * Raises the size limit until the returned function is called. The receiver of a snapshot needs the entries after it,
   * or the snapshot would be outdated when it arrives.
   */
  hold(): () => void {
    this.holders++;
    let isHeld = true;
    return () => {
      if (isHeld) this.holders--;
      isHeld = false;
    };
  }

  /** Whether some applied entries should be dropped. */
  hasSurplus(appliedIndex: number): boolean {
    if (this.sizes.length === 0 || this.firstIndex > appliedIndex) return false;
    return this.isOver || this.hasUnwanted(appliedIndex);
  }

  /** Whether some entries marked by `dropTo` remain. */
  hasUnwanted(appliedIndex: number): boolean {
    return this.sizes.length > 0 && this.firstIndex <= Math.min(appliedIndex, this.unwantedTo);
  }

  /**
   * Returns the index up to which the log must be dropped, or undefined. Those entries then count as dropped.
   * @param replicatedIndex every replica has the entries up to here, so they go too, unless the log is held
   */
  takeSurplus(appliedIndex: number, replicatedIndex = 0): number | undefined {
    const { isOver } = this;
    const unwantedTo = Math.max(this.unwantedTo, this.holders > 0 ? 0 : replicatedIndex);
    let dropped = 0;
    for (let index = this.firstIndex; index <= appliedIndex && dropped < this.sizes.length; index++) {
      const isTooMuch = isOver && this.sizeBytes > this.sizeBytesMax * TRUNCATE_TO;
      if (!isTooMuch && index > unwantedTo) break;
      this.sizeBytes -= this.sizes[dropped]!;
      dropped++;
    }
    if (dropped === 0) return undefined;
    this.sizes.splice(0, dropped);
    this.firstIndex += dropped;
    return this.firstIndex - 1;
  }

  private get isOver(): boolean {
    return this.sizeBytes > this.sizeBytesMax * (this.holders > 0 ? HELD_SIZE_FACTOR : 1);
  }
}
