import { decodeFoldedState } from '../../codec/rows.js';
import type { ByteRange, PartitionScope, Row, RowBatch } from '../partition-scope.js';
import { customerAddress, hashOf, parseStreamKey } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import type { RowKind } from '../rows/row-kinds.js';

/** Rows deleted in one batch. */
export const ROWS_PER_BATCH = 1000;
/** From this many customers on, a page reaches past its first customer, because it may cover the next ones too. */
const SHARED_PAGES_HASHES_MIN = 64;
/** Such a page is small, since most of its rows may be those of other customers. */
const SHARED_PAGE_ROWS = 16;

/** Deletes the rows of a range that `isDoomed` picks, a page at a time. */
export async function deleteRows(
  scope: PartitionScope,
  range: ByteRange,
  isDoomed: (row: Row) => boolean,
): Promise<void> {
  for await (const rows of scope.pages(range, ROWS_PER_BATCH))
    await deleteKeys(scope, await doomedKeys(scope, rows, isDoomed));
}

/**
 * Deletes the rows that `isDoomed` picks among those of some customers. The customers share batches, so that a mass
 * removal does not wait for the disk once for each.
 * @param hashes in ascending order. `isDoomed` may also get rows of the hashes between them.
 * @param through wraps each batch, for deletions that must reach another slot too
 */
export async function deleteRowsOfHashes(
  scope: PartitionScope,
  kind: RowKind,
  hashes: readonly number[],
  isDoomed: (row: Row) => boolean,
  through: (batch: RowBatch) => RowBatch,
): Promise<void> {
  const doomed: Uint8Array[] = [];
  for await (const rows of pagesOfHashes(scope, kind, hashes)) {
    if (kind === 'cut') await deleteStates(scope, rows.filter(isDoomed), through);
    else doomed.push(...(await doomedKeys(scope, rows, isDoomed)));
    if (doomed.length >= ROWS_PER_BATCH) await deleteKeys(scope, doomed.splice(0), through);
  }
  await deleteKeys(scope, doomed, through);
}

/**
 * Deletes the states of truncated streams. A later truncation or a restore writes to the same key, and its state is all
 * that is left of its events. So each row is checked again when the batch is made.
 */
async function deleteStates(
  scope: PartitionScope,
  rows: readonly Row[],
  through: (batch: RowBatch) => RowBatch,
): Promise<void> {
  if (rows.length === 0) return;
  const states = rows.map(({ key, value }) => {
    const { space, customerId, hash, aggregateType } = parseStreamKey(key)!;
    const { revision } = decodeFoldedState(value);
    return { key, aggregateType, revision, address: customerAddress(space, customerId, hash) };
  });
  const fill = (own: RowBatch) => {
    const batch = through(own);
    for (const { key, aggregateType, revision, address } of states) {
      const cut = scope.latestTombstone(address)?.cuts?.find((one) => one.aggregateType === aggregateType);
      if (cut === undefined || cut.lastRevision <= revision) batch.delete(key);
    }
  };
  await withRows(
    scope,
    () => scope.write(fill),
    (hold) => {
      for (const { address } of states) scope.holdCustomer(address, hold);
    },
  );
}

async function* pagesOfHashes(
  scope: PartitionScope,
  kind: RowKind,
  hashes: readonly number[],
): AsyncIterable<Row[]> {
  const rangeAt = (at: number) => scope.keys.ofHash(kind, hashes[at]!);
  for (let at = 0; at < hashes.length;) {
    if (hashes.length >= SHARED_PAGES_HASHES_MIN) {
      const rest = { start: rangeAt(at).start, end: rangeAt(hashes.length - 1).end };
      const rows = await scope.page(rest, { limit: SHARED_PAGE_ROWS });
      if (rows.length < SHARED_PAGE_ROWS) return yield rows;
      // The page may end amid the rows of its last hash.
      const lastHash = hashOf(rows.at(-1)!.key);
      if (lastHash > hashes[at]!) {
        yield rows.filter(({ key }) => hashOf(key) < lastHash);
        while (hashes[at]! < lastHash) at++;
        continue;
      }
    }
    yield* scope.pages(rangeAt(at++), ROWS_PER_BATCH);
  }
}

async function doomedKeys(
  scope: PartitionScope,
  rows: readonly Row[],
  isDoomed: (row: Row) => boolean,
): Promise<Uint8Array[]> {
  const keys: Uint8Array[] = [];
  for (const row of rows) {
    if (scope.slice.isOver) await scope.nextSlice();
    if (isDoomed(row)) keys.push(row.key);
  }
  return keys;
}

async function deleteKeys(
  scope: PartitionScope,
  keys: readonly Uint8Array[],
  through = (batch: RowBatch) => batch,
): Promise<void> {
  if (keys.length === 0) return;
  await scope.write((own) => {
    const batch = through(own);
    for (const key of keys) batch.delete(key);
  });
}
