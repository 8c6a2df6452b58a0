/**
 * A partition's leader hands out its events to the processes of a consumer
 * (docs/internals/decisions/0022-leaders-hand-out-events.md). `event-reader.ts` reads them, `dispatcher.ts` delivers
 * them, and `outbox.ts` carries out the writes that handlers return. `refusals.ts` deals with the refused ones.
 *
 * - A customer has one delivery in progress at a time, and a stream's events come in order, apart from parked ones.
 * - The saved position passes an event only when it and all earlier ones are finished or recorded as failed. Delivery
 *   is therefore at least once.
 * - A handler's result is durable before its writes begin, and their append ids derive from the delivery. So they take
 *   effect once.
 * - A run without a process is not woken by appends. It stops at its first unhandled event, and `idle-watch.ts` waits for
 *   that event on its behalf. Its pending writes go on.
 */

import { type ClaimedFilter, haveSameClaims } from '../../core/consumer-filter.js';
import type { DeliveryDone, DeliveryFailed } from '../../core/consumers.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { Cancel } from '../../ports/clock.js';
import { RowNotLoaded } from '../../ports/remote-rows.js';
import { messageSizeBytes } from '../read/message-size.js';
import type { ConsumerContext } from './consumer-context.js';
import { DeliveryWindow, type Place } from './delivery-window.js';
import { Dispatcher, type OnFinished, type Task } from './dispatcher.js';
import { EventReader } from './event-reader.js';
import { FailedEvents } from './failed-events.js';
import { Outbox } from './outbox.js';
import type { Interest } from './process-filters.js';
import { ProgressTracker } from './progress-tracker.js';
import { SavedPosition } from './saved-position.js';
import { isGone, type StreamName } from './stream-reads.js';
import { StreamStateRows, storedStreams } from './stream-state-rows.js';

/** The approximate size of the rows that one log entry saves. */
const ENTRY_BYTES_MAX = 512 * 1024;
/** A remote store fetches the rows of this many streams together. */
const RESUMED_AT_ONCE = 256;
const REST_MS_MAX = 60_000;
/**
 * The longest pause while a timer or retry is pending, because the wall clock may jump forward. It also applies while
 * the window is full, because other windows make room without waking this run.
 */
const SHORT_REST_MS_MAX = 500;

const BEGINNING: Cursor = { fromIndex: 0, sentEvents: 0 };

/**
 * One run of a consumer's job. It reads events for the dispatcher, and saves the position and the handlers' results in the
 * partition's log. The next run, here or on another leader, goes on from there.
 */
export class ConsumerRun {
  readonly failures: FailedEvents;
  /** Whether the stored rows of earlier runs are loaded. Until then, `failures` may be incomplete. */
  isResumed = false;
  private readonly context: ConsumerContext;
  private readonly saved: SavedPosition;
  private readonly streams: StreamStateRows;
  private readonly progress: ProgressTracker;
  private readonly outbox: Outbox;
  private window: DeliveryWindow;
  /** The reader and the dispatcher are undefined until the saved position is loaded. */
  private reader: EventReader | undefined;
  private dispatcher: Dispatcher | undefined;
  /** When the next event was recorded. Set only while no process runs, since the event then stays unread. */
  private unreadSinceMs: number | undefined;
  /** The consumer has finished all events before this cursor. */
  private position = BEGINNING;
  /** Set while processes run, when each batch of entries wakes the run. */
  #stopFollowing: Cancel | undefined;
  /** Set while no process runs, and no applied entry has an unread event for the consumer. */
  #stopWatching: Cancel | undefined;
  /** The index before the entry that has ended the watch, until the reader has skipped to it. */
  #watchedIndex: number | undefined;

  /** @param filter is saved only if the consumer is new to the partition */
  constructor(context: ConsumerContext, filter: ClaimedFilter) {
    const { scope, pacer } = context;
    this.context = context;
    this.window = new DeliveryWindow(BEGINNING, context.environment.readAhead);
    this.saved = new SavedPosition(context, filter);
    this.streams = new StreamStateRows(scope, this.saved);
    this.progress = new ProgressTracker(scope, this.streams, pacer);
    this.failures = new FailedEvents(scope, this.progress);
    this.outbox = new Outbox(context, this.progress, this.failures);
  }

