/**
 * Answers `checkAppends`. Each append takes the steps of a real write in the same order, up to the point where its entry
 * would be proposed. Nothing enters the log, and no write waits for a check.
 */
import { type OrError, orThrow } from '../../codec/method.js';
import type { AppendCheck, CheckAppendsRequest, CheckAppendsResult } from '../../core/append-checks.js';
import type { AppendRequest, AppendResult, CallContext, WriteRequest } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import type { AppendEntry } from '../../core/stream/log-entry.js';
import { isTruncatedAt } from '../../core/stream/records.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';
import type { CustomerWrites } from './customer-writes.js';
import { IncomingWrite, meetsStages } from './write-for-stages.js';

/** The failures that concern one append. Any other failure ends the whole call. */
const REFUSAL_CODES: readonly ErrorCode[] = [
  'INVALID_ARGUMENT',
  'INVALID_EVENT',
  'UNKNOWN_EVENT',
  'UNKNOWN_AGGREGATE',
  'REQUEST_TOO_LARGE',
  'MODEL_OUTDATED',
  'STAGE_FAILED',
  'STAGE_UNAVAILABLE',
];

export interface CheckParts {
  readonly model: Model;
  readonly clock: Clock;
  readonly writes: CustomerWrites;
  readonly hash: number;
  readonly context: CallContext;
  /** Undefined if the model has no stages. */
  readonly stages:
    | { preview(writes: readonly IncomingWrite[], context: CallContext): Promise<OrError<WriteRequest>[]> }
    | undefined;
}

/** An append before its rules: the entry that it would become, the answer to its used id, or its refusal. */
type Prepared = { entry: AppendEntry } | { answer: AppendResult | RingfoldError } | { error: RingfoldError };

/** @throws NOT_OWNER unless this replica leads */
export async function checkAppends(
  parts: CheckParts,
  { customerId, aggregateType, appends }: CheckAppendsRequest,
): Promise<CheckAppendsResult> {
  const { writes, hash, context } = parts;
  await writes.catchUp(hash, context);
  const slice = new TimeSlice(parts.clock, 'CheckAppends', context);
  const unstaged = await slice.map(appends, (append) => prepare(parts, append).catch(preparedFrom));
  const prepared = await afterStages(parts, unstaged);
  // If even the first append fails temporarily, fail the call, so that the client backs off. Otherwise the client asks
  // again from the first append that a stage could not answer.
  const [first] = prepared;
  if (first !== undefined && 'error' in first && first.error.retryable) throw first.error;
  const entries = prepared.flatMap((one) => ('entry' in one ? one.entry : []));
  const previews = await writes.rules?.preview(entries, hash, context);
  const { firstRevision, lastRevision, tombstone } = await writes.revisionsOf(
    customerId,
    aggregateType,
    hash,
  );
  const isRemoved = (revision: number | undefined) =>
    revision !== undefined &&
    revision < (firstRevision ?? Number.POSITIVE_INFINITY) &&
    !isTruncatedAt(tombstone, aggregateType, revision);
  const checks = prepared.map((one): AppendCheck => {
    if ('error' in one) return { status: 'refused', error: one.error };
    if ('answer' in one)
      return { status: isRemoved(firstRevisionIn(one.answer)) ? 'removed' : 'stored', answer: one.answer };
    const preview = previews?.get(one.entry);
    if (preview instanceof RingfoldError) return { status: 'new', hasRules: true, ruleError: preview };
    const newKeys = preview?.length ? preview : undefined;
    return { status: 'new', hasRules: preview !== undefined, ruleError: undefined, newKeys };
  });
  const ruleReads = writes.rules?.readTypesOf(aggregateType) ?? [];
  return { lastRevision, hasEvents: firstRevision !== undefined, checks, ruleReads };
}

/** Returns an `IncomingWrite` for a new append that has to pass stages. */
async function prepare(
  { model, writes, hash, context }: CheckParts,
  append: AppendRequest,
): Promise<Prepared | IncomingWrite> {
  const { customerId, appendId, skipsRules } = append;
  const request = { customerId, appendId, streams: [append], values: [], skipsRules };
  // A real write is validated before its id is looked up, unless stages must see it first.
  const unstaged = meetsStages(model, request) ? undefined : writes.checkedEntry(request, context);
  const incoming = new IncomingWrite(model, request);
  const first = await writes.recall(incoming, hash);
  if (first !== undefined)
    return { answer: { ...first.streams[0]!, sessionToken: first.sessionToken, repeated: true } };
  return unstaged === undefined ? incoming : { entry: unstaged };
}

async function afterStages(
  { writes, context, stages }: CheckParts,
  appends: readonly (Prepared | IncomingWrite)[],
): Promise<Prepared[]> {
  const incoming = appends.filter((one) => one instanceof IncomingWrite);
  const passed = incoming.length === 0 ? [] : await stages!.preview(incoming, context);
  let next = 0;
  return appends.map((one) => {
    if (!(one instanceof IncomingWrite)) return one;
    try {
      return { entry: writes.stagedEntry(one, orThrow(passed[next++]!), context) };
    } catch (thrown) {
      return preparedFrom(thrown);
    }
  });
}

function preparedFrom(thrown: unknown): Prepared {
  const error = RingfoldError.from(thrown);
  if (error.code === 'APPEND_ID_REUSED') return { answer: error };
  if (REFUSAL_CODES.includes(error.code)) return { error };
  throw thrown;
}

/** Returns where an earlier append's events began. Undefined if it stored none, because filters dropped them all. */
function firstRevisionIn(answer: AppendResult | RingfoldError): number | undefined {
  const { firstRevision, lastRevision } = answer instanceof RingfoldError ? answer.details : answer;
  const hadEvents = firstRevision !== undefined && Number(lastRevision) >= Number(firstRevision);
  return hadEvents ? Number(firstRevision) : undefined;
}
