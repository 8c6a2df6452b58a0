/** Brings the table `events` up to date, and lists the streams that have changed in the temporary table `changed`. */

import { GrpcSubscription } from '../../client/calls/subscription.js';
import type { ReadableModel, ReadOptions, SubscribeOptions, Subscription } from '../../client/types.js';
import { CUSTOMER } from '../../core/access/caller.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { IDENTITY_AGGREGATE, LINK_EVENTS } from '../../core/reserved-names.js';
import { batchesOf } from '../../lib/async/batches.js';
import { utf8Text } from '../../lib/binary/bytes.js';
import { parseKeepingDigits } from '../../lib/json/exact-json.js';
import { counted } from '../../lib/text/printable.js';
import { uuidText } from '../../lib/uuid/uuid.js';
import { FeedFolds, type FoldOptions } from './fold-during-load.js';
import { quoted } from './parse-sql.js';
import { ORDER_COLUMNS } from './read-ledgers.js';
import { type Cell, type Columns, RowWriter } from './row-writer.js';
import { TABLES } from './tables.js';
import { jsonText, type Workspace } from './update-context.js';

/** Nodes truncate a stream at 1.25 times its limit. The margin is for a clock that differs from theirs. */
const TRUNCATION_FACTOR_MIN = 1.2;
const READS_AT_ONCE_MAX = 32;

const STREAM_COLUMNS: Columns = [
  ['customer_id', 'VARCHAR'],
  ['aggregate', 'VARCHAR'],
];
const REDACTION_COLUMNS: Columns = [...STREAM_COLUMNS, ['revision', 'BIGINT']];
const OMITTED_COLUMNS: Columns = [
  ['customer_id', 'VARCHAR'],
  ['last_revision', 'BIGINT'],
];
const REMOVAL_COLUMNS: Columns = [
  ['digest', 'VARCHAR'],
  ['aggregate', 'VARCHAR'],
  ['last_revision', 'BIGINT'],
];

export interface Followed {
  readonly checkpoint: string;
  /** Removals and redactions that were reported. */
  readonly notices: number;
}

/**
 * Appends the new events, and lists removals and redactions in the temporary tables of these names.
 * @param folding if set, it also gives the events of all types to `FeedFolds`
 */
export async function followEvents(
  work: Workspace,
  filter: SubscribeOptions,
  folding: FoldOptions | undefined,
): Promise<Followed> {
  const { client, callOptions, report } = work.source;
  const events = new RowWriter(work, 'events', TABLES.events.columns);
  const changed = new RowWriter(work, 'changed', STREAM_COLUMNS);
  const removals = await RowWriter.ofNewTable(work, 'removals', REMOVAL_COLUMNS);
  const redactions = await RowWriter.ofNewTable(work, 'redactions', REDACTION_COLUMNS);
  const orders = await RowWriter.ofNewTable(work, 'folded_orders', ORDER_COLUMNS);
  const omitted = await RowWriter.ofNewTable(work, 'omitted', OMITTED_COLUMNS);
  const writers = [events, changed, removals, redactions, orders, omitted];
  let [checkpoint, eventCount, notices] = ['', 0, 0];
  const addEvent = (event: RecordedEvent) => {
    if (event.aggregateType !== IDENTITY_AGGREGATE && (filter.eventTypes?.includes(event.type) ?? true))
      events.add(eventRow(event));
  };
  let lastChanged: RecordedEvent | undefined;
  const addChange = (event: RecordedEvent) => {
    const { customerId, aggregateType: aggregate } = event;
    if (aggregate === IDENTITY_AGGREGATE && !LINK_EVENTS.includes(event.type)) return;
    if (lastChanged?.customerId !== customerId || lastChanged.aggregateType !== aggregate)
      changed.add([customerId, aggregate]);
    lastChanged = event;
  };
  const { deadlineMs } = work.lookupOptions;
  const eventTypes = folding ? undefined : filter.eventTypes;
  const feed = GrpcSubscription.encoded(
    client.subscribe({ ...filter, eventTypes, signal: callOptions.signal, removals: true, redactions: true }),
  );
  const stopWatching = closeWhenStalled(feed, deadlineMs);
  const fill = async (folds?: FeedFolds) => {
    for await (const item of feed) {
      if (item.kind === 'caughtUp') {
        checkpoint = item.checkpoint;
        folds?.finish();
        return;
      }
      if (item.kind === 'encoded') {
        for (const { event, partition } of item.events) {
          if (folds === undefined) addEvent(event);
          else folds.add(event, partition);
          addChange(event);
        }
        eventCount += item.events.length;
        report(counted(eventCount, 'event'));
      } else if (item.kind === 'removed') {
        const { customerDigest, aggregate, lastRevision } = item.removal;
        removals.add([customerDigest, aggregate, Number(lastRevision)]);
        notices++;
      } else if (item.redaction.aggregate !== IDENTITY_AGGREGATE) {
        const { customerId, aggregate, revision } = item.redaction;
        redactions.add([customerId, aggregate, Number(revision)]);
        notices++;
      }
      for (const writer of writers) if (writer.isFull) await writer.write();
    }
    const message = `the load has made no progress for ${deadlineMs / 1000} s: a node or a partition does not answer`;
    throw new RingfoldError('UNAVAILABLE', message);
  };
  try {
    if (folding === undefined) await fill();
    else
      await work.append('states', (states) =>
        fill(
          new FeedFolds({
            states,
            orders: folding.withOrders ? orders : undefined,
            omitted: folding.withEvents ? undefined : omitted,
            addEvent,
          }),
        ),
      );
  } finally {
    stopWatching();
    feed.close();
  }
  for (const writer of writers) await writer.write();
  return { checkpoint, notices };
}

