import type { CallOptions } from '../../../client/types.js';
import { orThrow } from '../../../codec/method.js';
import { CUSTOMER } from '../../../core/access/caller.js';
import type {
  CustomerHistory,
  RecordedEvent,
  RestoreResult,
  ReturningAppend,
} from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { customerHash } from '../../../core/hash.js';
import { isRedactedAppend, type Redaction, redactedEvent } from '../../../core/redaction.js';
import { latin1Text, NO_BYTES } from '../../../lib/binary/bytes.js';
import { counted } from '../../../lib/text/printable.js';
import { uuidBytes, uuidText } from '../../../lib/uuid/uuid.js';
import { followingId } from '../../import/append-ids.js';
import { type Backup, ROW_FORMAT } from '../format/manifest.js';
import { HistoryOptOuts } from '../merge/additions.js';
import { mergedHistories, partOf } from '../merge/merged-histories.js';
import { SingleCustomerReader } from '../merge/single-customer-reader.js';
import type { OptOut } from '../removals/opt-outs.js';
import {
  BATCH_BYTES_MAX,
  HistoryWriter,
  noTotals,
  type RestoredTotals,
  type RestoreTarget,
  sizeBytesOf,
} from './history-writer.js';

export interface RestoreCustomerOptions {
  /** The redactions since the backup. Unlike a removal, a redaction is never undone. */
  redactions?: readonly Redaction[];
  /** The customer's withdrawals that the repository knows. The restore adds the missing ones. */
  optOuts?: readonly OptOut[];
  client: RestoreTarget;
  chain: readonly Backup[];
  customerId: string;
  untilMs: number | undefined;
  callOptions: CallOptions;
}

/** What a backup holds of one customer. Each method reads it again. */
export interface BackedUpCustomer {
  readonly takenAtMs: number;
  histories(): AsyncIterable<CustomerHistory> | Iterable<CustomerHistory>;
  appendIds(): AsyncIterable<CustomerHistory> | Iterable<CustomerHistory>;
  /** The withdrawals to add, after `optOuts` has read the events. */
  withdrawals(optOuts: HistoryOptOuts): RecordedEvent[];
}

/**
 * Restores one customer into a cluster that is in use, and keeps the existing data. Missing events are added, under
 * later revisions if the old ones were removed. A value is added unless one of its name exists. The log's removals are not
 * applied, because the purpose is to undo a removal. The node then lifts that removal's suppressions.
 *
 * @returns undefined if the backup does not have the customer
 * @throws INVALID_ARGUMENT if missing events would come after newer ones: states would then end with the old events;
 *   KEY_TAKEN if another customer has a key that this one would get. Nothing is stored then
 */
export function restoreCustomer(options: RestoreCustomerOptions): ReturnType<typeof restoreBackedUp> {
  const { chain, customerId } = options;
  const backedUp: BackedUpCustomer = {
    takenAtMs: backedUpAtMs(chain, customerId),
    histories: () => historiesOf(options),
    appendIds: () => rowsOf(options)?.appendIds() ?? [],
    withdrawals: (optOuts) => optOuts.missing(chain.at(-1)!),
  };
  return restoreBackedUp(backedUp, options);
}

/** As `restoreCustomer`, without reading any file. */
export async function restoreBackedUp(
  backedUp: BackedUpCustomer,
  options: Omit<RestoreCustomerOptions, 'chain' | 'untilMs'>,
): Promise<
  | (RestoredTotals & Pick<RestoreResult, 'doubtfulSales' | 'doubtfulProjections' | 'undoneRemoval'>)
  | undefined
