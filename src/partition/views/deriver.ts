import { decodeCursor, encodeCursor } from '../../codec/checkpoint.js';
import type { SubscribedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import type { KeyRange } from '../../core/key-range.js';
import { BUILT_IN_STATE_VERSIONS_FROM, isInUse } from '../../core/model/built-in-versions.js';
import type { CheckpointRecord, Checkpoints } from '../../core/stream/checkpoints.js';
import { type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import type { CheckpointChange, SetEntry, TotalChange } from '../../core/stream/log-entry.js';
import { assert } from '../../lib/assert.js';
import { latin1Text } from '../../lib/bytes.js';
import type { Clock } from '../../ports/clock.js';
import type { Feed } from '../feed/feed.js';
import type { FeedFilter } from '../feed/feed-step.js';
import type { Outcome } from '../write/outcome.js';
import { type Derived, type DeriveOptions, DeriveStep, idOf } from './derive-step.js';
import type { SharedTimeSlice } from './shared-time-slice.js';

export interface DeriverOptions extends DeriveOptions {
  definitions: readonly Derived[];
  clock: Clock;
  range: () => KeyRange;
  /** What is durable. */
  keepers: () => Checkpoints;
  /** `onCursor` is told where each event leads to. */
  feed: (filter: FeedFilter, cursor: Cursor, onCursor: (cursor: Cursor) => void) => Feed;
  turns: SharedTimeSlice;
  propose: (entry: SetEntry) => Promise<Outcome>;
  /** Up to where everything committed before is readable here, at once or later. @throws NOT_OWNER */
  readIndexNow: () => number | Promise<number>;
  appliedIndex: () => number;
  whenApplied: (index: number) => Promise<void>;
  /** Keys of a projection whose time is over, some of them. */
  expiredTotals: (checkpoint: number) => Promise<readonly Uint8Array[]>;
  /** Some of those that it still has, though the partition was split and they are in another one. */
  leftCustomers: (checkpoint: CheckpointRecord) => Promise<{ customerIds: string[]; totals: Uint8Array[] }>;
  /** Its functions or options are not those that it was begun with, although its version is. */
  onChanged: (definition: Derived) => void;
}

/** Definitions that stand at the same place in the partition's events, and go on together. */
interface Track {
  /** With what is written down of them; undefined: nothing yet. */
  readonly kept: Map<Derived, CheckpointRecord | undefined>;
  feed: Feed;
  /** Where each event of the last step leads to. */
  readonly cursors: Cursor[];
  /** Everything up to here is counted, and what has changed by it is applied. */
  countedIndex: number;
  /** What is written down covers everything up to here. */
  savedIndex: number;
  unsavedSteps: number;
  changedAtMs: number;
  /** When no total was left whose time is over. */
  sweptAtMs: number;
  /** Nobody is left in it who has left the partition. */
  hasForgottenLeft: boolean;
}

/** Where definitions stand is written down after so many steps that changed nothing else. */
const UNSAVED_STEPS_MAX = 8;
/** And when nothing has happened for so long: then a start need not read the events again. */
const IDLE_MS = 1000;
/** So many entries fill a step, so nothing is gained by waiting for more. */
const BACKLOG_ENTRIES = 256;
const SWEEP_INTERVAL_MS_MIN = 60_000;
const SWEEPS_IN_A_LIFE = 10;
const BEGINNING: Cursor = { fromIndex: 0, sentEvents: 0 };

/**
 * Counts a partition's events for its indexes and projections, while its replica leads. What it finds becomes an entry of
 * the partition's log: all replicas hold the same, and whoever leads next goes on from there.
 */
export class Deriver {
  private readonly options: DeriverOptions;
  private tracks: Track[] | undefined;
  private underWay: Promise<boolean> | undefined;
  /** Built-in ones are kept from the first question on. */
  private readonly asked = new Set<string>();
  /** Aggregates with an event that this node's model does not know: nothing of theirs is counted while it runs. */
  private readonly outdatedAggregates = new Map<string, RingfoldError>();
  /** Where definitions stand is written down without delay: the node stops, and reads no event twice after its next start. */
  isSettling = false;

  constructor(options: DeriverOptions) {
    this.options = options;
  }

  /**
   * One step for some who have not counted everything up to `index`; false: there are none.
   * @throws NOT_OWNER, UNAVAILABLE, STORAGE_DAMAGED
   */
  step(index: number): Promise<boolean> {
    this.underWay ??= this.stepOnce(index).finally(() => {
      this.underWay = undefined;
    });
    return this.underWay;
  }

  /**
   * Counts until the definition has passed everything up to `index`, which is applied here.
   * @throws UNAVAILABLE when that takes too long, which `isOver` tells
   */
  async reach(definition: Derived, index: number, isOver: () => boolean): Promise<CheckpointRecord> {
    const id = idOf(definition);
    if (!this.asked.has(id)) {
      this.asked.add(id);
      // Whoever goes on without it has to look again.
      await this.underWay?.catch(() => undefined);
      if (this.trackOf(definition) === undefined) this.forget();
    }
    for (;;) {
      const counted = this.counted(definition, index);
      if (counted !== undefined) return counted;
      if (!this.isInUse(definition)) throw isRetired(definition);
      const outdated = this.outdatedAggregates.get(definition.aggregateType);
      if (outdated !== undefined) throw outdated;
      // Another replica has led meanwhile, with a newer model, and dropped it: it is counted again here.
      const record = this.trackOf(definition)?.kept.get(definition);
      if (record !== undefined && !this.isKept(record)) this.forget();
      if (isOver()) throw isBehind(definition, this.progress().get(definition) ?? 0);
      await this.step(index);
    }
  }

  /**
   * Changes totals of a projection between two steps, so that no event is counted meanwhile.
   * @throws NOT_OWNER, UNAVAILABLE, STORAGE_DAMAGED
   */
  async amend(definition: Derived, changesOf: (checkpoint: number) => Promise<TotalChange[]>): Promise<void> {
    while (this.underWay !== undefined) await this.underWay.catch(() => undefined);
    this.underWay = this.amendOnce(definition, changesOf).finally(() => {
      this.underWay = undefined;
    });
    await this.underWay;
  }

  private async amendOnce(
    definition: Derived,
    changesOf: (checkpoint: number) => Promise<TotalChange[]>,
  ): Promise<boolean> {
    const track = this.trackOf(definition);
    const record = track?.kept.get(definition);
    if (track === undefined || record === undefined) return true;
    try {
      const derivedAtIndex = this.options.appliedIndex();
      const totals = await changesOf(record.number);
      const unchanged = new DeriveStep(this.options, track.kept).result();
      const keepers = unchanged.map((change) => (change.id === record.id ? { ...change, totals } : change));
      if (totals.length > 0) await this.save(track, keepers, derivedAtIndex);
      return true;
    } catch (thrown) {
      this.forget();
      throw thrown;
    }
  }

  /** What is known of a definition that has counted everything up to `index`. */
  counted(definition: Derived, index: number): CheckpointRecord | undefined {
    const track = this.trackOf(definition);
    const record = track?.kept.get(definition);
    return record !== undefined && track!.countedIndex >= index && this.isKept(record) ? record : undefined;
  }

  /** There is something that this replica counts for. */
  get hasBegun(): boolean {
    return this.tracks !== undefined && this.tracks.length > 0;
  }

  /** Some definition should go on before the interval is over. */
  get hasBacklog(): boolean {
    const index = this.options.appliedIndex() - BACKLOG_ENTRIES;
    return this.tracks?.some(({ countedIndex }) => countedIndex <= index) ?? false;
  }

  /** How much of the partition's events each definition has counted, from 0 to 1; none while that is not known. */
  progress(): Map<Derived, number> {
    const range = this.options.range();
    const counted = new Map<Derived, number>();
    for (const { kept, feed } of this.tracks ?? [])
      for (const definition of kept.keys()) counted.set(definition, shareOf(feed.cursor, range));
    return counted;
  }

  /** What is known may not be true any more. */
  forget(): void {
    for (const { feed } of this.tracks ?? []) feed.close();
    this.tracks = undefined;
  }

  private isInUse(definition: Derived): boolean {
    return isInUse(definition, this.options.featureLevel());
  }

  /** A built-in one begins with the first question, or by itself where an earlier version of it is kept. */
  private hasToBegin(definition: Derived): boolean {
    if (definition.version < BUILT_IN_STATE_VERSIONS_FROM || this.asked.has(idOf(definition))) return true;
    return this.options.keepers().keepers.some(({ id }) => isEarlierVersion(id, definition));
  }

  private isKept({ number }: CheckpointRecord): boolean {
    return this.options.keepers().keepers.some((record) => record.number === number);
  }

  private trackOf(definition: Derived): Track | undefined {
    return this.tracks?.find(({ kept }) => kept.has(definition));
  }

  private async stepOnce(index: number): Promise<boolean> {
    try {
      if (this.tracks?.some(({ kept }) => [...kept.keys()].some((one) => !this.isInUse(one)))) this.forget();
      this.tracks ??= await this.load();
      const { tracks } = this;
      const track = this.nextTrack(tracks, index);
      if (track === undefined) {
        if (await this.forgetLeft(tracks)) return true;
        // Who asks for one more definition has all of them loaded again, whatever is under way.
        return this.tracks !== tracks || (await this.sweep(tracks));
      }
      await this.advance(track);
      this.join();
      return true;
    } catch (thrown) {
      this.forget();
      const error = RingfoldError.from(thrown);
      // The definitions of other aggregates go on.
      if (error.code !== 'MODEL_OUTDATED') throw error;
      return true;
    }
  }

  /** Customers who have left the partition with a split leave its indexes, some at a time. */
  private async forgetLeft(tracks: readonly Track[]): Promise<boolean> {
    const { appliedIndex, leftCustomers, keepers: known } = this.options;
    for (const track of tracks) {
      if (track.hasForgottenLeft) continue;
      const derivedAtIndex = appliedIndex();
      const keepers: CheckpointChange[] = [];
      let count = 0;
      for (const change of new DeriveStep(this.options, track.kept).result()) {
        const record = known().keepers.find(({ id }) => id === change.id);
        const left = record && (await leftCustomers(record));
        const { customerIds = [], totals = [] } = left ?? {};
        count += customerIds.length + totals.length;
        keepers.push({
          ...change,
          customers: customerIds.map((customerId) => ({ customerId, keys: [], areAdded: false })),
          totals: totals.map((key) => ({ key, value: undefined, expiresAtMs: 0 })),
        });
      }
      if (count > 0) {
        await this.save(track, keepers, derivedAtIndex);
        return true;
      }
      track.hasForgottenLeft = true;
    }
    return false;
  }

  /** Totals whose time is over leave the store, some at a time. */
  private async sweep(tracks: readonly Track[]): Promise<boolean> {
    const { clock, appliedIndex, expiredTotals } = this.options;
    const nowMs = clock.monotonicMs();
    for (const track of tracks) {
      const ends = [...track.kept.keys()].flatMap((one) =>
        one.kind === 'projection' && one.expiresAfterMs !== undefined ? [one.expiresAfterMs] : [],
      );
      const intervalMs = Math.max(SWEEP_INTERVAL_MS_MIN, Math.min(...ends) / SWEEPS_IN_A_LIFE);
      if (ends.length === 0 || nowMs - track.sweptAtMs < intervalMs) continue;
      let swept = 0;
      // Keys may be customers who are removed while they are read.
      const derivedAtIndex = appliedIndex();
      const keepers: CheckpointChange[] = [];
      for (const change of new DeriveStep(this.options, track.kept).result()) {
        const record = this.options.keepers().keepers.find(({ id }) => id === change.id);
        const keys = record === undefined ? [] : await expiredTotals(record.number);
        swept += keys.length;
        keepers.push({ ...change, totals: keys.map((key) => ({ key, value: undefined, expiresAtMs: 0 })) });
      }
      if (swept > 0) await this.save(track, keepers, derivedAtIndex);
      else track.sweptAtMs = nowMs;
      return swept > 0;
    }
    return false;
  }

  private async load(): Promise<Track[]> {
    await this.options.readIndexNow();
    const { definitions, keepers, onChanged } = this.options;
    const records = new Map(keepers().keepers.map((record) => [record.id, record]));
    const places = new Map<string, { cursor: Cursor; kept: Track['kept'] }>();
    for (const definition of definitions) {
      if (this.outdatedAggregates.has(definition.aggregateType) || !this.isInUse(definition)) continue;
      const record = records.get(idOf(definition));
      const isBuiltIn = definition.version >= BUILT_IN_STATE_VERSIONS_FROM;
      if (record === undefined && !this.hasToBegin(definition)) continue;
      if (record !== undefined && !isBuiltIn && record.fingerprint !== definition.fingerprint)
        onChanged(definition);
      const name = record === undefined ? '' : latin1Text(record.cursor);
      const cursor = record === undefined ? BEGINNING : decodeCursor(record.cursor);
      const place = places.get(name) ?? { cursor, kept: new Map() };
      place.kept.set(definition, record);
      places.set(name, place);
    }
    return [...places.values()].map(({ cursor, kept }) => this.trackAt(cursor, kept));
  }

  private trackAt(cursor: Cursor, kept: Track['kept']): Track {
    const cursors: Cursor[] = [];
    const feed = this.feedAt(cursor, { kept, cursors });
    const changedAtMs = this.options.clock.monotonicMs();
    const { fromIndex } = cursor;
    return {
      ...{ kept, feed, cursors, countedIndex: fromIndex, savedIndex: fromIndex },
      ...{ unsavedSteps: 0, changedAtMs, sweptAtMs: Number.NEGATIVE_INFINITY, hasForgottenLeft: false },
    };
  }

  private feedAt(cursor: Cursor, { kept, cursors }: Pick<Track, 'kept' | 'cursors'>): Feed {
    return this.options.feed(eventsOf([...kept.keys()]), cursor, (after) => cursors.push(after));
  }

  private nextTrack(tracks: readonly Track[], index: number): Track | undefined {
    const { clock, appliedIndex } = this.options;
    const behind = tracks.filter(
      ({ feed }) => feed.isBehind && (feed.cursor.scan !== undefined || reachedAll(feed) < index),
    );
    // Those who are nearly there first: a definition that has just begun does not keep others waiting.
    if (behind.length > 0)
      return behind.reduce((one, other) => (reachedAll(other.feed) > reachedAll(one.feed) ? other : one));
    return tracks.find(
      ({ savedIndex, changedAtMs }) =>
        savedIndex < appliedIndex() && (this.isSettling || clock.monotonicMs() - changedAtMs >= IDLE_MS),
    );
  }

  /** Those who have come to the same place go on together. */
  private join(): void {
    const tracks = this.tracks ?? [];
    const [first, ...others] = tracks.filter(({ feed }) => !feed.isBehind);
    for (const other of others) {
      if (reachedAll(other.feed) !== reachedAll(first!.feed)) continue;
      for (const [definition, record] of other.kept) first!.kept.set(definition, record);
      first!.savedIndex = Math.min(first!.savedIndex, other.savedIndex);
      other.feed.close();
      tracks.splice(tracks.indexOf(other), 1);
      first!.feed.close();
      first!.feed = this.feedAt(first!.feed.cursor, first!);
    }
  }

  private async advance(track: Track): Promise<void> {
    const derivedAtIndex = this.options.appliedIndex();
    const isIdle = !track.feed.isBehind;
    track.cursors.length = 0;
    const events = [...(await track.feed.step()).events];
    // Readers see an append whole or not at all, however many steps it takes.
    while (isAmidAppend(track.feed.cursor)) events.push(...(await track.feed.step()).events);
    this.leaveLater(track, events, derivedAtIndex);
    const keepers = await this.derive(track, events);
    if (events.length > 0) track.changedAtMs = this.options.clock.monotonicMs();
    const hasChanges = keepers.some(
      ({ customers, totals, counter }) => customers.length > 0 || totals.length > 0 || counter === 0,
    );
    track.unsavedSteps++;
    if (hasChanges || isIdle || track.unsavedSteps >= UNSAVED_STEPS_MAX)
      await this.save(track, keepers, derivedAtIndex);
    track.countedIndex = reachedAll(track.feed);
  }

  /** What came meanwhile comes again: a customer may have been removed before it, which this entry cannot tell. */
  private leaveLater(track: Track, events: SubscribedEvent[], index: number): void {
    const isLive = (cursor: Cursor) => cursor.scan === undefined || isAmidAppend(cursor);
    const first = track.cursors.findIndex((cursor) => isLive(cursor) && reachedIndex(cursor) > index);
    if (first < 1) return;
    track.feed.close();
    track.feed = this.feedAt(track.cursors[first - 1]!, track);
    events.length = first;
  }

  /** What the events change; those that do not fit into one entry come again. */
  private async derive(track: Track, events: readonly SubscribedEvent[]): Promise<CheckpointChange[]> {
    const { turns } = this.options;
    const step = new DeriveStep(this.options, track.kept);
    for (const [at, { event }] of events.entries()) {
      if (!step.isOfInterest(event)) continue;
      if (at === 0 || turns.isOver) await turns.next();
      try {
        const waited = step.add(event);
        if (waited !== undefined) await waited;
      } catch (thrown) {
        this.markOutdated(track, event.aggregateType, RingfoldError.from(thrown));
        throw thrown;
      }
      const cursor = track.cursors[at]!;
      if (!step.isFull || at === events.length - 1) continue;
      if (isAmidAppend(cursor) && !step.isOverfull) continue;
      track.feed.close();
      track.feed = this.feedAt(cursor, track);
      break;
    }
    return step.result();
  }

  private markOutdated({ kept }: Track, aggregateType: string, error: RingfoldError): void {
    if (error.code !== 'MODEL_OUTDATED') return;
    this.outdatedAggregates.set(aggregateType, error);
    for (const definition of kept.keys())
      if (definition.aggregateType === aggregateType) this.options.onFailure(definition, error);
  }

  /** Earlier versions of what stands here, unless the model still has them: nobody asks for them any more. */
  private outdated(track: Track): string[] {
    const { definitions, keepers } = this.options;
    const known = new Set(definitions.filter((one) => this.isInUse(one)).map(idOf));
    return keepers()
      .keepers.map(({ id }) => id)
      .filter((id) => !known.has(id) && [...track.kept.keys()].some((one) => isEarlierVersion(id, one)));
  }

  private async save(track: Track, keepers: CheckpointChange[], derivedAtIndex: number): Promise<void> {
    const { clock, propose, whenApplied } = this.options;
    const { cursor } = track.feed;
    const dropped = cursor.scan === undefined ? this.outdated(track) : [];
    const outcome = await propose({
      ...{ kind: 'set', space: '', customerId: '', actor: '', stampedAtMs: clock.nowMs() },
      ...{ keepers, derivedAtIndex, dropped, cursor: encodeCursor(cursor) },
    });
    if (outcome.kind === 'refused') throw outcome.error;
    assert(outcome.kind === 'set', 'a set entry becomes a change of keepers');
    // Another replica has led meanwhile, and gone further.
    if (!outcome.isApplied) return this.forget();
    await whenApplied(outcome.index);
    const records = new Map(this.options.keepers().keepers.map((record) => [record.id, record]));
    for (const definition of track.kept.keys()) track.kept.set(definition, records.get(idOf(definition)));
    const [record] = track.kept.values();
    assert(record !== undefined, 'a keeper has a record once it has changed');
    track.savedIndex = decodeCursor(record.cursor).fromIndex;
    track.unsavedSteps = 0;
  }
}

/** Nobody sees how far a scan of the past has come. A scan of one entry stands amid a write to several streams. */
function isAmidAppend({ fromIndex, sentEvents, scan }: Cursor): boolean {
  return scan === undefined ? sentEvents > 0 : scan.toIndex === fromIndex + 1;
}

/** Only events that matter to one of them are taken out of the log's rows. */
function eventsOf(definitions: readonly Derived[]): FeedFilter {
  const isOfAll = definitions.some(({ eventTypes }) => eventTypes.size === 0);
  return {
    aggregateTypes: new Set(definitions.map(({ aggregateType }) => aggregateType)),
    eventTypes: new Set(isOfAll ? [] : definitions.flatMap(({ eventTypes }) => [...eventTypes])),
    asStored: true,
  };
}

function isEarlierVersion(id: string, { kind, name, version }: Derived): boolean {
  return id.startsWith(`${kind}/${name}/`) && Number(id.slice(id.lastIndexOf('/') + 1)) < version;
}

/** Every event up to this index is counted. */
function reachedAll({ cursor }: Feed): number {
  return cursor.fromIndex;
}

/** The past is counted in the order of customers' hashes; whoever has passed it follows closely. */
function shareOf({ fromIndex, scan }: Cursor, { start, end }: KeyRange): number {
  if (scan === undefined) return fromIndex === 0 ? 0 : 1;
  const { last } = scan;
  return last === undefined ? 0 : (customerHash('', last.customerId) - start) / (end - start);
}

function isBehind({ kind, name }: Derived, share: number): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    `${kind} '${name}' is still being built (${Math.floor(share * 100)} % of a partition's events are counted); try again`,
    { retryAfterMs: RETRY_BEHIND_MS, details: { isBeingBuilt: true } },
  );
}

function isRetired({ kind, name }: Derived): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    `the cluster's upgrade has just replaced ${kind} '${name}'; try again`,
  );
}

const RETRY_BEHIND_MS = 500;
