import { decodeCursor } from '../../codec/checkpoint.js';
import { encodeCommit, encodeErasure, NO_DEADLINE } from '../../codec/rows.js';
import type { StreamRemoval } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import { isReserved } from '../../core/reserved-names.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type {
  AppendEntry,
  LogEntry,
  RedactEntry,
  RemoveEntry,
  RestorationEntry,
  SetEntry,
  SplitEntry,
} from '../../core/stream/log-entry.js';
import type { RemovedStream, StreamHead } from '../../core/stream/records.js';
import { headOf } from '../../core/stream/records.js';
import { latin1Text } from '../../lib/binary/bytes.js';
import type { StateMachine } from '../../ports/partition-log.js';
import type { RowHold } from '../../ports/remote-rows.js';
import type { RowBatch } from '../../ports/storage.js';
import { applyRemove } from '../erasure/apply-remove.js';
import { guardFailure } from '../erasure/check-removal-guard.js';
import type { ErasureJob } from '../erasure/erasure-job.js';
import type { TailCommit, TailRemoval } from '../feed/packed-entries.js';
import { redactionNotice } from '../feed/removal-scan.js';
import { applyRestore } from '../history/apply-restore.js';
import type { PartitionCopy } from '../partition-copy.js';
import type { CachedState, CopyFoldCache } from '../read/fold-cache.js';
import type { StateWatchers } from '../read/state-watchers.js';
import { applyRedaction } from '../redaction/apply-redaction.js';
import { applyRestoration } from '../restore/apply-restoration.js';
import { beingRestored, type RestoreStatus } from '../restore/restore-status.js';
import { applyTruncation } from '../retention/apply-truncation.js';
import type { RetentionJob } from '../retention/retention-job.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import { type CustomerAddress, customerAddress, type SlotKeys } from '../rows/keys.js';
import { movedOn } from '../split/moved-customer-error.js';
import type { Splitting } from '../split/splitting.js';
import type { RecentKeys } from '../unique/recent-keys.js';
import type { ExpiryJob } from '../values/expiry-job.js';
import { type AppendDecision, applyAppend, ERASED_FROM_LOG, type Erasure } from './apply-append.js';
import { addingKeys, applySet, keptOf } from './apply-checkpoint-changes.js';
import { BusyCustomers } from './busy-customers.js';
import type { Outcome } from './outcome.js';
import { expectRowsOfCustomer, expectRowsOfKeys, expectRowsOfSet } from './rows-to-prefetch.js';
import { EVERY_CUSTOMER, UnpublishedEntries } from './unpublished-entries.js';

export interface StateMachineOptions {
  copy: PartitionCopy;
  foldCache: CopyFoldCache;
  watchers: StateWatchers;
  splitting: Splitting;
  recentKeys?: RecentKeys | undefined;
  /** The jobs learn of new work as soon as its rows are durable. */
  expiry: ExpiryJob;
  retention: Pick<RetentionJob, 'hasLimit' | 'isTooLong' | 'queue'>;
  erasure: Pick<ErasureJob, 'eraser' | 'leftovers'>;
}

/** What was applied, but is not yet shown to readers. */
type Applied =
  | ({ kind: 'commit' } & TailCommit)
  /** The leader knows the state after the commit before this item. */
  | { kind: 'state'; address: CustomerAddress; aggregateType: string; state: CachedState }
  /** Something is to be cleared from disk. */
  | { kind: 'erasure'; requestedAtMs: number }
  /** A value was put that expires at this time. */
  | { kind: 'expiry'; atMs: number }
  | { kind: 'split'; child: number; index: number }
  /** The log has something of a customer who has left. */
  | { kind: 'leftover' }
  /** Customers who have left were deleted from a view. */
  | { kind: 'forgotten' }
  /** The stream may have more events than it should. */
  | { kind: 'growth'; address: CustomerAddress; aggregateType: string }
  | { kind: 'redaction'; entry: RedactEntry; notice: TailRemoval }
  | { kind: 'removal'; removal: TailRemoval };

