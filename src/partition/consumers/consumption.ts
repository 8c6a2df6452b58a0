import type { ConsumerStart } from '../../core/consumers.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import { decodeKey } from '../../core/model/ordered-key.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { Feed } from '../feed.js';
import { parseKeeperKey } from '../keys.js';
import { messageSizeBytes } from '../message-size.js';
import { RowCursor } from '../row-cursor.js';
import { ConsumedStreams, type StreamName } from './consumed-streams.js';
import type { ConsumptionOptions } from './consumption-options.js';
import { Dispatcher, type Task } from './dispatcher.js';
import { Ledger } from './ledger.js';
import { Outbox } from './outbox.js';
import { Pacer } from './pacer.js';
import { SavedPosition } from './saved-position.js';
import { Troubles } from './troubles.js';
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
  readonly troubles: Troubles;
  private end: (reason: RingfoldError) => void = () => undefined;
  private endedBy: RingfoldError | undefined;
  private readonly options: ConsumptionOptions;
  private readonly pacer: Pacer;
  private readonly saved: SavedPosition;
  private readonly streams: ConsumedStreams;
  private readonly ledger: Ledger;
  private readonly outbox: Outbox;
  private window = new Window(BEGINNING);
  /** After each event of the feed's latest step. */
  private readonly cursors: Cursor[] = [];
  private feed: Feed | undefined;
  /** Everything before it is dealt with. */
  private position = BEGINNING;

  constructor(options: ConsumptionOptions, start: ConsumerStart) {
    this.options = options;
    this.pacer = new Pacer(options.clock);
    this.saved = new SavedPosition(options);
    this.streams = new ConsumedStreams({
      ...options,
      keeperOf: (aggregateType) =>
        this.saved.records.find((one) => one.aggregateType === aggregateType)?.number,
    });
    const { wake } = this.pacer;
    this.ledger = new Ledger(this.streams, options.appliedIndex, wake);
    this.troubles = new Troubles(this.ledger, options.clock);
    const { ledger, troubles, checkServing, pass, fail } = this;
    const parts = { ...options, ledger, troubles, checkServing };
    this.outbox = new Outbox(parts);
    this.dispatcher = new Dispatcher({ ...parts, outbox: this.outbox, pass, wake, fail });
    this.ended = new Promise((resolve) => {
      this.end = resolve;
    });
    this.stopped = this.run(start).catch(fail);
  }

  get isEnded(): boolean {
    return this.endedBy !== undefined;
  }

  get appendsBehind(): number {
    const { fromIndex, scan } = this.position;
    const { appliedIndex, countAfter } = this.options;
    // What is further back is not counted one by one.
    const known = scan === undefined ? countAfter(fromIndex) : undefined;
    return known ?? Math.max(0, appliedIndex() - fromIndex);
  }

  get behindMs(): number {
    const oldest = this.window.oldestRecordedAtMs;
    return oldest === undefined ? 0 : Math.max(0, this.options.clock.nowMs() - oldest);
  }

  /** There may be somebody who takes events. */
  look(): void {
    this.pacer.wake();
  }

  /** As the dispatcher's. A row that cannot be read ends this partition's service, and not the process that asks. */
  next(mayBeSuspect: boolean): Task | undefined {
    try {
      return this.isEnded ? undefined : this.dispatcher.next(mayBeSuspect);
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
    this.feed?.close();
    this.pacer.wake();
    this.end(reason);
  }

  private async run(start: ConsumerStart): Promise<void> {
    this.position = await this.saved.load(start);
    this.checkServing();
    this.window = new Window(this.position);
    const { aggregateTypes, eventTypes } = this.options.settings;
    const filter = { aggregateTypes: new Set(aggregateTypes), eventTypes: new Set(eventTypes) };
    const feed = this.options.feed(filter, this.position, (after) => this.cursors.push(after));
    this.feed = feed;
    const stopFollowing = this.options.follow(this.pacer.wake);
    this.resumeAll().catch(this.fail);
    try {
      while (!this.isEnded) {
        await this.round(feed);
        await this.pacer.nextRound(this.restMs);
      }
    } finally {
      stopFollowing();
      feed.close();
    }
  }

  private async round(feed: Feed): Promise<void> {
    // After a split, rows of the customers who have left could never be written.
    feed.checkRange();
    if (this.wantsMoreOf(feed)) await this.read(feed);
    this.checkServing();
    this.dispatcher.addDue();
    this.position = this.window.position(feed.cursor);
    this.ledger.forgetPassed(this.position);
    if (this.streams.hasChanges || this.saved.dueInMs(this.position) <= 0) {
      const { totals, derivedAtIndex } = this.streams.take(ENTRY_BYTES_MAX);
      await this.saved.save(this.position, totals, derivedAtIndex);
      this.streams.written();
    }
    if (this.streams.hasChanges || this.wantsMoreOf(feed)) this.pacer.wake();
  }

  private get restMs(): number {
    const dueInMs = this.dispatcher.dueAtMs - this.options.clock.nowMs();
    const restMsMax = Number.isFinite(dueInMs) ? REST_WITH_TIMERS_MS_MAX : REST_MS_MAX;
    return Math.min(dueInMs, this.saved.dueInMs(this.position), restMsMax);
  }

  /** Without a process, it reads only as far as the first event that waits: that one tells the lag. */
  private wantsMoreOf(feed: Feed): boolean {
    const hasRoom = this.options.hasTakers() ? !this.window.isFull : this.window.isEmpty;
    return hasRoom && feed.isBehind;
  }

  private async read(feed: Feed): Promise<void> {
    this.cursors.length = 0;
    const { events } = await feed.step();
    for (const [at, { event }] of events.entries()) {
      const place = this.window.add(this.cursors[at]!, event.recordedAtMs, messageSizeBytes(event));
      if (this.saved.isBeforeBeginning(event.recordedAtMs, place.cursor)) this.pass(place);
      else this.dispatcher.addEvent(event, place);
    }
    if (events.length > 0) this.options.onReady();
  }

  /** Takes up what earlier leaders have left to be done. */
  private async resumeAll(): Promise<void> {
    const { storage, keys } = this.options;
    for (const { number, aggregateType } of this.saved.records) {
      const range = { start: keys.ofKeeper('total', number), end: keys.ofKeeper('total', number + 1) };
      const rows = new RowCursor(storage, range);
      for (let row = await rows.next(); row !== undefined && !this.isEnded; row = await rows.next()) {
        const name = { customerId: String(decodeKey(parseKeeperKey(row.key).rest).key), aggregateType };
        // Of those who have left with a split nothing is needed here.
        if (!keys.has(customerHash('', name.customerId))) void this.ledger.change(name, undefined);
        else if (!this.streams.isChanging(name)) this.resume(name);
      }
    }
    this.pacer.wake();
  }

  private resume(name: StreamName): void {
    const { ledger } = this;
    const stream = ledger.get(name);
    ledger.noted.note(name, stream);
    if (stream.writes.length > 0)
      this.outbox
        .flush(name)
        .then(() => ledger.forgetLater(name))
        .catch(this.fail);
    else if (stream.state.length === 0) ledger.forgetLater(name);
  }

  private readonly pass = (place: Place): void => {
    place.isDone = true;
    this.saved.noteFinished();
    this.pacer.wake();
  };

  private readonly checkServing = (): void => {
    if (this.endedBy !== undefined) throw this.endedBy;
  };

  private readonly fail = (thrown: unknown): void => this.close(RingfoldError.from(thrown));
}
