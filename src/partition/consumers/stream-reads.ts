/** What a consumer reads of single streams, apart from its feed. */
import { decodeCommit, indexOfCommit } from '../../codec/rows.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { customerHash } from '../../core/hash.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { StreamHead } from '../../core/stream/records.js';
import { PassedBeforeRestore, passedEndOf } from '../backup/cursor-coverage.js';
import type { PartitionScope } from '../partition-scope.js';
import { readStream } from '../read/stream-reader.js';
import { type CustomerAddress, customerAddress, parseStreamKey } from '../rows/keys.js';

export interface StreamName {
  readonly customerId: string;
  readonly aggregateType: string;
}

/** The search for unread events starts with a small page, because it usually ends at the stream's last commit. */
const FIRST_PAGE_ROWS = 2;
const PAGE_ROWS_MAX = 256;

/** Returns a unique key for a stream. Aggregate types hold no zero byte, so the parts cannot run into each other. */
export function idOf({ customerId, aggregateType }: StreamName): string {
  return `${aggregateType}\0${customerId}`;
}

export function headOfStream(scope: PartitionScope, name: StreamName): StreamHead | undefined {
  return scope.head(addressOf(name), name.aggregateType);
}

/** Whether the event at this revision was removed or truncated. */
export function isGone(scope: PartitionScope, name: StreamName, revision: number): boolean {
  return revision < (headOfStream(scope, name)?.firstRevision ?? Number.POSITIVE_INFINITY);
}

/** The index of the stream's latest removal, or 0. */
export function removedAtIndex(scope: PartitionScope, name: StreamName): number {
  const address = addressOf(name);
  const customer = scope.customer(address);
  if (customer !== undefined && !customer.hasTombstone) return 0;
  return (
    scope.tombstone(address)?.streams.find((one) => one.aggregateType === name.aggregateType)?.index ?? 0
  );
}

/** The index of an event's latest redaction, or 0. */
export function eventRedactedAtIndex(scope: PartitionScope, name: StreamName, revision: number): number {
  const address = addressOf(name);
  if (!scope.customer(address)?.hasTombstone) return 0;
  const redactions = scope.tombstone(address)?.redactions;
  return (
    redactions?.find((one) => one.aggregateType === name.aggregateType && one.revision === revision)?.index ??
    0
  );
}

/** The first stored event from a revision on that passes the test. */
export async function findEvent(
  scope: PartitionScope,
  name: StreamName,
  revision: number,
  test: (event: RecordedEvent) => boolean,
): Promise<RecordedEvent | undefined> {
  // Read a single event before a whole batch, because the first event usually passes the test.
  for (const limit of [1, Number.POSITIVE_INFINITY]) {
    const head = headOfStream(scope, name);
    if (head === undefined) return undefined;
    const fromRevision = Math.max(revision, head.firstRevision);
    const request = {
      ...name,
      fromRevision,
      limit,
      direction: 'forwards',
      consistency: 'eventual',
      sessionToken: '',
    } as const;
    for await (const { events } of readStream(scope, addressOf(name), head, request)) {
      const event = events.find(test);
      if (event !== undefined || events.length === 0) return event;
    }
  }
  return undefined;
}

/**
 * The first revision of a stream that a feed at `cursor` has not passed. A feed passes the events of a stream in order, so
 * the search goes backwards from `lastRevision`.
 *
 * @returns `lastRevision` + 1 if the feed has passed them all, and never less than `firstRevision`
 */
export async function firstUnreadRevision(
  scope: Pick<PartitionScope, 'keys' | 'page'>,
  stream: StreamName & { firstRevision: number; lastRevision: number },
  cursor: Cursor,
): Promise<number> {
  const { keys } = scope;
  const { customerId, aggregateType, firstRevision, lastRevision } = stream;
  const address = addressOf(stream);
  const passedBefore = cursor.inherited && new PassedBeforeRestore(keys, cursor.inherited);
  let unread = lastRevision + 1;
  for (let limit = FIRST_PAGE_ROWS; unread > firstRevision; limit = Math.min(limit * 2, PAGE_ROWS_MAX)) {
    const rows = await scope.page(keys.commits(address, aggregateType, 0, unread), { reverse: true, limit });
    if (rows.length === 0) break;
    for (const { key, value } of rows) {
      const start = parseStreamKey(key)!.firstRevision;
      const commit = { customerId, aggregateType, firstRevision: start, index: indexOfCommit(value) };
      const readBeforeEnd = passedBefore?.endOf(commit, decodeCommit(value).originIndex) ?? 0;
      const readEnd = Math.max(passedEndOf(keys, cursor, commit), readBeforeEnd);
      unread = Math.min(unread, readEnd);
      if (readEnd > start) return Math.max(unread, firstRevision);
    }
  }
  return Math.max(unread, firstRevision);
}

export function addressOf({ customerId }: StreamName): CustomerAddress {
  return customerAddress('', customerId, customerHash('', customerId));
}
