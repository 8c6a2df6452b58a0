import { z } from 'zod';
import { checkEventCount } from '../../codec/wire/append.js';
import { asOfMoments } from '../../core/as-of.js';
import type { GetRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { parsePath, pathText } from '../../core/model/path-text.js';
import { eventPath, NOT_REDACTED } from '../../core/redaction.js';
import { NO_BYTES, utf8Bytes } from '../../lib/binary/bytes.js';
import { momentText, parseLastMoment } from '../../lib/time/moment.js';
import type { HttpEnvironment } from './environment.js';
import { eventPage } from './event-page.js';
import { eventJson, StoredJson } from './json-text.js';
import { type Operation, operation, REPEAT_TO_FINISH } from './operation.js';
import { withHint } from './other-aggregates.js';
import { HttpRefusal } from './problem.js';
import { RECEIPT, receiptOf } from './receipt.js';
import { invalid } from './request-input.js';
import * as schemas from './schemas.js';
import { CUSTOMER, FRESHNESS, freshnessOf, PAGE, STREAM, timeMsOf } from './shared-parameters.js';
import {
  appendIdOf,
  CHANGE_HEADERS,
  expectationOf,
  proposedEvents,
  revisionsJson,
} from './write-requests.js';

const atRevision = schemas.count.optional().describe('Use the state after this revision.');

/** One customer's states and events. */
export function customerOperations(environment: HttpEnvironment): Operation[] {
  return [
    withHint(getCustomer),
    appendEvents,
    listEvents,
    withHint(explainValue),
    removeCustomer,
    redactEvent,
  ].map((make) => make(environment));
}

function getCustomer({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'getCustomer',
    call: 'get',
    method: 'GET',
    path: '/v1/customers/{id}',
    summary: "Get a customer's state",
    rights: '`--read` for the aggregate',
    parameters: {
      ...STREAM,
      atRevision,
      atTime: schemas.time.optional().describe('Use the state as recorded at this time.'),
      occurredBy: z
        .string()
        .optional()
        .describe(
          'Use only the events that occurred by this time. A date alone includes its whole day in UTC.',
        ),
      ...FRESHNESS,
    },
    answer: schemas.Customer,
    etag: 'The revision.',
    isLookup: true,
    async run(parameters, { context, reply }) {
      const { id: customerId, aggregate } = parameters;
      const asOf = asOfOf(parameters);
      const result = await calls.get(
        { customerId, aggregateType: aggregate, asOf, ...freshnessOf(parameters) },
        context,
      );
      if (result.status !== 'found') {
        const stream = `the ${aggregate} stream of customer ${JSON.stringify(customerId)}`;
        if (result.status === 'removed') throw new RingfoldError('CUSTOMER_REMOVED', `${stream} was removed`);
        throw new HttpRefusal(404, `${stream} has no events${asOf === undefined ? '' : ' at that point'}`);
      }
      const { revision, stateVersion, sessionToken } = result;
      reply.header('etag', `"${revision}"`);
      return {
        customerId,
        aggregate,
        revision,
        recordedAt: momentText(result.recordedAtMs),
        state: new StoredJson(result.state),
        stateVersion,
        sessionToken,
      };
    },
  });
}

function asOfOf({
  atRevision,
  atTime,
  occurredBy,
}: {
  atRevision?: number;
  atTime?: string;
  occurredBy?: string;
}): GetRequest['asOf'] {
  return asOfMoments({
    atRevision,
    atTimeMs: atTime === undefined ? undefined : timeMsOf(atTime, 'atTime'),
    occurredByMs: occurredBy === undefined ? undefined : timeMsOf(occurredBy, 'occurredBy', parseLastMoment),
  });
}

function appendEvents({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'appendEvents',
    call: 'append',
    method: 'POST',
    path: '/v1/customers/{id}/events',
    summary: 'Append an event, or several atomically',
    description: 'It fails with status 409 and `KEY_TAKEN` if another customer has a key of a unique index.',
    rights: '`--append` for the aggregate, or for each event type',
    parameters: STREAM,
    headers: CHANGE_HEADERS,
    body: schemas.NewEvents,
    status: 201,
    answer: schemas.Appended,
    etag: 'The last revision that was appended.',
    checkRights: (caller, { aggregate }) => caller.needToAppend(aggregate),
    checkCounts: (body) => checkEventCount(Array.isArray(body) ? body.length : 1),
    async run({ id, aggregate }, call) {
      const request = {
        customerId: id,
        aggregateType: aggregate,
        appendId: appendIdOf(call),
        expected: expectationOf(call),
        events: proposedEvents([call.body].flat()),
      };
      const appended = await calls.append(request, call.context);
      const { firstRevision, lastRevision, repeated, sessionToken } = appended;
      // If stages have dropped all events, only an exact expectation gives the stream's revision.
      if (firstRevision <= lastRevision || request.expected.kind === 'exact')
        call.reply.header('etag', `"${lastRevision}"`);
      return { ...revisionsJson(appended), repeated, sessionToken };
    },
  });
}

