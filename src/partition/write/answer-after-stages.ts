/**
 * The answer to a write that has passed stages, the first time and at each retry.
 *
 * A retry is recognised by a digest of its request, but the digest of a card number can be reversed by trying all
 * numbers. So the digest covers the request after `sanitize` alone. That stage names its fields, and can run without
 * the others. A keyed digest would need its key on every replica and in every backup.
 */

import type { WriteRequest, WriteResult } from '../../core/customer-store.js';
import { IMPOSSIBLE_REVISION } from '../../core/stream/expected-revision.js';
import { type AppendRecord, valueVersionOf } from '../../core/stream/records.js';
import { utf8Bytes } from '../../lib/binary/bytes.js';
import type { Digest } from '../../ports/digest.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { CustomerAddress } from '../rows/keys.js';
import { reused } from './apply-append.js';
import type { AppendedStream } from './outcome.js';
import { requestDigest } from './prepare-append.js';
import type { IncomingWrite } from './write-for-stages.js';

/** One for each stream of a request; undefined where all its events were dropped. */
type KeptStreams = readonly (AppendedStream | undefined)[];

interface FirstAnswer {
  readonly streams: KeptStreams;
  readonly index: number;
  readonly valueVersion: number;
  /** Set if no digest proves that the request is a repeat, so that its events must be compared. */
  readonly isUnchecked: boolean;
}

/**
 * Returns the request digest of a write that has passed stages. An entry has only the streams that kept events. Its
 * digest records which ones these were, since no row does.
 */
export function stagedDigest(hidden: WriteRequest, areKept: readonly boolean[], digest: Digest): Uint8Array {
  const ofRequest = requestDigest(hidden, digest);
  if (areKept.every(Boolean)) return ofRequest;
  return digest(Buffer.concat([ofRequest, utf8Bytes(areKept.map(Number).join(''))]));
}

/**
 * Finds the first answer to an append id from its rows, without `filter` and `enrich`.
 * @returns undefined if the id is new or the rows are not enough. Then the log decides.
 * @throws APPEND_ID_REUSED
 */
export function firstAnswer(
  incoming: IncomingWrite,
  address: CustomerAddress,
  rows: CustomerRows,
  digest: Digest,
): FirstAnswer | undefined {
  const { request, hidden } = incoming;
  const { appendId, streams } = request;
  const recordOf = (id: Uint8Array) => rows.latestAppend(rows.appendKey(address, id));
  const first = appendId.length === 0 ? undefined : recordOf(appendId);
  if (first === undefined) return undefined;
  const further = streams.map(({ aggregateType }) => recordOf(rows.furtherAppendId(appendId, aggregateType)));
  const isStored = (other: Uint8Array) => Buffer.compare(first.requestDigest, other) === 0;
  const answer = (records: readonly (AppendRecord | undefined)[], isUnchecked: boolean) => ({
    streams: records.map((record) => record && appendedStream(record)),
    index: first.index,
    valueVersion: valueVersionOf(first),
    isUnchecked,
  });
  // The row of the id itself is that of the first stream that kept events, if any did.
  const candidates = [...streams.map((_, at) => further.with(at, first)), further];
  for (const form of incoming.hiddenForms()) {
    const found = candidates.find((records) => isStored(stagedDigest(form, records.map(Boolean), digest)));
    if (found !== undefined) return answer(found, false);
  }
  // Rows from before the model had its stages have the digest of the request as it was sent.
  const isSame = [request, hidden].some((one) => isStored(requestDigest(one, digest)));
  if (candidates[0]!.every(Boolean)) return answer(candidates[0]!, !isSame);
  // Restored rows have no digest.
  if (!isSame && first.requestDigest.length > 0) throw reused(first);
  return undefined;
}

function appendedStream({ firstRevision, lastRevision, beganStream }: AppendRecord): AppendedStream {
  return { firstRevision, lastRevision, beganStream: beganStream ?? firstRevision === 0 };
}

/**
 * A stream without events gets an empty range of revisions. It ends at the expected revision, so that a caller who knows
 * nothing of stages can expect `lastRevision` next.
 */
export function answeredStreams({ streams }: WriteRequest, kept: KeptStreams): WriteResult['streams'] {
  return streams.map(({ expected, events }, at) => {
    const lastRevision =
      expected.kind === 'exact' && expected.revision < IMPOSSIBLE_REVISION ? expected.revision : 0;
    const stream = kept[at] ?? { firstRevision: lastRevision + 1, lastRevision, beganStream: false };
    const filteredEvents = events.length - (stream.lastRevision - stream.firstRevision + 1);
    return filteredEvents > 0 ? { ...stream, filteredEvents } : stream;
  });
}
