import { accepts } from '../../core/consumer-filter.js';
import type { Delivery, DeliveryDone, DeliveryFailed, RefusalMode } from '../../core/consumers.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { type ConsumedStream, isNotice } from '../../core/stream/consumer-stream-state.js';
import { type Cause, causeOfEvent, causeOfTimer, withoutRedacted } from './causes.js';
import type { ConsumerContext } from './consumer-context.js';
import { type Lane, Lanes, type WorkItemKind } from './customer-lanes.js';
import type { Place } from './delivery-window.js';
import { DueWork, type DueWorkParts, timerBefore } from './due-work.js';
import type { FailedEvents } from './failed-events.js';
import { chainOf, checkUnambiguous, effectsOf } from './handler-effects.js';
import type { Interest } from './process-filters.js';
import { Refusals } from './refusals.js';
import {
  contentOf,
  dropped,
  failed,
  isPlain,
  isSettled,
  keyOf,
  originOf,
  type QueuedEvent,
  storedMessage,
  succeeded,
  type WorkItem,
  withoutTimer,
} from './stream-progress.js';
import { eventRedactedAtIndex, isGone, type StreamName } from './stream-reads.js';
import { TRACKED_STREAMS_MAX } from './stream-schedule.js';
import type { ChangeFate } from './stream-state-rows.js';

interface DispatcherParts extends DueWorkParts {
  failures: FailedEvents;
}

/** A work item that a process has taken. */
export interface Task {
  readonly delivery: Omit<Delivery, 'id'>;
  readonly name: StreamName;
  readonly lane: Lane;
  readonly item: WorkItem;
  readonly beganAtIndex: number;
  /** The mode of the process, if the cluster can store it. */
  readonly refusalMode: RefusalMode | undefined;
}

/** Called once: without an error when a task's outcome is durable, or with the reason why it is not. */
export type OnFinished = (error?: RingfoldError) => void;

const NO_ROOM = `${TRACKED_STREAMS_MAX} streams of the partition have timers or failed events, the most there may be`;

/** Hands out events and timers, one at a time per customer and in time order per stream, and stores the results. */
export class Dispatcher {
  private readonly context: ConsumerContext;
  private readonly parts: DispatcherParts;
  private readonly dueWork: DueWork;
  private readonly refusals: Refusals;
  private readonly lanes = new Lanes();

  constructor(context: ConsumerContext, parts: DispatcherParts) {
    this.context = context;
    this.parts = parts;
    this.refusals = new Refusals(context, parts);
    this.dueWork = new DueWork(context.scope, parts);
  }

  /** When `addDue` has something to do. */
  get dueAtMs(): number {
    return this.lanes.hasRoomForDue ? this.parts.progress.tracked.dueAtMs : Number.POSITIVE_INFINITY;
  }

  addEvent(event: RecordedEvent, place: Place): void {
    this.lanes.add(event.customerId, { kind: 'event', event, place, attempts: 0 });
    this.context.consumer.notifyReady();
  }

  addDue(): void {
    const { progress } = this.parts;
    const { scope, consumer } = this.context;
    for (const nowMs = scope.clock.nowMs(); this.dueAtMs <= nowMs;) {
      const { customerId, aggregateType } = progress.tracked.takeDue(nowMs)!;
      this.lanes.add(customerId, { kind: 'due', aggregateType });
      consumer.notifyReady();
    }
  }

  /** The processes have changed, so reserved items are offered to all again. */
  reconsider(): void {
    this.lanes.unreserve();
    this.context.consumer.notifyReady();
  }

  /** The next task for a process with this filter, for a customer that has no task in progress. */
  next(mayBeSuspect: boolean, filter: Interest): Task | undefined {
    for (;;) {
      const lane = this.lanes.take(mayBeSuspect, (kind) => this.isAskedFor(kind, filter));
      if (lane === undefined) return undefined;
      const task = this.begin(lane, filter);
      if (task !== undefined) return task;
    }
  }

