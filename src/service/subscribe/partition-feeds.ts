import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Semaphore } from '../../lib/semaphore.js';
import type { Feed } from '../../partition/feed/feed.js';
import type { FeedStep } from '../../partition/feed/feed-step.js';
import type { Partition } from '../../partition/partition.js';
import type { Clock } from '../../ports/clock.js';
import { blaming, throwFirst } from './blamed-partitions.js';

/** One followed partition. */
export interface PartitionFeed {
  partition: Partition;
  feed: Feed;
  /** What must have been sent for the subscription to have caught up: the index when it began. */
  caughtUpIndex: number;
  encodedCursor: Uint8Array;
}

export interface SteppingOptions {
  context: CallContext;
  clock: Clock;
  /** Scans of all subscriptions that may run at once. */
  scans: Semaphore;
}

/** When one partition fails, it is looked for others that do for so long. */
const POLL_OTHERS_MS_MAX = 100;

export function isCaughtUp({ feed, caughtUpIndex }: PartitionFeed): boolean {
  return feed.cursor.scan === undefined && feed.cursor.fromIndex >= caughtUpIndex;
}

/** @throws why some of them do not serve, if any */
export function checkServing(feeds: readonly PartitionFeed[]): void {
  const errors = new Map<number, RingfoldError>();
  for (const { partition, feed } of feeds) {
    try {
      partition.checkServing();
      feed.checkRange();
    } catch (thrown) {
      errors.set(partition.number, RingfoldError.from(thrown));
    }
  }
  throwFirst(errors);
}

/** What comes next of one of them, if anything. @throws what a step fails with, blaming those alike that come next */
export async function stepOf(
  follower: PartitionFeed,
  feeds: readonly PartitionFeed[],
  options: SteppingOptions,
): Promise<FeedStep> {
  try {
    return await ownStepOf(follower, options);
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    const next = feeds.slice(feeds.indexOf(follower) + 1).filter(({ feed }) => feed.isBehind);
    const alike = await failingAlike(error, next, options);
    throw blaming(
      error,
      [follower, ...alike].map(({ partition }) => partition.number),
    );
  }
}

async function ownStepOf(follower: PartitionFeed, { scans }: SteppingOptions): Promise<FeedStep> {
  const { feed, partition } = follower;
  partition.checkServing();
  try {
    return feed.needsScan ? await scans.run(() => feed.step()) : await feed.step();
  } catch (error) {
    throw partition.reportDamage(error);
  } finally {
    follower.encodedCursor = feed.encodedCursor;
  }
}

/**
 * What ails one ails all when it is the store: told of one at a time, whoever asked would begin all the others again
 * after each. What a step brings is lost with the stream, and comes again.
 * @returns those before the first that is well
 */
async function failingAlike(
  { code }: RingfoldError,
  feeds: readonly PartitionFeed[],
  options: SteppingOptions,
): Promise<readonly PartitionFeed[]> {
  const endMs = options.clock.monotonicMs() + POLL_OTHERS_MS_MAX;
  const alike: PartitionFeed[] = [];
  for (const follower of feeds) {
    if (options.context.signal?.aborted || options.clock.monotonicMs() >= endMs) break;
    const error = await ownStepOf(follower, options).then(
      () => undefined,
      (thrown: unknown) => RingfoldError.from(thrown),
    );
    if (error?.code !== code) break;
    alike.push(follower);
  }
  return alike;
}
