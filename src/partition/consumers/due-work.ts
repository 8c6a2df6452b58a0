import type { FilteredEvent } from '../../core/consumer-filter.js';
import type { ConsumedStream, ConsumerTimer } from '../../core/stream/consumed-stream.js';
import type { StreamName } from './consumed-streams.js';
import type { ConsumptionOptions } from './consumption-options.js';
import type { Ledger } from './ledger.js';
import type { Outbox } from './outbox.js';
import { NEXT_FROM_STREAM, type WorkItem } from './stream-progress.js';

export interface DueWorkOptions extends Pick<ConsumptionOptions, 'clock' | 'nextEvent'> {
  ledger: Ledger;
  outbox: Outbox;
  /** Whether the consumer still asks for such events. */
  isWanted: (event: FilteredEvent) => boolean;
  /** Waits until every event that was recorded before `timeMs` can be read. Resolves with the time up to which that holds. */
  whenRecordedUntil: (timeMs: number) => Promise<number>;
  /** As in EventReader. */
  firstUnread: (name: StreamName, fromRevision: number) => Promise<number | undefined>;
}

/**
 * What a stream has waited for. Parked events that an operator retries come first, then events that are read from the stream,
 * and timers only when no earlier event is left. The caller has the stream's lane.
 *
 * @param hasQueuedEvent whether the lane holds an event of the stream
 */
export async function findDue(
  name: StreamName,
  hasQueuedEvent: () => boolean,
  options: DueWorkOptions,
): Promise<WorkItem[]> {
  const { ledger } = options;
  if (ledger.get(name).parked.some(({ isDue }) => isDue)) return await findParked(name, options);
  const found = await findWaiting(name, options);
  if (found.length > 0 || ledger.get(name).waiting !== undefined) return found;
  return await findTimers(name, hasQueuedEvent, options);
}

/** The timer that has to come before the piece: its time was over when the piece's event was recorded. */
export function timerBefore(item: WorkItem, stream: ConsumedStream, nowMs: number): WorkItem | undefined {
  if (stream.timers.length === 0 || item.kind === 'timer') return undefined;
  // A parked event is out of its turn, and may be older than any timer.
  if (stream.parked.some(({ isDue }) => isDue)) return undefined;
  const { recordedAtMs, aggregateType } = item.event;
  // After a clock was ahead, timers that set each other could keep the event waiting until its time.
  if (recordedAtMs > nowMs) return undefined;
  const [timer] = timersUntil(stream, recordedAtMs - 1);
  return timer && timerItem(aggregateType, timer);
}

async function findTimers(
  name: StreamName,
  hasQueuedEvent: () => boolean,
  options: DueWorkOptions,
): Promise<WorkItem[]> {
  const { ledger, clock, whenRecordedUntil, firstUnread, nextEvent, isWanted } = options;
  const [first] = timersUntil(ledger.get(name), clock.nowMs());
  if (first === undefined) return [];
  const recordedUntilMs = await whenRecordedUntil(first.dueAtMs);
  // `timerBefore` decides whether that event or the timer comes first.
  if (hasQueuedEvent()) return [];
  const unread = await firstUnread(name, ledger.get(name).nextRevision);
  const event = unread === undefined ? undefined : await nextEvent(name, unread, isWanted);
  const stream = ledger.get(name);
  const due = timersUntil(stream, Math.min(recordedUntilMs, clock.nowMs()));
  if (event === undefined || due.length === 0)
    return due.map((timer) => timerItem(name.aggregateType, timer));
  const earlier = due.filter(({ dueAtMs }) => dueAtMs < event.recordedAtMs);
  if (earlier.length > 0) return earlier.map((timer) => timerItem(name.aggregateType, timer));
  // Other customers may hold up the feed for long, so the stream's events are read ahead of it.
  void ledger.change(name, { ...stream, nextRevision: event.revision, waiting: NEXT_FROM_STREAM });
  return [{ kind: 'again', event, isParked: false, attempts: 0 }];
}

/** Earliest first. */
function timersUntil({ timers }: ConsumedStream, timeMs: number): ConsumerTimer[] {
  return timers.filter(({ dueAtMs }) => dueAtMs <= timeMs).sort((one, other) => one.dueAtMs - other.dueAtMs);
}

function timerItem(aggregateType: string, timer: ConsumerTimer): WorkItem {
  return { kind: 'timer', aggregateType, timer, attempts: timer.attempts };
}

async function findWaiting(name: StreamName, options: DueWorkOptions): Promise<WorkItem[]> {
  const { ledger, clock, nextEvent, isWanted } = options;
  const { waiting, nextRevision } = ledger.get(name);
  if (waiting === undefined || waiting.retryAtMs > clock.nowMs()) return [];
  // An event that has failed must not vanish when the filter drops its type.
  const event = await nextEvent(name, nextRevision, waiting.attempts > 0 ? undefined : isWanted);
  if (event !== undefined) return [{ kind: 'again', event, isParked: false, attempts: waiting.attempts }];
  // What comes from now on is told by the feed.
  void ledger.change(name, { ...ledger.get(name), waiting: undefined });
  return [];
}

async function findParked(
  name: StreamName,
  { ledger, outbox, nextEvent }: DueWorkOptions,
): Promise<WorkItem[]> {
  const before = ledger.get(name);
  const due = before.parked.find(({ isDue }) => isDue);
  if (due === undefined) return [];
  const { revision, timer, attempts, writes } = due;
  if (writes.length > 0) {
    // The handler has succeeded: another call would change its state twice.
    const parked = before.parked.filter((one) => one !== due);
    void ledger.change(name, {
      ...before,
      parked,
      writes,
      writesOf: { revision, timer, attempts: attempts + 1 },
    });
    await outbox.flush(name);
    return [];
  }
  const event = await nextEvent(name, revision);
  if (event?.revision === revision) return [{ kind: 'again', event, isParked: true, attempts }];
  const stream = ledger.get(name);
  const gone = { isDue: false, message: 'the event is not stored any more' };
  const parked = stream.parked.map((one) =>
    one.isDue && one.revision === revision ? { ...one, ...gone } : one,
  );
  void ledger.change(name, { ...stream, parked });
  return [];
}
