import type { KeyRange } from '../../core/key-range.js';
import type { PartitionStorage, RowScan } from '../../ports/storage.js';
import { hashOf, type SlotKeys } from '../rows/keys.js';
import { BACKUP_ROW_KINDS, type BackupRowKind } from '../rows/row-kinds.js';
import type { BackupRow } from './backup-rows.js';

/** Rows read at a time. A small page bounds the time for which a backup keeps other requests waiting. */
const ROWS_PER_PAGE = 256;

/** The customers' rows of a range as they are when this is constructed, merged into backup order. */
export class SnapshotRows {
  private readonly scans: KindScan[] = [];

  constructor(storage: PartitionStorage, keys: SlotKeys, range: KeyRange) {
    for (const kind of BACKUP_ROW_KINDS)
      this.scans.push(
        new KindScan(kind, keys, storage.scan(keys.ofHashes(kind, range), { isOfOneMoment: true })),
      );
  }

  /** Yields the rows that can be merged without another read. Includes removed rows that are still on disk. */
  async *pages(): AsyncGenerator<readonly BackupRow[]> {
    let scans = this.scans;
    for (;;) {
      for (const scan of scans) if (scan.head === undefined) await scan.turnPage();
      scans = scans.filter(({ head }) => head !== undefined);
      if (scans.length === 0) return;
      yield mergeUntilPageEnds(scans);
    }
  }

  /** Never rejects: a store that was closed has closed its scans. */
  async close(): Promise<void> {
    await Promise.allSettled(this.scans.map(({ scan }) => scan.close()));
  }
}

function mergeUntilPageEnds(scans: readonly KindScan[]): BackupRow[] {
  const rows: BackupRow[] = [];
  for (;;) {
    // The first scan wins a tie, because the scans are in the order of their kinds.
    let lowest = scans[0]!;
    for (const scan of scans) if (scan.head!.hash < lowest.head!.hash) lowest = scan;
    rows.push(lowest.take());
    if (lowest.head === undefined) return rows;
  }
}

class KindScan {
  readonly scan: RowScan;
  /** The next row. Undefined at the end of a page. */
  head: BackupRow | undefined;
  private readonly kind: BackupRowKind;
  private readonly keys: SlotKeys;
  private page: readonly BackupRow[] = [];
  private at = 0;

  constructor(kind: BackupRowKind, keys: SlotKeys, scan: RowScan) {
    this.kind = kind;
    this.keys = keys;
    this.scan = scan;
  }

  async turnPage(): Promise<void> {
    const { kind, keys } = this;
    const rows = await this.scan.next(ROWS_PER_PAGE);
    this.page = rows.map(({ key, value }) => ({ kind, hash: hashOf(key), key: keys.afterSlot(key), value }));
    this.at = 0;
    this.head = this.page[0];
  }

  take(): BackupRow {
    const row = this.head!;
    this.head = this.page[++this.at];
    return row;
  }
}
