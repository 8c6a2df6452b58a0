import { z } from 'zod';
import { encodeCheckpoint } from '../../codec/checkpoint.js';
import { decodeShortCheckpoint } from '../../codec/short-checkpoint.js';
import { isBehindTruncation, offering, pastTruncations } from '../../codec/truncated-checkpoint.js';
import { checkEventType } from '../../core/check-names.js';
import type { StreamRemoval, SubscribeRequest, SubscriptionStep } from '../../core/customer-store.js';
import { fieldOf, hasFields } from '../../core/display-fields.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { PartitionMap } from '../../core/partition-map.js';
import { SEGMENTS_AGGREGATE } from '../../core/reserved-names.js';
import { hexText } from '../../lib/binary/bytes.js';
import { momentText } from '../../lib/time/moment.js';
import { type LatestRequest, latestEvents } from '../../service/subscribe/latest-events.js';
import { paced } from '../stream-pace.js';
import type { HttpEnvironment } from './environment.js';
import { type EventMessage, eventMessage, sendEventStream } from './event-stream.js';
import { FeedIds } from './feed-ids.js';
import { eventJson, jsonText } from './json-text.js';
import { type Operation, operation } from './operation.js';
import { readJson } from './request-input.js';
import * as schemas from './schemas.js';
import { PAGE } from './shared-parameters.js';

const PARAMETERS = {
  from: z.enum(['now', 'beginning']).default('now').describe('Where to start without a checkpoint.'),
  checkpoint: z
    .string()
    .min(1)
    .optional()
    .describe('Continue after the message with this id. Overrides `from`.'),
  aggregate: z
    .array(schemas.aggregate)
    .max(LIMITS.filterValuesMax)
    .default([])
    .describe('Only events of this aggregate. Can be repeated.'),
  type: z
    .array(z.string())
    .max(LIMITS.filterValuesMax)
    .default([])
    .describe('Only events of this type. Can be repeated.'),
  partition: z
    .array(z.int().min(0))
    .max(LIMITS.partitionCountMax)
    .default([])
    .describe('Only events of this partition. Can be repeated.'),
  removals: z.boolean().default(false).describe('Also send `removed` messages.'),
  redactions: z.boolean().default(false).describe('Also send `removed` and `redacted` messages.'),
  untilCaughtUp: z.boolean().default(false).describe('End after the events stored so far.'),
  limit: z.int().min(1).optional().describe('End after this many events and removals.'),
};
type FeedParameters = z.output<z.ZodObject<typeof PARAMETERS>>;

const FieldValue = z
  .array(z.unknown())
  .min(2)
  .refine(
    (list) => list.slice(0, -1).every((name) => typeof name === 'string' || typeof name === 'number'),
    'the path must have only names and numbers',
  );

export function feedOperations(environment: HttpEnvironment): Operation[] {
  return [followEvents(environment), listLatestEvents(environment)];
}

