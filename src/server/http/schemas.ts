/** The JSON of the HTTP API. These schemas check requests, type the handlers and the console, and make the OpenAPI document. */
import { z } from 'zod';
import { LIMITS } from '../../core/limits.js';

export const COMPONENTS = z.registry<{ id: string }>();

export function named<Schema extends z.ZodType>(id: string, schema: Schema): Schema {
  COMPONENTS.add(schema, { id });
  return schema;
}

export const count = z.int().min(0).meta({ format: 'int64' });
export const time = z.string().meta({ format: 'date-time' });
export const aggregate = z.string().min(1).max(LIMITS.aggregateTypeBytesMax);
export const ttlMs = count
  .min(1)
  .max(LIMITS.valueTtlMsMax)
  .describe('Delete the value after this many milliseconds.');
const UINT32_MAX = 2 ** 32 - 1;
export const listOf = <Item extends z.ZodType>(item: Item) => z.array(item).readonly();
export const names = listOf(z.string());
const metadata = z.unknown().meta({ type: 'object', additionalProperties: true });
const sessionToken = z.string().describe('A read with this `sessionToken` sees at least this state.');
export const nextPageToken = z
  .string()
  .optional()
  .describe('The `pageToken` of the next page. Absent on the last one.');
const repeated = z.boolean().describe('The `Idempotency-Key` was known, and nothing was changed.');

export const AnyJson = named('AnyJson', z.unknown().describe('Any JSON.'));
export const Key = named('Key', z.union([z.string(), z.number(), listOf(z.union([z.string(), z.number()]))]));

export const Problem = named(
  'Problem',
  z.object({
    title: z.string(),
    status: z.int(),
    detail: z.string().describe('What was wrong, and what to do.'),
    code: z.string().describe('The error code, such as `REVISION_CONFLICT`.'),
    retryable: z.boolean().describe('The same request may succeed later.'),
    retryAfterMs: z.number().optional(),
    details: z.record(z.string(), z.string()).optional(),
  }),
);

export const NewEvent = named(
  'NewEvent',
  z.strictObject({
    type: z.string(),
    data: z.unknown().optional().describe('The model checks it. Default: `{}`.'),
    metadata: metadata.optional(),
    occurredAt: time.optional().describe('Default: now.'),
    version: count
      .min(1)
      .max(UINT32_MAX)
      .optional()
      .describe('The version of the event type. Default: its `defaultVersion`, or else the newest.'),
  }),
);
export const NewEvents = named('NewEvents', z.union([NewEvent, z.array(NewEvent)]));

export const RecordedEvent = named(
  'RecordedEvent',
  z.object({
    customerId: z.string(),
    aggregate: z.string(),
    revision: count,
    type: z.string(),
    version: count,
    data: z.unknown(),
    metadata,
    occurredAt: time,
    recordedAt: time,
    appendId: z.string(),
    actor: z.string().optional().describe('The account that appended it, or `ADDRESS as ACCOUNT`.'),
    imported: z.boolean().optional().describe('True if an import appended it; otherwise absent.'),
  }),
);

export const EventPage = named(
  'EventPage',
  z.object({
    events: listOf(RecordedEvent),
    lastRevision: count.optional().describe('The last revision of the stream. Absent if it has no events.'),
    nextPageToken,
  }),
);

export const LatestEvents = named(
  'LatestEvents',
  z.object({
    events: listOf(RecordedEvent).describe('Newest first, by `recordedAt`.'),
    checkpoint: z.string().describe('A feed from here has every later event, and none of these.'),
    isComplete: z.boolean().describe('If false, the search ended at a limit, and events may be missing.'),
  }),
);

const revisions = {
  firstRevision: count,
  lastRevision: z.int().meta({ format: 'int64' }),
  filteredEvents: count.optional().describe('Events that a stage of the model dropped.'),
  warnings: z
    .array(z.object({ code: z.string(), message: z.string() }))
    .optional()
    .describe('The events are stored, but a limit of the state has changed their effect.'),
};
export const Appended = named('Appended', z.object({ ...revisions, repeated, sessionToken }));

