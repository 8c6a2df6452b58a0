import { decodeCursor } from '../../codec/checkpoint.js';
import { encodeCommit, encodeErasure } from '../../codec/rows.js';
import type { StreamRemoval } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type {
  LogEntry,
  RemoveEntry,
  RestorationEntry,
  SetEntry,
  SplitEntry,
} from '../../core/stream/log-entry.js';
import type { RemovedStream, StreamHead } from '../../core/stream/records.js';
import type { StateMachine } from '../../ports/partition-log.js';
import type { RowBatch } from '../../ports/storage.js';
import type { PartitionCopy } from '../copy.js';
import { applyRemove } from '../erasure/apply-remove.js';
import type { Tail, TailCommit, TailRemoval } from '../feed/tail.js';
import { applyRestore } from '../history/apply-restore.js';
import type { SlotFoldCache } from '../read/fold-cache.js';
import type { Interests } from '../read/interests.js';
import { applyRestoration } from '../restore/apply-restoration.js';
import { beingRestored, type Restoration } from '../restore/restoration.js';
import { applyTruncation } from '../retention/apply-truncation.js';
import type { Retention } from '../retention/retention.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import { type CustomerAddress, customerAddress, type SlotKeys } from '../rows/keys.js';
import { movedOn } from '../split/moved-on.js';
import type { Splitting } from '../split/splitting.js';
import { type AppendDecision, applyAppend, type Erasure } from './apply-append.js';
import { applySet, keptOf } from './apply-set.js';
import type { Outcome } from './outcome.js';

export interface StateMachineOptions {
  keys: SlotKeys;
  rows: CustomerRows;
  keepers: CheckpointRows;
  foldCache: SlotFoldCache;
  copy: PartitionCopy;
  /** Told of every change. */
  interests: Interests;
  /** There is something to be cleared from disk. */
  onRemoval: () => void;
  /** A value was put that ends at this time. */
  onExpiry: (atMs: number) => void;
  splitting: Splitting;
  /** Something of a customer who has left is to be cleared from the log. */
  onLeftover: () => void;
  /** Customers who have left were deleted from an index or projection. */
  onForgotten: () => void;
  /** The partition was split, durably: its new one can be opened. */
  onSplit: (child: number) => void;
  restoration: Restoration;
  /** A restore has closed or opened the partition, durably. */
  onRestoration: () => void;
  /** Looks after streams that keep only their latest events. */
  retention: Pick<Retention, 'isDue' | 'note'>;
}

/** What was applied, but is not yet shown to readers. */
type Applied =
  | { kind: 'commit'; entry: TailCommit }
  /** Something is to be cleared from disk. */
  | { kind: 'erasure' }
  /** Of a value. */
  | { kind: 'expiry'; atMs: number }
  | { kind: 'split'; child: number; index: number }
  | { kind: 'leftover' }
  | { kind: 'forgotten' }
  /** The stream may have more events than it should. */
  | { kind: 'growth'; address: CustomerAddress; aggregateType: string }
  | { kind: 'removal'; removal: TailRemoval };

/** What the log drives: entries become rows, and what has become durable is shown to readers. */
export class PartitionStateMachine implements StateMachine<LogEntry, Outcome> {
  private readonly options: StateMachineOptions;
  private applied: Applied[] = [];
  private sealed: Applied[] = [];
  /** The last entry that was applied, durably or not. */
  lastIndex = 0;

  constructor(options: StateMachineOptions) {
    this.options = options;
  }

  get stoppedBy(): RingfoldError | undefined {
    return this.options.copy.quarantine;
  }

  get appendIdsUntilMs(): number | undefined {
    return this.options.rows.appendIdsUntilMs;
  }

  /** The newest commits that readers may see. */
  get tail(): Tail {
    return this.options.copy.tail;
  }

  /** Everything up to this index is on disk, and nothing is known of what comes after: at an open, and after one. */
  startAt(appliedIndex: number, appendIdsUntilMs: number | undefined): void {
    this.discard();
    this.options.rows.startFrom(appendIdsUntilMs);
    this.lastIndex = appliedIndex;
    this.options.copy.restartTail(appliedIndex);
    this.options.copy.wakeFeeds();
  }

