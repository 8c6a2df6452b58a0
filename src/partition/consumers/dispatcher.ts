import { accepts, type ConsumerFilter } from '../../core/consumer-filter.js';
import type { Delivery, DeliveryDone, DeliveryFailed } from '../../core/consumers.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { ConsumedStream } from '../../core/stream/consumed-stream.js';
import type { StreamName } from './consumed-streams.js';
import type { ConsumptionOptions } from './consumption-options.js';
import { type DueWorkOptions, findDue, timerBefore } from './due-work.js';
import { chainOf, effectsOf } from './effects.js';
import type { FailedEvents } from './failed-events.js';
import { type Lane, Lanes, type WorkItemKind } from './lanes.js';
import {
  dropped,
  failed,
  isPlain,
  isSettled,
  keyOf,
  originOf,
  storedMessage,
  subjectOf,
  succeeded,
  type WorkItem,
} from './stream-progress.js';
import { TRACKED_STREAMS_MAX } from './tracked-streams.js';
import type { Place } from './window.js';

export interface DispatcherOptions extends ConsumptionOptions, DueWorkOptions {
  troubles: FailedEvents;
  /** The consumer's filter in this partition: it covers those of all processes. */
  filter: () => ConsumerFilter;
  /** The position may pass the event. */
  pass: (place: Place) => void;
  /** Something may be due, or there may be room for it. */
  wake: () => void;
  /** @throws why the partition is not served any more */
  checkServing: () => void;
  fail: (thrown: unknown) => void;
}

/** A piece that somebody works on. */
export interface Task {
  readonly delivery: Omit<Delivery, 'id'>;
  readonly name: StreamName;
  readonly lane: Lane;
  readonly item: WorkItem;
  readonly beganAtIndex: number;
}

const NO_ROOM = `${TRACKED_STREAMS_MAX} streams of the partition have timers or failed events, the most there may be`;

/** Hands out events and timers, each customer's one after the other and each stream's by time, and keeps what they lead to. */
export class Dispatcher {
  private readonly options: DispatcherOptions;
  private readonly lanes = new Lanes();

  constructor(options: DispatcherOptions) {
    this.options = options;
  }

  /** When `addDue` has something to do. */
  get dueAtMs(): number {
    return this.lanes.hasRoomForDue ? this.options.ledger.tracked.dueAtMs : Number.POSITIVE_INFINITY;
  }

  addEvent(event: RecordedEvent, place: Place): void {
    this.lanes.add(event.customerId, { kind: 'event', event, place, attempts: 0 });
  }

  addDue(): void {
    const { ledger, clock, onReady } = this.options;
    for (const nowMs = clock.nowMs(); this.dueAtMs <= nowMs; ) {
      const { customerId, aggregateType } = ledger.tracked.takeDue(nowMs)!;
      this.lanes.add(customerId, { kind: 'due', aggregateType });
      onReady();
    }
  }

  /** Other processes run now, so pieces that were reserved for some are offered to all. */
  reconsider(): void {
    this.lanes.unreserve();
    this.options.onReady();
  }

  /** The next task for a process with this filter, of a customer that nobody is busy with. */
  next(mayBeSuspect: boolean, filter: ConsumerFilter): Task | undefined {
    for (;;) {
      const lane = this.lanes.take(mayBeSuspect, (sort) => this.isAskedFor(sort, filter));
      if (lane === undefined) return undefined;
      const task = this.begin(lane, filter);
      if (task !== undefined) return task;
    }
  }

  /** Whoever had it is gone. @param isLost without a word: it may be the event that ends whoever gets it */
  giveBack({ lane, item }: Task, isLost: boolean): void {
    if (isLost) {
      item.attempts++;
      lane.losses++;
    }
    this.release(lane);
  }

  /** Resolves when what the event leads to is decided for good. @throws what is wrong with it, UNAVAILABLE */
  async finish(task: Task, outcome: DeliveryDone | DeliveryFailed): Promise<void> {
    const { ledger, clock, checkServing } = this.options;
    checkServing();
    const { name, item } = task;
    if (item.kind === 'event' && isPlain(outcome)) return this.complete(task);
    const before = ledger.get(name);
    if (outcome.kind === 'done') return await this.keep(task, this.afterSuccess(before, task, outcome));
    // An operator has skipped it during the attempt.
    if (isSettled(item, before)) return this.complete(task);
    if (!ledger.tracked.hasRoomFor(name)) return this.holdUp(task, before, outcome);
    await this.keep(task, failed(before, item, outcome, clock.nowMs()));
  }