/** What the log drives: entries become rows, and what has become durable is shown to readers. */
export class PartitionStateMachine implements StateMachine<LogEntry, Outcome> {
  private readonly options: StateMachineOptions;
  private readonly copy: PartitionCopy;
  /** The rows that entries are decided from. */
  private readonly target: {
    keys: SlotKeys;
    rows: CustomerRows;
    checkpoints: CheckpointRows;
    restoration: RestoreStatus;
  };
  private applied: Applied[] = [];
  private sealed: Applied[] = [];
  readonly #unpublished = new UnpublishedEntries();
  /** Changes as entries are applied, because a removal can be answered before it is published. */
  readonly busyCustomers = new BusyCustomers();
  /** The last entry that was applied, durably or not. */
  lastIndex = 0;

  constructor(options: StateMachineOptions) {
    const { keys, customers, checkpoints, restoration } = options.copy;
    this.options = options;
    this.copy = options.copy;
    this.target = { keys, rows: customers, checkpoints, restoration };
  }

  get stoppedBy(): RingfoldError | undefined {
    return this.copy.quarantine;
  }

  get appendIdsUntilMs(): number | undefined {
    return this.copy.customers.appendIdsUntilMs;
  }

  /** Starts from the rows on disk, which reach to `appliedIndex`. */
  startAt(appliedIndex: number, appendIdsUntilMs: number | undefined): void {
    this.discard();
    // The skipped entries may have removed customers.
    this.busyCustomers.clear();
    this.copy.customers.startFrom(appendIdsUntilMs);
    this.copy.journal.startAt(appliedIndex);
    this.lastIndex = appliedIndex;
    if (this.options.recentKeys) this.options.recentKeys.neededIndex = appliedIndex;
    this.copy.restartTail(appliedIndex);
    this.copy.wakeFeeds();
  }

  apply(entry: LogEntry, index: number, own: RowBatch): Outcome {
    const { splitting } = this.options;
    const { restoration } = this.copy;
    this.lastIndex = index;
    this.options.recentKeys?.record(entry, index);
    if (this.applied.length === 0) this.busyCustomers.advanceTo(this.copy.clock.monotonicMs());
    // A `set` changes only views and checkpoints, which lookups do not read.
    if (entry.kind === 'restoration' || entry.kind === 'split') this.#unpublished.add(EVERY_CUSTOMER, index);
    const batch = splitting.mirrored(own);
    try {
      if (entry.kind === 'restoration') {
        this.copy.journal.skipTo(index);
        return applyRestoration(entry, index, this.target, batch);
      }
      if (restoration.latest.phase !== 'open') return { kind: 'refused', error: beingRestored() };
      if (entry.kind === 'split') return this.applySplit(entry, index, batch);
      if (entry.kind === 'set') {
        // To drop an index or projection, nothing needs to be derived.
        const isDerived = entry.keepers.length > 0 || entry.removedKeys !== undefined;
        if (isDerived && splitting.isOfEarlierRange(entry.derivedAtIndex)) {
          // The entry predates a split and may hold keys of customers who have left, so it must be cleared from the
          // log.
          this.applied.push({ kind: 'leftover' });
          return { kind: 'set', isApplied: false, index };
        }
        // Ignore an entry that was derived before a restore, because the restore has replaced its views.
        if (isDerived && entry.derivedAtIndex < restoration.latest.restoredAtIndex)
          return { kind: 'set', isApplied: false, index };
        const { rows: customers, checkpoints, keys } = this.target;
        const { outcome, gone } = applySet(entry, index, { customers, checkpoints, keys }, batch);
        for (const { address, removed } of gone.late)
          this.putErasure(removed, address, index, entry.stampedAtMs, batch);
        if (gone.hasLeavers) this.applied.push({ kind: 'forgotten' });
        return outcome;
      }
      const address = addressOf(entry);
      this.#unpublished.add(address.hash, index);
      if (!this.copy.keys.has(address.hash)) {
        // The entry is in this log, and must not outlive a removal in the customer's new partition.
        this.applied.push({ kind: 'leftover' });
        return { kind: 'refused', error: movedOn() };
      }
      if (entry.kind === 'remove') return this.applyRemove(entry, address, index, batch);
      if (entry.kind === 'redact') return this.applyRedaction(entry, address, index, batch);
      const { rows } = this.target;
      const failure = guardFailure(entry, address, rows);
      if (failure !== undefined) {
        this.putErasure(ERASED_FROM_LOG, address, index, entry.stampedAtMs, batch);
        return { kind: 'refused', error: failure };
      }
      const decision =
        entry.kind === 'append'
          ? this.#applyAppend(entry, address, index, batch)
          : entry.kind === 'cut'
            ? applyTruncation(entry, address, index, this.target, batch)
            : applyRestore(entry, address, index, this.target, batch);
      return this.putCommits(decision, address, index, entry.stampedAtMs, batch);
    } catch (error) {
      if (!(error instanceof RingfoldError)) throw error;
      const reported = this.copy.report(error);
      // A read has failed without damage. Throw instead of refusing the entry, because the other replicas apply it.
      if (this.copy.quarantine === undefined) throw reported;
      // A damaged row: nothing was put yet. This copy can decide nothing any more.
      return { kind: 'refused', error: reported };
    }
  }

