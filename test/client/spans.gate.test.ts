import { context, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import {
  InMemorySpanExporter,
  NoopSpanProcessor,
  type ReadableSpan,
  SimpleSpanProcessor,
  TracerProvider,
} from '@opentelemetry/sdk-trace';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { EXCHANGE } from '../../src/api/exchange.js';
import { type Client, connect, connectAdmin, RingfoldError } from '../../src/client/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { collect } from '../support/collect.js';
import { startRealNode } from '../support/real-node.js';
import { SlowLog, slowGame } from '../support/slow-log.js';
import { waitUntil } from '../support/wait-until.js';
import { scriptedNode } from './scripted-node.js';

const SLOW_MS = 200;
const REQUEST_ID = 'ringfold.request.id';
const GAME = { aggregate: 'game' };
const TAGGED = { type: 'tagged', data: { tag: 'secret' } };

const exporter = new InMemorySpanExporter();
const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
const log = new SlowLog();
let node: RunningNode;
let client: Client;

const spans = () => exporter.getFinishedSpans();
const names = () => spans().map(({ name }) => name);
const parentOf = (span: ReadableSpan) => span.parentSpanContext?.spanId;

/** Runs the calls in a span of the application, and returns its id. */
function inSpan(calls: () => unknown): Promise<string> {
  return trace.getTracer('shop').startActiveSpan('checkout', async (span) => {
    await calls();
    return span.spanContext().spanId;
  });
}

beforeAll(async () => {
  const game = slowGame(() => {
    for (const untilMs = performance.now() + SLOW_MS + 1; performance.now() < untilMs;);
  });
  node = await startRealNode({ partitions: 2, logger: log, slowMs: SLOW_MS, aggregates: [game] });
  client = connect(node.address);
  // The client is already in use when the SDK is registered.
  for (const id of ['ada', 'bob']) await client.append(id, { type: 'played', data: {} }, GAME);
  trace.setGlobalTracerProvider(provider);
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
});

beforeEach(() => exporter.reset());

afterAll(async () => {
  for (const api of [trace, context]) api.disable();
  await provider.shutdown();
  await client.close();
  await node.stop();
});

it.each([
  ['Get', () => client.get('ada', GAME)],
  ['BatchGet', () => client.getMany(['bob'], GAME)],
])("the span of a slow %s leads to its line in the node's log", async (call, make) => {
  const parentId = await inSpan(make);
  expect(spans().map((span) => [span.name, span.kind, parentOf(span)])).toEqual([
    [call, SpanKind.CLIENT, parentId],
  ]);
  const { attributes } = spans()[0]!;
  expect(attributes).toEqual({
    'db.system.name': 'ringfold',
    'db.operation.name': call,
    'server.address': '127.0.0.1',
    'server.port': Number(node.address.split(':')[1]),
    [REQUEST_ID]: expect.any(String),
  });
  expect(log.requests.filter(({ requestId }) => requestId === attributes[REQUEST_ID])).toMatchObject([
    { call },
  ]);
});

it('gives each call one span with its own request id, and without customer data', async () => {
  await using admin = connectAdmin(node.controlAddress);
  const [customerId, email] = ['secret-id', 'secret@example.com'];
  const items = [{ customerId, events: TAGGED }];
  const calls = {
    Append: () => client.append(customerId, TAGGED),
    AppendBatch: () => client.appendMany(items),
    CheckAppends: () => client.checkAppends([...items, { customerId: 'secret-2', events: TAGGED }]),
    Get: () => client.get(customerId, { consistency: 'eventual' }),
    BatchGet: () => client.getMany(Array.from({ length: 300 }, (_, at) => `secret-${at}`)),
    Write: () => client.values.put(customerId, 'secret', 'secret'),
    GetValues: () => client.values.get(customerId, 'secret'),
    Identify: () => client.identify({ customerId, email }),
    GetPerson: () => client.person({ email }),
    GetPersonSegments: () => client.segmentsOf(customerId),
    ReadPerson: () => collect(client.persons.read(customerId)),
    ListOrders: () => client.orders({ email }),
    Find: () => client.find('email', email).toArray(),
    Read: () => collect(client.read(customerId, { limit: 1 })),
    Export: () => collect(client.histories({ customerId })),
    Subscribe: async () => {
      for await (const _ of client.subscribe({ from: 'beginning' })) break;
    },
    Remove: () => client.remove(customerId),
    ListMembers: () => admin.listMembers(),
  };
  const parentIds = [];
  for (const call of Object.values(calls)) parentIds.push(await inSpan(call));
  expect(names()).toEqual(Object.keys(calls));
  expect(spans().map(parentOf)).toEqual(parentIds);
  expect(new Set(spans().flatMap(({ attributes }) => attributes[REQUEST_ID] ?? [])).size).toBe(
    parentIds.length,
  );
  expect(recorded()).not.toContain('secret');
});

it("records an error's code and request id, but not its message", async () => {
  const single = await client.append('secret', TAGGED, { expected: 7n }).catch((thrown) => thrown);
  const [item] = await client.appendMany([{ customerId: 'secret', events: TAGGED, expected: 7n }]);
  expect(single.message).toContain('secret');
  expect(spans()).toMatchObject(
    [single, Object(item).error].map(({ call, requestId }) => ({
      name: call,
      status: { code: SpanStatusCode.ERROR },
      attributes: { 'error.type': 'REVISION_CONFLICT', [REQUEST_ID]: requestId },
    })),
  );
  expect(recorded()).not.toContain('secret');
});

it.each([
  ['a retry', {}, ['RESOURCE_EXHAUSTED', undefined]],
  ['a hedge', { consistency: 'eventual', hedgeAfterMs: 1 }, [undefined, 'CANCELLED']],
] as const)('names the request that was answered after %s, and lists both', async (_, options, codes) => {
  const result = { status: 'not_found', sessionToken: '' } as const;
  const error = new RingfoldError('RESOURCE_EXHAUSTED', 'busy');
  await using other = connect(
    await scriptedNode(({ calls }, write) => {
      for (const { id } of calls)
        if (id === 2) write(EXCHANGE.responseSerialize([{ id, kind: 'get', result }]));
        else if (codes[0] === error.code) write(EXCHANGE.responseSerialize([{ id, kind: 'error', error }]));
    }),
  );
  await other.get('ada', options);
  expect(spans()).toMatchObject([
    { status: { code: SpanStatusCode.UNSET }, attributes: { [REQUEST_ID]: expect.stringMatching(/\.2$/) } },
  ]);
  expect(spans()[0]!.events.map(({ attributes }) => attributes?.['error.type'])).toEqual(codes);
});

it('makes spans only for the misses of a near cache', async () => {
  await using cached = connect({ addresses: [node.address], nearCache: { maxStalenessMs: 1000 } });
  let lookups = 0;
  await expect
    .poll(async () => {
      await cached.get('eve');
      lookups++;
      return cached.nearCacheStatistics!.hits;
    })
    .toBe(1);
  expect(names()).toEqual(Array(lookups - 1).fill('Get'));
});

it("makes no spans for a consumer's polls, and keeps its handler out of the trace that has started it", async () => {
  await inSpan(async () => {
    await using _consumer = client.consume(
      'scores',
      { from: 'beginning', aggregates: ['game'] },
      async () => {
        await client.get('eve');
      },
    );
    await waitUntil(() => spans().length >= 2, 'both events are handled');
  });
  expect(names()).toEqual(['Get', 'Get']);
  expect(spans().map(parentOf)).toEqual([undefined, undefined]);
});

it.each(['onStart', 'onEnd'])("keeps a call's outcome if a span processor throws in %s", async (hook) => {
  const fail = () => {
    throw new Error('broken processor');
  };
  const register = (next: TracerProvider) => {
    trace.disable();
    trace.setGlobalTracerProvider(next);
  };
  register(
    new TracerProvider({ spanProcessors: [Object.assign(new NoopSpanProcessor(), { [hook]: fail })] }),
  );
  onTestFinished(() => register(provider));
  await client.append(hook, TAGGED);
  await expect(client.append(hook, TAGGED, { expected: 7n })).rejects.toMatchObject({
    code: 'REVISION_CONFLICT',
  });
  expect(await collect(client.read(hook))).toMatchObject([TAGGED]);
});

function recorded(): string {
  return JSON.stringify(
    spans().map(({ name, attributes, events, status, links }) => [name, attributes, events, status, links]),
  );
}
