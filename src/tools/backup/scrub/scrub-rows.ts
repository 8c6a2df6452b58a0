/**
 * Scrubs a backup of format 2. An incremental backup gets a tombstone for every removed customer that its chain has, also
 * one that its own files lack. It then stands for the same rows before and after the earlier backups are scrubbed, so its
 * digests are right at every moment.
 */

import { type BackupRow, compareRows, packRows, unpackRows } from '../../../partition/backup/backup-rows.js';
import { LiveRows } from '../../../partition/backup/live-rows.js';
import {
  type Digests,
  RowDigest,
  subtractDigests,
  sumDigests,
} from '../../../partition/backup/row-digest.js';
import { checkpointsWithout, type IsRemoved } from '../../../partition/backup/scrub-checkpoints.js';
import type { Backup, BackupPart } from '../format/manifest.js';
import type { PartContent } from '../format/part-writer.js';
import { readCheckpoints, readRows } from '../format/read-part.js';
import { decodeHeads } from '../merge/customer-heads.js';
import { HashRowCursor } from '../merge/hash-row-cursor.js';
import { partOf } from '../merge/merged-histories.js';
import { mergedRows } from '../merge/merged-rows.js';
import { redacting } from '../merge/redacted-rows.js';
import { affectedInRows } from '../removals/affected-customers.js';
import {
  countOf,
  HashLookup,
  historiesOfRemoved,
  newerThan,
  type RemovedCustomer,
  type RemovedCustomers,
  union,
  without,
} from '../removals/removal.js';
import { indexRemovals } from '../removals/removal-index.js';
import type { Kept, SpillStore } from '../removals/spill-store.js';
import { checkNotStopped, removalsOfRow } from '../removals/tombstones.js';
import { countRow } from '../verify/verify-backup.js';
import type { BackupChanges, PartChange } from './rewrite-backup.js';

type Pages = AsyncIterable<readonly BackupRow[]>;

/** Finds the changes for the backups of one cluster. It reads each backup once, however many others continue it. */
export class RowChanges {
  readonly #due: RemovedCustomers;
  readonly #spill: SpillStore;
  readonly #signal: AbortSignal;
  /** By directory: the rows with the hash of a customer whose removal is due. */
  readonly #extracts = new Map<string, Kept<Buffer>>();

  constructor(due: RemovedCustomers, spill: SpillStore, signal: AbortSignal) {
    this.#due = due;
    this.#spill = spill;
    this.#signal = signal;
  }

