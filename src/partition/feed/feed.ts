/**
 * The events of one partition from a cursor on. What is older than the tail is scanned from the store in key order, up
 * to an index that is fixed when the scan begins. Further scans follow until the tail covers the rest, which comes in
 * commit order. Nothing is missed or repeated at that seam: a scan leaves out what the cursor covers and what came
 * after its fixed end. If the journal covers the scan's indexes, the scan skips unchanged customers.
 *
 * The tail reports a removal in its place. A scan first reports all removals up to its fixed end, and then sends the
 * events that are left. So a customer's removal comes after the events that it has removed, and before later ones.
 *
 * Restored rows share one index and are never in the tail. The scan leaves out what the inherited cursors had passed.
 *
 * Truncated events are not sent. A subscriber's feed fails if it lacks some (`truncation-gaps.ts`).
 *
 * No iterator is held between steps, so a slow subscriber does not delay erasure. The tail is held from the beginning
 * of a scan until the feed has caught up, so that the scan usually ends where the tail begins.
 */

import { decodeCommit, indexOfCommit } from '../../codec/rows.js';
import { customerHash } from '../../core/hash.js';
import type { Model } from '../../core/model/model.js';
import { newestShape } from '../../core/model/upcast.js';
import type { Cursor, ScanCursor } from '../../core/stream/cursor.js';
import { type CustomerRecord, headOf } from '../../core/stream/records.js';
import type { RowHold } from '../../ports/remote-rows.js';
import { PassedBeforeRestore } from '../backup/cursor-coverage.js';
import type { ByteRange, PartitionScope, Row, RowScan } from '../partition-scope.js';
import type { PlacedCommit } from '../read/recorded-event.js';
import { lastRowKey } from '../read/stream-reader.js';
import { addressOf, parseStreamKey, type StreamKeyParts } from '../rows/keys.js';
import { expectCustomers, withRows } from '../rows/prefetch-rows.js';
import { customersOfCommits } from './customers-of-commits.js';
import { type FeedFilter, FeedStep, type FeedStepSource, hasAggregate, isOpenEnded } from './feed-step.js';
import { nameSearch } from './name-search.js';
import { isRemoval, type TailCommit, type TailEntry, type TailRemoval } from './packed-entries.js';
import {
  hasPassedAll,
  keyAfter,
  PAST_ALL_REMOVALS,
  removalKey,
  removalsOf,
  tombstonesAfter,
} from './removal-scan.js';
import { SkippingScan } from './skipping-scan.js';
import type { TruncationGaps } from './truncation-gaps.js';

/** What a feed uses of its scope. */
export type FeedScope = Pick<
  PartitionScope,
  | 'partition'
  | 'feedStepEventsMax'
  | 'keys'
  | 'remote'
  | 'restoredAtIndex'
  | 'tail'
  | 'appliedIndex'
  | 'check'
  | 'read'
  | 'scan'
  | 'page'
  | 'changedHashes'
  | 'head'
  | 'holdCustomer'
  | 'customerIdOf'
  | 'slice'
  | 'nextSlice'
>;

/** Encodes a cursor for a subscriber. */
export type EncodeCursor = (cursor: Cursor) => Uint8Array;

/** Commits taken from the tail, or rows from the store, in one step. */
const STEP_COMMITS_MAX = 256;
/**
 * Bytes taken from the tail in one step. The tail copies each commit, which is wasted if the step has no room for it.
 */
const STEP_TAIL_BYTES_MAX = 1024 * 1024;
/** A scan in bulk reads on until its step has this many events. */
const BULK_EVENTS_MIN = 192;
/** A step stops scanning after this many rows, even if it has found too few wanted events. */
const STEP_PASSED_MAX = 16_384;
/** Rows read at a time, after a step's first page had too few wanted events. */
const PASSED_PAGE_ROWS = 1024;

