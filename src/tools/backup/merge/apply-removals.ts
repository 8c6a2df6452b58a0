/** Applies removals and redactions that happened after a backup to its rows. A removal always takes a whole stream. */

import type { CustomerHistory, StreamRemoval } from '../../../core/customer-store.js';
import { includesRedaction, isOfSameEvent, joinRedactions, type Redaction } from '../../../core/redaction.js';
import { headOf, removedValueVersion, type Tombstone } from '../../../core/stream/records.js';
import { hexText } from '../../../lib/binary/bytes.js';
import { type CustomerHeads, type HashHeads, NO_HEADS } from './customer-heads.js';

/** @param index the moment of the heads: they already reflect every removal up to it */
export function headsWithout(
  heads: HashHeads,
  removed: readonly CustomerHistory[],
  index: number,
): HashHeads {
  const left = new Map(heads);
  for (const { customerDigest, removals, removedValueVersion: version = 0, redactions = [] } of removed) {
    const digest = hexText(customerDigest);
    let customer = left.get(digest) ?? NO_HEADS;
    for (const removal of removals) customer = withoutStream(customer, removal);
    if (version > 0) customer = withoutOtherStreams(customer);
    for (const redaction of redactions) customer = withRedaction(customer, redaction);
    if (version > removedValueVersion(customer.tombstone))
      customer = withoutValues(customer, version, index + 1);
    left.set(digest, customer);
  }
  return left;
}

/**
 * Removes all remaining streams of a customer that was removed as a whole. A removal made in a successor cluster does
 * not list the streams that the old cluster began after it was copied. The streams stay if the backup already records a
 * removal of the whole customer, who may have returned since.
 */
function withoutOtherStreams(customer: CustomerHeads): CustomerHeads {
  const { record, tombstone } = customer;
  return removedValueVersion(tombstone) > 0
    ? customer
    : (record?.streams ?? []).reduce(withoutStream, customer);
}

function withoutStream(
  customer: CustomerHeads,
  removal: Pick<StreamRemoval, 'aggregateType' | 'lastRevision' | 'lastRecordedAtMs' | 'audit'>,
): CustomerHeads {
  const { record, tombstone = { streams: [] } } = customer;
  const { aggregateType, lastRecordedAtMs, audit } = removal;
  const isOther = (stream: { aggregateType: string }) => stream.aggregateType !== aggregateType;
  const known = tombstone.streams.find((stream) => !isOther(stream));
  const head = headOf(record, aggregateType);
  // A successor's removal can end before the revision at which this cluster has since truncated the stream.
  const isTruncated = tombstone.cuts?.some((cut) => !isOther(cut)) === true;
  // Change nothing if the backup already records the removal, or if the stream began after it.
  if (
    removal.lastRevision <= (known?.lastRevision ?? -1) ||
    (!isTruncated && removal.lastRevision < (head?.firstRevision ?? 0))
  )
    return customer;
  const lastRevision = Math.max(removal.lastRevision, head?.lastRevision ?? 0);
  // Index 0: no subscriber's position has passed this removal.
  const removedStream = { aggregateType, lastRevision, lastRecordedAtMs, index: 0, ...(audit && { audit }) };
  return withTombstone(
    { ...customer, record: record && { ...record, streams: record.streams.filter(isOther) } },
    {
      ...tombstone,
      streams: [...tombstone.streams.filter(isOther), removedStream],
      ...(tombstone.cuts && { cuts: tombstone.cuts.filter(isOther) }),
      ...(tombstone.redactions && { redactions: tombstone.redactions.filter(isOther) }),
    },
  );
}

/** Only records the redaction. `redacting` applies it to the commits. */
function withRedaction(customer: CustomerHeads, redaction: Redaction): CustomerHeads {
  const { record, tombstone = { streams: [] } } = customer;
  const { aggregateType, revision } = redaction;
  const removed = tombstone.streams.find((stream) => stream.aggregateType === aggregateType);
  const isStored =
    revision <= (headOf(record, aggregateType)?.lastRevision ?? -1) &&
    revision > (removed?.lastRevision ?? -1);
  const { redactions = [] } = tombstone;
  const known = redactions.find((one) => isOfSameEvent(one, redaction));
  if (!isStored || (known !== undefined && includesRedaction(known, redaction))) return customer;
  // Index 0: no subscriber's position has passed this redaction.
  const joined = { ...(known === undefined ? redaction : joinRedactions(known, redaction)), index: 0 };
  return withTombstone(customer, {
    ...tombstone,
    redactions: [...redactions.filter((one) => one !== known), joined],
  });
}

function withoutValues(
  customer: CustomerHeads,
  customerRemovedVersion: number,
  customerRemovedIndex: number,
): CustomerHeads {
  const { record, tombstone } = customer;
  return withTombstone(
    { ...customer, record: record && { ...record, values: [] } },
    { streams: [], ...tombstone, customerRemovedIndex, customerRemovedVersion },
  );
}

function withTombstone(customer: CustomerHeads, tombstone: Tombstone): CustomerHeads {
  const { record } = customer;
  return { ...customer, tombstone, record: record && { ...record, hasTombstone: true } };
}