> {
  const { client, customerId, callOptions, redactions = [] } = options;
  const present = await presentAppends(client, customerId, callOptions);
  const missing = new Set<string>();
  /**
   * By stream: the revision of the backup's last event that the cluster has. Earlier events are there too, or were
   * truncated.
   */
  const knownRevisions = new Map<string, number>();
  const newer = new Map(present.counts);
  const optOuts = new HistoryOptOuts(options.optOuts ?? []);
  let isThere = false;
  for await (const { events, values = [] } of backedUp.histories()) {
    isThere ||= events.length + values.length > 0;
    optOuts.read(events);
    for (const event of events) {
      const { aggregateType, revision } = event;
      const found = present.find(event);
      if (found === 'missing') {
        missing.add(aggregateType);
        continue;
      }
      missing.delete(aggregateType);
      knownRevisions.set(aggregateType, revision);
      if (found === 'there') newer.set(aggregateType, newer.get(aggregateType)! - 1);
    }
  }
  if (!isThere) return undefined;
  for (const aggregateType of missing) {
    const count = newer.get(aggregateType) ?? 0;
    if (count > 0) throw wouldComeAfter(customerId, aggregateType, count);
  }
  for (const aggregateType of missing) await checkKeys(backedUp, aggregateType, options);
  const totals = noTotals();
  /** Counted here, because a node answers the retry of a stored write with "already there". */
  const known = { repeatedEvents: 0, repeatedValues: 0, movedEvents: 0 };
  const isMoved = new Map<string, boolean>();
  const writer = new HistoryWriter(client, callOptions, totals);
  for await (const history of backedUp.histories()) {
    const events = history.events
      .filter(({ aggregateType, revision }) => revision > (knownRevisions.get(aggregateType) ?? -1))
      .map((event) => redactedEvent(event, event, redactions));
    known.repeatedEvents += history.events.length - events.length;
    for (const event of events) {
      // If a stream's first restored event moves, all later ones do.
      if (!isMoved.has(event.aggregateType)) isMoved.set(event.aggregateType, !present.hasPlaceFor(event));
      if (isMoved.get(event.aggregateType)) known.movedEvents++;
    }
    if (events.length > 0) await writer.add({ ...history, ...placed(events, present) });
  }
  await writer.flush();
  // A stream that has gone on since the backup has its own withdrawals.
  const withdrawals = newer.get(CUSTOMER) ? [] : backedUp.withdrawals(optOuts);
  if (withdrawals.length > 0) {
    await writer.add({ ...emptyHistory(customerId), ...placed(withdrawals, present) });
    await writer.flush();
  }
  for await (const { values = [], ...history } of backedUp.histories()) {
    if (values.length === 0) continue;
    known.repeatedValues += values.filter(({ name }) => present.valueNames.has(name)).length;
    await writer.add({ ...history, values, revivesValues: true });
  }
  await writer.flush();
  for await (const history of backedUp.appendIds()) await writer.add(withoutDigests(history, redactions));
  await writer.flush();
  await writer.add({
    ...emptyHistory(customerId),
    undoesRemovalsSinceMs: backedUp.takenAtMs,
    settlesSales: present.counts.has(CUSTOMER) || isMoved.has(CUSTOMER),
  });
  await writer.flush();
  const { doubtfulSales, doubtfulProjections, undoneRemoval } = writer;
  return {
    ...withOwnRetries(totals, known),
    ...(doubtfulSales > 0 && { doubtfulSales }),
    ...(doubtfulProjections.size > 0 && { doubtfulProjections: [...doubtfulProjections] }),
    ...(undoneRemoval && { undoneRemoval }),
  };
}

/** Lets the owner fold the backup's stream, and look for other holders of its unique keys. */
async function checkKeys(
  backedUp: BackedUpCustomer,
  aggregateType: string,
  { client, customerId, callOptions, redactions = [] }: Omit<RestoreCustomerOptions, 'chain' | 'untilMs'>,
): Promise<void> {
  const events: RecordedEvent[] = [];
  let continuation = '';
  let sizeBytes = 0;
  /** Returns whether a unique index needs the stream. */
  const send = async () => {
    const keyCheck = { aggregateType, events: events.splice(0), continuation };
    const [outcome] = await client.restore([{ ...emptyHistory(customerId), keyCheck }], callOptions);
    if (outcome instanceof RingfoldError && outcome.code === 'KEY_TAKEN') {
      const message = `${outcome.message}. Give that customer another key, or remove it, and restore again`;
      throw new RingfoldError(outcome.code, message, { details: outcome.details });
    }
    [continuation, sizeBytes] = [orThrow(outcome!).continuation ?? '', 0];
    return continuation !== '';
  };
  for await (const history of backedUp.histories()) {
    if (sizeBytes > BATCH_BYTES_MAX && !(await send())) return;
    const own = history.events.filter((event) => event.aggregateType === aggregateType);
    events.push(...own.map((event) => redactedEvent(event, event, redactions)));
    sizeBytes += sizeBytesOf({ ...history, events: own });
  }
  if (await send()) await send();
}

