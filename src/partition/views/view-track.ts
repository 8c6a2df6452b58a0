import { decodeCursor } from '../../codec/checkpoint.js';
import { RingfoldError } from '../../core/errors.js';
import { isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import { canRead, viewsOf } from '../../core/model/rollout.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import { hasSharedTotals } from '../../core/stream/checkpoints-chunk.js';
import { type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import type { CheckpointChange } from '../../core/stream/log-entry.js';
import { assert } from '../../lib/assert.js';
import { CursorFeed, type FedEvent } from '../feed/cursor-feed.js';
import type { FeedFilter } from '../feed/feed-step.js';
import type { PlacedCommit } from '../read/recorded-event.js';
import { type ExpectRows, withRows } from '../rows/prefetch-rows.js';
import { isIndex } from '../write/apply-checkpoint-changes.js';
import { saveCheckpoints } from '../write/save-checkpoints.js';
import { type DeriveContext, type Derived, DeriveStep, idOf, noChangeOf } from './derive-step.js';
import type { Sweep } from './stale-rows.js';
import { countedShare } from './view-progress.js';

/** The checkpoint is saved after this many steps that changed no row. */
const UNSAVED_STEPS_MAX = 8;
/** The checkpoint is also saved after this time without an event or a save, so that a restart need not read the events again. */
const IDLE_MS = 1000;

/** Changes to the rows of one view that no event has caused. */
export type Amendment = Partial<Pick<CheckpointChange, 'customers' | 'totals'>>;

/** Views that stand at the same cursor, and so share one feed and one log entry per step. */
export class Track {
  /** Each view with its saved checkpoint, if it has one yet. */
  readonly views: Map<Derived, CheckpointRecord | undefined>;
  /** All events up to this index are counted, and the rows that they changed are applied. */
  countedIndex: number;
  /** Another leader has moved a checkpoint, or a removal has spoilt a step, so the track must be loaded again. */
  isOvertaken = false;
  /** Set when a step has met an event that this node's model does not know. */
  unknownEvent: { aggregateType: string; error: RingfoldError } | undefined;
  /** The sweep of expired totals, while one runs. */
  expirySweep: Sweep | undefined;
  /** When the last such sweep ended. */
  sweptAtMs = Number.NEGATIVE_INFINITY;
  /** The track has reached the tail once, so only later writes can make it lag. */
  hasCaughtUp: boolean;
  readonly context: DeriveContext;
  private feed: CursorFeed;
  private savedIndex: number;
  private unsavedSteps = 0;
  private changedAtMs: number;

  constructor(context: DeriveContext, views: Map<Derived, CheckpointRecord | undefined>, cursor: Cursor) {
    this.context = context;
    this.views = views;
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

  get mayHaveUnsavedEvents(): boolean {
    return this.context.scope.tail.countAfter(this.savedIndex) !== 0;
  }

  get isIdle(): boolean {
    return this.context.scope.clock.monotonicMs() - this.changedAtMs >= IDLE_MS;
  }

  /** Counts the next events. If there are none, saves the checkpoint. */
  async advance(): Promise<void> {
    const { scope } = this.context;
    const derivedAtIndex = scope.appliedIndex;
    const wasCaughtUp = this.isCaughtUp;
    const cacheUse = this.needsScan ? 'peek' : 'fill';
    const events = await this.readWholeAppends();
    // A removal may precede later events, and an entry derived at this index would hide it.
    this.putBackAfter(derivedAtIndex, events);
    const newStep = () => new DeriveStep(this.context, this.views, cacheUse);
    const expect: ExpectRows = (hold) => newStep().expectRows(events, hold);
    // A build preloads nothing. Most of the rows that it asks for are absent, or next to those that it has just read.
    const loading = this.needsScan ? undefined : scope.preload(expect);
    if (loading !== undefined) await loading;
    const changes = await withRows(scope, () => this.derive(events, newStep(), derivedAtIndex), expect);
    if (events.length > 0) this.changedAtMs = scope.clock.monotonicMs();
    const hasChanges = changes.some((change) => changesRows(change) || change.counter === 0);
    this.unsavedSteps++;
    const save = () => this.save(changes, derivedAtIndex);
    if (changes.some((change) => hasSharedTotals(change) && changesRows(change))) {
      if (!(await scope.countFence.save(scope, events, derivedAtIndex, save))) this.isOvertaken = true;
    } else if (hasChanges || wasCaughtUp || this.unsavedSteps >= UNSAVED_STEPS_MAX) await save();
    if (!this.isOvertaken) this.countedIndex = this.readIndex;
    this.hasCaughtUp ||= !this.needsScan;
  }

  /** Changes rows without moving the cursor. Returns false if `amendmentOf` found nothing to change. */
  async amend(
    amendmentOf: (view: Derived, record: CheckpointRecord) => Promise<Amendment>,
  ): Promise<boolean> {
    // Take the index before reading, so that changes for a customer who is removed meanwhile are dropped.
    const derivedAtIndex = this.context.scope.appliedIndex;
    const changes: CheckpointChange[] = [];
    for (const [view, record] of this.views)
      changes.push({ ...noChangeOf(view, record), ...(record && (await amendmentOf(view, record))) });
    if (!changes.some(changesRows)) return false;
    await this.save(changes, derivedAtIndex);
    return true;
  }

  /** Takes over the views of a track that stands at the same cursor. */
  absorb(other: Track): void {
    for (const [view, record] of other.views) this.views.set(view, record);
    this.savedIndex = Math.min(this.savedIndex, other.savedIndex);
    other.close();
    this.restartAt(this.feed.cursor);
  }

  close(): void {
    this.feed.close();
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

  /** Returns what the events change. Events that do not fit into one entry are left to the next step. */
  private async derive(
    events: readonly FedEvent[],
    step: DeriveStep,
    readAtIndex: number,
  ): Promise<CheckpointChange[]> {
    const { scope } = this.context;
    const commits = commitsOfStreams(events);
    for (let at = 0; at < events.length; at++) {
      const { event, after } = events[at]!;
      if (this.isPrevious) this.checkReadable(event);
      if (!step.isOfInterest(event)) continue;
      if (scope.slice.isOver) await scope.nextSlice();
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
      if (!step.isFull || at === events.length - 1) continue;
      if (isAmidAppend(after) && !step.isOverfull) continue;
      this.restartAt(after);
      break;
    }
    return step.result();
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

  private async save(keepers: CheckpointChange[], derivedAtIndex: number): Promise<void> {
    const { scope } = this.context;
    const { cursor } = this.feed;
    const dropped = cursor.scan === undefined ? this.replacedVersions() : [];
    if (!(await saveCheckpoints(scope, cursor, { keepers, derivedAtIndex, dropped }))) {
      this.isOvertaken = true;
      return;
    }
    const records = new Map(scope.checkpoints().keepers.map((record) => [record.id, record]));
    for (const view of this.views.keys()) this.views.set(view, records.get(idOf(view)));
    const [record] = this.views.values();
    assert(record !== undefined, 'a view has a checkpoint once it is saved');
    this.savedIndex = decodeCursor(record.cursor).fromIndex;
    this.unsavedSteps = 0;
    this.changedAtMs = scope.clock.monotonicMs();
  }

  /**
   * The ids of earlier versions of the track's views, unless the node still keeps them. Also those of the built-in
   * indexes that the model has replaced: they would hold up retention, and keep former keys.
   */
  private replacedVersions(): string[] {
    const { scope, environment } = this.context;
    const { model, viewVersions } = environment;
    const known = new Set(viewsOf(model).flatMap((view) => (viewVersions.isRetired(view) ? [] : idOf(view))));
    const isReplaced = (id: string) =>
      isBuiltInId(id) || [...this.views.keys()].some((view) => isEarlierVersion(id, view));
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
    const filter = filterOf([...this.views.keys()]);
    // The new definition of a view may count an event that the previous model lacks, so none may be skipped.
    const eventTypes = this.isPrevious ? new Set<string>() : filter.eventTypes;
    return new CursorFeed(scope, environment.model, { ...filter, eventTypes }, cursor);
  }
}

export function isEarlierVersion(id: string, { kind, name, version }: Derived): boolean {
  return id.startsWith(`${kind}/${name}/`) && versionIn(id) < version;
}

function isBuiltInId(id: string): boolean {
  return isIndex({ id }) && isBuiltInViewVersion(versionIn(id));
}

function versionIn(id: string): number {
  return Number(id.slice(id.lastIndexOf('/') + 1));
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
