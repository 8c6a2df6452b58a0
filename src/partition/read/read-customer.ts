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
import type { KeyRange } from '../../core/key-range.js';
import { headOf, redactedAtIndex } from '../../core/stream/records.js';
import { andThen, areReady } from '../../lib/async/reply.js';
import type { RowHold } from '../../ports/remote-rows.js';
import type { PartitionCopy } from '../partition-copy.js';
import { stateBefore } from '../retention/truncated-states.js';
import type { CustomerAddress } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { expectKeyedEvents, keyedEvents, readStream } from './stream-reader.js';

/**
 * After these errors, a stream's content is left out instead of failing the read. The caller may have a model that can
 * fold the stream, and it learns of a removal from the heads.
 */
const OMITTED_AFTER: readonly ErrorCode[] = [
  'FOLD_FAILED',
  'MODEL_OUTDATED',
  'UNKNOWN_AGGREGATE',
  'CUSTOMER_REMOVED',
];

const histories = new WeakMap<PartitionCopy, { mark: number; range: KeyRange; text: string }>();

type LookUp = (aggregateType: string) => GetResult | Promise<GetResult>;

/**
 * Reads a customer's stream heads, and the wanted states and events. Call it behind a read barrier. It answers
 * synchronously if nothing has to be waited for.
 * @param lookUp returns the current state of one of the customer's streams
 */
export function readCustomer(
  copy: PartitionCopy,
  address: CustomerAddress,
  { streams }: WantedCustomer,
  lookUp: LookUp,
): CustomerReading | Promise<CustomerReading> {
  return andThen(currentHeads(copy, address), (heads) => {
    const contents: (StreamContent | Promise<StreamContent>)[] = [];
    for (const stream of streams) {
      const head = ofStream(heads, stream.aggregateType);
      const isWanted = stream.withState || stream.eventsFrom !== undefined;
      if (isWanted && hasEvents(head)) contents.push(contentOf(copy, address, head, stream, lookUp));
    }
    return areReady(contents) ? { heads, contents } : unlessOvertaken(copy, address, heads, contents);
  });
}

/** Leaves the contents out if a removal or a redaction has come while they were read. */
async function unlessOvertaken(
  copy: PartitionCopy,
  address: CustomerAddress,
  heads: readonly Head[],
  pending: readonly (StreamContent | Promise<StreamContent>)[],
): Promise<CustomerReading> {
  const contents = await Promise.all(pending);
  const later = await currentHeads(copy, address);
  const isIntact = heads.every(({ aggregateType, token }) => ofStream(later, aggregateType)?.token === token);
  return isIntact ? { heads, contents } : { heads: later, contents: [] };
}

function currentHeads(copy: PartitionCopy, address: CustomerAddress): Head[] | Promise<Head[]> {
  const { log } = copy;
  const read = () => {
    copy.checkServing();
    if (!hasStoredAhead(copy, address)) return headsOf(copy, address);
    return andThen(log.whenApplied(log.appliedIndex + 1), () => currentHeads(copy, address));
  };
  return withRows(copy, read, (hold) => expectHeads(copy, address, hold));
}

function expectHeads({ customers }: PartitionCopy, address: CustomerAddress, hold: RowHold): void {
  if (customers.expect(address, hold) && customers.published(address, 'peek')?.hasTombstone !== false)
    customers.expectTombstone(address, hold);
}

/** For a slow disk: expects the rows that `readCustomer` reads. */
export function expectReading(
  copy: PartitionCopy,
  address: CustomerAddress,
  { streams }: WantedCustomer,
  expectState: (aggregateType: string) => void,
  hold: RowHold,
): void {
  expectHeads(copy, address, hold);
  if (!copy.customers.expect(address, hold)) return;
  for (const head of copy.customer(address)?.streams ?? []) {
    if (head.firstRevision > 0) hold.add(copy.keys.cut(address, head.aggregateType));
    const { withState, eventsFrom } = ofStream(streams, head.aggregateType) ?? {};
    if (withState) expectState(head.aggregateType);
    if (eventsFrom !== undefined) expectKeyedEvents(copy, address, head, eventsFrom, head.lastRevision, hold);
  }
}

