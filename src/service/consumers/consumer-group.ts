import type { ConsumerProgress } from '../../core/cluster-admin.js';
import { areAlike, joinClaims, joinFilters, unservedEvents } from '../../core/consumer-filter.js';
import type {
  ConsumerSettings,
  ConsumerStart,
  ConsumerView,
  Delivery,
  FinishedDelivery,
  FinishRequest,
  TakeRequest,
  TroubledEvent,
} from '../../core/consumers.js';
import { NO_EFFECTS } from '../../core/consumers.js';
import type { CallContext, CustomerStore, WriteRequest, WriteResult } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { onAbort } from '../../lib/async/on-abort.js';
import type { Consumer, RefusalReasons } from '../../partition/consumers/consumer-context.js';
import type { ConsumerRun } from '../../partition/consumers/consumer-run.js';
import { isSuspect } from '../../partition/consumers/customer-lanes.js';
import type { OnFinished, Task } from '../../partition/consumers/dispatcher.js';
import type { ListedFailure } from '../../partition/consumers/failed-events.js';
import type { ServedConsumer } from '../../partition/consumers/partition-consumers.js';
import type { Demand, Interest } from '../../partition/consumers/process-filters.js';
import { startTimeMs } from '../../partition/consumers/saved-position.js';
import { refusalMessage } from '../../partition/consumers/stream-progress.js';
import type { Partition } from '../../partition/partition.js';
import { messageSizeBytes } from '../../partition/read/message-size.js';
import { writeSizeBytes } from '../../partition/write/prepare-append.js';
import type { Clock } from '../../ports/clock.js';
import type { AccountGate } from '../access/account-gate.js';
import { ProcessFilters } from './process-filters.js';

export interface ConsumerGroupOptions {
  clock: Clock;
  gate: Pick<AccountGate, 'accounts' | 'callerOf'>;
  reasons: RefusalReasons;
  /** The store of the whole cluster, for the writes that handlers return. */
  store: Pick<CustomerStore, 'write'>;
}

/**
 * Time that a node waits to hear from a consumer's process. Past this limit, its events go to other processes.
 */
const SILENCE_MS_MAX = 4_000;
/** A shorter `SILENCE_MS_MAX` for a process whose call was aborted, since that process may have ended. */
const SILENCE_AFTER_ABORT_MS_MAX = 1_000;
const WAIT_MS_MAX = 2_000;
const GATHER_MS = 2;
/** The approximate size of the deliveries in one answer. */
const ANSWER_BYTES_MAX = 1024 * 1024;
/** After a partition has refused the consumer's options, calls for events fail with that error for this long. */
const REFUSAL_MS = 2_000;
/** The deadline of one attempt at a handler's write. */
const WRITE_DEADLINE_MS = 10_000;
/** Processes per consumer. Past this limit, further processes wait until others have exited. */
const SESSIONS_MAX = 1000;
const ENDED_SESSIONS_MAX = 1000;
/** A delivery's id has 32 bits in a call, which a busy process uses up in days. The ids then begin again at 1. */
const SENT_ID_MAX = 2 ** 32 - 1;

interface HeldTask {
  readonly task: Task;
  readonly consumption: ConsumerRun;
}

/** A process of the consumer. */
interface Session {
  readonly filter: Interest;
  /** The ids in a session only grow. Calls use `sentIdOf`. */
  readonly held: Map<number, HeldTask>;
  lastId: number;
  /** The last delivery that was suspected of ending processes. */
  suspectId: number | undefined;
  capacity: number;
  /** When the process counts as lost, unless it calls again. */
  endsAtMs: number;
  /** Wakes its waiting call, because there may be a task or a later call has come. */
  wake: (() => void) | undefined;
}

/** The processes of one consumer that take events of the partitions that this node leads. */
export class ConsumerGroup implements Consumer {
  /** The settings that the group was created with. Its processes may have other filters by now. */
  readonly settings: ConsumerSettings;
  readonly filters = new ProcessFilters();
  private readonly options: ConsumerGroupOptions;
  private readonly sessions = new Map<string, Session>();
  /**
   * The last delivery id of each ended session, oldest first. A late call may revive a session. Its ids then continue
   * from there, so that an old result cannot match a new delivery.
   */
  private readonly endedSessions = new Map<string, number>();
  private readonly served = new Map<Partition, ServedConsumer>();
  /** The start that the first of the running processes asked for. */
  private askedStart: ConsumerStart = { kind: 'now', beganAgoMs: 0 };
  private askedAtMs = 0;
  private refusal: { error: RingfoldError; atMs: number } | undefined;
  private adaptedTo: Demand | undefined;
  /** Rotates through the partitions, so that each gets its share of the processes. */
  private turn = 0;
  private isWakingUp = false;
  private isGathering = false;

