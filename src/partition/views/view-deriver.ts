import { decodeCursor, encodeCursor } from '../../codec/checkpoint.js';
import { type Caller, EXPIRED, watchCaller } from '../../core/call-end.js';
import { RingfoldError } from '../../core/errors.js';
import { beginsUnasked, isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import { viewsOf } from '../../core/model/rollout.js';
import type { Projection } from '../../core/model/view-types.js';
import { type CheckpointRecord, hasKeyRows, isPartial } from '../../core/stream/checkpoints.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { LogEntry } from '../../core/stream/log-entry.js';
import { waitForShared } from '../../lib/async/waiting-line.js';
import { latin1Text } from '../../lib/binary/bytes.js';
import type { PartitionScope } from '../partition-scope.js';
import type { Lookups } from '../read/lookup.js';
import { hasChanged, whyChanged } from './changed-views.js';
import { type DeriveContext, type Derived, idOf, takes, type ViewEnvironment } from './derive-step.js';
import { ExpiredSweep } from './expired-sweep.js';
import { type IsConsumed, MovedSweep } from './moved-sweep.js';
import { compactedTotals, type KeyLifetime } from './stale-rows.js';
import type { Stop } from './stop.js';
import { lacksEvents, TruncatedBuilds } from './truncated-builds.js';
import { isEarlierVersion } from './view-ids.js';
import { BuildMeter, beingBuilt, type PartitionBuild } from './view-progress.js';
import { ViewSources } from './view-sources.js';
import { ViewStops } from './view-stops.js';
import { laneOf, Track } from './view-track.js';
import { replaced } from './view-versions.js';
import type { EagerViews } from './write-pacer.js';

/** Steps in one round. Then the node's other work gets its turn. */
const STEPS_MAX = 16;
/** This many appends fill a step, so waiting for more gains nothing. */
const BACKLOG_APPENDS = 256;
const BEGINNING: Cursor = { fromIndex: 0, sentEvents: 0 };
const NO_CALLER: Caller = { deadlineMs: Number.POSITIVE_INFINITY };

/** What a piece of shared work is for. */
type Purpose = Track | Derived | 'load' | 'review' | 'sweep';

/**
 * Applies a partition's events to its views ("counts" them), within one scope. The results become entries of the
 * partition's log, so all replicas hold the same rows and the next leader goes on from there. The job and waiting
 * queries share its steps. A query advances only the track of its own view, so it waits for no other.
 */
export class Deriver implements EagerViews {
  /** Some view was loaded, so there may be progress to save. */
  hasBegun = false;
  private readonly environment: ViewEnvironment;
  private readonly sources: ViewSources;
  private readonly scope: PartitionScope;
  readonly #meter: BuildMeter;
  readonly #expired: ExpiredSweep;
  readonly #moved: MovedSweep;
  readonly #stops: ViewStops;
  readonly #truncated: TruncatedBuilds;
  /** The views, grouped by their position. If undefined, the next step loads them from the checkpoints. */
  private tracks: Track[] | undefined;
  /** The views that are not loaded, because they must be checked for truncated streams first. */
  #unchecked: Derived[] = [];
  /** The work in progress, by what it is for. A second caller joins it. */
  readonly #underWay = new Map<Purpose, Promise<void>>();
  /** Resolves when the steps of the unloaded tracks have ended. */
  #unloading: Promise<unknown> | undefined;
  /** The revision of `ViewVersions` at which the tracks were loaded. */
  private loadedRevision = 0;
  /** A replaced view is still stored. The next save drops it, and an idle partition needs one for that. */
  #hasRetiredRows = false;
  /** The views that were queried. Some built-in views are built only after their first query. */
  private readonly queried = new Set<Derived>();
  /** Scans take turns with the sweep of moved customers, so that a receipt does not wait for a build. */
  #isSweepNext = false;
  /** See `Track`. It outlasts the tracks, so that loading them again makes no search wait for stored keys. */
  readonly #knownSince = new Map<number, number>();
  private isSettling = false;
  private isClosed = false;

  constructor(scope: PartitionScope, lookups: Lookups, environment: ViewEnvironment, isConsumed: IsConsumed) {
    this.environment = environment;
    this.sources = new ViewSources(scope, lookups, environment);
    this.scope = scope;
    this.#meter = new BuildMeter(scope);
    this.#expired = new ExpiredSweep(scope);
    this.#moved = new MovedSweep(scope, isConsumed);
    this.#stops = new ViewStops(scope);
    this.#truncated = new TruncatedBuilds(scope, this.sources);
    this.scope.signal.addEventListener('abort', this.close);
  }

  get isOpen(): boolean {
    return !this.isClosed && !this.scope.signal.aborted;
  }

  /** Whether a full step waits for some view, or its events have left the tail. */
  get hasBacklog(): boolean {
    const { tail } = this.scope;
    return (this.tracks ?? []).some(
      ({ countedIndex }) => (tail.countAfter(countedIndex) ?? BACKLOG_APPENDS) >= BACKLOG_APPENDS,
    );
  }

  /** The entries that eager views have yet to count. A build does not count, and neither does the scan after a start. */
  get eagerLag(): number {
    const track = furthestBehind(this.#eagerTracks);
    return track === undefined ? 0 : this.scope.appliedIndex - track.countedIndex;
  }

  get #eagerTracks(): Track[] {
    return (this.tracks ?? []).filter((track) => track.hasCaughtUp && track.hasEagerView);
  }

  changesEagerView(entry: LogEntry): boolean {
    if (entry.kind !== 'append') return false;
    const { model, viewVersions } = this.environment;
    return entry.streams.some(({ aggregateType, events, keys }) => {
      const eager = model.indexes.filter(
        (view) => view.isEager && viewVersions.isKept(view) && !(keys && hasKeyRows(view)),
      );
      return events.some(({ type }) => eager.some((view) => takes(view, aggregateType, type)));
    });
  }

  /** Counts until `eagerLag` is at most `lagMax`, or until `untilMs` on the monotonic clock. */
  async reduceEagerLag(lagMax: number, untilMs: number): Promise<void> {
    const { clock } = this.scope;
    while (this.eagerLag > lagMax && clock.monotonicMs() < untilMs)
      await this.#waitFor(this.#advance(furthestBehind(this.#eagerTracks)!), NO_CALLER, untilMs);
  }

  /** The share of the partition's past that each loaded view has counted, from 0 to 1. */
  progress(): Map<Derived, number> {
    const progress = new Map<Derived, number>();
    for (const view of viewsOf(this.environment.model)) {
      const track = this.trackOf(view);
      if (track !== undefined) progress.set(view, track.progress);
    }
    return progress;
  }

  /** How far a view is, whether it is loaded or not. */
  buildOf(view: Derived): PartitionBuild {
    const storedIds = this.scope.checkpoints().keepers.map(({ id }) => id);
    const build = this.#meter.buildOf(
      this.definitionOf(view),
      this.trackOf(view),
      this.isWanted(view, storedIds),
    );
    const cannotAnswer = this.#failureOf(view) !== undefined || this.faultsOf(view).isPartial;
    return build.state !== 'unasked' && cannotAnswer ? { ...build, state: 'stopped' } : build;
  }

  /** What keeps the view from answering, or from being complete. */
  faultsOf(view: Derived): { stoppedBy: RingfoldError | undefined; isPartial: boolean } {
    const record = this.scope.checkpoints().keepers.find(({ id }) => id === idOf(view));
    return {
      stoppedBy: this.#stopOf(view),
      isPartial: record !== undefined && lacksEvents(view, record),
    };
  }

  /** Brings the views up to the applied index, in at most `STEPS_MAX` steps. Returns false if work may be left. */
  async count(): Promise<boolean> {
    const index = this.scope.appliedIndex;
    for (let steps = 0; steps < STEPS_MAX; steps++) {
      const done = await this.#step(index);
      if (done !== 'step') return done === 'nothing';
    }
    return false;
  }

  /** As `count`, and saves the checkpoints at once, so that no event is read again after a restart. */
  async settle(): Promise<void> {
    this.isSettling = true;
    await this.count();
  }

  /** The checkpoint of a view, if the view has counted all events up to `index`. */
  counted(view: Derived, index: number): CheckpointRecord | undefined {
    const track = this.trackOf(view);
    const record = track?.views.get(this.definitionOf(view));
    return record !== undefined && track!.hasCounted(record, index) && this.isStored(record)
      ? record
      : undefined;
  }

  /**
   * Counts until the view has passed all events up to `index`, which must be applied here.
   * @param untilMs on the monotonic clock
   * @throws UNAVAILABLE when the view is still behind at `untilMs`; FOLD_FAILED or MODEL_OUTDATED if it has stopped;
   * CANCELLED or DEADLINE_EXCEEDED when the caller goes
   */
  async reach(view: Derived, index: number, untilMs: number, caller = NO_CALLER): Promise<CheckpointRecord> {
    const { viewVersions } = this.environment;
    if (!this.queried.has(view)) {
      this.queried.add(view);
      if (!beginsUnasked(view) && this.trackOf(view) === undefined) this.unload();
    }
    for (;;) {
      const counted = this.counted(view, index);
      if (counted !== undefined) return counted;
      if (viewVersions.isRetired(view)) throw replaced(view);
      if (!viewVersions.hasLevel(view)) throw beingBuilt(view);
      // A review that is in progress may have begun before `index`.
      while (this.#stops.failureOf(view) !== undefined && !this.#stops.isReviewed(index))
        await this.#waitFor(this.#reviewStops(), caller);
      const failure = this.#failureOf(view);
      if (failure !== undefined) throw failure;
      // A leader with a newer model may have dropped the view meanwhile. If so, forget the loaded progress, so that the
      // view is rebuilt.
      const record = this.trackOf(view)?.views.get(this.definitionOf(view));
      if (record !== undefined && !this.isStored(record)) this.unload();
      if (this.scope.clock.monotonicMs() >= untilMs) throw beingBuilt(view);
      // A step of an author's view may take long, for example for an append with many events.
      await this.#waitFor(
        this.#stepFor(view),
        caller,
        isBuiltInViewVersion(view.version) ? undefined : untilMs,
      );
    }
  }

  /** As `reach`, and deletes the view's rows of customers that a split has moved away, which its totals would count. */
  async reachSwept(view: Derived, index: number, untilMs: number, caller: Caller): Promise<CheckpointRecord> {
    const { clock, keys } = this.scope;
    for (;;) {
      const record = await this.reach(view, index, untilMs, caller);
      if (this.#moved.hasSwept(record) || this.scope.get(keys.rangeRow()) === undefined) return record;
      if (clock.monotonicMs() >= untilMs) throw beingBuilt(view);
      const sweep = async () => void (await this.#orUnload(this.#moved.step(this.tracks ?? [], record)));
      await this.#waitFor(this.#join('sweep', sweep), caller);
    }
  }

  /** Waits for a step, but not past `untilMs`. @throws when the caller goes; or as the step */
  async #waitFor(step: Promise<void>, caller: Caller, untilMs = Number.POSITIVE_INFINITY): Promise<void> {
    const { clock } = this.scope;
    const deadlineMs = Math.min(untilMs, caller.deadlineMs);
    const watch = watchCaller({ deadlineMs, cancellation: caller.cancellation ?? caller.signal }, clock);
    try {
      await clock.scheduler.forCall('views', waitForShared(step, watch));
    } catch (thrown) {
      if (thrown !== EXPIRED || deadlineMs < untilMs) throw thrown;
    }
  }

  /**
   * Deletes the expired runs of these keys, and joins the runs that count together. No event is counted meanwhile.
   * @param lifetimes in the order of their keys; at least one
   */
  async compactTotals(projection: Projection, lifetimes: readonly KeyLifetime[]): Promise<void> {
    const track = this.trackOf(projection);
    const amendmentOf = async (view: Derived, { number }: CheckpointRecord) =>
      view.kind === 'projection' && view === this.definitionOf(projection)
        ? { totals: await compactedTotals(this.scope, number, view, lifetimes) }
        : {};
    if (track !== undefined) await this.#orUnload(track.amend(amendmentOf));
  }

  /** Stops the deriver. Queries that still wait for this deriver fail with UNAVAILABLE, and are repeated. */
  readonly close = (): void => {
    this.isClosed = true;
    this.scope.signal.removeEventListener('abort', this.close);
    this.unload();
  };

  /** Takes one step of the job towards `index`. A slow step ends the round, so that the next one serves the others first. */
  async #step(index: number): Promise<'step' | 'slow step' | 'nothing'> {
    if (!this.#stops.isReviewed(index)) await this.#reviewStops();
    const tracks = this.#loadedTracks();
    if (tracks === undefined) return await this.#load().then(() => 'step');
    const behind = tracks.filter((track) => track.isBehind(index));
    const quick = furthestBehind(behind.filter((track) => !track.needsScan && !track.hasSlowView));
    if (quick !== undefined) return await this.#advance(quick).then(() => 'step');
    if (this.#unchecked.length > 0) return await this.#check(this.#unchecked[0]!).then(() => 'step');
    const [long] = behind.filter((track) => this.#inFrontOf(track) === track);
    if (long !== undefined && !this.#isSweepNext) {
      this.#isSweepNext = this.#moved.hasWork;
      // Long works take turns.
      tracks.push(...tracks.splice(tracks.indexOf(long), 1));
      await this.#advance(long);
      return long.hasSlowView ? 'slow step' : 'step';
    }
    this.#isSweepNext = false;
    const hasWorked = await this.#orUnload(this.#tidyUp(tracks, long === undefined));
    // A query for another view may have unloaded the tracks meanwhile.
    return hasWorked || long !== undefined || this.tracks !== tracks ? 'step' : 'nothing';
  }

  /** Saves idle tracks, or deletes some rows. Returns false if there was nothing to do. */
  async #tidyUp(tracks: readonly Track[], isCaughtUp: boolean): Promise<boolean> {
    const resting = tracks.filter((track) => track.isCaughtUp && !track.isBusy);
    const isDue = (track: Track) =>
      this.#hasRetiredRows || (track.isUnsaved && (this.isSettling || track.isIdle));
    if (resting.some(isDue)) {
      this.#hasRetiredRows = false;
      await Track.saveTogether(resting);
      return true;
    }
    return (await this.#moved.step(tracks)) || (isCaughtUp && (await this.#expired.step(tracks)));
  }

  /** Takes the step that brings a view forward. */
  #stepFor(view: Derived): Promise<void> {
    if (this.#loadedTracks() === undefined) return this.#load();
    if (this.#unchecked.includes(view)) return this.#check(view);
    const track = this.trackOf(view);
    if (track !== undefined) return this.#advance(this.#inFrontOf(track));
    this.unload();
    return this.#load();
  }

  /** A build does not begin while another one of its lane runs, so that all views that wait share the next pass. */
  #inFrontOf(track: Track): Track {
    if (track.progress > 0 || track.readIndex > 0) return track;
    const isRunning = (other: Track) =>
      other.readIndex === 0 && other.progress > 0 && other.lane === track.lane;
    return this.tracks?.find(isRunning) ?? track;
  }

  /** Undefined if the tracks must be loaded. @throws if the deriver has ended */
  #loadedTracks(): Track[] | undefined {
    this.scope.check();
    this.environment.admission.check();
    if (this.isClosed) throw new RingfoldError('UNAVAILABLE', 'the views are being loaded again; try again');
    // Unloading restarts a load in progress, so a steady stream of queries would never let it end.
    if (this.tracks !== undefined && this.loadedRevision !== this.environment.viewVersions.revision)
      this.unload();
    return this.tracks;
  }

  /** Starts the work, or joins it if it is in progress. */
  #join(key: Purpose, start: () => Promise<void>): Promise<void> {
    let work = this.#underWay.get(key);
    if (work === undefined) {
      work = start().finally(() => this.#underWay.delete(key));
      this.#underWay.set(key, work);
    }
    return work;
  }

  async #orUnload<Result>(work: Promise<Result>): Promise<Result> {
    try {
      return await work;
    } catch (thrown) {
      // Start again from the saved checkpoints. A feed may have passed events whose changes were not saved.
      this.unload();
      throw thrown;
    } finally {
      if (this.tracks?.some(({ isOvertaken }) => isOvertaken)) this.unload();
    }
  }

  #advance(track: Track): Promise<void> {
    const advanceScan = async () => {
      this.#meter.recordStep(track);
      await track.advance();
    };
    return this.#join(track, async () => {
      // A slow view would keep its permit from the other builds. It reads few events in a step anyway.
      const scan = () => (track.hasSlowView ? advanceScan() : this.environment.scanSteps.run(advanceScan));
      const step = (track.needsScan ? scan() : track.advance()).then(
        () => track.stop && this.#recordStop(track.stop),
        (thrown) => this.#recordUnknownEvent(track, thrown),
      );
      await this.#orUnload(step);
      this.joinTracks(track);
    });
  }

  #recordStop(stop: Stop): void {
    this.#stops.add(stop);
    this.environment.viewProblems.recordStop(stop.view);
    this.unload();
  }

  /** Stops only the views of an aggregate with an event that the model does not know. Rethrows any other failure. */
  #recordUnknownEvent(track: Track, thrown: unknown): void {
    if (track.unknownEvent === undefined) throw thrown;
    const { aggregateType } = track.unknownEvent;
    const error = stoppedBy(aggregateType, track.unknownEvent.error);
    this.sources.recordOutdated(track.context, aggregateType, error);
    // Report no failure for the previous model, which is expected to stop at the second step of a rollout.
    const stopped = (this.tracks ?? [track]).filter(({ context }) => context === track.context);
    for (const view of track.isPrevious ? [] : stopped.flatMap(({ views }) => [...views.keys()]))
      if (view.aggregateType === aggregateType) this.environment.viewProblems.recordFailure(view, error);
    this.unload();
  }

  #failureOf(view: Derived): RingfoldError | undefined {
    return this.sources.failureOf(view) ?? this.#stopOf(view);
  }

  #stopOf(view: Derived): RingfoldError | undefined {
    return this.#stops.failureOf(view) ?? whyChanged(this.scope, this.definitionOf(view), this.environment);
  }

  #reviewStops(): Promise<void> {
    return this.#join('review', () => this.#stops.review(() => this.unload()));
  }

  #check(view: Derived): Promise<void> {
    return this.#join(view, async () => {
      const stop = await this.#truncated.check(view);
      if (stop === undefined) this.unload();
      else this.#recordStop(stop);
    });
  }

  #load(): Promise<void> {
    return this.#join('load', async () => {
      const { model, viewVersions } = this.environment;
      await this.#unloading;
      await this.scope.readIndex();
      const isWorking = (view: Derived) => this.#failureOf(view) === undefined && viewVersions.isKept(view);
      const unloading = this.#unloading;
      const unchecked = await this.#truncated.unchecked(viewsOf(model).filter(isWorking));
      // A stop may have ended meanwhile, and its view is not checked.
      if (this.isClosed || unloading !== this.#unloading) return;
      this.#unchecked = unchecked;
      this.tracks = this.#openTracks((view) => isWorking(view) && !unchecked.includes(view));
    });
  }

  #openTracks(isReady: (view: Derived) => boolean): Track[] {
    const { model, viewProblems, viewVersions } = this.environment;
    const records = new Map(this.scope.checkpoints().keepers.map((record) => [record.id, record]));
    for (const [view] of viewVersions.outgoing) if (!records.has(idOf(view))) viewVersions.retire(view);
    this.loadedRevision = viewVersions.revision;
    const places = new Map<string, { context: DeriveContext; cursor: Cursor; views: Track['views'] }>();
    for (const view of viewsOf(model).filter(isReady)) {
      const record = records.get(idOf(view));
      const isBuiltIn = isBuiltInViewVersion(view.version);
      if (record === undefined && !this.isWanted(view, records.keys())) continue;
      if (record !== undefined && !isBuiltIn && hasChanged(view, record, this.environment))
        viewProblems.recordChanged(view);
      const { definition, context } = this.sources.of(view);
      const cursor = record === undefined ? BEGINNING : decodeCursor(record.cursor);
      const name = `${laneOf(definition, context)} ${latin1Text(encodeCursor(cursor))}`;
      const place = places.get(name) ?? { context, cursor, views: new Map() };
      place.views.set(definition, record);
      places.set(name, place);
    }
    this.hasBegun ||= places.size > 0;
    const tracks = [...places.values()].map(
      ({ context, cursor, views }) => new Track(context, views, cursor, this.#knownSince),
    );
    this.#hasRetiredRows = tracks.some((track) => track.replacedVersions().length > 0);
    return tracks;
  }

  private unload(): void {
    const closing = (this.tracks ?? []).map((track) => track.close());
    this.#unloading = Promise.all([this.#unloading, ...closing]).then(() => undefined);
    this.tracks = undefined;
  }

  /** Whether a view without a checkpoint begins now. A new version of a stored view needs no query. */
  private isWanted(view: Derived, storedIds: Iterable<string>): boolean {
    if (beginsUnasked(view) || this.queried.has(view)) return true;
    return [...storedIds].some((id) => isEarlierVersion(id, view));
  }

  /** False if the checkpoint was dropped since it was loaded, or an import has marked it as partial. */
  private isStored(loaded: CheckpointRecord): boolean {
    const stored = this.scope.checkpoints().keepers.find(({ number }) => number === loaded.number);
    return stored !== undefined && (stored === loaded || isPartial(stored) === isPartial(loaded));
  }

  private trackOf(view: Derived): Track | undefined {
    const definition = this.definitionOf(view);
    return this.tracks?.find(({ views }) => views.has(definition));
  }

  private definitionOf(view: Derived): Derived {
    return this.sources.of(view).definition;
  }

  private joinTracks(track: Track): void {
    const tracks = this.tracks ?? [];
    const isResting = (one: Track) => one.isCaughtUp && !one.isBusy && !one.isOvertaken;
    if (!tracks.includes(track) || !isResting(track)) return;
    for (const other of tracks.filter((one) => one !== track && isResting(one) && !this.#underWay.has(one))) {
      if (other.readIndex !== track.readIndex || track.lane === undefined || other.lane !== track.lane)
        continue;
      track.absorb(other);
      tracks.splice(tracks.indexOf(other), 1);
    }
  }
}

function furthestBehind(tracks: readonly Track[]): Track | undefined {
  let last: Track | undefined;
  for (const track of tracks) if (last === undefined || track.countedIndex < last.countedIndex) last = track;
  return last;
}

function stoppedBy(aggregateType: string, cause: RingfoldError): RingfoldError {
  const message = `the indexes and projections of '${aggregateType}' have stopped, so all calls that search them fail: ${cause.message}`;
  return new RingfoldError(cause.code, message, { details: cause.details, cause });
}
