import type { CallOptions, RecordedEvent } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import type { ImportStore } from '../import-store.js';
import { BATCH_DEADLINE_MS } from '../import-store.js';

/**
 * Reads all customers' stored events of these types, for facts that no index has.
 * @param take returns whether to continue
 * @returns false if `take` stopped the read, or the account may not read the feed
 * @throws DEADLINE_EXCEEDED if the feed stalls
 */
export async function readStoredFeed(
  store: Pick<ImportStore, 'subscribe'>,
  { signal, deadlineMs = BATCH_DEADLINE_MS }: CallOptions,
  eventTypes: readonly string[],
  take: (event: RecordedEvent) => boolean,
): Promise<boolean> {
  const feed = store.subscribe({ from: 'beginning', aggregates: ['customer'], eventTypes, signal });
  // Close the feed if it stalls, because it would wait for a lost node for ever. A long feed may exceed the deadline as
  // long as it makes progress.
  let checkpoint = feed.checkpoint;
  let hasStalled = false;
  const watch = setInterval(() => {
    hasStalled ||= feed.checkpoint === checkpoint;
    checkpoint = feed.checkpoint;
    if (hasStalled) feed.close();
  }, deadlineMs);
  try {
    for await (const item of feed) {
      if (item.kind === 'caughtUp') break;
      if (!take(item.event)) return false;
    }
    if (hasStalled)
      throw new RingfoldError('DEADLINE_EXCEEDED', 'the node has stopped sending the stored events');
    return true;
  } catch (thrown) {
    if (RingfoldError.from(thrown).code !== 'PERMISSION_DENIED') throw thrown;
    return false;
  } finally {
    clearInterval(watch);
    feed.close();
  }
}