/** Gives a backup's events the append ids that they get in the cluster, and lists the appends that return. */
function placed(
  events: readonly RecordedEvent[],
  present: PresentAppends,
): Pick<CustomerHistory, 'events' | 'returningAppends'> {
  const returning = new Map<string, ReturningAppend>();
  const renamed = events.map((event) => {
    const { appendId, earlierAppendIds } = present.idsOf(event);
    const { appendId: originAppendId, revision: originRevision } = event.origin ?? event;
    if (present.isReturning(event) && !returning.has(latin1Text(appendId)))
      returning.set(latin1Text(appendId), { appendId, originAppendId, originRevision, earlierAppendIds });
    return { ...event, appendId };
  });
  return { events: renamed, ...(returning.size > 0 && { returningAppends: [...returning.values()] }) };
}

function backedUpAtMs(chain: readonly Backup[], customerId: string): number {
  return Date.parse(partOf(chain.at(-1)!, customerHash('', customerId)).takenAt);
}

function emptyHistory(customerId: string): CustomerHistory {
  const nothing = { customerDigest: NO_BYTES, events: [], removals: [], removedAppends: [] };
  return { ...nothing, customerId, customerHash: customerHash('', customerId) };
}

/** Counts as restored what the node has reported as repeated, although the cluster lacked it before the restore. */
function withOwnRetries(
  answered: RestoredTotals,
  known: Pick<RestoredTotals, 'repeatedEvents' | 'repeatedValues' | 'movedEvents'>,
): RestoredTotals {
  const repeatedValues = Math.min(answered.repeatedValues, known.repeatedValues);
  return {
    ...answered,
    events: answered.events + answered.repeatedEvents,
    repeatedEvents: known.repeatedEvents,
    movedEvents: answered.repeatedEvents > 0 ? known.movedEvents : answered.movedEvents,
    values: answered.values + answered.repeatedValues - repeatedValues,
    repeatedValues,
  };
}

function withoutDigests(history: CustomerHistory, redactions: readonly Redaction[]): CustomerHistory {
  const isRedacted = ({ appendId }: { appendId: Uint8Array }) => isRedactedAppend(redactions, appendId);
  return {
    ...history,
    removedAppends: history.removedAppends.map((one) =>
      isRedacted(one) ? { ...one, requestDigest: NO_BYTES } : one,
    ),
    knownAppends: history.knownAppends?.filter((one) => !isRedacted(one)),
  };
}

/** Undefined for a backup of format 1. */
function rowsOf({ chain, customerId, untilMs }: RestoreCustomerOptions): SingleCustomerReader | undefined {
  return chain[0]!.manifest.format === ROW_FORMAT
    ? new SingleCustomerReader(chain, customerId, untilMs)
    : undefined;
}

/** Yields the customer's events and values. Skips removals from before the backup, because the cluster knows them. */
async function* historiesOf(options: RestoreCustomerOptions): AsyncGenerator<CustomerHistory> {
  const rows = rowsOf(options);
  if (rows !== undefined) return yield* rows.histories();
  const { chain, customerId, untilMs } = options;
  const hash = customerHash('', customerId);
  for await (const history of mergedHistories({ chain, untilMs, window: { first: hash, last: hash } })) {
    const isRemoval = history.removals.length + history.removedAppends.length > 0;
    if (history.customerId === customerId && !isRemoval) yield history;
  }
}

