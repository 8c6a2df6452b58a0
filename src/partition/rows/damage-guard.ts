import { RingfoldError } from '../../core/errors.js';
import type { KeyRange } from '../../core/key-range.js';
import { movedOn } from '../split/splitting.js';

/** Keeps a partition from serving once a row of it was found damaged: what its copy says cannot be trusted. */
export class DamageGuard {
  private readonly partition: number;
  private readonly range: () => KeyRange;
  private readonly onDamage: (partition: number, error: RingfoldError) => void;
  private damage: RingfoldError | undefined;

  /** @param range of the partition: another object once it was split */
  constructor(
    partition: number,
    range: () => KeyRange,
    onDamage: (partition: number, error: RingfoldError) => void,
  ) {
    this.partition = partition;
    this.range = range;
    this.onDamage = onDamage;
  }

  /** Why the partition is not served. */
  get quarantine(): RingfoldError | undefined {
    return this.damage;
  }

  /** @throws STORAGE_DAMAGED when the partition is not served */
  checkServing(): void {
    if (this.damage !== undefined) throw this.damage;
  }

  quarantineFor(reason: string): void {
    this.damage ??= new RingfoldError(
      'STORAGE_DAMAGED',
      `partition ${this.partition} is damaged and not served: ${reason}. Stop the node and run ` +
        '`ringfold recover` to see what is lost',
      { details: { partition: this.partition } },
    );
  }

  /** Takes note of what a read failed with. Returns what to tell the caller. */
  note(thrown: unknown): RingfoldError {
    const error = RingfoldError.from(thrown);
    if (error.code === 'STORAGE_DAMAGED' && this.damage === undefined) {
      this.quarantineFor(error.message);
      this.onDamage(this.partition, error);
    }
    return error;
  }

  /** Runs a read; damage that it meets, now or later, ends the serving. */
  run<Result>(read: () => Result): Result {
    const range = this.range();
    try {
      const result = read();
      if (!(result instanceof Promise)) return result;
      return result.catch((error: unknown) => {
        throw this.reportUnlessSplit(error, range);
      }) as Result;
    } catch (error) {
      throw this.note(error);
    }
  }

  async *iterate<Item>(items: AsyncIterable<Item>): AsyncIterable<Item> {
    const range = this.range();
    try {
      yield* items;
    } catch (error) {
      throw this.reportUnlessSplit(error, range);
    }
  }

  /** The rows of customers who have left with a split are cleared, also under those who still read them. */
  private reportUnlessSplit(thrown: unknown, range: KeyRange): RingfoldError {
    const isDamage = RingfoldError.from(thrown).code === 'STORAGE_DAMAGED';
    return isDamage && this.range() !== range ? movedOn() : this.note(thrown);
  }
}