function listLatestEvents(environment: HttpEnvironment): Operation {
  const { calls, clock, limits } = environment;
  let searches = 0;
  return operation({
    id: 'listLatestEvents',
    method: 'GET',
    path: '/v1/feed/latest',
    summary: 'List the latest events of all customers',
    rights: '`--read`. Without `aggregate`, the list covers what the account may read',
    description:
      'It searches only the latest appends, and only for a few seconds. A feed from `checkpoint` continues the list.',
    parameters: {
      aggregate: PARAMETERS.aggregate,
      type: PARAMETERS.type,
      where: z
        .array(z.string())
        .max(LIMITS.filterValuesMax)
        .default([])
        .describe(
          'Only events with this value. A JSON list of the path and then the value, such as `["data","tag","gold"]`. Can be repeated.',
        ),
      limit: PAGE.limit.describe('Maximum number of events.'),
    },
    answer: schemas.LatestEvents,
    async run({ aggregate, type, where, limit }, { context }) {
      checkFilter(environment, aggregate, type);
      const wanted = where.map((text) => fieldOf(readJson(FieldValue, text, 'the parameter "where"')));
      const request: LatestRequest = {
        aggregateTypes: aggregate,
        eventTypes: type,
        matches: (event) => wanted.length === 0 || hasFields(JSON.parse(jsonText(eventJson(event))), wanted),
        limit,
        sizeBytesMax: limits.pageBytesMax,
      };
      // Limit concurrent searches, because each can use the processor for seconds and so delays appends.
      if (searches >= limits.searchesMax) {
        const message = `this port runs at most ${limits.searchesMax} searches for the latest events at a time; try again`;
        throw new RingfoldError('RESOURCE_EXHAUSTED', message);
      }
      searches++;
      const searched = latestEvents(calls, clock, request, context).finally(() => searches--);
      const { events, checkpoint, isComplete } = await searched;
      const ids = new FeedIds();
      return { events: events.map(eventJson), checkpoint: ids.afterStep(checkpoint), isComplete };
    },
  });
}

function checkFilter(
  { model }: HttpEnvironment,
  aggregates: readonly string[],
  types: readonly string[],
): void {
  for (const name of aggregates) if (name !== SEGMENTS_AGGREGATE) model.aggregate(name);
  for (const name of types) checkEventType(name);
}

/** A subscription as Server-Sent Events. The id of each message is the checkpoint after it. */
function followEvents(environment: HttpEnvironment): Operation {
  const {
    calls,
    control,
    engine,
    limits: { feedsMax },
  } = environment;
  let feeds = 0;
  return operation({
    id: 'followEvents',
    call: 'subscribe',
    method: 'GET',
    path: '/v1/feed',
    summary: 'Follow the events of all customers',
    rights: '`--read`. Without `aggregate`, the feed covers what the account may read',
    description:
      'Server-Sent Events. A message without a name holds a `RecordedEvent`. The others are:\n\n' +
      '- `caught-up`: the stored events have been sent.\n' +
      '- `checkpoint`: the feed has advanced without a matching event.\n' +
      '- `removed`: has `customerDigest`, `aggregate`, `lastRevision`, `audit`, and `customerId` while it is known.\n' +
      '- `redacted`: has `customerId`, `aggregate`, `revision`, `redactedAt` and `actor`.\n' +
      '- `problem`: says why the feed ends. Reconnect if it is `retryable`.\n\n' +
      'The id of a message is shorter than 7 KiB, so that proxies accept it. From about 200 partitions on it is ' +
      'compressed, and only this route accepts it.\n\n' +
      'An `EventSource` that reconnects after the end of a feed with `limit` or `untilCaughtUp` gets 204. The node ' +
      'recognises it by `Last-Event-ID` together with `Accept: text/event-stream`. To read further, pass the id as ' +
      '`checkpoint`.',
    parameters: PARAMETERS,
    headers: {
      'Last-Event-ID': 'Continue after the message with this id. Overrides `checkpoint` and `from`.',
    },
    isStream: true,
    async run(parameters, call) {
      if (feeds >= feedsMax)
        throw new RingfoldError('RESOURCE_EXHAUSTED', `this port serves at most ${feedsMax} feeds at a time`);
      const { from, aggregate, type, partition, removals, redactions } = parameters;
      checkFilter(environment, aggregate, type);
      const lastEventId = call.header('last-event-id');
      const id = lastEventId || parameters.checkpoint;
      const start =
        id === undefined
          ? undefined
          : decodeShortCheckpoint(
              id,
              engine?.ownership.map ?? new PartitionMap([]),
              engine?.catalog.record?.origins,
            );
      const checkpoint = start && encodeCheckpoint({ ...start, remaining: undefined });
      // An EventSource reconnects by itself whenever a response ends, so it must not get a new `limit` each time. Other
      // programs reconnect because they want more.
      const isReconnect = Boolean(lastEventId) && call.header('accept') === 'text/event-stream';
      const hasEnd = parameters.limit !== undefined || parameters.untilCaughtUp;
      const remaining = isReconnect && hasEnd ? start?.remaining : undefined;
      if (remaining === 0) return void call.reply.code(204).send();
      const limit = parameters.limit && Math.min(parameters.limit, remaining ?? parameters.limit);
      const request: SubscribeRequest = {
        start: checkpoint === undefined ? { kind: from } : { kind: 'checkpoint', checkpoint },
        partitions: partition,
        aggregateTypes: aggregate,
        eventTypes: type,
        removals: removals || redactions,
        redactions,
      };
      feeds++;
      try {
        await sendEventStream(environment, call, (context) => {
          const open = () => calls.subscribe(request, context);
          const steps = paced(control?.admission.watch(open) ?? open(), call.memory, environment.clock);
          const ids = new FeedIds(checkpoint);
          return messagesOf(withOffer(steps, checkpoint, isReconnect), ids, { ...parameters, limit });
        });
      } finally {
        feeds--;
      }
    },
  });
}

