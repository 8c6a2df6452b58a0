import type { ReadBatch, ReadRequest } from '../../core/customer-store.js';
import type { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import type { KeyRange } from '../../core/key-range.js';
import type { Model } from '../../core/model/model.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { LogEntry, SetEntry } from '../../core/stream/log-entry.js';
import { NO_BYTES } from '../../lib/bytes.js';
import type { Clock } from '../../ports/clock.js';
import type { Digest } from '../../ports/digest.js';
import type { PartitionLog } from '../../ports/partition-log.js';
import type { Storage } from '../../ports/storage.js';
import type { Feed } from '../feed/feed.js';
import type { FeedFilter } from '../feed/feed-step.js';
import { checkFeatureLevel } from '../history/restore-history.js';
import type { Lookups } from '../read/lookup.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { SlotKeys } from '../rows/keys.js';
import type { CustomerWrites } from '../write/customer-writes.js';
import type { Outcome } from '../write/outcome.js';
import type { PartitionStateMachine } from '../write/state-machine.js';

/** What views and consumers use of their partition. */
export interface ViewHost {
  environment: {
    storage: Storage;
    model: Model;
    clock: Clock;
    digest: Digest;
    featureLevel: () => number;
  };
  keys: SlotKeys;
  rows: CustomerRows;
  keepers: CheckpointRows;
  guard: { run<Result>(read: () => Result): Result };
  lookups: Lookups;
  log: () => PartitionLog<LogEntry, Outcome>;
  partition: {
    readonly range: KeyRange;
    readonly appliedIndex: number;
    readonly isRetired: boolean;
    readonly quarantine: RingfoldError | undefined;
    readonly machine: PartitionStateMachine;
    readonly writes: CustomerWrites;
    checkServing(): void;
    follow(listener: () => void): () => void;
    whenApplied(index: number): Promise<void>;
    readIndexNow(): number | Promise<number>;
    read(request: ReadRequest, hash: number): AsyncIterable<ReadBatch>;
    feed(filter: FeedFilter, cursor: Cursor, encodeCursor: (cursor: Cursor) => Uint8Array): Feed;
  };
}

/** For those who keep what they derive from events in the partition's own log. */
export function keeping(host: ViewHost) {
  const { storage, clock } = host.environment;
  const { keepers } = host;
  return {
    ...{ storage, clock, keys: host.keys },
    row: (key: Uint8Array) => host.guard.run(() => storage.getSync(key)),
    keepers: () => host.guard.run(() => keepers.published()),
    feed: (filter: FeedFilter, cursor: Cursor, onCursor: (cursor: Cursor) => void) =>
      host.partition.feed(filter, cursor, (after) => {
        onCursor(after);
        return NO_BYTES;
      }),
    propose: (entry: SetEntry) => {
      // What was read of a copy that was replaced meanwhile may have been cleared already.
      host.partition.checkServing();
      checkFeatureLevel(host.environment.featureLevel(), FEATURE_LEVELS.keepers, 'keep indexes');
      return host.log().propose(entry, { deadlineMs: Number.POSITIVE_INFINITY });
    },
    readIndexNow: () => host.partition.readIndexNow(),
    appliedIndex: () => host.partition.appliedIndex,
    whenApplied: (index: number) => host.partition.whenApplied(index),
  };
}