  /** The task's process is gone. @param isLost it fell silent, so the event may be one that crashes its process */
  giveBack({ lane, item }: Task, isLost: boolean): void {
    if (isLost) {
      item.attempts++;
      lane.losses++;
    }
    this.release(lane);
  }

  /**
   * Stores an outcome. All outcomes that arrive together share the next log entry.
   * @throws why the outcome is refused, or why the run has ended; `onFinished` is then not called
   */
  finish(task: Task, outcome: DeliveryDone | DeliveryFailed, onFinished: OnFinished): void {
    this.context.pacer.check();
    const stream = this.takeOutcome(task, outcome);
    if (stream === undefined) onFinished();
    else this.keep(task, stream, onFinished);
  }

  /** Returns the stream's new row. Where there is nothing to store, it deals with the task itself. */
  private takeOutcome(task: Task, outcome: DeliveryDone | DeliveryFailed): ConsumedStream | undefined {
    const { progress } = this.parts;
    const { name, item } = task;
    if (item.kind === 'event' && isPlain(outcome)) return void this.complete(task);
    const before = progress.get(name);
    if (item.kind === 'timer' && isNotice(item.timer)) return withoutTimer(before, item.timer);
    if (outcome.kind === 'done') return this.afterSuccess(before, task, outcome);
    // An operator has skipped the event or timer during the attempt, so its failure is not stored.
    if (isSettled(item, before)) return void this.complete(task);
    if (!progress.tracked.hasRoomFor(name)) return void this.holdUp(task, before, outcome);
    return failed(before, item, outcome, this.context.scope.clock.nowMs());
  }

  /** Returns undefined if the lane has no task for this process now. */
  private begin(lane: Lane, filter: Interest): Task | undefined {
    const { progress, outbox, reader } = this.parts;
    const { scope, consumer, environment, pacer } = this.context;
    const { customerId } = lane;
    for (let item = lane.items[0]; item !== undefined; item = lane.items[0]) {
      const name = { customerId, aggregateType: ('event' in item ? item.event : item).aggregateType };
      const loading = this.hold(lane, name);
      if (loading !== undefined) {
        loading.then(() => this.release(lane), pacer.fail);
        return undefined;
      }
      if (item.kind === 'due') {
        this.replaceDue(lane, name).then(() => this.release(lane), pacer.fail);
        return undefined;
      }
      const stream = progress.get(name);
      if (stream.writes.length > 0) {
        outbox.flush(name).then(() => this.release(lane), pacer.fail);
        return undefined;
      }
      if (isSettled(item, stream) || (item.kind !== 'timer' && isGone(scope, name, item.event.revision))) {
        this.advance(lane, name, item);
        continue;
      }
      if (item.kind !== 'timer' && !reader.isWanted(item.event)) {
        if (item.kind === 'again') progress.change(name, dropped(stream, item, scope.clock.nowMs()));
        this.advance(lane, name, item);
        continue;
      }
      const timer = lane.losses === 0 ? timerBefore(item, stream, scope.clock.nowMs()) : undefined;
      if (timer !== undefined) {
        this.lanes.putFirst(lane, timer);
        continue;
      }
      const kind = kindOf(name, item);
      if (item.kind === 'timer' && item.timer.refusal !== undefined) {
        if (!consumer.demand.filters.some((one) => this.isAskedFor(kind, one))) {
          this.refusals.putOff(name, item);
          continue;
        }
        if (item.refused === undefined) {
          this.refusals.prepare(name, item).then(() => this.release(lane), pacer.fail);
          return undefined;
        }
      }
      if (item.kind === 'timer' && item.cause === undefined) {
        const cause = causeOfTimer(item.timer, scope, name);
        if (cause instanceof Promise) {
          const timer = item;
          cause.then((found) => {
            timer.cause = found;
            this.release(lane);
          }, pacer.fail);
          return undefined;
        }
        item.cause = cause;
      }
      if (!this.isAskedFor(kind, filter)) {
        this.lanes.reserve(lane, kind);
        consumer.notifyReady();
        return undefined;
      }
      const rereading = item.kind === 'timer' ? undefined : this.#rereadIfRedacted(name, item);
      if (rereading !== undefined) {
        rereading.then(() => this.release(lane), pacer.fail);
        return undefined;
      }
      const delivery = {
        key: keyOf(consumer.name, item, environment.digest),
        attempt: item.attempts + 1,
        losses: lane.losses,
        state: stream.state,
        subject: contentOf(customerId, item),
      };
      // A further delivery looks the reason up again, because the target may have been removed by then.
      if (item.kind === 'timer') item.refused = undefined;
      const { refusalMode } = filter;
      return { delivery, name, lane, item, beganAtIndex: scope.appliedIndex, refusalMode };
    }
    this.lanes.release(lane);
    return undefined;
  }

