import type { KeyPage, KeyPlace, KeyRow } from '../../core/key-pages.js';
import { decodeKey } from '../../core/model/ordered-key.js';
import type { Index, Key } from '../../core/model/view-types.js';
import { compareBytes, latin1Text, NO_BYTES } from '../../lib/binary/bytes.js';
import { type Clock, within } from '../../ports/clock.js';
import type { Ownership } from '../../ports/engine.js';
import type { KeyQueries } from './key-queries.js';

export interface ClashCountOptions {
  indexes: readonly Index[];
  clock: Clock;
  ownership: Pick<Ownership, 'map' | 'owns'>;
  queries: Pick<KeyQueries, 'keysOf'>;
}

/** Keys of a unique index that several customers have. */
export interface Clashes {
  readonly count: number;
  /** One such key, if there is any. */
  readonly example: Key | undefined;
}

/** Rows of all partitions held at a time. */
const ROWS_MAX = 16_384;
const PAGE_ROWS_MIN = 16;
const PAGE_ROWS_MAX = 1024;
/** How long a caller waits for a count in progress. A small index is counted by then. */
const PATIENCE_MS = 1000;
/** The pause after a count is this many times its duration, however often the status is asked for. */
const PAUSE_FACTOR = 20;

/**
 * Counts the keys that several customers have although their index is unique. A customer's keys lie in the customer's
 * partition, so it must read all partitions. That happens only when the status is asked for, never during an append.
 */
export class ClashCount {
  private readonly options: ClashCountOptions;
  private readonly unique: readonly Index[];
  private readonly found = new Map<Index, Clashes>();
  private underWay: Promise<void> | undefined;
  private nextAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: ClashCountOptions) {
    this.options = options;
    const newest = new Map<string, Index>();
    for (const index of options.indexes)
      if (index.version > (newest.get(index.name)?.version ?? 0)) newest.set(index.name, index);
    this.unique = [...newest.values()].filter(({ isUnique }) => isUnique);
  }

  /** The last counts. An index that is not counted yet is missing. */
  get latest(): ReadonlyMap<Index, Clashes> {
    return this.isCounting ? this.found : NONE;
  }

  /** Counts anew, unless that was done a moment ago. Resolves when it is done, or takes long. */
  async refresh(): Promise<void> {
    const { clock } = this.options;
    if (this.unique.length === 0 || !this.isCounting) return;
    if (this.underWay === undefined && clock.monotonicMs() >= this.nextAtMs) {
      this.underWay = this.countAll().finally(() => {
        this.underWay = undefined;
      });
    }
    if (this.underWay !== undefined) await within(clock, PATIENCE_MS, this.underWay);
  }

  /** The owner of the first partition counts for the whole cluster. */
  private get isCounting(): boolean {
    const { ownership } = this.options;
    return !ownership.map.isEmpty && ownership.owns(ownership.map.inOrder[0]!);
  }

  private async countAll(): Promise<void> {
    const { clock } = this.options;
    const beganAtMs = clock.monotonicMs();
    for (const index of this.unique) {
      // An index that is being built, or has a partition without a leader, is counted next time.
      const clashes = await this.count(index).catch(() => undefined);
      if (clashes === undefined) this.found.delete(index);
      else this.found.set(index, clashes);
    }
    const nowMs = clock.monotonicMs();
    this.nextAtMs = nowMs + PAUSE_FACTOR * (nowMs - beganAtMs);
  }

  /** Reads all partitions side by side, in the order of the keys. */
  private async count(index: Index): Promise<Clashes> {
    const { map } = this.options.ownership;
    const ranges = map.inOrder.map((number) => map.ranges[number]!);
    const limit = Math.min(PAGE_ROWS_MAX, Math.max(PAGE_ROWS_MIN, Math.floor(ROWS_MAX / ranges.length)));
    const sources = ranges.map(
      (hashes) => new KeySource((after) => this.options.queries.keysOf(index, hashes, after, limit)),
    );
    const clashes: { count: number; example: Key | undefined } = { count: 0, example: undefined };
    let open = new Map<string, number>();
    for (;;) {
      await Promise.all(sources.map((source) => source.fill()));
      // Count only up to the lowest key at which a page ends. That key's count is carried over, because the next page
      // may have more customers with it.
      const ends = sources.flatMap((source) => source.end ?? []);
      const end = ends.length === 0 ? undefined : ends.reduce((a, b) => (compareBytes(a, b) <= 0 ? a : b));
      for (const source of sources) {
        for (const { key } of source.takeUpTo(end)) {
          const name = latin1Text(key);
          const customers = (open.get(name) ?? 0) + 1;
          open.set(name, customers);
          if (customers !== 2) continue;
          clashes.count++;
          clashes.example ??= decodeKey(key).key;
        }
      }
      if (end === undefined) return clashes;
      const last = latin1Text(end);
      open = new Map([[last, open.get(last) ?? 0]]);
    }
  }
}

const NONE: ReadonlyMap<Index, Clashes> = new Map();

/** The keys of one partition's customers, read page by page. */
class KeySource {
  private readonly pageAfter: (after: KeyPlace | undefined) => Promise<KeyPage>;
  private rows: readonly KeyRow[] = [];
  private at = 0;
  private hasMore = true;

  constructor(pageAfter: (after: KeyPlace | undefined) => Promise<KeyPage>) {
    this.pageAfter = pageAfter;
  }

  /** All rows before this key have been read. Undefined: all rows have. */
  get end(): Uint8Array | undefined {
    return this.hasMore ? (this.rows.at(-1)?.key ?? NO_BYTES) : undefined;
  }

  async fill(): Promise<void> {
    if (this.at < this.rows.length || !this.hasMore) return;
    const page = await this.pageAfter(this.rows.at(-1));
    this.rows = page.rows;
    this.hasMore = page.hasMore;
    this.at = 0;
  }

  takeUpTo(end: Uint8Array | undefined): readonly KeyRow[] {
    const from = this.at;
    while (
      this.at < this.rows.length &&
      (end === undefined || compareBytes(this.rows[this.at]!.key, end) <= 0)
    )
      this.at++;
    return this.rows.slice(from, this.at);
  }
}