function listEvents({ calls, limits }: HttpEnvironment): Operation {
  return operation({
    id: 'listEvents',
    call: 'read',
    method: 'GET',
    path: '/v1/customers/{id}/events',
    summary: "List a customer's events",
    rights: '`--read` for the aggregate',
    parameters: {
      ...STREAM,
      direction: z.enum(['forwards', 'backwards']).default('forwards').describe('The order of the events.'),
      fromRevision: schemas.count.optional().describe('The first revision to read.'),
      toRevision: schemas.count
        .optional()
        .describe('The last revision to read, in the order of `direction`.'),
      ...PAGE,
      ...FRESHNESS,
    },
    answer: schemas.EventPage,
    async run(parameters, { context, memory }) {
      const { id, aggregate, direction, fromRevision, toRevision, limit, pageToken = '' } = parameters;
      if (!/^\d{0,15}$/.test(pageToken)) throw invalid('the pageToken is not from a page of events');
      const request = {
        customerId: id,
        aggregateType: aggregate,
        direction,
        fromRevision: pageToken === '' ? fromRevision : Number(pageToken),
        toRevision,
        // The extra event begins the next page.
        limit: limit + 1,
        ...freshnessOf(parameters),
      };
      const bounds = { limit, bytesMax: limits.pageBytesMax, memory };
      const { next, ...page } = await eventPage(calls.read(request, context), bounds);
      return { ...page, nextPageToken: next && String(next.revision) };
    },
  });
}

function explainValue({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'explainValue',
    call: 'explain',
    method: 'GET',
    path: '/v1/customers/{id}/why',
    summary: 'List the events behind a part of the state',
    rights: '`--read` for the aggregate',
    parameters: {
      ...STREAM,
      path: z
        .string()
        .optional()
        .describe('The part to explain, such as `profile.email` or `tags[0]`. Default: the whole state.'),
      atRevision,
    },
    answer: schemas.Explanation,
    async run({ id, aggregate, path = '', atRevision }, { context }) {
      const request = { customerId: id, aggregateType: aggregate, path: parsePath(path), atRevision };
      const { value, revision, events } = await calls.explain(request, context);
      return {
        value: value.length === 0 ? undefined : new StoredJson(value),
        revision,
        events: events.map(eventJson),
      };
    },
  });
}

function removeCustomer({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'removeCustomer',
    call: 'remove',
    method: 'DELETE',
    path: '/v1/customers/{id}',
    summary: 'Remove a customer for good',
    advice: 'Repeat a removal only after a GET, because a repeat also removes what was appended since.',
    rights: "`--remove '*'`, or `--remove` for the one aggregate",
    parameters: {
      ...CUSTOMER,
      aggregate: schemas.aggregate.optional().describe('Remove only this stream.'),
      ...RECEIPT,
    },
    headers: { 'If-Match': 'With `aggregate`: remove the stream only if it is at this revision.' },
    answer: schemas.Removed,
    async run({ id, aggregate, receipt }, call) {
      if (call.header('idempotency-key') !== undefined)
        throw invalid('a removal takes no Idempotency-Key: a repeat also removes what was appended since');
      const expected = expectationOf(call);
      const expectedRevision = expected.kind === 'exact' ? expected.revision : undefined;
      if (expected.kind !== 'any' && (aggregate === undefined || expectedRevision === undefined))
        throw invalid('a conditional removal needs the parameter aggregate, and its revision in If-Match');
      const request = { customerId: id, aggregateType: aggregate, expectedRevision };
      const removed = await calls.remove(request, call.context);
      if (!receipt) return removed;
      return { ...removed, receipt: await receiptOf(calls, [id], 'the removal is done', call.context) };
    },
  });
}

function redactEvent({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'redactEvent',
    call: 'redact',
    method: 'POST',
    path: '/v1/customers/{id}/events/{revision}/redact',
    summary: 'Replace one value of a stored event for good',
    advice: REPEAT_TO_FINISH,
    rights: '`--remove`, `--read` and `--unmasked` for the aggregate, and `--append` to use `with`',
    parameters: { ...STREAM, revision: schemas.count.describe("The event's revision."), ...RECEIPT },
    body: schemas.Redact,
    answer: schemas.Redacted,
    checkRights: (caller, { aggregate }) => caller.need('remove', aggregate),
    async run({ id, aggregate, revision, receipt }, { body, context }) {
      const path = parsePath(body.path);
      const replacement = body.with === undefined ? NO_BYTES : utf8Bytes(JSON.stringify(body.with));
      const request = { customerId: id, aggregateType: aggregate, revision, path, replacement };
      const { otherIds = [], ...result } = await calls.redact(request, context);
      return {
        path: pathText(eventPath(path)),
        ...result,
        notCovered: NOT_REDACTED,
        receipt: receipt
          ? await receiptOf(calls, [id, ...otherIds], 'the value is replaced', context)
          : undefined,
      };
    },
  });
}
