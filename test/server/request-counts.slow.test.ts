import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EXCHANGE } from '../../src/api/exchange.js';
import { EXCHANGE_CALLS_MAX } from '../../src/codec/exchange-frame.js';
import { ringfold } from '../../src/codec/generated/messages.js';
import { EXCHANGE_MESSAGE_CALLS_MAX } from '../../src/server/grpc/request-counts.js';
import { type GuardedNode, startGuardedNode } from '../support/guarded-node.js';
import { askHttp } from '../support/http-api.js';
import { framed, rawConnection } from './hoarders.js';

const { v1 } = ringfold;
const MIB = 1024 * 1024;
const listOf = <Item>(length: number, item: Item) => new Array<Item>(length).fill(item);
const lookups = (length: number) =>
  v1.ExchangeRequest.encode({
    calls: Array.from({ length }, (_, at) => ({ id: at + 1, get: { customerId: 'k' } })),
  }).finish();

let guarded: GuardedNode;
let asRoot: { authorization: string };
let asReader: { authorization: string };
beforeAll(async () => {
  guarded = await startGuardedNode();
  asRoot = { authorization: `Bearer ${guarded.rootToken}` };
  asReader = { authorization: `Bearer ${await guarded.grant('reader', { read: ['activity'] })}` };
});
afterAll(() => guarded.stop());

describe('a gRPC request', () => {
  const events = listOf(900, {});
  it.each([
    ['Exchange', () => lookups(EXCHANGE_MESSAGE_CALLS_MAX + 1)],
    ['Exchange', () => v1.ExchangeRequest.encode({ cancelled: listOf(200_000, 1) }).finish()],
    [
      'Exchange',
      () => v1.ExchangeRequest.encode({ calls: [{ confirm: { epochs: listOf(90_000, 1) } }] }).finish(),
    ],
    ['AppendBatch', () => v1.AppendBatchRequest.encode({ appends: listOf(400, { events }) }).finish()],
    ['Write', () => v1.WriteRequest.encode({ values: listOf(90_000, {}) }).finish()],
    ['GetValues', () => v1.GetValuesRequest.encode({ names: listOf(90_000, '') }).finish()],
    ['Subscribe', () => v1.SubscribeRequest.encode({ partitions: listOf(90_000, 0) }).finish()],
    ['Explain', () => v1.ExplainRequest.encode({ path: listOf(90_000, '') }).finish()],
    ['FinishEvents', () => v1.FinishEventsRequest.encode({ deliveries: listOf(90_000, {}) }).finish()],
  ])('to %s is refused by the length of its lists (%#)', async (method, message) => {
    const call = rawConnection(guarded.node.address).call(method, message(), asRoot);
    expect(await call.finish()).toBe('REQUEST_TOO_LARGE');
  });

  it('with more calls than a stream takes at a time gets an answer to each', async () => {
    const count = EXCHANGE_CALLS_MAX + 3000;
    const call = rawConnection(guarded.node.address).call('Exchange', lookups(count), asRoot);
    let bytes = Buffer.concat(await call.stream.toArray());
    const outcomes = new Map<number, string>();
    while (bytes.length > 0) {
      const end = 5 + bytes.readUInt32BE(1);
      for (const answer of EXCHANGE.responseDeserialize(bytes.subarray(5, end)))
        outcomes.set(answer.id, answer.kind === 'error' ? answer.error.code : answer.kind);
      bytes = bytes.subarray(end);
    }
    expect(outcomes.size).toBe(count);
    expect([outcomes.get(EXCHANGE_CALLS_MAX), outcomes.get(count)]).toEqual(['get', 'RESOURCE_EXHAUSTED']);
  });

  it.each([
    ['Append', () => ({}), 'UNAUTHENTICATED'],
    ['AppendBatch', () => asReader, 'PERMISSION_DENIED'],
    ['Restore', () => asReader, 'PERMISSION_DENIED'],
  ])(
    'to %s is refused before it has arrived if its sender lacks the right',
    async (method, headers, code) => {
      const call = rawConnection(guarded.node.address).open(method, headers());
      call.stream.write(framed(Buffer.alloc(MIB / 2)).subarray(0, 9));
      expect(await call.finish()).toBe(code);
    },
  );

  it.each(['Append', 'Read', 'Exchange'])(
    'to %s over 4 MiB gets a final status, also compressed',
    async (method) => {
      const connection = rawConnection(guarded.node.address);
      const message = Buffer.alloc(4 * MIB + 1);
      expect(await connection.call(method, message, asRoot).finish()).toBe('REQUEST_TOO_LARGE');
      const compressed = connection.call(method, gzipSync(message), { ...asRoot, 'grpc-encoding': 'gzip' });
      expect(await compressed.finish()).toBe('REQUEST_TOO_LARGE');
    },
  );
});

describe('an HTTP body', () => {
  const ask = (line: string, headers: Record<string, string>, body: string) =>
    askHttp(guarded.node.httpUrl!, line, { headers, body });

  it.each(['POST /v1/customers/k/events', 'POST /v1/customers/k/writes', 'PUT /v1/customers/k/values/v'])(
    'of %s is not parsed for an account without the right',
    async (line) => {
      expect((await ask(line, asReader, 'no JSON')).json.code).toBe('PERMISSION_DENIED');
    },
  );

  const zeros = JSON.stringify(listOf(200_000, 0));
  it.each([
    ['events', zeros, '1000 events, this one has 200000'],
    ['writes', `{"appends":${zeros}}`, '1000 appends'],
    ['writes', `{"appends":[{"events":${zeros}}]}`, '1000 events'],
    ['writes', `{"values":${zeros}}`, '512 values'],
  ])('to %s has its lists counted before their items are checked (%#)', async (resource, body, reason) => {
    const { status, json } = await ask(`POST /v1/customers/k/${resource}`, asRoot, body);
    expect([status, json.detail]).toEqual([413, expect.stringContaining(reason)]);
  });
});
