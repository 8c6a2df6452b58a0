import type { FinishedRestore } from '../../../core/cluster/cluster-record.js';
import { RingfoldError } from '../../../core/errors.js';
import type { KeyPlace } from '../../../core/key-pages.js';
import { LIMITS } from '../../../core/limits.js';
import { decodeKey, selectKeys } from '../../../core/model/ordered-key.js';
import { segmentEvents } from '../../../core/model/segment-events.js';
import type { PartProgress } from '../../../core/shop/segments.js';
import type { Cursor } from '../../../core/stream/cursor.js';
import { identity, linksIndex } from '../../../features/identity/aggregates.js';
import { membersIndex } from '../../../features/segments/aggregates.js';
import type { Definitions } from '../../../features/segments/definitions.js';
import type { BuildOf } from '../../../features/segments/membership-plan.js';
import type { Home } from '../../../features/segments/reconcile-memberships.js';
import type { Semaphore } from '../../../lib/async/semaphore.js';
import { asBuffer, NO_BYTES } from '../../../lib/binary/bytes.js';
import { Queue } from '../../../lib/collections/queue.js';
import { Pacer } from '../../../partition/consumers/loop-pacer.js';
import { Feed } from '../../../partition/feed/feed.js';
import type { PartitionScope } from '../../../partition/partition-scope.js';
import type { ViewsJob } from '../../../partition/views/views-job.js';
import { isWorthSaving } from '../../../partition/write/save-checkpoints.js';
import { idleMsOf, sleep } from '../../../ports/clock.js';
import { buildBackfill, buildReport, withFinishedBuild, withNeededBuild } from './builds.js';
import { type EvaluationParts, Evaluations, failed } from './evaluations.js';
import { ScannedBuild } from './scanned-build.js';
import { dropCheckpoint, loadCheckpoint, type Progress, saveCheckpoint } from './segments-checkpoint.js';
import { afterRemoval, type Concerned, concernedBy, dueAtMsOf, endsLinks } from './triggers.js';

/** What the partitions of a node share. */
export interface SegmentEnvironment extends EvaluationParts {
  readonly catalog: {
    readonly clusterId: string;
    readonly record: { readonly restore?: FinishedRestore } | undefined;
  };
  /** Limits the pages of builds and of due persons, so that new events do not wait long behind them. */
  readonly pages: Semaphore;
}

/** New events gather for this time, so that a burst of one customer costs one evaluation. */
const GATHER_MS = 50;
/** A busy node gathers for up to this time, because each evaluation then delays its calls. */
const BUSY_GATHER_MS_MAX = 1000;
/** A node is busy if its main thread is idle for less than this share of the time. */
const BUSY_IDLE_SHARE = 0.2;
const IDLE_MS = 1000;
const SAVE_MS = 1000;
/** The interval of saves while no event is relevant. */
const IDLE_SAVE_MS = 60_000;
/** The feed pauses while this many customers or steps are unfinished. */
const UNFINISHED_MAX = 2000;
const PAGE_CUSTOMERS = 128;
const RETRY_MS = 500;
const NEVER = Number.POSITIVE_INFINITY;

/** A step of the feed. */
interface Step {
  readonly cursor: Cursor;
  /** Set if the step has caught up with what was committed when this round began. */
  readonly reached: { readonly round: number; readonly timeMs: number } | undefined;
  isDone: boolean;
}

/**
 * One run of the job on one partition. Three things make it evaluate a person: an event or removal in the feed, a due
 * time in the index, and the build of a new definition or model.
 */
export class PartitionSegments implements Home {
  private readonly environment: SegmentEnvironment;
  private readonly scope: PartitionScope;
  private readonly views: ViewsJob;
  private readonly pacer: Pacer;
  private readonly evaluations: Evaluations;
  private readonly scanned: ScannedBuild;
  private readonly steps = new Queue<Step>();
  private progress: Progress;
  /** All events before this cursor are evaluated. */
  private position: Cursor;
  /** When the feed had last read everything. */
  private caughtUpAtMs: number;
  private rounds = 0;
  private finishedRound = 0;
  private readonly saved = { index: -1, atMs: Number.NEGATIVE_INFINITY, asOfMs: 0 };
  /** The model that may evaluate persons. A change of model is saved first, so that the next owner knows of it. */
  private modelFingerprint: string | undefined;
  /** When the last evaluation began here. Its trigger may lie in another partition. */
  private admittedAtMs = 0;
  private hasUnsavedWork = true;
  private isBuilding = false;
  private isEnded = false;
  /** No person is due before this time, apart from those of the pass that is under way. */
  private nextDueMs: number;
  private duePass: { sinceMs: number } | undefined;

