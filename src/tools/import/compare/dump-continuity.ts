import type { AppendCheck, CallOptions, StreamHead } from '../../../client/types.js';
import { counted } from '../../../lib/text/printable.js';
import type { Remark } from '../../../sources/remark.js';
import { followingId } from '../append-ids.js';
import { type ImportStore, unlessRefused } from '../import-store.js';
import type { NumberedAppend, SortedPosition } from '../imported-append.js';
import { LeftOut, type ReadItem, RefusedLine } from '../read/read-lines.js';
import type { Remarks } from '../report/remarks.js';

const BEGINS_LATE: Remark = {
  code: 'stream-begins-late',
  text: (count) =>
    `The earlier revisions of ${counted(count, 'stream')} are neither in the file nor stored. If they are in another file, import the oldest file first, or all as one: a later import appends its events at the end.`,
};

const OUT_OF_ORDER: Remark = {
  code: 'stream-out-of-order',
  text: (count) =>
    `In ${counted(count, 'stream')}, new events follow stored events that do not precede them in the dump. If those are later revisions, the order is wrong: remove these customers, and import the whole dump as one file with a new --source.`,
};

/** What the checks have shown about a stream of the dump. */
interface Progress {
  readonly lastRevision: number;
  /** Whether one of its events was not stored yet. */
  readonly hasNew: boolean;
}

/**
 * Warns if the streams of a dump do not continue the stored ones. Sorting orders only one file, and events can only be
 * appended, so files that come in the wrong order cannot be put right.
 */
export class DumpContinuity {
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #remarks: Remarks;
  readonly #restoresRemoved: boolean;
  /** By stream number; `settled` if there is nothing more to find. The limit of a sorted dump bounds it. */
  readonly #progress = new Map<number, Progress | 'settled'>();

  constructor(store: ImportStore, callOptions: CallOptions, remarks: Remarks, restoresRemoved: boolean) {
    this.#store = store;
    this.#callOptions = callOptions;
    this.#remarks = remarks;
    this.#restoresRemoved = restoresRemoved;
  }

  /** Call it before the items are sent. */
  async check(items: readonly ReadItem[]): Promise<void> {
    const appends = items.filter((item) => this.#needsCheck(item));
    if (appends.length === 0) return;
    const checks = await this.#store.checkAppends(appends, this.#callOptions).catch(unlessRefused);
    if (checks === undefined) return;
    const removed = appends.filter((_, at) => this.#restoresRemoved && checks[at]!.status === 'removed');
    const restores = await this.#checkRestores(removed);
    for (const [at, append] of appends.entries())
      await this.#judge(append, restores.get(append) ?? checks[at]!, restores.has(append));
  }

  /** A removed event is restored under a derived id, and under the next one after each further removal. */
  async #checkRestores(removed: readonly NumberedAppend[]): Promise<Map<NumberedAppend, AppendCheck>> {
    const restores = new Map<NumberedAppend, AppendCheck>();
    let left = removed;
    for (let number = 1; left.length > 0; number++) {
      const items = left.map((append) => ({
        ...append,
        appendId: followingId(append.appendId, 'restored', number),
      }));
      const checks = await this.#store.checkAppends(items, this.#callOptions).catch(unlessRefused);
      for (const [at, check] of checks?.entries() ?? []) restores.set(left[at]!, check);
      left = left.filter((_, at) => checks?.[at]?.status === 'removed');
    }
    return restores;
  }

  /** Returns the number of revisions that a removal took. A stream that begins again continues their numbers. */
  async #removedCount({ customerId, aggregate }: NumberedAppend, head: StreamHead): Promise<number> {
    if (head.status === 'found')
      for await (const { revision } of this.#store.read(customerId, {
        ...this.#callOptions,
        aggregate,
        limit: 1,
      }))
        return Number(revision);
    return revisionCountOf(head);
  }

  #needsCheck(item: ReadItem): item is NumberedAppend {
    if (item instanceof LeftOut || item instanceof RefusedLine || item.record.sorted === undefined)
      return false;
    // The built-in customer orders its events by time, and may be stored under another id.
    return item.aggregate !== 'customer' && this.#progress.get(item.record.sorted.streamNumber) !== 'settled';
  }

  async #judge(append: NumberedAppend, check: AppendCheck, isRestore: boolean): Promise<void> {
    const sorted = append.record.sorted!;
    const { streamNumber, revision } = sorted;
    const progress = this.#progress.get(streamNumber);
    // A repeat within the file may have been stored by this very import.
    if (progress === 'settled' || progress?.lastRevision === revision || check.status === 'refused') return;
    const isNew = check.status === 'new';
    let remark: Remark | undefined;
    if (progress === undefined && isNew) {
      const removedCount = isRestore ? await this.#removedCount(append, check.head) : 0;
      remark = remarkOnStart(sorted, check.head, revisionCountOf(check.head) - removedCount);
    } else if (progress?.hasNew && check.status === 'stored') remark = OUT_OF_ORDER;
    if (remark !== undefined) this.#remarks.add(remark, append);
    const isSettled = remark !== undefined || (isNew && check.head.status !== 'found');
    const hasNew = isNew || progress?.hasNew === true;
    this.#progress.set(streamNumber, isSettled ? 'settled' : { lastRevision: revision, hasNew });
  }
}

/** Compares the first revision that the file has of a stream with the number of stored events. */
function remarkOnStart(
  { revision, isWholeStream, earlierCountMin }: SortedPosition,
  head: StreamHead,
  storedCount: number,
): Remark | undefined {
  if (storedCount < earlierCountMin) return BEGINS_LATE;
  return isWholeStream && head.status === 'found' && revision < storedCount ? OUT_OF_ORDER : undefined;
}

function revisionCountOf(head: StreamHead): number {
  return Number(head.revision ?? -1n) + 1;
}
