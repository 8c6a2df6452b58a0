import { encodeErasure } from '../../codec/rows.js';
import { isActor } from '../../core/access/actor.js';
import { RingfoldError } from '../../core/errors.js';
import { isReserved, MARKS_AGGREGATE, PROFILE_AGGREGATE } from '../../core/reserved-names.js';
import type { Checkpoints } from '../../core/stream/checkpoints.js';
import { hasSharedTotals } from '../../core/stream/checkpoints-chunk.js';
import { withCounted } from '../../core/stream/counted-revisions.js';
import { expectationFailure } from '../../core/stream/expected-revision.js';
import type { RemoveEntry } from '../../core/stream/log-entry.js';
import {
  type CustomerRecord,
  headOf,
  type RemovedStream,
  type StreamHead,
  type Tombstone,
} from '../../core/stream/records.js';
import type { RowBatch } from '../../ports/storage.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { CustomerAddress, SlotKeys } from '../rows/keys.js';
import { ERASED_BY_REDACTION, ERASED_VALUES } from '../write/apply-append.js';
import type { Outcome } from '../write/outcome.js';

const DELETION = { value: undefined, expectedVersion: undefined, expiresAtMs: 0 };

export interface RemoveDecision {
  outcome: Outcome;
  removed: readonly (StreamHead & Pick<RemovedStream, 'audit'>)[];
}

/**
 * Decides a removal. From its batch on, the customer row and the tombstone hide the streams from every reader. The
 * erasure job clears their events later, since a stream may have more events than fit a batch.
 */
export function applyRemove(
  entry: RemoveEntry,
  address: CustomerAddress,
  index: number,
  { rows, checkpoints, keys }: { rows: CustomerRows; checkpoints: CheckpointRows; keys: SlotKeys },
  batch: RowBatch,
): RemoveDecision {
  const customer = rows.latest(address);
  const { aggregateType, expectedRevision } = entry;
  const isConcerned = (stream: { aggregateType: string }) =>
    aggregateType === undefined ||
    stream.aggregateType === aggregateType ||
    (aggregateType === 'customer' && [PROFILE_AGGREGATE, MARKS_AGGREGATE].includes(stream.aggregateType));
  const audited = isActor(entry.actor) ? { audit: { actor: entry.actor, atMs: entry.stampedAtMs } } : {};
  const removed = (customer?.streams ?? []).filter(isConcerned).map((head) => ({ ...head, ...audited }));
  const values = aggregateType === undefined ? (customer?.values ?? []) : [];

  if (expectedRevision !== undefined) {
    const stream = { aggregateType, customerId: address.customerId };
    const error = expectationFailure(
      { kind: 'exact', revision: expectedRevision },
      removed.find((head) => head.aggregateType === aggregateType)?.lastRevision,
      stream,
    );
    if (error !== undefined) return { outcome: { kind: 'refused', error }, removed: [] };
  }
  const tombstone = rows.latestTombstone(address);
  const isTakenBack = entry.isOfCustomer && aggregateType !== undefined;
  if (isTakenBack && hasOrdinaryData(customer, tombstone)) {
    const error = new RingfoldError('REVISION_CONFLICT', 'the customer has events or values');
    return { outcome: { kind: 'refused', error }, removed: [] };
  }
  // These streams have a restored state, and no event since.
  const lone = (tombstone?.cuts ?? []).filter(
    (cut) => isConcerned(cut) && headOf(customer, cut.aggregateType) === undefined,
  );
  const streams = [...removed, ...lone];
  if (entry.expectedStreams && (lone.length > 0 || !hasOnly(customer, entry.expectedStreams))) {
    const error = new RingfoldError('REVISION_CONFLICT', 'the customer has changed');
    return { outcome: { kind: 'refused', error }, removed: [] };
  }
  // Leave reserved streams out of the reported number, because callers do not know of them. If only reserved streams
  // are removed, report 1.
  const removedStreams =
    streams.filter((one) => !isReserved(one.aggregateType)).length || Math.min(1, streams.length);
  const outcome: Outcome = { kind: 'removed', removedStreams, removedValues: values.length, index };
  const isThere = removedStreams + values.length > 0;
  // Nothing is recorded for a customer that never existed.
  if (!isThere && (!entry.isOfCustomer || tombstone === undefined)) return { outcome, removed };
  const digest = rows.digestOf(address);
  const version = rows.versions.at(index);
  const ofCustomer = entry.isOfCustomer &&
    !isTakenBack && {
      customerRemovedIndex: index,
      customerRemovedVersion: version === index ? undefined : version,
    };
  rows.putTombstone(batch, address, {
    ...withRemoved(tombstone, streams, { index, ...audited, ...(isTakenBack && { isTakenBack }) }),
    ...ofCustomer,
    ...countsAfter(entry, tombstone, removed, checkpoints.latest()),
  });
  if (!isThere) return { outcome, removed };
  for (const { aggregateType } of lone) batch.delete(keys.cut(address, aggregateType));
  const erased = [...streams, ...(values.length > 0 ? [ERASED_VALUES] : [])];
  // The overwritten tombstone holds the replacement values of redactions, so it must be erased too.
  if (tombstone?.redactions?.some(isConcerned)) erased.push(ERASED_BY_REDACTION);
  for (const { aggregateType, lastRevision } of erased) {
    const key = keys.erasure(address.hash, digest, aggregateType);
    batch.put(key, encodeErasure(lastRevision, index, entry.stampedAtMs));
  }
  const deletions = values.map(({ name }) => ({ ...DELETION, name }));
  rows.putRecord(batch, address, {
    streams: (customer?.streams ?? []).filter((head) => !isConcerned(head)),
    values: rows.putValues(batch, address, customer?.values ?? [], deletions, { index, version }),
    hasTombstone: true,
  });
  return { outcome, removed };
}