interface PresentAppends {
  /** The number of the customer's events in the cluster, by aggregate. */
  counts: ReadonlyMap<string, number>;
  valueNames: ReadonlySet<string>;
  /** Whether an event would keep its revision as the next one of its stream. */
  hasPlaceFor(event: RecordedEvent): boolean;
  /**
   * Looks for a backup's event in the cluster. `cut`: retention has dropped the event, but the state of its stream
   * includes it.
   */
  find(event: RecordedEvent): 'there' | 'cut' | 'missing';
  /** Whether the event follows a removal of its stream, here or where it was backed up. */
  isReturning(event: RecordedEvent): boolean;
  /** Returns the append id that a backup's event has in the cluster, or a new one, and the ids that were removed. */
  idsOf(event: RecordedEvent): Pick<ReturningAppend, 'appendId' | 'earlierAppendIds'>;
}

async function presentAppends(
  client: RestoreTarget,
  customerId: string,
  callOptions: CallOptions,
): Promise<PresentAppends> {
  const streams = new Map<string, Set<string>>();
  const counts = new Map<string, number>();
  const truncatedStreams = new Set<string>();
  /** The first revision of each append whose events are gone, by append id. */
  const goneAppends = new Map<string, number>();
  const removals = new Map<string, number>();
  const lastRevisions = new Map<string, number>();
  const valueNames = new Set<string>();
  for await (const history of client.histories({ ...callOptions, customerId })) {
    for (const { name } of history.values ?? []) valueNames.add(name);
    for (const { appendId, firstRevision } of history.removedAppends)
      goneAppends.set(latin1Text(appendId), firstRevision);
    for (const { aggregateType, lastRevision } of history.removals) removals.set(aggregateType, lastRevision);
    for (const { aggregateType, appendId, revision, stateBefore } of history.events) {
      lastRevisions.set(aggregateType, revision);
      if (stateBefore !== undefined) truncatedStreams.add(aggregateType);
      const ids = streams.get(aggregateType) ?? new Set();
      streams.set(aggregateType, ids.add(latin1Text(appendId)));
      counts.set(aggregateType, (counts.get(aggregateType) ?? 0) + 1);
    }
  }
  // In a truncated stream, an append that is gone and follows the last removal was dropped by retention.
  const isTruncated = (id: Uint8Array, aggregateType: string) =>
    truncatedStreams.has(aggregateType) &&
    (goneAppends.get(latin1Text(id)) ?? -1) > (removals.get(aggregateType) ?? -1);
  const idsOf = ({ appendId: own, aggregateType, origin }: RecordedEvent) => {
    const isRemoved = (id: Uint8Array) => goneAppends.has(latin1Text(id)) && !isTruncated(id, aggregateType);
    // All copies of an append take their ids from the first one, so any backup leads to all that were removed.
    const first = origin?.appendId ?? own;
    const earlierAppendIds: Uint8Array[] = [];
    let id = first;
    while (isRemoved(id))
      id = uuidBytes(followingId(uuidText(first), 'restored', earlierAppendIds.push(id)))!;
    return { appendId: isRemoved(own) ? id : own, earlierAppendIds };
  };
  const isReturning = ({ aggregateType, origin }: RecordedEvent) =>
    origin !== undefined || removals.has(aggregateType);
  const find = (event: RecordedEvent) => {
    const id = idsOf(event).appendId;
    if (streams.get(event.aggregateType)?.has(latin1Text(id))) return 'there';
    return isTruncated(id, event.aggregateType) ? 'cut' : 'missing';
  };
  const hasPlaceFor = ({ aggregateType, revision }: RecordedEvent) => {
    const last = lastRevisions.get(aggregateType);
    return last === undefined ? revision > (removals.get(aggregateType) ?? -1) : revision === last + 1;
  };
  return { counts, valueNames, hasPlaceFor, find, isReturning, idsOf };
}

function wouldComeAfter(customerId: string, aggregateType: string, newer: number): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `${customerId} has ${counted(newer, 'event')} of ${aggregateType} that the backup does not have, and restored events would ` +
      'come after them. To replace them, save them with `ringfold export --customer`, and run `ringfold remove --alone`',
  );
}