  constructor(settings: ConsumerSettings, options: ConsumerGroupOptions) {
    this.settings = settings;
    this.options = options;
  }

  get name(): string {
    return this.settings.name;
  }

  get reasons(): RefusalReasons {
    return this.options.reasons;
  }

  get demand(): Demand {
    return this.filters.demand;
  }

  get start(): ConsumerStart {
    const { askedStart: start, askedAtMs } = this;
    if (start.kind !== 'now') return start;
    return { ...start, beganAgoMs: start.beganAgoMs + this.options.clock.monotonicMs() - askedAtMs };
  }

  get isIdle(): boolean {
    return this.sessions.size + this.served.size === 0;
  }

  /** Whether each of its partitions has loaded the failed events. */
  get isResumed(): boolean {
    return [...this.served.values()].every(({ job }) => job.consumption?.isResumed);
  }

  get sessionCount(): number {
    return this.sessions.size;
  }

  /** Serves these partitions and no others. */
  serve(partitions: ReadonlySet<Partition>): void {
    this.endSilent();
    for (const [partition, { job, handle }] of this.served) {
      if (partitions.has(partition) && (job.consumption !== undefined || this.hasWorkIn(partition))) continue;
      this.served.delete(partition);
      void handle.stop();
    }
    for (const partition of partitions)
      if (!this.served.has(partition) && this.hasWorkIn(partition))
        this.served.set(partition, partition.consumers.serve(this));
  }

  async take(request: TakeRequest, context: CallContext): Promise<readonly Delivery[]> {
    const { clock } = this.options;
    if (this.sessions.size === 0) {
      this.askedStart = request.start;
      this.askedAtMs = clock.monotonicMs();
    }
    const session = this.sessionOf(request);
    endCall(session);
    session.endsAtMs = clock.monotonicMs() + SILENCE_MS_MAX;
    const untilMs = Math.min(context.deadlineMs, clock.monotonicMs() + Math.min(request.waitMs, WAIT_MS_MAX));
    session.capacity = Math.min(request.capacity, LIMITS.consumerCapacityMax);
    for (const id of request.doneIds) finishUnanswered(session, ownIdOf(session, id));
    // Send the deliveries again that the process has not received, because an answer may have been lost.
    const receivedId = ownIdOf(session, request.receivedId);
    const missed = [...session.held].filter(([id]) => id > receivedId);
    if (missed.length > 0) return missed.map(([id, { task }]) => ({ id: sentIdOf(id), ...task.delivery }));
    for (;;) {
      this.throwRefusal();
      if (context.signal?.aborted) {
        session.endsAtMs = clock.monotonicMs() + SILENCE_AFTER_ABORT_MS_MAX;
        return [];
      }
      const deliveries = this.handOut(session);
      if (deliveries.length > 0) {
        // Move the session to the end of the map. Sessions are woken in that order, so the oldest would otherwise get
        // all of a light load.
        this.sessions.delete(request.sessionId);
        this.sessions.set(request.sessionId, session);
        return deliveries;
      }
      const leftMs = untilMs - clock.monotonicMs();
      if (leftMs <= 0) return [];
      const isLatest = await this.waitForWork(session, leftMs, context.signal);
      if (!isLatest || this.sessions.get(request.sessionId) !== session) return [];
    }
  }

  /** Resolves with one error or undefined per delivery, in order. */
  finish({
    sessionId,
    deliveries,
  }: Pick<FinishRequest, 'sessionId' | 'deliveries'>): Promise<(RingfoldError | undefined)[]> {
    const session = this.sessions.get(sessionId);
    if (session !== undefined) session.endsAtMs = this.options.clock.monotonicMs() + SILENCE_MS_MAX;
    const errors = new Array<RingfoldError | undefined>(deliveries.length);
    let openCount = deliveries.length;
    return new Promise((resolve) => {
      if (openCount === 0) resolve(errors);
      deliveries.forEach((delivery, at) => {
        this.finishOne(session, sessionId, delivery, (error) => {
          errors[at] = error;
          if (--openCount === 0) resolve(errors);
        });
      });
    });
  }