  expectRows(entry: LogEntry, hold: RowHold): void {
    const { target } = this;
    if (entry.kind === 'set') expectRowsOfSet(entry, target, hold);
    else if (entry.kind === 'restoration') {
      if (entry.step.kind === 'keepers') expectRowsOfSet(entry.step.set, target, hold);
    } else if (entry.kind !== 'split') {
      const address = addressOf(entry);
      expectRowsOfCustomer(entry, address, target, hold);
      if (entry.kind === 'append') expectRowsOfKeys(entry, address, target, hold);
    }
  }

  putJournal(batch: RowBatch, appliedIndex: number): void {
    // A damaged copy may have recorded an entry that does not count as applied.
    if (this.stoppedBy === undefined)
      this.copy.journal.put(this.options.splitting.mirrored(batch), appliedIndex);
  }

  firstUnpublishedIndex(hash: number): number {
    return this.#unpublished.firstIndexOf(hash);
  }

  seal(): void {
    this.#unpublished.seal();
    this.copy.customers.seal();
    this.copy.checkpoints.seal();
    this.copy.restoration.seal();
    this.sealed = this.applied;
    this.applied = [];
  }

  publish(): void {
    const { sealed } = this;
    const { expiry, retention, erasure } = this.options;
    this.sealed = [];
    // Readers go by the customer rows, so these are published before cached states are marked as outdated.
    this.copy.customers.publish();
    const changed = this.copy.checkpoints.publish();
    const hasRestoreMoved = this.copy.restoration.publish();
    if (hasRestoreMoved) this.skipRestoredRows();
    // Keep the tail entries that views and consumers still need. Every replica does so, since any may lead next.
    if (changed !== undefined) this.copy.tail.keepAfter(changed.keepers.map(indexInTail));
    for (const applied of sealed) {
      if (applied.kind === 'commit') this.publishCommit(applied);
      else if (applied.kind === 'state') this.#publishState(applied);
      else if (applied.kind === 'removal') this.publishRemoval(applied.removal);
      else if (applied.kind === 'redaction') this.publishRedaction(applied.entry, applied.notice);
      else if (applied.kind === 'expiry') expiry.expect(applied.atMs);
      else if (applied.kind === 'leftover') erasure.leftovers.expect();
      else if (applied.kind === 'forgotten') erasure.leftovers.markForgotten();
      else if (applied.kind === 'split') this.publishSplit(applied.child, applied.index);
      else if (applied.kind === 'growth') retention.queue(applied.address, applied.aggregateType);
      else erasure.eraser.expect(applied.requestedAtMs, this.copy.clock.nowMs());
    }
    this.#unpublished.publish();
    if (hasRestoreMoved) this.publishRestoration();
    if (sealed.length > 0 || hasRestoreMoved) this.copy.wakeFeeds();
  }

  discard(): void {
    this.applied = [];
    this.sealed = [];
    this.copy.customers.discard();
    this.copy.checkpoints.discard();
    this.copy.restoration.discard();
    this.copy.journal.discard();
    this.#unpublished.discard();
  }

  /** Restored commits never pass through the tail: feeds find them in the store. */
  private skipRestoredRows(): void {
    const { restoredAtIndex } = this.copy.restoration;
    if (restoredAtIndex >= this.copy.tail.startIndex) this.copy.restartTail(restoredAtIndex);
  }

