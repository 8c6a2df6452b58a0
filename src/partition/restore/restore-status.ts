import { decodeRestoration, encodeRestoration } from '../../codec/restoration.js';
import { RingfoldError } from '../../core/errors.js';
import { NEVER_RESTORED, type RestorationRecord } from '../../core/stream/restore-state.js';
import type { PartitionStorage, RowBatch } from '../../ports/storage.js';
import type { SlotKeys } from '../rows/keys.js';

export interface RestoreStatusOptions {
  storage: PartitionStorage;
  keys: SlotKeys;
  /** The last restore that this node knows to be finished, so that its accounts are in force here. */
  finishedRestoreId: () => string | undefined;
}

const RETRY_MS = 200;

/** Whether a restore has filled a partition, or is doing so. A partition is closed until that is finished. */
export class RestoreStatus {
  private readonly options: RestoreStatusOptions;
  private durable = NEVER_RESTORED;
  private sealed = NEVER_RESTORED;
  /** The state after the last applied entry, which the next decision must see. */
  latest = NEVER_RESTORED;

  constructor(options: RestoreStatusOptions) {
    this.options = options;
  }

  /** @throws STORAGE_DAMAGED, STORAGE_FAILED */
  load(): void {
    const row = this.options.storage.getSync(this.options.keys.restoration());
    this.durable = row === undefined ? NEVER_RESTORED : decodeRestoration(row);
    this.discard();
  }

  get finishedRestoreId(): string | undefined {
    return this.options.finishedRestoreId();
  }

  /** The state that readers may see. Every change makes a new object. */
  get published(): RestorationRecord {
    return this.durable;
  }

  /** The log index that all restored rows have. 0: the partition was never restored. */
  get restoredAtIndex(): number {
    return this.durable.restoredAtIndex;
  }

  /** No restored commit has a higher origin index. */
  get indexBase(): number {
    return this.durable.indexBase;
  }

  /**
   * Whether a restore keeps the partition from serving. The unpublished state is checked too, because rows are readable
   * in the store just before they are published. A replica also stays closed until its node has the restored accounts.
   */
  get isClosed(): boolean {
    const { durable, latest } = this;
    if (latest === NEVER_RESTORED) return false;
    if (durable.phase !== 'open' || latest.phase !== 'open') return true;
    return latest.restoreId !== '' && latest.restoreId !== this.finishedRestoreId;
  }

  put(batch: RowBatch, record: RestorationRecord): void {
    batch.put(this.options.keys.restoration(), encodeRestoration(record));
    this.latest = record;
  }

  seal(): void {
    this.sealed = this.latest;
  }

  /** The sealed row is durable. Returns whether it has changed. */
  publish(): boolean {
    const hasChanged = this.durable !== this.sealed;
    this.durable = this.sealed;
    return hasChanged;
  }

  discard(): void {
    this.sealed = this.durable;
    this.latest = this.durable;
  }
}

export function beingRestored(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'a backup is being restored into this cluster. If the restore broke off, run the same `ringfold restore` again',
    { retryAfterMs: RETRY_MS, details: { isBeingRestored: true } },
  );
}

/** A call that fails with such an error has changed nothing. */
export function isBeingRestored({ details }: RingfoldError): boolean {
  return details.isBeingRestored === true;
}