  get progress(): ConsumerProgress {
    const all = this.consumptions;
    const sum = (counts: readonly number[]) => counts.reduce((total, count) => total + count, 0);
    const failures = all.map((one) => one.failures.counts);
    const neededOptions = all.map((one) => one.failures.neededOptions).find(Boolean);
    const { filters } = this.demand;
    const isAttended = filters.length > 0 && all.length > 0;
    const unserved = isAttended ? unservedEvents(joinClaims(all.map((one) => one.filter)), filters) : [];
    return {
      name: this.settings.name,
      processes: this.sessions.size,
      appendsBehind: sum(all.map(({ appendsBehind }) => appendsBehind)),
      behindMs: Math.max(0, ...all.map(({ behindMs }) => behindMs)),
      waitingCount: sum(failures.map(({ waitingCount }) => waitingCount)),
      parkedCount: sum(failures.map(({ parkedCount }) => parkedCount)),
      ...(neededOptions && { neededOptions }),
      ...(unserved.length > 0 && { unserved }),
    };
  }

  async view(limit: number, principal: string): Promise<ConsumerView> {
    const all = this.consumptions;
    const listed: ListedFailure[] = [];
    for (const { failures } of all) listed.push(...(await failures.events(limit - listed.length)));
    const { processes: sessions, neededOptions: _, ...progress } = this.progress;
    const filter = joinFilters(all.length === 0 ? [this.settings] : all.map((one) => one.filter));
    const events = await Promise.all(listed.map((failure) => this.withReason(failure, principal)));
    return { ...progress, ...filter, sessions, events };
  }

  /** Resolves with the number of events that were retried or skipped. */
  async resolve(action: 'retry' | 'skip', customerId: string | undefined): Promise<number> {
    const counts = await Promise.all(
      this.consumptions.map((one) => one.failures.resolve(action, customerId)),
    );
    return counts.reduce((sum, count) => sum + count, 0);
  }

  /** Gives up the events that no running process asks for. Call it while `isResumed`, and while a process runs. */
  async narrow(): Promise<void> {
    await Promise.all(this.consumptions.map((one) => one.narrow()));
  }

  /** Resolves when its jobs have stopped. Never rejects. */
  async close(): Promise<void> {
    const stopped = [...this.served.values()].map(({ handle }) => handle.stop());
    this.served.clear();
    for (const sessionId of this.sessions.keys()) this.leave(sessionId);
    await Promise.all(stopped);
  }

  leave(sessionId: string): void {
    const session = this.sessions.get(sessionId);
    if (session !== undefined) this.end(sessionId, session, false);
  }

  async write(write: WriteRequest): Promise<WriteResult> {
    const { clock, gate, store } = this.options;
    const principal = gate.accounts.length > 0 ? `consumer:${this.name}` : '';
    return await store.write(write, { principal, deadlineMs: clock.monotonicMs() + WRITE_DEADLINE_MS });
  }

  notifyReady(): void {
    if (this.isWakingUp) return;
    this.isWakingUp = true;
    this.options.clock.defer(() => {
      this.isWakingUp = false;
      for (const session of this.sessions.values())
        if (session.held.size * 2 <= session.capacity) session.wake?.();
        else this.wakeLater();
    });
  }

  refuse(error: RingfoldError): void {
    this.refusal = { error, atMs: this.options.clock.monotonicMs() };
    for (const session of this.sessions.values()) session.wake?.();
  }

  /** Adds a rule's reason to a parked write, if the caller may read the states that it comes from. */
  private async withReason({ refused, ...event }: ListedFailure, principal: string): Promise<TroubledEvent> {
    if (refused === undefined) return event;
    const { write, cause } = refused;
    try {
      if (this.options.gate.callerOf(principal)?.seesReasonOf(cause.error) === false) return event;
      return { ...event, message: refusalMessage(await this.reasons.errorOf(write, cause)) };
    } catch {
      // The list must not fail because the target's partition is down.
      return { ...event, message: refusalMessage(cause.error) };
    }
  }

  private get consumptions(): ConsumerRun[] {
    return [...this.served.values()].flatMap(({ job }) => job.consumption ?? []);
  }

  /**
   * Whether the consumer needs a job in the partition. Where it has begun, it needs one even without a process, so that
   * pending writes go on.
   */
  private hasWorkIn(partition: Partition): boolean {
    return this.sessions.size > 0 || partition.consumers.settings.some(({ name }) => name === this.name);
  }

  /** Passes a changed demand on to the partitions. */
  private adapt(): void {
    if (this.adaptedTo === this.demand) return;
    this.adaptedTo = this.demand;
    for (const consumption of this.consumptions) consumption.adapt();
  }

