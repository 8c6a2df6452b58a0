import { RingfoldError } from '../../../core/errors.js';
import type { BulkLoad } from '../../../ports/bulk-load.js';
import type { Clock } from '../../../ports/clock.js';
import type { EntryLog } from '../../../ports/entry-log.js';
import type { Logger } from '../../../ports/logger.js';
import type { RemoteRows } from '../../../ports/remote-rows.js';
import type {
  ByteRange,
  ByteRanges,
  CountedBatch,
  RowBatch,
  RowScan,
  ScanOptions,
  Storage,
  StorageState,
} from '../../../ports/storage.js';

export interface StorageSupervisorOptions {
  clock: Clock;
  logger: Logger;
  /** Opens the store again after it was closed. */
  reopen: () => Promise<Storage>;
  /** Whether the disk has room to reopen the store and write. */
  hasRoom: () => Promise<boolean>;
  /** Called when the new handle is in place. Writes are accepted again once it returns. */
  onReopened: () => void;
  /** Called when the disk has failed and the process must end. */
  onFatal: (error: RingfoldError) => void;
}

const ROOM_CHECK_INTERVAL_MS = 500;

/**
 * A stable `Storage` in front of a handle that can be replaced. When the disk is full, reads continue on the old
 * handle. Once there is room, the store is closed and reopened, because LevelDB would lose writes that it acknowledges
 * after a failed one. Any other write failure is fatal.
 */
export class StorageSupervisor implements Storage {
  private readonly options: StorageSupervisorOptions;
  private current: Storage;
  private isClosed = false;
  /** Set once the store's files have left their place. */
  private loss: RingfoldError | undefined;
  private stopWaiting: (() => void) | undefined;
  private reopening: Promise<void> | undefined;

  constructor(first: Storage, options: StorageSupervisorOptions) {
    this.current = first;
    this.options = options;
  }

  /** Handles a failed commit. */
  handleFailure(error: RingfoldError): void {
    const { logger, onFatal } = this.options;
    if (error.code !== 'STORAGE_FULL') {
      logger.error({ code: error.code }, `writing failed: ${error.message}`);
      if (error.details.lostPath !== undefined) this.abandon(error);
      onFatal(error);
      return;
    }
    logger.error({ code: error.code }, error.message);
    this.waitForRoom();
  }

  get state(): StorageState {
    return this.isClosed ? 'closed' : this.current.state;
  }

  get entryLog(): EntryLog | undefined {
    return this.current.entryLog;
  }

  get bulkLoad(): BulkLoad | undefined {
    return this.current.bulkLoad;
  }

  get slowRows(): RemoteRows | undefined {
    return this.current.slowRows;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    try {
      return this.current.getSync(key);
    } catch (error) {
      throw this.translate(error);
    }
  }

  scan(range: ByteRange, options?: ScanOptions): RowScan {
    try {
      const scan = this.current.scan(range, options);
      const next = async (rowsMax: number) => {
        try {
          return await scan.next(rowsMax);
        } catch (error) {
          throw this.translate(error);
        }
      };
      return { next, close: () => scan.close() };
    } catch (error) {
      throw this.translate(error);
    }
  }

  get scansBegun(): number {
    return this.current.scansBegun;
  }

  get scansEnded(): number {
    return this.current.scansEnded;
  }

  get overgrownManifestBytes(): number | undefined {
    return this.current.overgrownManifestBytes;
  }

  batch(): CountedBatch {
    return this.current.batch();
  }

  commit(batch: RowBatch): Promise<void> {
    return this.current.commit(batch);
  }

  async compact(ranges: ByteRanges, skipsLog?: boolean): Promise<void> {
    try {
      await this.current.compact(ranges, skipsLog);
    } catch (error) {
      throw this.translate(error);
    }
  }

  async sizeBytes(range: ByteRange): Promise<number> {
    try {
      return await this.current.sizeBytes(range);
    } catch (error) {
      throw this.translate(error);
    }
  }

  /** Waits for a reopen in progress, so that nothing holds the files afterwards. */
  async close(): Promise<void> {
    this.isClosed = true;
    this.stopWaiting?.();
    await this.reopening;
    await this.current.close();
  }

  /** LevelDB deletes files by their paths, even after mere reads. It would destroy a copy that is put in their place. */
  private abandon(loss: RingfoldError): void {
    this.loss = loss;
    this.current.close().catch(() => undefined);
  }

  private waitForRoom(): void {
    if (this.isClosed) return;
    this.stopWaiting = this.options.clock.schedule(ROOM_CHECK_INTERVAL_MS, () => {
      this.reopening = this.reopenWhenPossible();
    });
  }

  /** Reopens the store if the disk has room, and otherwise schedules another check. Never rejects. */
  private async reopenWhenPossible(): Promise<void> {
    const { hasRoom, reopen, logger, onReopened } = this.options;
    try {
      if (!(await hasRoom())) return this.waitForRoom();
      if (this.isClosed) return;
      await this.current.close();
      this.current = await reopen();
      if (this.isClosed) return;
      onReopened();
      logger.info({}, 'there is room again: the store was opened anew, appends are accepted');
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // A disk that is too full to open the store can recover. Other errors are fatal.
      if (error.code !== 'STORAGE_FULL') return this.handleFailure(error);
      logger.warn({ reason: error.message }, 'the store could not be opened again yet');
      this.waitForRoom();
    }
  }

  /** Turns CLOSED into a retryable error while the store is only being reopened, or into the cause of its end. */
  private translate(thrown: unknown): RingfoldError {
    const error = RingfoldError.from(thrown);
    if (error.code !== 'CLOSED' || this.isClosed) return error;
    if (this.loss !== undefined) return this.loss;
    return new RingfoldError('UNAVAILABLE', 'the store is being opened anew; try again', {
      retryAfterMs: ROOM_CHECK_INTERVAL_MS,
      cause: error,
    });
  }
}
