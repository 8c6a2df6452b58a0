/**
 * Decides whether a dump's new event may follow a stored event that the file has not shown before it. The store does not
 * keep a dump's revisions, so the evidence is the rest of the file, the number of stored events, and their times.
 */
import type { CallOptions, RecordedEvent } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { followingId } from '../append-ids.js';
import { type ImportStore, unlessRefused } from '../import-store.js';
import type { ImportedAppend, NumberedAppend } from '../imported-append.js';
import { readRange } from '../read-range.js';

const CHECKED_APPENDS_MAX = 500;

const REBUILD =
  'remove the stream, and import its whole history with --on-removed restore. Events that the dump lacks are then lost';
const LATER_STORED = `has a later event already. To put this one in its place, ${REBUILD}`;
const LATER_UNKNOWN = `has imported events that seem to be later, and that this file lacks. If they are earlier, add them to the file. Otherwise ${REBUILD}`;
const WRITTEN_BY_OTHER =
  'has an event from another program, which this one would follow. Append it yourself. If the order does not matter, import it without a column for "revision"';

function outOfOrder({ aggregate, customerId }: NumberedAppend, reason: string): RingfoldError {
  const message = `the ${aggregate} stream of customer ${JSON.stringify(customerId)} ${reason}`;
  return new RingfoldError('REVISION_CONFLICT', message, { details: { aggregate, customerId } });
}

export function writtenByOther(append: NumberedAppend): RingfoldError {
  return outOfOrder(append, WRITTEN_BY_OTHER);
}

/**
 * Returns why the append cannot be stored at the end of its stream, or undefined if it can.
 * @param head the stream's last revision
 */
export async function orderRefusal(
  store: ImportStore,
  append: NumberedAppend,
  head: bigint,
  options: CallOptions,
): Promise<RingfoldError | undefined> {
  const { customerId, aggregate, expected, events } = append;
  const { counted, isWholeStream } = append.record.sorted!;
  let last: RecordedEvent | undefined;
  try {
    const afterRevision = head === 0n ? undefined : head - 1n;
    [last] = await readRange(store, { customerId, aggregate, afterRevision, toRevision: head }, options);
  } catch (thrown) {
    return unlessRefused(thrown) ?? RingfoldError.from(thrown);
  }
  if (last !== undefined && !last.imported) return writtenByOther(append);
  if (await hasLaterStored(store, append, options)) return outOfOrder(append, LATER_STORED);
  if (!isWholeStream) return undefined;
  // This is NaN unless both events have a time of their own.
  const advanceMs = Number(events[0]!.occurredAt) - Number(last?.isTimeGiven ? last.occurredAt : undefined);
  if (advanceMs > 0) return undefined;
  const countMax = counted?.earlierCountMax ?? Number.POSITIVE_INFINITY;
  const hasTooMany = async () =>
    countMax <= head && countMax <= head - (await firstRevisionOf(store, append, options));
  // The expectation is a revision if the file's previous event is stored. So that event is not the last one.
  const isLate = advanceMs < 0 || typeof expected === 'bigint' || (await hasTooMany());
  return isLate ? outOfOrder(append, LATER_UNKNOWN) : undefined;
}

async function hasLaterStored(store: ImportStore, append: NumberedAppend, options: CallOptions) {
  let some: ImportedAppend[] = [];
  for (const later of append.record.sorted!.laterAppends()) {
    if (some.push({ ...later, customerId: append.customerId }) < CHECKED_APPENDS_MAX) continue;
    if (await isAnyStored(store, some, options)) return true;
    some = [];
  }
  return await isAnyStored(store, some, options);
}

/** A removed event is restored under a derived id, and under the next one after each further removal. */
async function isAnyStored(store: ImportStore, appends: readonly ImportedAppend[], options: CallOptions) {
  let left = appends;
  for (let number = 0; left.length > 0; number++) {
    const items = left.map((one) =>
      number === 0 ? one : { ...one, appendId: followingId(one.appendId, 'restored', number) },
    );
    const checks = await store.checkAppends(items, options);
    if (checks.some(({ status }) => status === 'stored')) return true;
    left = left.filter((_, at) => checks[at]!.status === 'removed');
  }
  return false;
}

/** A stream that begins again after a removal continues its revisions. */
async function firstRevisionOf(
  store: ImportStore,
  { customerId, aggregate }: NumberedAppend,
  options: CallOptions,
) {
  for await (const { revision } of store.read(customerId, { ...options, aggregate, limit: 1 }))
    return revision;
  return 0n;
}
