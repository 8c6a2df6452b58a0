import { sha256Digest } from '../../src/adapters/sha256-digest.js';
import type {
  AppendRequest,
  Consistency,
  GetRequest,
  GetResult,
  ReadBatch,
  ReadRequest,
} from '../../src/core/customer-store.js';
import { CUSTOMER_STATE_LIMITS } from '../../src/core/shop/customer-state.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import { timedUuid } from '../../src/lib/uuid/uuid.js';
import type { SimAppend, SimFound, SimRead } from './sim-node.js';

/** An event that says which append it is of. */
export function appendOf({ key, appendId, expectedRevision }: SimAppend): AppendRequest {
  return {
    customerId: key,
    aggregateType: 'customer',
    appendId: idBytes(appendId),
    expected: expectationOf(expectedRevision),
    events: [{ type: 'tagged', data: utf8Bytes(JSON.stringify({ tag: appendId })), metadata: NO_BYTES }],
  };
}

/** Of version 7, as the client makes them: the number that the text ends in is the time. */
export function idBytes(appendId: string): Uint8Array {
  const bytes = Buffer.from(sha256Digest(utf8Bytes(appendId)));
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return timedUuid(bytes, Number(/\d+$/.exec(appendId)));
}

function expectationOf(revision: number | undefined): AppendRequest['expected'] {
  if (revision === undefined) return { kind: 'any' };
  return revision < 0 ? { kind: 'no_stream' } : { kind: 'exact', revision };
}

export function readOf(customerId: string, consistency: Consistency): ReadRequest {
  return {
    customerId,
    aggregateType: 'customer',
    direction: 'forwards',
    limit: Number.POSITIVE_INFINITY,
    consistency,
    sessionToken: '',
  };
}

export function getOf(read: SimRead): GetRequest {
  return { customerId: read.key, aggregateType: 'customer', ...freshnessOf(read) };
}

/** As the client's sessions do: while one knows nothing, only the newest is fresh enough for certain. */
export function freshnessOf({
  consistency: wanted,
  sessionToken,
}: Pick<SimRead, 'consistency' | 'sessionToken'>): Pick<GetRequest, 'consistency' | 'sessionToken'> {
  const consistency = wanted === 'session' && sessionToken === '' ? 'linearizable' : wanted;
  return { consistency, sessionToken };
}

/** The built-in customer shows its tags in order, and each append has set one. A full state lacks the last ones. */
export function foundOf(result: GetResult): SimFound {
  const { sessionToken } = result;
  if (result.status === 'removed') {
    const length = result.revision + 1;
    return { values: [], length, removedLength: length, sessionToken };
  }
  if (result.status !== 'found') return { values: [], length: 0, sessionToken };
  const { tags } = JSON.parse(utf8Text(result.state)) as { tags: readonly string[] };
  const length = result.revision + 1;
  if (tags.length >= CUSTOMER_STATE_LIMITS.tagsMax)
    return { values: [], firstValues: tags, length, removedLength: 0, sessionToken };
  return { values: tags, length, removedLength: length - tags.length, sessionToken };
}

/** The append ids of a stream, in order, and how many were removed before the first of them. */
export interface StreamTags {
  readonly removedLength: number;
  readonly tags: readonly string[];
}

export async function tagsOf(batches: AsyncIterable<ReadBatch>): Promise<StreamTags> {
  const tags: string[] = [];
  let removedLength = 0;
  for await (const { events } of batches) {
    if (tags.length === 0) removedLength = events[0]?.revision ?? 0;
    for (const { data } of events) tags.push((JSON.parse(utf8Text(data)) as { tag: string }).tag);
  }
  return { removedLength, tags };
}
