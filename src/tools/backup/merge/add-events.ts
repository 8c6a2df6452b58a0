/** Appends to a backup's streams while their rows pass. `additions.ts` says what a restore adds. */

import { createHash } from 'node:crypto';
import { encodeAppendRecord, encodeCommit, encodeCustomerRecord } from '../../../codec/rows.js';
import type { RecordedEvent } from '../../../core/customer-store.js';
import { APPEND_ID_BYTES } from '../../../core/limits.js';
import { goneOf, headOf } from '../../../core/stream/records.js';
import { NO_BYTES } from '../../../lib/binary/bytes.js';
import {
  type BackupRow,
  backupRow,
  customerRowKeys,
  storeKeyOf,
  streamOf,
} from '../../../partition/backup/backup-rows.js';
import { parseCustomerKey } from '../../../partition/rows/keys.js';
import type { Backup } from '../format/manifest.js';
import { type DatedEvent, datedEventsOf } from '../removals/opt-outs.js';
import { type CustomerHeads, decodeHeads, digestKey, digestOfRow, NO_HEADS } from './customer-heads.js';
import { HashRowCursor } from './hash-row-cursor.js';
import { partOf } from './merged-histories.js';

type Pages = AsyncIterable<readonly BackupRow[]>;

export interface AddedEvent {
  readonly type: string;
  readonly data: object;
  /** Both times default to that of the backup. */
  readonly occurredAtMs?: number;
  readonly recordedAtMs?: number;
}

/** What one stream must have after a restore. */
export interface Addition {
  readonly hash: number;
  readonly digest: string;
  /** Undefined if only the digest is known. Then a customer that the backup lacks gets nothing. */
  readonly customerId?: string | undefined;
  readonly aggregateType: string;
  /** Gets the restored events of the stream, in their order. */
  read(events: readonly DatedEvent[]): void;
  /** Returns the events to append, after all of the stream was read. */
  missing(heads: CustomerHeads): readonly AddedEvent[];
  /** Gets the number of the events that were left out for want of the id. */
  readonly onUnstored?: ((count: number) => void) | undefined;
}

/**
 * Adds the events that a backup's rows lack. Both inputs and the result are in the order of hashes.
 * @param additions at most one for a customer
 * @param onAdded gets the aggregate type of each append
 */
export async function* withAdditions(
  pages: Pages,
  additions: AsyncIterable<Addition> | Iterable<Addition>,
  backup: Backup,
  onAdded: (aggregateType: string) => void,
): Pages {
  const cursor = new HashRowCursor(pages);
  try {
    await cursor.load();
    for await (const ofHash of byHash(additions)) {
      const { hash } = ofHash[0]!;
      while (cursor.hash < hash) yield await cursor.takePageBelow(hash);
      // Only these rows wait, because an append changes the customer's row. A stream may be too long for memory.
      const heads: BackupRow[] = [];
      while (cursor.hash === hash) {
        const others: BackupRow[] = [];
        for (const row of await cursor.takePage(hash)) {
          (row.kind === 'customer' || row.kind === 'tombstone' ? heads : others).push(row);
          if (row.kind !== 'commit') continue;
          const { aggregateType } = streamOf(row);
          ofHash
            .find((one) => one.aggregateType === aggregateType && one.digest === digestOfRow(row))
            ?.read(datedEventsOf(row));
        }
        yield others;
      }
      const stored = decodeHeads(heads);
      const added = ofHash.flatMap((addition) => {
        const rows = appendedRows(addition, stored.get(addition.digest) ?? NO_HEADS, backup);
        if (rows.length > 0) onAdded(addition.aggregateType);
        return rows;
      });
      const isReplaced = (row: BackupRow) =>
        added.some(({ kind, key }) => kind === row.kind && Buffer.compare(key, row.key) === 0);
      yield [...heads.filter((row) => !isReplaced(row)), ...added];
    }
    while (cursor.next !== undefined) yield await cursor.takePageBelow(Number.POSITIVE_INFINITY);
  } finally {
    await cursor.close();
  }
}