  /** Serves until the scope ends or any of its work fails, and throws the reason. */
  async run(): Promise<never> {
    const { scope, pacer, holds } = this.context;
    const { saved, progress, failures, outbox } = this;
    let stopSaving: (() => void) | undefined;
    try {
      this.position = await saved.load();
      if (scope.remote !== undefined) await this.streams.held.followRecords();
      this.window = new DeliveryWindow(this.position, this.context.environment.readAhead);
      const reader = new EventReader(this.context, saved.filter, this.position);
      const dispatcher = new Dispatcher(this.context, { saved, progress, failures, outbox, reader });
      this.reader = reader;
      this.dispatcher = dispatcher;
      this.adapt();
      stopSaving = holds.onHold(() => this.savePosition().catch(pacer.fail));
      this.resumeAll().catch(pacer.fail);
      for (pacer.check(); ; await pacer.nextRound(this.restMs(reader, dispatcher)))
        await this.round(reader, dispatcher);
    } catch (thrown) {
      pacer.fail(thrown);
      throw thrown;
    } finally {
      stopSaving?.();
      this.#stopFollowing?.();
      this.#stopWatching?.();
      this.window.close();
      this.streams.close();
      this.reader?.close();
    }
  }

  get isEnded(): boolean {
    return this.context.pacer.isEnded;
  }

  get filter(): ClaimedFilter {
    return (this.reader ?? this.saved).filter;
  }

