import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, constants, type ServerHttp2Stream } from 'node:http2';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { CUSTOMER_STORE_SERVICE } from '../../../src/api/customer-store-service.js';
import type { RunningNode } from '../../../src/embedded.js';
import { STATUS_BY_CODE } from '../../../src/server/error-mapping.js';
import { startRealNode } from '../../support/real-node.js';
import { aGet, anAppend, anEvent, appendIdOf, aRead, aWrite } from '../../support/store-requests.js';
import { framed } from '../hoarders.js';

const { append, appendBatch, get, read, write } = CUSTOMER_STORE_SERVICE;
const TAGGED = [anEvent('tagged', { tag: 'vip' })];
const RETRY = { 'grpc-previous-rpc-attempts': '1' };

it('the published service configuration retries all calls but these', () => {
  const { methodConfig } = JSON.parse(readFileSync('proto/grpc-service-config.json', 'utf8'));
  const retried = methodConfig[0].name.map(
    ({ service, method }: Record<string, string>) => `/${service}/${method}`,
  );
  const paths = Object.values(CUSTOMER_STORE_SERVICE).map(({ path }) => path);
  expect(paths).toEqual(expect.arrayContaining(retried));
  const others = paths.filter((path) => !retried.includes(path)).map((path) => path.split('/')[2]);
  expect(others.toSorted()).toEqual([
    'ChangeConsumer',
    'ChangeIdentifier',
    'DefineSegment',
    'DeleteSegment',
    'Exchange',
    'Link',
    'Redact',
    'Remove',
    'RemovePerson',
    'Unlink',
  ]);
});

it('a node sends an answer with its trailers, because gRPC would not retry after a part of it', async () => {
  await using node = await startRealNode({ partitions: 1 });
  const session = connect(`http://${node.address}`);
  onTestFinished(() => session.destroy());
  const arrivesWhole = async () => {
    const stream = session.request({
      ':method': 'POST',
      ':path': get.path,
      'content-type': 'application/grpc',
    });
    const bytesReadAt = (event: string) =>
      new Promise((resolve) => stream.on(event, () => resolve(session.socket.bytesRead)));
    stream.resume().end(framed(get.requestSerialize(aGet('ada'))));
    const [atHeaders, atTrailers] = await Promise.all([bytesReadAt('response'), bytesReadAt('trailers')]);
    return atHeaders === atTrailers;
  };
  // The first answer of a process takes Node.js's public way.
  await arrivesWhole();
  // In one process, two writes may arrive together. So also check that the node has written nothing before the trailers.
  let earlyBytes: number | undefined;
  const watch = (message: unknown) => {
    const { stream } = message as { stream: ServerHttp2Stream };
    const { socket } = stream.session!;
    const before = socket.bytesWritten;
    stream.on('wantTrailers', () => (earlyBytes = socket.bytesWritten - before));
  };
  subscribe('http2.server.stream.start', watch);
  onTestFinished(() => void unsubscribe('http2.server.stream.start', watch));
  expect(await arrivesWhole()).toBe(true);
  expect(earlyBytes).toBe(0);
});

// An unusual content type sends a call to grpc-js.
describe.each([
  ['directly', 'application/grpc'],
  ['through grpc-js', 'application/grpc+other'],
])('a node that answers %s', (_, contentType) => {
  let node: RunningNode;
  beforeAll(async () => {
    node = await startRealNode({ partitions: 1 });
  });
  afterAll(() => node.stop());

  async function send(path: string, message: Uint8Array, headers = {}) {
    const session = connect(`http://${node.address}`);
    onTestFinished(() => session.destroy());
    const stream = session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': contentType,
      ...headers,
    });
    const [head, flags] = await once(stream.end(framed(message)), 'response');
    return {
      // gRPC retries only a failure that has no headers before its trailers.
      isTrailersOnly: (flags & constants.NGHTTP2_FLAG_END_STREAM) !== 0,
      status: Number(head['grpc-status'] ?? 0),
      message: decodeURI(head['grpc-message'] ?? ''),
      body: Buffer.concat(await stream.toArray()).subarray(5),
    };
  }

  async function statusOf(customerId: string): Promise<string> {
    return get.responseDeserialize((await send(get.path, get.requestSerialize(aGet(customerId)))).body)
      .status;
  }

  const streams = [{ aggregateType: 'customer', expected: { kind: 'any' }, events: TAGGED }] as const;
  const sends = {
    append: (id: string, more: object, headers?: object) =>
      send(append.path, append.requestSerialize(anAppend(id, TAGGED, more)), headers),
    write: (id: string, more: object, headers?: object) =>
      send(write.path, write.requestSerialize(aWrite(id, [], { streams, ...more })), headers),
  };

  it.each(['append', 'write'] as const)('refuses a retried %s only if it has no id', async (name) => {
    expect(await sends[name](name, {}, RETRY)).toMatchObject({
      status: STATUS_BY_CODE.INVALID_ARGUMENT,
      message: expect.stringMatching(
        /an earlier attempt may have stored it; .* give every write an append_id/,
      ),
    });
    expect(await statusOf(name)).toBe('not_found');
    expect(await sends[name](name, { appendId: appendIdOf(1) }, RETRY)).toMatchObject({ status: 0 });
    expect(await statusOf(name)).toBe('found');
    expect(await sends[name](name, {})).toMatchObject({ status: 0 });
  });

  it('refuses only the appends without an id in a retried batch', async () => {
    const appends = [
      anAppend('ada', TAGGED),
      anAppend('ben', TAGGED, { appendId: appendIdOf(1) }),
      anAppend('', []),
    ];
    const batch = appendBatch.requestSerialize(appends.map((one) => append.requestSerialize(one)));
    expect(appendBatch.responseDeserialize((await send(appendBatch.path, batch, RETRY)).body)).toMatchObject([
      { code: 'INVALID_ARGUMENT', details: { reason: 'retry_without_id' } },
      { firstRevision: 0 },
      { code: 'INVALID_ARGUMENT', message: expect.not.stringContaining('retried') },
    ]);
    expect([await statusOf('ada'), await statusOf('ben')]).toEqual(['not_found', 'found']);
  });

  it('sends an error without headers before it, also for a stream', async () => {
    const failed = { isTrailersOnly: true, status: STATUS_BY_CODE.INVALID_ARGUMENT };
    expect(await send(get.path, get.requestSerialize(aGet('')))).toMatchObject(failed);
    expect(await send(read.path, read.requestSerialize(aRead('')))).toMatchObject(failed);
  });
});
