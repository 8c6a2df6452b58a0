import { decodeCursor, encodeCheckpoint } from '../../codec/checkpoint.js';
import { CallEnd, watchCaller } from '../../core/call-end.js';
import type { CallContext, SubscribeRequest, SubscriptionStep } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import { skippingRestored } from '../../core/stream/inherited-cursor.js';
import type { Semaphore } from '../../lib/async/semaphore.js';
import { WakeUp } from '../../lib/async/wake-up.js';
import type { Feed } from '../../partition/feed/feed.js';
import type { FeedStep } from '../../partition/feed/feed-step.js';
import type { Partition } from '../../partition/partition.js';
import { type Clock, within } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';
import type { PartitionDirectory } from '../partition-directory.js';
import { blaming, DAMAGE_CODES, ofEach, throwFirst } from './blamed-partitions.js';
import { SilentProgress } from './silent-progress.js';
import { checkedCursors, whyNotOfHistory } from './subscription-start.js';

export interface SubscriptionOptions {
  directory: PartitionDirectory;
  request: SubscribeRequest;
  context: CallContext;
  clock: Clock;
  /** Limits the scans of all subscriptions on this node. */
  scans: Semaphore;
}

interface PartitionFeed {
  partition: Partition;
  feed: Feed;
  /** The partition's index when the subscription began. The feed has caught up once it has sent that. */
  caughtUpIndex: number;
  encodedCursor: Uint8Array;
}

/** When one partition fails, the following ones are checked for the same failure for this long. */
const POLL_OTHERS_MS_MAX = 100;

/**
 * Follows many partitions of this node. It reads one bounded step of one partition at a time, and only on demand.
 * A subscription from now on covers only the partitions that this node owns, because other copies may lag. Its
 * checkpoints show which partitions those are.
 *
 * @throws INVALID_CHECKPOINT, INVALID_ARGUMENT (no such partition), STORAGE_DAMAGED, DEADLINE_EXCEEDED, NOT_OWNER,
 *   UNAVAILABLE when a copy has left or is behind the checkpoint. An error of only some partitions blames them.
 */
export async function* subscribe(options: SubscriptionOptions): AsyncGenerator<SubscriptionStep> {
  const wakeUp = new WakeUp();
  const feeds = await feedsOf(options);
  const stops = feeds.map(({ partition }) => partition.follow(() => wakeUp.ring()));
  const end = new CallEnd(options.context, options.clock, () => wakeUp.ring());
  try {
    yield* steps(options, feeds, wakeUp, end);
  } finally {
    end.close();
    for (const stop of stops) stop();
    for (const { feed } of feeds) feed.close();
  }
}

async function* steps(
  options: SubscriptionOptions,
  feeds: readonly PartitionFeed[],
  wakeUp: WakeUp,
  end: CallEnd,
): AsyncGenerator<SubscriptionStep> {
  const { context, clock, directory } = options;
  const silence = new SilentProgress(clock);
  let hasCaughtUp = false;
  const { removals: wantsRemovals } = options.request;
  const stepWith = ({ events, removals }: StepContent, caughtUp = false): SubscriptionStep => {
    silence.sent();
    const checkpoint = checkpointOf(directory.clusterId, feeds);
    return { events, checkpoint, caughtUp, ...(wantsRemovals === true && { removals, tellsRemovals: true }) };
  };
  for (;;) {
    // Reset first, so that a change during this round prevents the sleep at its end.
    wakeUp.reset();
    if (context.signal?.aborted) return;
    // A copy that has left or is damaged gets no more events, which must not pass for an idle partition.
    checkServing(feeds);
    for (const followed of feeds) {
      while (followed.feed.isBehind) {
        if (context.signal?.aborted) return;
        checkDeadline(end);
        const step = await stepOf(followed, feeds, options);
        if (step.isEmpty) silence.passed();
        if (step.isEmpty && !silence.isDue) continue;
        yield stepWith(step);
        // A partition sends its backlog in one go. After that, partitions alternate step by step.
        if (hasCaughtUp || isCaughtUp(followed)) break;
      }
    }
    if (!hasCaughtUp && feeds.every(isCaughtUp)) {
      hasCaughtUp = true;
      yield stepWith(NOTHING, true);
    }
    if (context.signal?.aborted) return;
    checkDeadline(end);
    if (feeds.some(({ feed }) => feed.isBehind)) continue;
    if (silence.isDue) {
      yield stepWith(NOTHING);
      continue;
    }
    const cancel = silence.whenDue(() => wakeUp.ring());
    await wakeUp.rung();
    cancel();
  }
}

