import { createHash } from 'node:crypto';
import { encodeAppendRecord, encodeCommit, encodeCustomerRecord } from '../../../codec/rows.js';
import { APPEND_ID_BYTES } from '../../../core/limits.js';
import { joinSuppressions } from '../../../core/shop/suppression.js';
import { goneOf, headOf } from '../../../core/stream/records.js';
import { assert } from '../../../lib/assert.js';
import { NO_BYTES } from '../../../lib/binary/bytes.js';
import { type BackupRow, backupRow, customerRowKeys } from '../../../partition/backup/backup-rows.js';
import type { Backup } from '../format/manifest.js';
import type { RemovedCustomer, RemovedCustomers } from '../removals/removal.js';
import { missingEvents, suppressionOfRow } from '../removals/suppressions.js';
import { decodeHeads, digestKey, digestOfRow, NO_HEADS } from './customer-heads.js';
import { HashRowCursor } from './hash-row-cursor.js';
import { partOf } from './merged-histories.js';

type Pages = AsyncIterable<readonly BackupRow[]>;

/** Adds the suppressions and keys that a backup's rows lack. The result is in the order of hashes. */
export async function* withSuppressions(pages: Pages, wanted: RemovedCustomers, backup: Backup): Pages {
  const cursor = new HashRowCursor(pages);
  try {
    await cursor.load();
    for await (const customers of byHash(wanted)) {
      const { hash } = customers[0]!;
      while (cursor.hash < hash) yield await cursor.takePageBelow(hash);
      const stored = new Map<string, BackupRow[]>(customers.map(({ digest }) => [digest, []]));
      while (cursor.hash === hash) {
        const others: BackupRow[] = [];
        for (const row of await cursor.takePage(hash)) (stored.get(digestOfRow(row)) ?? others).push(row);
        yield others;
      }
      for (const customer of customers) yield completedRows(customer, stored.get(customer.digest)!, backup);
    }
    while (cursor.next !== undefined) yield await cursor.takePageBelow(Number.POSITIVE_INFINITY);
  } finally {
    await cursor.close();
  }
}

/**
 * Returns the rows of the hidden customer that stores a suppression, and adds an append with any events that are
 * missing. The append takes its time and log index from the backup, so a resumed restore sends the same rows.
 */
export function completedRows(
  { hash, digest, suppression }: RemovedCustomer,
  rows: readonly BackupRow[],
  backup: Backup,
): readonly BackupRow[] {
  assert(suppression !== undefined, 'only customers with a suppression are completed');
  const { aggregateType, events } = missingEvents(
    suppression,
    rows.map(suppressionOfRow).reduce(joinSuppressions, undefined),
  );
  if (events.length === 0) return rows;

  const heads = decodeHeads(rows.filter(({ kind }) => kind === 'customer' || kind === 'tombstone'));
  const { record, tombstone } = heads.get(digest) ?? NO_HEADS;
  const head = headOf(record, aggregateType);
  const before = head ?? goneOf(tombstone, aggregateType);
  const { index, takenAt } = partOf(backup, hash);
  const recordedAtMs = Math.max(Date.parse(takenAt), before?.lastRecordedAtMs ?? 0);
  const firstRevision = (before?.lastRevision ?? -1) + 1;
  const lastRevision = firstRevision + events.length - 1;
  const appendId = createHash('sha256')
    .update(JSON.stringify([backup.manifest.id, digest, events]))
    .digest()
    .subarray(0, APPEND_ID_BYTES);
  const streams = [
    ...(record?.streams.filter((stream) => stream !== head) ?? []),
    {
      aggregateType,
      firstRevision: head?.firstRevision ?? firstRevision,
      lastRevision,
      lastRecordedAtMs: recordedAtMs,
    },
  ];
  const stored = events.map(({ type, data }) => ({
    type,
    version: 1,
    data: Buffer.from(JSON.stringify(data)),
    metadata: NO_BYTES,
    occurredAtMs: recordedAtMs,
    isTimeGiven: false,
  }));
  const keys = customerRowKeys(suppression.customerId, hash);
  return [
    backupRow(
      'customer',
      keys.customer,
      encodeCustomerRecord({ streams, values: record?.values ?? [], hasTombstone: tombstone !== undefined }),
    ),
    ...rows.filter(({ kind }) => kind !== 'customer'),
    backupRow(
      'commit',
      keys.commit(aggregateType, firstRevision),
      encodeCommit({ index, recordedAtMs, appendId, events: stored, actor: '' }),
    ),
    backupRow(
      'appendId',
      Buffer.concat([digestKey(hash, digest), appendId]),
      encodeAppendRecord({ firstRevision, lastRevision, index, requestDigest: NO_BYTES }),
    ),
  ];
}

async function* byHash(customers: RemovedCustomers): AsyncGenerator<RemovedCustomer[]> {
  const group: RemovedCustomer[] = [];
  for await (const customer of customers) {
    if (group.length > 0 && group[0]!.hash !== customer.hash) yield group.splice(0);
    group.push(customer);
  }
  if (group.length > 0) yield group;
}