  /** @param chain ends with the backup that is to change @param spill holds the result */
  async of(chain: readonly Backup[], spill: SpillStore): Promise<BackupChanges> {
    const backup = chain.at(-1)!;
    const rowsOf = (one: Backup) => this.#extractOf(one);
    const merged = (removed?: RemovedCustomers) =>
      mergedRows({ chain, rowsOf, removals: removed && historiesOfRemoved(removed) });
    const due = await spill.keep(without(newerThan(backup, this.#due), removalsOf(merged(), backup)));
    let affected = await spill.keep<RemovedCustomer>([]);
    for (const one of chain) affected = await spill.keep(union(affected, affectedInRows(rowsOf(one), due)));
    const [before, after] = [await digestsOf(merged(), backup), await digestsOf(merged(affected), backup)];
    const heads = new HashRowCursor(unpacked(await spill.keepBytes(headsOf(merged(affected), affected))));
    const isRemoved = await indexRemovals(due, spill);

    const lookup = new HashLookup(affected);
    const parts = new Map<BackupPart, PartChange>();
    for (const part of backup.manifest.parts) {
      const isAffected = (await lookup.firstFrom(part.start)) < part.end;
      if (!isAffected && (due.isEmpty || !(await losesDerivedRows(backup, part, isRemoved)))) continue;
      parts.set(part, {
        contents: () => contentsOf(withHeads(readRows(backup, part), heads, part), part),
        checkpoints: () => checkpointsWithout(readCheckpoints(backup, part), isRemoved),
        // Only the difference is applied, so digests that were wrong before stay wrong.
        digests:
          part.digests &&
          subtractDigests(sumDigests([part.digests, after.get(part) ?? {}]), before.get(part) ?? {}),
      });
    }
    return { customers: await countOf(affected), parts };
  }

  /** Frees the cached rows of a backup. Call this once all backups that continue this one are done. */
  forget({ directory }: Backup): void {
    this.#extracts.get(directory)?.drop();
    this.#extracts.delete(directory);
  }

  async *#extractOf(backup: Backup): Pages {
    const extract =
      this.#extracts.get(backup.directory) ?? (await this.#spill.keepBytes(this.#extract(backup)));
    this.#extracts.set(backup.directory, extract);
    yield* unpacked(extract);
  }

  async *#extract(backup: Backup): AsyncGenerator<Buffer> {
    const lookup = new HashLookup(this.#due);
    for (const part of backup.manifest.parts) {
      let next = await lookup.firstFrom(part.start);
      if (next >= part.end) continue;
      for await (const rows of readRows(backup, part)) {
        checkNotStopped(this.#signal);
        const wanted: BackupRow[] = [];
        for (const row of rows) {
          if (row.hash > next) next = await lookup.firstFrom(row.hash);
          if (row.hash === next) wanted.push(row);
        }
        if (wanted.length > 0) yield packRows(wanted);
      }
    }
  }
}

async function* unpacked(pages: AsyncIterable<Uint8Array>): Pages {
  for await (const page of pages) yield unpackRows(page);
}

async function* removalsOf(pages: Pages, backup: Backup): AsyncGenerator<RemovedCustomer> {
  for await (const rows of pages)
    for (const row of rows) if (row.kind === 'tombstone') yield* removalsOfRow(row, partOf(backup, row.hash));
}

async function digestsOf(pages: Pages, backup: Backup): Promise<Map<BackupPart, Digests>> {
  const digests = new Map<BackupPart, RowDigest>();
  let part = backup.manifest.parts[0]!;
  for await (const rows of pages) {
    for (const row of rows) {
      if (row.hash >= part.end) part = partOf(backup, row.hash);
      if (!digests.has(part)) digests.set(part, new RowDigest());
      digests.get(part)!.add(row);
    }
  }
  return new Map([...digests].map(([one, digest]) => [one, digest.value]));
}

/** The tombstones and customer rows at the hashes of these customers. */
async function* headsOf(pages: Pages, customers: RemovedCustomers): AsyncGenerator<Buffer> {
  const lookup = new HashLookup(customers);
  for await (const rows of pages) {
    const heads: BackupRow[] = [];
    for (const row of rows.filter(isReplaced)) if ((await lookup.at(row.hash)).length > 0) heads.push(row);
    if (heads.length > 0) yield packRows(heads);
  }
}

function isReplaced({ kind }: BackupRow): boolean {
  return kind === 'tombstone' || kind === 'customer';
}

/**
 * Replaces a part's tombstones and customer rows by `heads`, applies their redactions, and drops the rows that are no
 * longer live.
 */
async function* withHeads(pages: Pages, heads: HashRowCursor, { end }: BackupPart): Pages {
  const own = new HashRowCursor(pages);
  try {
    await Promise.all([own.load(), heads.load()]);
    for (let hash = Math.min(own.hash, heads.hash); hash < end; hash = Math.min(own.hash, heads.hash)) {
      if (hash < heads.hash) {
        yield await own.takePage(hash);
        continue;
      }
      const live = new LiveRows();
      const others = (await own.takeHeads(hash)).filter((row) => !isReplaced(row));
      const replaced = await heads.takeHeads(hash);
      const redacted = redacting(decodeHeads(replaced));
      yield [...replaced, ...others].sort(compareRows).filter((row) => live.isLive(row));
      while (own.hash === hash) yield redacted((await own.takePage(hash)).filter((row) => live.isLive(row)));
    }
  } finally {
    await own.close();
  }
}

async function* contentsOf(pages: Pages, { sinceIndex }: BackupPart): AsyncGenerator<PartContent> {
  for await (const rows of pages) {
    if (rows.length === 0) continue;
    const counts = { events: 0, values: 0, removals: 0 };
    for (const row of rows) countRow(counts, row, sinceIndex);
    yield { bytes: packRows(rows), firstHash: rows[0]!.hash, lastHash: rows.at(-1)!.hash, ...counts };
  }
}

/**
 * Whether the removals drop any row of a part's views and consumers. Even a part without removed customers may hold a
 * consumer's pending write to one.
 */
async function losesDerivedRows(backup: Backup, part: BackupPart, isRemoved: IsRemoved): Promise<boolean> {
  let hasLost = false;
  const onDropped = () => {
    hasLost = true;
  };
  for await (const _ of checkpointsWithout(readCheckpoints(backup, part), isRemoved, onDropped))
    if (hasLost) break;
  return hasLost;
}