export const Customer = named(
  'Customer',
  z.object({
    customerId: z.string(),
    aggregate: z.string(),
    revision: count,
    recordedAt: time,
    state: z.unknown(),
    stateVersion: count,
    sessionToken,
  }),
);

export const Explanation = named(
  'Explanation',
  z.object({
    value: z.unknown().optional().describe('Absent if the state has nothing at the path.'),
    revision: z.int(),
    events: listOf(RecordedEvent),
  }),
);

export const Receipt = named(
  'Receipt',
  z.object({
    complete: z.boolean().describe('Every node has confirmed that its files are clear.'),
    clusterId: z.string(),
    checkedAt: time,
    nodes: listOf(
      z.object({
        nodeId: z.string(),
        address: z.string(),
        cleared: z.boolean(),
        copies: count.describe('Its replicas that are clear.'),
        reason: z.string().optional().describe('Why it is not cleared.'),
      }),
    ),
    unconfirmedPartitions: listOf(count).describe('No node has confirmed a replica of these.'),
    database: z.string().optional().describe('The PostgreSQL database, if that is the engine.'),
    notCovered: names.describe('The places that Ringfold cannot reach.'),
  }),
);

export const Removed = named(
  'Removed',
  z.object({ removedStreams: count, removedValues: count, sessionToken, receipt: Receipt.optional() }),
);

export const Redact = named(
  'Redact',
  z.strictObject({
    path: z.string().describe('The value in the stored event, such as `note` or `metadata.ip`.'),
    with: z.unknown().optional().describe('The new value. Default: `"[redacted]"`.'),
  }),
);

export const Redacted = named(
  'Redacted',
  z.object({
    path: z.string(),
    repeated: z.boolean().describe('An earlier redaction has put the same value there.'),
    sessionToken,
    notCovered: names.describe('The places that a redaction cannot reach.'),
    receipt: Receipt.optional(),
  }),
);

export const ValueList = named(
  'ValueList',
  z.object({
    values: listOf(z.object({ name: z.string(), version: count, expiresAt: time.optional() })),
  }),
);

export const Write = named(
  'Write',
  z.strictObject({
    appends: z
      .array(
        z.strictObject({
          aggregate: aggregate.default('customer'),
          expected: z.union([count, z.enum(['any', 'no_stream', 'stream_exists'])]).default('any'),
          events: z.array(NewEvent),
        }),
      )
      .default([]),
    values: z
      .array(
        z
          .strictObject({
            name: z.string(),
            value: z.unknown().optional(),
            delete: z.boolean().optional(),
            expectedVersion: count
              .optional()
              .describe('The version that the value must have; 0 if it must not exist.'),
            ttlMs: ttlMs.optional(),
          })
          .refine(
            (change) => (change.value === undefined) === (change.delete === true),
            'needs either "value" or "delete": true',
          ),
      )
      .default([]),
  }),
);

export const Written = named(
  'Written',
  z.object({
    appends: listOf(z.object(revisions)),
    valueVersion: count.describe('The new version of every value that was stored.'),
    repeated,
    sessionToken,
  }),
);

export const FoundCustomer = named(
  'FoundCustomer',
  z.object({
    customerId: z.string(),
    aggregate: z.string().describe('The aggregate of the index, and of `state`.'),
    index: z.string().optional(),
    key: Key.optional(),
    state: z
      .unknown()
      .optional()
      .describe('Only with `states`. Absent if the state cannot be read, or the page is full.'),
    revision: count.optional(),
    recordedAt: time.optional(),
  }),
);
export const CustomerPage = named(
  'CustomerPage',
  z.object({ customers: listOf(FoundCustomer), nextPageToken }),
);

export const SearchResult = named(
  'SearchResult',
  z.object({
    customers: listOf(FoundCustomer),
    hasMore: z
      .boolean()
      .describe(
        'More customers may match. A search returns at most 20, and compares at most 20,000 names if it has several words.',
      ),
    failures: names.describe('Why the result may be incomplete.'),
    building: names.describe('The indexes that are still being built. Ask again for their matches.'),
    buildProgress: z
      .string()
      .optional()
      .describe('How far one of them is, such as `42 %, about 3 min left`.'),
  }),
);

