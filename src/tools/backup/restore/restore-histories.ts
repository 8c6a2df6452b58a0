import type { CallOptions, CustomerHistory } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import { equalKeyRanges, type KeyRange } from '../../../core/key-range.js';
import { hexText } from '../../../lib/binary/bytes.js';
import type { ByteRate } from '../bandwidth-limit.js';
import type { Backup } from '../format/manifest.js';
import type { HashWindow } from '../format/read-part.js';
import { appendedEvents } from '../merge/add-events.js';
import { HistoryOptOuts } from '../merge/additions.js';
import { mergedHistories } from '../merge/merged-histories.js';
import { HashLookup, historyOf, type RestoredCustomer } from '../removals/removal.js';
import { missingEvents } from '../removals/suppressions.js';
import {
  HistoryWriter,
  noTotals,
  type RestoredTotals,
  type RestoreTarget,
  WRITER_COUNT,
} from './history-writer.js';
import type { RestoreProgress } from './restore-progress.js';

export interface RestoreOptions {
  client: RestoreTarget;
  /** The oldest first. */
  chain: readonly Backup[];
  /** The removals to apply. Each call starts from the beginning. */
  removals: (() => AsyncIterable<CustomerHistory>) | undefined;
  suppressions?: AsyncIterable<RestoredCustomer> | undefined;
  /** Gets numbers of opt-outs that are left out, because their customers' ids are unknown. */
  onUnstored?: (count: number) => void;
  untilMs: number | undefined;
  progress: RestoreProgress;
  rate: ByteRate;
  callOptions: CallOptions;
  /** @param share the fraction of the customers that are done, from 0 to 1 */
  onProgress: (share: number, events: number) => void;
  /** Called when the restore continues an interrupted one. */
  onResume: () => Promise<void>;
  /** Called when the progress file cannot be written, so that an interrupted restore could not continue. */
  onNoProgressFile: (reason: RingfoldError) => Promise<void>;
  /** The last step. The progress file stays until it succeeds, so that the same command can repeat it. */
  onRestored?: (totals: RestoredTotals) => Promise<void>;
}

/** Time between two writes of the progress file. */
const SAVE_INTERVAL_MS = 5000;

/**
 * Restores a backup of format 1 into a cluster that has no data, or only what an earlier attempt has restored.
 *
 * @throws INVALID_ARGUMENT when the backup is damaged, or the cluster has data
 */
export async function restoreHistories(options: RestoreOptions): Promise<RestoredTotals> {
  const { client, progress, callOptions } = options;
  const ranges = equalKeyRanges(WRITER_COUNT);
  const begun = await progress.read();
  if (begun === undefined) await checkEmpty(client, callOptions);
  else await options.onResume();
  const nextHashes = ranges.map(({ start }, at) => begun?.[at] ?? start);
  const canResume = await beginProgressFile(options, nextHashes);
  const saveTimer = setInterval(() => {
    // The next write may succeed. A lasting failure is reported at the end of the restore.
    if (canResume) progress.write(nextHashes).catch(() => undefined);
  }, SAVE_INTERVAL_MS);
  const totals = noTotals();
  try {
    const writers = ranges.map((range, at) => restoreRange(options, range, nextHashes, at, totals));
    const ends = await Promise.allSettled(writers);
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
    await restoreSuppressions(options);
    await options.onRestored?.(totals);
  } catch (thrown) {
    if (canResume) await progress.write(nextHashes);
    throw thrown;
  } finally {
    clearInterval(saveTimer);
  }
  if (canResume) await progress.end();
  return totals;
}

/**
 * Restores the customers of a range in the order of their hashes. With enough partitions, no two ranges write to the
 * same partition.
 */
