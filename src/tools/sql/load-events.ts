/** Brings the table `events` up to date, and lists the streams that have changed in the temporary table `changed`. */

import type { DuckDBAppender } from '@duckdb/node-api';
import { GrpcSubscription } from '../../client/calls/subscription.js';
import type { ReadableModel, SubscribeOptions, Subscription } from '../../client/types.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { IDENTITY_AGGREGATE, LINK_EVENTS } from '../../core/reserved.js';
import { batchesOf } from '../../lib/batches.js';
import { utf8Text } from '../../lib/bytes.js';
import { parseKeepingDigits } from '../../lib/exact-json.js';
import { counted } from '../../lib/printable.js';
import { uuidText } from '../../lib/uuid.js';
import { FeedFolds, type FoldOptions } from './feed-folds.js';
import { quoted } from './statements.js';
import { appendText, jsonText, type Workspace } from './workspace.js';

/** Rows for the temporary tables are written in batches of this size. */
const BATCH_ROWS = 10_000;
/** Nodes truncate a stream at 1.25 times its limit. The margin is for a clock that differs from theirs. */
const TRUNCATION_FACTOR_MIN = 1.2;
const READS_AT_ONCE_MAX = 32;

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
  const pending = { changed: [] as string[][], removals: [] as string[][], redactions: [] as string[][] };
  const writePending = async () => {
    for (const [table, rows] of Object.entries(pending)) await work.insert(table, rows.splice(0));
  };
  let [checkpoint, items, notices] = ['', 0, 0];
  const { deadlineMs } = work.lookupOptions;
  const eventTypes = folding ? undefined : filter.eventTypes;
  const feed = GrpcSubscription.encoded(
    client.subscribe({ ...filter, eventTypes, signal: callOptions.signal, removals: true, redactions: true }),
  );
  const stopWatching = closeWhenStalled(feed, deadlineMs);
  const fill = async (events: DuckDBAppender, folds?: FeedFolds) => {
    for await (const item of feed) {
      if (item.kind === 'caughtUp') {
        checkpoint = item.checkpoint;
        await folds?.writeOrders(work);
        return;
      }
      if (item.kind === 'encoded') {
        const { customerId, aggregateType: aggregate, type } = item.event;
        folds?.add(item.event, item.partition);
        if (aggregate !== IDENTITY_AGGREGATE && (filter.eventTypes?.includes(type) ?? true))
          appendEvent(work, events, item.event);
        const last = pending.changed.at(-1);
        const counts = aggregate !== IDENTITY_AGGREGATE || LINK_EVENTS.includes(type);
        if (counts && (last?.[0] !== customerId || last[1] !== aggregate))
          pending.changed.push([customerId, aggregate]);
      } else if (item.kind === 'removed') {
        const { customerDigest, aggregate, lastRevision } = item.removal;
        pending.removals.push([customerDigest, aggregate, String(lastRevision)]);
        notices++;
      } else if (item.redaction.aggregate !== IDENTITY_AGGREGATE) {
        const { customerId, aggregate, revision } = item.redaction;
        pending.redactions.push([customerId, aggregate, String(revision)]);
        notices++;
      }
      if (++items % BATCH_ROWS > 0) continue;
      await writePending();
      await folds?.writeOrders(work);
      report(counted(items, 'event'));
    }
    const message = `the load has made no progress for ${deadlineMs / 1000} s: a node or a partition does not answer`;
    throw new RingfoldError('UNAVAILABLE', message);
  };
  try {
    await work.append('events', (events) =>
      folding
        ? work.append('states', (states) => fill(events, new FeedFolds(states, folding)))
        : fill(events),
    );
  } finally {
    stopWatching();
    feed.close();
  }
  await writePending();
  return { checkpoint, notices };
}

/** A subscription waits for a lost node for ever, and a scheduled command would keep its mirror locked. */
function closeWhenStalled(feed: Subscription<unknown>, stalledMs: number): () => void {
  let last = feed.checkpoint;
  const timer = setInterval(() => {
    if (feed.checkpoint === last) feed.close();
    last = feed.checkpoint;
  }, stalledMs);
  return () => clearInterval(timer);
}

