import type { ConsumedStream, ConsumerTimer } from '../../core/stream/consumer-stream-state.js';
import type { PartitionScope } from '../partition-scope.js';
import type { Lane } from './customer-lanes.js';
import type { EventReader } from './event-reader.js';
import type { Outbox } from './outbox.js';
import type { ProgressTracker } from './progress-tracker.js';
import type { SavedPosition } from './saved-position.js';
import { NEXT_FROM_STREAM, type WorkItem } from './stream-progress.js';
import type { StreamName } from './stream-reads.js';

export interface DueWorkParts {
  progress: ProgressTracker;
  outbox: Outbox;
  reader: EventReader;
  saved: SavedPosition;
}

/**
 * Finds the retries and timers that a stream has waited for.
 *
 * A timer that overtook an event would act on a stale state, and might send a reminder for a paid order. So a due timer
 * waits for the earlier events of its stream: the leader commits an entry as a barrier, and then reads that stream
 * ahead of the feed. If timers waited for the whole partition, one slow customer would delay them all.
 */
export class DueWork {
  private readonly scope: PartitionScope;
  private readonly parts: DueWorkParts;

  constructor(scope: PartitionScope, parts: DueWorkParts) {
    this.scope = scope;
    this.parts = parts;
  }

  /**
   * Returns a stream's next due items. Parked events that an operator retries come first, then events that are read
   * from the stream, and timers only when no earlier event is left. The caller has taken the lane.
   */
  async find(name: StreamName, lane: Lane): Promise<WorkItem[]> {
    const { progress } = this.parts;
    if (progress.get(name).parked.some(({ isDue }) => isDue)) return await this.findParked(name);
    const found = await this.findWaiting(name);
    if (found.length > 0 || progress.get(name).waiting !== undefined) return found;
    return await this.findTimers(name, lane);
  }

  private async findParked(name: StreamName): Promise<WorkItem[]> {
    const { progress, outbox, reader } = this.parts;
    const before = progress.get(name);
    const due = before.parked.find(({ isDue }) => isDue);
    if (due === undefined) return [];
    const { revision, timer, attempts, writes, refusalMode, needsOperator } = due;
    if (writes.length > 0) {
      // Retry only the refused writes. The handler has succeeded, and calling it again would change its state twice.
      const parked = before.parked.filter((one) => one !== due);
      progress.change(name, {
        ...before,
        parked,
        writes,
        writesOf: { revision, timer, attempts: attempts + 1, refusalMode, needsOperator },
      });
      await outbox.flush(name);
      return [];
    }
    const event = await reader.nextEvent(name, revision, 'any');
    if (event?.revision === revision) return [{ kind: 'again', event, isParked: true, attempts }];
    const stream = progress.get(name);
    const gone = { isDue: false, message: 'the event is not stored any more' };
    const parked = stream.parked.map((one) =>
      one.isDue && one.revision === revision ? { ...one, ...gone } : one,
    );
    progress.change(name, { ...stream, parked });
    return [];
  }

  private async findWaiting(name: StreamName): Promise<WorkItem[]> {
    const { clock } = this.scope;
    const { progress, reader } = this.parts;
    const { waiting, nextRevision } = progress.get(name);
    if (waiting === undefined || waiting.retryAtMs > clock.nowMs()) return [];
    // An event that has failed must not vanish when the filter drops its type.
    const event = await reader.nextEvent(name, nextRevision, waiting.attempts > 0 ? 'any' : 'wanted');
    if (event !== undefined) return [{ kind: 'again', event, isParked: false, attempts: waiting.attempts }];
    // The stream has caught up, so its later events come from the feed again.
    progress.change(name, { ...progress.get(name), waiting: undefined });
    return [];
  }

  private async findTimers(name: StreamName, lane: Lane): Promise<WorkItem[]> {
    const { clock } = this.scope;
    const { progress, reader, saved } = this.parts;
    const [first] = timersUntil(progress.get(name), clock.nowMs());
    if (first === undefined) return [];
    const recordedUntilMs = await saved.whenRecordedUntil(first.dueAtMs);
    // One barrier releases all streams that were due before it.
    await this.scope.nextSlice();
    // If an event of this stream is queued, `timerBefore` decides whether the event or the timer comes first.
    if (lane.items.some((item) => item.kind === 'event' && item.event.aggregateType === name.aggregateType))
      return [];
    const unread = await reader.firstUnread(name, progress.get(name).nextRevision);
    const event = unread === undefined ? undefined : await reader.nextEvent(name, unread, 'wanted');
    const stream = progress.get(name);
    const due = timersUntil(stream, Math.min(recordedUntilMs, clock.nowMs()));
    if (event === undefined || due.length === 0)
      return due.map((timer) => timerItem(name.aggregateType, timer));
    const earlier = due.filter(({ dueAtMs }) => dueAtMs < event.recordedAtMs);
    if (earlier.length > 0) return earlier.map((timer) => timerItem(name.aggregateType, timer));
    // Other customers may hold up the feed for long, so the stream's events are read ahead of it.
    progress.change(name, { ...stream, nextRevision: event.revision, waiting: NEXT_FROM_STREAM });
    return [{ kind: 'again', event, isParked: false, attempts: 0 }];
  }
}

/** The timer that must come before the item, because it was due when the item's event was recorded. */
export function timerBefore(item: WorkItem, stream: ConsumedStream, nowMs: number): WorkItem | undefined {
  if (stream.timers.length === 0 || item.kind === 'timer') return undefined;
  // A retried parked event comes out of order and may be older than any timer, so no timer goes before it.
  if (stream.parked.some(({ isDue }) => isDue)) return undefined;
  const { recordedAtMs, aggregateType } = item.event;
  // No timer goes before an event that is stamped in the future. Otherwise a chain of timers could keep the event
  // waiting until that time.
  if (recordedAtMs > nowMs) return undefined;
  const [timer] = timersUntil(stream, recordedAtMs - 1);
  return timer && timerItem(aggregateType, timer);
}

/** Earliest first. */
function timersUntil({ timers }: ConsumedStream, timeMs: number): ConsumerTimer[] {
  return timers.filter(({ dueAtMs }) => dueAtMs <= timeMs).sort((one, other) => one.dueAtMs - other.dueAtMs);
}

function timerItem(aggregateType: string, timer: ConsumerTimer): WorkItem {
  return { kind: 'timer', aggregateType, timer, attempts: timer.attempts };
}
