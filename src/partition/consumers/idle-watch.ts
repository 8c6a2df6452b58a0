/**
 * Watches a partition's commits for the consumers that have no process and nothing to handle. Each commit is read once
 * for all of them. A consumer is woken at its first event, whose time gives its lag. Until then its position may skip
 * ahead without reading, so it does not hold back retention.
 */
import { decodeCommit } from '../../codec/rows.js';
import { accepts, type ConsumerFilter, filterText } from '../../core/consumer-filter.js';
import type { Cancel } from '../../ports/clock.js';
import { isRemoval, type TailCommit } from '../feed/packed-entries.js';
import type { PartitionCopy } from '../partition-copy.js';

/** @param passedIndex no entry up to this index has an event for the consumer */
type Wake = (passedIndex: number) => void;

/** The consumers with one filter. */
interface Sleepers {
  readonly filter: ConsumerFilter;
  readonly wakers: Set<Wake>;
}

export class IdleWatch {
  readonly #copy: PartitionCopy;
  readonly #byFilter = new Map<string, Sleepers>();
  /** No commit up to this index has an event for a consumer that is still watched. */
  #checkedIndex = 0;
  #stopFollowing: Cancel | undefined;

  constructor(copy: PartitionCopy) {
    this.#copy = copy;
  }

  /** Calls `wake` once, as soon as an entry that is not applied yet may have an event for the filter. */
  watch(filter: ConsumerFilter, wake: Wake): Cancel {
    this.poll();
    this.#stopFollowing ??= this.#copy.followEntries(() => this.poll());
    const key = filterText(filter);
    const sleepers = this.#byFilter.get(key) ?? { filter, wakers: new Set() };
    this.#byFilter.set(key, sleepers);
    sleepers.wakers.add(wake);
    return () => {
      if (sleepers.wakers.delete(wake) && sleepers.wakers.size === 0) this.#drop(key);
    };
  }

  /** Checks the entries that were applied since the last call. */
  poll(): void {
    const { tail, log } = this.#copy;
    const afterIndex = this.#checkedIndex;
    this.#checkedIndex = Math.max(afterIndex, log.appliedIndex);
    if (afterIndex < tail.startIndex) this.#wakeWhere(() => true, afterIndex);
    if (!this.#hasCommitsAfter(afterIndex)) return;
    for (const entry of tail.after(afterIndex, Number.POSITIVE_INFINITY)) {
      this.#checkedIndex = Math.max(this.#checkedIndex, entry.index);
      if (!isRemoval(entry)) this.#wakeFor(entry);
    }
  }

  #hasCommitsAfter(index: number): boolean {
    const { tail } = this.#copy;
    for (const { filter } of this.#byFilter.values())
      for (const aggregateType of filter.aggregateTypes)
        if (tail.lastIndexOf(aggregateType) > index) return true;
    return false;
  }

  #wakeFor({ aggregateType, row, index }: TailCommit): void {
    const { events, isImported } = decodeCommit(row);
    for (const type of new Set(events.map((event) => event.type))) {
      const event = { aggregateType, type, isImported };
      this.#wakeWhere((filter) => accepts(filter, event), index - 1);
    }
  }

  #wakeWhere(isConcerned: (filter: ConsumerFilter) => boolean, passedIndex: number): void {
    for (const [key, { filter, wakers }] of this.#byFilter) {
      if (!isConcerned(filter)) continue;
      this.#drop(key);
      for (const wake of wakers) wake(passedIndex);
      wakers.clear();
    }
  }

  #drop(key: string): void {
    this.#byFilter.delete(key);
    if (this.#byFilter.size > 0) return;
    this.#stopFollowing?.();
    this.#stopFollowing = undefined;
  }
}