  /** Undefined: there is nothing for anybody to do now. */
  private begin(lane: Lane, filter: ConsumerFilter): Task | undefined {
    const { ledger, outbox, settings, digest, appliedIndex, fail, clock, isWanted, onReady } = this.options;
    const { customerId } = lane;
    for (let item = lane.items[0]; item !== undefined; item = lane.items[0]) {
      const name = { customerId, aggregateType: ('event' in item ? item.event : item).aggregateType };
      const stream = ledger.get(name);
      if (stream.writes.length > 0 || item.kind === 'due') {
        const prepared = stream.writes.length > 0 ? outbox.flush(name) : this.replaceDue(lane, name);
        prepared.then(() => this.release(lane), fail);
        return undefined;
      }
      if (isSettled(item, stream) || this.isRemoved(item)) {
        this.advance(lane, name, item);
        continue;
      }
      if (item.kind !== 'timer' && !isWanted(item.event)) {
        if (item.kind === 'again') void ledger.change(name, dropped(stream, item, clock.nowMs()));
        this.advance(lane, name, item);
        continue;
      }
      const timer = lane.losses === 0 ? timerBefore(item, stream, clock.nowMs()) : undefined;
      if (timer !== undefined) {
        this.lanes.putFirst(lane, timer);
        continue;
      }
      const sort = item.kind === 'timer' ? name : item.event;
      if (!this.isAskedFor(sort, filter)) {
        this.lanes.reserve(lane, sort);
        onReady();
        return undefined;
      }
      const delivery = {
        key: keyOf(settings.name, item, digest),
        attempt: item.attempts + 1,
        losses: lane.losses,
        state: stream.state,
        subject: subjectOf(customerId, item),
      };
      return { delivery, name, lane, item, beganAtIndex: appliedIndex() };
    }
    this.lanes.release(lane);
    return undefined;
  }

  /** Any process gets the timers of an aggregate that the consumer has dropped. */
  private isAskedFor(sort: WorkItemKind, filter: ConsumerFilter): boolean {
    const { aggregateType, type, isImported } = sort;
    if (type !== undefined) return accepts(filter, { aggregateType, type, isImported });
    return (
      filter.aggregateTypes.includes(aggregateType) ||
      !this.options.filter().aggregateTypes.includes(aggregateType)
    );
  }

  /** Since the event was read. */
  private isRemoved(item: WorkItem): boolean {
    if (item.kind === 'timer') return false;
    const { customerId, aggregateType, revision } = item.event;
    return revision < (this.options.firstRevisionOf(customerId, aggregateType) ?? Number.POSITIVE_INFINITY);
  }

  private async replaceDue(lane: Lane, name: StreamName): Promise<void> {
    const hasQueuedEvent = () =>
      lane.items.some((item) => item.kind === 'event' && item.event.aggregateType === name.aggregateType);
    const found = await findDue(name, hasQueuedEvent, this.options);
    this.lanes.advance(lane, found);
    if (found.length === 0) this.afterDue(name);
  }

  /** A stream that was due has left the queue of times, and may have more to wait for. */
  private afterDue(name: StreamName): void {
    const { ledger, wake } = this.options;
    ledger.tracked.note(name, ledger.get(name));
    ledger.forgetLater(name);
    wake();
  }

  private advance(lane: Lane, name: StreamName, item: WorkItem): void {
    this.lanes.advance(lane);
    if (item.kind === 'event') this.options.pass(item.place);
    else this.afterDue(name);
  }

  private complete({ lane, name, item }: Task): void {
    this.advance(lane, name, item);
    this.release(lane);
  }

  private release(lane: Lane): void {
    this.lanes.release(lane);
    this.options.onReady();
  }

  /** Resolves when it is durable. */
  private async keep(task: Task, stream: ConsumedStream): Promise<void> {
    const { ledger, outbox, checkServing, fail } = this.options;
    const { name, item, beganAtIndex: derivedAtIndex } = task;
    const fate = await ledger.change(name, stream, {
      revision: originOf(item, stream).revision,
      derivedAtIndex,
    });
    checkServing();
    if (fate === 'removed') ledger.tracked.forget(name);
    const goOn = () => {
      if (item.kind === 'event') ledger.forgetLater(name, item.place);
      this.complete(task);
    };
    // The customer's next event waits for the writes. So does the position: the window bounds those under way.
    outbox.flush(name).then(goOn).catch(fail);
  }

  private afterSuccess(
    before: ConsumedStream,
    { name, item, delivery }: Task,
    outcome: DeliveryDone,
  ): ConsumedStream {
    const { settings, digest, check, clock, ledger } = this.options;
    const chain = item.kind === 'timer' ? item.timer.chain : chainOf(item.event);
    const context = { consumer: settings.name, key: delivery.key, chain, digest, nowMs: clock.nowMs() };
    const { writes: unchecked, timers } = effectsOf(outcome, context);
    const writes = unchecked.map(check);
    if (timers.length > 0 && !ledger.tracked.hasRoomFor(name))
      throw new RingfoldError('RESOURCE_EXHAUSTED', `the timer is not set: ${NO_ROOM}`);
    return succeeded(before, item, { state: outcome.state, cancelled: outcome.cancelled, writes, timers });
  }

  /** The event stays where it is, and the position with it. */
  private holdUp(task: Task, stream: ConsumedStream, outcome: DeliveryFailed): void {
    const { troubles, fail } = this.options;
    const { name, lane, item } = task;
    const { revision, timer, attempts } = originOf(item, stream);
    item.attempts++;
    lane.losses = 0;
    const message = `${storedMessage(outcome.message)} (it holds up other customers: ${NO_ROOM})`;
    troubles
      .hold({ ...name, revision, timer: timer?.name ?? '', attempts, message }, outcome.retryAfterMs)
      .then((action) => (action === 'skip' ? this.complete(task) : this.release(lane)))
      .catch(fail);
  }
}
