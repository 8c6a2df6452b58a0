/** Applies removals that happened after a backup to its rows. A removal always takes a whole stream. */
import type { CustomerHistory, StreamRemoval } from '../../core/customer-store.js';
import { headOf, type Tombstone } from '../../core/stream/records.js';
import { hexText } from '../../lib/bytes.js';
import type { BackupRow } from '../../partition/backup/backup-rows.js';
import { type CustomerHeads, decodeHeads, encodeHeads, type HashHeads, NO_HEADS } from './customer-heads.js';
import { HashRowCursor } from './hash-row-cursor.js';
import { HashCursor } from './merged-histories.js';

/**
 * Filters the rows of one part, full or incremental. Only a customer whose row is in the part gets a tombstone: in a
 * chain, a tombstone without that row means that the customer has nothing left.
 *
 * @param removals in the order of their hashes
 * @param partIndex the moment of the part
 */
export async function* withoutRemoved(
  pages: AsyncIterable<readonly BackupRow[]>,
  removals: AsyncIterable<CustomerHistory>,
  partIndex: number,
): AsyncGenerator<readonly BackupRow[]> {
  const rows = new HashRowCursor(pages);
  const later = new HashCursor(removals);
  try {
    await rows.load();
    while (rows.hash < Number.POSITIVE_INFINITY) {
      const { hash } = rows;
      const removed: CustomerHistory[] = [];
      for (let next = await later.hash(); next <= hash; next = await later.hash())
        for await (const history of later.restOf(next))
          if (next === hash) removed.push({ ...history, removedAppends: [] });
      if (removed.length === 0) {
        yield await rows.takePage(hash);
        continue;
      }
      const heads = decodeHeads(await rows.takeHeads(hash));
      const present = removed.filter(
        ({ customerDigest }) => heads.get(hexText(customerDigest))?.record !== undefined,
      );
      const left = encodeHeads(hash, headsWithout(heads, present, partIndex));
      yield left.rows;
      while (rows.hash === hash) yield (await rows.takePage(hash)).filter((row) => left.live.isLive(row));
    }
  } finally {
    await Promise.all([rows.close(), later.close()]);
  }
}

/** @param index the moment of the heads: they already reflect every removal up to it */
export function headsWithout(
  heads: HashHeads,
  removed: readonly CustomerHistory[],
  index: number,
): HashHeads {
  const left = new Map(heads);
  for (const { customerDigest, removals, removedValueVersion = 0 } of removed) {
    const digest = hexText(customerDigest);
    let customer = left.get(digest) ?? NO_HEADS;
    for (const removal of removals) customer = withoutStream(customer, removal, index + 1);
    if (removedValueVersion > index) customer = withoutValues(customer, removedValueVersion);
    left.set(digest, customer);
  }
  return left;
}

function withoutStream(customer: CustomerHeads, removal: StreamRemoval, index: number): CustomerHeads {
  const { record, tombstone = { streams: [] } } = customer;
  const { aggregateType, lastRecordedAtMs, audit } = removal;
  const isOther = (stream: { aggregateType: string }) => stream.aggregateType !== aggregateType;
  const known = tombstone.streams.find((stream) => !isOther(stream));
  const head = headOf(record, aggregateType);
  // The backup knows the removal, or the stream began after it.
  if (
    removal.lastRevision <= (known?.lastRevision ?? -1) ||
    removal.lastRevision < (head?.firstRevision ?? 0)
  )
    return customer;
  const lastRevision = Math.max(removal.lastRevision, head?.lastRevision ?? 0);
  const removedStream = { aggregateType, lastRevision, lastRecordedAtMs, index, ...(audit && { audit }) };
  return withTombstone(
    { ...customer, record: record && { ...record, streams: record.streams.filter(isOther) } },
    {
      ...tombstone,
      streams: [...tombstone.streams.filter(isOther), removedStream],
      ...(tombstone.cuts && { cuts: tombstone.cuts.filter(isOther) }),
    },
  );
}

function withoutValues(customer: CustomerHeads, customerRemovedIndex: number): CustomerHeads {
  const { record, tombstone } = customer;
  return withTombstone(
    { ...customer, record: record && { ...record, values: [] } },
    { streams: [], ...tombstone, customerRemovedIndex },
  );
}

function withTombstone(customer: CustomerHeads, tombstone: Tombstone): CustomerHeads {
  const { record } = customer;
  return { ...customer, tombstone, record: record && { ...record, hasTombstone: true } };
}
