/**
 * Reports, webhooks and tracking requests take many steps. If all calls of a burst started at once, they would advance
 * together and all miss their deadlines. So each kind has a queue.
 *
 * The oldest call starts if one of a few places is free, or if the work in progress exceeds those places by less than
 * the node finishes in one to three seconds. The second rule keeps a slow disk or a cluster busy. By Little's law, a
 * call then runs for about that long, whichever resource is scarce. A fixed limit would be too high for a slow
 * processor, or too low for a slow disk, where one sync should serve many calls.
 *
 * Invariants:
 * - A call waits once, on the node that received it. Its steps never wait here, so nodes cannot deadlock.
 * - A refused call has done nothing.
 * - A call that makes no progress gives up its place. Its next step takes the place back, even if none is free.
 * - A call that finds a free place and no queue always starts, so a wrong estimate corrects itself.
 * - No timer runs unless a call waits.
 *
 * Limits:
 * - If a disk is so slow that a lone call takes seconds, fewer calls share each sync than without admission.
 * - If every call at the head of a queue stalls, the queue advances by only 128 calls or about 1,000 messages a second,
 *   and by less on a busy node.
 * - Calls that have given up their places are bounded only by the ports' memory budget and by their deadlines.
 * - An account's rights are checked only before the queue, so a report that waits still runs after their revocation.
 */

import type { AdmissionPlace } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { NOT_DONE } from '../../../core/write-outcome.js';
import { Queue } from '../../../lib/collections/queue.js';
import { callerCancelled, nodeIsStopping } from '../../../ports/call-checks.js';
import { type Cancel, type Clock, idleMsOf, sleep } from '../../../ports/clock.js';
import type { Lane } from '../../../ports/scheduler.js';
import { ADMISSION_LIMITS } from './limits.js';
import { RecentPace } from './recent-pace.js';

const REVIEW_INTERVAL_MS = 50;
/** The waiting calls that a review checks on average. Checking thousands each time would slow the running calls down. */
const CHECKS_PER_REVIEW = 512;
/** A call waits for at most this share of its time, because thousands of refusals take a while to reach their callers. */
const WAITING_SHARE_MAX = 0.95;
const RETRY_AFTER_MS = 1000;
/** Roughly the memory of a waiting call, without its request. */
const CALL_OVERHEAD_BYTES = 1024;
/** One batch takes at most this share of the places, so that it never runs alone. */
const BATCH_SHARE_MAX = 1 / 3;

export interface AdmissionRequest {
  /** On the monotonic clock. */
  readonly deadlineMs: number;
  /** The messages of a batch. Default: 1. */
  readonly items?: number;
  /** The parts of a batch that are stored one after the other. Default: 1. */
  readonly rounds?: number;
  /**
   * The sender never retries. The call displaces others from a full queue, stays while the node stops, and only has to
   * start by its deadline.
   */
  readonly isRefusedLast?: boolean;
  /** Is called only if the call has to wait. */
  sizeBytes(): number;
  isCancelled(): boolean;
  /** Is called when a call that had to wait gets its turn. It refuses the call by throwing. */
  checkAfterWait?(): Promise<void>;
}

type Refusal = 'deadline' | 'full' | 'cancelled' | 'stopping';

export interface AdmissionNumbers {
  readonly runningCalls: number;
  readonly waitingCalls: number;
  readonly waitingBytes: number;
  readonly refusals: Readonly<Record<Refusal, number>>;
}

interface Waiting {
  readonly request: AdmissionRequest;
  readonly sizeBytes: number;
  readonly untilMs: number;
  start(call: Running): void;
  reject(error: RingfoldError): void;
}

interface Running {
  readonly request: AdmissionRequest;
  readonly items: number;
  readonly places: number;
  readonly startedAtMs: number;
  readonly runningItemsAtStart: number;
  state: 'placed' | 'stalled' | 'ended';
  reviewsSinceStep: number;
  idleMsSinceStep: number;
  hasWaitedForCustomer: boolean;
}

