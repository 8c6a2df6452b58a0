import type { CallOptions, CustomerHistory } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import { equalKeyRanges, type KeyRange } from '../../../core/key-range.js';
import type { ByteRate } from '../byte-rate.js';
import type { Backup } from '../format/manifest.js';
import { mergedHistories } from '../merge/merged-histories.js';
import { HistoryWriter, noTotals, type RestoredTotals, WRITER_COUNT } from './history-writer.js';
import type { RestoreProgress } from './restore-progress.js';
import type { RestoreTarget } from './restore-target.js';

export interface RestoreOptions {
  client: RestoreTarget;
  /** The oldest first. */
  chain: readonly Backup[];
  /** What is to stay out, from its beginning each time. */
  removals: (() => AsyncIterable<CustomerHistory>) | undefined;
  untilMs: number | undefined;
  progress: RestoreProgress;
  rate: ByteRate;
  callOptions: CallOptions;
  /** @param share of the customers that are done, from 0 to 1 */
  onProgress: (share: number, events: number) => void;
  /** The restore goes on where an earlier one has broken off. */
  onResume: () => Promise<void>;
  /** It could not go on if it broke off. */
  onNoProgressFile: (reason: RingfoldError) => Promise<void>;
}

/** Time between two notes of how far it is. */
const NOTE_INTERVAL_MS = 5000;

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
  const canResume = await noted(options, nextHashes);
  const notes = setInterval(() => {
    // The next one may be better; the end of the restore tells of a disk that stays away.
    if (canResume) progress.write(nextHashes).catch(() => undefined);
  }, NOTE_INTERVAL_MS);
  const totals = noTotals();
  try {
    const writers = ranges.map((range, at) => restoreRange(options, range, nextHashes, at, totals));
    const ends = await Promise.allSettled(writers);
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  } catch (thrown) {
    if (canResume) await progress.write(nextHashes);
    throw thrown;
  } finally {
    clearInterval(notes);
  }
  if (canResume) await progress.end();
  return totals;
}

/** Customers of a range, in the order of their hashes. The ranges are in different partitions, if there are enough of these. */
async function restoreRange(
  { client, chain, removals, untilMs, rate, callOptions, onProgress }: RestoreOptions,
  { end }: KeyRange,
  nextHashes: number[],
  at: number,
  totals: RestoredTotals,
): Promise<void> {
  const writer = new HistoryWriter(client, callOptions, totals);
  const window = { first: nextHashes[at]!, last: end - 1 };
  if (window.first > window.last) return;
  for await (const history of mergedHistories({ chain, removals: removals?.(), window, untilMs })) {
    await rate.take(sizeBytesOf(history), callOptions.signal);
    const isStored = await writer.add(history);
    if (isStored) nextHashes[at] = history.customerHash;
    onProgress(shareOf(nextHashes), totals.events + totals.repeatedEvents);
  }
  await writer.flush();
  nextHashes[at] = end;
}

function shareOf(nextHashes: readonly number[]): number {
  const ranges = equalKeyRanges(WRITER_COUNT);
  const done = ranges.reduce((sum, { start }, at) => sum + nextHashes[at]! - start, 0);
  return done / HASH_SPACE_SIZE;
}

/** Written before the first event, since without it the data in the cluster would be in the way of another attempt. */
async function noted(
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
