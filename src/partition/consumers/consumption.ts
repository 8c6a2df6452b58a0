import { areAlike, type ConsumerFilter } from '../../core/consumer-filter.js';
import type { ConsumerStart } from '../../core/consumers.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Cursor } from '../../core/stream/cursor.js';
import { messageSizeBytes } from '../read/message-size.js';
import { ConsumedStreams, type StreamName } from './consumed-streams.js';
import { checkAlike } from './consumer-checkpoints.js';
import type { ConsumptionOptions } from './consumption-options.js';
import { isDemanded } from './demand.js';
import { Dispatcher, type Task } from './dispatcher.js';
import { EventReader } from './event-reader.js';
import { FailedEvents } from './failed-events.js';
import { storedStreams } from './inventory.js';
import { Ledger } from './ledger.js';
import { Outbox } from './outbox.js';
import { Pacer } from './pacer.js';
import { SavedPosition } from './saved-position.js';
import { type Place, Window } from './window.js';

/** A log entry holds about so much of what a consumer keeps. */
const ENTRY_BYTES_MAX = 512 * 1024;
const REST_MS_MAX = 60_000;
/** Timers go by the wall clock, which may be set forward at any time. */
const REST_WITH_TIMERS_MS_MAX = 500;

const BEGINNING: Cursor = { fromIndex: 0, sentEvents: 0 };

/**
 * A consumer's way through a partition, while its replica leads: reads events for the dispatcher, and saves the position and
 * what events have led to in the partition's log. Whoever leads next goes on from there. It serves until `ended`.
 */
export class Consumption {
  /** Resolves with the reason when it does not serve any more: another one has to be begun. */
  readonly ended: Promise<RingfoldError>;
  /** Resolves when it has ended and none of its entries is under way. */
  readonly stopped: Promise<void>;
  readonly dispatcher: Dispatcher;
  readonly troubles: FailedEvents;
  private end: (reason: RingfoldError) => void = () => undefined;
  private endedBy: RingfoldError | undefined;
  private readonly options: ConsumptionOptions;
  private readonly pacer: Pacer;
  private readonly saved: SavedPosition;
  private readonly streams: ConsumedStreams;
  private readonly ledger: Ledger;
  private readonly outbox: Outbox;
  private window = new Window(BEGINNING);
  /** Undefined until the saved position is loaded. */
  private reader: EventReader | undefined;
  /** When the next event was recorded. Set only while no process runs, since the event then stays unread. */
  private unreadSinceMs: number | undefined;
  /** Every event that was recorded before this time is applied. */
  private recordedUntilMs = 0;
  /** Wait for the next entry: timers, since it moves that time, and backups. */
  private barrierWaiters: (() => void)[] = [];
  /** Everything before it is dealt with. */
  private position = BEGINNING;

  constructor(options: ConsumptionOptions, start: ConsumerStart) {
    this.options = options;
    this.pacer = new Pacer(options.clock);
    this.saved = new SavedPosition(options);
    this.streams = new ConsumedStreams({
      ...options,
      checkpointOf: (aggregateType) =>
        this.saved.records.find((one) => one.aggregateType === aggregateType)?.number,
    });
    const { wake } = this.pacer;
    this.ledger = new Ledger(this.streams, options.appliedIndex, wake);
    this.troubles = new FailedEvents(this.ledger, options.clock);
    const { ledger, troubles, checkServing, pass, fail } = this;
    const parts = { ...options, ledger, troubles, checkServing };
    this.outbox = new Outbox(parts);
    this.dispatcher = new Dispatcher({
      ...{ ...parts, outbox: this.outbox, pass, wake, fail },
      filter: () => this.filter,
      isWanted: (event) => isDemanded(options.demand(), this.filter, event),
      whenRecordedUntil: (timeMs) => this.whenRecordedUntil(timeMs),
      firstUnread: (name, fromRevision) => this.reader!.firstUnread(name, fromRevision),
    });
    this.ended = new Promise((resolve) => {
      this.end = resolve;
    });
    this.stopped = this.run(start).catch(fail);
  }

  get isEnded(): boolean {
    return this.endedBy !== undefined;
  }