/**
 * Closes the feed if it makes no progress, and returns a function that stops watching. A subscription would wait for a
 * lost node for ever, and keep the mirror locked.
 */
function closeWhenStalled(feed: Subscription<unknown>, stalledMs: number): () => void {
  let last = feed.checkpoint;
  const timer = setInterval(() => {
    if (feed.checkpoint === last) feed.close();
    last = feed.checkpoint;
  }, stalledMs);
  return () => clearInterval(timer);
}

function eventRow(event: RecordedEvent): Cell[] {
  return [
    event.customerId,
    event.aggregateType,
    event.revision,
    event.type,
    dataText(event),
    event.metadata.length === 0 ? '{}' : jsonText(parseKeepingDigits(utf8Text(event.metadata))),
    event.occurredAtMs,
    event.recordedAtMs,
    event.actor,
    event.isImported === true,
    uuidText(event.appendId),
    event.isTimeGiven === true,
  ];
}

/** Returns an event's data as JSON. A text with `\u` is encoded again, because DuckDB refuses lone surrogates. */
function dataText({ data }: RecordedEvent): string {
  const text = utf8Text(data);
  return text.includes('\\u') ? jsonText(JSON.parse(text)) : text;
}

/** Reads the events that `FeedFolds` has left out, for the customers that turned out to have changed or to be linked. */
export async function readOmitted(work: Workspace): Promise<void> {
  const events = new RowWriter(work, 'events', TABLES.events.columns);
  const read = async ([customerId, toRevision]: [string, bigint]) => {
    for await (const event of readExisting(work, customerId, { aggregate: CUSTOMER, toRevision })) {
      events.add([
        customerId,
        CUSTOMER,
        Number(event.revision),
        event.type,
        jsonText(event.data),
        jsonText(event.metadata),
        event.occurredAt.getTime(),
        event.recordedAt.getTime(),
        event.actor,
        event.imported === true,
        event.appendId,
        event.isTimeGiven,
      ]);
    }
  };
  const runs = `from omitted
    where customer_id not in (from folded) or customer_id in (select customer_id from ringfold_sync.links)`;
  for await (const page of work.pages<[string, bigint]>(runs))
    for (const rows of batchesOf(page, READS_AT_ONCE_MAX)) {
      await Promise.all(rows.map(read));
      if (events.isFull) await events.write();
    }
  await events.write();
}

/**
 * Returns a statement that adds streams to the temporary table `changed`. It needs `distinct` because of a fault in
 * DuckDB 2.0.0: if a transaction's first insert into a table keeps the order of its source and has no rows, and the next
 * has 122,880 or more, then scans of that table find nothing.
 */
export function markChangedSql(fromClause: string): string {
  return `insert into changed select distinct customer_id, aggregate ${fromClause}`;
}

/** Returns the number of deleted events. A removal names its customer by `customerDigest`. */
export async function applyRemovals(work: Workspace): Promise<number> {
  return await work.run(`
    create or replace temp table removed as
      select customer_id, aggregate, max(last_revision) as last_revision
      from (
        select customer_id from events union select customer_id from ringfold_sync.links
        union select customer_id from states union select person_id from segment_members)
      join removals on digest = left(sha256(chr(0) || customer_id), 32)
      group by all;
    ${markChangedSql('from removed')};
    delete from segment_members where person_id in (select customer_id from removed);
    delete from events e using removed r
      where e.customer_id = r.customer_id and e.aggregate = r.aggregate and e.revision <= r.last_revision`);
}

