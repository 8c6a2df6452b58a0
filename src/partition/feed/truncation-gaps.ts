/**
 * Retention does not wait for subscribers, because nodes store nothing about them. So a subscriber's feed fails if a
 * truncation has dropped events that its cursor has not passed.
 *
 * The check needs no scan of its own. A truncated stream keeps its newest commit, so a feed that is behind the truncated
 * commits meets the first remaining one. The tombstone then says where the last truncated commit was in the log.
 *
 * A feed from the beginning takes each stream as it finds it. A removal deletes the record of a truncation, so a removed
 * stream is no gap.
 */
import { decodeCommit } from '../../codec/rows.js';
import { truncatedEvents } from '../../codec/truncated-checkpoint.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import type { Model } from '../../core/model/model.js';
import { isReserved } from '../../core/reserved-names.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { RemovedStream } from '../../core/stream/records.js';
import type { RowHold } from '../../ports/remote-rows.js';
import { type PassedBeforeRestore, passedEndOf } from '../backup/cursor-coverage.js';
import type { PartitionScope, Row } from '../partition-scope.js';
import { truncatedAggregates } from '../retention/truncated-states.js';
import { addressOf, parseStreamKey, type StreamKeyParts } from '../rows/keys.js';
import { type FeedFilter, hasAggregate } from './feed-step.js';
import { nameSearch } from './name-search.js';
import type { TailCommit } from './packed-entries.js';

type Stream = Pick<StreamKeyParts, 'customerId' | 'aggregateType'>;

export interface FeedEnvironment {
  model: Model;
  featureLevel: () => number;
}

/** Where a scan stands. */
export interface ScanPlace {
  readonly position: Cursor;
  /** Whether the last event that the scan has shown belongs to the checked stream. */
  readonly isLastShown: boolean;
  readonly passedBefore: PassedBeforeRestore | undefined;
}

/** Checks one subscriber's feed of a partition. */
export class TruncationGaps {
  readonly #scope: PartitionScope;
  readonly #model: Model;
  readonly #filter: FeedFilter;
  readonly #featureLevel: () => number;
  readonly #beganAtIndex: number;
  readonly #acceptedIndex: number;
  /** The aggregates that may be truncated, and may have events for the subscriber. */
  readonly #watched = new Set<string>();
  #mayBeWatched: ((key: Uint8Array) => boolean) | undefined;

  constructor(
    scope: PartitionScope,
    { model, featureLevel }: FeedEnvironment,
    filter: FeedFilter,
    cursor: Cursor,
  ) {
    this.#scope = scope;
    this.#model = model;
    this.#filter = filter;
    this.#featureLevel = featureLevel;
    this.#beganAtIndex = scope.appliedIndex;
    this.#watch(model.aggregates.filter(({ retain }) => retain).map(({ type }) => type));
    const acceptsAll = isAtBeginning(cursor) && this.#watched.size > 0;
    this.#acceptedIndex = Math.min(acceptsAll ? Infinity : (cursor.acceptedIndex ?? 0), scope.appliedIndex);
  }

  /** Returns `Cursor.acceptedIndex` for a position of the feed. */
  acceptedAt(position: Cursor): number | undefined {
    const isNeeded = position.fromIndex < this.#acceptedIndex && !isAtBeginning(position);
    return isNeeded ? this.#acceptedIndex : undefined;
  }

  /** Call it before a scan. Another model may have truncated an aggregate that this one keeps whole. */
  async load(): Promise<void> {
    this.#watch(await truncatedAggregates(this.#scope));
  }

  /** Adds the rows that the checks of a page of commits may read. */
  expect(rows: readonly Row[], hold: RowHold): void {
    let last: string | undefined;
    for (const { key } of rows) {
      const customerId = this.streamOf(key)?.customerId;
      if (customerId === undefined || customerId === last) continue;
      this.#scope.holdCustomer(addressOf(customerId), hold);
      last = customerId;
    }
  }