  get filter(): ConsumerFilter {
    return (this.reader ?? this.saved).filter;
  }

  get appendsBehind(): number {
    const { fromIndex, scan } = this.position;
    const { appliedIndex, countAfter } = this.options;
    // What is further back is not counted one by one.
    const known = scan === undefined ? countAfter(fromIndex) : undefined;
    return known ?? Math.max(0, appliedIndex() - fromIndex);
  }

  get behindMs(): number {
    const oldest = this.window.oldestRecordedAtMs ?? this.unreadSinceMs;
    return oldest === undefined ? 0 : Math.max(0, this.options.clock.nowMs() - oldest);
  }

  /** Call it when the demand has changed. The filter changes in place, so that no delivery under way is repeated. */
  adapt(): void {
    const { reader } = this;
    if (reader === undefined || this.isEnded) return;
    try {
      const { demand, canChangeFilter, settings } = this.options;
      reader.adapt(demand());
      // Processes that started together may have begun the partitions with different filters.
      if (!canChangeFilter()) checkAlike({ ...reader.filter, name: settings.name }, this.saved.filter);
    } catch (thrown) {
      this.fail(thrown);
      return;
    }
    this.position = this.window.position(reader.cursor);
    this.unreadSinceMs = undefined;
    this.dispatcher.reconsider();
    this.pacer.wake();
  }

  /** As the dispatcher's. A row that cannot be read ends this partition's service, and not the process that asks. */
  next(mayBeSuspect: boolean, filter: ConsumerFilter): Task | undefined {
    try {
      return this.isEnded ? undefined : this.dispatcher.next(mayBeSuspect, filter);
    } catch (thrown) {
      this.fail(thrown);
      return undefined;
    }
  }

  /** What was handed out is not wanted any more. Idempotent. */
  close(reason = new RingfoldError('UNAVAILABLE', 'another node leads the partition by now')): void {
    if (this.isEnded) return;
    this.endedBy = reason;
    this.streams.close();
    this.troubles.close();
    this.reader?.close();
    for (const resolve of this.barrierWaiters) resolve();
    this.pacer.wake();
    this.end(reason);
  }

  private async run(start: ConsumerStart): Promise<void> {
    this.position = await this.saved.load(start);
    this.checkServing();
    this.window = new Window(this.position);
    const reader = new EventReader(this.options, this.saved.filter, this.position);
    this.reader = reader;
    this.adapt();
    const stopFollowing = this.options.follow(this.pacer.wake);
    const stopSaving = this.options.holds.onHold(() => this.savePosition().catch(this.fail));
    this.resumeAll().catch(this.fail);
    try {
      while (!this.isEnded) {
        await this.round(reader);
        await this.pacer.nextRound(this.restMs);
      }
    } finally {
      stopFollowing();
      stopSaving();
      reader.close();
    }
  }

  private async round(reader: EventReader): Promise<void> {
    // After a split, rows of the customers who have left could never be written.
    reader.checkRange();
    if (this.wantsMoreOf(reader)) await reader.read(this.admit);
    this.checkServing();
    this.dispatcher.addDue();
    this.position = this.window.position(reader.cursor);
    this.ledger.forgetPassed(this.position);
    if (this.isToSave) await this.save();
    if (this.streams.hasChanges || this.wantsMoreOf(reader)) this.pacer.wake();
  }

  private get isToSave(): boolean {
    const { streams, saved, barrierWaiters } = this;
    return (
      streams.hasChanges ||
      barrierWaiters.length > 0 ||
      saved.dueInMs(this.position) <= 0 ||
      !areAlike(this.filter, saved.filter)
    );
  }

  private async save(): Promise<void> {
    const waiters = this.barrierWaiters.length;
    const proposedAtMs = this.options.clock.nowMs();
    const { totals, derivedAtIndex } = this.streams.take(ENTRY_BYTES_MAX);
    await this.saved.save(this.position, this.filter, totals, derivedAtIndex);
    this.streams.written();
    this.recordedUntilMs = proposedAtMs;
    for (const resolve of this.barrierWaiters.splice(0, waiters)) resolve();
  }

