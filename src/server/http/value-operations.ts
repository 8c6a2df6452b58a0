import { isUtf8 } from 'node:buffer';
import { z } from 'zod';
import { checkValueName } from '../../core/check-names.js';
import type { ExpectedRevision, WriteRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import { momentText } from '../../lib/time/moment.js';
import type { HttpEnvironment } from './environment.js';
import { StoredJson } from './json-text.js';
import { type Call, type Operation, operation } from './operation.js';
import { HttpRefusal } from './problem.js';
import { invalid } from './request-input.js';
import * as schemas from './schemas.js';
import { CUSTOMER, FRESHNESS, freshnessOf } from './shared-parameters.js';
import {
  appendIdOf,
  CHANGE_HEADERS,
  expectationOf,
  IDEMPOTENCY_HEADER,
  jsonBytes,
  proposedEvents,
  revisionsJson,
} from './write-requests.js';

const VALUE = { ...CUSTOMER, name: z.string().min(1).describe("The value's name.") };
const VALUE_PATH = '/v1/customers/{id}/values/{name}';

/** State without history, and writes that change it together with streams. */
export function valueOperations(environment: HttpEnvironment): Operation[] {
  return [listValues, getValue, putValue, deleteValue, writeCustomer].map((make) => make(environment));
}

function listValues({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'listValues',
    call: 'getValues',
    method: 'GET',
    path: '/v1/customers/{id}/values',
    summary: "List the names of a customer's values",
    rights: '`--read customer` without `--masked`, or `--value` for the values to list',
    parameters: { ...CUSTOMER, ...FRESHNESS },
    answer: schemas.ValueList,
    isLookup: true,
    async run({ id, ...freshness }, { context }) {
      const request = { customerId: id, names: [], namesOnly: true, ...freshnessOf(freshness) };
      const { values } = await calls.getValues(request, context);
      return {
        values: values.map(({ name, version, expiresAtMs }) => ({
          name,
          version,
          expiresAt: expiresAtMs === 0 ? undefined : momentText(expiresAtMs),
        })),
      };
    },
  });
}

function getValue({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'getValue',
    call: 'getValues',
    method: 'GET',
    path: VALUE_PATH,
    summary: 'Get a value',
    rights: '`--read customer` without `--masked`, or `--value` for this value',
    parameters: { ...VALUE, ...FRESHNESS },
    answer: schemas.AnyJson,
    etag: 'The version of the value.',
    isLookup: true,
    async run({ id, name, ...freshness }, { context, reply }) {
      checkValueName(name);
      const request = { customerId: id, names: [name], namesOnly: false, ...freshnessOf(freshness) };
      const [found] = (await calls.getValues(request, context)).values;
      if (found === undefined)
        throw new HttpRefusal(404, `customer ${JSON.stringify(id)} has no value ${JSON.stringify(name)}`);
      if (!isJson(found.value)) throw new HttpRefusal(406, 'the value is not JSON; read it over gRPC');
      reply.header('etag', `"${found.version}"`);
      return new StoredJson(found.value);
    },
  });
}

/** Whether a stored value is JSON. A value that was written over gRPC can be any bytes. */
function isJson(bytes: Uint8Array): boolean {
  try {
    JSON.parse(asBuffer(bytes).toString());
    return isUtf8(bytes);
  } catch {
    return false;
  }
}

function putValue(environment: HttpEnvironment): Operation {
  return operation({
    id: 'putValue',
    call: 'write',
    method: 'PUT',
    path: VALUE_PATH,
    summary: 'Store a value',
    rights: '`--write-value` for the name',
    parameters: { ...VALUE, ttlMs: schemas.ttlMs.optional() },
    headers: CHANGE_HEADERS,
    body: schemas.AnyJson,
    answer: schemas.Written,
    etag: 'The new version of the value.',
    checkRights: (caller, { name }) => caller.needToWriteValue(name),
    async run({ id, name, ttlMs = 0 }, call) {
      const values = [{ name, ttlMs, value: jsonBytes(call.body), expectedVersion: expectedVersionOf(call) }];
      const written = await write(environment, { customerId: id, streams: [], values }, call);
      call.reply.header('etag', `"${written.valueVersion}"`);
      return written;
    },
  });
}

function deleteValue(environment: HttpEnvironment): Operation {
  return operation({
    id: 'deleteValue',
    call: 'write',
    method: 'DELETE',
    path: VALUE_PATH,
    summary: 'Delete a value',
    rights: '`--write-value` for the name',
    parameters: VALUE,
    headers: CHANGE_HEADERS,
    answer: schemas.Written,
    run({ id, name }, call) {
      const values = [{ name, ttlMs: 0, expectedVersion: expectedVersionOf(call) }];
      return write(environment, { customerId: id, streams: [], values }, call);
    },
  });
}

function expectedVersionOf(call: Call): number | undefined {
  const expected = expectationOf(call);
  if (expected.kind === 'stream_exists') throw invalid('If-Match must name the version of the value');
  if (expected.kind === 'exact') return expected.revision;
  return expected.kind === 'no_stream' ? 0 : undefined;
}

function writeCustomer(environment: HttpEnvironment): Operation {
  return operation({
    id: 'writeCustomer',
    call: 'write',
    method: 'POST',
    path: '/v1/customers/{id}/writes',
    summary: 'Change several streams and values of a customer atomically',
    rights: '`--append` for each aggregate or event type, and `--write-value` for each value',
    parameters: CUSTOMER,
    headers: IDEMPOTENCY_HEADER,
    body: schemas.Write,
    answer: schemas.Written,
    checkRights: (caller) => caller.needAnyWrite(),
    checkCounts: checkWriteCounts,
    run({ id }, call) {
      if (expectationOf(call).kind !== 'any')
        throw invalid('a write takes its conditions in the body: "expected" and "expectedVersion"');
      const streams = call.body.appends.map(({ aggregate, expected, events }) => ({
        aggregateType: aggregate,
        expected: (typeof expected === 'number'
          ? { kind: 'exact', revision: expected }
          : { kind: expected }) satisfies ExpectedRevision,
        events: proposedEvents(events),
      }));
      const values = call.body.values.map(({ name, value, expectedVersion, ttlMs = 0 }) => ({
        name,
        expectedVersion,
        ttlMs,
        value: value === undefined ? undefined : jsonBytes(value),
      }));
      return write(environment, { customerId: id, streams, values }, call);
    },
  });
}

/**
 * Refuses a write with too many appends, events or values. The limit for values is twice a customer's, because one
 * write may delete all values and store as many new ones.
 */
function checkWriteCounts(body: unknown): void {
  const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
  const check = (what: string, count: number, countMax: number) => {
    if (count <= countMax) return;
    const message = `a write has at most ${countMax} ${what}, this one has ${count}; split it`;
    throw new RingfoldError('REQUEST_TOO_LARGE', message);
  };
  const appends = listOf(Object(body).appends);
  check('appends', appends.length, LIMITS.eventsPerAppendMax);
  check(
    'events',
    appends.reduce<number>((sum, one) => sum + listOf(Object(one).events).length, 0),
    LIMITS.eventsPerAppendMax,
  );
  check('values', listOf(Object(body).values).length, 2 * LIMITS.valuesPerCustomerMax);
}

async function write(
  { calls }: HttpEnvironment,
  change: Omit<WriteRequest, 'appendId'>,
  call: Call,
): Promise<schemas.Written> {
  const { streams, ...result } = await calls.write({ ...change, appendId: appendIdOf(call) }, call.context);
  return { appends: streams.map(revisionsJson), ...result };
}