/** Reads a partition's events and removals from a cursor on, one step at a time. */
export class Feed {
  private readonly scope: FeedScope;
  private readonly model: Model;
  private readonly source: FeedStepSource;
  private readonly filter: FeedFilter;
  /** The feed's cursor, without its inherited cursors. */
  private position: Cursor;
  private readonly passedBefore: PassedBeforeRestore | undefined;
  private readonly startIndex: number;
  /** The last row the scan has passed whole; known only to a feed that has read it itself. */
  private lastKey: Uint8Array | undefined;
  /** The last event that the scan has passed and whose customer the subscriber may know. */
  private lastShown: ScanCursor['last'];
  private releaseTail: (() => void) | undefined;
  private readonly mayNameEventType: (commit: Uint8Array) => boolean;
  private readonly mayNameAggregate: (key: Uint8Array) => boolean;
  /** The last index that was applied when the feed began. */
  private readonly beganAtIndex: number;
  /** The journal's answer for the current scan, once it was asked. */
  private changed: { hashes: Uint32Array | undefined } | undefined;
  /** Customers that were read together with the scan's current page. */
  private pageCustomers: ReadonlyMap<string, CustomerRecord> | undefined;
  readonly #gaps: TruncationGaps | undefined;
  /** The end of the scan for which `#gaps` was loaded. */
  #loadedForIndex: number | undefined;

  /** @param gaps only for a subscriber. Retention waits for views and consumers */
  constructor(
    scope: FeedScope,
    model: Model,
    filter: FeedFilter,
    cursor: Cursor,
    encodeCursor: EncodeCursor,
    gaps?: TruncationGaps,
  ) {
    scope.check();
    this.#gaps = gaps;
    const { inherited, ...own } = cursor;
    const withRemovals = filter.removals === true;
    this.passedBefore =
      inherited &&
      new PassedBeforeRestore(
        scope.keys,
        inherited.map((one) => ({ ...startingAt(one, withRemovals), range: one.range })),
      );
    this.startIndex = cursor.fromIndex;
    this.scope = scope;
    this.model = model;
    this.source = {
      partition: scope.partition,
      eventsMax: scope.feedStepEventsMax,
      newest: newestShape(model),
      encodeCursor: inherited ? (position) => encodeCursor(this.withInherited(position)) : encodeCursor,
    };
    this.filter = filter;
    this.mayNameEventType = nameSearch(filter.eventTypes);
    this.mayNameAggregate = isOpenEnded(filter.aggregateTypes)
      ? () => true
      : nameSearch(filter.aggregateTypes);
    this.beganAtIndex = scope.appliedIndex;
    this.position = startingAt(own, withRemovals);
    this.lastShown = this.position.scan?.last;
  }

  get cursor(): Cursor {
    return this.withInherited(this.position);
  }

  /**
   * The cursor for a subscriber. A subscriber can decode it, so it names no customer of a removed stream or of an
   * aggregate outside the filter. A resumed scan passes those rows again.
   */
  get encodedCursor(): Uint8Array {
    const { position, lastShown } = this;
    const { scan } = position;
    return this.source.encodeCursor(
      scan === undefined ? position : { ...position, scan: { ...scan, last: lastShown } },
    );
  }

  /** @throws why the feed's scope has ended. After a split, the new partition has a part of what comes next. */
  checkRange(): void {
    this.scope.check();
  }

  /** Whether the next step must read the store instead of the in-memory tail. */
  get needsScan(): boolean {
    return this.position.scan !== undefined || this.position.fromIndex < this.scope.tail.startIndex;
  }

  /** There is something committed that this feed has not passed. */
  get isBehind(): boolean {
    return this.position.scan !== undefined || this.position.fromIndex < this.scope.appliedIndex;
  }

  /**
   * Returns the next events, up to a bound. The step is empty if there are none, or the filter wants none that it
   * passed.
   * @throws INVALID_CHECKPOINT if a subscriber has missed truncated events. The feed must then not be read on
   */
  async step(): Promise<FeedStep> {
    const step = await withRows(
      this.scope,
      () => this.scope.read(() => (this.needsScan ? this.stepScan() : this.stepTail())),
      (hold) => this.expectTailRows(hold),
    );
    // The tail is held only until the feed has caught up, because a subscriber may follow it for years.
    if (!this.isBehind) this.close();
    return step;
  }

