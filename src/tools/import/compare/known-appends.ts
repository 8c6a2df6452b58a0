import type { AppendItem, CallOptions } from '../../../client/types.js';
import type { ImportStore } from '../import-store.js';
import { firstRevisionOf, hasUsedId, type NumberedAppend, streamOf } from '../imported-append.js';
import { lruCache } from '../lru-cache.js';

const STREAMS_REMEMBERED_MAX = 100_000;

/** A line that an earlier append has stored. */
export interface KnownAppend {
  readonly firstRevision: bigint;
  /** A removal has deleted its events since. */
  readonly isRemoved: boolean;
}

/**
 * Finds out what became of the lines that were imported before. It caches results by stream, to save calls to the node.
 */
export class KnownAppends {
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  /** By stream: whether it had events or was removed before this import. */
  readonly #existedBefore = lruCache<boolean>(STREAMS_REMEMBERED_MAX);
  /** By stream: a revision that was not removed. A removal takes all events, so no later one was removed either. */
  readonly #storedFrom = lruCache<bigint>(STREAMS_REMEMBERED_MAX);

  constructor(store: ImportStore, callOptions: CallOptions) {
    this.#store = store;
    this.#callOptions = callOptions;
  }

  /**
   * Finds the lines that have a business key now, but that an earlier import stored under an id derived from their
   * content.
   */
  async underContentIds(batch: readonly NumberedAppend[]): Promise<Map<NumberedAppend, KnownAppend>> {
    const candidates = await this.#ofExistingStreams(
      batch.filter(({ contentAppendId }) => contentAppendId !== undefined),
    );
    const items = candidates.map((append) => ({ ...append, appendId: append.contentAppendId }));
    const known = new Map<NumberedAppend, KnownAppend>();
    for (const [at, check] of (await this.#store.checkAppends(items, this.#callOptions)).entries()) {
      // A refusal can be ignored here, because the line itself will get it too.
      const firstRevision = hasUsedId(check) ? firstRevisionOf(check.outcome) : undefined;
      if (firstRevision !== undefined)
        known.set(candidates[at]!, { firstRevision, isRemoved: check.status === 'removed' });
    }
    return known;
  }

  /**
   * Append ids outlive a removal, so a node answers removed events as repeats too. This tells the two apart.
   * @param repeats each with the first revision that its events had
   */
  async removedAmong<Item extends AppendItem>(repeats: ReadonlyMap<Item, bigint>): Promise<Set<Item>> {
    const removed = new Set<Item>();
    const isUndecided = (item: Item) =>
      !removed.has(item) &&
      repeats.get(item)! < (this.#storedFrom.get(streamOf(item)) ?? Number.POSITIVE_INFINITY);
    const ask = async (items: readonly Item[]) => {
      for (const [at, check] of (await this.#store.checkAppends(items, this.#callOptions)).entries()) {
        const item = items[at]!;
        if (check.status === 'refused') throw check.error;
        if (check.status === 'removed') removed.add(item);
        else if (isUndecided(item)) this.#storedFrom.set(streamOf(item), repeats.get(item)!);
      }
    };
    const undecided = [...repeats.keys()].filter(isUndecided);
    // Check one line per stream first. It is usually the oldest, and if it is still stored, so are the later ones.
    await ask(Array.from(Map.groupBy(undecided, streamOf).values(), ([first]) => first!));
    await ask(undecided.filter(isUndecided));
    return removed;
  }

  async #ofExistingStreams(appends: readonly NumberedAppend[]): Promise<NumberedAppend[]> {
    const unknown = appends.filter((append) => !this.#existedBefore.has(streamOf(append)));
    for (const [aggregate, some] of Map.groupBy(unknown, (append) => append.aggregate)) {
      const ids = [...new Set(some.map(({ customerId }) => customerId))];
      const lookups = await this.#store.getMany(ids, { ...this.#callOptions, aggregate });
      for (const [at, { status }] of lookups.entries())
        this.#existedBefore.set(streamOf({ aggregate, customerId: ids[at]! }), status !== 'not_found');
    }
    return appends.filter((append) => this.#existedBefore.get(streamOf(append)) !== false);
  }
}