/** Returns the rows of the append that a stream lacks, with the customer's new row. */
function appendedRows(addition: Addition, heads: CustomerHeads, backup: Backup): BackupRow[] {
  const { hash, digest, aggregateType } = addition;
  const { key, record, tombstone } = heads;
  const customerId =
    addition.customerId ??
    (key && parseCustomerKey(storeKeyOf(backupRow('customer', key, NO_BYTES)))!.customerId);
  const missing = addition.missing(heads);
  if (customerId === undefined) {
    addition.onUnstored?.(missing.length);
    return [];
  }
  const head = headOf(record, aggregateType);
  const before = head ?? goneOf(tombstone, aggregateType);
  const events = appendedEvents({ ...addition, customerId }, missing, before, backup);
  if (events.length === 0) return [];

  const { revision: firstRevision, recordedAtMs, appendId } = events[0]!;
  const lastRevision = events.at(-1)!.revision;
  // The append comes after every position in the backup, so that views, consumers and subscribers get it.
  const index = backup.manifest.parts.reduce((highest, part) => Math.max(highest, part.index), 0) + 1;
  const streams = [
    ...(record?.streams.filter((stream) => stream !== head) ?? []),
    {
      aggregateType,
      firstRevision: head?.firstRevision ?? firstRevision,
      lastRevision,
      lastRecordedAtMs: recordedAtMs,
    },
  ];
  const keys = customerRowKeys(customerId, hash);
  return [
    backupRow(
      'customer',
      keys.customer,
      encodeCustomerRecord({ streams, values: record?.values ?? [], hasTombstone: tombstone !== undefined }),
    ),
    backupRow(
      'commit',
      keys.commit(aggregateType, firstRevision),
      encodeCommit({ index, recordedAtMs, appendId, events, actor: '' }),
    ),
    backupRow(
      'appendId',
      Buffer.concat([digestKey(hash, digest), appendId]),
      encodeAppendRecord({ firstRevision, lastRevision, index, requestDigest: NO_BYTES }),
    ),
  ];
}

/**
 * Makes one append of added events. Its id and times follow from the arguments, so a resumed restore sends the same.
 * @param before the end of the stream, if it has had events
 */
export function appendedEvents(
  { hash, customerId, aggregateType }: { hash: number; customerId: string; aggregateType: string },
  added: readonly AddedEvent[],
  before: { lastRevision: number; lastRecordedAtMs: number } | undefined,
  backup: Backup,
): RecordedEvent[] {
  if (added.length === 0) return [];
  const takenAtMs = Date.parse(partOf(backup, hash).takenAt);
  const recordedAtMs = Math.max(
    before?.lastRecordedAtMs ?? 0,
    ...added.map((event) => event.recordedAtMs ?? takenAtMs),
  );
  const appendId = createHash('sha256')
    .update(JSON.stringify([backup.manifest.id, customerId, added]))
    .digest()
    .subarray(0, APPEND_ID_BYTES);
  return added.map(({ type, data, occurredAtMs = recordedAtMs }, at) => ({
    customerId,
    aggregateType,
    revision: (before?.lastRevision ?? -1) + 1 + at,
    type,
    version: 1,
    data: Buffer.from(JSON.stringify(data)),
    metadata: NO_BYTES,
    occurredAtMs,
    isTimeGiven: occurredAtMs !== recordedAtMs,
    recordedAtMs,
    appendId,
  }));
}

async function* byHash(additions: AsyncIterable<Addition> | Iterable<Addition>): AsyncGenerator<Addition[]> {
  const group: Addition[] = [];
  for await (const addition of additions) {
    if (group.length > 0 && group[0]!.hash !== addition.hash) yield group.splice(0);
    group.push(addition);
  }
  if (group.length > 0) yield group;
}