  apply(entry: LogEntry, index: number, own: RowBatch): Outcome {
    const { splitting, restoration } = this.options;
    this.lastIndex = index;
    const batch = splitting.mirrored(own);
    try {
      if (entry.kind === 'restoration') return applyRestoration(entry, index, this.options, batch);
      if (restoration.latest.phase !== 'open') return { kind: 'refused', error: beingRestored() };
      if (entry.kind === 'split') return this.applySplit(entry, index, batch);
      if (entry.kind === 'set') {
        // To drop an index or projection, nothing needs to be derived.
        if (entry.keepers.length > 0 && splitting.isOfEarlierRange(entry.derivedAtIndex)) {
          // It may hold keys of customers who have left.
          this.applied.push({ kind: 'leftover' });
          return { kind: 'set', isApplied: false, index };
        }
        // It was derived from the empty partition, for keepers that the restore has replaced.
        if (entry.keepers.length > 0 && entry.derivedAtIndex < restoration.latest.restoredAtIndex)
          return { kind: 'set', isApplied: false, index };
        const { rows: customers, keepers, keys } = this.options;
        const { outcome, gone } = applySet(entry, index, { customers, keepers, keys }, batch);
        for (const { address, removed } of gone.late) this.putErasure(removed, address, index, batch);
        if (gone.hasLeavers) this.applied.push({ kind: 'forgotten' });
        return outcome;
      }
      const address = addressOf(entry);
      if (!this.options.keys.has(address.hash)) {
        // The log has something of a customer who is elsewhere: it must not outlive a removal there.
        this.applied.push({ kind: 'leftover' });
        return { kind: 'refused', error: movedOn() };
      }
      if (entry.kind === 'remove') return this.applyRemove(entry, address, index, batch);
      const { rows } = this.options;
      const decision =
        entry.kind === 'append'
          ? applyAppend(entry, address, index, rows, batch)
          : entry.kind === 'cut'
            ? applyTruncation(entry, address, index, this.options, batch)
            : applyRestore(entry, address, index, rows, batch);
      return this.putCommits(decision, address, index, batch);
    } catch (error) {
      if (!(error instanceof RingfoldError)) throw error;
      const noted = this.options.copy.report(error);
      // What only this copy could not read was decided by the others: it must not go on as if it had applied it.
      if (this.options.copy.quarantine === undefined) throw noted;
      // A damaged row: nothing was put yet. This copy can decide nothing any more.
      return { kind: 'refused', error: noted };
    }
  }

  seal(): void {
    this.options.rows.seal();
    this.options.keepers.seal();
    this.options.restoration.seal();
    this.sealed = this.applied;
    this.applied = [];
  }

  publish(): void {
    const { sealed } = this;
    this.sealed = [];
    // Readers look at the customer rows first, so these must be new before the caches say they are old.
    this.options.rows.publish();
    const changed = this.options.keepers.publish();
    const hasRestoreMoved = this.options.restoration.publish();
    if (hasRestoreMoved) this.skipRestoredRows();
    // On every replica, since any of them may lead next.
    if (changed !== undefined) this.options.copy.tail.keepAfter(changed.keepers.map(indexInTail));
    for (const applied of sealed) {
      if (applied.kind === 'commit') this.publishCommit(applied.entry);
      else if (applied.kind === 'removal') this.publishRemoval(applied.removal);
      else if (applied.kind === 'expiry') this.options.onExpiry(applied.atMs);
      else if (applied.kind === 'leftover') this.options.onLeftover();
      else if (applied.kind === 'forgotten') this.options.onForgotten();
      else if (applied.kind === 'split') this.publishSplit(applied.child, applied.index);
      else if (applied.kind === 'growth') this.options.retention.note(applied.address, applied.aggregateType);
      else this.options.onRemoval();
    }
    if (hasRestoreMoved) this.options.onRestoration();
    if (sealed.length > 0 || hasRestoreMoved) this.options.copy.wakeFeeds();
  }

  discard(): void {
    this.applied = [];
    this.sealed = [];
    this.options.rows.discard();
    this.options.keepers.discard();
    this.options.restoration.discard();
  }

  /** Restored commits never pass through the tail: feeds find them in the store. */
  private skipRestoredRows(): void {
    const { restoredAtIndex } = this.options.restoration;
    if (restoredAtIndex >= this.options.copy.tail.startIndex) this.options.copy.restartTail(restoredAtIndex);
  }