  get appendsBehind(): number {
    if (this.#stopWatching !== undefined) return 0;
    const { fromIndex, scan } = this.position;
    const { tail, appliedIndex } = this.context.scope;
    // If the position is older than the tail, estimate the appends by the number of log entries.
    const known = scan === undefined ? tail.countAfter(fromIndex) : undefined;
    return known ?? Math.max(0, appliedIndex - fromIndex);
  }

  get behindMs(): number {
    const oldest = this.window.oldestRecordedAtMs ?? this.unreadSinceMs;
    return oldest === undefined ? 0 : Math.max(0, this.context.scope.clock.nowMs() - oldest);
  }

  /** Call it when the demand has changed. The filter changes in place, so that no delivery in progress is repeated. */
  adapt(): void {
    const { reader, dispatcher } = this;
    const { consumer, pacer } = this.context;
    if (reader === undefined || this.isEnded) return;
    try {
      this.#endWatch(reader);
      reader.adapt(consumer.demand);
    } catch (thrown) {
      pacer.fail(thrown);
      return;
    }
    this.position = this.window.position(reader.cursor);
    this.unreadSinceMs = undefined;
    dispatcher!.reconsider();
    pacer.wake();
  }

  /** Gives up the events that no running process asks for. Call it once the run has resumed, and while a process runs. */
  async narrow(): Promise<void> {
    this.reader!.narrow();
    this.dispatcher!.reconsider();
    await this.saved.requestSave();
  }

  /** As `Dispatcher.next`. A failed read ends this run, not the process that asks. */
  next(mayBeSuspect: boolean, filter: Interest): Task | undefined {
    try {
      return this.isEnded ? undefined : this.dispatcher?.next(mayBeSuspect, filter);
    } catch (thrown) {
      this.context.pacer.fail(thrown);
      return undefined;
    }
  }

  /** As `Dispatcher.finish`, but it never throws. An error while this run goes on means that the outcome was refused. */
  finish(task: Task, outcome: DeliveryDone | DeliveryFailed, onFinished: OnFinished): void {
    try {
      this.dispatcher!.finish(task, outcome, onFinished);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      const { code } = error;
      // A failed read is the node's fault, and must not count as a failed attempt.
      if (code === 'STORAGE_FAILED' || code === 'STORAGE_DAMAGED' || error instanceof RowNotLoaded)
        this.context.pacer.fail(thrown);
      onFinished(error);
    }
  }

  /** Takes back the task of a process that is gone (see `Dispatcher.giveBack`). */
  giveBack(task: Task, isLost: boolean): void {
    this.dispatcher!.giveBack(task, isLost);
  }

  private async round(reader: EventReader, dispatcher: Dispatcher): Promise<void> {
    const { streams, saved } = this;
    const { scope, pacer } = this.context;
    this.#endWatch(reader);
    if (this.wantsMoreOf(reader)) await reader.read(this.admit);
    pacer.check();
    dispatcher.addDue();
    await this.progress.forgetPassed(this.window.position(reader.cursor));
    // Events may have finished during that wait, and a save counts all of them as saved.
    this.position = this.window.position(reader.cursor);
    if (
      streams.hasChanges ||
      saved.dueInMs(this.position) <= 0 ||
      !haveSameClaims(reader.filter, saved.filter)
    ) {
      const { totals, derivedAtIndex } = streams.take(ENTRY_BYTES_MAX);
      await saved.save(this.position, reader.filter, totals, derivedAtIndex);
      if (scope.remote !== undefined) await streams.held.followRecords();
      streams.written();
    }
    this.#listen(reader);
    if (streams.hasChanges || this.wantsMoreOf(reader)) pacer.wake();
  }

  /** Chooses which new entries wake the run: all, the first with an event for it, or none. */
  #listen(reader: EventReader): void {
    const { scope, pacer, idle } = this.context;
    if (this.hasProcesses) {
      this.#stopFollowing ??= scope.follow(pacer.wake);
      return;
    }
    this.#stopFollowing?.();
    this.#stopFollowing = undefined;
    if (!this.#hasRoom || reader.isBehind) return;
    this.#stopWatching = idle.watch(reader.filter, (passedIndex) => {
      this.#stopWatching = undefined;
      this.#watchedIndex = passedIndex;
      pacer.wake();
    });
  }

  /** Moves the reader past the entries that the watch has checked. */
  #endWatch(reader: EventReader): void {
    const { scope, idle } = this.context;
    // The poll ends the watch if it finds an event.
    if (this.#stopWatching !== undefined) idle.poll();
    const passedIndex = this.#stopWatching === undefined ? this.#watchedIndex : scope.appliedIndex;
    this.#stopWatching?.();
    this.#stopWatching = undefined;
    this.#watchedIndex = undefined;
    if (passedIndex !== undefined) reader.skipTo(passedIndex);
  }

  /**
   * Saves the position for a backup, ahead of the regular interval. Otherwise a restore would repeat the events that
   * were finished since the last save.
   */
  private async savePosition(): Promise<void> {
    if (this.isEnded) return;
    const written = this.window.doneAhead.map((place) =>
      this.progress.held.during(place.event, () => this.recordDone(place)),
    );
    if (written.length > 0 || this.saved.isOutdated)
      await Promise.all([...written, this.saved.requestSave()]);
  }

  /**
   * Marks an event as finished in its stream's row. Nothing else records that, if the event had no effects and an
   * earlier event still holds up the position.
   */
  private recordDone(place: Place): Promise<unknown> | undefined {
    const { customerId, aggregateType, revision } = place.event;
    const name = { customerId, aggregateType };
    const stream = this.progress.get(name);
    if (
      isGone(this.context.scope, name, revision) ||
      stream.waiting !== undefined ||
      revision < stream.nextRevision
    )
      return undefined;
    const written = new Promise((resolve) =>
      this.progress.change(name, { ...stream, nextRevision: revision + 1 }, resolve),
    );
    this.progress.forgetLater(name, place);
    return written;
  }

  private restMs({ isBehind }: EventReader, { dueAtMs }: Dispatcher): number {
    // Timers and retries wait for a process, whose arrival wakes the run.
    const dueInMs = this.hasProcesses ? dueAtMs - this.context.scope.clock.nowMs() : Number.POSITIVE_INFINITY;
    const isPending = Number.isFinite(dueInMs) || (this.hasProcesses && isBehind);
    const restMsMax = isPending ? SHORT_REST_MS_MAX : REST_MS_MAX;
    return Math.min(dueInMs, this.saved.dueInMs(this.position), restMsMax);
  }

  private get hasProcesses(): boolean {
    return this.context.consumer.demand.filters.length > 0;
  }

  /**
   * Whether to read more events. While no process runs, reading stops at the first waiting event, whose age gives the
   * consumer's lag.
   */
  get #hasRoom(): boolean {
    return this.hasProcesses ? !this.window.isFull : this.window.isEmpty && this.unreadSinceMs === undefined;
  }

  private wantsMoreOf(reader: EventReader): boolean {
    return this.#hasRoom && reader.isBehind;
  }

  /**
   * Adds an event to the window. While no process runs, returns false to leave the event unread: the next process may
   * ask for more event types, and must get them in order.
   */
  private readonly admit = (event: RecordedEvent, after: Cursor): boolean => {
    const isHistory = this.saved.isBeforeBeginning(event.recordedAtMs, after);
    if (!isHistory && !this.hasProcesses) {
      this.unreadSinceMs = event.recordedAtMs;
      return false;
    }
    const place = this.window.add(after, event, messageSizeBytes(event));
    if (isHistory) this.saved.markFinished(place);
    else this.dispatcher!.addEvent(event, place);
    return true;
  };

  /** Takes up the timers, retries and writes that earlier runs have left. */
  private async resumeAll(): Promise<void> {
    const { scope, pacer } = this.context;
    let resuming: Promise<void>[] = [];
    for await (const { name, hasMoved } of storedStreams(scope, this.saved.records)) {
      const resume = () => {
        if (hasMoved) this.progress.change(name, undefined);
        else if (!this.streams.isChanging(name)) this.resume(name);
      };
      resuming.push(this.progress.held.during(name, resume).catch(pacer.fail));
      if (resuming.length < RESUMED_AT_ONCE) continue;
      await Promise.all(resuming);
      resuming = [];
    }
    await Promise.all(resuming);
    this.isResumed = true;
    pacer.wake();
  }

  private resume(name: StreamName): void {
    const { progress } = this;
    const stream = progress.get(name);
    progress.tracked.update(name, stream);
    if (stream.writes.length > 0)
      progress.held
        .during(name, () => this.outbox.flush(name).then(() => progress.forgetLater(name)))
        .catch(this.context.pacer.fail);
    else if (stream.state.length === 0) progress.forgetLater(name);
  }
}
