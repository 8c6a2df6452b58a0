import { decodeCursor } from '../../codec/checkpoint.js';
import { RingfoldError } from '../../core/errors.js';
import { isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import { canRead, sameViewIn, viewsOf } from '../../core/model/rollout.js';
import { type CheckpointRecord, hasKeyRows } from '../../core/stream/checkpoints.js';
import { hasSharedTotals } from '../../core/stream/checkpoints-chunk.js';
import { type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import type { CheckpointChange } from '../../core/stream/log-entry.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { CursorFeed, type FedEvent } from '../feed/cursor-feed.js';
import type { FeedFilter } from '../feed/feed-step.js';
import type { PlacedCommit } from '../read/recorded-event.js';
import { type ExpectRows, withRows } from '../rows/prefetch-rows.js';
import { saveCheckpoints } from '../write/save-checkpoints.js';
import { type DeriveContext, type Derived, DeriveStep, idOf, noChangeOf } from './derive-step.js';
import type { Stop } from './stop.js';
import { isBuiltInIndexId, isEarlierVersion } from './view-ids.js';
import { countedShare } from './view-progress.js';

/** The checkpoint is saved after this many steps that changed no row. */
const UNSAVED_STEPS_MAX = 8;
/** The checkpoint is also saved after this time without an event or a save, so that a restart need not read the events again. */
const IDLE_MS = 1000;

/** Changes to the rows of one view that no event has caused. */
export type Amendment = Partial<Pick<CheckpointChange, 'customers' | 'totals'>>;

/**
 * Only views of one lane share a track. So the built-in indexes never wait for an author's view, and no view waits for a
 * slow one.
 */
export function laneOf(view: Derived, { model, environment }: DeriveContext): string {
  const kind = isBuiltInViewVersion(view.version) ? 'built-in' : 'own';
  return `${model === environment.model} ${environment.slowViews.has(view) ? idOf(view) : kind}`;
}

/**
 * Views that stand at the same cursor, and so share one feed and one log entry per step. A track does one thing at a
 * time, while the other tracks of its partition go on.
 */
export class Track {
  /** Each view with its saved checkpoint, if it has one yet. */
  readonly views: Map<Derived, CheckpointRecord | undefined>;
  /** All events up to this index are counted, and the rows that they changed are applied. */
  countedIndex: number;
  /** A checkpoint was moved by somebody else, or a step was given up. The track must be loaded again. */
  isOvertaken = false;
  /** Set when a step has met an event that this node's model does not know. */
  unknownEvent: { aggregateType: string; error: RingfoldError } | undefined;
  /** Set when a step has met an event that one of the projections cannot count. */
  stop: Stop | undefined;
  /** The track has reached the tail once, so only later writes can make it lag. */
  hasCaughtUp: boolean;
  readonly context: DeriveContext;
  private feed: CursorFeed;
  private savedIndex: number;
  private unsavedSteps = 0;
  private changedAtMs: number;
  readonly #lock = new Semaphore(1);
  #isClosed = false;
  readonly #knownSince: Map<number, number>;
  /** The views whose events the feed reads. */
  #fed: Derived[];
  /** The index that was applied when the track last began to work through a backlog, and the time of that. */
  #backlog: { readonly toIndex: number; readonly sinceMs: number } | undefined;

  /**
   * @param knownSince by its number, the index at which this leader has first seen a checkpoint. The keys in earlier
   * entries may be those of other indexes.
   */
  constructor(
    context: DeriveContext,
    views: Map<Derived, CheckpointRecord | undefined>,
    cursor: Cursor,
    knownSince: Map<number, number>,
  ) {
    this.context = context;
    this.views = views;
    this.#knownSince = knownSince;
    for (const record of views.values()) if (record) this.#recordKnown(record);
    this.#fed = [...views.keys()];
    this.feed = this.openFeed(cursor);
    this.countedIndex = cursor.fromIndex;
    this.savedIndex = cursor.fromIndex;
    this.changedAtMs = context.scope.clock.monotonicMs();
    this.hasCaughtUp = !this.needsScan;
  }

  /** The feed has passed all events up to this index. */
  get readIndex(): number {
    return this.feed.cursor.fromIndex;
  }

  /** The share of the partition's past that is counted, from 0 to 1. */
  get progress(): number {
    return countedShare(this.feed.cursor, this.context.scope.range);
  }

  /** Whether the previous model of a rollout counts these views. */
  get isPrevious(): boolean {
    return this.context.model === this.context.environment.model.previous;
  }

  /** Undefined if a view has turned out slow, and must leave. */
  get lane(): string | undefined {
    const lanes = new Set([...this.views.keys()].map((view) => laneOf(view, this.context)));
    return lanes.size === 1 ? [...lanes][0] : undefined;
  }

  get hasSlowView(): boolean {
    for (const view of this.views.keys()) if (this.context.environment.slowViews.has(view)) return true;
    return false;
  }

  get isBusy(): boolean {
    return !this.#lock.isIdle;
  }

  get behindMs(): number {
    return this.#backlog === undefined ? 0 : this.context.scope.clock.monotonicMs() - this.#backlog.sinceMs;
  }

  get hasEagerView(): boolean {
    for (const { isEager } of this.views.keys()) if (isEager) return true;
    return false;
  }

  get isCaughtUp(): boolean {
    return !this.feed.isBehind;
  }

  /** The next step reads the store, because its events are not in the tail. */
  get needsScan(): boolean {
    return this.feed.needsScan;
  }

  isBehind(index: number): boolean {
    return this.feed.isBehind && (this.feed.cursor.scan !== undefined || this.readIndex < index);
  }

  get isUnsaved(): boolean {
    return this.savedIndex < this.context.scope.appliedIndex;
  }

  get isIdle(): boolean {
    return this.context.scope.clock.monotonicMs() - this.changedAtMs >= IDLE_MS;
  }

  /** Whether a view has counted all events up to `index`, which must be applied. */
  hasCounted(record: CheckpointRecord, index: number): boolean {
    return this.countedIndex >= index || this.#getsKeysFromEntries(record);
  }

  /** Counts the next events. If there are none, saves the checkpoint. */
  advance(): Promise<void> {
    return this.#exclusively(() => this.#advance(), undefined);
  }

  /**
   * Saves the checkpoints of tracks that have caught up, in one entry. With an entry each, every save would leave the
   * other tracks unsaved.
   */
  static async saveTogether(tracks: readonly Track[]): Promise<void> {
    const save = async () => {
      const ready = tracks.filter((track) => track.isCaughtUp);
      const changes = ready.flatMap(({ views, context }) =>
        [...views].map(([view, record]) => noChangeOf(view, record, context)),
      );
      if (ready.length > 0) await Track.#save(ready, changes, ready[0]!.readIndex);
    };
    await tracks.reduce((inner, track) => () => track.#exclusively(inner, undefined), save)();
  }

  async #advance(): Promise<void> {
    const { scope } = this.context;
    const derivedAtIndex = scope.appliedIndex;
    const wasCaughtUp = this.isCaughtUp;
    this.#backlog ??= { toIndex: derivedAtIndex, sinceMs: scope.clock.monotonicMs() };
    const cacheUse = this.needsScan ? 'peek' : 'fill';
    const events = await this.#readNeededEvents();
    // A removal may precede later events, and an entry derived at this index would hide it.
    this.putBackAfter(derivedAtIndex, events);
    const newStep = () => new DeriveStep(this.context, this.views, cacheUse, this.#fed);
    const expect: ExpectRows = (hold) => newStep().expectRows(events, hold);
    // A build preloads nothing. Most of the rows that it asks for are absent, or next to those that it has just read.
    const loading = this.needsScan ? undefined : scope.preload(expect);
    if (loading !== undefined) await loading;
    const changes = await withRows(scope, () => this.derive(events, newStep, derivedAtIndex), expect);
    if (changes === undefined || this.#isClosed) return;
    if (events.length > 0) this.changedAtMs = scope.clock.monotonicMs();
    const endsBuild = this.savedIndex === 0 && this.readIndex > 0;
    const hasChanges = endsBuild || changes.some((change) => changesRows(change) || change.counter === 0);
    this.unsavedSteps++;
    const save = () => Track.#save([this], changes, derivedAtIndex);
    if (changes.some((change) => hasSharedTotals(change) && changesRows(change))) {
      if (!(await scope.countFence.save(scope, events, derivedAtIndex, save))) this.isOvertaken = true;
    } else if (hasChanges || wasCaughtUp || this.unsavedSteps >= UNSAVED_STEPS_MAX) await save();
    if (!this.isOvertaken) this.countedIndex = this.readIndex;
    this.hasCaughtUp ||= !this.needsScan;
    if (this.countedIndex >= this.#backlog.toIndex) this.#backlog = undefined;
  }

  /** Changes rows without moving the cursor. Returns false if `amendmentOf` found nothing to change. */
  amend(amendmentOf: (view: Derived, record: CheckpointRecord) => Promise<Amendment>): Promise<boolean> {
    return this.#exclusively(async () => {
      // Take the index before reading, so that changes for a customer who is removed meanwhile are dropped.
      const derivedAtIndex = this.context.scope.appliedIndex;
      const changes: CheckpointChange[] = [];
      for (const [view, record] of this.views)
        changes.push({
          ...noChangeOf(view, record, this.context),
          ...(record && (await amendmentOf(view, record))),
        });
      if (!changes.some(changesRows)) return false;
      await Track.#save([this], changes, derivedAtIndex);
      return true;
    }, true);
  }

  /** Takes over the views of a track that stands at the same cursor. */
  absorb(other: Track): void {
    for (const [view, record] of other.views) this.views.set(view, record);
    this.savedIndex = Math.min(this.savedIndex, other.savedIndex);
    this.#fed = [...this.views.keys()];
    void other.close();
    this.restartAt(this.feed.cursor);
  }

  /** A step in progress ends at its next event, and saves nothing. Resolves when it has. */
  close(): Promise<void> {
    this.#isClosed = true;
    this.feed.close();
    return this.#lock.run(async () => this.feed.close());
  }

  /** After a step that has failed or was given up, the feed has passed events that were not counted. So the track closes. */
  #exclusively<Result>(work: () => Promise<Result>, ifClosed: Result): Promise<Result> {
    return this.#lock.run(async () => {
      this.isOvertaken ||= this.#isClosed;
      if (this.isOvertaken) return ifClosed;
      try {
        return await work();
      } catch (thrown) {
        this.#isClosed = true;
        throw thrown;
      }
    });
  }

  /** Whether the keys of all events that the track has not counted were stored with those events. */
  #getsKeysFromEntries(record: CheckpointRecord | undefined): boolean {
    if (record === undefined || !hasKeyRows(record)) return false;
    const keylessIndex = this.context.scope.keyRows.lastKeylessIndex(record.aggregateType);
    return this.countedIndex >= Math.max(keylessIndex, this.#knownSince.get(record.number)!);
  }

  #recordKnown({ number }: CheckpointRecord): void {
    this.#knownSince.getOrInsert(number, this.context.scope.appliedIndex);
  }

  /** Reads a step, without the events that only views with stored keys would need. */
  async #readNeededEvents(): Promise<FedEvent[]> {
    const { cursor } = this.feed;
    const needy = () =>
      [...this.views.keys()].filter((view) => !this.#getsKeysFromEntries(this.views.get(view)));
    const isFed = (views: readonly Derived[]) => views.every((view) => this.#fed.includes(view));
    for (let views = needy(); ;) {
      if (!isFed(views) || views.length < this.#fed.length) {
        this.#fed = views;
        this.restartAt(cursor);
      }
      const events = await this.readWholeAppends();
      // The feed may have passed a commit without keys that was applied meanwhile.
      views = needy();
      if (isFed(views)) return events;
    }
  }

  /** Reads one step and the rest of its last append, because readers see an append whole or not at all. */
  private async readWholeAppends(): Promise<FedEvent[]> {
    const events = await this.feed.step();
    const lastIndex = reachedIndex(this.feed.cursor);
    while (isAmidAppend(this.feed.cursor)) {
      events.push(...(await this.feed.step()));
      // With large appends, nearly every step ends inside another one, so reading on would load the whole backlog.
      if (this.putBackAfter(lastIndex, events)) break;
    }
    return events;
  }

  /** Leaves the events after `index` to the next step, unless they are all that was read. Returns whether it left any. */
  private putBackAfter(index: number, events: FedEvent[]): boolean {
    const isLive = (cursor: Cursor) => cursor.scan === undefined || isAmidAppend(cursor);
    const first = events.findIndex(({ after }) => isLive(after) && reachedIndex(after) > index);
    if (first < 1) return false;
    this.restartAt(events[first - 1]!.after);
    events.length = first;
    return true;
  }

  /**
   * Returns what the events change, or undefined if the step is given up. Events that do not fit into one entry are left
   * to the next step.
   */
  private async derive(
    events: FedEvent[],
    newStep: () => DeriveStep,
    readAtIndex: number,
  ): Promise<CheckpointChange[] | undefined> {
    const { scope } = this.context;
    const { slowViews } = this.context.environment;
    const step = newStep();
    const commits = commitsOfStreams(events);
    for (let at = 0; at < events.length; at++) {
      const { event, after } = events[at]!;
      if (this.isPrevious) this.checkReadable(event);
      if (!step.isOfInterest(event)) continue;
      if (scope.slice.isOver) await scope.nextSlice();
      while (slowViews.restMsOf(this.views) > 0 && !this.#mustGiveUp) {
        await scope.sleep(slowViews.restMsOf(this.views));
        await scope.nextSlice();
      }
      if (this.#mustGiveUp) return this.#giveUp();
      try {
        // Commits from before a redaction must not be folded into the cache.
        const added = step.add(event, scope.lastRedactionIndex > readAtIndex ? [] : commits[at]!);
        if (added !== undefined) await added;
      } catch (thrown) {
        const error = RingfoldError.from(thrown);
        if (error.code === 'MODEL_OUTDATED')
          this.unknownEvent = { aggregateType: event.aggregateType, error };
        throw error;
      }
      if (step.stop !== undefined) {
        // Count the earlier appends first. Otherwise their customers could be removed without being counted.
        const last = events.slice(0, at).findLastIndex((earlier) => !isAmidAppend(earlier.after));
        if (last !== -1) {
          this.restartAt(events[last]!.after);
          events.length = last + 1;
          return await this.derive(events, newStep, readAtIndex);
        }
        this.stop = { ...step.stop, readAtIndex };
        return this.#giveUp();
      }
      if (!step.isFull || at === events.length - 1) continue;
      if (isAmidAppend(after) && !step.isOverfull) continue;
      this.restartAt(after);
      break;
    }
    return step.result();
  }

  get #mustGiveUp(): boolean {
    return this.#isClosed || (this.views.size > 1 && this.hasSlowView);
  }

  #giveUp(): undefined {
    this.isOvertaken = true;
    return undefined;
  }

  private checkReadable(event: FedEvent['event']): void {
    const { aggregateType, type, version } = event;
    if (canRead(this.context.model, aggregateType, event)) return;
    const error = new RingfoldError(
      'MODEL_OUTDATED',
      `--previous-model does not know version ${version} of the stored event '${type}' of '${aggregateType}', ` +
        'so its indexes and projections have stopped. Use those of --model',
    );
    this.unknownEvent = { aggregateType, error };
    throw error;
  }

  /** @param tracks they stand at the same cursor */
  static async #save(
    tracks: readonly Track[],
    keepers: CheckpointChange[],
    derivedAtIndex: number,
  ): Promise<void> {
    const { scope } = tracks[0]!.context;
    const { cursor } = tracks[0]!.feed;
    const dropped = cursor.scan === undefined ? tracks.flatMap((track) => track.replacedVersions()) : [];
    const isSaved = await saveCheckpoints(scope, cursor, {
      keepers,
      derivedAtIndex,
      dropped: [...new Set(dropped)],
    });
    const records = new Map(scope.checkpoints().keepers.map((record) => [record.id, record]));
    for (const track of tracks) {
      if (isSaved) track.#recordSaved(records, keepers);
      else track.isOvertaken = true;
    }
  }

  #recordSaved(records: ReadonlyMap<string, CheckpointRecord>, keepers: readonly CheckpointChange[]): void {
    for (const view of this.views.keys()) {
      const id = idOf(view);
      const record = records.get(id);
      // Another entry may have changed or dropped the checkpoint just after the save.
      if (record?.counter !== keepers.find((change) => change.id === id)!.counter + 1) {
        this.isOvertaken = true;
        return;
      }
      this.views.set(view, record);
      this.#recordKnown(record);
      this.savedIndex = decodeCursor(record.cursor).fromIndex;
    }
    this.unsavedSteps = 0;
    this.changedAtMs = this.context.scope.clock.monotonicMs();
  }

  /**
   * The ids of earlier versions of the track's views, unless the node still keeps them. Also those of the built-in
   * indexes that the model has replaced: they would hold up retention, and keep former keys.
   */
  replacedVersions(): string[] {
    const { scope, environment } = this.context;
    const { model, viewVersions } = environment;
    const known = new Set(viewsOf(model).flatMap((view) => (viewVersions.isRetired(view) ? [] : idOf(view))));
    const isReplaced = (id: string) =>
      isBuiltInIndexId(id) ||
      [...this.views.keys()].some(
        (view) => isEarlierVersion(id, view) && viewVersions.mayReplace(sameViewIn(model, view) ?? view),
      );
    return scope
      .checkpoints()
      .keepers.map(({ id }) => id)
      .filter((id) => !known.has(id) && isReplaced(id));
  }

  private restartAt(cursor: Cursor): void {
    this.feed.close();
    this.feed = this.openFeed(cursor);
  }

  private openFeed(cursor: Cursor): CursorFeed {
    const { scope, environment } = this.context;
    const filter = filterOf(this.#fed.length > 0 ? this.#fed : [...this.views.keys()]);
    // The new definition of a view may count an event that the previous model lacks, so none may be skipped.
    const eventTypes = this.isPrevious ? new Set<string>() : filter.eventTypes;
    return new CursorFeed(scope, environment.model, { ...filter, eventTypes }, cursor);
  }
}

