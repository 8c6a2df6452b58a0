import { RingfoldError } from '../../../core/errors.js';
import type { Clock } from '../../../ports/clock.js';
import type { Digest } from '../../../ports/digest.js';
import type { Logger } from '../../../ports/logger.js';
import type { FoundRow, RecoverableStorage } from '../../../ports/recoverable-storage.js';
import type { ByteRange, RowBatch, ScanOptions } from '../../../ports/storage.js';
import type { RecoveryLog } from './recovery-log.js';

const ROWS_PER_PAGE = 512;
const BATCH_SIZE_BYTES_MAX = 1024 * 1024;
const REPORT_INTERVAL_MS = 1000;

export const ALL_ROWS: ByteRange = { start: new Uint8Array(0), end: Buffer.alloc(64, 0xff) };

export interface RecoveryParts {
  storage: RecoverableStorage;
  digest: Digest;
  log: RecoveryLog;
  /** Where readable events go that can no longer be served, one line of JSON each, without its end. */
  salvage: { line(text: string): Promise<void> };
  /** The store is to be served from afterwards. Otherwise only the report is wanted. */
  acceptsLoss: boolean;
  clock: Clock;
  /** Told every second how far the work is: a large store takes minutes. */
  logger: Logger;
  signal?: AbortSignal;
}

/** A row of which there is one at most. With neither value nor damage there is none. */
export interface Reading<Value> {
  value: Value | undefined;
  /** Its checksum is wrong, or it is no such row. */
  isDamaged: boolean;
}

/**
 * The store that a recovery works on: a copy that nobody serves from. So damaged rows are read past, and what is written
 * need not be atomic.
 */
export class Recovery {
  readonly parts: RecoveryParts;
  readonly log: RecoveryLog;
  /** That can be served, as far as was looked. */
  customers = 0;
  events = 0;
  private batch: RowBatch | undefined;
  private reportedAtMs: number;

  constructor(parts: RecoveryParts) {
    this.parts = parts;
    this.log = parts.log;
    this.reportedAtMs = parts.clock.monotonicMs();
  }

  /** All rows of a range, damaged or not, some at a time. @throws CANCELLED */
  async *pages(
    range: ByteRange,
    options?: ScanOptions,
    rowsPerPage = ROWS_PER_PAGE,
  ): AsyncGenerator<readonly FoundRow[]> {
    const scan = this.parts.storage.scanAll(range, options);
    try {
      for (;;) {
        this.reportProgress();
        const page = await scan.next(rowsPerPage);
        if (page.length === 0) return;
        yield page;
        if ((this.batch?.sizeBytes ?? 0) >= BATCH_SIZE_BYTES_MAX) await this.flush();
      }
    } finally {
      await scan.close();
    }
  }

  /**
   * The row with this key. By a scan: `getSync` fails on a damaged row, and on a LevelDB whose tables were put together
   * by its repair it may find an older state of the row, since it trusts the order of the tables.
   */
  async read<Value>(key: Uint8Array, decode: (value: Uint8Array) => Value): Promise<Reading<Value>> {
    const range = { start: key, end: Buffer.concat([key, Buffer.of(0)]) };
    for await (const [row] of this.pages(range, { limit: 1 })) {
      const value = understood(row!, decode);
      return { value, isDamaged: value === undefined };
    }
    return { value: undefined, isDamaged: false };
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.batch ??= this.parts.storage.batch();
    this.batch.put(key, value);
  }

  delete(key: Uint8Array): void {
    this.batch ??= this.parts.storage.batch();
    this.batch.delete(key);
  }

  /** Reads find what was put and deleted before. */
  async flush(): Promise<void> {
    const { batch } = this;
    this.batch = undefined;
    if (batch !== undefined) await this.parts.storage.commit(batch);
  }

  private reportProgress(): void {
    const { clock, logger, signal } = this.parts;
    if (signal?.aborted)
      throw new RingfoldError('CANCELLED', 'the recovery was stopped; nothing was changed');
    const nowMs = clock.monotonicMs();
    if (nowMs - this.reportedAtMs < REPORT_INTERVAL_MS) return;
    this.reportedAtMs = nowMs;
    logger.info({ customers: this.customers, events: this.events }, 'checking the store');
  }
}

/** What an intact row says; undefined when it is damaged, or no such row although it is intact. */
export function understood<Value>(row: FoundRow, decode: (value: Uint8Array) => Value): Value | undefined {
  if (row.damaged) return undefined;
  try {
    return decode(row.value);
  } catch {
    return undefined;
  }
}