/** Starts the calls of one kind, oldest first. */
export class AdmissionQueue {
  readonly #clock: Clock;
  readonly #lane: Lane;
  readonly #places: number;
  readonly #itemsMax: number;
  /** The errors are made once, because a burst may need thousands. */
  readonly #errors: Record<Refusal, RingfoldError>;
  readonly #refusals = { deadline: 0, full: 0, cancelled: 0, stopping: 0 };
  readonly #pace = new RecentPace();
  readonly #waiting = new Queue<Waiting>();
  readonly #running = new Set<Running>();
  #waitingBytes = 0;
  #runningItems = 0;
  #takenPlaces = 0;
  #cancelReview: Cancel | undefined;
  #reviewsSinceFullCheck = 0;
  #isStartDue = false;
  #isClosed = false;

  /** @param what names the calls in errors and logs */
  constructor(clock: Clock, what: string, places: number, itemsMax: number) {
    this.#clock = clock;
    this.#lane = clock.scheduler.lane(what);
    this.#places = places;
    this.#itemsMax = itemsMax;
    const overloaded = (cause: string) =>
      new RingfoldError('RESOURCE_EXHAUSTED', `${cause}; try again later, or send fewer at a time`, {
        retryAfterMs: RETRY_AFTER_MS,
        details: NOT_DONE,
      });
    this.#errors = {
      deadline: overloaded(`the node has too many ${what} to store this one before its deadline`),
      full: overloaded(`the node's queue of ${what} is full`),
      cancelled: callerCancelled(),
      stopping: nodeIsStopping(),
    };
  }

  get numbers(): AdmissionNumbers {
    return {
      runningCalls: this.#running.size,
      waitingCalls: this.#waiting.size,
      waitingBytes: this.#waitingBytes,
      refusals: this.#refusals,
    };
  }

  /**
   * Runs `work` when its turn comes. It must put the place into the context of its steps.
   * @throws RESOURCE_EXHAUSTED, CANCELLED or UNAVAILABLE, or as `checkAfterWait`, without calling `work`; or as `work`
   */
  async run<Result>(
    request: AdmissionRequest,
    work: (place: AdmissionPlace) => Promise<Result>,
  ): Promise<Result> {
    const mustWait = !this.#startsAtOnce(request);
    const call = mustWait ? await this.#wait(request) : this.#start(request);
    let hasSucceeded = false;
    try {
      if (mustWait && request.checkAfterWait !== undefined) await request.checkAfterWait();
      const result = await work({
        recordStep: () => this.#recordStep(call),
        waitForCustomer: () => this.#waitForCustomer(call),
      });
      hasSucceeded = true;
      return result;
    } finally {
      this.#end(call, hasSucceeded);
    }
  }

  /** Refuses the calls that wait, now and later, so that their senders turn to another node. Idempotent. */
  close(): void {
    this.#isClosed = true;
    this.#refuseHopeless();
    this.#adjustTimer();
  }

  /** After `close`: waits a while for the calls that have stayed. Returns how many are left. */
  async drain(): Promise<number> {
    const leftCount = () => this.#waiting.size + this.#running.size;
    const endMs = this.#clock.monotonicMs() + ADMISSION_LIMITS.drainingMsMax;
    while (leftCount() > 0 && this.#clock.monotonicMs() < endMs) await sleep(this.#clock, REVIEW_INTERVAL_MS);
    return leftCount();
  }

  #startsAtOnce(request: AdmissionRequest): boolean {
    if (this.#waiting.size > 0) return false;
    if (this.#takenPlaces < this.#places) return true;
    const nowMs = this.#clock.monotonicMs();
    return this.#hasRoom(request, nowMs) && this.#refusalOf(request, nowMs) === undefined;
  }

  #hasRoom({ items = 1, deadlineMs }: AdmissionRequest, nowMs: number): boolean {
    const itemsMax = Math.min(
      this.#itemsMax,
      this.#places + this.#pace.affordableItems(deadlineMs - nowMs, nowMs),
    );
    return this.#takenPlaces < this.#places || this.#runningItems + items <= itemsMax;
  }

  #refusalOf(request: AdmissionRequest, nowMs: number): Refusal | undefined {
    const { deadlineMs, rounds = 1, isRefusedLast } = request;
    if (request.isCancelled()) return 'cancelled';
    if (this.#isClosed && !isRefusedLast) return 'stopping';
    const neededMs = isRefusedLast ? 0 : this.#pace.neededMs(rounds);
    // Look ahead to the next review, so that the refusal comes before the deadline.
    return nowMs + REVIEW_INTERVAL_MS + neededMs >= deadlineMs ? 'deadline' : undefined;
  }

  #refuse(refusal: Refusal): RingfoldError {
    this.#refusals[refusal]++;
    return this.#errors[refusal];
  }

  // ---- calls that wait

  #wait(request: AdmissionRequest): Promise<Running> {
    const nowMs = this.#clock.monotonicMs();
    const refusal = this.#refusalOf(request, nowMs);
    if (refusal !== undefined) throw this.#refuse(refusal);
    const sizeBytes = CALL_OVERHEAD_BYTES + request.sizeBytes();
    if (request.isRefusedLast && !this.#fits(sizeBytes))
      this.#refuseWaiting((other) =>
        other.request.isRefusedLast || this.#fits(sizeBytes) ? undefined : 'full',
      );
    if (!this.#fits(sizeBytes)) throw this.#refuse('full');
    const untilMs = nowMs + (request.isRefusedLast ? 1 : WAITING_SHARE_MAX) * (request.deadlineMs - nowMs);
    return new Promise((start, reject) => {
      this.#waiting.push({ request, sizeBytes, untilMs, start, reject });
      this.#waitingBytes += sizeBytes;
      this.#adjustTimer();
    });
  }

  /** An empty queue takes any request that its port has accepted. */
  #fits(sizeBytes: number): boolean {
    return this.#waitingBytes === 0 || this.#waitingBytes + sizeBytes <= ADMISSION_LIMITS.waitingBytesMax;
  }

  #whyHopeless({ request, untilMs }: Waiting, nowMs: number): Refusal | undefined {
    return this.#refusalOf(request, nowMs) ?? (nowMs >= untilMs ? 'deadline' : undefined);
  }

  #refuseHopeless(): void {
    const nowMs = this.#clock.monotonicMs();
    this.#reviewsSinceFullCheck = 0;
    this.#refuseWaiting((waiting) => this.#whyHopeless(waiting, nowMs));
  }

  /** Stops at the first call that may stay, because later calls usually have later deadlines. */
  #refuseOldestHopeless(): void {
    const nowMs = this.#clock.monotonicMs();
    while (this.#waiting.size > 0) {
      const refusal = this.#whyHopeless(this.#waiting.first!, nowMs);
      if (refusal === undefined) return;
      this.#endWait(this.#waiting.shift()!, refusal);
    }
  }

  /** Goes from the newest call to the oldest. */
  #refuseWaiting(refusalOf: (waiting: Waiting) => Refusal | undefined): void {
    const kept: Waiting[] = [];
    for (const waiting of this.#waiting.slice().reverse()) {
      const refusal = refusalOf(waiting);
      if (refusal === undefined) kept.push(waiting);
      else this.#endWait(waiting, refusal);
    }
    this.#waiting.replace(kept.reverse());
  }

  #endWait({ request, sizeBytes, start, reject }: Waiting, refusal: Refusal | undefined): void {
    this.#waitingBytes -= sizeBytes;
    if (refusal === undefined) start(this.#start(request));
    else reject(this.#refuse(refusal));
  }

  /** Starts each call in a step of the scheduler, so that a long queue does not hold up lookups. */
  #requestStarts(): void {
    if (this.#isStartDue || this.#waiting.size === 0) return;
    this.#isStartDue = true;
    this.#clock.scheduler.add(this.#lane, () => {
      this.#isStartDue = false;
      this.#startOldest();
      this.#adjustTimer();
    });
  }

  #startOldest(): void {
    const nowMs = this.#clock.monotonicMs();
    const oldest = this.#waiting.first;
    if (oldest === undefined || !this.#hasRoom(oldest.request, nowMs)) return;
    this.#waiting.shift();
    this.#endWait(oldest, this.#refusalOf(oldest.request, nowMs));
    this.#requestStarts();
  }

  #adjustTimer(): void {
    if (this.#waiting.size > 0) {
      this.#cancelReview ??= this.#scheduleReview();
      return;
    }
    this.#cancelReview?.();
    this.#cancelReview = undefined;
  }

  #scheduleReview(): Cancel {
    const clock = this.#clock;
    const beforeMs = idleMsOf(clock);
    return clock.schedule(REVIEW_INTERVAL_MS, () =>
      this.#review(Math.min(idleMsOf(clock) - beforeMs, REVIEW_INTERVAL_MS)),
    );
  }

  /**
   * Steps are slow on a busy node, and more calls would slow them further. So a stall is measured in idle time, or else
   * in reviews, which leave out the pauses of the event loop.
   */
  #review(idleMs: number): void {
    this.#cancelReview = undefined;
    for (const call of this.#running) {
      call.reviewsSinceStep++;
      call.idleMsSinceStep += idleMs;
      const isOverdue = call.reviewsSinceStep * REVIEW_INTERVAL_MS >= this.#pace.stalledStepMs;
      if (isOverdue || call.idleMsSinceStep >= ADMISSION_LIMITS.stalledMsMax) this.#giveUpPlace(call);
    }
    if (++this.#reviewsSinceFullCheck * CHECKS_PER_REVIEW >= this.#waiting.size) this.#refuseHopeless();
    else this.#refuseOldestHopeless();
    this.#requestStarts();
    this.#adjustTimer();
  }

  // ---- calls that run

  #start(request: AdmissionRequest): Running {
    const { items = 1 } = request;
    const call: Running = {
      request,
      items,
      places: Math.min(items, Math.ceil(this.#places * BATCH_SHARE_MAX)),
      startedAtMs: this.#clock.monotonicMs(),
      runningItemsAtStart: this.#runningItems + items,
      state: 'placed',
      reviewsSinceStep: 0,
      idleMsSinceStep: 0,
      hasWaitedForCustomer: false,
    };
    this.#running.add(call);
    this.#runningItems += items;
    this.#takenPlaces += call.places;
    return call;
  }

  #recordStep(call: Running): void {
    call.reviewsSinceStep = 0;
    call.idleMsSinceStep = 0;
    if (call.state !== 'stalled') return;
    call.state = 'placed';
    this.#takenPlaces += call.places;
  }

  #waitForCustomer(call: Running): void {
    // A batch keeps its place while its other messages make progress.
    if (call.items > 1) return;
    call.hasWaitedForCustomer = true;
    this.#giveUpPlace(call);
    this.#requestStarts();
  }

  #giveUpPlace(call: Running): void {
    if (call.state !== 'placed') return;
    call.state = 'stalled';
    this.#takenPlaces -= call.places;
  }

  #end(call: Running, hasSucceeded: boolean): void {
    const { deadlineMs, rounds = 1 } = call.request;
    const nowMs = this.#clock.monotonicMs();
    const durationMs = nowMs - call.startedAtMs;
    // A call that ran out of time while it made progress counts too, or an estimate that is too low would stay so.
    const wasTooSlow = call.state === 'placed' && nowMs + REVIEW_INTERVAL_MS >= deadlineMs;
    if ((hasSucceeded || wasTooSlow) && !call.hasWaitedForCustomer)
      this.#pace.recordRound(durationMs / rounds);
    const runningItems = Math.max(call.runningItemsAtStart, this.#runningItems);
    if (hasSucceeded) this.#pace.recordFinished(call.items, runningItems, durationMs, nowMs);
    this.#giveUpPlace(call);
    call.state = 'ended';
    this.#running.delete(call);
    this.#runningItems -= call.items;
    this.#requestStarts();
  }
}