  private throwRefusal(): void {
    if (this.refusal === undefined) return;
    const { error, atMs } = this.refusal;
    if (this.options.clock.monotonicMs() - atMs < REFUSAL_MS) throw error;
    this.refusal = undefined;
  }

  private sessionOf({ sessionId: id, receivedId, consumer, start }: TakeRequest): Session {
    const known = this.sessions.get(id);
    if (
      known !== undefined &&
      areAlike(known.filter, consumer) &&
      known.filter.refusalMode === consumer.refusalMode
    )
      return known;
    // The process has changed its filter. End its old session, whose deliveries may not pass the new filter.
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
    this.adapt();
    return session;
  }

  private handOut(session: Session): Delivery[] {
    const deliveries: Delivery[] = [];
    let sizeBytes = 0;
    const { held } = session;
    const all = this.consumptions;
    const drained = new Set<ConsumerRun>();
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
      deliveries.push({ id: sentIdOf(id), ...task.delivery });
      sizeBytes += sizeOf(task.delivery);
    }
    return deliveries;
  }

  /** Returns false if a later call of the session waits instead. */
  private async waitForWork(
    session: Session,
    withinMs: number,
    signal: AbortSignal | undefined,
  ): Promise<boolean> {
    let wake = () => {};
    await new Promise<void>((resolve) => {
      const cancel = this.options.clock.schedule(withinMs, resolve);
      wake = () => {
        cancel();
        resolve();
      };
      session.wake = wake;
      onAbort(signal, wake);
    });
    signal?.removeEventListener('abort', wake);
    if (session.wake !== wake) return false;
    session.wake = undefined;
    return true;
  }

  /**
   * Wakes the sessions after a short delay. A busy process gets many events together, because a call for each would
   * cost more than most handlers do.
   */
  private wakeLater(): void {
    if (this.isGathering) return;
    this.isGathering = true;
    this.options.clock.schedule(GATHER_MS, () => {
      this.isGathering = false;
      for (const session of this.sessions.values()) session.wake?.();
    });
  }

  private finishOne(
    session: Session | undefined,
    sessionId: string,
    { id: sentId, outcome }: FinishedDelivery,
    onFinished: OnFinished,
  ): void {
    const id = session === undefined ? sentId : ownIdOf(session, sentId);
    const held = session?.held.get(id);
    if (session === undefined || held === undefined) {
      onFinished(takenBack());
      return;
    }
    session.held.delete(id);
    const { consumption, task } = held;
    consumption.finish(task, outcome, (error) => {
      if (error === undefined) return onFinished();
      if (consumption.isEnded) return onFinished(takenBack(error));
      // The outcome was refused. The process still has the event, and may report another outcome.
      if (this.sessions.get(sessionId) === session) session.held.set(id, held);
      else consumption.giveBack(task, true);
      onFinished(error);
    });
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
    for (const { task, consumption } of session.held.values()) consumption.giveBack(task, isLost);
    session.held.clear();
    this.filters.remove(session.filter);
    this.adapt();
  }
}

function sentIdOf(id: number): number {
  return ((id - 1) % SENT_ID_MAX) + 1;
}

/** Returns the session's latest id that was sent as `sentId`. 0 stands for no delivery. */
function ownIdOf({ lastId }: Session, sentId: number): number {
  if (sentId === 0 || sentId >= lastId) return sentId;
  return lastId - ((lastId - sentId) % SENT_ID_MAX);
}

/** Finishes an event without effects. Its process gets no answer, so after a failure the event is handed out again. */
function finishUnanswered(session: Session, id: number): void {
  const held = session.held.get(id);
  if (held === undefined) return;
  session.held.delete(id);
  const { consumption, task } = held;
  consumption.finish(task, NO_EFFECTS, (error) => {
    if (error !== undefined) consumption.giveBack(task, false);
  });
}

/** Makes the session's waiting call return no deliveries. */
function endCall(session: Session): void {
  const { wake } = session;
  session.wake = undefined;
  wake?.();
}

export function takenBack(cause?: RingfoldError): RingfoldError {
  const message =
    'the event was given to another process meanwhile, or will be: what this one says of it does not count';
  return new RingfoldError('CANCELLED', message, { cause });
}

function sizeOf({ subject, state }: Task['delivery']): number {
  if (subject.kind === 'refusal') {
    const { event, timer, write } = subject.refusal;
    return (
      state.length + writeSizeBytes(write) + (event ? messageSizeBytes(event) : (timer?.data.length ?? 0))
    );
  }
  return (
    state.length + (subject.kind === 'event' ? messageSizeBytes(subject.event) : subject.timer.data.length)
  );
}
