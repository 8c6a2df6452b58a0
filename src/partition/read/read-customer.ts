/** Reads the heads of all streams of a customer, and the wanted states and events at those heads. */
import {
  type CustomerReading,
  type Head,
  hasEvents,
  LATEST_EVENTS_MAX,
  ofStream,
  removedHead,
  type StreamContent,
  type WantedCustomer,
  type WantedStream,
} from '../../core/customer-reading.js';
import type { GetResult, RecordedEvent } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { headOf, redactedAtIndex } from '../../core/stream/records.js';
import type { RowHold } from '../../ports/remote-rows.js';
import type { PartitionCopy } from '../copy.js';
import { stateBefore } from '../retention/truncated-states.js';
import type { CustomerAddress } from '../rows/keys.js';
import { withRows } from '../rows/with-rows.js';
import { readStream } from './stream-reader.js';

/** The reader may have another model, and it learns of a removal from the heads. */
const OMITTED_AFTER: readonly ErrorCode[] = [
  'FOLD_FAILED',
  'MODEL_OUTDATED',
  'UNKNOWN_AGGREGATE',
  'CUSTOMER_REMOVED',
];

const NO_CONTENTS: readonly StreamContent[] = [];

/** Call it behind a read barrier. @param lookUp returns the current state of one of the customer's streams */
export async function readCustomer(
  copy: PartitionCopy,
  address: CustomerAddress,
  { streams }: WantedCustomer,
  lookUp: (aggregateType: string) => GetResult | Promise<GetResult>,
): Promise<CustomerReading> {
  const first = currentHeads(copy, address);
  const heads = first instanceof Promise ? await first : first;
  const wanted = streams.flatMap((stream) => {
    const head = ofStream(heads, stream.aggregateType);
    const isWanted = stream.withState || stream.eventsFrom !== undefined;
    return isWanted && hasEvents(head) ? contentOf(copy, address, head, stream, lookUp) : [];
  });
  if (wanted.length === 0) return { heads, contents: NO_CONTENTS };
  const contents = await Promise.all(wanted);
  const later = await currentHeads(copy, address);
  const isIntact = heads.every(({ aggregateType, token }) => ofStream(later, aggregateType)?.token === token);
  return isIntact ? { heads, contents } : { heads: later, contents: NO_CONTENTS };
}

function currentHeads(copy: PartitionCopy, address: CustomerAddress): Head[] | Promise<Head[]> {
  const { customers, log } = copy;
  const read = () => {
    copy.checkServing();
    // The stored tombstone can be ahead of the cached states. Its token would vouch for a state from before a redaction.
    if (!customers.hasUnpublishedTombstone(address)) return headsOf(copy, address);
    return Promise.resolve(log.whenApplied(log.appliedIndex + 1)).then(() => currentHeads(copy, address));
  };
  const expect = (hold: RowHold) => {
    if (customers.expect(address, hold) && customers.published(address, 'peek')?.hasTombstone !== false)
      customers.expectTombstone(address, hold);
  };
  return withRows(copy, read, expect);
}

function headsOf(copy: PartitionCopy, address: CustomerAddress): Head[] {
  const { customers, log, keys } = copy;
  const record = customers.published(address);
  const tombstone = record?.hasTombstone === false ? undefined : customers.tombstone(address);
  // In another history, the same revision may be another event.
  const history = `${keys.range.start}-${keys.range.end} ${log.marks.at(log.appliedIndex)}`;
  const heads = (record?.streams ?? []).map((head): Head => {
    const { aggregateType, firstRevision, lastRevision, lastRecordedAtMs } = head;
    const token = `${history} ${firstRevision} ${redactedAtIndex(tombstone, aggregateType)}`;
    const isTruncated = stateBefore(copy, address, head) !== undefined;
    return { aggregateType, firstRevision, lastRevision, lastRecordedAtMs, token, isTruncated };
  });
  for (const { aggregateType, lastRevision } of tombstone?.streams ?? [])
    if (headOf(record, aggregateType) === undefined) heads.push(removedHead(aggregateType, lastRevision));
  return heads;
}

async function contentOf(
  copy: PartitionCopy,
  address: CustomerAddress,
  head: Head,
  { aggregateType, withState, eventsFrom }: WantedStream,
  lookUp: (aggregateType: string) => GetResult | Promise<GetResult>,
): Promise<StreamContent> {
  try {
    const found = withState ? await lookUp(aggregateType) : undefined;
    const folded = found?.status === 'found' && found.revision === head.lastRevision ? found : undefined;
    const events = eventsFrom === undefined ? undefined : await latestEvents(copy, address, head, eventsFrom);
    return { aggregateType, state: folded?.state, stateVersion: folded?.stateVersion, events };
  } catch (thrown) {
    if (thrown instanceof RingfoldError && OMITTED_AFTER.includes(thrown.code)) return { aggregateType };
    throw thrown;
  }
}

/** The first batch of a read has a bounded size. */
async function latestEvents(
  copy: PartitionCopy,
  address: CustomerAddress,
  head: Head,
  fromRevision: number,
): Promise<readonly RecordedEvent[]> {
  const request = {
    customerId: address.customerId,
    aggregateType: head.aggregateType,
    direction: 'backwards',
    toRevision: Math.max(fromRevision, head.firstRevision),
    limit: LATEST_EVENTS_MAX,
    consistency: 'eventual',
    sessionToken: '',
  } as const;
  for await (const { events } of readStream(copy, address, head, request)) return events;
  return [];
}