  /** Releases the tail. The feed can still be read afterwards. */
  close(): void {
    this.releaseTail?.();
    this.releaseTail = undefined;
  }

  /**
   * Adds the cursors from before a restore to a position. Only the first scan needs them, so they are left out once its
   * end has moved `fromIndex`.
   */
  private withInherited(position: Cursor): Cursor {
    const isNeeded = this.passedBefore !== undefined && position.fromIndex === this.startIndex;
    return isNeeded ? { ...position, inherited: this.passedBefore.cursors } : position;
  }

  private stepTail(): FeedStep {
    const step = new FeedStep(this.source, this.filter);
    const { tail } = this.scope;
    if (this.hasNothingInTail) {
      this.passUpTo(this.scope.appliedIndex);
      return step;
    }
    const entries = tail.after(this.position.fromIndex, STEP_COMMITS_MAX, STEP_TAIL_BYTES_MAX);
    const reachesEnd = entries.length === tail.countAfter(this.position.fromIndex);
    for (let at = 0, end = 1; at < entries.length; at = end++) {
      const entry = entries[at]!;
      let isWhole = true;
      if (!this.isInRange(entry)) this.position = after(entry.index);
      else if (isRemoval(entry)) isWhole = this.passRemoval(entry, step);
      else {
        while (entries[end]?.index === entry.index && !isRemoval(entries[end]!)) end++;
        if (end - at > 1) this.passWrite(entries.slice(at, end) as TailCommit[], step);
        else if (
          !this.hasAggregate(entry.aggregateType) ||
          !this.mayNameEventType(entry.row) ||
          this.isCutOff(entry)
        )
          this.position = after(entry.index);
        else isWhole = this.passTailCommit(placedOf(entry), entry.index, step);
      }
      if (!isWhole || step.isFull) return step;
    }
    // Also advance past the entries that have left nothing in the tail.
    if (reachesEnd) this.passUpTo(this.scope.appliedIndex);
    return step;
  }

  /** Whether all that is left in the tail belongs to aggregates outside the filter. */
  private get hasNothingInTail(): boolean {
    const { aggregateTypes } = this.filter;
    const isPassed = (type: string) => this.scope.tail.lastIndexOf(type) <= this.position.fromIndex;
    return !isOpenEnded(aggregateTypes) && aggregateTypes.values().every(isPassed);
  }

  /**
   * Whether a tail entry's customer still belongs to this partition. A split narrows the range when it is applied, but
   * restarts the tail only when it is durable. In between, the tail has customers whose events the new partition sends.
   * The entries of one index all belong to one customer.
   */
  private isInRange(entry: TailEntry): boolean {
    const hash = isRemoval(entry) ? entry.removals[0]!.customerHash : customerHash('', entry.customerId);
    return this.scope.keys.has(hash);
  }

