import { decodeCursor, encodeCheckpoint } from '../../codec/checkpoint.js';
import type { CallContext, SubscribeRequest, SubscriptionStep } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import { skippingRestored } from '../../core/stream/inherited-cursor.js';
import { WakeUp } from '../../lib/wake-up.js';
import type { Partition } from '../../partition/partition.js';
import type { Clock } from '../../ports/clock.js';
import type { PartitionDirectory } from '../partition-directory.js';
import { ofEach } from './blamed-partitions.js';
import {
  checkServing,
  isCaughtUp,
  type PartitionFeed,
  type SteppingOptions,
  stepOf,
} from './partition-feeds.js';
import { SilentProgress } from './silent-progress.js';
import { checkedCursors, ledIndexes, whyNotOfHistory } from './subscription-start.js';

export interface SubscriptionOptions extends SteppingOptions {
  directory: PartitionDirectory;
  request: SubscribeRequest;
}

/**
 * Follows many partitions of this node at once, a bounded step of one of them at a time, and only when the consumer
 * asks. From now on it begins only with those that this node leads: followers do not know what now is. Its checkpoints
 * say which ones those are.
 *
 * @throws INVALID_CHECKPOINT, INVALID_ARGUMENT (no such partition), STORAGE_DAMAGED, DEADLINE_EXCEEDED, NOT_OWNER,
 *   UNAVAILABLE when a replica has left, or is behind the checkpoint; what is of some partitions alone blames those
 */
export async function* subscribe(options: SubscriptionOptions): AsyncGenerator<SubscriptionStep> {
  const { context, clock } = options;
  const wakeUp = new WakeUp();
  const feeds = await feedsOf(options);
  const stops = feeds.map(({ partition }) => partition.follow(() => wakeUp.ring()));
  const onAbort = () => wakeUp.ring();
  context.signal?.addEventListener('abort', onAbort);
  const deadline = startDeadline(context, clock, () => wakeUp.ring());
  try {
    yield* steps(options, feeds, wakeUp, deadline);
  } finally {
    deadline.cancel();
    context.signal?.removeEventListener('abort', onAbort);
    for (const stop of stops) stop();
    for (const { feed } of feeds) feed.close();
  }
}

async function* steps(
  options: SubscriptionOptions,
  feeds: readonly PartitionFeed[],
  wakeUp: WakeUp,
  deadline: Deadline,
): AsyncGenerator<SubscriptionStep> {
  const { context, clock, directory } = options;
  const silence = new SilentProgress(clock);
  let hasCaughtUp = false;
  const tellsRemovals = options.request.removals === true;
  const stepWith = ({ events, removals }: StepContent, caughtUp = false): SubscriptionStep => {
    silence.sent();
    const checkpoint = checkpointOf(directory.clusterId, feeds);
    return { events, checkpoint, caughtUp, ...(tellsRemovals && { removals, tellsRemovals }) };
  };
  for (;;) {
    // Rung from here on means: look again before sleeping.
    wakeUp.reset();
    if (context.signal?.aborted) return;
    // One that has left, or is hurt, has nothing new ever: that must not look like silence.
    checkServing(feeds);
    for (const follower of feeds) {
      while (follower.feed.isBehind) {
        if (context.signal?.aborted) return;
        checkDeadline(deadline);
        const step = await stepOf(follower, feeds, options);
        if (step.isEmpty) silence.passed();
        if (step.isEmpty && !silence.isDue) continue;
        yield stepWith(step);
        // Those of other partitions wait no longer than for what was there before, later than for one step.
        if (hasCaughtUp || isCaughtUp(follower)) break;
      }
    }
    if (!hasCaughtUp && feeds.every(isCaughtUp)) {
      hasCaughtUp = true;
      yield stepWith(NOTHING, true);
    }
    if (context.signal?.aborted) return;
    checkDeadline(deadline);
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

interface Deadline {
  isPassed: boolean;
  cancel: () => void;
}

/** The timer decides, not the clock: the two may differ by a fraction of a millisecond, and it rings only once. */
function startDeadline({ deadlineMs }: CallContext, clock: Clock, ring: () => void): Deadline {
  const deadline: Deadline = { isPassed: false, cancel: () => undefined };
  if (!Number.isFinite(deadlineMs)) return deadline;
  deadline.cancel = clock.schedule(deadlineMs - clock.monotonicMs(), () => {
    deadline.isPassed = true;
    ring();
  });
  return deadline;
}

function checkDeadline({ isPassed }: Deadline): void {
  if (!isPassed) return;
  throw new RingfoldError(
    'DEADLINE_EXCEEDED',
    'the deadline of the subscription has passed; resume at its checkpoint',
  );
}

async function feedsOf(options: SubscriptionOptions): Promise<PartitionFeed[]> {
  const { request, directory } = options;
  // Whoever asks has named those that are meant, one by one.
  const numbers = request.partitions.length > 0 ? request.partitions : directory.map.inOrder;
  if (request.start.kind === 'now') return await feedsFromNow(numbers, options);
  const cursorOf = startingCursors(request.start, directory.clusterId);
  return await ofEach(numbers, async (number) => {
    const partition = directory.partition(number);
    const { appliedIndexMin = 0, ...cursor } = cursorOf(number);
    const ledIndex = await ledIndexOf(partition);
    await checkReached(partition, cursor, appliedIndexMin, ledIndex);
    const canSkip = cursor.inherited !== undefined && !request.removals;
    const start = canSkip
      ? skippingRestored(cursor, partition.range, partition.restoration.restoredAtIndex)
      : cursor;
    return feedOf(partition, request, start, ledIndex ?? partition.appliedIndex);
  });
}

async function feedsFromNow(
  numbers: readonly number[],
  { request, directory, context, clock }: SubscriptionOptions,
): Promise<PartitionFeed[]> {
  // Whoever asks has to hear of it before the deadline.
  const patienceMs = (context.deadlineMs - clock.monotonicMs()) / 2;
  const found = await ledIndexes(numbers, (number) => directory.partition(number), clock, patienceMs);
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
    asStored: request.asStored,
  };
  const feed = partition.feed(filter, cursor);
  return { partition, feed, caughtUpIndex, encodedCursor: feed.encodedCursor };
}

/** Up to where the partition is committed, if its leader is here. */
async function ledIndexOf(partition: Partition): Promise<number | undefined> {
  try {
    return await partition.readIndex();
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (!error.retryable) throw error;
    return undefined;
  }
}

/** A follower may be behind what its subscriber has got elsewhere, and behind removals; a leader never is. */
async function checkReached(
  partition: Partition,
  cursor: Cursor,
  appliedIndexMin: number,
  ledIndex: number | undefined,
): Promise<void> {
  if (ledIndex === undefined) await partition.whenApplied(Math.max(reachedIndex(cursor), appliedIndexMin));
  const error = whyNotOfHistory(partition, cursor, ledIndex);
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