/** Returns the tombstone's record of what the projections have counted, if the entry changes it. */
function countsAfter(
  { counted }: RemoveEntry,
  before: Tombstone | undefined,
  removed: readonly StreamHead[],
  { keepers }: Checkpoints,
): Pick<Tombstone, 'counted'> | undefined {
  // Reserved streams have no projections.
  const heads = removed.filter(({ aggregateType }) => !isReserved(aggregateType));
  if (counted === undefined || heads.length === 0) return undefined;
  const streams = new Map((before?.counted ?? []).map((stream) => [stream.aggregateType, stream]));
  for (const { aggregateType, lastRevision } of heads) {
    const previous = before?.streams.find((stream) => stream.aggregateType === aggregateType);
    const revisions = { aggregateType, start: (previous?.lastRevision ?? -1) + 1, end: lastRevision + 1 };
    const projections = keepers
      .filter((record) => hasSharedTotals(record) && record.aggregateType === aggregateType)
      .map((record) => ({
        ...record,
        end: counted.find((one) => one.checkpoint === record.number)?.endRevision ?? 0,
      }));
    streams.set(aggregateType, withCounted(streams.get(aggregateType), revisions, projections));
  }
  return { counted: [...streams.values()] };
}

function hasOnly(
  customer: CustomerRecord | undefined,
  streams: NonNullable<RemoveEntry['expectedStreams']>,
): boolean {
  return (
    customer?.values.length === 0 &&
    customer.streams.length === streams.length &&
    streams.every((one) => headOf(customer, one.aggregateType)?.lastRevision === one.lastRevision)
  );
}

function hasOrdinaryData(customer: CustomerRecord | undefined, tombstone: Tombstone | undefined): boolean {
  const streams = [...(customer?.streams ?? []), ...(tombstone?.cuts ?? [])];
  return (
    (customer?.values?.length ?? 0) > 0 || streams.some(({ aggregateType }) => !isReserved(aggregateType))
  );
}

function withRemoved(
  before: Tombstone | undefined,
  removed: readonly (StreamHead | RemovedStream)[],
  removal: Pick<RemovedStream, 'index' | 'audit' | 'isTakenBack'>,
): Tombstone {
  const streams = new Map((before?.streams ?? []).map((stream) => [stream.aggregateType, stream]));
  for (const { aggregateType, lastRevision, lastRecordedAtMs } of removed) {
    const stream: RemovedStream = { aggregateType, lastRevision, lastRecordedAtMs, ...removal };
    streams.set(aggregateType, stream);
  }
  const isRemoved = ({ aggregateType }: { aggregateType: string }) =>
    removed.some((head) => head.aggregateType === aggregateType);
  const cuts = (before?.cuts ?? []).filter((cut) => !isRemoved(cut));
  const redactions = before?.redactions?.filter((redaction) => !isRemoved(redaction));
  return {
    ...before,
    streams: [...streams.values()],
    ...(before?.cuts && { cuts }),
    ...(redactions && { redactions }),
  };
}
