import { decodeCursor, encodeCursor } from '../../codec/checkpoint.js';
import { RingfoldError } from '../../core/errors.js';
import { beginsUnasked, isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import { viewsOf } from '../../core/model/rollout.js';
import type { Projection } from '../../core/model/view-types.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { LogEntry } from '../../core/stream/log-entry.js';
import { latin1Text } from '../../lib/binary/bytes.js';
import type { PartitionScope } from '../partition-scope.js';
import type { Lookups } from '../read/lookup.js';
import { type DeriveContext, type Derived, idOf, takes, type ViewEnvironment } from './derive-step.js';
import { type IsConsumed, MovedSweep } from './moved-sweep.js';
import { compactedTotals, expiredTotals, type KeyLifetime, Sweep } from './stale-rows.js';
import { BuildMeter, beingBuilt, type PartitionBuild } from './view-progress.js';
import { ViewSources } from './view-sources.js';
import { isEarlierVersion, Track } from './view-track.js';
import { replaced } from './view-versions.js';
import type { EagerViews } from './write-pacer.js';

/** Steps in one round. Then the node's other work gets its turn. */
const STEPS_MAX = 16;
/** This many appends fill a step, so waiting for more gains nothing. */
const BACKLOG_APPENDS = 256;
const SWEEP_INTERVAL_MS_MIN = 60_000;
const SWEEPS_IN_A_LIFE = 10;
const BEGINNING: Cursor = { fromIndex: 0, sentEvents: 0 };

/**
 * Applies a partition's events to its views ("counts" them), within one scope. The results become entries of the
 * partition's log, so all replicas hold the same rows and the next leader goes on from there. The job and waiting
 * queries share its steps.
 */
export class Deriver implements EagerViews {
  /** Some view was loaded, so there may be progress to save. */
  hasBegun = false;
  private readonly environment: ViewEnvironment;
  private readonly sources: ViewSources;
  private readonly scope: PartitionScope;
  readonly #meter: BuildMeter;
  readonly #moved: MovedSweep;
  /** The views, grouped by their position. If undefined, the next step loads them from the checkpoints. */
  private tracks: Track[] | undefined;
  private underWay: Promise<boolean> | undefined;
  /** The revision of `ViewVersions` at which the tracks were loaded. */
  private loadedRevision = 0;
  /** A retired view is still stored. The next save drops it, and an idle partition needs one for that. */
  #hasRetiredRows = false;
  /** The views that were queried. Some built-in views are built only after their first query. */
  private readonly queried = new Set<Derived>();
  /** The highest index that somebody has asked for. */
  #wantedIndex = 0;
  /** Whether the last step was part of a long work: a scan or a sweep. */
  #wasLongWork = false;
  /** Scans take turns with the sweep of moved customers, so that a receipt does not wait for a build. */
  #isSweepNext = false;
  private isSettling = false;
  private isClosed = false;

  constructor(scope: PartitionScope, lookups: Lookups, environment: ViewEnvironment, isConsumed: IsConsumed) {
    this.environment = environment;
    this.sources = new ViewSources(scope, lookups, environment);
    this.scope = scope;
    this.#meter = new BuildMeter(scope);
    this.#moved = new MovedSweep(scope, isConsumed);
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
    let lag = 0;
    for (const track of this.tracks ?? [])
      if (track.hasCaughtUp && track.hasEagerView)
        lag = Math.max(lag, this.scope.appliedIndex - track.countedIndex);
    return lag;
  }

  changesEagerView(entry: LogEntry): boolean {
    if (entry.kind !== 'append') return false;
    const eager = this.environment.model.indexes.filter((view) => view.isEager);
    return entry.streams.some(({ aggregateType, events }) =>
      events.some(({ type }) => eager.some((view) => takes(view, aggregateType, type))),
    );
  }

  /** Counts until `eagerLag` is at most `lagMax`, or until `untilMs` on the monotonic clock. */
  async reduceEagerLag(lagMax: number, untilMs: number): Promise<void> {
    const { clock } = this.scope;
    while (this.eagerLag > lagMax && clock.monotonicMs() < untilMs)
      await clock.scheduler.forCall('views', this.step(this.scope.appliedIndex));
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
    const hasStopped = build.state !== 'unasked' && this.sources.failureOf(view) !== undefined;
    return hasStopped ? { ...build, state: 'stopped' } : build;
  }

  /** Brings the views up to the applied index, in at most `STEPS_MAX` steps. Returns false if work may be left. */
  async count(): Promise<boolean> {
    const index = this.scope.appliedIndex;
    for (let steps = 0; steps < STEPS_MAX; steps++) if (!(await this.step(index))) return true;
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
    return record !== undefined && track!.countedIndex >= index && this.isStored(record) ? record : undefined;
  }

  /** Whether the view may still have rows of customers that a split has moved away. */
  mayHaveMoved(view: Derived): boolean {
    const record = this.trackOf(view)?.views.get(this.definitionOf(view));
    return record === undefined || !this.#moved.hasSwept(record);
  }

  /**
   * Counts until the view has passed all events up to `index`, which must be applied here.
   * @param untilMs on the monotonic clock
   * @throws UNAVAILABLE when the view is still behind at `untilMs`; MODEL_OUTDATED
   */
  async reach(view: Derived, index: number, untilMs: number): Promise<CheckpointRecord> {
    const { viewVersions } = this.environment;
    if (!this.queried.has(view)) {
      this.queried.add(view);
      // Wait for the step in progress, because it may load the tracks without this view.
      await this.underWay?.catch(() => undefined);
      if (this.trackOf(view) === undefined) this.unload();
    }
    for (;;) {
      const counted = this.counted(view, index);
      if (counted !== undefined) return counted;
      if (viewVersions.isRetired(view)) throw replaced(view);
      if (!viewVersions.hasLevel(view)) throw beingBuilt(view);
      const outdated = this.sources.failureOf(view);
      if (outdated !== undefined) throw outdated;
      // A leader with a newer model may have dropped the view meanwhile. If so, forget the loaded progress, so that the
      // view is rebuilt.
      const record = this.trackOf(view)?.views.get(this.definitionOf(view));
      if (record !== undefined && !this.isStored(record)) this.unload();
      if (this.scope.clock.monotonicMs() >= untilMs) throw beingBuilt(view);
      await this.scope.clock.scheduler.forCall('views', this.step(index));
    }
  }

  /**
   * Deletes the expired runs of these keys, and joins the runs that count together. No event is counted meanwhile.
   * @param lifetimes in the order of their keys; at least one
   */
  async compactTotals(projection: Projection, lifetimes: readonly KeyLifetime[]): Promise<void> {
    while (this.underWay !== undefined) await this.underWay.catch(() => undefined);
    await this.exclusively(async () => {
      await this.trackOf(projection)?.amend(async (view, { number }) =>
        view.kind === 'projection' && view === this.definitionOf(projection)
          ? { totals: await compactedTotals(this.scope, number, view, lifetimes) }
          : {},
      );
      return true;
    });
  }

  /** Stops the deriver. Queries that still wait for this deriver fail with UNAVAILABLE, and are repeated. */
  readonly close = (): void => {
    this.isClosed = true;
    this.scope.signal.removeEventListener('abort', this.close);
    this.unload();
  };

  /** Takes one step towards `index`, or joins the step in progress. Returns false if there was nothing to do. */
  private step(index: number): Promise<boolean> {
    this.#wantedIndex = Math.max(this.#wantedIndex, index);
    // Long work and waiting queries take turns. Otherwise a query would join each step of the job's round in vain.
    return (
      this.underWay ?? this.exclusively(() => this.stepOnce(this.#wasLongWork ? this.#wantedIndex : index))
    );
  }

  private exclusively(work: () => Promise<boolean>): Promise<boolean> {
    this.underWay = work()
      .catch((thrown: unknown) => {
        // Start again from the saved checkpoints. A feed may have passed events whose changes were not saved.
        this.unload();
        throw thrown;
      })
      .finally(() => {
        if (this.isClosed || this.tracks?.some(({ isOvertaken }) => isOvertaken)) this.unload();
        this.underWay = undefined;
      });
    return this.underWay;
  }

  private async stepOnce(index: number): Promise<boolean> {
    this.scope.check();
    if (this.isClosed) throw new RingfoldError('UNAVAILABLE', 'the views are being loaded again; try again');
    if (this.loadedRevision !== this.environment.viewVersions.revision) this.unload();
    this.tracks ??= await this.load();
    const { tracks } = this;
    const track = this.nextTrack(tracks, index);
    this.#wasLongWork = track?.needsScan ?? true;
    if (track?.needsScan === false) {
      await this.advance(track);
      return true;
    }
    if (track !== undefined && !this.#isSweepNext) {
      this.#isSweepNext = this.#moved.hasWork;
      await this.advanceInTurn(track);
      return true;
    }
    this.#isSweepNext = false;
    if ((await this.#moved.step(tracks)) || track !== undefined) return true;
    // A query for another view may have unloaded the tracks meanwhile.
    return this.tracks !== tracks || (await this.deleteExpired(tracks));
  }

  private advanceInTurn(track: Track): Promise<void> {
    return this.environment.scanSteps.run(async () => {
      // The track may have been closed while it waited.
      if (!this.tracks?.includes(track)) return;
      this.#meter.recordStep(track);
      await this.advance(track);
    });
  }

  private async advance(track: Track): Promise<void> {
    try {
      await track.advance();
    } catch (thrown) {
      if (track.unknownEvent === undefined) throw thrown;
      // The model does not know an event. Stop only the views of that event's aggregate.
      const { aggregateType } = track.unknownEvent;
      const error = stoppedBy(aggregateType, track.unknownEvent.error);
      this.sources.recordOutdated(track.context, aggregateType, error);
      // Report no failure for the previous model, which is expected to stop at the second step of a rollout.
      if (track.isPrevious) return this.unload();
      for (const view of track.views.keys())
        if (view.aggregateType === aggregateType) this.environment.viewProblems.recordFailure(view, error);
      return this.unload();
    }
    if (track.isOvertaken) this.unload();
    else this.joinTracks(track.context);
  }

  private async load(): Promise<Track[]> {
    await this.scope.readIndex();
    const { model, viewProblems, viewVersions } = this.environment;
    const records = new Map(this.scope.checkpoints().keepers.map((record) => [record.id, record]));
    for (const [view] of viewVersions.outgoing) if (!records.has(idOf(view))) viewVersions.retire(view);
    this.loadedRevision = viewVersions.revision;
    this.#hasRetiredRows = viewsOf(model).some(
      (view) => viewVersions.isRetired(view) && records.has(idOf(view)),
    );
    const places = new Map<string, { context: DeriveContext; cursor: Cursor; views: Track['views'] }>();
    for (const view of viewsOf(model)) {
      if (this.sources.failureOf(view) !== undefined || !viewVersions.isKept(view)) continue;
      const record = records.get(idOf(view));
      const isBuiltIn = isBuiltInViewVersion(view.version);
      if (record === undefined && !this.isWanted(view, records.keys())) continue;
      if (record !== undefined && !isBuiltIn && record.fingerprint !== view.fingerprint)
        viewProblems.recordChanged(view);
      const { definition, context } = this.sources.of(view);
      const cursor = record === undefined ? BEGINNING : decodeCursor(record.cursor);
      const name = `${context.model === model} ${latin1Text(encodeCursor(cursor))}`;
      const place = places.get(name) ?? { context, cursor, views: new Map() };
      place.views.set(definition, record);
      places.set(name, place);
    }
    this.hasBegun ||= places.size > 0;
    return [...places.values()].map(({ context, cursor, views }) => new Track(context, views, cursor));
  }

  private unload(): void {
    for (const track of this.tracks ?? []) track.close();
    this.tracks = undefined;
  }

  /** Whether a view without a checkpoint begins now. A new version of a stored view needs no query. */
  private isWanted(view: Derived, storedIds: Iterable<string>): boolean {
    if (beginsUnasked(view) || this.queried.has(view)) return true;
    return [...storedIds].some((id) => isEarlierVersion(id, view));
  }

  private isStored({ number }: CheckpointRecord): boolean {
    return this.scope.checkpoints().keepers.some((record) => record.number === number);
  }

  private trackOf(view: Derived): Track | undefined {
    const definition = this.definitionOf(view);
    return this.tracks?.find(({ views }) => views.has(definition));
  }

  private definitionOf(view: Derived): Derived {
    return this.sources.of(view).definition;
  }

  private nextTrack(tracks: readonly Track[], index: number): Track | undefined {
    const behind = tracks.filter((track) => track.isBehind(index));
    // The track that is furthest ahead goes first. So a new view does not delay the others, and all views that wait for
    // a build to end share the next one.
    const isAhead = (one: Track, other: Track) =>
      (one.readIndex - other.readIndex || one.progress - other.progress) > 0;
    if (behind.length > 0) return behind.reduce((one, other) => (isAhead(other, one) ? other : one));
    if (this.#hasRetiredRows) {
      this.#hasRetiredRows = false;
      return tracks[0];
    }
    // Saving one track leaves the others unsaved. In a rollout they cannot be joined, and would take turns for ever.
    const isDue = (track: Track) => track.isIdle && (tracks.length === 1 || track.mayHaveUnsavedEvents);
    return tracks.find((track) => track.isUnsaved && (this.isSettling || isDue(track)));
  }

  private joinTracks(context: DeriveContext): void {
    const tracks = this.tracks ?? [];
    const [first, ...others] = tracks.filter((track) => track.isCaughtUp && track.context === context);
    for (const other of others) {
      if (other.readIndex !== first!.readIndex) continue;
      first!.absorb(other);
      tracks.splice(tracks.indexOf(other), 1);
    }
  }

  /** Deletes some expired totals, if a sweep is due. Returns false if there are none. */
  private async deleteExpired(tracks: readonly Track[]): Promise<boolean> {
    const nowMs = this.scope.clock.monotonicMs();
    for (const track of tracks) {
      const livesMs = [...track.views.keys()].flatMap((view) =>
        view.kind === 'projection' && view.expiresAfterMs !== undefined ? [view.expiresAfterMs] : [],
      );
      const intervalMs = Math.max(SWEEP_INTERVAL_MS_MIN, Math.min(...livesMs) / SWEEPS_IN_A_LIFE);
      if (livesMs.length === 0 || nowMs - track.sweptAtMs < intervalMs) continue;
      const sweep = track.expirySweep ?? new Sweep();
      track.expirySweep = sweep;
      const hasDeleted = await track.amend((_, { number }) => expiredTotals(this.scope, number, sweep));
      if (hasDeleted || !sweep.isDone) return true;
      track.expirySweep = undefined;
      track.sweptAtMs = nowMs;
      return false;
    }
    return false;
  }
}

function stoppedBy(aggregateType: string, cause: RingfoldError): RingfoldError {
  const message = `the indexes and projections of '${aggregateType}' have stopped, so all calls that search them fail: ${cause.message}`;
  return new RingfoldError(cause.code, message, { details: cause.details, cause });
}