/**
 * Offers a message id past a truncation, whatever the number of partitions. An `EventSource` cannot read the body of an
 * error status, so the problem is a message. One that reconnects by itself gets the status if possible, which stops it.
 */
async function* withOffer(
  steps: AsyncIterable<SubscriptionStep>,
  checkpoint: string | undefined,
  isReconnect: boolean,
): AsyncIterable<SubscriptionStep> {
  try {
    for await (const step of steps) {
      checkpoint = step.checkpoint;
      yield step;
    }
  } catch (thrown) {
    if (!isBehindTruncation(thrown) || checkpoint === undefined) throw thrown;
    if (!isReconnect) yield { events: [], checkpoint, caughtUp: false };
    throw offering(thrown, new FeedIds().afterStep(pastTruncations(checkpoint)));
  }
}

async function* messagesOf(
  steps: AsyncIterable<SubscriptionStep>,
  ids: FeedIds,
  { untilCaughtUp, limit }: FeedParameters,
): AsyncIterable<EventMessage> {
  let remaining = limit;
  for await (const { removals = [], events, checkpoint, caughtUp } of steps) {
    const items = [...removals, ...events];
    for (const item of items) {
      if (remaining !== undefined) remaining--;
      const id =
        item === items.at(-1)
          ? ids.afterStep(checkpoint, remaining)
          : ids.withinStep(item, checkpoint, remaining);
      yield 'event' in item
        ? eventMessage({ id, value: eventJson(item.event) })
        : eventMessage({ id, ...noticeOf(item.removal) });
      if (remaining === 0) return;
    }
    if (!caughtUp && items.length > 0) continue;
    const isEnd = caughtUp && untilCaughtUp;
    const id = ids.afterStep(checkpoint, isEnd ? 0 : remaining);
    yield eventMessage({ id, name: caughtUp ? 'caught-up' : 'checkpoint', value: {} });
    if (isEnd) return;
  }
}

function noticeOf(removal: StreamRemoval): { name: string; value: object } {
  if (!removal.isRedaction) return { name: 'removed', value: removalJson(removal) };
  const { customerId, aggregateType: aggregate, lastRevision: revision, lastRecordedAtMs, audit } = removal;
  const redactedAt = momentText(lastRecordedAtMs);
  return { name: 'redacted', value: { customerId, aggregate, revision, redactedAt, actor: audit?.actor } };
}

function removalJson({
  customerId,
  customerDigest,
  aggregateType,
  lastRevision,
  audit,
}: StreamRemoval): object {
  return {
    customerId: customerId || undefined,
    customerDigest: hexText(customerDigest),
    aggregate: aggregateType,
    lastRevision,
    audit: audit && { actor: audit.actor, at: momentText(audit.atMs) },
  };
}