type StepContent = Pick<SubscriptionStep, 'events' | 'removals'>;

const NOTHING: StepContent = { events: [], removals: [] };

function checkpointOf(clusterId: string, feeds: readonly PartitionFeed[]): string {
  const cursors = new Map(feeds.map(({ partition, encodedCursor }) => [partition.number, encodedCursor]));
  return encodeCheckpoint({ clusterId, cursors });
}

export function checkDeadline({ isDeadlinePassed }: CallEnd): void {
  if (!isDeadlinePassed) return;
  throw new RingfoldError(
    'DEADLINE_EXCEEDED',
    'the deadline of the subscription has passed; resume at its checkpoint',
  );
}

async function feedsOf(options: SubscriptionOptions): Promise<PartitionFeed[]> {
  const { request, directory } = options;
  // The caller has already expanded split partitions.
  const numbers = request.partitions.length > 0 ? request.partitions : directory.map.inOrder;
  if (request.start.kind === 'now') return await feedsFromNow(numbers, options);
  const cursorOf = startingCursors(request.start, directory.clusterId);
  return await ofEach(numbers, async (number) => {
    const partition = directory.partition(number);
    const { appliedIndexMin = 0, ...cursor } = cursorOf(number);
    const ownedIndex = await ownedIndexOf(partition);
    await checkReached(partition, cursor, appliedIndexMin, ownedIndex);
    const canSkip = cursor.inherited !== undefined && !request.removals;
    const start = canSkip
      ? skippingRestored(cursor, partition.range, partition.restoration.restoredAtIndex)
      : cursor;
    return feedOf(partition, request, start, ownedIndex ?? partition.appliedIndex);
  });
}

async function feedsFromNow(
  numbers: readonly number[],
  options: SubscriptionOptions,
): Promise<PartitionFeed[]> {
  const { request, directory } = options;
  const found = await ownedIndexes(numbers, options);
  return [...found].map(([number, fromIndex]) =>
    feedOf(directory.partition(number), request, { fromIndex, sentEvents: 0 }, fromIndex),
  );
}

function feedOf(
  partition: Partition,
  request: SubscribeRequest,
  cursor: Cursor,
  caughtUpIndex: number,
): PartitionFeed {
  const filter = {
    aggregateTypes: new Set(request.aggregateTypes),
    eventTypes: new Set(request.eventTypes),
    removals: request.removals,
    redactions: request.redactions,
    asStored: request.asStored,
  };
  const feed = partition.feeds.open(filter, cursor);
  return { partition, feed, caughtUpIndex, encodedCursor: feed.encodedCursor };
}

/** Returns the partition's committed index if this node owns it. */
async function ownedIndexOf(partition: Partition): Promise<number | undefined> {
  try {
    return await partition.readIndex();
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (!error.retryable) throw error;
    return undefined;
  }
}

/** A copy that is not the owner's may be behind the subscriber's position, or behind a removal. It must catch up first. */
async function checkReached(
  partition: Partition,
  cursor: Cursor,
  appliedIndexMin: number,
  ownedIndex: number | undefined,
): Promise<void> {
  if (ownedIndex === undefined) await partition.whenApplied(Math.max(reachedIndex(cursor), appliedIndexMin));
  const error = whyNotOfHistory(partition, cursor, ownedIndex);
  if (error !== undefined) throw error;
}