  /**
   * Whether to skip a commit that retention has dropped but the tail still has. Commits from before the feed began are
   * skipped, as a scan of the store would skip them. Later commits are sent.
   */
  private isCutOff(entry: TailCommit): boolean {
    const { customerId, aggregateType, firstRevision } = entry;
    if (!this.mayBeCutOff(entry)) return false;
    const isTruncated = firstRevision < (this.firstRevisionOf(customerId, aggregateType) ?? 0);
    return isTruncated && (this.#gaps?.skips(entry) ?? true);
  }

  private mayBeCutOff({ aggregateType, index }: TailCommit): boolean {
    if (index > this.beganAtIndex) return false;
    return this.model.aggregates.some(({ type, retain }) => type === aggregateType && retain);
  }

  /**
   * Prefetches the customer rows that a step through the tail reads. The step moves the position as it goes, so it
   * cannot be repeated for a missing row.
   */
  private expectTailRows(hold: RowHold): void {
    const { fromIndex } = this.position;
    if (this.needsScan || fromIndex >= this.beganAtIndex) return;
    for (const entry of this.scope.tail.after(fromIndex, STEP_COMMITS_MAX, STEP_TAIL_BYTES_MAX))
      if (!isRemoval(entry) && this.mayBeCutOff(entry))
        this.scope.holdCustomer(addressOf(entry.customerId), hold);
  }

  /**
   * The index up to which a scan may skip rows. Undefined at the start, and before the restored rows: they all share
   * one index, so even a few indexes may cover the whole partition.
   */
  private get passedIndex(): number | undefined {
    const { fromIndex } = this.position;
    return fromIndex > 0 && fromIndex >= this.scope.restoredAtIndex ? fromIndex : undefined;
  }

  /** Returns false if the removal must wait for the next step, because removals precede a step's events. */
  private passRemoval({ index, removals }: TailRemoval, step: FeedStep): boolean {
    if (this.filter.removals && step.events.length > 0) return false;
    this.position = after(index);
    if (!this.filter.removals) return true;
    for (const [at, removal] of removals.entries()) {
      const isLast = at === removals.length - 1;
      step.addRemoval(removal, isLast ? this.position : amidRemovals(index, removalKey(removal)), index);
    }
    return true;
  }

  /** False when the step was full before the commit's end. */
  private passTailCommit(placed: PlacedCommit, index: number, step: FeedStep): boolean {
    const alreadySent = this.position.fromIndex + 1 === index ? this.position.sentEvents : 0;
    const count = placed.commit.events.length;
    for (let at = alreadySent; at < count; at++) {
      if (step.isFull) return false;
      this.position = at === count - 1 ? after(index) : { fromIndex: index - 1, sentEvents: at + 1 };
      step.add(placed, at, this.position);
    }
    return true;
  }

  /**
   * A write to several streams has one index for all its commits, so a step takes it whole. Between its events the cursor
   * is that of a scan for this entry alone; that is why the commits go in key order.
   */
  private passWrite(commits: readonly TailCommit[], step: FeedStep): void {
    const { index, customerId } = commits[0]!;
    const address = addressOf(customerId);
    const keyOf = ({ aggregateType }: TailCommit) => this.scope.keys.commit(address, aggregateType, 0);
    const sorted = commits.toSorted((one, other) => Buffer.compare(keyOf(one), keyOf(other)));
    const lastRemoval = this.filter.removals ? PAST_ALL_REMOVALS : undefined;
    this.position = after(index);
    const wanted = sorted.flatMap((entry) => {
      if (this.isCutOff(entry)) return [];
      const placed = placedOf(entry);
      return placed.commit.events.flatMap(({ type }, at) =>
        step.wants(entry.aggregateType, type) ? { placed, at } : [],
      );
    });
    for (const [place, { placed, at }] of wanted.entries()) {
      const last = { customerId, aggregateType: placed.aggregateType, revision: placed.firstRevision + at };
      const amid = { fromIndex: index - 1, sentEvents: 0, scan: { toIndex: index, last, lastRemoval } };
      step.add(placed, at, place === wanted.length - 1 ? this.position : amid);
    }
  }

  private passUpTo(index: number): void {
    if (this.position.fromIndex < index) this.position = after(index);
  }

  private async stepScan(): Promise<FeedStep> {
    const scan = this.position.scan ?? this.beginScan();
    if (this.filter.removals && !hasPassedAll(scan)) return await this.scanRemovals(scan);
    if (this.#loadedForIndex !== scan.toIndex) await this.#gaps?.load();
    this.#loadedForIndex = scan.toIndex;
    const step = new FeedStep(this.source, this.filter);
    const reading = this.openScan('commit', await this.scanRange(scan), scan.toIndex);
    try {
      // Most of the past may be of no interest: a step that has found too little goes on for a while.
      const eventsMin = this.filter.inBulk ? BULK_EVENTS_MIN : 1;
      for (let passed = 0; step.events.length < eventsMin && passed < STEP_PASSED_MAX;) {
        const rows = await reading.next(passed === 0 ? STEP_COMMITS_MAX : PASSED_PAGE_ROWS);
        // A page may be short for reasons of the store; only an empty one is the end.
        if (rows.length === 0) this.endScan(scan);
        else if (this.filter.toleratesRemoved && this.passedIndex === undefined && !this.scope.remote)
          this.pageCustomers = await customersOfCommits(this.scope, rows);
        const pass = () => rows.length > 0 && this.passRows(rows, scan.toIndex, step);
        const expect = (hold: RowHold) => {
          expectCustomers(this.scope, rows)(hold);
          this.#gaps?.expect(rows, hold);
        };
        if (!(await withRows(this.scope, pass, expect))) break;
        passed += rows.length;
      }
    } finally {
      this.pageCustomers = undefined;
      await reading.close();
    }
    return step;
  }

  /** Opens a scan, which may leave out rows that have nothing between the position and `toIndex`. */
  private openScan(kind: 'commit' | 'tombstone', range: ByteRange, toIndex: number): RowScan {
    const { scope, passedIndex: afterIndex } = this;
    if (afterIndex === undefined) return scope.scan(range);
    this.changed ??= { hashes: scope.changedHashes(afterIndex, toIndex) };
    const { hashes } = this.changed;
    return hashes ? new SkippingScan(scope, kind, range, hashes) : scope.scan(range, { afterIndex });
  }

  private mayBeWanted({ key, value }: Row): boolean {
    return this.mayNameAggregate(key) && this.mayNameEventType(value);
  }

  /** Adds the rows' events to the step. Returns false if the step filled up first. */
  private async passRows(rows: readonly Row[], toIndex: number, step: FeedStep): Promise<boolean> {
    const { fromIndex, sentEvents, scan } = this.position;
    let skippedFrom = 0;
    let checked: StreamKeyParts | undefined;
    for (let at = 0; at < rows.length; at++) {
      const row = rows[at]!;
      const isNew = indexOfCommit(row.value) > fromIndex;
      if (!isNew || !this.mayBeWanted(row)) {
        // Wanted events may have been truncated before an unwanted one. One check for each stream of the page is enough.
        const stream = isNew ? this.#gaps?.streamOf(row.key) : undefined;
        if (stream !== undefined && !isSameStream(stream, checked)) {
          this.#checkGap(stream, row, this.streamStart(stream.customerId, stream.aggregateType));
          checked = stream;
        }
        this.lastKey = row.key;
        // Only the last row of a page is needed as the place where a scan resumes.
        if (at < rows.length - 1) continue;
        const { customerId, aggregateType, firstRevision } = parseStreamKey(row.key)!;
        const last = { customerId, aggregateType, revision: firstRevision };
        this.position = { fromIndex, sentEvents, scan: { ...scan, toIndex, last } };
        if (this.hasAggregate(aggregateType) && firstRevision >= this.streamStart(customerId, aggregateType))
          this.lastShown = last;
        continue;
      }
      const isWhole = this.passRow(row, rows.slice(skippedFrom, at), toIndex, step);
      skippedFrom = at + 1;
      // A row that was passed only in part is found again by its last event.
      this.lastKey = isWhole ? row.key : undefined;
      if (!isWhole || step.isFull) return false;
      if (this.scope.slice.isOver) await this.scope.nextSlice();
    }
    return true;
  }

  private async scanRemovals({ toIndex, lastRemoval }: ScanCursor): Promise<FeedStep> {
    const { fromIndex, sentEvents } = this.position;
    const step = new FeedStep(this.source, this.filter);
    const pass = (key: Uint8Array) => {
      this.position = { fromIndex, sentEvents, scan: { toIndex, lastRemoval: key } };
    };
    const reading = this.openScan('tombstone', tombstonesAfter(this.scope.keys, lastRemoval), toIndex);
    const rows = await reading.next(STEP_COMMITS_MAX).finally(() => reading.close());
    for (const row of rows) {
      let customerId: string | undefined;
      for (const scanned of removalsOf(row, lastRemoval)) {
        const { removal, index, key } = scanned;
        pass(key);
        const isWanted = index > fromIndex && index <= toIndex && !this.passedBefore?.hasRemoval(scanned);
        if (!isWanted) continue;
        if (removal.isRedaction && this.filter.redactions) {
          // The subscriber needs the id to read the event again. Without one, the customer was removed meanwhile.
          customerId ??= await this.scope.customerIdOf(removal.customerHash, removal.customerDigest);
          if (customerId !== undefined) step.addRemoval({ ...removal, customerId }, this.position);
        } else {
          // Restored removals share one index, so only their original one tells their entries apart.
          const isRestored = index <= this.scope.restoredAtIndex;
          step.addRemoval(removal, this.position, isRestored ? scanned.originIndex : index);
        }
      }
      pass(keyAfter(row));
      if (step.isFull) return step;
    }
    if (rows.length === 0) pass(PAST_ALL_REMOVALS);
    return step;
  }

  private beginScan(): ScanCursor {
    this.close();
    this.releaseTail = this.scope.tail.hold();
    this.lastShown = undefined;
    this.lastKey = undefined;
    const { fromIndex, sentEvents } = this.position;
    const scan = { toIndex: this.scope.appliedIndex };
    this.position = { fromIndex, sentEvents, scan };
    return scan;
  }

  private endScan({ toIndex }: ScanCursor): void {
    this.changed = undefined;
    this.lastKey = undefined;
    this.position = after(toIndex);
    // If the tail has moved past the scan's end despite the hold, release it. The next scan holds it again.
    if (this.needsScan) this.close();
  }

  private async scanRange({ last }: ScanCursor): Promise<ByteRange> {
    const { keys } = this.scope;
    if (this.lastKey !== undefined) return keys.commitsAfter(this.lastKey);
    if (last === undefined) return keys.all('commit');
    // The last event may be in the middle of a commit: find the one that holds it.
    const { customerId, aggregateType, revision } = last;
    const address = addressOf(customerId);
    const holder = await lastRowKey(this.scope, keys.commits(address, aggregateType, 0, revision + 1));
    const start = holder ?? keys.commit(address, aggregateType, revision + 1);
    const all = keys.all('commit');
    // Do not start before this partition's range. After a split, the cursor may name an event of the parent partition.
    return { start: Buffer.compare(start, all.start) < 0 ? all.start : start, end: all.end };
  }

  /** False when the step was full before the commit's end. @param skippedRows the rows just before it */
  private passRow(row: Row, skippedRows: readonly Row[], toIndex: number, step: FeedStep): boolean {
    const { fromIndex, sentEvents, scan } = this.position;
    const key = parseStreamKey(row.key)!;
    const { customerId, aggregateType, firstRevision } = key;
    const commit = decodeCommit(row.value);
    const streamStart = this.streamStart(customerId, aggregateType);
    this.#checkGap(key, row, streamStart);
    const isRemoved = firstRevision < streamStart;
    const isShown = !isRemoved && this.hasAggregate(aggregateType);
    const isWanted = !isRemoved && commit.index > fromIndex && commit.index <= toIndex;
    const skipped =
      isWanted && this.filter.withSkipped ? this.commitsBefore(key, skippedRows, streamStart) : undefined;
    const placed = { customerId, aggregateType, firstRevision, commit, skipped };
    const last = scan?.last;
    const isLastStream = last?.customerId === customerId && last.aggregateType === aggregateType;
    const passedRevision = isLastStream ? last.revision : -1;
    const sentBeforeRestore = (this.passedBefore?.endOf(key, commit.originIndex) ?? 0) - firstRevision;
    const alreadySent = Math.max(commit.index === fromIndex + 1 ? sentEvents : 0, sentBeforeRestore);
    const passUpTo = (revision: number) => {
      const passed = { customerId, aggregateType, revision };
      this.position = {
        fromIndex,
        sentEvents,
        scan: { toIndex, last: passed, lastRemoval: scan?.lastRemoval },
      };
      if (isShown) this.lastShown = passed;
    };
    for (let at = 0; at < commit.events.length; at++) {
      const revision = firstRevision + at;
      if (revision <= passedRevision) continue;
      if (step.isFull) return false;
      if (!isWanted || at < alreadySent || !step.wants(aggregateType, commit.events[at]!.type)) continue;
      passUpTo(revision);
      step.add(placed, at, this.position);
    }
    passUpTo(Math.max(passedRevision, firstRevision + commit.events.length - 1));
    return true;
  }

  #checkGap(key: StreamKeyParts, row: Row, streamStart: number): void {
    if (streamStart === 0 || key.firstRevision > streamStart) return;
    const { position, lastShown, passedBefore } = this;
    this.#gaps?.check(key, row, { position, isLastShown: isSameStream(key, lastShown), passedBefore });
  }

  /** Decodes the last of `rows`, as far as they are live commits of the stream of `next` and new to this feed. */
  private commitsBefore(next: StreamKeyParts, rows: readonly Row[], streamStart: number): PlacedCommit[] {
    const commits: PlacedCommit[] = [];
    for (let at = rows.length - 1, end = next.firstRevision; at >= 0 && end > streamStart; at--) {
      const { key, value } = rows[at]!;
      if (indexOfCommit(value) <= this.position.fromIndex) break;
      const { customerId, aggregateType, firstRevision } = parseStreamKey(key)!;
      if (customerId !== next.customerId || aggregateType !== next.aggregateType) break;
      commits.push({ customerId, aggregateType, firstRevision, commit: decodeCommit(value) });
      end = firstRevision;
    }
    return commits.reverse();
  }

  private hasAggregate(aggregateType: string): boolean {
    return hasAggregate(this.filter, aggregateType);
  }

  /** Rows below this revision are removed or truncated. They stay on disk for a while, but are never sent. */
  private streamStart(customerId: string, aggregateType: string): number {
    return this.firstRevisionOf(customerId, aggregateType) ?? Number.POSITIVE_INFINITY;
  }

  /** Undefined when nothing of the stream is left. */
  private firstRevisionOf(customerId: string, aggregateType: string): number | undefined {
    const scanned = this.pageCustomers?.get(customerId);
    const head = scanned
      ? headOf(scanned, aggregateType)
      : this.scope.head(addressOf(customerId), aggregateType, 'peek');
    return head?.firstRevision;
  }
}

function placedOf({ customerId, aggregateType, firstRevision, row }: TailCommit): PlacedCommit {
  return { customerId, aggregateType, firstRevision, commit: decodeCommit(row) };
}

function isSameStream(
  one: StreamKeyParts,
  other: Pick<StreamKeyParts, 'customerId' | 'aggregateType'> | undefined,
): boolean {
  return one.customerId === other?.customerId && one.aggregateType === other.aggregateType;
}

function after(index: number): Cursor {
  return { fromIndex: index, sentEvents: 0 };
}

/** Returns a cursor between two removals of one entry. It resumes with a scan of that entry alone. */
function amidRemovals(index: number, lastRemoval: Uint8Array): Cursor {
  return { fromIndex: index - 1, sentEvents: 0, scan: { toIndex: index, lastRemoval } };
}

/** A scan that began without removals starts again if the subscriber now asks for them. */
function startingAt(cursor: Cursor, withRemovals: boolean): Cursor {
  const { fromIndex, sentEvents, scan } = cursor;
  if (scan === undefined) return cursor;
  if (!withRemovals) return { ...cursor, scan: { toIndex: scan.toIndex, last: scan.last } };
  if (scan.last !== undefined && scan.lastRemoval === undefined) return { fromIndex, sentEvents };
  return cursor;
}