  private applySplit(entry: SplitEntry, index: number, batch: RowBatch): Outcome {
    const outcome = this.options.splitting.apply(entry, index, batch);
    if (outcome.kind === 'split' && outcome.isApplied) {
      // The new partition's journal must reach this entry, or its indexes would scan all its rows before they answer.
      this.copy.journal.put(batch, index);
      this.applied.push({ kind: 'split', child: entry.child, index });
      this.busyCustomers.clear();
    }
    return outcome;
  }

  /** The tail has commits of customers who have left, so it starts anew. Scans of the store keep to the range. */
  private publishSplit(child: number, index: number): void {
    this.copy.restartTail(index);
    this.options.erasure.leftovers.expectSplit();
    void this.options.splitting.openChild(child);
  }

  /** Ends all scopes and watches after a restore has closed or opened the partition, because they have seen it empty. */
  private publishRestoration(): void {
    this.copy.endScopes(beingRestored());
    this.options.watchers.close();
    this.options.expiry.expect(0);
  }

  #applyAppend(entry: AppendEntry, address: CustomerAddress, index: number, batch: RowBatch): AppendDecision {
    const added = addingKeys(entry, address, index, this.target);
    const decision = applyAppend(entry, address, index, this.target.rows, batch);
    if (decision.commits.length > 0) added?.writeTo(batch);
    return decision;
  }

  private putCommits(
    { outcome, commits, erasures, removals, expiresAtMs }: AppendDecision,
    address: CustomerAddress,
    index: number,
    stampedAtMs: number,
    batch: RowBatch,
  ): Outcome {
    const { customerId } = address;
    const { retention } = this.options;
    const isHistory = outcome.kind === 'restored';
    if (commits.length > 0 || isHistory) this.copy.journal.record(index, address.hash);
    for (const { aggregateType, firstRevision, commit, folded } of commits) {
      const row = encodeCommit(commit);
      const applied = {
        kind: 'commit',
        customerId,
        aggregateType,
        firstRevision,
        index,
        row,
        isHistory,
      } as const;
      this.target.rows.putCommit(batch, address, applied);
      if (isHistory) this.copy.checkpoints.keyRows.recordKeyless(aggregateType, index);
      this.applied.push(applied);
      // With a tombstone, the cached state must name the last redaction, and the revisions may differ from the leader's guess.
      if (folded !== undefined && !this.target.rows.latest(address)!.hasTombstone) {
        const revision = firstRevision + commit.events.length - 1;
        const state = { ...folded, revision, recordedAtMs: commit.recordedAtMs, current: true };
        this.applied.push({ kind: 'state', address, aggregateType, state });
      }
      if (!isHistory && !isReserved(aggregateType)) this.busyCustomers.count(customerId);
      if (!retention.hasLimit(aggregateType)) continue;
      if (retention.isTooLong(headOf(this.target.rows.latest(address), aggregateType)!))
        this.applied.push({ kind: 'growth', address, aggregateType });
    }
    if (removals !== undefined) this.recordRemovals(removals, address, index);
    if (erasures !== undefined) {
      // Retention promises no exact time, so its truncations cannot be late.
      const requestedAtMs = outcome.kind === 'cut' && outcome.isApplied ? NO_DEADLINE : stampedAtMs;
      for (const erasure of erasures) this.putErasure(erasure, address, index, requestedAtMs, batch);
    }
    if (expiresAtMs !== undefined) this.applied.push({ kind: 'expiry', atMs: expiresAtMs });
    return outcome;
  }

  /** Records that removed data is to be cleared. The record is a row, so that it outlasts a restart. */
  private putErasure(
    { aggregateType, lastRevision }: Erasure,
    address: CustomerAddress,
    index: number,
    requestedAtMs: number,
    batch: RowBatch,
  ): void {
    const { keys, rows } = this.target;
    const key = keys.erasure(address.hash, rows.digestOf(address), aggregateType);
    batch.put(key, encodeErasure(lastRevision, index, requestedAtMs));
    this.applied.push({ kind: 'erasure', requestedAtMs });
  }

  private applyRemove(entry: RemoveEntry, address: CustomerAddress, index: number, batch: RowBatch): Outcome {
    const forget = keptOf(address, index, this.target);
    const { outcome, removed } = applyRemove(entry, address, index, this.target, batch);
    forget(
      removed.map(({ aggregateType }) => aggregateType),
      batch,
    );
    this.recordRemovals(removed, address, index);
    if (outcome.kind === 'removed' && outcome.removedStreams > 0)
      this.copy.journal.record(index, address.hash);
    if (outcome.kind === 'removed' && outcome.removedStreams + outcome.removedValues > 0)
      this.applied.push({ kind: 'erasure', requestedAtMs: entry.stampedAtMs });
    return outcome;
  }

  private applyRedaction(
    entry: RedactEntry,
    address: CustomerAddress,
    index: number,
    batch: RowBatch,
  ): Outcome {
    const isApplied = applyRedaction(entry, address, index, this.target, batch);
    const { customerId, hash: customerHash } = address;
    const customer = { customerId, customerHash, customerDigest: this.copy.customers.digestOf(address) };
    const notice = { index, removals: [redactionNotice(entry.redaction, customer)] };
    if (isApplied) {
      this.applied.push({ kind: 'redaction', entry, notice });
      this.copy.journal.record(index, customerHash);
    }
    this.applied.push({ kind: 'erasure', requestedAtMs: entry.stampedAtMs });
    return { kind: 'redacted', isApplied, index };
  }

  private recordRemovals(
    removed: readonly (StreamHead | RemovedStream)[],
    address: CustomerAddress,
    index: number,
  ): void {
    if (removed.length === 0) return;
    this.busyCustomers.forget(address.customerId);
    const digest = this.copy.customers.digestOf(address);
    const removals = removed.map((stream) => streamRemoval(stream, address, digest));
    removals.sort((a, b) => (a.aggregateType < b.aggregateType ? -1 : 1));
    this.applied.push({ kind: 'removal', removal: { index, removals } });
  }

  private publishCommit(entry: TailCommit): void {
    this.options.foldCache.outdate(entry.customerId, entry.aggregateType);
    this.copy.tail.append(entry);
    this.options.watchers.changed(entry.customerId, entry.aggregateType);
  }

  #publishState({ address, aggregateType, state }: Extract<Applied, { kind: 'state' }>): void {
    // After a split, the customer's removal would not reach this copy's cache.
    if (this.copy.keys.has(address.hash))
      this.options.foldCache.set(address.customerId, aggregateType, state);
  }

  private publishRedaction(entry: RedactEntry, notice: TailRemoval): void {
    const { customerId, firstRevision, row } = entry;
    const { aggregateType } = entry.redaction;
    this.copy.lastRedactionIndex = notice.index;
    this.copy.tail.redact({ customerId, aggregateType, firstRevision, row }, notice);
    this.options.foldCache.delete(customerId, aggregateType);
    this.options.watchers.changed(customerId, aggregateType);
  }

  private publishRemoval(removal: TailRemoval): void {
    this.copy.tail.remove(removal);
    for (const { customerId, aggregateType } of removal.removals) {
      this.options.foldCache.delete(customerId, aggregateType);
      this.options.watchers.changed(customerId, aggregateType);
    }
  }
}

/** The index after which a view or consumer reads the tail, now or when its scan is over. */
function indexInTail({ cursor }: CheckpointRecord): number {
  const { fromIndex, scan } = decodeCursor(cursor);
  return scan?.toIndex ?? fromIndex;
}

function streamRemoval(
  { aggregateType, lastRevision, lastRecordedAtMs, audit }: Omit<RemovedStream, 'index'>,
  { customerId, hash: customerHash }: CustomerAddress,
  customerDigest: Uint8Array,
): StreamRemoval {
  return {
    customerId,
    customerHash,
    customerDigest,
    aggregateType,
    lastRevision,
    lastRecordedAtMs,
    ...(audit && { audit }),
  };
}

/**
 * Returns the address of an entry's customer. Only a restore's entry carries the hash, so it is computed for the
 * others.
 */
function addressOf(entry: Exclude<LogEntry, SetEntry | SplitEntry | RestorationEntry>): CustomerAddress {
  if (entry.kind === 'restore') {
    const { space, customerId, customerHash: hash, customerDigest: digest } = entry;
    const address = customerAddress(space, customerId, hash);
    address.digest = latin1Text(digest);
    return address;
  }
  return customerAddress(entry.space, entry.customerId, customerHash(entry.space, entry.customerId));
}