/**
 * Whether the stored tombstone comes from a batch that is not published yet. The read must then wait, or it could pair
 * a token from after a redaction with a cached state from before it.
 */
function hasStoredAhead({ customers, log }: PartitionCopy, address: CustomerAddress): boolean {
  if (!customers.hasUnpublishedTombstone(address)) return false;
  const { streams = [], cuts = [], redactions = [] } = customers.tombstone(address) ?? {};
  return [...streams, ...cuts, ...redactions].some(({ index }) => index > log.appliedIndex);
}

function headsOf(copy: PartitionCopy, address: CustomerAddress): Head[] {
  const { customers } = copy;
  const record = customers.published(address);
  const tombstone = record?.hasTombstone === false ? undefined : customers.tombstone(address);
  const history = historyOf(copy);
  const heads = (record?.streams ?? []).map((head): Head => {
    const { aggregateType, firstRevision, lastRevision, lastRecordedAtMs } = head;
    const redactedAt = redactedAtIndex(tombstone, aggregateType);
    const token = firstRevision + redactedAt === 0 ? history : `${history} ${firstRevision} ${redactedAt}`;
    const isTruncated = stateBefore(copy, address, head) !== undefined;
    return { aggregateType, firstRevision, lastRevision, lastRecordedAtMs, token, isTruncated };
  });
  for (const { aggregateType, lastRevision } of tombstone?.streams ?? [])
    if (headOf(record, aggregateType) === undefined) heads.push(removedHead(aggregateType, lastRevision));
  return heads;
}

/**
 * Returns a text that identifies the partition's history, because in another history the same revision may be another
 * event. The text is reused, so that comparing it is fast.
 */
function historyOf(copy: PartitionCopy): string {
  const { range } = copy.keys;
  const mark = copy.log.marks.at(copy.log.appliedIndex);
  let known = histories.get(copy);
  if (known?.mark !== mark || known.range !== range) {
    known = { mark, range, text: `${range.start}-${range.end} ${mark}` };
    histories.set(copy, known);
  }
  return known.text;
}

function contentOf(
  copy: PartitionCopy,
  address: CustomerAddress,
  head: Head,
  { aggregateType, withState, eventsFrom }: WantedStream,
  lookUp: LookUp,
): StreamContent | Promise<StreamContent> {
  const omitted = (thrown: unknown): StreamContent | Promise<never> => {
    if (thrown instanceof RingfoldError && OMITTED_AFTER.includes(thrown.code)) return { aggregateType };
    // Return a rejected promise. A throw would leave the promises of the customer's other streams without a handler.
    return Promise.reject(thrown);
  };
  try {
    const content = andThen(withState ? lookUp(aggregateType) : undefined, (found) => {
      const folded = found?.status === 'found' && found.revision === head.lastRevision ? found : undefined;
      const latest = eventsFrom === undefined ? undefined : latestEvents(copy, address, head, eventsFrom);
      return andThen(latest, (events) => ({
        aggregateType,
        state: folded?.state,
        stateVersion: folded?.stateVersion,
        events,
      }));
    });
    return content instanceof Promise ? content.catch(omitted) : content;
  } catch (thrown) {
    return omitted(thrown);
  }
}

function latestEvents(
  copy: PartitionCopy,
  address: CustomerAddress,
  head: Head,
  fromRevision: number,
): readonly RecordedEvent[] | Promise<readonly RecordedEvent[]> {
  const all = keyedEvents(copy, address, head, fromRevision, head.lastRevision);
  return all?.reverse() ?? firstBatch(copy, address, head, fromRevision);
}

/** Returns a stream's latest events, newest first. It reads only one batch, which bounds their size. */
async function firstBatch(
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