function startingCursors(
  start: Exclude<SubscribeRequest['start'], { kind: 'now' }>,
  clusterId: string,
): (number: number) => Cursor {
  if (start.kind === 'beginning') return () => ({ fromIndex: 0, sentEvents: 0 });
  const cursors = checkedCursors(start.checkpoint, clusterId);
  return (number): Cursor => {
    const cursor = cursors.get(number);
    return cursor === undefined ? { fromIndex: 0, sentEvents: 0 } : decodeCursor(cursor);
  };
}

/**
 * Returns the committed index of each partition that this node owns. A partition that is damaged or does not answer in
 * time is left out, so that the others need not wait.
 * @throws if none answers: the error of the first damaged partition, or else the first error
 */
async function ownedIndexes(
  numbers: readonly number[],
  { directory, context, clock }: SubscriptionOptions,
): Promise<ReadonlyMap<number, number>> {
  const found = new Map<number, number>();
  const errors: RingfoldError[] = [];
  const answers = numbers.map(async (number) => {
    try {
      found.set(number, await directory.partition(number).readIndex());
    } catch (thrown) {
      errors.push(RingfoldError.from(thrown));
    }
  });
  // Wait for only half the remaining time, so that the answer reaches the caller before its deadline.
  await within(clock, (context.deadlineMs - clock.monotonicMs()) / 2, Promise.all(answers));
  if (found.size === 0) throw errors.find(({ code }) => DAMAGE_CODES.has(code)) ?? errors[0] ?? noAnswer();
  // A copy, because late answers still change the map.
  return new Map(found);
}

function noAnswer(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'no partition has said in time how far it is committed; try again');
}

function isCaughtUp({ feed, caughtUpIndex }: PartitionFeed): boolean {
  return feed.cursor.scan === undefined && feed.cursor.fromIndex >= caughtUpIndex;
}

/** @throws as `throwFirst`, for the partitions that do not serve */
function checkServing(feeds: readonly PartitionFeed[]): void {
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

/** Reads the next step of one feed. @throws the step's error, blaming also the following feeds that fail alike */
async function stepOf(
  followed: PartitionFeed,
  feeds: readonly PartitionFeed[],
  options: SubscriptionOptions,
): Promise<FeedStep> {
  try {
    return await ownStepOf(followed, options);
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (error.code === 'CANCELLED') throw error;
    const next = feeds.slice(feeds.indexOf(followed) + 1).filter(({ feed }) => feed.isBehind);
    const alike = await failingAlike(error, next, options);
    throw blaming(
      error,
      [followed, ...alike].map(({ partition }) => partition.number),
    );
  }
}

async function ownStepOf(
  followed: PartitionFeed,
  { scans, context, clock }: SubscriptionOptions,
): Promise<FeedStep> {
  const { feed, partition } = followed;
  // One commit wakes all subscribers, so their steps share a turn's time like new calls.
  if (!clock.scheduler.admitCall()) await new TimeSlice(clock, 'Subscribe', context).next();
  partition.checkServing();
  try {
    return feed.needsScan
      ? await scans.run(() => feed.step(), watchCaller(context, clock))
      : await feed.step();
  } catch (error) {
    throw partition.reportDamage(error);
  } finally {
    followed.encodedCursor = feed.encodedCursor;
  }
}

/**
 * Returns the leading feeds that fail with the same code. A failing store fails all partitions, and if they were
 * reported one at a time, the caller would restart all the others after each. Steps read here are dropped with the
 * stream and read again later.
 */
async function failingAlike(
  { code }: RingfoldError,
  feeds: readonly PartitionFeed[],
  options: SubscriptionOptions,
): Promise<readonly PartitionFeed[]> {
  const endMs = options.clock.monotonicMs() + POLL_OTHERS_MS_MAX;
  const alike: PartitionFeed[] = [];
  for (const followed of feeds) {
    if (options.context.signal?.aborted || options.clock.monotonicMs() >= endMs) break;
    const error = await ownStepOf(followed, options).then(
      () => undefined,
      (thrown: unknown) => RingfoldError.from(thrown),
    );
    if (error?.code !== code) break;
    alike.push(followed);
  }
  return alike;
}
