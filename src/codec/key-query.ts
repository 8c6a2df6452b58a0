/** Key queries between nodes, and page tokens ↔ bytes: proto/ringfold/internal/query.proto. */
import { RingfoldError } from '../core/errors.js';
import type { KeyPage, KeyPlace, KeyQuery, RunMatches } from '../core/key-pages.js';
import { NO_BYTES } from '../lib/binary/bytes.js';
import { ringfold } from './generated/messages.js';
import { rangeFromMessage } from './hash-range.js';
import { seal } from './sealed-text.js';

const messages = ringfold.internal;
const pageSeal = seal('ringfold page');

/** A query that one node sends to another for that node's partitions. */
export interface RemoteKeyQuery extends KeyQuery {
  readonly partitions: readonly number[];
  /** The end of each partition's range, as the sender sees it. */
  readonly rangeEnds: readonly number[];
  /** Like `index/email/1`. Empty for the list of customers. */
  readonly definition: string;
  /** Set if the query is for exactly one key. */
  readonly equals: Uint8Array | undefined;
  readonly patienceMs: number;
}

export function encodeKeyQuery(query: RemoteKeyQuery): Uint8Array {
  const { partitions, rangeEnds, range, after, ...others } = query;
  return messages.KeyQueryRequest.encode({
    ...others,
    partitions: partitions as number[],
    rangeEnds: rangeEnds as number[],
    start: range.start,
    end: range.end,
    after,
  }).finish();
}

export function decodeKeyQuery(bytes: Uint8Array): RemoteKeyQuery {
  const { start, end, after, equals, ...others } = messages.KeyQueryRequest.decode(bytes);
  return {
    partitions: others.partitions,
    rangeEnds: others.rangeEnds,
    definition: others.definition,
    range: { start, end: end ?? undefined },
    equals: equals ?? undefined,
    after: after == null ? undefined : placeFromMessage(after),
    limit: others.limit,
    isDescending: others.isDescending,
    ...(others.isTotals && { isTotals: true }),
    patienceMs: others.patienceMs,
  };
}

export function encodeKeyPage({ rows, hasMore, pools = [] }: KeyPage): Uint8Array {
  return messages.KeyQueryResponse.encode({
    rows: rows as KeyPage['rows'][number][],
    hasMore,
    pools: [...pools],
  }).finish();
}

export function decodeKeyPage(bytes: Uint8Array): KeyPage {
  const { rows, hasMore, pools } = messages.KeyQueryResponse.decode(bytes);
  return {
    rows: rows.map((row) => ({ ...placeFromMessage(row), value: row.value ?? NO_BYTES })),
    hasMore,
    ...(pools.length > 0 && { pools: pools.map(rangeFromMessage) }),
  };
}

/** Searches for single keys that one node sends to another together. */
export interface RemoteKeyRun extends Pick<RemoteKeyQuery, 'partitions' | 'rangeEnds'> {
  readonly searches: readonly { readonly definition: string; readonly key: Uint8Array }[];
}

export function encodeKeyRun(run: RemoteKeyRun): Uint8Array {
  return messages.KeyRunRequest.encode({
    partitions: [...run.partitions],
    rangeEnds: [...run.rangeEnds],
    searches: [...run.searches],
  }).finish();
}

export function decodeKeyRun(bytes: Uint8Array): RemoteKeyRun {
  const { partitions, rangeEnds, searches } = messages.KeyRunRequest.decode(bytes);
  return {
    partitions,
    rangeEnds,
    searches: searches.map(({ definition, key }) => ({ definition: definition ?? '', key: key ?? NO_BYTES })),
  };
}

export function encodeRunMatches(all: RunMatches): Uint8Array {
  const matches = all.map((customers) => (customers === undefined ? { isLeftOut: true } : { customers }));
  return messages.KeyRunResponse.encode({ matches }).finish();
}

export function decodeRunMatches(bytes: Uint8Array): RunMatches {
  const { matches } = messages.KeyRunResponse.decode(bytes);
  return matches.map(({ customers, isLeftOut }) => (isLeftOut ? undefined : (customers ?? [])));
}

/** Asks who has reserved or has these keys of a unique index. */
export interface HoldersQuery extends Pick<RemoteKeyQuery, 'partitions' | 'rangeEnds'> {
  readonly index: string;
  readonly versions: readonly number[];
  readonly keys: readonly { readonly version: number; readonly key: Uint8Array }[];
  readonly isRepair: boolean;
}

export interface KeyHolder {
  /** The key's position in the query. */
  readonly at: number;
  readonly customerId: string;
  readonly isReserved: boolean;
}

export function encodeHoldersQuery(query: HoldersQuery): Uint8Array {
  return messages.KeyHoldersRequest.encode(query as ringfold.internal.IKeyHoldersRequest).finish();
}

export function decodeHoldersQuery(bytes: Uint8Array): HoldersQuery {
  return messages.KeyHoldersRequest.decode(bytes) as HoldersQuery;
}

export function encodeHolders(holders: KeyHolder[]): Uint8Array {
  return messages.KeyHoldersResponse.encode({ holders }).finish();
}

export function decodeHolders(bytes: Uint8Array): KeyHolder[] {
  return messages.KeyHoldersResponse.decode(bytes).holders as KeyHolder[];
}

export function encodePageToken(of: string, last: KeyPlace): string {
  return pageSeal.close(messages.PageToken.encode({ of, last: { key: last.key, who: last.who } }).finish());
}

/**
 * Returns where the previous page ended, and which of `ofAny` it came from. Undefined for the first page.
 * @throws INVALID_ARGUMENT for an invalid token, or the token of another query
 */
export function decodePageToken(
  ofAny: readonly string[],
  text: string,
): { of: string; last: KeyPlace } | undefined {
  if (text === '') return undefined;
  const bytes = pageSeal.open(text);
  if (bytes === undefined)
    throw new RingfoldError('INVALID_ARGUMENT', 'this is no page token, or a part of it is missing');
  const { of, last } = messages.PageToken.decode(bytes);
  if (!ofAny.includes(of) || last == null) throw tokenOfOthers();
  return { of, last: placeFromMessage(last) };
}

export function tokenOfOthers(): RingfoldError {
  const message =
    'the page token is of another question: repeat the one that it came from, with the same keys and order';
  return new RingfoldError('INVALID_ARGUMENT', message);
}

function placeFromMessage({ key, who }: ringfold.internal.IKeyPlace): KeyPlace {
  return { key: key ?? NO_BYTES, who: who ?? NO_BYTES };
}