  /** The scope must have passed a read barrier. */
  constructor(environment: SegmentEnvironment, scope: PartitionScope, views: ViewsJob) {
    const { clusterId } = environment.catalog;
    const { modelFingerprint } = environment.definitions.latest;
    this.environment = environment;
    this.scope = scope;
    this.views = views;
    this.pacer = new Pacer(scope);
    this.evaluations = new Evaluations(environment, scope);
    this.scanned = new ScannedBuild(environment, scope, this, this.evaluations);
    const saved = loadCheckpoint(scope, clusterId);
    // The build covers the events before the first position.
    this.position = saved?.cursor ?? { fromIndex: scope.appliedIndex, sentEvents: 0 };
    this.progress = saved?.progress ?? {
      clusterId,
      built: { revision: -1, modelFingerprint },
      asOfMs: scope.clock.nowMs(),
    };
    this.caughtUpAtMs = this.progress.asOfMs;
    this.nextDueMs = Math.min(this.progress.asOfMs, scope.clock.nowMs());
  }

  /** Returns when the cluster has no segments left. */
  async run(): Promise<void> {
    const { scope, pacer } = this;
    const { model } = this.environment.services;
    const aggregateTypes = new Set([...model.aggregates, identity, segmentEvents].map(({ type }) => type));
    const filter = {
      aggregateTypes,
      eventTypes: new Set<string>(),
      removals: true,
      redactions: true,
      asStored: true,
      inBulk: true,
    };
    const feed = new Feed(scope, model, filter, this.position, () => NO_BYTES);
    const stopFollowing = scope.follow(pacer.wake);
    try {
      for (let next = await this.round(feed); next !== 'end'; next = await this.round(feed)) {
        await (next === 'read_on' ? scope.nextSlice() : this.rest());
        pacer.check();
      }
      await dropCheckpoint(scope);
    } finally {
      this.isEnded = true;
      stopFollowing();
      feed.close();
    }
  }

  /** Waits until all that was committed before the call is evaluated, but not past `untilMs`. */
  async settle(untilMs: number): Promise<void> {
    const { clock, signal } = this.scope;
    const [round, nowMs] = [this.rounds + 1, clock.nowMs()];
    this.pacer.wake();
    const isSettled = () =>
      this.finishedRound >= round && this.duePass === undefined && this.nextDueMs > nowMs;
    while (!isSettled() && !signal.aborted && clock.monotonicMs() < untilMs)
      await sleep(clock, GATHER_MS / 5, signal);
  }

  admit(definitions: Definitions): BuildOf {
    this.check(definitions);
    const { progress } = this;
    const nowMs = this.scope.clock.nowMs();
    const restoredAtMs = this.environment.catalog.record?.restore?.atMs ?? 0;
    this.admittedAtMs = nowMs;
    return (segment, times) => buildBackfill(segment, times, progress, { nowMs, restoredAtMs });
  }

  check({ modelFingerprint }: Definitions): void {
    if (this.scope.signal.aborted || modelFingerprint !== this.modelFingerprint)
      throw new RingfoldError('UNAVAILABLE', 'a partition is changing its owner or its model; try again');
  }

  get report(): PartProgress {
    const { start, end } = this.scope.range;
    const { built, building, asOfMs } = this.progress;
    const { modelFingerprint } = this.environment.definitions.latest;
    return {
      start,
      end,
      asOfMs: Math.min(asOfMs, this.nextDueMs, this.duePass?.sinceMs ?? NEVER),
      builtRevision: built.modelFingerprint === modelFingerprint ? built.revision : -1,
      ...buildReport(building, this.scope.range),
    };
  }

  private get hasRoom(): boolean {
    return Math.max(this.evaluations.size, this.steps.size) < UNFINISHED_MAX;
  }

  private async rest(): Promise<void> {
    const dueInMs = this.duePass === undefined ? this.nextDueMs - this.scope.clock.nowMs() : NEVER;
    await this.pacer.nextRound(Math.min(IDLE_MS, dueInMs));
    await this.#gather();
  }