  private applySplit(entry: SplitEntry, index: number, batch: RowBatch): Outcome {
    const outcome = this.options.splitting.apply(entry, index, batch);
    if (outcome.kind === 'split' && outcome.isApplied)
      this.applied.push({ kind: 'split', child: entry.child, index });
    return outcome;
  }

  /** The tail has commits of those who have left: what is further back is read from the store, which is told apart. */
  private publishSplit(child: number, index: number): void {
    this.options.copy.restartTail(index);
    this.options.onSplit(child);
  }

  private putCommits(
    { outcome, commits, erasures = [], removals = [], expiresAtMs }: AppendDecision,
    address: CustomerAddress,
    index: number,
    batch: RowBatch,
  ): Outcome {
    const { keys } = this.options;
    const { customerId } = address;
    const isHistory = outcome.kind === 'restored';
    for (const { aggregateType, firstRevision, commit } of commits) {
      const row = encodeCommit(commit);
      batch.put(keys.commit(address, aggregateType, firstRevision), row);
      const tailCommit = { customerId, aggregateType, firstRevision, index, row, isHistory };
      this.applied.push({ kind: 'commit', entry: tailCommit });
      if (
        this.options.retention.isDue(aggregateType, firstRevision, firstRevision + commit.events.length - 1)
      )
        this.applied.push({ kind: 'growth', address, aggregateType });
    }
    this.recordRemovals(removals, address, index);
    for (const erasure of erasures) this.putErasure(erasure, address, index, batch);
    if (expiresAtMs !== undefined) this.applied.push({ kind: 'expiry', atMs: expiresAtMs });
    return outcome;
  }

  /** The log has something that was removed, and is to be cleared: on disk, so that it is after a restart as well. */
  private putErasure(
    { aggregateType, lastRevision }: Erasure,
    address: CustomerAddress,
    index: number,
    batch: RowBatch,
  ): void {
    const { keys, rows } = this.options;
    const key = keys.erasure(address.hash, rows.digestOf(address), aggregateType);
    batch.put(key, encodeErasure(lastRevision, index));
    this.applied.push({ kind: 'erasure' });
  }

  private applyRemove(entry: RemoveEntry, address: CustomerAddress, index: number, batch: RowBatch): Outcome {
    const { keys, rows } = this.options;
    const forget = keptOf(address, this.options);
    const { outcome, removed } = applyRemove(entry, address, index, rows, keys, batch);
    forget(
      removed.map(({ aggregateType }) => aggregateType),
      batch,
    );
    this.recordRemovals(removed, address, index);
    // Of a customer that had no events, nobody is told anything.
    if (outcome.kind === 'removed' && outcome.removedStreams + outcome.removedValues > removed.length)
      this.applied.push({ kind: 'erasure' });
    return outcome;
  }

  private recordRemovals(
    removed: readonly (StreamHead | RemovedStream)[],
    address: CustomerAddress,
    index: number,
  ): void {
    if (removed.length === 0) return;
    const digest = this.options.rows.digestOf(address);
    const removals = removed.map((stream) => streamRemoval(stream, address, digest));
    removals.sort((a, b) => (a.aggregateType < b.aggregateType ? -1 : 1));
    this.applied.push({ kind: 'removal', removal: { index, removals } });
  }

  private publishCommit(entry: TailCommit): void {
    this.options.foldCache.outdate(entry.customerId, entry.aggregateType);
    this.options.copy.tail.append(entry);
    this.options.interests.changed(entry.customerId, entry.aggregateType);
  }

  private publishRemoval(removal: TailRemoval): void {
    this.options.copy.tail.remove(removal);
    for (const { customerId, aggregateType } of removal.removals) {
      this.options.foldCache.delete(customerId, aggregateType);
      this.options.interests.changed(customerId, aggregateType);
    }
    this.options.onRemoval();
  }
}

/** After which index a keeper reads the tail, now or when its scan is over. */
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

/** The hash is in the partition's keys; entries carry the names only. */
function addressOf(entry: Exclude<LogEntry, SetEntry | SplitEntry | RestorationEntry>): CustomerAddress {
  if (entry.kind === 'restore') {
    const { space, customerId, customerHash: hash, customerDigest: digest } = entry;
    const address = customerAddress(space, customerId, hash);
    address.digest = digest;
    return address;
  }
  return customerAddress(entry.space, entry.customerId, customerHash(entry.space, entry.customerId));
}