function appendEvent({ duckdb }: Workspace, events: DuckDBAppender, event: RecordedEvent): void {
  events.appendVarchar(event.customerId);
  events.appendVarchar(event.aggregateType);
  events.appendBigInt(BigInt(event.revision));
  events.appendVarchar(event.type);
  events.appendVarchar(dataText(event));
  events.appendVarchar(
    event.metadata.length === 0 ? '{}' : jsonText(parseKeepingDigits(utf8Text(event.metadata))),
  );
  // `appendTimestampTZ` is several times slower. The connection's time zone is UTC, so the result is the same.
  events.appendTimestamp(duckdb.timestampValue(BigInt(event.occurredAtMs) * 1000n));
  events.appendTimestamp(duckdb.timestampValue(BigInt(event.recordedAtMs) * 1000n));
  appendText(events, event.actor);
  events.appendBoolean(event.isImported === true);
  events.appendVarchar(uuidText(event.appendId));
  events.appendBoolean(event.isTimeGiven === true);
  events.endRow();
}

/** Copies the data, unless an escape in it may be half a surrogate pair. */
function dataText({ data }: RecordedEvent): string {
  const text = utf8Text(data);
  return text.includes('\\u') ? jsonText(JSON.parse(text)) : text;
}

/** Returns the number of deleted events. A removal names its customer by `customerDigest`. */
export async function applyRemovals(work: Workspace): Promise<number> {
  return await work.run(`
    create or replace temp table removed as
      select customer_id, aggregate, max(last_revision::BIGINT) as last_revision
      from (
        select customer_id from events union select customer_id from ringfold_sync.links
        union select customer_id from states union select person_id from segment_members)
      join removals on digest = left(sha256(chr(0) || customer_id), 32)
      group by all;
    insert into changed select customer_id, aggregate from removed;
    delete from segment_members where person_id in (select customer_id from removed);
    delete from events e using removed r
      where e.customer_id = r.customer_id and e.aggregate = r.aggregate and e.revision <= r.last_revision`);
}

type EventKey = [customerId: string, aggregate: string, revision: bigint];

/** Reads redacted events again. Returns how many of them differed. */
export async function applyRedactions(work: Workspace): Promise<number> {
  await work.run(`
    insert into changed select customer_id, aggregate from redactions;
    create or replace temp table redacted (
      customer_id VARCHAR, aggregate VARCHAR, revision VARCHAR, data VARCHAR, metadata VARCHAR)`);
  const keys = 'select distinct customer_id, aggregate, revision::BIGINT from redactions';
  await mapInto<EventKey>(work, 'redacted', keys, async ([customerId, aggregate, revision]) => {
    const event = await readFirst(work, customerId, aggregate, revision);
    const content = event === undefined ? [null, null] : [jsonText(event.data), jsonText(event.metadata)];
    return [customerId, aggregate, String(revision), ...content];
  });
  const isSame =
    'e.customer_id = r.customer_id and e.aggregate = r.aggregate and e.revision = r.revision::BIGINT';
  // These were removed or truncated in the meantime.
  const gone = await work.run(`delete from events e using redacted r where ${isSame} and r.data is null`);
  const replaced = await work.run(`
    update events e set data = r.data, metadata = r.metadata from redacted r
    where ${isSame} and (e.data::VARCHAR <> r.data or e.metadata::VARCHAR <> r.metadata)`);
  return gone + replaced;
}

/** Feeds do not report truncations, so this asks where the streams begin that are due for one. Returns the number of deleted events. */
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
      const first = await readFirst(work, customerId, aggregate, undefined);
      return [customerId, aggregate, String(first?.revision ?? 0)];
    },
  );
  const isTruncated =
    'e.customer_id = s.customer_id and e.aggregate = s.aggregate and e.revision < s.revision::BIGINT';
  // Orders and payments are derived from the events that are left.
  return await work.run(`
    insert into changed select distinct e.customer_id, e.aggregate from events e join starts s on ${isTruncated};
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

/** Reads the event of a revision, or the stream's first one. Undefined if it is gone. */
async function readFirst(
  work: Workspace,
  customerId: string,
  aggregate: string,
  revision: bigint | undefined,
) {
  const options = {
    ...work.lookupOptions,
    aggregate,
    fromRevision: revision,
    toRevision: revision,
    limit: 1,
  };
  try {
    for await (const event of work.source.client.read(customerId, options)) return event;
  } catch (thrown) {
    const { code, details } = RingfoldError.from(thrown);
    if (code !== 'CUSTOMER_REMOVED' && details.firstRevision === undefined) throw thrown;
  }
  return undefined;
}
