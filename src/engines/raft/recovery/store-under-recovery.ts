import { RingfoldError } from '../../../core/errors.js';
import type { Clock } from '../../../ports/clock.js';
import type { Digest } from '../../../ports/digest.js';
import type { Logger } from '../../../ports/logger.js';
import type { FoundRow, RecoverableStorage } from '../../../ports/recoverable-storage.js';
import type { ByteRange, RowBatch, ScanOptions } from '../../../ports/storage.js';
import type { RecoveryFindings } from './recovery-findings.js';

const ROWS_PER_PAGE = 512;
const BATCH_SIZE_BYTES_MAX = 1024 * 1024;
const REPORT_INTERVAL_MS = 1000;

export const ALL_ROWS: ByteRange = { start: new Uint8Array(0), end: Buffer.alloc(64, 0xff) };

export interface RecoveryParts {
  storage: RecoverableStorage;
  digest: Digest;
  log: RecoveryFindings;
  /** Receives readable events that can no longer be served, as one line of JSON each, without a line break. */
  salvage: { line(text: string): Promise<void> };
  /** If true, the store will be served afterwards. If false, only the report is wanted. */
  acceptsLoss: boolean;
  clock: Clock;
  /** Receives the progress every second, because a large store takes minutes. */
  logger: Logger;
  signal?: AbortSignal;
}

/** The result of reading one row. A row that has no value and is not damaged does not exist. */
export interface Reading<Value> {
  value: Value | undefined;
  /** The checksum is wrong, or the bytes cannot be decoded. */
  isDamaged: boolean;
}

/**
 * The store under recovery. It is a copy that serves no requests, so reads skip past damaged rows and writes need not
 * be atomic.
 */
export class Recovery {
  readonly parts: RecoveryParts;
  readonly log: RecoveryFindings;
  /** The customers and events found so far that can be served. */
  customers = 0;
  events = 0;
  private batch: RowBatch | undefined;
  private reportedAtMs: number;

  constructor(parts: RecoveryParts) {
    this.parts = parts;
    this.log = parts.log;
    this.reportedAtMs = parts.clock.monotonicMs();
  }

  /** Yields all rows of a range in pages, including damaged ones. @throws CANCELLED */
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
   * Reads one row with a scan. `getSync` fails on a damaged row. After a LevelDB repair it can also return an older
   * version, because it trusts the order of the tables.
   */
  async read<Value>(key: Uint8Array, decode: (value: Uint8Array) => Value): Promise<Reading<Value>> {
    const range = { start: key, end: Buffer.concat([key, Buffer.of(0)]) };
    for await (const [row] of this.pages(range, { limit: 1 })) {
      const value = decodeIntact(row!, decode);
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

  /** Makes earlier puts and deletes visible to reads. */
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

/** Decodes a row. Returns undefined if it is damaged or cannot be decoded. */
export function decodeIntact<Value>(row: FoundRow, decode: (value: Uint8Array) => Value): Value | undefined {
  if (row.damaged) return undefined;
  try {
    return decode(row.value);
  } catch {
    return undefined;
  }
}
