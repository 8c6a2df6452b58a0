import { decodeMark, encodeMark } from '../../codec/replica-rows.js';
import { RingfoldError } from '../../core/errors.js';
import { FORGOTTEN_MARK, type ForgottenMarks } from '../../core/stream/term-marks.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import type { Partition } from '../../partition/partition.js';
import {
  customerAddress,
  indexOfEntryKey,
  parseStreamKey,
  type SlotKeys,
} from '../../partition/rows/keys.js';
import { RowCursor } from '../../partition/rows/row-cursor.js';
import type { PartitionSplits } from '../../partition/split/splitting.js';
import type { BackgroundWrites } from '../../ports/background-writes.js';
import type { LogErasure } from '../../ports/partition-log.js';
import type { SqlDatabase } from '../../ports/sql-database.js';
import type { TakenPartition } from './cluster-tables.js';
import { Tenure, type TenureHost } from './partition-tenure.js';
import type { PostgresStorage } from './postgres-storage.js';
import { readLatestCommitKeys } from './read-queries.js';
import { keyInSlot } from './stored-rows.js';

export interface OwnedPartitionsOptions {
  database: SqlDatabase;
  schema: string;
  storage: PostgresStorage;
  writes: BackgroundWrites;
  host: TenureHost;
  partitions: LocalPartitions;
}

export interface OwnedPartition {
  readonly tenure: Tenure;
  /** Undefined until the partition has been opened. */
  partition: Partition | undefined;
  opening: Promise<void> | undefined;
}

/** The customers of this many of a partition's latest appends are fetched after a takeover. */
const WARMED_COMMITS = 256;

const NO_SPLITS: PartitionSplits = {
  splitOffAt: () => undefined,
  putReplica: () => false,
  open: async () => undefined,
};
const NO_LOG: LogErasure = { dropApplied: async () => true };

/** The partitions that this node has taken: it opens them for the node, and drops them again. */
export class OwnedPartitions {
  readonly byNumber = new Map<number, OwnedPartition>();
  private readonly options: OwnedPartitionsOptions;
  /** Slots are never reused, so nothing that a tenure has cached is read in a later one. */
  private nextSlot = 1;
  private warming = Promise.resolve();

  constructor(options: OwnedPartitionsOptions) {
    this.options = options;
  }

  add(taken: TakenPartition): void {
    const tenure = new Tenure(taken, this.nextSlot++, this.options.host);
    this.options.storage.tenures.set(tenure.slot, tenure);
    this.byNumber.set(tenure.number, { tenure, partition: undefined, opening: undefined });
  }

  /** Opens the partitions that are taken and not open yet. After a failure, call it again. @throws INVALID_MODEL, UNAVAILABLE */
  async openAll(): Promise<void> {
    const closed = [...this.byNumber.values()].filter(({ partition }) => partition === undefined);
    for (const owned of closed)
      owned.opening ??= this.open(owned).finally(() => {
        owned.opening = undefined;
      });
    const results = await Promise.allSettled(closed.map(({ opening }) => opening));
    // Ignore the failure of a partition that was handed over meanwhile, as happens when several nodes start at once.
    const isKept = (owned: OwnedPartition) => this.byNumber.get(owned.tenure.number) === owned;
    const errors = results.flatMap((result, at) =>
      result.status === 'rejected' && isKept(closed[at]!) ? RingfoldError.from(result.reason) : [],
    );
    if (errors.length > 0) throw errors.find(({ retryable }) => !retryable) ?? errors[0];
  }

  /** Stops serving the partition, and forgets all about it. Returns false if that was done before. */
  drop(tenure: Tenure, error: RingfoldError): boolean {
    const { storage, partitions } = this.options;
    const owned = this.byNumber.get(tenure.number);
    if (owned?.tenure !== tenure) return false;
    this.byNumber.delete(tenure.number);
    storage.tenures.delete(tenure.slot);
    partitions.set(tenure.number, undefined);
    tenure.stop(error);
    owned.partition?.retire(tenure.readError);
    tenure.resident.release();
    return true;
  }

  /** Opens a taken partition. It reads a bounded number of rows, so it takes the same time for any amount of data. */
  private async open(owned: OwnedPartition): Promise<void> {
    const { tenure } = owned;
    const { partitions } = this.options;
    // Release the rows first. Otherwise a retry after a failed load would not fetch them again.
    tenure.resident.release();
    for (const key of residentKeys(tenure.keys)) tenure.resident.add(key);
    await Promise.all([tenure.resident.loaded(), this.readMarks(tenure)]);
    if (tenure.stopped !== undefined) return;
    const partition = partitions.create(tenure.number, tenure.slot, NO_SPLITS, NO_LOG, (error) =>
      tenure.stop(error),
    );
    await partition.checkTruncations();
    if (this.byNumber.get(tenure.number) !== owned) return;
    tenure.drive(partition.machine);
    partition.attach(tenure);
    owned.partition = partition;
    partitions.set(tenure.number, partition);
    // Warm the cache for one partition at a time, so that requests find a free connection. A failure is harmless.
    this.warming = this.warming.then(() => this.warm(tenure)).catch(() => undefined);
  }

  private async readMarks(tenure: Tenure): Promise<void> {
    const { storage, writes } = this.options;
    const { keys, marks } = tenure;
    const stored = [];
    for await (const { key, value } of new RowCursor(storage, keys.all('mark')))
      stored.push({ firstIndex: indexOfEntryKey(key), mark: decodeMark(value) });
    if (marks.all.length > 0) return;
    const forgotten = stored.flatMap((mark): ForgottenMarks | [] => marks.add(mark) ?? []);
    if (forgotten.length === 0) return;
    await writes.write((batch) => {
      for (const { firstIndex, lastIndex } of forgotten) {
        batch.put(keys.mark(firstIndex), encodeMark(FORGOTTEN_MARK));
        batch.delete(keys.mark(lastIndex));
      }
    });
  }

  private async warm({ number, slot, keys, stopped }: Tenure): Promise<void> {
    const { database, schema, storage } = this.options;
    if (stopped !== undefined) return;
    const latest = await readLatestCommitKeys(database.reads, schema, number, WARMED_COMMITS);
    const hold = storage.remote.hold();
    for (const stored of latest) {
      const { space, customerId, hash, aggregateType } = parseStreamKey(keyInSlot(stored, slot))!;
      const address = customerAddress(space, customerId, hash);
      hold.add(keys.customer(address));
      hold.add(keys.foldedState(address, aggregateType));
    }
    await Promise.resolve(hold.loaded()).finally(() => hold.release());
  }
}

/** The rows of which a partition has at most one. */
function residentKeys(keys: SlotKeys): Buffer[] {
  return [
    keys.applied(),
    keys.quarantine(),
    keys.rangeRow(),
    keys.splitCopy(),
    keys.restoration(),
    keys.valueVersions(),
    keys.endedValues(),
    keys.checkpoints(),
  ];
}