type EventKey = [customerId: string, aggregate: string, revision: bigint];

/** Reads redacted events again. Returns how many of them differed. */
export async function applyRedactions(work: Workspace, model: ReadableModel): Promise<number> {
  await work.run(`
    ${markChangedSql('from redactions')};
    create or replace temp table redacted (
      customer_id VARCHAR, aggregate VARCHAR, revision VARCHAR, data VARCHAR, metadata VARCHAR)`);
  const keys = `select distinct customer_id, aggregate, revision
    from redactions semi join events using (customer_id, aggregate, revision)`;
  await mapInto<EventKey>(work, 'redacted', keys, async ([customerId, aggregate, revision]) => {
    const asStored = !model.aggregates.some(({ type }) => type === aggregate);
    const range = { fromRevision: revision, toRevision: revision };
    const event = await readFirst(work, customerId, { aggregate, ...range, asStored });
    const content = event === undefined ? [null, null] : [jsonText(event.data), jsonText(event.metadata)];
    return [customerId, aggregate, String(revision), ...content];
  });
  const isSame =
    'e.customer_id = r.customer_id and e.aggregate = r.aggregate and e.revision = r.revision::BIGINT';
  // Delete the redacted events that could not be read again: they were removed or truncated in the meantime.
  const gone = await work.run(`delete from events e using redacted r where ${isSame} and r.data is null`);
  const replaced = await work.run(`
    update events e set data = r.data, metadata = r.metadata from redacted r
    where ${isSame} and (e.data::VARCHAR <> r.data or e.metadata::VARCHAR <> r.metadata)`);
  return gone + replaced;
}

/**
 * Deletes the events that retention has dropped, and returns their number. Feeds do not report truncations, so this
 * reads the first revision of each stream that may have been truncated.
 */
export async function applyRetention(work: Workspace, { aggregates }: ReadableModel): Promise<number> {
  const due = aggregates.flatMap(({ type, retain }) => {
    if (retain === undefined) return [];
    const isDue =
      'maxCount' in retain
        ? `max(revision) - min(revision) + 1 >= ${retain.maxCount * TRUNCATION_FACTOR_MIN}`
        : `count(*) > 1 and epoch_ms(min(recorded_at)) < ${Date.now() - retain.maxAgeMs * TRUNCATION_FACTOR_MIN}`;
    return `select customer_id, aggregate from events where aggregate = ${quoted(type)}
      group by customer_id, aggregate having ${isDue}`;
  });
  if (due.length === 0) return 0;
  await work.run(
    'create or replace temp table starts (customer_id VARCHAR, aggregate VARCHAR, revision VARCHAR)',
  );
  await mapInto<[string, string]>(
    work,
    'starts',
    due.join(' union all '),
    async ([customerId, aggregate]) => {
      const first = await readFirst(work, customerId, { aggregate });
      return [customerId, aggregate, String(first?.revision ?? 0)];
    },
  );
  const isTruncated =
    'e.customer_id = s.customer_id and e.aggregate = s.aggregate and e.revision < s.revision::BIGINT';
  // Mark truncated streams as changed, so that orders and payments are derived again from the remaining events.
  return await work.run(`
    ${markChangedSql(`from events e semi join starts s on ${isTruncated}`)};
    delete from events e using starts s where ${isTruncated}`);
}

async function mapInto<Row extends unknown[]>(
  work: Workspace,
  table: string,
  query: string,
  map: (row: Row) => Promise<(string | null)[]>,
): Promise<void> {
  for await (const page of work.pages<Row>(query))
    for (const rows of batchesOf(page, READS_AT_ONCE_MAX))
      await work.insert(table, await Promise.all(rows.map(map)));
}

/** Undefined if the event is gone. */
async function readFirst(work: Workspace, customerId: string, options: ReadOptions) {
  for await (const event of readExisting(work, customerId, { ...options, limit: 1 })) return event;
  return undefined;
}

/** Ends without an error if the events are removed or truncated. */
async function* readExisting(work: Workspace, customerId: string, options: ReadOptions) {
  try {
    yield* work.source.client.read(customerId, { ...work.lookupOptions, ...options });
  } catch (thrown) {
    const { code, details } = RingfoldError.from(thrown);
    if (code !== 'CUSTOMER_REMOVED' && details.firstRevision === undefined) throw thrown;
  }
}