async function restoreRange(
  options: RestoreOptions,
  { end }: KeyRange,
  nextHashes: number[],
  at: number,
  totals: RestoredTotals,
): Promise<void> {
  const { client, chain, removals, untilMs, rate, callOptions, onProgress } = options;
  const writer = new HistoryWriter(client, callOptions, totals);
  const window = { first: nextHashes[at]!, last: end - 1 };
  if (window.first > window.last) return;
  const merged = mergedHistories({ chain, removals: removals?.(), window, untilMs });
  for await (const history of withOptOuts(merged, window, options)) {
    await rate.take(sizeBytesOf(history), callOptions.signal);
    const isStored = await writer.add(history);
    if (!isStored) continue;
    nextHashes[at] = history.customerHash;
    onProgress(shareOf(nextHashes), totals.events + totals.repeatedEvents);
  }
  await writer.flush();
  nextHashes[at] = end;
}

/** Adds the withdrawals that a customer lacks after the histories of its hash, if it has any. */
async function* withOptOuts(
  histories: AsyncIterable<CustomerHistory>,
  window: HashWindow,
  { suppressions, chain, onUnstored }: RestoreOptions,
): AsyncGenerator<CustomerHistory> {
  if (suppressions === undefined) return yield* histories;
  const lookup = new HashLookup(suppressions);
  let open: { history: CustomerHistory; optOuts: HistoryOptOuts }[] = [];
  let hash = window.first - 1;
  async function* advanceTo(next: number) {
    while (hash < next) {
      for (const { history, optOuts } of open) {
        const events = optOuts.missing(chain.at(-1)!, onUnstored);
        if (events.length > 0) yield { ...history, customerId: events[0]!.customerId, events };
      }
      hash = Math.min(next, await lookup.firstFrom(hash + 1));
      open = (await lookup.at(hash)).map((customer) => ({
        history: historyOf(customer),
        optOuts: new HistoryOptOuts(customer.optOuts ?? [], customer.customerId),
      }));
    }
  }
  for await (const history of histories) {
    if (history.customerHash !== hash) yield* advanceTo(history.customerHash);
    const digest = hexText(history.customerDigest);
    open
      .find((one) => hexText(one.history.customerDigest) === digest)
      ?.optOuts.read(history.events, history.removals);
    yield history;
  }
  yield* advanceTo(window.last + 1);
}

/** Writes the hidden customers that store suppressions, which a backup of format 1 lacks. */
async function restoreSuppressions({
  client,
  chain,
  suppressions,
  callOptions,
}: RestoreOptions): Promise<void> {
  if (suppressions === undefined) return;
  const writer = new HistoryWriter(client, callOptions, noTotals());
  for await (const customer of suppressions) {
    if (customer.suppression === undefined) continue;
    const { customerId } = customer.suppression;
    const { aggregateType, events: added } = missingEvents(customer.suppression, undefined);
    const events = appendedEvents(
      { ...customer, customerId, aggregateType },
      added,
      undefined,
      chain.at(-1)!,
    );
    if (events.length > 0) await writer.add({ ...historyOf(customer), customerId, events });
  }
  await writer.flush();
}

function shareOf(nextHashes: readonly number[]): number {
  const ranges = equalKeyRanges(WRITER_COUNT);
  const done = ranges.reduce((sum, { start }, at) => sum + nextHashes[at]! - start, 0);
  return done / HASH_SPACE_SIZE;
}

/**
 * Creates the progress file, and returns whether that succeeded. Runs before the first event is written: without the
 * file, another attempt would refuse the cluster as not empty.
 */
async function beginProgressFile(
  { progress, onNoProgressFile }: RestoreOptions,
  nextHashes: readonly number[],
): Promise<boolean> {
  try {
    await progress.write(nextHashes);
    return true;
  } catch (thrown) {
    await onNoProgressFile(RingfoldError.from(thrown));
    return false;
  }
}

async function checkEmpty(client: RestoreTarget, callOptions: CallOptions): Promise<void> {
  for await (const _ of client.histories(callOptions)) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'the cluster has data already. Restore into a new cluster, or only one customer with --customer',
    );
  }
}

function sizeBytesOf({ events, values = [] }: CustomerHistory): number {
  return (
    events.reduce((sum, { data, metadata }) => sum + data.length + metadata.length, 0) +
    values.reduce((sum, { value }) => sum + value.length, 0)
  );
}