export const TotalsPage = named(
  'TotalsPage',
  z.object({
    totals: listOf(
      z.object({
        key: Key,
        customers: count,
        sum: z.int().optional().describe('Absent if the index has no amounts.'),
      }),
    ),
    nextPageToken,
  }),
);

export const ProjectionPage = named(
  'ProjectionPage',
  z.object({
    entries: listOf(z.object({ key: Key, value: z.unknown() })),
    nextPageToken,
  }),
);

export const FailedEvent = named(
  'FailedEvent',
  z.object({
    customerId: z.string(),
    aggregate: z.string(),
    revision: z.int(),
    timer: z.string().optional().describe('The name of the timer, if a timer failed.'),
    parked: z.boolean(),
    attempts: count,
    message: z.string(),
    retryAt: time.optional(),
  }),
);
export const Consumer = named(
  'Consumer',
  z.object({
    name: z.string(),
    aggregates: names,
    eventTypes: names.describe('An empty list means all types.'),
    imported: z.boolean().optional().describe('False if it leaves out imported events; otherwise absent.'),
    processes: count,
    appendsBehind: count,
    behindMs: z.number(),
    waitingCount: count,
    parkedCount: count,
    unserved: names
      .optional()
      .describe('The events that wait because only a stopped process has asked for them.'),
    failedEvents: listOf(FailedEvent),
  }),
);
export const ConsumerList = named('ConsumerList', z.object({ consumers: listOf(Consumer) }));
export const EventCount = named('EventCount', z.object({ events: count }));

export const Caller = named(
  'Caller',
  z.object({
    account: z.string().optional().describe('Absent while access control is off, like `rights`.'),
    rights: z
      .object({
        read: names,
        append: names,
        remove: names,
        operate: z.boolean(),
        masked: z.boolean(),
        indexes: names,
        projections: names,
        values: names,
        consumers: names,
        writeValues: names,
        links: z.boolean(),
        segments: z.boolean(),
      })
      .optional(),
    user: z.string().optional().describe('The address of the person who has signed in as the account.'),
    hasSession: z.boolean().optional().describe("The request came with the console's cookie."),
    plane: z.enum(['data', 'control']).describe('The kind of port that answered.'),
    ports: z
      .object({ client: count, control: count, controlHttp: count.optional() })
      .describe('Other ports of this node.'),
    softwareVersion: z.string(),
    pageProblem: z.string().optional().describe('Why changes from the calling web page would be refused.'),
  }),
);

const derived = z.object({ name: z.string(), aggregate: z.string() });
export const ModelField = named(
  'ModelField',
  z.object({ path: z.string(), kind: z.enum(['text', 'number', 'boolean', 'any']) }),
);
export const ModelNames = named(
  'ModelNames',
  z.object({
    aggregates: listOf(
      z.object({
        name: z.string(),
        builtIn: z.boolean().describe('No model file has replaced it.'),
        addedFields: names.describe('The fields that an extension adds to the built-in state.'),
        eventTypes: names,
        stateFields: listOf(ModelField).describe('The fields of its initial state.'),
        eventFields: z.record(z.string(), listOf(ModelField)).describe('By event type.'),
      }),
    ),
    indexes: listOf(
      derived.extend({ hasAmounts: z.literal(true).optional().describe('Its totals have sums.') }),
    ),
    projections: listOf(derived),
  }),
);