  async #gather(): Promise<void> {
    const { clock } = this.scope;
    const beganAtMs = clock.monotonicMs();
    const idleBeforeMs = idleMsOf(clock);
    for (;;) {
      await this.scope.nextRound(GATHER_MS);
      const gatheredMs = clock.monotonicMs() - beganAtMs;
      const isBusy = idleMsOf(clock) - idleBeforeMs < BUSY_IDLE_SHARE * gatheredMs;
      if (!isBusy || gatheredMs >= BUSY_GATHER_MS_MAX || this.scope.slice.isAwaited) return;
    }
  }

  private async round(feed: Feed): Promise<'read_on' | 'rest' | 'end'> {
    const { scope } = this;
    const reached = { round: ++this.rounds, timeMs: scope.clock.nowMs() };
    const index = await scope.readIndex();
    const step = this.hasRoom && feed.isBehind ? await feed.step() : undefined;
    // Read the definitions after the step: a later definition begins a build, which sees the step's events.
    const definitions = await scope.wait(this.environment.definitions.upgraded().catch(rethrowAsOthers));
    if (definitions.segments.length === 0) return 'end';

    await this.continueBuild(definitions);
    const afterMs = this.caughtUpAtMs;
    const times = { afterMs, nowMs: scope.clock.nowMs() };
    const work: Promise<unknown>[] = [];
    for (const { removal } of step?.removals ?? []) {
      work.push(...this.evaluate(afterRemoval(removal.customerId, afterMs)));
      if (endsLinks(removal)) work.push(this.evaluateLinked(removal.customerHash, afterMs));
    }
    for (const { event } of step?.events ?? []) {
      if (!this.scanned.settles(event, definitions))
        work.push(...this.evaluate(concernedBy(event, definitions, times)));
      this.nextDueMs = Math.min(this.nextDueMs, dueAtMsOf(event));
    }
    const { cursor } = feed;
    const isCaughtUp = cursor.scan === undefined && cursor.fromIndex >= index;
    if (isCaughtUp) this.caughtUpAtMs = reached.timeMs;
    if (step !== undefined || this.hasRoom)
      this.track({ cursor, reached: isCaughtUp ? reached : undefined, isDone: false }, work);

    if (this.duePass === undefined && this.nextDueMs <= scope.clock.nowMs())
      this.evaluateDue().catch(this.pacer.fail);
    await this.saveIfDue();
    return isCaughtUp || !this.hasRoom ? 'rest' : 'read_on';
  }

  private evaluate(concerned: readonly Concerned[]): Promise<void>[] {
    return concerned.map(({ customerId, ...trigger }) => this.evaluations.add(customerId, trigger));
  }

  private track(step: Step, work: readonly Promise<unknown>[]): void {
    this.steps.push(step);
    const finish = () => {
      step.isDone = true;
      this.hasUnsavedWork ||= work.length > 0;
      const wasFull = !this.hasRoom;
      while (this.steps.first?.isDone) {
        const { cursor, reached } = this.steps.shift()!;
        this.position = cursor;
        if (reached === undefined) continue;
        this.finishedRound = reached.round;
        this.progress = { ...this.progress, asOfMs: reached.timeMs };
      }
      if (wasFull || work.length > 0) this.pacer.wake();
    };
    if (work.length === 0) finish();
    else Promise.all(work).then(finish, this.pacer.fail);
  }

  private async saveIfDue(): Promise<void> {
    const { scope, position, saved } = this;
    const hasMoved = isWorthSaving(scope, position, saved.index);
    const hasWorked = this.hasUnsavedWork || saved.asOfMs < Math.min(this.admittedAtMs, this.progress.asOfMs);
    const intervalMs = hasWorked ? SAVE_MS : hasMoved ? IDLE_SAVE_MS : NEVER;
    if (scope.clock.monotonicMs() - saved.atMs >= intervalMs) await this.save();
  }

  private async save(): Promise<void> {
    const { scope, position, saved } = this;
    saved.asOfMs = this.progress.asOfMs;
    this.hasUnsavedWork = false;
    saved.atMs = scope.clock.monotonicMs();
    saved.index = (await saveCheckpoint(scope, position, this.progress)).fromIndex;
  }

  // ---- the build

  private async continueBuild(definitions: Definitions): Promise<void> {
    const { built } = this.progress;
    this.progress = withNeededBuild(this.progress, definitions, this.scope.clock.nowMs());
    if (this.progress.built !== built) {
      this.modelFingerprint = undefined;
      await this.save();
    }
    this.modelFingerprint = definitions.modelFingerprint;
    if (this.isBuilding || this.progress.building === undefined) return;
    this.build().catch(this.pacer.fail);
  }

  private async build(): Promise<void> {
    this.isBuilding = true;
    for (let { building } = this.progress; building !== undefined; { building } = this.progress) {
      const start = Math.max(building.nextHash, this.scope.range.start);
      const end = Math.min(building.endHash ?? NEVER, this.scope.range.end);
      const nextHash = await this.environment.pages.run(() =>
        this.scanned.evaluatePage({ start, end }, { sinceMs: this.progress.asOfMs, backfill: undefined }),
      );
      if (this.isEnded) return;
      // Record no progress if a definition or model has arrived meanwhile, because the page was evaluated without it.
      if (this.progress.building !== building) continue;
      this.progress =
        nextHash < end
          ? { ...this.progress, building: { ...building, nextHash } }
          : withFinishedBuild(this.progress);
      this.hasUnsavedWork = true;
    }
    this.isBuilding = false;
    // The end is saved at once, so that the segment is not `building` again after a restart.
    this.saved.atMs = Number.NEGATIVE_INFINITY;
    this.pacer.wake();
  }

  private evaluateRows(rows: readonly KeyPlace[]): Promise<unknown> {
    const sinceMs = this.progress.asOfMs;
    const concerned = rows.map(({ who }) => ({
      customerId: asBuffer(who).toString('utf8', 4),
      sinceMs,
      backfill: undefined,
    }));
    return Promise.all(this.evaluate(concerned));
  }

  // ---- due times and removed links

  private async evaluateDue(): Promise<void> {
    const nowMs = this.scope.clock.nowMs();
    this.duePass = { sinceMs: this.nextDueMs };
    this.nextDueMs = NEVER;
    for (let after: KeyPlace | undefined; ;) {
      const range = selectKeys({ from: 0, to: Number.MAX_SAFE_INTEGER });
      const query = { definition: membersIndex, range, after, limit: PAGE_CUSTOMERS, isDescending: false };
      const { rows, hasMore } = await this.patiently(async (context) =>
        this.views.read({ ...query, equals: undefined, patienceMs: RETRY_MS }, context),
      );
      const timesMs = rows.map(({ key }) => decodeKey(key).key as number);
      const due = rows.filter((_, at) => timesMs[at]! <= nowMs);
      if (due.length > 0) await this.environment.pages.run(() => this.evaluateRows(due));
      this.nextDueMs = Math.min(this.nextDueMs, timesMs[due.length] ?? NEVER);
      if (!hasMore || due.length < rows.length) break;
      after = rows.at(-1);
    }
    this.duePass = undefined;
    this.pacer.wake();
  }

  private async evaluateLinked(customerHash: number, afterMs: number): Promise<void> {
    const { calls } = this.environment.services.streams;
    const request = {
      index: linksIndex.name,
      keys: { equals: customerHash },
      isDescending: false,
      limit: LIMITS.pageItemsMax,
    };
    let pageToken = '';
    do {
      const page = await this.patiently((context) =>
        calls.find({ ...request, pageToken }, context).catch(rethrowAsOthers),
      );
      await Promise.all(
        this.evaluate(page.customers.flatMap(({ customerId }) => afterRemoval(customerId, afterMs))),
      );
      pageToken = page.nextPageToken;
    } while (pageToken !== '');
  }

  /** Waits for an index that is being built, or for a partition without a leader. */
  private async patiently<Result>(
    ask: (context: { principal: string; deadlineMs: number }) => Promise<Result>,
  ): Promise<Result> {
    const attempts = this.scope.attempts();
    try {
      for (;;) {
        try {
          return await this.scope.wait(ask({ principal: '', deadlineMs: NEVER }));
        } catch (thrown) {
          const error = RingfoldError.from(thrown);
          if (!error.retryable) throw thrown;
          attempts.fail(error);
          await this.scope.sleep(RETRY_MS);
        }
      }
    } finally {
      attempts.end();
    }
  }
}

function rethrowAsOthers(thrown: unknown): never {
  throw failed(thrown);
}
