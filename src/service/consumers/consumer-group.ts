import type { ConsumerProgress } from '../../core/cluster-admin.js';
import { areAlike, type ConsumerFilter, joinFilters } from '../../core/consumer-filter.js';
import type {
  ConsumerSettings,
  ConsumerStart,
  ConsumerView,
  Delivery,
  FinishedDelivery,
  FinishRequest,
  TakeRequest,
} from '../../core/consumers.js';
import { NO_EFFECTS } from '../../core/consumers.js';
import type { CallContext, WriteRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { messageForLog } from '../../core/model/failure-for-log.js';
import type { Consumption } from '../../partition/consumers/consumption.js';
import type { Task } from '../../partition/consumers/dispatcher.js';
import { isSuspect } from '../../partition/consumers/lanes.js';
import { startTimeMs } from '../../partition/consumers/saved-position.js';
import type { Partition } from '../../partition/partition.js';
import { messageSizeBytes } from '../../partition/read/message-size.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import { ProcessFilters } from './process-filters.js';

export interface ConsumerGroupOptions {
  clock: Clock;
  logger: Logger;
  write: (write: WriteRequest) => Promise<void>;
}

/** @limit consumer Silence of a consumer's process. Its events go to other processes. */
const SILENCE_MS_MAX = 4_000;
/** After a call that was cut off: the process may have ended. */
const SILENCE_AFTER_CUT_MS_MAX = 1_000;
const WAIT_MS_MAX = 2_000;
const GATHER_MS = 2;
/** Deliveries in one answer have about so much. */
const ANSWER_BYTES_MAX = 1024 * 1024;
/** Callers are told why a partition is not served, for so long. */
const FAILURE_LOG_INTERVAL_MS = 2_000;
const WARNING_INTERVAL_MS = 60_000;
/** @limit consumer Processes per consumer. Further processes wait until others have exited. */
const SESSIONS_MAX = 1000;
const ENDED_SESSIONS_MAX = 1000;

interface HeldTask {
  readonly task: Task;
  readonly consumption: Consumption;
}

/** A process of the consumer. */
interface Session {
  readonly filter: ConsumerFilter;
  readonly held: Map<number, HeldTask>;
  lastId: number;
  /** The last delivery that was suspected of ending processes. */
  suspectId: number | undefined;
  capacity: number;
  /** When it is taken for dead unless it says something. */
  endsAtMs: number;
  /** Ends the waiting of its call: there may be something, or a later call has come. */
  wake: (() => void) | undefined;
}

/** The processes of one consumer that take events of the partitions that this node leads. */
export class ConsumerGroup {
  /** As the group was first asked for. Its processes may have other filters since. */
  readonly settings: ConsumerSettings;
  readonly filters: ProcessFilters;
  private readonly options: ConsumerGroupOptions;
  private readonly sessions = new Map<string, Session>();
  /** Their last ids, oldest first. A late call may bring one back, and its old results must not fit new deliveries. */
  private readonly endedSessions = new Map<string, number>();
  private readonly consumptions = new Map<Partition, Consumption>();
  private start: ConsumerStart = { kind: 'now', beganAgoMs: 0 };
  private startLoggedAtMs = 0;
  private failure: { error: RingfoldError; atMs: number } | undefined;
  private warnedAtMs = Number.NEGATIVE_INFINITY;
  /** Counts through the partitions, so that each gets its share of the processes. */
  private turn = 0;
  private isWakingUp = false;
  private isGathering = false;

  constructor(settings: ConsumerSettings, options: ConsumerGroupOptions) {
    this.settings = settings;
    this.options = options;
    this.filters = new ProcessFilters(options.clock, () => {
      for (const consumption of this.consumptions.values()) consumption.adapt();
    });
  }

  get isIdle(): boolean {
    return this.sessions.size + this.consumptions.size === 0;
  }

  get sessionCount(): number {
    return this.sessions.size;
  }

  /** Serves these partitions and no others. */
  serve(partitions: ReadonlySet<Partition>): void {
    this.endSilent();
    this.filters.poll();
    for (const [partition, consumption] of this.consumptions)
      if (!partitions.has(partition)) consumption.close();
    for (const partition of partitions)
      if (!this.consumptions.has(partition) && (this.sessions.size > 0 || this.recordedIn(partition)))
        this.open(partition);
  }

  async take(request: TakeRequest, context: CallContext): Promise<readonly Delivery[]> {
    const { clock } = this.options;
    if (this.sessions.size === 0) {
      this.start = request.start;
      this.startLoggedAtMs = clock.monotonicMs();
    }
    const session = this.sessionOf(request);
    endCall(session);
    session.endsAtMs = clock.monotonicMs() + SILENCE_MS_MAX;
    const untilMs = Math.min(context.deadlineMs, clock.monotonicMs() + Math.min(request.waitMs, WAIT_MS_MAX));
    session.capacity = Math.min(request.capacity, LIMITS.consumerCapacityMax);
    for (const id of request.doneIds) finishUnanswered(session, id);
    // An answer may have been lost on its way.
    const missed = [...session.held].filter(([id]) => id > request.receivedId);
    if (missed.length > 0) return missed.map(([id, { task }]) => ({ id, ...task.delivery }));
    for (;;) {
      this.throwFailure();
      if (context.signal?.aborted) {
        session.endsAtMs = clock.monotonicMs() + SILENCE_AFTER_CUT_MS_MAX;
        return [];
      }
      const deliveries = this.handOut(session);
      if (deliveries.length > 0) {
        // Sessions are woken in the order of the map: without this, the oldest would get all of a light load.
        this.sessions.delete(request.sessionId);
        this.sessions.set(request.sessionId, session);
        return deliveries;
      }
      const leftMs = untilMs - clock.monotonicMs();
      if (leftMs <= 0) return [];
      const isLatest = await this.news(session, leftMs, context.signal);
      if (!isLatest || this.sessions.get(request.sessionId) !== session) return [];
    }
  }

  /** One each, in order. */
  async finish({
    sessionId,
    deliveries,
  }: Pick<FinishRequest, 'sessionId' | 'deliveries'>): Promise<(RingfoldError | undefined)[]> {
    const session = this.sessions.get(sessionId);
    if (session !== undefined) session.endsAtMs = this.options.clock.monotonicMs() + SILENCE_MS_MAX;
    return await Promise.all(deliveries.map((delivery) => this.finishOne(session, sessionId, delivery)));
  }

  get progress(): ConsumerProgress {
    const all = [...this.consumptions.values()];
    const sum = (counts: readonly number[]) => counts.reduce((total, count) => total + count, 0);
    const troubles = all.map((one) => one.troubles.counts);
    return {
      name: this.settings.name,
      processes: this.sessions.size,
      appendsBehind: sum(all.map(({ appendsBehind }) => appendsBehind)),
      behindMs: Math.max(0, ...all.map(({ behindMs }) => behindMs)),
      waitingCount: sum(troubles.map(({ waitingCount }) => waitingCount)),
      parkedCount: sum(troubles.map(({ parkedCount }) => parkedCount)),
    };
  }

  view(limit: number): ConsumerView {
    const all = [...this.consumptions.values()];
    const events: ConsumerView['events'][number][] = [];
    for (const consumption of all)
      for (const event of consumption.troubles.events()) {
        if (events.length >= limit) break;
        events.push(event);
      }
    const { processes: sessions, ...progress } = this.progress;
    const filter = joinFilters(all.length === 0 ? [this.settings] : all.map((one) => one.filter));
    return { ...progress, ...filter, sessions, events };
  }

  /** How many events it concerned. */
  async resolve(action: 'retry' | 'skip', customerId: string | undefined): Promise<number> {
    const counts = await Promise.all(
      [...this.consumptions.values()].map((one) => one.troubles.resolve(action, customerId)),
    );
    return counts.reduce((sum, count) => sum + count, 0);
  }

  /** Resolves when none of its entries is under way any more. Never rejects. */
  async close(): Promise<void> {
    const consumptions = [...this.consumptions.values()];
    for (const consumption of consumptions) consumption.close();
    for (const sessionId of this.sessions.keys()) this.leave(sessionId);
    await Promise.all(consumptions.map(({ stopped }) => stopped));
  }

  leave(sessionId: string): void {
    const session = this.sessions.get(sessionId);
    if (session !== undefined) this.end(sessionId, session, false);
  }

  private recordedIn(partition: Partition): ConsumerSettings | undefined {
    return partition.consumers.settings.find(({ name }) => name === this.settings.name);
  }

  private open(partition: Partition): void {
    const { clock, write } = this.options;
    const { start } = this;
    const agoMs = clock.monotonicMs() - this.startLoggedAtMs;
    const from = start.kind === 'now' ? { ...start, beganAgoMs: start.beganAgoMs + agoMs } : start;
    const { filters } = this.filters.demand;
    const { name } = this.settings;
    const settings = filters.length > 0 ? { name, ...joinFilters(filters) } : this.recordedIn(partition)!;
    try {
      const consumption = partition.consumers.consume(settings, from, {
        write,
        demand: () => this.filters.demand,
        onReady: () => this.wakeSoon(),
      });
      this.consumptions.set(partition, consumption);
      void consumption.ended.then((reason) => {
        if (this.consumptions.get(partition) === consumption) this.consumptions.delete(partition);
        if (reason.code === 'INVALID_ARGUMENT') this.refuse(reason);
        else this.warn(partition.reportDamage(reason));
      });
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // If the consumer has begun, other nodes know its aggregates, and this one's model is out of date.
      const isUnknown = error.code === 'UNKNOWN_AGGREGATE' || error.code === 'UNKNOWN_EVENT';
      if (isUnknown && !this.recordedIn(partition)) this.refuse(error);
      else this.warn(error);
    }
  }

  /** For the trouble of a node: processes go on, since another one may lead soon. */
  private warn(error: RingfoldError): void {
    const { code, retryable } = error;
    const { clock, logger } = this.options;
    if (retryable || clock.monotonicMs() - this.warnedAtMs < WARNING_INTERVAL_MS) return;
    this.warnedAtMs = clock.monotonicMs();
    logger.warn(
      { consumer: this.settings.name, code },
      `a partition's events are not handed out: ${messageForLog(error)}`,
    );
  }

  /** Tells processes what is wrong with the consumer. */
  private refuse(error: RingfoldError): void {
    this.failure = { error, atMs: this.options.clock.monotonicMs() };
    for (const session of this.sessions.values()) session.wake?.();
  }

  private throwFailure(): void {
    if (this.failure === undefined) return;
    const { error, atMs } = this.failure;
    if (this.options.clock.monotonicMs() - atMs < FAILURE_LOG_INTERVAL_MS) throw error;
    this.failure = undefined;
  }

  private sessionOf({ sessionId: id, receivedId, consumer, start }: TakeRequest): Session {
    const known = this.sessions.get(id);
    if (known !== undefined && areAlike(known.filter, consumer)) return known;
    // Deliveries that it holds may not pass its new filter.
    if (known !== undefined) this.end(id, known, false);
    if (this.sessions.size >= SESSIONS_MAX) {
      const message = `the consumer '${this.settings.name}' has ${SESSIONS_MAX} processes already; raise their concurrency instead`;
      throw new RingfoldError('RESOURCE_EXHAUSTED', message);
    }
    const session: Session = {
      filter: consumer,
      held: new Map(),
      lastId: Math.max(receivedId, this.endedSessions.get(id) ?? 0),
      suspectId: undefined,
      capacity: 0,
      endsAtMs: 0,
      wake: undefined,
    };
    this.sessions.set(id, session);
    this.endedSessions.delete(id);
    this.filters.add({ ...consumer, beganAtMs: startTimeMs(start, this.options.clock.nowMs()) });
    return session;
  }

  private handOut(session: Session): Delivery[] {
    const deliveries: Delivery[] = [];
    let sizeBytes = 0;
    const { held } = session;
    const all = [...this.consumptions.values()];
    const drained = new Set<Consumption>();
    while (drained.size < all.length && held.size < session.capacity && sizeBytes < ANSWER_BYTES_MAX) {
      this.turn = (this.turn + 1) % all.length;
      const consumption = all[this.turn]!;
      const mayBeSuspect = session.suspectId === undefined || !held.has(session.suspectId);
      const task = consumption.next(mayBeSuspect, session.filter);
      if (task === undefined) {
        drained.add(consumption);
        continue;
      }
      const id = ++session.lastId;
      if (isSuspect(task.delivery.losses)) session.suspectId = id;
      held.set(id, { task, consumption });
      deliveries.push({ id, ...task.delivery });
      sizeBytes += sizeOf(task.delivery);
    }
    return deliveries;
  }

  /** False: a later call of the session waits instead. */
  private async news(session: Session, withinMs: number, signal: AbortSignal | undefined): Promise<boolean> {
    let wake = () => {};
    await new Promise<void>((resolve) => {
      const cancel = this.options.clock.schedule(withinMs, resolve);
      wake = () => {
        cancel();
        resolve();
      };
      session.wake = wake;
      signal?.addEventListener('abort', wake);
    });
    signal?.removeEventListener('abort', wake);
    if (session.wake !== wake) return false;
    session.wake = undefined;
    return true;
  }

  private wakeSoon(): void {
    if (this.isWakingUp) return;
    this.isWakingUp = true;
    this.options.clock.defer(() => {
      this.isWakingUp = false;
      for (const session of this.sessions.values())
        if (session.held.size * 2 <= session.capacity) session.wake?.();
        else this.wakeLater();
    });
  }

  /** Who is busy gets many events together: a call for each would cost more than most handlers do. */
  private wakeLater(): void {
    if (this.isGathering) return;
    this.isGathering = true;
    this.options.clock.schedule(GATHER_MS, () => {
      this.isGathering = false;
      for (const session of this.sessions.values()) session.wake?.();
    });
  }

  private async finishOne(
    session: Session | undefined,
    sessionId: string,
    { id, outcome }: FinishedDelivery,
  ): Promise<RingfoldError | undefined> {
    const held = session?.held.get(id);
    if (session === undefined || held === undefined) return takenBack();
    session.held.delete(id);
    try {
      await held.consumption.dispatcher.finish(held.task, outcome);
      return undefined;
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // A failed read is the node's trouble, and must not count as a failed attempt.
      if (error.code === 'STORAGE_FAILED' || error.code === 'STORAGE_DAMAGED') held.consumption.close(error);
      if (held.consumption.isEnded) return takenBack(error);
      // It was refused: the process still has the event, and may say something else of it.
      if (this.sessions.get(sessionId) === session) session.held.set(id, held);
      else held.consumption.dispatcher.giveBack(held.task, true);
      return error;
    }
  }

  private endSilent(): void {
    const nowMs = this.options.clock.monotonicMs();
    for (const [id, session] of this.sessions)
      if (session.endsAtMs <= nowMs && session.wake === undefined) this.end(id, session, true);
  }

  private end(id: string, session: Session, isLost: boolean): void {
    const { endedSessions } = this;
    this.sessions.delete(id);
    endedSessions.set(id, session.lastId);
    if (endedSessions.size > ENDED_SESSIONS_MAX) endedSessions.delete(endedSessions.keys().next().value!);
    endCall(session);
    for (const { task, consumption } of session.held.values()) consumption.dispatcher.giveBack(task, isLost);
    session.held.clear();
    this.filters.remove(session.filter);
  }
}

/** For an event without effects. Its process does not hear of a failure, so the event is then handed out again. */
function finishUnanswered(session: Session, id: number): void {
  const held = session.held.get(id);
  if (held === undefined) return;
  session.held.delete(id);
  const { dispatcher } = held.consumption;
  dispatcher.finish(held.task, NO_EFFECTS).catch(() => dispatcher.giveBack(held.task, false));
}

/** The call that is waiting answers with nothing. */
function endCall(session: Session): void {
  const { wake } = session;
  session.wake = undefined;
  wake?.();
}

function takenBack(cause?: RingfoldError): RingfoldError {
  const message =
    'the event was given to another process meanwhile, or will be: what this one says of it does not count';
  return new RingfoldError('CANCELLED', message, { cause });
}

function sizeOf({ subject, state }: Task['delivery']): number {
  return (
    state.length + (subject.kind === 'event' ? messageSizeBytes(subject.event) : subject.timer.data.length)
  );
}