  /** Returns the stream of a commit's key, if it needs checks. */
  streamOf(key: Uint8Array): StreamKeyParts | undefined {
    const stream = this.#mayBeWatched?.(key) ? parseStreamKey(key)! : undefined;
    return stream && this.#watched.has(stream.aggregateType) ? stream : undefined;
  }

  /**
   * Whether the feed skips a truncated commit that the tail still has. It is sent if the feed began before the truncation.
   * @throws INVALID_CHECKPOINT
   */
  skips(entry: TailCommit): boolean {
    const cut = this.#truncationOf(entry);
    if (cut === undefined) return true;
    if (cut.index > this.#beganAtIndex) return false;
    const { eventTypes } = this.#filter;
    const isWanted =
      eventTypes.size === 0 || decodeCommit(entry.row).events.some(({ type }) => eventTypes.has(type));
    if (isWanted) this.#refuse(entry, cut);
    return true;
  }

  /**
   * Checks a scanned commit that is the first of its stream, or lies before the first.
   * @throws INVALID_CHECKPOINT
   */
  check(stream: Stream, row: Row, { position, isLastShown, passedBefore }: ScanPlace): void {
    const { customerId, aggregateType } = stream;
    if (!this.#watched.has(aggregateType)) return;
    // A revision that is lower than any other, because a commit that was sent in part does not count as passed.
    const place = { customerId, aggregateType, firstRevision: -Infinity };
    const hasBegun = position.fromIndex > 0 || isLastShown || (passedBefore?.endOf(place, 1) ?? 0) > 0;
    const cut = hasBegun ? this.#truncationOf(stream) : undefined;
    // A cursor of this cluster has missed nothing that was truncated before the backup.
    if (cut === undefined || (cut.index <= this.#scope.restoredAtIndex && passedBefore === undefined)) return;
    // If the last truncated commit is not recorded, the scanned one bounds it.
    const last = cut.lastCommit ?? decodeCommit(row.value);
    const passedEnd = Math.max(
      passedEndOf(this.#scope.keys, position, { ...place, index: Math.min(last.index, cut.index) }),
      passedBefore?.endOf(place, last.originIndex) ?? 0,
    );
    if (passedEnd <= cut.lastRevision) this.#refuse(stream, cut);
  }

  #refuse({ customerId, aggregateType }: Stream, cut: RemovedStream): void {
    // The previous release drops `acceptedIndex` from a cursor, so a subscriber could not get past the gap.
    if (cut.index <= this.#acceptedIndex || this.#featureLevel() < FEATURE_LEVELS.wholeSubscriptions) return;
    throw truncatedEvents(customerId, aggregateType, cut.lastRevision + 1);
  }

  #truncationOf({ customerId, aggregateType }: Stream): RemovedStream | undefined {
    if (!this.#watched.has(aggregateType)) return undefined;
    const cuts = this.#scope.tombstone(addressOf(customerId))?.cuts;
    return cuts?.find((cut) => cut.aggregateType === aggregateType);
  }

  #watch(aggregateTypes: Iterable<string>): void {
    for (const type of aggregateTypes) if (this.#mayHaveWanted(type)) this.#watched.add(type);
    if (this.#watched.size > 0) this.#mayBeWatched = nameSearch(this.#watched);
  }

  /** The types of truncated events are no longer known, so any type that the aggregate accepts counts. */
  #mayHaveWanted(aggregateType: string): boolean {
    if (!hasAggregate(this.#filter, aggregateType)) return false;
    const { eventTypes } = this.#filter;
    const aggregate = this.#model.aggregates.find(({ type }) => type === aggregateType);
    const isPossible = (type: string) =>
      !isReserved(type) && (aggregate === undefined || aggregate.schemaOf(type) !== undefined);
    return eventTypes.size === 0 || eventTypes.values().some(isPossible);
  }
}

function isAtBeginning({ fromIndex, sentEvents, scan, inherited }: Cursor): boolean {
  return fromIndex === 0 && sentEvents === 0 && scan === undefined && inherited === undefined;
}