function changesRows({ customers, totals }: CheckpointChange): boolean {
  return customers.length > 0 || totals.length > 0;
}

/** Returns, for each event, all commits that the events have brought of its stream. */
function commitsOfStreams(events: readonly FedEvent[]): PlacedCommit[][] {
  const byStream = new Map<string, PlacedCommit[]>();
  return events.map(({ commit }) => {
    const stream = `${commit.aggregateType}\0${commit.customerId}`;
    const commits = byStream.get(stream) ?? [];
    if (commits.length === 0) byStream.set(stream, commits);
    if (commits.at(-1)?.firstRevision !== commit.firstRevision)
      commits.push(...(commit.skipped ?? []), commit);
    return commits;
  });
}

/**
 * Whether the cursor is inside an append. A scan of a single entry means a write to several streams. Longer scans do
 * not count, because readers see nothing of them until they end.
 */
function isAmidAppend({ fromIndex, sentEvents, scan }: Cursor): boolean {
  return scan === undefined ? sentEvents > 0 : scan.toIndex === fromIndex + 1;
}

function filterOf(views: readonly Derived[]): FeedFilter {
  const wantsAllTypes = views.some(({ eventTypes }) => eventTypes.size === 0);
  return {
    aggregateTypes: new Set(views.map(({ aggregateType }) => aggregateType)),
    eventTypes: new Set(wantsAllTypes ? [] : views.flatMap(({ eventTypes }) => [...eventTypes])),
    asStored: true,
    inBulk: true,
    // Applying an entry skips the customers that were removed since its step began.
    toleratesRemoved: true,
    withSkipped: views.some((view) => view.kind === 'index' && view.keysOfEvent === undefined),
  };
}