  /**
   * An event gets its time when it is proposed, and may take long to commit. An entry that is proposed later is applied
   * later, so saving the position serves as a barrier. The result is below `timeMs` only if the clock was set back.
   */
  private async whenRecordedUntil(timeMs: number): Promise<number> {
    this.checkServing();
    if (this.recordedUntilMs < timeMs) {
      this.pacer.wake();
      await new Promise<void>((resolve) => this.barrierWaiters.push(resolve));
      this.checkServing();
    }
    return this.recordedUntilMs;
  }

  /** Positions are saved at intervals. A backup must not miss the last one, or its restore repeats those events. */
  private async savePosition(): Promise<void> {
    if (this.isEnded) return;
    const written = this.window.doneAhead.flatMap((place) => this.recordDone(place) ?? []);
    if (written.length === 0 && !this.saved.isOutdated) return;
    this.pacer.wake();
    await Promise.all([...written, new Promise<void>((resolve) => this.barrierWaiters.push(resolve))]);
  }

  /** An event that has led to nothing leaves no row, and the position cannot say that it is done before earlier ones. */
  private recordDone(place: Place): Promise<unknown> | undefined {
    const { customerId, aggregateType, revision } = place.event;
    const name = { customerId, aggregateType };
    const isRemoved =
      revision < (this.options.firstRevisionOf(customerId, aggregateType) ?? Number.POSITIVE_INFINITY);
    const stream = this.ledger.get(name);
    if (isRemoved || stream.waiting !== undefined || revision < stream.nextRevision) return undefined;
    const written = this.ledger.change(name, { ...stream, nextRevision: revision + 1 });
    this.ledger.forgetLater(name, place);
    return written;
  }

  private get restMs(): number {
    const dueInMs = this.dispatcher.dueAtMs - this.options.clock.nowMs();
    const restMsMax = Number.isFinite(dueInMs) ? REST_WITH_TIMERS_MS_MAX : REST_MS_MAX;
    return Math.min(dueInMs, this.saved.dueInMs(this.position), restMsMax);
  }

  private get hasTakers(): boolean {
    return this.options.demand().filters.length > 0;
  }

  /** Without a process, it reads only as far as the first event that waits: that one tells the lag. */
  private wantsMoreOf(reader: EventReader): boolean {
    const hasRoom = this.hasTakers
      ? !this.window.isFull
      : this.window.isEmpty && this.unreadSinceMs === undefined;
    return hasRoom && reader.isBehind;
  }

  /** Without a process the event stays unread: the next process may ask for more types, and get them in order. */
  private readonly admit = (event: RecordedEvent, after: Cursor): boolean => {
    const isHistory = this.saved.isBeforeBeginning(event.recordedAtMs, after);
    if (!isHistory && !this.hasTakers) {
      this.unreadSinceMs = event.recordedAtMs;
      return false;
    }
    const place = this.window.add(after, event, messageSizeBytes(event));
    if (isHistory) this.pass(place);
    else {
      this.dispatcher.addEvent(event, place);
      this.options.onReady();
    }
    return true;
  };

  /** Takes up what earlier leaders have left to be done. */
  private async resumeAll(): Promise<void> {
    for await (const { name, hasLeft } of storedStreams(this.options, this.saved.records)) {
      if (this.isEnded) return;
      if (hasLeft) void this.ledger.change(name, undefined);
      else if (!this.streams.isChanging(name)) this.resume(name);
    }
    this.pacer.wake();
  }

  private resume(name: StreamName): void {
    const { ledger } = this;
    const stream = ledger.get(name);
    ledger.tracked.note(name, stream);
    if (stream.writes.length > 0)
      this.outbox
        .flush(name)
        .then(() => ledger.forgetLater(name))
        .catch(this.fail);
    else if (stream.state.length === 0) ledger.forgetLater(name);
  }

  private readonly pass = (place: Place): void => {
    place.isDone = true;
    this.saved.markFinished();
    this.pacer.wake();
  };

  private readonly checkServing = (): void => {
    if (this.endedBy !== undefined) throw this.endedBy;
  };

  private readonly fail = (thrown: unknown): void => this.close(RingfoldError.from(thrown));
}