const severity = z.enum(['problem', 'warning']);
export const Member = named(
  'Member',
  z.object({
    nodeId: z.string(),
    address: z.string().describe('The address for gRPC clients.'),
    zone: z.string(),
    status: z.string().describe('`active`, `draining`, `dead` or `removed`.'),
    health: z.string().describe('`alive`, `suspect`, `failed`, `left` or `unknown`.'),
    state: z.string().describe('Its state, as `ringfold status` prints it.'),
    severity: severity.optional().describe('Absent if the state is `running`.'),
    answered: z.boolean(),
    leaders: count,
    replicas: count,
    softwareVersion: z.string().optional(),
    sizeBytes: count.optional(),
  }),
);
export const Partition = named(
  'Partition',
  z.object({
    partition: count,
    start: count.describe('The first customer hash of its range.'),
    end: count.describe('The first hash after its range.'),
    leaderNodeId: z.string().optional(),
    replicas: listOf(z.object({ nodeId: z.string(), role: z.string() })),
    move: z
      .object({ from: listOf(z.string()), to: listOf(z.string()) })
      .optional()
      .describe(
        'The nodes that have yet to give up a replica, and to receive one. Either list can be empty.',
      ),
    lagEntries: count.optional(),
    sizeBytes: count.optional(),
  }),
);
export const Cluster = named(
  'Cluster',
  z.object({
    clusterId: z.string(),
    nodeId: z.string().describe('The node that answers.'),
    replicationFactor: count,
    database: z
      .string()
      .optional()
      .describe('The PostgreSQL hosts, database and schema, if the data is there.'),
    healthy: z.boolean(),
    findings: listOf(
      z.object({
        severity,
        kind: z.string(),
        message: z.string(),
        nodeIds: listOf(z.string()).optional().describe('The nodes at fault, if it is about their health.'),
        partitions: listOf(count).optional().describe('The partitions that have no leader or no majority.'),
        build: z
          .object({
            views: listOf(z.object({ kind: z.string(), name: z.string() })),
            percent: count,
            leftMs: count.optional().describe('Absent until there is an estimate.'),
          })
          .optional()
          .describe(
            'Indexes and projections that are built together, and how far they are in the whole cluster.',
          ),
      }),
    ),
    members: listOf(Member),
    partitions: listOf(Partition),
    lastBackup: z
      .object({
        id: z.string(),
        location: z.string(),
        takenAtMs: count,
        ageMs: count,
        otherClusterIds: listOf(z.string()).optional(),
      })
      .optional()
      .describe('The last successful backup. Absent if none was recorded.'),
  }),
);
export const Split = named('Split', z.object({ child: count, atHash: count }));

export const Durations = named(
  'Durations',
  z.object({
    count,
    buckets: listOf(z.object({ upToMs: z.number(), count })).describe('Cumulative, as in Prometheus.'),
  }),
);
export const Load = named(
  'Load',
  z.object({
    atMs: z.number().describe('Time since the process started. The counts start then too.'),
    appends: Durations,
    lookups: Durations,
    calls: listOf(
      z.object({
        call: z.string(),
        isLongPoll: z.boolean().describe('The durations include the wait for new data.'),
        durations: Durations,
        errors: z.record(z.string(), count).describe('By error code.'),
      }),
    ).describe('The calls that callers have made. `appends` and `lookups` also count inner steps.'),
  }),
);

export type Problem = z.output<typeof Problem>;
export type NewEvent = z.output<typeof NewEvent>;
export type RecordedEvent = z.output<typeof RecordedEvent>;
export type LatestEvents = z.output<typeof LatestEvents>;
export type EventPage = z.output<typeof EventPage>;
export type Customer = z.output<typeof Customer>;
export type Explanation = z.output<typeof Explanation>;
export type ValueList = z.output<typeof ValueList>;
export type Receipt = z.output<typeof Receipt>;
export type Redacted = z.output<typeof Redacted>;
export type Written = z.output<typeof Written>;
export type FoundCustomer = z.output<typeof FoundCustomer>;
export type CustomerPage = z.output<typeof CustomerPage>;
export type SearchResult = z.output<typeof SearchResult>;
export type TotalsPage = z.output<typeof TotalsPage>;
export type ProjectionPage = z.output<typeof ProjectionPage>;
export type FailedEvent = z.output<typeof FailedEvent>;
export type Consumer = z.output<typeof Consumer>;
export type ConsumerList = z.output<typeof ConsumerList>;
export type Caller = z.output<typeof Caller>;
export type ModelField = z.output<typeof ModelField>;
export type ModelNames = z.output<typeof ModelNames>;
export type Member = z.output<typeof Member>;
export type Partition = z.output<typeof Partition>;
export type Cluster = z.output<typeof Cluster>;
export type Durations = z.output<typeof Durations>;
export type Load = z.output<typeof Load>;