  /** An event can wait in memory for any time, and a value that was redacted meanwhile must not reach a handler. */
  #rereadIfRedacted(name: StreamName, item: QueuedEvent): Promise<void> | undefined {
    const { revision } = item.event;
    const index = eventRedactedAtIndex(this.context.scope, name, revision);
    if (index <= (item.redactedAtIndex ?? 0)) return undefined;
    return this.parts.reader.nextEvent(name, revision, 'any').then((event) => {
      if (event?.revision === revision) item.event = event;
      item.redactedAtIndex = index;
    });
  }

  /** Keeps the stream's rows readable for as long as the lane exists. Returns a promise if they must be fetched. */
  private hold(lane: Lane, name: StreamName): Promise<void> | undefined {
    const held = lane.held?.get(name.aggregateType) ?? this.parts.progress.held.hold(name);
    if (held === undefined) return undefined;
    lane.held ??= new Map();
    lane.held.set(name.aggregateType, held);
    return held.loaded();
  }

  /**
   * Whether a process with this filter may get the item. Any process gets the timers of an aggregate that the consumer
   * has dropped.
   */
  private isAskedFor(kind: WorkItemKind, filter: Interest): boolean {
    const { aggregateType, type, isImported, refusalMode } = kind;
    if (refusalMode !== undefined && filter.refusalMode !== refusalMode && filter.refusalMode !== 'handle')
      return false;
    if (type !== undefined) return accepts(filter, { aggregateType, type, isImported });
    return (
      filter.aggregateTypes.includes(aggregateType) ||
      !this.parts.reader.filter.aggregateTypes.includes(aggregateType)
    );
  }

  private async replaceDue(lane: Lane, name: StreamName): Promise<void> {
    // One call of `next` begins every due stream, and many timers can be due at the same moment.
    await this.context.scope.nextSlice();
    if (this.parts.progress.get(name).writes.length > 0) return await this.parts.outbox.flush(name);
    const found = await this.dueWork.find(name, lane);
    this.lanes.advance(lane, found);
    if (found.length === 0) this.afterDue(name);
  }

  /** Schedules a stream again after its due work, because it may have further timers or retries. */
  private afterDue(name: StreamName): void {
    const { progress } = this.parts;
    progress.tracked.update(name, progress.get(name));
    progress.forgetLater(name);
    this.context.pacer.wake();
  }

  private advance(lane: Lane, name: StreamName, item: WorkItem): void {
    this.lanes.advance(lane);
    if (item.kind === 'event') this.parts.saved.markFinished(item.place);
    else this.afterDue(name);
  }

  private complete({ lane, name, item }: Task): void {
    this.advance(lane, name, item);
    this.release(lane);
  }

  private release(lane: Lane): void {
    this.lanes.release(lane);
    this.context.consumer.notifyReady();
  }

  private keep(task: Task, stream: ConsumedStream, onFinished: OnFinished): void {
    const { name, item, beganAtIndex: derivedAtIndex } = task;
    const { pacer } = this.context;
    const onDecided = (fate: ChangeFate) => {
      let error: RingfoldError | undefined;
      try {
        pacer.check();
        if (fate === 'removed') this.parts.progress.tracked.forget(name);
        this.completeAfterWrites(task);
      } catch (thrown) {
        pacer.fail(thrown);
        error = RingfoldError.from(thrown);
      }
      onFinished(error);
    };
    const cause = { revision: originOf(item, stream).revision, derivedAtIndex };
    this.parts.progress.change(name, stream, onDecided, cause);
  }

  /**
   * Completes a task once its handler's writes are done or parked. The customer's next event and the position wait
   * until then, so the window bounds the writes in progress. This is called in one loop for all tasks of a log entry,
   * so their first writes are batched per partition.
   */
  private completeAfterWrites(task: Task): void {
    const { progress, outbox } = this.parts;
    const { name, item } = task;
    const goOn = () => {
      if (item.kind === 'event') progress.forgetLater(name, item.place);
      this.complete(task);
    };
    if (progress.get(name).writes.length === 0) goOn();
    else outbox.flush(name).then(goOn).catch(this.context.pacer.fail);
  }

  private afterSuccess(
    before: ConsumedStream,
    { name, item, delivery, refusalMode }: Task,
    outcome: DeliveryDone,
  ): ConsumedStream {
    const { progress, reader } = this.parts;
    const { scope, consumer, environment } = this.context;
    checkUnambiguous(outcome, environment.model, [name.aggregateType, ...reader.filter.aggregateTypes]);
    const cause = causeBefore(item, delivery);
    const { writes: unchecked, timers } = effectsOf(outcome, {
      consumer: consumer.name,
      customerId: name.customerId,
      key: delivery.key,
      chain: chainBefore(item, delivery),
      cause: cause && withoutRedacted(cause, scope, name),
      digest: environment.digest,
      nowMs: scope.clock.nowMs(),
    });
    // An event that fails its schema takes the way of every refused write, if a handler can compensate for it.
    const keepsInvalid = refusalMode === 'handle' && delivery.subject.kind !== 'refusal';
    const writes = unchecked.map((write) => this.context.writes.deferred(write, keepsInvalid));
    if (timers.length > 0 && !progress.tracked.hasRoomFor(name))
      throw new RingfoldError('RESOURCE_EXHAUSTED', `the timer is not set: ${NO_ROOM}`);
    return succeeded(
      before,
      item,
      { state: outcome.state, cancelled: outcome.cancelled, writes, timers },
      refusalMode,
    );
  }

  /** For a failure that cannot be stored: the event stays in its lane, and holds up the position. */
  private holdUp(task: Task, stream: ConsumedStream, outcome: DeliveryFailed): void {
    const { failures } = this.parts;
    const { pacer } = this.context;
    const { name, lane, item } = task;
    const { revision, timer, attempts } = originOf(item, stream);
    item.attempts++;
    lane.losses = 0;
    const message = `${storedMessage(outcome.message)} (it holds up other customers: ${NO_ROOM})`;
    failures
      .hold({ ...name, revision, timer: timer?.name ?? '', attempts, message }, outcome.retryAfterMs)
      .then((action) => (action === 'skip' ? this.complete(task) : this.release(lane)))
      .catch(pacer.fail);
  }
}

function kindOf(name: StreamName, item: WorkItem): WorkItemKind {
  if (item.kind !== 'timer') return item.event;
  const { refusal } = item.timer;
  return refusal === undefined ? name : { ...name, refusalMode: refusal.isFinal ? 'handle' : 'report' };
}

/** Returns the consumers whose writes have led to a delivery. */
function chainBefore(item: WorkItem, { subject }: Task['delivery']): readonly string[] {
  if (item.kind !== 'timer') return chainOf(item.event);
  if (subject.kind === 'refusal' && subject.refusal.event) return chainOf(subject.refusal.event);
  return (item.timer.refusal?.origin.timer ?? item.timer).chain;
}

/** A compensation has the cause of the refused write. */
function causeBefore(item: WorkItem, { subject }: Task['delivery']): Cause | undefined {
  if (item.kind !== 'timer') return causeOfEvent(item.event);
  if (subject.kind === 'refusal' && subject.refusal.event) return causeOfEvent(subject.refusal.event);
  return item.cause;
}
